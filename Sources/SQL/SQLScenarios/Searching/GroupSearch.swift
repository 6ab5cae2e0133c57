// The search for conflicts among one group of transactions. It decides what is searched first, and how much work each part gets.
// Small counterexamples come first. Only schedules from the initial data count towards a scope. docs/rules.md states what a pass
// covers, so change that page with any bound of a scope.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Searches one group.
final class GroupSearch {
  typealias Scope = SearchCoverage.Scope

  /// The work for each transaction of the group, about 0.3 s in an optimized build.
  private static let workPerTransaction: Int = 70_000
  /// The largest scope that a small application must finish, and its share of the work.
  private static let defaultScope: Scope = Scope(calls: 4, overlap: 2, values: 2)
  private static let defaultScopeShare: Double = 14
  /// The scopes after the least one, in the order of their size.
  private static let largerScopes: [Scope] = [
    Scope(calls: 3, overlap: 3, values: 1), Scope(calls: 3, overlap: 2, values: 2),
    Scope(calls: 4, overlap: 2, values: 1),
    Scope(calls: 3, overlap: 3, values: 2), Scope(calls: 5, overlap: 2, values: 1),
    defaultScope,
    Scope(calls: 5, overlap: 3, values: 1), Scope(calls: Scope.unbounded, overlap: 3, values: 1),
    Scope(calls: Scope.unbounded, overlap: 2, values: 2),
  ]
  /// The shares of the work for a scope that a verdict needs, for one that is likely to finish, for the states before the guards, and
  /// for any other part.
  private static let requiredShare: Double = 24
  private static let promisedShare: Double = 4
  private static let guardShare: Double = 2
  private static let usualShare: Double = 0.15
  /// The share for a scope that the scenario demands, which is a few minutes.
  private static let demandedShare: Double = 400
  /// The factor by which one more call multiplies the work of a scope, unless the smaller scopes have shown less.
  private static let usualGrowth: Double = 12

  private let group: [SearchedTransaction]
  private let layouts: DesignLayouts
  private let runner: CallRunner
  private let checker: RuleChecker
  private let findings: Findings
  private let budget: WorkBudget
  private let reach: GroupReach
  private var probes: PairProbes
  private var searches: [ScheduleSearch] = []
  private var finished: [(scope: Scope, work: Int)] = []
  private var unfinished: [Scope] = []

  /// - Parameter mostWork: A bound on its usual work.
  init(
    _ group: [SearchedTransaction], _ layouts: DesignLayouts, _ runner: CallRunner,
    _ checker: RuleChecker, _ findings: Findings,
    mostWork: Int
  ) {
    (self.group, self.layouts, self.runner, self.checker, self.findings) = (
      group, layouts, runner, checker, findings
    )
    let usual: Int =
      Self.workPerTransaction * max(2, group.count) / (findings.rules.isEmpty ? 10 : 1)
    budget = WorkBudget(total: min(mostWork, usual), runner: runner, findings: findings)
    let clients: [Int] = (layouts.distantClients + layouts.clientsOfServer).distinct
    reach = GroupReach(group, clients: clients, runner, findings, budget)
    probes = PairProbes(layouts, runner, findings)
  }

  private var isShort: Bool { findings.judge.mostWork < .max }

  /// - Parameters:
  ///   - models: The isolation models to test besides the rules.
  ///   - demanded: A scope without which no rule holds.
  func run(
    testing models: [String], demanding demanded: Scope?, adding coverage: inout SearchCoverage
  ) {
    let rules: [SearchedRule] = findings.rules
    reach.prepare()
    ClockProbe(runner).probeRequests(
      of: group, by: layouts.clientsOfServer, until: budget.limit(2 * Self.usualShare))
    searches = layouts.layouts(for: group, rules, runner).map {
      ScheduleSearch(
        Scheduler(group, $0, runner, checker, mayPartition: findings.judge.mayInjectAnyFailure),
        findings)
    }
    for pair in reach.takeGuardPairs() { search(pair, share: Self.usualShare / 8) }
    searchPairs(in: reach.passes)
    if !findings.rules.isEmpty, !findings.endsEarly {
      reach.forEachReordering { search($0, share: Self.usualShare) }
      searchPairs(in: reach.addAnchoredPasses())
      searchSharedRows()
      for scope in Self.largerScopes { search(scope) }
      searchBeyondScopes()
      if let demanded, !isShort { search(demanded: demanded) }
    }
    if findings.endsEarly {
      let reason: String = "the search ended early, because it had found a conflict"
      findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
    }
    searchCycles(for: models, &coverage)
    reach.conditions.report(to: &coverage, exposed: self.rules(exposedBy:))
    report(rules, models, to: &coverage)
  }

