// Entries with branches, pauses and several transactions, against what their steps imply.

import Analysis
import Checking
import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import TestSupport
import Testing

@testable import Relational

import class Splitbrain.TestCluster

@Suite struct RequestTests {
  static let strategies = [
    "async-primary", "multi-writer", "crdt", "quorum", "raft", "certification", "commit-wait",
  ]

  /// The check of a credit, and its use.
  static let checkThenUse = """
    SELECT credits FROM users WHERE id = :user; COMMIT; \
    IF :credits > 0 THEN UPDATE users SET credits = credits - 1 WHERE id = :user; END IF;
    """

  @Test func aRuleThatBreaksOnlyWithinARequestNeedsOneTransaction() throws {
    let scenario = try Self.scenario(
      "UPDATE users SET credits = credits - 1 WHERE id = 1; COMMIT; UPDATE users SET credits = credits + 1 WHERE id = 2",
      "invariants=[{name: total, sql: SELECT sum(credits) FROM users, expect: '== 2'}]")
    let conflict = try #require(ConflictSearch(scenario, for: .firstConflict).conflicts.first)
    #expect(conflict.condition == "if a client reads between the transactions of use")
    #expect(conflict.splitsRequest && conflict.canBeRepairedInSQL)
  }

  /// Both regions delete the row. Their refunds add up only if the second one has seen the first.
  @Test(.slow, arguments: [("[]", Validity.violated), ("[refund]", .holds)])
  func aRequestGoesOnAfterAMerge(coordinated: String, verdict: Validity) throws {
    let text = """
      regions: [a, b, c]
      strategy: {kind: crdt, coordinated: \(coordinated)}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE users (id integer PRIMARY KEY, credits integer); CREATE TABLE tickets (id integer PRIMARY KEY)
        data: INSERT INTO users VALUES (1, 0); INSERT INTO tickets VALUES (1)
        transactions:
          - name: refund
            sql: |
              DELETE FROM tickets WHERE id = 1 RETURNING id; COMMIT;
              IF :id = 1 THEN UPDATE users SET credits = credits + 1 WHERE id = 1; END IF;
      invariants: [{name: once, sql: SELECT id FROM users WHERE credits > 1}]
      """
    let search = try ConflictSearch(Scenario.load(Array(text.utf8), file: "test.yaml")[0])
    #expect(search.verdict == verdict)
  }

  /// One transaction would stop the race within a region, but not that of two regions which merge their rows.
  @Test(arguments: [("a/1", true), ("b/0", false)])
  func aRequestIsBlamedOnlyForARaceOnOneServer(rival: String, isBlamed: Bool) throws {
    let sql = """
      SELECT count(*) AS n FROM log; COMMIT; SELECT pg_sleep(0.1); \
      IF :n = 0 THEN INSERT INTO log VALUES (:entry); END IF;
      """
    let scenario = try Self.scenario(
      sql, "strategy={kind: crdt}", "workload.clients-per-region=2", "workload.think=null",
      "script=[{at: 0s, client: a/0, transaction: use}, {at: 50ms, client: \(rival), transaction: use}]",
      "invariants=[{name: one, sql: 'SELECT a.id FROM log a, log b WHERE a.id <> b.id'}]")
    let check = try Runner.run(scenario, seed: 1).run.checks.first { $0.name == "one" }
    let explanation = try #require(check?.verdict.anomalies.first?.description)
    #expect(explanation.contains("transaction 2 of T2"))
    #expect(explanation.contains("ran between the transactions of") == isBlamed)
  }

  @Test(.slow, arguments: [false, true]) func aConflictNamesTheInterruptedRequest(isReversed: Bool)
    throws
  {
    let entries = [
      "{name: add, sql: 'SELECT 1; COMMIT; UPDATE users SET credits = credits + 1 WHERE id = 1'}",
      "{name: copy, sql: 'SELECT credits FROM users WHERE id = 1; COMMIT; UPDATE users SET credits = :credits WHERE id = 2; INSERT INTO log SELECT gen_random_uuid() FROM users WHERE id = 1 AND credits <> :credits'}",
    ]
    let list = (isReversed ? entries.reversed() : entries).joined(separator: ", ")
    let scenario = try Self.scenario(
      "SELECT 1", "workload.transactions=[\(list)]",
      "invariants=[{name: same, sql: SELECT id FROM log}]")
    let conflict = try #require(ConflictSearch(scenario, for: .firstConflict).conflicts.first)
    #expect(conflict.condition == "if add runs between the transactions of copy")
  }

  @Test func aSearchWithOnlyGoalsIsUnknown() throws {
    let scenario = try Self.scenario(
      "UPDATE users SET credits = credits + 1 WHERE id = 1", "strategy.kind=raft",
      "invariants=[{name: goal, when: at-end, sql: SELECT sum(credits) FROM users, expect: '> 9'}]")
    #expect(try ConflictSearch(scenario).verdict == .unknown)
  }

