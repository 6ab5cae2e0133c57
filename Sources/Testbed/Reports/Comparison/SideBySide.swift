// The variants of a scenario in one table: what one looks at first.

import Analysis
import Checking
import Histories
import ScenarioFile

/// Runs of one scenario and seed beside each other.
package enum SideBySide {
  /// Returns a table of the runs' metrics; empty for a single run.
  ///
  /// Each design is a column if they all fit side by side, and a row otherwise.
  /// - Parameters:
  ///   - width: The number of columns available; nil if lines may have any length.
  ///   - isBrief: Whether to show metrics only, without outcomes and violations.
  package static func text(_ runs: [Run], width: Int? = nil, isBrief: Bool = false) -> String {
    guard runs.count > 1 else { return "" }
    let shown = metrics.filter { metric in
      metric.isAlwaysShown || runs.contains { $0.measures.amount(of: metric.measure) ?? 0 > 0 }
    }
    let head = [""] + (isBrief ? [] : ["outcome", "violated", "stale reads"]) + shown.map(\.title)
    let rows = runs.map { run in
      [run.designName] + (isBrief ? [] : outcome(run)) + shown.map { cell($0.measure, run) }
    }
    let asColumns = TextTable.lines(head.indices.map { row in ([head] + rows).map { $0[row] } })
    let fits = asColumns.allSatisfy { $0.count + 2 <= width ?? 80 }
    let lines = fits ? asColumns : TextTable.lines([head] + rows, width: width.map { $0 - 2 })
    return lines.map { $0.isEmpty ? "\n" : "  \($0)\n" }.joined()
  }

  /// The metrics. One that is not always shown appears if any design has more than 0 of it.
  private static let metrics: [(title: String, measure: Measure, isAlwaysShown: Bool)] = [
    ("throughput", .throughput, true), ("availability", .availability, true), ("RTO", .rto, true),
    ("RPO", .rpo, true), ("lost writes", .lostAcknowledgedWrites, true),
    ("discarded writes", .discardedWrites, false), ("lost updates", .lostUpdates, false),
    ("conflicts", .conflicts, false), ("read p99", .readP99, true), ("write p99", .writeP99, true),
  ]

  /// A metric's value, or why it has none.
  static func cell(_ measure: Measure, _ run: Run) -> String {
    let amount = run.measures.amount(of: measure)
    if measure.isOfFaults, run.faults.isEmpty, amount ?? 0 == 0 { return "no fault" }
    let isMeasuredEverywhere =
      measure.isOfFaults || [.lostAcknowledgedWrites, .discardedWrites].contains(measure)
    return amount.map { measure.text($0) } ?? (isMeasuredEverywhere ? "unknown" : "-")
  }

  private static func outcome(_ run: Run) -> [String] {
    let staleness = run.measures.staleness
    let broken = run.checks.filter { $0.verdict.validity == .violated }.map(\.name)
    return [
      RunOutcome(run).text, broken.isEmpty ? "none" : broken.joined(separator: ", "),
      staleness.judged > 0 ? grouped(staleness.stale) : "-",
    ]
  }
}
