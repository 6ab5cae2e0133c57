// Schema changes and an operator's actions, in the situations that the recordings of real servers lack.

import Analysis
import Foundation
import Simulation
import Storage
import TestSupport
import Testing

@Suite struct OperationTests {
  static let addColumn = "ALTER TABLE t ADD COLUMN y integer DEFAULT 7"

  /// Each step is `seconds region SQL`.
  func scenario(
    _ strategy: String, regions: String = "a, b", _ steps: [String], load: String = "",
    _ more: String = ""
  ) -> String {
    let script = steps.map { $0.split(separator: " ", maxSplits: 2) }.map {
      "  - {at: \($0[0])s, client: \($0[1])/0, sql: \"\($0[2])\"}"
    }
    return """
      regions: [\(regions)]
      strategy: \(strategy)
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 1
        schema: CREATE TABLE t (id bigint PRIMARY KEY, x text);
        data: INSERT INTO t VALUES (-1, 'old');
        \(load)
      duration: 30s
      \(script.isEmpty ? "" : "script:")
      \(script.joined(separator: "\n"))
      \(more.contains("network") ? "" : "network: {latency: 20ms}")
      \(more)
      """
  }

  static let inserts = """
    rate: 20/s
      transactions: [{params: {id: serial}, sql: "INSERT INTO t (id, x) VALUES (:id, 'new')"}]
    """

  /// Each region's rows, as `1|x 2|y`.
  func rows(_ text: String, in regions: [String], _ query: String = "SELECT * FROM t ORDER BY id")
    throws -> (run: Run, rows: [String])
  {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let run = try simulate(text, keepingDatabasesIn: folder)
    #expect(run.isBugFree)
    return (
      run,
      try regions.map {
        try Connection(path: "\(folder)/\($0).sqlite").rows(query).map { $0.joined(separator: "|") }
          .joined(separator: " ")
      }
    )
  }

  @Test func aSchemaSurvivesACrashAndADifferenceIsReported() throws {
    let text = scenario(
      "{preset: pglogical}", ["2 a \(Self.addColumn)", "15 b INSERT INTO t VALUES (1, 'b')"],
      "faults: [{at: 5s, for: 3s, crash: a}]")
    let (run, rows) = try rows(text, in: ["a", "b"])
    #expect(rows == ["-1|old|7 1|b|7", "-1|old 1|b"])
    #expect(run.validity(of: "converged") == "violated")
    #expect(run.sql?.schemaDifferences == ["a has t.y integer DEFAULT 7, unlike b"])
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(oneIn: 2, of: ["{preset: postgres-streaming}", "{kind: raft}"]))
  func ddlIsInTheLog(
    _ strategy: String
  ) throws {
    let text = scenario(
      strategy, regions: "a, b, c", ["5 b \(Self.addColumn)"], load: Self.inserts,
      "faults: [{at: 3s, for: 6s, crash: c}]")
    let (run, rows) = try rows(
      text, in: ["a", "b", "c"], "SELECT count(*) > 300, min(y), max(y) FROM t")
    #expect(Set(rows) == ["1|7|7"])
    #expect(run.validity(of: "converged") == "holds" && run.lost == 0)
  }

  @Test func aNewTableReplicatesOnlyIfThePublicationHasIt() throws {
    for (addition, expected) in [("", ""), ("; ALTER PUBLICATION p ADD TABLE u", "1")] {
      let ddl = "CREATE TABLE u (id int PRIMARY KEY)" + addition
      let text = scenario(
        "{preset: postgres-logical}", ["1 a \(ddl)", "2 b \(ddl)", "5 a INSERT INTO u VALUES (1)"],
        "procedure: [{at: 3s, region: b, refresh-from: a, tables: [u]}]"
      ).replacing("x text);", with: "x text); CREATE PUBLICATION p FOR TABLE t;")
      #expect(try rows(text, in: ["b"], "SELECT id FROM u").rows == [expected])
    }
  }

