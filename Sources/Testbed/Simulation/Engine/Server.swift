// A region's server and its input queue. As soon as a core is free and no disk sync is running, the
// server takes the waiting inputs as one batch, and runs them through its replica in one
// transaction. An output leaves after its CPU time (Outbox.swift), and after one sync if the batch
// wrote. This models group commit, saturation and queueing. A transaction survives a crash either
// completely or not at all.

import Histories

struct Server: ~Copyable {
  var isUp = false
  var isPaused = false
  /// Whether all cores are busy, or a batch is waiting for its disk sync.
  var isBusy = false
  /// Whether the batch that waits for its release has writes to sync.
  var batchWrote = false
  /// Whether a batch became ready for release while the server was paused.
  var holdsRelease = false
  var flushIsScheduled = false
  /// Increases at each boot and crash. Timers and batches of an earlier incarnation are ignored.
  var incarnation: UInt32 = 0
  var inbox = Inbox()
  var outbox: Outbox = Outbox()
  var cores: Cores = Cores()
  /// Requests received and not yet answered.
  var outstanding = 0
  var crashes = 0
  /// The total CPU time of the server's batches.
  var cpuTime: CPUTime = CPUTime()
  /// The number of replicated writes whose `send` cost is charged to the next batch.
  var unpaidSends: Int = 0
  /// The inbox length at which the server is next checked for a flood.
  var mostWaiting = Server.flood
  /// The number of queued messages from other regions that counts as a flood. A design that is
  /// merely slow stays below it, because each client has only one request in flight.
  static let flood = 100_000
}

/// How a wait for quiescence ended.
package struct Settling {
  /// The work that regions have left; empty if they quiesced.
  package let unfinished: [String]
  /// Whether the wait ended because the regions stopped making progress.
  package let isStalled: Bool
}

extension World {
  /// Whether a region's server is running.
  package func isUp(_ region: Region.ID) -> Bool { servers[region.index].isUp }
  /// The number of times that a region's server has crashed.
  package func crashes(of region: Region.ID) -> Int { servers[region.index].crashes }
  /// Whether a region's server is running but paused.
  package func isPaused(_ region: Region.ID) -> Bool { servers[region.index].isPaused }
  /// Whether a region's server is running and considers itself the primary.
  package func isPrimary(_ region: Region.ID) -> Bool {
    servers[region.index].isUp && cluster.isPrimary(region.index)
  }
  /// Whether a region's server is running and has no pending work.
  package func isSettled(_ region: Region.ID) -> Bool {
    servers[region.index].isUp && cluster.unfinished(region.index) == nil
  }
  /// The first region that considers itself the primary.
  package var primary: Region.ID? { topology.ids.first { cluster.isPrimary($0.index) } }
  /// A description of each surviving region that is down or has pending work.
  package var unfinished: [String] {
    survivors.compactMap { region in
      guard servers[region.index].isUp else { return "\(topology.name(of: region)) is down" }
      return cluster.unfinished(region.index).map { "\(topology.name(of: region)): \($0)" }
    }
  }
  /// The regions that have not failed permanently.
  package var survivors: [Region.ID] { topology.ids.filter { faults.lost >> $0.raw & 1 == 0 } }
  /// Runs until the regions quiesce, and returns their pending work if they do not.
  ///
  /// The regions have quiesced when three consecutive checks find no pending work, and all packets
  /// that were in flight at the first check have arrived.
  ///
  /// - Parameters:
  ///   - bound: How long to wait.
  ///   - longest: If given, the wait restarts whenever a region's data or pending work changes, up
  ///     to this total.
  @discardableResult
  package mutating func settle(within bound: Duration, whileProgressing longest: Duration? = nil)
    -> Settling
  {
    let last = now + max(bound, longest ?? bound)
    var limit = now + bound
    var quiet = 0
    var arrived = now
    var progress = (unfinished, journal?.changes.count)
    while now < min(limit, last) {
      run(until: now + .milliseconds(100))
      let state = (unfinished, journal?.changes.count)
      if longest != nil, state != progress { (progress, limit) = (state, now + bound) }
      if !state.0.isEmpty {
        quiet = 0
      } else {
        if quiet == 0 { arrived = network.lastArrival }
        quiet += 1
        if quiet >= 3, now >= arrived { return Settling(unfinished: [], isStalled: false) }
      }
    }
    return Settling(
      unfinished: quiet > 0 && now < arrived ? ["packets are still in flight"] : unfinished,
      isStalled: now >= limit)
  }
  /// The largest error, ahead or behind, in any replica's reading of its wall clock.
  package var clockError: Duration {
    topology.ids.map { cluster.clockError($0.index) }.max() ?? .zero
  }
  /// The largest difference that two regions' wall clocks have had.
  package var clockSpread: Duration {
    let times = clocks.map { [now] in $0.wall(at: now) }
    return max(faults.clockSpread, (times.max() ?? .zero) - (times.min() ?? .zero))
  }

