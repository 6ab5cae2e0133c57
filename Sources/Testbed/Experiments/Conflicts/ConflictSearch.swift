// Finds the transactions of a SQL workload that break a rule together, and so must be coordinated.
// The workload searches its schedules in memory, and the simulator replays each
// counterexample. The search is bounded, so it can miss a conflict. Each one that it reports is a run.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation
import Support
import Workloads

/// The SQL transactions of one design that break a rule together.
///
///     let search = try await shop.searchConflicts()
///     for conflict in search.conflicts { print(conflict.transactions, conflict.scenario.yaml) }
public struct ConflictSearch: Sendable {
  /// Transactions that break a rule.
  public struct Conflict: Sendable {
    /// The name of the invariant or constraint.
    public let check: String
    /// The names of the transactions.
    public let transactions: [String]
    /// A script of a few calls whose run breaks the rule.
    ///
    /// Its transactions are plain SQL, also where the search had Swift functions.
    public internal(set) var scenario: Scenario
    /// The calls of that script, in their order.
    public internal(set) var calls: [Call] = []
    /// Their statements, in the order in which they ran. Empty if the design runs each call whole.
    package internal(set) var statements: [Statement] = []
    /// The number of calls that do not see each other.
    let sideCount: Int
    /// Such as "if claim reads from a standby that lacks an earlier commit". Nil if the calls only overlap.
    let cause: String?
    /// False if the rule breaks although no two transactions overlap.
    package var isConcurrent: Bool { sideCount > 1 }
    /// Whether its script has a partition.
    package let needsFault: Bool
    /// Whether it needs another call, a fault or a reader between the transactions of a request.
    package let splitsRequest: Bool
    /// Whether it needs a query that a lagging server answers.
    package let needsStaleRead: Bool
    /// The transactions whose commits that server lacks.
    let missedTransactions: [String]
    /// Whether its calls miss each other through a failover, or because their regions commit by themselves. No SQL prevents that.
    package let needsOtherDesign: Bool
    /// The calls of its script, and the positions of those that race.
    package let turns: [ClientTurn]
    package let racingTurns: Range<Int>
    /// What the check found.
    public let message: String
    /// The `duration`, `faults` and `script` that show it, and any `homes` or `strategy` that they need.
    package let script: Setting
    /// The overrides with which `run` shows it.
    package let overrides: [String]
  }

  /// What a search is for.
  package enum Purpose {
    /// All conflicts of the rules.
    case rules
    /// The same, and those of the isolation models that `expect:` names.
    case expectations
    case firstConflict
    /// One conflict for each of some rules.
    case conflicts(of: [String])
    /// One conflict for each invariant, under the scenario's own faults, within a bound on the work. Finding none is no evidence.
    case glance(mostWork: Int)
  }

  /// Why a scenario cannot be searched.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  package let scenario: Scenario
  package let transactions: [String]
  /// The invariants that were searched, and the constraints that the schema has.
  package let checks: [String]
  /// Every set of concurrent transactions that breaks a rule, also if a part of it does so alone.
  package internal(set) var pairs: [Conflict]
  /// The errors that only concurrency causes, such as deadlocks. They are among `pairs` instead if `expect:` has `no-errors`.
  package let errors: [Conflict]
  package let coverage: SearchCoverage
  /// The number of simulated runs.
  package let runs: Int
  /// A simple call in memory counts 10.
  package let work: Int
  package let complaints: [String]
  package let isInterrupted: Bool
  /// The entries of `expect:` that it was asked for and cannot test, such as limits on metrics.
  package let untested: [String]

  /// The smallest sets of transactions that break each rule.
  public var conflicts: [Conflict] { pairs.filter { isSmallest($0.transactions, for: $0.check) } }

  /// The invariants that the initial data does not meet. They are not searched.
  package var goals: [String] { coverage.goals }

  /// Whether it has no other invariants.
  package var hasOnlyGoals: Bool {
    !goals.isEmpty && scenario.invariants.allSatisfy { goals.contains($0.name) }
  }

  /// The number of states in memory, and of simulated runs.
  package var trials: Int { coverage.states + runs }