  @Test func routinesLoadTheInitialRows() throws {
    let schema = """
      CREATE TABLE users (id integer PRIMARY KEY, credits integer, name text);
      CREATE PROCEDURE add_user(n integer) LANGUAGE plpgsql AS $$ BEGIN
        INSERT INTO users SELECT n, CASE WHEN n > 1 THEN 2 END CASE, format('u%03s%2$-2s.', n, (regexp_split_to_array('ab', ''))[n]);
      END $$
      """
    let data =
      "\\echo loading\nCALL add_user(1); DO $$ BEGIN INSERT INTO users VALUES (2, 0, 'x'); END $$"
    let database = try UserDatabase(postgreSQL: schema, files: [DataFile(data)], startTime: nil)
    #expect(database.rows == [[[1, .null, "u  1a ."], [2, 0, "x"]]])
  }

  static func scenario(_ sql: String = checkThenUse, _ changes: String...) throws -> Scenario {
    let text = """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: raft}
      duration: 4s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 1
        think: 100ms
        schema: |
          CREATE TABLE users (id integer PRIMARY KEY, credits integer);
          CREATE TABLE log (id text PRIMARY KEY, note text)
        data: INSERT INTO users VALUES (1, 2), (2, 0)
        transactions:
          - {name: use, params: {user: {range: [1, 2]}, entry: uuid}, sql: "\(sql)"}
      invariants: [{name: no debt, sql: SELECT id FROM users WHERE credits < 0}]
      """
    return try loadFirst(text, file: "test.yaml").changed(by: changes)
  }

