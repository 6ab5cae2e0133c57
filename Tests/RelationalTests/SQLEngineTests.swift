// The SQL workload against plain SQLite, in both stores, under every strategy that runs it, and with bad input.

import Analysis
import Checking
import Experiments
import Foundation
import Histories
import Relational
import Running
import ScenarioFile
import Scenarios
import Simulation
import Storage
import TestSupport
import Testing

@Suite struct SQLEngineTests {
  static let schema = """
    CREATE TABLE p (id INTEGER PRIMARY KEY AUTOINCREMENT, half AS (n / 2), name TEXT COLLATE NOCASE UNIQUE, n REAL CHECK (n < 9));
    CREATE TABLE c (p INT REFERENCES p ON DELETE CASCADE ON UPDATE CASCADE, k TEXT, v, PRIMARY KEY (k, p));
    CREATE TABLE log (what, n INT);
    CREATE UNIQUE INDEX one ON c (v) WHERE v > 5;
    CREATE TRIGGER noted AFTER UPDATE OF n ON p BEGIN INSERT INTO log VALUES (NEW.name, NEW.n); END;
    """
  static let data =
    "INSERT INTO p (name, n) VALUES ('x1', 1), ('x2', 2); INSERT INTO log VALUES ('start', 0);"
  static let statements = [
    "INSERT INTO p (name, n) VALUES ('X' || :a, :b)", "UPDATE p SET n = n + :b WHERE id = :a",
    "DELETE FROM p WHERE id = :a AND :b > 5", "INSERT INTO c VALUES (:a, 'k' || :b, :b * 1.0)",
    "REPLACE INTO c VALUES (:a, 'k', :b)", "UPDATE c SET v = v / 2 WHERE p = :a",
    "UPDATE p SET id = :b WHERE id = :a", "DELETE FROM log WHERE n = :a",
    "UPDATE log SET n = n + 1 WHERE n < :a",
  ]
  static let contents = [
    "SELECT * FROM p ORDER BY id", "SELECT *, typeof(v) FROM c ORDER BY k, p",
    "SELECT * FROM log ORDER BY what, n",
  ]
  static let strategies = [
    "{kind: multi-writer}", "{kind: async-primary, retain: 5}", "{kind: raft, retain: 5}",
    "{kind: certification, certify: reads}",
  ]

  @Test(arguments: SampleSize.cases(oneIn: 3, of: strategies), 1...3)
  func oneRegionEqualsPlainSQLite(strategy: String, seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: strategy)
    let plain = try Connection(path: ":memory:")
    try plain.execute("PRAGMA foreign_keys = ON; \(Self.schema) \(Self.data)")
    var test = SQLCase(schema: Self.schema, data: Self.data, strategy: strategy, regions: ["a"])
    test.isPartitioned = false
    var (committed, statements) = (0, Self.statements)
    // A rollback leaves a gap in interleaved keys, and none in SQLite's.
    if strategy.contains("certification") {
      statements[0] =
        "INSERT INTO p (id, name, n) SELECT coalesce(max(id), 0) + 1, 'X' || :a, :b FROM p"
    }
    for _ in 0..<60 {
      let sql = (0...random.below(3)).map { _ in
        random.pick(statements).replacing(":a", with: "\(1 + random.below(5))")
          .replacing(":b", with: "\(1 + random.below(7))")
      }.joined(separator: "; ")
      test.script.append(("a", sql))
      if (try? plain.execute("BEGIN; \(sql); COMMIT")) != nil {
        committed += 1
      } else {
        try plain.execute("ROLLBACK")
      }
    }
    let (run, databases) = try test.run()
    #expect(run.measures.requests.ok == committed && (10..<60).contains(committed))
    for query in Self.contents { #expect(try databases[0].rows(query) == plain.rows(query)) }
  }

  /// Random transactions in three regions, with crashes and a partition.
  static func busy(_ strategy: String) -> SQLCase {
    let transactions = (statements + ["SELECT n FROM p WHERE id = :a"]).map {
      "{params: {a: {range: [1, 5]}, b: {range: [1, 7]}}, sql: \(SQLCase.quoted($0))}"
    }
    return SQLCase(
      schema: schema, data: data, strategy: strategy, regions: ["a", "b", "c"],
      more: """
        duration: 9s
        faults: [{at: 2s, for: 3s, isolate: c}, {at: 3s, for: 1s, crash: b}, {at: 6s, for: 1s, crash: a}]
        """,
      workload: ", clients-per-region: 2, transactions: [\(transactions.joined(separator: ", "))]")
  }

