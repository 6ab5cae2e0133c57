// Executes a scenario with one seed, in these phases:
//
//   1. Boot the regions, and write the initial state.
//   2. Run the load with its faults.
//   3. Heal all faults, and verify that with a probe on every link.
//   4. Wait a bounded time for the regions to quiesce.
//   5. Perform the final reads in every surviving region.

import Recordings
import ScenarioFile
import Simulation
import Storage
import Traffic

/// A run in progress.
struct RunExecution: ~Copyable {
  /// The purpose of a run. A repetition records only the data that its purpose needs.
  enum Purpose {
    case measurement
    /// The run stops if its promotions differ from the expected ones.
    case probes(ProbePlan, expected: [RoleChange]?)
    case tracers(TracerPlan)
    case faultFree(until: Instant)
    /// Without faults and without requests.
    case idle(until: Instant)

    var isMeasurement: Bool { if case .measurement = self { true } else { false } }
  }

  let scenario: Scenario
  let seed: UInt64
  let options: RunOptions
  let strategy: any Strategy
  let schema: Schema
  let stores: [any DurableStore]
  let engines: WorkloadEngines?
  let driver: RunDriver
  let tiers: AppTiers?
  var world: World
  let eventLog = EventLog()
  let coverage: CoverageRecorder?
  let processInputs: ProcessInputs?
  private let purpose: Purpose
  private(set) var timeline: TimelineCheck?
  /// For the run with tracer writes: when regions fail, and when faults destroy data.
  private var failures: [ClosedRange<Instant>] = []
  private var destructions: [Instant] = []

  private(set) var start = Instant.zero
  private(set) var end = Instant.zero
  /// The meter readings at the start of the load, just before the first fault, at `meterTimes`, and
  /// at the end of the load.
  private(set) var readings: [MeterReading] = []
  /// Periodic meter readings, if the load has a rate.
  private(set) var usage: [MeterReading] = []
  private(set) var sampler: DataSampler?
  /// In a load test, further times after the start at which the meters are read.
  var meterTimes: [Duration] = []
  private(set) var unfinished: [String] = []
  private(set) var rowsRepairedByReads: Int = 0
  private(set) var quiescedAt: Instant = .never
  private var silent: [String] = []
  private(set) var defects: [String] = []
  /// The last report of progress.
  private var reported: (events: Int, share: Double) = (0, -1)
  /// The faults whose operator did not act before the load ended.
  private(set) var lateFaults: Set<Int> = []

  var clients: Clients { driver.clients }
  var trail: [UInt64] { world.trail ?? [] }
  var described: [String] { eventLog.lines }

  /// The lines of a trace. It is a class because the world's hook outlives the call that sets it.
  final class EventLog {
    var lines: [String] = []
    var count = 0
  }

  init(
    _ scenario: Scenario, seed: UInt64, _ options: RunOptions, for purpose: Purpose = .measurement
  ) throws {
    let (strategy, topology) = (scenario.strategy.strategy, scenario.topology)
    let schema = strategy.schema(in: topology)
    var stores = try RunExecution.stores(schema, topology, options, of: type(of: strategy).name)
    if case .tracers = purpose, scenario.machine.durability == .beforeSync {
      stores = stores.map { WorstCaseStore($0) }
    }
    if let observe = options.observeStore {
      for (region, store) in zip(topology.regions, stores) { observe(region, store) }
    }
    engines = try (scenario.workload.workload as? any EngineWorkload)?.startEngines(
      over: stores, scenario, seed: seed)
    let replicaStores = engines?.stores ?? stores
    self.purpose = purpose
    self.scenario = scenario
    self.seed = seed
    self.options = options
    self.strategy = strategy
    self.schema = schema
    self.stores = stores
    coverage = options.recordsCoverage ? CoverageRecorder() : nil
    driver = RunDriver(scenario, seed: seed)
    driver.load.requests = RequestDriver(scenario.workload.workload, engines: engines?.shared)
    if options.predictsLiveRun { driver.load.fixPool() }
    tiers = scenario.capacity.map { [clients = driver.clients] in
      AppTiers($0, topology: topology, clients: clients, seed: seed)
    }
    var places = scenario.traffic?.places.places ?? []
    if case .tracers = purpose { places.append(TracerPlan.place(in: topology)) }
    var network = scenario.network.makeNetwork(seed: seed, places: places)
    network.isProxied = options.predictsLiveRun
    processInputs = options.recordsProcessInputs && purpose.isMeasurement ? ProcessInputs() : nil
    let cluster: Cluster =
      scenario.externalStrategy?.makeCluster(
        logging: processInputs, reusesProcesses: options.reusesProcesses) ?? strategy.makeCluster()
    world = World(
      topology: topology, network: network,
      clocks: scenario.clocks.makeClocks(for: topology, seed: seed), stores: replicaStores,
      machine: scenario.machine, cluster: cluster, driver: driver, admission: tiers,
      journal: purpose.isMeasurement ? RowJournal(schema) : nil, seed: seed)
    switch purpose {
    case .measurement, .idle:
      guard scenario.workload.load.rate != nil else { break }
      world.occupancies = topology.ids.map { _ in Occupancy(regions: topology.count) }
      for (store, occupancy) in zip(world.stores, world.occupancies) {
        store.engine?.sessions?.meterLocks(with: occupancy)
      }
    case .faultFree: break
    case .probes, .tracers: driver.clients.recordsHistory = false
    }
    if let failover = scenario.homes?.failover { world.watchReachability(timeout: failover) }
    world.ownTime = scenario.ownTime
    world.recordBytes = scenario.workload.load.recordBytes ?? 0
    world.objectionToMessage = options.objectionToMessage
    world.checksInvariants =
      options.checksInvariants(seed: seed, regions: world.topology.count)
      && scenario.machine.durability == .afterSync
    if options.keepsTrail { world.trail = [] }
    if let range = options.describe {
      let eventLog = self.eventLog
      world.trace = { instant, line in
        if range.contains(eventLog.count) {
          eventLog.lines.append("event \(eventLog.count) at \(instant): \(line)")
        }
        eventLog.count += 1
      }
    }
  }

