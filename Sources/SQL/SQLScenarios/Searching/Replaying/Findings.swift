// Sends the counterexamples of the search for conflicts to the simulator, and remembers its answers, so that the search skips what
// is already known. A counterexample that no replay shows leaves its rule unknown.

import Histories
import Relational
import ScenarioFile
import Simulation

/// What the simulator has said about one group of transactions.
final class Findings {
  /// A design treats the schedules of one signature alike, so only this many are replayed.
  private static let mostTries: Int = 2
  /// The number of failed replays at which the search of a rule ends.
  private static let mostFailedReplays: Int = 8
  /// The most pairs of transactions whose errors are reported, if no rule forbids them.
  private static let mostErrorProbes: Int = 3
  /// The work of one simulated run.
  private static let workOfRun: Int = 1_000
  /// The work that remains once a test's outcome is settled. It can find further pairs of transactions in conflict.
  private static let workAfterSettling: Int = 30_000

  /// The rules that do not break without concurrency.
  private(set) var rules: [SearchedRule]
  /// Finds the errors that only concurrency causes, if the scenario has no rule against errors.
  private(set) var errorProbe: SearchedRule?
  private(set) var gaps: [SearchCoverage.Gap] = []
  /// Whether some replay has broken a rule.
  private(set) var hasViolation: Bool = false
  /// The work at which the search stops. A test of an application sets it once each of its own rules has a conflict.
  private(set) var workLimit: Int = .max
  let judge: any TrialJudge

  private let runner: CallRunner
  private let checker: RuleChecker
  /// The requests and rules for which a fault between two transactions was replayed.
  private var cutOff: Set<[String]> = []
  /// For each rule, the number of schedules of each signature that were tried.
  private var tries: [String: [[UInt64]: Int]] = [:]
  private var failedReplays: [String: Int] = [:]
  /// For each transaction, the tables that its probed calls have changed.
  private var probedTables: [Int: Set<Int>] = [:]

  init(
    _ rules: [SearchedRule], errorProbe: SearchedRule?, _ runner: CallRunner,
    _ checker: RuleChecker, judge: any TrialJudge
  ) {
    (self.rules, self.errorProbe) = (rules, errorProbe)
    (self.runner, self.checker, self.judge) = (runner, checker, judge)
  }

  var isOver: Bool { judge.isOver(after: runner.work) }
  /// Whether it is the short search of a run, which can only find a conflict.
  var isShort: Bool { judge.mostWork < .max }
  var endsEarly: Bool { workLimit < .max }
  var hasRuleWithoutConflict: Bool { rules.contains { !$0.hasConflict } }

  func add(_ gap: SearchCoverage.Gap, for rules: [SearchedRule]) {
    var gap: SearchCoverage.Gap = gap
    gap.rules = rules.map(\.name)
    if !rules.isEmpty, !gaps.contains(gap) { gaps.append(gap) }
  }

  func brokenRules(in state: SearchState) -> [SearchedRule] {
    rules.filter { checker.isBroken($0, in: state) }
  }

  static func remoteGuard(_ jump: Jump) -> SearchCoverage.Gap {
    SearchCoverage.Gap(
      .guardNotReached, transaction: jump.transaction, rules: [],
      "\(jump.transaction) needs about \(grouped(jump.calls)) calls to reach a guard. Start with data that is nearer to the limit"
    )
  }

  // MARK: Without concurrency

  /// Checks a state that calls have reached one after another.
  func check(_ state: SearchState) {
    if !state.passing.isEmpty { checkFaults(before: state) }
    guard !isOver, let first = brokenRules(in: state).first else { return }
    var rows: [Key] = []
    if case .call(_, let trace, _)? = state.path?.step { rows = trace.rows }
    let short: SearchState = state.shortened(runner, keeping: rows) {
      checker.isBroken(first, in: $0)
    }
    replay(short, breaking: brokenRules(in: short))
    check(state)
  }

  /// A fault can end a request between its transactions, and so make a passing state the last.
  private func checkFaults(before state: SearchState) {
    guard case .call(let call, let trace, _)? = state.path?.step, state.jump == nil else { return }
    // A rule that is a function meets only the faults of its scenario.
    let exposed: [SearchedRule] = rules.filter {
      $0.isOnlyAtEnd && ($0.invariant?.function == nil || judge.hasOwnFaults)
    }
    for (index, passing) in state.passing.enumerated() where !isOver {
      let broken: [String] = exposed.filter { checker.isBroken($0, in: passing) }
        .map(\.name)
        .filter { cutOff.insert([call.plan.transaction.name, $0]).inserted }
      guard !broken.isEmpty else { continue }
      // The states before the first write are not retained.
      var trial: ConflictTrial = TrialSteps(to: state, runner).trial
      trial.cutOffLastCall(afterTransactions: trace.transactionCount - state.passing.count + index)
      let shown: Set<String> = judge.replay(trial, predicted: broken)
      let reason: String =
        "a fault that ends \(call.plan.transaction.name) between its transactions broke it in memory, but not in the simulator"
      add(
        SearchCoverage.Gap(.notReplayed, rules: [], reason),
        for: rules.filter { broken.contains($0.name) && !shown.contains($0.name) })
    }
  }

