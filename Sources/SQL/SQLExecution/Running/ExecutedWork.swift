// Counts the work that PostgreSQL would do for a transaction, from which a simulated server derives its CPU time.
//
// This executor has other plans than PostgreSQL, so the counts follow PostgreSQL's plans where the two differ:
//
// - A search that no index serves scans its whole table, once in a statement. PostgreSQL then joins by hashing.
// - A join that would search an index for over a tenth of the table's rows hashes the table too.
// - A table that joins a query by an indexed column, as in `UPDATE ... FROM`, is searched and not scanned.
// - A query that returns the first rows of a scan or of an index does only that share of the scan's work.

import SQLTypes

/// The work of one transaction so far.
package struct ExecutedWork: Sendable {
  /// The statements that the client has sent, and those of functions, triggers and foreign keys.
  package var statements: Int = 0
  package var innerStatements: Int = 0
  /// The descents into an index.
  package var searches: Int = 0
  /// The rows that an index has found, and the values that the client has received.
  package var fetchedRows: Int = 0
  package var scannedRows: Int = 0
  /// The operations on single rows: joining, hashing, aggregating and comparing.
  package var steps: Int = 0
  package var changedRows: Int = 0
  package var indexEntries: Int = 0

  package init() {}

  /// Retains only a share of the reading that was done after an earlier count.
  mutating func stopEarly(at needed: Int, of found: Int, since earlier: ExecutedWork) {
    guard needed < found else { return }
    func share(_ all: Int, after start: Int) -> Int {
      start + ((all - start) * needed + found - 1) / found
    }
    // A join that stops early searches an index for each row, in place of hashing a table.
    searches = max(
      share(searches, after: earlier.searches), min(searches, earlier.searches + needed))
    fetchedRows = share(fetchedRows, after: earlier.fetchedRows)
    scannedRows = share(scannedRows, after: earlier.scannedRows)
    steps = share(steps, after: earlier.steps)
  }

  /// Returns the reading that was done after an earlier count.
  func reading(since earlier: ExecutedWork) -> ExecutedWork {
    var own: ExecutedWork = ExecutedWork()
    (own.searches, own.steps) = (searches - earlier.searches, steps - earlier.steps)
    own.fetchedRows = fetchedRows - earlier.fetchedRows
    own.scannedRows = scannedRows - earlier.scannedRows
    return own
  }

  /// Replaces the reading that was done after an earlier count.
  mutating func setReading(to other: ExecutedWork, since earlier: ExecutedWork) {
    (searches, steps) = (earlier.searches + other.searches, earlier.steps + other.steps)
    fetchedRows = earlier.fetchedRows + other.fetchedRows
    scannedRows = earlier.scannedRows + other.scannedRows
  }

  /// Counts the comparisons that find the first rows in an order. With a limit, a heap rejects most rows at once.
  ///
  /// - Parameter keys: The types of the sort keys. Text takes twice as long to compare as a number.
  mutating func sort(rows: Int, by keys: [SQLType], keeping kept: Int) {
    let sorted: Int = min(rows, kept)
    let weight: Int = keys.reduce(0) { $0 + ($1.kind.isString ? 2 : 1) }
    steps += 2 * rows + weight * sorted * (sorted.bitWidth - sorted.leadingZeroBitCount) / 2
  }
}

/// How PostgreSQL finds the rows of a table scan.
struct IndexAccess: Sendable {
  /// The leading terms of the lookup that an index serves. Nil without an index.
  let indexed: RowLookup?
  /// Whether the search repeats for each row of another table.
  let isJoin: Bool
  /// Whether this executor scans the table, where PostgreSQL would search an index for the rows of a joined query.
  let followsQuery: Bool

  /// - Parameter joinedColumns: The columns that must equal values of a query which the executor reads later.
  init(to table: TableModel, by equalities: [Equality], hasRange: Bool, joinedColumns: [Int]) {
    let columns: [Int] = equalities.map(\.column)
    let served: Int =
      table.plainIndexes.map { zip($0, columns).prefix { $0 == $1 }.count }.max() ?? 0
    indexed = served > 0 || hasRange ? table.lookup(by: Array(columns.prefix(served))) : nil
    isJoin = equalities.contains { !$0.dependencies.isEmpty }
    let hasJoinIndex: Bool = table.plainIndexes.compactMap(\.first).contains(
      where: joinedColumns.contains)
    followsQuery = indexed == nil && hasJoinIndex
  }
}

extension TableModel {
  /// The columns of each index that the executor can search.
  var plainIndexes: [[Int]] { uniques.compactMap(\.lookup.plainColumns) + indexes }

  /// The number of index entries that a write adds. An update of other columns adds none (a heap-only tuple).
  func newIndexEntries(of write: RowWriting) -> Int {
    guard let new = write.new else { return 0 }
    func changes(_ columns: [Int]) -> Bool { columns.contains { write.old?.values[$0] != new[$0] } }
    let changesIndex: Bool =
      uniques.contains { changes($0.lookup.columns) } || indexes.contains(where: changes)
    return changesIndex ? uniques.count + indexes.count : 0
  }
}

extension SQLSession {
  /// A join stops searching an index after this many searches, or after a tenth of the table's rows if that is more.
  private static let fewSearches: Int = 32

  /// Counts one search of a table scan, which has visited some rows.
  func countSearch(by scan: TableScan, for key: [SQLValue], visiting visited: Int, in frame: Frame)
  {
    guard let storage else { return }
    guard !scan.access.followsQuery else { return work.searches += 1 }
    let earlier: Int = scan.access.isJoin ? frame.joinSearches[scan.slot, default: 0] : 0
    if scan.access.isJoin { frame.joinSearches[scan.slot] = earlier + 1 }
    guard let indexed = scan.access.indexed else {
      if earlier == 0 { work.scannedRows += storage.approximateRowCount(of: scan.table) }
      return
    }
    let isHashed: Bool =
      earlier >= Self.fewSearches && 10 * earlier >= storage.approximateRowCount(of: scan.table)
    guard !isHashed else { return }
    work.searches += 1
    let filtersRows: Bool = indexed.terms.count < key.count && scan.range == nil
    work.fetchedRows +=
      filtersRows
      ? storage.rowCount(of: scan.table, matching: indexed, Array(key.prefix(indexed.terms.count)))
      : visited
  }
}
