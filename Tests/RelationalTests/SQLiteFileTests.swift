// Dumps and database files load as SQLite reads them. Tests/Live/loading.py compares real exports.

import Foundation
import Histories
import SQLScenarios
import Simulation
import Storage
import Testing

@testable import Relational

@Suite struct SQLiteFileTests {
  private static let schema: String = """
    CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT, v); CREATE TABLE b (id INTEGER PRIMARY KEY);
    CREATE TRIGGER f AFTER INSERT ON a BEGIN INSERT INTO b VALUES (NEW.id); END;

    """
  private static let row: String = "INSERT INTO a VALUES(1,2);\n"
  private static let counter: String = "INSERT INTO sqlite_sequence VALUES('a',7);\n"
  /// How the shell of 3.53 restores the counters.
  private static let newCounter: String = """
    PRAGMA writable_schema=ON;
    CREATE TABLE IF NOT EXISTS sqlite_sequence(name,seq);
    DELETE FROM sqlite_sequence;
    \(counter)PRAGMA writable_schema=OFF;

    """
  private static let opening: String = "PRAGMA foreign_keys=OFF;\nBEGIN TRANSACTION;\n"

  @Test(arguments: [
    ("\(row)\(counter)", ""), ("\(row)\(newCounter)", ""),
    ("\(row)INSERT INTO sqlite_stat1 VALUES('a',NULL,'1');", ""),
    ("-- A comment\n\(opening)\(schema)\(row)COMMIT;", ""),
    (row, "1"), ("\(counter)\(row)", "1"), ("INSERT INTO a VALUES (1, 2);\(counter)", "1"),
  ])
  func onlyDumpedRowsFireNoTrigger(data: String, copies: String) throws {
    let files: [String: String] = ["schema.sql": Self.schema, "d.sql": data]
    #expect(try LoadedFiles(files: files, workload: "data: d.sql").rows() == ["1|2", copies])
    guard !data.contains("CREATE TRIGGER") else { return }
    #expect(try LoadedFiles(files: ["schema.sql": Self.schema + data]).rows() == ["1|2", copies])
  }

