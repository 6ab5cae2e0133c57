// Hosts one replica, either for the simulator or for a unit test. The host passes inputs to the
// replica and collects its effects. No effect leaves before the writes that it depends on are in
// the store, which is the rule "durable before sent" (Ongaro, "Consensus: Bridging Theory and
// Practice", section 3.8).
//
// This file and SimulatedReplicas.swift are inlinable, so that a strategy's module specializes both
// for its replica type.

import Histories

/// The messages, responses and timers that a replica produced for one batch of inputs.
package struct Effects<Message: Payload>: Sendable {
  /// The messages sent, with their recipients.
  package let messages: [(message: Message, to: [Region.ID])]
  /// The responses to clients.
  package let replies: [(request: Request.ID, outcome: Outcome)]
  /// The timers set, with their delays.
  package let timers: [(timer: TimerID, after: Duration)]
  /// The strategy bugs, which are illegal actions and failed calls of `node.assert`.
  package let strategyBugs: [String]
}

/// A region's replica with its node and its database.
@usableFromInline package struct ReplicaHost<Member: Replica> {
  /// Nil while the server is down.
  @usableFromInline var replica: Member?
  @usableFromInline var node: Node<Member.Message>
  @usableFromInline let store: any DurableStore
  /// The replica's invariant state after the last input, if invariants are checked.
  @usableFromInline var invariantState: Member.InvariantState?
  /// The branch of the run that the node's random number generator follows (`World.branch`).
  @usableFromInline var branch: UInt64 = 0
  /// Whether SQL calls get the region's time before the replica sees them.
  @usableFromInline var stampsCalls: Bool = false

  @usableFromInline init(node: Node<Member.Message>, store: any DurableStore) {
    self.node = node
    self.store = store
  }

  /// Creates a standalone host for unit tests of a strategy, with an empty in-memory database and an accurate clock.
  ///
  ///     var host = ReplicaHost(strategy, region: 0, in: topology)
  ///     _ = host.handle { $0.start(&$1) }
  ///     let effects = host.handle { $0.receive(message, from: Region.ID(1), &$1) }
  ///     #expect(effects.messages.count == 2)
  package init<Kind: Strategy>(_ strategy: Kind, region: Int, in topology: Topology)
  where Kind.Member == Member {
    let store = MemoryStore(strategy.schema(in: topology))
    self.init(
      node: Node(
        region: Region.ID(region), topology: topology, store: store,
        random: Random(seed: 1, stream: "replica/\(region)"), clock: Clock()),
      store: store)
    replica = strategy.makeReplica(for: Region.ID(region), in: topology)
  }

  /// Runs one batch of inputs, makes its writes durable, and returns its effects.
  ///
  /// - Parameters:
  ///   - now: The time on the replica's clock.
  ///   - input: Calls the replica's `start`, `handle`, `receive` or `wake`.
  package mutating func handle(
    at now: Instant = .zero, _ input: (inout Member, inout Node<Member.Message>) -> Void
  ) -> Effects<Member.Message> {
    carryOut(at: now, input)
    defer { forgetEffects() }
    return Effects(
      messages: node.outgoing.map { outgoing in
        (outgoing.message, node.topology.ids.filter { outgoing.to >> UInt64($0.raw) & 1 == 1 })
      }, replies: node.replies, timers: node.timers, strategyBugs: node.strategyBugs)
  }

  /// Runs inputs as one batch, and makes its writes durable. The batch's effects remain in `node`.
  @inlinable mutating func carryOut(
    at now: Instant, _ input: (inout Member, inout Node<Member.Message>) -> Void
  ) {
    node.trueNow = now
    store.begin()
    take(input)
    if store.commit() { store.synced() }
    if let misuse = store.misuse {
      node.strategyBugs.append(misuse)
      store.misuse = nil
    }
  }

  /// Passes one input to the replica. Does nothing while the server is down.
  @inlinable @inline(__always) mutating func take(
    _ input: (inout Member, inout Node<Member.Message>) -> Void
  ) {
    replica?.ask { input(&$0, &node) }
  }

  @inlinable mutating func forgetEffects() {
    node.outgoing.removeAll(keepingCapacity: true)
    node.replies.removeAll(keepingCapacity: true)
    node.timers.removeAll(keepingCapacity: true)
    node.strategyBugs.removeAll(keepingCapacity: true)
    node.succession = Succession()
  }
}
