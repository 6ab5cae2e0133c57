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
    /// The duration of the slowest call.
    var longestCall: Duration = .zero
  }

  /// The rows that a run may process to check one rule before the end. The merge of the sides is
  /// mostly the final state.
  private static let stateBudget: Int = 4_000
  /// The work of starting and checking a run, in the units of the search in memory.
  private static let workOfRun: Int = 700

  private(set) var conflicts: [ConflictSearch.Conflict] = []
  /// The rules that some run could check, and those that the initial data does not meet.
  private(set) var checked: Set<String> = []
  private(set) var goals: Set<String> = []
  private(set) var complaints: [String] = []
  private(set) var runs: Int = 0

  let mostWork: Int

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
  private var scheduler: TrialScheduler
  /// Whether a probe has had every schedule. Later probes have only the simplest ones.
  private var hasProbedFaults: Bool = false
  private var hasFoundWriter: Bool = false
  private var work: Int = 0
  /// The work in memory, when the search last asked whether it is over.
  private var workInMemory: Int = 0
  var allWork: Int { work + workInMemory }
  private var evidence: TrialEvidence?

  private var base: Scenario { scheduler.base }

  init(
    _ scenario: Scenario, base: Scenario, overrides: [String], checks: [String],
    under failures: [TrialFailure]?, endingAt wanted: [String]?, mostWork: Int,
    isInterrupted: @escaping (Int) -> Bool
  ) {
    (plain, self.checks, self.mostWork) = ((base, overrides), checks, mostWork)
    (self.wanted, self.isInterrupted) = (wanted, isInterrupted)
    scheduler = TrialScheduler(scenario, base: base, failures: failures)
  }

  func isOver(after work: Int) -> Bool {
    workInMemory = max(workInMemory, work)
    return hasEnough || allWork > mostWork || isInterrupted(allWork)
  }

  func replay(_ trial: ConflictTrial, predicted: [String]) -> TrialResult {
    var result: TrialResult = TrialResult()
    guard stateHomes(of: trial) else { return result }
    guard trial.kind != .schedule else {
      replayEvents(of: trial, predicted, &result.broken)
      return result
    }
    evidence = predicted.isEmpty ? nil : TrialEvidence(trial)
    let schedules: [TrialSchedule] = schedules(
      for: trial, isProbe: predicted.isEmpty, &result.broken)
    run(trial, in: schedules, shifting: true, predicted, &result.broken)
    // Without sides, the stored times alone can break a rule.
    let usesClock: Bool = trial.sides.isEmpty || trial.steps.contains(where: \.usesClock)
    var isOpen: Bool { !result.broken.isSuperset(of: predicted) && !isOver(after: 0) }
    let simplest: [TrialSchedule] =
      trial.sides.isEmpty
      ? [scheduler.serialSchedule(in: scheduler.regions[0])] : Array(schedules.prefix(3))
    // Calls that change the predicted rows can still have taken another branch, because a time has passed.
    for pace in scheduler.paces
    where usesClock && isOpen && (trial.sides.isEmpty || evidence != nil) {
      var paced: [TrialSchedule] = simplest
      for index in paced.indices { paced[index].pace = pace }
      run(trial, in: paced, shifting: trial.kind == .overlap, predicted, &result.broken)
    }
    (result.ranAsPredicted, result.prevention) = (
      evidence?.ranAsPredicted == true, evidence?.prevention
    )
    let needsFailure: Bool = trial.kind == .failover && !trial.sides.isEmpty
    if needsFailure, scheduler.failures != nil, schedules.allSatisfy({ $0.partition == nil }) {
      result.prevention = result.prevention ?? "none of the scenario's failures separates them"
    }
    return result
  }

  func mayLose(_ region: Region.ID) -> Bool { scheduler.fault(losing: region) != nil }

  private func replayEvents(
    of trial: ConflictTrial, _ predicted: [String], _ broken: inout Set<String>
  ) {
    for schedule in scheduler.schedulesOfEvents where !broken.isSuperset(of: predicted) {
      let outcome: Outcome = run(trial, schedule)
      for check in predicted where outcome.broken[check] != nil && broken.insert(check).inserted {
        record(check, trial, schedule, outcome, needsAllCalls: true)
      }
    }
  }

  /// Gives the scenario the homes that a trial needs. Returns false after an error.
  private func stateHomes(of trial: ConflictTrial) -> Bool {
    homes = scheduler.commitsLocally ? trial.statedHomes(in: plain.base) : nil
    scheduler.base = plain.base
    guard let homes else { return true }
    do {
      scheduler.base = try plain.base.changed(by: ["homes.keys=\(homes.flow)"])
      return true
    } catch {
      complaints.append(error.reasonOfFailure)
      return false
    }
  }

  /// Returns the schedules of a trial with sides. One without any runs at once.
  private func schedules(for trial: ConflictTrial, isProbe: Bool, _ broken: inout Set<String>)
    -> [TrialSchedule]
  {
    guard !trial.sides.isEmpty else {
      broken = replaySerially(trial)
      return []
    }
    let all: [TrialSchedule] = scheduler.schedules(for: trial)
    guard isProbe, all.count > 1 else { return all }
    defer { hasProbedFaults = true }
    return hasProbedFaults ? Array(all.prefix(2)) : all
  }

  /// Runs schedules until the predicted rules are broken.
  ///
  /// - Parameter shifting: Whether the first schedule also runs with other offsets.
  private func run(
    _ trial: ConflictTrial, in given: [TrialSchedule], shifting: Bool, _ predicted: [String],
    _ broken: inout Set<String>
  ) {
    var (schedules, index): ([TrialSchedule], Int) = (given, 0)
    while index < schedules.count, !isOver(after: 0),
      predicted.isEmpty || !broken.isSuperset(of: predicted)
    {
      let schedule: TrialSchedule = schedules[index]
      let outcome: Outcome = run(trial, schedule, isEvidence: true)
      for check in checks where outcome.broken[check] != nil && broken.insert(check).inserted {
        // A cycle is only a candidate, and a part of it may break an isolation model too.
        let needsAllCalls: Bool =
          predicted.contains(check) && !SearchCoverage.isolationModels.contains(check)
        record(check, trial, schedule, outcome, needsAllCalls: needsAllCalls)
      }
      for twelfths in index == 0 && shifting ? shifts(for: trial, predicted) : [] {
        var shifted: TrialSchedule = schedule
        shifted.offset = .microseconds(outcome.longestCall.nanoseconds / 60_000 * 5) * twelfths
        schedules.append(shifted)
      }
      index += 1
    }
  }

  /// How much later each side can also start than the one before it, in twelfths of a call. One transaction can
  /// start in the middle of another, and a region that is far from its quorum needs a head start.
  private func shifts(for trial: ConflictTrial, _ predicted: [String]) -> [Int] {
    guard !trial.hasPause else { return [] }
    if trial.kind == .overlap, predicted == [ConflictTrial.anyRule] {
      return trial.sides.count == 2 ? (1...9).flatMap { [$0, -$0] } : Array(1...6)
    }
    let isSuspect: Bool = !predicted.isEmpty
    guard trial.sides.count == 2 else { return [] }
    switch trial.kind {
    case .overlap: return isSuspect ? [4, -4, 8, -8, 2, -2, 6, -6] : [6, -6]
    case .merge: return isSuspect && !scheduler.commitsLocally ? [-2, 2, -4, 4] : []
    case .failover, .interleaving, .schedule: return []
    }
  }

  /// The first of these trials also finds a region that accepts writes, which a standby may not.
  private func replaySerially(_ trial: ConflictTrial) -> Set<String> {
    var broken: Set<String> = []
    for region in scheduler.regions.prefix(
      hasFoundWriter || trial.steps.contains(where: \.needsClient) ? 1 : .max)
    {
      let schedule: TrialSchedule = scheduler.serialSchedule(in: region)
      let outcome: Outcome = run(trial, schedule, isEvidence: true)
      for check in checks where outcome.broken[check] != nil && broken.insert(check).inserted {
        record(check, trial, schedule, outcome, needsAllCalls: true)
      }
      guard outcome.haveAllCommitted else { continue }
      scheduler.prefer(region)
      hasFoundWriter = hasFoundWriter || !trial.steps.allSatisfy(\.isReadOnly)
      break
    }
    return broken
  }

  /// - Parameter needsAllCalls: Whether the rule is known to hold without any one side.
  private func record(
    _ check: String, _ trial: ConflictTrial, _ schedule: TrialSchedule, _ outcome: Outcome,
    needsAllCalls: Bool
  ) {
    let known: [ConflictSearch.Conflict] = conflicts.filter { $0.check == check }
    let isSimple: Bool = trial.steps.count { $0.side != nil } <= 2
    let splitsRequest: Bool = trial.kind == .interleaving && !trial.sides.isEmpty
    guard
      !known.contains(where: {
        $0.transactions == trial.transactions && ($0.splitsRequest || !splitsRequest)
          || trial.isConcurrent && !$0.isConcurrent
      }),
      needsAllCalls || isSimple || known.isEmpty || trial.hasPause
    else { return }
    for side in needsAllCalls ? [] : trial.sides {
      // The trial may not need this side. If it is the only one, it may not need its faults.
      var (smaller, plainer): (ConflictTrial, TrialSchedule) = (trial, schedule)
      if trial.isConcurrent {
        smaller.steps.removeAll { $0.side == side }
        smaller.turns = []
      } else {
        for index in smaller.steps.indices where smaller.steps[index].side != nil {
          smaller.steps[index].phase = .before
        }
        plainer.partition = nil
      }
      let own: Outcome = run(smaller, plainer)
      if own.broken[check] != nil {
        return record(check, smaller, plainer, own, needsAllCalls: false)
      }
    }
    let timetable: TrialScheduler.Timetable = scheduler.timetable(of: trial, schedule)
    let tree: Setting = settings(timetable)
    let names: [String] =
      (timetable.lag == nil ? [] : ["strategy"]) + (homes == nil ? [] : ["homes"]) + [
        "duration", "faults", "script",
      ]
    let entries: [Setting.Entry] =
      names.compactMap { name in tree[name].map { Setting.Entry(name: name, value: $0) } }
    let replaced: [String] = entries.map { "\($0.name)=null" }
    conflicts.removeAll { $0.check == check && $0.transactions == trial.transactions }
    conflicts.append(
      ConflictSearch.Conflict(
        check: check, transactions: trial.transactions, scenario: plain.base,
        sideCount: trial.sides.count, cause: trial.cause ?? Self.failover(in: trial, timetable),
        needsFault: tree["faults"] != nil,
        splitsRequest: trial.splitsRequest || splitsRequest && !trial.turns.isEmpty
          || trial.brokenMidway.contains(check),
        message: outcome.broken[check] ?? "",
        script: Setting(.map(entries)),
        overrides: plain.overrides.filter { !replaced.contains($0) }
          + entries.map { "\($0.name)=\($0.value.flow)" }))
    hasEnough = wanted?.allSatisfy(conflicts.map(\.check).contains) == true
  }

  /// Returns the cause of a conflict between calls that only a failover has kept apart.
  private static func failover(in trial: ConflictTrial, _ timetable: TrialScheduler.Timetable)
    -> String?
  {
    guard trial.kind == .failover, trial.isConcurrent, !timetable.faults.isEmpty else { return nil }
    let names: [String] = trial.transactions
    return "if a failover comes between "
      + (names.count == 1 ? "two calls of \(names[0])" : names.joined(separator: " and "))
  }

  // MARK: One run

  private func settings(_ timetable: TrialScheduler.Timetable) -> Setting {
    var tree: Setting = base.scripted(timetable.turns, seed: base.seed).with(
      "duration", .word("\(timetable.duration)"))
    if let lag = timetable.lag, let strategy = tree["strategy"] {
      tree = tree.with("strategy", strategy.with("lag", .word("\(lag)")))
    }
    return timetable.faults.isEmpty ? tree : tree.with("faults", Setting(.list(timetable.faults)))
  }

  private func scenario(_ timetable: TrialScheduler.Timetable) throws -> Scenario {
    var scenario: Scenario
    if let workload = base.tableWorkload, timetable.lag == nil,
      timetable.turns.allSatisfy({ $0.call != nil })
    {
      scenario = base.running(faults: timetable.faults, for: timetable.duration)
      scenario.script = timetable.turns
      scenario.workload.workload = workload.following(timetable.turns)
    } else {
      scenario = try base.changed(to: settings(timetable))
    }
    scenario.stateBudget = Self.stateBudget
    // A trial has only some transactions, but the search makes its claim for all of them.
    scenario.gaps = base.gaps
    return scenario
  }

  /// - Parameter isEvidence: Whether it is the whole trial, and not a part that `record` tries.
  private func run(_ trial: ConflictTrial, _ schedule: TrialSchedule, isEvidence: Bool = false)
    -> Outcome
  {
    var options: RunOptions = .forSearching
    options.checksOnlyRequired = true
    var outcome: Outcome = Outcome()
    runs += 1
    do {
      let timetable: TrialScheduler.Timetable = scheduler.timetable(of: trial, schedule)
      let run: Run = try Runner.run(scenario(timetable), seed: base.seed, options)
        .run
      work += Self.workOfRun + run.events / 2 + (base.tableWorkload?.workOfLoading ?? 0)
      if isEvidence { evidence?.add(run) }
      // Survivors that have no quorum or no primary need not converge.
      let isStuck: Bool = run.brokenAssumptions.contains(.stuckSurvivors)
      let unjudged: [String] = trial.unjudged + (isStuck ? [Guarantee.converged.rawValue] : [])
      for check in run.checks
      where (check.isRule || checks.contains(check.name)) && !unjudged.contains(check.name) {
        if check.verdict.reading?.course == .unmetAtStart {
          goals.insert(check.name)
        } else if check.verdict.validity == .violated {
          outcome.broken[check.name] = CheckRecord(check).reading.message
          checked.insert(check.name)
        } else if check.verdict.validity == .holds {
          checked.insert(check.name)
        }
      }
      for (step, rows) in zip(trial.steps, (run.sql as? any CallFindings)?.requests ?? []) {
        let (first, last): (Int, Int) = (rows[0], rows[rows.count - 1])
        guard run.history.completions[last] == .ok else {
          outcome.haveAllCommitted = false
          continue
        }
        if step.side != nil {
          outcome.longestCall = max(
            outcome.longestCall, .nanoseconds(run.history.returns[last] - run.history.calls[first]))
        }
      }
      complaints = (complaints + run.complaints).distinct
    } catch {
      complaints = (complaints + [Job(scenario: base, seed: base.seed).complaint(error)]).distinct
    }
    return outcome
  }
}

extension Check {
  /// Whether it is one of the scenario's invariants, a constraint of its schema, or that its regions agree in the end.
  var isRule: Bool {
    subject == .guarantee
      && (role == .invariant || Guarantee.ofSchema.contains(Guarantee(rawValue: name)))
  }

  var isBrokenByInitialData: Bool { verdict.reading?.course == .unmetAtStart }
}

extension Run {
  /// The rules that the run broke, without those that the initial data already broke.
  var brokenRules: [Check] {
    checks.filter { $0.isRule && $0.verdict.validity == .violated && !$0.isBrokenByInitialData }
  }
}
