// Keeps the committed rows of a region in the order of one query, and follows their changes. It is an index that the executor adds
// for its own speed. The simulated server does not have it.

import SQLTypes
import Support

/// The long searches of one `RowOrder` in one region.
package final class OrderedRows {
  /// The rows that have the same values in the terms of the lookup.
  final class Search {
    /// The sort keys of the accepted rows, in their order. Nil until the rows are worth sorting.
    fileprivate(set) var entries: [[SQLValue]]?
    /// The steps that reading the entries may take before the query's own plan runs again.
    var credit: Int = 0
    /// The steps of the last run of that plan, and the simulated server's work in it.
    var ownSteps: Int = 0
    var work: ExecutedWork = ExecutedWork()

    /// Chooses the plan of one call, and returns true for the entries. Choosing the query's own plan adds its steps to the credit.
    func choosesEntries() -> Bool {
      guard credit <= 0 else { return true }
      credit += ownSteps
      return false
    }
  }

  /// A row that comes or goes uses up this much credit, so the simulated work is measured again when a tenth of the rows are updated.
  private static let stepsPerChange: Int = 5

  package let order: RowOrder
  /// By the values of the lookup's terms.
  var searches: [[SQLValue]: Search] = [:]
  /// Whether the query's own plan has ever read many rows.
  var hasRunLong: Bool = false
  /// False once a row had no place in the order, such as one with an opaque sort key.
  private(set) var isComplete: Bool = true
  private let frame: Frame

  package init(_ order: RowOrder, _ schema: DatabaseSchema) {
    (self.order, frame) = (order, order.makeFrame(schema))
  }

  /// Calls `body` with the primary key of each row of a sorted search.
  package func eachKey(matching values: [SQLValue], _ body: ([SQLValue]) throws -> Void) rethrows {
    guard let entries = searches[values]?.entries else {
      preconditionFailure("the rows of the search are not sorted")
    }
    for entry in entries { try body(order.primaryKey(of: entry)) }
  }

  /// Adds a committed row, or removes it if `sign` is -1. The row needs only the order's columns.
  package func add(_ row: @autoclosure () throws -> [SQLValue], sign: Int) {
    guard !searches.isEmpty else { return }
    guard let row = try? row() else { return isComplete = false }
    guard let search = searches[order.lookup.columns.map { row[$0] }] else { return }
    if search.credit > 0 { search.credit = max(0, search.credit - Self.stepsPerChange) }
    guard search.entries != nil, let entry = entry(of: row),
      let place = search.entries?.partition({ !order.precedes(entry: $0, entry) })
    else { return }
    if sign > 0 {
      search.entries?.insert(entry, at: place)
    } else {
      search.entries?.remove(at: place)
    }
  }

  /// Reads and sorts the present rows of a search.
  func sort(_ search: Search, matching values: [SQLValue], in session: SQLSession) throws {
    var entries: [[SQLValue]] = []
    try session.eachRow(
      of: order.table, matching: order.lookup, values,
      snapshot: Snapshot(changes: 0, version: .max), columns: order.columns
    ) { row in
      if let entry = entry(of: row.values) { entries.append(entry) }
    }
    search.entries = entries.sorted(by: order.precedes(entry:_:))
  }

  /// Returns nil for a row that the order leaves out.
  private func entry(of row: [SQLValue]) -> [SQLValue]? {
    let entry: [SQLValue] = order.entry(of: row)
    if entry.contains(where: \.isOpaque) { isComplete = false }
    return isComplete && order.accepts(row, frame) ? entry : nil
  }
}
