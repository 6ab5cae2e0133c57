// DEFERRABLE unique keys, as measured on PostgreSQL 18.6 and pglogical 2.4.2.

import Testing

@Suite struct DeferrableKeyTests {
  private static let swap = "UPDATE t SET x = 2 WHERE id = 1; UPDATE t SET x = 1 WHERE id = 2"

  /// Runs steps in both dialects, and returns the rows and the verdicts on links and unique keys.
  private func outcomes(
    _ preset: String, _ timing: String = "INITIALLY DEFERRED",
    _ steps: [(region: String, sql: String)]
  ) throws -> Set<[String]> {
    let schema =
      "CREATE TABLE t (id serial PRIMARY KEY, x integer, UNIQUE (x) DEFERRABLE \(timing));"
    let (strategy, data) = ("{preset: \(preset)}", "INSERT INTO t VALUES (1, 1), (2, 2);")
    let query = "SELECT x FROM t ORDER BY id"
    let translated = SQLScript(strategy: strategy, schema: schema, data: data, steps: steps)
    let native = PostgreSQLScript(
      strategy: strategy, regions: ["a", "b"], schema: schema, data: data, steps: steps)
    let runs = try [
      (translated.rows(query), translated.run()), (native.rows(query), native.run { _ in }.run),
    ]
    return Set(
      runs.map { rows, run in
        rows.sorted()
          + ["no-stopped-links", "unique-constraints"].map { run.validity(of: $0) ?? "" }
      })
  }

  @Test func logicalReplicationStoresADuplicateAndPglogicalResolvesIt() throws {
    let steps = [("a", "INSERT INTO t VALUES (4, 9)"), ("b", "INSERT INTO t VALUES (5, 9)")]
    #expect(try outcomes("postgres-logical", "", steps) == [["1 2 9 9", "holds", "violated"]])
    #expect(try outcomes("pglogical", "", steps) == [["1 2 9", "holds", "holds"]])
  }

  @Test func aSwapCommitsAndOnlyPglogicalStopsAtIt() throws {
    let (timing, steps) = ("INITIALLY DEFERRED", [("a", Self.swap)])
    #expect(try outcomes("postgres-logical", timing, steps) == [["2 1", "holds", "holds"]])
    #expect(try outcomes("pglogical", timing, steps) == [["1 2", "2 1", "violated", "holds"]])
  }

  @Test(arguments: [
    ("INITIALLY DEFERRED", "UPDATE t SET x = 2", "1 2"), ("", swap, "1 2"),
    ("", "UPDATE t SET x = 3 - x", "2 1"),
  ])
  func theOriginChecksAtTheRightTime(timing: String, sql: String, rows: String) throws {
    #expect(try outcomes("postgres-logical", timing, [("a", sql)]) == [[rows, "holds", "holds"]])
  }
}
