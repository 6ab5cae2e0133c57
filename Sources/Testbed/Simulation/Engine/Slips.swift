// What a strategy's code does that no replica can: answers nobody asked for, messages to no region, rows that
// do not fit their table. It is told with the region and with what the replica was working on, and has no
// effect: the run goes on, and its verdicts count for nothing. Traps are told by the runner (TrapNotice.swift),
// which reads the mark that is kept here.

import Histories

/// A slip of a strategy's own code.
package struct Slip: Sendable, Hashable, CustomStringConvertible {
  /// The region whose replica did it.
  package let region: String
  package let at: Instant
  /// What that replica was working on.
  package let input: String
  /// What it did.
  package let what: String

  /// "region b at 1204ms, on message append from a: answers a request twice".
  package var description: String { "region \(region) at \(at), on \(input): \(what)" }
}

/// What a world is doing at this moment, where a signal handler can read it.
package struct WorkMark {
  /// What a replica was given; none while no replica works.
  package enum Work: UInt8, Sendable { case none, start, message, request, timer, command }
  package internal(set) var work = Work.none
  /// The region whose replica works, and the one that a message came from.
  package internal(set) var region: UInt8 = 0
  package internal(set) var sender: UInt8 = 0
  /// True time.
  package internal(set) var at = Instant.zero
}

/// A request in a replica's hands.
struct Entrusted {
  let client: UInt32
  var region: UInt8
  /// The region that passes it on, if it is relayed.
  var entry: UInt8?
  /// Whether a later request continues its relayed transaction.
  var staysOpen: Bool = false
  /// The life of the region's replica that it was given to last; 0 before it was given to any.
  var incarnation: UInt32 = 0
  /// How often it was given to that and not yet answered.
  var due: Int32 = 0
}

extension Request.ID {
  /// Where the world keeps what it knows of the request.
  var place: Int { Int(truncatingIfNeeded: number &- 1) }
}

extension World {
  /// The most slips that are told: one is enough, and a loop makes thousands.
  private static let mostSlips = 20

  /// A request is given to a region's replica.
  mutating func entrust(_ request: Request.ID, to region: Int) {
    guard entrusted[request.place].region == UInt8(truncatingIfNeeded: region) else { return }
    let life = servers[region].incarnation
    if entrusted[request.place].incarnation != life {
      entrusted[request.place].incarnation = life
      entrusted[request.place].due = 0
    }
    entrusted[request.place].due += 1
  }

  /// What is wrong with a region's answer to a request, which then is not due any more; nil if nothing is.
  @usableFromInline mutating func objection(
    toAnswering request: Request.ID, from region: Int
  ) -> String? {
    let place = request.place
    guard entrusted.indices.contains(place), entrusted[place].client == request.client else {
      return "replies to a request that no client sent"
    }
    guard entrusted[place].region == UInt8(truncatingIfNeeded: region) else {
      if askedToo[request.number, default: 0] >> region & 1 == 1 { return nil }
      let other = topology.regions[Int(entrusted[place].region)]
      return "replies to a request that was sent to \(other)"
    }
    let life = entrusted[place].incarnation
    if life == 0 { return "replies to a request that it never received" }
    // A replica that has come back may know of requests from before: what it told then it cannot know.
    guard life == servers[region].incarnation else { return nil }
    guard entrusted[place].due > 0 else { return "replies to a request twice" }
    entrusted[place].due -= 1
    return nil
  }

  /// Takes note of a slip.
  @usableFromInline mutating func blame(_ region: Int, on input: String, _ what: String) {
    guard slips.count < Self.mostSlips else { return }
    slips.append(Slip(region: topology.regions[region], at: now, input: input, what: what))
  }

  /// What is wrong with a message that a replica sends; nil if nothing is.
  @usableFromInline func objection(toSending message: any Payload) -> String? {
    objectionToMessage?(message).map { "sends \(message.label), \($0)" }
  }

  /// Takes note of an answer that says nothing about what was asked.
  package mutating func blame(answering request: Request.ID, _ what: String) {
    guard entrusted.indices.contains(request.place) else { return }
    blame(
      Int(entrusted[request.place].region), on: "a request of client \(request.client)", what)
  }

  /// Keeps in the mark what a replica is about to work on.
  @inline(__always) mutating func note(_ input: Input, at region: Int) {
    if isTraced { messageTrace?.cause = input.traced == 0 ? nil : Int(input.traced) - 1 }
    mark.pointer.pointee.region = UInt8(truncatingIfNeeded: region)
    mark.pointer.pointee.sender = input.peer
    mark.pointer.pointee.at = now
    mark.pointer.pointee.work =
      switch input.kind {
      case .start: .start
      case .message: .message
      case .request: .request
      case .timer: .timer
      case .command: .command
      }
  }

  /// No replica works any more.
  @inline(__always) func noteRest() { mark.pointer.pointee.work = .none }

  /// Where to read what the world is doing, for as long as it lives.
  package var workMark: UnsafePointer<WorkMark> { UnsafePointer(mark.pointer) }
}

extension Operation {
  /// Whether an answer says what was asked.
  package func isAnswered(by answer: Answer) -> Bool {
    switch (self, answer) {
    case (.read(_, .set), .values), (.read(_, .list), .values): true
    case (.read(_, .register), .value), (.read(_, .register), .values): true
    case (.read(_, .counter), .value): true
    case (.read, _): false
    case (.transaction(let steps), .steps(let answers)):
      steps.count == answers.count
        && zip(steps, answers).allSatisfy { $0.isAnswered(by: $1) }
    case (.transaction, _): false
    default: true
    }
  }
}
