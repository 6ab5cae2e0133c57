// Lost increments against the history, and removes that come undone.

import Splitbrain
import TestSupport
import Testing

@Suite struct CounterLossTests {
  private static let seeds = 0..<SampleSize.of(quick: UInt64(4), full: 300)

  /// Region b loses the increments that it acknowledged while it was cut off.
  @Test(.slow, arguments: seeds) func aLostDiskLosesTheUnsentIncrements(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "counters")
    let fault = random.pick(["for: 500ms, bit-rot: b", "outage: b"])
    let text = """
      regions: [a, b, c]
      network: {latency: 1ms}
      strategy: {kind: crdt}
      workload: {kind: counter, keys: \(random.pick([1, 3, 20])), clients-per-region: \(1 + random.below(2))}
      duration: 6s
      faults: [{at: 2s, for: 1100ms, isolate: b}, {at: 3s, \(fault)}]
      """
    let run = try run(text, seed: seed)
    let history = run.history
    func increments(from start: Double) -> Double {
      let window = start...3
      let rows = (0..<history.count).filter {
        history.functions[$0] == .increment && history.completions[$0] == .ok
          && history.regions[$0] == 1
          && window.contains(Double(history.calls[$0] - history.startsAt) / 1e9)
      }
      return Double(rows.count)
    }
    #expect((increments(from: 2)...increments(from: 1.99)).contains(run.lost), "\(text)")
    #expect(run["rpo"] <= 1.02, "\(text)")
  }

  /// One round of Paxos can store the increments of two proposers.
  @Test(.slow, arguments: seeds) func consensusLosesNoIncrement(seed: UInt64) throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: quorum, compare-and-set: paxos}
      workload: {kind: counter, keys: 1, clients-per-region: 2}
      duration: 4s
      faults: [\(seed % 2 == 0 ? "" : "{at: 2s, outage: b}")]
      """, seed: seed)
    #expect(run.lost == 0 && run["discarded-writes"] == 0 && run["rpo"] == 0)
  }

  @Test(arguments: [("3s", 1.0), ("keep", 0)])
  func aRemoveThatComesUndoneIsLost(tombstones: String, lost: Double) throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: quorum, hint-ttl: 1s, tombstones: \(tombstones)}
      workload: {kind: set, clients-per-region: 1}
      duration: 20s
      faults: [{at: 2s, for: 4s, crash: c}]
      script:
        - {at: 1s, client: a/0, op: insert, key: t, value: row}
        - {at: 3s, client: a/0, op: remove, key: t, value: row}
        - {at: 15s, client: c/0, op: read, key: t}
      """)
    #expect(run.lost == lost && run["discarded-writes"] == 0)
  }

  /// Removes and inserts of one element take turns in a region that is cut off and then destroyed.
  @Test(arguments: [1, 3, 5]) func everyWriteOfADestroyedRegionIsLost(count: Int) throws {
    let turns = (0..<count).map {
      "{at: \(2_200 + 100 * $0)ms, client: b/0, op: \($0 % 2 == 0 ? "remove" : "insert"), key: t, value: 1}"
    }
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: shared-set, clients-per-region: 1}
      duration: 5s
      faults: [{at: 2s, for: 1100ms, isolate: b}, {at: 3s, outage: b}]
      script: [{at: 1s, client: a/0, op: insert, key: t, value: 1}, \(turns.joined(separator: ", "))]
      """)
    #expect(run.lost == Double(count))
  }

  @Test func aRemoveOfAnUnseenInsertIsDiscarded() throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: shared-set, clients-per-region: 1}
      duration: 5s
      faults: [{at: 0s, for: 4s, isolate: b}]
      script:
        - {at: 1s, client: a/0, op: insert, key: t, value: 1}
        - {at: 3s, client: b/0, op: remove, key: t, value: 1}
      """)
    #expect(run.lost == 0 && run["discarded-writes"] == 1)
  }

  /// Every increment adds 1, so the final value counts those that were not lost.
  @Test(arguments: seeds) func everyMissingWriteBackIsALostUpdate(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "write-backs")
    let times = (0..<12).map { 100 + 100 * ($0 / 3) + random.below(40) }
    let script = times.enumerated().map {
      "{at: \($1)ms, client: \(["a", "b", "c"][$0 % 3])/0, op: add, key: k, value: 1}"
    }
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: \(random.pick(["quorum", "quorum, r: 1, w: 1", "quorum, linearizable: true"]))}
      workload: {kind: counter}
      duration: 1s
      script: [\(script.joined(separator: ", "))]
      """, seed: seed)
    let history = run.history
    let final = try #require(history.number(of: history.values[history.count - 1]))
    #expect(final < 12 && run["lost-updates"] == Double(12 - final))
  }

  @Test(arguments: ["counter", "bank"]) func oneClientLosesNoUpdate(workload: String) throws {
    let run = try run(
      """
      regions: [a]
      strategy: {kind: quorum}
      workload: {kind: \(workload), clients-per-region: 1}
      duration: 2s
      """)
    #expect(run["lost-updates"] == 0)
  }
}
