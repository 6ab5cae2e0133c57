// The option `coordinated`: some SQL transactions get one order, and the others stay local. That is RedBlue consistency (Li et al.,
// "Making Geo-Replicated Systems Fast as Possible, Consistent when Necessary", OSDI 2012).
//
//   client's region                leader of a Raft group               every region
//     | coordinate(call, V) -------->| waits until it includes V           |
//     |                              | runs the call, logs its effect ---->| delivers it, once a majority has logged it
//     | answers, once it has delivered the effect                          |
//
// V is the version vector of the client's region, so a call sees its client's earlier writes. The leader runs the call on its
// own rows, with the effects of the calls that it has logged but not yet committed. Aborts and reads are logged too, so every
// response waits for a majority.
//
// The effects are ordinary operations of an extra origin, so they merge with local operations, and anti-entropy carries them.
// An effect is delivered after every operation that its call saw. Its log record includes those of them that a region may lack.
// Otherwise the loss of the leader could leave a committed effect undeliverable.

import Histories
import Simulation

extension CRDT {
  /// A coordinated call on its way to the leader.
  package struct Proposal: Sendable, Hashable, Codable {
    let request: Request
    /// The version vector of the client's region when the call arrived.
    let seen: VersionVector
  }

  /// A region's part in the order of the coordinated transactions.
  struct Coordinator: Hashable {
    /// A call of one of this region's clients.
    struct Asked: Hashable {
      let proposal: Proposal
      let since: Instant
      var sent: Attempt?
      var decision: Decision?
    }

    struct Attempt: Hashable {
      let leader: Region.ID
      let at: Instant
    }

    /// Volatile leader state, reset at each election.
    struct Leadership: Hashable {
      let term: Int64
      /// The calls whose causal dependencies have not arrived, each with its deadline.
      var waiting: [Waiting] = []
      /// The logged calls whose effects are not in the leader's rows yet.
      var logged: [Decision] = []
      /// The operations that this term's records have carried so far.
      var shipped: VersionVector = VersionVector()
    }

    struct Waiting: Hashable {
      let proposal: Proposal
      let until: Instant
    }

    var raft: Raft.Member
    /// In the order of their arrival.
    var asked: [Asked] = []
    var leadership: Leadership?

    /// The numbers of the group's timers start here.
    static let firstTimer: Int64 = 16

    var unfinished: String? {
      raft.unfinished ?? (asked.isEmpty ? nil : "\(asked.count) coordinated requests are pending")
    }
  }

  /// The origin of the effects of coordinated transactions. It follows the last region.
  static func coordinatedOrigin(in topology: Topology) -> Region.ID { Region.ID(topology.count) }

  /// Every origin of operations.
  func origins(in topology: Topology) -> [Region.ID] {
    topology.ids + (coordinated.isEmpty ? [] : [Self.coordinatedOrigin(in: topology)])
  }
}

extension CRDT.Member {
  private var origin: Region.ID { CRDT.coordinatedOrigin(in: topology) }

  private func groupStore(_ store: any Store) -> Raft.GroupStore {
    Raft.GroupStore(store, showing: CRDT.DecisionMachine.groupTables, as: groupTables)
  }

  /// Passes an input to the Raft group, and then makes all possible progress. Without `coordinated`, it does nothing.
  mutating func coordinate(
    _ node: inout Node<CRDT.Message>,
    _ input: ((inout Raft.Member, inout Node<Raft.Message>) -> Void)? = nil
  ) {
    guard coordinator != nil else { return }
    if let input { runGroup(&node, input) }
    deliverDecisions(&node)
    route(&node)
    // A group of one region commits at once.
    while lead(&node) { deliverDecisions(&node) }
    answer(&node)
  }

  private mutating func runGroup(
    _ node: inout Node<CRDT.Message>, _ input: (inout Raft.Member, inout Node<Raft.Message>) -> Void
  ) {
    guard var own = coordinator.take() else { return }
    var part: Node<Raft.Message> = node.part(
      on: groupStore(node.store), Random(seed: node.random.next()))
    node.lendTime(to: &part)
    input(&own.raft, &part)
    coordinator = own
    node.adopt(
      &part, wrap: { message(.consensus($0)) },
      name: { TimerID($0.number + CRDT.Coordinator.firstTimer) })
  }

  private mutating func deliverDecisions(_ node: inout Node<CRDT.Message>) {
    let decisions = (coordinator?.raft.carriedOut ?? []).map { CRDT.Decision($0, log) }
    coordinator?.raft.carriedOut = []
    for decision in decisions {
      // A region without rows gets these operations with the rows, or from anti-entropy.
      if rebuilding?.hasRows != false { accept(decision.dependencies + decision.effect, &node) }
      if let place = coordinator?.asked.firstIndex(where: { $0.proposal.request.id == decision.id })
      {
        coordinator?.asked[place].decision = decision
      }
    }
  }

  // MARK: The client's region

  mutating func ask(_ request: Request, _ node: inout Node<CRDT.Message>) {
    guard coordinator?.asked.contains(where: { $0.proposal.request.id == request.id }) == false,
      !CRDT.DecisionMachine.hasDecided(request.id, in: groupStore(node.store))
    else { return }
    let proposal = CRDT.Proposal(request: request, seen: included)
    coordinator?.asked.append(.init(proposal: proposal, since: node.now))
    coordinate(&node)
  }

