// Audits of small schemas whose outcomes are known from the recordings of PostgreSQL and pglogical.

import Relational
import Reports
import Scenarios
import Testing

@Suite struct AuditTests {
  private static func audit(_ schema: String, _ presets: [String] = ["pglogical"]) throws -> Audit {
    let designs: [Audit.Design] = try presets.map {
      try #require(Audit.Design(preset: $0, catalog: .standard))
    }
    return try Audit(
      UserDatabase(schema: schema, isLenient: true), designs: designs, catalog: .standard,
      threads: 2)
  }

  private static func outcomes(_ audit: Audit, _ race: AuditCase.Race) -> [AuditOutcome] {
    audit.findings.flatMap(\.trials).filter { $0.race == race }.map(\.outcome)
  }

  @Test func keysAndUniqueConstraints() throws {
    let audit: Audit = try Self.audit(
      "CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT NOT NULL UNIQUE, name TEXT);",
      Audit.defaultPresets)
    #expect(Self.outcomes(audit, .countedKeys) == [.replicationStops, .writeDiscarded])
    #expect(Self.outcomes(audit, .updates) == [.diverges, .writeDiscarded])
    #expect(Self.outcomes(audit, .duplicateInserts) == [.replicationStops, .writeDiscarded])
    #expect(Self.outcomes(audit, .duplicateUpdates) == [.replicationStops, .replicationStops])
    #expect(audit.hazards.allSatisfy { $0.remedy != nil && $0.worst.scenario != nil })
  }

  @Test func randomKeysArePreserved() throws {
    let audit: Audit = try Self.audit("CREATE TABLE t (id TEXT PRIMARY KEY DEFAULT (uuid()));")
    #expect(audit.findings.map(\.outcome) == [.preserved])
  }

  @Test func anOrphanReplays() throws {
    let audit: Audit = try Self.audit(
      """
      CREATE TABLE parent (code TEXT PRIMARY KEY CHECK (length(code) = 3));
      CREATE TABLE child (id INT PRIMARY KEY, code TEXT NOT NULL REFERENCES parent ON DELETE CASCADE);
      """)
    let finding: Audit.Finding = try #require(audit.findings.first { $0.test.kind == .foreignKey })
    #expect(finding.outcome == .silentlyViolated)
    let text: String = try #require(finding.worst.scenario)
    let scenario: Scenario = try Scenario.load(text.utf8, file: "replay.yaml")[0]
    #expect(try Runner.run(scenario, seed: scenario.seed).run.verdict == .violated)
  }

  @Test func checksAndTriggers() throws {
    let audit: Audit = try Self.audit(
      """
      CREATE TABLE seats (id INT PRIMARY KEY, free INT NOT NULL CHECK (free >= 0), low INT, high INT,
        state TEXT NOT NULL CHECK (state IN ('open', 'sold')), CHECK (low < high));
      CREATE TABLE admins (id INT PRIMARY KEY);
      CREATE TRIGGER at_most_two BEFORE INSERT ON admins WHEN (SELECT count(*) FROM admins) >= 2
      BEGIN SELECT RAISE(ABORT, 'too many'); END;
      """)
    let checks: [AuditOutcome] = audit.findings.filter { $0.test.kind == .check }.map(\.outcome)
    #expect(checks == [.writeDiscarded, .notTested, .writeDiscarded])
    #expect(Self.outcomes(audit, .guarded) == [.silentlyViolated])
  }

  @Test func cyclicForeignKeysAreTested() throws {
    let audit: Audit = try Self.audit(
      """
      CREATE TABLE a (id INT PRIMARY KEY, b INT NOT NULL REFERENCES b, up INT REFERENCES a);
      CREATE TABLE b (id INT PRIMARY KEY, a INT NOT NULL REFERENCES a);
      """)
    #expect(Self.outcomes(audit, .orphan) == Array(repeating: .silentlyViolated, count: 3))
  }

  @Test func textIsNarrowAndHasNoControlCharacters() throws {
    let name: String = "../\u{1b}[31m<b>" + String(repeating: "x", count: 90)
    let audit: Audit = try Self.audit("CREATE TABLE \"\(name)\" (id INTEGER PRIMARY KEY, n INT);")
    let report: AuditReport = AuditReport(audit, file: "schema.sql")
    #expect(audit.hazards.count == 1)
    #expect(
      report.text.split(separator: "\n").allSatisfy { $0.count <= 80 && !$0.contains("\u{1b}") })
    #expect(!report.page(command: "").contains("<b>xxx"))
    #expect(audit.findings.allSatisfy { !$0.id.contains("/") && !$0.id.contains(".") })
  }

  @Test func theProposedScenarioIsValid() throws {
    let database: UserDatabase = try UserDatabase(
      schema: """
        CREATE TABLE users (id INTEGER PRIMARY KEY, email TEXT NOT NULL UNIQUE);
        CREATE TABLE posts (id TEXT PRIMARY KEY, author INT NOT NULL REFERENCES users, body TEXT);
        """)
    let text: String = try ProposedScenario(database, ddl: "").text(name: "blog", schemaPath: nil)
    #expect(
      try Scenario.load(text.utf8, file: "blog.yaml").map(\.variant) == ["pglogical", "raft"])
  }
}
