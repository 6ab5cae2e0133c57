import SQLSyntax
import SchemaImport
import Testing

@Suite struct TriggerTests {
  private func database(_ body: String, timing: String = "AFTER") throws -> Database {
    try Database(
      """
      CREATE TABLE t (id int PRIMARY KEY, n int);
      CREATE TABLE log (op text, n int);
      CREATE FUNCTION f() RETURNS trigger LANGUAGE plpgsql AS $body$ \(body) $body$;
      CREATE TRIGGER g \(timing) INSERT OR UPDATE OR DELETE ON t FOR EACH ROW EXECUTE FUNCTION f();
      """)
  }

  @Test func branchesFollowTheEventAndTheRow() throws {
    let database = try database(
      """
      BEGIN
        IF TG_OP = 'DELETE' THEN
          DELETE FROM log l WHERE l.op = 'INSERT' AND l.n = OLD.id;
          RETURN OLD;
        ELSIF NEW.n < 0 THEN
          RAISE EXCEPTION 'negative';
        ELSIF TG_OP = 'UPDATE' AND NEW.n = OLD.n THEN
          RETURN NEW;
        END IF;
        INSERT INTO log VALUES (TG_OP, NEW.id);
        RETURN NEW;
      END;
      """)
    #expect(database.losses == [])
    database.run("INSERT INTO t VALUES (1, 0), (2, NULL); UPDATE t SET n = 0")
    #expect(database.rows("SELECT * FROM log") == ["INSERT|1", "INSERT|2", "UPDATE|2"])
    #expect(database.refuses("UPDATE t SET n = -1", "negative"))
    database.run("DELETE FROM t WHERE id = 1")
    #expect(database.rows("SELECT * FROM log") == ["INSERT|2", "UPDATE|2"])
  }

  @Test(arguments: [
    "DECLARE x int; BEGIN RETURN coalesce(NEW, OLD); END",
    "BEGIN NEW.n := 1; RETURN coalesce(NEW, OLD); END",
    "BEGIN RETURN NULL; END",
    "BEGIN UPDATE missing SET n = 1; END",
    "BEGIN PERFORM pg_notify('a', 'b'); END",
    "BEGIN IF EXISTS (SELECT 1 FROM log) THEN DELETE FROM log; DELETE FROM t; END IF; END",
    "BEGIN 'open",
  ])
  func aComplexTriggerIsListed(body: String) throws {
    let database = try database(body, timing: "BEFORE")
    #expect(database.losses == ["trigger g"])
    #expect(database.schema.statements.count == 2)
  }

  @Test func triggersFireInTheOrderOfTheirNames() throws {
    let triggers = ["b", "c", "a"].map {
      """
      CREATE FUNCTION \($0)() RETURNS trigger AS $$
        BEGIN INSERT INTO log VALUES ('\($0)'); RETURN NULL; END $$ LANGUAGE plpgsql;
      CREATE TRIGGER \($0) AFTER INSERT ON t FOR EACH ROW WHEN (NEW.n > 0) EXECUTE PROCEDURE \($0)();
      """
    }
    let database = try Database(
      "CREATE TABLE t (n int); CREATE TABLE log (name text);" + triggers.joined()
        + "ALTER TABLE t ENABLE ALWAYS TRIGGER a")
    database.run("INSERT INTO t VALUES (0), (1)")
    #expect(database.rows("SELECT * FROM log") == ["a", "b", "c"])
    #expect(database.losses == ["trigger a"])
  }
}
