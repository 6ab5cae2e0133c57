// A log of every change to the data tables of every region. It is the ground truth for lost writes: it shows which region stored
// which version of a row and when, without any help from the strategy.

import Histories

/// One change to a data table of one region.
package struct RowChange: Sendable {
  package enum Kind: Sendable, Equatable {
    case put, delete
    /// A crash took back the change at this position in the journal.
    case undo(Int32)
    /// The region's disk was replaced by an empty one.
    case wipe
  }

  package let kind: Kind
  package let region: Region.ID
  /// A position in `Schema.dataTables`.
  package var table: Int16 = 0
  package let at: Instant
  /// The client's key that the row belongs to.
  package var key: Key = 0
  /// A hash of the table and the primary key.
  package var row: UInt64 = 0
  /// A hash of the primary key and the other columns. It is equal wherever the same version of the row is stored.
  package var content: UInt64 = 0
  /// The first value column.
  package var value = Datum.null
  /// The element column if the table has one, or else the second value column.
  package var detail = Datum.null
  /// The largest other integer in the row. In a versioned row it is the timestamp or the log position.
  package var stamp: Int64 = 0
}

/// The changes of all regions, in the order in which they happened.
package final class RowJournal {
  @exclusivity(unchecked) package fileprivate(set) var changes: [RowChange] = []
  /// The simulated time, which the world keeps current.
  @exclusivity(unchecked) var now = Instant.zero
  package let tables: [DataTable]
  /// For each table of the schema, its position in `tables`, or -1.
  fileprivate let positions: [Int]

  package init(_ schema: Schema) {
    let tables = schema.dataTables
    self.tables = tables
    positions = schema.tables.map { table in tables.firstIndex { $0.table == table } ?? -1 }
  }

  /// A store that behaves like the given one and logs its changes here.
  func observing(_ store: any DurableStore, of region: Region.ID) -> any DurableStore {
    JournaledStore(store, of: region, journal: self)
  }

  /// - Parameter columns: Empty for a delete.
  fileprivate func log(
    _ kind: RowChange.Kind, _ position: Int, _ key: Row, _ columns: Row, in region: Region.ID
  ) {
    let keyColumn = tables[position].keyColumn
    let valueColumn = tables[position].valueColumns.first
    let detailColumn = tables[position].elementColumn ?? tables[position].valueColumns.last
    let row = key + columns
    var change = RowChange(kind: kind, region: region, at: now)
    change.table = Int16(position)
    var hash = Digest()
    hash.mix(key)
    change.row = hash.short &+ UInt64(position)
    hash.mix(columns)
    change.content = hash.short
    for column in 0..<row.count {
      let datum = row[datum: column]
      if column == keyColumn {
        change.key = Key(truncatingIfNeeded: datum.integer ?? -1)
      } else if column == valueColumn {
        change.value = datum
      } else if column == detailColumn {
        change.detail = datum
      } else if let integer = datum.integer, integer.magnitude > change.stamp.magnitude {
        change.stamp = integer
      }
    }
    changes.append(change)
  }
}

private final class JournaledStore: DurableStore, SQLStore {
  let sql: (any SQLEngine)?
  var overriddenRegisters: [Key] { [] }
  private let base: any DurableStore
  private let region: Region.ID
  private let journal: RowJournal
  /// The journal positions of changes that are not synced, and how many of them each unsynced commit ends after.
  @exclusivity(unchecked) private var pending: [Int32] = []
  @exclusivity(unchecked) private var commitEnds: [Int] = []

  init(_ base: any DurableStore, of region: Region.ID, journal: RowJournal) {
    (self.base, self.region, self.journal) = (base, region, journal)
    sql = (base as? any SQLStore)?.sql
  }

  func put(_ table: Table, _ key: Row, _ columns: Row) {
    base.put(table, key, columns)
    log(.put, table, key, columns)
  }

  func delete(_ table: Table, _ key: Row) {
    base.delete(table, key)
    log(.delete, table, key, [])
  }

  private func log(_ kind: RowChange.Kind, _ table: Table, _ key: Row, _ columns: Row) {
    guard journal.positions.indices.contains(table.ordinal), journal.positions[table.ordinal] >= 0
    else { return }
    pending.append(Int32(journal.changes.count))
    journal.log(kind, journal.positions[table.ordinal], key, columns, in: region)
  }

  func commit() -> Bool {
    guard base.commit() else { return false }
    commitEnds.append(pending.count)
    return true
  }

  func synced() {
    base.synced()
    pending.removeAll(keepingCapacity: true)
    commitEnds.removeAll(keepingCapacity: true)
  }

  func crash(surviving: Int, _ random: inout Random) {
    base.crash(surviving: surviving, &random)
    for position in pending.dropFirst(commitEnds.prefix(max(0, surviving)).last ?? 0).reversed() {
      journal.changes.append(RowChange(kind: .undo(position), region: region, at: journal.now))
    }
    (pending, commitEnds) = ([], [])
  }

  func replaceDisk() throws {
    try base.replaceDisk()
    journal.changes.append(RowChange(kind: .wipe, region: region, at: journal.now))
  }

  func get(_ table: Table, _ key: Row) -> Row? { base.get(table, key) }
  func rows(_ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool) -> [Row] {
    base.rows(table, prefix: prefix, from: from, limit: limit, backwards: backwards)
  }
  func columns(of table: Table, prefix: Row) -> Row { base.columns(of: table, prefix: prefix) }
  func begin() { base.begin() }
  func damage(_ kind: DiskDamage, _ random: inout Random) { base.damage(kind, &random) }
  func reopen() throws { try base.reopen() }
  var unsynced: Int { base.unsynced }
  var failure: String? { base.failure }
  var misuse: String? {
    get { base.misuse }
    set { base.misuse = newValue }
  }
}

/// A message that reached a region.
package struct DeliveredMessage: Sendable {
  package let payload: any Payload
  package let receiver: Region.ID
  package let at: Instant
}
