// The result of looking for a fix. A search that found none says why, and so does each change that
// could not be tested.

import Analysis
import Running
import ScenarioFile

/// The search for the fix of one design.
package struct FixSearch: Sendable {
  /// A change of the design, and the reason why it is no fix.
  package struct Rejection: Error, Sendable {
    /// Empty if the reason applies to every change.
    package let changes: [DesignChange]
    package let reason: String
    /// False if a derivation, a run or a search failed, so that the change may be a fix all the same.
    package let isTested: Bool

    init(_ changes: [DesignChange] = [], because reason: String) {
      self.changes = changes
      self.reason = reason
      isTested = true
    }

    init(_ changes: [DesignChange], failure: any Error) {
      self.changes = changes
      reason = failure.reasonOfFailure
      isTested = false
    }

    static let exhaustion: Rejection = Rejection(because: "the search has used up its budget")
  }

  /// The fix of the broken rules, or else that of the lost writes.
  package internal(set) var remedy: Remedy?
  /// Why the broken rules have no fix. Nil if they have one, or if no rule broke.
  package internal(set) var obstacle: Rejection?
  /// The changes whose derivation, run or search failed, in the order in which they were tried.
  package internal(set) var failures: [Rejection] = []
  /// The changes that were tested, if the broken rules have no fix.
  package internal(set) var tried: [[DesignChange]] = []
  /// For a race in a Swift function, a change that could not be tested.
  package internal(set) var untestedAdvice: String?

  /// Returns the search of each design.
  ///
  /// - Parameters:
  ///   - threads: The number of parallel runs. The fixes do not depend on it.
  ///   - whenLong: Is called when the search turns out to be long, and then before each further change.
  ///     It gets the number of changes that have run.
  package static func all(
    for designs: [(scenario: Scenario, run: Run)], threads: Int = 1,
    whenLong: ((_ tried: Int) -> Void)? = nil,
    isInterrupted: @escaping @Sendable () -> Bool = { false }
  ) -> [FixSearch] {
    let tested: TestedDesigns = TestedDesigns(
      designs.filter { $0.scenario.tableWorkload != nil }, threads: threads,
      FixBudget(whenLong: whenLong),
      isInterrupted: isInterrupted)
    let searches: [FixSearch] = designs.map { scenario, run in
      var search: FixSearch = RuleFixes.search(scenario, after: run, tested)
      if search.remedy == nil { search.fixLostWrites(of: scenario, after: run, threads: threads) }
      return search
    }
    // An interrupted search confirms no fix.
    guard !isInterrupted() else { return designs.map { _ in FixSearch() } }
    return Workers.map(designs.count, threads: threads) {
      var search: FixSearch = searches[$0]
      search.remedy = searches[$0].remedy?.priced(in: designs[$0].scenario, &search.failures)
      return search
    }
  }
}
