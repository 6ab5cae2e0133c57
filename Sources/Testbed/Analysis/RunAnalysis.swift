// Computes a run's metrics and checks from its recording. Nothing in this module can reach the simulation that made it.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// How to check a recording.
package struct AnalysisOptions: Sendable {
  /// Check only what clients saw.
  package var blackBox = false
  /// Check only what is promised, expected or required.
  package var checksOnlyRequired = false
  /// Check again without versions, to catch a checker that contradicts itself.
  package var crossExamines = false
  /// Whether to look for the transactions behind a broken SQL rule.
  package var explainsRules: Bool = true
  package var budget = Budget()

  package init() {}
}

extension Run {
  /// Checks a recording and computes its metrics.
  ///
  /// - Parameters:
  ///   - wallSeconds: The wall time that the run itself took.
  ///   - wallClock: Times the checks.
  /// - Throws: `StrategyError` if a view of the strategy cannot be read.
  package init(
    analyzing recording: Recording, of scenario: Scenario,
    _ options: AnalysisOptions = AnalysisOptions(), wallSeconds: Double = 0,
    wallClock: () -> Double = { 0 }
  ) throws {
    let began = wallClock()
    var recording = recording
    let simulation = recording.simulation
    // A write that is applied again after a failover has two versions, so versions are no order then.
    if simulation?.succession.restored.isEmpty == false { recording.clients.forgetVersions() }
    let noOrder =
      options.blackBox
      ? nil
      : ToldVersions.objection(
        recording.clients.history, scenario.workload.workload.facts, options.budget)
    if noOrder != nil { recording.clients.forgetVersions() }
    let workload =
      (scenario.workload.workload as? any AnalyzedWorkload)?.analysis(
        of: recording, scenario, options)
      ?? HistoryOnlyAnalysis()
    lazy var registers = RegisterChecks(recording, of: scenario, options)
    var measures = try Measures(recording, of: scenario, workload) { registers }
    recording.faults = measures.data.faults
    measures.add(scenario.catalog.figures, of: recording.clients.history)
    let broken = BrokenAssumption.all(in: recording, of: scenario, measures)
    let judge = Judge(
      scenario: scenario, options: options, recording: recording, measures: measures,
      databaseLoad: DatabaseLoad(
        recording.byRequest, of: scenario,
        recovery: measures.amount(of: .rtoLast).map(Measure.rtoLast.value)),

      registers: registers, noOrder: noOrder, workload: workload, brokenAssumptions: broken,
      promised: Judge.promises(in: recording, of: scenario, despite: broken))
    var defects: [String] = []
    let checks = try judge.checks(&defects)
    self.init(
      scenario: scenario.name, variant: scenario.variant,
      strategy: type(of: scenario.strategy.strategy).name, seed: recording.seed,
      digest: recording.digest, topology: scenario.topology,
      workload: scenario.workload.name, history: recording.clients.history, checks: checks,
      unjudged: judge.unjudged,
      requirements: scenario.requirements.filter {
        $0.applies(under: scenario.cell?.failure?.kind)
      },
      measures: measures,
      sql: workload.findings, faults: recording.faults,
      start: recording.load.lowerBound, loadEnded: recording.load.upperBound,
      roles: recording.roles, marks: simulation?.marks ?? [:],
      simulated: simulation?.duration ?? .zero, events: simulation?.events ?? 0,
      wallSeconds: wallSeconds, checkSeconds: wallClock() - began,
      unfinished: recording.unfinished, defects: (simulation?.defects ?? []) + defects,
      strategyBugs: (simulation?.strategyBugs ?? []).filter { !judge.excuses($0) },
      preset: scenario.presetUse,
      hasOnePrimary: (0..<64).allSatisfy {
        scenario.strategy.strategy.shard(of: $0, in: scenario.topology) == 0
      },
      statedChecks: Set(
        checks.filter {
          $0.basis == .expected
            && ($0.subject == .figure || scenario.source["expect"]?[$0.name] != nil)
        }.map(\.name)),
      brokenAssumptions: judge.reportedAssumptions(beside: checks),
      hasUnreadableKeys: !recording.lostRegions.isEmpty
        && !recording.clients.unreadableKeys.isEmpty,
      evidence: judge.evidence(from: checks))
    gaps = judge.gaps(touching: checks)
    hidesData = recording.hidesData
    origin = [scenario]
  }
}

extension RegisterChecks {
  /// Checks the guarantees that the judge is certain to need, and measures the staleness of the workload's reads.
  fileprivate init(_ recording: Recording, of scenario: Scenario, _ options: AnalysisOptions) {
    let workload = scenario.workload.workload
    var wanted = options.blackBox || options.checksOnlyRequired ? [] : type(of: workload).guarantees
    if !scenario.workload.load.hasSessions { wanted.removeAll(where: Judge.sessions.contains) }
    self.init(
      recording.clients.history, workload.facts, options.budget,
      checking: Set(wanted.map(\.rawValue)),
      stalenessWithin: recording.loadSpan)
    // Both a metric and a check need this verdict.
    let history = recording.clients.history
    if type(of: workload).guarantees.contains(.noLostUpdates),
      history.functions.contains(.compareAndSet)
    {
      let seen = options.blackBox ? history.blackBox : history
      add(NoLostUpdates().judge(seen, workload.facts, options.budget))
    }
  }
}
