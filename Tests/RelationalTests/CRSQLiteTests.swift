// The rules of the `cr-sqlite` preset for key columns, and for changes of several columns.

import Analysis
import Testing

@Suite struct CRSQLiteTests {
  private func script(
    _ sql: String, strategy: String = "{preset: cr-sqlite}", columns: String = "lo INT, hi INT"
  ) -> SQLScript {
    SQLScript(
      strategy: strategy,
      schema: "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, \(columns), CHECK (lo < hi));",
      data: "INSERT INTO t VALUES (1, 0, 10);", steps: [("a", sql)], faults: "")
  }

  @Test func aCheckFailsOnAnIntermediateRow() throws {
    let raise: String = "UPDATE t SET lo = 20, hi = 30"
    #expect(try script(raise).run().validity(of: "no-stopped-links") == "violated")
    #expect(try script(raise).rows("SELECT * FROM t") == ["1|20|30", "1|0|10"])
    let atOnce: SQLScript = script(raise, strategy: "{preset: cr-sqlite, apply-by-column: false}")
    #expect(try atOnce.rows("SELECT * FROM t") == ["1|20|30"])
    #expect(try script("UPDATE t SET lo = -9, hi = -5").rows("SELECT * FROM t") == ["1|-9|-5"])
  }

  @Test func anInsertStartsFromTheDefaults() throws {
    let (insert, query) = ("INSERT INTO t VALUES (2, 20, 30)", "SELECT count(*) FROM t")
    #expect(try script(insert).rows(query) == ["2"])
    #expect(try script(insert, columns: "lo INT, hi INT DEFAULT 1").rows(query) == ["2", "1"])
  }

  @Test func aSkippedRowKeepsAllItsColumns() throws {
    var skipping: SQLScript = script(
      "UPDATE t SET n = 1, lo = 20, hi = 30", strategy: "{preset: cr-sqlite, on-error: skip-row}",
      columns: "n INT, lo INT, hi INT")
    skipping.data = "INSERT INTO t VALUES (1, 0, 0, 10);"
    #expect(try skipping.rows("SELECT * FROM t") == ["1|1|20|30", "1|0|0|10"])
  }

  @Test func aKeyWithoutNotNullGivesAWarning() throws {
    var nullable: SQLScript = script("SELECT 1")
    #expect(try nullable.warnings().isEmpty)
    nullable.schema = "CREATE TABLE t (a INT NOT NULL, b INT, c INT, PRIMARY KEY (a, b));"
    #expect(try nullable.warnings().map { $0.hasSuffix("Add NOT NULL to t.b") } == [true])
    nullable.strategy = "{preset: pglogical}"
    #expect(try nullable.warnings().isEmpty)
  }
}
