// SQL under `commit-wait` and its presets, against results that follow from serializability and from the protocol's round trips.

import Analysis
import Checking
import Experiments
import Running
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite struct CommitWaitSQLTests {
  private static let presets: [String] = [
    "cockroachdb-region-survival", "spanner-multi-region", "yugabytedb",
  ]

  /// - Parameter invariant: A query that must return a row at the end.
  private func text(
    _ strategy: String = "kind: commit-wait", dialect: String = "sqlite", schema: String,
    data: String, load: String = "clients-per-region: 2, think: 100ms", _ transactions: [String],
    invariant: String = "SELECT 1 FROM t", more: String = "duration: 5s"
  ) -> String {
    let list: [String] = transactions.map {
      "{params: {s: serial, a: {range: [1, 6]}, b: {range: [1, 6]}}, sql: \"\($0)\"}"
    }
    return """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {\(strategy)}
      workload: {kind: sql, dialect: \(dialect), schema: "\(schema)", data: "\(data)", \(load),
        transactions: [\(list.joined(separator: ", "))]}
      invariants: [{name: right rows, expect: some, sql: "\(invariant)"}]
      \(more)
      """
  }

  private static let accounts: String = "CREATE TABLE t (id integer PRIMARY KEY, n integer);"
  private static let balances: String =
    "INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0);"
  private static let transfer: String =
    "UPDATE t SET n = n - 1 WHERE id = :a; UPDATE t SET n = n + 1 WHERE id = :b"

  @Test(arguments: SampleSize.cases(oneIn: 2, of: presets), ["sqlite", "postgresql"])
  func theLastSeatsAreSoldOnce(preset: String, dialect: String) throws {
    let run: Run = try simulate(
      text(
        "preset: \(preset)", dialect: dialect,
        schema: "\(Self.accounts) CREATE TABLE tickets (id integer PRIMARY KEY);",
        data: "INSERT INTO t VALUES (1, 5);",
        load: "rate: 8/s"
          + (dialect == "sqlite" ? ", isolation: serial" : ", isolation: serializable"),
        [
          "SELECT n FROM t WHERE id = 1; ABORT IF :n < 1; UPDATE t SET n = :n - 1 WHERE id = 1; "
            + "INSERT INTO tickets VALUES (:s)"
        ], invariant: "SELECT 1 FROM t WHERE n = 0 AND (SELECT count(*) FROM tickets) = 5"))
    #expect(run.verdict == .holds && run.validity(of: "strict-serializable") == "holds")
    #expect(run.measures.requests.ok == 5)
  }

  @Test(.slow, arguments: ["sqlite", "postgresql"])
  func aRangeReadSeesNoPhantom(dialect: String) throws {
    let run: Run = try simulate(
      text(
        dialect: dialect, schema: Self.accounts, data: "INSERT INTO t VALUES (0, 0);",
        [
          "SELECT count(*) AS k FROM t WHERE n = :a; ABORT IF :k >= 2; INSERT INTO t VALUES (:s, :a)"
        ], invariant: "SELECT 1 WHERE (SELECT count(*) FROM t) = 13"))
    #expect(run.validity(of: "right rows") == "holds" && run.measures.requests.ok == 12)
  }

  /// The audit rolls back if it sees half of a transfer.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3, of: ["clock: interval", "clock: hybrid", "reads: stale, staleness: 500ms"]))
  func aReadOnlyTransactionSeesOneSnapshot(option: String) throws {
    let run: Run = try simulate(
      text(
        "kind: commit-wait, \(option)", schema: Self.accounts, data: Self.balances,
        [Self.transfer, "SELECT sum(n) AS total FROM t; ABORT UNLESS :total = 0"]))
    let audits = try #require(run.sql?.transactions.last)
    #expect(audits.committed > 10 && audits.failures.isEmpty)
  }

  @Test(.slow, arguments: 1...SampleSize.of(quick: 1, full: 20))
  func transfersAreStrictlySerializableUnderFaults(seed: Int) throws {
    let run: Run = try simulate(
      text(
        schema: Self.accounts, data: Self.balances,
        [Self.transfer, "SELECT n FROM t WHERE id = :a; SELECT n FROM t WHERE id = :b"],
        more: """
          duration: 8s
          clocks: {skew: 5ms}
          faults: [{at: 2s, for: 2s, isolate: a}, {every: 1s, move-tablet: any}]
          """), seed: UInt64(seed))
    #expect(run.validity(of: "strict-serializable") == "holds" && run.verdict == .holds)
  }

  /// The key of the new row depends on a hot row, so its lock cannot be predicted.
  @Test(.slow) func aCounterGivesConsecutiveKeys() throws {
    let run: Run = try simulate(
      text(
        schema: "\(Self.accounts) CREATE TABLE orders (id integer PRIMARY KEY);",
        data: Self.balances, load: "rate: 3/s",
        ["UPDATE t SET n = n + 1 WHERE id = 1 RETURNING n; INSERT INTO orders VALUES (:n)"],
        invariant: "SELECT 1 FROM t WHERE id = 1 AND n = (SELECT count(*) FROM orders)",
        more: "duration: 12s"))
    let orders = try #require(run.sql?.transactions.first)
    #expect(run.verdict == .holds && orders.committed > 20 && orders.failures.isEmpty)
  }

  /// Inserts of different values do not wait for each other, so the rate is far above one for each round trip.
  @Test(.slow, arguments: [("sqlite", "INTEGER"), ("postgresql", "serial")])
  func generatedKeysAndUniqueValuesDoNotConflict(dialect: String, type: String) throws {
    let run: Run = try simulate(
      text(
        dialect: dialect, schema: "CREATE TABLE t (id \(type) PRIMARY KEY, n integer UNIQUE);",
        data: "INSERT INTO t (n) VALUES (0);", load: "clients-per-region: 8, rate: 40/s",
        ["INSERT INTO t (n) VALUES (:s)"], more: "duration: 3s"))
    let inserts = try #require(run.sql?.transactions.first)
    #expect(inserts.committed > 80 && inserts.failures.isEmpty && inserts.unknown == 0)
    #expect(run.measures.database.tallies.first { $0.name == "conflicts" }?.count == 0)
  }

  /// A call takes a round trip to the leader in `a`, and then the longer of replication and commit wait. One on several shards
  /// first takes another round trip for its locks.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 5,
      of: [
        ("shards: 1", "UPDATE t SET n = 1 WHERE id = :s", 40.0),
        ("shards: 3", "INSERT INTO t VALUES (:s, 0)", 40),
        ("shards: 3, clock-uncertainty: 100ms", "INSERT INTO t VALUES (:s, 0)", 200),
        ("shards: 3", "INSERT INTO t VALUES (:s, 0), (-:s, 0), (:s + 9000000, 0)", 80),
        ("shards: 3", "SELECT n FROM t WHERE id = :a", 40),
      ]))
  func latencyIsTheProtocolsRoundTrips(options: String, sql: String, atLeader: Double) throws {
    let run: Run = try simulate(
      text(
        "kind: commit-wait, leaders: a, \(options)", schema: Self.accounts, data: Self.balances,
        load: "clients-per-region: 1, think: 500ms", [sql], more: "duration: 12s"))
    let medians: [Double] = run.measures.places.compactMap(\.latency?.service.p50)
    #expect(medians.count == 3)
    let afar: Double = atLeader + (sql.contains("), (") ? 80 : 40)
    for (median, floor) in zip(medians, [atLeader, afar, afar]) {
      #expect(median >= floor && median < floor + 6, "\(medians)")
    }
  }

  @Test(.slow) func theLossOfARegionLosesNoWrite() throws {
    let source: String = text(
      "kind: commit-wait, leaders: a, election-timeout: 2s", schema: Self.accounts,
      data: Self.balances, [Self.transfer], invariant: "SELECT 1 WHERE (SELECT sum(n) FROM t) = 0",
      more: "duration: 9s\nfaults: [{at: 2s, outage: a}]")
    var options = RunOptions()
    options.store = .memory
    let scenario: Scenario = try Scenario.load(Array(source.utf8), file: "test.yaml")[0]
    let run: Run = try Runner.run(scenario, seed: 1, options).run
    #expect(run.verdict == .holds && run.lost == 0 && run["rpo"] == 0)
    #expect((1.9...5).contains(run["rto-first"]))
  }
}
