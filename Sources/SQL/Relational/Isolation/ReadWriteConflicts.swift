// Serializable snapshot isolation (Cahill, Röhm and Fekete, 2008; Ports and Grittner, 2012).
//
// A transaction that misses a concurrent one's write must come before it. Every cycle has two such conflicts in a row, of which the
// last transaction commits first. One transaction of each such structure fails, whether or not the cycle closes.

import SQLExecution
import SQLSyntax
import SQLTypes

/// The serializable transactions of one region.
final class ReadWriteConflicts {
  /// The values that a transaction has looked for in each list of a table's columns, each with the ranges that it has read.
  /// No columns and no range stand for the whole table.
  fileprivate typealias Searches = [[Int]: [[SQLValue]: [ValueRange?]]]

  /// The times are those of one counter.
  final class Member {
    fileprivate let snapshot: Int
    fileprivate var commit: Int = .max
    /// When new snapshots began to see it.
    fileprivate var visible: Int = .max
    fileprivate var isReadOnly: Bool
    /// Whether it has failed, or must fail.
    fileprivate(set) var isDoomed: Bool = false
    /// By table.
    fileprivate var searches: [Int: Searches] = [:]
    /// If it has, a repeated search can find conflicts that the first one did not.
    fileprivate var hasReadPastSnapshot: Bool = false
    fileprivate var hasWritten: Bool = false
    /// For each table that it has changed, the old versions of those rows, and the new ones that are in the indexes.
    fileprivate var rows: [Int: [[SQLValue]]] = [:]
    /// The transactions that missed its writes, and those whose writes it missed.
    fileprivate var readers: [Member] = []
    fileprivate var writers: [Member] = []

    fileprivate init(snapshot: Int, isReadOnly: Bool) {
      (self.snapshot, self.isReadOnly) = (snapshot, isReadOnly)
    }

    fileprivate func forget() { (searches, rows, readers, writers) = ([:], [:], [], []) }
  }

  static let failure: SQLFailure = OpenTransaction.serializationFailure(
    "read/write dependencies among transactions")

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

  /// - Parameter seesAllCommits: Whether it reads past its transaction's snapshot, as the search for a row's children does.
  func noteSearch(
    by reader: Member, of table: Int, matching lookup: RowLookup, _ values: [SQLValue],
    seesAllCommits: Bool
  ) throws {
    let places: [Int] = indexedTerms(of: lookup, in: schema.tables[table])
    let (columns, key): ([Int], [SQLValue]) = (
      places.map { lookup.terms[$0].columns[0] }, places.map { values[$0] }
    )
    let isKnown: Bool = reader.searches[table]?[columns]?[key]?.contains(lookup.range) == true
    guard !isKnown || reader.hasReadPastSnapshot else { return }
    if seesAllCommits { reader.hasReadPastSnapshot = true }
    let isScan: Bool = columns.isEmpty && lookup.range == nil
    func finds(_ row: [SQLValue]) -> Bool {
      columns.map { row[$0] } == key && lookup.range?.contains(row) != false
    }
    for writer in rivals(of: reader) where !seesAllCommits || writer.visible == .max {
      guard let rows = writer.rows[table], isScan || rows.contains(where: finds) else { continue }
      try addConflict(from: reader, to: writer, foundBy: reader)
    }
    guard !isKnown else { return }
    reader.searches[table, default: [:]][columns, default: [:]][key, default: []].append(
      lookup.range)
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

  /// A change meets the searches for its old row, and the scans of its table.
  func note(_ change: SessionChange, by writer: Member) throws {
    try note(change.before, in: change.table, by: writer) { $0[[]]?[[]]?.contains(nil) == true }
  }

  /// The new row of a change meets the searches of indexes.
  func noteEntries(of change: SessionChange, by writer: Member) throws {
    guard let new = change.after else { return }
    let table: TableModel = schema.tables[change.table]
    // PostgreSQL locks the index pages that a search has read, so a new entry conflicts with searches for other values on its page.
    lazy var touchesAllSearches: Bool =
      (change.before == nil
        || (table.indexedColumns + table.uniques.flatMap(\.lookup.columns)).contains {
          change.before?[$0] != new[$0]
        })
      && hasOneIndexPage(change.table)
    try note(new, in: change.table, by: writer) { _ in touchesAllSearches }
  }

  /// - Parameter meets: Whether the write meets a reader's searches whatever its row is.
  private func note(
    _ row: [SQLValue]?, in table: Int, by writer: Member,
    meets: (Searches) -> Bool
  ) throws {
    func finds(_ columns: [Int], _ keys: [[SQLValue]: [ValueRange?]]) -> Bool {
      guard let row, let ranges = keys[columns.map { row[$0] }] else { return false }
      return ranges.contains { $0?.contains(row) != false }
    }
    for reader in rivals(of: writer) {
      guard let searches = reader.searches[table],
        searches.contains(where: finds) || meets(searches)
      else { continue }
      try addConflict(from: reader, to: writer, foundBy: writer)
    }
    writer.rows[table, default: []] += row.map { [$0] } ?? []
    writer.hasWritten = true
  }

  /// After a rollback to a savepoint, later searches meet only the remaining changes. The conflicts so far stay.
  func retain(_ changes: [SessionChange], of writer: Member) {
    writer.rows = [:]
    for change in changes {
      writer.rows[change.table, default: []] += [change.before, change.after].compactMap(\.self)
    }
  }

  /// If the conflict would doom the transaction that finds it, only that statement fails. A savepoint can catch the failure.
  private func addConflict(from reader: Member, to writer: Member, foundBy finder: Member) throws {
    guard !finder.isDoomed, !reader.writers.contains(where: { $0 === writer }) else { return }
    reader.writers.append(writer)
    writer.readers.append(reader)
    check(pivot: writer)
    check(pivot: reader)
    guard finder.isDoomed else { return }
    reader.writers.removeLast()
    writer.readers.removeLast()
    finder.isDoomed = false
    throw Self.failure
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
    (member.commit, member.isReadOnly) = (tick(), !member.hasWritten)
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
