// Finds the cheapest design in which broken rules hold. The changes are tried in the order of the coordination that they add: merge rules
// need none, an isolation level stays in one region, coordination slows some transactions, and consensus slows all.
// Each strategy names its own option for a `StrategyFix`.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation

/// The search for the fixes of one file's designs. A design that the file has, or that was tried before, does not run again.
struct RuleFixes {
  private struct Attempt {
    let run: Run
    /// The name of the file's design that it is.
    var design: String?
    var search: ConflictSearch?
  }

  /// A search has hundreds of runs, and each loads the rows again.
  private static let mostSearchedRows: Int = 1_000

  private var attempts: [String: Attempt] = [:]
  private let designs: [Scenario]

  init(_ designs: [(scenario: Scenario, run: Run)]) {
    self.designs = designs.map(\.scenario)
    for (scenario, run) in designs.reversed() {
      attempts[Self.identity(of: scenario)] = Attempt(run: run, design: scenario.variant)
    }
  }

  /// Equal for designs that differ only in their names, their expectations and the order of their options.
  private static func identity(of scenario: Scenario) -> String {
    let options = (scenario.source["strategy"]?.entries ?? []).map {
      "\($0.name): \($0.value.flow)"
    }
    return options.sorted().joined(separator: ", ")
      + scenario.source.without(["strategy", "expect", "name", "about"]).document
  }

  /// Returns a strategy's option for a fix as `--set` takes it, or no change if it has none.
  private static func changes(for fix: StrategyFix, of strategy: (any SQLStrategy)?) -> [String] {
    strategy?.option(for: fix).map { ["strategy.\($0.name)=\($0.value.flow)"] } ?? []
  }

  /// Returns the scenario's strategy if that can coordinate some transactions. Otherwise it returns
  /// the first one of the catalog that can, with its default options.
  private static func coordinatingStrategy(for scenario: Scenario) -> (any SQLStrategy)? {
    let others: [any Strategy] = scenario.catalog.strategies.filter { $0 is any SQLStrategy.Type }
      .map { type in
        var defaults = Options.defaults(in: scenario.topology)
        return type.init(&defaults)
      }
    return ([scenario.strategy.strategy] + others).compactMap { $0 as? any SQLStrategy }.first {
      $0.option(for: .coordinate(transactions: [])) != nil
    }
  }

  /// Returns nil if the run broke no rule, or if no change helps.
  mutating func fix(for scenario: Scenario, after run: Run) -> Remedy? {
    let broken = run.checks.filter {
      $0.isRule && $0.verdict.wasBroken && $0.verdict.reading?.course != .unmetAtStart
        && ($0.role == .invariant || Guarantee(rawValue: $0.name).isApplicationRule)
    }
    guard let workload = scenario.tableWorkload, !broken.isEmpty,
      run.events + 10 * workload.initialRowCount <= Remedy.mostEvents
    else { return nil }
    // One seed can miss a conflict, so a search confirms the fix of a violation that the scenario does not predict.
    let searches = broken.contains {
      scenario.source["expect"]?[$0.name] == nil || $0.outcome != .holds
    }
    func remedy(_ changes: [String]) -> Remedy? {
      self.remedy(changes, for: scenario, after: run, searches: searches)
    }

    let strategy = scenario.strategy.strategy as? any SQLStrategy
    let stated: [String] = strategy?.sqlOptions.deltaColumns ?? []
    let columns: [String] = (stated + workload.addedColumns).distinct
    let own = columns == stated ? [] : Self.changes(for: .addUp(columns: columns), of: strategy)
    let hasWideRows = workload.tableVersions.joined().contains {
      $0.columns.count > $0.key.count + 1
    }
    let unit = hasWideRows ? Self.changes(for: .switchConflictUnit, of: strategy) : []
    let levels =
      workload.isolationLevels.isEmpty
      ? [] : ["repeatable-read", "serializable"].map { ["workload.isolation=\($0)"] }
    let durable =
      run.knownLostWrites > 0
      ? Remedy.changes(for: scenario).prefix(2).map { $0.map { "strategy.\($0)" } } : []
    let serial =
      scenario.source["workload"]?["isolation"] == nil ? [] : ["workload.isolation=serial"]
    let coordinating = Self.coordinatingStrategy(for: scenario)
    var merging: [String] = own
    if let coordinating, case let kind = type(of: coordinating).name, kind != scenario.strategy.name
    {
      let counters =
        columns.isEmpty ? [] : Self.changes(for: .addUp(columns: columns), of: coordinating)
      merging = ["strategy={kind: \(kind)}"] + counters + serial
    }
    for changes in [own, unit, own + unit] + levels + durable + [merging] where !changes.isEmpty {
      if let remedy = remedy(changes) { return remedy }
    }

    let ofFile = designs.compactMap {
      $0.strategy.strategy.sqlEngineOptions?.coordinated.map(\.name)
    }.filter { !$0.isEmpty }
    var names =
      ofFile.min { $0.count < $1.count }
      ?? culprits(merging, in: scenario, seed: run.seed, searches: searches)
    for _ in 0..<4 where !names.isEmpty {
      let changes = merging + Self.changes(for: .coordinate(transactions: names), of: coordinating)
      if let remedy = remedy(changes) { return remedy }
      let more = culprits(changes, in: scenario, seed: run.seed, searches: searches).filter {
        !names.contains($0)
      }
      names = more.isEmpty ? [] : names + more
    }
    return remedy(["strategy={kind: raft}"] + serial)
  }

