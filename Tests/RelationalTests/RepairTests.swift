// The repairs of the SQL that `run` proposes, and their place among the other fixes.

import Analysis
import Experiments
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@testable import SQLRepairs

@Suite struct RepairTests {
  static func fix(of yaml: String) throws -> (search: FixSearch, run: Run) {
    let scenario = try loadFirst(yaml)
    let run = try ConflictGlance(at: scenario).completing(runScenario(scenario))
    return (FixSearch.all(for: [(scenario, run)])[0], run)
  }

  static let expected: [(RacyApplication, [String])] = [
    (.views, ["UPDATE pages SET views = views + 1 WHERE id = :page;"]),
    (
      .tallies,
      [
        "CREATE UNIQUE INDEX tallies_word_key ON tallies (word);",
        "INSERT INTO tallies (word, n) VALUES (:word, 1) ON CONFLICT (word) DO UPDATE SET n = tallies.n + 1;",
      ]
    ),
    (.stock, ["SELECT units FROM stock WHERE id = :item FOR NO KEY UPDATE;"]),
    (.pair, ["SELECT 1 FROM lamps WHERE id IN (:other, :own) ORDER BY id FOR NO KEY UPDATE;"]),
    (.teams, ["SELECT 1 FROM teams WHERE id = :team FOR NO KEY UPDATE;"]),
    (
      .stockWithPause,
      [
        "UPDATE stock SET units = units - 1 WHERE id = :item AND units >= 1 RETURNING 1 AS changed;  -- save()",
        "ABORT IF :changed IS NULL;",
      ]
    ),
    (.invitations, ["SELECT pg_advisory_xact_lock(hashtext(concat(:sender)));"]),
  ]

  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 2, of: expected))
  func aRaceGetsTheRepairOfItsKind(application: RacyApplication, added: [String]) throws {
    let remedy = try #require(Self.fix(of: application.yaml).search.remedy)
    let repair = try #require(remedy.repair)
    #expect(repair.rewrites.flatMap(\.hunks).flatMap(\.added) == added)
    #expect(remedy.changes.count == repair.rewrites.count && remedy.isConfirmedBySearch)
    #expect(!repair.refusesMore)
  }

  @Test(.slow) func retriesDoNotExcuseADeadlock() throws {
    let remedy = try #require(Self.fix(of: RacyApplication.pumps).search.remedy)
    #expect(
      remedy.repair?.rewrites.flatMap(\.hunks).flatMap(\.added) == [
        "SELECT 1 FROM pumps WHERE (running AND id <> :pump) OR (id = :pump) ORDER BY id FOR NO KEY UPDATE;"
      ])
    #expect(remedy.run.value(of: .deadlocks) == 0)
  }

  @Test func aLockRetainsTheLayoutAndTheComments() throws {
    let (search, conflict) = try RacyApplication.stock.search()
    let first = try #require(search.application.race(of: RacingCalls(conflict)).repairs.first)
    var text = try ScenarioText(RacyApplication.stock.yaml)
    for change in try #require(search.application.changes(applying: first)) {
      try text.apply(change, to: nil)
    }
    #expect(
      text.text
        == RacyApplication.stock.yaml.replacing(
          "FROM stock WHERE id = :item;", with: "FROM stock WHERE id = :item FOR NO KEY UPDATE;"))
  }

  @Test(.slow) func aRefusalAfterAPauseIsReported() throws {
    let (search, run) = try Self.fix(of: RacyApplication.stockWithPause.yaml)
    let report = RunReport([(run, search)], replay: "run").text()
    #expect(
      report.oneLine.contains("If act loses a race, it has already done the work of its pause"))
    #expect(report.contains("  + ABORT IF :changed IS NULL;") && report.contains("  + fix "))
  }

  @Test(.slow) func aComparisonThatRefusesGoodCallsIsALastResort() throws {
    // No SQL can compute the new value from the old one, because it passes through a second statement.
    let application = RacyApplication.views.with(
      sql: RacyApplication.views.sql.replacing(
        "p.views + 1 AS next FROM pages p WHERE p.id = :page",
        with: "views FROM pages WHERE id = :page; SELECT :views + 1 AS next"))
    let repair = try #require(Self.fix(of: application.yaml).search.remedy?.repair)
    #expect(repair.refusesMore && repair.diff.joined().contains("AND views = :views RETURNING"))
  }

  @Test(.slow) func regionsThatCommitByThemselvesNeedHomesToo() throws {
    var application = RacyApplication.stock
    application.design = "regions: [a, b]\nstrategy: {preset: pglogical}"
    let remedy = try #require(Self.fix(of: application.yaml).search.remedy)
    #expect(remedy.changes.map(\.path) == ["homes", "workload.transactions.0.sql"])
  }

  /// Two refunds of 40 are legal, so an index on the payment is no repair.
  @Test(.slow, arguments: [2, 500]) func aRepairAllowsEverySerialCall(payments: Int) throws {
    let yaml = """
      regions: [a]
      strategy: {preset: postgres-streaming}
      duration: 3s
      workload:
        kind: sql
        dialect: postgresql
        isolation: repeatable-read
        schema: |
          CREATE TABLE payments (id integer PRIMARY KEY, cents integer NOT NULL);
          CREATE TABLE refunds (id uuid PRIMARY KEY, payment integer NOT NULL, cents integer NOT NULL);
        data: INSERT INTO payments SELECT id, 100 FROM generate_series(1, \(payments)) id
        transactions:
          - name: refund
            params: {id: uuid, p: {range: [1, \(payments)]}, c: {choice: [40, 70]}}
            sql: |
              SELECT cents AS paid FROM payments WHERE id = :p FOR UPDATE;
              SELECT coalesce(sum(cents), 0) AS done FROM refunds WHERE payment = :p;
              ABORT IF :done + :c > :paid;
              INSERT INTO refunds VALUES (:id, :p, :c);
      invariants:
        - sql: SELECT payment FROM refunds GROUP BY payment HAVING sum(cents) > 100
      """
    let remedy = try #require(Self.fix(of: yaml).search.remedy)
    #expect(!remedy.changes.texts.joined().contains("UNIQUE"))
  }

  @Test(.fullOnly) func aCounterOfWideNumbersCombinesWithARepair() throws {
    let views = RacyApplication.views
    var application = RacyApplication(
      testDescription: "", schema: views.schema.replacing("views int", with: "views numeric"),
      data: views.data, params: views.params, sql: views.sql, rule: views.rule,
      design: "regions: [a, b]\nstrategy: {kind: crdt}")
    application.other =
      "{name: count, params: \(views.params), sql: 'UPDATE pages SET views = views + 1 WHERE id = :page; INSERT INTO visits VALUES (:id, :page)'}"
    let remedy = try #require(Self.fix(of: application.yaml).search.remedy)
    #expect(
      remedy.changes.map(\.path) == ["strategy.delta-columns", "workload.transactions.0.sql"])
  }

  @Test(.slow) func aScriptOfPgbenchGetsItsRepair() throws {
    let application = RacyApplication.stock.with(
      sql: """
        \\set item random(1, 2)
        SELECT units FROM stock WHERE id = :item \\gset
        \\if :units > 0
        UPDATE stock SET units = :units - 1 WHERE id = :item;
        \\endif
        """)
    let yaml = application.yaml.replacing("sql: |", with: "pgbench: |")
      .replacing("params: \(application.params)", with: "weight: 1")
      .replacing(":units - 1", with: "units - 1")
      .replacing(application.rule, with: "SELECT id FROM stock WHERE units < 0")
    let repair = try #require(Self.fix(of: yaml).search.remedy?.repair)
    #expect(repair.rewrites.map(\.path) == ["workload.transactions.0.pgbench"])
  }

  // MARK: Settings

  static func lagging(_ route: String) -> String {
    """
    regions: [a, b]
    strategy: {preset: postgres-streaming, reads: local, lag: 50ms}
    duration: 2s
    workload:
      kind: sql
      schema: CREATE TABLE notes (id uuid PRIMARY KEY)
      transactions:
        - name: save
          params: {id: uuid}
          sql: |
            INSERT INTO notes VALUES (:id); COMMIT;
            \(route) SELECT count(*) AS found FROM notes WHERE id = :id;
    invariants: [{name: read back, over: responses, sql: SELECT id FROM save WHERE found = 0}]
    """
  }

  @Test(.slow) func aStaleReadMovesToAServerThatHasTheWrite() throws {
    #expect(
      try Self.fix(of: Self.lagging("")).search.remedy?.changes.texts == ["strategy.reads=session"])
    let routed = try Self.fix(of: Self.lagging("/* on: local */")).search.remedy
    #expect(routed?.repair?.summaries == ["let save read from the primary"])
  }

  @Test(.slow) func aFixRetainsFailoverIfItCan() throws {
    var application = RacyApplication.teams
    application.design =
      "regions: [a, b, c]\nstrategy: {kind: async-primary, failover: automatic, fencing: false}"
    let yaml = application.yaml.replacing(
      "sql: \"\(application.rule)\"",
      with: "over: responses, sql: SELECT team FROM act GROUP BY team HAVING count(*) > 2")
    let remedy = try #require(Self.fix(of: yaml).search.remedy)
    #expect(!remedy.givesUpFailover && remedy.repair != nil)
    #expect(remedy.changes.contains { $0.path == "strategy.acknowledge" })
  }

  // MARK: Swift functions

  static func wallet(_ function: @escaping FunctionTests.Function) throws -> Scenario {
    try Scenario(
      name: "wallet", regions: ["a"], strategy: .asyncPrimary(), duration: .seconds(2),
      invariants: [.init(name: "no debt", sql: "SELECT id FROM users WHERE credits < 0")],
      workload: .sql(
        schema: "CREATE TABLE users (id integer PRIMARY KEY, credits integer NOT NULL)",
        clientsPerRegion: 3, data: "INSERT INTO users VALUES (1, 1), (2, 1)", dialect: .postgresql,
        transactions: [.init(name: "use", params: ["id": .range(1...2)], function: function)]))
  }

  @Test(.slow, arguments: [false, true])
  func aFunctionGetsAdviceAtItsLine(pauses: Bool) async throws {
    let line = #line + 2
    let scenario = try Self.wallet { db, params in
      let user = try db.rows("SELECT credits FROM users WHERE id = :id", params)[0]
      try db.commit()
      guard try user.int("credits") > 0 else { return }
      if pauses { try db.sleep(.milliseconds(300)) }
      try db.execute("UPDATE users SET credits = credits - 1 WHERE id = :id", params)
    }
    let run = try await scenario.run()
    let place = { (offset: Int) in "\(#fileID):\(line + offset)" }
    guard !pauses else {
      #expect(try await run.fix() == nil)
      let reason = try #require(await run.reasonForNoFix())
      #expect(
        reason.contains("not tested: the write at \(place(4)) depends on the read at \(place(0))"))
      return
    }
    let fix = try #require(await run.fix())
    #expect(fix.changes.isEmpty)
    #expect(
      fix.diff == """
        \(place(0)):
        - SELECT credits FROM users WHERE id = :id
        + SELECT credits FROM users WHERE id = :id FOR NO KEY UPDATE
        \(place(1)):
        - COMMIT
        """)
    #expect(try await fix.scenario.searchConflicts().verdict == .holds)
  }
}
