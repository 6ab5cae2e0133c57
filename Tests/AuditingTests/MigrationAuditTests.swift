// The verdicts and procedures of `audit --migration`. They follow from the recorded rules of PostgreSQL and pglogical.

import AuditReports
import Splitbrain
import TestSupport
import Testing

@Suite struct MigrationAuditTests {
  static let schema = """
    CREATE TYPE state AS ENUM ('new', 'paid');
    CREATE TABLE t (id bigint PRIMARY KEY, name varchar(20), n integer NOT NULL DEFAULT 0, state state, day date);
    CREATE TABLE other (id bigint PRIMARY KEY);
    CREATE INDEX t_name ON t (name);
    """

  func audit(
    _ migration: String, preset: String = "postgres-logical", schema: String = schema,
    log: String? = nil,
    _ change: (inout AuditOptions) -> Void = { _ in }
  ) throws -> MigrationAudit {
    let folder = Folder()
    var options = AuditOptions()
    (options.presets, options.log) = (
      [preset], try log.map { try folder.write("postgresql.log", $0) }
    )
    change(&options)
    return try withExtendedLifetime(folder) {
      try MigrationAudit(
        SchemaSource(text: schema), migration: SchemaSource(text: migration, name: "m.sql"),
        options, catalog: .standard)
    }
  }

  @Test(
    .slow,
    arguments: [
      ("ADD x text DEFAULT 'one\ntwo'", "one\ntwo"),
      ("ADD x text DEFAULT $$one\ntwo$$", "one\ntwo"),
      ("-- it's new\nADD x text", "new\n      ADD"),
    ])
  func theTextIndentsNoString(clause: String, printed: String) throws {
    let report = MigrationReport(try audit("ALTER TABLE other \(clause)"), file: "m.sql")
    #expect(report.text(TextStyle(width: 80)).contains(printed))
  }

  @Test(.slow) func aDivergedRowShowsOnlyTheColumnsThatDiffer() throws {
    let found = try audit("ALTER TABLE t ADD seen timestamptz DEFAULT now()") {
      $0.rollout = .paused
    }
    #expect(MigrationReport(found, file: "m.sql").text(TextStyle()).contains("a has (seen="))
  }

  @Test(arguments: ["text", "uuid"]) func aSafeVerdictStatesThatChosenKeysMustDiffer(type: String)
    throws
  {
    let found = try audit("CREATE TABLE tags (id \(type) PRIMARY KEY)") { $0.rollout = .paused }
    let text = MigrationReport(found, file: "m.sql").text(TextStyle())
    #expect(found.verdict == .safe)
    #expect(text.prefix { $0 != "\n" }.contains("same key into tags") == (type == "text"))
  }

  @Test(.slow) func aProcedureRunsUnderWritesDespiteACycleOfForeignKeys() throws {
    let schema = """
      CREATE TABLE users (id int PRIMARY KEY, plan int);
      CREATE TABLE plans (id int PRIMARY KEY, payer int NOT NULL REFERENCES users);
      ALTER TABLE users ADD FOREIGN KEY (plan) REFERENCES plans ON DELETE SET NULL;
      """
    let found = try audit("ALTER TABLE users ADD name text", schema: schema)
    let scenario = try #require(found.scenario(of: found.products[0], name: "whole"))
    #expect(scenario.contains("INSERT INTO users") && !scenario.contains("without writes"))
  }

