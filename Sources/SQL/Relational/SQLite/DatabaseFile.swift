// Turns a SQLite database file into SQL, without changing the file.

import CSQLite
import Histories
import Storage

/// The statements that make a SQLite database.
package struct DatabaseFile {
  private let isForSQLite: Bool
  /// Whether the file's texts sort by their UTF-16 bytes.
  private var isUTF16: Bool = false
  private var tables: String = ""
  private var rows: String = ""
  /// The indexes, views and triggers.
  private var others: String = ""

  package var schema: String { marked(tables + others) }
  package var inserts: String { marked(rows) }
  /// The rows come before the triggers, so that they do not fire them.
  package var dump: String { marked(tables + rows + others) }

  /// - Parameter isForSQLite: Whether SQLite will run the statements. They then have the form of `.dump`, with rowids and the
  ///   counters of AUTOINCREMENT.
  package init(_ file: [UInt8], readsRows: Bool, isForSQLite: Bool) throws(SQLError) {
    self.isForSQLite = isForSQLite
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
    } catch { throw Self.failure(error) }
  }

  /// Lets SQLite recover a database from its journals, which changes those files. Returns its contents.
  package static func recovered(copyAt path: String, mostBytes: Int) throws(SQLError) -> [UInt8] {
    do {
      let connection = try Connection(path: path, flags: SQLITE_OPEN_READWRITE)
      let size: [[Datum]] = try connection.values(
        "SELECT page_count * page_size FROM pragma_page_count, pragma_page_size")
      guard size[0][0] <= .integer(Int64(mostBytes)) else {
        throw SQLiteError(refusing: "it exceeds the limit of \(mostBytes >> 20) MB", at: nil)
      }
      return try connection.serialized()
    } catch { throw failure(error) }
  }

  private static func failure(_ error: any Error) -> SQLError {
    SQLError("cannot read the SQLite database: \((error as? SQLiteError)?.message ?? "\(error)")")
  }

  private func marked(_ sql: String) -> String {
    isForSQLite ? "\(SQLiteDump.firstLine) \(SQLiteDump.secondLine) \(sql)COMMIT;\n" : sql
  }

  private mutating func read(_ connection: Connection, readsRows: Bool) throws {
    isUTF16 = try connection.rows("PRAGMA encoding")[0][0] != "UTF-8"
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
      try readRows(of: object[1], connection)
    }
    guard readsRows, isForSQLite, try connection.hasCounters() else { return }
    for row in try connection.values("SELECT name, seq FROM sqlite_sequence") {
      rows += "INSERT INTO sqlite_sequence VALUES (\(row[0].literal), \(row[1].literal));\n"
    }
  }

  private mutating func readRows(of name: String, _ connection: Connection) throws {
    let all: [[String]] = try connection.rows(
      "SELECT name, hidden, pk FROM pragma_table_xinfo(?)", [.text(name)])
    var names: [String] = all.filter { $0[1] == "0" }.map { $0[0] }
    let table: String = name.quotedName
    // The rowids identify the rows of a table without a key. Inserts restore them only if they count from 1.
    let hasOnlyRowIDs: Bool = all.allSatisfy { $0[2] == "0" && $0[0].lowercased() != "_rowid_" }
    if isForSQLite, hasOnlyRowIDs,
      connection.integer("SELECT min(_rowid_) <> 1 OR max(_rowid_) <> count(*) FROM \(table)") == 1
    {
      names.insert("_rowid_", at: 0)
    }
    let columns: [String] = names.map(\.quotedName)
    let list: String = columns.joined(separator: ", ")
    let query: Statement = try connection.prepare(
      "SELECT \(list) FROM \(table)\(hasOnlyRowIDs ? " ORDER BY _rowid_" : "")")
    var altered: [AlteredText] = []
    try query.eachRow(connection) {
      let values: [String] = columns.indices.map { place in
        let (literal, change) = self.literal(query, Int32(place))
        if let change,
          !altered.contains(where: { ($0.column, $0.change) == (names[place], change) })
        {
          altered.append(AlteredText(table: name, column: names[place], change: change))
        }
        return literal
      }
      rows += "INSERT INTO \(table) (\(list)) VALUES (\(values.joined(separator: ", ")));\n"
      return true
    }
    // Only SQLite's dialect reads the mark.
    if !isForSQLite, let invalid = altered.first(where: { $0.change == .repaired }) {
      throw SQLiteError(refusing: "\(invalid.subject); store it as a blob", at: nil)
    }
    if isForSQLite { rows += altered.map(\.comment).joined() }
  }

  /// Returns a value as SQL, and how a text differs from the file's.
  private func literal(_ row: Statement, _ column: Int32) -> (String, AlteredText.Change?) {
    let value: Datum = row.datum(column)
    guard case .text(let text) = value else { return (value.literal, nil) }
    let stored = UnsafeBufferPointer(
      start: sqlite3_column_text(row.handle, column),
      count: Int(sqlite3_column_bytes(row.handle, column)))
    let sortsDifferently: Bool = isUTF16 && text.unicodeScalars.contains { $0.value > 0xff }
    return (
      Self.literal(of: text),
      !text.utf8.elementsEqual(stored) ? .repaired : sortsDifferently ? .reordered : nil
    )
  }

  /// SQLite's `quote()` would cut a text at a NUL.
  private static func literal(of text: String) -> String {
    let stored: String.UTF8View = text.utf8
    guard stored.contains(0) else { return Datum.text(text).literal }
    let escaped: [UInt8] = stored.flatMap { (byte: UInt8) -> [UInt8] in
      byte == 0 ? Array("\\u0000".utf8) : byte == UInt8(ascii: "\\") ? [byte, byte] : [byte]
    }
    return "unistr(\(Datum.text(String(decoding: escaped, as: UTF8.self)).literal))"
  }
}
