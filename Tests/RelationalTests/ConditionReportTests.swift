// What the engines report about the conditions of calls, and what the search makes of that.

import Analysis
import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import TestSupport
import Testing

@Suite struct ConditionReportTests {
  static func scenario(
    dialect: String = "postgresql", schema: String = "", params: String = "", sql: String,
    strategy: String = "{kind: crdt, delta-columns: [stock.n]}", more: String = ""
  ) throws -> Scenario {
    let text = """
      regions: [a, b]
      strategy: \(strategy)
      duration: 2s
      workload:
        kind: sql
        dialect: \(dialect)
        schema: |
          CREATE TABLE stock (id integer PRIMARY KEY, n integer);
          \(schema)
        data: INSERT INTO stock VALUES (1, 3), (2, 3)
        transactions:
          - name: call
            params: {id: {range: [1, 2]}, \(params)}
            sql: \(sql)
      invariants: [{name: rule, sql: SELECT id FROM stock WHERE n < 0}]
      \(more)
      """
    return try loadFirst(text, file: "test.yaml")
  }

  static let raft = "{kind: raft}"

  @Test(.slow, arguments: ["postgresql", "sqlite"]) func eachConditionHasItsLineAndItsResults(
    dialect: String
  ) throws {
    let sql =
      "SELECT n FROM stock WHERE id = :id; ABORT IF :n = 0; UPDATE stock SET n = n - 1 WHERE id = :id"
    let search = try ConflictSearch(Self.scenario(dialect: dialect, sql: sql, strategy: Self.raft))
    let conditions = search.coverage.conditions
    #expect(conditions.allSatisfy { $0.place == "call, line 1" })
    #expect(conditions.filter { !$0.isSearch }.map(\.onlyResult) == [nil])
    #expect(Set(conditions.filter(\.isSearch).map(\.onlyResult)) == [true])
    #expect(search.verdict == .holds)
  }

