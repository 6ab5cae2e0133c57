// Answers the questions that the search for a fix has about a changed design: whether the rules hold, and which
// transactions conflict. The answers come from one run of the design and from the search for conflicts.

import Analysis
import Checking
import ScenarioFile

extension ChangedDesigns {
  /// Whether the changed design breaks no rule in its run. A run is much cheaper than `verifiedFix(_:)`.
  func holdsInRun(_ changes: [DesignChange]) -> Bool {
    guard case .success(let design) = test(changes) else { return false }
    return design.run.reasonToReject(asFixOf: brokenRun) == nil
  }

  /// Returns the changes as a fix if they pass a run and then the search for conflicts.
  func verifiedFix(_ changes: [DesignChange]) -> Result<Remedy, Rejection> {
    test(changes).flatMap { design in
      let runFailure: String? = design.run.reasonToReject(asFixOf: brokenRun)
      if let reason = runFailure ?? design.searchUntilFirstConflict.reasonToReject {
        return .failure(Rejection(changes, because: reason))
      }
      let search = recordIfRefused(design.searchUntilFirstConflict, of: changes)
      // If the original violation came from a search for conflicts, a passing run cannot confirm the fix.
      let needsSearch: Bool = !brokenRun.conflicts.isEmpty
      if needsSearch, search == nil {
        return .failure(Rejection(changes, because: "no search can show that the conflict is gone"))
      }
      // `goals` are the invariants that the search skipped, because the initial data breaks them.
      let searchedAllRules: Bool = search?.goals.isEmpty == true
      let isConfirmedBySearch: Bool = searchedAllRules && search?.verdict == .holds
      var remedy: Remedy = Remedy(changes: changes, run: design.run)
      remedy.rules = Remedy.Rules(design: design.name, isConfirmedBySearch: isConfirmedBySearch)
      return .success(remedy)
    }
  }

  /// Returns a rejection of all changes if a rule breaks between two transactions of one request. No design prevents that.
  func splitRequestConflict() -> Rejection? {
    guard let workload = scenario.tableWorkload else { return nil }
    // A store without transactions commits each statement by itself. Another design can still fix that race.
    let hasMultiTransactionRequests: Bool =
      !workload.splitRequests.isEmpty && !workload.isAutocommitted
    guard hasMultiTransactionRequests, case .success(let unchanged) = test([]) else { return nil }
    let conflicts = recordIfRefused(unchanged.allConflicts, of: [])?.conflicts
    guard let conflict = conflicts?.first(where: \.splitsRequest),
      let advice = conflict.adviceOnRequest
    else { return nil }
    return Rejection(because: "\"\(conflict.check)\" breaks \(conflict.condition). \(advice)")
  }

  /// Whether the search finds a conflict in the unchanged design for every broken rule.
  ///
  /// If the search misses a known violation, finding no conflict in a changed design proves nothing.
  func searchFindsBrokenRules() -> Bool {
    guard case .success(let unchanged) = test([]) else { return false }
    let rules: [String] = brokenRun.brokenRules.map(\.name)
    let search = recordIfRefused(unchanged.search(for: .conflicts(of: rules)), of: [])
    return rules.allSatisfy { search?.verdict(on: $0) == .violated }
  }

  /// Returns the parameters of a transaction that select rows, and so could select its home region.
  func keyParameters(of transaction: String, with changes: [DesignChange]) -> [String] {
    guard case .success(let design) = test(changes),
      case .success(let search) = design.allConflicts
    else { return [] }
    return search.coverage.keys[transaction, default: []]
  }

  /// Returns the transactions that the search suspects of a conflict. If it suspects none, returns the
  /// transactions in the counterexamples of the run.
  func conflictingTransactions(with changes: [DesignChange]) -> [String] {
    // All entries of a script with its own SQL count as one transaction.
    if ScriptTrials.canSearch(scenario), let workload = scenario.tableWorkload {
      return [type(of: workload).scriptName]
    }
    guard case .success(let design) = test(changes) else { return [] }
    var names: [String] = []
    if let search = recordIfRefused(design.allConflicts, of: changes) {
      names += search.pairs.flatMap(\.transactions)
      names += search.gaps.filter { $0.kind == .guardNotReached }.compactMap(\.transaction)
    }
    if names.isEmpty { names = Self.transactionsInCounterexamples(of: design.run) }
    return names.distinct.sorted()
  }

  private static func transactionsInCounterexamples(of run: Run) -> [String] {
    run.checks.filter(\.isRule).flatMap(\.verdict.anomalies).flatMap { anomaly in
      (0..<anomaly.operations.count).compactMap {
        run.sql?.transaction(in: anomaly.operations.origin(of: $0))
      }
    }
  }

  /// Returns the result of a search. If the search was refused, records the reason and returns nil.
  private func recordIfRefused(_ search: TestedDesign.Search, of changes: [DesignChange])
    -> ConflictSearch?
  {
    switch search {
    case .success(let result): return result
    case .failure(let refusal):
      record(refusal, of: changes)
      return nil
    }
  }
}
