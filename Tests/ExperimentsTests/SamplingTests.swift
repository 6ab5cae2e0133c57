// A decision is about the real load, whatever sample it simulates.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct SamplingTests {
  private static let standby = """
    regions: [us-east-1, us-west-2]
    network: {preset: aws}
    places: [{name: new-york, near: us-east-1, clients: 6, access: 5ms}]
    strategy: {kind: async-primary, failover: manual, fencing: false, lag: 1s, heartbeat: 1s}
    workload: {kind: register, keys: 1000000, mix: {read: 1, write: 1}, rate: 200/s, record: 10kB, timeout: 1s}
    traffic: {provider: global-accelerator, policy: accelerator, health-check: {interval: 10s, checkers: 1}}
    duration: 10m
    operator: {takes: 50s}
    failures: [region]
    requirements: {rto: 1m, rpo: 5s}
    cost: {storage: 1GB, compute: {price: 0.01, instances: {us-east-1: 4, us-west-2: 4}}}

    """

  /// The same 200 requests a second, stated in full or as a sample of any size.
  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(1), full: 16))
  func theSampleMovesNoMetricBeyondItsError(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "sample")
    let scale = seed == 0 ? 1 : random.pick([1, 2, 5, 10, 25, 50])
    let settings = ["seed=\(seed)", "workload.rate=\(200 / scale)/s", "cost.scale=\(scale)"]
    let entry = try decide(Self.standby, settings)
    func ratio(_ measure: Measure, to closedForm: Double) -> Double {
      (entry.candidate[measure].median ?? 0) / closedForm
    }
    #expect(entry.verdict == .holds, "\(entry.findings)")
    #expect(abs(ratio(.throughput, to: 200) - 1) < 0.01)
    #expect(abs(ratio(.rto, to: 50) - 1) < 0.05)
    #expect(abs(ratio(.rpo, to: 1.03) - 1) < 0.1)
    #expect(abs(ratio(.rpoExposure, to: 1.03) - 1) < 0.1)
    #expect(abs(ratio(.lostAcknowledgedWrites, to: 100 * 1.03) - 1) < 0.25)
    #expect(abs(ratio(.steadyP50, to: 0.0105) - 1) < 0.1)
    // Each second, 100 records go to clients at $0.09 and through the accelerator, and 100 to the replica at $0.02.
    let gigabytes = 100 * 10_100 * 730 * 3_600 / 1e9
    let bill = try #require(entry.candidate.medianBill)
    let closedForm = gigabytes * (0.09 + 0.015 + 0.02) + 8 * 7.3 + 18.25
    #expect(abs(bill.monthly - closedForm) < bill.error && bill.error < 0.15 * closedForm)
  }

  @Test(.slow) func heartbeatsAreNotMultiplied() throws {
    let bills = try [(2, 1_000), (40, 50)].map { rate, scale in
      let settings = [
        "workload.rate=\(rate)/s", "cost.scale=\(scale)", "workload.record=10B", "duration=60s",
        "workload.mix={write: 1}", "strategy.heartbeat=100ms", "strategy.lag=1ms",
      ]
      let run = try Runner.run(load(Self.standby, settings)[0], seed: 1, .forDecisions).run
      return try #require(run.bill?.items.first { $0.name.hasPrefix("egress us-east-1") }).quantity
    }
    #expect(abs(bills[0] / bills[1] - 1) < 0.2, "\(bills)")
  }

  /// One instance serves 60 requests a second, so the 200 need four.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        (0, "{}", false), (1, "{rate: 60/s}", false), (3, "{rate: 60/s}", false),
        (4, "{rate: 60/s}", true),
      ]))
  func instancesLimitTheCapacityOfAStandby(count: Int, capacity: String, passes: Bool) throws {
    let tier = count == 0 ? [] : ["capacity=\(capacity)"]
    let scenario = try load(
      Self.standby, tier + ["cost.compute.instances.us-west-2=\(count)", "cell=region:us-east-1"])
    var comparison = Comparison(scenario, seeds: 1)
    comparison.run(.forDecisions, threads: 1)
    #expect(comparison.decision.entries[0].verdict == (passes ? .holds : .violated))
  }

  /// The queue of a server that is 2 % short is still shorter than the latency limit at the end of the run.
  @Test(arguments: [(85, false), (102, true)])
  func aGrowingQueueIsSaturationHoweverShortTheRun(rate: Int, saturates: Bool) throws {
    let entry = try decide(
      """
      regions: [a]
      machine: {cpu: 10ms, sync: 0s}
      strategy: {kind: async-primary}
      workload: {kind: register, rate: \(rate)/s, clients-per-region: 1, timeout: 5s, sessions: false}
      duration: 4s
      requirements: {steady-p99: 2s}
      """)
    #expect(
      entry.flaws.map { $0.hasPrefix("saturates the database cores") } == (saturates ? [true] : []))
  }

  @Test func aTierThatCouldOnlyServeTheSampleIsMultiplied() throws {
    let settings = ["workload.rate=2/s", "cost.scale=100", "capacity={rate: 1/s}"]
    let scenario = try load(Self.standby, settings)[0]
    #expect(scenario.warnings.contains { $0.hasPrefix("capacity: is read as a sample") })
    let real = try scenario.cell(CellName(.normal, isAtRealLoad: true))
    #expect(real.capacity?.tiers.map { $0.capacity($0.replicas) } == [400, 400])
  }

  @Test func aPlainRunIsNotLimitedByTheSharesOfItsPlaces() throws {
    let settings = ["workload.rate=2000/s", "duration=500ms", "workload.sessions=false"]
    let run = try Runner.run(load(Self.standby, settings)[0], seed: 1, .forDecisions).run
    #expect(run.measures.requests.neverBegun == 0 && run.measures.requests.ok > 900)
  }

  @Test func zipfReachesEveryRankInProportion() {
    let chooser = KeyChooser(count: 100_000_000, isZipf: true)
    var random = Random(seed: 1, stream: "keys")
    let keys = (0..<4_000).map { _ in chooser.draw(&random) }
    // The ranks above a million have ln(100) of the harmonic sum, which is 19.0.
    #expect(abs(Double(keys.count { $0 >= 1_000_000 }) / 4_000 - 4.605 / 19.0) < 0.02)
    #expect(keys.allSatisfy { $0 < 100_000_000 })
  }
}
