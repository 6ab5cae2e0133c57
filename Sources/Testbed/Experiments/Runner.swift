// One run from start to finish: simulate the scenario, then analyze the recording.

import Analysis
import Running
import ScenarioFile
import Simulation

/// Runs scenarios.
package enum Runner {
  /// Runs a scenario with one seed, checks its history and computes its metrics.
  ///
  /// Internal errors and strategy bugs during the run do not throw. They are listed in `Run.complaints`.
  /// - Throws: `FileFailure` if a database cannot be exported, or `StrategyError` if the strategy's schema is invalid.
  package static func run(
    _ scenario: Scenario, seed: UInt64, _ options: RunOptions = RunOptions(),
    wallClock: () -> Double = Sweep.wallClock
  ) throws -> RunResult {
    let began = wallClock()
    let notice = TrapNotice(scenario, seed: seed)
    defer {
      notice.withdraw()
      options.report(.finished, of: scenario, seed: seed)
    }
    var simulated = try SimulatedRun(scenario, seed: seed, options, notice: notice)
    // A repetition that was cancelled has ended early.
    if options.isCancelled?() == true { throw CancellationError() }
    options.report(.checking, of: scenario, seed: seed)
    var analysis = AnalysisOptions()
    analysis.blackBox = options.blackBox
    analysis.checksOnlyRequired = options.checksOnlyRequired
    analysis.explainsRules = options.explainsRules
    analysis.crossExamines = RunOptions.isCrossExamined(seed)
    analysis.budget = options.budget
    func analyzed() throws -> Run {
      try Run(
        analyzing: simulated.recording, of: simulated.scenario, analysis,
        wallSeconds: wallClock() - began,
        wallClock: wallClock)
    }
    var run = try analyzed()
    // A failed run is reported with a replay command, which only a deterministic node can follow.
    if options.testsFailingNodes, scenario.externalStrategy != nil, !simulated.hasTestedNode,
      run.verdict == .violated
    {
      try simulated.testNode(of: scenario, inFull: true)
      if simulated.recording.nondeterminism != nil { run = try analyzed() }
    }
    return RunResult(
      run: run, trail: simulated.trail, described: simulated.described, turns: simulated.turns,
      steppedTurns: simulated.steppedTurns,
      coverage: simulated.coverage, processInputs: simulated.processInputs)
  }
}

/// A finished run, with any additional output that its options requested.
package struct RunResult: Sendable {
  /// The run's history, checks and metrics.
  package internal(set) var run: Run
  /// The digest after every event.
  package let trail: [UInt64]
  /// Lines for the events that were to be described.
  package let described: [String]
  /// The load as a script, if that was asked for: a turn for each of the history's first rows.
  let turns: [ClientTurn]
  /// The same with a step for each SQL statement; empty unless it is short and has an isolation level.
  let steppedTurns: [ClientTurn]
  let coverage: Coverage?
  /// What each node's process read, if that was asked for.
  package let processInputs: [ProcessInput]
}
