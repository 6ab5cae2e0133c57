// The open-loop load and the curves that are drawn with it.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct OpenLoopTests {
  private func text(clients: Int, rate: Int = 60, more: String = "") -> String {
    """
    regions: [a, b, c]
    network: {latency: 50ms}
    strategy: {kind: raft, preferred: a}
    workload: {kind: register, keys: 50, clients-per-region: \(clients), rate: \(rate)/s}
    duration: 20s
    \(more)
    """
  }

  @Test(.slow) func responseTimeDoesNotDependOnIdleClients() throws {
    let runs = try [1, 100, 2_000].map { try run(text(clients: $0)) }
    for run in runs {
      #expect(run["response-p99"] == run["p99"] && run["response-p99"] == runs[0]["response-p99"])
      #expect(
        run.history.calls == runs[0].history.calls && run.history.keys == runs[0].history.keys)
    }
  }

  /// A live run has a fixed pool. One client with a constant service time S at utilization ρ is an M/D/1 queue, whose mean wait is ρS / (2 (1 - ρ)).
  @Test(.slow) func aBusyPoolQueuesAsTheoryPredicts() throws {
    let scenario = try scenarios(
      """
      regions: [a]
      network: {clients: 5ms}
      machine: {cpu: 0s, sync: 0s}
      strategy: {kind: async-primary}
      workload: {kind: register, clients-per-region: 1, rate: 50/s, mix: {read: 1}}
      duration: 400s
      """)[0]
    var options: RunOptions = RunOptions()
    options.predictsLiveRun = true
    let clients = try SimulatedRun(scenario, seed: 1, options).recording.clients
    let waits = zip(clients.history.calls, clients.intended).map { Double($0 - $1) / 1e9 }
    let mean = waits.reduce(0, +) / Double(waits.count)
    #expect((0.0045...0.0055).contains(mean))
  }

  @Test(.slow) func aSmallPoolDoesNotLimitACurve() throws {
    let more = "requirements: {response-p99: 500ms}"
    let base = Comparison(try scenarios(text(clients: 2, more: more)), seeds: 1)
    var curve = try Curve(base, along: Axis("workload.rate=3/s,60/s", count: 2, isLinear: false))
    curve.comparison.run(.forDecisions, threads: 1)
    #expect(curve.lines[0].points.map { $0[.responseP99].median ?? 1 < 0.5 } == [true, true])
  }

  @Test func anIgnoredPoolSizeIsReported() throws {
    let ignored = try scenarios(text(clients: 9, more: "places: [{name: p, near: a, clients: 3}]"))[
      0]
    #expect(ignored.warnings.contains { $0.hasPrefix("clients-per-region has no effect") })
    #expect(
      try scenarios(text(clients: 9, more: "places: [{name: p, near: a}]"))[0].warnings.isEmpty)
  }

  /// Faster servers remove each knee, so it is neither the client pool's nor the network's.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 3,
      of: [
        ("async primary", 800), ("raft", 500), ("quorum", 800), ("crdt", 3_200), ("chain", 800),
        ("certification", 800), ("commit-wait", 400),
      ]))
  func theShippedBenchmarkSaturatesItsServers(variant: String, rate: Int) throws {
    let root = URL(fileURLWithPath: #filePath + "/../../..").standardized
    let text = try String(
      contentsOf: root.appendingPathComponent("scenarios/benchmarks/ycsb-a.yaml"), encoding: .utf8)
    func measure(cpu: String) throws -> Run {
      let changed = text.replacing("rate: 100/s", with: "rate: \(rate)/s")
        .replacing(/\{read: \d+us.*\}/, with: "{cpu: \(cpu)}")
      let scenario = try #require(try scenarios(changed).first { $0.variant == variant })
      return try Runner.run(scenario, seed: 1, wallClock: { 0 }).run
    }
    let (slow, fast) = (try measure(cpu: "6ms"), try measure(cpu: "100us"))
    #expect(slow["throughput"] < 0.85 * fast["throughput"])
    #expect(fast["response-p99"] == fast["p99"])
    #expect(slow.verdict(of: "quiesced") == .holds)
  }

  /// Sessions with one request each show no session guarantee.
  @Test func aPoolWithoutSessionsLeavesSessionGuaranteesUntested() throws {
    let pool = text(clients: 5, rate: 2).replacing(
      "rate: 2/s", with: "rate: 2/s, session-rate: 1/h")
    func run(_ text: String) throws -> Run { try Runner.run(scenarios(text)[0], seed: 1).run }
    let (with, without) = (
      try run(pool), try run(pool.replacing("keys: 50", with: "keys: 50, sessions: false"))
    )
    #expect(with.verdict == .unknown)
    #expect(without.verdict == .holds)
    #expect(!without.checks.contains { $0.name == "read-your-writes" })
    #expect(without.digest == with.digest)
  }
}
