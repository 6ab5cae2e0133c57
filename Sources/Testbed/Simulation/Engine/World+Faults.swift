// Applies faults to a run. Each fault is a list of timed actions, such as a crash and the later restart. The actions are
// scheduled as events, and `perform` applies each one when its time comes.

import Histories

extension World {
  /// Plans a fault's actions.
  ///
  /// - Parameter isPermanent: Whether a region that the fault crashes never starts again.
  package mutating func schedule(_ actions: [TimedAction], fault: Int, isPermanent: Bool = false) {
    if isPermanent { faults.permanent.insert(fault) }
    for timed in actions {
      faults.plan.append((fault, timed.action))
      queue.schedule(
        Event(.fault, payload: Int64(faults.plan.count - 1)), at: timed.at.nanoseconds)
    }
  }

  /// Ends all faults. Links heal, clocks are corrected, and servers run again unless they failed
  /// permanently. Fault actions that are still planned are cancelled.
  package mutating func healEverything() {
    faults.clockSpread = clockSpread
    network.removeAllRules()
    faults.rules.removeAll()
    resumeConnections()
    for index in faults.plan.indices { faults.plan[index] = nil }
    for (fault, disturbance) in faults.disturbances {
      disturb(disturbance, by: fault, begins: false)
    }
    faults.disturbances = []
    for region in 0..<topology.count {
      for active in faults.disks[region]?.faults ?? [] {
        endDiskFault(in: region, active.behavior, by: active.number)
      }
      endSkew(region)
      clocks[region] = clocks[region].corrected(at: now)
      resume(region)
      restart(region)
      faults.down[region] = nil
      faults.paused[region] = nil
    }
  }

  /// Applies the action at an index of the plan, unless it was cancelled.
  mutating func perform(_ index: Int) {
    guard let (fault, action) = faults.plan[index] else { return }
    // Record how far the clocks differ, but not between simultaneous actions, where no node can observe the difference.
    if faults.lastActionAt < now { faults.clockSpread = clockSpread }
    faults.lastActionAt = now
    switch action {
    case .install(let rule, let wire, let tag):
      let random = Random(seed: seed, stream: "rule/\(tag)")
      let id = network.install(rule, on: links(of: wire), fault: fault, random: random)
      faults.rules[tag] = (id, fault)
      // That rule selects messages by their labels, which are otherwise not computed.
      if rule is CutAfterMessage.Rule { readsLabels = true }
    case .remove(let tag):
      if let rule = faults.rules.removeValue(forKey: tag) { network.remove(rule.id) }
    case .crash(let target): beginCrash(of: resolve(target), by: fault)
    case .restart(let target): endCrash(of: resolve(target), by: fault)
    // These two actions begin and end a disk fault. `damage` changes the stored bytes once.
    case .spoilDisk(let target, let behavior):
      beginDiskFault(in: resolve(target), behavior, by: fault)
    case .mendDisk(let target, let behavior): endDiskFault(in: resolve(target), behavior, by: fault)
    case .damage(let target, let damage):
      let region = resolve(target)
      // Only the disk of a stopped server can be damaged.
      guard !servers[region].isUp else { return }
      stores[region].damage(damage, &tornWriteRandom[region])
      faults.corruptedDisks[region] = fault
    case .pause(let target):
      let region = resolve(target)
      pause(region)
      faults.paused[region, default: []].append(fault)
    case .resume(let target):
      let region = resolve(target)
      // Another fault can still pause the region.
      if FaultState.release(&faults.paused[region], fault) { resume(region) }
    case .stepClock(let target, let offset):
      let region = resolve(target)
      beginSkew(region, fault)
      clocks[region].step(by: offset)
    case .driftClock(let target, let drift):
      let region = resolve(target)
      beginSkew(region, fault)
      clocks[region].addDrift(drift, at: now)
    case .command(let command, let target):
      dispatch(command, to: resolve(target), for: fault)
    case .link(let order): send(order, for: fault)
    case .scale(let region, let replicas):
      faults.effects[fault, default: 0] += 1
      scale(region, to: replicas)
    case .begin(let disturbance):
      faults.disturbances.append((fault, disturbance))
      disturb(disturbance, by: fault, begins: true)
    case .end(let disturbance):
      guard let active = faults.disturbances.firstIndex(where: { $0 == (fault, disturbance) })
      else { return }
      faults.disturbances.remove(at: active)
      disturb(disturbance, by: fault, begins: false)
    }
  }

