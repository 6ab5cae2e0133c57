// Scripts whose results are known from a product's source or from measurements.

import Analysis
import Checking
import TestSupport
import Testing

@Suite struct ScriptedSQLTests {
  /// Each update stores 25 MB, which counts twice.
  @Test(.slow) func bulkChangesStopAtTheLimit() throws {
    let run = try SQLScript(
      strategy: "{preset: postgres-streaming}", regions: ["a"],
      data:
        "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 50) "
        + "INSERT INTO t SELECT i, 0, 'x' || hex(zeroblob(250000)) FROM n;",
      steps: Array(repeating: ("a", "UPDATE t SET x = x + 1"), count: 13), faults: ""
    ).run()
    #expect(run.validity(of: "evidence") == "unknown")
    #expect(run.sql?.transactions.first?.committed == 11)
  }

  /// Patroni 4.1.5 was measured at 15.5 to 24.8 s.
  @Test func anIsolatedPatroniPrimaryStopsBeforeItsLeaseEnds() throws {
    let run = try simulate(
      """
      regions: [a, b, c]
      strategy: {preset: postgres-patroni-async}
      workload: {kind: set, keys: 2, clients-per-region: 1, think: 300ms, mix: {insert: 100}}
      duration: 60s
      faults: [{at: 5s, for: 45s, isolate: a}]
      """)
    #expect((23...25).contains(run["rpo"]))
  }

  @Test func aScriptWithoutConcurrencyIsConclusive() throws {
    var script = SQLScript(
      steps: [("a", "UPDATE t SET x = x + 1"), ("b", "UPDATE t SET x = x + 1")], faults: "")
    #expect(try script.run().verdict == .holds)
    script.faults = "{at: 1s, for: 5s, crash: [a, b]}"
    #expect(try script.run().verdict == .unknown)
  }

  @Test func concurrentInsertsAddTheirDeltaColumns() throws {
    let script = SQLScript(
      strategy: "{preset: spock, delta-columns: [t.x]}",
      steps: [("a", "INSERT INTO t VALUES (2, 30, 1)"), ("b", "INSERT INTO t VALUES (2, 12, 2)")])
    #expect(try script.rows("SELECT * FROM t WHERE id = 2") == ["2|42|2"])
  }

  @Test(arguments: [
    ("7", "9.5", "7"), ("'z'", "1.5", "1.5"), ("NULL", "'z'", "z"), ("7", "9", "9"),
  ])
  func crSQLiteBreaksTiesByTypeFirst(first: String, second: String, winner: String) throws {
    let script = SQLScript(
      strategy: "{preset: cr-sqlite}",
      steps: [("a", "UPDATE t SET x = \(first)"), ("b", "UPDATE t SET x = \(second)")])
    #expect(try script.rows("SELECT x FROM t") == [winner])
  }

  @Test(arguments: [
    ("{preset: galera}", "x", "3"), ("{preset: galera}", "x + 1", "2"),
    ("{kind: certification}", "x", "2"),
  ])
  func anUpdateThatChangesNothingIsNoLockInGalera(strategy: String, value: String, rows: String)
    throws
  {
    let steps = [("a", 2), ("b", 3)].map {
      ($0, "UPDATE t SET x = \(value) WHERE id = 1; INSERT INTO t VALUES (\($1), 0, 0)")
    }
    let script = SQLScript(
      strategy: strategy, regions: ["a", "b", "c"], steps: steps, interval: 5, faults: "")
    #expect(try script.rows("SELECT count(*) FROM t") == [rows])
  }

  /// Setting TZ would affect other tests. The built-in 'localtime' refuses to run in a generated column, whatever the time zone.
  @Test func theTimeZoneIsUTC() throws {
    let script = SQLScript(
      schema:
        "CREATE TABLE t (id int PRIMARY KEY, x text, y text AS (time(x, 'local' || 'time')) STORED);",
      data: "INSERT INTO t VALUES (1, datetime('2026-03-01 12:00', 'UTC', '+1 hour'));",
      steps: [("a", "INSERT INTO t VALUES (2, strftime('%Y-%m-%d %H:%M', 'now', 'utc'))")])
    #expect(
      try script.rows("SELECT * FROM t") == [
        "1|2026-03-01 13:00:00|13:00:00 2|2026-01-01 00:00|00:00:00"
      ])
  }

  /// The nearer standby is the synchronous one.
  @Test(arguments: [("b", [0, 1]), ("c", [0])])
  func patroniSwitchesOverOnlyToItsSynchronousStandby(target: String, primaries: [Int]) throws {
    let run = try simulate(
      """
      regions: [a, b, c]
      network: {latency: 10ms, links: [{between: [a, c], latency: 80ms}]}
      strategy: {preset: postgres-patroni-sync}
      workload: {kind: set, rate: 5/s}
      duration: 6s
      faults: [{at: 3s, switch-over: \(target)}]
      """)
    #expect(
      run.roles.filter(\.isPrimary).map(\.region.index) == primaries && run.unfinished.isEmpty)
  }
}
