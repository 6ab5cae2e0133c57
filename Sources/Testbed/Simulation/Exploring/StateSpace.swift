// The states that a strategy's regions can reach, and the transitions between those states.
//
// Messages can arrive in any order, late, or never. Time advances only when a timer fires. A timer
// never fires early, but can fire late. Requests and responses have no delay, which reveals every
// anomaly that a slower client network would reveal.
//
// This code is inlinable for the same reason as SimulatedReplicas.swift.

import Histories

@usableFromInline final class StateSpace<Kind: Strategy>
where Kind.Member: Hashable {
  @usableFromInline typealias Member = Kind.Member
  @usableFromInline typealias State = SystemState<Member>

  @usableFromInline let strategy: Kind
  @usableFromInline let reportsAllPendingWork: Bool
  @usableFromInline let plan: ExplorationPlan
  /// For each region, the host that executes its inputs.
  @usableFromInline let hosts: [StableBox<ReplicaHost<Member>>]
  @usableFromInline let stores: [MemoryStore]
  /// The responses that clients received in the last step.
  @usableFromInline @exclusivity(unchecked) var answers: [(client: Int, outcome: Outcome)] = []
  /// A strategy bug that was detected in the last step, or before the first step.
  @usableFromInline @exclusivity(unchecked) var bug: String?
  /// The number of inputs that replicas have handled.
  @usableFromInline @exclusivity(unchecked) var inputs = 0
  /// A bit mask of the regions whose tables an input has changed.
  @usableFromInline @exclusivity(unchecked) var changedRegions: UInt64 = 0
  /// Whether a region has sent a message to another region.
  @usableFromInline @exclusivity(unchecked) var hasSentMessage: Bool = false
  /// A cache of the transitions of recent deliveries. A new entry evicts the entry in its slot.
  @usableFromInline @exclusivity(unchecked) var deliveries:
    [(key: UInt64, transition: Transition<Member>?)]

  @inlinable init(_ strategy: Kind, _ plan: ExplorationPlan) {
    self.strategy = strategy
    reportsAllPendingWork = strategy.reportsAllPendingWork
    self.plan = plan
    // Random walks rarely reach the same machine state twice, so their cache has only one slot.
    deliveries = Array(repeating: (0, nil), count: plan.walks == nil ? 1 << 16 : 1)
    let topology = plan.topology
    let stores = topology.ids.map { _ in MemoryStore(strategy.schema(in: topology)) }
    self.stores = stores
    hosts = topology.ids.map { region in
      StableBox(
        ReplicaHost(
          node: Node(
            region: region, topology: topology, store: stores[region.index],
            random: Random(seed: 1, stream: "replica/\(region.index)"), clock: Clock()),
          store: stores[region.index]))
    }
  }

  /// Searches for a schedule with a violation.
  @inlinable func explore() -> Exploration {
    if plan.isInterrupted() { return Exploration(.interrupted) }
    guard let first = beginning() else {
      return Exploration(.defect("the regions do not quiesce before the clients start"))
    }
    if let bug { return Exploration(.defect("before the clients start, \(bug)")) }
    if let schedule = plan.schedule { return follow(schedule, from: first) }
    changedRegions = 0
    hasSentMessage = false
    var exploration = plan.walks.map { walk(from: first, $0) } ?? searchBreadthFirst(from: first)
    exploration.marks = Set(hosts.flatMap { $0.pointer.pointee.node.marks.keys })
    if case .complete = exploration.ending {
      exploration.missesReplication = timersReplicateMore(from: first)
    }
    return exploration
  }

  /// Runs the program with all its timers. Returns whether that sends a message although the search sent none, or changes data in a
  /// region in which the search changed nothing.
  @inlinable func timersReplicateMore(from first: State) -> Bool {
    let unchanged: [Int] = first.machines.indices.filter { changedRegions >> $0 & 1 == 0 }
    let wasSilent: Bool = !hasSentMessage
    guard wasSilent || !unchanged.isEmpty else { return false }
    var state = first
    for (number, client) in plan.clients.enumerated() {
      for operation in client.program {
        _ = ask(operation, by: number, at: client.region.index, &state)
      }
    }
    runTimers(&state)
    let tables: [Int] = strategy.schema(in: plan.topology).dataTableOrdinals
    return wasSilent && hasSentMessage
      || unchanged.contains { region in
        tables.contains { state.machines[region].tables[$0] != first.machines[region].tables[$0] }
      }
  }

  // MARK: Steps

  /// Appends every step that is possible in a state.
  @inlinable func appendChoices(of state: State, to choices: inout [Choice]) {
    for (client, its) in plan.clients.enumerated()
    where !state.conversation.isWaiting(client)
      && Int(state.conversation.asked[client]) < its.program.count
    {
      choices.append(Choice(.question, client))
    }
    for (place, flight) in state.flights.enumerated() {
      // Equal messages are interchangeable, so only the first of them is a choice.
      let isFirst = !state.flights[..<place].contains { $0.fingerprint == flight.fingerprint }
      guard isFirst else { continue }
      choices.append(Choice(.message, place))
      if state.left.copies > 0 { choices.append(Choice(.copy, place)) }
    }
    for region in state.machines.indices {
      if state.left.timeouts > 0 { choices.append(Choice(.timers, region)) }
      if state.left.crashes > 0 { choices.append(Choice(.restart, region)) }
    }
  }

  /// Returns the region that receives a step's input.
  @inlinable func region(of choice: Choice, in state: State) -> Int {
    let place = Int(choice.place)
    return switch choice.kind {
    case .question: plan.clients[place].region.index
    case .message, .copy: state.flights[place].content.to.index
    case .timers, .restart: place
    }
  }

  /// Returns the state after a step, or nil if the step has no effect.
  @inlinable func state(after state: State, _ choice: Choice) -> State? {
    var next = state
    let place = Int(choice.place)
    let region = region(of: choice, in: state)
    answers.removeAll(keepingCapacity: true)
    bug = nil
    switch choice.kind {
    case .question:
      next.conversation.ask(place)
      let number = Int(next.conversation.asked[place])
      let request = Request(
        id: Request.ID(number: Int64(number), client: UInt32(place)),
        operation: plan.clients[place].program[number - 1])
      work(&next, region) { $0.handle(request, &$1) }
    case .message, .copy:
      if choice.kind == .copy {
        next.left.copies -= 1
      } else {
        next.receive(at: place)
      }
      let transition = delivery(place, in: state)
      apply(transition, to: &next)
      // A delivery without an effect equals the loss of the message, which the current state
      // already covers.
      if transition.isIdle(on: state.machines[region]) { return nil }
    case .timers:
      next.left.timeouts -= 1
      // Most timers only check a deadline, so timers fire until one sends a message or a response.
      for _ in 0..<100 where next.flights.count == state.flights.count && answers.isEmpty {
        guard let alarm = next.machines[region].alarms.first else { return nil }
        ring(alarm, &next, region, isTogether: !plan.limits.clocksDiffer)
      }
    case .restart:
      next.left.crashes -= 1
      boot(&next, region)
    }
    return next
  }

  /// Fires a region's next timer.
  ///
  /// - Parameter isTogether: Whether the clocks of all regions advance together.
  @inlinable func ring(
    _ alarm: MachineState<Member>.Alarm, _ state: inout State, _ region: Int, isTogether: Bool
  ) {
    let machine = state.machines[region]
    state.machines[region] = MachineState(
      region, machine.replica, machine.tables, Array(machine.alarms.dropFirst()), machine.random)
    let now = max(state.clocks[region], alarm.at)
    if isTogether {
      for other in state.clocks.indices { state.clocks[other] = now }
    } else {
      state.clocks[region] = now
    }
    work(&state, region) { $0.wake(alarm.timer, &$1) }
  }

  /// Starts a new replica from the data on a region's disk.
  @inlinable func boot(_ state: inout State, _ region: Int) {
    let machine = state.machines[region]
    state.machines[region] = MachineState(
      region, strategy.makeReplica(for: Region.ID(region), in: plan.topology), machine.tables, [],
      machine.random)
    work(&state, region) { $0.start(&$1) }
  }

  /// Gives a region's replica an input.
  @inlinable func work(
    _ state: inout State, _ region: Int,
    _ input: (inout Member, inout Node<Member.Message>) -> Void
  ) {
    apply(transition(of: state.machines[region], at: state.clocks[region], input), to: &state)
  }

  @inlinable func apply(_ transition: Transition<Member>, to state: inout State) {
    inputs += 1
    bug = transition.bug ?? bug
    state.machines[transition.machine.region] = transition.machine
    for flight in transition.sent { state.send(flight) }
    for reply in transition.replies where state.conversation.answer(reply.request, reply.outcome) {
      answers.append((Int(reply.request.client), reply.outcome))
    }
  }

  /// Returns a description of a violation in the state after a step, or nil if there is none.
  @inlinable func objection(to state: State, _ judged: inout FingerprintSet) -> String? {
    if let bug { return bug }
    let invariants = state.machines.map { $0.replica.invariantState }
    if let broken = Member.brokenInvariant(among: invariants) { return broken }
    guard !answers.isEmpty, judged.insert(state.conversation.fingerprint) else { return nil }
    return plan.objection(state.conversation, false)
  }

  // MARK: Initial state

  /// Returns the state in which the clients start, after all regions have booted and quiesced.
  /// Returns nil if the regions never quiesce, or a setup write is never served.
  @inlinable func beginning() -> State? {
    let machines = plan.topology.ids.map { region in
      MachineState(
        region.index, strategy.makeReplica(for: region, in: plan.topology),
        stores[region.index].tables, [], hosts[region.index].pointer.pointee.node.random)
    }
    var state = State(machines, Conversation(), ExplorationPlan.Limits())
    for region in plan.topology.ids { boot(&state, region.index) }
    guard settle(&state) else { return nil }
    for operation in plan.setup {
      let region = state.machines.firstIndex { $0.replica.isPrimary } ?? 0
      guard ask(operation, by: Conversation.operatorsClient, at: region, &state) else { return nil }
    }
    state.conversation = Conversation()
    state.left = plan.limits
    return state
  }
}
