// The layout that the parser derives from SQLite's DDL, against what SQLite itself reports.

import Relational
import Simulation
import Storage
import TestSupport
import Testing

@Suite struct TableLayoutTests {
  private static let types = [
    "", "INTEGER", "integer", "\"INTEGER\"", "INT", "VARCHAR(10)", "DECIMAL(10, 2)",
    "double precision",
  ]
  private static let options = [
    "", "", "NOT NULL", "NOT NULL ON CONFLICT IGNORE", "NULL", "UNIQUE",
    "UNIQUE ON CONFLICT REPLACE",
    "PRIMARY KEY", "PRIMARY KEY DESC", "PRIMARY KEY ASC ON CONFLICT FAIL",
    "PRIMARY KEY AUTOINCREMENT",
    "DEFAULT -1", "DEFAULT 'a,b'", "DEFAULT (1 + 2)", "DEFAULT word", "DEFAULT x'00'",
    "DEFAULT 0x1F",
    "DEFAULT CURRENT_TIMESTAMP", "COLLATE nocase", "CONSTRAINT c",
    "CHECK (a IN (1, 2) OR a GLOB '*')",
    "CHECK (a NOT NULL AND a IS 1 == 1)", "REFERENCES p", "AS (1 || 'x')",
    "GENERATED ALWAYS AS (2) STORED",
    "REFERENCES [P] (k) ON DELETE SET NULL MATCH simple DEFERRABLE INITIALLY DEFERRED",
    "NOT DEFERRABLE",
  ]
  private static let constraints = [
    "PRIMARY KEY (a)", "PRIMARY KEY (A DESC)", "PRIMARY KEY (\"key\" COLLATE nocase, a)",
    "UNIQUE (a)",
    "PRIMARY KEY (a AUTOINCREMENT)", "CONSTRAINT u UNIQUE ('a', [end]) ON CONFLICT IGNORE",
    "UNIQUE (a COLLATE rtrim)", "CHECK (a > 0) UNIQUE (`end`)", "CHECK (key ->> '$.a' ISNULL)",
    "FOREIGN KEY (a) REFERENCES p (k) ON UPDATE CASCADE ON DELETE RESTRICT",
  ]
  private static let endings = [
    "", "", " WITHOUT ROWID", "; CREATE UNIQUE INDEX i ON t (key DESC, a) WHERE a > 0",
    "; CREATE UNIQUE INDEX i ON t (a COLLATE nocase)", "; ALTER TABLE t RENAME a TO \"b c\"",
    "; ALTER TABLE t ADD d DEFAULT 5 REFERENCES p",
  ]

  /// What SQLite's pragmas say of the table `t`.
  private func reported(_ database: Connection) throws -> [String] {
    let columns = try database.rows(
      "SELECT name, upper(type), \"notnull\" OR pk, dflt_value, hidden > 0 FROM pragma_table_xinfo('t')"
    )
    let key = try database.rows("SELECT cid FROM pragma_table_xinfo('t') WHERE pk ORDER BY pk")
    let indexes = try database.rows(
      """
      SELECT iif(i.origin = 'pk', 'key', 'unique'),
        (SELECT group_concat(cid || upper(coll), ' ') FROM pragma_index_xinfo(i.name) WHERE key)
      FROM pragma_index_list('t') i
      """)
    let references = try database.rows(
      "SELECT \"from\", on_delete FROM pragma_foreign_key_list('t') ORDER BY id DESC")
    return (columns + key).map { $0.joined(separator: " ") }
      + indexes.map { $0.joined(separator: " ") }.sorted()
      + references.map { $0.joined(separator: " ") }
  }

  private func derived(_ table: SQLTable) -> [String] {
    func index(_ kind: String, _ columns: [Int], _ collations: [String]) -> String {
      "\(kind) " + zip(columns, collations).map { "\($0)\($1)" }.joined(separator: " ")
    }
    let columns = table.declaredColumns.map {
      "\($0.name) \($0.type) \($0.isNotNull ? 1 : 0) \($0.defaultValue ?? "NULL") \($0.isGenerated ? 1 : 0)"
    }
    let primary = table.keyCollations.isEmpty ? [] : [index("key", table.key, table.keyCollations)]
    return columns + (table.hasPrimaryKey ? table.key.map(String.init) : [])
      + (primary + table.uniques.map { index("unique", $0.columns, $0.collations) }).sorted()
      + table.foreignKeys.map { "\(table.columns[$0.columns[0]].name) \($0.onDelete)" }
  }

  @Test func equalsSQLitesOwnDescription() throws {
    var (random, compared) = (Random(seed: 59), 0)
    func draw(_ choices: [String]) -> String { choices[Int(random.next() % UInt64(choices.count))] }
    let count = SampleSize.of(quick: 150, full: 600)
    for _ in 0..<count {
      let columns = ["a", "key", "end"].map {
        "\($0) \(draw(Self.types)) \(draw(Self.options)) /* , */ \(draw(Self.options))"
      }
      let elements = columns + (0..<random.next() % 3).map { _ in draw(Self.constraints) }
      let ddl =
        "CREATE TABLE p (k PRIMARY KEY); CREATE TABLE t (\(elements.joined(separator: ", ")))"
        + draw(Self.endings)
      let database = try Connection(path: ":memory:")
      guard (try? database.execute(ddl)) != nil else { continue }
      let tables = try #require(try? UserDatabase(schema: ddl).tables, "\(ddl)")
      #expect(try derived(tables[1]) == reported(database), "\(ddl)")
      compared += 1
    }
    #expect(compared > count / 6)
  }
}
