// A map of one design's regions and links. It contains every state of the run. An element that applies only at some times lists
// them in `data-during`, and region-map.js shows the elements that apply at the slider's time.

import Analysis
import Foundation
import Histories
import ScenarioFile
import Simulation

/// The regions of a run, with partitions, failed regions, primaries and clients over time.
struct RegionMap {
  static let assets = ["region-map.css", "region-map.js"]
  /// With more regions, the labels of the links would overlap.
  private static let mostLabelledRegions = 5

  /// A period in seconds since the first operation.
  private typealias Span = (from: Double, until: Double)

  private let run: Run
  private let series: RunSeries
  private let centres: [(x: Double, y: Double)]
  private let conditions: [(condition: FaultEffects.Condition, spans: [Span])]

  /// Returns the map above its time slider.
  ///
  /// - Parameter isEditable: Makes the regions and links buttons.
  func withSlider(isEditable: Bool) -> Markup {
    let time = TimeAxis([series.scenario])
    let hasZones = run.topology.cloudRegions.count < run.topology.count
    let zones = hasZones ? " A wide link joins two zones of one region." : ""
    let homes: String =
      series.scenario.homes != nil
      ? " With homes, each region lists the first integer keys that it owns." : ""
    return """
      <div class="maps" data-unit="\(time.unit.name)" data-unit-seconds="\(time.unit.seconds)">
      \(isEditable ? editableFigure : figure)<div class="slider">
      <label>Time <output>\(fixed(time.position(initial), 2)) \(time.unit.name)</output></label>
      <div class="track"><input type="range" aria-label="Time" min="0" \
      max="\(JSON.decimal(time.seconds))" step="any" value="\(JSON.decimal(initial))"></div>
      <div class="tools"><button type="button" data-play>Play</button></div>
      </div>
      <p class="note">A link's label is its round-trip time.\(zones) A dashed red link is partitioned. \
      A dotted yellow link drops, delays or duplicates some packets. \
      A region is marked as primary while it considers itself the primary.\(homes)</p>
      </div>
      """
  }

  /// The time that the map shows when it opens: the middle of the first fault.
  private var initial: Double {
    series.faults.periods.min { $0.from < $1.from }.map { ($0.from.seconds + $0.until.seconds) / 2 }
      ?? 0
  }

  init(_ run: Run, _ series: RunSeries) {
    (self.run, self.series) = (run, series)
    let count = run.topology.count
    let stretch: Double = count <= 4 ? 1 : 0.5 + Double(count) / 5
    // The zones of a region are neighbours on the ring.
    let ring = run.topology.cloudRegions.flatMap(run.topology.members)
    centres = run.topology.ids.map { region -> (x: Double, y: Double) in
      let index = ring.firstIndex(of: region) ?? region.index
      guard count > 2 else { return (count == 1 ? 0 : Double(index) * 280 - 140, 0) }
      let angle = 2 * Double.pi * Double(index) / Double(count)
      let (width, height): (Double, Double) = count == 3 ? (160, 90) : (146, 120)
      return ((sin(angle) * width * stretch).rounded(), (-cos(angle) * height * stretch).rounded())
    }
    let periods = series.faults.periods
    conditions = Dictionary(grouping: periods.indices) { periods[$0].condition }.values
      .sorted { $0[0] < $1[0] }
      .map { indices in
        let spans = indices.map { (periods[$0].from.seconds, periods[$0].until.seconds) as Span }
        return (periods[indices[0]].condition, spans)
      }
  }

  private var end: Double { series.scenario.duration.seconds }

  private var primaries: [PrimaryPeriod] {
    run.primaryPeriods(until: series.scenario.duration).filter { $0.from.seconds < end }
  }

  private var figure: Markup {
    // Assets/play-messages.js finds each region's box by these.
    let corners: [Markup] = centres.enumerated().map { index, centre in
      "<rect x=\"\(centre.x - 72)\" y=\"\(centre.y - 30)\" data-region=\"\(index)\"></rect>"
    }
    return """
      <figure class="board">\(drawing(role: "img", regions: corners))\
      <figcaption>The regions of \(run.designName) at the slider's time.</figcaption></figure>
      """
  }

