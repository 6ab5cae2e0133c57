// Replays the trials of the search for conflicts in the simulator. A conflict counts only if such a
// run shows it, so the search never reports a false one.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation

/// The judge of one search.
final class TrialReplays: TrialJudge {
  /// What one run showed.
  private struct Outcome {
    /// The rules that were broken, each with what was found.
    var broken: [String: String] = [:]
    var haveAllCommitted: Bool = true
  }

  /// The rows that a run may process to check one rule before the end. The merge of the sides is
  /// mostly the final state.
  static let stateBudget: Int = 4_000
  /// The work of starting and checking a run, in the units of the search in memory.
  private static let workOfRun: Int = 700

  private(set) var conflicts: [ConflictSearch.Conflict] = []
  /// The rules that some run could check, and those that the initial data does not meet.
  private(set) var checked: Set<String> = []
  private(set) var goals: Set<String> = []
  /// For each rule that a run could not check, the first reason.
  private(set) var obstacles: [String: String] = [:]
  private(set) var complaints: [String] = []
  private(set) var runs: Int = 0

  let mostWork: Int
  let reportsErrors: Bool
  let hasOwnFaults: Bool

  /// The scenario without its load and faults, and the overrides that make it.
  private let plain: (base: Scenario, overrides: [String])
  /// The homes that the present trial states.
  private var homes: Setting?
  private let checks: [String]
  /// The search ends once it has a conflict, and one for each of these rules. Nil if it goes on.
  private let wanted: [String]?
  private var hasEnough: Bool = false
  /// It gets the work so far.
  private let isInterrupted: (Int) -> Bool
  private var setups: TrialSetups
  /// Whether a probe has had every setup. Later probes have only the simplest ones.
  private var hasProbedFaults: Bool = false
  private var hasFoundWriter: Bool = false
  private var work: Int = 0
  /// The work in memory, when the search last asked whether it is over.
  private var workInMemory: Int = 0
  var allWork: Int { work + workInMemory }

  private var base: Scenario { setups.base }

  init(
    _ scenario: Scenario, base: Scenario, overrides: [String], checks: [String],
    under failures: [TrialFailure]?, endingAt wanted: [String]?, mostWork: Int, reportsErrors: Bool,
    isInterrupted: @escaping (Int) -> Bool
  ) {
    (plain, self.checks, self.mostWork) = ((base, overrides), checks, mostWork)
    (self.wanted, self.isInterrupted, self.reportsErrors) = (wanted, isInterrupted, reportsErrors)
    hasOwnFaults = !scenario.faults.isEmpty
    setups = TrialSetups(scenario, base: base, failures: failures)
  }

  func isOver(after work: Int) -> Bool {
    workInMemory = max(workInMemory, work)
    return hasEnough || allWork > mostWork || isInterrupted(allWork)
  }

  var writingRegion: Region.ID { setups.regions[0] }
  var mayInjectAnyFailure: Bool { setups.failures == nil }
  var hasOperator: Bool { setups.promotion != nil }

  func mayLose(_ region: Region.ID) -> Bool { setups.fault(losing: region) != nil }

  func replay(_ trial: ConflictTrial, predicted: [String]) -> Set<String> {
    guard stateHomes(of: trial) else { return [] }
    var broken: Set<String> = trial.sides.isEmpty ? replaySerially(trial, predicted) : []
    for setup in setups(for: trial, hasPrediction: !predicted.isEmpty) {
      let isShown: Bool = !predicted.isEmpty && broken.isSuperset(of: predicted)
      guard !isShown, !isOver(after: 0) else { break }
      _ = run(trial, setup, predicted, &broken)
    }
    return broken
  }

  private func setups(for trial: ConflictTrial, hasPrediction: Bool) -> [TrialSetup] {
    let usual: [TrialSetup] = trial.sides.isEmpty ? [] : setups.setups(for: trial)
    guard hasPrediction else {
      defer { hasProbedFaults = hasProbedFaults || usual.count > 1 }
      return hasProbedFaults ? Array(usual.prefix(2)) : usual
    }
    let simplest: [TrialSetup] =
      trial.sides.isEmpty
      ? [setups.serialSetup(for: trial, in: writingRegion)] : Array(usual.prefix(3))
    return usual
      + setups.paces(for: trial).dropFirst().flatMap { pace in simplest.map { $0.with(pace) } }
  }

  /// Gives the scenario the homes that a trial needs. Returns false after an error.
  private func stateHomes(of trial: ConflictTrial) -> Bool {
    homes = setups.commitsLocally ? trial.statedHomes(in: plain.base) : nil
    setups.base = plain.base
    guard let homes else { return true }
    do {
      setups.base = try plain.base.changed(by: ["homes.keys=\(homes.flow)"])
      return true
    } catch {
      complaints.append(error.reasonOfFailure)
      return false
    }
  }

