// ENABLE ALWAYS and ENABLE REPLICA triggers fire when a replicated change is applied.

import Testing

@Suite struct ReplicaTriggerTests {
  static let cases: [ApplyCase] = [
    ApplyCase(
      name: "ALWAYS repeats a write and stops", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.id); RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE ALWAYS TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["1", ""], stopsLink: true),
    ApplyCase(
      name: "pglogical resolves the repeated write", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.id); RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE ALWAYS TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)", "b: INSERT INTO t VALUES (2, 2)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["1 2", "1 2"]),
    ApplyCase(
      name: "REPLICA writes are not sent on", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id serial PRIMARY KEY, n int);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u (n) SELECT count(*) FROM t; RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)", "a: INSERT INTO t VALUES (2, 2)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["", "1|1 2|2"]),
    ApplyCase(
      name: "BEFORE changes or skips the row", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF NEW.id = 2 THEN RETURN NULL; END IF; NEW.x := 9; RETURN NEW; END $$;
        CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)", "a: INSERT INTO t VALUES (2, 2)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1 2|2", "1|9"]),
    ApplyCase(
      name: "an error stops the link", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN IF (SELECT count(*) FROM t) > 1 THEN RAISE 'full'; END IF; RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE ALWAYS TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)", "b: INSERT INTO t VALUES (2, 2)"],
      query: "SELECT * FROM t ORDER BY 1, 2", rows: ["1|1", "2|2"], stopsLink: true),
    ApplyCase(
      name: "UPDATE OF fires", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.x); RETURN NEW; END $$;
        CREATE TRIGGER g AFTER UPDATE OF x ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 5 WHERE id = 1"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["", "5"]),
    ApplyCase(
      name: "pglogical skips UPDATE OF", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.x); RETURN NEW; END $$;
        CREATE TRIGGER g AFTER UPDATE OF x ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 5 WHERE id = 1"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["", ""]),
    ApplyCase(
      name: "BEFORE UPDATE fires for the loser", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.x); RETURN NEW; END $$;
        CREATE TRIGGER g BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      data: "INSERT INTO t VALUES (1, 1), (2, 2);",
      steps: ["a: UPDATE t SET x = 5 WHERE id = 1", "b: UPDATE t SET x = 6 WHERE id = 1"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["6", "5"]),
    ApplyCase(
      name: "BEFORE INSERT fires in a conflict", preset: "pglogical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.x); RETURN NEW; END $$;
        CREATE TRIGGER g BEFORE INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)", "b: INSERT INTO t VALUES (1, 2)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["2", "1"]),
    ApplyCase(
      name: "pgactive fires no trigger", preset: "pgactive",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u VALUES (NEW.x); RETURN NEW; END $$;
        CREATE TRIGGER g AFTER INSERT ON t FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE ALWAYS TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["1", "1"]),
    ApplyCase(
      name: "a deferred trigger fires at commit", preset: "postgres-logical",
      schema: """
        CREATE TABLE t (id int PRIMARY KEY, x int NOT NULL);
        CREATE TABLE u (id int PRIMARY KEY);
        CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $$ BEGIN INSERT INTO u SELECT NEW.id * 10 + count(*) FROM t; RETURN NEW; END $$;
        CREATE CONSTRAINT TRIGGER g AFTER INSERT ON t INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION f();
        ALTER TABLE t ENABLE REPLICA TRIGGER g;
        """,
      steps: ["a: INSERT INTO t VALUES (1, 1), (2, 2)"],
      query: "SELECT * FROM u ORDER BY 1", rows: ["", "12 22"]),
  ]

  @Test(arguments: cases) func replicates(_ example: ApplyCase) throws { try example.check() }
}
