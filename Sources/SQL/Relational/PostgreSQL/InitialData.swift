// Reads a schema and its initial rows in PostgreSQL's dialect.

import Histories
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation

/// A schema with its initial rows and sequence values.
struct InitialData {
  let schema: DatabaseSchema
  /// The rows of each table, in the order of their keys.
  private(set) var rows: [[[Datum]]]
  /// The last value of each sequence that was used.
  let sequences: [String: Int64]

  init(_ schema: DatabaseSchema, data: String, now: Int64) throws(UserDatabase.Failure) {
    self.schema = schema
    var isInData = false
    do {
      guard !schema.tables.isEmpty else { throw SQLFailure("the schema creates no table") }
      let storage = RowSnapshot(VersionedRows(schema), at: 0)
      storage.now = now
      let session = storage.openSession()
      for statement in schema.declared.seeds.statements { try session.load(statement) }
      isInData = true
      var parser = SQLParser(Array(data.utf8))
      while let statement = try parser.next() { try session.load(statement) }
      try session.finishLoading()
      (rows, sequences) = (schema.tables.map { _ in [] }, storage.sequences)
      for change in session.changes where change.isCurrent {
        if let row = change.after {
          rows[change.table].append(try schema.tables[change.table].data(of: row))
        }
      }
    } catch {
      throw UserDatabase.Failure(
        error: SQLError(
          error, in: isInData ? data : String(decoding: schema.declared.source, as: UTF8.self)),
        isInData: isInData)
    }
    for (index, key) in schema.tables.map(\.key).enumerated() {
      rows[index].sort { left, right in
        key.first { left[$0] != right[$0] }.map { left[$0] < right[$0] } ?? false
      }
    }
  }
}
