// The page of `curve --max-rate`: latency against throughput, the highest rates, and then each design in each state.

import Analysis
import Experiments
import Histories
import ScenarioFile

extension MaxRateReport {
  /// Returns the whole page.
  ///
  /// - Parameter command: The command that reproduces the page, or empty.
  package func html(command: String, about: String = "") -> String {
    let curves: Markup =
      curve("With all regions") { $0.allRegions }
      + curve("After the worst loss of a region") { $0.afterWorstLoss }
    let bars = Markup.figures([
      chart("With all regions", results.map(\.allRegions)),
      chart("After the worst loss of one region", results.map(\.afterWorstLoss)),
    ])
    let numbers: [Markup] = tables.map { title, rows in
      .subsection(
        title, "<div class=\"data\">\(Markup.table(rows[0], text: Array(rows.dropFirst())))</div>")
    }
    let remarks: [String] = (results.count > 1 ? summary.filter { $0 != lead } : []) + explanations
    let sections: [Markup] =
      [
        .section("Latency against throughput", curves),
        .section(
          "Highest request rate", bars + numbers.joined() + .list(remarks.map { Markup(text: $0) })),
      ] + results.map(section)
      + [.section("Method and limits", .list(notes.map { Markup(text: $0) }))]
    return Page(
      title: "\(name): highest request rate", about: about, lead: lead, body: sections.joined(),
      command: command, assets: ["designs.css"]
    ).text
  }

  var lead: String {
    guard results.count > 1 else { return results.map(\.sentence).joined() }
    func best(_ estimate: (MaxRate) -> MaxRate.Estimate?) -> String? {
      let rates = results.map { estimate($0)?.perSecond ?? 0 }
      let leaders = zip(results, rates).filter { $1 > 0 && $1 == rates.max() }.map(\.0)
      return leaders.first.flatMap(estimate).map {
        "\($0.rateText), by \(Phrase.list(leaders.map(\.design.name)))"
      }
    }
    guard let healthy = best({ $0.allRegions }) else {
      return "No design was shown to sustain any load."
    }
    return "The highest rate with all regions is \(healthy). "
      + (best { $0.afterWorstLoss }.map { "After the worst loss of a region it is \($0)." }
        ?? "No design was shown to sustain a load after the worst loss of a region.")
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

  private func section(_ result: MaxRate) -> Markup {
    let rows = result.estimates.map { estimate -> [Markup] in
      let rate: Markup =
        estimate.perSecond ?? 0 > 0
        ? .unbroken(estimate.rateText)
        : .badge(estimate.rateText, estimate.perSecond == nil ? .unknown : .violated)
      return ["\(estimate.state)", rate, "\(estimate.reason)"]
    }
    let charts = result.design.scenario.latencyLimits.map {
      latencyChart(result, $0.measure, limit: $0.seconds)
    }
    return .section(
      result.design.name,
      .paragraph("Required: \(result.requirementText).")
        + .table(["State", "Highest rate", "Limited by"], rows: rows) + .figures(charts))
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
      note: "Each line ends at the design's highest rate.", isLarge: true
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
