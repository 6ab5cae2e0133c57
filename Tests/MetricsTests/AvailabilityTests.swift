// Availability against closed forms and against RTO, for drawn designs, numbers of clients and think times.

import Splitbrain
import TestSupport
import Testing

@Suite struct AvailabilityTests {
  private static let seeds = 0..<SampleSize.of(quick: UInt64(4), full: 200)

  private func load(_ random: inout Random, mix: String = "read: 1, write: 1") -> String {
    let (clients, think) = (random.pick([1, 1, 2, 5, 20]), random.pick([10, 100, 400, 1_500]))
    return "workload: {kind: register, keys: 20, mix: {\(mix)}, timeout: 1s, "
      + "clients-per-region: \(clients), think: \(clients > 2 ? max(think, 400) : think)ms}"
  }

  /// The failed region's clients wait for its return, and the others for the failover.
  @Test func aProbeThatIsOverdueAtTheEndCountsInBothMetrics() throws {
    let text = """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      network: {preset: aws}
      strategy: {kind: raft}
      workload: {kind: register, clients-per-region: 1, think: 100ms}
      duration: 3s
      faults: [{at: 1s, for: 1s, isolate: us-east-1}]
      """
    for seed: UInt64 in 1...4 {
      let run = try Runner.run(Scenario.load(Array(text.utf8), file: "t.yaml")[0], seed: seed).run
      #expect(run.value(of: .rto) != 0 || run.value(of: .availability) == 1, "seed \(seed)")
    }
  }

  @Test(.slow, arguments: seeds) func agreesWithTheRecoveryTimes(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "availability")
    let strategy = random.pick([
      "async-primary, failover: automatic", "raft, preferred: a", "chain, failover: automatic",
      "quorum", "crdt",
    ])
    let text = """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: \(strategy)}
      \(load(&random, mix: "write: 1"))
      duration: 16s
      faults: [{at: 3s, for: 8s, \(random.pick(["crash", "pause"])): a}]
      """
    let run = try run(text, seed: seed)
    for place in run.measures.places {
      let outage = place.recovery?.never == 0 ? place.recovery?.last?.seconds ?? 0 : 13
      // A leader that returns can cause a second, short outage.
      #expect(abs(place.errorSeconds - outage) < 0.1 + 0.15 * outage, "\(place)\n\(text)")
    }
  }

  /// One client in three is cut off for 2 × 2.5 of 20 s.
  @Test(.slow, arguments: seeds) func doesNotDependOnHowAFlapIsWritten(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "flap")
    let cuts = "{at: 5s, for: 2500ms, isolate: c}, {at: 10s, for: 2500ms, isolate: c}"
    let values = try ["{at: 5s, for: 10s, flap: [[c], [a, b]], period: 5s}", cuts].map { faults in
      let text = """
        regions: [a, b, c]
        network: {latency: 20ms}
        strategy: {kind: quorum}
        \(load(&random))
        duration: 20s
        faults: [\(faults)]
        """
      return try run(text, seed: seed)["availability"]
    }
    #expect(values.allSatisfy { abs($0 - (1 - 5.0 / 60)) < 0.005 }, "\(values)")
  }

  /// A probe that timed out in one partition is sent again just in time for the next.
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(2), full: 20))
  func partitionsAsLongAsTheTimeoutAreSeparateOutages(seed: UInt64) throws {
    let run = try run(
      """
      regions: [us-east-1, us-west-2, eu-west-1]
      network: {preset: aws}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 50, clients-per-region: 3, rate: 15/s}
      duration: 32s
      faults: [{at: 4s, for: 20s, flap: [[eu-west-1], [us-east-1, us-west-2]], period: 4s}]
      """, seed: seed)
    #expect((2...2.5).contains(run["rto"]) && abs(run["availability"] - (1 - 10.0 / 96)) < 0.02)
  }

  @Test func readsThatGoOnCountByTheirShare() throws {
    let run = try run(
      """
      regions: [a, b]
      strategy: {kind: async-primary, reads: local}
      workload: {kind: register, mix: {read: 3, write: 1}, clients-per-region: 1, timeout: 1s}
      duration: 20s
      faults: [{at: 5s, for: 10s, isolate: b}]
      """)
    #expect(abs(run["availability"] - (1 - 0.5 * 0.5 * 0.25)) < 0.008)
  }

  /// One client in three is cut off, and only its coordinated transactions fail.
  /// About 230 of them fall into the fault, so their share has a standard error of at most 6 %.
  @Test(.slow, arguments: [0, 1, 3]) func localTransactionsCountByTheirShare(weight: Int) throws {
    let local = "{name: local, weight: \(weight), sql: UPDATE t SET n = n + 1 WHERE id = 2}"
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: crdt, coordinated: [strict]}
      workload:
        kind: sql
        clients-per-region: 1
        think: 50ms
        timeout: 500ms
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
        data: INSERT INTO t VALUES (1, 0), (2, 0)
        transactions: [{name: strict, sql: UPDATE t SET n = n + 1 WHERE id = 1}\(weight > 0 ? ", " + local : "")]
      duration: 170s
      faults: [{at: 5s, for: 160s, isolate: c}]
      """)
    let down = try #require(run.measures.places.last).errorSeconds
    #expect(abs(down * Double(1 + weight) / 160 - 1) < 0.25, "\(down)")
  }

  @Test func isUnknownWithoutProbes() throws {
    let text = """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register}
      duration: 2s
      faults: [{at: 1s, crash: b}]
      """
    var options = RunOptions()
    (options.store, options.probesRecovery) = (.memory, false)
    let values = try [text, text + "\nexpect: {availability: \"< 80%\"}"].map {
      try Runner.run(scenarios($0)[0], seed: 1, options).run.measures["availability"]
    }
    #expect(values[0] == nil && abs((values[1] ?? 0) - 0.75) < 0.01, "\(values)")
  }
}
