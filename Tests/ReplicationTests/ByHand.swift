// One replica whose inputs a test hands over itself, for orders of messages that random faults hardly ever bring about.

import Histories
import Testing

@testable import Simulation

extension ReplicaHost {
  /// One of three regions, booted, with a strategy that has these options.
  init<Kind: Strategy>(
    started kind: Kind.Type, _ settings: KeyValuePairs<String, String> = [:], region: Int = 0
  ) throws where Kind.Member == Member {
    let lab = try Lab(kind, settings)
    self.init(lab.strategy, region: region, in: lab.topology)
    _ = handle { $0.start(&$1) }
  }

  @discardableResult
  mutating func receive(_ message: Member.Message, from sender: Int, at now: Instant = .zero)
    -> Effects<Member.Message>
  {
    handle(at: now) { $0.receive(message, from: Region.ID(sender), &$1) }
  }

  @discardableResult
  mutating func ask(_ request: Request, at now: Instant = .zero) -> Effects<Member.Message> {
    handle(at: now) { $0.handle(request, &$1) }
  }
}

extension Effects {
  var labels: [String] { messages.map(\.message.label) }
}

extension Request {
  /// Of a client that has the same number.
  init(_ operation: Histories.Operation, number: Int64 = 1) {
    self.init(id: ID(number: number, client: UInt32(number)), operation: operation)
  }
}

/// A message of another kind than the test goes on with.
struct Unexpected: Error {}
