// Detects strategy bugs, which are illegal actions such as an unrequested response, a message to an
// unknown region, or a row that does not fit its table. The action is ignored, and is reported with
// its region and input. The run continues, but its verdicts are invalid.
//
// The runner reports traps (TrapNotice.swift). It reads the `WorkMark` that this file maintains.

import Histories

/// A bug in a strategy's own code.
package struct StrategyBug: Sendable, Hashable {
  /// The region whose replica performed the illegal action.
  package let region: String
  package let at: Instant
  /// The input that the replica was handling.
  package let input: String
  /// A description of the illegal action.
  package let action: String
  /// Whether the region's queue of messages overflowed, which also happens far above a design's capacity.
  package let isFlood: Bool

  /// For example, "region b at 1.204000s, on message append from a: replies to a request twice".
  ///
  /// - Parameter start: The start of the load, from which the times of faults count too.
  package func description(from start: Instant) -> String {
    let time: String =
      at < start
      ? "\(Instant.zero + (start - at)) before the load" : "at \(Instant.zero + (at - start))"
    return "region \(region) \(time), on \(input): \(action)"
  }
}

/// The input that a run is currently handling, stored where a signal handler can read it.
package struct WorkMark {
  /// The kind of input, or `none` while no replica is running.
  package enum Work: UInt8, Sendable { case none, start, message, request, timer, command }
  package internal(set) var work = Work.none
  /// The region whose replica is running. If the input is a message, `sender` is its origin.
  package internal(set) var region: UInt8 = 0
  package internal(set) var sender: UInt8 = 0
  /// The true simulated time.
  package internal(set) var at = Instant.zero
}

/// The state of a request, which is used to validate and relay its responses.
struct Entrusted {
  let client: UInt32
  var region: UInt8
  /// The region that forwards the request, if it is relayed.
  var entry: UInt8?
  /// Whether a later request continues its transaction. It is only set where that changes the path
  /// of the response: for a relayed request, and for a client at a location.
  var staysOpen: Bool = false
  /// Whether the application that waits for the response is in the region `entry`.
  var isFromAfar: Bool = false
  /// Whether the application repeats its transaction after an abort.
  var isRetried: Bool = false
  /// The incarnation of the server that last received the request, or 0 if none has received it.
  var incarnation: UInt32 = 0
  /// The number of deliveries to that incarnation that have no response yet.
  var due: Int32 = 0
}

extension Request.ID {
  /// The request's index in `World.entrusted`.
  var place: Int { Int(truncatingIfNeeded: number &- 1) }
}

extension World {
  /// The maximum number of strategy bugs to report. One is enough, and a loop can cause thousands.
  private static let maxStrategyBugs = 20

  /// Records the delivery of a request to a region's replica.
  mutating func entrust(_ request: Request.ID, to region: Int) {
    guard entrusted[request.place].region == UInt8(truncatingIfNeeded: region) else { return }
    let life = servers[region].incarnation
    if entrusted[request.place].incarnation != life {
      entrusted[request.place].incarnation = life
      entrusted[request.place].due = 0
    }
    entrusted[request.place].due += 1
  }

  /// Validates a region's response to a request. Returns the error if the response is illegal.
  /// Otherwise counts the request as answered, and returns nil.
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
    // A restarted replica may recover earlier requests, and cannot know whether it has already
    // responded to them.
    guard life == servers[region].incarnation else { return nil }
    guard entrusted[place].due > 0 else { return "replies to a request twice" }
    entrusted[place].due -= 1
    return nil
  }

  /// Records a strategy bug.
  @usableFromInline mutating func blame(
    _ region: Int, on input: String, _ action: String, isFlood: Bool = false
  ) {
    guard strategyBugs.count < Self.maxStrategyBugs else { return }
    strategyBugs.append(
      StrategyBug(
        region: topology.regions[region], at: now, input: input, action: action, isFlood: isFlood))
  }

  /// Validates a message that a replica sends. Returns the error, or nil if the message is valid.
  @usableFromInline func objection(toSending message: any Payload) -> String? {
    objectionToMessage?(message).map { "sends \(message.label), \($0)" }
  }

  /// Records a strategy bug for a response that does not match its request.
  package mutating func blame(answering request: Request.ID, _ what: String) {
    guard entrusted.indices.contains(request.place) else { return }
    blame(
      Int(entrusted[request.place].region), on: "a request of client \(request.client)", what)
  }

  /// Records in `mark` the input that a replica is about to handle.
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

  /// Records in `mark` that no replica is running.
  @inline(__always) func noteRest() { mark.pointer.pointee.work = .none }

  /// A pointer to the world's `WorkMark`, which is valid for the lifetime of the world.
  package var workMark: UnsafePointer<WorkMark> { UnsafePointer(mark.pointer) }
}

extension Operation {
  /// Returns whether an answer has the form that the operation requires.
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
