// Audits of logs whose hazards follow from their design.

import AuditReports
import Splitbrain
import TestSupport
import Testing

@Suite struct LogAuditTests {
  static let schema = """
    CREATE TABLE shops (id bigserial PRIMARY KEY, name text NOT NULL UNIQUE);
    CREATE TABLE items (id bigserial PRIMARY KEY, shop_id bigint NOT NULL REFERENCES shops, stock int NOT NULL, version int NOT NULL);
    CREATE TABLE holds (id bigserial PRIMARY KEY, shop_id bigint NOT NULL REFERENCES shops, seat text NOT NULL);
    CREATE TABLE orders (id uuid PRIMARY KEY DEFAULT gen_random_uuid(), note text);
    CREATE TABLE lines (order_id uuid NOT NULL REFERENCES orders, n int NOT NULL, PRIMARY KEY (order_id, n));
    """
  static let data = """
    INSERT INTO shops (name) VALUES ('north'), ('south'), ('east');
    INSERT INTO items (shop_id, stock, version) VALUES (1, 50, 1), (2, 70, 4);
    """
  /// An optimistic lock, each time on another row.
  static let sales = [(1, 50, 1, 3), (2, 70, 4, 8)].map { id, stock, version, sold in
    [
      "SELECT stock, version FROM items WHERE id = \(id)",
      "UPDATE items SET stock = \(stock - sold), version = \(version + 1) WHERE id = \(id) AND version = \(version)",
    ]
  }
  /// Check, then insert, without a UNIQUE constraint.
  static let holds = [(1, "secret1"), (2, "secret2")].map { shop, seat in
    [
      "SELECT 1 AS one FROM holds WHERE shop_id = \(shop) AND seat = '\(seat)'",
      "INSERT INTO holds (shop_id, seat) VALUES (\(shop), '\(seat)')",
    ]
  }
  /// The key comes from the server, and the log shows it only in the next statement.
  static let orders = (1...3).map { number in
    [
      "INSERT INTO orders (note) VALUES ('n\(number)') RETURNING id",
      "INSERT INTO lines (order_id, n) VALUES ('7f3a9c1e-52b4-4d6e-9a10-00000000000\(number)', 1)",
    ]
  }
  static let closing = [["DELETE FROM shops WHERE id = 3"]]
  static let all = log(transactions: sales + holds + orders + closing)

