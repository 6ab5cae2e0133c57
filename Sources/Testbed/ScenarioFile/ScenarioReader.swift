// From a tree of settings to a scenario. Reads on after a mistake, with a default in its place, so
// that all mistakes are told; only where the regions are unknown it stops, since every other name
// would then be wrong.

import Histories
import Relational
import Simulation
import Storage

/// Decodes one scenario.
package struct ScenarioReader {
  package let catalog: Catalog
  let problems: Problems
  /// What a scenario without a name is called.
  let stem: String
  /// Takes the place of the schema and the data of a SQL workload.
  var database: UserDatabase?

  /// The scenario; what is wrong with it goes to `problems`.
  package func read(_ tree: Setting) -> Scenario? {
    let earlier = problems.all.count
    guard let scenario = readSections(tree) else { return nil }
    guard problems.all.count == earlier else { return scenario }
    if let cell = tree.withoutUnsetKeys(catalog)["cell"] { return read(cell: cell, of: scenario) }
    guard let larger = scenario.settingsWithLargerPool, var result = readSections(larger) else {
      return scenario
    }
    (result.source, result.hasSpareClients) = (scenario.source, true)
    return result
  }

  private func readSections(_ tree: Setting) -> Scenario? {
    var tree = tree.withoutUnsetKeys(catalog)
    let earlier = problems.all.count
    guard case .map(let entries) = tree.content else {
      problems.report(
        tree.mark, "expected a map with regions, strategy and so on, found \(tree.kind)")
      return nil
    }
    var names = Options(tree, topology: Topology([]), problems: problems)
    // What stands under a name that is nearly right is told as misspelt, and read all the same: without
    // regions nothing else could be judged.
    let misspelt = entries.first { nearest($0.name, among: ["regions"]) != nil }?.value
    let regions = readRegions(&names, misspelt)
    let topology = Topology(regions.map(\.name), regionOfZone: Zones.region)
    let procedure = ProcedureEntry.take(from: &tree, topology: topology, problems)
    var top = Options(
      tree, topology: topology, problems: problems, alsoKnown: ["variants", "twin"])
    let head = Head(&top, stem: stem)
    let bug = top.section("bug", "the known bug that the scenario reproduces").map {
      var section = $0
      return KnownBug(&section)
    }
    let preset = top.section("preset", "the managed database that the scenario models").map {
      var section = $0
      return Preset(&section)
    }
    let sections = Sections(&top)
    top.finish()
    guard topology.count > 0 else { return nil }

    var network = section(sections.network, topology)
    let networkPlan = NetworkPlan(&network, regionMarks: regions.map(\.mark))
    defer {
      // If `regions` misspells a name, the keys that spell it correctly are not wrong.
      for name in networkPlan.intendedRegions {
        problems.withdraw(
          after: earlier, startingWith: "'\(name)' is not a region of this scenario")
      }
    }
    let presetUse = PresetUse(tree, own: (head.name, preset), topology: topology, problems)
    let costPlan = sections.cost.map {
      var options = section($0, topology)
      return CostPlan(&options, network: networkPlan.preset, preset: presetUse?.preset)
    }
    let requirements = sections.requirements.map {
      var options = section($0, topology)
      return Requirement.list(&options, catalog)
    }
    var machine = section(sections.machine, topology)
    var machinePlan = Machine(&machine)
    var clocks = section(sections.clocks, topology)
    let clockPlan = ClockPlan(&clocks)
    let workload = WorkloadPlan(
      sections.workload ?? Setting(.map([])), catalog, topology: topology, problems)
    let strategy = sections.strategy.flatMap { section -> StrategyPlan? in
      let resolved = EmbeddedPreset.resolved(section, in: topology, problems)
      // An unknown preset has been reported, and leaves no kind.
      if section["preset"] != nil, resolved["kind"] == nil { return nil }
      return StrategyPlan(resolved, catalog, topology: topology, problems)
    }
    // A product that scales out is not limited by one server for each region.
    if presetUse?.preset.vendor.scalesOut == true, workload?.load.rate != nil, !machine.has("cpu") {
      machinePlan.cpu = .zero
    }
    let instances = costPlan?.compute?.instancesByNode(in: topology)
    var traffic = workload.flatMap {
      readTraffic(sections, networkPlan, $0.load, strategy?.strategy.witness)
    }
    let capacity = workload.flatMap { workload in
      sections.capacity.map {
        var options = section($0, topology)
        return CapacityPlan(
          &options, load: workload.load, instances: instances, scale: costPlan?.scale ?? 1)
      }
    }
    if let instances {
      let canScale = capacity != nil && sections.runbook != nil || capacity?.reconciled != nil
      traffic?.stopRouting(
        to: topology.ids.filter {
          instances[$0.index] == 0 && !canScale && capacity?.tiers[$0.index].autoscaler == nil
        })
    }
    let failures = sections.failures.map {
      FailurePlan.list($0, catalog, topology: topology, problems)
    }
    let standbyOperator = sections.standbyOperator.map {
      var options = section($0, topology)
      return OperatorPlan(&options)
    }
    let faults = sections.faults.map {
      FaultPlan.list($0, catalog, topology: topology, duration: head.duration, problems)
    }
    for fault in faults ?? [] { examine(fault, traffic, hasCapacity: capacity != nil) }
    let invariants = sections.invariants.map {
      Invariant.list($0, topology: topology, problems)
    }
    let named = (invariants ?? []).map { Guarantee(rawValue: $0.name) }
    let expectations = sections.expect.map {
      Expectation.list($0, catalog, invariants: named, problems)
    }
    if sections.strategy == nil {
      problems.report(
        tree.mark,
        "strategy: is missing; known kinds: \(catalog.strategies.map { $0.name }.joined(separator: ", "))"
      )
    }
    guard let strategy else { return nil }
    let runbook = sections.runbook.map {
      var options = section($0, topology)
      return RunbookPlan(
        &options,
        RunbookPlan.Surroundings(
          routing: traffic?.routing, offersWrites: strategy.strategy.supports(.write(0, 0)),
          hasCapacity: capacity != nil, hasLinks: strategy.strategy is any LinkedStrategy))
    }
    guard let workload else { return nil }
    for need in workload.workload.needs where !strategy.strategy.supports(need.operation) {
      let option = sections.strategy.flatMap { section in
        let setting = EmbeddedPreset.resolved(section, in: topology, Problems())
        return strategy.changes(in: topology).joined().first {
          StrategyPlan.changed(setting, by: [$0], catalog, topology)?.supports(need.operation)
            ?? false
        }
      }
      let preset = sections.strategy?["preset"].map { " (the preset \($0.flow))" } ?? ""
      let sql = strategy.strategy is any SQLStrategy ? ", or use a workload with kind: sql" : ""
      problems.report(
        sections.workload?.mark ?? tree.mark,
        "workload: \(strategy.name)\(preset) does not support \(need.name); remove it from mix"
          + (option.map { ", or set \($0.replacing("=", with: ": "))" } ?? sql))
    }
    for invariant in invariants ?? [] where !(workload.workload is SQLWorkload) {
      examine(invariant, strategy, topology)
    }
    Invariant.examine(invariants ?? [], catalog, problems)
    Demands(
      catalog: catalog, workload: workload, strategy: strategy, topology: topology,
      traffic: traffic,
      hasCapacity: capacity != nil, hasRunbook: runbook != nil, hasFaults: faults?.isEmpty == false,
      hasCost: costPlan != nil, invariants: named, problems: problems
    ).examine(
      expectations ?? [],
      requirements: [sections.requirements] + (sections.failures?.entries ?? []).map(\.value))
    if let durability = strategy.durability {
      if machine.has("durability"), machinePlan.durability != durability.value {
        problems.report(
          durability.mark, "durability: conflicts with machine.durability; set only one of them")
      }
      machinePlan.durability = durability.value
    }
    var scenario = Scenario(
      name: head.name, about: head.about, variant: nil, bug: bug, preset: preset, seed: head.seed,
      topology: topology,
      network: networkPlan, machine: machinePlan, clocks: clockPlan, strategy: strategy,
      workload: workload, traffic: traffic, capacity: capacity, duration: head.duration,
      settle: head.settle,
      faults: faults ?? [], invariants: invariants ?? [], expectations: expectations ?? [],
      cost: costPlan, runbook: runbook,
      requirements: FailurePlan.requirements(requirements ?? [], with: failures ?? []),
      failures: failures ?? [], standbyOperator: standbyOperator, catalog: catalog,
      source: tree.without(["cell"]))
    scenario.procedure = procedure
    scenario.script = sections.script.map { ClientTurn.list($0, of: scenario, problems) }
    scenario.prepareSteps(problems)
    scenario.presetUse = presetUse
    scenario.prepareSQL(on: database, problems)
    scenario.checkLinkOrders(problems)
    scenario.checkMemberChanges(problems)
    // After an error, the scenario has defaults in place of the user's values.
    if problems.all.count == earlier { RunSize(scenario).reportExceededLimit(problems) }
    return scenario
  }

  /// Returns the cell of a scenario's failure matrix that `cell` names.
  private func read(cell: Setting, of scenario: Scenario) -> Scenario? {
    guard let name = CellName(cell, topology: scenario.topology, problems) else { return nil }
    return read(scenario.settings(of: name, reportingAt: cell.mark, problems))
      .map { scenario.marked($0, as: name) }
  }

  /// Where clients live, and how they are directed.
  private func readTraffic(
    _ sections: Sections, _ network: NetworkPlan, _ load: Load, _ witness: Region.ID?
  ) -> TrafficPlan? {
    guard let mark = sections.places?.mark ?? sections.traffic?.mark else { return nil }
    if load.retries?.goesOn == true {
      problems.report(
        mark,
        "next-region: cannot be combined with places or traffic, which route the clients; "
          + "remove it")
    }
    if load.roam != .never {
      problems.report(
        sections.workload?.mark(of: "roam") ?? mark,
        "roam: cannot be combined with places or traffic, which route the clients; remove it")
    }
    if sections.places != nil, let mark = sections.network?.mark(of: "clients") {
      problems.report(
        mark, "clients: cannot be combined with places; set access on each place instead")
    }
    let places =
      sections.places.map { PlacesPlan($0, network: network, load: load, problems) }
      ?? PlacesPlan(beside: network, load: load, witness: witness)
    guard let traffic = sections.traffic else { return TrafficPlan(places: places) }
    var options = section(traffic, network.topology)
    return TrafficPlan(&options, places: places, witness: witness)
  }

  /// Reports a fault of something that the scenario does not have.
  private func examine(_ plan: FaultPlan, _ traffic: TrafficPlan?, hasCapacity: Bool) {
    if type(of: plan.fault).needsCapacity, !hasCapacity {
      problems.report(plan.mark, "\(plan.kind): needs an app tier; add capacity:")
    }
    guard type(of: plan.fault).needsTraffic else { return }
    if traffic?.clientsMove != true {
      problems.report(
        plan.mark, "\(plan.kind): needs client routing; add traffic: with a policy"
      )
    } else if plan.fault is StalePlan, traffic?.routing.plans == nil {
      problems.report(plan.mark, "\(plan.kind): needs DNS plans; add plans: to traffic:")
    }
  }

  /// Reports a query that the strategy's databases cannot answer.
  private func examine(_ invariant: Invariant, _ plan: StrategyPlan, _ topology: Topology) {
    guard !invariant.sql.isEmpty else { return }
    do {
      // On empty tables: what takes long there has no end.
      _ = try SQLiteStore(plan.strategy.schema(in: topology)).query(
        invariant.sql, limit: 1, steps: 50_000_000)
    } catch let error as SQLiteError {
      problems.report(invariant.mark, "sql: \(error.message)")
    } catch {
      problems.report(invariant.mark, "sql: \(error)")
    }
  }

  private func section(_ setting: Setting?, _ topology: Topology) -> Options {
    Options(setting ?? Setting(.map([])), topology: topology, problems: problems)
  }

  /// The regions' names, each once, and where they stand.
  private func readRegions(
    _ options: inout Options, _ misspelt: Setting?
  ) -> [(name: String, mark: Mark)] {
    let given = options.setting("regions", "list of names", "the regions") ?? misspelt
    guard let setting = given else {
      problems.report(
        options.mark, "regions: is missing; add a list, such as regions: [us, eu, asia]")
      return []
    }
    guard case .list(let elements) = setting.content, !elements.isEmpty else {
      let found = setting.kind == "a list" ? "an empty list" : setting.kind
      problems.report(setting.mark, "regions: expected a list of names, found \(found)")
      return []
    }
    var regions: [(name: String, mark: Mark)] = []
    for element in elements {
      guard case .scalar(let name, _) = element.content else {
        problems.report(element.mark, "regions: expected a name, found \(element.kind)")
        continue
      }
      if let why = Self.objection(to: name) {
        problems.report(element.mark, "'\(name)' cannot name a region: \(why)")
      } else if regions.contains(where: { $0.name == name }) {
        problems.report(element.mark, "region '\(name)' is listed twice")
      } else if regions.count == Topology.most {
        problems.report(
          element.mark, "regions: the list exceeds the limit of \(Topology.most) regions")
        break
      } else {
        regions.append((name, element.mark))
      }
    }
    return regions
  }

  private static func objection(to name: String) -> String? {
    let words =
      RegionChoice.Word.allCases.map(\.rawValue) + Split.Draw.allCases.map(\.rawValue)
    if words.contains(name) { return "it is a reserved word in faults" }
    let isPlain = name.unicodeScalars.allSatisfy {
      ("a"..."z").contains($0) || ("A"..."Z").contains($0) || ("0"..."9").contains($0)
        || "-_.".unicodeScalars.contains($0)
    }
    if name.isEmpty || !isPlain { return "use letters, digits, '-', '_' and '.'" }
    return name.utf8.count > 64 ? "it is longer than 64 bytes" : nil
  }
}

