// Presets against single statements in their vendors' documentation. Most tests also show that the statement fails without the
// option that models it.

import Analysis
import Checking
import Experiments
import Histories
import Running
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite("Documented behavior of presets") struct PresetBehaviorTests {
  private func run(
    _ strategy: String, regions: String = "a, b, c", latency: String = "20ms",
    workload: String = "kind: register, keys: 4, mix: {read: 50, write: 50}",
    think: String = "100ms", duration: String = "6s", _ more: String = "", seed: UInt64 = 1
  ) throws -> Run {
    let text = """
      regions: [\(regions)]
      network: {latency: \(latency)}
      strategy: {\(strategy)}
      workload: {\(workload), clients-per-region: 2, think: \(think)}
      duration: \(duration)
      \(more)
      """
    var options = RunOptions()
    options.store = .memory
    let scenario = try Scenario.load(Array(text.utf8), file: "t.yaml")[0]
    let run = try Runner.run(scenario, seed: seed, options).run
    #expect(run.isBugFree, "\(run.complaints)")
    return run
  }

  private func verdict(_ name: String, _ run: Run) -> Validity? {
    run.checks.first { $0.name == name }?.verdict.validity
  }

  private func promises(_ name: String, _ run: Run) -> Bool {
    run.checks.contains { $0.name == name && $0.basis == .promised }
  }

  @Test(.slow, arguments: ["mongodb-majority", "mongodb-w1"])
  func mongoDBElectsAPrimaryAfterTenSeconds(name: String) throws {
    let times = try (1...5).map { (seed: UInt64) in
      let crash = "faults: [{at: 3s, for: 30s, crash: primary}]"
      let run = try run("preset: \(name)", think: "1s", duration: "35s", crash, seed: seed)
      return run.measures["rto-first"] ?? .infinity
    }
    // The timeout counts from the last heartbeat, which is at most 2 s before the crash.
    #expect(times.min() ?? 0 >= 8 && times.sorted()[2] <= 12, "\(times)")
  }

  /// With a wall clock, a region that is a minute ahead wins against every later write. Only concurrent writes may lose to it.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3, of: ["redis-active-active", "dynamodb-global-tables-mrec", "postgres-pgactive"]))
  func aWriteReplacesWhatItsRegionHasSeen(name: String) throws {
    func lost(_ options: String) throws -> Int {
      try run(
        "preset: \(name)\(options)", think: "1s", duration: "20s",
        "faults: [{at: 1s, for: 18s, clock-step: a, by: 60s}]"
      ).measures.lostAcknowledgedWrites
    }
    #expect(try lost("") <= 3)
    #expect(try lost(", clock: wall") >= 20)
  }

  @Test(.slow) func pgactiveAppliesTransactionsAtomically() throws {
    func integrity(_ options: String) throws -> Validity? {
      let run = try run(
        "preset: postgres-pgactive, batch: 5\(options)", workload: "kind: orders, keys: 1",
        think: "30ms", duration: "3s", "faults: [{at: 500ms, for: 2s, lose: 20%}]")
      #expect(verdict("converged", run) == .holds)
      return verdict("referential-integrity", run)
    }
    #expect(try integrity("") == .holds)
    #expect(try integrity(", transactions: false") == .violated)
  }

  @Test func cosmosDBServesStrongReadsLocally() throws {
    let run = try run(
      "preset: cosmos-db-strong", workload: "kind: register, keys: 50, mix: {read: 80, write: 20}")
    #expect(verdict("linearizable", run) == .holds)
    #expect(try #require(run.measures["p50"]) < 0.010)
  }

  /// The vendor's examples: 3 or 4 regions can lose one, and 5 regions can lose two.
  @Test(
    .slow,
    arguments: [
      ("a, b", "b", false), ("a, b, c", "c", true), ("a, b, c, d", "d", true),
      ("a, b, c, d", "c, d", false), ("a, b, c, d, e", "d, e", true),
    ])
  func cosmosDBShrinksItsQuorumToAMajority(regions: String, down: String, resumes: Bool) throws {
    let run = try run(
      "preset: cosmos-db-strong", regions: regions, think: "400ms", duration: "12s",
      "faults: [{at: 1s, for: 10s, crash: [\(down)]}]")
    #expect(verdict("linearizable", run) == .holds)
    #expect((try #require(run.measures["rto-first"]) < 5) == resumes)
  }

  @Test func aPresetPromisesNoMoreThanItsVendor() throws {
    let eventual = try run("preset: cosmos-db-eventual", duration: "1s")
    #expect(promises("converged", eventual) && !promises("monotonic-reads", eventual))
    #expect(
      promises("monotonic-reads", try run("kind: async-primary, reads: local", duration: "1s")))
    let cockroach = try run(
      "preset: cockroachdb-zone-survival", workload: "kind: list-append", duration: "1s")
    #expect(promises("serializable", cockroach) && !promises("strict-serializable", cockroach))
  }

  @Test(.slow) func cassandraQuorumReadsAreMonotonic() throws {
    func verdicts(_ options: String) throws -> [Validity?] {
      try (1...3).map { (seed: UInt64) in
        let run = try run(
          "preset: cassandra-quorum, retry: 50ms\(options)", regions: "a, b, c, d, e",
          latency: "2ms",
          workload: "kind: register, keys: 1, mix: {read: 80, write: 20}", think: "1ms",
          duration: "4s",
          "faults: [{at: 100ms, for: 3s, lose: 50%}]", seed: seed)
        return verdict("monotonic-reads", run)
      }
    }
    #expect(try verdicts("") == [.holds, .holds, .holds])
    #expect(try verdicts(", blocking-repair: false, repair-from: all").contains(.violated))
  }

  @Test func dynamoDBAbortsOnlyWritesThatAnotherRegionContends() throws {
    func failures(_ options: String, keys: Int) throws -> Int {
      let run = try run(
        "preset: dynamodb-global-tables-mrsc\(options)",
        workload: "kind: register, keys: \(keys), timeout: 20s, mix: {read: 50, write: 50}",
        think: "400ms")
      #expect(verdict("linearizable", run) == .holds && verdict("no-dirty-reads", run) == .holds)
      return run.measures.requests.fail
    }
    #expect(try failures("", keys: 1) > 0)
    #expect(try failures("", keys: 100_000) == 0)
    #expect(try failures(", contention: retry, patience: 20s", keys: 1) == 0)
  }

  @Test(arguments: [
    ("firestore-multi-region", "witness: c"), ("spanner-multi-region", "leaders: a"),
    ("cockroachdb-zone-survival", "members: [a]"),
    ("cassandra-local-quorum", "datacenters: [[a], [b], [c]]"),
  ])
  func placesItselfInOtherRegions(name: String, option: String) throws {
    let text = "regions: [a, b, c]\nstrategy: {preset: \(name)}"
    #expect(try Scenario.load(Array(text.utf8), file: "t.yaml")[0].strategy.text.contains(option))
  }
}
