// Isolation levels under load: their promises, their anomalies, and a recording of a real server.

import Analysis
import Experiments
import Running
import ScenarioFile
import Scenarios
import TestSupport
import Testing

@Suite struct IsolationLoadTests {
  /// Transfers that write back what they read, withdrawals that test another row, and audits.
  private func bank(
    _ level: String, strategy: String = "{preset: postgres-streaming}",
    more: String = "regions: [a]"
  ) -> String {
    """
    strategy: \(strategy)
    duration: 1s
    workload:
      kind: sql
      dialect: postgresql
      isolation: \(level)
      clients-per-region: 4
      think: 10ms
      statement-delay: 2ms
      deadlock-timeout: 20ms
      schema: CREATE TABLE t (id integer PRIMARY KEY, x integer NOT NULL)
      data: INSERT INTO t VALUES (1, 0), (2, 0), (3, 0), (4, 0), (5, 0), (6, 0)
      transactions:
        - params: {i: {range: [1, 4]}}
          sql: SELECT x FROM t WHERE id = :i; UPDATE t SET x = :x + 1 WHERE id = :i
        - params: {i: {range: [5, 6]}}
          sql: SELECT x FROM t WHERE id = :i; UPDATE t SET x = x + :x % 7 + 1 WHERE id = 11 - :i
        - params: {i: {range: [1, 4]}, j: {range: [1, 4]}}
          sql: UPDATE t SET x = x + 1 WHERE id = :i; UPDATE t SET x = x - 1 WHERE id = :j
        - params: {i: {range: [1, 4]}, j: {range: [1, 4]}}
          sql: SELECT x FROM t WHERE id = :i; SELECT x AS y FROM t WHERE id = :j
    \(more)

    """
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("read-committed", "read-committed", ["no-lost-updates", "snapshot-isolation"]),
        ("repeatable-read", "snapshot-isolation", ["serializable"]),
        ("serializable", "serializable", []),
        ("serial", "strict-serializable", []),
      ]))
  func eachLevelKeepsItsPromiseAndNoMore(level: String, promise: String, weaknesses: [String])
    throws
  {
    let expectations = ["\(promise): holds"] + weaknesses.map { "\($0): violated" }
    for seed in 1...SampleSize.of(quick: 1, full: 20) {
      let run = try simulate(
        bank(level) + "expect: {\(expectations.joined(separator: ", "))}", seed: UInt64(seed))
      #expect(run.verdict == .holds && run.committed > 100, "seed \(seed): \(run.complaints)")
      #expect((run["lost-updates"] == 0) == (level != "read-committed"))
    }
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3, of: ["postgres-streaming", "postgres-patroni-sync", "pglogical"]),
    ["read-committed", "serializable"])
  func runsWithFaultsAreEqualOnBothStores(preset: String, level: String) throws {
    let faults =
      "{at: 300ms, for: 100ms, crash: a}, {at: 500ms, for: 200ms, isolate: b}, {at: 800ms, for: 50ms, pause: a}"
    let text = bank(
      level, strategy: "{preset: \(preset)}",
      more: "regions: [a, b, c]\nnetwork: {latency: 3ms}\nfaults: [\(faults)]")
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    for seed in 1...SampleSize.of(quick: UInt64(1), full: 4) {
      var options = RunOptions()
      options.probesRecovery = false
      let (onDisk, inMemory) = (
        try Runner.run(scenario, seed: seed, options).run, try simulate(text, seed: seed)
      )
      #expect(onDisk.digest == inMemory.digest && onDisk.isBugFree && onDisk["lock-waits"] > 0)
      #expect(onDisk.validity(of: "quiesced") == "holds")
    }
  }

  /// The means of three runs on PostgreSQL 18.6: eight clients each attempt 100 purchases on 10 accounts.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        ("read-committed", "", 800.0, 568.0), ("repeatable-read", "", 559, 559),
        ("serializable", "", 557, 557), ("read-committed", "FOR UPDATE", 800, 800),
      ]))
  func predictsARealServerWithinTenPercent(
    level: String, lock: String, purchases: Double, charges: Double
  ) throws {
    let text = """
      regions: [a]
      strategy: {preset: postgres-streaming}
      duration: 20s
      workload:
        kind: sql
        dialect: postgresql
        isolation: \(level)
        clients-per-region: 8
        operations: 800
        think: 10ms
        statement-delay: 10ms
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer); CREATE TABLE purchases (id integer PRIMARY KEY, account integer)
        data: INSERT INTO accounts SELECT id, 0 FROM generate_series(1, 10) AS id
        transactions:
          - params: {account: {range: [1, 10]}, purchase: serial}
            sql: |
              SELECT balance FROM accounts WHERE id = :account \(lock);
              UPDATE accounts SET balance = :balance - 1 WHERE id = :account;
              INSERT INTO purchases VALUES (:purchase, :account);
      """
    let (result, rows) = try run(
      text, ["SELECT count(*) FROM purchases", "SELECT -sum(balance) FROM accounts"])
    let counts = rows.compactMap { Double($0[0]) }
    #expect(abs(counts[0] / purchases - 1) < 0.1 && abs(counts[1] / charges - 1) < 0.1, "\(counts)")
    #expect(result["lost-updates"] == counts[0] - counts[1])
    #expect(result["serialization-failures"] == 800 - counts[0])
  }
}