/// The single values at the top of a scenario.
struct Head {
  let name: String
  let about: String
  let seed: UInt64
  let duration: Duration
  let settle: Duration

  init(_ top: inout Options, stem: String) {
    name = top.text("name", default: nil, "the scenario's name (default: the file name)") ?? stem
    about = top.text("about", default: nil, "a description of the scenario") ?? ""
    seed = UInt64(
      top.integer("seed", default: 1, in: 0...Int.max, "the seed for all randomness in the run"))
    duration = top.duration(
      "duration", default: .seconds(30), in: .milliseconds(1)...Limits.duration,
      "duration of the workload and the faults")
    settle = top.duration(
      "settle", default: .seconds(60), in: .milliseconds(1)...Limits.duration,
      "how long to wait for regions that make no progress after faults are healed; at least 30s is used"
    )
  }
}

/// The trees at the top of a scenario.
struct Sections {
  let regions: Setting?
  let network: Setting?
  let machine: Setting?
  let clocks: Setting?
  let strategy: Setting?
  let workload: Setting?
  let places: Setting?
  let traffic: Setting?
  let capacity: Setting?
  let script: Setting?
  let faults: Setting?
  let invariants: Setting?
  let expect: Setting?
  let cost: Setting?
  let requirements: Setting?
  let runbook: Setting?
  let failures: Setting?
  let standbyOperator: Setting?

