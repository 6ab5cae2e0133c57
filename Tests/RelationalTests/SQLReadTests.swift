// What SQL reads: the staleness of its rows, and names in double quotes.

import Analysis
import Testing

@Suite struct SQLReadTests {
  private func standbyReads(_ query: String) throws -> Run {
    try SQLScript(
      strategy: "{preset: postgres-streaming}", data: "INSERT INTO t VALUES (1, 0, 0), (2, 0, 0);",
      steps: [("a", "UPDATE t SET x = 1"), ("a", query), ("b", query)], interval: 1_000
    ).run()
  }

  /// The standby reads 2 s after the update, and the primary's read is fresh.
  @Test(arguments: [
    "SELECT x FROM t WHERE id = 1", "SELECT x FROM t WHERE id = 1; SELECT x FROM t WHERE id = 2",
    "SELECT * FROM t",
  ])
  func stalenessFollowsTheScriptsTimes(query: String) throws {
    let run = try standbyReads(query)
    #expect(abs(run["staleness"] - 2) < 0.05)
    #expect(run["stale-reads"] == 0.5 && run["version-staleness"] == 1)
  }

  @Test func stalenessIsUnknownIfAReadCannotBeObserved() throws {
    let run = try standbyReads("SELECT 1 FROM t WHERE id = 3; SELECT sum(x) FROM t")
    #expect(run.measures.unknownReason(of: .staleness)?.contains("cannot be observed") == true)
  }

  @Test(arguments: [("totl", "total"), ("TOTLA", "total"), ("custmer_idd", "customer_id")])
  func aMisspeltColumnInDoubleQuotesIsAnError(name: String, column: String) throws {
    let script = SQLScript(
      schema: "CREATE TABLE t (id INTEGER PRIMARY KEY, total, customer_id);",
      steps: [("a", #"UPDATE \"t\" SET \"total\" = \"\#(name)\" + 1"#)])
    let error = #expect(throws: (any Error).self) { try script.run() }
    #expect("\(String(describing: error))".contains("did you mean \(column)?"))
  }

  @Test func aStringInDoubleQuotesRunsWithAWarning() throws {
    let script = SQLScript(steps: [("a", #"UPDATE \"t\" SET \"x\" = \"paid\" WHERE \"y\" = 0"#)])
    #expect(try script.rows("SELECT x FROM t") == ["paid"])
    #expect(try script.warnings().map { $0.prefix(22) } == [#""paid" is not a column"#])
  }
}
