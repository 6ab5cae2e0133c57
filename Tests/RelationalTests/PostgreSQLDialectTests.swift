// PostgreSQL's dialect with replication, dumps, parameters and bad input.

import Analysis
import Foundation
import TestSupport
import Testing

@Suite struct PostgreSQLDialectTests {
  @Test(arguments: [
    ("SELECT idd FROM t", "column \"idd\" does not exist; did you mean \"id\"?", 7),
    ("SELECT cbrt(x) FROM t", "the function cbrt(integer) does not exist or is not supported", 7),
    ("SELECT x FROM t FULL JOIN t u ON true", "FULL JOIN without an equality in ON", 16),
    ("SELECT count(*) FROM t FOR UPDATE", "FOR UPDATE is not allowed with aggregates", 0),
    ("SELECT 1 FROM t LEFT JOIN t u ON u.id = t.x FOR UPDATE", "nullable side", 0),
    ("SELECT jsonb_each('{}')", "jsonb_each outside FROM", 7),
    ("SELECT x, count(*) FROM t", "column \"x\" must appear in GROUP BY", 7),
    ("UPDATE t SET x = true", "expected type integer, found boolean", 17),
    ("SELECT now() AT TIME ZONE 'CET'", "the time zone \"CET\" is not supported", 13),
    ("SELECT 'NaN'::numeric", "the number \"NaN\" is not supported", 7),
    ("SET search_path = app", "this search path is not supported", 0),
    ("SELECT date_trunc('day', '2024-03-10')", "is ambiguous; add a cast", 7),
    ("SELECT '{}' - 'a'", "is ambiguous; add a cast", 12),
    ("SELECT '2024-01-31' + now()::time", "is ambiguous; add a cast", 20),
    ("SELECT '{}' #> ARRAY['a']", "is ambiguous; add a cast", 12),
    ("SELECT :missing", "\"missing\" does not exist", 7),
  ])
  func refusesWithItsPosition(sql: String, message: String, offset: Int) throws {
    let script = PostgreSQLScript(steps: [("a", sql)])
    let line = try #require(script.text.split(separator: "\n").last { $0.contains("client:") })
    let errors = script.errors
    #expect(errors.hasPrefix("test.yaml:7:") && errors.contains(message), "\(errors)")
    guard let start = line.firstRange(of: sql)?.lowerBound else { return }
    #expect(errors.hasPrefix("test.yaml:7:\(line[..<start].count + offset + 1): "), "\(errors)")
  }