  private func report(
    _ rules: [SearchedRule], _ models: [String], to coverage: inout SearchCoverage
  ) {
    for transaction in group {
      let reason: String =
        "\(transaction.name) never changed a row. Check the parameters and the data"
      if !transaction.isReadOnly, !runner.active.contains(transaction.index) {
        coverage.add(
          SearchCoverage.Gap(
            .idle, transaction: transaction.name, rules: rules.map(\.name) + models, reason))
      }
      coverage.keys[transaction.name] = keyParameters(of: transaction)
    }
    for gap in findings.gaps { coverage.add(gap) }
    if !rules.isEmpty { coverage.limit(to: finished.map(\.scope)) }
    coverage.waits = (coverage.waits + group.flatMap(\.waits)).distinct.sorted()
    coverage.states += searches.reduce(0) { $0 + $1.scheduler.stepCount }
    coverage.merges += searches.reduce(0) { $0 + $1.scheduler.mergeCount }
  }

  /// Returns the parameters that could select a home, the likeliest first. An amount selects none.
  private func keyParameters(of transaction: SearchedTransaction) -> [String] {
    let entry: SQLTransaction = runner.workload.transactions[transaction.index]
    func names(of uses: SearchedParameter.Use...) -> [String] {
      uses.flatMap { use in
        zip(entry.parameters, transaction.domains).filter { $1.use == use && $1.domain.count > 1 }
          .map(\.0)
      }
    }
    guard entry.request?.isPgbench == true else { return names(of: .key, .stored) }
    // A script computes its keys from its draws.
    return entry.sentVariables.filter { !names(of: .amount, .stored).contains($0) }
  }

  // MARK: Scopes

  /// Searches the schedules of two calls from each state of some passes.
  private func searchPairs(in passes: [GroupReach.Pass]) {
    for pass in passes {
      let share: Double = pass.isRequired ? Self.requiredShare : pass.share
      let isFinished: Bool = finish(Scope(calls: 2, overlap: 2, values: 2), in: pass, share: share)
      if !isFinished, pass.isRequired, !findings.isOver, !findings.endsEarly {
        let reason: String =
          "the search ran out of work before it had tried each schedule of two calls"
        findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
      }
      let beforeGuards: [StateWalk.Start] = pass.walk.starts.dropFirst().filter { $0.depth == 0 }
      for start in beforeGuards {
        let own: Double = pass.isRequired ? Self.guardShare : pass.share
        _ = explore(
          calls: 2, overlap: 2, from: [start], in: pass, share: own / Double(beforeGuards.count))
      }
    }
    for pass in passes {
      if !findings.rules.isEmpty {
        _ = explore(
          calls: 2, overlap: 2, from: pass.walk.starts.filter { $0.depth > 0 }, in: pass,
          share: pass.share * 2 * Self.usualShare)
      }
      probes.probePairs(of: pass.walk, until: budget.limit(pass.share * Self.usualShare))
    }
  }

  /// Gives a scope the work to finish if that is likely to be enough, and otherwise a little. Once a rule has a conflict, no scope is
  /// a promise.
  private func search(_ scope: Scope) {
    guard let pass = reach.passes.first(where: { $0.widths.contains(scope.values) }),
      !finished.contains(where: { $0.scope.includes(scope) })
    else { return }
    let isUnbounded: Bool = scope.calls == Scope.unbounded
    let canFinish: Bool = !unfinished.contains(where: scope.includes)
    guard canFinish || !isUnbounded else { return }
    let share: Double = scope == Self.defaultScope ? Self.defaultScopeShare : Self.promisedShare
    let isPromising: Bool =
      canFinish && !isUnbounded && !isShort && !findings.hasViolation
      && expectedWork(of: scope) < Double(budget.total) * share
    if !finish(scope, in: pass, share: isPromising ? share : Self.usualShare) {
      unfinished.append(scope)
    }
  }

  private func search(demanded scope: Scope) {
    guard let pass = reach.passes.first(where: { $0.widths.contains(scope.values) }),
      findings.hasRuleWithoutConflict, !finished.contains(where: { $0.scope.includes(scope) }),
      !finish(scope, in: pass, share: Self.demandedShare)
    else { return }
    let reason: String =
      "the search ran out of work before it had finished the scope in search:. Demand fewer calls or values"
    findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
  }

  /// Searches a scope from the first state of a pass. Returns whether its share of the work was enough.
  private func finish(_ scope: Scope, in pass: GroupReach.Pass, share: Double) -> Bool {
    let start: Int = runner.work
    guard
      explore(
        calls: scope.calls, overlap: scope.overlap, from: [pass.walk.starts[0]], in: pass,
        share: share)
    else { return false }
    finished += pass.widths.map {
      (Scope(calls: scope.calls, overlap: scope.overlap, values: $0), runner.work - start)
    }
    return true
  }

  /// Extrapolates the work of the smaller scopes. Each call multiplies it by about as much as the one before.
  private func expectedWork(of scope: Scope) -> Double {
    func work(calls: Int) -> Double? {
      finished.filter { $0.scope.calls == calls && $0.scope.values == scope.values }.map {
        Double($0.work)
      }.min()
    }
    guard let last = work(calls: scope.calls - 1) else { return .infinity }
    let growth: Double = work(calls: scope.calls - 2).map { last / $0 } ?? Self.usualGrowth
    return last * min(growth, Self.usualGrowth)
  }