  private mutating func beginCrash(of region: Int, by fault: Int) {
    faults.effects[fault, default: 0] += crash(region)
    faults.down[region, default: []].append(fault)
    faults.stops.append(ServerStop(fault: fault, region: Region.ID(region), from: now))
    if faults.permanent.contains(fault) { faults.lost |= 1 << region }
    if faults.backups[fault] != nil { faults.restoring[region] = fault }
  }

  /// Restarts a region, unless another fault keeps it down.
  private mutating func endCrash(of region: Int, by fault: Int) {
    let stop: Int? = faults.stops.lastIndex {
      $0.fault == fault && $0.region.index == region && $0.until == nil
    }
    if let stop { faults.stops[stop].until = now }
    guard FaultState.release(&faults.down[region], fault) else { return }
    restart(region)
    if faults.paused[region] != nil { pause(region) }
  }

  /// Sends a command to a region, or to all regions if each must act on it.
  private mutating func dispatch(_ command: Command, to region: Int, for fault: Int) {
    let changesRing: Bool = command.member != nil && cluster.capabilities.ring != nil
    if changesRing { faults.memberOrders.append(command) }
    // Each region drops its own links.
    let dropsLinks: Bool =
      if case .removeMember = command { cluster.capabilities.traits.hasLinks } else { false }
    let concernsAll: Bool = changesRing || dropsLinks
    send(command, to: concernsAll ? Array(0..<topology.count) : [region], for: fault)
  }

  /// Sends a command to regions. A region that is down misses it.
  mutating func send(_ command: Command, to regions: [Int], for fault: Int) {
    let index: Int64 = Int64(faults.commands.count)
    faults.commands.append(command)
    for region in regions where servers[region].isUp {
      faults.commandCounts[fault, default: 0] += 1
      accept(Input(.command, payload: index), at: region)
    }
  }

  /// Returns the command that an input carries.
  @usableFromInline func command(at index: Int64) -> Command { faults.commands[Int(index)] }

  /// Begins or ends a fault outside the database.
  private mutating func disturb(_ disturbance: Disturbance, by fault: Int, begins: Bool) {
    switch disturbance {
    case .traffic(let diversion): driver.divert(diversion, by: fault, begins: begins, &self)
    case .capacity(let impairment, let region):
      admission?.impair(region, impairment, by: fault, begins: begins, &self)
    }
  }

  private mutating func beginSkew(_ region: Int, _ fault: Int) {
    endSkew(region)
    faults.skewed[region] = (fault, cluster.clockReadings(region))
  }

  /// Counts the clock readings during a skew as effects of its fault.
  private mutating func endSkew(_ region: Int) {
    guard let skew = faults.skewed.removeValue(forKey: region) else { return }
    faults.effects[skew.fault, default: 0] += cluster.clockReadings(region) - skew.since
  }

  /// Returns the index of the region that an action targets. If the target is the primary and there is none, returns 0.
  private mutating func resolve(_ target: Target) -> Int {
    switch target {
    case .region(let region): return region.index
    case .primary(let number):
      let region = primary ?? Region.ID(0)
      faults.resolvedPrimaries[number] = region
      return region.index
    case .remembered(let number):
      return faults.resolvedPrimaries[number, default: Region.ID(0)].index
    }
  }

  private mutating func links(of wire: Wire) -> [Link.ID] {
    switch wire {
    case .links(let links): return links
    case .around(let target):
      let region = resolve(target)
      return (0..<topology.count).filter { $0 != region }.flatMap {
        [network.link(from: region, to: $0), network.link(from: $0, to: region)]
      }
    case .clients(let target):
      let region = resolve(target)
      return network.clientLinks(of: region)
    }
  }
}
