// Replication lag against closed forms, for any number of keys, and whether a write wins, loses or removes.

import Splitbrain
import TestSupport
import Testing

@Suite struct ReplicationLagTests {
  private static let seeds = 0..<SampleSize.of(quick: UInt64(5), full: 200)

  @Test(arguments: seeds) func isTheLagAndOneLatency(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "lag")
    let (lag, keys) = (random.pick([200, 1_000, 2_000]), random.pick([1, 1, 3, 100_000]))
    let (kind, workload) = random.pick([
      ("crdt", "register"), ("crdt", "counter"), ("crdt", "set"), ("multi-writer", "register"),
      ("async-primary", "register"), ("async-primary", "set"),
    ])
    let text = """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: \(kind), lag: \(lag)ms}
      workload: {kind: \(workload), keys: \(workload == "register" ? keys : min(keys, 3)), clients-per-region: 1}
      duration: 6s
      """
    let measured = try run(text, seed: seed)["replication-lag"]
    #expect(abs(measured - Double(lag + 20) / 1_000) < 0.03, "\(measured)\n\(text)")
  }

  /// With one key, all writes of a lose to later writes of b. They still take until the cut ends.
  @Test(arguments: ["crdt", "multi-writer", "quorum, r: 1, w: 1, read-repair: false"], [1, 1_000])
  func aWriteThatLosesIsTimed(strategy: String, keys: Int) throws {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 20ms}
      strategy: {kind: \(strategy)}
      workload: {kind: register, keys: \(keys), mix: {write: 1}, clients-per-region: 1, think: 200ms}
      duration: 5s
      faults: [{at: 1s, for: 1500ms, one-way: {from: a, to: b}}]
      """)
    #expect((1.1...3.6).contains(run["replication-lag"]))
  }

  @Test(arguments: [
    "async-primary", "crdt", "crdt, exchange: delta", "raft, preferred: a", "quorum",
  ])
  func aRemoveIsTimed(strategy: String) throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: \(strategy)}
      workload: {kind: set}
      duration: 14s
      faults: [{at: 5s, for: 8s, isolate: c}]
      script:
        - {at: 1s, client: a/0, op: insert, key: tokens, value: 1}
        - {at: 6s, client: a/0, op: remove, key: tokens, value: 1}
      """)
    #expect((6.9...10).contains(run["replication-lag"]))
  }

  /// Without `decline`, a write that loses arrives with its successor, which can only overstate the lag.
  @Test(arguments: [true, false]) func aStrategyOfAnotherPackageIsTimed(declines: Bool) throws {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 20ms}
      strategy: {kind: gossip, lag: 1s, declines: \(declines)}
      workload: {kind: register, keys: 1, clients-per-region: 1}
      duration: 10s
      """)
    #expect((1...(declines ? 1.05 : 12)).contains(run["replication-lag"]))
  }

  /// A region gets about 630 rows from each of four peers, which takes 20 s. Retransmissions may add twice that.
  @Test(.slow) func aSlowRegionCatchesUpOnDeltas() throws {
    let run = try run(
      """
      regions: [a, b, c, d, e]
      network: {latency: 20ms}
      strategy: {kind: crdt, exchange: delta}
      machine: {apply: 8ms}
      workload: {kind: set, keys: 3, clients-per-region: 5, mix: {insert: 1}}
      duration: 4s
      """)
    #expect(run.verdict(of: "converged") == .holds && run["replication-lag"] < 60)
  }

  /// A write that changes nothing is no slower and no faster than any other.
  @Test(arguments: [
    """
    strategy: {kind: crdt, lag: 700ms}
    workload: {kind: shared-set}
    script:
      - {at: 1s, client: a/0, op: remove, value: 1}
      - {at: 6s, client: a/0, op: insert, value: 1}
    """,
    """
    strategy: {preset: pglogical, lag: 700ms}
    workload: {kind: sql, schema: CREATE TABLE t (id integer PRIMARY KEY), data: INSERT INTO t VALUES (1)}
    script:
      - {at: 1s, client: a/0, sql: DELETE FROM t}
      - {at: 1100ms, client: b/0, sql: DELETE FROM t}
    """,
  ])
  func aRemoveOfNothingHasTheUsualLag(_ design: String) throws {
    let run = try run("regions: [a, b]\nnetwork: {latency: 150ms}\nduration: 8s\n" + design)
    #expect(abs(run["replication-lag"] - 0.85) < 0.01)
  }

  /// Both sides count down alike, so their rows are equal while nothing crosses the partition.
  @Test(arguments: seeds) func equalValuesAreNoArrival(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "equal")
    let first = 1_100 + random.below(900)
    let times = [first, first + 100 + random.below(900), 4_800, 4_900]
    let designs = ["operation", "delta", "state"].map {
      (
        "crdt, exchange: \($0), delta-columns: [t.n]",
        "{kind: sql, schema: 'CREATE TABLE t (id integer PRIMARY KEY, n integer)', data: 'INSERT INTO t VALUES (1, 9)'}",
        "sql: UPDATE t SET n = n - 1"
      )
    }
    let counter = ("quorum, r: 1, w: 1", "{kind: counter}", "op: add, key: k, value: 1")
    for (strategy, workload, step) in designs + [counter] {
      let script = zip(times, ["a", "b", "a", "b"]).map {
        "{at: \($0)ms, client: \($1)/0, \(step)}"
      }
      let run = try run(
        """
        regions: [a, b]
        network: {latency: 10ms}
        strategy: {kind: \(strategy)}
        workload: \(workload)
        duration: 6s
        faults: [{at: 1s, for: 4s, isolate: b}]
        script: [\(script.joined(separator: ", "))]
        """, seed: seed)
      let untilHealed = Double(5_000 - first) / 1_000
      #expect((-0.01...2.5).contains(run["replication-lag"] - untilHealed), "\(strategy)")
    }
  }

  @Test(arguments: [7, 12], ["", ", {at: 6500ms, outage: a}"])
  func aWriteThatOnlyTheFinalReadsRepairNeverArrives(seconds: Int, outage: String) throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: quorum, hinted-handoff: false}
      workload: {kind: register}
      duration: \(seconds)s
      script: [{at: 2s, client: a/0, op: write, key: k, value: 1}]
      faults: [{at: 1s, for: 5s, crash: c}\(outage)]
      """)
    #expect(run["replication-lag"] == .infinity)
  }

  /// The link needs 80 s or 800 s for 20 writes, which is longer than the harness's own limits.
  @Test(.slow, arguments: [2_000, 200]) func theRunWaitsForABacklog(bitsPerSecond: Int) throws {
    let script = (0..<20).map {
      "{at: \(100 + $0 * 10)ms, client: a/0, op: write, key: k\($0), value: 1}"
    }
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 20ms, links: [{from: a, to: b, bandwidth: \(bitsPerSecond)bps}]}
      strategy: {kind: crdt}
      workload: {kind: register, record: 1kB}
      duration: 1s
      script: [\(script.joined(separator: ", "))]
      """)
    #expect(run.verdict == .holds && run.unfinished == [])
    #expect(
      run["replication-lag"].isFinite && run["replication-lag"] > 150_000 / Double(bitsPerSecond))
  }

  /// Region b merges the others' changes into its row, which does not bring its own to them.
  @Test(arguments: ["operation", "delta", "state"])
  func aMergeAtTheOriginIsNoArrival(exchange: String) throws {
    let script = [(1_100, "b"), (1_200, "a"), (1_300, "c"), (4_900, "b")].map {
      "{at: \($0)ms, client: \($1)/0, sql: UPDATE t SET n = n - 1}"
    }
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: crdt, exchange: \(exchange), delta-columns: [t.n]}
      workload:
        kind: sql
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
        data: INSERT INTO t VALUES (1, 9)
      duration: 6s
      faults:
        - {at: 1s, for: 4s, one-way: {from: b, to: a}}
        - {at: 1s, for: 4s, one-way: {from: b, to: c}}
      script: [\(script.joined(separator: ", "))]
      """)
    #expect((3.89...7).contains(run["replication-lag"]))
  }
}
