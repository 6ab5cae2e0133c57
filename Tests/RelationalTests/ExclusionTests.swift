// EXCLUDE constraints, at the origin and on apply.

import Testing

@Suite struct ExclusionTests {
  static let cases: [ApplyCase] = [
    ApplyCase(
      name: "the origin checks", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int, s int[],
          CONSTRAINT apart EXCLUDE USING gist (x WITH =, s WITH &&) WHERE (id < 9));
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, 1, '{1,2}')", "a: INSERT INTO t VALUES (2, 1, '{2,3}')",
        "a: INSERT INTO t VALUES (3, 1, '{3}')", "a: INSERT INTO t VALUES (4, 2, '{1}')",
        "a: INSERT INTO t VALUES (5, NULL, '{1}')", "a: INSERT INTO t VALUES (9, 1, '{1}')",
        "a: UPDATE t SET s = '{1}' WHERE id = 1",
      ],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1 3 4 5 9", "1 3 4 5 9"]),
    ApplyCase(
      name: "a conflict stops the links", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int, s int[],
          CONSTRAINT apart EXCLUDE USING gist (x WITH =, s WITH &&) WHERE (id < 9));
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1, '{1,2}')", "b: INSERT INTO t VALUES (2, 1, '{2}')"],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1", "2"], stopsLink: true),
    ApplyCase(
      name: "a deferrable constraint is not checked on apply", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int, s int[],
          CONSTRAINT apart EXCLUDE USING gist (x WITH =, s WITH &&) WHERE (id < 9) DEFERRABLE);
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, 1, '{1}')", "a: INSERT INTO t VALUES (3, 1, '{1}')",
        "b: INSERT INTO t VALUES (2, 1, '{1}')",
      ],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1 2", "1 2"]),
    ApplyCase(
      name: "ON CONFLICT DO NOTHING", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int, s int[],
          CONSTRAINT apart EXCLUDE USING gist (x WITH =, s WITH &&) WHERE (id < 9));
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1, '{1}'), (2, 1, '{1}') ON CONFLICT DO NOTHING"],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1", "1"]),
  ]

  @Test(arguments: cases) func replicates(_ example: ApplyCase) throws { try example.check() }
}
