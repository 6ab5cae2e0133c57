import SQLSyntax
import SchemaImport
import Testing

@Suite struct ExpressionTests {
  @Test(arguments: [
    ("text", "(x)::text = ANY ((ARRAY['a'::character varying, 'b'])::text[])", "'b'", "'c'"),
    ("text", "x <> ALL ('{a,b}'::text[])", "'c'", "'a'"),
    ("text", "char_length(btrim(x)) > 0", "' a'", "'  '"),
    ("text", "TRIM(BOTH FROM x) <> ''::text", "'a'", "' '"),
    ("text", #"x ~~ 'a\_*%'::text"#, "'a_*z'", "'A_*z'"),
    ("text", "x NOT ILIKE 'a%'", "'b'", "'Ab'"),
    ("text", #"x = E'it\'s\x21'"#, "'it''s!'", "'its'"),
    ("numeric", "x / 2 > 2", "5", "4"),
    ("int", "x / 2 > 2", "6", "5"),
    ("int", "x - (1 - 2) * - -3 = 4", "1", "7"),
    ("int", "(x > 0) = (x > 5)", "6", "1"),
    ("int", "x NOT BETWEEN '-1'::integer AND 1", "2", "-1"),
    ("int", "greatest(x, 1) IS NOT DISTINCT FROM 1", "NULL", "2"),
    ("int", "num_nonnulls(x, NULL) = 1", "0", "NULL"),
    ("int", "CASE WHEN x > 0 THEN x % 2 = 0 ELSE false END", "2", "0"),
    ("boolean", "x IS NOT FALSE", "NULL", "0"),
    ("boolean", "x = 't'", "1", "0"),
  ])
  func aCheckRetainsItsMeaning(type: String, check: String, good: String, bad: String) throws {
    let database = try Database("CREATE TABLE t (x \(type) CHECK (\(check)))", .postgres)
    database.run("INSERT INTO t VALUES (\(good))")
    #expect(database.refuses("INSERT INTO t VALUES (\(bad))", "CHECK"))
  }

  @Test(arguments: [
    "\"missing\" > 0", "at < now()", "at + interval '1 day' > at", "at - at > 0", "x IN (SELECT 1)",
    "count(x) > 0", "lower(x, x) = 1", "custom(x)", "x > ANY (ARRAY[1])",
    String(repeating: "abs(", count: 40) + "x" + String(repeating: ")", count: 40) + " > 0",
    String(repeating: "NOT ", count: 2000) + "true", "x" + String(repeating: " + x", count: 1200),
  ])
  func anUntranslatableCheckIsListed(check: String) throws {
    let database = try Database(
      "CREATE TABLE t (x int, at timestamp, CONSTRAINT c CHECK (\(check)))", .postgres)
    #expect(database.losses == ["check c"])
    database.run("INSERT INTO t VALUES (1, NULL)")
  }

  @Test func aDefaultCanShiftTheClock() throws {
    let database = try Database(
      """
      CREATE TABLE t (a timestamp DEFAULT now() + interval '2 days',
        b timestamp DEFAULT (now() - '12:00:00'::interval), c date DEFAULT now() + interval '1 mon')
      """)
    #expect(database.losses == ["default c"])
    database.run("INSERT INTO t DEFAULT VALUES")
    #expect(database.rows("SELECT round(julianday(a) - julianday(b), 1) FROM t") == ["2.5"])
  }

  @Test func generatedColumnsAreComputedOrListed() throws {
    let database = try Database(
      """
      CREATE TABLE t (a int, b int GENERATED ALWAYS AS (a * 2) STORED,
        c tsvector NOT NULL GENERATED ALWAYS AS (to_tsvector(a)) STORED)
      """, .postgres)
    #expect(database.losses == ["generated column c"])
    database.run("INSERT INTO t (a) VALUES (2)")
    #expect(database.rows("SELECT b FROM t") == ["4"])
  }
}
