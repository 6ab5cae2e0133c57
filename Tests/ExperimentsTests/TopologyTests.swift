// Synchronous standbys in other zones with a lagging replica, and health checks that test the database.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct TopologyTests {
  private static let standbys = """
    regions: [us-east-1a, us-east-1b, us-east-1c, us-west-2]
    network: {preset: aws}
    places: [{name: virginia, near: us-east-1, clients: 4, access: 1ms}]
    strategy: {kind: async-primary, failover: automatic, acknowledge: one, lag: 1s}
    workload: {kind: register, keys: 5, rate: 5/s, timeout: 1s}
    traffic: {provider: custom, policy: latency, ttl: 1s, health-check: {interval: 1s, timeout: 500ms, checkers: 1},
      load-balancer: {interval: 1s}}
    operator: {takes: 8s}
    duration: 20s

    """

  private func run(_ text: String, _ settings: [String], seed: UInt64 = 1) throws -> Run {
    var options = RunOptions()
    options.store = .memory
    let run = try Runner.run(load(text, settings)[0], seed: seed, options).run
    #expect(run.complaints.isEmpty)
    return run
  }

  private func primaries(_ run: Run) -> [String] {
    run.roles.filter(\.isPrimary).map { run.topology.name(of: $0.region) }
  }

  @Test func aLostZoneLosesNothingAndStaysInItsRegion() throws {
    let run = try run(Self.standbys, ["faults=[{at: 5s, outage: us-east-1a}]"])
    let sample = Sample(run)
    #expect(sample[.rpoExposure] == 0 && sample[.rto] ?? 99 < 8)
    #expect(sample[.steadyWriteP99] ?? 1 < 0.01)
    #expect(primaries(run).count == 2 && primaries(run)[1].hasPrefix("us-east-1"))
  }

  @Test func aLostRegionWaitsForTheOperatorAndLosesTheLag() throws {
    let run = try run(Self.standbys, ["faults=[{at: 5s, outage: us-east-1}]"])
    let sample = Sample(run)
    #expect((1.0...1.15).contains(sample[.rpoExposure] ?? 0))
    #expect((8.0...9).contains(sample[.rto] ?? 0) && primaries(run).last == "us-west-2")
    let phases = try #require(run.evidence.recovery)
    #expect(abs(phases.detection - 8) < 0.01 && abs(phases.total - (sample[.rto] ?? 0)) < 1e-9)
  }

  @Test(arguments: ["us-east-1a", "us-east-1b"])
  func halfOfAPairOfZonesServesAlone(zone: String) throws {
    let settings = [
      "regions=[us-east-1a, us-east-1b, us-west-2]", "faults=[{at: 5s, outage: \(zone)}]",
    ]
    let run = try run(Self.standbys, settings)
    let sample = Sample(run)
    #expect(sample[.rpoExposure] == 0 && sample[.rto] ?? 99 < 8)
    #expect(primaries(run).allSatisfy { $0.hasPrefix("us-east-1") })
  }

  @Test(arguments: [("failover", true), ("latency", false)])
  func edgesCanPreferADistantRegion(policy: String, isDistant: Bool) throws {
    let settings = [
      "regions=[us-west-2, us-east-1]", "strategy={kind: crdt}", "duration=3s",
      "traffic={provider: front-door, policy: \(policy)}",
    ]
    let median = try #require(Sample(run(Self.standbys, settings))[.p50])
    #expect((median > 0.05) == isDistant)
  }

  @Test func anIsolatedReplicaNeverPromotesItself() throws {
    let run = try run(Self.standbys, ["faults=[{at: 3s, for: 12s, isolate: us-east-1}]"])
    #expect(primaries(run) == ["us-east-1a"] && run.measures.service.availability == 1)
  }

  @Test func aSwitchOverToAnotherRegionLosesNothing() throws {
    let run = try run(Self.standbys, ["faults=[{at: 5s, switch-over: us-west-2}]"])
    #expect(primaries(run) == ["us-east-1a", "us-west-2"] && run.measures.data.losses.isEmpty)
  }

  /// Without a promotion of another region, the zones behave as one fenced cluster.
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(1), full: 40))
  func crashesAndPartitionsLoseNoWrite(seed: UInt64) throws {
    let faults =
      "faults=[{every: 5s, for: 2s, crash: any}, {every: 9s, for: 5s, partition: random}]"
    let text = Self.standbys.replacing("operator: {takes: 8s}\n", with: "")
    let run = try run(
      text, [faults, "duration=40s", "expect={linearizable: holds, no-lost-writes: holds}"],
      seed: seed)
    #expect(run.verdict == .holds && !primaries(run).contains("us-west-2"))
  }

  @Test(.slow, arguments: [("endpoint", false), ("database", true)])
  func onlyChecksOfTheDatabaseMoveClientsFromAnIsolatedRegion(depth: String, recovers: Bool) throws
  {
    let text = threeRegions + "strategy: {kind: raft}\nfaults: [{at: 2s, for: 18s, isolate: a}]"
    let run = try run(text, ["duration=20s", "traffic.health-check.depth=\(depth)"])
    #expect((Sample(run)[.rto] ?? .infinity < 8) == recovers && run.verdict == .holds)
  }

  @Test(.slow) func theTemplatesWinnerPassesAnIsolationThatOutlastsItsRTO() throws {
    let comparison = try compare(DecisionTemplate.text(name: "shop"))
    let winner = try #require(comparison.decision.ranking.first)
    #expect(winner.candidate.name == "warm standby" && comparison.decision.open.isEmpty)
    #expect(winner.candidate.scenario.failures.first { $0.kind == .isolation }?.length == nil)
    #expect(winner.cells(.holds).contains("isolation:us-east-1"))
  }
}
