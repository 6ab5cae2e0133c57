// The event loop of a simulated run, with its time, network, servers and clocks.
//
// THE LOOP
//
// `run` repeats these steps until it reaches its time limit, its condition is false, the queue is
// empty, or a server is flooded with messages:
//
//   1. Take the earliest event from the queue (EventQueue.swift), and set `now` to its time.
//   2. Mix the event into the run's digest, and record it in the traces that are enabled.
//   3. Dispatch the event by its kind, in `happen`. A message, a request or a replica's timer
//      becomes an input in a server's inbox, unless it is lost, refused or delayed on the way. A
//      response or a client's alarm goes to the `Driver`. A fault action changes the network, a
//      server, a disk or a clock (FaultAction.swift).
//   4. If the server that received an input is neither busy nor paused, run its waiting inputs
//      through its replica as one batch, in one transaction (Server.swift).
//   5. Release the batch's messages, responses and timers, which schedules further events. If the
//      batch needs CPU time or a disk sync, later `release` and `departure` events do this
//      (Outbox.swift). The `release` event also starts the next batch.
//
// INVARIANTS
//
// - Events run one at a time, in order of time. Simultaneous events run in the order in which they
//   were scheduled. `scheduling(in:_:)` schedules at an earlier, reserved position in that order.
// - Simulated time stands still while an event is handled. CPU time, disk syncs and network latency
//   only delay later events.
// - A run is deterministic. All randomness comes from named streams of the seed (Random.swift), and
//   the loop reads no real clock.
// - A batch is atomic. It is computed within one event, so a crash cannot interrupt it.
// - With `after-sync` durability, no output of a batch leaves before the disk has reported that the
//   batch's writes are synced.
// - A crash loses a server's inbox, its timers and its unsent outputs. The events for timers and
//   outputs carry the server's incarnation, and have no effect once that has changed.
// - A world shares no state and runs on one thread, so a sweep can run one world on each core.
//
// `World` is noncopyable, so simulated time has exactly one owner. This also removes the compiler's
// checks for a second owner, which would take 10 % of the loop's time.

import Histories

/// The clients of a run. The world calls the driver when an alarm fires or a response arrives.
package protocol Driver: AnyObject {
  /// Handles an alarm that was set with `World.setAlarm`.
  func alarm(_ client: UInt32, _ token: Int64, _ world: inout World)
  /// Handles a response that has reached its client. A response can arrive twice, or after the
  /// client has timed out.
  func hear(_ outcome: Outcome, to request: Request.ID, _ world: inout World)
  /// Handles the response to a health check that `World.check` sent.
  func hear(checkNumbered number: Int64, _ world: inout World)
  /// Handles the start or the end of a fault that affects how clients are routed to regions.
  func divert(_ diversion: TrafficFault, by fault: Int, begins: Bool, _ world: inout World)
}

extension Driver {
  // Defaults for drivers without health checks or routing.
  package func hear(checkNumbered number: Int64, _ world: inout World) {}
  package func divert(
    _ diversion: TrafficFault, by fault: Int, begins: Bool, _ world: inout World
  ) {}
}