  @Test(.slow) func hazardsAreFoundWithoutACollisionInTheLog() throws {
    let result = try audit(Self.schema, data: Self.data, log: Self.all)
    #expect(result.coverage?.replayed == 8 && result.gaps.isEmpty)
    #expect(
      result.openPairs == [
        ["update items", "update items"]: .writeDiscarded,
        ["insert holds", "insert holds"]: .notSerializable,
        ["delete shops", "insert holds"]: .silentlyViolated,
      ])
    for pair in result.pairs where pair.outcome.isHazard {
      #expect(try verdict(of: pair.worst.scenario) == .violated, "\(pair.subject)")
    }
    #expect(result.findings.first { $0.subject == "UNIQUE (name)" }?.worst.status == .unreachable)
  }

  @Test(.slow) func insertsWithNewKeysAreReadyOnlyIfTheKeysDiffer() throws {
    #expect(try audit(Self.schema, log: log(transactions: Self.orders)).verdict == .ready)
    let shared = try audit(Self.schema, data: Self.data, log: log(transactions: Self.holds)) {
      $0.settings = []
    }
    #expect(shared.pairs[0].trials.map(\.race) == [.countedKeys, .skew, .oneServer])
  }

  @Test func aSinglePrimaryHasOnlyTheRacesOfOneServer() throws {
    let result = try audit(Self.schema, data: Self.data, log: log(transactions: Self.holds)) {
      ($0.presets, $0.settings) = (["postgres-patroni-sync"], [])
    }
    #expect(result.pairs.flatMap(\.trials).filter(\.isBlocking).map(\.race) == [.oneServer])
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("UPDATE items SET stock = levenshtein('a', 'b')", "levenshtein"),
        ("INSERT INTO holds (shop_id, seat) VALUES (9, 'a')", "--data"),
        ("LOG:  execute <unnamed>: DELETE FROM orders WHERE note = $1", "log_parameter_max_length"),
        ("CALL tidy()", "CALL"),
        ("UPDATE items SET stock = 1 WHERE id = 1", "changes a row"),
      ]))
  func aWriteThatShowsNothingPreventsReady(statement: String, reason: String) throws {
    let result = try audit(Self.schema, log: log(transactions: Self.orders + [[statement]])) {
      $0.assumptions.lastWriterWins = ["items"]
    }
    #expect(
      result.verdict == .incomplete && result.gaps.first?.reason.contains(reason) == true,
      "\(result.gaps)")
  }

  @Test(.slow) func theSetupAndCleanupOfATestSuiteAreNotTested() throws {
    let test = [
      ["INSERT INTO shops (name) VALUES ('a')"],
      ["INSERT INTO holds (shop_id, seat) VALUES (1, 'b')"],
      ["TRUNCATE shops RESTART IDENTITY CASCADE"],
    ]
    let text = log(
      transactions: [["CREATE TABLE shops (id int)"]] + test + test + [["DROP TABLE shops"]])
    let result = try audit(Self.schema, log: text) { $0.assumptions.singleWriter = ["shops"] }
    #expect(
      result.verdict == .readyUnderAssumptions && result.coverage?.notes.count == 2,
      "\(result.gaps)")
    let migrated = log(
      transactions: Self.orders + [["ALTER TABLE orders DROP note"]] + test.prefix(1))
    #expect(
      try audit(Self.schema, log: migrated) { $0.assumptions.singleWriter = ["shops"] }.verdict
        == .incomplete)
  }

  @Test func aReadThroughAViewCounts() throws {
    let holds = Self.holds.map { [$0[0].replacing("FROM holds", with: "FROM held"), $0[1]] }
    let result = try audit(
      Self.schema + "CREATE VIEW held AS SELECT * FROM holds;", data: Self.data,
      log: log(transactions: holds))
    #expect(result.pairs.map(\.outcome) == [.notSerializable])
  }

  @Test func theTextRetainsTheQuotesOfAString() throws {
    let writes = [1, 2].map { [#"INSERT INTO "shops" ("name") VALUES ('say "hi" \#($0)')"#] }
    let result = try audit(Self.schema, log: log(transactions: writes))
    let text = AuditReport(result, file: "s.sql").text
    #expect(text.contains(#"INSERT INTO shops (name) VALUES ('say "hi" 1')"#))
  }

  @Test(.slow) func redactionLeavesNoLoggedValue() throws {
    let text = Self.all + log(transactions: [["UPDATE items SET stock = 'secret3' /* secret4 */"]])
    func outputs(redacts: Bool) throws -> String {
      let report = AuditReport(
        try audit(Self.schema, data: Self.data, log: text) { $0.redacts = redacts }, file: "s.sql")
      return report.text + report.json.text + report.page(command: "") + report.markdown
        + SARIF.text(report.annotations)
        + (try workload(text, redacts: redacts) {
          $0.draft(dataPath: nil, rowsPath: "rows.sql").draft.text(name: "w", schemaPath: nil)
        })
    }
    #expect(try outputs(redacts: false).contains("secret"))
    let redacted = try outputs(redacts: true)
    #expect(!["secret", "7f3a9c1e", "'east'"].contains(where: redacted.contains))
  }

  private func workload<Result>(
    _ log: String, redacts: Bool = false, _ body: (LoggedWorkload) -> Result
  ) throws -> Result {
    let folder = Folder()
    return body(
      try LoggedWorkload(
        AuditSchema(SchemaSource(text: Self.schema)), log: folder.write("log", log),
        data: folder.write("data.sql", Self.data),
        redacts: redacts
      ) { _, _ in })
  }

  @Test func theWorkloadRecoversWhatWasComputed() throws {
    let folder = Folder()
    let data = try folder.write("data.sql", Self.data)
    let (draft, rows, marked) = try workload(Self.all) {
      $0.draft(dataPath: data, rowsPath: "rows.sql")
    }
    #expect(rows == nil)
    let text = draft.text(name: "shop", schemaPath: nil)
    #expect(
      text.contains("version = (:version + 1)") && text.contains("stock = (:stock + :stock_change)")
    )
    #expect(
      marked == 1 && text.contains("-- CHECK: stock") && text.contains("ABORT IF :one IS NOT NULL"))
    let scenario = try Scenario.load(text.utf8, file: "shop.yaml", overrides: ["duration=8s"])[0]
    let counts = try #require(Runner.run(scenario, seed: 1).run.sql).transactions
    #expect(
      counts.count == 4 && counts.allSatisfy { $0.committed > 0 || $0.name == "delete shops" },
      "\(counts)")
  }

  @Test func keysAreDrawnWhenStatementsRunAndNotWhenTheyCommit() throws {
    let text = log([
      (1, "BEGIN"), (1, "INSERT INTO shops (name) VALUES ('lost')"), (1, "ROLLBACK"), (1, "BEGIN"),
      (1, "INSERT INTO shops (name) VALUES ('late')"),
      (2, "INSERT INTO shops (name) VALUES ('early')"), (1, "COMMIT"),
      (2, "INSERT INTO holds (shop_id, seat) VALUES (6, now()::date::text)"),
    ])
    let folder = Folder()
    let data = try folder.write("data.sql", Self.data)
    let script = try workload(text) { $0.script(name: "replay", schemaPath: nil, dataPath: data) }
    let invariant = """
      invariants:
        - name: keys
          expect: some
          sql: >-
            SELECT 1 FROM holds JOIN shops s ON s.id = shop_id, shops l
            WHERE s.name = 'early' AND seat = '2026-03-01' AND (l.id, l.name) = (5, 'late')
      """
    #expect(try verdict(of: script + invariant) == .holds)
  }
}