  /// SQLite 3.40 reads the last real as its neighbour.
  @Test(arguments: [
    (#"unistr('a\u000a\\n\0041\+0000e9\U0001F600')"#, Datum.text("a\n\\nAé😀")),
    ("-Inf", .real(-.infinity)), ("'Inf'", .text("Inf")), ("0x1E", .integer(30)),
    ("2.5000000000000171e-310", .real(2.5000000000000171e-310)),
  ])
  func aDumpedValueIsExact(literal: String, value: Datum) throws {
    let dump: String = "CREATE TABLE t (v bytea); INSERT INTO t VALUES(\(literal)); COMMIT;"
    #expect(try UserDatabase(schema: Self.opening + dump).rows[0][0][0] == value)
  }

  @Test func orphanRowsLoadAndLeaveAGap() throws {
    let dump: String =
      "\(Self.opening)\(Self.schema)CREATE TABLE c (a REFERENCES a); INSERT INTO c VALUES(9); COMMIT;"
    let database = try UserDatabase(schema: dump)
    #expect(database.rows.last?.count == 1)
    #expect(database.hasOrphans)
  }

  @Test(arguments: [
    ("\(opening)\(schema)\(row)", "ends without COMMIT"),
    (#"\#(schema)INSERT INTO a VALUES(1,unistr('\u00'));"#, "invalid Unicode escape"),
    ("\(schema)PRAGMA writable_schema=ON; DELETE FROM sqlite_schema;", "may not be modified"),
    ("\(schema)INSERT INTO sqlite_schema(type)VALUES('table');", "virtual tables"),
  ])
  func aDumpThatCannotLoadIsRefused(dump: String, message: String) {
    #expect(LoadedFiles(files: ["schema.sql": dump]).error.contains(message))
  }

  @Test(arguments: [
    ("{kind: async-primary}", counter), ("{preset: pglogical}", newCounter),
    (
      "{preset: pglogical, sequences: interleaved}",
      "INSERT INTO a VALUES (7, 0); DELETE FROM a WHERE id = 7;"
    ),
  ])
  func autoincrementReusesNoKey(strategy: String, data: String) throws {
    let script = SQLScript(
      strategy: strategy, schema: "CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT, v);",
      data: Self.row + data, steps: [("a", "INSERT INTO a (v) VALUES (0)")], faults: "")
    #expect(try script.rows("SELECT id FROM a") == ["1 8"])
  }

  @Test(
    arguments: [
      "d CHECK (d IS NULL OR d <= date('now')))", "d CHECK (d IS date(d)))",
      "d, g AS (strftime('%Y') || d))", "d, g AS (time(coalesce(d, 'NOW'))) STORED)",
      "d, e DEFAULT (date('now')))", "d); CREATE INDEX i ON t (datetime(d, 'localtime'))",
      "d); CREATE INDEX i ON t (d) WHERE d > julianday()",
    ], ["NULL", "'2020-01-01'"])
  func theClockFailsWhereSQLiteRefusesIt(ending: String, value: String) throws {
    let (schema, insert) = ("CREATE TABLE t (\(ending);", "INSERT INTO t (d) VALUES (\(value));")
    var (expected, found): (String?, String?) = (nil, nil)
    do { try Connection(path: ":memory:").execute(schema + insert) } catch {
      expected = (error as? SQLiteError)?.message
    }
    do { _ = try UserDatabase(schema: schema, data: insert) } catch { found = error.error.message }
    #expect(found == expected)
  }

  @Test func aTransactionCannotCompareWithTheClockInACheck() throws {
    let script = SQLScript(
      schema: "CREATE TABLE t (d CHECK (d IS NULL OR d <= date('now')));", data: "",
      steps: [("a", "INSERT INTO t VALUES (NULL)"), ("a", "INSERT INTO t VALUES ('2020-01-01')")],
      faults: "")
    #expect(try script.rows("SELECT d FROM t") == ["NULL"])
  }

  /// Lends the path of a new database, and an open connection to it.
  private func withDatabase(_ sql: String, _ body: (String, Connection) throws -> Void) throws {
    let folder: URL = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    let path: String = folder.appending(path: "d.db").path
    let connection: Connection = try Connection(path: path)
    try connection.execute(sql)
    try withExtendedLifetime(connection) { try body(path, connection) }
  }

  private func load(_ path: String) throws -> UserDatabase {
    try UserDatabase(schema: SQLFile.read(path, part: .all, isForSQLite: true))
  }

  @Test(arguments: ["UTF-8", "UTF-16le"]) func aFileRetainsEveryValue(encoding: String) throws {
    var random: Random = Random(seed: 1)
    let values: [Datum] =
      [.text("a\0\\u0000'é"), .real(.infinity), .real(-.infinity), .blob([]), .integer(.min)]
      + (0..<100).map { _ in Datum.real(Double(bitPattern: random.next() >> 8)) }
    let ddl: String = """
      PRAGMA encoding = '\(encoding)'; CREATE TABLE t (v);
      CREATE TABLE a (id INTEGER PRIMARY KEY AUTOINCREMENT); INSERT INTO a VALUES (7); DELETE FROM a; BEGIN
      """
    try withDatabase(ddl) { path, connection in
      let rows: [[Datum]] = values.enumerated().map { [$1, .integer(Int64(2 * $0))] }
      for row in rows { try connection.run("INSERT INTO t (v, rowid) VALUES (?, ?)", row) }
      try connection.execute("COMMIT")
      let database: UserDatabase = try load(path)
      #expect(database.rows[0] == rows)
      #expect(Array(database.lastSequenceValues.values) == [7])
    }
  }

  /// UTF-16le sorts Ā (00 01) before a (61 00), and UTF-8 after it.
  @Test(arguments: [
    ("UTF-8", "CAST(x'61ff' AS TEXT)", ["v w"]), ("UTF-16le", "'Ā'", ["v w"]),
    ("UTF-8", "'Ā'", []), ("UTF-16le", "'é'", []),
  ])
  func aTextThatCannotBeRestoredLeavesAGap(encoding: String, value: String, columns: [String])
    throws
  {
    let sql: String = """
      PRAGMA encoding = '\(encoding)'; CREATE TABLE t (u, "v w"); INSERT INTO t VALUES ('a', \(value))
      """
    try withDatabase(sql) { path, _ in
      let database: UserDatabase = try load(path)
      #expect(database.rows[0].count == 1 && database.gaps.compactMap(\.column) == columns)
    }
  }

  @Test(arguments: [("DELETE", "-journal"), ("WAL", "-wal")])
  func aFileHasItsCommitsAndNoOtherChanges(mode: String, suffix: String) throws {
    // The small cache makes SQLite write uncommitted pages.
    let sql: String = """
      PRAGMA journal_mode = \(mode); PRAGMA cache_size = 1; CREATE TABLE t (n, filler);
      WITH r (n) AS (SELECT 1 UNION SELECT n + 1 FROM r WHERE n < 40)
        INSERT INTO t SELECT 1, zeroblob(2000) FROM r;
      BEGIN; UPDATE t SET n = 0
      """
    try withDatabase(sql) { path, _ in
      func files() -> [Data?] { [path, path + suffix].map(FileManager.default.contents) }
      let before: [Data?] = files()
      try FileManager.default.createSymbolicLink(atPath: path + ".link", withDestinationPath: path)
      #expect(try load(path + ".link").rows[0].map { $0[0] } == Array(repeating: 1, count: 40))
      #expect(files() == before)
    }
  }
}
