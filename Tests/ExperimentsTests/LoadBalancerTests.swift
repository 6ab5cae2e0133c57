// A region's load balancer drops a failed zone without DNS, and downtime counts by the share of
// the clients that a failure affects.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct LoadBalancerTests {
  private static let zones: String = """
    regions: [us-east-1a, us-east-1b, us-east-1c, us-west-2a, us-west-2b]
    network: {preset: aws}
    places: [{name: virginia, near: us-east-1, clients: 6, access: 1ms}]
    strategy: {kind: crdt}
    workload: {kind: register, keys: 5, rate: 6/s, timeout: 500ms, sessions: false}
    duration: 16s

    """
  private static let fastChecks: String =
    "health-check: {interval: 500ms, timeout: 400ms, checkers: 1}"
  private static let routings: [String] = [
    "provider: route53, policy: failover, ttl: 1h",
    "provider: traffic-manager, policy: latency, ttl: 1s",
    "provider: route53, policy: weighted, weights: {us-west-2: 0}, ttl: 5m, \(fastChecks)",
    "provider: cloud-dns, policy: geolocation, locations: {default: us-east-1}",
    "provider: global-accelerator, policy: failover",
    "provider: custom, policy: anycast",
    "provider: route53, policy: simple, order: [us-east-1]",
    "policy: nearest-own",
  ]

  private func run(_ settings: [String], seed: UInt64 = 1) throws -> Run {
    var options: RunOptions = RunOptions()
    options.store = .memory
    let run: Run = try Runner.run(load(Self.zones, settings)[0], seed: seed, options).run
    #expect(run.complaints.isEmpty)
    return run
  }

  /// The last failed check ends between K - 1 and K intervals after the fault, plus its timeout.
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(1), full: 30))
  func aLostZoneWaitsOnlyForItsLoadBalancer(seed: UInt64) throws {
    var random: Random = Random(seed: seed)
    let interval: Int = 1 + random.below(2)
    let threshold: Int = 2 + random.below(3)
    let zone: String = "us-east-1" + random.pick(["a", "b", "c"])
    let balancer: String = "{interval: \(interval)s, timeout: 1s, threshold: \(threshold)}"
    let times: [Double] = try Self.routings.map { routing in
      let settings: [String] = [
        "traffic={\(routing), load-balancer: \(balancer)}", "faults=[{at: 2s, outage: \(zone)}]",
      ]
      let sample: Sample = Sample(try run(settings, seed: seed))
      let rto: Double = try #require(sample[.rto], "\(routing)")
      #expect(abs((sample[.errorTime] ?? 0) - rto / 3) < 0.3, "\(routing)")
      return rto
    }
    let least: Double = Double(interval * (threshold - 1) + 1)
    #expect(times.allSatisfy { (least - 0.1...least + Double(interval) + 0.4).contains($0) })
    #expect((times.max() ?? 0) - (times.min() ?? 0) < 0.3, "\(times)")
  }

  @Test(
    .slow,
    arguments: [
      ("outage: [us-east-1a, us-east-1b]", ["us-east-1a", "us-east-1b"]),
      ("outage: us-east-1", ["us-east-1"]),
      ("route-away: us-east-1b", ["us-east-1b"]),
      ("route-away: us-east-1", ["us-east-1"]),
      ("health-check-lies: us-east-1a, says: unhealthy", ["us-east-1a"]),
    ])
  func recordsChangeOnlyWithAllZones(fault: String, dropped: [String]) throws {
    let traffic: String =
      "traffic={policy: failover, ttl: 1s, \(Self.fastChecks), load-balancer: {interval: 1s}}"
    let run: Run = try run([traffic, "faults=[{at: 2s, \(fault)}]"])
    let figures = try #require(run.measures.traffic)
    #expect(figures.episodes.map(\.region).sorted() == dropped)
    let inOregon: Double = figures.series.suffix(2).reduce(0) { $0 + ($1.shares.last ?? 0) }
    #expect(inOregon == (dropped == ["us-east-1"] ? 1 : 0))
  }

  @Test func aZoneThatReturnsGetsItsClientsBack() throws {
    let run: Run = try run([
      "traffic={policy: failover, ttl: 1h, load-balancer: {interval: 1s}}",
      "faults=[{at: 2s, for: 6s, outage: us-east-1b}]",
    ])
    let shares: [Double] = try #require(run.measures.traffic).series[1].shares
    #expect(shares.contains(0) && shares.last == 1.0 / 3)
  }

  @Test func aRunbookRoutesAwayFromAllZonesOfARegion() throws {
    let run: Run = try run([
      "traffic={policy: failover, ttl: 1s, \(Self.fastChecks), load-balancer: {interval: 1s}}",
      "runbook={level: automatic, detect: 0s, decide: 0s, when: {at: 1s}, steps: [{do: route-away, "
        + "region: us-east-1, takes: 1s, then: {healthy: us-east-1, traffic: us-west-2}}]}",
    ])
    #expect(run.measures.traffic?.episodes.map(\.region) == ["us-east-1"])
    #expect(Sample(run)[.unverifiedSteps] == 0)
  }

  @Test(.slow, arguments: [("zone", false), ("region", true)])
  func onlyTheLossOfARegionLimitsTheTTL(kind: String, isLimited: Bool) throws {
    let entry: Decision.Entry = try decide(
      Self.zones + "requirements: {rto: 1m}\nfailures: [\(kind)]",
      ["traffic={policy: failover, ttl: 5s, \(Self.fastChecks)}", "workload.rate=2/s"])
    #expect(entry.verdict == .holds)
    #expect(BreakingPoint.all(of: entry).contains { $0.lever.title == "DNS TTL" } == isLimited)
  }

  /// Aurora recovers from the loss of a zone in 60 s. Every client waits for the primary's zone,
  /// and only the standby's own clients wait for the standby's zone.
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(2), full: 20))
  func yearlyDowntimeCountsTheAffectedClients(seed: UInt64) throws {
    var random: Random = Random(seed: seed)
    let east: Int = 1 + random.below(4)
    let west: Int = 1 + random.below(4)
    let perYear: Int = 1 + random.below(3)
    let isStandbyIdle: Bool = seed % 2 == 1
    let entry: Decision.Entry = try decide(
      """
      regions: [us-east-1, us-west-2]
      network: {preset: aws}
      places:
        - {name: boston, near: us-east-1, clients: \(east)}
        - {name: seattle, near: us-west-2, clients: \(west)}
      workload: {kind: register, keys: 100, rate: 2/s}
      traffic: {policy: \(isStandbyIdle ? "failover" : "latency"), ttl: 1s, \(Self.fastChecks)}
      strategy: {preset: aurora-global-database}
      failures: {zone: {per-year: \(perYear)}}
      requirements: {error-time: 1h}
      duration: 5s
      """)
    let inStandby: Double = isStandbyIdle ? 0 : Double(west) / Double(east + west)
    let downtime: Double = try #require(entry.candidate[.errorTime].median)
    #expect(abs(downtime - Double(perYear) * 60 * (1 + inStandby)) < 0.01, "\(downtime)")
  }
}
