// A store in plain memory with the same promises as the real one: a second opinion on Storage (both
// must give identical runs), and what strategies are unit-tested and benchmarked on.
//
// Nothing calls back while it works, so its properties are not checked for overlapping access at run time: that
// would take about an eighth of its time.

import Histories

/// Sorted tables, with an undo log for every commit that is not yet synced.
@usableFromInline package final class MemoryStore: DurableStore {
  /// The whole content, by table; set between transactions.
  @usableFromInline @exclusivity(unchecked) var tables: [SortedRows]
  /// What takes back the unsynced commits and the open transaction, oldest first; and where each commit ends in it.
  @exclusivity(unchecked) private var undoLog = UniqueArray<Undo>()
  @exclusivity(unchecked) private var commits = UniqueArray<Int>()
  @exclusivity(unchecked) private var isDamaged = false
  private let shapes: TableShapes
  @exclusivity(unchecked) private var inBatch = false

  /// What a key had before; nil: no row.
  private typealias Undo = (table: Int, key: Row, columns: Row?)

  /// An empty database with the tables of a schema.
  @usableFromInline package init(_ schema: Schema) {
    tables = schema.tables.map(SortedRows.init)
    shapes = TableShapes(schema)
  }

  /// Memory does not fail.
  @usableFromInline package var failure: String? { nil }
  @usableFromInline @exclusivity(unchecked) package var misuse: String?
  @usableFromInline package var unsynced: Int { commits.count }

  @usableFromInline package func get(_ table: Table, _ key: Row) -> Row? {
    guard admits(shapes.objection(table, key: key)) else { return nil }
    return tables[table.ordinal].get(key)
  }

  @usableFromInline package func put(_ table: Table, _ key: Row, _ columns: Row) {
    guard admits(shapes.objection(table, key: key, columns: columns)) else { return }
    guard admits(inBatch ? nil : TableShapes.writesOutside) else { return }
    let old = tables[table.ordinal].exchange(key, columns)
    undoLog.append((table.ordinal, key, old))
  }

  @usableFromInline package func delete(_ table: Table, _ key: Row) {
    guard admits(shapes.objection(table, key: key)) else { return }
    guard admits(inBatch ? nil : TableShapes.writesOutside) else { return }
    guard let old = tables[table.ordinal].remove(key) else { return }
    undoLog.append((table.ordinal, key, old))
  }

  @usableFromInline package func rows(
    _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool
  ) -> [Row] {
    guard admits(shapes.objection(table, prefix: prefix, from: from)) else { return [] }
    return tables[table.ordinal].rows(
      prefix: prefix, from: from, limit: limit, backwards: backwards)
  }

  @usableFromInline package func columns(of table: Table, prefix: Row) -> Row {
    guard admits(shapes.objection(table, prefix: prefix)) else { return [] }
    return tables[table.ordinal].columns(prefix: prefix)
  }

  @usableFromInline package func begin() { inBatch = true }

  @usableFromInline package func commit() -> Bool {
    inBatch = false
    guard undoLog.count > end(ofCommits: commits.count) else { return false }
    commits.append(undoLog.count)
    return true
  }

  @usableFromInline package func synced() {
    undoLog.removeFirst(end(ofCommits: commits.count))
    commits.removeAll()
  }

  @usableFromInline package func crash(surviving: Int, _ random: inout Random) {
    inBatch = false
    while undoLog.count > end(ofCommits: surviving) {
      let (table, key, columns) = undoLog.removeLast()
      if let columns { tables[table].put(key, columns) } else { tables[table].remove(key) }
    }
    undoLog.removeAll()
    commits.removeAll()
  }

  @usableFromInline package func damage(_ kind: DiskDamage, _ random: inout Random) {
    isDamaged = true
  }

  @usableFromInline package func reopen() throws {
    if isDamaged { throw DamagedDisk("injected fault") }
  }

  @usableFromInline package func replaceDisk() {
    isDamaged = false
    for table in tables.indices { tables[table].removeAll() }
  }

  /// Where so many of the oldest unsynced commits end in the undo log.
  private func end(ofCommits count: Int) -> Int { count > 0 ? commits[count - 1] : 0 }
}