  /// The number of damaged disks that were replaced with empty disks, in all regions.
  package var disksReplaced: Int { topology.ids.reduce(0) { $0 + disksReplaced(in: $1.index) } }
  @usableFromInline func disksReplaced(in region: Int) -> Int {
    faults.disksReplaced[region] ?? 0
  }
  /// The strategy's counters, by `Tally.rawValue`. A counter that no replica uses is nil.
  package var tallies: [Int?] { cluster.tallies() }
  /// The coverage marks that replicas have reached, with the time at which each was first reached.
  package var marks: [String: Instant] { cluster.marks() }

  mutating func start(_ region: Int) {
    servers[region].incarnation += 1
    servers[region].isUp = true
    runningServers |= 1 << region
    closeConnections(of: region)
    cluster.boot(region, &self)
    accept(Input(.start, payload: 0), at: region)
    admission?.booted(Region.ID(region), &self)
  }

  /// Returns whether a packet that arrives over a link reaches the server. The packet is lost if
  /// the link is cut or the server is down.
  mutating func admits(_ region: Int, arrivingOver link: Link.ID) -> Bool {
    if network.isCut(link), network.loses(arrivingOver: link, at: now) {
      messageTrace?.lose(.cut)
      return false
    }
    if servers[region].isUp { return true }
    messageTrace?.lose(.down)
    faults.countCrashEffect(in: region)
    return false
  }

  /// Handles a request that arrives at a region. A server that is down refuses the request, as it
  /// would refuse a connection.
  mutating func arrive(request slot: Int, over link: Link.ID, at region: Int) {
    if network.isCut(link), network.loses(arrivingOver: link, at: now) {
      messageTrace?.lose(.cut)
      requests.discard(slot)
      return
    }
    servers[region].outstanding += 1
    guard servers[region].isUp else {
      faults.countCrashEffect(in: region)
      if let request = requests.take(slot) {
        answer(request.id, .fail(.unavailable), from: region)
      }
      return
    }
    if hasRelays, relay(request: slot, at: region) { return }
    // The statements of an open transaction come from the app tier itself.
    if admission != nil, let request = requests.peek(slot), !request.operation.has(.continues) {
      messageTrace?.keep(request.id)
      offer(.request(request.id, slot: slot), at: region)
    } else {
      enter(request: slot, at: region)
    }
  }

  /// Delivers a request to the server's inbox.
  mutating func enter(request slot: Int, at region: Int) {
    countDelivery()
    if let request = requests.peek(slot) {
      entrust(request.id, to: region)
      if isTraced { messageTrace?.admit(request.id) }
    }
    accept(Input(.request, payload: Int64(slot)), at: region)
  }

  mutating func accept(_ input: Input, at region: Int) { accept(input, at: region, cluster.work) }

