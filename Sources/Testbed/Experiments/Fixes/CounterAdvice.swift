// Finds the columns whose counters would remove the conflicts that `explore` has found, and searches again with them.

import Analysis
import Checking
import ScenarioFile
import Simulation

/// What counters do to the conflicts of a design.
package struct CounterAdvice: Sendable {
  package let changes: [DesignChange]
  /// The search with those changes.
  package let search: ConflictSearch
  /// The design's preset, if its product has no counters.
  package let replacedProduct: String?

  /// Returns nil unless counters remove a conflict, and leave no further rule unknown.
  ///
  /// - Parameter memory: That of the search which has found the conflicts.
  /// - Throws: The reason why the design with counters cannot run, or cannot be searched.
  package init?(
    after found: ConflictSearch, sharing memory: ConflictMemory = ConflictMemory(),
    isInterrupted: @escaping () -> Bool = { false }
  ) throws {
    let scenario: Scenario = found.scenario
    guard let counters = Counters(scenario) else { return nil }
    var needed: [String] = []
    var search: ConflictSearch = found
    // A lost addition can hide another, which only the next search finds.
    while case let more = try counters.needed(against: search.pairs, besides: needed), !more.isEmpty
    {
      needed = counters.candidates.filter((needed + more).contains)
      search = try ConflictSearch(
        scenario.applying(counters.proposals.addingCounters(needed)), for: .expectations,
        sharing: memory, isInterrupted: isInterrupted)
    }
    let removesConflict: Bool = found.conflicts.contains { old in
      !search.conflicts.contains { $0.check == old.check && $0.transactions == old.transactions }
    }
    guard removesConflict, search.undecided.allSatisfy(found.undecided.contains) else { return nil }
    changes = counters.proposals.addingCounters(needed)
    self.search = search
    replacedProduct = scenario.presetUse.flatMap {
      $0.preset.offers(.addUp(columns: []), under: counters.proposals.strategy) ? nil : $0.name
    }
  }
}

/// The columns of a design that could be counters.
private struct Counters {
  let scenario: Scenario
  let proposals: Proposals
  let candidates: [String]

  /// Returns nil if the design cannot have them, as with whole rows.
  init?(_ scenario: Scenario) {
    self.scenario = scenario
    proposals = Proposals(for: scenario)
    candidates = proposals.possibleCounters
    guard !candidates.isEmpty, scenario.accepts(proposals.addingCounters(candidates).texts) else {
      return nil
    }
  }

  /// Returns the further counters without which the counterexamples break their rules.
  func needed(against conflicts: [ConflictSearch.Conflict], besides known: [String]) throws
    -> [String]
  {
    var needed: [String] = known
    for conflict in conflicts where conflict.isConcurrent && !conflict.splitsRequest {
      guard try !isPrevented(conflict, by: needed), try isPrevented(conflict, by: candidates) else {
        continue
      }
      var columns: [String] = candidates
      for column in candidates where !needed.contains(column) {
        let fewer: [String] = columns.filter { $0 != column }
        if try isPrevented(conflict, by: fewer) { columns = fewer }
      }
      needed = columns
    }
    return needed.filter { !known.contains($0) }
  }

  private func isPrevented(_ conflict: ConflictSearch.Conflict, by columns: [String]) throws -> Bool
  {
    guard !columns.isEmpty, proposals.acceptedCounters(among: columns) == columns else {
      return false
    }
    return try !conflict.occurs(in: scenario.applying(proposals.addingCounters(columns)))
  }
}

extension ConflictSearch {
  /// The transactions that must run in one order.
  package var toCoordinate: [String] {
    transactions.filter(
      pairs.filter { $0.isConcurrent && !$0.splitsRequest }.flatMap(\.transactions).contains)
  }
}
