// The charts of the decision page: the phases of the recovery, the bill by item, and the failures that rule designs out.

import Analysis
import Experiments
import ScenarioFile

struct DecisionCharts {
  let comparison: Comparison
  let decision: Decision

  var sections: [Document.Section] {
    let bills = ComparisonTable.costChart(decision.ordered.map(\.candidate))
    return [
      .init(
        "", .main, [.html(.figures([recovery, bills].filter { !$0.isEmpty }))]),
      decision.failureCharts,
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
    let limit = comparison.requiredLimit(of: .rto)
    let longest =
      (slowest.compactMap { $0.run?.evidence.recovery?.total } + [limit ?? 0]).max() ?? 0
    let hasNever = slowest.contains { $0.run?[.rto] == .infinity }
    let values = [0, hasNever ? max(1, longest) * 1.2 : longest]
    let axis = Chart.Axis(metric: .rto, covering: values, allowsLogarithm: false)
    let never = RowChart.Segment(
      tooltip: "Clients never recover", style: "unrecovered", value: axis.scale.ticks.last ?? 0)
    let rows = slowest.map { name, run -> RowChart.Row in
      let phases = run?.evidence.recovery.map { [$0.detection, $0.promotion, $0.routing] } ?? []
      let segments = phases.enumerated().map { index, seconds in
        RowChart.Segment(
          tooltip: "\(names[index]): \(Measure.rto.text(seconds))", style: "phase\(index)",
          value: seconds)
      }
      return RowChart.Row(
        name: name + (run?.failure.map { " (\($0.kind.rawValue))" } ?? ""),
        value: run.map { MetricText.value($0[.rto], .rto) } ?? "unknown",
        marks: .stack(run?[.rto] == .infinity ? [never] : segments))
    }
    return RowChart(
      caption: "Recovery time (RTO) by phase, in each design's worst failure", axis: axis,
      rows: rows, limit: limit.map { Chart.Limit(required: $0, of: .rto) },
      legend: names.enumerated().map { (name: $1, style: "phase\($0)") }
        + (hasNever ? [(name: "Never", style: "unrecovered")] : [])
    ).figure
  }
}