  @Test(.slow) func theMarkdownHasTheEmptyLinesOfAString() throws {
    let audit = try audit("ALTER TABLE t ADD footer text DEFAULT 'Regards,\n\nThe shop'")
    #expect(MigrationReport(audit, file: "m.sql").markdown.contains(/Regards,\n *\n *The shop/))
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        "CREATE INDEX CONCURRENTLY i ON t (n)", "DROP INDEX t_name",
        "ALTER TABLE t ALTER n SET DEFAULT 1",
      ]))
  func whatChangesNoRowIsSafe(_ migration: String) throws {
    let audit = try audit(migration)
    #expect(audit.verdict == .safe && audit.tables == ["t"])
    #expect(audit.products[0].rollouts.map(\.plan.way) == [.regionByRegion, .paused])
    #expect(audit.products[0].rollouts.allSatisfy { $0.isSafe && $0.runs > 0 })
  }

  static let procedures: [(String, String, RolloutPlan.Way)] = [
    ("ALTER TABLE t ADD c text", "postgres-logical", .writerLast),
    ("ALTER TABLE t ADD c text", "pglogical", .replicated),
    (
      "CREATE TYPE s AS ENUM ('new'); ALTER TABLE t ALTER state TYPE s USING state::text::s",
      "pglogical", .paused
    ),
    ("ALTER TABLE t ALTER day TYPE timestamp", "postgres-logical", .writerLast),
    (
      "INSERT INTO other SELECT (random() * 1e15)::bigint WHERE NOT EXISTS (SELECT FROM other)",
      "pglogical", .codeLast
    ),
    ("ALTER TABLE t DROP name", "pglogical", .writerFirst),
    ("ALTER TABLE t RENAME name TO title", "postgres-logical", .paused),
    ("ALTER TABLE t ALTER n TYPE bigint", "postgres-logical", .codeLast),
    ("ALTER TABLE t ALTER n TYPE bigint", "pglogical", .paused),
    ("ALTER TYPE state ADD VALUE 'void'", "postgres-logical", .codeLast),
    ("ALTER TABLE t ALTER name SET NOT NULL", "postgres-logical", .writerFirst),
    ("ALTER TABLE t ADD CHECK (n >= 0) NOT VALID", "postgres-logical", .writerFirst),
    ("ALTER TABLE t ADD at timestamptz DEFAULT now()", "postgres-logical", .resent),
    ("CREATE TABLE u (id int PRIMARY KEY); INSERT INTO u VALUES (1)", "pglogical", .codeLast),
    ("UPDATE t SET n = n * 2 + 1 WHERE n > 50", "pglogical", .writerLast),
    ("DROP TABLE other CASCADE", "pglogical", .writerFirst),
  ]

  @Test(.slow, arguments: SampleSize.cases(oneIn: 16, of: procedures))
  func findsTheLeastDisruptiveProcedure(migration: String, preset: String, way: RolloutPlan.Way)
    throws
  {
    let audit = try audit(migration, preset: preset)
    #expect(audit.verdict == .notSafe && audit.gaps.isEmpty && audit.lasting.isEmpty)
    #expect(audit.products[0].procedure?.plan.way == way)
    for scenario in audit.products[0].rollouts.flatMap(\.hazards).compactMap(\.scenario) {
      #expect(try verdict(of: scenario) == .violated)
    }
    #expect(try verdict(of: audit.scenario(of: audit.products[0], name: "whole")) == .holds)
  }

  @Test(.slow) func aPlanStatesTheRolloutOfSeveralFiles() throws {
    let folder = Folder()
    let plan = try AuditPlan(
      path: folder.write("plan.yaml", "presets: [pglogical]\nrollout: paused"))
    var source = SchemaSource(text: Self.schema)
    var options = AuditOptions()
    plan.apply(to: &source, &options)
    let statements = ["ALTER TABLE other ADD x int", "INSERT INTO other VALUES (1, 1)"]
    let files = try statements.enumerated().map { try folder.write("\($0).sql", $1) }
    let audit = try withExtendedLifetime(folder) {
      try MigrationAudit(source, migration: SchemaSource(paths: files), options, catalog: .standard)
    }
    #expect(audit.verdict == .safe && plan.text.contains("rollout: paused"))
    #expect(
      audit.procedure(under: "pglogical")?.filter { $0.region == "a" }.flatMap(\.sql) == statements)
  }

  @Test(.slow) func theRunsGrowLinearlyWithTheTables() throws {
    let runs = try [2, 6].map { count in
      try audit((0..<count).map { "CREATE TABLE n\($0) (id uuid PRIMARY KEY);" }.joined()).products[
        0
      ].rollouts.map(\.runs)
    }
    #expect(runs[1] == runs[0].map { 3 * $0 })
  }

  @Test(.slow) func blamesOneStatementOfDjangosOutput() throws {
    let audit = try audit(
      """
      BEGIN;
      --
      -- Create index
      --
      CREATE INDEX "i" ON "t" ("n");
      ALTER TABLE "t" ALTER COLUMN "name" TYPE varchar(5);
      ALTER TABLE "t" ALTER COLUMN "n" SET DEFAULT 2;
      COMMIT;
      """)
    let hazard = try #require(audit.products[0].rollouts[0].hazards.first)
    #expect(hazard.statement.position.line == 6 && hazard.outcome == .replicationStops)
    #expect(hazard.write?.contains("name") == true)
  }

  @Test(.slow) func leavesOutAlembicsBookkeeping() throws {
    let audit = try audit(
      "BEGIN;\nCREATE INDEX i ON t (n);\nUPDATE alembic_version SET version_num='b' WHERE alembic_version.version_num = 'a';\nCOMMIT;"
    )
    #expect(
      audit.verdict == .safe && audit.ledger.entries.contains { $0.reason.hasPrefix("Alembic") })
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 10,
      of: [
        "DO $$ BEGIN PERFORM 1; END $$", "-- THIS OPERATION CANNOT BE WRITTEN AS SQL",
        "ALTER TABLE missing ADD x int", "SELECT f()",
        "ALTER SCHEMA public RENAME TO old", "ALTER TABLE t OWNER TO someone",
        "ALTER TABLE ${table} ADD x int", "\\i other.sql",
        "ALTER TABLE t ENABLE ROW LEVEL SECURITY",
        "DELETE FROM t WHERE id IN (SELECT id + 9 FROM other)",
      ]))
  func whatIsNotModeledOrNotReachedIsNeverSafe(_ statement: String) throws {
    let audit = try audit("CREATE INDEX i ON t (n);\n\(statement);")
    #expect(audit.verdict == .incomplete && audit.gaps.map(\.position.line) == [2])
  }

  @Test func theSpellingOfADumpAffectsNoTable() throws {
    let dump = """
      CREATE TABLE public.t (id integer NOT NULL, name character varying DEFAULT ''::character varying, CHECK ((id > 0)));
      CREATE UNIQUE INDEX i ON public.t USING btree (lower((name)::text)) WHERE (id > 1);
      """
    #expect(try audit("CREATE VIEW v AS SELECT 1", schema: dump).tables.isEmpty)
  }

  @Test(.slow) func aVerdictStatesWhatItRestsOn() throws {
    func text(_ audit: MigrationAudit) -> String { MigrationReport(audit, file: "m.sql").markdown }
    let logged = try audit(
      "ALTER TABLE other ADD x int", log: log(transactions: [["INSERT INTO t (id) VALUES (1)"]]))
    #expect(text(logged).contains("only the writes that the log has"))
    let assumed = try audit("CREATE INDEX ON other (id)") {
      $0.assumptions.singleWriter = ["other"]
    }
    #expect(text(assumed).contains("rests on the stated assumptions"))
    #expect(
      try audit("CREATE SEQUENCE s; ALTER SEQUENCE s RESTART 5", preset: "postgres-streaming")
        .verdict == .safe)
  }

  @Test func theProductDecidesHowDDLTravels() throws {
    #expect(try audit("ALTER TABLE t DROP name", preset: "postgres-streaming").verdict == .safe)
    #expect(try audit("CREATE INDEX i ON t (n)", preset: "spock").verdict == .incomplete)
  }

  @Test(.slow) func onlyAddedHazardsCount() throws {
    let broken = "CREATE UNLOGGED TABLE t (id serial PRIMARY KEY, code text UNIQUE, n int);"
    #expect(try audit("CREATE INDEX i ON t (n)", schema: broken).verdict == .safe)
    #expect(
      try audit("ALTER TABLE t RENAME code TO sku", schema: broken.replacing("UNLOGGED", with: ""))
        .lasting.isEmpty)
    #expect(
      try audit("CREATE UNIQUE INDEX ON t (name)").lasting.map(\.subject) == ["UNIQUE (name)"])
    #expect(
      try audit("CREATE UNIQUE INDEX ON t (name)") { $0.assumptions.singleWriter = ["t"] }.lasting
        .isEmpty)
  }

  @Test(.slow) func aLogDecidesWhichWritesOccur() throws {
    func writes(_ values: [Int]) -> String {
      log(
        transactions: values.map { ["INSERT INTO t (id, name, n) VALUES (\($0), 'secret', \($0))"] }
      )
    }
    let check = "ALTER TABLE t ADD CHECK (n < 100)"
    #expect(try audit(check, log: writes([1, 2, 3])).verdict == .safe)
    #expect(try audit("ALTER TABLE other ADD x int", log: writes([1])).verdict == .safe)
    let found = try audit(check, log: writes([1, 2, 500, 3, 4])) { $0.redacts = true }
    #expect(found.products[0].rollouts[0].hazards.map(\.line) == [7])
    let report = MigrationReport(found, file: "m.sql")
    for output in [
      report.text(TextStyle(width: 80)), report.json.text, report.markdown,
      report.page(command: ""),
    ] {
      #expect(!output.contains("secret"))
    }
  }

  @Test(.slow) func everyFormatHasTheStatementAndTheProcedure() throws {
    let report = MigrationReport(
      try audit("\nALTER TABLE t ADD \"<b>\" text", preset: "pglogical"), file: "m.sql")
    for output in [
      report.text(TextStyle(width: 80)), report.json.text, report.markdown,
      report.page(command: ""),
    ] {
      #expect(output.contains("ALTER TABLE t ADD") && output.contains("replicate_ddl_command"))
    }
    #expect(!report.page(command: "").contains("<b>"))
    let lines = report.text(TextStyle(width: 80)).split(
      separator: "\n", omittingEmptySubsequences: false)
    #expect(lines.count <= 40 && lines.allSatisfy { $0.count <= 80 })
    #expect(lines.count { $0.contains("ALTER TABLE") } == 1)
    #expect(SARIF.text(report.annotations).contains("\"startLine\": 2"))
  }
}
