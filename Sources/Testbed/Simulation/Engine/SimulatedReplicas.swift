// The replicas and messages of one strategy in a simulated run, with their concrete types.
//
// This code moves inputs from the world into a replica's host, and effects back out. Time, the
// network and faults belong to `World`, which is not generic. The code is inlinable, so that a
// strategy's module specializes it for its replica type. The benchmark "workload W" in Benchmarks/
// guards that speedup.

import Histories

extension ReplicaHost {
  /// Runs `inputs` waiting inputs as one transaction. Returns true if the transaction wrote.
  @inlinable @inline(__always) mutating func work(
    inputs: Int, first: Input, _ messages: inout Slab<Member.Message>, _ world: inout World
  ) -> Bool {
    let region = node.region.index
    if branch != world.branch { follow(world.branch) }
    node.trueNow = world.now
    node.clock = world.clocks[region]
    if world.isMonitored { node.monitoredPositions = world.monitoredPositions }
    if world.limitsBandwidth { node.queueingDelays = world.queueingDelays(of: region) }
    if world.reportsSilence { node.silentPeers = world.silentPeers(of: region) }
    store.begin()
    node.takesNotes = world.isTraced
    var seen = (answers: node.replies.count, messages: node.outgoing.count)
    for place in 0..<inputs {
      let input = place == 0 ? first : world.nextInput(region)
      let payload = Int(truncatingIfNeeded: input.payload)
      let sent = node.outgoing.count
      var served: CPUCause?
      switch input.kind {
      case .message:
        guard let message = messages.take(payload) else { continue }
        let declared = message.work
        let rows = declared == nil ? world.changedRows(at: region) : 0
        take { $0.receive(message, from: Region.ID(Int(input.peer)), &$1) }
        let work =
          declared ?? .apply(world.changedRows(at: region) > rows ? message.records ?? 1 : 0)
        world.charge(receiving: work, from: input.peer, at: region)
        if declared == nil { world.chargeLater(sending: work, to: Int(input.peer)) }
        inspect(&seen, &world) { "message \(message.label) from \($0.regions[Int(input.peer)])" }
      case .request:
        guard var request = world.requests.take(payload) else { continue }
        if stampsCalls {
          request = Request(id: request.id, operation: node.stamped(request.operation))
        }
        take { $0.handle(request, &$1) }
        served = world.cause(of: request)
        inspect(&seen, &world) { _ in
          "the request of client \(request.id.client) (\(request.operation.words()))"
        }
      case .timer:
        let timers = node.timers.count
        take { $0.wake(TimerID(input.payload), &$1) }
        if node.timers.count > timers { world.charge(timer: input.payload, to: region) }
        inspect(&seen, &world) { _ in "timer \(input.payload)" }
      case .start:
        take { $0.start(&$1) }
        inspect(&seen, &world) { _ in "startup" }
      case .command:
        let command: Command = world.command(at: input.payload)
        node.memberOrders = world.memberOrders
        take { $0.handle(command, &$1) }
        if node.ignoresOrders { world.ignoresOrders = true }
        if command == .failOver, !node.succession.isEmpty { world.wasForced = true }
        inspect(&seen, &world) { _ in "the command \(command)" }
      }
      for place in sent..<node.outgoing.count {
        let work = node.outgoing[place].message.work ?? .apply(0)
        if world.charge(sending: work, to: node.outgoing[place].to, at: region) { served = nil }
      }
      if let served { world.charge(1, served, to: region) }
      world.endInput(at: region, answers: node.replies.count)
    }
    if node.isForced { world.wasForced = true }
    let wrote = store.commit()
    if let failure = store.failure { world.note(failure: failure, ofDatabase: region) }
    return wrote
  }

  /// Checks the replica's handling of an input, and reports any strategy bugs. An illegal response
  /// is also dropped.
  ///
  /// - Parameter seen: The numbers of responses and messages that have already been checked.
  @inlinable mutating func inspect(
    _ seen: inout (answers: Int, messages: Int), _ world: inout World, input: (Topology) -> String
  ) {
    let region = node.region.index
    while seen.answers < node.replies.count {
      let request = node.replies[seen.answers].request
      if let objection = world.objection(toAnswering: request, from: region) {
        world.blame(region, on: input(node.topology), objection)
        node.replies.remove(at: seen.answers)
      } else {
        seen.answers += 1
      }
    }
    while world.inspectsMessages, seen.messages < node.outgoing.count {
      if let objection = world.objection(toSending: node.outgoing[seen.messages].message) {
        node.strategyBugs.append(objection)
      }
      seen.messages += 1
    }
    if !node.strategyBugs.isEmpty {
      for bug in node.strategyBugs { world.blame(region, on: input(node.topology), bug) }
      node.strategyBugs.removeAll()
    }
    if world.isTraced {
      world.traceInput(
        region, messages: node.outgoing.count, answers: node.replies.count,
        timers: node.timers.count, notes: node.notes)
      node.notes = []
    }
    if world.checksInvariants, let state = replica?.ask({ $0.invariantState }) {
      if let before = invariantState, let broken = Member.brokenInvariant(from: before, to: state) {
        world.blame(region, on: input(node.topology), "violates an invariant: \(broken)")
      }
      invariantState = state
    }
    if let misuse = store.misuse {
      world.blame(region, on: input(node.topology), misuse)
      store.misuse = nil
    }
  }

  @usableFromInline mutating func follow(_ branch: UInt64) {
    self.branch = branch
    node.random.branch(branch)
  }

