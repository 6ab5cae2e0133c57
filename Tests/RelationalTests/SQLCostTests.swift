// The work that SQL costs a server. A machine on which only one kind of work takes time shows its count in the latency.

import Analysis
import ScenarioHarness
import Testing

@Suite struct SQLCostTests {
  private static let kinds = [
    "statement", "inner-statement", "row", "search", "scanned-row", "row-step", "changed-row",
    "index-entry",
  ]

  private func latency(of sql: String, _ machine: String, dialect: String = "postgresql") throws
    -> Double
  {
    let run = try simulate(
      """
      regions: [a]
      strategy: {kind: async-primary}
      machine: {\(machine)}
      workload:
        kind: sql
        dialect: \(dialect)
        timeout: 10s
        schema: |
          CREATE TABLE t (id integer PRIMARY KEY, part integer, plain integer);
          CREATE INDEX parts ON t (part);
        data: |
          WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 400)
          INSERT INTO t SELECT i, i % 10, i % 20 FROM n
        transactions: [{name: t, sql: "\(sql)"}]
      duration: 2s
      script: [{at: 1s, client: a/0, transaction: t}]
      """)
    return try #require(run.sql?.transactions[0].p50)
  }

  private func count(_ kind: String, in sql: String, dialect: String = "postgresql") throws -> Int {
    let costs = Self.kinds.map { "\($0): \($0 == kind ? "1ms" : "0s")" }.joined(separator: ", ")
    let added =
      try latency(of: sql, "cpu: 1us, \(costs)", dialect: dialect)
      - latency(of: sql, "cpu: 1us", dialect: dialect)
    return Int((added * 1_000).rounded())
  }

  @Test(arguments: [
    ("statement", "SELECT 1", 1), ("statement", "SELECT 1; SELECT 2", 4),
    ("scanned-row", "SELECT count(*) FROM t WHERE plain = 3", 400),
    ("scanned-row", "SELECT count(*) FROM t WHERE part = 3", 0),
    // A quarter of the 20 matching rows lies in a quarter of the table.
    ("scanned-row", "SELECT id FROM t WHERE plain = 3 LIMIT 5", 100),
    ("scanned-row", "SELECT id FROM t WHERE plain >= 0 LIMIT 100", 100),
    ("scanned-row", "SELECT id FROM t WHERE plain < 0 LIMIT 100", 400),
    ("scanned-row", "SELECT count(*) FROM t a JOIN t b ON b.plain = a.id WHERE a.part = 3", 400),
    ("scanned-row", "UPDATE t SET plain = 0 FROM (SELECT 3 AS k) q WHERE t.id = q.k", 0),
    ("scanned-row", "SELECT max(id) FROM t", 1),
    // The index finds 40 rows, whatever the other condition is. The client gets one value.
    ("row", "SELECT count(*) FROM t WHERE part = 3 AND plain = 3", 41),
    ("row", "SELECT id, part FROM t WHERE id = 3", 3),
    (
      "search", "SELECT count(*) FROM t a JOIN t b ON b.id = a.id + 1 WHERE a.id BETWEEN 1 AND 20",
      21
    ),
    ("changed-row", "UPDATE t SET plain = 0 WHERE part = 3", 40),
    ("index-entry", "UPDATE t SET plain = 0 WHERE part = 3", 0),
    ("index-entry", "UPDATE t SET part = 0 WHERE id = 3", 2),
    ("index-entry", "INSERT INTO t VALUES (401, 0, 0)", 2),
  ])
  func theCountsAreThoseOfPostgreSQLsPlans(kind: String, sql: String, expected: Int) throws {
    #expect(try count(kind, in: sql) == expected)
  }

  @Test func sqlitesDialectCountsItsWorkToo() throws {
    let sql = "UPDATE t SET part = 0 WHERE plain = 3"
    #expect(try count("changed-row", in: sql, dialect: "sqlite") == 20)
    #expect(try (399...400).contains(count("scanned-row", in: sql, dialect: "sqlite")))
  }

  @Test func theDefaultCostsEndWithCPUOrWithThreeZeros() throws {
    let (scan, key) = (
      "SELECT count(*) FROM t WHERE plain = 3", "SELECT count(*) FROM t WHERE id = 3"
    )
    #expect(try latency(of: scan, "") - latency(of: key, "") > 10e-6)
    for machine in ["cpu: 20us", "statement: 0s, row: 0s, changed-row: 0s"] {
      #expect(try latency(of: scan, machine) == latency(of: key, machine))
    }
  }
}
