// A quorum that stores cells: its reads, levels, constraints, tombstones and failures.

import Analysis
@testable import Experiments
@testable import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

private let dialects = ["sqlite", "postgresql"]

@Suite struct CellTests {
  @Test(arguments: [
    ("preset: cassandra-quorum", 2), ("preset: dynamodb-global-tables-mrec", 2),
    ("preset: dynamodb-global-tables-mrsc", 2), ("preset: pglogical", 0), ("kind: quorum", 0),
  ])
  func constraintsThatAProductLacksAreNamed(strategy: String, count: Int) throws {
    let text = """
      regions: [us-east-1, us-east-2, us-west-2]
      strategy: {\(strategy)}
      workload:
        kind: sql
        schema: CREATE TABLE t (id integer PRIMARY KEY, name text UNIQUE, boss integer REFERENCES t (id))
        transactions: [{name: add, params: {id: serial}, sql: "INSERT INTO t (id) VALUES (:id)"}]
      """
    let warnings = try Scenario.load(Array(text.utf8), file: "test.yaml")[0].warnings
    let named = ["the foreign key t(boss)", "the unique key t(name)"].filter { constraint in
      warnings.contains { $0.contains("cannot express \(constraint)") }
    }
    #expect(named.count == count, "\(warnings)")
  }

  /// With one of three regions down, a quorum of `n` replicas fails for `n` thirds of the rows.
  @Test(.slow, arguments: [1, 2], [300, 301, 302])
  func availabilityIsTheShareOfTheRowsThatHaveAQuorum(replicas: Int, rows: Int) throws {
    for sql in ["UPDATE t SET v = 1 WHERE id = :id", "UPDATE t SET v = v * 2 WHERE id = :id"] {
      let text = """
        regions: [a, b, c]
        network: {latency: 1ms}
        strategy: {preset: cassandra-quorum, n: \(replicas)}
        duration: 60s
        faults: [{at: 6s, for: 54s, crash: c}]
        workload:
          kind: sql
          dialect: postgresql
          rate: 20/s
          schema: CREATE TABLE t (id integer PRIMARY KEY, v integer)
          data: INSERT INTO t SELECT i, 0 FROM generate_series(1, \(rows)) i
          transactions: [{name: put, params: {id: {range: [1, \(rows)]}}, sql: "\(sql)"}]
        """
      let run = try Runner.run(Scenario.load(Array(text.utf8), file: "test.yaml")[0], seed: 1).run
      let expected = 0.1 + 0.9 * 2 / 3 * Double(3 - replicas) / 3
      let found = try #require(Sample(run)[.availability])
      #expect(abs(found - expected) < 0.04, "\(sql)")
    }
  }

