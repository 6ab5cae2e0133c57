// Sends the suspects of the search for conflicts to the simulator, and remembers its answers, so
// that the search skips what is already known.

import Histories
import Relational
import ScenarioFile
import Simulation

/// What the simulator has said about one group of transactions.
final class Findings {
  /// Calls that have broken a rule in memory.
  struct Suspect {
    let concurrency: Concurrency
    let start: StateWalk.Start
    let sides: [Side]
    let order: [Concurrency.Commit]
    let collisions: [Key]
    /// The calls after the merge.
    var later: [TrialCall] = []
  }

  /// A design treats the suspects of one signature alike, so only this many are replayed.
  private static let mostTries: Int = 2
  /// The work of one simulated run.
  private static let workOfRun: Int = 1_000

  /// The rules that do not break without concurrency.
  private(set) var rules: [SearchedRule]
  private(set) var gaps: [SearchCoverage.Gap] = []
  private let judge: any TrialJudge
  private let runner: CallRunner
  private let checker: RuleChecker
  private let needingClients: Set<Int>
  /// For each rule, the transactions of each of its conflicts, as bits.
  private var conflicts: [String: [UInt64]] = [:]
  private var tries: [[Int]: Int] = [:]
  private var probed: Set<[Int]> = []

  init(
    _ rules: [SearchedRule], of group: [SearchedTransaction], _ runner: CallRunner,
    _ checker: RuleChecker, judge: any TrialJudge
  ) {
    (self.rules, self.runner, self.checker, self.judge) = (rules, runner, checker, judge)
    needingClients = Set(group.filter(\.needsClient).map(\.index))
  }

  var isOver: Bool { judge.isOver }

  /// Returns the rules for which some sides could show something new. Longer sides cannot, if
  /// coordinating the transactions of the known conflicts would already separate them.
  func openRules(for sides: [Side]) -> [SearchedRule] {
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
    if !rules.isEmpty, !gaps.contains(gap) { gaps.append(gap) }
  }

  private func steps(_ calls: [TrialCall], _ phase: ConflictTrial.Phase) -> [ConflictTrial.Step] {
    calls.map { runner.step($0, phase, needsClient: needingClients.contains($0.transaction)) }
  }

  // MARK: Without concurrency

  /// Checks a state that calls have reached one after another.
  func check(_ state: SearchState) {
    let broken: [SearchedRule] = rules.filter { checker.isBroken($0, in: state) }
    if !broken.isEmpty { replay(state.calls, breaking: broken) }
  }

  /// Runs a transaction's first call in the simulator, where it can be less atomic than in memory.
  func probe(_ move: Move) {
    guard move.changesRows || move.call.call.isReadOnly,
      probed.insert([move.call.transaction]).inserted
    else { return }
    replay(move.next.calls, breaking: [])
  }

  private func replay(_ calls: [TrialCall], breaking predicted: [SearchedRule]) {
    let trial: ConflictTrial = ConflictTrial(.merge, steps(calls, .before))
    let broken: Set<String> = judge.replay(trial, predicted: predicted.map(\.name))
    let reason: String =
      "\(trial.transactions.joined()) broke it in memory without any concurrency, but not in the simulator"
    add(
      SearchCoverage.Gap(.other, rules: [], reason),
      for: predicted.filter { !broken.contains($0.name) })
    rules.removeAll { rule in broken.contains(rule.name) || predicted.contains { $0 === rule } }
  }

  // MARK: With concurrency

  /// The transactions of each side, how their rows collide, and which calls share a home.
  private func signature(of suspect: Suspect) -> [Int] {
    var signature: [Int] = [
      [.merge, .overlap, .failover].firstIndex(of: suspect.concurrency.kind) ?? 0
    ]
    let homes: [Region.ID?] = suspect.sides.flatMap { $0.moves.map(\.call.home) }
    for side in suspect.sides { signature += [-1] + side.moves.map(\.call.transaction) }
    signature += homes.map { homes.firstIndex(of: $0) ?? 0 }
    let kinds: [Int] = suspect.collisions.map { key in
      let existed: Bool = (suspect.start.state.rows[key]?.image ?? runner.initialRow(key)).exists
      let deletes: Int = suspect.sides.count { $0.end.rows[key]?.image.exists == false }
      return runner.initialRow(key).table * 8 + deletes * 2 + (existed ? 1 : 0)
    }
    return signature + [-2] + kinds.distinct.sorted() + [-3] + suspect.later.map(\.transaction)
  }

  /// Replays the first pair of each signature, whatever the rules say in memory.
  func probe(_ pair: Suspect) {
    guard pair.start.remoteGuard == nil, probed.insert(signature(of: pair)).inserted else { return }
    replay(pair, breaking: [])
  }

  func report(_ suspect: Suspect, breaking broken: [SearchedRule]) {
    if let gap = suspect.start.remoteGuard { return add(gap, for: broken) }
    let signature: [Int] =
      signature(of: suspect) + broken.map { rule in rules.firstIndex { $0 === rule } ?? 0 }
    guard tries[signature, default: 0] < Self.mostTries else { return }
    tries[signature, default: 0] += 1
    // The same calls may break the rule one after another, beyond the depth of the walk.
    if suspect.sides.count > 1 { serialStates(of: suspect).forEach(check) }
    let rest: [SearchedRule] = broken.filter { rule in rules.contains { $0 === rule } }
    let runs: Int = judge.runs
    if !rest.isEmpty { replay(suspect, breaking: rest) }
    if suspect.order.count > 2 { runner.work += (judge.runs - runs) * Self.workOfRun }
  }

  /// Returns the states after the same calls, if one side runs after the other.
  func serialStates(of suspect: Suspect) -> [SearchState] {
    [suspect.sides, suspect.sides.reversed()].map { sides in
      let calls: [(TrialCall, Int)] =
        sides.dropFirst().flatMap { side in side.moves.map { ($0.call, side.caller.sequenceOffset) }
        }
        + suspect.later.map { ($0, 0) }
      var state: SearchState = sides[0].end
      for (call, offset) in calls {
        state = runner.run(call, on: state, sequenceOffset: offset).move?.next ?? state
      }
      return state
    }
  }

  private func replay(_ suspect: Suspect, breaking predicted: [SearchedRule]) {
    let trial: ConflictTrial = ConflictTrial(
      suspect.concurrency.kind,
      steps(suspect.start.state.calls, .before)
        + suspect.order.flatMap { steps([$1.call], .side($0)) } + steps(suspect.later, .after))
    for name in judge.replay(trial, predicted: predicted.map(\.name)) {
      conflicts[name, default: []].append(suspect.sides.reduce(0) { $0 | $1.transactions })
      if suspect.sides.count == 1 { rules.removeAll { $0.name == name } }
    }
  }
}