  /// Searches more calls from the states that lie farther away, and then random schedules.
  private func searchBeyondScopes() {
    for (calls, overlap) in [(3, 3), (4, 2)] {
      for pass in reach.passes {
        let starts: [StateWalk.Start] = Array(
          pass.walk.starts.dropFirst(pass.widths.contains { $0 <= 2 } ? 1 : 0))
        _ = explore(
          calls: calls, overlap: overlap, from: starts, in: pass,
          share: pass.share * 2 * Self.usualShare)
      }
    }
    let walked: [ScheduleSearch] = searches.filter {
      $0.scheduler.layout.isPromised && $0.scheduler.layout.separation != .failover
    }
    for search in walked where !isShort {
      var walks: RandomWalks = RandomWalks(search)
      walks.run(
        until: budget.limit(
          (findings.hasViolation ? 2 * Self.usualShare : 1) / Double(walked.count)))
    }
  }

  /// Returns whether each promised layout has finished. A layout passes on the work that it does not need.
  private func explore(
    calls: Int, overlap: Int, from starts: [StateWalk.Start], in pass: GroupReach.Pass,
    share: Double
  ) -> Bool {
    let end: Int = budget.limit(share)
    var isFinished: Bool = true
    for (index, search) in searches.enumerated() {
      let layout: Layout = search.scheduler.layout
      let own: Int =
        runner.work + (end - runner.work)
        / (share >= Self.promisedShare ? 1 : searches.count - index)
      let limit: Int =
        layout.isPromised || calls == 2 ? own : min(own, budget.limit(Self.usualShare))
      let hasFinished: Bool = starts.allSatisfy { start in
        let isInitial: Bool = start.state === pass.walk.starts[0].state && !pass.widths.isEmpty
        let bounds: ScheduleSearch.Bounds = ScheduleSearch.Bounds(
          calls: calls, overlap: overlap, skipsSerialRuns: !isInitial || index > 0,
          subjects: start.subjects)
        return search.explore(
          from: start.state, within: bounds, pass.menu(renews: layout.merger != nil), until: limit)
      }
      isFinished = isFinished && (hasFinished || !layout.isPromised)
    }
    return isFinished
  }

  // MARK: Pairs of given calls

  private func searchSharedRows() {
    if let (first, second) = layouts.distantCallers, group.contains(where: \.drawsRows) {
      let drawn: DrawnRows = DrawnRows(
        in: reach.passes[0].walk, by: [first, second], layouts.merger, until: budget.limit(0.8))
      search(drawn.pairs, on: runner.initialState, share: 2 * Self.usualShare)
    }
    reach.forEachSharing { search($0, share: Self.usualShare * $1) }
  }

  private func search(_ shared: SharedRows, share: Double) {
    search(shared.pairs, on: shared.state, share: share)
  }

  private func search(_ pairs: [(Move, CallPlan)], on state: SearchState, share: Double) {
    let bounds: ScheduleSearch.Bounds = ScheduleSearch.Bounds(
      calls: 2, overlap: 2, skipsSerialRuns: true)
    for search in searches {
      let limit: Int = budget.limit(share)
      for (one, plan) in pairs where runner.work < limit && !findings.rules.isEmpty {
        let plans: [CallPlan] =
          one.call.caller.side == 1 ? [plan, one.call.plan] : [one.call.plan, plan]
        _ = search.explore(
          from: state, within: bounds,
          PairMenu(plans: plans, layout: search.scheduler.layout, runner: runner),
          until: budget.limit(1))
        if search === searches.last { probes.probe(one, beside: plan, on: state) }
      }
    }
  }

  private func searchCycles(for models: [String], _ coverage: inout SearchCoverage) {
    guard !models.isEmpty, let walk = reach.passes.first(where: { $0.widths.contains(2) })?.walk,
      !CycleSearch(walk, layouts, for: models, judge: findings.judge).search()
    else { return }
    let reason: String =
      "the search ran out of runs before it had tried each cycle of three calls. Search fewer transactions"
    coverage.add(SearchCoverage.Gap(.other, rules: models, reason))
  }

  /// Returns the rules that read what a transaction and a concurrent call could write.
  private func rules(exposedBy transaction: SearchedTransaction) -> [SearchedRule] {
    findings.rules.filter { rule in
      rule.depends(on: transaction)
        && group.contains { rule.depends(on: $0) && canMeet(transaction, $0, for: rule) }
    }
  }

  private func canMeet(
    _ one: SearchedTransaction, _ other: SearchedTransaction, for rule: SearchedRule
  ) -> Bool {
    guard !one.hasSeveralTransactions, !other.hasSeveralTransactions else { return true }
    guard let merger = layouts.merger else {
      return layouts.overlapsTransactions || rule.responses != nil
    }
    return !merger.isCoordinated(one.index) || !merger.isCoordinated(other.index)
  }
}
