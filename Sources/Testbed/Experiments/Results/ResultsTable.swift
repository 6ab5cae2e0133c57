// The columns of a table in a results file, as SQLite reports them. They depend on the build that wrote the file.

import Histories
import Storage

/// A table of an open database.
struct ResultsTable {
  struct Column {
    let name: String
    /// The declared type, which may be empty.
    let type: String
    let isRequired: Bool
    let isKey: Bool

    /// The name as an SQL identifier.
    var sql: String { Escape.sqlName(name) }
  }

  let name: String
  /// Empty if the database has no such table.
  let columns: [Column]

  init(_ name: String, in database: String = "main", of connection: Connection) throws {
    self.name = name
    columns = try connection.rows(
      #"SELECT name, type, "notnull", pk FROM pragma_table_info(?, ?)"#,
      [.text(name), .text(database)]
    ).map { Column(name: $0[0], type: $0[1], isRequired: $0[2] != "0", isKey: $0[3] != "0") }
  }

  /// Returns the tables of `ResultsSchema`, each with its CREATE TABLE statement.
  static func current() throws -> [(table: ResultsTable, definition: String)] {
    let connection = try Connection(path: ":memory:")
    try connection.execute(ResultsSchema.text)
    return try connection.rows("SELECT name, sql FROM sqlite_master WHERE type = 'table'")
      .map { (try ResultsTable($0[0], of: connection), $0[1]) }
  }

  /// Returns this table's columns that another table lacks. SQLite ignores case in names.
  func columns(missingFrom other: ResultsTable) -> [Column] {
    let names = Set(other.columns.map { $0.name.lowercased() })
    return columns.filter { !names.contains($0.name.lowercased()) }
  }
}
