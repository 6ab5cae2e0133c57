// The charts of `curve --max-rate`.

import Analysis
import Experiments
import Histories
import ScenarioFile

extension MaxRateReport {
  var figures: [Document.Section] {
    let curves: Markup =
      curve("With all regions") { $0.allRegions }
      + curve("After the worst loss of a region") { $0.afterWorstLoss }
    let bars = Markup.figures([
      chart("With all regions", results.map(\.allRegions)),
      chart("After the worst loss of one region", results.map(\.afterWorstLoss)),
    ])
    let scaling = [true, false].map(scalingChart).filter { !$0.isEmpty }
    return Document.Section.figures([
      "Latency against throughput": curves, "Highest request rate": bars,
      "Adding regions": (scaling.isEmpty ? "" : Markup.figures(scaling)) + unmeasuredScaling,
    ])
  }

  /// The first reason for each design why a number of regions has no point.
  private var unmeasuredScaling: Markup {
    results.compactMap { result -> Markup? in
      guard let point = result.byRegionCount.first(where: { $0.failure != nil }) else { return nil }
      let subject: String = "\(result.design.name) with \(Phrase.count(point.regions, "region"))"
      let text: String = "Not measured for \(subject): \(point.failure ?? "")."
      return Markup.paragraph(text)
    }.joined()
  }

  private func scalingChart(ofReads: Bool) -> Markup {
    let series = results.enumerated().map { index, result -> Chart.Series in
      let points = result.byRegionCount.filter { $0.isOfReads == ofReads }.compactMap { point in
        point.perSecond.map {
          Chart.Point(
            x: Double(point.regions), y: $0,
            tooltip: "\(result.design.name) with \(point.regions): \(MaxRate.text($0))")
        }
      }
      return Chart.Series(
        name: result.design.name, colour: index, points: points, hasDots: true, isDashed: index >= 8
      )
    }.filter { $0.points.count > 1 }
    let points = series.flatMap(\.points)
    guard let most = points.compactMap(\.y).max() else { return "" }
    return Chart(
      caption: "\(ofReads ? "Read" : "Write") throughput against the number of regions",
      x: Chart.Axis(
        label: "regions",
        scale: ChartScale(ticks: Set(points.map(\.x)).sorted(), isLogarithmic: false),
        format: { fixed($0, 0) }),
      y: Chart.Axis(
        label: "\(ofReads ? "reads" : "writes") per second", scale: ChartScale(fromZeroTo: most)),
      series: series,
      note:
        "The rate at which the busiest CPU saturates, from one light run. Locks can set a lower limit."
    ).figure
  }

  private func chart(_ caption: String, _ estimates: [MaxRate.Estimate?]) -> Markup {
    let loads = results.compactMap(\.realLoad).distinct
    let rates = results.flatMap { [$0.allRegions.perSecond, $0.afterWorstLoss?.perSecond] }
    let rows = zip(results, estimates).enumerated().map { index, pair -> RowChart.Row in
      let (result, estimate) = pair
      let value =
        (estimate?.rateText ?? "unknown") + (estimate?.lostRegion.map { " without \($0)" } ?? "")
      let bar = RowChart.Segment(
        tooltip: estimate?.reason ?? "", style: "c\(index % 8)", value: estimate?.perSecond ?? 0)
      return RowChart.Row(name: result.design.name, value: value, marks: .stack([bar]))
    }
    let most = (rates.compactMap { $0 } + loads + [1]).max() ?? 1
    return RowChart(
      caption: caption,
      axis: Chart.Axis(label: "requests per second", scale: ChartScale(fromZeroTo: most)),
      rows: rows,
      limit: loads.count == 1
        ? Chart.Limit(label: "scenario's load \(MaxRate.text(loads[0]))", value: loads[0]) : nil
    ).figure
  }

  func latencyCharts(of result: MaxRate) -> Markup {
    .figures(
      result.design.scenario.latencyLimits.map {
        latencyChart(result, $0.measure, limit: $0.seconds)
      })
  }

  /// A line for each design, up to its highest rate.
  private func curve(_ caption: String, _ state: (MaxRate) -> MaxRate.Estimate?) -> Markup {
    let series = results.enumerated().map { index, result -> Chart.Series in
      let estimate: MaxRate.Estimate? = state(result)
      let points: [Chart.Point] =
        estimate.map {
          self.points(of: $0, .p99, upTo: $0.perSecond ?? 0, name: result.design.name)
        } ?? []
      return Chart.Series(
        name: result.design.name, colour: index, points: points, hasDots: true, isDashed: index >= 8
      )
    }.filter { !$0.points.isEmpty }
    let points = series.flatMap(\.points)
    guard let most = points.map(\.x).max() else { return "" }
    return Chart(
      caption: caption,
      x: Chart.Axis(label: "requests per second", scale: ChartScale(fromZeroTo: most)),
      y: Chart.Axis(metric: .p99, covering: points.compactMap(\.y), allowsLogarithm: false),
      series: series,
      note: "Each line ends at the highest rate that the design sustained in a run.", isLarge: true
    ).figure
  }

  /// The runs of the first seed. Of two at one rate, the later one is longer.
  private func points(
    of estimate: MaxRate.Estimate, _ measure: Measure, upTo highest: Double, name: String
  ) -> [Chart.Point] {
    var values: [Double: Double] = [:]
    for trial in estimate.trials where trial.seed == seeds.first && trial.rate <= highest {
      values[trial.rate] = trial.load?[measure] ?? values[trial.rate]
    }
    return values.sorted { $0.key < $1.key }.map { rate, value in
      Chart.Point(
        x: rate, y: value, tooltip: "\(name) at \(MaxRate.text(rate)): \(timeText(value))")
    }
  }

  /// Draws the runs up to twice the highest rate.
  private func latencyChart(_ result: MaxRate, _ measure: Measure, limit: Double) -> Markup {
    let highest = result.estimates.compactMap(\.perSecond).max() ?? 0
    let series = result.estimates.enumerated().map { index, estimate -> Chart.Series in
      let points = self.points(of: estimate, measure, upTo: 2 * highest, name: estimate.state)
      return Chart.Series(name: estimate.state, colour: index, points: points, hasDots: true)
    }.filter { !$0.points.isEmpty }
    let points = series.flatMap(\.points)
    guard let most = points.map(\.x).max() else { return "" }
    return Chart(
      caption: "\(MetricText.heading(measure)) against the request rate",
      x: Chart.Axis(label: "requests per second", scale: ChartScale(fromZeroTo: most)),
      y: Chart.Axis(metric: measure, covering: points.compactMap(\.y) + [limit]), series: series,
      limits: [Chart.Limit(required: limit, of: measure)],
      note: "Each dot is a run of the search with the first seed. Latency counts answered requests."
    ).figure
  }
}
