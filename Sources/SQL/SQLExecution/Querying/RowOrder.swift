// Describes the rows that a query with a limit wants first from one table, so that a storage can keep them sorted.

import SQLTypes

/// The order of a table's rows, and the conditions that depend on nothing but the row.
package final class RowOrder: Sendable {
  package let table: Int
  /// The search without the order. Its terms are plain columns.
  let lookup: RowLookup
  /// The columns that decide whether a row belongs to a search, and where.
  package let columns: [Int]
  /// The sort keys. They end with the table's primary key, so no two rows are equal.
  private let sortColumns: [Int]
  private let directions: [SortOrder]
  private let keyWidth: Int
  private let filter: RowFilter

  init(
    of table: Int, _ model: TableModel, matching lookup: RowLookup,
    by keys: [(column: Int, order: SortOrder)], _ filter: RowFilter
  ) {
    precondition(!model.primaryKey.isEmpty, "a sorted row is found by its primary key")
    (self.table, self.lookup, self.filter) = (table, lookup, filter)
    sortColumns = keys.map(\.column) + model.primaryKey
    directions = keys.map(\.order) + model.primaryKey.map { _ in SortOrder.ascending }
    keyWidth = model.primaryKey.count
    columns = Set(sortColumns + lookup.columns + filter.columns).sorted()
  }

  /// Whether one row comes before another.
  package func precedes(_ row: [SQLValue], _ other: [SQLValue]) -> Bool {
    precedes(entry: entry(of: row), entry(of: other))
  }

  /// The same, but rows that differ only in their primary keys are equal.
  func precedesWithoutKey(_ row: [SQLValue], _ other: [SQLValue]) -> Bool {
    SortOrder.precedes(entry(of: row), entry(of: other), by: directions.dropLast(keyWidth))
  }

  /// Returns the sort keys of a row.
  func entry(of row: [SQLValue]) -> [SQLValue] { sortColumns.map { row[$0] } }
  func primaryKey(of entry: [SQLValue]) -> [SQLValue] { entry.suffix(keyWidth) }

  func precedes(entry: [SQLValue], _ other: [SQLValue]) -> Bool {
    SortOrder.precedes(entry, other, by: directions)
  }

  /// Returns a frame for `accepts`.
  func makeFrame(_ schema: DatabaseSchema) -> Frame {
    Frame(SQLSession(schema), slots: filter.slotCount)
  }

  /// Whether a row meets the conditions. One on which they fail is accepted, so that the query reports the error.
  func accepts(_ row: [SQLValue], _ frame: Frame) -> Bool {
    guard !filter.conditions.isEmpty else { return true }
    (frame.rows[filter.slot].values, frame.session.stepsLeft) = (row, SQLSession.mostSteps)
    return filter.conditions.allSatisfy { (try? $0(frame))?.isTrue != false }
  }
}

/// The conditions of a `WHERE` that use only constants and the columns of one table, such as `processed_at IS NULL`.
struct RowFilter: Sendable {
  let slot: Int
  var conditions: [BoundExpression.Evaluation] = []
  var columns: [Int] = []
  /// The size of a frame for the conditions. One such as `= ANY` has slots of its own.
  var slotCount: Int = 0
}
