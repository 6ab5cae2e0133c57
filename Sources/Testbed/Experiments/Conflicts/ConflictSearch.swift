// Finds the transactions of a SQL workload that break a rule together, and so must be coordinated. Two sides start from one valid state,
// run without seeing each other, and merge. That tests invariant confluence (Bailis et al., "Coordination Avoidance in Database
// Systems", VLDB 2014) by examples, so it can miss a conflict. Each one that it reports is a run.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation
import Support
import Workloads

/// The conflicts of one design.
package struct ConflictSearch: Sendable {
  /// Transactions that break a rule.
  package struct Conflict: Sendable {
    package let check: String
    package let transactions: [String]
    /// False if the rule breaks although no two transactions overlap.
    package let isConcurrent: Bool
    /// What the check found.
    package let message: String
    /// The `duration`, `faults` and `script` that show it.
    package let script: Setting
    /// The overrides with which `run` shows it.
    package let overrides: [String]
  }

  /// Why a scenario cannot be searched.
  package struct Refusal: Error, CustomStringConvertible {
    package let description: String
  }

  private static let mostShrinkRuns: Int = 30

  package let scenario: Scenario
  package let transactions: [String]
  /// The invariants, and the constraints that the schema has.
  package private(set) var checks: [String] = []
  /// Every pair that breaks a rule, also if one of the two breaks it alone.
  package private(set) var pairs: [Conflict] = []
  /// The invariants that the initial data does not meet. They are not searched.
  package private(set) var goals: [String] = []
  /// The checks that no trial could decide, and the transactions that never changed a row.
  package private(set) var undecided: [String] = []
  package private(set) var idle: [String] = []
  package private(set) var runs: Int = 0
  package private(set) var complaints: [String] = []
  package private(set) var isInterrupted: Bool = false

  /// The scenario without its load, faults and demands, and the overrides that make it.
  private let base: Scenario
  private let overrides: [String]
  private let isQuick: Bool
  private var outcomes: [ConflictTrial: ConflictTrial.Outcome] = [:]

  /// The smallest sets of transactions that break each rule.
  package var conflicts: [Conflict] { pairs.filter { isSmallest($0.transactions, for: $0.check) } }

  package var verdict: Validity {
    !pairs.isEmpty
      ? .violated
      : undecided.isEmpty && idle.isEmpty && complaints.isEmpty && !isInterrupted
        ? .holds : .unknown
  }

  /// The transactions that are in no conflict, although they changed rows, and those that only read.
  package var free: [String] {
    let readers = base.tableWorkload?.drawnTransactions.filter(\.isReadOnly).map(\.name) ?? []
    return (transactions + readers).distinct.filter { name in
      !idle.contains(name) && !pairs.contains { $0.transactions.contains(name) }
    }
  }

  /// Runs the search. With `isQuick`, it has fewer trials and shrinks nothing.
  package init(
    _ scenario: Scenario, threads: Int, isQuick: Bool = false, isInterrupted: () -> Bool = { false }
  ) throws(Refusal) {
    self.scenario = scenario
    self.isQuick = isQuick
    (base, overrides) = try Self.base(of: scenario)
    guard let workload = base.tableWorkload, !workload.changesSchema,
      scenario.tableWorkload?.changesSchema == false
    else {
      throw Refusal(description: "explore cannot search a script with DDL. Use audit --migration")
    }
    let longest =
      scenario.faults.flatMap(\.windows).map { $0.upperBound - $0.lowerBound }.max() ?? .zero
    var plan = TrialPlan(
      base, workload, failoverTime: min(max(longest, .seconds(10)), .seconds(120)))
    guard !plan.isOfScript || plan.names.count <= TrialPlan.longestScript else {
      throw Refusal(
        description:
          "explore searches scripts of up to \(TrialPlan.longestScript) transactions. Use workload.transactions"
      )
    }
    transactions = plan.names
    checks =
      scenario.invariants.map(\.name)
      + Guarantee.ofSchema.filter { Self.applies($0, to: base) }.map(\.rawValue)

    let serial = plan.serialTrials
    run(serial, threads: threads, isInterrupted: isInterrupted)
    for trial in serial { if let outcome = outcomes[trial] { plan.learn(from: trial, outcome) } }
    run(plan.concurrentTrials(isQuick: isQuick), threads: threads, isInterrupted: isInterrupted)

    let all = Array(outcomes.values)
    goals = checks.filter { check in all.contains { $0.goals.contains(check) } }
    checks.removeAll(where: goals.contains)
    undecided = checks.filter { check in
      !all.contains { $0.held.contains(check) || $0.broken[check] != nil }
    }
    let writers =
      plan.isOfScript ? [] : workload.drawnTransactions.filter { !$0.isReadOnly }.map(\.name)
    idle = writers.filter { name in !all.contains { $0.active.contains(name) } }
    outcomes = [:]
  }

  private static func base(of scenario: Scenario) throws(Refusal) -> (Scenario, overrides: [String])
  {
    let source = scenario.source
    // The instances of `cost` decide where traffic goes.
    let unused =
      ["faults", "procedure", "expect", "requirements", "failures", "runbook", "capacity"]
      + (scenario.traffic == nil ? ["cost"] : []) + (scenario.sideScript.isEmpty ? [] : ["script"])
    var overrides = unused.filter { source[$0] != nil }.map { "\($0)=null" }
    overrides += Load.pace.filter { source["workload"]?[$0] != nil }.map { "workload.\($0)=null" }
    let clients = scenario.workload.load.clientsPerRegion
    let needsNeighbour = clients == 1 && scenario.tableWorkload?.isolationLevels.isEmpty == false
    if scenario.script == nil, source["places"] == nil,
      needsNeighbour || clients > 16 || source["workload"]?["clients-per-region"] == nil
    {
      overrides.append("workload.clients-per-region=2")
    }
    for overrides in [overrides, overrides + ["cost=null"]] {
      guard var base = try? scenario.changed(by: overrides), !base.clientRegions.isEmpty else {
        continue
      }
      base.seed = scenario.seed
      return (base, overrides)
    }
    throw Refusal(description: "explore cannot run this scenario without its load and faults")
  }

  private static func applies(_ guarantee: Guarantee, to scenario: Scenario) -> Bool {
    let tables = scenario.tableWorkload?.tableVersions.first ?? []
    return switch guarantee {
    case .uniqueConstraints: tables.contains { !$0.uniques.isEmpty || !$0.exclusions.isEmpty }
    case .foreignKeys: tables.contains { !$0.foreignKeys.isEmpty }
    case .checkConstraints: tables.contains { !$0.checks.isEmpty }
    case .noStoppedLinks: scenario.strategy.strategy is any LinkedStrategy
    default: scenario.topology.count > 1
    }
  }

  private func isSmallest(_ names: [String], for check: String) -> Bool {
    !pairs.contains { $0.check == check && Set($0.transactions).isStrictSubset(of: names) }
  }

  // MARK: Trials

  /// A rule that breaks without concurrency would break in any trial, so later trials are not asked about it.
  private mutating func run(_ trials: [ConflictTrial], threads: Int, isInterrupted: () -> Bool) {
    Workers.run(
      trials.count, threads: threads, isInterrupted: isInterrupted,
      work: { [base] index, _ in trials[index].run(in: base) }, each: { note($1, of: trials[$0]) })
    for trial in trials where !isInterrupted() {
      for check in checks where outcomes[trial]?.broken[check] != nil {
        let known = pairs.filter { $0.check == check }
        guard
          !known.contains(where: {
            $0.transactions == trial.transactions || trial.isConcurrent && !$0.isConcurrent
          })
        else { continue }
        let small = shrunk(trial, breaking: check)
        if !known.contains(where: { $0.transactions == small.transactions }) {
          pairs.append(conflict(small, check))
        }
      }
    }
    self.isInterrupted = isInterrupted()
  }

  private mutating func note(_ outcome: ConflictTrial.Outcome, of trial: ConflictTrial) {
    outcomes[trial] = outcome
    runs += 1
    complaints = (complaints + outcome.complaints).distinct
  }

  private mutating func breaks(_ trial: ConflictTrial, _ check: String) -> Bool {
    guard !trial.steps.isEmpty else { return false }
    if outcomes[trial] == nil { note(trial.run(in: base), of: trial) }
    return outcomes[trial]?.broken[check] != nil
  }

  /// Leaves out calls for as long as the rule still breaks. Whether it needs both sides is always tried.
  private mutating func shrunk(_ trial: ConflictTrial, breaking check: String) -> ConflictTrial {
    var best = trial
    let sides: [ConflictTrial.Phase] = trial.isConcurrent ? [.left, .right] : []
    for side in sides {
      let smaller = ConflictTrial(steps: best.steps.filter { $0.phase != side })
      if breaks(smaller, check) { best = smaller }
    }
    guard !best.isConcurrent || !isQuick && isSmallest(best.transactions, for: check) else {
      return best
    }
    let limit = runs + Self.mostShrinkRuns
    while true {
      let isConcurrent = best.isConcurrent
      let candidates =
        [ConflictTrial.Phase.after, .before].map { phase in best.keeping { $0.phase != phase } }
        + best.steps.shorter(mostParts: 16).map {
          ConflictTrial(steps: $0, partition: best.partition)
        }
      let smaller = candidates.first {
        $0.steps.count < best.steps.count && $0.isConcurrent == isConcurrent && runs < limit
          && breaks($0, check)
      }
      guard let smaller else { return best }
      best = smaller
    }
  }

  private func conflict(_ trial: ConflictTrial, _ check: String) -> Conflict {
    let tree = trial.settings(in: base)
    let entries = ["duration", "faults", "script"].compactMap { name in
      tree[name].map { Setting.Entry(name: name, value: $0) }
    }
    let replaced = entries.map { "\($0.name)=null" }
    return Conflict(
      check: check, transactions: trial.transactions, isConcurrent: trial.isConcurrent,
      message: outcomes[trial]?.broken[check] ?? "", script: Setting(.map(entries)),
      overrides: overrides.filter { !replaced.contains($0) }
        + entries.map { "\($0.name)=\($0.value.flow)" })
  }
}

extension ConflictSearch.Conflict {
  /// Such as "if bid and close run at the same time".
  package var condition: String {
    guard isConcurrent else {
      return "after \(transactions.joined(separator: " and ")), even if no two transactions overlap"
    }
    return transactions.count == 1
      ? "if \(transactions[0]) runs twice at the same time"
      : "if \(transactions.joined(separator: " and ")) run at the same time"
  }
}
