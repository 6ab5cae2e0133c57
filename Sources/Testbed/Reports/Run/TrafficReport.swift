// A failover as the clients saw it: its timeline, when they moved, and over time the
// share of them that was sent to each region, as a picture of a few rows. The JSON has the whole series.

import Analysis
import Histories
import Simulation
import Traffic

/// The parts of a report that tell of places and traffic.
enum TrafficReport {
  /// So many episodes are told on a terminal; the JSON has all.
  private static let mostEpisodes = 3
  private static let width = 60

  /// Empty if the scenario routes no traffic.
  static func lines(_ run: Run) -> [String] {
    guard let traffic = run.measures.traffic else { return [] }
    return traffic.episodes.prefix(mostEpisodes).flatMap(lines) + others(traffic) + records(traffic)
      + picture(traffic) + [""]
  }

  private static func lines(_ episode: FailoverEpisode) -> [String] {
    let zero = episode.fault?.at ?? episode.detected
    func since(_ time: Duration?) -> String {
      time.map { "+\(fixed(($0 - zero).seconds, 1)) s" } ?? "never"
    }
    let cause = episode.fault.map { "\($0.text) at \(fixed($0.at.seconds, 1)) s" } ?? "no fault"
    var lines = [
      "  failover      \(episode.region): \(cause)",
      "                \(episode.isByHand ? "removed by an operator" : "detected") "
        + "\(since(episode.detected)), "
        + (episode.isOfLoadBalancer ? "load balancer updated " : "DNS or routes updated ")
        + "\(since(episode.switched)); \(grouped(episode.clients)) clients were affected",
    ]
    lines += prediction(episode)
    let width = max(11, episode.moves.map(\.kind.count).max() ?? 0)
    lines += episode.moves.map { "    \(padded($0.kind, width))  \(text($0.moved))" }
    return lines
  }

  /// What settings say, beside what the last honest client did.
  private static func prediction(_ episode: FailoverEpisode) -> [String] {
    guard let predicted = episode.predicted, let last = episode.honouring?.last else { return [] }
    let terms = [
      ("detection", predicted.detection), ("propagation", predicted.propagation),
      ("TTL", predicted.timeToLive),
    ].map { "\($0) \(fixed($1.seconds, 1))" }
    let off = (last.seconds / predicted.sum.seconds - 1) * 100
    return [
      "    predicted    \(terms.joined(separator: " + ")) = \(fixed(predicted.sum.seconds, 1)) s; "
        + "the last client that honours the TTL moved at +\(fixed(last.seconds, 1)) s, "
        + "\(fixed(abs(off), 1)) % \(off < 0 ? "sooner" : "later")"
    ]
  }

  private static func text(_ moves: ClientTimes) -> String {
    func time(_ time: Duration?) -> String { time.map { "+\(fixed($0.seconds, 1)) s" } ?? "never" }
    return
      "\(grouped(moves.clients)) \(moves.clients == 1 ? "client" : "clients") moved: 50 % \(time(moves.half)), "
      + "95 % \(time(moves.most)), 100 % \(time(moves.last))"
      + (moves.never > 0 ? "; \(grouped(moves.never)) never" : "")
  }

  private static func others(_ traffic: TrafficFigures) -> [String] {
    let more = traffic.episodes.count - mostEpisodes
    return more > 0 ? ["                and \(grouped(more)) more (see --format json)"] : []
  }

  private static func records(_ traffic: TrafficFigures) -> [String] {
    var words: [String] = []
    for undone in traffic.putBack {
      words.append(
        "the reconciler restored \(undone.region) at \(fixed(undone.at.seconds, 1)) s, "
          + "after an operator removed it"
      )
    }
    if traffic.regressions > 0 {
      words.append(
        "an older plan overwrote a newer one \(Phrase.count(traffic.regressions, "time"))")
    }
    if let emptied = traffic.emptied {
      words.append("empty since \(fixed(emptied.seconds, 1)) s")
    }
    if traffic.unanswered > 0 {
      words.append("\(grouped(traffic.unanswered)) requests found no region")
    }
    return words.isEmpty ? [] : ["  DNS records   " + words.joined(separator: "; ")]
  }

