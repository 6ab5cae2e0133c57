// The rules of multi-writer: against recordings of real databases, closed forms, and the convergence of its convergent settings.

import Analysis
import Checking
import Foundation
import Histories
import Reports
import Simulation
import Storage
import TestSupport
import Testing

@Suite struct MultiWriterTests {
  static let oracles = Repository.root.appending(path: "Tests/Oracles")
  static let recordings =
    ((try? FileManager.default.contentsOfDirectory(atPath: oracles.path)) ?? [])
    .filter { $0.hasSuffix(".json") }.sorted()

  @Test func hasItsRecordings() { #expect(Self.recordings.count >= 4) }

  @Test(arguments: SampleSize.cases(oneIn: 4, of: recordings))
  func equalsTheRealDatabase(file: String) throws {
    typealias Object = [String: Any]
    let bytes = try Data(contentsOf: Self.oracles.appending(path: file))
    let recording = try #require(try JSONSerialization.jsonObject(with: bytes) as? Object)
    let order = recording["commits_first"] as? String == "a" ? ["a", "b"] : ["b", "a"]
    for real in try #require(recording["cases"] as? [Object])
    where real["portable"] as? Bool == true {
      func sql(_ key: String) -> String { (real[key] as? [String] ?? []).joined(separator: ";\n") }
      var test = SQLCase(schema: sql("schema"), data: sql("initial_sql"))
      test.strategy = "{preset: \(recording["preset"] ?? "")}"
      test.isPartitioned = real["concurrent"] as? Bool == true
      for side in order {
        let all =
          real["transactions_\(side)"] as? [[String]] ?? [
            real["transaction_\(side)"] as? [String] ?? []
          ]
        test.script += all.filter { !$0.isEmpty }.map { (side, $0.joined(separator: ";\n")) }
      }
      let (run, databases) = try test.run()
      for (side, database) in zip(["a", "b"], databases) {
        let (end, name) = (try #require(real[side] as? Object), "\(real["name"] ?? "") at \(side)")
        #expect(
          run.sql?.stoppedLinks.contains { $0.to == side } == end["apply_stopped"] as? Bool,
          "\(name)")
        for (table, rows) in try #require(end["rows"] as? [String: [Object]]) {
          let columns = try database.prepare("SELECT * FROM \(table)").columns
          let wanted = rows.map { row in
            columns.map { row[$0] is NSNull ? "NULL" : "\(row[$0] ?? "")" }
          }
          let found = try database.rows("SELECT * FROM \(table)")
          #expect(
            found.map(\.description).sorted() == wanted.map(\.description).sorted(), "\(name)")
        }
      }
    }
  }

  static let schema = """
    CREATE TABLE t (id int PRIMARY KEY, x int, y int UNIQUE);
    CREATE TABLE c (id int PRIMARY KEY, t int REFERENCES t ON DELETE CASCADE);
    CREATE TABLE s (id bigint PRIMARY KEY DEFAULT (nextval('s')), n int);
    CREATE TABLE log (n int);
    CREATE TRIGGER noted AFTER INSERT ON s BEGIN INSERT INTO log VALUES (NEW.n); END;
    """

  /// Options, a's transaction, b's later transaction, a query, and its rows in a and in b.
  static let rules: [[String]] = [
    ["granularity: column", "UPDATE t SET x = 1", "UPDATE t SET y = 2", "t", "1|1|2", "1|1|2"],
    ["granularity: row", "UPDATE t SET x = 1", "UPDATE t SET y = 2", "t", "1|0|2", "1|0|2"],
    [
      "delta-columns: [t.x]", "UPDATE t SET x = x + 1, y = 1", "UPDATE t SET x = x + 2, y = 2", "t",
      "1|3|2", "1|3|2",
    ],
    [
      "clock: count", "UPDATE t SET x = 1; UPDATE t SET x = 3", "UPDATE t SET x = 2", "t", "1|3|0",
      "1|3|0",
    ],
    [
      "clock: count, granularity: column", "UPDATE t SET x = 9", "UPDATE t SET x = 2", "t", "1|9|0",
      "1|9|0",
    ],
    ["clock: count", "DELETE FROM t", "UPDATE t SET x = 1; UPDATE t SET x = 2", "t", "", ""],
    ["tombstones: true", "DELETE FROM t", "UPDATE t SET x = 2", "t", "1|2|0", "1|2|0"],
    ["tombstones: true", "UPDATE t SET x = 1", "DELETE FROM t", "t", "", ""],
    ["tombstone-lifetime: 100ms", "UPDATE t SET x = 1", "DELETE FROM t", "t", "", "1|1|0"],
    [
      "insert-match: any", "INSERT INTO t VALUES (2, 1, 5)", "INSERT INTO t VALUES (3, 2, 5)",
      "t WHERE y = 5", "3|2|5", "3|2|5",
    ],
    [
      "insert_exists: error, on-error: skip-row", "INSERT INTO t VALUES (2, 1, 5), (3, 1, 6)",
      "INSERT INTO t VALUES (2, 2, 7)", "t WHERE id > 1", "2|1|5 3|1|6", "2|2|7 3|1|6",
    ],
    [
      "insert_exists: error, on-error: skip-transaction",
      "INSERT INTO t VALUES (2, 1, 5), (3, 1, 6)", "INSERT INTO t VALUES (2, 2, 7)",
      "t WHERE id > 1", "2|1|5 3|1|6", "2|2|7",
    ],
    [
      "foreign-keys-on-apply: false", "DELETE FROM t", "INSERT INTO c VALUES (1, 1)", "c", "1|1",
      "1|1",
    ],
    ["foreign-keys-on-apply: true", "DELETE FROM t", "INSERT INTO c VALUES (1, 1)", "c", "", ""],
    [
      "sequences: local", "INSERT INTO s (n) VALUES (1)", "INSERT INTO s (n) VALUES (2)", "s",
      "1|2", "1|2",
    ],
    [
      "sequences: interleaved", "INSERT INTO s (n) VALUES (1)", "INSERT INTO s (n) VALUES (2)", "s",
      "1|1 2|2", "1|1 2|2",
    ],
    ["triggers-on-apply: true", "INSERT INTO s VALUES (1, 1)", "SELECT 1", "log", "1", "1 1"],
    [
      "no-primary-key: inserts-only", "INSERT INTO log VALUES (1); UPDATE log SET n = 2",
      "SELECT 1", "log", "2", "1",
    ],
    [
      "no-primary-key: full-row", "INSERT INTO log VALUES (1); UPDATE log SET n = 2", "SELECT 1",
      "log", "2", "2",
    ],
    [
      "no-primary-key: refuse-updates", "INSERT INTO log VALUES (1); UPDATE log SET n = 2",
      "SELECT 1", "log", "", "",
    ],
  ]

  @Test(.slow, arguments: rules)
  func eachOptionHasItsEffect(rule: [String]) throws {
    let test = SQLCase(
      schema: Self.schema, data: "INSERT INTO t VALUES (1, 0, 0)",
      strategy: "{kind: multi-writer, \(rule[0])}", script: [("a", rule[1]), ("b", rule[2])])
    #expect(try test.rows("SELECT * FROM \(rule[3]) ORDER BY 1") == Array(rule[4...]))
  }

  @Test func aBlockedLinkResumesWhenTheObstacleGoes() throws {
    var test = SQLCase(
      schema: Self.schema, strategy: "{preset: postgres-logical}",
      script: [("a", "INSERT INTO t VALUES (1, 1, 5)"), ("b", "INSERT INTO t VALUES (2, 2, 5)")])
    #expect(try test.run().run.sql?.stoppedLinks.count == 2)
    test.script +=
      Array(repeating: ("b", "SELECT 1"), count: 3) + [("b", "DELETE FROM t WHERE id = 2")]
    (test.isPartitioned, test.more) = (false, "faults: [{at: 2s, for: 3s, isolate: a}]")
    #expect(try test.run().run.sql?.stoppedLinks.map(\.to) == ["a"])
  }

  @Test func aViolationShowsItsTransactionsRowsAndRule() throws {
    let run = try SQLCase(
      schema: Self.schema, data: "INSERT INTO t VALUES (1, 0, 0)",
      script: [("a", "UPDATE t SET x = x + 1"), ("b", "UPDATE t SET x = x + 2")]
    ).run().run
    let lines =
      run.checks.first { $0.name == "no-lost-updates" }?.verdict.anomalies.first?.explanation ?? []
    #expect(
      lines.first
        == "T1 = UPDATE t SET x = x + 1, from a at 3.000 s: t(1).x 0 -> 1")
    #expect(lines.count { $0.contains("update_origin_differs, rule latest") } == 2)
    #expect(
      run.measures.data.discardedWrites == 1 && run.sql?.discarded.map(\.operation) == [0, 0])
    #expect(SQLReport(run).csv?.split(separator: "\n").count == 3)
  }

  private func busy(_ options: String, _ statements: [String]) -> SQLCase {
    let transactions = statements.map { "{params: {id: {range: [1, 3]}, v: serial}, sql: '\($0)'}" }
    return SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int, y int)",
      data: "INSERT INTO t VALUES (1, 0, 0), (2, 0, 0), (3, 0, 0)",
      strategy: "{kind: multi-writer, \(options)}", regions: ["a", "b", "c"],
      more: """
        duration: 5s
        clocks: {skew: 300ms}
        faults: [{at: 1s, for: 2s, isolate: a}, {at: 2s, for: 1s, crash: b}, {at: 3s, for: 1s, lose: 30%}]
        """,
      workload: ", clients-per-region: 2, transactions: [\(transactions.joined(separator: ", "))]")
  }

  @Test(
    .slow,
    arguments: ["clock: hybrid", "clock: count", "clock: count, granularity: column"], 1...4)
  func theLatestChangeWinsEverywhere(options: String, seed: Int) throws {
    let statements = [
      "UPDATE t SET x = :v WHERE id = :id", "UPDATE t SET y = :v WHERE id = :id",
      "DELETE FROM t WHERE id = :id", "INSERT INTO t VALUES (:id, :v, 0)",
    ]
    let run = try busy(options, statements).run(seed: UInt64(seed)).run
    #expect(run.validity(of: "converged") == "holds" && run.measures.conflicts ?? 0 > 0)
  }

  @Test(arguments: 1...3)
  func deltaColumnsCountEveryIncrement(seed: Int) throws {
    let (run, databases) = try busy(
      "delta-columns: [t.x]", ["UPDATE t SET x = x + 1 WHERE id = :id"]
    )
    .run(seed: UInt64(seed))
    let sums = try databases.map { Int(try $0.rows("SELECT sum(x) FROM t")[0][0]) ?? 0 }
    #expect(
      Set(sums).count == 1
        && (run.measures.requests.ok...run.measures.requests.ok + run.measures.requests.info)
          .contains(sums[0])
    )
    #expect(
      run.measures.data.lostUpdates == 0 && run.measures.data.discardedWrites == 0
        && run.measures.data.losses.isEmpty)
  }
}
