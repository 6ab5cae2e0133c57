// The data over time that a run's page shows.

import Analysis
import Reports
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite struct DataSeriesTests {
  /// During the partition, region a adds 5 and region b adds 2.
  @Test(arguments: [false, true]) func eachRegionHasItsOwnValue(isSQL: Bool) throws {
    func add(_ amount: Int) -> String {
      isSQL ? "sql: UPDATE t SET x = x + \(amount)" : "op: add, value: \(amount)"
    }
    let tables = LeaderlessScript.tables(
      "CREATE TABLE t (id text PRIMARY KEY, x integer)", data: "INSERT INTO t VALUES ('<b>', 0)",
      dialect: "sqlite")
    let script = LeaderlessScript(
      strategy: "crdt, delta-columns: [t.x]", workload: isSQL ? tables : "kind: counter",
      steps: [(500, "a", add(5)), (600, "b", add(2))])
    let text =
      script.text
      + (isSQL
        ? "\ninvariants: [{sql: SELECT sum(x) FROM t, expect: '<= 6', message: '{} are <sold>'}]"
        : "")
    let run = try simulate(text)
    let series = try RunFigures.series(of: [
      (run, Scenario.load(Array(text.utf8), file: "test.yaml")[0])
    ])
    let samples = try #require(series[0].data?.samples)
    let chosen = [samples[0], samples[20], samples[samples.count - 1]]
    #expect(chosen.map(\.values) == [[[0], [0], [0]], [[5], [2], [2]], [[7], [7], [7]]])
    #expect(chosen.map(\.differingRows) == [0, 1, 0])
    let page = RunReport([(run, nil)], replay: "again").html(RunFigures(series: series))
    #expect(!page.contains("'<b>'"))
    #expect(
      page.contains("7 are &lt;sold&gt;") == isSQL && page.contains("must be &lt;= 6") == isSQL)
  }
}
