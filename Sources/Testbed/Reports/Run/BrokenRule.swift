// What happened to the data, in the application's terms. A report on a design starts with it.

import Analysis
import Checking
import Histories
import Support

/// A violated invariant of the scenario or of its workload.
struct BrokenRule {
  let name: String
  /// Such as "the accounts hold 796, not the expected total of 800".
  let finding: String
  /// The other violated rules.
  let others: [String]

  /// Chooses the scenario's own invariant before one of the workload, and that before convergence. Nil if none is violated.
  ///
  /// - Parameter violations: Each explanation starts with the name of its anomaly, as in a verdict and in a results file.
  init?(among violations: [(name: String, explanation: String)]) {
    let own = violations.filter { $0.explanation.hasPrefix("invariant") }
    let all =
      own + violations.filter { Guarantee(rawValue: $0.name).isApplicationRule }
      + violations.filter { $0.name == Guarantee.converged.rawValue }
    guard let chosen = all.first else { return nil }
    let parts = chosen.explanation.split(separator: ": ", maxSplits: 1)
    let conclusion =
      parts.last?.split(separator: "; total: ").first?.trimmingPrefix("in every region, ") ?? ""
    // An invariant has one anomaly for each region, which says nothing about the harm.
    let more =
      own.isEmpty && parts.first?.hasSuffix(" more") == true
      ? parts[0].split(separator: " ").dropLast().last.flatMap { Int($0) } : nil
    name = chosen.name
    finding =
      String(conclusion).oneLine.cut(to: 160)
      + (more.map { " (1 of \(grouped($0 + 1)) cases)" } ?? "")
    others = (own.isEmpty ? all : own).dropFirst().map(\.name)
  }

  /// Whether a check is the scenario's own rule or that of a built-in workload, so that a report says if it held.
  static func isRule(_ name: String) -> Bool {
    let guarantee = Guarantee(rawValue: name)
    return !Guarantee.ofSchema.contains(guarantee)
      && (guarantee.isApplicationRule || !Guarantee.all.contains(guarantee))
  }
}

extension Run {
  var brokenRule: BrokenRule? {
    BrokenRule(among: violatedGuarantees.map { ($0.name, $0.verdict.explanation) })
  }
}
