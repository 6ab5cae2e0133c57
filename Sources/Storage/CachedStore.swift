// A region's SQLite database behind a row cache, with group commit.
//
// Reads are answered from memory. Writes wait in a queue. A crash cannot separate commits that are already synced, so those share
// one SQLite transaction, which has the last write of each row. When the machine crashes, each unsynced commit first
// becomes a transaction of its own in the write-ahead log, which the crash then tears.
//
// After a crash the rows are what SQLite recovers. Digests, views and a scenario's own SQL also read from SQLite, so nothing that a
// run claims about a database rests on the cache.

import Histories
import Simulation

/// A `SQLiteStore` whose rows are read from memory.
package final class CachedStore: DurableStore {
  /// A put, or a delete if the row is only a key.
  private struct Write {
    let table: Int
    let isDelete: Bool
    let row: Row
  }

  /// How many synced writes share a transaction.
  private static let groupSize = 512

  /// Sends every call straight to SQLite, to record what it costs there. Set it before the first call.
  @exclusivity(unchecked) package var isBypassed = false

  private let sqlite: SQLiteStore
  private let schema: Schema
  private let shapes: TableShapes
  @exclusivity(unchecked) private var tables: [SortedRows]
  /// The writes that SQLite has not executed: the synced ones, those of unsynced commits, and those of the open transaction.
  @exclusivity(unchecked) private var queue: [Write] = []
  /// Where in the queue the synced writes end, and where each unsynced commit ends.
  @exclusivity(unchecked) private var syncedEnd = 0
  @exclusivity(unchecked) private var commitEnds: [Int] = []
  @exclusivity(unchecked) private var inBatch = false

  /// An empty database with the tables of a schema.
  package init(_ schema: Schema) throws {
    sqlite = try SQLiteStore(schema)
    self.schema = schema
    shapes = TableShapes(schema)
    tables = schema.tables.map(SortedRows.init)
  }

  /// The database, with everything that has been committed so far.
  package var database: SQLiteStore {
    flush()
    return sqlite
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
    queue.append(Write(table: table.ordinal, isDelete: false, row: key + columns))
  }

  package func delete(_ table: Table, _ key: Row) {
    if isBypassed { return sqlite.delete(table, key) }
    guard admits(shapes.objection(table, key: key)), isWritable(),
      tables[table.ordinal].remove(key) != nil
    else { return }
    queue.append(Write(table: table.ordinal, isDelete: true, row: key))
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
    guard queue.count > commitEnds.last ?? syncedEnd else { return false }
    commitEnds.append(queue.count)
    return true
  }

  package func synced() {
    if isBypassed || sqlite.unsynced > 0 { sqlite.synced() }
    while let end = commitEnds.popLast() { syncedEnd = max(syncedEnd, end) }
    if syncedEnd >= Self.groupSize { flush() }
  }

  /// Has SQLite execute all committed writes.
  private func flush() {
    if syncedEnd > 0 {
      execute(lastWrites(before: syncedEnd))
      sqlite.synced()
    }
    for (start, end) in zip([syncedEnd] + commitEnds, commitEnds) { execute(start..<end) }
    queue.removeFirst(commitEnds.last ?? syncedEnd)
    (syncedEnd, commitEnds) = (0, [])
  }

  /// The positions in the queue of the writes that no later write to the same row replaces.
  private func lastWrites(before end: Int) -> [Int] {
    let keyWidths = schema.tables.map(\.key.count)
    // By a hash of the row's key, the position of a later write. A collision only keeps a write that could have been dropped.
    var later = [Int](repeating: -1, count: 1_024)
    var kept: [Int] = []
    queue.withUnsafeBufferPointer { queue in
      for place in (0..<end).reversed() {
        let table = queue[place].table
        let key = queue[place].row[..<keyWidths[table]]
        var hash = Digest()
        hash.mix(key)
        let slot = Int((hash.short &+ UInt64(table)) % 1_024)
        let other = later[slot]
        if other >= 0, queue[other].table == table, queue[other].row.starts(with: key) { continue }
        later[slot] = place
        kept.append(place)
      }
    }
    return kept.reversed()
  }

  /// Executes writes from the queue as one transaction.
  private func execute(_ places: some Sequence<Int>) {
    sqlite.begin()
    for place in places {
      sqlite.execute(onTable: queue[place].table, queue[place].row, isDelete: queue[place].isDelete)
    }
    _ = sqlite.commit()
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
      for row in sqlite.rows(table) {
        tables[table.ordinal].put(table.key(of: row), table.columns(of: row))
      }
    }
  }
}