  /// Creates a database for each region.
  private static func stores(
    _ schema: Schema, _ topology: Topology, _ options: RunOptions, of strategy: String
  ) throws -> [any DurableStore] {
    if let objection = schema.objection {
      throw StrategyError(strategy: strategy, what: "invalid schema: \(objection)")
    }
    do {
      return try topology.regions.map { region in
        switch options.store {
        case .sqlite: try CachedStore(schema)
        case .memory: MemoryStore(schema)
        }
      }
    } catch let error as SQLiteError {
      throw StrategyError(strategy: strategy, what: "invalid schema: \(error)")
    }
  }

  // MARK: Phases

  /// Runs every phase.
  mutating func play() {
    playLoad()
    if !isOverBudget { healAndRead() }
  }

  var isOverBudget: Bool {
    if options.isCancelled?() == true { return true }
    guard let most = options.workLimit else { return false }
    let bytes: Int = world.network.links.reduce(0) { $0 + $1.bytes }
    return simulationWork(events: world.events, bytes: bytes) > most
  }

  /// Boots the regions, and writes the initial state. The scenario's time starts after that.
  mutating func setUp() {
    world.boot()
    driver.startRouter(&world)
    world.settle(within: .seconds(30))
    driver.setup = Setup(
      driver.load.workload.setup(strategy.supports), at: world.primary ?? Region.ID(0), clients,
      &world)
    var remaining = Int.max
    while let left = driver.setup?.remaining, left > 0, left < remaining {
      remaining = left
      wait(atMost: .seconds(60)) { $0.setup?.isDone == true }
    }
    world.settle(within: .seconds(30))
    let limit: Instant = world.now + patience
    while mayConvergeLater, world.now < limit, dataTablesDiffer {
      world.run(until: world.now + .milliseconds(500))
    }

    start = world.now
    clients.record.countTime(from: start)
    end = start + scenario.duration
    if options.samplesData, purpose.isMeasurement, engines == nil {
      sampler = DataSampler(scenario, schema)
    }
    driver.standbyOperator = StandbyOperator(scenario, until: end, seed: seed, &world)
  }

  /// Sets up, and runs the workload and the faults.
  mutating func playLoad() {
    setUp()
    switch purpose {
    case .faultFree(let until), .idle(let until): end = min(end, until)
    case .measurement, .probes, .tracers: planFaults()
    }
    tiers?.open(&world)
    if case .idle = purpose {
      clients.isLoadOn = true
    } else {
      driver.load.open(script: scenario.script, recordsTurns: options.recordsTurns, &world)
    }
    coverage?.observe(&world)
    if let runbook = scenario.runbook?.runbook {
      let seed = scenario.cell == nil ? seed : RunbookExecution.seedAtP95(of: runbook, from: seed)
      driver.runbook = RunbookDriver(
        runbook, until: end, number: scenario.faults.count, clients, seed: seed, &world)
    }
    let windows = scenario.faults.flatMap(\.windows)
    let first = windows.map { start + ($0.lowerBound - .zero) }.min() ?? end
    // With a shipping lag, no log is shipped at first. The first reading skips that period, because
    // it is not representative of a month's traffic.
    let lag = strategy.shippingLag ?? .zero
    if start + lag < min(first, end) { work(until: start + lag) }
    readMeters()
    if first < end {
      work(until: max(start, first - Duration(nanoseconds: 1)))
      readMeters()
    }
    for time in meterTimes {
      work(until: min(max(world.now, start + time), end))
      readMeters()
    }
    work(until: end)
    driver.load.close()
    world.observeDelivery = nil
    tiers?.close(at: end)
    readMeters()
  }

