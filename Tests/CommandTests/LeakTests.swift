// Plants markers in a dump and a log, and searches every kind of output for them.

import Foundation
import TestSupport
import Testing

@Suite struct LeakTests {
  /// No output has a `CREDENTIAL`. A `TOKEN` is a credential in a row, and a `PRIVATE` value is one that no finding rests on.
  private static let schema: String = """
    -- Dumped with postgresql://backup:CREDENTIAL-1@db.invalid/shop
    CREATE ROLE app LOGIN PASSWORD 'CREDENTIAL-2';
    ALTER ROLE app WITH ENCRYPTED PASSWORD E'it\\'s CREDENTIAL-3';
    ALTER DATABASE shop SET "app.signing" TO 'CREDENTIAL-4';
    ALTER ROLE app SET app.api_key = 'CREDENTIAL-5';
    CREATE SERVER billing FOREIGN DATA WRAPPER odbc_fdw OPTIONS (dsn 'x', odbc_pwd 'CREDENTIAL-6');
    CREATE USER MAPPING FOR app SERVER billing OPTIONS (password 'CREDENTIAL-7', "user" 'app');
    ALTER SERVER billing OPTIONS (ADD api_key 'CREDENTIAL-8');
    CREATE TABLE users (
      id integer PRIMARY KEY, name text NOT NULL, logins integer NOT NULL, api_token text, address text);
    CREATE TABLE sessions (token text PRIMARY KEY, uses integer NOT NULL);
    CREATE TABLE settings (name text PRIMARY KEY, value text);
    CREATE FUNCTION pull() RETURNS void LANGUAGE plpgsql AS $$
    BEGIN PERFORM dblink_connect('host=db.invalid password=CREDENTIAL-9'); END $$;

    """
  /// A run refuses these statements, and an audit lists them.
  private static let unsupported: String = """
    CREATE SUBSCRIPTION feed CONNECTION 'host=db.invalid password=CREDENTIAL-16' PUBLICATION feed;
    ALTER SYSTEM SET archive_command = 'upload --key CREDENTIAL-17 %p';

    """
  private static let rows: String = """
    COPY users (id, name, logins, api_token, address) FROM stdin;
    1\tada\t0\tTOKEN-OF-ADA\tPRIVATE-1
    2\tbob\t0\tTOKEN-OF-BOB\tPRIVATE-2
    \\.
    INSERT INTO settings VALUES ('smtp_password', 'TOKEN-UNUSED'), ('owner', 'PRIVATE-UNUSED');
    INSERT INTO sessions VALUES ('TOKEN-OF-A-SESSION', 0);

    """
  private static let log: String = [
    "ALTER ROLE app PASSWORD 'CREDENTIAL-10'", "ALTER ROLE app SET app.secret TO credential_11",
    "SELECT dblink_connect('host=db.invalid password=CREDENTIAL-12')",
    "CREATE USER MAPPING FOR ops SERVER billing OPTIONS (password 'CREDENTIAL-13')",
    "BEGIN", "SELECT * FROM users WHERE api_token = 'TOKEN-OF-ADA'",
    "UPDATE users SET logins = 1 WHERE id = 1", "COMMIT",
    "UPDATE users SET api_token = 'CREDENTIAL-14', name = 'eve' WHERE id = 2",
    "UPDATE sessions SET uses = uses + 1 WHERE token = 'TOKEN-OF-A-SESSION'",
    "INSERT INTO sessions (token, uses) VALUES ('CREDENTIAL-15', 0)",
  ].enumerated().map { "2026-03-01 09:00:\(10 + $0).100 UTC [101] LOG:  statement: \($1);\n" }
    .joined()
  private static let scenario: String = """
    regions: [a, b]
    strategy: {preset: pglogical}
    duration: 1s
    workload:
      kind: sql
      dialect: postgresql
      schema: schema.sql
      data: rows.sql
      clients-per-region: 1
      think: 10ms
      transactions:
        - name: login
          params: {id: {from: users.id}}
          sql: UPDATE users SET logins = logins + 1 WHERE id = :id
        - name: use
          params: {token: {from: sessions.token}}
          sql: UPDATE sessions SET uses = uses + 1 WHERE token = :token
    invariants:
      - {name: few logins, sql: "SELECT id, api_token FROM users WHERE logins > 3", expect: none}
      - {name: a user, sql: "SELECT api_token FROM users", expect: some}
    expect: {no-lost-updates: holds}

    """
  private static let audit: String =
    "audit server.sql --data rows.sql --log app.log --preset pglogical --jobs 1"

  private let folder: Workspace

