// The charts of a curve: one for each metric over a setting, with one line for each design.

import Experiments
import ScenarioFile

extension CurveReport {
  private static let latencies: [Measure] = [.p99, .responseP99, .writeP99]

  /// The setting in words, if its path is only the position of a fault.
  var settingName: String {
    let parts = curve.axis.path.split(separator: ".")
    guard parts.count == 3, parts[0] == "faults", let number = Int(parts[1]), number >= 0,
      let word = ["for": "length", "at": "start"][parts[2]],
      let faults = curve.comparison.candidates.first?.scenario.faults
    else { return curve.axis.path }
    return "the \(word) of \(faults.count > 1 ? "fault \(number + 1)" : "the fault")"
  }

  var charts: Markup {
    let key =
      "Lines are medians (\(Phrase.seeds(curve.comparison.seeds))). With 6 or more seeds, "
      + "whiskers are 95 % confidence intervals. The tested values are evenly spaced on the x axis."
    // Without reads or queues, the percentiles of latency are one chart. A metric with a required limit has its own.
    let shown = figures.distinct { measure -> [[String]] in
      let canMerge =
        Self.latencies.contains(measure) && curve.comparison.requiredLimit(of: measure) == nil
      return canMerge ? rows(measure) : [[measure.name]]
    }
    return shown.isEmpty ? "" : .figures(shown.map { chart($0).figure }) + Chart.footnote(key)
  }

  /// A chart of the worst value of each invariant that a design broke.
  func ruleCharts(_ harm: CurveHarm) -> Markup {
    let charts = harm.brokenInvariants.map { name -> Markup in
      let series = harm.scores.enumerated().map { index, scores -> Chart.Series in
        let points = scores.enumerated().map { position, score in
          Chart.Point(
            x: Double(position), y: score[rule: name]?.reading?.value.flatMap(Double.init),
            tooltip:
              "\(score.name) at \(curve.axis.values[position]): \(score.cell(rule: name).text)"
          )
        }
        return Chart.Series(name: lines[index].name, colour: index, points: points, hasDots: true)
      }
      let invariant = curve.comparison.candidates.flatMap(\.scenario.invariants).first {
        $0.name == name
      }
      let limits = [invariant].compactMap { invariant in
        invariant?.limit.map {
          Chart.Limit(label: "must be \(invariant?.expectation ?? "")", value: $0)
        }
      }
      let values = series.flatMap(\.points).compactMap(\.y)
      guard !values.isEmpty else { return "" }
      return Chart(
        caption: "\(name) against \(settingName)", x: settingAxis,
        y: Chart.Axis(label: "value", scale: ChartScale(around: values + limits.map(\.value))),
        series: series, limits: limits
      ).figure
    }
    return .figures(charts)
  }

  /// The values of the setting need not be numbers, so the x axis counts them. Only as many as fit have a label.
  private var settingAxis: Chart.Axis {
    let labels = curve.axis.values.map { $0.cut(to: 10) }
    let room = 352 / (7 * (labels.map(\.count).max() ?? 1) + 12)
    let last = labels.count - 1
    let step = (last + room - 1) / room
    let ticks = Array(stride(from: 0, through: last - step, by: step)) + [last]
    return Chart.Axis(
      label: curve.axis.path,
      scale: ChartScale(ticks: ticks.map { Double($0) }, isLogarithmic: false),
      format: { labels[Int($0)] })
  }

  private func chart(_ measure: Measure) -> Chart {
    let series = lines.enumerated().map { index, line -> Chart.Series in
      let points = line.points.enumerated().map { position, design -> Chart.Point in
        let spread = design.spread(measure)
        let isUnpriced = design.comparableMedian(measure) == nil && spread.median == 0
        return Chart.Point(
          x: Double(position), y: isUnpriced ? nil : spread.median,
          range: spread.interval.map { $0.low...$0.high },
          tooltip: "\(line.name) at \(curve.axis.values[position]): "
            + MetricText.median(measure, of: design))
      }
      return Chart.Series(
        name: line.name, colour: index, points: points, hasDots: true, isDashed: index / 8 % 2 == 1)
    }
    let points = series.flatMap(\.points)
    let limit = curve.comparison.requiredLimit(of: measure)
    let values = points.flatMap { [$0.y, $0.range?.lowerBound, $0.range?.upperBound] } + [limit]
    let isLowerBound =
      measure.unit == .money && !curve.comparison.candidates.allSatisfy(\.isBillWhole)
    let notes = [
      points.contains { $0.y == nil } ? "Unknown values are not drawn." : nil,
      isLowerBound ? "Some items have no price, so some costs are lower bounds." : nil,
    ]
    return Chart(
      caption: "\(MetricText.heading(measure)) against \(settingName)", x: settingAxis,
      y: Chart.Axis(metric: measure, covering: values.compactMap { $0 }), series: series,
      limits: limit.map { [Chart.Limit(required: $0, of: measure)] } ?? [],
      note: notes.compactMap { $0 }.joined(separator: " "))
  }
}
