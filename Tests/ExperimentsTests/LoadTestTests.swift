// Latency, throughput and bills come from the real load, and not from a sample.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct LoadTestTests {
  private static let twoSites = """
    regions: [a, b]
    network: {latency: 1ms}
    places: [{name: one, near: a, clients: 6}, {name: other, near: b, clients: 6}]
    workload: {kind: register, mix: {read: 9, write: 1}, keys: 100000, rate: 80/s, timeout: 5s, sessions: false}
    traffic: {provider: custom, policy: latency, ttl: 1s, health-check: {interval: 1s, timeout: 500ms, checkers: 1}}
    capacity: {replicas: 1, rate: 100/s}
    duration: 2s
    requirements: {p50: 10s, throughput: 70/s, survive: region}
    failures: [region]
    strategy: {kind: crdt}

    """

  /// In an M/M/1 queue, the median time is ln 2 / (μ − λ). The way to the region and back adds 10 ms.
  @Test(.slow) func theSurvivorQueuesAsTheClosedFormSays() throws {
    let entry = try decide(Self.twoSites)
    let median = try #require(entry["p50"]?.worst)
    #expect(abs(median / (0.693 / 20 + 0.01) - 1) < 0.15, "\(median)")
    #expect(entry.verdict == .holds)
    #expect(entry.cells(.holds).contains("region:a@load-test"))
    #expect(abs((entry["throughput"]?.worst ?? 0) - 80) < 8)
  }

  @Test(.slow) func aLoadTestHasTheReplicasThatTheAutoscalerReaches() throws {
    let growing = "capacity={replicas: 1, rate: 60/s, pod-start: 5s, autoscaler: {max: 4}}"
    #expect(try decide(Self.twoSites, [growing, "requirements.p50=40ms"]).verdict == .holds)
  }

  @Test(.slow) func aPoolOfFewClientsDoesNotHideAQueue() throws {
    let settings = [
      "regions=[a]", "places=[{name: one, near: a, clients: 3}]", "failures=null", "duration=200s",
      "requirements={p99: 120ms}",
    ]
    // The p99 of the queue is 4.6 / 20 s.
    #expect(try decide(Self.twoSites, settings).verdict == .violated)
  }

  @Test(.slow, arguments: [(0.6, Validity.holds), (1.2, .violated)])
  func aLoadThatIsTooHighIsScaledWithTheCapacity(utilisation: Double, verdict: Validity) throws {
    let comparison = try compare(
      """
      regions: [a]
      machine: {cores: 64, read: \(Int(utilisation * 64_000))ns, sync: 0ms}
      workload: {kind: register, mix: {read: 1}, keys: 1000000, rate: 1000000/s, sessions: false}
      duration: 1s
      requirements: {p99: 20ms}
      strategy: {kind: async-primary}
      """)
    #expect(comparison.decision.entries[0].verdict == verdict)
    #expect(comparison.text.contains("both divided by"))
  }

  @Test(.slow) func theTrafficOfABillDoesNotDependOnTheSample() throws {
    let bills = try [(5, 400), (200, 10)].map { rate, scale in
      let scenario = try load(
        """
        regions: [us-east4, us-central1, europe-west1]
        network: {preset: gcp}
        strategy: {kind: commit-wait}
        workload: {kind: register, keys: 100000, mix: {read: 9, write: 1}, rate: \(rate)/s, record: 200B}
        duration: 20s
        cost: {scale: \(scale)}
        """)[0]
      let items = try Runner.run(scenario, seed: 1, .forDecisions).run.bill?.items ?? []
      return items.filter { $0.kind == .egress }.reduce(0) { $0 + $1.quantity }
    }
    #expect(abs(bills[0] / bills[1] - 1) < 0.05, "\(bills)")
  }
}