  init() throws {
    folder = try Workspace([
      "schema.sql": Self.schema, "rows.sql": Self.rows, "app.log": Self.log,
      "dump.sql": Self.schema + Self.rows, "s.yaml": Self.scenario,
      "server.sql": Self.schema + Self.unsupported,
      "whole.yaml": Self.scenario.replacing("schema.sql\n  data: rows.sql", with: "dump.sql"),
      "migration.sql": "ALTER TABLE users DROP COLUMN name;\n",
    ])
  }

  /// Runs commands that write into the folder `o`, and returns the markers in their streams and files.
  private func markers(after commands: String...) throws -> [String] {
    _ = try folder.run("mkdir -p o")
    var texts: [String] = []
    for command in commands {
      let result: Tool.Result = try folder.run("splitbrain " + command)
      #expect(result.status < 64 && !result.output.isEmpty, "\(command): \(result.errors)")
      texts += [result.output, result.errors]
    }
    texts.append(try folder.run("cat $(find o -type f) /dev/null | tr -cd '[:print:]'").output)
    return Set(
      texts.flatMap { $0.matches(of: /CREDENTIAL-\d+|credential_\d+|(TOKEN|PRIVATE)-[-\w]+/) }
        .map { String($0.0) }
    ).sorted()
  }

  @Test(.slow, arguments: ["s.yaml", "whole.yaml"]) func aRunShowsNoMarker(file: String) throws {
    let files: String =
      "--html o/p.html --svg o/p.svg --csv o/p.csv --junit o/p.xml --sarif o/p.sarif --out o/runs"
    #expect(
      try markers(
        after: "run \(file) --details \(files)", "run \(file) --format markdown",
        "run \(file) --format json --details", "run \(file) --seeds 2 --html o/seeds.html",
        "validate \(file) --format json", "play \(file) --task run < \(file)",
        "play \(file) --task export < \(file)") == [])
    let page: String = try folder.run("cat o/p.html").output
    #expect(page.contains("CREATE TABLE users") && page.contains("users(1).logins"))
    #expect(page.contains("api_token=&lt;secret ") && page.contains("sessions(&lt;secret "))
  }

  @Test(.slow) func aCredentialUnderAnotherNameIsHiddenAndReplays() throws {
    let file = Self.scenario.components(separatedBy: "invariants:")[0]
      .replacing("params: {token:", with: "params: {t:")
      .replacing(
        "UPDATE sessions SET uses = uses + 1 WHERE token = :token",
        with:
          "SELECT uses FROM sessions WHERE token = :t; ABORT IF :uses > 0; UPDATE sessions SET uses = 1 WHERE token = :t; UPDATE users SET name = 'was ' || :t WHERE id = 1"
      )
    let rule =
      "invariants: [{name: once, over: responses, sql: SELECT t FROM use GROUP BY t HAVING count(*) > 1}]"
    _ = try folder.run("cat > t.yaml <<'END'\n\(file)\(rule)\nEND")
    #expect(
      try markers(
        after: "run t.yaml --details --html o/p.html", "run t.yaml --format json",
        "explore t.yaml", "explore t.yaml --format json") == [])
    let report = try folder.run("splitbrain explore t.yaml --format json").output
    let script = try #require(report.firstMatch(of: /"replay": ?"((?:[^"\\]|\\.)*)"/)).1
    let replayed = try folder.run(String(script).replacing("\\\"", with: "\""))
    #expect(script.contains("<secret ") && replayed.output.contains("broke \"once\""))
  }

  @Test(.slow) func theOtherReportsShowNoMarker() throws {
    let designs: String = "s.yaml --seeds 1 --strategies multi-writer,async-primary"
    #expect(
      try markers(
        after: "compare \(designs) --html o/compare.html", "compare \(designs) --format json",
        "curve s.yaml --seeds 1 --vary network.scale=1,2 --html o/curve.html",
        "decide s.yaml --set 'requirements={rpo: 0s}' --seeds 1 --flip-seeds 0 --html o/decide.html"
      )
        == [])
  }

  @Test(.slow) func aResultsFileHasNoCredentialAndReplays() throws {
    let stored: [String] = try markers(after: "sweep whole.yaml --seeds 1 --seed 1 --out o/r.db")
    #expect(!stored.contains { $0.hasPrefix("CREDENTIAL") })
    _ = try folder.run("mv o/r.db* .")
    #expect(
      try markers(after: "results r.db --details --html o/r.html", "results r.db --format json")
        == [])
    let swept = try folder.run(
      "splitbrain results r.db --sql 'SELECT digest FROM runs' --format json")
    let replayed = try folder.run("eval \"$(splitbrain results r.db --replay 1) --format json\"")
    #expect(replayed.json("digest") == swept.json("digest"))
  }

  @Test(.slow, arguments: ["s.yaml", "whole.yaml"])
  func aShrunkScenarioHasOnlyTheTablesThatItUses(file: String) throws {
    let stored: [String] = try markers(
      after: "shrink \(file) --runs 60 --format json --out o/small.yaml")
    #expect(!stored.contains { $0.hasPrefix("CREDENTIAL") || $0.hasSuffix("UNUSED") }, "\(stored)")
    #expect(try folder.run("cd o; splitbrain run small.yaml").status == 0)
  }

  @Test(.slow) func anAuditShowsNoMarker() throws {
    #expect(
      try markers(
        after: "\(Self.audit) --details --html o/p.html --sarif o/p.sarif --markdown o/p.md",
        "\(Self.audit) --format json") == [])
    #expect(try folder.run("cat o/p.html").output.contains("api_token"))
  }

  @Test(.slow) func aPlanAndAMigrationShowNoMarker() throws {
    #expect(
      try markers(
        after: "\(Self.audit) --write-plan o/plan.yaml --format json",
        "\(Self.audit) --migration migration.sql --format json --html o/m.html",
        "audit dump.sql --preset pglogical --format json --out o/hazards") == [])
  }

  @Test(.slow) func theScenariosOfAnAuditHaveStandInsAndShowTheirHazards() throws {
    #expect(try markers(after: "\(Self.audit) --out o").allSatisfy { $0.hasPrefix("PRIVATE") })
    let statuses = try folder.run(
      "for file in o/pair-*.yaml; do splitbrain run $file --checks-only >/dev/null; echo $?; done")
    #expect(statuses.output.count >= 6 && Set(statuses.output) == ["1", "\n"], "\(statuses)")
  }

  @Test(.slow, arguments: ["", "--replay"]) func aScenarioFromALogHasStandInsThatFitItsRows(
    flag: String
  )
    throws
  {
    let stored: [String] = try markers(
      after: "init o/w.yaml --from-schema schema.sql --data rows.sql --log app.log \(flag)")
    #expect(stored.allSatisfy { $0.hasPrefix("PRIVATE") }, "\(stored)")
    let used: String =
      "invariants=[{name: used, sql: SELECT 1 FROM sessions WHERE uses > 0, expect: some, when: at-end}]"
    let run = try folder.run(
      "splitbrain run o/w.yaml --set '\(used)' --set duration=20s --set 'faults=[]' --checks-only --format json"
    )
    #expect(run.output.contains(/"name":"used"[^}]*"verdict":"holds"/), "\(run.errors)")
  }

  @Test(.slow) func aMySQLDumpLeavesNoCredential() throws {
    let mysql: Workspace = try Workspace([
      "dump.sql": """
      CREATE USER 'app'@'%' IDENTIFIED BY 'CREDENTIAL-1';
      GRANT ALL ON shop.* TO 'app'@'%' IDENTIFIED BY PASSWORD '*CREDENTIAL-2';
      CREATE SERVER far FOREIGN DATA WRAPPER mysql OPTIONS (USER 'app', PASSWORD 'CREDENTIAL-3');
      CREATE TABLE `items` (`id` int NOT NULL AUTO_INCREMENT, `n` int, PRIMARY KEY (`id`))
        ENGINE=FEDERATED CONNECTION='mysql://app:CREDENTIAL-4@db.invalid/shop/items';
      INSERT INTO `items` VALUES (1,1);

      """
    ])
    let result = try mysql.run(
      """
      mkdir o; splitbrain init o/s.yaml --from-schema dump.sql
      splitbrain audit dump.sql --preset galera --details --html o/audit.html --out o/hazards
      splitbrain sweep o/s.yaml --seeds 1 --out o/r.db
      splitbrain run o/s.yaml --variant crdt --html o/run.html
      test -s o/r.db && test -s o/run.html && ! grep -ra CREDENTIAL o
      """)
    #expect(
      result.status == 0 && !(result.output + result.errors).contains("CREDENTIAL"), "\(result)")
  }

  @Test(
    .slow,
    arguments: [
      unsupported,
      "SELECT dblink_exec('host=db.invalid password=CREDENTIAL-1', 'SELECT 1');",
      "INSERT INTO settings SELECT * FROM dblink('password=CREDENTIAL-1', 'q') AS t (a text, b text);",
      "CREATE USER MAPPING FOR ops SERVER billing OPTIONS (password 'CREDENTIAL-1",
    ])
  func anErrorQuotesNoCredential(statement: String) throws {
    try (Self.schema + statement).write(
      toFile: folder.path("schema.sql"), atomically: false, encoding: .utf8)
    let result = try folder.run(
      "splitbrain validate s.yaml; splitbrain audit schema.sql --preset pglogical --details")
    let text: String = result.output + result.errors
    #expect(text.contains("schema.sql:15") && !text.contains("CREDENTIAL"), "\(result)")
  }
}
