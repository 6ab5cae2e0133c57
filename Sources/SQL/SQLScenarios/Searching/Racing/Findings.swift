// Sends the suspects of the search for conflicts to the simulator, and remembers its answers, so
// that the search skips what is already known.

import Histories
import Relational
import ScenarioFile
import Simulation

/// What the simulator has said about one group of transactions.
final class Findings {
  /// A design treats the suspects of one signature alike, so only this many are replayed.
  private static let mostTries: Int = 2
  private static let mostLostRaces: Int = 8
  private static let mostThirds: Int = 3
  /// The work of one simulated run.
  private static let workOfRun: Int = 1_000

  /// The rules that do not break without concurrency.
  private(set) var rules: [SearchedRule]
  /// The predicted conflicts that the design has prevented.
  private(set) var preventions: [SearchCoverage.Prevention] = []
  let judge: any TrialJudge
  private let runner: CallRunner
  private let checker: RuleChecker
  private var knownGaps: [SearchCoverage.Gap] = []
  /// The predictions that no replay has shown or explained, by their signatures.
  private var doubts: [(signature: [Int], gap: SearchCoverage.Gap)] = []
  /// For each rule, the transactions of each of its conflicts, as bits.
  private var conflicts: [String: [UInt64]] = [:]
  /// The same for those of requests that take turns. They need another fix, so no other conflict stands for them.
  private var interleavings: [String: [UInt64]] = [:]
  /// The requests and rules for which a fault between two transactions was replayed.
  private var cutOff: Set<[String]> = []
  private var tries: [[Int]: Int] = [:]
  private var explained: Set<[Int]> = []
  private var probed: Set<[Int]> = []
  /// For each transaction, the tables that its probed calls have changed.
  private var probedTables: [Int: Set<Int>] = [:]
  private var lostRaces: Set<[Int]> = []

  init(_ rules: [SearchedRule], _ runner: CallRunner, _ checker: RuleChecker, judge: any TrialJudge)
  {
    (self.rules, self.runner, self.checker, self.judge) = (rules, runner, checker, judge)
  }

  var isOver: Bool { judge.isOver(after: runner.work) }

  var gaps: [SearchCoverage.Gap] {
    knownGaps + doubts.filter { !explained.contains($0.signature) }.map(\.gap)
  }

  /// One server enforces its constraints, so only these rules can break there.
  var invariantsWithoutConflict: [SearchedRule] {
    rules.filter { $0.isInvariant && conflicts[$0.name] == nil }
  }

  /// Returns the rules for which some sides could show something new. Longer sides cannot, if
  /// coordinating the transactions of the known conflicts would already separate them.
  func openRules(for sides: [Side], kind: ConflictTrial.Kind = .merge) -> [SearchedRule] {
    let conflicts: [String: [UInt64]] = kind == .interleaving ? interleavings : conflicts
    guard !conflicts.isEmpty else { return rules }
    let isPair: Bool = sides.count <= 2 && sides.allSatisfy { $0.moves.count == 1 }
    let all: UInt64 = sides.reduce(0) { $0 | $1.transactions }
    return rules.filter { rule in
      guard let known = conflicts[rule.name] else { return true }
      let named: UInt64 = known.reduce(0, |)
      return !known.contains(all) && (isPair || sides.count { $0.transactions & named != 0 } < 2)
    }
  }

  func add(_ gap: SearchCoverage.Gap, for rules: [SearchedRule]) {
    var gap: SearchCoverage.Gap = gap
    gap.rules = rules.map(\.name)
    if !rules.isEmpty, !knownGaps.contains(gap) { knownGaps.append(gap) }
  }

  func brokenRules(in state: SearchState) -> [SearchedRule] {
    rules.filter { checker.isBroken($0, in: state) }
  }

  private func trial(_ kind: ConflictTrial.Kind, _ steps: TrialSteps, after state: SearchState)
    -> ConflictTrial
  {
    var trial: ConflictTrial = ConflictTrial(kind, steps.all)
    trial.turns = steps.turns
    trial.unjudged = checker.rules.filter { $0.isStale(in: state) }.map(\.name)
    return trial
  }