  /// PostgreSQL runs these in their order, and would end with other rows or columns.
  @Test(arguments: [
    ("INSERT INTO t VALUES (1); ALTER TABLE t ALTER x SET DEFAULT 6", "move those rows"),
    ("INSERT INTO t VALUES (1, 2); ALTER TABLE t DROP x, ADD y int", "move those rows"),
    ("INSERT INTO t VALUES (1); DROP TABLE t; CREATE TABLE t (id int)", "move those rows"),
    ("CREATE VIEW v AS SELECT * FROM t; ALTER TABLE t ADD y int", "older than a column of t"),
    (
      "ALTER TABLE t ADD n serial; SELECT setval('t_n_seq', 50); ALTER TABLE t ALTER n RESTART 7",
      "move those rows"
    ),
    ("ALTER TABLE t DISABLE TRIGGER ALL", "DISABLE TRIGGER ALL is not supported"),
  ])
  func refusesMigrationsWhoseOrderMatters(migrations: String, message: String) {
    let script = PostgreSQLScript(
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int); \(migrations);", data: "",
      steps: [("a", migrations.contains("VIEW") ? "SELECT * FROM v" : "SELECT 1")])
    #expect(script.errors.contains(message), "\(script.errors)")
  }

  /// The results would depend on PostgreSQL's plan, or on a rule that is not modeled.
  @Test(arguments: [
    ("SELECT put() FROM t", "a call of put, which writes"),
    ("SELECT put(), generate_series(1, 2)", "a call of put, which writes"),
    ("UPDATE t SET x = total()", "is not STABLE"),
    ("SELECT twin(1)", "the overloaded function twin"),
    ("SELECT replace('a'::citext, 'A', 'b')", "replace(citext, unknown, unknown) is not supported"),
    ("SELECT int8range(1, 5) @> 2", "@>(int8range, integer) does not exist"),
    ("SELECT timestamp 'infinity' + interval '1 day'", "an infinite date or timestamp"),
  ])
  func refusesCallsThatCouldDiffer(sql: String, message: String) {
    let script = PostgreSQLScript(
      schema: """
        CREATE TABLE t (id serial PRIMARY KEY, x int);
        CREATE FUNCTION put() RETURNS int LANGUAGE sql AS 'INSERT INTO t (x) VALUES (1) RETURNING id';
        CREATE FUNCTION total() RETURNS bigint LANGUAGE sql AS 'SELECT sum(x) FROM t';
        CREATE FUNCTION twin(int) RETURNS int LANGUAGE sql AS 'SELECT 1';
        CREATE FUNCTION twin(bigint) RETURNS int LANGUAGE sql AS 'SELECT 2';
        """, data: "", steps: [("a", sql)])
    #expect(script.errors.contains(message), "\(script.errors)")
  }

  @Test(arguments: ["(", "NOT ", "- ", "1 + ", "ARRAY[", "(SELECT ", "abs("])
  func refusesDeepNesting(opening: String) {
    let sql = "SELECT " + String(repeating: opening, count: 2_000) + "x"
    #expect(PostgreSQLScript(steps: [("a", sql)]).errors.contains("nesting of more than"))
  }

  @Test func aValueThatIsNotSupportedMakesTheRunInconclusive() throws {
    let script = PostgreSQLScript(
      schema: "CREATE TABLE t (id integer PRIMARY KEY, x text);",
      data: "INSERT INTO t VALUES (1, '1');",
      steps: [("a", "UPDATE t SET x = 'NaN'"), ("a", "SELECT x::numeric FROM t")])
    #expect(try script.run { _ in }.run.validity(of: "evidence") == "unknown")
  }

  @Test func readsADump() throws {
    var script = PostgreSQLScript(steps: [("a", "INSERT INTO t (note, parent) VALUES ('new', 2)")])
    script.schema =
      "CREATE TABLE t (id serial PRIMARY KEY, note text, parent integer REFERENCES t, host inet);"
    script.data = """
      \\restrict key
      SELECT pg_catalog.set_config('search_path', '', false);
      COPY public.t (id, note, parent, host) FROM stdin;
      1\ta\\tb; -- 'c\t2\t10.0.0.1
      2\t\\N\t\\N\t\\N
      \\.
      SELECT pg_catalog.setval('public.t_id_seq', 9, true);
      """
    #expect(
      try script.rows("SELECT * FROM t") == [
        "1|a\tb; -- 'c|2|10.0.0.1 2|NULL|NULL|NULL 10|new|2|NULL"
      ])
    script.data = "\\! touch file"
    #expect(script.errors.contains("the psql command \\! is not supported"))
  }

  /// In floating point, the sums depend on the order in which a region applies the changes.
  @Test func deltaColumnsAddExactly() throws {
    let steps = [("a", "0.10"), ("b", "0.20"), ("a", "0.70"), ("b", "1000.01")]
    let script = PostgreSQLScript(
      strategy: "{preset: spock, delta-columns: [t.y]}", regions: ["a", "b"],
      steps: steps.map { ($0, "UPDATE t SET y = y + \($1) WHERE id = 1") })
    #expect(try script.rows("SELECT y = 1001.01 FROM t WHERE id = 1") == ["1"])
  }

  @Test(arguments: [("'É'", "'é'", "violated"), ("'É'", "'e'", "holds")])
  func aReplicaChecksAnExpressionIndex(first: String, second: String, links: String) throws {
    let script = PostgreSQLScript(
      strategy: "{preset: postgres-logical}", regions: ["a", "b"],
      schema:
        "CREATE TABLE t (id integer PRIMARY KEY, x text); CREATE UNIQUE INDEX ON t (lower(x));",
      data: "",
      steps: [
        ("a", "INSERT INTO t VALUES (1, \(first))"), ("b", "INSERT INTO t VALUES (2, \(second))"),
      ])
    #expect(try script.run { _ in }.run.validity(of: "no-stopped-links") == links)
  }

  /// Each transaction reads both rows through an aggregate, and writes one of them.
  @Test func writeSkewThroughAnAggregateIsFound() throws {
    let steps = [("a", 1), ("b", 2)].map { region, id in
      (
        region,
        "SELECT sum(x) AS taken FROM t; ABORT IF :taken > 0; UPDATE t SET x = 1 WHERE id = \(id)"
      )
    }
    let script = PostgreSQLScript(
      strategy: "{preset: pglogical}", regions: ["a", "b"], steps: steps,
      more:
        "invariants: [{name: one, sql: \"SELECT sum(x) FROM t HAVING sum(x) > 1\"}]\nexpect: {serializable: violated}"
    )
    let run = try script.run { _ in }.run
    #expect(run.validity(of: "serializable") == "violated" && run.validity(of: "one") == "violated")
  }

  @Test(arguments: ["{kind: raft}", "{preset: galera}", "{preset: postgres-streaming}"])
  func everyRegionEndsWithTheSameRows(strategy: String) throws {
    let script = PostgreSQLScript(
      strategy: strategy, regions: ["a", "b", "c"],
      schema: """
        CREATE TABLE t (id serial PRIMARY KEY, x jsonb, y text GENERATED ALWAYS AS (x ->> 'k') STORED);
        CREATE TABLE notes (token uuid DEFAULT gen_random_uuid(), at timestamptz DEFAULT now());
        """, data: "",
      steps: [
        ("a", "INSERT INTO t (x) VALUES ('{\"k\": 1.50}'); INSERT INTO notes DEFAULT VALUES"),
        ("b", "UPDATE t SET x = x || '{\"j\": []}'; INSERT INTO notes DEFAULT VALUES"),
      ])
    let rows = try script.rows("SELECT x, y, token, at FROM t, notes ORDER BY at")
    #expect(
      rows.count == 1
        && rows.first?.components(separatedBy: "{\"j\": [], \"k\": 1.50}|1.50").count == 3,
      "\(rows)")
  }

  @Test func parametersHaveTypes() throws {
    let run = try simulate(
      """
      regions: [a]
      strategy: {kind: async-primary}
      duration: 1s
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE t (id uuid PRIMARY KEY, price numeric(6,2), day date, flag boolean)
        data: INSERT INTO t VALUES (gen_random_uuid(), 0.10, '2024-02-28', false)
        transactions:
          - params:
              {id: uuid, price: {from: t.price}, day: {from: t.day}, flag: {choice: [true]}, half: {choice: [0.5]}}
            sql: INSERT INTO t VALUES (:id, :price * 3 + :half, :day + 2, :flag)
      invariants:
        - {name: inserted, sql: "SELECT 1 FROM t WHERE price = 0.8 AND day = '2024-03-01' AND flag", expect: some}
      """)
    #expect(run.validity(of: "inserted") == "holds")
  }
}