  /// Runs a transaction's first call in the simulator, where it can be less atomic than in memory.
  /// A run checks a rule only if its tables change, so the first call that changes another table runs too.
  func probe(_ move: Move) {
    guard move.changesRows || move.call.call.isReadOnly, move.next.jump == nil else { return }
    let changed: [Int] = move.writes.filter { $0.before.values != $0.after.image.values }.map(
      \.after.image.table)
    guard probedTables[move.call.transaction]?.isSuperset(of: changed) != true else { return }
    probedTables[move.call.transaction, default: []].formUnion(changed)
    replay(move.next, breaking: [])
  }

  private func replay(_ state: SearchState, breaking predicted: [SearchedRule]) {
    let steps: TrialSteps = TrialSteps(to: state, runner)
    var trial: ConflictTrial = steps.trial
    let end: SearchState = SearchState(like: state)
    trial.brokenMidway = predicted.filter { !checker.isBroken($0, in: end) }.map(\.name)
    let broken: Set<String> =
      steps.canReplay ? judge.replay(trial, predicted: predicted.map(\.name)) : []
    let reason: String =
      "\(trial.transactions.joined()) broke it in memory without any concurrency, but not in the simulator"
    add(
      state.jump.map(Self.remoteGuard) ?? SearchCoverage.Gap(.other, rules: [], reason),
      for: predicted.filter { !broken.contains($0.name) })
    hasViolation = hasViolation || !broken.isEmpty
    rules.removeAll { rule in broken.contains(rule.name) || predicted.contains { $0 === rule } }
    limitWorkIfSettled()
  }

  // MARK: With concurrency

  /// Counts a schedule that breaks a rule. Returns false if enough of its signature were tried.
  func mayTry(_ signature: [UInt64], for rule: SearchedRule) -> Bool {
    let most: Int = rule === errorProbe ? 1 : Self.mostTries
    defer { tries[rule.name, default: [:]][signature, default: 0] += 1 }
    return tries[rule.name, default: [:]][signature, default: 0] < most && !isOver
  }

  /// Replays a schedule whose end breaks some rules.
  func replay(
    _ schedule: ScheduleTrial, of end: SchedulePosition, breaking predicted: [SearchedRule]
  ) {
    guard schedule.canReplay else {
      return end.base.jump.map { add(Self.remoteGuard($0), for: predicted) } ?? ()
    }
    let (trial, runs): (ConflictTrial, Int) = (schedule.trial, judge.runs)
    let shown: Set<String> = judge.replay(trial, predicted: predicted.map(\.name))
    if trial.steps.count > 2 { runner.work += (judge.runs - runs) * Self.workOfRun }
    note(shown, in: trial, with: end.rivalry)
    if let probe = errorProbe, predicted.contains(where: { $0 === probe }) {
      probe.noteConflict(among: end.rivalry)
      if tries[probe.name, default: [:]].count >= Self.mostErrorProbes { errorProbe = nil }
      return
    }
    guard !end.isUndeclared, !isOver else { return }
    let unshown: [SearchedRule] = predicted.filter { !shown.contains($0.name) }
    let names: String = trial.transactions.joined(separator: " and ")
    let reason: String =
      "a schedule of \(names) broke it in memory, but not in the simulator. Try those calls in a script"
    add(SearchCoverage.Gap(.notReplayed, rules: [], reason), for: unshown)
    for rule in unshown { failedReplays[rule.name, default: 0] += 1 }
    rules.removeAll { failedReplays[$0.name] == Self.mostFailedReplays }
  }

  /// Replays calls that break no rule in memory.
  func probe(_ trial: ConflictTrial, with rivalry: Rivalry) {
    note(judge.replay(trial, predicted: []), in: trial, with: rivalry)
  }

  private func note(_ broken: Set<String>, in trial: ConflictTrial, with rivalry: Rivalry) {
    for rule in rules where broken.contains(rule.name) { rule.noteConflict(among: rivalry) }
    hasViolation = hasViolation || broken.contains { $0 != errorProbe?.name }
    if !trial.isConcurrent { rules.removeAll { broken.contains($0.name) } }
    limitWorkIfSettled()
  }

  private func limitWorkIfSettled() {
    let hasOpenInvariant: Bool = rules.contains { $0.isInvariant && !$0.hasConflict }
    guard runner.workload.usesDrivers, hasViolation, !hasOpenInvariant else { return }
    workLimit = min(workLimit, runner.work + Self.workAfterSettling)
  }
}