  @inline(__always) mutating func accept(
    _ input: Input, at region: Int, _ work: (Int, inout World) -> Void
  ) {
    var input = input
    if isTraced { input.traced = Int32((messageTrace?.cause ?? -1) + 1) }
    servers[region].inbox.append(input)
    if !servers[region].isBusy, !servers[region].isPaused { work(region, &self) }
    if servers[region].isPaused { faults.countPauseEffect(in: region) }
    if servers[region].inbox.count >= servers[region].mostWaiting { lookForFlood(at: region) }
  }

  /// Stops the run if a server is flooded with messages. Without this check, a strategy whose
  /// replicas answer each message with several messages would run forever.
  @inline(never) private mutating func lookForFlood(at region: Int) {
    let waiting = servers[region].inbox.waiting.count { $0.kind == .message }
    servers[region].mostWaiting *= 2
    guard waiting >= Server.flood else { return }
    blame(
      region, on: "its queue",
      "has \(waiting) queued messages, more than it can ever process; the run was stopped",
      isFlood: true)
    isFlooded = true
  }

  /// Begins a batch, and returns the number of its inputs and its first input.
  @usableFromInline mutating func beginBatch(_ region: Int) -> (inputs: Int, first: Input) {
    if isTraced { messageTrace?.beginBatch(region) }
    journal?.now = now
    if !occupancies.isEmpty { occupancies[region].now = now }
    servers[region].outbox.answerTimes.removeAll()
    servers[region].outbox.released = 0
    return (min(servers[region].inbox.count, machine.largestBatch), nextInput(region))
  }

  @usableFromInline @inline(__always) mutating func nextInput(_ region: Int) -> Input {
    let input = servers[region].inbox.removeFirst()
    journal?.beginsInput = true
    note(input, at: region)
    return input
  }

  @usableFromInline mutating func note(failure: String, ofDatabase region: Int) {
    faults.defects.append("\(topology.regions[region]): the database failed: \(failure)")
  }

  /// Ends a batch that has been computed and committed. Returns true if its outputs can be released
  /// immediately.
  @usableFromInline mutating func endBatch(_ region: Int, wrote: Bool, isPrimary: Bool) -> Bool {
    noteRest()
    note(isPrimary: isPrimary, at: region)
    let work = closeBatch(at: region)
    let hasDiskFault = !faults.disks.isEmpty && faults.disks[region]?.faults.isEmpty == false
    var disk = Duration.zero
    if wrote, machine.durability == .afterSync {
      disk = machine.sync
      if hasDiskFault {
        let delay = slowness(ofDisk: region)
        startHeartbeats(of: region, blockedFor: delay)
        disk = disk + delay
      }
    }
    servers[region].outbox.diskTime = disk
    servers[region].outbox.messagesLeaveAt = max(
      servers[region].outbox.messagesLeaveAt, now + work + disk)
    let cores = machine.processor.cores
    let freeAt =
      (cores == 1 ? now + work : servers[region].cores.firstFree(of: cores, at: now)) + disk
    if wrote, machine.durability == .beforeSync, !servers[region].flushIsScheduled {
      servers[region].flushIsScheduled = true
      queue.schedule(
        Event(.flush, node: UInt8(region), token: servers[region].incarnation),
        at: (now + machine.flushEvery).nanoseconds)
    }
    // A failed sync crashes the server, which must not happen in the middle of a batch. A batch on
    // a faulty disk therefore always waits for a `release` event.
    let waits = freeAt > now || hasDiskFault || !servers[region].inbox.isEmpty
    let answersEarly =
      disk == .zero && !hasDiskFault
      && servers[region].outbox.answerTimes.indices.contains {
        servers[region].outbox.answerTimes[$0] < freeAt
      }
    if waits {
      servers[region].isBusy = true
      servers[region].batchWrote = wrote && !answersEarly
      queue.schedule(
        Event(.release, node: UInt8(region), token: servers[region].incarnation),
        at: freeAt.nanoseconds)
    }
    guard answersEarly || !waits else { return false }
    if wrote, machine.durability == .afterSync { stores[region].synced() }
    return true
  }

