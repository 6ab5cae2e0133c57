// Each design allows the races that its product allows, and pays for each far statement.
//
// The expected results of PostgreSQL, MySQL and Group Replication are those of real servers. The others follow from the levels that
// their vendors document.

import Analysis
import ScenarioHarness
import TestSupport
import Testing

@Suite struct DesignIsolationTests {
  /// In a race, `slow` pauses after its read, and `fast` runs during that pause.
  enum Race: CaseIterable {
    case lostUpdate, readSkew, writeSkew, phantom, lockedUpdate, lockedGap

    private static func add(_ clause: String) -> String {
      "SELECT n FROM t WHERE id = 1\(clause); PAUSE UPDATE t SET n = :n + 1 WHERE id = 1;"
    }
    private static let book =
      "SELECT count(*) AS k FROM t WHERE seat = 5; ABORT IF :k > 0; PAUSE INSERT INTO t VALUES (ME + 10, 0, 5);"

    var slow: String {
      switch self {
      case .lostUpdate: Self.add("")
      case .lockedUpdate: Self.add(" FOR UPDATE")
      case .readSkew: "SELECT n AS x FROM t WHERE id = 1; PAUSE SELECT n AS y FROM t WHERE id = 2;"
      case .writeSkew:
        "SELECT n FROM t WHERE id = 3 - ME; ABORT IF :n = 0; PAUSE UPDATE t SET n = 0 WHERE id = ME;"
      case .phantom: Self.book
      case .lockedGap: "UPDATE t SET seat = 5 WHERE seat = 5; " + Self.book
      }
    }

    var fast: String {
      self == .readSkew
        ? "UPDATE t SET n = n - 1 WHERE id = 1; UPDATE t SET n = n + 1 WHERE id = 2;" : slow
    }

    var rule: String {
      switch self {
      case .lostUpdate, .lockedUpdate:
        "over: responses, sql: 'SELECT n FROM slow JOIN fast USING (n)'"
      case .readSkew: "over: responses, sql: 'SELECT x FROM slow WHERE x + y <> 2'"
      case .writeSkew: "sql: 'SELECT count(*) FROM t HAVING sum(n) = 0'"
      case .phantom, .lockedGap: "sql: 'SELECT seat FROM t GROUP BY seat HAVING count(*) > 1'"
      }
    }
  }

  private static let seats =
    "CREATE TABLE t (id integer PRIMARY KEY, n integer, seat integer); CREATE INDEX s ON t (seat)"

  private func scenario(
    _ strategy: String, data: String, _ transactions: [String: String], workload: String = "",
    _ more: String
  ) -> String {
    let entries = transactions.sorted { $0.key < $1.key }.map { "{name: \($0), sql: \"\($1)\"}" }
    return """
      regions: [a, b, c]
      network: {latency: 25ms}
      duration: 9s
      strategy: {\(strategy)}
      workload: {kind: sql, dialect: postgresql, clients-per-region: 2, schema: "\(Self.seats)", \(workload)
        data: "\(data)", transactions: [\(entries.joined(separator: ", "))]}
      \(more)
      """
  }

