// Cassandra's and DynamoDB's presets against the products' documents.

import Analysis
@testable import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import Splitbrain
import TestSupport
import Testing

@Suite struct QuorumProductTests {
  /// A round trip takes 50 ms.
  private func scenario(
    _ strategy: String, schema: String, data: String, _ transactions: String, _ more: String = "",
    dialect: String = "postgresql", think: String = "200ms"
  ) throws -> Scenario {
    let text: String = """
      regions: [a, b, c]
      network: {latency: 25ms}
      strategy: {\(strategy)}
      duration: 3s
      workload:
        kind: sql
        \(dialect == "sqlite" ? "isolation: serial" : "dialect: postgresql")
        \(more.contains("script:") ? "" : "think: \(think)")
        clients-per-region: 2
        schema: "\(schema)"
        data: "\(data)"
        transactions: [\(transactions)]
      \(more)
      """
    return try loadFirst(text, file: "test.yaml")
  }

  private let table: String = "CREATE TABLE t (id integer PRIMARY KEY, n integer)"
  private let rows: String = "INSERT INTO t VALUES (1, 10), (2, 10), (3, 10)"
  private let log: String = "; CREATE TABLE log (id uuid PRIMARY KEY)"

  // MARK: Cassandra

  /// cassandra.yaml says of `paxos_variant: v1`: "Expect 4RTs for a write and 3RTs for a read."
  @Test(arguments: [
    ("INSERT INTO t VALUES (4, 0) ON CONFLICT DO NOTHING", 4),
    ("UPDATE t SET n = n - 1 WHERE id = 1 AND n > 0", 4),
    ("UPDATE t SET n = n - 1 WHERE id = 1 AND n > 10", 3), ("SELECT n FROM t WHERE id = 1", 3),
  ])
  func aLightweightTransactionTakesItsDocumentedRoundTrips(sql: String, roundTrips: Int) throws {
    let scenario: Scenario = try scenario(
      "preset: cassandra-quorum, levels: {call: serial}", schema: table, data: rows,
      "{name: call, sql: \"\(sql)\"}", "script: [{at: 1s, client: a/0, transaction: call}]")
    #expect((try Runner.run(scenario, seed: 1).run["max"] / 0.05).rounded() == Double(roundTrips))
  }

  @Test(arguments: [
    ("levels: {call: serial}", "", "allows no conditions"),
    ("compare-and-set: paxos", "", "allows no conditions"),
    ("levels: {call: one}", ", owner text", "also has owner"),
  ])
  func aCounterTableHasNoConditionsAndNoOtherColumns(
    option: String, column: String, reason: String
  ) {
    let error = #expect(throws: ScenarioError.self) {
      try scenario(
        "preset: cassandra-quorum, delta-columns: [t.n], \(option)",
        schema: "CREATE TABLE t (id integer PRIMARY KEY, n integer\(column))",
        data: "INSERT INTO t (id, n) VALUES (1, 10)",
        "{name: call, sql: UPDATE t SET n = n - 1 WHERE id = 1 AND n > 0}")
    }
    #expect(error?.description.contains(reason) == true)
  }

  @Test(.slow) func aFixPutsNoConditionOnACounter() throws {
    let scenario: Scenario = try scenario(
      "preset: cassandra-quorum", schema: table, data: rows,
      "{name: take, sql: UPDATE t SET n = n - 4 WHERE id = 1 AND n >= 4 RETURNING n}",
      "invariants: [{name: once, over: responses, sql: SELECT n FROM take WHERE n IS NOT NULL GROUP BY n HAVING count(*) > 1}]",
      think: "20ms")
    let search = FixSearch.all(for: [(scenario, try Runner.run(scenario, seed: 1).run)])[0]
    #expect(search.remedy?.changes.texts == ["strategy.levels={take: serial}"])
    #expect(search.remedy?.replacedProduct == nil && search.failures.isEmpty)
  }

  @Test(.slow, arguments: ["sqlite", "postgresql"], ["none", "paxos"])
  func recoveryIsMeasuredAfterTombstonesHaveExpired(dialect: String, consensus: String) throws {
    let recoveries: [Double] = try ["100ms", "keep"].map { tombstones in
      let scenario: Scenario = try scenario(
        "preset: cassandra-quorum, compare-and-set: \(consensus), tombstones: \(tombstones)",
        schema: table, data: rows,
        "{name: call, sql: SELECT n FROM t WHERE id = 1; UPDATE t SET n = 1 WHERE id = 2}",
        "faults: [{at: 1s, for: 1s, isolate: c}]", dialect: dialect, think: "500ms")
      return try Runner.run(scenario, seed: 1).run["rto"]
    }
    #expect(abs(recoveries[0] - recoveries[1]) < 0.3)
  }

  // MARK: DynamoDB

  /// An increment precedes its entry in the log, and no other increment overwrites it.
  @Test(.slow, arguments: 1...SampleSize.of(quick: 4, full: 100 as UInt64))
  func eachRowOfATransactionIsAnAtomicWrite(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "rows")
    let strategy: String = random.pick([
      "preset: dynamodb-global-tables-mrsc", "kind: quorum, compare-and-set: paxos",
    ])
    let additions: String = random.shuffled([1, 2, 3]).prefix(1 + random.below(3)).map {
      "UPDATE t SET n = n + 1 WHERE id = \($0); "
    }.joined()
    let fault: String = random.pick(["isolate: a", "crash: b", "lose: 20%"])
    let scenario: Scenario = try scenario(
      strategy, schema: table + log, data: rows,
      "{name: call, params: {id: uuid}, sql: \"\(additions)INSERT INTO log VALUES (:id)\"}",
      """
      faults: [{at: 1s, for: 500ms, \(fault)}]
      invariants:
        - {name: counted, when: at-end, sql: "SELECT * FROM t WHERE n > 10 AND n - 10 < (SELECT count(*) FROM log)"}
      """, dialect: random.pick(["sqlite", "postgresql"]))
    let run: Run = try Runner.run(scenario, seed: seed).run
    #expect(run.validity(of: "counted") == "holds" && run["lost-updates"] == 0, "\(scenario.yaml)")
    #expect(run.measures.requests.ok > 0 && run.complaints.isEmpty)
  }

  @Test func aBulkUpdateOverwritesNoOtherWrite() async throws {
    let scenario: Scenario = try scenario(
      "preset: dynamodb-global-tables-mrsc", schema: table,
      data: "INSERT INTO t SELECT i, 0 FROM generate_series(1, 100) i",
      "{name: all, sql: UPDATE t SET n = n + 1}, {name: one, sql: UPDATE t SET n = n + 10 WHERE id = 7}",
      """
      script: [{at: 1s, client: a/0, transaction: one}, {at: 1s, client: a/1, transaction: all}]
      """)
    let rows = try await scenario.run().query(
      "SELECT sum(n), max(n) FROM t", in: "b")
    #expect(rows == [[109, 10]])
  }
}
