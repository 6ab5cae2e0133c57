// Turns a SQLite database file into SQL, without changing the file.

import CSQLite
import Histories
import Storage

/// The statements that make a SQLite database.
package struct DatabaseFile {
  private var tables: String = ""
  /// The indexes, views and triggers.
  private var others: String = ""
  package private(set) var inserts: String = ""

  package var schema: String { tables + others }
  /// The rows come before the triggers, so that they do not fire them.
  package var dump: String { tables + inserts + others }

  package init(_ file: [UInt8], readsRows: Bool) throws(SQLError) {
    do {
      var bytes = file
      // A file in WAL mode can only be read from memory as one with a rollback journal.
      if bytes.count > 19 { (bytes[18], bytes[19]) = (1, 1) }
      let connection = try Connection(path: ":memory:")
      try bytes.withUnsafeMutableBufferPointer { bytes in
        let (size, flags) = (Int64(bytes.count), UInt32(SQLITE_DESERIALIZE_READONLY))
        sqlite3_deserialize(connection.handle, "main", bytes.baseAddress, size, size, flags)
        try read(connection, readsRows: readsRows)
      }
    } catch {
      throw SQLError(
        "cannot read the SQLite database: \((error as? SQLiteError)?.message ?? "\(error)")")
    }
  }

  private mutating func read(_ connection: Connection, readsRows: Bool) throws {
    // A virtual table, such as a full-text index, stores its data in shadow tables.
    let objects = try connection.rows(
      """
      SELECT sql, name, type FROM sqlite_schema s WHERE sql NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'
      AND NOT EXISTS (SELECT 1 FROM sqlite_schema v WHERE v.sql LIKE 'CREATE VIRTUAL%'
        AND s.sql LIKE 'CREATE TABLE ''' || v.name || '_%')
      """)
    for object in objects {
      guard object[2] == "table" else {
        others += object[0] + "\n;\n"
        continue
      }
      tables += object[0] + "\n;\n"
      guard readsRows, !object[0].hasPrefix("CREATE VIRTUAL") else { continue }
      let columns = try connection.rows(
        "SELECT name FROM pragma_table_xinfo(?) WHERE hidden = 0", [.text(object[1])]
      ).map { $0[0].quotedName }
      let (table, values) = (object[1].quotedName, columns.map { "quote(\($0))" })
      for row in try connection.rows("SELECT \(values.joined(separator: ", ")) FROM \(table)") {
        inserts +=
          "INSERT INTO \(table) (\(columns.joined(separator: ", "))) VALUES (\(row.joined(separator: ", ")));\n"
      }
    }
  }
}
