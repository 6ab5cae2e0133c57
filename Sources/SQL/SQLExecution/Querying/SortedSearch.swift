// Lets a query that runs again and again stop at its limit, whatever indexes its schema has. A queue's `WHERE done_at IS NULL ORDER BY
// priority DESC, id LIMIT 1` then reads one row of its `OrderedRows`, and so does `max(id)`.
//
// The query's own plan runs until it has cost as much as sorting the rows. It also runs now and then afterwards, and the simulated
// server pays for each call what that plan cost last. Both plans find the same rows in the same order.

import SQLTypes

/// A scan that is needed only up to some row, in the order of columns of its first table.
final class SortedSearch: Sendable {
  /// Calls its argument while the frame holds each match in order, until that returns false.
  typealias Matches = (() throws -> Bool) throws -> Void

  private typealias KeyedSearch = (key: [SQLValue], search: OrderedRows.Search)

  private let order: RowOrder
  /// The query's own plan, and the same with a first table that reads the sorted rows.
  private let own: (scan: Scan, table: TableScan)
  private let sorted: (scan: Scan, table: TableScan)
  /// The order in which the own plan reads slices of an index, if it does.
  private let slicedOrder: SortOrder?

  /// Returns nil unless the keys are columns of the first table, and that table can have many matches.
  ///
  /// - Parameter filters: By slot.
  init?(
    _ scan: Scan, by keys: [(key: BoundExpression, order: SortOrder)], slicedOrder: SortOrder?,
    _ filters: [Int: RowFilter], _ schema: DatabaseSchema
  ) {
    guard let table = scan.root?.firstTable, keys.allSatisfy({ $0.key.column?.slot == table.slot })
    else { return nil }
    let model: TableModel = schema.tables[table.table]
    let searched: [Int] = table.equalities.map(\.column)
    let isUnique: Bool = model.uniques.contains {
      $0.lookup.plainColumns?.allSatisfy(searched.contains) == true
    }
    guard !isUnique, !model.primaryKey.isEmpty else { return nil }
    let fixed: [Equality] = table.equalities.filter(\.isSingle)
    // The own plan searches for the values of a list in ascending order, which decides between equal rows.
    let listed: [(Int, SortOrder)] = table.equalities.filter { !$0.isSingle }.map {
      ($0.column, .ascending)
    }
    order = RowOrder(
      of: table.table, model, matching: model.lookup(by: fixed.map(\.column)),
      by: keys.compactMap { key, order in key.column.map { ($0.index, order) } } + listed,
      filters[table.slot] ?? RowFilter(slot: table.slot))
    let first: TableScan = TableScan(
      table.table, slot: table.slot, RowLookup(terms: order.lookup.terms, order: order), fixed, nil,
      isByKey: false, columns: table.columns, access: table.access, report: table.report)
    var other: Scan = scan
    (other.root, other.search) = (scan.root?.replacingFirstTable(by: first), nil)
    (own, sorted, self.slicedOrder) = ((scan, table), (other, first), slicedOrder)
  }

  /// Calls `query` with the matches in their order, or with nil if it must use its own plan.
  func run(_ frame: Frame, _ query: (Matches?) throws -> Void) throws {
    let session: SQLSession = frame.session
    guard let rows = session.storage?.orderedRows(in: order, at: frame.snapshot.version) else {
      return try query(nil)
    }
    // A statement that waits for a lock runs again later, and must then make the same choices.
    func remembering(_ decide: () -> Bool) -> Bool {
      session.concurrency.map { $0.rememberingCount { decide() ? 1 : 0 } == 1 } ?? decide()
    }
    // The search for conflicts compares the logs of calls, so it must not change between the plans.
    let hasLog: Bool = session.log != nil
    let mayBeLong: Bool = hasLog || remembering { rows.hasRunLong }
    let known: KeyedSearch? = try mayBeLong ? longSearch(in: rows, frame) : nil
    let readsEntries: Bool =
      mayBeLong
      && remembering {
        rows.isComplete && known.map { hasLog || $0.search.choosesEntries() } == true
      }
    let (earlierSteps, earlierWork): (Int, ExecutedWork) = (session.stepsLeft, session.work)
    if readsEntries, let (key, search) = known {
      if search.entries == nil { try rows.sort(search, matching: key, in: session) }
      guard rows.isComplete else { return try query(nil) }
      try query { try self.eachMatch(of: search, frame, $0) }
      guard !hasLog else { return }
      search.credit -= earlierSteps - session.stepsLeft
      return session.work.setReading(to: search.work, since: earlierWork)
    }
    try query(nil)
    let steps: Int = earlierSteps - session.stepsLeft
    if steps >= TableScan.leastRowsOfLongSearch { rows.hasRunLong = true }
    guard let search = known?.search else { return }
    if search.ownSteps == 0 { search.credit += steps }
    (search.ownSteps, search.work) = (max(1, steps), session.work.reading(since: earlierWork))
  }

  /// Returns the search for the frame's values, or nil if it has few rows. A new one starts with a debt for sorting them.
  private func longSearch(in rows: OrderedRows, _ frame: Frame) throws -> KeyedSearch? {
    var values: [SQLValue]?
    try sorted.table.eachKey(frame) { values = $0 }
    guard let key = values else { return nil }
    if let known = rows.searches[key] { return (key, known) }
    guard let count = frame.session.storage?.rowCount(of: order.table, matching: order.lookup, key),
      count >= TableScan.leastRowsOfLongSearch
    else { return nil }
    let search: OrderedRows.Search = OrderedRows.Search()
    (search.credit, rows.searches[key]) = (-count, search)
    return (key, search)
  }

  /// Reads the sorted rows, and tells the concurrency control and the log what the own plan would.
  private func eachMatch(of search: OrderedRows.Search, _ frame: Frame, _ body: () throws -> Bool)
    throws
  {
    let session: SQLSession = frame.session
    let slices: SortOrder? = session.log == nil ? slicedOrder : nil
    if slices == nil, let concurrency = session.concurrency {
      try own.table.eachKey(frame) {
        try concurrency.noteSearch(
          of: order.table, matching: own.table.lookup, $0, at: frame.snapshot.version)
      }
    }
    var (matches, last): (Int, TableRow?) = (0, nil)
    frame.longSearches[own.table.slot] = 0
    defer { frame.longSearches[own.table.slot] = nil }
    try sorted.scan.eachMatch(frame, isLazy: false) {
      let row: TableRow = frame.rows[own.table.slot]
      matches += 1
      if try !body() { last = row }
      return last == nil
    }
    if let slices { try own.scan.noteSlices(upTo: last, isDescending: slices.isDescending, frame) }
    guard let log = session.log, let condition = own.scan.search else { return }
    // Without a match, the log needs to know how near each row is to one.
    guard matches > 0 else { return try own.scan.eachMatch(frame, isLazy: false) { true } }
    log.note(condition, rows: last == nil ? matches : max(matches, search.entries?.count ?? 0))
  }
}

extension Scan.Node {
  fileprivate func replacingFirstTable(by table: TableScan) -> Scan.Node {
    precondition(firstTable != nil, "the outermost loop must read a table")
    guard case .join(let left, let right, let condition, let padding) = self else {
      return .table(table)
    }
    return .join(left.replacingFirstTable(by: table), right, condition, padding: padding)
  }
}
