// The charts of the decision page: the phases of the recovery, the bill by item, and one trade-off.

import Analysis
import Experiments
import ScenarioFile

struct DecisionCharts {
  let comparison: Comparison
  let decision: Decision

  var sections: [Document.Section] {
    let bills = ComparisonTable.costChart(decision.ordered.map(\.candidate))
    let tradeOff = TradeOffCharts(comparison: comparison, decision: decision).figures.prefix(1)
    return [
      .init(
        "Recovery and cost", .main, [.html(.figures([recovery, bills].filter { !$0.isEmpty }))]),
      .init(
        "Trade-off", .main,
        [.html(.figures(Array(tradeOff))), .note(tradeOff.isEmpty ? "" : TradeOffCharts.key)]),
    ]
  }

  /// Each design's slowest recovery, split into its phases.
  private var recovery: Markup {
    let names = ["Detection and decision", "Promotion", "Routing"]
    let slowest = decision.ordered.map { entry in
      let runs = entry.candidate.samples(for: .rto).filter { $0[.rto] != nil }
      return (name: entry.candidate.name, run: runs.max { $0[.rto] ?? 0 < $1[.rto] ?? 0 })
    }
    guard slowest.contains(where: { $0.run != nil }) else { return "" }
    let rows = slowest.map { name, run -> RowChart.Row in
      let phases = run?.evidence.recovery.map { [$0.detection, $0.promotion, $0.routing] } ?? []
      let segments = phases.enumerated().map { index, seconds in
        RowChart.Segment(
          tooltip: "\(names[index]): \(Measure.rto.text(seconds))", style: "phase\(index)",
          value: seconds)
      }
      return RowChart.Row(
        name: name + (run?.failure.map { " (\($0.kind.rawValue))" } ?? ""),
        value: run.map { MetricText.value($0[.rto], .rto) } ?? "unknown", marks: .stack(segments))
    }
    let limit = comparison.requiredLimit(of: .rto)
    let values = slowest.compactMap { $0.run?.evidence.recovery?.total } + [limit ?? 0]
    return RowChart(
      caption: "Recovery time (RTO) by phase, in each design's worst failure",
      axis: Chart.Axis(metric: .rto, covering: values, allowsLogarithm: false), rows: rows,
      limit: limit.map { Chart.Limit(required: $0, of: .rto) },
      legend: names.enumerated().map { (name: $1, style: "phase\($0)") }
    ).figure
  }
}