  /// Runs the load with tracer writes, heals, and looks for the writes in the surviving regions.
  mutating func playTracers() -> TracerRecord {
    playLoad()
    world.healEverything()
    // Survivors of a lost region never quiesce, so the full wait is only worth it if a region that returns may have to roll back.
    let returns = scenario.faults.contains { !$0.isPermanent && !$0.windows.allSatisfy(\.isEmpty) }
    if !hasLostRegion || returns && !world.succession.roles.isEmpty {
      _ = quiesce()
    } else {
      world.settle(within: .seconds(3))
    }
    let survivors = world.survivors
    driver.tracer?.testService(in: driver.load.regions.filter(survivors.contains), &world)
    wait(atMost: patience) { $0.clients.outstanding == 0 }
    for region in survivors { driver.tracer?.find(in: stores[region.index], of: region, schema) }
    let (roles, takeovers) = (world.succession.roles, world.succession.takeovers)
    var record = driver.tracer?.record ?? TracerRecord()
    record.failures = failures
    record.boundaries = (destructions + roles.map(\.at) + takeovers.map(\.at)).sorted()
    record.replacedPrimaries = world.succession.replacedPrimaries
    return record
  }

  private mutating func healAndRead() {
    world.healEverything()
    verifyHealed()
    wait(atMost: scenario.workload.load.timeout + .seconds(1)) { $0.clients.outstanding == 0 }
    // A request that stopped between its transactions would leave a state that no fault has caused.
    wait(atMost: .seconds(86_400)) { $0.load.requests?.areUnfinished != true }
    // A request that still waits for admission could change data after the final reads.
    wait(atMost: .seconds(3_600)) { [tiers] _ in tiers?.isEmpty ?? true }
    unfinished = quiesce()
    if unfinished.isEmpty, !mayConvergeLater { quiescedAt = world.now }
    let before = (
      changes: world.journal?.changes.count ?? 0, contents: world.journal?.contentCount ?? 0
    )
    readEverything()
    let again = quiesce()
    let changes = world.journal?.changes ?? RowChanges()
    if unfinished.isEmpty {
      let copies = (before.changes..<changes.count).lazy.map { changes[$0] }
      rowsRepairedByReads =
        Set(copies.filter { $0.kind == .put && $0.content < before.contents }.map(\.row)).count
      unfinished = again
    }
    // Without data tables, the journal does not show what the reads have changed.
    if changes.count > before.changes || driver.finalReads.unanswered > 0 || !unfinished.isEmpty
      || schema.dataTables.isEmpty
    {
      readEverything()
    }
    if mayConvergeLater, unfinished.isEmpty { readUntilRegionsAgree() }
    if driver.finalReads.unanswered > 0 {
      clients.record.unreadableKeys = driver.finalReads.unreadableKeys
      if !hasLostRegion {
        unfinished.append("\(driver.finalReads.unanswered) final reads were never answered")
      }
    }
    unfinished += silent
  }

  /// Repeats the final reads, with growing pauses, until the regions agree or their data has stopped changing.
  private mutating func readUntilRegionsAgree() {
    let last: Instant = world.now + patience * 20
    var limit: Instant = world.now + patience
    var pause: Duration = .milliseconds(500)
    while world.now < min(limit, last), !world.isFlooded, finalReadsDiffer || dataTablesDiffer {
      let changes: Int? = world.journal?.changes.count
      world.run(until: min(limit, world.now + pause))
      if world.journal?.changes.count != changes { limit = world.now + patience }
      pause = min(pause * 2, patience)
      readEverything()
    }
  }

  /// How long to wait without any progress. The minimum keeps a short `settle` from changing a verdict.
  private var patience: Duration { max(scenario.settle, .seconds(30)) }

  private var hasLostRegion: Bool { world.survivors.count < scenario.topology.count }

