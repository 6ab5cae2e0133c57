// Replication lag, restored backups, stalled disks and fast clocks, against closed forms.

import Splitbrain
import TestSupport
import Testing

@Suite struct OperatorReportTests {
  private func text(
    _ strategy: String, _ workload: String = "register", latency: Int = 20, faults: String = ""
  ) -> String {
    """
    regions: [a, b, c]
    network: {latency: \(latency)ms}
    strategy: {\(strategy)}
    workload: {kind: \(workload), clients-per-region: 1, think: 50ms, timeout: 1s}
    duration: 5s
    faults: [\(faults)]
    """
  }

  @Test(arguments: 1...SampleSize.of(quick: 3, full: 100))
  func theLagIsTheShippingLagPlusTheLatency(seed: Int) throws {
    var random = Random(seed: UInt64(seed))
    let lag = 1 + random.below(1_500)
    let latency = 5 + random.below(150)
    let workload = random.pick([
      "register, keys: 1", "register, keys: 1000", "set", "counter", "list-append",
    ])
    let run = try run(
      text("kind: async-primary, lag: \(lag)ms", workload, latency: latency), seed: UInt64(seed))
    #expect(abs(run["replication-lag"] - Double(lag + latency) / 1e3) < 0.005)
  }

  @Test(
    .slow, arguments: ["async-primary", "crdt", "multi-writer", "quorum", "raft, preferred: a"],
    [2, 1_000])
  func theLagOfAnIsolatedReplicaIsAboutThePartition(strategy: String, keys: Int) throws {
    let cut = "{at: 1s, for: 3s, isolate: c}"
    let run = try run(text("kind: \(strategy)", "register, keys: \(keys)", faults: cut))
    #expect((2.7...5).contains(run["replication-lag"]))
  }

  @Test(.slow) func aMergedSQLRowHasArrived() throws {
    let text = """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {kind: crdt, delta-columns: [t.n]}
      duration: 2s
      workload:
        kind: sql
        think: 20ms
        clients-per-region: 1
        schema: CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER)
        data: INSERT INTO t VALUES (1, 0)
        transactions: [{name: add, sql: UPDATE t SET n = n + 1 WHERE id = 1}]
      """
    #expect((0.03...0.05).contains(try run(text)["replication-lag"]))
  }

  @Test func aWriteThatAllHaveAcknowledgedHasNoLag() throws {
    #expect(try run(text("kind: async-primary, acknowledge: all"))["replication-lag"] == 0)
    #expect(try run(text("kind: crdt").replacing("a, b, c", with: "a"))["replication-lag"].isNaN)
  }

  @Test(.slow) func aReplicaThatIsNeverRepairedLagsForEver() throws {
    let strategy = "kind: quorum, hinted-handoff: false, read-repair: false, anti-entropy: 0s"
    let run = try run(text(strategy, "register, keys: 1000", faults: "{at: 1s, isolate: c}"))
    #expect(run["replication-lag"] == .infinity)
  }

  @Test(
    .slow, arguments: SampleSize.cases(oneIn: 8, of: Catalog.standard.strategies.map { $0.name }))
  func restoringAllRegionsLosesTheWritesSinceTheBackup(strategy: String) throws {
    let fault = "{at: 3s, for: 500ms, restore: all, as-of: 1s}"
    let text = text("kind: \(strategy)", "register, keys: 100000", latency: 1, faults: fault)
    let run = try run(text)
    let writes = (0..<run.history.count).count {
      run.history.functions[$0] == .write && run.history.completions[$0] == .ok
        && (1e9..<3e9).contains(Double(run.history.returns[$0] - run.start.nanoseconds))
    }
    #expect(writes > 20 && abs(run.lost - Double(writes)) <= 3 && abs(run["rpo"] - 2) < 0.3)
    #expect(run.brokenAssumptions == [.restoredDisk] && run.isBugFree)
    #expect(
      try Runner.run(scenarios(text)[0], seed: 1).run.digest == run.digest,
      "SQLite gives the same run")
  }

  @Test(arguments: [("", "as-of is missing"), (", as-of: 4s", "is after the restore")])
  func aRestoreNeedsAnEarlierBackup(option: String, message: String) {
    let error = #expect(throws: ScenarioError.self) {
      try scenarios(text("kind: raft", faults: "{at: 3s, restore: a\(option)}"))
    }
    #expect(error?.description.contains(message) == true)
  }

  @Test(.slow, arguments: [0.0, 1, 60]) func heartbeatsDelayTheElectionAfterAStall(seconds: Double)
    throws
  {
    let raft =
      "kind: raft, heartbeat: 50ms, election-timeout: 200ms, heartbeats-in-stall: \(seconds)s"
    let run = try run(text(raft, latency: 1, faults: "{at: 1s, for: 3s, stall-disk: primary}"))
    let election = run.roles.first { $0.isPrimary && $0.at > run.start }.map {
      ($0.at - run.start).seconds - 1
    }
    #expect(seconds > 3 ? election ?? 3 >= 3 : (0.1...0.7).contains((election ?? 9) - seconds))
    #expect(run.verdict == .holds)
  }

  @Test(
    .slow,
    arguments: [
      ("c, by: 499ms", true), ("c, by: 500ms", false), ("c, by: -2s", false),
      ("all, by: 500ms", true),
    ])
  func aSkewThatCrashesRealNodesIsInconclusive(step: String, isModelled: Bool) throws {
    let scenario = text("preset: yugabytedb", faults: "{at: 1s, for: 2s, clock-step: \(step)}")
    let run = try run(scenario + "\nexpect: {converged: holds}\nrequirements: {availability: 50%}")
    #expect(run.verdict == (isModelled ? .holds : .unknown))
    #expect(run.requirements[0].judge(Sample(run)) == run.verdict)
  }

  @Test(.slow) func idleServersWithoutALeaderAreNotOverloaded() throws {
    let split = try run(
      text("kind: raft, election-jitter: 1ms, pre-vote: false").replacing(
        "a, b, c", with: "a, b, c, d"))
    #expect(split.measures.requests.unservedShare > 0.5 && !split.measures.requests.isStrained)
  }
}
