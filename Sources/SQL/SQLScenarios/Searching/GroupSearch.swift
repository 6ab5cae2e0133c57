// The search for conflicts among one group of transactions. It decides what is searched first: small counterexamples, then the
// likely ones, and then all others. `ScopeSearch` finds what a pass claims, and `Hunts` tries schedules beyond that.

import Histories
import Relational
import ScenarioFile
import Simulation

/// Searches one group.
final class GroupSearch {
  private let group: [SearchedTransaction]
  private let layouts: DesignLayouts
  private let runner: CallRunner
  private let checker: RuleChecker
  private let findings: Findings
  private let budget: WorkBudget
  private let reach: GroupReach

  /// - Parameter mostWork: The work that a short search has for the group.
  init(
    _ group: [SearchedTransaction], _ layouts: DesignLayouts, _ runner: CallRunner,
    _ checker: RuleChecker, _ findings: Findings, mostWork: Int
  ) {
    (self.group, self.layouts, self.runner) = (group, layouts, runner)
    (self.checker, self.findings) = (checker, findings)
    budget = WorkBudget(for: group, mostWork: mostWork, runner, findings)
    let clients: [Int] = (layouts.distantClients + layouts.clientsOfServer).distinct
    reach = GroupReach(group, clients: clients, runner, findings, budget)
  }

  /// - Parameters:
  ///   - models: The isolation models to test besides the rules.
  ///   - demanded: A scope without which no rule holds.
  func run(
    testing models: [String], demanding demanded: SearchCoverage.Scope?,
    adding coverage: inout SearchCoverage
  ) {
    let rules: [SearchedRule] = findings.rules
    reach.prepare()
    ClockProbe(runner).probeRequests(
      of: group, by: layouts.clientsOfServer, until: budget.end(of: .hunt))
    let mayPartition: Bool = findings.judge.mayInjectAnyFailure
    let monitors: [RuleMonitor] = layouts.layouts(for: group, rules, runner).map {
      RuleMonitor(Scheduler(group, $0, runner, checker, mayPartition: mayPartition), findings)
    }
    var scopes: ScopeSearch = ScopeSearch(monitors, reach.passes, runner, findings, budget)
    let hunts: Hunts = Hunts(monitors, layouts, runner, findings, budget)
    searchPairs(&scopes, hunts)
    if !findings.rules.isEmpty, !findings.endsEarly {
      searchRareCalls(hunts)
      scopes.searchLargerScopes()
      hunts.searchMoreCalls(in: reach.passes)
      if !findings.isShort { hunts.walkAtRandom() }
      if let demanded, !findings.isShort { scopes.search(demanded: demanded) }
    }
    if findings.endsEarly {
      let reason: String = "the search ended early, because it had found a conflict"
      findings.add(SearchCoverage.Gap(.other, rules: [], reason), for: findings.rules)
    }
    searchCycles(for: models, &coverage)
    reach.conditions.report(to: &coverage, exposed: self.rules(exposedBy:))
    report(rules, models, to: &coverage)
    if !rules.isEmpty { coverage.limit(to: scopes.finished.map(\.scope)) }
    coverage.states += monitors.reduce(0) { $0 + $1.scheduler.stepCount }
    coverage.merges += monitors.reduce(0) { $0 + $1.scheduler.mergeCount }
  }

  /// Searches two calls at a time, with the values and from the states that the first serial calls have shown.
  private func searchPairs(_ scopes: inout ScopeSearch, _ hunts: Hunts) {
    // A short search may never get beyond the least scope.
    hunts.search(reach.takeGuardPairs(), as: findings.isShort ? .attempt : .hunt)
    let (scoped, others): ([GroupReach.Pass], [GroupReach.Pass]) = (
      reach.passes.filter(\.isOfScope), reach.passes.filter { !$0.isOfScope }
    )
    for pass in scoped { scopes.searchPairs(in: pass) }
    hunts.searchGuards(of: reach.passes)
    hunts.searchFirstStates(of: others)
    hunts.searchLaterStates(of: reach.passes)
  }

  /// Searches the pairs of calls that longer serial runs suggest.
  private func searchRareCalls(_ hunts: Hunts) {
    reach.forEachReordering { hunts.search([$0], as: .attempt) }
    let anchored: [GroupReach.Pass] = reach.addAnchoredPasses()
    hunts.searchFirstStates(of: anchored)
    hunts.searchGuards(of: anchored)
    hunts.searchLaterStates(of: anchored)
    if let (first, second) = layouts.distantCallers, group.contains(where: \.drawsRows) {
      let drawn: DrawnRows = DrawnRows(
        in: reach.passes[0].walk, by: [first, second], layouts.merger, until: budget.end(of: .hunt))
      hunts.search([SharedRows(drawn.pairs, on: runner.initialState)])
    }
    hunts.search(reach.sharedRows())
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
    coverage.waits = (coverage.waits + group.flatMap(\.waits)).distinct.sorted()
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
      return layouts.overlapsTransactions || rule.responses != nil || one.escapesSerialOrder
        || other.escapesSerialOrder
    }
    return !merger.isCoordinated(one.index) || !merger.isCoordinated(other.index)
  }
}
