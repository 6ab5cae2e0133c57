// Ends a query at its limit, although no index narrows its search to those rows. A queue's `WHERE state = 'ready' LIMIT 1` then reads
// one row, and not thousands. The simulated server still pays for the plan that PostgreSQL would choose.

import SQLTypes

/// A scan whose first table has many matching rows.
struct LongSearch {
  private let scan: Scan
  private let table: TableScan
  private let key: [SQLValue]
  /// About the number of rows that the whole search visits.
  private let rowCount: Int

  /// Returns nil if the scan must be read to its end, or is short.
  ///
  /// - Parameter needsKeyOrder: Whether the rows must come in the order of the first table's primary key.
  init?(in scan: Scan, needsKeyOrder: Bool, _ frame: Frame) throws {
    let session: SQLSession = frame.session
    // The search for conflicts keeps a log, which needs the number of all rows that match.
    guard session.log == nil, let table = scan.root?.firstTable,
      !(needsKeyOrder && session.hasWrittenRows(in: table.table, before: frame.snapshot)),
      let (key, rowCount) = try table.longSearch(frame)
    else { return nil }
    (self.scan, self.table, self.key, self.rowCount) = (scan, table, key, rowCount)
  }

  /// Calls `body` with the rows of each match, until it returns false.
  ///
  /// - Parameter sortKeys: Nil unless PostgreSQL would read and sort all matches.
  func run(sortingBy sortKeys: [SQLType]?, _ frame: Frame, _ body: ([TableRow]) throws -> Bool)
    throws
  {
    var (matches, wantsMore): (Int, Bool) = (0, true)
    frame.longSearches[table.slot] = 0
    defer { frame.longSearches[table.slot] = nil }
    try scan.eachState(frame, isLazy: false) { state in
      defer { frame.restore(state, to: scan.slots) }
      matches += 1
      wantsMore = try body(state)
      return wantsMore
    }
    let session: SQLSession = frame.session
    guard session.countsWork, let visited = frame.longSearches[table.slot] else { return }
    let all: Int = wantsMore ? visited : max(rowCount, visited)
    let earlier: ExecutedWork = session.work
    session.countSearch(by: table, for: key, visiting: all, in: frame)
    guard let sortKeys else { return session.work.stopEarly(at: visited, of: all, since: earlier) }
    session.work.steps += (all - visited) * scan.slots.count
    session.work.sort(rows: matches * all / max(1, visited), by: sortKeys, keeping: matches)
  }
}

extension TableScan {
  /// A search of fewer rows is read to its end, which gives exact counts of the work.
  static let leastRowsOfLongSearch: Int = 256

  /// Returns the values that it searches for, and about how many rows match. Returns nil unless it makes one search of many rows.
  func longSearch(_ frame: Frame) throws -> (key: [SQLValue], rowCount: Int)? {
    guard let storage = frame.session.storage, storage.streamsRows, hasOneKey, !isByKey else {
      return nil
    }
    var key: [SQLValue]?
    try eachKey(frame) { key = $0 }
    guard let key else { return nil }
    let narrowed: RowLookup = range?.narrowing(lookup, frame) ?? lookup
    func count() -> Int {
      key.isEmpty && range == nil
        ? storage.approximateRowCount(of: table)
        : storage.rowCount(of: table, matching: narrowed, key)
    }
    let rowCount: Int = frame.session.concurrency?.rememberingCount(count) ?? count()
    return rowCount < Self.leastRowsOfLongSearch ? nil : (key, rowCount)
  }
}

extension Scan {
  /// Whether the scan finds the committed rows in the given order. A storage returns rows in the order of their keys.
  ///
  /// - Parameter fixed: The equalities that have one value for the whole scan.
  func followsKey(
    _ order: [(key: BoundExpression, isDescending: Bool)], _ fixed: [Equality],
    _ schema: DatabaseSchema
  ) -> Bool {
    guard let table = root?.firstTable else { return false }
    func isFixed(_ column: (slot: Int, index: Int)) -> Bool {
      fixed.contains { ($0.slot, $0.column) == column }
    }
    let varying = order.filter { $0.key.column.map(isFixed) != true }
    let key: [Int] = schema.tables[table.table].primaryKey.filter { !isFixed((table.slot, $0)) }
    return varying.count <= key.count
      && zip(varying, key).allSatisfy { own, column in
        own.key.column.map { $0 == (table.slot, column) } == true && !own.isDescending
          && own.key.type.hasStoredOrder && own.key.type.kind != .citext
      }
  }
}

extension Scan.Node {
  /// The table of its outermost loop.
  var firstTable: TableScan? {
    switch self {
    case .table(let table): table
    case .join(let left, _, _, _): left.firstTable
    case .joinedTable, .query, .indexed, .fullJoin: nil
    }
  }
}