  private var editableFigure: Markup {
    let names = run.topology.regions
    let links = pairs.map { from, to -> Markup in
      let (start, end) = (centres[from], centres[to])
      let (x, y) = (end.x - start.x, end.y - start.y)
      return """
        <rect class="target band" y="-11" width="\(hypot(x, y))" height="22" \
        transform="translate(\(start.x) \(start.y)) rotate(\(atan2(y, x) * 180 / .pi))" role="button" tabindex="0" \
        data-link="\(from) \(to)"><title>Cut or restore the link between \(names[from]) and \(names[to])</title></rect>
        """
    }
    let regions = centres.enumerated().map { index, centre -> Markup in
      """
      <rect class="target" x="\(centre.x - 72)" y="\(centre.y - 30)" width="144" height="60" rx="8" role="button" \
      tabindex="0" data-region="\(index)"><title>Stop or restart \(names[index])</title></rect>
      """
    }
    return """
      <figure class="board">\(drawing(role: "group", links: links, regions: regions))\
      <figcaption>Click a link to cut it, or a region to stop it.</figcaption></figure>
      """
  }

  /// - Parameters:
  ///   - links: Elements above the links and below the regions.
  ///   - regions: Elements above the regions.
  private func drawing(role: String, links: [Markup] = [], regions: [Markup] = []) -> Markup {
    let half = max(222, (centres.map(\.x).max() ?? 0) + 76)
    let top = (centres.map(\.y).min() ?? 0) - 34
    let height = (centres.map(\.y).max() ?? 0) + 34 - top
    // Partitions are drawn over degraded links.
    let faults = [false, true].flatMap { isCut in
      conditions.map { faultyLinks($0.condition, $0.spans, isCut: isCut) }
    }
    let states = conditions.map { condition, spans -> Markup in
      "<li\(during(spans))>\(description(of: condition))</li>"
    }
    let moves = series.homeMoves.map { move, from, until -> Markup in
      let (entry, home, owner) = (
        run.topology.name(of: move.entry), run.topology.name(of: move.home),
        run.topology.name(of: move.owner)
      )
      return
        "<li\(during([(from.seconds, until.seconds)]))>\(entry) has moved the keys of \(home) to \(owner)</li>"
    }
    return """
      <svg class="map" viewBox="\(-half) \(top) \(2 * half) \(height)" role="\(role)" \
      aria-label="Regions and links of \(run.designName)">
      \(pairs.map { line($0.0, $0.1, style(ofLink: $0)) })\(faults)\(roundTrips)\(links)\
      \(centres.indices.map(node))\(regions)</svg>
      <ul class="states">\(states)\(moves)</ul>
      """
  }

  /// Returns the attributes that show an element only in some periods. A period that reaches the end of the load stays open.
  private func during(_ spans: [Span]) -> Markup {
    let spans = spans.map { ($0.from, $0.until >= end ? 1e9 : $0.until) }
    let bounds = spans.map { "\(JSON.decimal($0.0)) \(JSON.decimal($0.1))" }
    let isShown = spans.contains { $0.0 <= initial && initial < $0.1 }
    return " data-during=\"\(bounds.joined(separator: " "))\"\(isShown ? "" : " hidden")"
  }

  // MARK: Links

  private var pairs: [(Int, Int)] {
    centres.indices.flatMap { first in (first + 1..<centres.count).map { (first, $0) } }
  }

  private func style(ofLink pair: (Int, Int)) -> String {
    let regions = [pair.0, pair.1].map { run.topology.cloudRegion(of: Region.ID($0)) }
    return regions[0] == regions[1] ? "link zones" : "link"
  }

  /// - Parameter isOneWay: Draws only the half at the receiver.
  private func line(_ from: Int, _ to: Int, _ style: String, isOneWay: Bool = false) -> Markup {
    let start = isOneWay ? point(from, to, 0.5) : centres[from]
    return
      "<path class=\"\(style)\" d=\"M\(start.x) \(start.y)L\(centres[to].x) \(centres[to].y)\"/>"
  }

  private func point(_ from: Int, _ to: Int, _ share: Double) -> (x: Double, y: Double) {
    let (start, end) = (centres[from], centres[to])
    return (start.x + (end.x - start.x) * share, start.y + (end.y - start.y) * share)
  }

  private var roundTrips: [Markup] {
    let count = centres.count
    guard count <= Self.mostLabelledRegions else { return [] }
    let links = series.scenario.network.makeNetwork(seed: run.seed).links
    return pairs.map { from, to in
      let trip = links[from * count + to].latency.base + links[to * count + from].latency.base
      // The diagonals of four regions cross in the middle.
      let (x, y) = point(from, to, count == 4 && to - from == 2 ? 0.36 : 0.5)
      return "<text class=\"trip\" x=\"\(x)\" y=\"\(y + 4)\">\(timeText(trip.seconds))</text>"
    }
  }