  @Test func aPaddedKeyRefersToText() throws {
    let steps = [
      "1 a INSERT INTO p VALUES ('x'), ('y'); INSERT INTO c VALUES (1, 'x'), (2, 'y'); DELETE FROM p WHERE k = 'y'",
      "2 a INSERT INTO c VALUES (3, 'z')", "3 a INSERT INTO p VALUES ('w'), ('x ')",
      "4 a INSERT INTO c VALUES (4, 'w')",
      "5 a DELETE FROM p WHERE k <> 'x'",
    ]
    let tables =
      "CREATE TABLE p (k text PRIMARY KEY); CREATE TABLE c (id int PRIMARY KEY, k char(4) REFERENCES p ON DELETE CASCADE);"
    let text = scenario("{preset: pglogical}", steps).replacing(
      "x text);", with: "x text); " + tables)
    #expect(try rows(text, in: ["a", "b"], "SELECT id FROM c").rows == ["1", "1"])
  }

  @Test func aFailoverLosesDDLThatWasNotShipped() throws {
    let text = scenario(
      "{preset: postgres-streaming}",
      ["3 a \(Self.addColumn)", "20 b INSERT INTO t VALUES (1, 'b')"],
      "faults: [{at: 2s, for: 4s, isolate: a}, {at: 4s, outage: a}, {at: 8s, promote: b}]")
    #expect(try rows(text, in: ["b"]).rows == ["-1|old 1|b"])
  }

