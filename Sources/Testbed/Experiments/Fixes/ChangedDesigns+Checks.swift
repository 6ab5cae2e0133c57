// Answers the questions that the search for a fix has about a changed design: whether the rules hold, and which
// transactions conflict. The answers come from one run of the design and from the search for conflicts.

import Analysis
import Checking
import ScenarioFile

extension ChangedDesigns {
  /// Whether neither a known conflict nor a run refutes some changes. That is much cheaper than `verifiedFix(_:)`.
  func mayBeFix(_ changes: [DesignChange]) -> Bool {
    guard knownConflict(with: changes) == nil, case .success(let design) = test(changes) else {
      return false
    }
    return design.run.reasonToReject(asFixOf: brokenRun) == nil
  }

  /// Returns the changes as a fix if they pass a run, and then the search for conflicts or runs with other seeds.
  func verifiedFix(_ changes: [DesignChange]) -> Result<Remedy, Rejection> {
    if let conflict = knownConflict(with: changes) {
      tested.budget.noteTried(changes)
      return .failure(Rejection(changes, because: conflict.reasonToReject))
    }
    return test(changes).flatMap { design in
      if let reason = design.run.reasonToReject(asFixOf: brokenRun) {
        return .failure(Rejection(changes, because: reason))
      }
      let search: ConflictSearch? = result(of: design.searchUntilFirstConflict, with: changes)
      if let reason = design.searchUntilFirstConflict.reasonToReject {
        return .failure(Rejection(changes, because: reason))
      }
      // If the original violation came from a search for conflicts, a passing run cannot confirm the fix.
      let needsSearch: Bool = !brokenRun.conflicts.isEmpty
      if needsSearch, search == nil {
        return .failure(Rejection(changes, because: "no search can show that the conflict is gone"))
      }
      // `goals` are the invariants that the search skipped, because the initial data breaks them.
      let passesSearch: Bool = search?.goals.isEmpty == true && search?.verdict == .holds
      guard passesSearch, searchFindsBrokenRules else { return fixOnSeveralSeeds(changes, design) }
      return .success(
        Remedy(
          changes: changes, run: design.run,
          rules: Remedy.Rules(design: design.name, evidence: .search)))
    }
  }

  /// Returns the changes as a fix if their design breaks no rule with other seeds either. One seed is no evidence.
  func fixOnSeveralSeeds(_ changes: [DesignChange], _ design: TestedDesign)
    -> Result<Remedy, Rejection>
  {
    do {
      if let (rule, seed) = try design.violationOnOtherSeed.get() {
        return .failure(Rejection(changes, because: "\"\(rule)\" is broken with seed \(seed)"))
      }
    } catch { return .failure(record(error, of: changes)) }
    let evidence: Remedy.Evidence = .seeds(design.run.otherSeeds.count + 1)
    return .success(
      Remedy(
        changes: changes, run: design.run,
        rules: Remedy.Rules(design: design.name, evidence: evidence)))
  }

  /// Returns the changed design's search until its first conflict, or nil if the design cannot run or be searched.
  func searchUntilFirstConflict(with changes: [DesignChange]) -> ConflictSearch? {
    guard case .success(let design) = test(changes) else { return nil }
    return result(of: design.searchUntilFirstConflict, with: changes)
  }

  /// Whether the search finds a conflict in the unchanged design for every broken rule.
  ///
  /// If the search misses a known violation, finding no conflict in a changed design proves nothing.
  private var searchFindsBrokenRules: Bool {
    guard case .success(let unchanged) = test([]) else { return false }
    let rules: [String] = brokenRun.brokenRules.map(\.name)
    let search = result(of: unchanged.search(forConflictsOf: rules), with: [])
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
    if let search = result(of: design.allConflicts, with: changes) {
      names += search.pairs.flatMap(\.transactions)
      names += search.gaps.filter { $0.kind == .guardNotReached }.compactMap(\.transaction)
    }
    if names.isEmpty, !design.run.brokenRules.isEmpty {
      do { names = Self.transactionsInCounterexamples(of: try design.explainedRun.get()) } catch {
        record(error, of: changes)
      }
    }
    return names.distinct.sorted()
  }

  private static func transactionsInCounterexamples(of run: Run) -> [String] {
    run.checks.filter(\.isRule).flatMap(\.verdict.anomalies).flatMap { anomaly in
      (0..<anomaly.operations.count).compactMap {
        run.sql?.transaction(in: anomaly.operations.origin(of: $0))
      }
    }
  }
}
