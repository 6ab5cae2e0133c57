// A server's preset selects PostgreSQL's dialect, unless the SQL relies on SQLite. That dialect loads MySQL's schemas too.

import Analysis
import Foundation
import Relational
import SQLScenarios
import ScenarioFile
import ScenarioHarness
import TestSupport
import Testing

@Suite struct DialectChoiceTests {
  private static let accounts =
    "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER, note VARCHAR(3))"
  private static let add = "SELECT n FROM t WHERE id = 1; UPDATE t SET n = :n + 1 WHERE id = 1"

  private func text(
    _ preset: String = "postgres-streaming", schema: String = accounts,
    data: String = "INSERT INTO t (id, n) VALUES (1, 0)", _ sql: String = add,
    workload: String = "", more: String = ""
  ) -> String {
    """
    regions: [a, b, c]
    network: {latency: 20ms}
    strategy: {preset: \(preset)}
    duration: 2s
    workload:
      kind: sql
      schema: "\(schema)"
      data: "\(data)"
      think: 100ms
      transactions: [{name: add, params: {u: uuid}, sql: "\(sql)"}]
      \(workload)
    \(more)
    """
  }

  private func dialect(_ text: String) throws -> DialectName? {
    try loadFirst(text, file: "test.yaml").sql?.database?.dialectName
  }

