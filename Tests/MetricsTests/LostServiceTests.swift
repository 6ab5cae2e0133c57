// A request without an answer leaves a mark on the report, on limits and on RTO.

import Splitbrain
import TestSupport
import Testing

@Suite struct LostServiceTests {
  /// The report on one line, with single spaces.
  private func report(_ text: String) throws -> String {
    let runs = try scenarios(text).map { try Runner.run($0, seed: 1).run }
    return RunReport(runs.map { ($0, nil) }, replay: "x")
      .text(.report(width: 80, showsDetails: true)).replacing(/\s+/, with: " ")
  }

  private func scenario(
    _ strategy: String, faults: String, seconds: Int = 10, workload: String = "", more: String = ""
  ) -> String {
    """
    regions: [a, b, c]
    network: {latency: 5ms}
    strategy: {kind: \(strategy)}
    workload: {kind: set, clients-per-region: 1, think: 200ms, timeout: 300ms\(workload)}
    duration: \(seconds)s
    faults: [\(faults)]
    \(more)
    """
  }

  @Test func designsThatLoseServiceAlikeShareASentence() throws {
    let variants = """
      variants:
        - {name: local, strategy: {kind: crdt}}
        - {name: majority, strategy: {kind: quorum}}
        - {name: forwarding, strategy: {kind: async-primary}}
      """
    let text = try report(
      scenario(
        "crdt", faults: "{at: 1s, for: 3s, isolate: c}", workload: ", mix: {insert: 1}",
        more: variants))
    #expect(
      text.contains(
        /majority and forwarding lost service\. For (3\.\d to )?3\.\d s, the clients of c could not write\./
      ), "\(text)")
    #expect(text.contains("local ✓ 100.00 % ") && text.contains(/majority ✓ ! (89|90)\./))
    #expect(!text.contains("No harm"))
  }

  @Test func failedReadsAreLostServiceWithoutAnRTO() throws {
    let text = try report(scenario("quorum, r: all, w: 1", faults: "{at: 4s, isolate: c}"))
    #expect(text.contains(/For (5\.9|6\.0) s, the clients could not read\./), "\(text)")
  }

  @Test func theWorstRunStandsBesideTheMedian() throws {
    var sweep = SweepReport()
    for region in ["b", "a", "c"] {
      let place = "places: [{name: office, near: a, clients: 1}]"
      let text = scenario(
        "async-primary", faults: "{at: 1s, for: 4s, crash: \(region)}", more: place)
      sweep.add(try run(text.replacing("clients-per-region: 1, ", with: "")))
    }
    let text = sweep.text(replay: "x", TextStyle(width: 130, showsDetails: true)).replacing(
      /\s+/, with: " ")
    #expect(text.contains(/! 100\.00 %, worst (59|60)\./) && text.contains(/0 s, worst 4\.\d\d s/))
    #expect(text.contains("Service was lost in 1 of 3 runs. For 4."), "\(text)")
  }

  @Test func clientsOfALostRegionDoNotHideTheOthers() throws {
    let variants = """
      variants:
        - {name: local, strategy: {kind: crdt}}
        - {name: failover, strategy: {kind: async-primary, failover: automatic, acknowledge: one}}
        - {name: none, strategy: {kind: async-primary, acknowledge: one}}
      """
    let text = try report(scenario("crdt", faults: "{at: 1s, outage: a}", more: variants))
    for cells in [/never\s0\ss/, /never\s[34]\.\d\d\ss/, /never\s✗\snever/] {
      #expect(text.contains(cells), "\(text)")
    }
    let findings = try #require(text.firstMatch(of: /Findings (.*?) Metrics/)).1
    #expect(findings.matches(of: /1 of 3 clients never recovered/).count == 1)
    #expect(text.contains("none never recovered.") && !text.contains("local never"))
  }

  @Test(arguments: [
    ("{at: 7s, for: 2900ms, crash: a}", Validity.unknown),
    ("{at: 1s, for: 1h, crash: a}", .violated),
  ])
  func aRunThatEndsTooSoonHasAnUnknownRTO(fault: String, verdict: Validity) throws {
    let run = try run(scenario("raft", faults: fault, more: "expect: {rto: \"< 5s\"}"))
    guard run["rto"].isNaN else {
      // The restarted region can catch up within the last 100 ms.
      #expect(verdict == .unknown && run["rto"] < 3)
      return
    }
    #expect(run.verdict(of: "rto") == verdict)
    #expect(!RunReport.details(of: run, replay: "x").contains("never recovered"))
  }

  @Test func aDeadPrimaryMeetsNoLimitOnLatency() throws {
    let limits = """
      expect: {write-p99: "< 100ms", steady-write-p99: "< 100ms"}
      requirements: {write-p99: 100ms}
      """
    let run = try run(scenario("async-primary", faults: "{at: 2s, crash: a}", more: limits))
    #expect(run["write-p99"] < 0.1 && run.verdict(of: "write-p99") == .violated)
    #expect(run.verdict(of: "steady-write-p99") == .holds)
    let text = RunReport.details(of: run, replay: "x").replacing(/\s+/, with: " ")
    #expect(
      text.contains(
        /write-p99 <= 100ms: not met \(\d+\.\d+ % failed or got no answer in time; \S+ ms without them\)/
      ), "\(text)")
  }

  /// The stock sells out after the partition, and at another time than in a run without it.
  @Test(
    .enabled(if: canRun("kind: sql")),
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("sqlite", "SELECT n FROM t; ABORT IF :n < 1;", ""),
        ("postgresql", "SELECT n FROM t; ABORT IF :n < 1;", ""),
        ("postgresql", "", " CHECK (n >= 0)"),
      ]), 1...SampleSize.of(quick: UInt64(1), full: 20))
  func theApplicationsOwnRefusalIsNoOutage(rule: (String, String, String), seed: UInt64) throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: raft, preferred: a}
      workload:
        kind: sql
        dialect: \(rule.0)
        clients-per-region: 1
        think: 100ms
        timeout: 300ms
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer\(rule.2))
        data: INSERT INTO t VALUES (1, \(130 + 5 * seed))
        transactions: [{sql: "\(rule.1) UPDATE t SET n = n - 1"}]
      duration: 12s
      faults: [{at: 2s, for: 3s, isolate: c}]
      """, seed: seed)
    #expect((3...5).contains(run["rto"]) && run["availability"] > 0.85)
  }
}
