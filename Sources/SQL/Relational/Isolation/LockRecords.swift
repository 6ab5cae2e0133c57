// Counts the records that InnoDB keeps for a transaction's locks. They are part of its weight in a deadlock.

import SQLExecution

/// The locks of one kind and mode on one page share a record. Each index counts as one page.
struct LockRecords {
  enum Kind { case table, entry, gap, nextKey, insert }

  private struct Record: Hashable {
    let table: Int
    let index: TableIndex.ID?
    let kind: Kind
    let isExclusive: Bool
  }

  private var records: Set<Record> = []
  /// The waits for a kind of lock that had a record already.
  private var repeatedWaits: Int = 0
  /// The entries that it has locked only by writing them.
  var implicit: Set<Lock.Resource> = []

  var count: Int { records.count + repeatedWaits }

  /// Notes the intention to lock rows of a table. The exclusive one includes the shared one.
  mutating func addTable(_ table: Int, _ isExclusive: Bool) {
    guard !records.contains(Record(table: table, index: nil, kind: .table, isExclusive: true))
    else { return }
    records.insert(Record(table: table, index: nil, kind: .table, isExclusive: isExclusive))
  }

  mutating func add(_ kind: Kind, in index: TableIndex, _ isExclusive: Bool) {
    records.insert(
      Record(table: index.id.table, index: index.id, kind: kind, isExclusive: isExclusive))
  }

  /// A lock that waits always gets a new record.
  mutating func addWait(_ kind: Kind, in index: TableIndex, _ isExclusive: Bool) {
    let earlier: Int = records.count
    add(kind, in: index, isExclusive)
    if records.count == earlier { repeatedWaits += 1 }
  }

  /// A search has reached an entry, so an implicit lock on it needs a record.
  mutating func reveal(_ entry: Lock.Resource, in index: TableIndex) {
    if implicit.remove(entry) != nil { add(.entry, in: index, true) }
  }
}