  /// Waits until the regions have no work left, and returns the work that is stuck. A region that is catching up is not stuck.
  private mutating func quiesce() -> [String] {
    // Survivors keep work for a lost region for ever, so they have quiesced once their data stops changing.
    let lagging = max(.seconds(30), (strategy.shippingLag ?? .zero) * 4)
    let longest = max(patience * 20, scenario.duration * 2, lagging * 2)
    let bound: Duration = hasLostRegion ? lagging : max(patience, lagging)
    // A backlog ends once each change has reached each region. More changes than that are a loop.
    let most: Int = ((world.journal?.changes.count ?? 0) + 1) * (scenario.topology.count + 1)
    var settling = world.settle(within: bound, whileProgressing: longest)
    while !settling.unfinished.isEmpty, let journal = world.journal, journal.changes.count < most,
      !world.isFlooded, !isOverBudget
    {
      let since: Instant = world.now - bound
      let wasIdle: Bool = world.unfinished.isEmpty
      let hasDrained: Bool = drainLinks()
      guard journal.changes.last?.at ?? .zero > since else {
        // The backlog held only changes that the regions already had.
        if wasIdle, hasDrained, world.unfinished.isEmpty { return [] }
        break
      }
      settling = world.settle(within: bound, whileProgressing: longest)
    }
    // Periodic work, such as a leader's timestamp ticks, looks like progress but changes no data.
    let now: Instant = world.now
    let isDataStable: Bool =
      world.journal.map { $0.changes.last?.at ?? .zero <= now - bound } == true
    return hasLostRegion && (settling.isStalled || isDataStable) ? [] : settling.unfinished
  }

  /// Waits for the packets that are queued on narrow links, if they need longer than a heartbeat.
  /// Returns whether there were any, and all have arrived.
  private mutating func drainLinks() -> Bool {
    let arrival: Instant = world.network.lastArrival
    guard arrival > world.now + .seconds(5) else { return false }
    while world.now < arrival, !world.isFlooded, !isOverBudget {
      world.run(until: min(arrival, world.now + .seconds(5)))
    }
    return world.now >= arrival
  }

  /// Runs the load until an instant, and reads the meters for `usage`.
  private mutating func work(until instant: Instant) {
    if purpose.isMeasurement, scenario.workload.load.rate != nil {
      while nextUsageReading <= instant, !isOverBudget {
        advance(to: max(world.now, nextUsageReading))
        usage.append(meterReading)
      }
    }
    advance(to: instant)
  }

  /// Readings are denser at first, because a long run can have a short time before its fault.
  private var nextUsageReading: Instant {
    usage.last.map {
      $0.at + max(.milliseconds(100), min(scenario.duration / 256, ($0.at - start) / 12))
    } ?? start
  }

  /// Runs until an instant, and forks the run at the time of `options.branch`.
  private mutating func advance(to instant: Instant) {
    if let branch = options.branch, world.branch == 0, start + branch.at <= instant {
      world.run(until: max(world.now, start + branch.at))
      world.branch(branch.number)
      driver.load.branch(branch.number)
      if branch.endsFaults { world.healEverything() }
    }
    // Stopping in between does not change the order of events.
    while let next = sampler?.next, start + next <= instant {
      world.run(until: max(world.now, start + next))
      let survivors = world.survivors.map { ($0, stores[$0.index]) }
      sampler?.sample(survivors, at: world.now, events: world.events)
    }
    let isMeasured = purpose.isMeasurement
    let step = isMeasured ? max(scenario.duration / 500, .milliseconds(1)) : .milliseconds(250)
    let isWatched: Bool =
      !isMeasured || options.progress != nil || options.workLimit != nil
      || options.isCancelled != nil
    while isWatched, world.now + step < instant {
      if isFinished || isOverBudget { return }
      world.run(until: world.now + step)
      let now: Instant = world.now
      if timeline != nil, case let succession = world.succession {
        timeline?.compare(succession, at: now)
      }
      let share = (now - start).seconds / scenario.duration.seconds
      // A report costs as much as a few dozen events.
      guard world.events - reported.events >= 1_000 || share - reported.share >= 0.1 else {
        continue
      }
      reported = (world.events, share)
      options.report(isMeasured ? .simulating(share) : .probing(share), of: scenario, seed: seed)
    }
    world.run(until: instant)
  }

  /// Whether a repetition has nothing left to find. After a divergence, it only waits for the probes that remain valid.
  private var isFinished: Bool {
    if let divergence = timeline?.divergence,
      world.now > divergence.resumeAt + scenario.workload.load.timeout
    {
      return true
    }
    return driver.prober?.isDone == true || driver.tracer?.isDone == true
  }