  @Test(arguments: ["spock", "pgactive", "galera", "cockroachdb-region-survival"])
  func anUnknownProductRefusesDDL(_ preset: String) {
    let error = #expect(throws: (any Error).self) {
      try simulate(scenario("{preset: \(preset)}", regions: "a, b, c", ["2 a \(Self.addColumn)"]))
    }
    #expect(error.map { "\($0)" }?.contains("it is not known what \(preset) does with it") == true)
  }

  @Test(.slow) func retainedLogGrowsWithThePartitionUntilTheSlotIsLost() throws {
    func run(_ seconds: Int, _ limit: String = "") throws -> Run {
      try simulate(
        scenario(
          "{preset: pglogical\(limit)}", [], load: Self.inserts,
          "faults: [{at: 2s, for: \(seconds)s, isolate: b}]"))
    }
    let (short, long) = (try run(5)["retained-log"], try run(20)["retained-log"])
    #expect((3...5).contains(long / short))
    let limit = ", max-retained-log: \(Int(2 * short))B"
    #expect(try run(5, limit).validity(of: "converged") == "holds")
    let past = try run(20, limit)
    #expect(past.sql?.stoppedLinks.map(\.conflict) == [.slotInvalidated, .slotInvalidated])
    #expect(past.validity(of: "converged") == "violated")
  }

  @Test func aCopyTakesItsSizeOverTheBandwidth() throws {
    let fill =
      "1 a INSERT INTO t SELECT n, repeat(md5(n::text), 30) FROM generate_series(1, 500) AS n"
    let more =
      "network: {latency: 10ms, bandwidth: 800kbps}\nfaults: [{at: 5s, subscribe: {from: a, to: b}}]"
    let run = try simulate(scenario("{preset: postgres-logical, members: [a]}", [fill], more))
    let end = try #require(run.measures.database.linkLog?.events.first { $0.kind == .copied }?.at)
    // 500 rows of 960 bytes need 4.8 s.
    #expect((4.8...6.5).contains((end - run.start).seconds - 5))
    #expect(run.validity(of: "converged") == "holds")
  }

  @Test(arguments: ["pglogical", "postgres-logical"]) func aRegionWithoutItsDiskRejoinsByACopy(
    _ preset: String
  ) throws {
    let steps = [
      "1 b INSERT INTO t VALUES (1, 'b')", "8 a INSERT INTO t VALUES (2, 'a')",
      "25 b INSERT INTO t VALUES (3, 'b')",
    ]
    let loss = "{at: 4s, for: 2s, bit-rot: b}"
    let alone = try simulate(scenario("{preset: \(preset)}", steps, "faults: [\(loss)]"))
    #expect(
      alone.measures.database.regionsWithoutData == [Region.ID(1)]
        && alone.validity(of: "converged") == "violated")
    let repair =
      "{at: 12s, subscribe: {from: a, to: b}}, {at: 18s, subscribe: {from: b, to: a}, copy-data: false}"
    let (run, rows) = try rows(
      scenario("{preset: \(preset)}", steps, "faults: [\(loss), \(repair)]"), in: ["a", "b"])
    #expect(Set(rows) == ["-1|old 1|b 2|a 3|b"])
    #expect(run.lost == 0 && run.measures.database.regionsWithoutData.isEmpty)
  }

  @Test(arguments: [("latest", "second"), ("earliest", "first")]) func theRuleChoosesByCommitTime(
    rule: String, winner: String
  ) throws {
    let text = scenario(
      "{preset: pglogical, insert_exists: \(rule), update_origin_differs: \(rule)}",
      [
        "3 b UPDATE t SET x = 'first'; INSERT INTO t VALUES (1, 'first')",
        "4 a UPDATE t SET x = 'second'; INSERT INTO t VALUES (1, 'second')",
      ],
      "faults: [{at: 2s, for: 4s, isolate: b}]")
    #expect(Set(try rows(text, in: ["a", "b"]).rows) == ["-1|\(winner) 1|\(winner)"])
  }

  @Test(arguments: [
    ("resync: {from: a, to: b}, table: t", 1.0), ("remove-member: b", 1),
    ("invalidate-slot: {from: b, to: a}", 0),
  ])
  func aWriteIsLostIfNoRemainingRegionHasIt(action: String, lost: Double) throws {
    let faults = "faults: [{at: 2s, invalidate-slot: {from: b, to: a}}, {at: 10s, \(action)}]"
    let steps = [
      "1 b INSERT INTO t VALUES (1, 'arrives')", "4 b INSERT INTO t VALUES (2, 'stays in b')",
      "20 a INSERT INTO t VALUES (3, 'a')",
    ]
    #expect(try simulate(scenario("{preset: postgres-logical}", steps, faults)).lost == lost)
  }

  @Test func aRunbookJoinsARegionWhenTheLinkHasDrained() throws {
    let runbook = """
      faults: [{at: 1s, for: 9s, one-way: {from: b, to: a}}]
      runbook:
        level: automatic
        when: {at: 4s}
        detect: 0s
        decide: 0s
        steps:
          - {do: verify, then: {drained: {from: b, to: a}}}
          - {do: subscribe, link: {from: a, to: c}, takes: 1s, errors: 0%, then: {drained: {from: a, to: c}}}
          - {do: remove-member, region: b, takes: 1s, errors: 0%, then: {removed: b}}
      """
    let text = scenario(
      "{preset: pglogical, members: [a, b]}", regions: "a, b, c",
      ["2 b INSERT INTO t VALUES (1, 'late')"], runbook)
    #expect(Set(try rows(text, in: ["a", "c"]).rows) == ["-1|old 1|late"])
    #expect(
      try rows(text.replacing("drained: {from: b, to: a}", with: "up: a"), in: ["c"]).rows == [
        "-1|old"
      ])
  }

  @Test(.slow, arguments: 1...SampleSize.of(quick: 1, full: 8))
  func ddlBesideALoadIsDeterministicAndLosesNothing(seed: Int) throws {
    let steps = [
      "4 a \(Self.addColumn)", "14 b \(Self.addColumn)", "20 a CREATE INDEX ON t (y)",
      "21 b CREATE INDEX ON t (y)",
    ]
    let text = scenario(
      "{preset: postgres-logical}", steps, load: Self.inserts,
      "faults: [{at: 6s, for: 2s, crash: a}, {at: 15s, for: 2s, crash: b}]")
    let run = try simulate(text, seed: UInt64(seed))
    #expect(run.validity(of: "converged") == "holds" && run.lost == 0 && run["link-stops"] >= 1)
    #expect(try simulate(text, seed: UInt64(seed)).digest == run.digest)
  }
}
