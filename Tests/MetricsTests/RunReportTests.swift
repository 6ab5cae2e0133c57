// What `run` says about requirements, availability and evidence.

import Splitbrain
import TestSupport
import Testing

@Suite struct RunReportTests {
  private static let designs = """
    regions: [a, b, c]
    places: [{name: pa, near: a}, {name: pb, near: b}]
    workload: {kind: register, keys: 30, timeout: 1s}
    duration: 20s
    faults: [{at: 3s, outage: c}]
    requirements: {rto: 10s, survive: region}
    variants:
      - {name: chain, strategy: {kind: chain}}
      - {name: crdt, strategy: {kind: crdt}}
      - {name: calm, strategy: {kind: raft}, faults: []}
    """

  @Test(.slow) func runShowsRequirementsAndKeepsItsExitStatus() throws {
    let runs = try scenarios(Self.designs).map { try Runner.run($0, seed: 1).run }
    #expect(runs.allSatisfy { $0.verdict == .holds })
    let summary = RunReport(runs.map { ($0, nil) }, replay: "x").text()
    #expect(summary.contains("chain missed rto <= 10s: never.\nchain missed survive region."))
    let table = summary.split(separator: "\n").map { $0.split(separator: /\s{2,}/) }
    #expect(table[2...5].map { String($0[$0.count - 2]) } == ["RTO", "✗ never", "0 s", "-"])
    let details = runs.map { RunReport.details(of: $0, replay: "x") }
    #expect(details[0].contains("requirements: 0 of 2 met\n    rto <= 10s: not met (never)"))
    #expect(details[1].contains("requirements: 2 of 2 met"))
    #expect(details[2].contains("rto <= 10s: unknown (the run has no faults. Add failures:"))

    #expect(RunReport.details(of: runs[0], replay: "x").contains("survive region: not met"))
    #expect(
      JSONReport.object(runs[0]).line.contains(
        #""requirement":"survive region","verdict":"violated""#))
    var sweep = SweepReport()
    sweep.add(runs[0])
    #expect(sweep.text(replay: "x").contains("chain missed rto <= 10s"))
  }

  @Test func theScorecardHasTheAvailability() throws {
    let run = try run(
      "regions: [a]\nstrategy: {kind: raft}\nduration: 20s\nfaults: [{at: 1s, for: 16s, crash: a}]")
    #expect(
      RunReport([(run, nil)], replay: "x").text().contains(/raft +✓ +0.00 % +! (19\.9|20\.0)\d %/))
  }

  @Test func conflictsAreEvidenceOfConcurrency() throws {
    let run = try run(
      """
      regions: [us-east-1, eu-west-1]
      network: {preset: aws}
      strategy: {kind: crdt, lag: 5s}
      workload: {kind: register, keys: 1, clients-per-region: 1, think: 1s}
      duration: 10s
      """)
    #expect(run["conflicts"] > 0 && run.verdict(of: "evidence") == .holds)
  }

  @Test func aTransactionWithoutAWriteIsARead() throws {
    let run = try run(
      """
      regions: [a, b, c]
      network: {latency: 50ms}
      strategy: {kind: raft, reads: local}
      workload: {kind: rw-register, max-steps: 1, mix: {read: 80, write: 20}}
      duration: 5s
      """)
    #expect(run["read-p99"] < 0.01 && run.measures.latency.writes?.service.p50 ?? 0 > 100)
  }

  @Test func sqlInvariantsSeeNeitherTheClockNorSystemRandomness() throws {
    let scenario = try scenarios(
      """
      regions: [a]
      strategy: {kind: raft}
      duration: 1s
      invariants: [{name: all, sql: "SELECT datetime('now'), random(), hex(randomblob(4))"}]
      """)[0]
    func found(_ store: RunOptions.StoreKind, seed: UInt64) throws -> String? {
      var options = RunOptions()
      options.store = store
      return try Runner.run(scenario, seed: seed, options).run.checks.first { $0.name == "all" }?
        .verdict.explanation
    }
    let first = try found(.sqlite, seed: 1)
    #expect(first?.contains("1970-01-01 00:00:00") == true)
    #expect(try first == found(.memory, seed: 1) && first != found(.memory, seed: 2))
  }
}