  init(_ top: inout Options) {
    regions = top.setting("regions", "regions", "the region names (1 to \(Topology.most) regions)")
    network = top.setting("network", "network", "latencies and other link properties")
    machine = top.setting("machine", "machine", "CPU and disk settings of each region's server")
    clocks = top.setting("clocks", "clocks", "initial clock skew and drift")
    strategy = top.setting("strategy", "strategy", "the replication strategy and its options")
    workload = top.setting("workload", "workload", "the clients' operations and load")
    places = top.setting(
      "places", "places", "client locations (default: clients are in the regions)")
    traffic = top.setting("traffic", "traffic", "how clients are routed to regions")
    capacity = top.setting("capacity", "capacity", "the capacity of each region's app tier")
    script = top.setting(
      "script", "script",
      "an explicit schedule of client operations, instead of a random load; shrink writes one. A script of SQL runs beside the workload's transactions if it has DDL, or if the workload sets rate or think"
    )
    _ = top.setting(
      "procedure", "procedure",
      "the steps of an operator, beside the writes of script; audit --migration --out writes one")
    faults = top.setting("faults", "faults", "the faults to inject, and their timing")
    invariants = top.setting(
      "invariants", "invariants", "SQL queries that are checked on every region's database")
    expect = top.setting(
      "expect", "expect", "expected results, checked in addition to the strategy's guarantees")
    cost = top.setting("cost", "cost", "the cost model: prices, storage and instances")
    runbook = top.setting(
      "runbook", "runbook", "the manual or automated steps to follow when a region fails")
    requirements = top.setting(
      "requirements", "requirements",
      "the requirements that a design must meet to be recommended by splitbrain decide")
    failures = top.setting(
      "failures", "failures",
      "the kinds of failure that decide and compare run each design through, at each of its places")
    standbyOperator = top.setting(
      "operator", "operator", "a person who promotes a standby when a manual failover is needed")
    _ = top.setting(
      "cell", "text",
      "run one cell of the failure matrix instead of the scenario's faults, such as "
        + "region:us-east-1; replay commands set it")
  }
}
