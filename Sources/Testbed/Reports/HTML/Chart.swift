// A line or scatter chart as a `<figure>` with a caption, labelled axes, a legend and labelled fault bands.

/// A chart of series over two numeric axes.
struct Chart {
  struct Axis {
    /// The quantity and its unit, such as "latency (ms)".
    let label: String
    let scale: ChartScale
    /// Writes the value of a tick.
    var format: (Double) -> String = Chart.number
  }

  struct Point {
    let x: Double
    /// Nil leaves a gap in a line.
    let y: Double?
    /// The lowest and highest value over seeds, drawn as a whisker.
    var range: ClosedRange<Double>?
    /// Written beside a dot.
    var label = ""
    /// Shown when the pointer is over a dot.
    var tooltip = ""
  }

  struct Series {
    let name: String
    /// The index of the design, which selects the same colour in every chart.
    let colour: Int
    let points: [Point]
    var hasLine = true
    var hasDots = false
    var isDashed = false
    /// Whether the dots are drawn as rings.
    var isHollow = false
    /// Whether the series is an aid to reading, which is grey and belongs to no design.
    var isGuide = false
  }

  /// A shaded interval of the x axis, such as a fault.
  struct Band {
    let label: String
    let range: ClosedRange<Double>
  }

  /// A line across the chart, such as a requirement's limit.
  struct Limit {
    let label: String
    let value: Double
    var isOnXAxis = false
  }

  let caption: String
  let x: Axis
  let y: Axis
  let series: [Series]
  var bands: [Band] = []
  var limits: [Limit] = []
  /// Sentences below the legend.
  var note = ""
  /// Whether it takes the whole width of the page, for many lines.
  var isLarge: Bool = false
  /// Whether each line has its name beside it, as well as in the legend.
  var namesLines: Bool = true

  // The edges of the plot area within the view box.
  private let left = 72.0
  private var right: Double { isLarge ? 820 : 424 }
  private let top = 10.0
  private var bottom: Double { isLarge ? 380 : 214 }

  var figure: Markup {
    let legend = series.filter { !$0.name.isEmpty }.map { series -> Markup in
      "<li class=\"\(classes(series))\">\(series.name)</li>"
    }
    var labels = LabelLayout(left: left, width: right + 20, bottom: bottom, dots: labelledDots)
    for (index, band) in bands.enumerated() {
      let (x, y, isLate) = anchor(of: band, index)
      labels.reserve(band.label, x: x, y: y, endsThere: isLate)
    }
    let drawings = series.map { drawing($0, &labels) } + names(&labels)
    return """
      <figure><figcaption>\(caption)</figcaption>
      <svg class="plot\(isLarge ? " large" : "")" viewBox="0 0 \(Int(right) + 20) \(Int(bottom) + 42)" role="img" aria-label="\(caption)">
      \(bands.map(band))\(axes)\(limits.map(limit))\(drawings)\(bands.enumerated().map(bandLabel))</svg>
      <ul class="legend">\(legend)</ul>\(Self.footnote(note))</figure>

      """
  }

  /// Returns small print for a figure or a table.
  static func footnote(_ text: String) -> Markup {
    text.isEmpty ? "" : "<p class=\"footnote\">\(text)</p>"
  }

  /// Writes a tick's value briefly: 2e-6, 0.5, 20, 1.5k, 2M.
  static func number(_ value: Double) -> String {
    guard value.isFinite else { return "never" }
    if abs(value) >= 1e15 { return "\(value)" }
    if abs(value) >= 1e6 { return number(value / 1e6) + "M" }
    if abs(value) >= 1e3 { return number(value / 1e3) + "k" }
    if value != 0, abs(value) < 0.999e-4 {
      var (mantissa, exponent) = (value, 0)
      while abs(mantissa) < 0.999 { (mantissa, exponent) = (mantissa * 10, exponent - 1) }
      return "\(number(mantissa))e\(exponent)"
    }
    let rounded = (value * 1e4).rounded() / 1e4
    return rounded == rounded.rounded() ? "\(Int(rounded))" : "\(rounded)"
  }

  private func across(_ value: Double) -> Double { left + x.scale.share(value) * (right - left) }

  private func down(_ value: Double) -> Double { bottom - y.scale.share(value) * (bottom - top) }

  private func classes(_ series: Series) -> String {
    let styles = [
      (series.isDashed, " dashed"), (series.isHollow, " hollow"), (!series.hasLine, " scatter"),
    ]
    return (series.isGuide ? "guide" : "c\(series.colour % 8)")
      + styles.filter(\.0).map(\.1).joined()
  }

