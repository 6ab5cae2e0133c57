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

  private(set) var conflicts: [ConflictSearch.Conflict] = []
  /// The rules that some run could check, and those that the initial data does not meet.
  private(set) var checked: Set<String> = []
  private(set) var goals: Set<String> = []
  private(set) var complaints: [String] = []
  private(set) var runs: Int = 0

  private let base: Scenario
  /// The overrides that make `base`.
  private let overrides: [String]
  private let checks: [String]
  private let stopsAtFirstConflict: Bool
  private let isInterrupted: () -> Bool
  private var scheduler: TrialScheduler
  /// Whether a probe has had every schedule. Later probes have only the simplest ones.
  private var hasProbedFaults: Bool = false
  private var hasFoundWriter: Bool = false

  init(
    _ scenario: Scenario, base: Scenario, overrides: [String], checks: [String],
    stopsAtFirstConflict: Bool, isInterrupted: @escaping () -> Bool
  ) {
    (self.base, self.overrides, self.checks) = (base, overrides, checks)
    (self.stopsAtFirstConflict, self.isInterrupted) = (stopsAtFirstConflict, isInterrupted)
    scheduler = TrialScheduler(scenario, base: base)
  }

  var isOver: Bool { stopsAtFirstConflict && !conflicts.isEmpty || isInterrupted() }

  func replay(_ trial: ConflictTrial, predicted: [String]) -> Set<String> {
    guard !trial.sides.isEmpty else { return replaySerially(trial) }
    var schedules: [TrialSchedule] = scheduler.schedules(for: trial)
    if predicted.isEmpty, trial.kind != .overlap {
      if hasProbedFaults { schedules = Array(schedules.prefix(2)) }
      hasProbedFaults = true
    }
    var broken: Set<String> = []
    var index: Int = 0
    while index < schedules.count, !isOver, predicted.isEmpty || !broken.isSuperset(of: predicted) {
      let schedule: TrialSchedule = schedules[index]
      let outcome: Outcome = run(trial, schedule)
      for check in checks where outcome.broken[check] != nil && broken.insert(check).inserted {
        record(check, trial, schedule, outcome, needsAllCalls: predicted.contains(check))
      }
      for sixths in index == 0 ? shifts(for: trial, isSuspect: !predicted.isEmpty) : [] {
        var shifted: TrialSchedule = schedule
        shifted.offset = .microseconds(outcome.longestCall.nanoseconds / 60_000 * 10) * sixths
        schedules.append(shifted)
      }
      index += 1
    }
    return broken
  }

  /// How much later the second of two sides can also start, in sixths of a call. One transaction can
  /// start in the middle of another, and a region that is far from its quorum needs a head start.
  private func shifts(for trial: ConflictTrial, isSuspect: Bool) -> [Int] {
    guard trial.sides.count == 2 else { return [] }
    switch trial.kind {
    case .overlap: return [2, -2, 4, -4, 1, -1, 3, -3]
    case .merge: return isSuspect && !scheduler.commitsLocally ? [-1, 1, -2, 2] : []
    case .failover: return []
    }
  }

  /// The first of these trials also finds a region that accepts writes, which a standby may not.
  private func replaySerially(_ trial: ConflictTrial) -> Set<String> {
    var broken: Set<String> = []
    for region in scheduler.regions.prefix(
      hasFoundWriter || trial.steps.contains(where: \.needsClient) ? 1 : .max)
    {
      let schedule: TrialSchedule = scheduler.serialSchedule(in: region)
      let outcome: Outcome = run(trial, schedule)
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
    guard
      !known.contains(where: {
        $0.transactions == trial.transactions || trial.isConcurrent && !$0.isConcurrent
      }),
      needsAllCalls || isSimple || known.isEmpty
    else { return }
    for side in needsAllCalls ? [] : trial.sides {
      // The trial may not need this side. If it is the only one, it may not need its faults.
      var (smaller, plainer): (ConflictTrial, TrialSchedule) = (trial, schedule)
      if trial.isConcurrent {
        smaller.steps.removeAll { $0.side == side }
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
    let tree: Setting = settings(scheduler.timetable(of: trial, schedule))
    let entries: [Setting.Entry] = ["duration", "faults", "script"].compactMap { name in
      tree[name].map { Setting.Entry(name: name, value: $0) }
    }
    let replaced: [String] = entries.map { "\($0.name)=null" }
    conflicts.append(
      ConflictSearch.Conflict(
        check: check, transactions: trial.transactions, scenario: base,
        isConcurrent: trial.isConcurrent, needsFault: schedule.partition != nil,
        message: outcome.broken[check] ?? "",
        script: Setting(.map(entries)),
        overrides: overrides.filter { !replaced.contains($0) }
          + entries.map { "\($0.name)=\($0.value.flow)" }))
  }

  // MARK: One run

  private func settings(_ timetable: TrialScheduler.Timetable) -> Setting {
    let tree: Setting = base.scripted(timetable.turns, seed: base.seed).with(
      "duration", .word("\(timetable.duration)"))
    return timetable.faults.isEmpty ? tree : tree.with("faults", Setting(.list(timetable.faults)))
  }

  private func scenario(_ timetable: TrialScheduler.Timetable) throws -> Scenario {
    var scenario: Scenario
    if let workload = base.tableWorkload, timetable.turns.allSatisfy({ $0.call != nil }) {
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

  private func run(_ trial: ConflictTrial, _ schedule: TrialSchedule) -> Outcome {
    var options: RunOptions = .forSearching
    options.judgesDemandsAlone = true
    var outcome: Outcome = Outcome()
    runs += 1
    do {
      let timetable: TrialScheduler.Timetable = scheduler.timetable(of: trial, schedule)
      let run: Run = try Runner.run(scenario(timetable), seed: base.seed, options).run
      for check in run.checks where check.isRule {
        if check.verdict.reading?.course == .unmetAtStart {
          goals.insert(check.name)
        } else if check.verdict.wasBroken {
          outcome.broken[check.name] = CheckRecord(check).reading.message
          checked.insert(check.name)
        } else if check.verdict.validity == .holds {
          checked.insert(check.name)
        }
      }
      for row in 0..<min(trial.steps.count, run.history.count) {
        guard run.history.completions[row] == .ok else {
          outcome.haveAllCommitted = false
          continue
        }
        if trial.steps[row].side != nil {
          outcome.longestCall = max(
            outcome.longestCall, .nanoseconds(run.history.returns[row] - run.history.calls[row]))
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
}