  /// The first of these trials also finds a region that accepts writes, which a standby may not.
  private func replaySerially(_ trial: ConflictTrial, _ predicted: [String]) -> Set<String> {
    var broken: Set<String> = []
    let isPlaced: Bool = hasFoundWriter || trial.steps.contains(where: \.needsClient)
    for region in setups.regions.prefix(isPlaced ? 1 : .max) {
      let setup: TrialSetup = setups.serialSetup(for: trial, in: region)
      guard run(trial, setup, predicted, &broken).haveAllCommitted else { continue }
      setups.prefer(region)
      hasFoundWriter = hasFoundWriter || !trial.steps.allSatisfy(\.isReadOnly)
      break
    }
    return broken
  }

  /// Runs a trial, and records each rule that it is the first to break.
  private func run(
    _ trial: ConflictTrial, _ setup: TrialSetup, _ predicted: [String], _ broken: inout Set<String>
  ) -> Outcome {
    // An error counts only in a schedule that predicts it.
    let error: String = Guarantee.noErrors.rawValue
    let outcome: Outcome = run(trial, setup, checksErrors: predicted.contains(error))
    let wanted: [String] = checks.filter { $0 != error } + predicted.filter { $0 == error }
    for check in wanted where outcome.broken[check] != nil && broken.insert(check).inserted {
      // A cycle is only a candidate, and a part of it may break an isolation model too.
      let isMinimal: Bool =
        predicted.contains(check) && !SearchCoverage.isolationModels.contains(check)
      record(check, trial, setup, outcome, needsAllCalls: isMinimal || trial.sides.isEmpty)
    }
    return outcome
  }

  /// - Parameter needsAllCalls: Whether the rule is known to hold without any one side.
  private func record(
    _ check: String, _ trial: ConflictTrial, _ setup: TrialSetup, _ outcome: Outcome,
    needsAllCalls: Bool
  ) {
    let known: [ConflictSearch.Conflict] = conflicts.filter { $0.check == check }
    let isKnown: Bool = known.contains {
      $0.transactions == trial.transactions && ($0.splitsRequest || !trial.splitsRequest)
        || trial.isConcurrent && !$0.isConcurrent
    }
    let isSimple: Bool = trial.steps.count { $0.side != nil } <= 2
    guard !isKnown, needsAllCalls || isSimple || known.isEmpty || trial.hasPause else { return }
    for side in needsAllCalls ? [] : trial.sides {
      // The trial may not need this side. If it is the only one, it may not need its faults.
      let smaller: ConflictTrial =
        trial.isConcurrent ? trial.without(side: side) : ConflictTrial(serial: trial.steps)
      let own: Outcome = run(smaller, setup)
      if own.broken[check] != nil {
        return record(check, smaller, setup, own, needsAllCalls: false)
      }
    }
    let script: TrialScript = TrialScript(trial, setup, setups)
    let tree: Setting = settings(script)
    let names: [String] =
      (script.lag == nil ? [] : ["strategy"]) + (homes == nil ? [] : ["homes"]) + [
        "duration", "faults", "script",
      ]
    let entries: [Setting.Entry] =
      names.compactMap { name in tree[name].map { Setting.Entry(name: name, value: $0) } }
    let replaced: [String] = entries.map { "\($0.name)=null" }
    conflicts.removeAll { $0.check == check && $0.transactions == trial.transactions }
    conflicts.append(
      ConflictSearch.Conflict(
        check: check, transactions: trial.transactions, scenario: plain.base,
        sideCount: trial.sides.count, cause: trial.cause ?? Self.failover(in: trial, script),
        needsFault: tree["faults"] != nil,
        splitsRequest: trial.splitsRequest || trial.brokenMidway.contains(check),
        needsStaleRead: trial.hasStaleRead, missedTransactions: trial.missedTransactions,
        needsOtherDesign: trial.separation == .failover
          || trial.separation == .merge && setups.commitsLocally && trial.isAcrossSites,
        turns: script.turns, racingTurns: trial.racingSteps, message: outcome.broken[check] ?? "",
        script: Setting(.map(entries)),
        overrides: plain.overrides.filter { !replaced.contains($0) }
          + entries.map { "\($0.name)=\($0.value.flow)" }))
    // An error that no rule forbids does not end the search.
    let broken: [String] = conflicts.map(\.check).filter(checks.contains)
    hasEnough = !broken.isEmpty && wanted?.allSatisfy(broken.contains) == true
  }

  /// Returns the cause of a conflict between calls that only a failover has kept apart.
  private static func failover(in trial: ConflictTrial, _ script: TrialScript)
    -> String?
  {
    guard trial.separation == .failover, trial.isConcurrent, !script.faults.isEmpty else {
      return nil
    }
    let names: [String] = trial.transactions
    return "if a failover comes between "
      + (names.count == 1 ? "two calls of \(names[0])" : names.joined(separator: " and "))
  }

  // MARK: One run

  private func settings(_ script: TrialScript) -> Setting {
    var tree: Setting = base.scripted(script.turns, seed: base.seed).with(
      "duration", .word("\(script.duration)"))
    if let lag = script.lag, let strategy = tree["strategy"] {
      tree = tree.with("strategy", strategy.with("lag", .word("\(lag)")))
    }
    return script.faults.isEmpty ? tree : tree.with("faults", Setting(.list(script.faults)))
  }