  /// The transactions that never changed a row.
  package var idle: [String] { coverage.gaps.filter { $0.kind == .idle }.compactMap(\.transaction) }

  /// The checks that have no conflict, and no evidence either.
  package var undecided: [String] { checks.filter { verdict(on: $0) == .unknown } }

  /// The gaps that leave something open. One whose rules all have a conflict does not.
  package var gaps: [SearchCoverage.Gap] {
    coverage.gaps.filter { gap in
      gap.kind == .idle || gap.rules.contains { verdict(on: $0) == .unknown }
    }
  }

  /// Violated if there is a conflict, and unknown if a rule or a transaction could not be tested. The search is bounded, so
  /// `holds` is no proof.
  public var verdict: Validity {
    guard pairs.isEmpty else { return .violated }
    return undecided.isEmpty && idle.isEmpty && !hasOnlyGoals ? .holds : .unknown
  }

  /// Returns unknown for a rule that was not searched.
  public func verdict(on check: String) -> Validity {
    if pairs.contains(where: { $0.check == check }) { return .violated }
    let isOpen: Bool = coverage.gaps.contains { $0.rules.contains(check) }
    return checks.contains(check) && !isOpen && complaints.isEmpty && !isInterrupted
      ? .holds : .unknown
  }

  /// Returns the result for one rule, or nil if the rule was not searched.
  func result(for rule: String) -> RuleSearch? {
    guard checks.contains(rule) else { return nil }
    let gap: SearchCoverage.Gap? = gaps.first { $0.rules.contains(rule) }
    return RuleSearch(verdict: verdict(on: rule), gap: gap?.reason, trials: trials)
  }

  /// The transactions that are in no conflict, although they changed rows, and those that only read.
  package var free: [String] {
    let readers = scenario.tableWorkload?.drawnTransactions.filter(\.isReadOnly).map(\.name) ?? []
    let untested: [String] = gaps.compactMap(\.transaction)
    return (transactions + readers).distinct.filter { name in
      !untested.contains(name)
        && !pairs.contains { ($0.transactions + $0.missedTransactions).contains(name) }
    }
  }

  /// Runs the search.
  ///
  /// - Parameters:
  ///   - failures: The only failures that it may inject; nil for any.
  ///   - memory: Has the work of earlier searches, and gets that of this one. A search by itself needs only a small one.
  ///   - onWork: Is told now and then how much work the search has done.
  package init(
    _ scenario: Scenario, for purpose: Purpose = .rules, under failures: [TrialFailure]? = nil,
    sharing memory: ConflictMemory = ConflictMemory(mostAnswers: 10_000),
    onWork: @escaping (Int) -> Void = { _ in }, isInterrupted: @escaping () -> Bool = { false }
  ) throws(Refusal) {
    try self.init(
      once: scenario, for: purpose, under: failures, sharing: memory, onWork: onWork,
      isInterrupted: isInterrupted)
    while !coverage.findings.isEmpty {
      let wider: Scenario
      do { wider = try self.scenario.widened(by: coverage.findings) } catch {
        throw Refusal(description: error.reasonOfFailure)
      }
      self = try ConflictSearch(
        once: wider, for: purpose, under: failures, sharing: memory, onWork: onWork,
        isInterrupted: isInterrupted)
    }
  }

