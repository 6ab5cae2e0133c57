// The fix that `run` prints removes the predictions that it ends, and keeps every limit.

import Analysis
import Experiments
import Reports
import Running
import ScenarioFile
import Scenarios
import Testing

@Suite struct FixExpectationTests {
  /// A name with a dot cannot be part of the path of `--set`.
  @Test(.slow, arguments: ["in stock", "stock.left"])
  func aFixKeepsTheLimits(rule: String) throws {
    let text: String = """
      regions: [a, b, c]
      network: {latency: 50ms}
      strategy: {kind: crdt, delta-columns: [t.n]}
      workload:
        kind: sql
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
        data: INSERT INTO t VALUES (1, 1)
        clients-per-region: 1
        think: 20ms
        transactions: [{name: buy, sql: UPDATE t SET n = n - 1 WHERE n > 0}]
      duration: 1s
      invariants: [{name: \(rule), sql: SELECT id FROM t WHERE n < 0}]
      expect: {\(rule): violated, write-p99: < 20ms, converged: holds}
      """
    let harmed: Run = try simulate(text)
    let scenario: Scenario = harmed.origin[0]
    let search: FixSearch = FixSearch.all(for: [(scenario, harmed)])[0]
    let remedy: Remedy = try #require(search.remedy)
    let fixed: Scenario = try scenario.changed(by: remedy.overrides(after: harmed).texts)
    #expect(fixed.expectations.map(\.name) == ["write-p99", "converged"])
    let report: String = RunReport([(harmed, search)], replay: "again").text()
    #expect(report.contains("Your expectation write-p99 < 20ms stays, and fails"), "\(report)")
  }
}