  /// For each race: x if its rule breaks, a dot if it holds, and a space if that is not tested.
  private static let designs: [(strategy: String, region: String, results: String)] = [
    ("kind: async-primary", "a", "xxxx.x"), ("kind: raft, preferred: a", "a", "......"),
    ("kind: crdt", "a", "xxxx.x"), ("kind: commit-wait, leaders: a", "b", "......"),
    ("preset: mysql-semi-sync", "a", "x.xx.."), ("kind: multi-writer", "a", "xxxx.x"),
    ("kind: certification", "a", "..xx.x"), ("kind: certification, certify: reads", "b", "......"),
    ("kind: quorum", "a", "xxxx  "), ("preset: yugabytedb", "a", "xxxx. "),
    ("preset: mysql-group-replication", "b", "x.xx.."), ("preset: galera", "a", "x.xx.."),
    ("preset: mongodb-majority", "a", "..xx  "), ("preset: aurora-dsql", "b", "..xx  "),
    ("preset: spanner-multi-region", "a", "......"),
    ("preset: cockroachdb-region-survival", "b", "......"),
    ("preset: dynamodb-global-tables-mrec", "a", "xxxx  "),
  ]

  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: designs.indices))
  func aDesignAllowsItsProductsRaces(number: Int) throws {
    let (strategy, region, results) = Self.designs[number]
    for (race, result) in zip(Race.allCases, results) where result != " " {
      let run = try simulate(
        scenario(
          strategy, data: "INSERT INTO t VALUES (1, 1, 1), (2, 1, 9)",
          [
            "slow": race.slow.replacing("PAUSE", with: "SELECT pg_sleep(0.8);")
              .replacing("ME", with: "1"),
            "fast": race.fast.replacing("PAUSE", with: "").replacing("ME", with: "2"),
          ],
          """
          script: [{at: 4s, client: a/0, transaction: slow}, {at: 4300ms, client: \(region)/1, transaction: fast}]
          invariants: [{name: rule, \(race.rule)}]
          """))
      #expect(
        run.validity(of: "rule") == (result == "x" ? "violated" : "holds"), "\(strategy): \(race)")
    }
  }

  /// Returns the seconds that N dependent statements take from region b, which is 50 ms from a, there and back.
  private func time(ofChain length: Int, _ strategy: String, workload: String = "") throws -> Double
  {
    let reads = (1..<length).map {
      "SELECT n AS k\($0) FROM t WHERE id = \($0 == 1 ? "1" : ":k\($0 - 1)");"
    }
    let walk = reads.joined(separator: " ") + " UPDATE t SET n = 0 WHERE id = :k\(length - 1);"
    return try simulate(
      scenario(
        strategy, data: "INSERT INTO t SELECT i, i + 1, i FROM generate_series(1, 20) i",
        ["walk": walk], workload: workload, "script: [{at: 4s, client: b/0, transaction: walk}]"))[
        "p50"]
  }

  private static let leaders = [
    "kind: async-primary", "kind: raft, preferred: a", "kind: commit-wait, leaders: a",
  ]

  @Test(.slow, arguments: leaders + ["kind: quorum"])
  func eachFarStatementTakesARoundTrip(strategy: String) throws {
    let extra = try time(ofChain: 9, strategy) - time(ofChain: 3, strategy)
    #expect((0.3..<0.33).contains(extra))
  }

  @Test(.slow, arguments: leaders)
  func besideTheDataStatementsTakeNoRoundTrip(strategy: String) throws {
    let times = try [3, 9].map { try time(ofChain: $0, strategy, workload: "runs: beside-data,") }
    #expect(times[0] >= 0.05 && times[1] - times[0] < 0.03)
  }

  @Test(arguments: SampleSize.cases(oneIn: 2, of: leaders + ["kind: certification"]))
  func aHotRowCommitsOncePerHoldingTime(strategy: String) throws {
    let run = try simulate(
      scenario(
        strategy, data: "INSERT INTO t VALUES (1, 0, 0)",
        ["hold": "UPDATE t SET n = n + 1 WHERE id = 1; SELECT pg_sleep(0.4);"],
        workload: "think: 10ms, timeout: 6s,", ""))
    // The calls in flight at the end of the 9 s still commit.
    #expect((10...9 / 0.4 + 6).contains(Double(run.measures.requests.ok)))
  }

  @Test(arguments: ["operation", "delta", "state"])
  func mergesWaitForLocksSoCountersStayExact(exchange: String) throws {
    let run = try simulate(
      scenario(
        "kind: crdt, exchange: \(exchange), delta-columns: [t.n]",
        data: "INSERT INTO t VALUES (1, 0, 0)",
        [
          "add":
            "SELECT n FROM t WHERE id = 1 FOR UPDATE; SELECT pg_sleep(0.1); UPDATE t SET n = :n + 1 WHERE id = 1;"
        ], workload: "think: 300ms,",
        "invariants: [{name: sum, over: responses, sql: 'SELECT n FROM t WHERE n <> (SELECT count(*) FROM add)'}]"
      ))
    #expect(run.validity(of: "sum") == "holds" && run.measures.requests.ok > 50)
  }

  @Test(.slow, arguments: [false, true])
  func aRetryAfterATimeoutRepeatsACommittedInsert(isIdempotent: Bool) throws {
    let run = try simulate(
      """
      regions: [a, b]
      network: {latency: 25ms}
      duration: 6s
      strategy: {kind: async-primary}
      workload:
        kind: sql
        dialect: postgresql
        think: 50ms
        timeout: 300ms
        retries: {attempts: 5}
        schema: CREATE TABLE pay (id serial PRIMARY KEY, k integer \(isIdempotent ? "UNIQUE" : ""))
        transactions: [{params: {k: serial}, sql: "INSERT INTO pay (k) VALUES (:k) ON CONFLICT DO NOTHING"}]
      faults: [{at: 1s, for: 4s, lose: 20%}]
      invariants: [{name: once, sql: SELECT k FROM pay GROUP BY k HAVING count(*) > 1}]
      """)
    #expect(run.validity(of: "once") == (isIdempotent ? "holds" : "violated"))
  }

  @Test func aDesignRefusesALevelThatItLacks() {
    func errors(_ strategy: String, _ sql: String, _ workload: String = "") -> String {
      loadErrors(
        scenario(
          strategy, data: "INSERT INTO t VALUES (1, 1, 1)", ["t": sql], workload: workload, "")
      ).joined()
    }
    let update = "UPDATE t SET n = 1"
    let strict = "BEGIN ISOLATION LEVEL SERIALIZABLE; \(update); COMMIT"
    #expect(errors("preset: aurora-dsql", strict).hasSuffix("use repeatable-read"))
    #expect(errors("kind: quorum", strict).contains("it has no transactions"))
    #expect(errors("kind: raft", strict).isEmpty)
    #expect(
      errors("kind: commit-wait", update, "isolation: repeatable-read,")
        .hasSuffix("use read-committed or serializable"))
  }
}
