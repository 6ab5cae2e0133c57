// Finds what a constant load strains most: a resource of CapacityModel.swift, or a few keys.

import Histories
import Recordings
import ScenarioFile
import Simulation
import Traffic

/// The use of resources in a load test.
package struct LoadPressure: Sendable {
  /// The share of the busiest server's time that the load needs, and its CPU time for each request.
  package let utilization: Double
  package let cpuPerRequest: CPUTime
  package let ceiling: RateCeiling
  /// The share of the requests that aborted.
  package let aborted: Double
  /// The share of the requests that are for the most popular key; nil if it is unknown.
  package let hottestKeyShare: Double?
  package let bottleneck: Bottleneck
  /// Whether `ceiling` covers every limit that the run shows. It does not cover aborts, waiting
  /// without a metered lock, or an app tier with an autoscaler or a bounded queue.
  package let hasOnlyMeteredLimits: Bool
  /// Where reads spend their CPU time, such as "us-east-1" or "each region". Nil if they spend none, and for SQL, whose reads differ in cost.
  package let readServers: String?

  /// The region of the server with that utilization.
  private let busiestRegion: String

  /// From this utilization on, the holders of locks mostly wait for a core.
  private static let fullCores: Double = 0.95
  /// From this utilization on, queues dominate latency.
  private static let saturation: Double = 0.8
  /// From this utilization on, about as large a share of a key's requests waits for its lock.
  private static let busyLock: Double = 0.25

  /// - Parameter requests: The number of requests, with those of the warm-up.
  init(
    _ recording: Recording, of scenario: Scenario, rows: ArraySlice<Int>, requests: Int,
    busiestLock: LockUse?
  ) {
    let (topology, history) = (scenario.topology, recording.clients.history)
    let meters: [MeterReading] = Array((recording.simulation?.meters ?? []).dropLast().suffix(2))
    let sent: Int = rows.count {
      (meters[0].at.nanoseconds..<meters[1].at.nanoseconds).contains(history.calls[$0])
    }
    let rate: Double = Double(sent) / max(1e-9, (meters[1].at - meters[0].at).seconds)
    let times: [CPUTime] = topology.ids.map {
      Self.cpuPerRequest(at: $0.index, recording, requests: requests)
    }
    let busiest: Int = times.indices.max { times[$0].total < times[$1].total } ?? 0
    cpuPerRequest = times[busiest]
    busiestRegion = topology.regions[busiest]
    utilization = min(
      1, rate * cpuPerRequest.total.seconds / Double(scenario.machine.processor.cores))
    ceiling = RateCeiling(recording, of: scenario, requests: requests)
    readServers = Self.readServers(recording, scenario)

    let aborts: Int = recording.clients.writes.count {
      $0.refusal == .aborted && $0.row >= rows[rows.startIndex]
    }
    aborted = Double(aborts) / Double(rows.count)
    // SQL and transactions have no single key, so only their locks show a popular one.
    let keyed: [Int] = rows.filter {
      recording.callRecord == nil && history.shapes[$0] != .steps && history.shapes[$0] != .map
    }
    let counts: [Key: Int] = keyed.reduce(into: [:]) { $0[history.keys[$1], default: 0] += 1 }
    let hottest = counts.max { ($0.value, $1.key) < ($1.value, $0.key) }
    hottestKeyShare =
      hottest.map { Double($0.value) / Double(rows.count) }
      ?? busiestLock.map { min(1, $0.perRequest) }

    func latency(ofHottest: Bool) -> LatencySummary? {
      let chosen: [Int] = keyed.filter { (history.keys[$0] == hottest?.key) == ofHottest }
      return LatencyFigures(recording.clients, chosen)?.service
    }
    let hot: LatencySummary? = latency(ofHottest: true)
    // With only one key, its own median stands for requests that did not wait.
    let usual: Double = latency(ofHottest: false)?.p99 ?? hot?.p50 ?? .infinity
    let waitsInSQL: Int = recording.callRecord?.contention?.lockWaits ?? 0
    let lockUtilization: Double = busiestLock?.utilization(at: rate) ?? 0
    let hasHotKey: Bool =
      keyed.isEmpty
      ? 100 * waitsInSQL >= requests || lockUtilization >= Self.busyLock
      : hottestKeyShare ?? 0 >= 0.01 && hot?.p99 ?? 0 > 1.3 * usual
    // Deadlocks and wounds abort the transactions that wait for a busy lock.
    let isLockBusy: Bool = lockUtilization >= Self.busyLock
    if aborted > 0.005 {
      bottleneck = (isLockBusy ? busiestLock?.bottleneck : nil) ?? .aborts
    } else if rate >= Self.saturation * ceiling.perSecond {
      bottleneck = ceiling.bottleneck
    } else if utilization >= Self.saturation {
      bottleneck = .cpu(region: topology.regions[busiest])
    } else if hasHotKey {
      bottleneck = (keyed.isEmpty ? busiestLock?.bottleneck : nil) ?? .hotKey
    } else {
      bottleneck = scenario.capacity == nil ? .delays : .appTier
    }
    let clientLinks = (recording.simulation?.links ?? []).dropFirst(topology.count * topology.count)
    let tiers: [TierRules] = scenario.capacity?.tiers ?? []
    let isUnlimited: Bool =
      tiers.allSatisfy { $0.autoscaler == nil && $0.longestQueue == nil }
      && clientLinks.allSatisfy { $0.bandwidth == 0 }
    let waits = counts.count > 1 && hot?.p50 ?? 0 > usual && hottest?.value ?? 0 > 100
    let hasLocks = meters[1].servers.contains { $0.lockTime > .zero }
    hasOnlyMeteredLimits = isUnlimited && aborts == 0 && (hasLocks || !waits && waitsInSQL == 0)
  }

  /// Returns the cause of a limit. A lock is only a symptom if its holders wait for full cores.
  package func cause(of limit: Bottleneck) -> Bottleneck {
    switch limit {
    case .locks where utilization >= Self.fullCores, .hotKey where utilization >= Self.fullCores:
      .cpu(region: busiestRegion)
    default: limit
    }
  }

  /// Measures to the end of the run, because a replica does its work one replication lag after the
  /// request. Heartbeats do not count.
  private static func cpuPerRequest(at region: Int, _ recording: Recording, requests: Int)
    -> CPUTime
  {
    let meters: [MeterReading] = recording.simulation?.meters ?? []
    let (start, end) = (meters[meters.count - 4], meters[meters.count - 1])
    let idle: MeterReading = meters.dropLast(4).last ?? start
    let idleSpans: Double =
      idle.at < start.at ? (end.at - start.at).seconds / (start.at - idle.at).seconds : 0
    return CPUTime { cause in
      let used: Double = (end.cpu[region][cause] - start.cpu[region][cause]).seconds
      let heartbeats: Double =
        cause == .message ? (start.cpu[region][cause] - idle.cpu[region][cause]).seconds : 0
      let seconds: Double = max(0, used - idleSpans * heartbeats) / Double(requests)
      return .nanoseconds(Int64(seconds * 1e9))
    }
  }

  private static func readServers(_ recording: Recording, _ scenario: Scenario) -> String? {
    let history = recording.clients.history
    let times = recording.simulation?.meters.last?.cpu.map { $0[.read].seconds } ?? []
    let total = times.reduce(0, +)
    let reads = (0..<history.count).count(where: history.isReadOnly)
    guard total > 0, reads > 0, recording.callRecord == nil else { return nil }
    let copies = (total / scenario.machine.processor.costs[.read].seconds / Double(reads)).rounded()
    if copies > 1 { return "\(Int(copies)) replicas" }
    return times.firstIndex { $0 > 0.9 * total }.map { scenario.topology.regions[$0] }
      ?? "own region"
  }
}
