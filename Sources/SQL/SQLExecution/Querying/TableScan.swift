// Reads the rows of one table that a lookup finds.

import SQLTypes

/// The key of a table in FROM, and its other columns that the SQL uses. Only the binder changes it.
final class UsedColumns: @unchecked Sendable {
  private(set) var positions: [Int]

  init(of table: TableModel) { positions = table.key }

  func add(_ column: Int) { if !positions.contains(column) { positions.append(column) } }
}

/// A table in FROM. It is a class, because a scan would otherwise copy it for each outer row.
final class TableScan: Sendable {
  let table: Int
  let slot: Int
  let lookup: RowLookup
  /// One for each term of the lookup.
  let equalities: [Equality]
  let range: RangeSearch?
  let isByKey: Bool
  /// Nil for the table of a write, which needs whole rows.
  let columns: UsedColumns?
  let access: IndexAccess
  /// Whether the equalities have one value each.
  let hasOneKey: Bool
  /// Tells the session's observer of the search.
  let report: @Sendable (Frame) throws -> Void

  init(
    _ table: Int, slot: Int, _ lookup: RowLookup, _ equalities: [Equality], _ range: RangeSearch?,
    isByKey: Bool, columns: UsedColumns?, access: IndexAccess,
    report: @escaping @Sendable (Frame) throws -> Void
  ) {
    (self.table, self.slot, self.lookup, self.equalities) = (table, slot, lookup, equalities)
    (self.range, self.isByKey, self.access, self.report) = (range, isByKey, access, report)
    self.columns = columns
    hasOneKey = equalities.allSatisfy(\.isSingle)
  }

  /// Calls `body` while the frame holds each row.
  func each(_ frame: Frame, locking lockedSlots: [LockedSlot], _ body: () throws -> Void) throws {
    let session: SQLSession = frame.session
    if session.observeSearch != nil { try report(frame) }
    let isLocked: Bool = session.concurrency != nil && lockedSlots.contains { $0.slot == slot }
    // A log needs the comparisons with the rows beyond the range too.
    let narrowed: RowLookup =
      session.log == nil ? range?.narrowing(lookup, frame) ?? lookup : lookup
    var snapshot: Snapshot = frame.snapshot
    let (column, slice): (Int, RangeSearch.Slice?) = (range?.column ?? 0, range?.slice)
    let lock: SearchLock? = frame.searchLock(of: slot, among: lockedSlots)
    if lock != nil { snapshot.version = session.newestRows.version }
    var visited: Int = 0
    func visit(_ row: TableRow) throws {
      if slice?.contains(row.values[column]) == false { return }
      // The first row pays for the joined query. PostgreSQL would not reach the others.
      let earlierSteps: Int = session.work.steps
      defer { if access.followsQuery, visited > 1 { session.work.steps = earlierSteps } }
      try session.countStep()
      visited += 1
      frame.rows[slot] = row
      try body()
    }
    try eachKey(frame) { key in
      if isByKey, !isLocked { session.noteRead(of: table, key: key, at: snapshot.version) }
      // The caller notes the search of a slice, and that of sorted rows.
      if slice == nil, lookup.order == nil {
        try session.concurrency?.noteSearch(of: table, matching: lookup, key, at: snapshot.version)
      }
      let earlier: Int = frame.lockableRows
      visited = 0
      // A search that has found enough rows ends by an error, and has done its work too.
      defer {
        if frame.longSearches[slot] != nil {
          frame.longSearches[slot] = visited
        } else if session.countsWork {
          session.countSearch(by: self, for: key, visiting: visited, in: frame)
        }
      }
      if let lock {
        try session.eachLockedRow(
          of: table, matching: narrowed, key, snapshot: snapshot, lock,
          isDescending: slice?.isDescending == true
        ) { row in
          let found: Int = frame.lockableRows
          try visit(row)
          return frame.lockableRows > found
        }
      } else {
        try session.eachRow(
          of: table, matching: narrowed, key, snapshot: snapshot,
          columns: columns?.positions, visit)
      }
      if isByKey, isLocked, frame.lockableRows == earlier {
        session.noteRead(of: table, key: key, at: snapshot.version)
      }
    }
  }

  /// Calls `body` with every combination of the equalities' values, in ascending order.
  @inline(__always) func eachKey(_ frame: Frame, _ body: ([SQLValue]) throws -> Void) throws {
    guard hasOneKey else { return try combinations(frame).forEach(body) }
    var key: [SQLValue] = []
    key.reserveCapacity(equalities.count)
    for index in equalities.indices {
      if let value = try equalities[index].value?(frame), !value.isNull { key.append(value) }
    }
    if key.count == equalities.count { try body(key) }
  }

  private func combinations(_ frame: Frame) throws -> [[SQLValue]] {
    try equalities.reduce([[]]) { keys, equality in
      var values: [SQLValue] = try equality.values(frame).filter { !$0.isNull }
      if values.count > 1 { values = Set(values).sorted { $0.compare($1) < 0 } }
      if equalities.count > 1 { _ = try Builtin.limited(keys.count * values.count) }
      return keys.flatMap { key in values.map { key + [$0] } }
    }
  }
}