  private func remoteGuard(_ jump: Jump) -> SearchCoverage.Gap {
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
    for (index, passing) in state.passing.enumerated() where !isOver {
      let broken: [String] = rules.filter { $0.isOnlyAtEnd && checker.isBroken($0, in: passing) }
        .map(\.name)
        .filter { cutOff.insert([call.plan.transaction.name, $0]).inserted }
      guard !broken.isEmpty else { continue }
      var trial: ConflictTrial = trial(.interleaving, TrialSteps(to: state, runner), after: state)
      trial.steps[trial.steps.count - 1].phase = .side(0)
      trial.steps[trial.steps.count - 1].changes = nil
      // The states before the first write are not retained. The last turn is the one that fails.
      let transactions: Int = trace.pauses.count - (trace.endsEarly ? 0 : 1)
      trial.turns = Array(repeating: 0, count: transactions - state.passing.count + index + 1)
      let shown: Set<String> = judge.replay(trial, predicted: broken).broken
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
    var trial: ConflictTrial = trial(.merge, steps, after: state)
    let end: SearchState = SearchState(like: state)
    trial.brokenMidway = predicted.filter { !checker.isBroken($0, in: end) }.map(\.name)
    let broken: Set<String> =
      steps.canReplay ? judge.replay(trial, predicted: predicted.map(\.name)).broken : []
    let reason: String =
      "\(trial.transactions.joined()) broke it in memory without any concurrency, but not in the simulator"
    add(
      state.jump.map(remoteGuard) ?? SearchCoverage.Gap(.other, rules: [], reason),
      for: predicted.filter { !broken.contains($0.name) })
    rules.removeAll { rule in broken.contains(rule.name) || predicted.contains { $0 === rule } }
  }

  // MARK: With concurrency

  /// Replays the first pair of each signature, whatever the rules say in memory.
  func probe(_ pair: Suspect) {
    guard pair.base.jump == nil, probed.insert(pair.signature(runner)).inserted else { return }
    _ = replay(pair, breaking: [])
  }

  /// On one server, a call that loses a race for a row can take a way that no serial run has, as after `ON CONFLICT`.
  /// No merge predicts that, so the simulator runs such a pair at many offsets, also with a third call.
  ///
  /// - Parameter thirds: The calls that could follow the first of the two.
  func probeLostRace(_ pair: Suspect, thirds: () -> [Move]) {
    let signature: [Int] = pair.signature(runner)
    guard pair.base.jump == nil, !rules.isEmpty, lostRaces.count < Self.mostLostRaces,
      !lostRaces.contains(signature),
      tries[signature, default: 0] < Self.mostTries
    else { return }
    tries[signature, default: 0] += 1
    guard pair.changesCourse(runner) else { return }
    lostRaces.insert(signature)
    _ = replay(pair, breaking: [], needsEverySchedule: true)
    let rivals: [Move] = thirds().filter { $0.writes.contains { pair.collisions.contains($0.key) } }
    for third in rivals.distinct(by: \.trace.path).prefix(Self.mostThirds) {
      for two in [pair.sides, pair.sides.reversed()].distinct(by: { $0[0].moves[0].trace.path }) {
        let sides: [Side] = two + [Side([third])]
        guard !isOver, !openRules(for: sides).isEmpty else { continue }
        let suspect: Suspect = Suspect(
          pair.concurrency, base: pair.base, sides: sides,
          order: Array(zip(0..., sides.flatMap(\.moves))),
          collisions: pair.collisions)
        _ = replay(suspect, breaking: [], needsEverySchedule: true)
      }
    }
  }

  /// Notes a gap for the rules that cannot be checked after a jump, if two calls can pass a guard
  /// there that would stop the second of them.
  func doubt(_ pair: Suspect, for stale: [SearchedRule]) {
    guard let jump = pair.base.jump, !stale.isEmpty else { return }
    let signature: [Int] = pair.signature(runner)
    guard !probed.contains(signature), pair.changesCourse(runner) else { return }
    probed.insert(signature)
    if replay(pair, breaking: [], needsEverySchedule: true)?.ranAsPredicted != false {
      add(remoteGuard(jump), for: stale)
    }
  }

  func report(_ found: Suspect, breaking broken: [SearchedRule]) {
    let signature: [Int] =
      found.signature(runner) + found.circumstances(runner)
      + broken.map { rule in rules.firstIndex { $0 === rule } ?? 0 }
    guard tries[signature, default: 0] < Self.mostTries else { return }
    tries[signature, default: 0] += 1
    let suspect: Suspect = shortened(found, breaking: broken)
    // The same calls may break the rule one after another, beyond the depth of the walk.
    if suspect.sides.count > 1 { suspect.serialStates(runner).forEach(check) }
    let rest: [SearchedRule] = broken.filter { rule in rules.contains { $0 === rule } }
    let runs: Int = judge.runs
    guard !rest.isEmpty else { return }
    guard let result = replay(suspect, breaking: rest) else {
      return suspect.base.jump.map { add(remoteGuard($0), for: rest) } ?? ()
    }
    if suspect.order.count > 2 { runner.work += (judge.runs - runs) * Self.workOfRun }
    let unshown: [String] = rest.map(\.name).filter { !result.broken.contains($0) }
    guard !unshown.isEmpty, !isOver else { return }
    let names: [String] = ConflictTrial(suspect.concurrency.kind, suspect.steps(runner).all)
      .transactions
    guard let reason = result.prevention else {
      let text: String =
        "\(names.joined(separator: " and ")) broke it in memory, but no replay could repeat those calls. Try them in a script"
      return doubts.append((signature, SearchCoverage.Gap(.notReplayed, rules: unshown, text)))
    }
    explained.insert(signature)
    preventions.append(SearchCoverage.Prevention(transactions: names, reason: reason))
  }

  /// Returns whether the simulator shows that a schedule breaks a rule. If it does not, the rule has a gap.
  func replay(_ schedule: ConflictTrial, breaking rule: SearchedRule) -> Bool {
    guard judge.replay(schedule, predicted: [rule.name]).broken.contains(rule.name) else {
      let names: String = schedule.transactions.joined(separator: " and ")
      let reason: String = "a schedule of \(names) broke it in memory, but not in the simulator"
      add(SearchCoverage.Gap(.notReplayed, rules: [], reason), for: [rule])
      return false
    }
    conflicts[rule.name] = []
    return true
  }

  private func shortened(_ suspect: Suspect, breaking rules: [SearchedRule]) -> Suspect {
    var best: Suspect = suspect
    let rows: [Key] = (suspect.order.map(\.move) + suspect.later).flatMap(\.trace.rows)
    _ = suspect.base.shortened(runner, keeping: rows) { base in
      guard let (moved, end) = suspect.moved(to: base, runner) else { return false }
      let keys: [Key] = moved.order.flatMap(\.move.writes).map(\.key)
      guard
        rules.allSatisfy({
          checker.isBroken($0, in: end, merge: (base, keys)) && !checker.isBroken($0, in: base)
        })
      else { return false }
      best = moved
      return true
    }
    return best
  }

  /// Returns nil if the simulator cannot reach the suspect's state.
  private func replay(
    _ suspect: Suspect, breaking predicted: [SearchedRule], needsEverySchedule: Bool = false
  )
    -> TrialResult?
  {
    let steps: TrialSteps = suspect.steps(runner)
    guard steps.canReplay else { return nil }
    let names: [String] = needsEverySchedule ? [ConflictTrial.anyRule] : predicted.map(\.name)
    let result: TrialResult = judge.replay(
      trial(suspect.concurrency.kind, steps, after: suspect.base), predicted: names)
    for name in result.broken {
      let transactions: UInt64 = suspect.sides.reduce(0) { $0 | $1.transactions }
      conflicts[name, default: []].append(transactions)
      if !suspect.turns.isEmpty { interleavings[name, default: []].append(transactions) }
      if suspect.sides.count == 1 { rules.removeAll { $0.name == name } }
    }
    return result
  }
}
