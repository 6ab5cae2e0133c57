// Finds what a constant load strains most: a server, a link, the app tier or a few keys.

import Histories
import Recordings
import ScenarioFile
import Simulation

/// What limits a design at a rate that it does not sustain.
package enum Bottleneck: Sendable, Equatable {
  case cpu(region: String)
  case link(from: String, to: String)
  /// The one core that applies the writes of a logical link.
  case applyWorker(from: String, to: String)
  case appTier
  /// Concurrent writes of a key abort.
  case aborts
  /// Requests for the most popular key wait for each other.
  case hotKey
  /// Nothing is saturated.
  case delays

  package var text: String {
    switch self {
    case .cpu(let region): "CPU in \(region)"
    case .link(let from, let to): "link \(from) to \(to)"
    case .applyWorker(let from, let to): "apply on link \(from) to \(to)"
    case .appTier: "app tier"
    case .aborts: "aborts"
    case .hotKey: "hot key"
    case .delays: "network delay"
    }
  }
}

/// The use of resources in the middle of a load test.
package struct LoadPressure: Sendable {
  /// The busiest server, the share of the time that it worked, and its CPU time for each request of the load.
  package let busiestRegion: String
  package let utilization: Double
  package let cpuPerRequest: CPUTime
  package let ceiling: RateCeiling
  /// The share of the requests that aborted.
  package let aborted: Double
  /// The share of the requests that are for the most popular key.
  package let hottestKeyShare: Double
  package let bottleneck: Bottleneck
  /// Whether there is no bandwidth limit, no app tier, and no sign of contention.
  package let hasOnlyCPULimits: Bool

  /// From this utilization on, queues dominate latency.
  private static let saturation: Double = 0.8

  /// - Parameter requests: The number of requests, with those of the warm-up.
  init(_ recording: Recording, of scenario: Scenario, rows: ArraySlice<Int>, requests: Int) {
    let (topology, history) = (scenario.topology, recording.clients.history)
    let meters: [MeterReading] = Array((recording.simulation?.meters ?? []).dropLast().suffix(2))
    let seconds: Double = max(1e-9, (meters[1].at - meters[0].at).seconds)
    let busy: [Double] = zip(meters[1].cpu, meters[0].cpu).map {
      ($0.total - $1.total).seconds / Double(scenario.machine.processor.cores)
    }
    let busiest: Int = busy.indices.max { busy[$0] < busy[$1] } ?? 0
    (busiestRegion, utilization) = (topology.regions[busiest], min(1, busy[busiest] / seconds))
    let sent: Int = rows.count {
      (meters[0].at.nanoseconds..<meters[1].at.nanoseconds).contains(history.calls[$0])
    }
    cpuPerRequest = CPUTime {
      (meters[1].cpu[busiest][$0] - meters[0].cpu[busiest][$0]) / max(1, sent)
    }
    ceiling = RateCeiling(
      Array((recording.simulation?.meters ?? []).suffix(4)), requests: requests, scenario)

    let aborts: Int = recording.clients.writes.count {
      $0.refusal == .aborted && $0.row >= rows[rows.startIndex]
    }
    aborted = Double(aborts) / Double(rows.count)
    let counts: [Key: Int] = rows.reduce(into: [:]) { $0[history.keys[$1], default: 0] += 1 }
    let hottest = counts.max { ($0.value, $1.key) < ($1.value, $0.key) }
    hottestKeyShare = Double(hottest?.value ?? 0) / Double(rows.count)

    let links: [Link] = recording.simulation?.links ?? []
    let fullLink: Int? = (0..<topology.count * topology.count).first { link in
      let bits = Double(8 * (meters[1].bytes[link] - meters[0].bytes[link]))
      return links[link].bandwidth > 0
        && bits / seconds >= Self.saturation * Double(links[link].bandwidth)
    }
    func latency(ofHottest: Bool) -> LatencySummary? {
      let chosen: [Int] = rows.filter { (history.keys[$0] == hottest?.key) == ofHottest }
      return LatencyFigures(recording.clients, chosen)?.service
    }
    let hot: LatencySummary? = latency(ofHottest: true)
    // With only one key, its own median stands for requests that did not wait.
    let usual: Double = latency(ofHottest: false)?.p99 ?? hot?.p50 ?? .infinity
    if aborted > 0.005 {
      bottleneck = .aborts
    } else if let link = fullLink {
      bottleneck = .link(
        from: topology.regions[link / topology.count], to: topology.regions[link % topology.count])
    } else if Double(sent) / seconds >= Self.saturation * ceiling.perSecond {
      bottleneck = ceiling.bottleneck
    } else if utilization >= Self.saturation {
      bottleneck = .cpu(region: busiestRegion)
    } else if hottestKeyShare >= 0.01, hot?.p99 ?? 0 > 1.3 * usual {
      bottleneck = .hotKey
    } else {
      bottleneck = scenario.capacity == nil ? .delays : .appTier
    }
    let isUnlimited = scenario.capacity == nil && links.allSatisfy { $0.bandwidth == 0 }
    let isContended =
      aborts > 0 || counts.count > 1 && hot?.p50 ?? 0 > usual && hottest?.value ?? 0 > 100
    hasOnlyCPULimits = isUnlimited && !isContended
  }
}