  @Test(.slow, arguments: strategies, ["postgresql", "sqlite"])
  func resultsReachLaterTransactionsAndBranches(strategy: String, dialect: String) throws {
    let sql = """
      SELECT credits FROM users WHERE id = :user; COMMIT; \
      IF :credits > 1 THEN SELECT 'many' AS note; ELSIF :credits = 1 THEN SELECT pg_sleep(0.2); SELECT 'last' AS note; \
      ELSE SELECT 'none' AS note; END IF; \
      INSERT INTO log VALUES (:entry, :note); COMMIT; \
      ABORT IF :credits = 0; UPDATE users SET credits = :credits - 1 WHERE id = :user
      """
    let cluster = try TestCluster(
      Self.scenario(sql, "strategy={kind: \(strategy)}", "workload.dialect=\(dialect)"))
    try cluster.advance(by: .seconds(3))
    for entry in ["1", "2"] {
      try cluster.call("use", params: ["user": 1, "entry": .text(entry)], in: "a")
    }
    #expect(throws: TestCluster.Failure.self) {
      try cluster.call("use", params: ["user": 1, "entry": "3"], in: "a")
    }
    try cluster.advance(by: .seconds(1))
    #expect(
      try cluster.query("SELECT note FROM log ORDER BY id", in: "b") == [
        ["many"], ["last"], ["none"],
      ])
    #expect(try cluster.query("SELECT credits FROM users WHERE id = 1", in: "b") == [[0]])
  }

  @Test func latencyIsThatOfAllTransactionsWithoutPauses() throws {
    func run(_ sql: String) throws -> Run {
      let scenario = try Self.scenario(sql, "strategy={kind: async-primary}", "invariants=null")
      return try Runner.run(scenario, seed: 1, .forSearching).run
    }
    let write = "UPDATE users SET credits = 5 WHERE id = :user;"
    let (one, three) = try (
      run(write), run("\(write) COMMIT; SELECT pg_sleep(0.4); \(write) COMMIT; \(write)")
    )
    #expect(abs(three["p50"] / one["p50"] - 3) < 0.3)
    // Each of three clients thinks, pauses and waits.
    #expect(abs(three["throughput"] * (0.1 + 0.4 + three["p50"]) / 3 - 1) < 0.2)
  }

  @Test(
    .slow,
    arguments: [
      ["strategy={kind: raft}"], ["strategy={kind: crdt, coordinated: [use]}"],
      ["strategy={kind: crdt}", "homes={by: {use: user}}", "workload.isolation=serializable"],
      ["regions=[a]", "strategy={preset: postgres-streaming}", "workload.isolation=serializable"],
      ["regions=[a]", "strategy={kind: async-primary}", "workload.dialect=sqlite"],
    ])
  func noDesignMakesARequestAtomic(design: [String]) throws {
    let split = try ConflictSearch(Self.scenario().changed(by: design))
    #expect(split.conflicts.map(\.transactions) == [["use"]])
    #expect(split.conflicts.first?.splitsRequest == true)
    let whole = try Self.scenario(Self.checkThenUse.replacing("COMMIT;", with: "")).changed(
      by: design)
    #expect(try ConflictSearch(whole).verdict == .holds)
  }

  @Test(.slow) func aFaultCanEndARequestBetweenItsTransactions() throws {
    let move =
      "UPDATE users SET credits = credits - 1 WHERE id = 1; %; UPDATE users SET credits = credits + 1 WHERE id = 2"
    let total =
      "invariants=[{name: total, sql: SELECT sum(credits) FROM users, expect: 2, when: at-end}]"
    #expect(
      try ConflictSearch(Self.scenario(move.replacing("%", with: "COMMIT"), total)).verdict
        == .violated)
    #expect(
      try ConflictSearch(Self.scenario(move.replacing("%;", with: ""), total)).verdict == .holds)
  }

  @Test(.slow) func aStricterLevelIsNoFixForARequest() throws {
    let scenario = try Self.scenario(
      Self.checkThenUse.replacing("THEN", with: "THEN SELECT pg_sleep(0.4);"),
      "strategy={preset: postgres-streaming}", "workload.clients-per-region=3")
    let run = try Runner.run(scenario, seed: 1).run
    #expect(run.validity(of: "no debt") == "violated" && run.validity(of: "evidence") == "holds")
    let remedy = try #require(FixSearch.all(for: [(scenario, run)])[0].remedy)
    #expect(remedy.changes.map(\.path) == ["workload.transactions.0.sql"])
  }

  /// Django's `update_or_create` read the row without a lock after it had lost the race for the insert.
  @Test(.slow, arguments: ["", " FOR UPDATE"]) func aBranchThatOnlyALostRaceReachesIsTested(
    lock: String
  ) throws {
    let upsert = """
      SELECT id FROM users WHERE id = 3 FOR UPDATE; IF :id IS NULL THEN \
      INSERT INTO users VALUES (3, 0) ON CONFLICT DO NOTHING RETURNING id AS made; IF :made IS NULL THEN \
      SELECT credits FROM users WHERE id = 3\(lock); UPDATE users SET credits = :credits WHERE id = 3; END IF; END IF;
      """
    let add = """
      UPDATE users SET credits = credits + 1 WHERE id = 3 RETURNING id; \
      IF :id = 3 THEN INSERT INTO log VALUES (gen_random_uuid()); END IF;
      """
    let scenario = try Self.scenario(
      "SELECT 1", "regions=[a]", "strategy=null", "strategy={preset: postgres-streaming}",
      "workload.clients-per-region=3",
      "workload.transactions=[{name: upsert, sql: '\(upsert)'}, {name: add, sql: '\(add)'}]",
      "invariants=[{name: all, sql: SELECT id FROM users WHERE id = 3 AND credits <> (SELECT count(*) FROM log)}]"
    )
    #expect(try ConflictSearch(scenario).verdict == (lock.isEmpty ? .violated : .holds))
  }

  @Test func proceduresAndBlocksRun() throws {
    var script = PostgreSQLScript()
    script.schema += """
      CREATE FUNCTION x_of(who IN integer) RETURNS integer LANGUAGE plpgsql STABLE AS $$ BEGIN RETURN x FROM t WHERE id = who; END $$;
      CREATE PROCEDURE add(who integer, n INOUT integer) LANGUAGE plpgsql AS $$ BEGIN
        UPDATE t SET x = x + n WHERE id = who RETURNING x INTO STRICT n;
      EXCEPTION WHEN no_data_found THEN n := -1; END $$;
      """
    let request = """
      CALL add(1, 3); COMMIT; DO $$ BEGIN UPDATE t SET x = x_of(1) + 1 WHERE id = 2; END $$; \
      UPDATE t SET y = :n WHERE id = 1; CALL add(9, 3); UPDATE t SET y = :n WHERE id = 2
      """
    let cluster = try TestCluster(
      Scenario.load(
        Array(script.text.utf8), file: "test.yaml",
        overrides: [
          "script=null", "workload.transactions=[{name: all, sql: '\(request)'}]",
        ])[0])
    try cluster.call("all", in: "a")
    #expect(
      try cluster.query("SELECT x, CAST(y AS integer) FROM t ORDER BY id", in: "a") == [
        [3, 3], [4, -1],
      ])
  }

  @Test(arguments: [
    ("IF true THEN SELECT 1;", "has no END IF"), ("SELECT 1; END IF;", "has no IF"),
    ("WHILE true LOOP SELECT 1; END LOOP;", "WHILE is not supported in an entry; "),
    ("INSERT INTO users VALUES (3, 0) USING TTL 60", "strategy.ttl gives"),
    (String(repeating: "IF true THEN ", count: 51), "at most 50 deep"),
    (String(repeating: "SELECT 1; COMMIT; ", count: 1_001), "at most 2000 statements"),
  ])
  func aRefusalHasItsPlaceAndItsReason(sql: String, reason: String) {
    let error = #expect(throws: (any Error).self) { try Self.scenario(sql) }
    #expect("\(error as Any)".contains(reason) && "\(error as Any)".contains("test.yaml:15:"))
  }
}