  private init(
    once scenario: Scenario, for purpose: Purpose, under failures: [TrialFailure]?,
    sharing memory: ConflictMemory, onWork: @escaping (Int) -> Void,
    isInterrupted: @escaping () -> Bool
  ) throws(Refusal) {
    self.scenario = scenario
    var (expected, wanted, mostWork): ([String], [String]?, Int) = ([], nil, .max)
    var failures: [TrialFailure]? = failures
    switch purpose {
    case .rules: break
    case .expectations: expected = scenario.source["expect"]?.entries.map(\.name) ?? []
    case .firstConflict: wanted = []
    case .conflicts(let rules): wanted = rules
    case .glance(let work):
      (wanted, mostWork) = (scenario.invariants.map(\.name), work)
      failures = failures ?? TrialFailure.all(of: scenario)
    }
    let models: [String] = expected.filter(SearchCoverage.isolationModels.contains)
    let noErrors: String = Guarantee.noErrors.rawValue
    let forbidsErrors: Bool = scenario.expectations.contains {
      if case .guarantee(.noErrors, .holds) = $0.subject { true } else { false }
    }
    let reportsErrors: Bool =
      switch purpose {
      case .expectations, .firstConflict: true
      case .rules, .conflicts, .glance: false
      }
    var (base, overrides): (Scenario, [String]) = try Self.base(
      of: scenario, expecting: models + (forbidsErrors ? [noErrors] : []),
      hasOperator: failures?.isEmpty == false)
    guard let workload = base.tableWorkload?.withoutUnreadRows(base.invariants),
      !workload.changesSchema,
      scenario.tableWorkload?.changesSchema == false
    else {
      throw Refusal(description: "explore cannot search a script with DDL. Use audit --migration")
    }
    base.workload.workload = workload
    let script: ScriptTrials? = ScriptTrials(base)
    guard script?.names.count ?? 0 <= ScriptTrials.longest else {
      throw Refusal(
        description:
          "explore searches scripts of up to \(ScriptTrials.longest) transactions. Use workload.transactions"
      )
    }
    let readsMatter: Bool =
      !models.isEmpty || forbidsErrors || base.invariants.contains { $0.subject == .responses }
    let drawn: [String] = workload.drawnTransactions.filter { readsMatter || !$0.isReadOnly }.map(
      \.name)
    transactions =
      script?.names
      ?? (drawn + base.writingTransactionsInUse).distinct.filter {
        $0 != type(of: workload).scriptName
      }
    let all: [String] =
      scenario.invariants.map(\.name)
      + Guarantee.ofSchema.filter { Self.applies($0, to: base) }.map(\.rawValue) + models
      + (forbidsErrors ? [noErrors] : [])
    untested = expected.filter { !all.contains($0) }
    let judge: TrialReplays = TrialReplays(
      scenario, base: base, overrides: overrides, checks: all,
      under: failures, endingAt: wanted, mostWork: mostWork, reportsErrors: reportsErrors
    ) {
      onWork($0)
      return isInterrupted()
    }
    script?.search(for: all, judge: judge)
    var coverage: SearchCoverage =
      script == nil
      ? workload.searchStates(of: base, for: all, judge: judge, sharing: memory) : SearchCoverage()
    coverage.goals = all.filter { coverage.goals.contains($0) || judge.goals.contains($0) }
    checks = all.filter { [goals = coverage.goals] in !goals.contains($0) }
    // Calls that only read see the initial rows, in any order. They break no constraint and no isolation model.
    let onlyReads: Bool =
      script == nil && base.writingTransactionsInUse.isEmpty
      && workload.drawnTransactions.allSatisfy(\.isReadOnly)
    let unchecked: [String] = checks.filter { check in
      !judge.checked.contains(check)
        && (!onlyReads || scenario.invariants.contains { $0.name == check })
    }
    for check in unchecked {
      let reason: String = judge.obstacles[check] ?? "no simulated run could check it"
      coverage.add(SearchCoverage.Gap(.other, rules: [check], reason))
    }
    let isOnlyReported = { (conflict: Conflict) in conflict.check == noErrors && !forbidsErrors }
    errors = judge.conflicts.filter(isOnlyReported)
    pairs = judge.conflicts.filter { [goals = coverage.goals] in
      !goals.contains($0.check) && !isOnlyReported($0)
    }
    (self.coverage, runs, complaints) = (coverage, judge.runs, judge.complaints)
    (self.isInterrupted, work) = (isInterrupted(), judge.allWork)
  }

