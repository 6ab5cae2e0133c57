// Small applications with one race each, for the tests of repairs.

import Experiments
import ScenarioFile
import ScenarioHarness
import Testing

@testable import SQLRepairs

struct RacyApplication: CustomTestStringConvertible {
  let testDescription: String
  let schema: String
  let data: String
  let params: String
  let sql: String
  let rule: String
  /// A second entry of `transactions`, on one line.
  var other = ""
  var design = "regions: [a]\nstrategy: {preset: postgres-streaming}"

  var yaml: String {
    """
    \(design)
    duration: 2s
    workload:
      kind: sql
      dialect: postgresql
      clients-per-region: 4
      think: 50ms
      statement-delay: 5ms
      schema: \(schema)
      data: \(data)
      transactions:
        - name: act  # the request
          params: \(params)
          sql: |
            \(sql.replacing("\n", with: "\n        "))
    \(other.isEmpty ? "" : "    - \(other)")
    invariants: [{name: rule, sql: "\(rule)"}]
    """
  }

  func with(sql: String) -> RacyApplication {
    RacyApplication(
      testDescription: testDescription, schema: schema, data: data, params: params, sql: sql,
      rule: rule, other: other, design: design)
  }

  /// Returns the search for a repair, and the first counterexample.
  func search() throws -> (repairs: RepairSearch, conflict: ConflictSearch.Conflict) {
    let scenario = try loadFirst(yaml)
    let conflict = try #require(ConflictSearch(scenario, for: .firstConflict).conflicts.first)
    let search = RepairSearch(of: conflict, in: scenario) {
      try? ConflictSearch(scenario.applying($0), for: .firstConflict)
    }
    return (try #require(search), conflict)
  }

  static let stock = RacyApplication(
    testDescription: "a lost update behind a guard",
    schema:
      "CREATE TABLE stock (id int PRIMARY KEY, units int NOT NULL); CREATE TABLE sales (id uuid PRIMARY KEY, item int NOT NULL REFERENCES stock)",
    data: "INSERT INTO stock VALUES (1, 1), (2, 1)", params: "{id: uuid, item: {range: [1, 2]}}",
    sql: """
      SELECT units FROM stock WHERE id = :item;
      ABORT IF :units < 1;
      UPDATE stock SET units = :units - 1 WHERE id = :item;  -- save()
      INSERT INTO sales VALUES (:id, :item);
      """,
    rule: "SELECT id FROM stock s WHERE units + (SELECT count(*) FROM sales WHERE item = s.id) <> 1"
  )

  static let stockWithPause = RacyApplication(
    testDescription: "the same across a pause", schema: stock.schema,
    data: "INSERT INTO stock VALUES (1, 2), (2, 2)", params: stock.params,
    sql: stock.sql.replacing("UPDATE", with: "COMMIT;\nSELECT pg_sleep(0.3);\nUPDATE"),
    rule: stock.rule.replacing("<> 1", with: "<> 2 OR units < 0"))

  static let views = RacyApplication(
    testDescription: "a lost update across a pause",
    schema:
      "CREATE TABLE pages (id int PRIMARY KEY, views int NOT NULL); CREATE TABLE visits (id uuid PRIMARY KEY, page int NOT NULL)",
    data: "INSERT INTO pages VALUES (1, 0), (2, 0)", params: "{id: uuid, page: {range: [1, 2]}}",
    sql: """
      SELECT p.views + 1 AS next FROM pages p WHERE p.id = :page;
      COMMIT;
      SELECT pg_sleep(0.3);
      UPDATE pages SET views = :next WHERE id = :page;
      INSERT INTO visits VALUES (:id, :page);
      """,
    rule: "SELECT id FROM pages p WHERE views <> (SELECT count(*) FROM visits WHERE page = p.id)")

  static let tallies = RacyApplication(
    testDescription: "an insert or an update",
    schema: "CREATE TABLE tallies (id serial PRIMARY KEY, word text NOT NULL, n int NOT NULL)",
    data: "INSERT INTO tallies (word, n) VALUES ('the', 1)", params: "{word: {choice: [a, an]}}",
    sql: """
      SELECT n FROM tallies WHERE word = :word;
      IF :n IS NULL THEN
        INSERT INTO tallies (word, n) VALUES (:word, 1);
      ELSE
        UPDATE tallies SET n = n + 1 WHERE word = :word;
      END IF;
      """, rule: "SELECT word FROM tallies GROUP BY word HAVING count(*) > 1")

  static let teams = RacyApplication(
    testDescription: "a limit on the children of a row",
    schema:
      "CREATE TABLE teams (id int PRIMARY KEY); CREATE TABLE members (id uuid PRIMARY KEY, team int NOT NULL REFERENCES teams)",
    data: "INSERT INTO teams VALUES (1), (2)", params: "{id: uuid, team: {range: [1, 2]}}",
    sql: """
      ABORT IF (SELECT count(*) FROM members WHERE team = :team) >= 2;
      INSERT INTO members VALUES (:id, :team);
      """, rule: "SELECT team FROM members GROUP BY team HAVING count(*) > 2")

  static let invitations = RacyApplication(
    testDescription: "a limit without a parent row",
    schema: "CREATE TABLE invitations (id uuid PRIMARY KEY, sender text NOT NULL)",
    data: "INSERT INTO invitations VALUES (gen_random_uuid(), 'eve')",
    params: "{id: uuid, sender: {choice: [ann, bob]}}",
    sql: """
      SELECT count(*) AS sent FROM invitations WHERE sender = :sender;
      COMMIT;
      IF :sent < 2 THEN INSERT INTO invitations VALUES (:id, :sender); END IF;
      """, rule: "SELECT sender FROM invitations GROUP BY sender HAVING count(*) > 2")

  /// Three calls can stop all pumps, and two cannot.
  static let pumps = """
    regions: [a]
    strategy: {preset: postgres-streaming}
    duration: 2s
    workload:
      kind: sql
      isolation: repeatable-read
      clients-per-region: 3
      schema: CREATE TABLE pumps (id integer PRIMARY KEY, running boolean NOT NULL)
      data: INSERT INTO pumps VALUES (1, true), (2, true), (3, true)
      transactions:
        - name: service
          params: {pump: {from: pumps.id}}
          sql: |
            SELECT count(*) AS others FROM pumps WHERE running AND id <> :pump;
            ABORT IF :others < 2;
            UPDATE pumps SET running = false WHERE id = :pump;
    invariants: [{name: flow, sql: SELECT count(*) FROM pumps WHERE running, expect: ">= 1"}]
    script:
      - {at: 0s, client: a/1, transaction: service, pauses: [{after: 2, until: 300ms}], params: {pump: 1}}
      - {at: 100ms, client: a/2, transaction: service, pauses: [{after: 1, until: 400ms}], params: {pump: 3}}
      - {at: 200ms, client: a/0, transaction: service, params: {pump: 2}}
    """

  static let pair = RacyApplication(
    testDescription: "a write skew on two rows",
    schema: "CREATE TABLE lamps (id int PRIMARY KEY, lit boolean NOT NULL)",
    data: "INSERT INTO lamps VALUES (1, true), (2, true)",
    params:
      "{own: {choice: [1, 2], distribution: together}, other: {choice: [2, 1], distribution: together}}",
    sql: """
      SELECT lit FROM lamps WHERE id = :other;
      ABORT UNLESS :lit;
      UPDATE lamps SET lit = false WHERE id = :own;
      """, rule: "SELECT 1 FROM lamps HAVING NOT bool_or(lit)")
}
