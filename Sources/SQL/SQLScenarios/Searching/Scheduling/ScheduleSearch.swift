// Looks for a schedule that breaks an invariant. It tries all schedules of a few calls, the smaller scopes first, and then random
// ones of more calls and values. Each part has a share of the work, and passes on what it does not need.

import Histories
import Relational
import ScenarioFile
import Simulation

/// The search of one scheduler's schedules.
final class ScheduleSearch {
  /// The bounds on the schedules of one exhaustive search.
  private struct Scope {
    let calls: Int
    /// The most requests that are open at once.
    let overlap: Int
    /// The number of values of each key.
    let values: Int
  }

  private static let scopes: [Scope] = [
    Scope(calls: 2, overlap: 2, values: 1), Scope(calls: 3, overlap: 3, values: 1),
    Scope(calls: 4, overlap: 2, values: 1), Scope(calls: 5, overlap: 3, values: 1),
    Scope(calls: 2, overlap: 2, values: 2), Scope(calls: 4, overlap: 2, values: 2),
  ]
  private static let mostCallsOfWalk: Int = 20
  private static let mostValuesOfWalk: Int = 5
  /// The probability, in percent, that a walk stays with the request that it has just advanced, so that the others stall.
  private static let stickiness: Int = 60
  /// The number of consecutive walks without a new state at which the search ends.
  private static let mostIdleWalks: Int = 50
  /// The number of failed replays at which the search of a rule ends. The rule is then unknown.
  private static let mostFailedReplays: Int = 3

  private let scheduler: Scheduler
  private let checker: RuleChecker
  private let findings: Findings
  private var runner: CallRunner { scheduler.runner }
  /// The invariants that have no conflict so far.
  private var rules: [SearchedRule]
  private var failedReplays: [String: Int] = [:]
  private var limit: Int = 0
  /// The fewest calls with which each position was reached.
  private var seen: [UInt64: Int] = [:]
  private var walkedRows: Set<UInt64> = []

  init(_ scheduler: Scheduler, _ checker: RuleChecker, _ findings: Findings) {
    self.scheduler = scheduler
    self.checker = checker
    self.findings = findings
    rules = findings.invariantsWithoutConflict
  }

  private var isOver: Bool { rules.isEmpty || runner.work >= limit || findings.isOver }

  func run(scopeWork: Int, walkWork: Int) {
    let end: Int = runner.work + scopeWork
    for (index, scope) in Self.scopes.enumerated() {
      limit = runner.work + (end - runner.work) / (Self.scopes.count - index)
      seen = [:]
      let plans: [CallPlan] = Focus(scheduler.group, width: scope.values).plans(of: scheduler.group)
      explore(from: scheduler.start, within: scope, plans)
    }
    limit = runner.work + walkWork
    var random: Random = Random(seed: 0, stream: "schedules")
    var idleWalks: Int = 0
    while !isOver, idleWalks < Self.mostIdleWalks {
      let known: Int = walkedRows.count
      walk(&random)
      idleWalks = walkedRows.count == known ? idleWalks + 1 : 0
    }
  }

  // MARK: All schedules of a scope

  private func explore(from position: SchedulePosition, within scope: Scope, _ plans: [CallPlan]) {
    var steps: [ScheduleStep] = scheduler.continuations(of: position)
    if position.callCount < scope.calls, position.requests.count < scope.overlap {
      steps += plans.filter { canMatter($0.transaction, at: position) }.flatMap {
        scheduler.starts(of: $0, at: position)
      }
    }
    for step in steps {
      guard !isOver else { return }
      guard let next = scheduler.take(step, at: position) else { continue }
      let hash: UInt64 = next.hash(runner)
      if let calls = seen[hash], calls <= next.callCount { continue }
      seen[hash] = next.callCount
      if holdsRules(at: next) { explore(from: next, within: scope, plans) }
    }
  }

  /// A call that shares no written table with the open requests can as well run before or after them.
  private func canMatter(_ transaction: SearchedTransaction, at position: SchedulePosition) -> Bool
  {
    position.requests.isEmpty
      || position.requests.contains {
        let other: SearchedTransaction = $0.progress.call.plan.transaction
        return !transaction.writes.isDisjoint(with: other.uses)
          || !other.writes.isDisjoint(with: transaction.uses)
      }
  }

  // MARK: Random schedules

  private func walk(_ random: inout Random) {
    let values: Int = 1 + random.below(Self.mostValuesOfWalk)
    let calls: Int = 2 + random.below(Self.mostCallsOfWalk - 1)
    // One transaction can undo the states that another needs, so a walk leaves some out.
    let kept: SearchedTransaction = random.pick(scheduler.group)
    let transactions: [SearchedTransaction] = scheduler.group.filter {
      $0 === kept || random.below(3) > 0
    }
    var position: SchedulePosition = scheduler.start
    var last: Int?
    while !isOver {
      var steps: [ScheduleStep] = scheduler.continuations(of: position)
      if position.callCount < calls {
        let starts: [ScheduleStep] = scheduler.starts(
          of: plan(of: random.pick(transactions), values: values, &random), at: position)
        if !starts.isEmpty { steps.append(random.pick(starts)) }
      }
      guard !steps.isEmpty else { return }
      let running: ScheduleStep? = steps.first { last != nil && $0.number == last }
      let stays: Bool = random.below(100) < Self.stickiness
      let step: ScheduleStep = (stays ? running : nil) ?? random.pick(steps)
      guard let next = scheduler.take(step, at: position), holdsRules(at: next) else { return }
      walkedRows.insert(next.state.fingerprint)
      position = next
      last = step.number
    }
  }

  /// Draws a call whose keys have only their first values.
  private func plan(of transaction: SearchedTransaction, values: Int, _ random: inout Random)
    -> CallPlan
  {
    var plan: CallPlan = transaction.draw(&random)
    for place in transaction.choices where transaction.domains[place].use != .amount {
      plan.positions[place] = random.below(min(values, transaction.domains[place].count))
    }
    return transaction.usesChance ? plan.with(luck: random.below(values)) : plan
  }

  // MARK: Violations

  private func isBroken(_ rule: SearchedRule, at position: SchedulePosition) -> Bool {
    (!rule.isOnlyAtEnd || position.requests.isEmpty) && checker.isBroken(rule, in: position.state)
  }

  /// Has the simulator replay each violation. Returns false if there is one.
  private func holdsRules(at position: SchedulePosition) -> Bool {
    let broken: [SearchedRule] = rules.filter { isBroken($0, at: position) }
    for rule in broken where !findings.isOver {
      let shortest: SchedulePosition = ScheduleShrinker(scheduler) { self.isBroken(rule, at: $0) }
        .shrink(position)
      let isShown: Bool = findings.replay(ScheduleTrial(shortest, scheduler).trial, breaking: rule)
      if !isShown { failedReplays[rule.name, default: 0] += 1 }
      if isShown || failedReplays[rule.name] == Self.mostFailedReplays {
        rules.removeAll { $0 === rule }
      }
    }
    return broken.isEmpty
  }
}