  private static func base(of scenario: Scenario, expecting models: [String], hasOperator: Bool)
    throws(Refusal)
    -> (Scenario, overrides: [String])
  {
    let source = scenario.source
    var overrides: [String] = scenario.overrides(for: .conflictSearch)
    if !models.isEmpty {
      overrides.removeAll { $0 == "expect=null" }
      overrides.append("expect={\(models.map { "\($0): holds" }.joined(separator: ", "))}")
    }
    if hasOperator, let action = scenario.operatorOfCells?.action,
      let time = TrialSetups.operatorTime(in: scenario)
    {
      overrides.removeAll { $0 == "operator=null" }
      overrides.append("operator={takes: \(time.quick), promotion: 0s, action: \(action.rawValue)}")
    }
    let clients = scenario.workload.load.clientsPerRegion
    // Clients of one region can miss each other at an isolation level, within a request, and under a quorum.
    let needsNeighbours: Bool =
      scenario.tableWorkload?.isolationLevels.isEmpty == false
      || scenario.tableWorkload?.splitRequests.isEmpty == false
      || scenario.strategy.capabilities.sql?.rowMerging?.commitsLocally == false
    if scenario.script == nil, source["places"] == nil,
      needsNeighbours && clients < 3 || clients > 16
        || source["workload"]?["clients-per-region"] == nil
    {
      overrides.append("workload.clients-per-region=\(needsNeighbours ? 3 : 2)")
    }
    var reason: String = "it has no clients"
    // A cost model can depend on a section that the search drops.
    for overrides in [overrides, overrides + ["cost=null"]] {
      do {
        let base: Scenario = try scenario.changed(by: overrides)
        if !base.clientRegions.isEmpty { return (base, overrides) }
      } catch { reason = error.reasonOfFailure }
    }
    throw Refusal(
      description: "explore cannot run this scenario without its load and faults: \(reason)")
  }

  private static func applies(_ guarantee: Guarantee, to scenario: Scenario) -> Bool {
    let tables = scenario.tableWorkload?.tableVersions.first ?? []
    return switch guarantee {
    case .uniqueConstraints: tables.contains { !$0.uniques.isEmpty || !$0.exclusions.isEmpty }
    case .foreignKeys: tables.contains { !$0.foreignKeys.isEmpty }
    case .checkConstraints: tables.contains { !$0.checks.isEmpty }
    case .noStoppedLinks: scenario.strategy.capabilities.traits.hasLinks
    default: scenario.topology.count > 1
    }
  }

  private func isSmallest(_ names: [String], for check: String) -> Bool {
    !pairs.contains { $0.check == check && Set($0.transactions).isStrictSubset(of: names) }
  }
}

extension ConflictSearch.Conflict {
  package var replayed: ReplayedConflict {
    ReplayedConflict(rule: check, condition: condition, message: message, script: script)
  }

  /// Whether it is a conflict of two transactions. A stale read is one of its reader and each transaction that it misses.
  package func isBetween(_ first: String, _ second: String) -> Bool {
    guard !missedTransactions.isEmpty else { return Set(transactions) == [first, second] }
    return missedTransactions.contains { Set(transactions + [$0]) == [first, second] }
  }

  /// Such as "if bid and close run at the same time".
  package var condition: String {
    if let cause { return cause }
    let names: String = [transactions.dropLast().joined(separator: ", "), transactions.last ?? ""]
      .filter { !$0.isEmpty }.joined(separator: " and ")
    if splitsRequest {
      let split: [String] =
        scenario.tableWorkload?.splitRequests.filter(transactions.contains) ?? []
      // The request that the script interrupts first has the other calls within it.
      let interrupted: [String] = turns.compactMap(\.call).filter { !$0.transactionTimes.isEmpty }
        .map(\.name)
      let requests: [String] = interrupted.filter(split.contains) + split
      let subject: String =
        !isConcurrent
        ? (needsFault ? "a fault comes" : "a client reads")
        : transactions.count == 1
          ? "another call runs" : "\(transactions.first { $0 != requests.first } ?? "") runs"
      let parts: String =
        scenario.tableWorkload?.isAutocommitted == true ? "statements" : "transactions"
      return "if \(subject) between the \(parts) of \(requests.first ?? names)"
    }
    guard isConcurrent else {
      return needsFault
        ? "if a failover follows \(names)" : "after \(names), even if no two transactions overlap"
    }
    guard transactions.count == 1 else { return "if \(names) run at the same time" }
    return sideCount == 2
      ? "if \(names) runs twice at the same time"
      : "if \(sideCount) calls of \(names) run at the same time"
  }
}

extension TableWorkload {
  /// Whether the design commits each statement by itself.
  var isAutocommitted: Bool { isolationLevels.isEmpty && !runsCallsWhole }
}
