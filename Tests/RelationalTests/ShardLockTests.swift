// The locks and commits of `commit-wait` in PostgreSQL's dialect: what waits, what does not, and how long a commit takes.

import Analysis
import ScenarioHarness
import TestSupport
import Testing

@Suite struct ShardLockTests {
  private func scenario(
    _ options: String, _ transactions: [String], workload: String = "", _ more: String
  ) -> String {
    let entries = transactions.enumerated().map {
      "{name: t\($0), params: {s: serial}, sql: \"\($1)\"}"
    }
    return """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: commit-wait, leaders: a, \(options)}
      workload:
        kind: sql
        dialect: postgresql
        schema: |
          CREATE TABLE t (id integer PRIMARY KEY, tax integer, n integer, code text);
          CREATE INDEX ON t (code);
          CREATE TABLE log (id bigint PRIMARY KEY, seen text);
        data: INSERT INTO t SELECT 10 * i, 20, 0, 'user-number-' || i FROM generate_series(1, 5) i
        transactions: [\(entries.joined(separator: ", "))]
        \(workload)
      \(more)
      """
  }

  /// An older transaction reads, and then pauses for a second. A younger one writes meanwhile.
  @Test(
    .slow,
    arguments: [
      ("", "count(*) FROM t WHERE id BETWEEN 10 AND 30", "INSERT INTO t VALUES (25)", true),
      ("", "count(*) FROM t WHERE id BETWEEN 10 AND 30", "INSERT INTO t VALUES (35)", false),
      ("", "count(*) FROM t WHERE id >= 40", "UPDATE t SET id = 45 WHERE id = 10", true),
      ("", "count(*) FROM t WHERE id >= 40", "DELETE FROM t WHERE id = 10", false),
      (
        "", "count(*) FROM t WHERE code <= 'user-number-2'",
        "INSERT INTO t VALUES (1, 0, 0, 'user-number-15')", true
      ),
      (
        "", "count(*) FROM t WHERE code <= 'user-number-2'",
        "INSERT INTO t VALUES (1, 0, 0, 'user-number-3')", false
      ),
      ("", "tax FROM t WHERE id = 10", "UPDATE t SET n = n + 1 WHERE id = 10", false),
      ("", "sum(tax) FROM t", "UPDATE t SET n = n + 1 WHERE id = 10", false),
      ("", "tax FROM t WHERE id = 10", "UPDATE t SET tax = 5 WHERE id = 10", true),
      ("", "tax FROM t WHERE id = 10", "DELETE FROM t WHERE id = 10", true),
      ("", "tax FROM t WHERE id = 10 FOR SHARE", "UPDATE t SET n = n + 1 WHERE id = 10", true),
      ("", "* FROM t WHERE id = 10", "UPDATE t SET n = n + 1 WHERE id = 10", true),
      (
        "", "row_to_json(t) AS j FROM t WHERE id = 10", "UPDATE t SET n = n + 1 WHERE id = 10", true
      ),
      (
        "read-locks: rows", "tax FROM t WHERE id = 10", "UPDATE t SET n = n + 1 WHERE id = 10", true
      ),
    ])
  func aWriteWaitsOnlyForTheDataThatWasRead(
    options: String, read: String, write: String, waits: Bool
  ) throws {
    let run = try simulate(
      scenario(
        options, ["SELECT \(read); SELECT pg_sleep(1); INSERT INTO log VALUES (1)", write],
        workload: "timeout: 5s",
        """
        duration: 7s
        script: [{at: 3s, client: a/0, transaction: t0, params: {s: 1}}, {at: 3300ms, client: b/0, transaction: t1, params: {s: 2}}]
        """))
    #expect(run.measures.requests.ok == 2 && run.verdict == .holds)
    let writer = try #require(run.measures.places[1].latency?.service.p50)
    #expect((writer > 700) == waits, "\(writer) ms")
  }

  /// An older transaction locks a row, and then pauses for a second. A query runs meanwhile.
  @Test(
    .slow,
    arguments: [
      (true, "", "n FROM t WHERE id = 10", true), (true, "", "count(*) FROM t", true),
      (true, "", "n FROM t WHERE id = 20", false),
      (true, "", "count(*) FROM t WHERE id >= 20", false),
      (true, "isolation: read-committed", "n FROM t WHERE id = 10", false),
      (false, "", "n FROM t WHERE id = 10", false),
    ])
  func aBlockingReadWaitsForWriteLocks(isBlocking: Bool, level: String, read: String, waits: Bool)
    throws
  {
    let locker =
      "SELECT n FROM t WHERE id = 10 FOR UPDATE; SELECT pg_sleep(1); INSERT INTO log VALUES (1)"
    let run = try simulate(
      scenario(
        "clock: hybrid, reads: lease, read-locks: rows, blocking-reads: \(isBlocking)",
        [locker, "SELECT \(read)"],
        workload: "timeout: 5s\n  \(level)",
        """
        duration: 7s
        script: [{at: 3s, client: a/0, transaction: t0, params: {s: 1}}, {at: 3300ms, client: b/0, transaction: t1, params: {s: 2}}]
        """))
    let reader = try #require(run.measures.places[1].latency?.service.p50)
    #expect(run.measures.requests.ok == 2 && (reader > 600) == waits, "\(reader) ms")
  }

