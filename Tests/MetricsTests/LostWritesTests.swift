// Lost and discarded writes against independent counts and closed forms.

import CSQLite
import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct LostWritesTests {
  /// The elements in a database file, read with SQLite's C interface.
  private func elements(in path: String) -> Set<[Int64]> {
    var (database, statement): (OpaquePointer?, OpaquePointer?)
    sqlite3_open_v2(path, &database, SQLITE_OPEN_READONLY, nil)
    defer { sqlite3_close_v2(database) }
    sqlite3_prepare_v2(database, "SELECT key, element FROM elements", -1, &statement, nil)
    defer { sqlite3_finalize(statement) }
    var found: Set<[Int64]> = []
    while sqlite3_step(statement) == SQLITE_ROW {
      found.insert([sqlite3_column_int64(statement, 0), sqlite3_column_int64(statement, 1)])
    }
    return found
  }

  private static let lossy = [
    "{kind: async-primary, failover: automatic, fencing: false, lease: 1s, lag: 300ms}",
    "{kind: async-primary, home: per-key, failover: automatic, fencing: false, lease: 1s}",
    "{kind: crdt, lag: 500ms}", "{kind: crdt, exchange: delta}", "{kind: crdt, exchange: state}",
    "{kind: quorum, r: 1, w: 1}", "{kind: quorum, n: 1, r: 1, w: 1}",
  ]

  /// A partition that heals, then a second one that ends in a permanent failure or an empty disk.
  private func chaos(_ strategy: String, _ workload: String, seed: UInt64) -> String {
    var random = Random(seed: seed)
    let (first, second) = (random.pick(["a", "b", "c"]), random.pick(["a", "b", "c"]))
    return """
      regions: [a, b, c]
      network: {latency: \(5 + random.below(40))ms}
      strategy: \(strategy)
      workload: {\(workload), clients-per-region: 50, rate: 40/s, timeout: 1s}
      duration: 14s
      faults:
        - {at: 1s, for: \(500 + random.below(2_500))ms, isolate: \(first)}
        - {at: 7s, for: 3s, isolate: \(second)}
        - {at: \(7_500 + random.below(2_000))ms, \(random.pick(["outage", "outage", "for: 1s, bit-rot"])): \(second)}
      """
  }

  @Test(
    .slow,
    arguments: lossy + [
      "{kind: raft}", "{kind: viewstamped}", "{kind: quorum, linearizable: true}",
    ])
  func lostInsertsAreThoseMissingFromTheSurvivors(strategy: String) throws {
    var total = 0
    for seed: UInt64 in 1...SampleSize.of(quick: 1, full: 4) {
      let folder = FileManager.default.temporaryDirectory.appendingPathComponent(UUID().uuidString)
        .path
      defer { try? FileManager.default.removeItem(atPath: folder) }
      var options = RunOptions()
      options.keepDatabases = { _, _ in folder }
      let text = chaos(strategy, "kind: set, keys: 6, mix: {insert: 90, read: 10}", seed: seed)
      let run = try Runner.run(scenarios(text)[0], seed: seed, options).run
      let survivors = try FileManager.default.contentsOfDirectory(atPath: folder)
      #expect(survivors.count == (text.contains("outage") ? 2 : 3))
      let stored = survivors.reduce(Set()) { $0.union(elements(in: "\(folder)/\($1)")) }
      let missing = (0..<run.history.count).filter { row in
        let entry = run.history[row]
        return entry.function == .insert && entry.completion == .ok
          && !stored.contains([Int64(entry.key), Int64(run.history.name(ofValue: entry.value))!])
      }
      #expect(run.measures.data.losses.map(\.row) == missing, "seed \(seed):\n\(text)")
      #expect(run.lost == Double(missing.count))
      total += missing.count
    }
    #expect((total > 0) == Self.lossy.contains(strategy))
  }

  /// The same arrivals lose the same writes, although later writes overwrite a register and merge into a counter.
  @Test(
    .slow,
    arguments: lossy,
    ["kind: register, mix: {write: 1}", "kind: counter, mix: {add: 1}"])
  func overwritingHidesNoLoss(strategy: String, workload: String) throws {
    for seed: UInt64 in 1...SampleSize.of(quick: 1, full: 4) {
      let inserts = try run(
        chaos(strategy, "kind: set, keys: 6, mix: {insert: 1}", seed: seed), seed: seed)
      let text = chaos(strategy, "\(workload), keys: 6", seed: seed)
      let other = try run(text, seed: seed)
      // A write that had already lost a conflict when its region failed is discarded, not lost.
      let conflicts = min(other["discarded-writes"], 0.25 * inserts.lost)
      let expected = (inserts.lost - conflicts - 3)...(inserts.lost + 3)
      #expect(expected.contains(other.lost), "seed \(seed):\n\(text)")
    }
  }

  /// With two regions that each write a key at rate λ, and a lag of L, the final value descends from a chain of writes. Going back
  /// along the chain, the previous write is the latest local one, or the latest remote one that is older than L. That skips the
  /// share (1 - e^(-λL)) / (2 - e^(-λL)) of all writes.
  @Test(
    .slow,
    arguments: ["crdt", "gossip"],
    [(keys: 100, lag: 0.2), (keys: 20, lag: 0.5), (keys: 5, lag: 1.0)])
  func discardedWritesFollowFromRateKeysAndLag(kind: String, setting: (keys: Int, lag: Double))
    throws
  {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 20ms}
      strategy: {kind: \(kind), lag: \(Int(setting.lag * 1_000) - 20)ms}
      workload: {kind: register, keys: \(setting.keys), rate: 100/s, mix: {write: 1}}
      duration: 100s
      """)
    let miss = exp(-50 / Double(setting.keys) * setting.lag)
    let expected = Double(run.measures.requests.ok) * (1 - miss) / (2 - miss)
    #expect(abs(run["discarded-writes"] - expected) < 0.03 * expected + 3 * expected.squareRoot())
    #expect(run.lost == 0)
  }

  @Test(
    .slow,
    arguments: [
      "{kind: crdt, register: multi-value}", "{kind: quorum, conflicts: siblings}", "{kind: raft}",
      "{kind: quorum, linearizable: true}", "{kind: async-primary, home: per-key}",
      "{kind: commit-wait}",
    ])
  func nothingIsDiscardedWithoutLastWriterWins(strategy: String) throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: \(strategy)
      workload: {kind: register, keys: 3, rate: 30/s}
      duration: 10s
      faults: [{at: 2s, for: 3s, isolate: a}]
      """)
    #expect(run["discarded-writes"] == 0 && run.lost == 0)
  }

  /// While one clock is 10 s ahead, and until the others reach its last timestamp, their writes lose to earlier ones.
  @Test(
    .slow,
    arguments: [
      "crdt, clock: wall", "crdt, clock: wall, exchange: delta, anti-entropy: 100ms", "quorum",
      "gossip",
    ], [30, 60])
  func aWriteThatLosesToAnEarlierOneIsLost(strategy: String, seconds: Int) throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: \(strategy)}
      workload: {kind: register, keys: 2, rate: 30/s, mix: {write: 1}}
      duration: \(seconds)s
      faults: [{at: 5s, for: 5s, clock-step: a, by: 10s}]
      """)
    // Two regions for 5 s, and then all three for 10 s. A quorum's coordinator never lets its own timestamps go back.
    let expected: Double = strategy == "quorum" ? 20 * 15 : 20 * 5 + 30 * 10
    #expect(abs(run.lost - expected) < 70)
  }

  /// The standby promotes itself and is destroyed. The primary's writes stay.
  @Test(.slow) func aPromotionThatNoOtherRegionSawRollsNothingBack() throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, fencing: false}
      workload: {kind: register, keys: 20, clients-per-region: 30, rate: 30/s, mix: {write: 1}}
      duration: 30s
      faults: [{at: 5s, for: 13s, isolate: c}, {at: 18s, for: 2s, bit-rot: c}]
      """)
    #expect(abs(run.lost - 100) < 35 && abs(run["rpo"] - 10) < 1)
    #expect(run.measures.data.losses.allSatisfy { run.history.regions[$0.row] == 2 })
  }

  @Test(.slow) func eachIncidentHasItsOwnRecoveryPoint() throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 1s}
      workload: {kind: register, keys: 20, clients-per-region: 30, rate: 90/s, mix: {write: 1}}
      duration: 40s
      faults: [{at: 5s, for: 3s, isolate: primary}, {at: 25s, for: 5s, isolate: primary}]
      """)
    #expect((5...5.6).contains(run["rpo"]))
  }

  /// The follower has every acknowledged write in its log, and can never learn that the last ones are committed.
  @Test(
    .slow, arguments: ["raft, preferred: a", "viewstamped"],
    ["register", "set", "counter"])
  func aWriteInASurvivorsLogIsNotLost(strategy: String, workload: String) throws {
    let run = try run(
      """
      regions: [a, b]
      network: {latency: 50ms}
      strategy: {kind: \(strategy)}
      workload: {kind: \(workload), clients-per-region: 50, rate: 200/s}
      duration: 8s
      faults: [{at: 4s, outage: a}]
      """)
    #expect(run.lost == 0 && run["rpo"] == 0 && run["rto"] == .infinity)
    #expect(run.verdict == .holds)
  }

  /// The insert had not left the primary, and its client's remove timed out afterwards.
  @Test func aRemoveThatNeverRanHidesNoLoss() throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, lease: 500ms, heartbeat: 100ms, lag: 500ms}
      workload: {kind: set, keys: 1, clients-per-region: 1, think: 200ms}
      duration: 4s
      faults: [{at: 1s, for: 2s, outage: a}]
      """)
    #expect(run.lost == 1 && run.measures.data.losses.allSatisfy(\.isOverwritten))
  }

  @Test func withoutEvidenceLostWritesAreUnknown() throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: gossip, view: false}
      duration: 5s
      faults: [{at: 1s, for: 2s, isolate: a}]
      requirements: {rpo: 1h, lost-acknowledged-writes: 1000}
      """)
    for metric in [Measure.rpo, .lostAcknowledgedWrites, .discardedWrites] {
      #expect(run.measures.unknownReason(of: metric)?.contains("`items`") == true)
    }
    #expect(run.requirements.map { $0.judge(Sample(run)) } == [.unknown, .unknown])
  }
}
