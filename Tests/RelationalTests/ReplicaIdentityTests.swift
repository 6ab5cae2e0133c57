// REPLICA IDENTITY, deferrable primary keys, UNLOGGED tables, TRUNCATE and TOAST under logical replication.

import TestSupport
import Testing

@Suite struct ReplicaIdentityTests {
  static let cases: [ApplyCase] = [
    ApplyCase(
      name: "NOTHING refuses updates", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        ALTER TABLE t REPLICA IDENTITY NOTHING;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 5", "a: INSERT INTO t VALUES (3, 3)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 2|2 3|3", "1|1 2|2 3|3"]),
    ApplyCase(
      name: "NOTHING sends only inserts", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        ALTER TABLE t REPLICA IDENTITY NOTHING;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: DELETE FROM t", "a: INSERT INTO t VALUES (3, 3)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["3|3", "1|1 2|2 3|3"]),
    ApplyCase(
      name: "a cascade needs an identity", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int REFERENCES t ON DELETE CASCADE);
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: DELETE FROM t"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 2|2", "1|1 2|2"]),
    ApplyCase(
      name: "a trigger needs an identity", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN DELETE FROM u; RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: INSERT INTO t VALUES (3, 3)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 2|2", "1|1 2|2"]),
    ApplyCase(
      name: "FULL finds any equal row", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int NOT NULL, x int NOT NULL);
        ALTER TABLE t REPLICA IDENTITY FULL;
        """,
      data: "INSERT INTO t VALUES (1, 1), (1, 2);",
      steps: [
        "a: UPDATE t SET x = 7 WHERE x = 1",
        "b: UPDATE t SET x = 8 WHERE x = 1; UPDATE t SET x = 1 WHERE x = 2",
      ],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 1|7", "1|7 1|8"]),
    ApplyCase(
      name: "FULL prefers the primary key", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        ALTER TABLE t REPLICA IDENTITY FULL;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 7 WHERE id = 1", "b: UPDATE t SET x = 8 WHERE id = 1"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|8 2|2", "1|7 2|2"]),
    ApplyCase(
      name: "pglogical lacks FULL", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        ALTER TABLE t REPLICA IDENTITY FULL;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 7"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|7 2|7", "1|1 2|2"]),
    ApplyCase(
      name: "an index finds the row", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE UNIQUE INDEX i ON t (x);
        ALTER TABLE t REPLICA IDENTITY USING INDEX i;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 7 WHERE id = 1", "b: UPDATE t SET id = 5 WHERE id = 1"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|7 2|2", "2|2 5|1"]),
    ApplyCase(
      name: "an index without a primary key", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int NOT NULL, x int NOT NULL);
        CREATE UNIQUE INDEX i ON t (x);
        ALTER TABLE t REPLICA IDENTITY USING INDEX i;
        ALTER INDEX i RENAME TO j;
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, 3)", "b: INSERT INTO t VALUES (2, 3)",
        "a: UPDATE t SET id = 4",
      ],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["4|3", "4|3"]),
    ApplyCase(
      name: "a deferrable primary key repeats", preset: "postgres-logical",
      schema: "CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, x int);",
      steps: [
        "a: INSERT INTO t VALUES (1, 1)", "a: INSERT INTO t VALUES (1, 3)",
        "b: INSERT INTO t VALUES (1, 2)",
      ],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 1|2", "1|1 1|2"]),
    ApplyCase(
      name: "pglogical resolves a deferrable primary key", preset: "pglogical",
      schema: "CREATE TABLE t (id int PRIMARY KEY DEFERRABLE, x int);",
      steps: ["a: INSERT INTO t VALUES (1, 1)", "b: INSERT INTO t VALUES (1, 2)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|2", "1|2"]),
    ApplyCase(
      name: "UNLOGGED stays local", preset: "postgres-logical",
      schema: "CREATE UNLOGGED TABLE t (id int, x int);",
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 7", "b: TRUNCATE t"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|7 2|7", ""]),
    ApplyCase(
      name: "TRUNCATE of an empty table", preset: "postgres-logical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);",
      steps: ["a: TRUNCATE t", "b: INSERT INTO t VALUES (3, 3)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["3|3", ""]),
    ApplyCase(
      name: "TRUNCATE between writes", preset: "pglogical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);",
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: INSERT INTO t VALUES (3, 3); TRUNCATE t; INSERT INTO t VALUES (1, 9)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|9", "1|9"]),
    ApplyCase(
      name: "TRUNCATE rolled back", preset: "postgres-logical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);",
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: SAVEPOINT s; TRUNCATE t; ROLLBACK TO s; DELETE FROM t WHERE id = 1"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["2|2", "2|2"]),
    ApplyCase(
      name: "TRUNCATE of a referenced table", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int REFERENCES t ON DELETE CASCADE);
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: TRUNCATE t"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 2|2", "1|1 2|2"]),
    ApplyCase(
      name: "TRUNCATE CASCADE", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int REFERENCES t ON DELETE CASCADE);
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2); INSERT INTO u VALUES (1);",
      steps: ["a: TRUNCATE t CASCADE"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["", ""]),
    ApplyCase(
      name: "pglogical stops at a referenced table", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int REFERENCES t ON DELETE CASCADE);
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: TRUNCATE u, t"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["", "1|1 2|2"], stopsLink: true),
    ApplyCase(
      name: "unchanged TOAST is not sent", preset: "pglogical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int, body text);",
      data: """
        INSERT INTO t VALUES (1, 0, (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 100) n));
        """,
      steps: ["a: UPDATE t SET body = 'new'", "b: UPDATE t SET x = 1, body = body"],
      query: "SELECT x, length(body) FROM t", rows: ["1|3", "1|3200"]),
    ApplyCase(
      name: "assigned TOAST is sent", preset: "pglogical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int, body text);",
      data: """
        INSERT INTO t VALUES (1, 0, (SELECT string_agg(md5(n::text), '') FROM generate_series(1, 100) n));
        """,
      steps: ["a: UPDATE t SET body = 'new'", "b: UPDATE t SET x = 1, body = body || ''"],
      query: "SELECT x, length(body) FROM t", rows: ["1|3200", "1|3200"]),
    ApplyCase(
      name: "a compressible value is sent", preset: "pglogical",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int, body text);",
      data: "INSERT INTO t VALUES (1, 0, repeat('o', 3000));",
      steps: ["a: UPDATE t SET body = 'new'", "b: UPDATE t SET x = 1"],
      query: "SELECT x, length(body) FROM t", rows: ["1|3000", "1|3000"]),
  ]

  @Test(arguments: SampleSize.cases(oneIn: 3, of: cases)) func replicates(_ example: ApplyCase)
    throws
  { try example.check() }

  /// Each has a schema, a transaction and a part of the error.
  static let refusals: [[String]] = [
    [
      """
      CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL); CREATE INDEX i ON t (x); ALTER TABLE t REPLICA IDENTITY USING INDEX i;
      """, "SELECT 1", "needs a unique index",
    ],
    [
      "CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);", "TRUNCATE t RESTART IDENTITY",
      "RESTART IDENTITY",
    ],
  ]

  @Test(arguments: refusals) func refuses(_ example: [String]) {
    let script = PostgreSQLScript(schema: example[0], data: "", steps: [("a", example[1])])
    #expect(script.errors.contains(example[2]), "\(script.errors)")
  }
}
