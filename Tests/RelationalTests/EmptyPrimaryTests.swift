// A primary that restarts with an empty disk does not erase its standbys, in any failover mode.

import Analysis
import TestSupport
import Testing

@Suite struct EmptyPrimaryTests {
  private func run(_ options: String, faults: String = "", seed: UInt64 = 1) throws -> Run {
    try simulate(
      """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: async-primary, heartbeat: 200ms, lease: 1s, \(options)}
      workload: {kind: set, keys: 3, rate: 10/s, mix: {insert: 70, read: 30}, timeout: 1s}
      duration: 10s
      faults: [{at: 4s, for: 10ms, bit-rot: a}\(faults)]
      """, seed: seed)
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("acknowledge: all", ""), ("acknowledge: all, reads: local", ""),
        ("acknowledge: one, home: per-key", ""), ("acknowledge: one, retain: 2", ""),
        // The only standby with the latest writes answers last.
        ("acknowledge: one", ", {at: 2s, for: 2s, isolate: b}, {at: 4s, for: 2s, isolate: c}"),
        ("acknowledge: all", ", {at: 4100ms, for: 100ms, crash: a}"),
        ("acknowledge: all", ", {at: 4s, for: 10ms, bit-rot: b}"),
        ("acknowledge: one, failover: automatic", ""),
        ("acknowledge: one, failover: automatic, witness: c", ""),
        ("acknowledge: one, failover: manual, witness: c", ", {at: 6s, promote: b}"),
        (
          "acknowledge: all, failover: automatic, fencing: false", ", {at: 4s, for: 3s, isolate: a}"
        ),
      ]))
  func noAcknowledgedWriteIsLost(options: String, faults: String) throws {
    let run = try run(options, faults: faults)
    #expect(run.lost == 0 && run.validity(of: "converged") == "holds")
    #expect(run.unfinished.isEmpty && run.isBugFree && run.measures.service.finalAvailability > 0.8)
  }

  @Test func asynchronousReplicationLosesOnlyItsLag() throws {
    #expect(try (0.5..<1.1).contains(run("lag: 1s")["rpo"]))
  }

  @Test(arguments: ["failover: none", "failover: automatic, witness: c"])
  func anEmptyPrimaryThatServesErasesItsStandbys(options: String) throws {
    #expect(try run(options + ", acknowledge: one, empty-primary: serves")["rpo"] > 3)
  }
}