  /// Each call searches its own entries of an index, so a lock on the table would put them in a queue.
  @Test(.slow) func aSerialCallLocksOnlyItsSpans() throws {
    let run = try simulate(
      scenario(
        "",
        [
          "INSERT INTO t SELECT :s + 100, 0, 0, :s::text WHERE NOT EXISTS (SELECT FROM t WHERE code = :s::text)"
        ],
        workload: "isolation: serial\n  rate: 60/s", "duration: 5s"))
    #expect(run.verdict == .holds && run["conflicts"] == 0)
    #expect(try #require(run.measures.places[0].latency?.service.p50) < 90)
  }

  /// Each call changes one of many rows, so a lock on the table would put them in a queue.
  @Test(.slow, arguments: ["email = :email", "shop = :id"])
  func aSearchInSQLitesDialectLocksItsEntries(condition: String) throws {
    let run = try simulate(
      """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {kind: commit-wait, leaders: a}
      workload:
        kind: sql
        rate: 40/s
        schema: CREATE TABLE users (shop integer, id integer, email text UNIQUE, n integer, PRIMARY KEY (shop, id))
        data: WITH RECURSIVE s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s WHERE i < 2000) INSERT INTO users SELECT i, 1, i || '@example.com', 0 FROM s
        transactions:
          - name: login
            params: {\(condition.contains("email") ? "email: {from: users.email}" : "id: {from: users.shop}")}
            sql: UPDATE users SET n = n + 1 WHERE \(condition)
      duration: 5s
      """)
    #expect(run.verdict == .holds && run["served-requests"] == 1)
    #expect(try #require(run.measures.places[0].latency?.service.p50) < 150)
  }

  /// A round of consensus takes 40 ms at the leader.
  @Test(.slow, arguments: [(true, 40.0), (false, 80.0)])
  func aParallelCommitTakesOneRound(isParallel: Bool, floor: Double) throws {
    let run = try simulate(
      scenario(
        "clock: hybrid, parallel-commits: \(isParallel)",
        ["INSERT INTO log VALUES (:s), (-:s), (:s + 9000000), (:s + 7000000)"],
        workload: "clients-per-region: 1\n  think: 300ms", "duration: 8s"))
    let median = try #require(run.measures.places[0].latency?.service.p50)
    #expect(run.verdict == .holds && median >= floor && median < floor + 6, "\(median)")
  }

  /// The region gives up after `request-timeout`, while its clients still wait.
  @Test(.slow, arguments: ["timeout: 30s", "isolation: serial"])
  func aQueryInAnIsolatedRegionIsAnsweredOnce(option: String) throws {
    let run = try simulate(
      scenario(
        "request-timeout: 1s",
        ["SELECT n FROM t WHERE id = 10; SELECT n FROM t WHERE id = 20", "UPDATE t SET n = n + 1"],
        workload: "clients-per-region: 2\n  think: 300ms\n  \(option)",
        "duration: 6s\nfaults: [{at: 1s, for: 4s, isolate: c}]"))
    #expect(run.verdict == .holds && run.unfinished.isEmpty)
  }

  /// The leader of all shards fails while transactions are staged.
  @Test(.slow, arguments: 0..<SampleSize.of(quick: 3, full: 60))
  func noAnsweredParallelCommitIsLost(seed: Int) throws {
    let fault = ["crash: a", "isolate: a", "lose: 20%"][seed % 3]
    let run = try simulate(
      scenario(
        "clock: hybrid, reads: lease, parallel-commits: true",
        [
          "UPDATE t SET n = n + 1 WHERE id = 10 * (1 + :s % 5); UPDATE t SET n = n - 1 WHERE id = 10 * (1 + :s % 3); INSERT INTO log VALUES (:s), (-:s)",
          "INSERT INTO log VALUES (:s), (-:s), (:s + 9000000), (-:s - 9000000)",
        ], workload: "clients-per-region: 3\n  think: 20ms",
        """
        duration: 9s
        faults: [{at: \(3000 + 13 * seed)ms, for: 3s, \(fault)}]
        invariants: [{name: atomic, sql: "SELECT 1 WHERE (SELECT sum(n) FROM t) <> 0 OR (SELECT sum(id) FROM log) <> 0"}]
        """), seed: UInt64(seed))
    #expect(
      run.verdict == .holds && run.lost == 0 && run.unfinished.isEmpty
        && run.measures.requests.ok > 50)
  }
}
