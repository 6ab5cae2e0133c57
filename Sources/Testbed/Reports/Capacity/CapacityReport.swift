// Load against capacity: for each region what came, what was of use and what was not; what the loss of a
// region does to the others, by arithmetic and as measured; what clients sent again; and the load over time
// as a picture of one row a region. The JSON has the whole series.

import Analysis
import Histories
import ScenarioFile
import Simulation
import Traffic

/// The part of a report that tells of app tiers and retries.
package enum CapacityReport {
  private static let width = 60

  /// What the loss of a region would do to the others, if that is known before any run and too much for
  /// them; nil otherwise, and where clients would not go to them.
  package static func warning(_ scenario: Scenario) -> String? {
    guard scenario.clientsMove, let plan = scenario.capacity, scenario.topology.count > 1,
      let headroom = plan.headroom(scenario.workload.load, scenario.traffic),
      let worst = headroom.worst, let busiest = headroom.busiest(without: worst),
      headroom.load(without: worst) > 1
    else { return nil }
    let later =
      plan.tiers.contains { $0.autoscaler != nil }
      ? ", until the autoscaler has added replicas" : ""
    return "no headroom: if \(scenario.topology.regions[worst]) fails, "
      + "\(scenario.topology.regions[busiest]) can serve \(fixed(headroom.capacity[busiest], 1)) of "
      + "\(fixed(headroom.offered(to: busiest, without: worst), 1)) requests per second, a load of "
      + "\(fixed(headroom.load(without: worst) * 100, 0)) %\(later)"
  }

  /// Nothing where there are neither.
  static func lines(_ run: Run) -> [String] {
    let measures = run.measures
    var lines = measures.requests.retries.map { [text($0)] } ?? []
    if let capacity = measures.capacity {
      let name = capacity.regions.map(\.region.count).max() ?? 0
      lines += capacity.regions.flatMap { tier($0, name) }
      lines += headroom(capacity)
      lines += capacity.commits.map(text) + picture(capacity, name)
    }
    guard !lines.isEmpty else { return [] }
    lines.insert(
      "  at the end    \(percentText(measures.service.finalAvailability)) available in the last quarter of the load",
      at: 0)
    return lines + [""]
  }

  private static func text(_ retries: RetryFigures) -> String {
    "  retries       \(fixed(retries.amplification, 2)) requests per operation: "
      + "\(grouped(retries.retries)) retries, \(grouped(retries.denied)) denied by the budget, "
      + "\(grouped(retries.exhausted)) abandoned"
  }

  private static func tier(_ tier: TierFigures, _ width: Int) -> [String] {
    func part(_ part: TierFigures.Part?) -> String {
      part.map { "load \(fixed($0.load * 100, 0)) %, busy \(fixed($0.utilisation * 100, 0)) %" }
        ?? "none"
    }
    let counts = tier.replicas.map { String($0.count) }
    let changes = counts.count > 4 ? [counts[0], "..."] + counts.suffix(2) : counts
    var words = [
      "longest queue \(grouped(tier.longestQueue))",
      "served \(grouped(tier.served)), \(grouped(tier.wasted)) of them after the client timed out",
    ]
    if tier.shed + tier.expired > 0 {
      words.append("shed \(grouped(tier.shed)), expired \(grouped(tier.expired))")
    }
    if tier.lost > 0 { words.append("lost \(grouped(tier.lost))") }
    if tier.stockOuts > 0 { words.append("\(grouped(tier.stockOuts)) stock-outs") }
    if tier.reverted > 0 { words.append("\(grouped(tier.reverted)) changes reverted") }
    return [
      "  capacity      \(padded(tier.region, width))  replicas \(changes.joined(separator: " > ")); "
        + "before faults \(part(tier.early)); last quarter \(part(tier.late))",
      "                " + String(repeating: " ", count: width) + "  "
        + words.joined(separator: "; "),
    ]
  }

  /// What the arithmetic says, and what came out.
  private static func headroom(_ capacity: CapacityFigures) -> [String] {
    guard let headroom = capacity.headroom, let worst = headroom.worst,
      let busiest = headroom.busiest(without: worst)
    else { return [] }
    let load = headroom.load(without: worst)
    let gone = capacity.regions.indices.filter { capacity.regions[$0].late == nil }
    var line =
      "  headroom      if \(capacity.regions[worst].region) fails, "
      + "\(capacity.regions[busiest].region) has a utilization of \(fixed(load * 100, 0)) %"
    let late = capacity.regions.compactMap { tier in tier.late.map { (tier.region, $0.load) } }
    if let lost = gone.first, gone.count == 1, let most = late.max(by: { $0.1 < $1.1 }) {
      line +=
        "; measured without \(capacity.regions[lost].region): \(most.0) \(fixed(most.1 * 100, 0)) %"
    }
    return [line]
  }

  private static func text(_ commit: CommitFigures) -> String {
    let times = commit.reached.map { region, after in
      "\(region) " + (after.map { "+\(fixed($0.seconds, 0)) s" } ?? "never")
    }
    let drift = commit.drift.map { "; regions differed for \(fixed($0.seconds, 0)) s" } ?? ""
    return
      "  commit        at \(fixed(commit.at.seconds, 0)) s: \(times.joined(separator: ", "))\(drift)"
  }

  /// One row a region; full height is twice what it can serve.
  private static func picture(_ capacity: CapacityFigures, _ name: Int) -> [String] {
    let bars = Array("\u{2581}\u{2582}\u{2583}\u{2584}\u{2585}\u{2586}\u{2587}\u{2588}")
    let count = capacity.regions.first?.series.count ?? 0
    guard count > 1 else { return [] }
    let columns = min(width, count)
    let length = capacity.step * count
    return [
      "  load of each region, from 0 to \(fixed(length.seconds, 0)) s (\(bars[3]) is full capacity)"
    ]
      + capacity.regions.map { tier in
        let line = (0..<columns).map { column -> Character in
          guard let load = tier.series[column * (count - 1) / max(1, columns - 1)].load else {
            return " "
          }
          return bars[max(0, min(7, Int((load * 4).rounded(.up)) - 1))]
        }
        return "    \(padded(tier.region, name))  \(String(line))|"
      }
  }
}