  /// One row a region: how many clients were last sent there.
  private static func picture(_ traffic: TrafficFigures) -> [String] {
    let count = traffic.series.first?.shares.count ?? 0
    guard count > 1 else { return [] }
    let bars = Array("\u{2581}\u{2582}\u{2583}\u{2584}\u{2585}\u{2586}\u{2587}\u{2588}")
    let name = traffic.series.map(\.region.count).max() ?? 0
    let columns = min(width, count)
    let rows = traffic.series.filter { $0.shares.contains { $0 > 0 } }.map { region, shares in
      let line = (0..<columns).map { column -> Character in
        let share = shares[column * (count - 1) / max(1, columns - 1)]
        return share == 0 ? " " : bars[min(7, Int(share * 8))]
      }
      return "    \(padded(region, name))  \(String(line))|"
    }
    let length = Duration(nanoseconds: traffic.step.nanoseconds * Int64(count - 1))
    let legend = traffic.episodes.isEmpty ? "" : " (F fault, D detected, R routing updated)"
    return ["  clients sent to each region, from 0 to \(fixed(length.seconds, 0)) s\(legend)"]
      + rows
      + marks(traffic, columns, over: length).map {
        "    " + String(repeating: " ", count: name + 2) + $0
      }
  }

  /// Where in the picture the first failovers' steps are; a later step hides an earlier one.
  private static func marks(
    _ traffic: TrafficFigures, _ columns: Int, over length: Duration
  ) -> [String] {
    guard !traffic.episodes.isEmpty, length > .zero else { return [] }
    var line = Array(repeating: Character(" "), count: columns)
    for episode in traffic.episodes.prefix(mostEpisodes) {
      let steps: [(Character, Duration?)] = [
        ("F", episode.fault?.at), ("D", episode.detected), ("R", episode.switched),
      ]
      for case (let letter, let time?) in steps where time <= length {
        line[Int(time.seconds / length.seconds * Double(columns - 1))] = letter
      }
    }
    return [String(line)]
  }
}

extension PlaceFigures: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("place")
    json("name") { $0.name }
    json("clients") { $0.clients }
    json("operations") { $0.operations }
    json("availability") { $0.availability }
    json("errorSeconds") { $0.errorSeconds }
    json("worstErrorSeconds") { $0.worstErrorSeconds }
    json("latency") { $0.latency?.service }
    json("responseTime") { $0.latency?.response }
    json("recovery") { $0.recovery }
  }
}

extension TrafficFigures: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("traffic")
    json.list("kinds", \.kinds) { json in
      json("kind") { $0.name }
      json("clients") { $0.clients }
    }
    json.list("failovers", \.episodes) { json in
      json("region") { $0.region }
      json("fault") { $0.fault?.text }
      json("faultAt") { $0.fault?.at }
      json("detectedAt") { $0.detected }
      json("switchedAt") { $0.switched }
      json("honouring", "Clients that honour the DNS TTL.") { $0.honouring }
      json("byKind") { JSONMap($0.moves.map { ($0.kind, $0.moved) }) }
      json.optional("closedForm", \.predicted) { json in
        json("detectionSeconds") { $0.detection }
        json("propagationSeconds") { $0.propagation }
        json("timeToLiveSeconds") { $0.timeToLive }
        json("sumSeconds") { $0.sum }
      }
    }
    json("recordRegressions") { $0.regressions }
    json.list("putBack", \.putBack) { json in
      json("region") { $0.region }
      json("atSeconds") { $0.at }
    }
    json("recordEmptiedAt") { $0.emptied }
    json("requestsWithoutRegion") { $0.unanswered }
    json("stepSeconds") { $0.step }
    json("shareByRegion", "Each region's share of the traffic, one number per time step.") {
      JSONMap($0.series.map { ($0.region, $0.shares) })
    }
  }
}

extension ClientTimes: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("times", "When clients were served again. Null if they never were.")
    json("clients") { $0.clients }
    json("never") { $0.never }
    json("firstSeconds") { $0.first }
    json("p50Seconds") { $0.half }
    json("p95Seconds") { $0.most }
    json("p100Seconds") { $0.last }
  }
}
