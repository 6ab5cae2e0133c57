// Reads a schema and its initial rows in PostgreSQL's dialect.

import Histories
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation

/// A schema with its initial rows and sequence values.
struct InitialData {
  /// An empty database with sequences.
  private final class EmptyStorage: SQLStorage {
    let now: Int64 = RegionStorage.epoch
    var sequences: [String: Int64] = [:]
    private var generator = Random(seed: 0)
    private var rowIDs: Int64 = 0

    func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) -> [[SQLValue]] {
      []
    }
    func noteRead(of table: Int, key: [SQLValue]) {}
    func forgetReads() {}
    func random() -> UInt64 { generator.next() }
    func setLastValue(_ value: Int64, of sequence: SequenceModel) {
      sequences[sequence.name] = value
    }

    func newRowID() -> Int64 {
      rowIDs += 1
      return rowIDs
    }

    func advance(_ sequence: SequenceModel) -> Int64 {
      sequences[sequence.name, default: sequence.initial] &+= sequence.increment
      return sequences[sequence.name, default: 0]
    }
  }

  let schema: DatabaseSchema
  /// The rows of each table, in the order of their keys.
  private(set) var rows: [[[Datum]]]
  /// The last value of each sequence that was used.
  let sequences: [String: Int64]

  init(schema ddl: String, data: String) throws(UserDatabase.Failure) {
    var isInData = false
    do {
      schema = try DatabaseSchema(DeclaredSchema(Array(ddl.utf8), dialect: .postgres))
      guard !schema.tables.isEmpty else { throw SQLFailure("the schema creates no table") }
      let storage = EmptyStorage()
      let session = SQLSession(schema, storage: storage)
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
        error: SQLError(error, in: isInData ? data : ddl), isInData: isInData)
    }
    for (index, key) in schema.tables.map(\.key).enumerated() {
      rows[index].sort { left, right in
        key.first { left[$0] != right[$0] }.map { left[$0] < right[$0] } ?? false
      }
    }
  }
}
