// RTO, `survive: region` and permanent failures.

import Splitbrain
import TestSupport
import Testing

@Suite struct RecoveryTests {
  private func decision(_ text: String) throws -> Decision {
    var comparison = Comparison(try scenarios(text), seeds: 2)
    comparison.run(.forDecisions, threads: 1)
    return Decision(comparison.candidates)
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 2,
      of: [
        "mix: {read: 90, update: 10}, think: 1s", "mix: {read: 100}", "mix: {write: 1}, think: 10m",
        "kind: bank", "kind: rw-register, max-steps: 1, mix: {read: 80, write: 20}",
      ]))
  func recoveryDoesNotDependOnWhatClientsTry(workload: String) throws {
    let run = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {clients-per-region: 100, timeout: 1s, \(workload.contains("think") ? workload : workload + ", think: 5s")}
      duration: 60s
      faults: [{at: 10s, for: 30s, outage: a}]
      """)
    #expect((30...30.1).contains(run["rto"]) && run["rto-first"] == run["rto-last"])
  }

  /// The standby is promoted 30 s after the outage, if the run lasts that long.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        (20, "1m", Validity.unknown), (20, "10s", .violated), (50, "1m", .holds),
        (50, "10s", .violated),
      ]))
  func aShortRunCannotFailALongLimit(seconds: Int, limit: String, expected: Validity) throws {
    let decision = try decision(
      """
      regions: [a, b]
      places: [{name: users, near: b, clients: 4}]
      strategy: {kind: async-primary, failover: manual, fencing: false}
      workload: {think: 500ms, timeout: 1s}
      duration: \(5 + seconds)s
      faults: [{at: 5s, outage: a}\(seconds > 30 ? ", {at: 35s, promote: b}" : "")]
      requirements: {rto: \(limit), survive: region}
      """)
    let design = decision.entries[0].candidate
    let findings = design.scenario.requirements.map { Finding($0, design.samples) }
    #expect(findings.map(\.verdict) == [expected, seconds > 30 ? .holds : expected])
    #expect(
      (findings[0].obstacle?.contains("ended 20.0 s into") ?? false) == (expected == .unknown))
  }

  @Test func aSlowSuccessIsASuccess() throws {
    let run = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 10s
      faults: [{at: 2s, for: 1500ms, pause: a}]
      """)
    #expect(run["rto"] == 0 && run["max"] > 1)
  }

  /// The isolated primary serves until its lease expires.
  @Test func recoveryCountsFromTheFault() throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: manual, lease: 3s}
      places: [{name: here, near: a}]
      duration: 30s
      faults: [{at: 5s, for: 10s, isolate: a}]
      """)
    #expect((10...11).contains(run["rto"]))
  }

  @Test func aFaultAtTheVeryEndLeavesRecoveryUnknown() throws {
    let run = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 10s
      faults: [{at: 9500ms, outage: a}]
      """)
    #expect(run.measures.unknownReason(of: .rto) == "the run ended too soon after a fault")
  }

  /// The health checks would need 10 minutes, but an operator has moved every client to an overloaded region.
  @Test func slowChecksDoNotExcuseClientsThatHaveMoved() throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      places: [{name: west, near: a, clients: 20}, {name: east, near: b, clients: 20}]
      traffic: {provider: custom, policy: latency, ttl: 1s, health-check: {interval: 30s, threshold: 20, checkers: 1}}
      capacity: {replicas: 1, rate: 10/s, service: fixed}
      workload: {kind: register, keys: 5, rate: 16/s, timeout: 1s, sessions: false}
      duration: 40s
      faults: [{at: 5s, outage: a}, {at: 6s, route-away: a}]
      """)
    #expect(Sample(run)[.rto] == .infinity)
  }

  /// The last isolation begins 3 s before the load ends, and may strike a region that no earlier one did.
  @Test(arguments: 1...SampleSize.of(quick: 2, full: 10))
  func aRepeatingFaultAtTheEndIsNotNever(seed: Int) throws {
    let run = try run(
      """
      seed: \(seed)
      regions: [a, b, c]
      strategy: {kind: quorum}
      workload: {kind: register, keys: 5, clients-per-region: 1, rate: 3/s, timeout: 1s}
      duration: 21s
      faults: [{every: 9s, for: 4s, isolate: any}]
      """)
    #expect(Sample(run)[.rto] ?? 0 < 5)
  }

  @Test(.slow) func probesChangeNothingInTheMeasuredRun() throws {
    let scenario = try scenarios(
      """
      regions: [us-east-1, us-west-2, eu-west-1]
      network: {preset: aws}
      strategy: {kind: raft}
      duration: 10s
      faults: [{at: 2s, for: 4s, isolate: primary}]
      cost: {provider: aws}
      """)[0]
    var options = RunOptions()
    let probed = try Runner.run(scenario, seed: 1, options).run
    options.probesRecovery = false
    let plain = try Runner.run(scenario, seed: 1, options).run
    #expect(probed["rto"] > 1 && plain.measures["rto"] == nil)
    #expect(
      probed.digest == plain.digest && probed.measures.network.bytes == plain.measures.network.bytes
    )
    for name in ["throughput", "p99", "cost"] { #expect(probed[name] == plain[name]) }
  }

  @Test(.slow) func onlyADesignThatServesEveryKeySurvivesARegion() throws {
    let decision = try decision(
      """
      regions: [a, b, c]
      places: [{name: pa, near: a}, {name: pb, near: b}]
      workload: {kind: register, keys: 30, timeout: 1s}
      duration: 20s
      faults: [{at: 5s, outage: c}]
      requirements: {survive: region}
      variants:
        - {name: one copy, strategy: {kind: quorum, n: 1, r: 1, w: 1}}
        - {name: both copies, strategy: {kind: quorum, n: 2, linearizable: true}}
        - {name: unreadable, strategy: {kind: quorum, r: 3, w: 1}}
        - {name: multi-home, strategy: {kind: async-primary, home: per-key}}
        - {name: raft, strategy: {kind: raft}}
      """)
    #expect(decision.ranking.map(\.candidate.name) == ["raft"] && decision.ruledOut.count == 4)
  }

  /// The only key is at home in `a`, so the loss of another home affects no client.
  @Test func onlyKeysInUseCount() throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, home: per-key}
      places: [{name: pa, near: a}]
      workload: {kind: register, keys: 1}
      duration: 15s
      faults: [{at: 5s, outage: c}]
      """)
    #expect(run["rto"] == 0)
  }

  /// The survivor is 90 % busy, and has room for fewer requests than the probes would add.
  @Test(.slow) func probesTakeNoCapacity() throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      places: [{name: pa, near: a, clients: 70}, {name: pb, near: b, clients: 70}]
      traffic: {provider: custom, policy: latency, ttl: 5s, health-check: {interval: 30s, threshold: 20}}
      capacity: {replicas: 4, rate: 5/s, service: fixed}
      workload: {kind: register, rate: 18/s, timeout: 3s}
      duration: 2m
      faults: [{at: 30s, outage: a}, {at: 40s, route-away: a}]
      """)
    #expect(10...18 ~= run["rto"])
  }

  @Test(.slow) func aWeakQuorumFailsATightRecoveryPoint() throws {
    let decision = try decision(
      """
      regions: [a, b, c]
      workload: {kind: register, keys: 3, rate: 30/s}
      duration: 20s
      faults: [{at: 5s, for: 5s, isolate: c}, {at: 10s, outage: c}]
      requirements: {rpo: 1s}
      variants:
        - {name: w=1, strategy: {kind: quorum, r: 1, w: 1}}
        - {name: w=2, strategy: {kind: quorum, linearizable: true}}
      """)
    #expect(decision.ranking.map(\.candidate.name) == ["w=2"])
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 3, of: [("outage: a", true), ("for: 1h, outage: a", false), ("crash: a", false)]))
  func onlyAnOutageWithoutAnEndIsPermanent(fault: String, isPermanent: Bool) throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt, lag: 1s}
      workload: {kind: set, mix: {insert: 1}}
      duration: 8s
      faults: [{at: 4s, \(fault)}]
      """)
    let readers = Set(
      (0..<run.history.count).filter { run.history.finals[$0] }.map { run.history.regions[$0] })
    #expect(readers == (isPermanent ? [1] : [0, 1]) && (run.lost > 0) == isPermanent)
    #expect(run.verdict == .holds && run.verdict(of: "converged") == .holds)
  }

  /// The follower needs over a minute, and `settle` is shorter than that.
  @Test func aReplicaThatCatchesUpIsNotStuck() throws {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 500ms}
      strategy: {kind: crdt, batch: 10}
      workload: {kind: set, keys: 50, rate: 100/s, mix: {insert: 1}}
      duration: 20s
      settle: 5s
      faults: [{at: 1s, isolate: b}]
      """)
    #expect(run.simulated > .seconds(80))
    #expect(run.verdict(of: "quiesced") == .holds && run.verdict(of: "converged") == .holds)
  }
}