  mutating func releaseBatch(_ region: Int, incarnation: UInt32) {
    guard incarnation == servers[region].incarnation, servers[region].isUp else { return }
    guard !servers[region].isPaused else {
      servers[region].holdsRelease = true
      return
    }
    servers[region].isBusy = false
    let needsSync = servers[region].batchWrote || !faults.disks.isEmpty
    if needsSync, machine.durability == .afterSync, !sync(region) { return }
    cluster.release(region, &self)
    if !servers[region].inbox.isEmpty, !servers[region].isBusy { cluster.work(region, &self) }
  }

  mutating func flush(_ region: Int, incarnation: UInt32) {
    guard incarnation == servers[region].incarnation else { return }
    servers[region].flushIsScheduled = false
    _ = sync(region)
  }

  /// Crashes a server. All, some or none of its unsynced commits survive. Returns the number of
  /// requests that were in progress, and of messages that its connections lose.
  /// - Parameter losing: The number of most recent commits that are certainly lost.
  mutating func crash(_ region: Int, losing: Int = 0) -> Int {
    guard servers[region].isUp else { return 0 }
    let isInTransaction =
      (stores[region] as? any SQLStore)?.sql?.sessions?.hasOpenTransactions == true
    var caught = servers[region].outstanding + (isInTransaction ? 1 : 0)
    for connection in connections where connection.link.index % topology.count == region {
      caught += connection.segments.count
    }
    for input in servers[region].inbox.waiting {
      if isTraced { messageTrace?.lose(Int(input.traced) - 1, .crashed) }
      switch input.kind {
      case .message: cluster.discard(Int(input.payload))
      case .request: requests.discard(Int(input.payload))
      default: break
      }
    }
    let incarnation = servers[region].incarnation
    let crashes = servers[region].crashes + 1
    let cpuTime = servers[region].cpuTime
    let held = servers[region].outbox.held
    servers[region] = Server()
    servers[region].cpuTime = cpuTime
    runningServers &= ~(1 << region)
    stopApplyWorkers(at: region)
    servers[region].incarnation = incarnation + 1
    servers[region].crashes = crashes
    for event in held { depart(event) }
    if !occupancies.isEmpty { occupancies[region].releaseAll() }
    cluster.crash(region)
    note(isPrimary: false, at: region)
    network.loseQueues(of: region, at: now)
    closeConnections(of: region)
    // The torn writes come from a separate random number generator, so that they do not affect
    // which commits survive the next crash. Otherwise a run on a store without a disk would
    // diverge.
    let unsynced = stores[region].unsynced
    let surviving = min(crashRandom[region].below(unsynced + 1), unsynced - losing)
    countForgotten(region, surviving: surviving)
    journal?.now = now
    stores[region].crash(surviving: surviving, &tornWriteRandom[region])
    admission?.crashed(Region.ID(region), &self)
    return caught
  }

  /// Boots a stopped server. Its database recovers, and a new replica starts from the database.
  mutating func restart(_ region: Int) {
    guard !servers[region].isUp, faults.lost >> region & 1 == 0 else { return }
    journal?.now = now
    do {
      do {
        if try !restoreDisk(of: region) { try stores[region].reopen() }
      } catch is DamagedDisk {
        try stores[region].replaceDisk()
        faults.countDiskReplacement(in: region)
        checksInvariants = false
      }
    } catch {
      faults.defects.append("\(topology.regions[region]): failed to recover: \(error)")
      return
    }
    copyToBackups(region)
    start(region)
  }

  mutating func pause(_ region: Int) { servers[region].isPaused = servers[region].isUp }

  mutating func resume(_ region: Int) {
    guard servers[region].isPaused else { return }
    servers[region].isPaused = false
    for event in servers[region].outbox.held { depart(event) }
    servers[region].outbox.held = []
    if servers[region].holdsRelease {
      servers[region].holdsRelease = false
      releaseBatch(region, incarnation: servers[region].incarnation)
    } else if !servers[region].isBusy, !servers[region].inbox.isEmpty {
      cluster.work(region, &self)
    }
  }
}
