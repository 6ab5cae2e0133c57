// Scatter charts of cost against RTO, RPO and latency, each with its Pareto front.

import Analysis
import Checking
import Experiments
import ScenarioFile

/// The trade-offs between the designs of a comparison.
struct TradeOffCharts {
  let comparison: Comparison
  /// Nil if the scenario has no requirements.
  let decision: Decision?

  private var designs: [Candidate] { comparison.candidates }

  /// Returns the letter that marks a design in charts.
  static func letter(_ index: Int) -> String {
    index < 26 ? String(UnicodeScalar(UInt8(65 + index))) : "\(index + 1)"
  }

  static let key: String =
    "The lower left is best. The dashed line is the Pareto front: no other design beats a design "
    + "on it in both metrics. Dots are medians, and whiskers span the seeds."

  /// The charts that can be drawn. The first of a decision shows what the other two charts of its page lack: latency.
  var figures: [Markup] {
    let latency = comparison.latencyMetrics
    // Without complete bills, write latency is the price of better recovery.
    let hasCosts = designs.contains { $0.comparableMedian(.cost) != nil }
    let x: Measure = hasCosts ? .cost : latency.writes
    let ys: [Measure] =
      [.rto, comparison.isMeasured(.rpoExposure) ? .rpoExposure : .rpo]
      + (hasCosts ? [latency.writes, latency.all] : [.staleReads])
    let first: [Measure] = decision != nil && hasCosts ? [latency.writes] : []
    return (first + ys).distinct.compactMap { chart(x, $0)?.figure }
  }

  /// Returns nil if fewer than two designs have both metrics.
  func chart(_ x: Measure, _ y: Measure) -> Chart? {
    let points = designs.map { point(of: $0, x, y) }
    let drawn = points.compactMap { $0 }
    guard drawn.count > 1 else { return nil }
    let front = ParetoFront.indices(
      of: designs.map { design in
        design.comparableMedian(x).flatMap { x in design.comparableMedian(y).map { (x: x, y: $0) } }
      })
    let dots = points.enumerated().compactMap { index, point -> Chart.Series? in
      guard var point else { return nil }
      let isLowerBound = designs[index].comparableMedian(x) == nil
      point.label = designs[index].name.cut(to: 24) + (isLowerBound ? " →" : "")
      return Chart.Series(
        name: "", colour: index, points: [point],
        hasLine: false, hasDots: true,
        isHollow: decision.map { $0.entries[index].verdict != .holds } ?? false)
    }
    // A limit far to the right of every design would squeeze the dots together.
    let rightmost: Double = drawn.map(\.x).max() ?? 0
    let xLimit: Double? = comparison.requiredLimit(of: x).flatMap {
      $0 > rightmost * 1.25 ? nil : $0
    }
    let yLimit: Double? = comparison.requiredLimit(of: y)
    let ys = drawn.flatMap { [$0.range?.lowerBound, $0.range?.upperBound] } + [yLimit]
    let xs = drawn.map(\.x) + [xLimit].compactMap { $0 }
    let limits = [
      xLimit.map { Chart.Limit(required: $0, of: x, isOnXAxis: true) },
      yLimit.map { Chart.Limit(required: $0, of: y) },
    ]
    return Chart(
      caption: "\(MetricText.heading(y)) against \(MetricText.name(x))",
      x: Chart.Axis(metric: x, covering: xs, includesZero: false),
      y: Chart.Axis(metric: y, covering: ys.compactMap { $0 }),
      series: [line(through: front.compactMap { points[$0] })] + dots,
      limits: limits.compactMap { $0 }, note: note(front: front, points: points, x))
  }

  private func point(of design: Candidate, _ x: Measure, _ y: Measure) -> Chart.Point? {
    let spread = design.spread(y)
    guard let across = design.spread(x).median, across > 0 || design.comparableMedian(x) != nil,
      let low = spread.values.first, let high = spread.values.last
    else { return nil }
    let values = [x, y].map { "\(MetricText.name($0)) \(MetricText.median($0, of: design))" }
    return Chart.Point(
      x: across, y: spread.median, range: low...high,
      tooltip: "\(design.name): \(values.joined(separator: ", "))")
  }

  /// Returns the front as steps, because there is no design between two of its points.
  private func line(through front: [Chart.Point]) -> Chart.Series {
    let steps = zip(front, front.dropFirst()).flatMap {
      [Chart.Point(x: $0.x, y: $0.y), Chart.Point(x: $1.x, y: $0.y), Chart.Point(x: $1.x, y: $1.y)]
    }
    return Chart.Series(name: "", colour: 0, points: steps, isDashed: true, isGuide: true)
  }

  private func note(front: [Int], points: [Chart.Point?], _ x: Measure) -> String {
    func sentence(_ text: String, _ indices: [Int]) -> String? {
      indices.isEmpty ? nil : "\(text): \(Phrase.list(indices.map { designs[$0].name }))."
    }
    let incomplete = designs.indices.filter {
      points[$0] != nil && designs[$0].comparableMedian(x) == nil
    }
    return [
      decision == nil ? nil : "Filled dots meet every requirement, and rings do not.",
      sentence("Pareto front", front),
      sentence("Incomplete cost, drawn at its lower bound (→) and left off the front", incomplete),
      sentence(
        "Not drawn, because a value is unknown", designs.indices.filter { points[$0] == nil }),
    ].compactMap { $0 }.joined(separator: " ")
  }
}