  /// Sends each open call to a new leader, and again after an election timeout.
  private mutating func route(_ node: inout Node<CRDT.Message>) {
    guard let raft = coordinator?.raft, let leader = raft.leader else { return }
    for (place, call) in (coordinator?.asked ?? []).enumerated() where call.decision == nil {
      if let sent = call.sent, sent.leader == leader,
        node.now - sent.at <= raft.plan.electionTimeout
      {
        continue
      }
      coordinator?.asked[place].sent = .init(leader: leader, at: node.now)
      if leader == region {
        admit(call.proposal, at: node.now)
      } else {
        node.send(message(.coordinate(call.proposal)), to: leader)
      }
    }
  }

  private mutating func answer(_ node: inout Node<CRDT.Message>) {
    guard let timeout = coordinator?.raft.plan.requestTimeout else { return }
    let (now, included) = (node.now, included)
    coordinator?.asked.removeAll { call in
      let id = call.proposal.request.id
      if let decision = call.decision, included.includes(decision.seen) {
        node.reply(to: id, decision.outcome)
        return true
      }
      guard now - call.since > timeout else { return false }
      // A call that was sent to a leader can still commit.
      if call.sent == nil { node.reply(to: id, .fail(.notServing)) }
      return true
    }
  }

  // MARK: The leader

  mutating func admit(_ proposal: CRDT.Proposal, at now: Instant) {
    guard let raft = coordinator?.raft, raft.role == .leader else { return }
    if coordinator?.leadership?.term != raft.term {
      coordinator?.leadership = .init(term: raft.term)
    }
    coordinator?.leadership?.waiting.append(
      .init(proposal: proposal, until: now + raft.plan.requestTimeout))
  }

  /// Runs and logs the next call that can run. Returns false if there is none.
  private mutating func lead(_ node: inout Node<CRDT.Message>) -> Bool {
    guard let raft = coordinator?.raft, var leadership = coordinator?.leadership.take(),
      raft.role == .leader, leadership.term == raft.term
    else { return false }
    let (now, store) = (node.now, groupStore(node.store))
    leadership.logged.removeAll {
      included.includes($0.seen) && CRDT.DecisionMachine.hasDecided($0.id, in: store)
    }
    leadership.waiting.removeAll { $0.until < now }
    // After a snapshot of the log, the effects of earlier terms come by anti-entropy.
    guard let place = leadership.waiting.firstIndex(where: { included.includes($0.proposal.seen) }),
      raft.takesWork, rebuilding == nil, included[origin] >= CRDT.DecisionMachine.effects(in: store)
    else {
      coordinator?.leadership = leadership
      return false
    }
    let request = leadership.waiting.remove(at: place).proposal.request
    let isNew =
      !CRDT.DecisionMachine.hasDecided(request.id, in: store)
      && !leadership.logged.contains { $0.id == request.id }
    let decision = isNew ? decide(request, &leadership, &node) : nil
    coordinator?.leadership = leadership
    if let record = decision?.record(log, origin) {
      runGroup(&node) { $0.add(.record(record), &$1) }
    }
    return true
  }

  private mutating func decide(
    _ request: Request, _ leadership: inout CRDT.Coordinator.Leadership,
    _ node: inout Node<CRDT.Message>
  ) -> CRDT.Decision? {
    let view = CRDT.TentativeStore(over: node.store)
    var seen = included
    var rows = CRDT.Rows(view)
    for entry in leadership.logged.flatMap(\.effect) where entry.sequence > seen[origin] {
      _ = types.effect(entry, on: &rows)
      seen[origin] = entry.sequence
    }
    let (execution, effect) = run(request.operation, after: seen, on: view, &node)
    if let effect { seen[origin] = effect.sequence }
    leadership.shipped.merge(peers.stable(included, in: region))
    leadership.shipped[origin] = seen[origin]
    let lacked = log.missing(
      from: leadership.shipped, upTo: included, limit: .max, isCausal: false, in: node.store)
    leadership.shipped.merge(included)
    let decision = CRDT.Decision(
      id: request.id, execution: execution, seen: seen, effect: effect.map { [$0] } ?? [],
      dependencies: lacked.entries)
    leadership.logged.append(decision)
    return decision
  }

  /// Runs a SQL call or a plain write on the leader's tentative rows, and changes nothing.
  ///
  /// - Returns: `Decision.execution`, and the effect, which is nil if the call wrote nothing.
  private mutating func run(
    _ operation: Operation, after seen: VersionVector, on view: CRDT.TentativeStore,
    _ node: inout Node<CRDT.Message>
  ) -> (execution: Int64?, effect: CRDT.Entry?) {
    let sequence: Int64 = seen[origin] + 1
    guard let call = Call(node.stamped(operation)) else {
      guard case .write(let key, let value) = operation else { return (nil, nil) }
      var entry = CRDT.Entry(
        origin: origin, sequence: sequence, kind: .write, key: key, value: value,
        timestamp: timestamp(of: sequence, &node), seen: seen)
      _ = types.prepare(&entry, on: CRDT.Rows(view))
      return (max(0, value.integer ?? 0), entry)
    }
    guard let (execution, number) = view.sql?.execute(call, on: view), execution.failure == nil
    else { return (nil, nil) }
    guard let first = execution.writes.first else { return (Int64(number), nil) }
    var entry = CRDT.Entry(
      origin: origin, sequence: sequence, kind: .transaction, key: first.key, value: .null,
      timestamp: timestamp(of: sequence, &node), seen: seen)
    types.sql.prepare(&entry, with: execution.writes, in: view)
    return (Int64(number), entry)
  }
}
