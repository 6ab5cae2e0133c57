// Compares a run with its promises and expectations, in words.

import Analysis
import Checking
import Histories

extension Run {
  /// The guarantees that were violated, whether or not the scenario expected it.
  package var violatedGuarantees: [Check] {
    let violated = checks.filter { $0.subject == .guarantee && $0.verdict.validity == .violated }
    guard sql != nil else { return violated }
    // The user's own invariants and constraints matter more than isolation models.
    func rank(_ check: Check) -> Int {
      let name = Guarantee(rawValue: check.name)
      return Guarantee.isolation.contains(name)
        ? 2 : [.noLostUpdates, .noLostWrites].contains(name) ? 1 : 0
    }
    return violated.sorted { rank($0) < rank($1) }
  }

  /// The entries of `expect:` that were met. Nil if there are none.
  var expectedSummary: String? {
    let met = checks.filter { statedChecks.contains($0.name) && $0.outcome == .holds }.sorted {
      $0.verdict.validity > $1.verdict.validity
    }.map {
      "\($0.name) \($0.subject == .guarantee ? $0.verdict.validity.rawValue : $0.expectation)"
    }
    return met.isEmpty ? nil : "As expected: " + Phrase.list(met, most: 2)
  }

  /// The reason why the run failed or is inconclusive; nil if it passed.
  var failureSummary: String? { failureSummary(of: checks) }

  /// The same without the broken rules, which the scorecard states, unless `expect:` names them.
  var failureBesidesScorecard: String? {
    let summary: String? = failureSummary(
      of: checks.filter {
        !($0.subject == .guarantee && $0.role <= .promised && $0.verdict.validity == .violated)
          || statedChecks.contains($0.name)
      })
    return summary == "" ? nil : summary
  }

  private func failureSummary(of checks: [Check]) -> String? {
    guard isBugFree else { return "Inconclusive: a bug invalidated this run" }
    let verdict: Validity = outcomeOfChecks
    guard verdict != .holds else { return nil }
    let wrong = checks.filter { $0.outcome == verdict }
    guard verdict == .violated else {
      if let evidence = wrong.first(where: { $0.subject == .evidence }) {
        return "Inconclusive: \(evidence.verdict.explanation)"
      }
      let names = Phrase.list(wrong.map(\.name))
      return "Inconclusive: \(wrong.isEmpty ? "nothing was" : "\(names) could not be") checked"
    }
    let held = wrong.filter { $0.verdict.validity == .holds && $0.expectation == "violated" }
      .map(\.name)
    let failed = wrong.map(\.name).filter { !held.contains($0) }
    let reasons = [
      failed.isEmpty ? nil : "\(Phrase.list(failed)) failed",
      held.isEmpty ? nil : "\(Phrase.list(held)) held, but the scenario expects a violation",
    ]
    let isStated = wrong.contains { statedChecks.contains($0.name) }
    return (isStated ? "NOT as expected: " : "")
      + reasons.compactMap { $0 }.joined(separator: ", and ")
  }
}