  private func faultyLinks(_ condition: FaultEffects.Condition, _ spans: [Span], isCut: Bool)
    -> Markup
  {
    switch (condition, isCut) {
    case (.partitioned(let routes), true), (.degraded(let routes), false):
      let lines = Self.undirected(routes).map { route, isOneWay in
        line(route.from, route.to, "erased", isOneWay: isOneWay)
          + line(route.from, route.to, isCut ? "partitioned" : "degraded", isOneWay: isOneWay)
      }
      return "<g\(during(spans))>\(lines)</g>\n"
    default: return ""
    }
  }

  /// Merges the two directions of each link.
  private static func undirected(_ routes: [FaultEffects.Route])
    -> [(route: FaultEffects.Route, isOneWay: Bool)]
  {
    let all = Set(routes.map { [$0.from, $0.to] })
    return routes.map { (route: $0, isOneWay: !all.contains([$0.to, $0.from])) }
      .filter { $0.isOneWay || $0.route.from < $0.route.to }
  }

  private func description(of condition: FaultEffects.Condition) -> String {
    let names = run.topology.regions
    func list(_ routes: [FaultEffects.Route]) -> String {
      let links = Self.undirected(routes).map { route, isOneWay in
        "\(names[route.from]) \(isOneWay ? "→" : "↔") \(names[route.to])"
      }
      return links.prefix(6).joined(separator: ", ")
        + (links.count > 6 ? " and \(links.count - 6) more" : "")
    }
    return switch condition {
    case .partitioned(let routes): "Partitioned: \(list(routes))"
    case .degraded(let routes): "Degraded: \(list(routes))"
    case .down(let region): "\(names[region]) is down"
    case .paused(let region): "\(names[region]) is paused"
    case .unreachable(let region): "Clients cannot reach \(names[region])"
    case .diskFault(let region): "\(names[region]) has a disk fault"
    }
  }

  // MARK: Regions

  /// Each state covers the states before it, so the most severe state is visible.
  private func node(_ region: Int) -> Markup {
    func spans(_ condition: FaultEffects.Condition) -> [Span] {
      conditions.first { $0.condition == condition }?.spans ?? []
    }
    func box(_ style: String, _ label: String) -> Markup {
      """
      <rect class="\(style)" x="-72" y="-30" width="144" height="60" rx="8"/>\
      <text class="role \(style)" y="5">\(label)</text>
      """
    }
    let leading = primaries.filter { $0.region.index == region }
    let states: [(style: String, label: String, spans: [Span])] = [
      ("primary", "primary", leading.map { ($0.from.seconds, $0.until.seconds) }),
      (
        "split", "rival primary",
        run.splitBrains.filter { $0.region.index == region }.map {
          ($0.from.seconds, $0.until.seconds)
        }
      ),
      ("paused", "paused", spans(.paused(region: region))),
      ("down", "down", spans(.down(region: region))),
    ]
    let boxes = states.filter { !$0.spans.isEmpty }.map { state -> Markup in
      "<g\(during(state.spans))>\(box(state.style, state.label))</g>"
    }
    let isWitness = series.scenario.strategy.strategy.witness?.index == region
    let homes: [Region.ID] = series.scenario.homes?.regions ?? []
    let role: String? = homes.firstIndex(of: Region.ID(region)).map {
      "home of \($0), \($0 + homes.count), …"
    }
    let name = run.topology.regions[region]
    // Only the suffix distinguishes the zones of a region.
    let parent = run.topology.cloudRegion(of: Region.ID(region))
    let suffix = String(name.dropFirst(parent.count))
    return """
      <g transform="translate(\(centres[region].x) \(centres[region].y))"><title>\(name)</title>\
      \(box("up", isWitness ? "witness" : role ?? "up"))\(boxes)\
      <text class="name" y="-11">\(parent.cut(to: 18 - suffix.count) + suffix)</text>\(clients(of: region))</g>

      """
  }

  private func clients(of region: Int) -> [Markup] {
    var spans: [Int: [Span]] = [:]
    for (index, count) in series.clients[region].enumerated() {
      let range = series.grid.seconds(of: index)
      let isSame = index > 0 && series.clients[region][index - 1] == count
      let from = isSame ? spans[count]?.popLast()?.from : nil
      spans[count, default: []].append((from ?? range.lowerBound, range.upperBound))
    }
    return spans.sorted { $0.key < $1.key }.map { count, spans in
      "<text y=\"21\"\(during(spans))>\(grouped(count)) client\(count == 1 ? "" : "s")</text>"
    }
  }
}
