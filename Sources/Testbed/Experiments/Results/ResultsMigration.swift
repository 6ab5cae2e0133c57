// Reconciles the tables of a results file with those of this build, or of another file. Columns are matched by name.
//
// Format version 0 has the same tables as version 1, so both need only their missing columns added.

import Storage
import Support

/// Schema changes and row copies on an open results file.
struct ResultsMigration {
  private let connection: Connection
  private let schema: [(table: ResultsTable, definition: String)]

  init(_ connection: Connection) throws {
    self.connection = connection
    schema = try ResultsTable.current()
  }

  /// Makes missing columns read as NULL and missing tables as empty. Temporary views do this without modifying the file.
  ///
  /// - Returns: False if a table lacks a required column.
  func prepareForReading() throws -> Bool {
    for (table, _) in schema {
      let stored = try ResultsTable(table.name, of: connection)
      let missing = table.columns(missingFrom: stored)
      if missing.isEmpty { continue }
      guard stored.columns.isEmpty || !missing.contains(where: \.isRequired) else { return false }
      let values = stored.columns.map(\.sql) + missing.map { "NULL AS \($0.sql)" }
      let source = stored.columns.isEmpty ? "WHERE 0" : "FROM main.\(table.name)"
      try connection.execute("CREATE TEMP VIEW \(table.name) AS SELECT \(list(values)) \(source)")
    }
    return true
  }

  /// Migrates the file to the current format version. Call this inside a transaction.
  func upgrade() throws {
    for (table, definition) in schema {
      try connection.execute("DROP VIEW IF EXISTS temp.\(table.name)")
      if try ResultsTable(table.name, of: connection).columns.isEmpty {
        try connection.execute(definition)
      }
      try addMissingColumns(of: table)
    }
    try connection.execute("PRAGMA main.user_version = \(ResultsSchema.version)")
  }

  /// Copies the rows of an attached file, including columns that this build does not know. Call this after `upgrade()`.
  func copyRows(from database: String) throws {
    for (table, _) in schema {
      let source = try ResultsTable(table.name, in: database, of: connection)
      // Both files have the same SQL, perhaps under other paths.
      if source.columns.isEmpty || table.name == "files" { continue }
      try addMissingColumns(of: source)
      let (from, to) = ("\(database).\(table.name)", "main.\(table.name)")
      let key = table.columns.filter(\.isKey).map(\.sql)
      // A row that both files have gains only the metrics and unknown columns that it lacks.
      let gained =
        table.name == "runs"
        ? source.columns.filter { !$0.isKey } : source.columns(missingFrom: table)
      // The table `sweep` has no key, and one row in every file.
      if key.isEmpty {
        for column in gained.map(\.sql) {
          try connection.execute(
            "UPDATE \(to) SET \(column) = coalesce(\(column), (SELECT \(column) FROM \(from)))")
        }
        continue
      }
      let names = list(source.columns.map(\.sql))
      let updates = gained.map { "\($0.sql) = coalesce(\($0.sql), excluded.\($0.sql))" }
      // Without a WHERE clause, SQLite would parse ON as part of a join.
      try connection.execute(
        """
        INSERT INTO \(to) (\(names)) SELECT \(names) FROM \(from) WHERE true
        ON CONFLICT (\(list(key))) DO \(updates.isEmpty ? "NOTHING" : "UPDATE SET " + list(updates))
        """)
    }
  }

  /// Adds columns to the file's table of the same name. Existing rows get NULL.
  private func addMissingColumns(of table: ResultsTable) throws {
    for column in table.columns(missingFrom: try ResultsTable(table.name, of: connection)) {
      let type = column.type.isEmpty ? "" : Escape.sqlName(column.type)
      try connection.execute("ALTER TABLE main.\(table.name) ADD COLUMN \(column.sql) \(type)")
    }
  }

  private func list(_ items: [String]) -> String { items.joined(separator: ", ") }
}
