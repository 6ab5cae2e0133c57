// The chain's failover, and Galera's behaviour in a minority and with an arbitrator.

import Splitbrain
import TestSupport
import Testing

@Suite struct FailoverTests {
  private static let three = """
    regions: [a, b, c]
    network: {latency: 20ms}
    workload: {kind: register, keys: 3, clients-per-region: 1, think: 100ms, timeout: 500ms}
    duration: 12s

    """
  private static let chain =
    three + "strategy: {kind: chain, failover: automatic, failover-after: 1s}"

  /// A third of the clients is cut off for 6 s. The others wait for the timeout of 1 s and a few round trips.
  @Test(arguments: SampleSize.cases(oneIn: 3, of: ["a", "b", "c"]))
  func aChainClosesAroundAnIsolatedRegionAndTakesItBack(region: String) throws {
    let run = try run(Self.chain, ["faults=[{at: 2s, for: 6s, isolate: \(region)}]"])
    #expect(run.verdict == .holds && run["linearizable"] == .holds && run["converged"] == .holds)
    let downtime = (1 - run.measures.service.availability) * 12
    #expect((2...4).contains(downtime), "\(downtime)")
    #expect(run.marks.keys.contains { $0.contains("copies the whole state") })
  }

  @Test func aMinorityOfTheChainTakesNoWrite() throws {
    let script =
      "script=[{at: 6s, client: a/0, op: write, key: x, value: 1}, {at: 7s, client: a/0, op: read, key: x}]"
    let text = Self.chain.replacing("think: 100ms, ", with: "")
    let run = try run(text, [script, "faults=[{at: 1s, for: 9s, isolate: a}]"])
    #expect(run.measures.requests.ok == 0)
  }

  @Test(arguments: [true, false]) func readsInAMinority(areServed: Bool) throws {
    let run = try run(
      Self.three + "strategy: {kind: certification, minority-reads: \(areServed)}",
      ["workload.mix={read: 1}", "faults=[{at: 1s, for: 10s, isolate: c}]", "strategy.preferred=a"])
    // One of three regions refuses from an election timeout after the cut until it ends.
    let expected = areServed ? 1 : 1 - 9.0 / 12 / 3
    #expect(
      abs(run.measures.service.availability - expected) < 0.04,
      "\(run.measures.service.availability)")
  }

  /// Raft's witness has the log, and Galera's arbitrator does not.
  @Test(arguments: [("raft", 0), ("certification", 1)])
  func aWriteWithOnlyAWitnessBesideIt(strategy: String, lost: Int) throws {
    let run = try run(
      Self.three.replacing("think: 100ms, ", with: "")
        + "strategy: {kind: \(strategy), witness: c, preferred: a}",
      [
        "script=[{at: 4s, client: a/0, op: write, value: 1}]",
        "faults=[{at: 1s, for: 5s, crash: b}, {at: 5s, outage: a}]",
      ])
    #expect(run.measures.requests.ok == 1 && run.measures.lostAcknowledgedWrites == lost)
  }

  @Test func anArbitratorLetsOneOfTwoNodesGoOn() throws {
    let run = try run(
      Self.three + "strategy: {kind: certification, witness: c, preferred: a}",
      ["workload.mix={write: 1}", "faults=[{at: 2s, outage: a}]"])
    #expect(run["no-lost-writes"] == .holds && run.failures == [])
    let late = (0..<run.history.count).filter {
      run.history.calls[$0] > (run.start + .seconds(8)).nanoseconds
    }
    #expect(late.count { run.history.completions[$0] == .ok } > 10)
  }
}