  @inlinable @inline(__always) mutating func release(
    _ region: Int, _ messages: inout Slab<Member.Message>, _ world: inout World
  ) {
    if world.isMonitored { world.monitor(replica, at: region) }
    node.outgoing.drain { Self.send($0, from: region, &messages, &world) }
    node.replies.drain { reply in
      if world.isTraced { world.traceEffect(.answer, of: region) }
      world.release(reply.outcome, to: reply.request, from: region)
    }
    if !node.succession.isEmpty {
      world.note(node.succession)
      node.succession = Succession()
    }
    node.timers.drain { timer in
      if world.isTraced { world.traceEffect(.timer, of: region) }
      world.setTimer(timer.timer, after: timer.after, at: region)
    }
  }

  @inlinable @inline(__always) static func send(
    _ outgoing: __owned Node<Member.Message>.Outgoing, from region: Int,
    _ messages: inout Slab<Member.Message>, _ world: inout World
  ) {
    if world.isTraced { world.traceEffect(sending: outgoing.message, of: region) }
    if world.readsLabels { world.announce(outgoing.message.label) }
    var bytes = outgoing.message.bytes
    if world.recordBytes > 0 { bytes += world.bytes(ofRecords: outgoing.message.records) }
    var rest = outgoing.to
    guard rest != 0 else { return }
    guard !world.holdsMessages(of: region) else {
      let slot = messages.insert(outgoing.message, uses: 2 * rest.nonzeroBitCount)
      return world.hold(message: slot, to: rest, bytes: bytes, from: region)
    }
    let slot = messages.insert(outgoing.message, uses: rest.nonzeroBitCount)
    while rest != 0 {
      let copies = world.transmit(
        slot, from: region, to: rest.trailingZeroBitCount, bytes: bytes)
      if copies == 0 { messages.discard(slot) }
      if copies == 2 { messages.uses[slot] += 1 }
      rest &= rest - 1
    }
  }
}

@usableFromInline struct ReplicaHosts<Member: Replica>: ~Copyable {
  @usableFromInline let make: (Region.ID, Topology) -> Member
  @usableFromInline var hosts = UniqueArray<ReplicaHost<Member>>()
  @usableFromInline var messages = Slab<Member.Message>()
  /// The invariant states of the running replicas, cached between batches.
  @usableFromInline var running: [Member.InvariantState] = []

  @usableFromInline init(make: @escaping (Region.ID, Topology) -> Member) { self.make = make }

  @inlinable var linkLog: LinkLog { LinkLog(merging: hosts.indices.map { hosts[$0].node.linkLog }) }

  /// The counters summed over all replicas. A counter that no replica uses is nil.
  @inlinable var tallies: [Int?] {
    let counted = hosts.indices.reduce(0) { $0 | hosts[$1].node.counted }
    return Tally.allCases.map { tally in
      counted >> tally.rawValue & 1 == 0
        ? nil : hosts.indices.reduce(0) { $0 + hosts[$1].node.tallies[tally.rawValue] }
    }
  }

  /// The coverage marks that any replica has reached, with the time at which each was first
  /// reached.
  @inlinable var marks: [String: Instant] {
    hosts.indices.reduce(into: [:]) { $0.merge(hosts[$1].node.marks) { min($0, $1) } }
  }

  @inlinable mutating func isPrimary(_ region: Int) -> Bool {
    hosts[region].replica?.ask { $0.isPrimary } ?? false
  }

  @inlinable mutating func unfinished(_ region: Int) -> String? {
    hosts[region].replica?.ask { $0.unfinished } ?? nil
  }

  @inlinable mutating func boot(_ region: Int, _ world: inout World) {
    while hosts.count <= region {
      hosts.append(
        ReplicaHost(node: world.makeNode(hosts.count), store: world.stores[hosts.count]))
    }
    hosts[region].stampsCalls = world.hasOrderingStrategy
    hosts[region].node.tell(disksReplaced: world.disksReplaced(in: region))
    hosts[region].replica = make(Region.ID(region), world.topology)
  }

  @inlinable mutating func crash(_ region: Int) {
    hosts[region].replica = nil
    hosts[region].invariantState = nil
    running = []
    hosts[region].forgetEffects()
  }

  @inlinable mutating func work(_ region: Int, _ world: inout World) {
    let (inputs, first) = world.beginBatch(region)
    let wrote = hosts[region].work(inputs: inputs, first: first, &messages, &world)
    if world.checksInvariants {
      if running.count == hosts.count, let state = hosts[region].invariantState {
        running[region] = state
      } else {
        running = hosts.indices.compactMap { hosts[$0].invariantState }
      }
      if let broken = Member.brokenInvariant(among: running) {
        world.blame(region, on: "its last batch", "violates an invariant: \(broken)")
      }
    }
    if world.endBatch(region, wrote: wrote, isPrimary: isPrimary(region)) {
      hosts[region].release(region, &messages, &world)
    }
  }

  @inlinable mutating func release(_ region: Int, _ world: inout World) {
    hosts[region].release(region, &messages, &world)
  }
}

extension World {
  @usableFromInline var hasOrderingStrategy: Bool { cluster.capabilities.ordersAllOperations }
}

/// A value with a fixed address, through which the closures of a `Cluster` share the replicas. A
/// stored property of a class would need dynamic exclusivity checks, which take 15 % of the loop's
/// time.
@usableFromInline final class StableBox<Value: ~Copyable> {
  @usableFromInline let pointer: UnsafeMutablePointer<Value>

  @usableFromInline init(_ value: consuming Value) {
    pointer = .allocate(capacity: 1)
    pointer.initialize(to: value)
  }

  deinit {
    pointer.deinitialize(count: 1)
    pointer.deallocate()
  }
}

extension Array {
  /// Moves the elements out in order, without copying them, and keeps the capacity.
  @inlinable @inline(__always) mutating func drain(_ body: (__owned Element) -> Void) {
    if count > 1 { withUnsafeMutableBufferPointer { $0.reverse() } }
    while !isEmpty { body(removeLast()) }
  }
}