  /// PostgreSQL 18 and MySQL 9.6 both lose this update at their default levels.
  @Test(
    .slow,
    arguments: [
      ("postgres-streaming", accounts),
      (
        "mysql-semi-sync",
        "CREATE TABLE `t` (`id` int NOT NULL, `n` int, PRIMARY KEY (`id`)) ENGINE=InnoDB"
      ),
    ])
  func aPresetLosesTheUpdateThatItsProductLoses(preset: String, schema: String) throws {
    let rule =
      "invariants: [{name: once, over: responses, sql: SELECT n FROM \"add\" GROUP BY n HAVING count(*) > 1}]"
    #expect(
      try simulate(text(preset, schema: schema, more: rule)).validity(of: "once") == "violated")
    let serial = text(preset, schema: schema, workload: "isolation: serial", more: rule)
    #expect(try dialect(serial) == .sqlite && simulate(serial).validity(of: "once") == "holds")
  }

  @Test func allVariantsOfAFileHaveOneDialect() throws {
    let variants = "variants: [{name: own, strategy: {kind: raft}}, {name: product}]"
    #expect(try dialect(text(more: variants)) == .postgresql)
    #expect(try dialect(text("cr-sqlite")) == .sqlite)
  }

  @Test(
    .slow,
    arguments: [
      "INSERT INTO t (n) VALUES (1)", "INSERT INTO t VALUES (NULL, 1, 'a')",
      "UPDATE t SET note = :u WHERE id = 1", "UPDATE t SET n = ifnull(n, 0) + 1 WHERE id = 1",
    ])
  func sqlThatReliesOnSQLiteStaysThereWithAGap(sql: String) throws {
    let rule = "invariants: [{name: small, sql: SELECT id FROM t WHERE n < 0}]"
    #expect(try dialect(text("postgres-streaming", sql)) == .sqlite)
    let alone = try simulate(text("postgres-streaming", sql, more: rule))
    #expect(alone.measures.requests.ok > 10 && alone.validity(of: "small") == "holds")
    let longer = try simulate(text("postgres-streaming", "\(Self.add); \(sql)", more: rule))
    #expect(longer.validity(of: "small") == "unknown")
    #expect(longer.validity(of: "no-lost-writes") == "holds")
    let ordered = text("cockroachdb-region-survival", "\(Self.add); \(sql)", more: rule)
    let scenario = try loadFirst(ordered, file: "test.yaml")
    #expect(scenario.gaps.isEmpty && scenario.warnings.contains { $0.contains("SQLite's dialect") })
  }

  @Test func aFixThatReplacesThePresetKeepsTheDialect() throws {
    let fixed = try Scenario.decode(
      Array(text().utf8), file: "test.yaml", catalog: loadFirst(text(), file: "test.yaml").catalog,
      overrides: ["strategy={kind: raft}"], to: [], strategies: [])
    #expect(fixed[0].sql?.database?.dialectName == .postgresql)
  }

  @Test func sqlThatSQLiteRefusesLoadsAlthoughItsTrialFails() throws {
    #expect(
      try dialect(text("postgres-streaming", "UPDATE t SET n = 1 / n::int WHERE id = 1"))
        == .postgresql)
  }

  @Test func givenAndGeneratedKeysOfMySQLStayInSQLite() throws {
    let schema = "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, n int)"
    let generated = "INSERT INTO t (n) VALUES (0)"
    #expect(try dialect(text("galera", schema: schema, generated)) == .postgresql)
    #expect(
      try dialect(text("galera", schema: schema, "INSERT INTO t VALUES (50, 0); \(generated)"))
        == .sqlite)
  }

  @Test(.slow) func theShopOfEarlierReleasesStillRuns() throws {
    let path = PostgreSQLScript.root.appending(path: "scenarios/sql/shop.yaml")
    let lines = try String(contentsOf: path, encoding: .utf8).split(separator: "\n")
    let stored = lines.filter { !$0.contains("isolation:") }.joined(separator: "\n")
    let run = try runScenario(loadFirst(stored, file: path.path), seed: 1, .inMemory)
    #expect(run.validity(of: "not oversold") == "violated" && run["availability"] == 1)
  }

  @Test func anErrorIsThatOfTheDialectThatGetsFurther() throws {
    let sql = "SELECT n FROM t WHERE id = 1::int FOR UPDATE; UPDATE t SET m = 1"
    let error = #expect(throws: ScenarioError.self) { try dialect(text("postgres-streaming", sql)) }
    #expect(error?.lines.first?.contains("column") == true, "\(error?.lines ?? [])")
  }

  @Test(arguments: [
    "INSERT IGNORE INTO t VALUES (1, 1, 'a')",
    "INSERT INTO t VALUES (1, 1, 'a') ON DUPLICATE KEY UPDATE n = 2",
  ])
  func anUpsertOfMySQLGetsItsReplacement(sql: String) throws {
    let error = #expect(throws: ScenarioError.self) { try dialect(text("galera", sql)) }
    #expect(error?.lines.first?.contains("ON CONFLICT") == true, "\(error?.lines ?? [])")
  }

  @Test func aColumnFamilyOfCockroachDBIsNoColumn() throws {
    let schema =
      "CREATE TABLE t (id int PRIMARY KEY, n int, family varchar(9), FAMILY f (id, n), FAMILY (family))"
    let scenario = try loadFirst(
      text("cockroachdb-region-survival", schema: schema), file: "test.yaml")
    let database = try #require(scenario.sql?.database)
    #expect(
      database.runsPostgreSQL && database.tables[0].columns.map(\.name) == ["id", "n", "family"])
  }

  @Test(.slow) func aSchemaOfMySQLKeepsItsMeaning() throws {
    let schema = """
      CREATE TABLE `Posts` (`id` bigint unsigned NOT NULL AUTO_INCREMENT, `author` int unsigned NOT NULL, \
      `state` enum('draft','live') NOT NULL DEFAULT 'draft', `isPinned` tinyint(1) NOT NULL DEFAULT 0, `price` decimal(8,2), \
      `at` datetime(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6), `body` longtext, PRIMARY KEY (`id`), KEY `k` (`state`), \
      CONSTRAINT `f` FOREIGN KEY (`author`) REFERENCES `users` (`id`)) ENGINE=InnoDB DEFAULT CHARSET=utf8mb4; \
      CREATE TABLE `users` (`id` int unsigned NOT NULL AUTO_INCREMENT, `email` varchar(255) NOT NULL, \
      `credit` int unsigned NOT NULL DEFAULT '0', PRIMARY KEY (`id`), UNIQUE KEY `k` (`email`)) ENGINE=InnoDB AUTO_INCREMENT=3; \
      CREATE TABLE `notes` (`text` text);
      """
    let data = """
      INSERT INTO `users` VALUES (7,'Ada@example.com',0); INSERT INTO `notes` VALUES ('a'); \
      INSERT INTO `Posts` VALUES (1,7,'live',1,9.50,'2026-01-01 10:00:00','it\\\\'s');
      """
    func failures(_ sql: String, rule: String = "SELECT 1") throws -> Bool {
      let source = text(
        "mysql-semi-sync", schema: schema, data: data, sql, workload: "dialect: postgresql",
        more: "invariants: [{name: rows, expect: some, when: at-end, sql: \"\(rule)\"}]")
      let run = try simulate(source)
      guard run.measures.requests.ok > 0 else { return true }
      #expect(run.validity(of: "rows") == "holds", "\(sql)")
      return false
    }
    #expect(try failures("INSERT INTO users (email) VALUES ('ADA@example.com')"))
    #expect(try failures("UPDATE users SET credit = credit - 1 WHERE email = 'ada@example.com'"))
    #expect(try failures("INSERT INTO Posts (author, state) VALUES (7, 'gone')"))
    #expect(try failures("INSERT INTO Posts (author) VALUES (99)"))
    #expect(
      try !failures(
        "INSERT INTO `users` (`email`) VALUES (:u::text)",
        rule: "SELECT 1 FROM users HAVING min(id) = 7 AND count(*) > 5"))
    #expect(
      try !failures(
        "INSERT INTO `Posts` (author) VALUES (7)",
        rule: "SELECT 1 FROM posts WHERE body = 'it''s' AND isPinned = 1 AND price = 9.5"))
  }
}
