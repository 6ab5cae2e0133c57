// When the simulated load is a sample, the decision is still that of the real load.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct RealLoadTests {
  private static func scenario(
    regions: [String] = ["a", "b", "c"], rate: Int, scale: Int, designs: [String]
  ) -> String {
    """
    regions: [\(regions.joined(separator: ", "))]
    network: {latency: 30ms}
    workload: {kind: register, keys: 20, rate: \(rate)/s, clients-per-region: \(max(4, rate / 2)), mix: {read: 1, update: 1}, timeout: 1s}
    duration: 5s
    cost: {provider: aws, scale: \(scale)}
    requirements: {steady-write-p99: 1s, consistency: [no-lost-updates]}
    failures: []
    strategy: {kind: raft}
    variants: [\(designs.joined(separator: ", "))]
    """
  }

  /// One server takes 25 requests a second, so it serves any sample of 40 a second but not the whole.
  private static let slow =
    "{name: slow, strategy: {kind: async-primary, primary: a}, machine: {cpu: 40ms}}"
  private static let designs = [
    slow, "{name: lww, strategy: {kind: crdt, conditional-writes: local}}",
    "{name: primary, strategy: {kind: async-primary, primary: a}}",
    "{name: raft, strategy: {kind: raft, preferred: a}}",
  ]

  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(1), full: 24))
  func theRecommendationSurvivesAnotherSampleRateAndOrder(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "order")
    let rate = random.pick([1, 2, 4, 8, 20, 40])
    let text = Self.scenario(
      regions: random.shuffled(["a", "b", "c"]), rate: rate, scale: 40 / rate,
      designs: random.shuffled(Self.designs))
    let decision = try compare(text, ["seed=\(seed)"]).decision
    #expect(decision.ranking.map(\.candidate.name) == ["primary", "raft"], "\(text)")
  }

  @Test(.slow) func aSampleWithoutRequestsLeavesTheVerdictToTheRealLoad() throws {
    let text = Self.scenario(rate: 1, scale: 144_000, designs: ["{name: raft}"])
    let entry = try decide(text, ["workload.rate=1/h"])
    #expect(entry.candidate.samples[0].load.requests == 0)
    #expect(entry.verdict == .holds, "\(entry.findings)")
  }

  @Test func aClosedLoopThatCannotBeSimulatedIsReportedAndNotRecommended() throws {
    let comparison = try compare(
      Self.scenario(
        regions: ["a"], rate: 5, scale: 1_000_000,
        designs: ["{name: raft, machine: {cores: 1000, sync: 0s}}"]),
      ["workload.rate=null", "workload.think=1s"])
    #expect(comparison.decision.winner == nil && comparison.decision.open.count == 1)
    #expect(comparison.untested.contains { $0.contains("at the real load are untested") })
  }

  /// An update takes two turns of one client, so a large pool of clients must not keep it from its write.
  @Test(.slow) func updatesSucceedAtTheRealLoad() throws {
    let text = Self.scenario(
      rate: 4, scale: 25, designs: ["{name: one, strategy: {kind: async-primary}}"])
    let cell = try load(text, ["cell=normal@real-load", "workload.timeout=1m"])[0]
    let run = try Runner.run(cell, seed: 1, .forDecisions).run
    #expect(run.checks.first { $0.name == "no-lost-updates" }?.outcome == .holds)
  }

  @Test func aRealLoadCellHasTheRealRate() throws {
    let text = Self.scenario(rate: 4, scale: 250, designs: [Self.slow])
    let cell = try load(text, ["cell=normal@real-load"])[0]
    #expect(cell.workload.load.arrival == .open(every: .milliseconds(1)) && !cell.isLoadSampled)
  }
}