  /// Writes the name of each line beside it, where it is furthest from the other lines.
  private func names(_ labels: inout LabelLayout) -> [Markup] {
    let lines: [Series] = series.filter { $0.hasLine && !$0.isGuide }
    let paths: [[LabelLayout.Point]] = lines.map { line in
      LabelLayout.samples(
        along: line.points.map { point in point.y.map { (across(point.x), down($0)) } })
    }
    guard namesLines, lines.count > 1 else { return [] }
    return lines.indices.compactMap { index in
      let (name, others) = (lines[index].name.cut(to: 36), paths[..<index] + paths[(index + 1)...])
      guard !name.isEmpty,
        let corner = labels.place(name, along: paths[index], avoiding: Array(others.joined()))
      else { return nil }
      return """
        <g class="series \(classes(lines[index]))"><text class="name" x="\(corner.x)" y="\(corner.y)">\(name)</text></g>

        """
    }
  }

  private var labelledDots: [(x: Double, y: Double)] {
    series.flatMap(\.points).filter { !$0.label.isEmpty }.compactMap { point in
      point.y.map { (across(point.x), down($0)) }
    }
  }

  private var axes: Markup {
    let rows = y.scale.ticks.map { tick -> Markup in
      """
      <path class="grid" d="M\(left) \(down(tick))H\(right)"/>\
      <text x="\(left - 6)" y="\(down(tick) + 4)" text-anchor="end">\(y.format(tick))</text>
      """
    }
    let columns = x.scale.ticks.map { tick -> Markup in
      """
      <path class="grid" d="M\(across(tick)) \(bottom)v4"/>\
      <text x="\(across(tick))" y="\(bottom + 18)" text-anchor="middle">\(x.format(tick))</text>
      """
    }
    return """
      \(rows)\(columns)
      <text x="\((left + right) / 2)" y="\(bottom + 36)" text-anchor="middle">\(x.label)</text>
      <text transform="translate(13 \((top + bottom) / 2)) rotate(-90)" text-anchor="middle">\(y.label)</text>

      """
  }

  private func band(_ band: Band) -> Markup {
    let (from, to) = (across(band.range.lowerBound), across(band.range.upperBound))
    return """
      <rect class="band" x="\(from)" y="\(top)" width="\(max(to - from, 2))" height="\(bottom - top)">\
      <title>\(band.label)</title></rect>

      """
  }

  /// Labels take turns on four lines, so that those of overlapping bands stay readable.
  private func anchor(of band: Band, _ index: Int) -> (x: Double, y: Double, isLate: Bool) {
    let (from, to) = (across(band.range.lowerBound), across(band.range.upperBound))
    let isLate = from > (left + right) / 2
    return (isLate ? to - 3 : from + 3, top + 13 * Double(index % 4 + 1), isLate)
  }

  private func bandLabel(_ index: Int, _ band: Band) -> Markup {
    let (x, y, isLate) = anchor(of: band, index)
    return """
      <text class="band-label" x="\(x)" y="\(y)" text-anchor="\(isLate ? "end" : "start")">\(band.label)</text>

      """
  }

  private func limit(_ limit: Limit) -> Markup {
    limit.isOnXAxis
      ? """
      <path class="limit" d="M\(across(limit.value)) \(top)V\(bottom)"/>\
      <text x="\(across(limit.value) - 4)" y="\(top + 12)" text-anchor="end">\(limit.label)</text>
      """
      : """
      <path class="limit" d="M\(left) \(down(limit.value))H\(right)"/>\
      <text x="\(left + 4)" y="\(down(limit.value) + (down(limit.value) > bottom - 18 ? -5 : 14))">\(limit.label)</text>
      """
  }

  private func drawing(_ series: Series, _ labels: inout LabelLayout) -> Markup {
    var path: Markup = ""
    var marks: Markup = ""
    var isDrawing = false
    for point in series.points {
      defer { isDrawing = point.y != nil }
      guard let value = point.y else { continue }
      let (x, y) = (across(point.x), down(value))
      // The "h0" makes a point between two gaps visible.
      path += isDrawing ? "L\(x) \(y)" : "M\(x) \(y)h0"
      if let range = point.range {
        marks += "<path d=\"M\(x) \(down(range.lowerBound))V\(down(range.upperBound))\"/>"
      }
      if series.hasDots {
        let tooltip: Markup = point.tooltip.isEmpty ? "" : "<title>\(point.tooltip)</title>"
        let radius = series.hasLine ? 3 : 5
        marks += "<circle cx=\"\(x)\" cy=\"\(y)\" r=\"\(radius)\">\(tooltip)</circle>"
      }
      if !point.label.isEmpty {
        let corner = labels.place(point.label, x: x, y: y)
        // A line joins a dot to a label that others have pushed away.
        if abs(corner.y - y) > 15 {
          let end = (x: corner.x > x ? x + 6 : x - 6, y: corner.y > y ? corner.y - 10 : corner.y)
          marks += "<path d=\"M\(x) \(y)L\(end.x) \(end.y)\"/>"
        }
        marks += "<text x=\"\(corner.x)\" y=\"\(corner.y)\">\(point.label)</text>"
      }
    }
    if series.hasLine { marks += "<path stroke-linecap=\"round\" d=\"\(path)\"/>" }
    return "<g class=\"series \(classes(series))\">\(marks)</g>\n"
  }
}
