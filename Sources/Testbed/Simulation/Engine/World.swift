// One run's universe: time, network, servers, clocks, and the event loop that drives them. A world
// shares nothing and runs on one thread, so a sweep runs worlds on all cores.
//
// Here: the loop and what travels. Server.swift: a server's batches, crashes and pauses.
// FaultAction.swift: what faults do to it. Not copyable, so there is never a second owner of time
// (and the compiler need not check for one: 10 % of the loop).

import Histories

/// Who asks: the clients of a run. The world tells it when an alarm it set goes off and what its
/// requests came to.
package protocol Driver: AnyObject {
  /// An alarm set by `World.setAlarm` goes off.
  func alarm(_ client: UInt32, _ token: Int64, _ world: inout World)
  /// A region's answer reaches its client. May come twice, or after the client gave up.
  func hear(_ outcome: Outcome, to request: Request.ID, _ world: inout World)
  /// A health check that `World.check` sent was answered.
  func hear(checkNumbered number: Int64, _ world: inout World)
  /// A fault that concerns how clients find a region begins or ends.
  func divert(_ diversion: TrafficFault, by fault: Int, begins: Bool, _ world: inout World)
}

extension Driver {
  // For drivers that neither check nor direct.
  package func hear(checkNumbered number: Int64, _ world: inout World) {}
  package func divert(
    _ diversion: TrafficFault, by fault: Int, begins: Bool, _ world: inout World
  ) {}
}

/// The simulated servers, network and clocks of one run.
public struct World: ~Copyable {
  @usableFromInline package let topology: Topology
  /// True time.
  @usableFromInline package internal(set) var now = Instant.zero
  package internal(set) var network: Network
  @usableFromInline package internal(set) var clocks: [Clock]
  @usableFromInline package let stores: [any DurableStore]
  /// Events so far.
  package private(set) var events = 0
  /// Messages and requests and answers delivered so far.
  package private(set) var delivered = 0
  /// Over every event so far; the runner adds history and databases.
  package private(set) var digest = Digest()

  /// What each record that travels adds to the wire.
  @usableFromInline package var recordBytes = 0
  /// Whether something was sent by a strategy that does not say how many records are in it.
  package private(set) var hasUncountedRecords = false

  /// Set to receive one line for each event.
  package var trace: ((Instant, String) -> Void)?
  /// Logs the changes to every region's data, if the run has one.
  package let journal: RowJournal?
  /// The regions whose messages are retained in `retainedMessages`, a bit each.
  package var retainsMessagesFrom: UInt64 = 0
  /// Messages that those regions delivered while they were not a primary.
  package private(set) var retainedMessages: [DeliveredMessage] = []
  /// Told of each message that gets into a server, by its label.
  package var observeDelivery:
    ((_ label: String, _ from: Region.ID, _ to: Region.ID, borrowing World) -> Void)?
  /// Asked of every message that is sent what is wrong with it.
  package var objectionToMessage: ((any Payload) -> String?)? {
    didSet { inspectsMessages = objectionToMessage != nil }
  }
  /// Set to keep `digest.short` after every event.
  package var trail: [UInt64]?

  /// Whether replicas are asked after every input what must always be so. They take for granted that disks keep what
  /// they said they kept: once one has not, nobody is asked any more.
  @usableFromInline package var checksInvariants = false

  /// What is sent, if somebody wants to know (MessageTrace.swift).
  package internal(set) var messageTrace: MessageTrace?
  /// The same as a word that replicas' modules read after every input.
  @usableFromInline var isTraced = false
  /// Whether a fault waits for a message by its label, which takes longer to make than the message to send.
  @usableFromInline var readsLabels = false
  /// Whether there is an `objectionToMessage`, as a word that replicas' modules read.
  @usableFromInline var inspectsMessages = false
  /// Whether the strategy knows of no orders: they do nothing then.
  @usableFromInline var ignoresOrders = false
  /// Whether an operator forced a takeover or a change of members, whatever data that could lose.
  @usableFromInline package internal(set) var wasForced = false
  /// Whether a strategy sends more than its replicas will ever work through: nothing happens any more.
  package internal(set) var isFlooded = false

