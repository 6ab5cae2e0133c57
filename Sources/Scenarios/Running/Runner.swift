// Carries out a scenario with one seed. Phases: boot, set up, steady load with faults, heal (verified
// by probes on every link), quiesce within a bound, final reads in every region, verdicts.

import Checking
import Histories
import Replication
import Simulation
import Storage

/// Runs scenarios.
public enum Runner {
  /// One run.
  /// - Throws: `FileFailure` if a database could not be exported, `StrategyError` if the strategy's schema is none;
  ///   a bug of ours within the run is told in `Run.defects`, one of the strategy's in `Run.slips`.
  public static func run(
    _ scenario: Scenario, seed: UInt64, _ options: RunOptions = RunOptions(),
    wallClock: () -> Double = Sweep.wallClock
  ) throws -> RunResult {
    let began = wallClock()
    let strategy = type(of: scenario.strategy.strategy).name
    let notice = TrapNotice(
      "strategy \(strategy), \(scenario.variant ?? scenario.name), seed \(seed)",
      regions: scenario.topology.regions)
    defer { notice.withdraw() }
    var execution = try RunExecution(scenario, seed: seed, options)
    notice.watch(execution.world.workMark)
    defer { notice.unwatch() }
    execution.play()
    let played = wallClock()
    let (checks, unjudged, measures) = try execution.judge()
    let judged = wallClock()
    if let folder = options.keepDatabases?(scenario, seed) { try execution.export(to: folder) }
    let run = execution.run(
      checks, unjudged, measures, wallSeconds: played - began, checkSeconds: judged - played)
    return RunResult(
      run: run, trail: execution.trail, described: execution.described,
      turns: execution.driver.load.turns, coverage: execution.coverage?.coverage(of: run))
  }
}

/// One run under way.
struct RunExecution: ~Copyable {
  let scenario: Scenario
  let seed: UInt64
  let options: RunOptions
  let strategy: any Strategy
  let schema: Schema
  let stores: [any DurableStore]
  let driver: RunDriver
  let tiers: AppTiers?
  var world: World
  let eventLog = EventLog()
  let coverage: CoverageRecorder?

  private var start = Instant.zero
  private var end = Instant.zero
  /// What had been used when the load began, when the first fault did, and when the load stopped.
  private var readings: [MeterReading] = []
  /// What was left when the load stopped, if a region was down then; nil if none was, or if somebody had taken over.
  private var copies: SurvivingCopies?
  private let lostDisks = LostDisks()
  private var unfinished: [String] = []
  private var silent: [String] = []
  private var defects: [String] = []
  /// Faults whose operator took longer than the clients worked.
  private var lateFaults: Set<Int> = []

  var clients: Clients { driver.clients }
  var trail: [UInt64] { world.trail ?? [] }
  var described: [String] { eventLog.lines }

  /// Lines of a trace; a class, since the world's hook outlives the call that sets it.
  final class EventLog {
    var lines: [String] = []
    var count = 0
  }

  /// What others had when a region lost its disk, each time; a class, as `EventLog` is.
  private final class LostDisks {
    var copies: [SurvivingCopies] = []
  }

