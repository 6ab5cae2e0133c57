// Reads the tables and their constraints from a SQLite database.

import Simulation
import Storage

/// Describes the user's tables.
struct SchemaInspector {
  private let connection: Connection
  private let objects: [UserDatabase.Object]

  init(_ connection: Connection, _ objects: [UserDatabase.Object]) {
    (self.connection, self.objects) = (connection, objects)
  }

  func tables() throws -> [SQLTable] {
    var tables = try objects.filter { $0.kind == "table" }.map(table)
    for index in tables.indices {
      tables[index].foreignKeys = try foreignKeys(of: tables[index], tables)
    }
    return tables
  }

  private func table(_ object: UserDatabase.Object) throws -> SQLTable {
    var table = SQLTable(name: object.name)
    let columns = try connection.rows(
      "SELECT name, type, \"notnull\", dflt_value, pk, hidden FROM pragma_table_xinfo(?)",
      [.text(object.name)])
    for row in columns {
      var column = SQLTable.Column(name: row[0], type: row[1])
      column.isNotNull = row[2] == "1" || row[4] != "0"
      column.declaresNotNull = row[2] == "1"
      column.defaultValue = row[3] == "NULL" ? nil : row[3]
      column.isGenerated = row[5] != "0"
      table.columns.append(column)
    }
    table.key = columns.indices.filter { columns[$0][4] != "0" }
      .sorted { Int(columns[$0][4]) ?? 0 < Int(columns[$1][4]) ?? 0 }
    if table.key.isEmpty {
      (table.hasPrimaryKey, table.key) = (false, [columns.count])
      table.columns.append(SQLTable.Column(name: "_rowid_", type: "INTEGER"))
    }
    let indexes = try connection.rows(
      """
      SELECT i.name, i.origin FROM pragma_index_list(?) i LEFT JOIN sqlite_schema s ON s.name = i.name
      WHERE i."unique" ORDER BY s.rowid
      """, [.text(object.name)])
    for index in indexes {
      let unique = try unique(named: index[0], of: table)
      if index[1] == "pk" {
        table.keyCollations = unique.collations
      } else {
        table.uniques.append(unique)
      }
    }
    let tokens = SQLToken.all(in: object.sql)
    table.isAutoincrement = tokens.contains { $0.key == "autoincrement" }
    table.checks = tokens.indices.dropLast().filter { tokens[$0].key == "check" }.map {
      object.sql[tokens[$0 + 2..<tokens.closing($0 + 1)]]
    }
    return table
  }

  private func unique(named name: String, of table: SQLTable) throws -> SQLTable.Unique {
    var unique = SQLTable.Unique()
    for row in try connection.rows(
      "SELECT cid, coll FROM pragma_index_xinfo(?) WHERE key", [.text(name)])
    {
      guard let column = Int(row[0]), column >= 0 else { continue }
      unique.columns.append(column)
      unique.collations.append(row[1].uppercased())
      unique.terms.append(table.columns[column].name)
    }
    guard let sql = objects.first(where: { $0.kind == "index" && $0.name == name })?.sql else {
      return unique
    }
    let tokens = SQLToken.all(in: sql)
    guard let open = tokens.firstIndex(where: { $0.key == "(" }) else { return unique }
    let close = tokens.closing(open)
    let terms = tokens[open + 1..<close].split { $0.key == "," && $0.depth == 1 }
    if terms.count > unique.columns.count {
      unique.terms = terms.map { sql[["asc", "desc"].contains($0.last?.key) ? $0.dropLast() : $0] }
    }
    if close + 2 < tokens.count { unique.predicate = sql[tokens[(close + 2)...]] }
    return unique
  }

  /// A foreign key whose parent does not exist is left out. SQLite refuses every write to its table.
  private func foreignKeys(of table: SQLTable, _ tables: [SQLTable]) throws -> [SQLTable.ForeignKey]
  {
    let rows = try connection.rows(
      "SELECT id, \"table\", \"from\", \"to\" IS NULL, \"to\", on_delete FROM pragma_foreign_key_list(?) ORDER BY seq",
      [.text(table.name)])
    return rows.compactMap { Int($0[0]) }.distinct.sorted(by: >).compactMap { id in
      let own = rows.filter { Int($0[0]) == id }
      guard let parent = tables.table(named: own[0][1]) else { return nil }
      var key = SQLTable.ForeignKey(parent: parent, onDelete: own[0][5])
      key.columns = own.compactMap { table.column(named: $0[2]) }
      key.parentColumns =
        own[0][3] == "1"
        ? tables[parent].key : own.compactMap { tables[parent].column(named: $0[4]) }
      return key.columns.count == key.parentColumns.count ? key : nil
    }
  }

  /// Returns a table's DDL as regions store it.
  ///
  /// A table whose primary key is not the rowid gets WITHOUT ROWID. A hidden rowid would differ between regions and change the
  /// order of unsorted results, and the key could be NULL. Generated columns are STORED, because SQLite's preupdate hook numbers
  /// virtual columns differently from version to version.
  static func normalized(_ sql: String, _ table: SQLTable) -> String {
    let tokens = SQLToken.all(in: sql)
    var result = sql[tokens[...]]
    let options = tokens.reversed().prefix { $0.key != ")" }
    if !table.keyCollations.isEmpty, !options.contains(where: { $0.key == "rowid" }) {
      result += options.isEmpty ? " WITHOUT ROWID" : ", WITHOUT ROWID"
    }
    for index in tokens.indices.dropLast().reversed()
    where tokens[index].key == "as" && tokens[index].depth == 1 && tokens[index + 1].key == "(" {
      let close = tokens.closing(index + 1)
      let next = tokens[close + 1]
      guard next.key != "stored" else { continue }
      let rest = next.key == "virtual" ? next.range.upperBound : next.range.lowerBound
      result =
        result[bytes: 0..<tokens[close].range.upperBound] + " STORED "
        + result[bytes: rest..<result.utf8.count]
    }
    return result
  }
}
