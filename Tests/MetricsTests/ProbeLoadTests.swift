// Probes and tracers are sparse where that costs no accuracy.

import Recordings
import Running
import Simulation
import Splitbrain
import TestSupport
import Testing

@Suite struct ProbeLoadTests {
  private static func scenario(_ strategy: String, _ rest: String) -> String {
    """
    regions: [a, b, c]
    network: {latency: 20ms}
    strategy: {\(strategy)}
    \(rest)
    """
  }

  private static func recording(_ text: String) throws -> Recording {
    var options = RunOptions()
    options.store = .memory
    return try SimulatedRun(scenarios(text)[0], seed: 1, options).recording
  }

  /// The clients of the isolated region are without service for exactly the fault's 600 s.
  @Test(.slow) func aLongOutageHasFewProbesAndAnExactRTO() throws {
    let text = Self.scenario(
      "kind: quorum",
      """
      workload: {kind: register, keys: 3, rate: 1/s, timeout: 1s, mix: {write: 1}}
      duration: 620s
      faults: [{at: 5s, for: 600s, isolate: a}]
      """)
    let series = try #require(Self.recording(text).probes?.series)
    let healthy = series.filter { $0.key.location == 1 }.flatMap { $0.value.flatMap(\.writes) }
    // One probe at each tick would be more than 650.
    #expect(healthy.count < 260 && healthy.allSatisfy { $0.succeeded || $0.ended == nil })
    #expect(abs(try run(text)["rto"] - 600) < 0.5)
  }

  @Test(.slow) func aDesignThatLosesNothingGetsFewTracers() throws {
    let rest = """
      workload: {kind: register, keys: 3, rate: 5/s, timeout: 1s}
      duration: 8s
      faults: [{at: 3s, outage: a}]
      """
    let safe = Self.scenario("kind: raft, preferred: a", rest)
    let lossy = Self.scenario("kind: async-primary, failover: automatic", rest)
    let counts = try [safe, lossy].map { try Self.recording($0).tracers?.writes.count ?? 0 }
    #expect(counts[0] > 0 && counts[0] * 4 < counts[1])
    #expect(try run(safe)["rpo-exposure"] == 0)
    #expect(abs(try run(lossy)["rpo-exposure"] - 0.02) < 0.005)
  }

  /// A restore neither promotes a region nor loses one, so the first tracers are sparse.
  @Test func anUnexpectedLossIsMeasuredWithDenseTracers() throws {
    let text = """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 3, rate: 5/s, timeout: 1s}
      duration: 10s
      faults: [{at: 6s, for: 1s, restore: a, as-of: 4s}]
      """
    let exposure = try run(text)["rpo-exposure"]
    #expect(exposure >= 2 && exposure < 2.2)
  }

  @Test func aLocationGetsProbesOnlyInTheShardsThatItUses() throws {
    let turns = (0..<120).map { turn in
      "  - {at: \(100 + turn * 30)ms, client: \(turn % 2 == 0 ? "a" : "b")/\(turn / 2 % 10), op: write, key: k\(turn % 2), value: \(turn + 1)}"
    }
    let text = Self.scenario(
      "kind: commit-wait, shards: 2",
      """
      workload: {kind: register, keys: 2, clients-per-region: 10}
      duration: 6s
      faults: [{at: 2s, for: 1s, isolate: c}]
      script:
      \(turns.joined(separator: "\n"))
      """)
    let series = try #require(Self.recording(text).probes?.series)
    let used = (0..<3).map { location in
      series.first { $0.key.location == location }?.value.map { !$0.writes.isEmpty }
    }
    // Nothing is known about a location that sent no request.
    #expect(used == [[true, false], [false, true], [true, true]])
  }
}