  @Test(
    .slow,
    arguments: [
      (
        "postgresql",
        "CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.n < 0 THEN RAISE EXCEPTION 'no'; END IF; RETURN NEW; END $$; CREATE TRIGGER t BEFORE UPDATE ON stock FOR EACH ROW EXECUTE FUNCTION f();"
      ),
      (
        "sqlite",
        "CREATE TRIGGER t BEFORE UPDATE ON stock WHEN NEW.n < 0 BEGIN SELECT RAISE(ABORT, 'no'); END;"
      ),
    ])
  func aGuardInATriggerIsReached(dialect: String, schema: String) throws {
    let sql = "UPDATE stock SET n = n - 1 WHERE id = :id"
    let sound = try ConflictSearch(
      Self.scenario(dialect: dialect, schema: schema, sql: sql, strategy: Self.raft))
    #expect(
      sound.coverage.conditions.contains { $0.text.contains("n < 0") && $0.onlyResult == nil })
    #expect(sound.verdict == .holds)
  }

  /// No call finds the one number in a billion whose remainders fit.
  @Test(.slow) func aConditionWithOneResultIsAGap() throws {
    let sql =
      "UPDATE stock SET n = n + CASE WHEN :x % 99991 + :x % 9973 = 3 THEN -9 ELSE 1 END WHERE id = :id"
    let search = try ConflictSearch(
      Self.scenario(params: "x: {range: [300000, 900000000]}", sql: sql))
    #expect(search.verdict != .holds)
    #expect(
      search.gaps.allSatisfy {
        $0.kind == .conditionNotReached && $0.reason.contains("call, line 1")
      })
  }

  /// Two calls must prepare rows that no small choice of keys has together.
  @Test(.slow) func aSerialRunPreparesTheRows() throws {
    let scenario = try Self.scenario(sql: "SELECT 1", strategy: "{kind: crdt}").changed(by: [
      "workload.data='INSERT INTO stock SELECT i, 0 FROM generate_series(1, 20) i'",
      """
      workload.transactions=[{name: prepare, params: {id: {from: stock.id}}, sql: "UPDATE stock SET n = 1 WHERE id = :id AND n = 0"}, \
      {name: finish, params: {id: {from: stock.id}}, sql: "UPDATE stock SET n = 2 WHERE id = :id AND n = 1 AND NOT EXISTS (SELECT FROM stock WHERE id % 10 = :id % 10 AND n = 2)"}]
      """,
      "invariants.0.sql='SELECT id % 10 FROM stock WHERE n = 2 GROUP BY 1 HAVING count(*) > 1'",
    ])
    #expect(try ConflictSearch(scenario).conflicts.map(\.transactions) == [["finish"]])
  }

  /// Each call moves the stored time, which then seems to approach the clock.
  @Test(.slow) func aRenewalApproachesNoGuard() throws {
    let scenario = try Self.scenario(
      schema:
        "CREATE TABLE lease (id integer PRIMARY KEY, ends timestamptz); CREATE TABLE log (id uuid PRIMARY KEY);",
      params: "entry: uuid",
      sql:
        "INSERT INTO lease VALUES (1, now()) ON CONFLICT (id) DO UPDATE SET ends = greatest(lease.ends, now()); INSERT INTO log VALUES (:entry); UPDATE stock SET n = n + 1"
    )
    #expect(try ConflictSearch(scenario).verdict == .holds)
  }

  /// Two calls of different homes meet on one of 300 rows only by chance.
  @Test(.slow) func rowsThatRandomChoosesAreFound() throws {
    let scenario = try Self.scenario(
      sql:
        "SELECT 1 + floor(random() * 300)::integer AS own; UPDATE stock SET n = n - 1 WHERE id = :own AND n > 0",
      more: "homes: {by: {call: id}}"
    ).changed(by: ["workload.data='INSERT INTO stock SELECT i, 1 FROM generate_series(1, 300) i'"])
    let conflict = try #require(ConflictSearch(scenario).conflicts.first)
    #expect(
      try Runner.run(scenario.changed(by: conflict.overrides), seed: 77).run.validity(of: "rule")
        == "violated")
  }

  /// The keys 1 and 3 have the same home unless the scenario says otherwise.
  @Test(.slow) func differentKeysMayHaveDifferentHomes() throws {
    func search(_ keys: String) throws -> ConflictSearch {
      try ConflictSearch(
        Self.scenario(
          params: "user: {choice: [1, 3]}",
          sql: "UPDATE stock SET n = n - 1 WHERE id = :id AND n > 0 AND :user > 0",
          more: "homes: {by: {call: user}\(keys)}"))
    }
    #expect(try search("").conflicts.map { $0.script["homes"]?["keys"] != nil } == [true])
    #expect(try search(", keys: {1: a, 3: a}").verdict == .holds)
  }

  @Test(.slow) func limitsOnMetricsAreListedAsUntested() throws {
    let scenario = try Self.scenario(
      sql: "UPDATE stock SET n = n + 1 WHERE id = :id", strategy: Self.raft,
      more: "expect: {serializable: holds, write-p99: '< 1ms'}")
    let search = try ConflictSearch(scenario, for: .expectations)
    #expect(search.untested == ["write-p99"] && search.verdict == .holds)
    #expect(search.verdict(on: "serializable") == .holds)
  }

  @Test(.slow) func aRunWhoseRulesHeldGetsAShortSearch() throws {
    let scenario = try Self.scenario(sql: "UPDATE stock SET n = n - 1 WHERE id = :id AND n > 0")
      .changed(by: [
        "workload.data='INSERT INTO stock VALUES (1, 500), (2, 500)'", "workload.think=1s",
      ])
    let design = (scenario: scenario, run: try Runner.run(scenario, seed: 1).run)
    #expect(design.run.validity(of: "rule") == "holds")
    let searched = try ConflictGlance(at: scenario).completing(design.run)
    #expect(searched.validity(of: "rule") == "violated" && searched.verdict == .violated)
    #expect(searched.conflicts.map(\.condition) == ["if call runs twice at the same time"])
  }
}