  init(_ scenario: Scenario, seed: UInt64, _ options: RunOptions) throws {
    self.scenario = scenario
    self.seed = seed
    self.options = options
    coverage = options.recordsCoverage ? CoverageRecorder() : nil
    let strategy = scenario.strategy.strategy
    self.strategy = strategy
    let topology = scenario.topology
    schema = strategy.schema(in: topology)
    let schema = self.schema
    stores = try RunExecution.stores(schema, topology, options, of: type(of: strategy).name)
    if let observe = options.observeStore {
      for (region, store) in zip(topology.regions, stores) { observe(region, store) }
    }
    driver = RunDriver(scenario, seed: seed)
    tiers = scenario.capacity.map { [clients = driver.clients] in
      AppTiers($0, topology: topology, clients: clients, seed: seed)
    }
    world = World(
      topology: topology,
      network: scenario.network.makeNetwork(
        seed: seed, places: scenario.traffic?.places.places ?? []),
      clocks: scenario.clocks.makeClocks(for: topology, seed: seed), stores: stores,
      machine: scenario.machine, cluster: strategy.makeCluster(), driver: driver, admission: tiers,
      seed: seed)
    world.recordBytes = scenario.workload.load.recordBytes ?? 0
    world.objectionToMessage = options.objectionToMessage
    world.checksInvariants =
      (options.checksInvariants || RunOptions.isCrossExamined(seed))
      && scenario.machine.durability == .afterSync
    if SurvivingCopies.tellUpdates(of: strategy, in: topology) {
      world.losesDisk = { [stores, lostDisks] region in
        let copies = try? Self.survivingCopies(
          without: [region], stores, strategy, in: topology, schema, at: .zero)
        lostDisks.copies += copies.map { [$0] } ?? []
      }
    }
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

  /// A database for each region.
  private static func stores(
    _ schema: Schema, _ topology: Topology, _ options: RunOptions, of strategy: String
  ) throws -> [any DurableStore] {
    if let objection = schema.objection {
      throw StrategyError(strategy: strategy, what: "its schema: \(objection)")
    }
    do {
      return try topology.regions.map { region in
        switch options.store {
        case .sqlite: try CachedStore(schema)
        case .memory: MemoryStore(schema)
        }
      }
    } catch let error as SQLiteError {
      throw StrategyError(strategy: strategy, what: "its schema: \(error)")
    }
  }

  // MARK: Phases

  mutating func play() {
    world.boot()
    driver.startRouter(&world)
    world.settle(within: .seconds(30))
    driver.setup = Setup(
      driver.load.workload.setup(strategy.supports), at: world.primary ?? Region.ID(0), clients,
      &world)
    wait(atMost: .seconds(60)) { $0.setup?.isDone == true }
    world.settle(within: .seconds(30))

    start = world.now
    clients.record.countTime(from: start)
    end = start + scenario.duration
    planFaults()
    tiers?.open(&world)
    driver.load.open(script: scenario.script, recordsTurns: options.recordsTurns, &world)
    coverage?.observe(&world)
    if let runbook = scenario.runbook?.runbook {
      driver.runbook = RunbookDriver(
        runbook, until: end, number: scenario.faults.count, clients, seed: seed, &world)
    }
    let windows = scenario.faults.flatMap(\.windows)
    let first = windows.map { start + ($0.lowerBound - .zero) }.min() ?? end
    // A log that leaves late leaves nothing at first, which no month does.
    let lag = strategy.shippingLag ?? .zero
    if start + lag < min(first, end) { work(until: start + lag) }
    readMeters()
    if first < end {
      work(until: max(start, first - Duration(nanoseconds: 1)))
      readMeters()
    }
    // Just before it, since what ends with the load has ended then.
    work(until: max(world.now, end - Duration(nanoseconds: 1)))
    copies = survivingCopies()
    work(until: end)
    driver.load.close()
    world.observeDelivery = nil
    tiers?.close(at: end)
    readMeters()

    world.healEverything()
    verifyHealed()
    wait(atMost: scenario.workload.load.timeout + .seconds(1)) { $0.clients.outstanding == 0 }
    // Whatever still waits to be admitted would change something after the final reads.
    wait(atMost: .seconds(3_600)) { [tiers] _ in tiers?.isEmpty ?? true }
    unfinished = world.settle(within: scenario.settle)
    readEverything(isFinal: false)
    let again = world.settle(within: scenario.settle)
    if unfinished.isEmpty { unfinished = again }
    readEverything(isFinal: true)
    unfinished += silent
  }

  /// Runs on while clients work; from some time on in another future, if one is asked for.
  private mutating func work(until instant: Instant) {
    if let branch = options.branch, world.branch == 0, start + branch.at <= instant {
      world.run(until: max(world.now, start + branch.at))
      world.branch(branch.number)
      driver.load.branch(branch.number)
      if branch.endsFaults { world.healEverything() }
    }
    world.run(until: instant)
  }

  /// Whether none of these regions is the last primary of anything: who took over tells what he lacks. A strategy with
  /// leaders that tells of none, not even the first, has what it acknowledged in logs that its rows may be behind.
  private func isSucceeded(_ gone: [Region.ID]) -> Bool {
    var primaries: [Int: Region.ID] = [:]
    for takeover in world.succession.takeovers { primaries[takeover.shard] = takeover.region }
    return primaries.isEmpty
      ? !world.succession.roles.isEmpty : !primaries.values.contains(where: gone.contains)
  }

  private func survivingCopies() -> SurvivingCopies? {
    let gone = scenario.topology.ids.filter { !world.isUp($0) && $0 != strategy.witness }
    guard !gone.isEmpty, !isSucceeded(gone) else { return nil }
    // A schema or a view that is none is told when the run is judged.
    return try? Self.survivingCopies(
      without: gone, stores, strategy, in: scenario.topology, schema, at: end)
  }

  /// - Parameter gone: Regions that are down, perhaps with a damaged disk.
  private static func survivingCopies(
    without gone: [Region.ID], _ stores: [any DurableStore], _ strategy: any Strategy,
    in topology: Topology, _ schema: Schema, at now: Instant
  ) throws -> SurvivingCopies {
    func copy(of region: Region.ID) throws -> SQLiteStore {
      let store = stores[region.index]
      return try (store as? CachedStore)?.lastRows() ?? SQLiteStore(copying: store, schema)
    }
    let left = topology.ids.filter { !gone.contains($0) && $0 != strategy.witness }
    return try SurvivingCopies(
      left.map(copy), gone: gone.map { ($0, try copy(of: $0)) }, of: strategy, in: topology, at: now
    )
  }

  private mutating func readMeters() {
    readings.append(
      MeterReading(
        at: world.now, bytes: world.network.links.map(\.bytes),
        lookups: Double(clients.router?.lookups(until: world.now) ?? 0) / 1e6,
        checks: world.checkBytes))
  }

  private mutating func wait(atMost bound: Duration, until done: (RunDriver) -> Bool) {
    let limit = world.now + bound
    while world.now < limit, !done(driver) {
      world.run(until: world.now + .milliseconds(10))
    }
  }

  private mutating func planFaults() {
    for (number, fault) in scenario.faults.enumerated() {
      let actions = fault.actions(on: scenario.topology, seed: seed, from: start)
      if let first = actions.map(\.at).min(), first >= end { lateFaults.insert(number) }
      world.schedule(actions, fault: number)
    }
  }

  /// Nothing is believed to be healed until a probe has passed every link and every server runs.
  private mutating func verifyHealed() {
    world.expectProbes()
    let limit = world.now + .seconds(60)
    while !world.silentLinks.isEmpty, world.now < limit {
      world.probe()
      world.run(until: world.now + .milliseconds(500))
    }
    for link in world.silentLinks {
      let name = world.network.name(of: link, in: scenario.topology)
      if world.network.isCut(link) {
        defects.append("the link \(name) did not heal")
      } else {
        silent.append("no probe came through the link \(name)")
      }
    }
    for region in scenario.topology.ids where !world.isUp(region) || world.isPaused(region) {
      defects.append("\(scenario.topology.name(of: region)) did not heal")
    }
  }

  private mutating func readEverything(isFinal: Bool) {
    driver.finalReads.begin(
      driver.load.workload.finalReads(strategy.supports), in: driver.load.regions, isFinal: isFinal,
      &world)
    wait(atMost: scenario.settle) { $0.finalReads.unanswered == 0 }
    guard driver.finalReads.unanswered > 0, isFinal else { return }
    unfinished.append("\(driver.finalReads.unanswered) final reads were never answered")
  }

  // MARK: Afterwards

  private var faultReports: [FaultReport] {
    scenario.faults.enumerated().map { number, fault in
      FaultReport(
        kind: fault.kind, text: fault.text, at: fault.windows.first?.lowerBound ?? .zero,
        until: fault.windows.last?.upperBound ?? .zero, occurrences: fault.windows.count,
        effect: world.effect(ofFault: number), isLate: lateFaults.contains(number))
    }
  }

  mutating func judge() throws -> ([Check], unjudged: [Guarantee], Measures) {
    clients.record.name(keys: driver.load.workload.keyNames)
    // Before anything looks at versions: figures rest on them, too.
    if !world.succession.restored.isEmpty { clients.record.setVersionsAside() }
    let noOrder =
      options.blackBox
      ? nil
      : ToldVersions.objection(
        clients.record.history, scenario.workload.workload.facts, options.budget)
    if noOrder != nil { clients.record.forgetVersions() }
    var measures = self.measures
    measures.add(scenario.catalog.figures, of: clients.record.history)
    let judge = Judge(
      scenario: scenario, options: options, history: clients.record.history, measures: measures,
      faults: faultReports, unfinished: unfinished, databases: try databases(),
      readableDatabases: try scenario.invariants.isEmpty ? [] : readableDatabases(),
      isSetUp: driver.setup?.isDone == true, clockError: world.clockError,
      disksReplaced: world.disksReplaced, commitsForgotten: world.commitsForgotten,
      wasForced: world.wasForced, emulatesUpdates: driver.load.emulatesUpdates,
      loadEnded: end, noOrder: noOrder,
      seed: seed)
    return (try judge.checks(&defects), judge.unjudged, measures)
  }

  /// A time that was counted from the first operation.
  private func sinceBoot(_ window: Range<Instant>) -> Range<Instant> {
    (start + (window.lowerBound - .zero))..<(start + (window.upperBound - .zero))
  }

  private var measures: Measures {
    let outages = RegionLoss.windows(scenario.faults, scenario.topology, seed: seed)
    let faults = scenario.faults.flatMap { fault in
      let actions = fault.actions(on: scenario.topology, seed: seed)
      return fault.windows.map { window in
        let begun = actions.filter { $0.at == window.lowerBound }.map(\.action)
        let regions = begun.map(\.region)
        return Measures.FaultTime(
          text: fault.text, window: sinceBoot(window),
          concernsChecks: type(of: fault.fault).concernsChecks,
          isOfTraffic: type(of: fault.fault).needsTraffic,
          regions: regions.contains(nil) || regions.isEmpty ? nil : Set(regions.compactMap { $0 }),
          stopsService: begun.contains(where: \.stopsService))
      }
    }
    return Measures(
      driver, world, facts: scenario.workload.workload.facts, scenario: scenario,
      capacity: tiers.flatMap { tiers in scenario.capacity.map { ($0, tiers.record) } },
      bill: bill,
      from: start, to: end,
      faults: faults,
      losses: outages.map {
        RegionLoss.Window(
          region: $0.region, window: sinceBoot($0.window),
          hadEffect: world.effect(ofFault: $0.fault) > 0)
      },
      orphans: copies?.orphans(in: clients.record.history, scenario.workload.workload.facts) ?? [],
      lostWithDisks: lostDisks.copies.flatMap {
        $0.orphans(in: clients.record.history, scenario.workload.workload.facts)
      })
  }

  /// The time before the first fault, and from then on.
  private var bill: Bill? {
    guard let cost = scenario.cost else { return nil }
    let meters = zip(readings, readings.dropFirst()).map {
      Meter(
        $0, $1, clients.record.history, scenario, refused: clients.record.refusedByCondition,
        countsRecords: !world.hasUncountedRecords)
    }
    return meters.first.map { Bill(cost, $0, faulty: meters.dropFirst().first) }
  }

  /// Each region's store without what is remembered of its rows.
  private var databasesAlone: [any DurableStore] {
    stores.map { ($0 as? CachedStore)?.database ?? $0 }
  }

  /// What each region holds, as a database.
  private func databases() throws -> [SQLiteStore] {
    try databasesAlone.map { try $0 as? SQLiteStore ?? SQLiteStore(copying: $0, schema) }
  }

  /// The databases as people ask them: with the names of keys.
  private func readableDatabases() throws -> [SQLiteStore] {
    let history = clients.record.history
    guard !history.keyNames.isEmpty else { return try databases() }
    return try databasesAlone.map {
      try SQLiteStore(copying: $0, schema, keys: history.keyNames)
    }
  }

  func export(to directory: String) throws {
    try WholeFile.makeFolder(directory)
    for (region, database) in zip(scenario.topology.regions, try readableDatabases()) {
      try database.export(to: "\(directory)/\(region).sqlite")
    }
  }

  /// Over every event, every history row, and every row of every region's database.
  private var digest: Digest {
    var digest = world.digest
    let history = clients.record.history
    for row in 0..<history.count {
      let entry = history[row]
      digest.mix([
        Int64(entry.process), Int64(entry.function.rawValue), Int64(entry.key),
        Int64(entry.shape.rawValue), entry.value.code, entry.extra,
        Int64(entry.completion.rawValue),
        entry.call, entry.return, Int64(entry.region), entry.version?.major ?? 0,
        entry.version?.minor ?? 0,
      ])
    }
    digest.mix(Int64(history.pool.count))
    for value in history.pool { digest.mix(value.code) }
    for name in history.namedValues { digest.mix(Row(.text(name))) }
    for store in databasesAlone {
      for table in schema.tables {
        for row in store.rows(table) { digest.mix(row) }
      }
    }
    return digest
  }

  func run(
    _ checks: [Check], _ unjudged: [Guarantee], _ measures: Measures, wallSeconds: Double,
    checkSeconds: Double
  ) -> Run {
    Run(
      scenario: scenario.name, variant: scenario.variant, strategy: type(of: strategy).name,
      seed: seed, digest: digest.text, topology: scenario.topology,
      workload: scenario.workload.name, history: clients.record.history, checks: checks,
      unjudged: unjudged,
      measures: measures, faults: faultReports, start: start, loadEnded: end,
      roles: world.succession.roles, marks: world.marks,
      simulated: world.now - .zero, events: world.events, wallSeconds: wallSeconds,
      checkSeconds: checkSeconds,
      unfinished: unfinished, defects: defects + world.defects, slips: world.slips)
  }
}