  private mutating func readMeters() { readings.append(meterReading) }

  private var meterReading: MeterReading {
    MeterReading(
      at: world.now, bytes: world.network.links.map(\.bytes), cpu: world.cpuTimes,
      applying: world.applyTimes, servers: world.occupancies.map(\.use))
  }

  private mutating func wait(atMost bound: Duration, until done: (RunDriver) -> Bool) {
    let limit = world.now + bound
    while world.now < limit, !done(driver) {
      world.run(until: world.now + .milliseconds(10))
    }
  }

  private mutating func planFaults() {
    var planned = scenario.faults.map { [topology = scenario.topology, seed, start] in
      $0.actions(on: topology, seed: seed, from: start)
    }
    let instants = planned.joined().map(\.at).filter { [end] in $0 < end }
    if case .tracers(let plan) = purpose { (planned, failures) = plan.worstCase(of: planned) }
    for (number, fault) in scenario.faults.enumerated() {
      let actions = planned[number]
      if let first = actions.map(\.at).min(), first >= end { lateFaults.insert(number) }
      let restore = fault.fault as? Restore
      if let restore { world.scheduleBackup(of: schema, at: start + restore.asOf, for: number) }
      world.schedule(actions, fault: number, isPermanent: fault.isPermanent)
      for timed in actions
      where destroysData(timed.action, losesDisk: fault.isPermanent || restore != nil) {
        destructions.append(timed.at)
        guard purpose.isMeasurement else { continue }
        world.retainsMessagesFrom |= timed.action.region.map { 1 << $0.raw } ?? .max
      }
    }
    switch purpose {
    case .measurement, .faultFree, .idle: break
    case .probes(let plan, let expected):
      var prober = RecoveryProber(plan, scenario, clients, actions: instants, until: end, &world)
      if options.predictsLiveRun { prober.ticks = HostedClients.probeTicks }
      driver.prober = prober
      timeline = expected.map { TimelineCheck(expected: $0, actions: instants, from: prober.start) }
    case .tracers(let plan):
      // Random faults act often, and only a server that stops needs a write at that very instant.
      let anchors =
        scenario.hasRandomFaults
        ? failures.map(\.lowerBound) + instants.sorted().suffix(1) : instants
      driver.tracer = Tracer(plan, scenario, clients, actions: anchors, until: end, &world)
    }
  }

  /// Whether an action can destroy acknowledged writes. The analysis then needs to know which of them had been sent elsewhere.
  private func destroysData(_ action: FaultAction, losesDisk: Bool) -> Bool {
    switch action {
    case .crash: losesDisk || scenario.machine.durability == .beforeSync
    case .damage, .spoilDisk: true
    default: false
    }
  }

  /// Verifies that the faults have healed: a probe must cross every link, and every surviving
  /// server must be running.
  private mutating func verifyHealed() {
    world.expectProbes()
    let limit = world.now + .seconds(60)
    while !world.silentLinks.isEmpty, world.now < limit {
      world.probe()
      world.run(until: world.now + .milliseconds(500))
    }
    // A probe that is queued behind a backlog is still in flight.
    let arrival: Instant = world.network.lastArrival
    while !world.silentLinks.isEmpty, world.now < arrival, !world.isFlooded, !isOverBudget {
      world.run(until: world.now + .milliseconds(500))
    }
    for link in world.silentLinks {
      let name = world.network.name(of: link, in: scenario.topology)
      if world.network.isCut(link) {
        defects.append("the link \(name) did not heal")
      } else {
        silent.append("no probe crossed the link \(name)")
      }
    }
    for region in world.survivors where !world.isUp(region) || world.isPaused(region) {
      defects.append("\(scenario.topology.name(of: region)) did not heal")
    }
  }

  /// The regions that an operator has removed, or that have never joined.
  var departedRegions: [Region.ID] {
    if let outside = world.regionsOutsideRing { return outside }
    let all: [Region.ID] = scenario.topology.ids.filter {
      world.linkStatus(of: $0)?.isMember == false
    }
    return all.count < world.survivors.count ? all : []
  }

  private mutating func readEverything() {
    let departed: [Region.ID] = departedRegions
    let starting = driver.finalReads.begin(
      driver.load.finalReads(strategy.supports),
      in: driver.load.regions.filter(world.survivors.contains).filter { !departed.contains($0) },
      cpu: max(scenario.machine.processor.slowestStep, world.slowestTransmission), &world)
    wait(atMost: starting + (hasLostRegion ? .seconds(30) : patience)) {
      $0.finalReads.unanswered == 0
    }
  }
}
