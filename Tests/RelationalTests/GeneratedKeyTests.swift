// Keys that the database chooses: sequences, AUTO_INCREMENT and SQLite's INTEGER PRIMARY KEY.

import Testing

@Suite struct GeneratedKeyTests {
  private let interleaved = "{preset: pglogical, sequences: interleaved}"

  @Test(arguments: [
    "id INTEGER PRIMARY KEY, x INTEGER", "id INTEGER PRIMARY KEY AUTOINCREMENT NOT NULL, x INTEGER",
    "x INTEGER, id INTEGER, PRIMARY KEY (id)", "id int AUTO_INCREMENT PRIMARY KEY, x int",
  ])
  func interleavedKeysAreNewAndDistinct(columns: String) throws {
    let insert = "INSERT INTO t (x) VALUES (1), (1); INSERT INTO t (x) SELECT 1"
    let script = SQLScript(
      strategy: interleaved, schema: "CREATE TABLE t (\(columns));",
      data: "INSERT INTO t (id, x) VALUES (1, 0), (7, 0);", steps: [("a", insert), ("b", insert)])
    #expect(try script.rows("SELECT id FROM t WHERE x ORDER BY id") == ["8 9 10 11 12 13"])
  }

  @Test func aGeneratedKeyCanBeReadAndIsUsedByTriggers() throws {
    let insert =
      "INSERT INTO t VALUES (NULL, 0); UPDATE t SET x = id WHERE id = last_insert_rowid()"
    let script = SQLScript(
      strategy: interleaved,
      schema:
        "CREATE TABLE t (id INTEGER PRIMARY KEY, x); CREATE TABLE log (id INTEGER PRIMARY KEY, t); "
        + "CREATE TRIGGER note AFTER INSERT ON t BEGIN INSERT INTO log (t) VALUES (new.id); END;",
      data: "INSERT INTO log VALUES (20, 0);", steps: [("a", insert), ("b", insert)])
    #expect(
      try script.rows("SELECT * FROM t JOIN log ON log.t = t.id ORDER BY 1") == [
        "1|1|21|1 2|2|22|2"
      ])
  }

  @Test func sqlThatUsesTheRowIDStillRuns() throws {
    let script = SQLScript(
      strategy: interleaved, steps: [("a", "UPDATE t SET x = 5 WHERE rowid = 1")])
    #expect(try script.rows("SELECT x FROM t") == ["5"])
    #expect(try script.warnings().contains { $0.hasSuffix("the SQL uses rowid.") })
  }

  @Test(arguments: ["postgres-streaming", "galera"])
  func autoIncrementContinuesAboveAnExplicitKey(preset: String) throws {
    let script = SQLScript(
      strategy: "{preset: \(preset)}", regions: ["a"],
      schema: "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, x int);",
      data: "INSERT INTO t VALUES (3, 0); INSERT INTO t (x) VALUES (0);",
      steps: [("a", "INSERT INTO t VALUES (50, 0)"), ("a", "INSERT INTO t (x) VALUES (0)")],
      faults: "")
    #expect(try script.rows("SELECT id FROM t ORDER BY id") == ["3 4 50 51"])
  }

  @Test(arguments: [(100, "3 100 101"), (2, "3 4 5")])
  func autoIncrementStartsAtTheTablesOption(first: Int, keys: String) throws {
    let script = SQLScript(
      strategy: "{preset: galera}", regions: ["a"],
      schema:
        "CREATE TABLE t (id int AUTO_INCREMENT PRIMARY KEY, x int) ENGINE=InnoDB AUTO_INCREMENT=\(first);",
      data: "INSERT INTO t VALUES (3, 0);", steps: [("a", "INSERT INTO t (x) VALUES (0), (0)")],
      faults: "")
    #expect(try script.rows("SELECT id FROM t ORDER BY id") == [keys])
  }

  /// Measured on PostgreSQL 18.6: the standby issues 34 after the primary has issued 1.
  @Test(arguments: [(3, "34"), (33, "34"), (34, "67")])
  func aPromotedStandbySkipsTheValuesThatWereLogged(rows: Int, next: String) throws {
    let values = Array(repeating: "(0)", count: rows).joined(separator: ", ")
    let script = SQLScript(
      strategy: "{preset: postgres-streaming}",
      schema: "CREATE TABLE t (id serial PRIMARY KEY, x integer);", data: "",
      steps: [("a", "INSERT INTO t (x) VALUES \(values)"), ("b", "INSERT INTO t (x) VALUES (1)")],
      interval: 3_000, faults: "{at: 4s, for: 2500ms, crash: a}, {at: 4500ms, promote: b}")
    #expect(try script.rows("SELECT id FROM t WHERE x = 1").subtracting([""]) == [next])
    #expect(try script.rows("SELECT max(id) FROM t WHERE x = 0") == ["\(rows)"])
  }
}
