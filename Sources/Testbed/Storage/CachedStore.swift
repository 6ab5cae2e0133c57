// A region's SQLite database behind a row cache, with group commit.
//
// Reads are answered from memory. Writes wait in a queue. A crash cannot separate commits that are already synced, so those share
// one SQLite transaction, which has the last write of each row in key order. When the machine crashes, each unsynced commit first
// becomes a transaction of its own in the write-ahead log, which the crash then tears.
//
// After a crash the rows are what SQLite recovers. At the end of a run, the tables behind the strategy's views are read from SQLite, so
// no claim about a database's data rests on the cache.

import Histories
import Simulation

/// A `SQLiteStore` whose rows are read from memory.
package final class CachedStore: DurableStore {
  /// A put, or a delete if it has no columns.
  private struct Write {
    let table: Int
    let key: Row
    let columns: Row?
  }

  /// The net effect of the synced writes to one table. SQLite inserts rows fastest in key order.
  private struct Changes {
    var deleted: [Row] = []
    var stored: SortedRows
  }

  /// How many synced writes share a transaction.
  private static let groupSize = 4_096

  /// Sends every call straight to SQLite, to record what it costs there. Set it before the first call.
  @exclusivity(unchecked) package var isBypassed = false

  private let sqlite: SQLiteStore
  private let schema: Schema
  private let shapes: TableShapes
  @exclusivity(unchecked) private var tables: [SortedRows]
  /// By table, the synced writes that SQLite has not executed, and how many there were in all.
  @exclusivity(unchecked) private var group: [Changes]
  @exclusivity(unchecked) private var groupedWrites = 0
  /// The writes of unsynced commits and of the open transaction, and where each commit ends among them.
  @exclusivity(unchecked) private var queue: [Write] = []
  @exclusivity(unchecked) private var commitEnds: [Int] = []
  @exclusivity(unchecked) private var inBatch = false

  /// An empty database with the tables of a schema.
  package init(_ schema: Schema) throws {
    sqlite = try SQLiteStore(schema)
    self.schema = schema
    shapes = TableShapes(schema)
    tables = schema.tables.map(SortedRows.init)
    group = tables.map { Changes(stored: $0) }
  }

  /// The database, with everything that has been committed so far.
  package var database: SQLiteStore {
    flush()
    return sqlite
  }

  /// The rows of each table at the end of a run, after which the store must not be used. The last writes to logs and other
  /// bookkeeping are not executed, because no crash can follow.
  package func finalRows() -> [FlatRows] {
    let shown: [Table] = schema.tables(behind: schema.views.map(\.name))
    let cached: [Table] =
      isBypassed || !queue.isEmpty ? [] : schema.tables.filter { !shown.contains($0) }
    for table in cached { group[table.ordinal] = Changes(stored: SortedRows(table)) }
    flush()
    return schema.tables.map { FlatRows($0, in: cached.contains($0) ? self : sqlite) }
  }

  /// SQLite's failure shows when it executes the write, which can be after the commit.
  package var failure: String? { sqlite.failure }
  package var unsynced: Int { sqlite.unsynced + commitEnds.count }
  package var misuse: String? {
    get { sqlite.misuse }
    set { sqlite.misuse = newValue }
  }

  package func get(_ table: Table, _ key: Row) -> Row? {
    if isBypassed { return sqlite.get(table, key) }
    guard admits(shapes.objection(table, key: key)), failure == nil else { return nil }
    return tables[table.ordinal].get(key)
  }

  package func rows(
    _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool
  ) -> [Row] {
    if isBypassed {
      return sqlite.rows(table, prefix: prefix, from: from, limit: limit, backwards: backwards)
    }
    guard admits(shapes.objection(table, prefix: prefix, from: from)), failure == nil else {
      return []
    }
    return tables[table.ordinal].rows(
      prefix: prefix, from: from, limit: limit, backwards: backwards)
  }

  package func columns(of table: Table, prefix: Row) -> Row {
    if isBypassed { return sqlite.columns(of: table, prefix: prefix) }
    guard admits(shapes.objection(table, prefix: prefix)), failure == nil else { return [] }
    return tables[table.ordinal].columns(prefix: prefix)
  }

  package func put(_ table: Table, _ key: Row, _ columns: Row) {
    if isBypassed { return sqlite.put(table, key, columns) }
    guard admits(shapes.objection(table, key: key, columns: columns)), isWritable() else { return }
    tables[table.ordinal].put(key, columns)
    queue.append(Write(table: table.ordinal, key: key, columns: columns))
  }

  package func delete(_ table: Table, _ key: Row) {
    if isBypassed { return sqlite.delete(table, key) }
    guard admits(shapes.objection(table, key: key)), isWritable(),
      tables[table.ordinal].remove(key) != nil
    else { return }
    queue.append(Write(table: table.ordinal, key: key, columns: nil))
  }

  private func isWritable() -> Bool {
    admits(inBatch ? nil : TableShapes.writesOutside) && failure == nil
  }

  // MARK: Transactions

  package func begin() {
    if isBypassed { sqlite.begin() } else { inBatch = true }
  }

  package func commit() -> Bool {
    if isBypassed { return sqlite.commit() }
    inBatch = false
    guard queue.count > commitEnds.last ?? 0 else { return false }
    commitEnds.append(queue.count)
    return true
  }

  package func synced() {
    if isBypassed || sqlite.unsynced > 0 { sqlite.synced() }
    guard let end = commitEnds.popLast() else { return }
    if !commitEnds.isEmpty { commitEnds = [] }
    for place in 0..<end { addToGroup(&queue[place]) }
    queue.removeFirst(end)
    groupedWrites += end
    if groupedWrites >= Self.groupSize { flush() }
  }

  /// - Parameter write: `inout` only to avoid a copy.
  private func addToGroup(_ write: inout Write) {
    if let columns = write.columns { return group[write.table].stored.put(write.key, columns) }
    group[write.table].stored.remove(write.key)
    group[write.table].deleted.append(write.key)
  }

  /// Has SQLite execute all committed writes.
  private func flush() {
    if groupedWrites > 0 { flushGroup() }
    for (start, end) in zip([0] + commitEnds, commitEnds) {
      sqlite.begin()
      for write in queue[start..<end] {
        sqlite.execute(
          onTable: write.table, write.key + (write.columns ?? []), isDelete: write.columns == nil)
      }
      _ = sqlite.commit()
    }
    queue.removeFirst(commitEnds.last ?? 0)
    commitEnds = []
  }

  private func flushGroup() {
    sqlite.begin()
    for (table, changes) in zip(schema.tables, group) {
      for key in changes.deleted { sqlite.delete(table, key) }
      sqlite.put(FlatRows(changes.stored.columns(prefix: []), of: table), into: table)
    }
    _ = sqlite.commit()
    sqlite.synced()
    (group, groupedWrites) = (schema.tables.map { Changes(stored: SortedRows($0)) }, 0)
  }

  // MARK: Crash and recovery

  package func crash(surviving: Int, _ random: inout Random) {
    flush()
    (queue, inBatch) = ([], false)
    sqlite.crash(surviving: failure == nil ? surviving : min(surviving, unsynced), &random)
  }

  package func damage(_ kind: DiskDamage, _ random: inout Random) { sqlite.damage(kind, &random) }

  package func reopen() throws {
    try sqlite.reopen()
    recall()
  }

  package func replaceDisk() throws {
    try sqlite.replaceDisk()
    recall()
  }

  /// The rows are those of the database.
  private func recall() {
    for table in schema.tables {
      tables[table.ordinal].removeAll()
      for row in FlatRows(table, in: sqlite) {
        tables[table.ordinal].put(table.key(of: row), table.columns(of: row))
      }
    }
  }
}
