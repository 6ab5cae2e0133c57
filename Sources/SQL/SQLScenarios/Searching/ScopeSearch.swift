// Finishes ever larger scopes, which are all that a pass claims. Only schedules from the initial data count towards a scope.
// docs/rules.md states what a pass covers, so change that page with any bound of a scope.

import ScenarioFile

/// The scopes of one group of transactions.
struct ScopeSearch {
  typealias Scope = SearchCoverage.Scope

  private static let pairs: Scope = Scope(calls: 2, overlap: 2, values: 2)
  private static let defaultScope: Scope = Scope(calls: 4, overlap: 2, values: 2)
  /// The scopes after the least one, in the order of their size.
  private static let largerScopes: [Scope] = [
    Scope(calls: 3, overlap: 3, values: 1), Scope(calls: 3, overlap: 2, values: 2),
    Scope(calls: 4, overlap: 2, values: 1), Scope(calls: 3, overlap: 3, values: 2),
    Scope(calls: 5, overlap: 2, values: 1), defaultScope, Scope(calls: 5, overlap: 3, values: 1),
    Scope(calls: Scope.unbounded, overlap: 3, values: 1),
    Scope(calls: Scope.unbounded, overlap: 2, values: 2),
  ]
  /// The factor by which one more call multiplies the work of a scope, unless the smaller scopes have shown less.
  private static let usualGrowth: Double = 12

  private let monitors: [RuleMonitor]
  private let passes: [GroupReach.Pass]
  private let runner: CallRunner
  private let findings: Findings
  private let budget: WorkBudget
  private(set) var finished: [(scope: Scope, work: Int)] = []
  private var unfinished: [Scope] = []

  init(
    _ monitors: [RuleMonitor], _ passes: [GroupReach.Pass], _ runner: CallRunner,
    _ findings: Findings, _ budget: WorkBudget
  ) {
    (self.monitors, self.passes) = (monitors, passes)
    (self.runner, self.findings, self.budget) = (runner, findings, budget)
  }

  /// Searches the schedules of two calls with the values of a pass.
  mutating func searchPairs(in pass: GroupReach.Pass) {
    let isFinished: Bool = finish(Self.pairs, in: pass, as: pass.isRequired ? .leastScope : .hunt)
    guard !isFinished, pass.isRequired, !findings.isOver, !findings.endsEarly else { return }
    addGap("the search ran out of work before it had tried each schedule of two calls")
  }

  /// A scope that is likely to finish gets its full budget, and any other gets only an attempt. After a conflict, the search cannot
  /// pass, so each scope gets only an attempt.
  mutating func searchLargerScopes() {
    for scope in Self.largerScopes where !unfinished.contains(where: scope.includes) {
      guard let pass = pass(forOpen: scope) else { continue }
      let part: WorkBudget.Part = scope == Self.defaultScope ? .defaultScope : .likelyScope
      let isLikely: Bool =
        !findings.isShort && !findings.hasViolation
        && expectedWork(of: scope) < Double(budget.work(of: part))
      if !finish(scope, in: pass, as: isLikely ? part : .attempt) { unfinished.append(scope) }
    }
  }

  mutating func search(demanded scope: Scope) {
    guard findings.hasRuleWithoutConflict, let pass = pass(forOpen: scope),
      !finish(scope, in: pass, as: .demandedScope)
    else { return }
    addGap(
      "the search ran out of work before it had finished the scope in search:. Demand fewer calls or values"
    )
  }

  private func addGap(_ reason: String) {
    findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
  }

  /// Returns the pass with a scope's values, or nil if the scope is finished.
  private func pass(forOpen scope: Scope) -> GroupReach.Pass? {
    guard !finished.contains(where: { $0.scope.includes(scope) }) else { return nil }
    return passes.first { $0.widths.contains(scope.values) }
  }

  /// Returns whether the work of a part was enough for each promised layout.
  private mutating func finish(_ scope: Scope, in pass: GroupReach.Pass, as part: WorkBudget.Part)
    -> Bool
  {
    let start: Int = runner.work
    let searches: [ScheduleSearch] = monitors.enumerated().map { index, monitor in
      // The first layout has the serial runs of all.
      let bounds: ScheduleSearch.Bounds = ScheduleSearch.Bounds(
        calls: scope.calls, overlap: scope.overlap,
        skipsSerialRuns: index > 0 || pass.widths.isEmpty)
      return ScheduleSearch([pass.origin(pass.walk.starts[0], bounds, for: monitor)], monitor)
    }
    let needed: [ScheduleSearch] = searches.filter(\.isPromised)
    ScheduleSearch.takeTurns(needed, until: budget.end(of: part))
    ScheduleSearch.takeTurns(
      searches.filter { !$0.isPromised }, until: budget.end(of: scope.calls == 2 ? part : .attempt))
    guard needed.allSatisfy({ $0.progress == .finished }) else { return false }
    finished += pass.widths.map {
      (Scope(calls: scope.calls, overlap: scope.overlap, values: $0), runner.work - start)
    }
    return true
  }

  /// Extrapolates the work of the smaller scopes. Each call multiplies it by about as much as the one before.
  private func expectedWork(of scope: Scope) -> Double {
    func work(calls: Int) -> Double? {
      finished.filter { $0.scope.calls == calls && $0.scope.values == scope.values }
        .map { Double($0.work) }.min()
    }
    guard let last = work(calls: scope.calls - 1) else { return .infinity }
    let growth: Double = work(calls: scope.calls - 2).map { last / $0 } ?? Self.usualGrowth
    return last * min(growth, Self.usualGrowth)
  }
}
