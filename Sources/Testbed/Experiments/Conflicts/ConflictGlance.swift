// A short search for a conflict in the designs whose rules held in one run. A run meets a race only
// by luck, so its clean result alone would mislead.

import Analysis
import Running
import ScenarioFile

extension ConflictSearch {
  /// The work for all designs of one command, which takes about one CPU second in an optimized build.
  private static let workOfGlances: Int = 200_000

  /// Returns a conflict for each design, if its rules held and the search has found one.
  package static func glances(
    at designs: [(scenario: Scenario, run: Run)], threads: Int,
    isInterrupted: @escaping @Sendable () -> Bool = { false }
  ) -> [Conflict?] {
    let isWorthIt: [Bool] = designs.map { scenario, run in
      scenario.tableWorkload != nil && scenario.script == nil && !scenario.invariants.isEmpty
        && !run.checks.contains { $0.isRule && $0.verdict.wasBroken }
    }
    let work: Int = workOfGlances / max(1, isWorthIt.count { $0 })
    return Workers.map(designs.count, threads: threads) { index -> Conflict? in
      guard isWorthIt[index] else { return nil }
      // Finding nothing is no claim, so a scenario that cannot be searched needs no remark.
      let search: ConflictSearch? = try? ConflictSearch(
        designs[index].scenario, for: .glance(mostWork: work), isInterrupted: isInterrupted)
      return search?.conflicts.first
    }
  }
}
