// Each preset allows the anomalies that Martin Kleppmann's Hermitage (github.com/ept/hermitage) reports for its product, and no others.

import TestSupport
import Testing

@Suite struct HermitagePresetTests {
  /// An interleaving that shows an anomaly, unless the isolation level prevents it.
  struct Probe {
    let name: String
    /// Each line has a client and a statement. All clients have begun their transactions.
    let steps: String
    /// A query that returns a row if the anomaly has occurred.
    let evidence: String
  }

  static let schema = """
    CREATE TABLE stock (id integer PRIMARY KEY, n integer);
    CREATE TABLE seen (client integer PRIMARY KEY, a integer, b integer);
    """

  static let probes = [
    Probe(
      name: "G0",
      steps: """
        0 UPDATE stock SET n = 1 WHERE id = 1
        1 UPDATE stock SET n = 2 WHERE id = 1
        1 UPDATE stock SET n = 2 WHERE id = 2
        0 UPDATE stock SET n = 1 WHERE id = 2
        0 COMMIT
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM stock x, stock y WHERE x.n < y.n"),
    Probe(
      name: "G1a",
      steps: """
        0 UPDATE stock SET n = 1 WHERE id = 1
        1 SELECT n AS a FROM stock WHERE id = 1
        0 ROLLBACK
        1 INSERT INTO seen VALUES (1, :a, 0)
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE a = 1"),
    Probe(
      name: "G1b",
      steps: """
        0 UPDATE stock SET n = 1 WHERE id = 1
        1 SELECT n AS a FROM stock WHERE id = 1
        0 UPDATE stock SET n = 2 WHERE id = 1
        0 COMMIT
        1 INSERT INTO seen VALUES (1, :a, 0)
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE a = 1"),
    Probe(
      name: "G1c",
      steps: """
        0 UPDATE stock SET n = 1 WHERE id = 1
        1 UPDATE stock SET n = 1 WHERE id = 2
        0 SELECT n AS a FROM stock WHERE id = 2
        1 SELECT n AS a FROM stock WHERE id = 1
        0 INSERT INTO seen VALUES (0, :a, 0)
        1 INSERT INTO seen VALUES (1, :a, 0)
        0 COMMIT
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM seen x, seen y WHERE x.client < y.client AND x.a = 1 AND y.a = 1"),
    Probe(
      name: "OTV",
      steps: """
        0 UPDATE stock SET n = 6
        1 UPDATE stock SET n = 7 WHERE id = 1
        0 COMMIT
        2 SELECT n AS a FROM stock WHERE id = 1
        2 SELECT n AS b FROM stock WHERE id = 2
        1 UPDATE stock SET n = 7 WHERE id = 2
        1 COMMIT
        2 INSERT INTO seen VALUES (2, :a, :b)
        2 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE b < a"),
    Probe(
      name: "PMP",
      steps: """
        0 SELECT count(*) AS a FROM stock WHERE n > 6
        1 INSERT INTO stock VALUES (3, 7)
        1 COMMIT
        0 SELECT count(*) AS b FROM stock WHERE n = 7
        0 INSERT INTO seen VALUES (0, :a, :b)
        0 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE a <> b"),
    Probe(
      name: "PMP in a write",
      steps: """
        0 SELECT count(*) AS a FROM stock WHERE n > 6
        1 INSERT INTO stock VALUES (3, 7)
        1 COMMIT
        0 UPDATE stock SET n = 0 WHERE n = 7
        0 INSERT INTO seen VALUES (0, :a, 0)
        0 COMMIT
        """,
      evidence: "SELECT 1 FROM seen, stock WHERE a = 0 AND n = 0"),
    Probe(
      name: "P4",
      steps: """
        0 SELECT n AS a FROM stock WHERE id = 1
        1 SELECT n AS a FROM stock WHERE id = 1
        0 UPDATE stock SET n = :a - 1 WHERE id = 1
        1 UPDATE stock SET n = :a - 2 WHERE id = 1
        0 INSERT INTO seen VALUES (0, :a, 0)
        0 COMMIT
        1 INSERT INTO seen VALUES (1, :a, 0)
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM seen x, seen y WHERE x.client < y.client AND x.a = y.a"),
    Probe(
      name: "G-single",
      steps: """
        0 SELECT n AS a FROM stock WHERE id = 1
        1 UPDATE stock SET n = 6
        1 COMMIT
        0 SELECT n AS b FROM stock WHERE id = 2
        0 INSERT INTO seen VALUES (0, :a, :b)
        0 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE a <> b"),
    Probe(
      name: "G-single in a write",
      steps: """
        0 SELECT n AS a FROM stock WHERE id = 1
        1 UPDATE stock SET n = 6
        1 COMMIT
        0 DELETE FROM stock WHERE id = 2 AND n = 6
        0 INSERT INTO seen VALUES (0, :a, 0)
        0 COMMIT
        """,
      evidence: "SELECT 1 FROM seen WHERE a = 5 AND (SELECT count(*) FROM stock) = 1"),
    Probe(
      name: "G2-item",
      steps: """
        0 SELECT n AS a FROM stock WHERE id = 2
        1 SELECT n AS a FROM stock WHERE id = 1
        0 UPDATE stock SET n = :a + 1 WHERE id = 1
        1 UPDATE stock SET n = :a + 1 WHERE id = 2
        0 COMMIT
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM stock x, stock y WHERE x.id < y.id AND x.n = 6 AND y.n = 6"),
    Probe(
      name: "G2",
      steps: """
        0 SELECT count(*) AS a FROM stock WHERE n < 5
        1 SELECT count(*) AS a FROM stock WHERE n < 5
        0 INSERT INTO stock VALUES (3, :a)
        1 INSERT INTO stock VALUES (4, :a)
        0 COMMIT
        1 COMMIT
        """,
      evidence: "SELECT 1 FROM stock x, stock y WHERE x.id < y.id AND x.n = 0 AND y.n = 0"),
  ]

  /// One row of Hermitage's table, under one preset.
  struct Row: CustomTestStringConvertible {
    let preset: String
    /// The value of the option `isolation`.
    let level: String
    let anomalies: [String]

    var testDescription: String { "\(preset) at \(level)" }
  }

  private static let snapshot = ["G2-item", "G2"]
  private static let innoDB = ["PMP in a write", "P4", "G-single in a write"] + snapshot
  private static let readCommitted = ["PMP", "G-single"] + innoDB

  private static func rows(_ presets: [String], _ levels: KeyValuePairs<String, [String]>) -> [Row]
  {
    presets.flatMap { preset in
      levels.map { Row(preset: preset, level: $0.key, anomalies: $0.value) }
    }
  }

  private static let postgreSQL = rows(
    [
      "postgres-streaming", "postgres-streaming-sync", "postgres-patroni-async",
      "postgres-patroni-sync", "postgres-logical", "postgres-pgactive", "pgactive", "pglogical",
      "spock", "rds-postgres-multi-az", "cloud-sql", "aurora-global-database",
    ], ["default": readCommitted, "repeatable-read": snapshot, "serializable": []])
  private static let mySQL = rows(
    ["mysql-semi-sync", "mysql-group-replication", "galera"],
    ["read-committed": readCommitted, "default": innoDB, "serializable": []])
  /// The model lacks SQL Server's repeatable read, which locks rows, and any repeatable read across shards.
  private static let others =
    rows(
      ["azure-sql-failover-group", "yugabytedb"], ["default": readCommitted, "serializable": []])
    + rows(["cockroachdb-region-survival"], ["read-committed": readCommitted, "default": []])
    + rows(
      ["cockroachdb-zone-survival"],
      ["read-committed": readCommitted, "repeatable-read": snapshot, "default": []])

  @Test(.slow, arguments: SampleSize.cases(oneIn: 5, of: postgreSQL + mySQL + others))
  func allowsThePublishedAnomalies(_ row: Row) throws {
    for probe in Self.probes {
      let steps: [(client: String, sql: String)] = probe.steps.split(separator: "\n").map {
        ("a/\($0.prefix(1))", String($0.dropFirst(2)))
      }
      let begins: [(client: String, sql: String)] = Set(steps.map(\.client)).sorted().map {
        ($0, "BEGIN")
      }
      let schedule = Schedule(
        strategy: "{preset: \(row.preset)}", regions: "[a, b, c]", latency: "5ms",
        schema: Self.schema, data: "INSERT INTO stock VALUES (1, 5), (2, 5);",
        workload: "isolation: \(row.level), transaction-retries: 0", steps: begins + steps)
      let (run, found) = try schedule.run([probe.evidence])
      #expect(run.committed > 0, "\(probe.name)")
      #expect(found[0].isEmpty != row.anomalies.contains(probe.name), "\(probe.name)")
    }
  }
}
