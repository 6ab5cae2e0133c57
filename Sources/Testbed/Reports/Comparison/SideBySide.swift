// The metrics of a scenario's variants in one table.

import Analysis
import ScenarioFile

/// Runs of one scenario and seed beside each other.
enum SideBySide {
  /// Each design is a column if they all fit side by side, and a row otherwise.
  static func rows(_ runs: [Run], width: Int) -> [[String]] {
    let added = (runs.first?.measures.added ?? []).map {
      (title: $0.measure.name, measure: $0.measure, isAlwaysShown: true)
    }
    let shown = (metrics + added).filter { metric in
      runs.contains { run in
        if metric.measure == .retainedLog { return run.measures.amount(of: .linkStops) ?? 0 > 0 }
        return metric.isAlwaysShown
          ? !["-", "no fault"].contains(cell(metric.measure, run))
          : run.measures.amount(of: metric.measure) ?? 0 > 0
      }
    }
    let head = [""] + shown.map(\.title)
    let rows = runs.map { run in
      [run.designName] + shown.map { cell($0.measure, run) }
    }
    let columns = head.indices.map { row in ([head] + rows).map { $0[row] } }
    return TextTable.lines(columns).allSatisfy { $0.count + 2 <= width } ? columns : [head] + rows
  }

  /// The metrics. One that is not always shown appears if any design has more than 0 of it.
  private static let metrics: [(title: String, measure: Measure, isAlwaysShown: Bool)] = [
    ("throughput at this load", .throughput, true), ("availability", .availability, true),
    ("RTO", .rto, true),
    ("RPO", .rpo, true), ("lost writes", .lostAcknowledgedWrites, true),
    ("discarded writes", .discardedWrites, false), ("lost updates", .lostUpdates, false),
    ("read p99", .readP99, true), ("write p99", .writeP99, true),
    ("retained log (bytes)", .retainedLog, false),
  ]

  /// A metric's value, or why it has none.
  static func cell(_ measure: Measure, _ run: Run) -> String {
    let amount = run.measures.amount(of: measure)
    if measure.isOfFaults, run.faults.isEmpty, amount ?? 0 == 0 { return "no fault" }
    let isMeasuredEverywhere =
      measure.isOfFaults || [.lostAcknowledgedWrites, .discardedWrites].contains(measure)
    return amount.map { measure.text($0) } ?? (isMeasuredEverywhere ? "unknown" : "-")
  }
}