  private mutating func attempt(
    _ changes: [String], in scenario: Scenario, seed: UInt64, searches: Bool
  ) -> Attempt? {
    guard var changed = try? scenario.changed(by: changes) else { return nil }
    changed.seed = seed
    let identity = Self.identity(of: changed)
    var options = RunOptions.forSearching
    options.judgesDemandsAlone = true
    if attempts[identity] == nil, let run = try? Runner.run(changed, seed: seed, options).run {
      attempts[identity] = Attempt(run: run)
    }
    let rows: Int = changed.tableWorkload?.initialRowCount ?? 0
    if searches, rows <= Self.mostSearchedRows, attempts[identity]?.search == nil {
      attempts[identity]?.search = try? ConflictSearch(changed, threads: 1, isQuick: true)
    }
    return attempts[identity]
  }

  private mutating func remedy(
    _ changes: [String], for scenario: Scenario, after harmed: Run, searches: Bool
  ) -> Remedy? {
    guard let tried = attempt(changes, in: scenario, seed: harmed.seed, searches: false),
      tried.run.isBelievable,
      tried.run.checks.allSatisfy({ Self.isSound($0, after: harmed) }),
      let found = attempt(changes, in: scenario, seed: harmed.seed, searches: searches),
      found.search?.pairs.isEmpty != false
    else { return nil }
    var remedy = Remedy(changes: changes, run: found.run)
    // A search that left a rule undecided, or did not cover it, confirms nothing.
    let isSearched: Bool = found.search?.verdict == .holds && found.search?.goals.isEmpty == true
    remedy.rules = Remedy.Rules(design: found.design, isSearched: isSearched)
    return remedy
  }

  /// A goal that the harmed run missed too, and a rule that it could not check either, do not count against a fix.
  private static func isSound(_ check: Check, after harmed: Run) -> Bool {
    guard check.isRule else { return check.basis != .promised || check.outcome == .holds }
    let before = harmed.checks.first { $0.name == check.name }?.verdict
    let isExcused =
      check.verdict.validity == .unknown || check.verdict.reading?.course == .unmetAtStart
    return isExcused && before?.validity == check.verdict.validity
      || check.verdict.validity == .holds && !check.verdict.wasBroken
  }

  /// The transactions of the conflicts that a changed design still has, or else those of its counterexamples.
  private mutating func culprits(
    _ changes: [String], in scenario: Scenario, seed: UInt64, searches: Bool
  ) -> [String] {
    let entries = scenario.script ?? []
    if let workload = scenario.tableWorkload, !entries.isEmpty,
      entries.allSatisfy({ $0.sql != nil })
    {
      return [type(of: workload).scriptName]
    }
    guard let tried = attempt(changes, in: scenario, seed: seed, searches: searches) else {
      return []
    }
    let named = tried.search?.pairs.flatMap(\.transactions) ?? []
    let shown = tried.run.checks.filter(\.isRule).flatMap(\.verdict.anomalies).flatMap { anomaly in
      (0..<anomaly.operations.count).compactMap {
        tried.run.sql?.transaction(in: anomaly.operations.origin(of: $0))
      }
    }
    // A counterexample can also show a transaction that is in no conflict.
    if !searches, shown.distinct.count > 1 {
      return culprits(changes, in: scenario, seed: seed, searches: true)
    }
    return (named.isEmpty ? shown : named).distinct.sorted()
  }
}