/// The simulated servers, network and clocks of one run.
@usableFromInline package struct World: ~Copyable {
  // MARK: Configuration

  @usableFromInline package let topology: Topology
  let machine: Machine
  let seed: UInt64

  // MARK: Time and events

  /// The true simulated time, from which the regions' clocks can differ.
  @usableFromInline package internal(set) var now = Instant.zero
  @usableFromInline package internal(set) var clocks: [Clock]
  var queue = EventQueue()
  /// The number of events handled so far.
  package private(set) var events = 0
  /// The number of messages, requests and responses delivered so far.
  package private(set) var delivered = 0
  /// The number of the branch that the run follows since `branch(_:)`, or 0 if it has not forked.
  @usableFromInline package private(set) var branch: UInt64 = 0
  /// Whether a strategy has sent more messages than its replicas can ever process. If so, the loop
  /// handles no further event.
  package internal(set) var isFlooded = false

  // MARK: Network

  package internal(set) var network: Network
  /// Whether any link has a bandwidth limit.
  @usableFromInline let limitsBandwidth: Bool
  /// The TCP connections: one for each link between regions, followed by the connections of
  /// `sessions`. Empty without TCP.
  var connections: [Connection] = []
  var sessions: [ClientSession.ID: ClientSession] = [:]
  /// The bytes that each record adds to a message, a request or a response.
  @usableFromInline package var recordBytes = 0
  /// Nil unless the product adds time of its own to requests.
  package var ownTime: OwnTime?
  /// Whether a strategy has sent a message that does not declare its number of records.
  package private(set) var hasUncountedRecords = false
  /// Whether a fault waits for a message with a certain label. Labels are built only on demand,
  /// because building one takes longer than sending the message.
  @usableFromInline var readsLabels = false

  // MARK: Servers

  @usableFromInline package let stores: [any DurableStore]
  let cluster: Cluster
  var servers: UniqueArray<Server>
  /// A bitmask of the servers that are up.
  var runningServers: UInt64 = 0
  var batch: BatchWork = BatchWork()
  var departures: Slab<Departure> = Slab()
  /// The kind of CPU time that a server is charged for a replicated write.
  let applyCause: CPUCause
  /// Whether statements and rows take CPU time.
  let chargesSQL: Bool
  /// The apply worker of each link between regions. Empty if the servers have one core, because
  /// that core is then the limit.
  var applyWorkers: [ApplyWorker] = []

  // MARK: Clients and requests

  unowned let driver: any Driver
  /// The app tiers in front of the servers. If nil, every request is admitted at once.
  unowned let admission: (any AdmissionControl)?
  @usableFromInline var requests = Slab<Request>()
  var answers = Slab<(request: Request.ID, outcome: Outcome)>()
  /// The state of every request so far, in order of request number.
  var entrusted = UniqueArray<Entrusted>()
  /// By request number, a bitmask of the regions to which the request was resent.
  var askedToo: [Int64: UInt64] = [:]
  /// By client, its location plus one, or 0 if it is beside its region. Clients past the end of the
  /// array are beside their regions.
  var clientPlaces: [UInt8] = []
  /// Whether any request has been sent through one region to another (Relays.swift).
  var hasRelays: Bool = false

  // MARK: Faults and operator commands

  var faults = FaultState()
  /// Random number generators for crashes, by region. `crashRandom` chooses how many unsynced
  /// commits survive, and `tornWriteRandom` chooses the torn writes that the other commits leave.
  var crashRandom: [Random]
  var tornWriteRandom: [Random]
  /// Whether the strategy has ignored an operator's command. Commands then do not count as effects
  /// of a fault.
  @usableFromInline var ignoresOrders = false
  /// Whether an operator has forced a failover or a membership change, at the risk of data loss.
  @usableFromInline package internal(set) var wasForced = false

  // MARK: Monitoring and failover

  /// Whether `monitoredPositions` is kept up to date (Monitoring.swift).
  @usableFromInline package var isMonitored = false
  /// By shard, the last position that a primary was seen to acknowledge.
  @usableFromInline var monitoredPositions: [Int: Version] = [:]
  /// Whether `Node.silentPeers` is kept up to date.
  @usableFromInline let reportsSilence: Bool
  /// The failure detector of `homes.failover` (Reachability.swift).
  var reachability: Reachability = Reachability()
  /// The longest delay of any timer that a replica has set.
  package private(set) var longestTimer: Duration = .zero
  /// The changes of primary that strategies have reported, in order.
  package internal(set) var succession = Succession()

  // MARK: Detection of strategy bugs

  /// The strategy bugs found so far, in order of occurrence (StrategyBugs.swift).
  package internal(set) var strategyBugs: [StrategyBug] = []
  /// Whether the replicas' invariants are checked after every input. The invariants assume that
  /// synced writes are durable, so checking stops once a disk has lost such writes.
  @usableFromInline package var checksInvariants = false
  /// If set, validates each message that a replica sends. Returns the error, or nil if the message
  /// is valid.
  package var objectionToMessage: ((any Payload) -> String?)? {
    didSet { inspectsMessages = objectionToMessage != nil }
  }
  /// Whether `objectionToMessage` is set, as a flag that strategy modules read.
  @usableFromInline var inspectsMessages = false
  let mark = StableBox(WorkMark())

  // MARK: Recording and tracing

  /// The digest of all events so far. The runner adds the history and the databases.
  package private(set) var digest = Digest()
  /// If not nil, collects `digest.short` after every event.
  package var trail: [UInt64]?
  /// If set, receives a one-line description of each event.
  package var trace: ((Instant, String) -> Void)?
  /// The recorded messages, or nil unless message tracing is enabled (MessageTrace.swift).
  package internal(set) var messageTrace: MessageTrace?
  /// Whether `messageTrace` is set. Strategy modules read this cheaper flag after every input.
  @usableFromInline var isTraced = false
  /// If set, is called with the label of each message that is delivered to a server.
  package var observeDelivery:
    ((_ label: String, _ from: Region.ID, _ to: Region.ID, borrowing World) -> Void)?
  /// Logs the changes to every region's data, if the run has one.
  package let journal: RowJournal?
  /// A bitmask of the regions whose messages are retained in `retainedMessages`.
  package var retainsMessagesFrom: UInt64 = 0
  /// The messages from `retainsMessagesFrom` that arrived while their sender was not a primary.
  package private(set) var retainedMessages: [DeliveredMessage] = []
  /// The resource meter of each region. Set them before boot if the run measures capacity.
  package var occupancies: [Occupancy] = []

  // MARK: Creating and running

  /// Creates a world at time zero. Its regions have not booted yet.
  package init(
    topology: Topology, network: Network, clocks: [Clock], stores: [any DurableStore],
    machine: Machine, cluster: Cluster, driver: any Driver,
    admission: (any AdmissionControl)? = nil, journal: RowJournal? = nil, seed: UInt64
  ) {
    self.topology = topology
    self.network = network
    limitsBandwidth = network.links.contains { $0.bandwidth > 0 }
    self.clocks = clocks
    self.stores = zip(stores, topology.ids).map { ObservedStore($0, of: $1, journal: journal) }
    self.journal = journal
    self.machine = machine
    self.cluster = cluster
    let costs = machine.processor.costs
    let repeatsWrites = cluster.capabilities.traits.replicasRepeatWrites
    applyCause = repeatsWrites && costs[.write] > costs[.apply] ? .write : .apply
    chargesSQL = machine.processor.sqlCosts != .zero
    reportsSilence = cluster.capabilities.traits.needsSilentPeers
    self.driver = driver
    self.admission = admission
    self.seed = seed
    servers = UniqueArray(count: topology.count) { Server() }
    crashRandom = topology.regions.map { Random(seed: seed, stream: "crash/\($0)") }
    tornWriteRandom = topology.regions.map { Random(seed: seed, stream: "debris/\($0)") }
    if machine.processor.cores > 1 {
      applyWorkers = Array(repeating: ApplyWorker(), count: topology.count * topology.count)
    }
    isMonitored = cluster.capabilities.traits.needsMonitoring
    self.network.tcp = network.tcp ?? cluster.capabilities.traits.tcp
    if self.network.tcp != nil {
      connections = (0..<topology.count * topology.count).map { Connection(link: Link.ID($0)) }
    }
  }

  /// Boots all regions.
  package mutating func boot() {
    for region in 0..<topology.count { start(region) }
  }

  /// Runs all events up to and including `limit`, and then advances `now` to `limit`.
  package mutating func run(until limit: Instant) {
    run(until: limit.nanoseconds) { true }
    now = max(now, limit)
  }

  /// Forks the run by reseeding the random number generators of the network, the replicas and
  /// crashes. Values that were already drawn, such as the times of faults, do not change.
  package mutating func branch(_ number: UInt64) {
    branch = number
    network.branch(number)
    for region in crashRandom.indices {
      crashRandom[region].branch(number)
      tornWriteRandom[region].branch(number)
    }
  }

  /// Reserves a range of sequence numbers, which order simultaneous events, for later calls of
  /// `scheduling(in:_:)`. Returns the start of the range.
  package mutating func reserveOrder() -> Int64 {
    defer { queue.scheduled += 1 << 40 }
    return queue.scheduled
  }

  /// Schedules events with sequence numbers from a reserved range, as if they had been scheduled
  /// when `reserveOrder` was called.
  package mutating func scheduling(in room: inout Int64, _ schedule: (inout World) -> Void) {
    swap(&room, &queue.scheduled)
    schedule(&self)
    swap(&room, &queue.scheduled)
  }

  /// Runs while the condition holds and there are events.
  package mutating func run(while condition: () -> Bool) {
    run(until: .max, while: condition)
  }

  @inline(__always) private mutating func run(until limit: Int64, while condition: () -> Bool) {
    // A local copy avoids retaining and releasing the closure for every message.
    let work = cluster.work
    while !isFlooded, condition(), let (at, event) = queue.next(until: limit) {
      happen(at, event, work)
    }
  }

  // MARK: Client actions

  /// Sends a request from a client to a region, and returns the ID that its response will carry.
  ///
  /// - Parameters:
  ///   - place: The client's permanent location, or nil if the client is beside the region.
  ///   - again: The number of the client's earlier request that this request retries, or nil for a
  ///     new request.
  @discardableResult
  package mutating func request(
    _ operation: Operation, from client: UInt32, living place: Int? = nil, at region: Region.ID,
    again: Int64? = nil
  ) -> Request.ID {
    if let again {
      askedToo[again, default: 0] |= 1 << region.index
    } else {
      entrusted.append(Entrusted(client: client, region: region.raw))
    }
    let id = Request.ID(number: again ?? Int64(entrusted.count), client: client)
    let origin = UInt8((place ?? -1) + 1)
    if origin > 0 { note(client, livesAt: origin) }
    if !clientPlaces.isEmpty, operation.has(.staysOpen) { entrusted[id.place].staysOpen = true }
    let arrivals = network.send(
      operation.wireBytes + operation.recordsWritten * recordBytes,
      over: uplink(from: origin, to: region.index), at: now)
    if isTraced {
      traceSending(
        .request, from: .client(client), to: .region(region), "request",
        isLost: arrivals.first == nil, over: uplink(from: origin, to: region.index))
    }
    let delay: Duration = ownTime.map { self.delay(of: operation, by: $0, at: region) } ?? .zero
    for travelled in arrivals {
      let arrival: Instant = travelled + delay
      let slot = requests.insert(Request(id: id, operation: operation), uses: 1)
      let event = Event(
        .request, node: region.raw, peer: origin, token: client, payload: Int64(slot))
      queue.schedule(event, at: arrival.nanoseconds)
      if isTraced { messageTrace?.expect(event, at: arrival) }
    }
    return id
  }

  /// Declares that the application repeats a request's transaction if it is aborted.
  package mutating func expectRetry(of request: Request.ID) {
    entrusted[request.place].isRetried = true
  }

  /// Schedules a call of the driver's `alarm`.
  package mutating func setAlarm(_ client: UInt32, _ token: Int64, at instant: Instant) {
    queue.schedule(Event(.alarm, token: client, payload: token), at: instant.nanoseconds)
  }

  // MARK: Replica actions (called by ReplicaHosts)

  @usableFromInline func makeNode<Message>(_ region: Int) -> Node<Message> {
    var node = Node<Message>(
      region: Region.ID(region), topology: topology, store: stores[region],
      random: Random(seed: seed, stream: "replica/\(topology.regions[region])"),
      clock: clocks[region])
    node.occupancy = occupancies.isEmpty ? nil : occupancies[region]
    return node
  }

  /// Returns the bytes that a message's records add to its size.
  @usableFromInline mutating func bytes(ofRecords count: Int?) -> Int {
    if count == nil { hasUncountedRecords = true }
    return (count ?? 0) * recordBytes
  }

  /// Sets the label of the next message, so that packet rules can match it.
  @usableFromInline mutating func announce(_ label: String) { network.label = label }

  /// Sends a message over the network, and returns the number of copies in flight: 0, 1 or 2.
  @usableFromInline mutating func transmit(
    _ slot: Int, from: Int, to: Int, bytes: Int
  ) -> Int {
    if network.tcp != nil { return stream(slot, from: from, to: to, bytes: bytes) ? 1 : 0 }
    let link = network.link(from: from, to: to)
    let arrivals = network.send(bytes, over: link, at: now)
    if isTraced {
      traceSending(
        .message, from: .region(Region.ID(from)), to: .region(Region.ID(to)),
        isLost: arrivals.first == nil, over: link)
    }
    guard let first = arrivals.first else { return 0 }
    let event = Event(
      .message, node: UInt8(truncatingIfNeeded: to), peer: UInt8(truncatingIfNeeded: from),
      token: arrivals.number, payload: Int64(slot))
    queue.schedule(event, at: first.nanoseconds)
    if isTraced { messageTrace?.expect(event, at: first) }
    guard let second = arrivals.second else { return 1 }
    queue.schedule(event, at: second.nanoseconds)
    if isTraced { messageTrace?.expect(event, at: second) }
    return 2
  }

  mutating func countDelivery() { delivered += 1 }

  @usableFromInline mutating func answer(
    _ request: Request.ID, _ outcome: Outcome, from region: Int
  ) {
    servers[region].outstanding -= 1
    if hasRelays, relay(outcome, to: request, from: region) { return }
    reply(outcome, to: request, from: region, origin: receiver(of: outcome, to: request))
  }

  /// Returns the location that a response goes to plus one, or 0 if it stays in the region.
  ///
  /// The application runs beside the database. Only the response that ends a transaction travels on
  /// to the client's location.
  @inline(__always) func receiver(of outcome: Outcome, to request: Request.ID) -> UInt8 {
    guard Int(request.client) < clientPlaces.count, entrusted.indices.contains(request.place) else {
      return 0
    }
    switch outcome {
    case .ok where entrusted[request.place].staysOpen: return 0
    case .fail(.aborted) where entrusted[request.place].isRetried: return 0
    default: return clientPlaces[Int(request.client)]
    }
  }

  /// Sends a response over the link from a region to its client.
  @inline(__always) mutating func reply(
    _ outcome: Outcome, to request: Request.ID, from region: Int, origin: UInt8
  ) {
    let link = downlink(from: region, to: origin)
    let arrivals = network.send(
      outcome.wireBytes + outcome.records * recordBytes, over: link, at: now)
    if isTraced {
      traceSending(
        .answer, from: .region(Region.ID(region)), to: .client(request.client), outcome.label,
        isLost: arrivals.first == nil, over: link)
    }
    for arrival in arrivals {
      let slot = answers.insert((request, outcome), uses: 1)
      let event = Event(
        .reply, node: UInt8(truncatingIfNeeded: region), peer: origin, token: request.client,
        payload: Int64(slot))
      queue.schedule(event, at: arrival.nanoseconds)
      if isTraced { messageTrace?.expect(event, at: arrival) }
    }
  }

  @usableFromInline mutating func setTimer(_ timer: TimerID, after delay: Duration, at region: Int)
  {
    let event = Event(
      .timer, node: UInt8(truncatingIfNeeded: region), token: servers[region].incarnation,
      payload: timer.number)
    let due = now + clocks[region].trueTime(of: delay)
    longestTimer = max(longestTimer, delay)
    queue.schedule(event, at: due.nanoseconds)
    if isTraced {
      let here = TracedMessage.Party.region(Region.ID(region))
      messageTrace?.send(.timer, from: here, to: here, "timer \(timer.number)", nil, at: now)
      messageTrace?.expect(event, at: due)
    }
  }

  // MARK: The loop

  @inline(__always) private mutating func happen(
    _ at: Int64, _ event: Event, _ work: (Int, inout World) -> Void
  ) {
    now = Instant(nanoseconds: at)
    events += 1
    digest.mix(at)
    digest.mix(
      event.payload ^ Int64(event.kind.rawValue) << 56 ^ Int64(event.node) << 48
        ^ Int64(event.peer) << 40)
    if trail != nil { trail?.append(digest.short) }
    if trace != nil { describe(event) }
    if isTraced { messageTrace?.happen(event, at: now) }
    let region = Int(event.node)
    switch event.kind {
    case .message:
      let link = network.link(from: Int(event.peer), to: region)
      if network.neverLeft(event.token, over: link) {
        messageTrace?.lose(.neverLeft)
        return cluster.discard(Int(event.payload))
      }
      guard admits(region, arrivingOver: link) else {
        return cluster.discard(Int(event.payload))
      }
      delivered += 1
      if (retainsMessagesFrom & ~succession.primaries) &>> event.peer & 1 == 1 { retain(event) }
      observeDelivery?(
        label(of: event), Region.ID(Int(event.peer)), Region.ID(region), self)
      if !applyWorkers.isEmpty, waitsForApplyWorker(event, on: link) { return }
      accept(Input(.message, peer: event.peer, payload: event.payload), at: region, work)
    case .queuedMessage:
      guard event.token == servers[region].incarnation else {
        messageTrace?.lose(.crashed)
        return cluster.discard(Int(event.payload))
      }
      accept(Input(.message, peer: event.peer, payload: event.payload), at: region)
    case .request:
      arrive(request: Int(event.payload), over: uplink(from: event.peer, to: region), at: region)
    case .reply:
      let link = downlink(from: region, to: event.peer)
      guard let (request, outcome) = answers.take(Int(event.payload)) else { return }
      if network.isCut(link), network.loses(arrivingOver: link, at: now) {
        messageTrace?.lose(.cut)
        return
      }
      delivered += 1
      driver.hear(outcome, to: request, &self)
    case .timer:
      guard event.token == servers[region].incarnation else { return }
      accept(Input(.timer, payload: event.payload), at: region, work)
    case .release: releaseBatch(region, incarnation: event.token)
    case .departure: depart(event)
    case .flush: flush(region, incarnation: event.token)
    case .alarm: driver.alarm(event.token, event.payload, &self)
    case .fault:
      noteReachability()
      perform(Int(event.payload))
      noteReachability()
    case .relayedRequest:
      let link = network.link(from: Int(event.peer), to: region)
      arrive(request: Int(event.payload), over: link, at: region)
    case .relayedReply: arrive(relayedReply: event)
    case .backup: takeBackup(for: Int(event.payload))
    case .heartbeat: sendHeartbeat(event)
    case .probe: arrive(probeOver: Int(event.payload))
    case .check: arrive(check: event.payload, from: event.peer, at: region)
    case .checked:
      let link = downlink(from: region, to: event.peer)
      if network.isCut(link), network.loses(arrivingOver: link, at: now) { return }
      driver.hear(checkNumbered: event.payload, &self)
    case .admission: admission?.alarm(event.payload, at: Region.ID(region), &self)
    case .segment: arrive(segment: event)
    case .connectionTimer: fire(connectionTimer: event)
    }
  }

  private func label(of event: Event) -> String {
    cluster.payload(Int(event.payload))?.label ?? "message"
  }

  @inline(never) private mutating func retain(_ event: Event) {
    guard let payload = cluster.payload(Int(event.payload)) else { return }
    retainedMessages.append(
      DeliveredMessage(payload: payload, receiver: Region.ID(Int(event.node)), at: now))
  }

  @inline(never) private func describe(_ event: Event) {
    let place = topology.regions[Int(event.node)]
    let what: String
    switch event.kind {
    case .message:
      what =
        "\(topology.regions[Int(event.peer)]) -> \(place): \(label(of: event))"
    case .request: what = "client \(event.token) -> \(place): request"
    case .reply: what = "\(place) -> client \(event.token): answer"
    case .relayedRequest: what = "\(topology.regions[Int(event.peer)]) -> \(place): request"
    case .relayedReply: what = "\(topology.regions[Int(event.peer)]) -> \(place): answer"
    case .timer: what = "\(place): timer \(event.payload)"
    case .release: what = "\(place): batch on disk"
    case .departure: what = "\(place): an output leaves"
    case .queuedMessage: what = "\(place): apply worker takes \(label(of: event))"
    case .flush: what = "\(place): background flush"
    case .alarm: what = "client \(event.token): alarm \(event.payload)"
    case .fault: what = "fault action \(event.payload)"
    case .backup: what = "backup for fault \(event.payload)"
    case .heartbeat: what = "\(place): heartbeat during a sync"
    case .probe: what = "probe over link \(event.payload)"
    case .check: what = "health check -> \(place)"
    case .checked: what = "\(place) -> health check: answer"
    case .admission: what = "\(place): app tier alarm \(event.payload)"
    case .segment: what = "\(topology.regions[Int(event.peer)]) -> \(place): TCP segment"
    case .connectionTimer: what = "\(topology.regions[Int(event.peer)]) -> \(place): TCP timer"
    }
    trace?(now, what)
  }
}