  private func scenario(_ script: TrialScript) throws -> Scenario {
    let calls: Scenario? =
      script.lag == nil
      ? base.calling(script.turns, faults: script.faults, for: script.duration) : nil
    var scenario: Scenario = try calls ?? base.changed(to: settings(script))
    scenario.stateBudget = Self.stateBudget
    // A trial has only some transactions, but the search makes its claim for all of them.
    scenario.gaps = base.gaps
    return scenario
  }

  private func run(_ trial: ConflictTrial, _ setup: TrialSetup, checksErrors: Bool = false)
    -> Outcome
  {
    var options: RunOptions = .forTrials
    options.checksOnlyRequired = !checksErrors
    var outcome: Outcome = Outcome()
    runs += 1
    do {
      let script: TrialScript = TrialScript(trial, setup, setups)
      let run: Run = try Runner.run(scenario(script), seed: base.seed, options).run
      work += Self.workOfRun + run.events / 2
      for check in run.checks
      where (check.isRule || checks.contains(check.name) || check.isOfErrors)
        && !trial.unjudged.contains(check.name) && !run.excuses(check.name)
      {
        if check.verdict.reading?.course == .unmetAtStart {
          goals.insert(check.name)
        } else if check.verdict.validity == .violated {
          outcome.broken[check.name] = CheckRecord(check).reading.message
          checked.insert(check.name)
        } else if check.verdict.validity == .holds {
          checked.insert(check.name)
        } else if obstacles[check.name] == nil {
          obstacles[check.name] = check.verdict.detail
        }
      }
      let requests: [[Int]] = (run.sql as? any CallFindings)?.requests ?? []
      outcome.haveAllCommitted = requests.allSatisfy {
        run.history.completions[$0[$0.count - 1]] == .ok
      }
      complaints = (complaints + run.complaints).distinct
    } catch {
      complaints = (complaints + [Job(scenario: base, seed: base.seed).complaint(error)]).distinct
    }
    return outcome
  }
}

extension Scenario {
  /// Returns the scenario with a script of calls, without reading its settings again. Returns nil if a turn is no call.
  package func calling(_ turns: [ClientTurn], faults: [Setting] = [], for duration: Duration)
    -> Scenario?
  {
    guard let workload = tableWorkload, turns.allSatisfy({ $0.call != nil }) else { return nil }
    var scenario: Scenario = running(faults: faults, for: duration)
    scenario.script = turns
    scenario.workload.workload = workload.following(turns)
    return scenario
  }
}

extension ConflictTrial {
  /// The positions from the first to the last call that has a side. Without sides, it is that of the last call.
  fileprivate var racingSteps: Range<Int> {
    let positions: [Int] = steps.indices.filter { steps[$0].side != nil }
    guard let first = positions.first, let last = positions.last else {
      return steps.indices.suffix(1)
    }
    return first..<last + 1
  }

  fileprivate var hasStaleRead: Bool { separation == .standby && !events.contains(.failOver) }

  /// For the stale read of one call, the transactions of the other writers that the standby lacks when that call begins.
  fileprivate var missedTransactions: [String] {
    guard hasStaleRead, sides.count == 1,
      let start = events.firstIndex(where: { $0.sending.map { steps[$0.step].side != nil } == true }
      )
    else { return [] }
    let undelivered: [Event] = events[..<start].reversed().prefix { $0 != .deliver }
    return undelivered.compactMap(\.sending).map { steps[$0.step] }.filter { !$0.isReadOnly }
      .map(\.name).distinct
  }

  /// Whether a call misses a commit of another site.
  fileprivate var isAcrossSites: Bool {
    events.contains {
      switch $0 {
      case .hold, .withhold: true
      default: false
      }
    }
  }
}

extension Check {
  /// Whether it is one of the scenario's invariants, a constraint of its schema, that its regions agree in the end, or an
  /// expected `no-errors`.
  var isRule: Bool {
    guard subject == .guarantee else { return false }
    return role == .invariant || forbidsErrors
      || Guarantee.ofSchema.contains(Guarantee(rawValue: name))
  }

  var forbidsErrors: Bool {
    isOfErrors && basis == .expected && !CheckRecord(self).expectsViolation
  }

  fileprivate var isOfErrors: Bool { name == Guarantee.noErrors.rawValue }

  var isBrokenByInitialData: Bool { verdict.reading?.course == .unmetAtStart }
}

extension Run {
  /// Survivors that have no quorum or no primary need not converge.
  func excuses(_ rule: String) -> Bool {
    rule == Guarantee.converged.rawValue && brokenAssumptions.contains(.stuckSurvivors)
  }

  /// The rules that the run broke, without those that the initial data already broke.
  var brokenRules: [Check] {
    checks.filter { $0.isRule && $0.verdict.validity == .violated && !$0.isBrokenByInitialData }
  }
}
