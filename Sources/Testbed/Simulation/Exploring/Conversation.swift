// What the clients of an explored schedule asked and heard.

import Histories

/// Questions and answers, in their order. Each client asks one thing at a time.
@usableFromInline package struct Conversation: Sendable {
  /// A client asks the next operation of its program, or hears how its last one ended.
  package enum Event: Sendable {
    case question(client: Int)
    case answer(client: Int, Outcome)
  }

  package private(set) var events: [Event] = []
  /// How many questions each client has asked, and how many of them were answered.
  @usableFromInline private(set) var asked = Counts()
  @usableFromInline private(set) var answered = Counts()
  /// How many operations were served.
  @usableFromInline private(set) var served = 0
  /// Equal where every answer is the same and came before the same questions: no checker tells such schedules apart
  /// (Herlihy and Wing, "Linearizability", 1990, section 2.1: a history is the partial order of its operations).
  @usableFromInline private(set) var fingerprint: UInt64 = 0

  /// A number for each client.
  @usableFromInline typealias Counts = SIMD16<UInt32>
  /// More clients cannot be told apart, with those who read at the end.
  package static let mostClients = Counts.scalarCount - 1
  /// Whoever writes what has to be there before the others come.
  @usableFromInline static let operatorsClient = mostClients

  @usableFromInline init() {}

  @usableFromInline func isWaiting(_ client: Int) -> Bool { asked[client] > answered[client] }

  @usableFromInline mutating func ask(_ client: Int) {
    var hasher = Hasher()
    hasher.combine(client)
    hasher.combine(asked[client])
    hasher.combine(answered)
    fingerprint &+= UInt64(bitPattern: Int64(hasher.finalize()))
    asked[client] += 1
    events.append(.question(client: client))
  }

  /// What these clients asked so far has not been; nobody's next question has a number that was there before.
  @usableFromInline mutating func forget(clientsFrom first: Int) {
    events.removeAll {
      switch $0 {
      case .question(let client), .answer(let client, _): client >= first
      }
    }
  }

  /// - Returns: Whether the client was waiting for it.
  @usableFromInline mutating func answer(_ request: Request.ID, _ outcome: Outcome) -> Bool {
    let client = Int(request.client)
    guard client < Counts.scalarCount, isWaiting(client),
      request.number == Int64(asked[client])
    else {
      return false
    }
    var hasher = Hasher()
    hasher.combine(client)
    hasher.combine(answered[client])
    switch outcome {
    // Whose write it saw the answer tells; a version is the testbed's.
    case .ok(let answer, _): hasher.combine(answer)
    case .fail, .info: hasher.combine(outcome)
    }
    if outcome.isServed { served += 1 }
    fingerprint &+= UInt64(bitPattern: Int64(hasher.finalize()))
    answered[client] += 1
    events.append(.answer(client: client, outcome))
    return true
  }
}

extension Outcome {
  /// Whether it was done, or refused for a condition of its own.
  @usableFromInline package var isServed: Bool {
    switch self {
    case .ok, .fail(.conditionFailed): true
    case .fail, .info: false
    }
  }
}
