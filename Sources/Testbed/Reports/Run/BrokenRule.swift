// What happened to the data, in the application's terms. A report on a design starts with it.

import Analysis
import Histories

/// A violated invariant of the scenario or of its workload.
struct BrokenRule {
  let name: String
  /// Such as "the accounts hold 796, not the expected total of 800".
  let finding: String

  /// Chooses the scenario's own invariant before one of the workload. Nil if neither is violated.
  ///
  /// - Parameter violations: Each explanation starts with the name of its anomaly, as in a verdict and in a results file.
  init?(among violations: [(name: String, explanation: String)]) {
    guard
      let chosen = violations.first(where: { $0.explanation.hasPrefix("invariant") })
        ?? violations.first(where: { Guarantee(rawValue: $0.name).isApplicationRule }),
      let conclusion = chosen.explanation.split(separator: ": ", maxSplits: 1).last?.split(
        separator: "; total: "
      ).first
    else { return nil }
    name = chosen.name
    finding = String(conclusion).oneLine.cut(to: 160)
  }
}

extension Run {
  var brokenRule: BrokenRule? {
    BrokenRule(among: violatedGuarantees.map { ($0.name, $0.verdict.explanation) })
  }
}
