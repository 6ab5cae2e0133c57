// A partitioned table is one table that accepts the rows of its partitions.

import Testing

@Suite struct PartitionTests {
  static let cases: [ApplyCase] = [
    ApplyCase(
      name: "RANGE", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
        CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, -5)", "a: INSERT INTO t VALUES (2, 10)",
        "a: INSERT INTO t VALUES (3, 20)", "a: INSERT INTO t VALUES (4, 30)",
      ],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|-5 3|20", "1|-5 3|20"]),
    ApplyCase(
      name: "DEFAULT", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
        CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
        CREATE TABLE rest PARTITION OF t DEFAULT;
        """,
      steps: ["a: INSERT INTO t VALUES (2, 10)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["2|10", "2|10"]),
    ApplyCase(
      name: "RANGE of two columns", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int NOT NULL, x int NOT NULL) PARTITION BY RANGE (id, x);
        CREATE TABLE p PARTITION OF t FOR VALUES FROM (1, 5) TO (3, 2);
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, 4)", "a: INSERT INTO t VALUES (1, 5)",
        "a: INSERT INTO t VALUES (2, 0)", "a: INSERT INTO t VALUES (3, 1)",
        "a: INSERT INTO t VALUES (3, 2)",
      ],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|5 2|0 3|1", "1|5 2|0 3|1"]),
    ApplyCase(
      name: "LIST over HASH", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int, x int) PARTITION BY LIST (x);
        CREATE TABLE p PARTITION OF t FOR VALUES IN (1, NULL) PARTITION BY HASH (id);
        CREATE TABLE p0 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 0);
        CREATE TABLE p1 PARTITION OF p FOR VALUES WITH (MODULUS 2, REMAINDER 1);
        """,
      steps: [
        "a: INSERT INTO t VALUES (1, 1)", "a: INSERT INTO t VALUES (2, 2)",
        "a: INSERT INTO t VALUES (3, NULL)",
      ],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1 3", "1 3"]),
    ApplyCase(
      name: "a moved row is a delete and an insert", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
        CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
        CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
        """,
      data: "INSERT INTO t VALUES (1, 1);",
      steps: ["a: UPDATE t SET x = 20", "b: DELETE FROM t"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|20", "1|20"]),
    ApplyCase(
      name: "pg_dump", preset: "postgres-logical",
      schema: """
        CREATE TABLE public.t (id int NOT NULL, x date NOT NULL) PARTITION BY RANGE (x);
        CREATE TABLE public.p (id int NOT NULL, x date NOT NULL);
        ALTER TABLE ONLY public.t ATTACH PARTITION public.p
          FOR VALUES FROM ('2026-01-01') TO ('2027-01-01');
        ALTER TABLE ONLY public.t ADD CONSTRAINT t_pkey PRIMARY KEY (id, x);
        ALTER TABLE ONLY public.p ADD CONSTRAINT p_pkey PRIMARY KEY (id, x);
        ALTER INDEX public.t_pkey ATTACH PARTITION public.p_pkey;
        """,
      data: """
        COPY public.p (id, x) FROM stdin;
        1\t2026-05-01
        \\.
        """,
      steps: [
        "a: INSERT INTO t VALUES (2, '2027-01-01')", "a: INSERT INTO t VALUES (3, '2026-01-01')",
      ],
      query: "SELECT id FROM t ORDER BY 1", rows: ["1 3", "1 3"]),
  ]

  @Test(arguments: cases) func replicates(_ example: ApplyCase) throws { try example.check() }

  /// Each has a schema, a transaction and a part of the error.
  static let refusals: [[String]] = [
    [
      """
      CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
      CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
      CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
      """, "SELECT * FROM low", "naming a partition",
    ],
    [
      """
      CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
      CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
      CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
      CREATE UNIQUE INDEX ON low (id);
      """, "SELECT 1", "of one partition",
    ],
    [
      """
      CREATE TABLE t (id int, x int, PRIMARY KEY (id, x)) PARTITION BY RANGE (x);
      CREATE TABLE low PARTITION OF t FOR VALUES FROM (MINVALUE) TO (10);
      CREATE TABLE high PARTITION OF t FOR VALUES FROM (20) TO (30);
      ALTER TABLE low REPLICA IDENTITY FULL;
      """, "SELECT 1", "differs from the others",
    ],
    [
      """
      CREATE TABLE t (id int NOT NULL, x int NOT NULL) PARTITION BY HASH (id);
      CREATE TABLE p PARTITION OF t FOR VALUES WITH (MODULUS 2, REMAINDER 0);
      """, "SELECT 1", "each remainder",
    ],
  ]

  @Test(arguments: refusals) func refuses(_ example: [String]) {
    let script = PostgreSQLScript(schema: example[0], data: "", steps: [("a", example[1])])
    #expect(script.errors.contains(example[2]), "\(script.errors)")
  }
}