  /// Whether `monitoredPositions` is kept up to date (Monitoring.swift).
  @usableFromInline package var isMonitored = false
  /// Whether any link has a bandwidth.
  @usableFromInline let limitsBandwidth: Bool
  /// By shard, the last position that a primary was seen to acknowledge.
  @usableFromInline var monitoredPositions: [Int: Version] = [:]

  /// Which of many futures this is; 0: the one that the seed alone gives.
  @usableFromInline package private(set) var branch: UInt64 = 0

  let machine: Machine
  let cluster: Cluster
  unowned let driver: any Driver
  /// What stands before the servers; nil: whoever comes gets in.
  unowned let admission: (any AdmissionControl)?
  var queue = EventQueue()
  @usableFromInline var requests = Slab<Request>()
  var answers = Slab<(request: Request.ID, outcome: Outcome)>()
  var servers: UniqueArray<Server>
  /// The servers that are up, a bit each.
  var runningServers: UInt64 = 0
  var batch: BatchWork = BatchWork()
  var departures: Slab<Departure> = Slab()
  /// What a server pays for another server's write.
  let applyCause: CPUCause
  /// By region. Set them before the regions boot, if the run measures capacity.
  package var occupancies: [Occupancy] = []
  /// Whether replicas are told which peers are silent.
  @usableFromInline let reportsSilence: Bool
  /// By link between regions. Empty if servers have one core, which then is the limit anyway.
  var applyWorkers: [ApplyWorker] = []
  /// How many unsynced commits survive a crash, and what debris the others leave: by region.
  var crashRandom: [Random]
  var debrisRandom: [Random]
  var faults = FaultState()
  /// One for each link between regions, then those of `sessions`. Empty without TCP.
  var connections: [Connection] = []
  var sessions: [ClientSession.ID: ClientSession] = [:]
  let seed: UInt64
  /// Every request so far, in the order of their numbers.
  var entrusted = UniqueArray<Entrusted>()
  /// By their numbers, the regions that requests were sent again to besides their first, a bit each.
  var askedToo: [Int64: UInt64] = [:]
  /// What strategies' code did that no replica can, in the order in which it did.
  package internal(set) var slips: [Slip] = []
  /// The changes of primary that strategies have told of, in order.
  package internal(set) var succession = Succession()
  let mark = StableBox(WorkMark())
  /// Where each client lives, plus one; 0 beside its region. Shorter if nobody lives elsewhere.
  var clientPlaces: [UInt8] = []
  /// Whether a region has been asked to pass a request on.
  var hasRelays: Bool = false
  /// For each link between regions, since when its far end is unreachable. Empty unless it is watched.
  var unreachableSince: [Instant?] = []

