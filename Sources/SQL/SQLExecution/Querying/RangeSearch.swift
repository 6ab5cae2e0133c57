// Lets a scan read only a range of an index, for `BETWEEN` and for `ORDER BY` with `LIMIT`.

import SQLTypes

/// The values of one column between two ends, which are included. A nil end is open.
package struct ValueRange: Sendable, Equatable {
  package let column: Int
  package fileprivate(set) var lowest: SQLValue?
  package fileprivate(set) var highest: SQLValue?

  init(column: Int) { self.column = column }

  fileprivate mutating func narrow(to value: SQLValue, isLower: Bool) {
    if isLower, lowest.map({ $0.compare(value) < 0 }) ?? true { lowest = value }
    if !isLower, highest.map({ $0.compare(value) > 0 }) ?? true { highest = value }
  }
}

/// `column >= value` or `column <= value`, which holds whenever some condition is true.
struct ColumnBound: Sendable {
  let limit: Equality
  let isLower: Bool
}

/// The column of an index that follows those with equalities.
struct RangeSearch: Sendable {
  /// A part of the column's order. It excludes its start, and includes its end.
  struct Slice: Sendable {
    let isDescending: Bool
    var start: SQLValue?
    var end: SQLValue?

    func contains(_ value: SQLValue) -> Bool {
      let sign: Int = isDescending ? -1 : 1
      return start.map { value.compare($0) * sign > 0 } ?? true
        && end.map { value.compare($0) * sign <= 0 } ?? true
    }
  }

  let column: Int
  let bounds: [ColumnBound]
  /// Whether no row that it finds has NULL in the column, so that slices can divide them all.
  let canSlice: Bool
  var slice: Slice?

  /// Returns a lookup for the rows in the range.
  func narrowing(_ lookup: RowLookup, _ frame: Frame) -> RowLookup {
    var range: ValueRange = ValueRange(column: column)
    for bound in bounds {
      // The condition reports an error in a bound, if it gets that far.
      guard let value = try? bound.limit.values(frame).first, !value.isNull, !value.isOpaque else {
        continue
      }
      range.narrow(to: value, isLower: bound.isLower)
    }
    if let slice, let start = slice.start { range.narrow(to: start, isLower: !slice.isDescending) }
    if let slice, let end = slice.end { range.narrow(to: end, isLower: slice.isDescending) }
    return RowLookup(terms: lookup.terms, range: range)
  }
}

extension Scan {
  /// Whether `eachSlice` can divide its rows by a column.
  func canSlice(by column: (slot: Int, index: Int)?) -> Bool {
    guard case .table(let table)? = root, let range = table.range, let column else { return false }
    return range.canSlice && (table.slot, range.column) == column
  }

  /// Returns the same scan of its only table, in another range.
  func reading(_ table: TableScan, in range: RangeSearch) -> Scan {
    var own: Scan = self
    own.root = .table(
      TableScan(
        table.table, slot: table.slot, table.lookup, table.equalities, range, isByKey: false,
        columns: table.columns, access: table.access,
        report: table.report))
    return own
  }

  /// Calls `body` with the scans of ever larger slices in the column's order, until it returns false.
  ///
  /// - Parameter size: The number of stored rows in the first slice.
  func eachSlice(
    of size: Int, isDescending: Bool, _ frame: Frame, _ body: (Scan) throws -> Bool
  ) throws {
    guard case .table(let whole)? = root, var range = whole.range else {
      preconditionFailure("the scan has no index to slice")
    }
    var key: [SQLValue]?
    try whole.eachKey(frame) { key = key ?? $0 }
    var (slice, size): (RangeSearch.Slice, Int) = (
      RangeSearch.Slice(isDescending: isDescending), size
    )
    repeat {
      (slice.start, slice.end) = (slice.end, nil)
      range.slice = slice
      slice.end = try key.flatMap {
        try frame.session.storage?.value(
          of: whole.table, matching: range.narrowing(whole.lookup, frame), $0, skipping: size,
          isDescending: isDescending)
      }
      range.slice = slice
      guard try body(reading(whole, in: range)) else { return }
      size *= 4
    } while slice.end != nil
  }

  /// Tells the concurrency control how far the slices were read.
  ///
  /// - Parameter last: Nil if they were read to their end.
  func noteSlices(upTo last: TableRow?, isDescending: Bool, _ frame: Frame) throws {
    guard let concurrency = frame.session.concurrency, case .table(let whole)? = root,
      var range = whole.range
    else { return }
    range.slice = RangeSearch.Slice(isDescending: isDescending, end: last?.values[range.column])
    let lookup: RowLookup = range.narrowing(whole.lookup, frame)
    try whole.eachKey(frame) {
      try concurrency.noteSearch(of: whole.table, matching: lookup, $0, at: frame.snapshot.version)
    }
  }
}

extension SQLType {
  /// Whether a storage orders the values as SQL does.
  var hasStoredOrder: Bool {
    kind.range != nil
      || [.text, .varchar, .citext, .uuid, .date, .timestamp, .timestamptz].contains(kind)
  }
}
