// The grid of a sweep's page: a row for each design and a square for each seed. A square of a failed run leads to its timeline.

import Checking
import Experiments
import Histories

/// The runs of a sweep, seed by seed.
struct SeedGrid {
  static let assets: [String] = ["timeline.css", "seeds.css"]
  /// For each design, so many seeds are drawn, and so many of them have a timeline.
  static let mostSeeds: Int = 1_000
  static let mostTimelines: Int = 200

  struct Cell {
    let seed: UInt64
    let outcome: Validity
    let harms: [Harm]
    /// What `isNotable` runs have, up to `mostTimelines`.
    var details: Details?

    var isNotable: Bool { outcome != .holds || !harms.isEmpty }
    var harmSeverity: Validity { harms.worst?.severity ?? .holds }

    fileprivate var style: String {
      if outcome == .violated { return "failed" }
      if harmSeverity == .violated { return "lossy" }
      return outcome == .unknown ? "unsure" : isNotable ? "harmed" : "fine"
    }

    fileprivate var text: String {
      let verdict = outcome == .holds ? "no check failed" : outcome.outcomeText
      return (["seed \(seed): \(verdict)."] + harms.map(\.sentence)).joined(separator: " ")
    }
  }

  struct Details {
    /// The checks and requirements that failed or are inconclusive.
    let checks: [String]
    let replay: String?
    let events: [RunRecord.Event]
  }

  let designs: [(title: String, runs: Int, cells: [Cell])]

  /// The name of a run's timeline in the page.
  static func anchor(design: Int, seed: UInt64) -> String { "seed-\(design)-\(seed)" }

  var markup: Markup {
    let rows = designs.enumerated().map { index, design -> Markup in
      let squares = design.cells.map { cell -> Markup in
        cell.details == nil
          ? "<i class=\"\(cell.style)\" title=\"\(cell.text)\"></i>"
          : """
          <a class="\(cell.style)" href="#\(Self.anchor(design: index, seed: cell.seed))" \
          title="\(cell.text)" aria-label="\(design.title), \(cell.text)"></a>
          """
      }
      return "<div class=\"seeds\"><span>\(design.title)</span><div>\(squares)</div></div>\n"
    }
    let keys = [
      ("failed", "failed"), ("lossy", "lost writes, a broken rule or no recovery"),
      ("unsure", "inconclusive"),
      ("harmed", "discarded writes, lost updates or lost service"), ("fine", "no harm"),
    ].map { style, label -> Markup in "<li><i class=\"\(style)\"></i>\(label)</li>" }
    let isCut: Bool = designs.contains { design in
      design.runs > design.cells.count
        || design.cells.contains { $0.isNotable && $0.details == nil }
    }
    let limit: String =
      " For each design, the grid has \(grouped(Self.mostSeeds)) seeds and \(Self.mostTimelines) timelines at most."
    let timelines: [Markup] = designs.enumerated().flatMap { index, design in
      design.cells.map { timeline(of: $0, design: index) }
    }
    let hint: String =
      timelines.allSatisfy(\.isEmpty) ? "" : "Select a seed that is not green to see its timeline."
    return """
      \(rows)<ul class="seed-keys">\(keys)</ul>\(Chart.footnote(hint + (isCut ? limit : "")))
      \(timelines)
      """
  }

  private func timeline(of cell: Cell, design: Int) -> Markup {
    guard let details = cell.details else { return "" }
    let events: [RunRecord.Event] = details.events.filter { $0.kind != "mark" }
    let scale = ChartScale(fromZeroTo: events.map(\.until).filter { $0 < 1e9 }.reduce(1, max))
    func lane(_ name: String, _ style: String, _ spans: [(from: Double, until: Double)]) -> Markup {
      let bars = spans.map { span -> Markup in
        let (left, right) = (
          scale.share(max(0, span.from)), min(1, scale.share(max(0, span.until)))
        )
        return """
          <i class="\(style)" style="left:\(100 * min(left, right))%;right:\(100 - 100 * right)%;height:100%" \
          title="\(timeText(max(0, span.from)))"></i>
          """
      }
      return
        "<div class=\"lane cause\"><span>\(name)</span><div class=\"strip\">\(bars)</div></div>"
    }
    func lanes(of kind: String, _ style: String, name: (RunRecord.Event) -> String) -> [Markup] {
      let chosen: [RunRecord.Event] = events.filter { $0.kind == kind }
      return chosen.map(name).distinct.prefix(12).map { title in
        lane(title, style, chosen.filter { name($0) == title }.map { ($0.at, $0.until) })
      }
    }
    let promotions: [RunRecord.Event] = events.filter { $0.kind == "promote" }
    let primaries = promotions.map(\.about).distinct.map { region -> Markup in
      let spans = promotions.filter { $0.about == region }.map { start in
        let end = events.first { $0.kind == "step-down" && $0.about == region && $0.at >= start.at }
        return (start.at, end?.at ?? scale.ticks.last ?? 0)
      }
      return lane("primary \(region)", "leads", spans)
    }
    let ticks = scale.ticks.map { tick -> Markup in
      "<span style=\"left:\(100 * scale.share(tick))%\">\(Chart.number(tick))</span>"
    }
    let checks: String =
      details.checks.isEmpty ? "" : " (\(details.checks.joined(separator: ", ")))"
    let replay: Markup = details.replay.map { "<pre class=\"replay\">\($0)</pre>" } ?? ""
    return """
      <figure class="timeline seed" id="\(Self.anchor(design: design, seed: cell.seed))">\
      <figcaption>\(designs[design].title), \(cell.text)\(checks)</figcaption>
      \(lanes(of: "fault", "injected", name: \.name))\(primaries)\(lanes(of: "anomaly", "down", name: \.name))\
      <div class="lane axis"><span>time (s)</span><div class="ticks">\(ticks)</div></div>\(replay)</figure>

      """
  }
}