  @Test(.slow, arguments: strategies)
  func bothStoresGiveTheSameRun(strategy: String) throws {
    let scenario = try Self.busy(strategy).load()
    let runs = try RunOptions.StoreKind.allCases.map { store in
      var options = RunOptions()
      options.store = store
      return try Runner.run(scenario, seed: 1, options).run
    }
    #expect(runs[0].digest == runs[1].digest)
    #expect(runs[0].isBugFree && runs[0].unfinished.isEmpty, "\(runs[0].complaints)")
  }

  @Test(arguments: SampleSize.cases(oneIn: 3, of: strategies.dropFirst()), 1...3)
  func aSingleOrderKeepsEveryConstraint(strategy: String, seed: Int) throws {
    let (run, databases) = try Self.busy(strategy).run(seed: UInt64(seed))
    #expect(run.verdict == .holds, "\(run.checks.filter { $0.outcome != .holds }.map(\.verdict))")
    #expect(
      run.measures.data.lostUpdates == 0 && run.measures.data.losses.isEmpty
        && run.measures.requests.ok > 20)
    for database in databases {
      #expect(try database.rows("PRAGMA foreign_key_check").isEmpty)
      for query in Self.contents { #expect(try database.rows(query) == databases[0].rows(query)) }
    }
  }

  @Test(.slow, arguments: ["{kind: multi-writer}", "{kind: async-primary}", "{kind: raft}"])
  func lostWritesAreTheRowsThatSurvivorsLack(strategy: String) throws {
    let (run, databases) = try SQLCase(
      schema: "CREATE TABLE t (id TEXT PRIMARY KEY)", strategy: strategy, regions: ["a", "b", "c"],
      more: "duration: 8s\nfaults: [{at: 3s, for: 3s, isolate: a}, {at: 5s, outage: a}]",
      workload: ", transactions: [{params: {id: uuid}, sql: 'INSERT INTO t VALUES (:id)'}]"
    ).run()
    let stored = Set(
      try databases.flatMap { try $0.rows("SELECT id FROM t") }.map { "t('\($0[0])')" })
    let history = run.history
    let missing = (0..<history.count).filter { row in
      history.completions[row] == .ok
        && history.steps(of: row).contains { !stored.contains(history.name(of: $0.key)) }
    }
    #expect(run.measures.data.losses.map(\.row) == missing)
    #expect(missing.isEmpty == strategy.contains("raft"))
  }

