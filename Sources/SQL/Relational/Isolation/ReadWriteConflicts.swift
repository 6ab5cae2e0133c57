// Serializable snapshot isolation (Cahill, Röhm and Fekete, 2008; Ports and Grittner, 2012).
//
// A transaction that misses a concurrent one's write must come before it. Every cycle has two such conflicts in a row, of which the
// last transaction commits first. One transaction of each such structure fails, whether or not the cycle closes.

import SQLExecution
import SQLTypes

/// The serializable transactions of one region.
final class ReadWriteConflicts {
  /// The times are those of one counter.
  final class Member {
    fileprivate let snapshot: Int
    fileprivate var commit: Int = .max
    /// When new snapshots began to see it.
    fileprivate var visible: Int = .max
    fileprivate var isReadOnly: Bool
    /// Whether it has failed, or must fail.
    fileprivate(set) var isDoomed: Bool = false
    /// For each table, the values that it has looked for in each list of columns. No columns stand for the whole table.
    fileprivate var searches: [Int: [[Int]: Set<[SQLValue]>]] = [:]
    /// For each table, the old and the new versions of the rows that it has changed.
    fileprivate var rows: [Int: [[SQLValue]]] = [:]
    /// The transactions that missed its writes, and those whose writes it missed.
    fileprivate var readers: [Member] = []
    fileprivate var writers: [Member] = []

    fileprivate init(snapshot: Int, isReadOnly: Bool) {
      (self.snapshot, self.isReadOnly) = (snapshot, isReadOnly)
    }

    fileprivate func forget() { (searches, rows, readers, writers) = ([:], [:], [], []) }
  }

  private let schema: DatabaseSchema
  private let hasOneIndexPage: (_ table: Int) -> Bool
  /// The open transactions and those that overlap one, the oldest snapshot first.
  private var members: [Member] = []
  private var clock: Int = 0

  init(_ schema: DatabaseSchema, hasOneIndexPage: @escaping (Int) -> Bool) {
    (self.schema, self.hasOneIndexPage) = (schema, hasOneIndexPage)
  }

  deinit { for member in members { member.forget() } }

  private func tick() -> Int {
    clock += 1
    return clock
  }

  /// A transaction takes its snapshot.
  func begin(isReadOnly: Bool) -> Member {
    members.append(Member(snapshot: tick(), isReadOnly: isReadOnly))
    return members[members.count - 1]
  }

  private func rivals(of member: Member) -> some Sequence<Member> {
    members.lazy.filter { $0 !== member && !$0.isDoomed && $0.visible > member.snapshot }
  }

  func noteSearch(
    by reader: Member, of table: Int, matching lookup: RowLookup, _ values: [SQLValue]
  ) {
    let places: [Int] = indexedTerms(of: lookup, in: schema.tables[table])
    let (columns, key): ([Int], [SQLValue]) = (
      places.map { lookup.terms[$0].columns[0] }, places.map { values[$0] }
    )
    guard reader.searches[table, default: [:]][columns, default: []].insert(key).inserted else {
      return
    }
    for writer in rivals(of: reader)
    where writer.rows[table]?.contains(where: { row in columns.map { row[$0] } == key }) == true {
      addConflict(from: reader, to: writer)
    }
  }

  /// The terms of a lookup that an index serves. Without any, PostgreSQL scans and locks the whole table.
  private func indexedTerms(of lookup: RowLookup, in table: TableModel) -> [Int] {
    guard lookup.terms.allSatisfy({ $0.column != nil }) else { return [] }
    if table.uniques.contains(where: { Set($0.lookup.columns) == Set(lookup.columns) }) {
      return Array(lookup.terms.indices)
    }
    let leading: [Int] =
      table.indexedColumns + table.uniques.compactMap { $0.lookup.terms.first?.column }
    return lookup.terms.firstIndex { leading.contains($0.columns[0]) }.map { [$0] } ?? []
  }

  func note(_ change: SessionChange, by writer: Member) {
    let (table, rows): (TableModel, [[SQLValue]]) = (
      schema.tables[change.table], [change.before, change.after].compactMap(\.self)
    )
    writer.rows[change.table, default: []] += rows
    // PostgreSQL locks the index pages that a search has read, so a new entry conflicts with searches for other values on its page.
    lazy var touchesAllSearches: Bool =
      change.after != nil
      && (change.before == nil
        || (table.indexedColumns + table.uniques.flatMap(\.lookup.columns)).contains {
          rows[0][$0] != rows[1][$0]
        })
      && hasOneIndexPage(change.table)
    for reader in rivals(of: writer) {
      guard let searches = reader.searches[change.table],
        searches.contains(where: { columns, keys in
          rows.contains { row in keys.contains(columns.map { row[$0] }) }
        }) || touchesAllSearches
      else { continue }
      addConflict(from: reader, to: writer)
    }
  }

  private func addConflict(from reader: Member, to writer: Member) {
    guard !reader.writers.contains(where: { $0 === writer }) else { return }
    reader.writers.append(writer)
    writer.readers.append(reader)
    check(pivot: writer)
    check(pivot: reader)
  }

  /// Dooms the transaction in the middle of a dangerous structure, or the first one if that has committed.
  private func check(pivot: Member) {
    guard !pivot.isDoomed, let last = pivot.writers.min(by: { $0.commit < $1.commit }),
      last.commit < pivot.commit
    else { return }
    for first in pivot.readers
    where !first.isDoomed && first.commit >= last.commit
      && (!first.isReadOnly || last.visible < first.snapshot)
    {
      if pivot.commit == .max { return pivot.isDoomed = true }
      if first.commit == .max { first.isDoomed = true }
    }
  }

  func commit(_ member: Member) {
    (member.commit, member.isReadOnly) = (tick(), member.rows.isEmpty)
    for reader in member.readers { check(pivot: reader) }
  }

  /// A transaction has rolled back, or its commit has become visible.
  func end(_ member: Member) {
    (member.visible, member.isDoomed) = (tick(), member.commit == .max)
    let oldest: Int = members.first { $0.visible == .max }?.snapshot ?? .max
    members.removeAll { other in
      guard other.visible < oldest || other.isDoomed && other.visible != .max else { return false }
      other.forget()
      return true
    }
  }
}
