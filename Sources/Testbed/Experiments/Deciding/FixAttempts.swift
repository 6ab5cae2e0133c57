// Tests a change of a design: with a run on the harmed run's seed, and with the search for conflicts.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation

/// The changed designs of one file. One that the file has, or that was tried before, does not run again.
final class FixAttempts {
  private final class Attempt {
    let scenario: Scenario
    let run: Run
    /// The name of the file's design that it is.
    let design: String?
    /// Nil if the scenario cannot be searched.
    lazy var firstConflict: ConflictSearch? = try? ConflictSearch(
      scenario, stopsAtFirstConflict: true)
    lazy var allConflicts: ConflictSearch? = try? ConflictSearch(scenario)

    init(_ scenario: Scenario, _ run: Run, design: String?) {
      (self.scenario, self.run, self.design) = (scenario, run, design)
    }
  }

  private var attempts: [String: Attempt] = [:]
  private let designs: [Scenario]

  init(_ designs: [(scenario: Scenario, run: Run)]) {
    self.designs = designs.map(\.scenario)
    for (scenario, run) in designs.reversed() {
      var seeded: Scenario = scenario
      seeded.seed = run.seed
      attempts[Self.identity(of: scenario)] = Attempt(seeded, run, design: scenario.variant)
    }
  }

  /// Equal for designs that differ only in their names, their expectations, the share of their local
  /// calls, and the order of their options.
  private static func identity(of scenario: Scenario) -> String {
    let source: Setting = scenario.source
    let entries: [Setting.Entry] =
      source.without(["strategy", "homes", "expect", "name", "about"]).entries
      + (source["strategy"]?.entries ?? []) + (source["homes"]?.without(["local"]).entries ?? [])
    return entries.map { "\($0.name): \($0.value.flow)" }.sorted().joined(separator: "\n")
  }

  private func attempt(_ changes: [String], in scenario: Scenario, seed: UInt64) -> Attempt? {
    guard var changed = try? scenario.changed(by: changes) else { return nil }
    changed.seed = seed
    let identity: String = Self.identity(of: changed)
    var options: RunOptions = .forSearching
    options.judgesDemandsAlone = true
    if attempts[identity] == nil, let run = try? Runner.run(changed, seed: seed, options).run {
      attempts[identity] = Attempt(changed, run, design: nil)
    }
    return attempts[identity]
  }

  /// Returns nil if a rule breaks in the run or in the search, or if the search stopped short of a
  /// guard at which the changed design lets calls race.
  func remedy(_ changes: [String], for scenario: Scenario, after harmed: Run) -> Remedy? {
    guard let tried = attempt(changes, in: scenario, seed: harmed.seed),
      Self.holds(tried.run, after: harmed)
    else { return nil }
    let search: ConflictSearch? = tried.firstConflict
    guard search?.verdict != .violated,
      search?.gaps.contains(where: { $0.kind == .guardNotReached }) != true
    else { return nil }
    var remedy: Remedy = Remedy(changes: changes, run: tried.run)
    remedy.rules = Remedy.Rules(
      design: tried.design, isSearched: search?.verdict == .holds && search?.goals == [])
    return remedy
  }

  /// If the file expects each violation, its author knows them. Its own designs with coordination
  /// and with homes are then the fixes, if they hold on this seed, and no search confirms them.
  func statedFix(for scenario: Scenario, after harmed: Run) -> Remedy? {
    let broken: [Check] = harmed.checks.filter { $0.isRule && $0.verdict.wasBroken }
    guard broken.allSatisfy({ scenario.source["expect"]?[$0.name] != nil && $0.outcome == .holds })
    else { return nil }
    func remedy(_ design: Scenario) -> Remedy? {
      let changes: [String] = ["strategy", "homes"].compactMap { key in
        design.source[key].map { "\(key)=\($0.flow)" }
      }
      guard let changed = try? scenario.changed(by: changes),
        let own = attempts[Self.identity(of: changed)], own.design != nil,
        Self.holds(own.run, after: harmed)
      else { return nil }
      var remedy: Remedy = Remedy(changes: changes, run: own.run)
      remedy.rules = Remedy.Rules(design: own.design, isSearched: false)
      return remedy
    }
    func count(_ design: Scenario) -> Int {
      design.strategy.strategy.sqlEngineOptions?.coordinated.count ?? 0
    }
    var fix: Remedy? = designs.filter { count($0) > 0 }.sorted { count($0) < count($1) }.compactMap(
      remedy
    ).first
    fix?.alternatives = Array(designs.filter { $0.homes != nil }.compactMap(remedy).prefix(1))
    return fix
  }

  private static func holds(_ run: Run, after harmed: Run) -> Bool {
    run.isBelievable && run.checks.allSatisfy { isSound($0, after: harmed) }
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

  /// Returns the transactions that the search suspects in a changed design, or else those of its
  /// run's counterexamples.
  func culprits(_ changes: [String], in scenario: Scenario, seed: UInt64) -> [String] {
    if let workload = scenario.tableWorkload, ScriptTrials(scenario) != nil {
      return [type(of: workload).scriptName]
    }
    guard let tried = attempt(changes, in: scenario, seed: seed) else { return [] }
    let named: [String] =
      tried.allConflicts.map { search in
        search.pairs.flatMap(\.transactions)
          + search.gaps.filter { $0.kind == .guardNotReached }.compactMap(\.transaction)
      } ?? []
    let shown: [String] = tried.run.checks.filter(\.isRule).flatMap(\.verdict.anomalies).flatMap {
      anomaly in
      (0..<anomaly.operations.count).compactMap {
        tried.run.sql?.transaction(in: anomaly.operations.origin(of: $0))
      }
    }
    return (named.isEmpty ? shown : named).distinct.sorted()
  }
}
