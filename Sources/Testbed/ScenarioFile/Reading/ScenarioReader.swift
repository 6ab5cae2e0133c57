// From a tree of settings to a scenario. Reads on after a mistake, with a default in its place, so
// that all mistakes are told; only where the regions are unknown it stops, since every other name
// would then be wrong.

import Histories
import Simulation
import Storage
import Support
import Workloads

/// Decodes one scenario.
package struct ScenarioReader {
  package let catalog: Catalog
  let problems: Problems
  /// What a scenario without a name is called.
  let stem: String
  /// Changes the workload before it is checked against the rest of the scenario.
  var editWorkload: ((any Workload) -> any Workload)?

  /// The scenario; what is wrong with it goes to `problems`.
  package func read(_ tree: Setting) -> Scenario? {
    let earlier: Int = problems.all.count
    var migration: ScenarioMigration = ScenarioMigration(tree, problems)
    guard !migration.warnings.isEmpty else { return read(current: migration.tree) }
    // The app tiers are judged by the file's own load, and not by that of a cell.
    if tree["capacity"] != nil, let whole = read(current: migration.tree.without(["cell"])) {
      guard problems.all.count == earlier else { return whole }
      migration.enlargeTiers(of: whole)
    }
    guard var scenario = read(current: migration.tree) else { return nil }
    scenario.source = migration.source(from: scenario.source)
    scenario.oldKeyWarnings = migration.warnings
    return scenario
  }

  /// - Parameter tree: Settings without old keys.
  private func read(current tree: Setting) -> Scenario? {
    let earlier = problems.all.count
    let tree = catalog.code.attached(to: tree.withoutUnsetKeys(catalog))
    guard let scenario = readSections(tree) else { return nil }
    guard problems.all.count == earlier else { return scenario }
    if let cell = tree["cell"] { return read(cell: cell, of: scenario) }
    guard let larger = scenario.settingsWithLargerPool,
      var result = readSections(larger.withoutUnsetKeys(catalog))
    else {
      return scenario
    }
    (result.source, result.hasSpareClients) = (scenario.source, true)
    return result
  }

  /// - Parameter tree: The settings without unset keys.
  private func readSections(_ tree: Setting) -> Scenario? {
    var tree = tree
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
    let sections = Sections(&top)
    let bug: KnownBug? = sections[.bug].map {
      var options = section($0, topology)
      return KnownBug(&options)
    }
    let preset: Preset? = sections[.preset].map {
      var options = section($0, topology)
      return Preset(&options)
    }
    top.finish()
    guard topology.count > 0 else { return nil }

    var network = section(sections[.network], topology)
    let networkPlan = NetworkPlan(&network, regionMarks: regions.map(\.mark))
    defer {
      // If `regions` misspells a name, the keys that spell it correctly are not wrong.
      for name in networkPlan.intendedRegions {
        problems.withdraw(
          after: earlier, causedBy: .unknownRegion(name))
      }
    }
    let presetUse = PresetUse(tree, own: (head.name, preset), topology: topology, problems)
    guard var scenario = readDesign(tree, head, sections, networkPlan, presetUse) else {
      return nil
    }
    scenario.hasRandomFaults = head.hasRandomFaults
    scenario.bug = bug
    scenario.preset = preset
    scenario.presetUse = presetUse
    scenario.procedure = procedure
    scenario.homes = sections[.homes].map {
      var options = section($0, topology)
      return HomePlan(&options, witness: scenario.strategy.strategy.witness)
    }
    scenario.demandedScope = sections[.search].map {
      var options = section($0, topology)
      return SearchCoverage.Scope(&options)
    }
    prepareWorkload(of: &scenario, script: sections[.script])
    if scenario.tableWorkload == nil { scenario.keyHomes = scenario.homes }
    if scenario.strategy.leadsAtHome { scenario.homes = nil }
    for limits in [sections[.expect]] + scenario.requirementSettings.map({ Optional($0.setting) }) {
      PlaceLimits.check(limits, in: scenario, problems)
    }
    for fault in scenario.faults {
      if let need = fault.unmetNeed(under: scenario.strategy) { problems.report(fault.mark, need) }
    }
    scenario.checkLinkOrders(problems)
    // After an error, the scenario has defaults in place of the user's values.
    if problems.all.count == earlier { RunSize(scenario).reportExceededLimit(problems) }
    return scenario
  }

  /// Reads the sections that depend on the network. Returns nil without a strategy or a workload.
  private func readDesign(
    _ tree: Setting, _ head: Head, _ sections: Sections, _ network: NetworkPlan,
    _ presetUse: PresetUse?
  ) -> Scenario? {
    let topology = network.topology
    func read<Plan>(_ setting: Setting?, _ plan: (inout Options) -> Plan) -> Plan? {
      guard let setting else { return nil }
      var options = section(setting, topology)
      return plan(&options)
    }
    let cost = read(sections[.cost]) {
      CostPlan(&$0, network: network.preset, preset: presetUse?.preset)
    }
    let ddl = sections[.workload]?["schema"]?.sqlText(named: "schema", Problems()) ?? ""
    let invariants =
      sections[.invariants].map { Invariant.list($0, schema: ddl, topology: topology, problems) }
      ?? []
    let named = invariants.map { Guarantee(rawValue: $0.name) }
    let requirements =
      read(sections[.requirements]) { Requirement.list(&$0, catalog, invariants: named) } ?? []
    var clocks = section(sections[.clocks], topology)
    let clockPlan = ClockPlan(&clocks)
    let workload = WorkloadPlan(
      sections[.workload] ?? Setting(.map([])), places: sections[.places], catalog,
      topology: topology,
      problems)
    let strategy = readStrategy(sections[.strategy], of: tree, network)
    var machineOptions: Options = section(sections[.machine], topology)
    var machine: Machine = Machine(
      &machineOptions, for: presetUse?.preset, runsSQL: workload?.workload is any TableWorkload)
    if sections[.machine]?["cores"] == nil, let cores = cost?.vCPUs(of: presetUse?.preset) {
      machine.processor.cores = cores
    }
    // A product that scales out is not limited by one server for each region.
    if presetUse?.preset.vendor.scalesOut == true, workload?.load.rate != nil,
      sections[.machine]?.setsProcessor != true
    {
      machine.processor.costs = CPUTime()
      machine.processor.sqlCosts = .zero
    }
    let instances = cost?.compute?.instancesByNode(in: topology)
    var traffic = workload.flatMap {
      readTraffic(sections, network, $0.load, strategy?.strategy.witness)
    }
    let capacity = workload.flatMap { workload in
      read(sections[.capacity]) {
        CapacityPlan(&$0, load: workload.load, instances: instances)
      }
    }
    if let counts = instances ?? capacity?.tiers.map(\.replicas) {
      let canScale = capacity != nil && sections[.runbook] != nil || capacity?.reconciled != nil
      let empty = topology.ids.filter { counts[$0.index] == 0 }
      traffic?.stopRouting(
        to: empty.filter { !canScale && capacity?.tiers[$0.index].autoscaler == nil })
      traffic?.holdInReserve(empty)
    }
    let failures =
      sections[.failures].map {
        FailurePlan.list($0, catalog, invariants: named, topology: topology, problems)
      }
    let standbyOperator = read(sections[.standbyOperator]) { OperatorPlan(&$0) }
    let faults =
      sections[.faults].map {
        FaultPlan.list($0, catalog, topology: topology, duration: head.duration, problems)
      } ?? []
    for fault in faults { examine(fault, traffic, hasCapacity: capacity != nil) }
    let expectations =
      sections[.expect].map { Expectation.list($0, catalog, invariants: named, problems) } ?? []
    guard let strategy else { return nil }
    if let mark = sections[.cost]?["backup-regions"]?.mark,
      let reason = cost?.objectionToBackups(strategy.strategy, standbyOperator, topology)
    {
      problems.report(mark, "backup-regions: \(reason)")
    }
    let runbook = read(sections[.runbook]) { options in
      RunbookPlan(
        &options,
        RunbookPlan.Surroundings(strategy.strategy, traffic: traffic, hasCapacity: capacity != nil))
    }
    guard let workload else { return nil }
    examine(
      workload, at: sections[.workload]?.mark ?? tree.mark, strategy, sections[.strategy], topology)
    for invariant in invariants where !(workload.workload is any TableWorkload) {
      if invariant.isClosure { problems.report(invariant.mark, "a closure needs a SQL workload") }
      examine(invariant, strategy, topology)
    }
    Invariant.examine(invariants, catalog, problems)
    let scenario = Scenario(
      name: head.name, about: head.about, seed: head.seed, topology: topology, network: network,
      machine: machine, clocks: clockPlan, strategy: strategy, workload: workload, traffic: traffic,
      capacity: capacity, duration: head.duration, settle: head.settle, faults: faults,
      invariants: invariants, expectations: expectations, cost: cost, runbook: runbook,
      requirements: FailurePlan.requirements(requirements, with: failures),
      failures: failures ?? [],
      standbyOperator: standbyOperator, catalog: catalog, source: tree.without(["cell"]))
    Demands(scenario).examine(problems)
    return scenario
  }

  private func readStrategy(_ section: Setting?, of tree: Setting, _ network: NetworkPlan)
    -> StrategyPlan?
  {
    let topology: Topology = network.topology
    guard let section else {
      let kinds = catalog.strategies.map { $0.name }.joined(separator: ", ")
      problems.report(tree.mark, "strategy: is missing; known kinds: \(kinds)")
      return nil
    }
    let resolved = EmbeddedPreset.resolved(
      EmbeddedPreset.markingOwnOptions(in: section, of: tree), in: topology,
      hasHomes: tree["homes"]?.isNull == false, problems)
    // An unknown preset has been reported, and leaves no kind.
    if section["preset"] != nil, resolved["kind"] == nil { return nil }
    var plan: StrategyPlan? = StrategyPlan(resolved, catalog, topology: topology, problems)
    plan?.place(in: topology) {
      network.link(from: $0, to: $1).latency.base + network.link(from: $1, to: $0).latency.base
    }
    return plan
  }

  /// Reads the script, and lets the workload check itself against the whole scenario.
  private func prepareWorkload(of scenario: inout Scenario, script: Setting?) {
    scenario.script = script.map { ClientTurn.list($0, of: scenario, problems) }
    scenario.prepareSteps(problems)
    if let editWorkload { scenario.workload.workload = editWorkload(scenario.workload.workload) }
    if let workload = scenario.tableWorkload { return workload.prepare(&scenario, problems) }
    for key in ["sql", "transaction"] {
      for mark in (script?.elements ?? []).compactMap({ $0.mark(of: key) }) {
        problems.report(mark, "\(key): needs a workload with kind: sql")
      }
    }
    if scenario.strategy.setting["coordinated"] != nil,
      let first = scenario.strategy.capabilities.sql?.sqlOptions.coordinated.first
    {
      problems.report(first.mark, "coordinated: needs a workload with kind: sql")
    }
    for key in ["levels", "ttl"] {
      guard let setting = scenario.strategy.setting[key],
        scenario.strategy.capabilities.rowByRow != nil
      else { continue }
      problems.report(setting.mark, "\(key): needs a workload with kind: sql")
    }
    if let search = scenario.source["search"] {
      problems.report(search.mark, "search: needs a workload with kind: sql")
    }
    for key in ["by", "rows"] {
      guard let mark = scenario.source["homes"]?.mark(of: key) else { continue }
      problems.report(
        mark, "\(key): needs a workload with kind: sql. Remove it, and each key has a home")
    }
    for invariant in scenario.invariants
    where invariant.when == .always || invariant.subject == .responses {
      let key = invariant.when == .always ? "when: always" : "over: responses"
      problems.report(invariant.mark, "\(key) needs a workload with kind: sql")
    }
  }

  /// Reports each operation of the workload that the strategy does not support.
  private func examine(
    _ workload: WorkloadPlan, at mark: Mark, _ strategy: StrategyPlan, _ section: Setting?,
    _ topology: Topology
  ) {
    var needs = workload.workload.needs.filter { !strategy.strategy.supports($0.operation) }.map {
      (operation: $0.operation, text: "\($0.name); remove it from mix")
    }
    // After an error, a workload has defaults that need not fit together.
    if needs.isEmpty, problems.all.isEmpty, !(workload.workload is any TableWorkload),
      let operation = workload.clientsOfMixes.lazy.compactMap({
        Rehearsal(workload.workload, client: $0, supports: strategy.strategy.supports).unsupported
      }).first
    {
      needs = [
        (operation, "\(operation.feature), which \(workload.name) needs; choose another workload")
      ]
    }
    for need in needs {
      let option = section.flatMap { section in
        let setting = EmbeddedPreset.resolved(section, in: topology, Problems())
        return strategy.changes(in: topology).joined().first {
          StrategyPlan.changed(setting, by: [$0], catalog, topology)?.supports(need.operation)
            ?? false
        }
      }
      let preset = section?["preset"].map { " (the preset \($0.flow))" } ?? ""
      let sql = strategy.capabilities.sql != nil ? ", or use a workload with kind: sql" : ""
      let advice = strategy.capabilities.external.map { ". \($0.workloadAdvice)" }
      problems.report(
        mark,
        "workload: \(strategy.name)\(preset) does not support \(need.text)"
          + (option.map { ", or set \($0.name): \($0.value.flow)" } ?? sql) + (advice ?? ""))
    }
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
    guard let mark = sections[.places]?.mark ?? sections[.traffic]?.mark else { return nil }
    if load.retries?.goesOn == true {
      problems.report(
        mark,
        "next-region: cannot be combined with places or traffic, which route the clients; "
          + "remove it")
    }
    if load.roam != .never {
      problems.report(
        sections[.workload]?.mark(of: "roam") ?? mark,
        "roam: cannot be combined with places or traffic, which route the clients; remove it")
    }
    if sections[.places] != nil, let mark = sections[.network]?.mark(of: "clients") {
      problems.report(
        mark, "clients: cannot be combined with places; set access on each place instead")
    }
    let places =
      sections[.places].map { PlacesPlan($0, network: network, load: load, problems) }
      ?? PlacesPlan(beside: network, load: load, witness: witness)
    var options = section(sections[.traffic] ?? Setting(.map([])), network.topology)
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
      let views = plan.strategy.schema(in: topology).views.map(\.name).joined(separator: ", ")
      let advice =
        "; \(plan.name) has \(views.isEmpty ? "no views" : "the views " + views), and your own tables need a workload with kind: sql"
      problems.report(
        invariant.mark,
        "sql: \(error.message)" + (error.message.hasPrefix("no such table") ? advice : ""))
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
      problems.report(
        setting.mark, "regions: expected a list of names, found \(setting.kindInPlaceOfList)")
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
    if RegionChoice.Word(rawValue: name) != nil || Split.Draw(rawValue: name) != nil {
      return "it is a reserved word in faults"
    }
    let isPlain: Bool = name.isAlphanumeric(allowing: "-_.")
    if name.isEmpty || !isPlain { return "use letters, digits, '-', '_' and '.'" }
    return name.utf8.count > 64 ? "it is longer than 64 bytes" : nil
  }
}
