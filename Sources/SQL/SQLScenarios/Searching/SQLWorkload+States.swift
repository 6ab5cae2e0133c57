// The search for conflicts on a SQL workload. It is a model checker: it chooses the order of statements, commits, deliveries, waits
// and failures, and checks the rules after each step. Two calls buy the last seat, under a design that merges rows:
//
//                          start A at site 0
//                         /                 \
//        start B at site 1,                 start B at site 1,
//        which has A's commit               which lacks it
//               |                                 |
//        B is refused                       B commits, and the merge has two bookings
//                                                 |
//                                           shrink the schedule, and replay it in the simulator
//
// Reaching/     Chooses the calls. `ParameterProbe` learns what each parameter does, and `Focus` gives each key a few values.
//               `GuardDrive` and `SharedRows` add states and pairs of calls that lie beyond those values.
// Scheduling/   `Scheduler` takes one step, within the views that the strategy declares. `ScheduleSearch` tries every schedule of a
//               scope, and `RandomWalks` tries longer ones. `RuleMonitor` checks the rules.
// Replaying/    `ScheduleTrial` describes a counterexample for the simulator. It counts only if a run shows it, and otherwise its
//               rule is unknown.
//
// A pass claims only the scopes that `ScopeSearch` has finished. `Hunts` tries schedules beyond them.

import Histories
import Relational
import ScenarioFile
import Simulation

extension SQLWorkload {
  package func searchStates(
    of scenario: Scenario, for names: [String], judge: any TrialJudge,
    sharing memory: ConflictMemory
  ) -> SearchCoverage {
    var coverage: SearchCoverage = SearchCoverage()
    guard let database else { return coverage }
    var rules: [SearchedRule] = scenario.invariants.map { SearchedRule($0, of: self, database) }
    for constraint in [SQLChecks.Constraint.unique, .foreignKey, .check] {
      rules += SearchedRule.all(of: constraint, in: database.tables)
    }
    let runner: CallRunner
    do { runner = try CallRunner(self, database, scenario, rules, sharing: memory) } catch {
      coverage.add(SearchCoverage.Gap(.other, rules: names, "the rows cannot be loaded: \(error)"))
      return coverage
    }
    let checker: RuleChecker = RuleChecker(runner)
    coverage.goals = rules.filter { checker.isBroken($0, in: runner.initialState) }.map(\.name)
    rules.removeAll { coverage.goals.contains($0.name) }

    let layouts: DesignLayouts = DesignLayouts(of: scenario, self, judge: judge)
    let models: [String] = names.filter(SearchCoverage.isolationModels.contains)
    let used: [String] = drawnTransactions.map(\.name) + scenario.writingTransactionsInUse
    let forbidsErrors: Bool = names.contains(Guarantee.noErrors.rawValue)
    let readsMatter: Bool = !models.isEmpty || forbidsErrors
    let searched: [SearchedTransaction] = searchedTransactions(in: database).filter { own in
      used.contains(own.name)
        && (!own.isReadOnly || readsMatter || rules.contains { $0.depends(on: own) })
    }
    for own in searched where searched.contains(where: { !$0.writes.isDisjoint(with: own.scans) }) {
      let reason: String =
        "\(own.name) searches a table other than by its key, so the checkers cannot see the rows that it missed. State the rule as an invariant"
      if !models.isEmpty { coverage.add(SearchCoverage.Gap(.other, rules: models, reason)) }
    }
    let groups: [[SearchedTransaction]] = searched.groups(sharing: rules)
    for group in groups where !judge.isOver(after: runner.work) {
      let own: [SearchedRule] = rules.filter { group.contains(where: $0.depends) }
      let joined: [SearchedRule] = own.map(\.name).distinct.map { name in
        SearchedRule.joining(own.filter { $0.name == name })
      }
      let errors: SearchedRule = SearchedRule(againstErrorsIn: group)
      let findings: Findings = Findings(
        joined + (forbidsErrors ? [errors] : []),
        errorProbe: judge.reportsErrors && !forbidsErrors ? errors : nil,
        runner, checker, judge: judge)
      GroupSearch(
        group, layouts, runner, checker, findings,
        mostWork: judge.mostWork / searched.count * group.count
      )
      .run(testing: models, demanding: scenario.demandedScope, adding: &coverage)
      for own in group {
        guard
          let name = transactions[own.index].request?.rememberedName(
            foundUnset: runner.region.log.unsetVariables)
        else { continue }
        let reason: String =
          "\(own.name) retains :\(name) between its calls, and the search tries only the first value. Draw it in each call"
        coverage.add(SearchCoverage.Gap(.other, rules: joined.map(\.name), reason))
      }
      for rule in joined {
        guard let obstacle = rule.obstacle else { continue }
        coverage.add(SearchCoverage.Gap(.other, rules: [rule.name], "in some state, \(obstacle)"))
      }
    }
    for name in scenario.strategy.capabilities.sqlOptions?.expiringTables ?? [] {
      let exposed: [SearchedRule] = rules.filter {
        $0.responses != nil || $0.tables.contains(database.tables.table(named: name) ?? -1)
      }
      let reason: String =
        "the cells of \(name) expire, and the search does not wait for that. Run a script that outlasts ttl"
      if !exposed.isEmpty {
        coverage.add(SearchCoverage.Gap(.other, rules: exposed.map(\.name).distinct, reason))
      }
    }
    for text in runner.region.unlogged.distinct {
      coverage.add(
        SearchCoverage.Gap(
          .other, rules: rules.map(\.name).distinct,
          "the search cannot see the conditions of \(text)"))
    }
    coverage.findings = runner.region.findings
    if let limit = runner.limit { coverage.add(SearchCoverage.Gap(.other, rules: names, limit)) }
    return coverage
  }

  func searchedTransactions(in database: UserDatabase) -> [SearchedTransaction] {
    let flow: TableFlow = TableFlow(transactions, database, queries: [])
    return transactions.indices.filter {
      transactions[$0].name != Self.scriptName && transactions[$0].part == nil
    }.map {
      SearchedTransaction($0, of: self, flow)
    }
  }

  /// The tables that a transaction or a rule can use. Nil if that is not known.
  func usedTables(_ invariants: [Invariant]) -> Set<Int>? {
    guard let database, initialResults.count == invariants.count, !hasFunctions else { return nil }
    let flow: TableFlow = TableFlow(transactions, database, queries: [])
    let named: Set<String> = Set(database.routines.joined().map { $0.text.lowercased() })
    return Set(
      transactions.indices.flatMap { flow.footprint(of: $0).uses }
        + initialResults.flatMap(\.result.allTables)
        + database.tables.indices.filter { named.contains(database.tables[$0].name.lowercased()) })
  }

  package func withoutUnreadRows(_ invariants: [Invariant]) -> SQLWorkload {
    guard let database, initialRowCount > 500, let used = usedTables(invariants) else {
      return self
    }
    // A row that stays needs its parents.
    let kept: Set<Int> = database.withAncestors(used)
    guard 2 * kept.reduce(0, { $0 + database.rows[$1].count }) < initialRowCount,
      let smaller = try? database.reductions.value(
        for: ["\(kept.sorted())"], computing: { try UserDatabase(database, rowsOf: kept) })
    else { return self }
    var workload: SQLWorkload = self
    workload.application.database = smaller
    return workload
  }
}