  @Test(.slow) func aRevivedRowIsFixedByItsTombstone() throws {
    let text = """
      regions: [a, b, c]
      strategy: {preset: cassandra-quorum, tombstones: 5s, anti-entropy: 30s}
      duration: 60s
      faults: [{at: 1s, for: 25s, crash: c}]
      workload:
        kind: sql
        schema: CREATE TABLE t (id integer PRIMARY KEY, v text)
        data: INSERT INTO t VALUES (1, 'x')
        transactions: [{name: remove, sql: DELETE FROM t WHERE id = 1}]
      script: [{at: 3s, client: a/0, transaction: remove}]
      invariants: [{name: deleted, when: at-end, sql: SELECT * FROM t}]
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    let fix = FixSearch.all(for: [(scenario, try Runner.run(scenario, seed: 1).run)])[0].remedy
    #expect(fix?.changes.texts == ["strategy.tombstones=repair"] && fix?.replacedProduct == nil)
  }

  private func script(
    _ options: String, _ dialect: String = "sqlite", faults: String = "",
    _ steps: [(Int, String, String)]
  ) -> LeaderlessScript {
    let schema = [
      "CREATE TABLE users (id integer PRIMARY KEY, name text NOT NULL UNIQUE, credit integer CHECK (credit >= 0), visits integer)",
      "CREATE TABLE posts (id integer PRIMARY KEY, author integer REFERENCES users (id) ON DELETE CASCADE)",
      "CREATE TABLE hits (id integer PRIMARY KEY, n integer)",
    ]
    let tables = LeaderlessScript.tables(
      schema.joined(separator: "; "),
      data: "INSERT INTO users VALUES (1, 'ann', 10, 0); INSERT INTO posts VALUES (1, 1)",
      dialect: dialect)
    return LeaderlessScript(
      strategy: "quorum, \(options)", workload: tables,
      steps: steps.map { ($0, $1, "sql: \"\($2)\"") }, faults: faults)
  }

  private let cells = "sql-rows: cells, delta-columns: [hits.n]"
  private let users =
    "SELECT id, coalesce(name, '-'), coalesce(credit, '-'), coalesce(visits, 0) FROM users"

  @Test(
    .slow,
    arguments: [
      ("INSERT INTO users VALUES (2, 'bob', 1, 0)", 1), ("DELETE FROM users WHERE id = 1", 1),
      ("UPDATE users SET name = 'eve', credit = 3 WHERE id = 1", 1),
      ("UPDATE hits SET n = n + 2 WHERE id = 1", 1),
      (
        "INSERT INTO posts VALUES (1, 1) ON CONFLICT (id) DO UPDATE SET author = excluded.author", 1
      ),
      ("INSERT INTO posts VALUES (2, 1) ON CONFLICT (id) DO NOTHING", 2),
      ("INSERT INTO posts SELECT 2, id FROM users WHERE id = 1", 2),
      ("UPDATE users SET credit = credit - 1 WHERE id = 1", 2),
      ("UPDATE users SET name = 'eve' WHERE id = 1 AND credit > 0", 2),
      ("UPDATE users SET name = 'eve' WHERE id = 1; SELECT credit FROM users WHERE id = 1", 2),
    ], dialects)
  func aWriteReadsOnlyIfItNeedsItsRow(statement: (sql: String, roundTrips: Int), dialect: String)
    throws
  {
    let run = try simulate(script(cells, dialect, [(500, "b", statement.sql)]).text)
    #expect((run["write-p99"] / 0.08).rounded() == Double(statement.roundTrips))
  }

  @Test(arguments: dialects) func constraintsAmongRowsAreCheckedAndNotEnforced(dialect: String)
    throws
  {
    let steps = [
      (500, "a", "INSERT INTO users VALUES (2, 'bob', 1, 0)"),
      (900, "a", "INSERT INTO users VALUES (3, 'bob', 1, 0)"),
      (1_300, "b", "DELETE FROM users WHERE id = 1"),
      (1_700, "c", "UPDATE users SET credit = 4 WHERE id = 1"),
      (2_100, "c", "UPDATE users SET credit = credit - 5 WHERE id = 2"),
      (2_500, "c", "UPDATE users SET name = NULL WHERE id = 3"),
    ]
    let result = try script(cells, dialect, steps).run(query: users)
    #expect(result.rows == ["1|-|4|0 2|bob|1|0 3|bob|1|0"])
    #expect(
      ["unique-constraints", "check-constraints"].map(result.run.validity) == [
        "violated", "violated",
      ])
    let orphan = try simulate(script(cells, dialect, [steps[2]]).text)
    #expect(orphan.validity(of: "foreign-keys") == "violated")
  }

  @Test(arguments: dialects) func aSerialTransactionSeesTheLatestRow(dialect: String) throws {
    let spend = "UPDATE users SET credit = credit - 6, visits = visits + 1 WHERE id = 1"
    let steps = [
      (500, "a", spend), (500, "b", spend), (501, "a", "INSERT INTO users VALUES (2, 'bob', 1, 0)"),
      (900, "c", "INSERT INTO users VALUES (2, 'eve', 2, 0)"),
      (900, "b", "UPDATE users SET credit = 1 WHERE id = 3"),
    ]
    let result = try script("\(cells), levels: {script: serial}", dialect, steps).run(query: users)
    #expect(
      result.rows == ["1|ann|4|1 2|bob|1|0"]
        && result.run.validity(of: "no-lost-updates") == "holds")
    #expect(
      try simulate(script(cells, dialect, steps).text).validity(of: "no-lost-updates") == "violated"
    )
  }

  @Test(
    arguments: [
      (
        "UPDATE users SET credit = 1 WHERE id = 1; DELETE FROM posts WHERE id = 1",
        "uses users(1) and posts(1)"
      ),
      ("UPDATE users SET credit = 1 WHERE name = 'ann'", "searches users"),
    ], dialects)
  func aSerialTransactionOnSeveralRowsIsRefused(
    statement: (sql: String, reason: String), dialect: String
  ) {
    let error = #expect(throws: ScenarioError.self) {
      try simulate(
        script("\(cells), levels: {script: serial}", dialect, [(500, "a", statement.sql)]).text)
    }
    #expect("\(error.map { "\($0)" } ?? "")".contains(statement.reason))
  }

  @Test(arguments: ["id = 1", "credit = 10"])
  func theFirstReadAfterThePurgeFindsTheRowAgain(condition: String) throws {
    let steps = [
      (1_000, "a", "DELETE FROM users WHERE id = 1"),
      (12_000, "a", "INSERT INTO posts SELECT 2, id FROM users WHERE \(condition)"),
    ]
    let result = try script(
      "sql-rows: cells, r: all, hinted-handoff: false, tombstones: 3s",
      faults: "{at: 500ms, for: 8s, crash: c}", steps
    ).run(query: "SELECT author FROM posts WHERE id = 2")
    #expect(result.rows == ["1"])
  }

  @Test(arguments: dialects, [("p = 1", 1), ("p = 1 AND c = 1", 0)])
  func aDeleteOfARangeIsAGap(dialect: String, delete: (condition: String, gaps: Int)) throws {
    let text = """
      regions: [a, b, c]
      strategy: {kind: quorum, sql-rows: cells}
      workload:
        kind: sql
        dialect: \(dialect)
        schema: CREATE TABLE t (p integer, c integer, PRIMARY KEY (p, c))
        transactions: [{name: purge, sql: DELETE FROM t WHERE \(delete.condition)}]
      """
    let warnings = try Scenario.load(Array(text.utf8), file: "test.yaml")[0].warnings
    #expect(warnings.count { $0.contains("deletes a range of t") } == delete.gaps)
  }

  @Test(arguments: ["last-write", "cells"], [("3s", "1|ann|10|0"), ("keep", "")])
  func aLateRepairRevivesAnInitialRow(rows: String, tombstones: (age: String, left: String)) throws
  {
    let options =
      "sql-rows: \(rows), hinted-handoff: false, anti-entropy: 500ms, tombstones: \(tombstones.age)"
    let steps = [
      (1_000, "a", "DELETE FROM posts WHERE id = 1; DELETE FROM users WHERE id = 1"),
      (12_000, "a", "SELECT 1"),
    ]
    let result = try script(options, faults: "{at: 500ms, for: 8s, crash: c}", steps).run(
      query: users)
    #expect(result.rows == [tombstones.left])
  }

  @Test(arguments: [(5_000, "late"), (25_000, "ann")])
  func aCoordinatorRefusesOnceItsPeersCountAsDown(at: Int, name: String) throws {
    let steps = [
      (at, "c", "UPDATE users SET name = 'late' WHERE id = 1"), (33_000, "a", "SELECT 1"),
    ]
    let result = try script(cells, faults: "{at: 1s, for: 30s, isolate: c}", steps).run(
      query: "SELECT name FROM users")
    #expect(result.rows == [name])
  }

  @Test func hintsCoverTheStartOfAnOutage() throws {
    let steps = [
      (3_000, "a", "UPDATE users SET name = 'early' WHERE id = 1"),
      (12_000, "a", "UPDATE users SET credit = 1 WHERE id = 1"),
      (20_000, "a", "SELECT 1"),
    ]
    let options = "\(cells), hint-ttl: 5s, read-repair: false"
    let result = try script(options, faults: "{at: 1s, for: 16s, crash: c}", steps).run(
      query: users)
    #expect(result.rows == ["1|early|1|0", "1|early|10|0"])
  }

  @Test func aSlowReplicaDelaysAReadByLittle() throws {
    let steps = (0..<12).map { (500 + 200 * $0, "a", "SELECT name FROM users WHERE id = 1") }
    for region in ["b", "c"] {
      let faults = "{at: 1550ms, for: 2s, pause: \(region)}"
      #expect(try simulate(script("repair-from: quorum", faults: faults, steps).text)["max"] < 0.3)
    }
  }

  private func design(_ strategy: String, _ sql: String, rule: String, _ more: String = "") throws
    -> Scenario
  {
    let text = """
      regions: [us-east-1, us-east-2, us-west-2]
      network: {preset: aws}
      strategy: \(strategy)
      duration: 3s
      workload:
        kind: sql
        clients-per-region: 2
        think: 50ms
        schema: CREATE TABLE t (id integer PRIMARY KEY, n integer); CREATE TABLE log (id text PRIMARY KEY)
        data: INSERT INTO t VALUES (1, 0), (2, 0)
        transactions: [{name: call, params: {id: {range: [1, 40]}, entry: uuid}, sql: "\(sql)"}]
      invariants: [{name: rule, \(rule)}]
      \(more)
      """
    return try loadFirst(text, file: "test.yaml")
  }

  private let add = "UPDATE t SET n = n + 1 WHERE id = 1; INSERT INTO log VALUES (:entry)"
  private let total = "sql: SELECT sum(n) - (SELECT count(*) FROM log) FROM t, expect: 0"

  @Test(.slow) func theFirstFixIsACounterOrALevel() throws {
    let claim = "over: responses, sql: SELECT id FROM call GROUP BY id HAVING count(*) > 1"
    for (sql, rule, change) in [
      (add, total + ", when: at-end", "strategy.delta-columns=[t.n]"),
      ("INSERT INTO t VALUES (:id + 2, 0)", claim, "strategy.levels={call: serial}"),
    ] {
      let scenario = try design("{preset: cassandra-quorum}", sql, rule: rule)
      let fix = FixSearch.all(for: [(scenario, try Runner.run(scenario, seed: 1).run)])[0].remedy
      #expect(fix?.changes.texts == [change] && fix?.replacedProduct == nil)
    }
  }

  @Test(
    .slow,
    arguments: ["sum(n) < (SELECT count(*) FROM log)", "sum(n) > (SELECT count(*) FROM log)"])
  func anotherRegionSeesEitherRowFirst(condition: String) throws {
    let rule = "sql: SELECT \(condition) FROM t, expect: 0, when: always"
    for (isByRow, verdict) in [(true, "violated"), (false, "holds")] {
      let scenario = try design(
        "{kind: crdt, delta-columns: [t.n], row-by-row: \(isByRow)}", add, rule: rule)
      #expect(try ConflictSearch(scenario).verdict.rawValue == verdict)
    }
  }

  @Test(.slow) func aRetryCanCountTwice() throws {
    let scenario = try design(
      "{kind: quorum, sql-rows: cells, delta-columns: [t.n], patience: 300ms, on-timeout: failed}",
      add,
      rule: total + ", when: at-end",
      "faults: [{at: 1s, for: 1s, isolate: us-west-2}]")
    for (retries, verdict) in [("{attempts: 1}", "holds"), ("{attempts: 3}", "violated")] {
      let changed = try scenario.changed(by: [
        "workload.retries=\(retries)"
      ])
      #expect(try Runner.run(changed, seed: 1).run.validity(of: "rule") == verdict)
    }
  }

  @Test(.slow, arguments: 1...SampleSize.of(quick: 8, full: 400 as UInt64))
  func swarmsFindNoBrokenPromise(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "options")
    let level = random.pick(["one", "quorum", "all", "local-one", "serial", "local-serial"])
    let options = [
      "sql-rows: cells, anti-entropy: 300ms, levels: {call: \(level)}",
      random.pick([
        level.hasSuffix("serial") ? "down-after: 2s" : "delta-columns: [t.n]", "ttl: {t: 1s}",
        "hint-ttl: 1s",
      ]),
      random.pick(["tombstones: keep", "tombstones: 1s", "tombstones: repair"]),
    ]
    let sql = random.pick([
      "UPDATE t SET n = n + 1 WHERE id = :id % 3", "INSERT INTO t VALUES (:id % 5, :id)",
      "IF :id > 20 THEN DELETE FROM t WHERE id = :id % 3; ELSE UPDATE t SET n = :id WHERE id = :id % 3; END IF",
    ])
    let base = try design(
      "{kind: quorum, \(options.joined(separator: ", "))}", sql, rule: "sql: SELECT 1 WHERE false"
    )
    .changed(by: ["workload.dialect=\(random.pick(dialects))"])
    let swarm = Swarm(base)
    let drawn = Array(swarm.scenario(swarm.variation(seed, faultsAlone: false)).changes)
    let run = try Runner.run(base.changed(by: drawn), seed: seed, .forSearching).run
    #expect(
      RunRecord(run, drawn: drawn).isAsExpected && run.complaints == [],
      "\(options) \(sql) \(drawn)")
  }
}