  /// A world at time zero, its regions not yet booted.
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
    let repeatsWrites = cluster.environment?.replicasRepeatWrites == true
    applyCause = repeatsWrites && costs[.write] > costs[.apply] ? .write : .apply
    reportsSilence = cluster.environment?.needsSilentPeers == true
    self.driver = driver
    self.admission = admission
    self.seed = seed
    servers = UniqueArray(count: topology.count) { Server() }
    crashRandom = topology.regions.map { Random(seed: seed, stream: "crash/\($0)") }
    debrisRandom = topology.regions.map { Random(seed: seed, stream: "debris/\($0)") }
    if machine.processor.cores > 1 {
      applyWorkers = Array(repeating: ApplyWorker(), count: topology.count * topology.count)
    }
    isMonitored = cluster.environment?.needsMonitoring ?? false
    self.network.tcp = network.tcp ?? cluster.environment?.tcp
    if self.network.tcp != nil {
      connections = (0..<topology.count * topology.count).map { Connection(link: Link.ID($0)) }
    }
  }

  /// Boots all regions.
  package mutating func boot() {
    for region in 0..<topology.count { start(region) }
  }

  /// Runs all events up to and including an instant, which then is now.
  package mutating func run(until limit: Instant) {
    run(until: limit.nanoseconds) { true }
    now = max(now, limit)
  }

  /// From now on chance is another: that of the network, of replicas and of crashes. What was drawn before stays, as the
  /// times of faults.
  package mutating func branch(_ number: UInt64) {
    branch = number
    network.branch(number)
    for region in crashRandom.indices {
      crashRandom[region].branch(number)
      debrisRandom[region].branch(number)
    }
  }

  /// Leaves room in the order of simultaneous events for those that `scheduling(in:_:)` adds later, and returns its start.
  package mutating func reserveOrder() -> Int64 {
    defer { queue.scheduled += 1 << 40 }
    return queue.scheduled
  }

  /// Schedules events as if that had been done when the room was reserved.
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
    // Held here, or it is retained and released for every message.
    let work = cluster.work
    while !isFlooded, condition(), let (at, event) = queue.next(until: limit) {
      happen(at, event, work)
    }
  }

  // MARK: What clients do

  /// Sends a request from a client to a region; gives the number its answer will carry.
  ///
  /// - Parameters:
  ///   - place: Where the client lives, for good; nil if right beside the region.
  ///   - again: The number of a request of this client that it is another attempt of; nil: it is a new one.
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
    let arrivals = network.send(
      operation.wireBytes + operation.recordsWritten * recordBytes,
      over: uplink(from: origin, to: region.index), at: now)
    if isTraced {
      traceSending(
        .request, from: .client(client), to: .region(region), "request",
        isLost: arrivals.first == nil, over: uplink(from: origin, to: region.index))
    }
    for arrival in arrivals {
      let slot = requests.insert(Request(id: id, operation: operation), uses: 1)
      let event = Event(
        .request, node: region.raw, peer: origin, token: client, payload: Int64(slot))
      queue.schedule(event, at: arrival.nanoseconds)
      if isTraced { messageTrace?.expect(event, at: arrival) }
    }
    return id
  }

  /// Has the driver's `alarm` called.
  package mutating func setAlarm(_ client: UInt32, _ token: Int64, at instant: Instant) {
    queue.schedule(Event(.alarm, token: client, payload: token), at: instant.nanoseconds)
  }

  // MARK: What replicas do (called by ReplicaHosts)

  @usableFromInline func makeNode<Message>(_ region: Int) -> Node<Message> {
    var node = Node<Message>(
      region: Region.ID(region), topology: topology, store: stores[region],
      random: Random(seed: seed, stream: "replica/\(topology.regions[region])"),
      clock: clocks[region])
    node.occupancy = occupancies.isEmpty ? nil : occupancies[region]
    return node
  }

  /// What the records that a message carries add to its size.
  @usableFromInline mutating func bytes(ofRecords count: Int?) -> Int {
    if count == nil { hasUncountedRecords = true }
    return (count ?? 0) * recordBytes
  }

  /// Tells packet rules what is sent next.
  @usableFromInline mutating func announce(_ label: String) { network.label = label }

  /// Puts a message on the wire; says how many copies are under way: 0, 1 or 2.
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
    reply(outcome, to: request, from: region, origin: origin(of: request.client))
  }

  /// Returns a client's place plus one, or 0 if it is beside its region.
  @inline(__always) func origin(of client: UInt32) -> UInt8 {
    Int(client) < clientPlaces.count ? clientPlaces[Int(client)] : 0
  }

  /// Sends an answer over the link from a region to its client.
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
      perform(Int(event.payload))
      if !unreachableSince.isEmpty { noteReachability() }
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
  /// How many records it brings the contents of.
  package var recordsWritten: Int {
    switch self {
    case .read, .remove: 0
    case .write, .compareAndSet, .increment, .insert, .append: 1
    case .transaction(let steps): steps.reduce(0) { $0 + $1.recordsWritten }
    }
  }

  /// A plausible size on the wire: a header, and 16 bytes a step.
  var wireBytes: Int {
    if case .transaction(let steps) = self { return 64 + 16 * steps.count }
    return 80
  }
}

extension Answer {
  /// The number of records that it carries. A key that the run has not written stands for a row with its initial contents.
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
  /// What a trace says of what was read.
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
  /// How many records it brings the contents of.
  package var records: Int {
    if case .ok(let answer, _) = self { answer.records } else { 0 }
  }

  /// What a trace says of the answer.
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
