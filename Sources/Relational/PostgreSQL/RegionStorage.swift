// Gives the PostgreSQL executor the rows of one region, and notes the rows that it reads.

import Histories
import SQLExecution
import SQLTypes
import Simulation
import Storage

/// The committed rows of one region.
final class RegionStorage: SQLStorage {
  /// Nil for queries on the final rows.
  var sequences: RegionSequences?
  /// The rows that the open session has read, in order.
  private(set) var reads: [Key] = []
  private var readKeys: Set<Key> = []
  /// A statement asks for the same key several times in a row.
  private var last: (table: Int, values: [SQLValue], key: Key?)?
  private let schema: DatabaseSchema
  private let cache: RowCache
  private let run: SQLRun
  private let patterns = PatternCache()
  /// For each table, the query of each lookup.
  private var queries: [[[Int]: Statement]]

  init(_ schema: DatabaseSchema, _ cache: RowCache, _ run: SQLRun) {
    (self.schema, self.cache, self.run, queries) = (
      schema, cache, run, schema.tables.map { _ in [:] }
    )
  }

  func openSession() -> SQLSession {
    forgetReads()
    return SQLSession(schema, storage: self, patterns: patterns)
  }

  /// Records a session's changes in the cache, as edits of its open transaction.
  func record(_ changes: [SessionChange]) throws {
    for change in changes {
      let (model, table) = (schema.tables[change.table], cache.tables[change.table])
      let after = try change.after.map(model.data)
      let newKey = after.map { run.rows.key(of: RowIdentity($0, in: change.table, table)) }
      let oldKey = change.before.flatMap { row in key(of: change.table, model.key.map { row[$0] }) }
      if let oldKey = oldKey ?? newKey {
        cache.append(from: oldKey, to: newKey, values: after ?? [], table: change.table)
      }
    }
  }

  /// Returns nil if no row can have the key.
  private func key(of table: Int, _ values: [SQLValue]) -> Key? {
    if let last, last.table == table, last.values == values { return last.key }
    let key = find(in: table, values)
    last = (table, values, key)
    return key
  }

  private func find(in table: Int, _ values: [SQLValue]) -> Key? {
    let model = schema.tables[table]
    let data = zip(model.key, values).compactMap { Self.datum(of: $1, model.type(ofColumn: $0)) }
    return data.count < values.count
      ? nil : run.rows.key(of: RowIdentity(table, cache.tables[table]) { data[$0] })
  }

  /// Returns nil if a column of the type cannot have the value.
  private static func datum(of value: SQLValue, _ type: SQLType) -> Datum? {
    try? type.datum(of: type.fitted(value))
  }

  // MARK: SQLStorage

  var now: Int64 { run.rows.database.startTime + cache.sandbox.vfs.now / 1_000 }

  func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) throws -> [[SQLValue]]
  {
    let model = schema.tables[table]
    if !model.primaryKey.isEmpty, lookup.identity == model.uniques[0].lookup.identity {
      guard let row = key(of: table, values).map(cache.row), row.exists else { return [] }
      return [try model.row(from: row.values)]
    }
    let data = zip(lookup.terms, values).compactMap {
      $0.column == nil ? Datum.text($1.identity) : Self.datum(of: $1, $0.type)
    }
    guard data.count == values.count else { return [] }
    let query = try queries[table][lookup.identity] ?? prepare(lookup, table)
    queries[table][lookup.identity] = query
    query.bind(data)
    var rows: [[Datum]] = []
    try cache.sandbox.unlimited {
      try query.each(cache.loader) {
        rows.append($0)
        return true
      }
    }
    return try rows.map(model.row)
  }

  private func prepare(_ lookup: RowLookup, _ table: Int) throws -> Statement {
    let (model, stored) = (schema.tables[table], cache.tables[table])
    let conditions =
      lookup.terms.map { "\($0.sql(in: model, isKey: true)) = ?" } + [
        lookup.predicate?.sql(in: model) ?? "1"
      ]
    return try cache.loader.prepare(
      "\(stored.select) WHERE \(conditions.joined(separator: " AND ")) ORDER BY \(stored.list(stored.key))"
    )
  }

  func noteRead(of table: Int, key values: [SQLValue]) {
    if let key = key(of: table, values), key != reads.last, readKeys.insert(key).inserted {
      reads.append(key)
    }
  }

  func forgetReads() {
    reads.removeAll(keepingCapacity: true)
    readKeys.removeAll(keepingCapacity: readKeys.capacity < 64)
  }
  func newRowID() -> Int64 { cache.takeRowID() }
  func random() -> UInt64 { cache.sandbox.generator.random.next() }

  func advance(_ sequence: SequenceModel) -> Int64 {
    sequences?.next(of: sequence.name, initial: sequence.initial, increment: sequence.increment)
      ?? 0
  }

  func setLastValue(_ value: Int64, of sequence: SequenceModel) {
    sequences?.set(sequence.name, to: value)
  }
}