  @Test func resultsBecomeParametersAndAbortRollsBack() throws {
    let sql =
      "UPDATE t SET n = n - 2 RETURNING n AS rest; ABORT IF :rest < 0; INSERT INTO u VALUES (:rest)"
    let test = SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, n); CREATE TABLE u (n)",
      data: "INSERT INTO t VALUES (1, 5)", script: [("a", sql), ("b", sql), ("a", sql)],
      isPartitioned: false)
    #expect(try test.rows("SELECT n FROM t UNION ALL SELECT n FROM u") == ["1 3 1", "1 3 1"])
  }

  @Test(arguments: [true, false])
  func timeAndRandomnessAreSimulated(isPinned: Bool) throws {
    let test = SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, day, r)",
      strategy: "{kind: raft, pin-functions: \(isPinned)}",
      script: [("a", "INSERT INTO t VALUES (1, date('now'), uuid() || random())")],
      isPartitioned: false)
    let rows = try test.rows("SELECT day, r FROM t")
    #expect(rows[0].hasPrefix("2026-01-01|") && (rows[0] == rows[1]) == isPinned)
    #expect(try test.rows("SELECT day, r FROM t") == rows)
  }

  @Test(arguments: [
    ("SELECT n FROM t WHERE id = 1", "holds"),
    ("SELECT n FROM t WHERE id = 7; SELECT n FROM t WHERE id = 1", "holds"),
    ("SELECT sum(n) FROM t", "unknown"), ("SELECT * FROM t WHERE id = 1 OR n = 0", "unknown"),
    ("SELECT n FROM t WHERE id = 1 AND n < (SELECT max(n) FROM t)", "unknown"),
  ])
  func onlyObservedReadsCanHold(query: String, verdict: String) throws {
    let run = try SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, n)", data: "INSERT INTO t VALUES (1, 0)",
      strategy: "{kind: raft}", script: [("a", "UPDATE t SET n = 1 WHERE id = 1"), ("b", query)],
      isPartitioned: false, more: "expect: {serializable: judged}"
    ).run().run
    #expect(run.validity(of: "serializable") == verdict)
  }

  @Test func writeSkewIsFound() throws {
    func leave(_ own: Int) -> String {
      "SELECT n FROM t WHERE id = \(3 - own); ABORT UNLESS :n; UPDATE t SET n = 0 WHERE id = \(own)"
    }
    let run = try SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, n)", data: "INSERT INTO t VALUES (1, 1), (2, 1)",
      script: [("a", leave(1)), ("b", leave(2))],
      more: "expect: {serializable: judged, snapshot-isolation: judged}"
    ).run().run
    #expect(run.validity(of: "serializable") == "violated")
    #expect(run.validity(of: "snapshot-isolation") == "holds")
  }

  @Test(arguments: [
    ("ATTACH 'x.db' AS x", "7:7: ATTACH is not allowed"),
    ("PRAGMA writable_schema = 1", "7:7: PRAGMA is not allowed"),
    ("VACUUM INTO 'x.db'", "7:7: VACUUM is not allowed"),
    ("SELECT load_extension('x')", "7:14: load_extension() is not allowed"),
    (
      "WITH RECURSIVE r (n) AS (VALUES (1) UNION ALL SELECT n FROM r) SELECT max(n) FROM r",
      "7:7: the SQL does not finish"
    ),
    ("SELECT zeroblob(900000000)", "7:7: a text, blob or row exceeds"),
    ("SELECT * FROM registers", "7:21: no such table: registers"),
    ("SELECT id, nope FROM t", "7:18: no such column: nope"),
    ("SELECT :nope", "7:14: 'nope' is not a parameter"),
    ("DROP TABLE t", "7:7: DROP is not allowed"),
  ])
  func badSQLIsRefusedAtItsPosition(sql: String, message: String) {
    let text = """
      regions: [a, b]
      strategy: {kind: raft}
      workload: {kind: sql, schema: "CREATE TABLE t (id int PRIMARY KEY)"}
      script:
        - sql: |
            SELECT 1 AS one;
            \(sql)
          client: a/0
      """
    let error = #expect(throws: ScenarioError.self) {
      try Scenario.load(Array(text.utf8), file: "s.yaml")
    }
    #expect(
      error?.description.hasPrefix("s.yaml:\(message)") == true, "\(String(describing: error))")
  }

  @Test func sideFilesAreLocatedInErrorsAndStoredWithResults() throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    try WholeFile.makeFolder(folder)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    func plan(_ schema: String) throws -> SweepPlan {
      try WholeFile.write(schema, to: "\(folder)/schema.sql")
      let text =
        "regions: [a]\nstrategy: {kind: raft}\nworkload: {kind: sql, schema: schema.sql, transactions: [{sql: SELECT 1}]}"
      let scenarios = try Scenario.load(Array(text.utf8), file: "\(folder)/s.yaml")
      return SweepPlan(
        scenarios, file: "s.yaml", settings: [], tool: "t", sample: "", firstSeed: 1, seeds: 1)
    }
    let error = #expect(throws: ScenarioError.self) {
      try plan("CREATE TABLE t (id);\nCREATE TABLE u (a,, b);")
    }
    #expect(error?.description.hasPrefix("\(folder)/schema.sql:2:19: near") == true)
    _ = try ResultsFile(creating: "\(folder)/r.db", plan("CREATE TABLE t (id)"))
    let results = try ResultsFile(path: "\(folder)/r.db")
    #expect(Array(results.plan.files.values) == ["CREATE TABLE t (id)"])
    #expect(throws: ResultsFile.Unfit.self) {
      try results.extend(to: plan("CREATE TABLE t (other)"))
    }
  }

  @Test(arguments: [
    "crdt, register: multi-value", "crdt, counter: bounded", "quorum, conflicts: siblings", "chain",
    "async-primary, home: per-key",
  ])
  func otherStrategiesRefuseSQL(kind: String) {
    let test = SQLCase(
      schema: "CREATE TABLE t (id)", strategy: "{kind: \(kind)}", script: [("a", "SELECT 1")])
    let error = #expect(throws: ScenarioError.self) { try test.load() }
    #expect(error?.description.contains("cannot run SQL") == true)
  }

  @Test(.slow) func shrinkingEndsWithLiteralSQL() throws {
    let test = SQLCase(
      schema: "CREATE TABLE t (id int PRIMARY KEY, n)", data: "INSERT INTO t VALUES (1, 0)",
      strategy: "{preset: postgres-logical}", more: "duration: 1s",
      workload:
        ", clients-per-region: 1, think: 20ms, transactions: [{params: {id: {range: [2, 9]}}, sql: 'INSERT INTO t VALUES (:id, 0)'}]"
    )
    var shrinker = try #require(
      try Shrinker(test.load(), seed: 1, check: "no-stopped-links", threads: 1))
    shrinker.shrink(runs: 300)
    let document = shrinker.best.document
    #expect(
      shrinker.best.size.operations == 2 && document.contains(/VALUES \(\d, 0\)/)
        && !document.contains(":id"))
    let again = try Scenario.load(Array(document.utf8), file: "small.yaml")[0]
    #expect(
      try Runner.run(again, seed: again.seed).run.validity(of: "no-stopped-links") == "violated")
  }
}
