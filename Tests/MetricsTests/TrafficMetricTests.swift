// The metrics of traffic, capacity and cost that decide between designs, against arithmetic.

import Checking
import Histories
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Reports
@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct TrafficMetricTests {
  private func scenarios(_ text: String) throws -> [Scenario] {
    try load("network: {preset: aws}\nstrategy: {kind: crdt}\n\(text)")
  }

  private func run(_ text: String) throws -> Run {
    try runScenario(scenarios(text)[0])
  }

  private func seconds(_ run: Run, _ measure: Measure) -> Double? {
    run.measures.amount(of: measure).map(measure.value)
  }

  // MARK: Recovery

  /// Nobody could ever write: there is no recovery to measure.
  @Test(.slow) func whoNeverWroteHasNotRecovered() throws {
    let run = try run(
      """
      regions: [us-east-1, ap-southeast-1, eu-west-1]
      workload: {kind: register, keys: 20, rate: 20/s, timeout: 50ms, mix: {read: 70, write: 30}}
      duration: 30s
      faults: [{at: 10s, for: 5s, isolate: ap-southeast-1}]
      """.replacing(
        "regions: [us", with: "machine: {cpu: 1us}\nregions: [us"))
    #expect(run.measures.amount(of: .rto) != nil, "a CRDT answers in time")
    let raft = try Scenario.load(
      Array(
        """
        regions: [us-east-1, ap-southeast-1, eu-west-1]
        network: {preset: aws}
        strategy: {kind: raft, reads: local, preferred: us-east-1}
        workload: {kind: register, keys: 20, rate: 20/s, timeout: 50ms, mix: {read: 70, write: 30}}
        duration: 30s
        faults: [{at: 10s, for: 5s, isolate: ap-southeast-1}]
        """.utf8), file: "r.yaml")[0]
    let found = try Runner.run(raft, seed: 1).run
    #expect(found.measures.amount(of: .rto) == nil)
  }

  /// The region is gone for a minute, however often its clients write.
  @Test(.slow, arguments: ["4/s", "40/s", "400/s"]) func recoveryIsNoMatterOfTheRate(_ rate: String)
    throws
  {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      workload: {kind: register, keys: 20, rate: \(rate), clients-per-region: 100, timeout: 1s}
      duration: 4m
      faults: [{at: 60s, for: 60s, outage: us-east-1}]
      """)
    #expect(abs((seconds(run, .rto) ?? 0) / 60 - 1) < 0.05, "\(seconds(run, .rto) ?? -1)")
  }

  /// A fault that comes at once does not hide an overload.
  @Test(.slow, arguments: [2, 20]) func anOverloadShowsWheneverTheFaultComes(_ at: Int) throws {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      machine: {cpu: 20ms}
      workload: {kind: register, keys: 20, rate: 200/s, timeout: 2s}
      duration: 40s
      faults: [{at: \(at)s, for: 1s, isolate: eu-west-1}]
      """)
    #expect(run.measures.requests.unservedShare > 0.5)
  }

  /// What a fault swallowed was asked, and by a client that was free soon enough.
  @Test(.slow) func aFaultIsNoOverload() throws {
    let run = try runScenario(
      """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      network: {preset: aws}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 20, rate: 60/s, clients-per-region: 8}
      duration: 60s
      faults: [{at: 5s, for: 10s, isolate: us-east-1}]
      """, seed: 1)
    #expect(run.measures.requests.info > 10)
    #expect(run.measures.requests.unservedShare < 0.001)
  }

  // MARK: Traffic

  private static let traffic = """
    regions: [us-east-1, eu-west-1, ap-southeast-1]
    places: [{name: new-york, near: us-east-1, clients: 12, access: 8ms}]
    traffic:
      provider: custom
      policy: failover
      order: [us-east-1, eu-west-1, ap-southeast-1]
      ttl: 20s
      health-check: {interval: 10s, threshold: 3, timeout: 5s, checkers: 3}
    workload: {kind: register, keys: 20, think: 500ms, timeout: 500ms}
    duration: 4m

    """

  /// Detection, propagation and time to live, whatever else breaks before the verdict or had broken long before.
  @Test(
    .slow,
    arguments: [
      "", ", {at: 85s, for: 5s, outage: ap-southeast-1}",
      ", {at: 5s, for: 40s, outage: ap-southeast-1}",
    ])
  func aFailoverCountsFromItsOwnFault(_ other: String) throws {
    let run = try run(Self.traffic + "faults: [{at: 60s, outage: us-east-1}\(other)]")
    #expect(
      (45..<60).contains(seconds(run, .failoverTime) ?? 0), "\(seconds(run, .failoverTime) ?? -1)")
  }

  /// A client that is drawn elsewhere and back has not moved for good.
  @Test(.slow) func weightsAreNoFailover() throws {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      places: [{name: new-york, near: us-east-1, clients: 20, access: 8ms}]
      traffic: {provider: route53, policy: weighted, weights: {us-east-1: 30, eu-west-1: 70}, ttl: 5s}
      workload: {kind: register, keys: 20, think: 500ms, timeout: 500ms}
      duration: 5m
      faults: [{at: 60s, outage: us-east-1}]
      """)
    let switched = try #require(run.measures.traffic?.episodes.first?.switched)
    #expect((seconds(run, .failoverTime) ?? 0) > switched.seconds - 60 - 5)
  }

  // MARK: Capacity and cost

  @Test(.slow) func withoutZonesThereAreNoReplicas() throws {
    for nodes in ["", ", nodes: {provisioning: 1h}"] {
      let run = try run(
        """
        regions: [us-east-1, eu-west-1]
        capacity: {replicas: 12, rate: 5/s, zones: 3, service: fixed\(nodes)}
        workload: {kind: register, keys: 20, rate: 20/s, clients-per-region: 50, timeout: 3s}
        duration: 1m
        faults: [{at: 10s, zone-down: us-east-1}, {at: 15s, zone-down: us-east-1}, {at: 20s, zone-down: us-east-1}]
        """)
      #expect(run.measures.capacity?.regions[0].replicas.last?.count == 0)
    }
  }

  @Test func anAutoscalerFollowsWhatItsRegionBeginsWith() throws {
    func rules(_ autoscaler: String) throws -> (Int?, Int?) {
      let scenario = try scenarios(
        """
        regions: [us-east-1, eu-west-1]
        capacity: {replicas: 4, autoscaler: {\(autoscaler)}, regions: {eu-west-1: {replicas: 24}}}
        workload: {kind: register}
        duration: 1m
        """)[0]
      let own = scenario.capacity?.tiers[1].autoscaler
      return (own?.least, own?.most)
    }
    #expect(try rules("target: 60%") == (24, 96))
    #expect(try rules("min: 2, max: 30") == (2, 30))
    #expect(try rules("max: 30") == (24, 30))
  }

  @Test(.slow) func nothingCostsNothing() throws {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      workload: {kind: register, keys: 20, rate: 100/s, clients-per-region: 100, timeout: 1s, record: 1kB}
      duration: 20s
      cost: {scale: 1, storage: 0GB, compute: {price: 0.1, source: x, date: 2026-01-01, instances: {us-east-1: 7}}}
      """)
    #expect(run.bill?.unpriced.map(\.name) == [])
  }

  /// A rate is compared as it was written.
  @Test(arguments: [
    ("7/s", 7_000), ("1500/s", 1_500_000), ("150000/s", 150_000_000), ("90/min", 1_500),
  ])
  func ratesAreExact(_ text: String, _ thousandths: Int64) {
    let problems = Problems()
    let setting = Setting(.scalar(text, quoted: false), mark: Mark(line: 1, column: 1))
    #expect(Quantity.thousandths(setting, "rate", problems) == thousandths)
  }

  // MARK: Figures of what was not there

  private func judge(_ text: String, _ requirement: String, seed: UInt64 = 1) throws -> Validity {
    let scenario = try scenarios(text + "\nrequirements: {\(requirement)}")[0]
    var options = RunOptions()
    options.store = .memory
    let run = try Runner.run(scenario, seed: seed, options).run
    return scenario.requirements[0].judge(Sample(run))
  }

  /// Of a region that is asked more than it can serve, the unanswered requests count as too slow.
  @Test(.slow) func whoTimesOutHasALatency() throws {
    let verdict = try judge(
      """
      regions: [us-east-1, eu-west-1]
      workload: {kind: register, keys: 1000, clients-per-region: 1000, rate: 140/s, timeout: 1s}
      capacity: {replicas: 1, rate: 50/s, service: fixed}
      duration: 40s
      """, "p99: 1s")
    #expect(verdict == .violated)
  }

  /// A time before the first fault has nothing of it.
  @Test(.slow) func whoMetTheFaultIsNotSteady() throws {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      workload: {kind: register, keys: 20, rate: 200/s, clients-per-region: 100, timeout: 5s}
      duration: 20s
      faults: [{at: 10s, for: 3s, pause: us-east-1}]
      """)
    #expect((seconds(run, .steadyP99) ?? 9e9) < (seconds(run, .max) ?? 0) / 10)
  }

  /// No client wrote during the outage, and the probes still measure it.
  @Test(.slow) func aRecoveryThatNobodyNeededIsMeasured() throws {
    let verdict = try judge(
      """
      regions: [us-east-1, eu-west-1]
      workload: {kind: register, keys: 20, rate: 20/s, mix: {read: 9995, write: 5}}
      duration: 4m
      faults: [{at: 1m, for: 2s, outage: us-east-1}]
      """, "rto: 1s", seed: 3)
    #expect(verdict == .violated)
  }

  @Test func onlyAllOfItIsAllOfIt() {
    #expect(percentText(1) == "100.00 %" && percentText(0.9995) == "99.95 %")
    #expect(percentText(0.99996) == "99.996 %" && percentText(0.9999999) == "99.99999 %")
  }
}