extension RetryFigures: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json("operations") { $0.operations }
    json("retries") { $0.retries }
    json("deniedByBudget") { $0.denied }
    json("givenUp") { $0.exhausted }
    json("amplification") { $0.amplification }
  }
}

extension CapacityFigures: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("capacity")
    json.list("regions", \.regions) { json in
      json("region") { $0.region }
      json.list("replicas", \.replicas) { json in
        json("at") { $0.at }
        json("count") { $0.count }
      }
      json("beforeFaults") { $0.early }
      json("lastQuarter") { $0.late }
      json("served") { $0.served }
      json("wasted") { $0.wasted }
      json("shed") { $0.shed }
      json("expired") { $0.expired }
      json("lost") { $0.lost }
      json("longestQueue") { $0.longestQueue }
      json("wait") { $0.wait }
      json("stockOuts") { $0.stockOuts }
      json("reverted") { $0.reverted }
      json("loads") { $0.series.map(\.load) }
      json("queues") { $0.series.map(\.queue) }
    }
    // An infinite load is written as null.
    json("headroom") { capacity in
      capacity.headroom.map { headroom in
        JSONMap<Double?>(
          capacity.regions.enumerated().map { ("without " + $1.region, headroom.load(without: $0)) }
        )
      }
    }
    json.list("commits", \.commits) { json in
      json("at") { $0.at }
      json("reachedAfterSeconds") { JSONMap($0.reached.map { ($0.region, $0.after) }) }
      json("driftSeconds") { $0.drift }
    }
    json("stepSeconds") { $0.step }
  }
}

extension TierFigures.Part: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("load")
    json("arrivalsPerSecond") { $0.arrivals }
    json("capacityPerSecond") { $0.capacity }
    json("load") { $0.load }
    json("utilisation") { $0.utilisation }
  }
}
