// The charts with which the page of a run opens: what each region's data was, while the faults lasted.

import Analysis
import Histories
import ScenarioFile
import Simulation
import Support

/// A chart for each invariant and design, and one of the rows on which the regions differ.
struct DataCharts {
  private let designs: [(run: Run, data: DataSeries)]
  private let time: TimeAxis

  init(_ designs: [(run: Run, series: RunSeries)]) {
    self.designs = designs.compactMap { run, series in series.data.map { (run, $0) } }
    time = TimeAxis(designs.map(\.series.scenario))
  }

  var markup: Markup {
    guard !designs.isEmpty else { return "" }
    let all = designs.flatMap(\.data.quantities).map(\.name).distinct.map(charts)
    let rows = [(all.first ?? []) + [differences]] + all.dropFirst()
    let note =
      "Each line joins snapshots of the databases. The last point is the final state, after the faults have healed."
      + " Only that state decides an invariant."
      + (time.bands.isEmpty ? "" : " Shaded bands are faults.")
    return
      "<div class=\"time-series small\">\(rows.map(Markup.figures))</div>\(Chart.footnote(note))"
  }

  /// The charts of one quantity share their axes.
  private func charts(of name: String) -> [Markup] {
    let charts = designs.compactMap { run, data in
      data.quantities.firstIndex { $0.name == name }.map {
        (run: run, limit: data.quantities[$0].limit, lines: regionLines(of: $0, data, run.topology))
      }
    }
    let limits = charts.compactMap(\.limit?.value)
    let lines = charts.flatMap(\.lines)
    // The number of registers says nothing once all have been written.
    guard
      !limits.isEmpty
        || Set(lines.flatMap { $0.points.dropFirst($0.points.count / 4).compactMap(\.y) }).count > 1
    else { return [] }
    let scale = ChartScale(around: lines.flatMap(\.points).compactMap(\.y) + limits)
    return charts.map { run, limit, lines in
      var chart = Chart(
        caption: "\(run.designName): \(name)", x: time.axis,
        y: Chart.Axis(
          label: limit?.text.hasSuffix("rows") == true ? "rows found" : "value", scale: scale),
        series: lines, bands: time.bands,
        limits: limit.map {
          [Chart.Limit(label: "must be \($0.text)".replacing("== ", with: ""), value: $0.value)]
        } ?? [])
      chart.namesLines = false
      return chart.figure
    }
  }

  private func regionLines(of quantity: Int, _ data: DataSeries, _ topology: Topology) -> [Chart
    .Series]
  {
    data.samples.flatMap(\.regions).distinct.map { region in
      let points = data.samples.map { sample in
        Chart.Point(
          x: time.position(sample.seconds),
          y: sample.regions.firstIndex(of: region).flatMap { sample.values[$0][quantity] })
      }
      return Chart.Series(name: topology.name(of: region), colour: region.index, points: points)
    }
  }

  private var differences: Markup {
    let lines = designs.enumerated().map { index, design in
      Chart.Series(
        name: design.run.designName, colour: index,
        points: design.data.samples.map {
          Chart.Point(x: time.position($0.seconds), y: Double($0.differingRows))
        })
    }
    let scale = ChartScale(fromZeroTo: lines.flatMap(\.points).compactMap(\.y).reduce(5, max))
    return Chart(
      caption: "Rows on which the regions differ", x: time.axis,
      y: Chart.Axis(label: "rows", scale: scale), series: lines, bands: time.bands
    ).figure
  }
}