extension Operation {
  /// The number of records whose contents the operation carries.
  package var recordsWritten: Int {
    switch self {
    case .read, .remove: 0
    case .write, .compareAndSet, .increment, .insert, .append: 1
    case .transaction(let steps): steps.reduce(0) { $0 + $1.recordsWritten }
    }
  }

  /// The estimated size on the wire: a header, plus 16 bytes for each step.
  var wireBytes: Int {
    if case .transaction(let steps) = self { return 64 + 16 * steps.count }
    return 80
  }
}

extension Answer {
  /// The number of records that the answer carries. A key that the run has not written counts as a
  /// row with its initial contents.
  package var records: Int {
    switch self {
    case .done: 0
    case .value: 1
    case .values(let values): values.count
    case .steps(let answers): answers.reduce(0) { $0 + $1.records }
    }
  }
}

extension Answer {
  /// The description of the result in a trace.
  fileprivate var label: String {
    switch self {
    case .done: "done"
    case .value(let value): value.map(String.init) ?? "nothing"
    case .values(let values):
      values.count > 4
        ? "\(values.count) elements" : "[\(values.map(String.init).joined(separator: ", "))]"
    case .steps(let answers):
      answers.count > 4
        ? "\(answers.count) steps" : answers.map(\.label).joined(separator: ", ")
    }
  }
}

extension Outcome {
  /// The number of records whose contents the response carries.
  package var records: Int {
    if case .ok(let answer, _) = self { answer.records } else { 0 }
  }

  /// The description of the response in a trace.
  var label: String {
    switch self {
    case .ok(.done, _): "answer"
    case .ok(let answer, _): "answer \(answer.label)"
    case .fail(let refusal): "refused: \(refusal.rawValue)"
    case .info: "unknown outcome"
    }
  }

  var wireBytes: Int {
    if case .ok(.values(let values), _) = self { return 64 + 8 * values.count }
    return 72
  }
}
