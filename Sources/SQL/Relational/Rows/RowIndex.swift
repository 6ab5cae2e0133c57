// Remembers what the searches by some columns of one table have found. It follows each change of the committed rows, so a repeated
// search needs no query, and SQLite need not have the changed rows.

import Histories
import Simulation

/// The rows of one table, by their values in some columns. It has only the values that were searched.
final class RowIndex {
  /// A search that finds more rows is left to SQLite.
  static let mostRowsOfValue: Int = 256
  /// The index is emptied when it holds more than this number of rows.
  private static let mostRows: Int = 50_000

  let columns: [Int]
  private let key: [Int]
  /// The rows of each known value, in the order of their keys.
  private var rows: [Datum: [[Datum]]] = [:]
  private var rowCount: Int = 0
  /// By value, the rows that have got it since SQLite was last written. They may have lost it again.
  private var unwritten: [Datum: [Key]] = [:]
  /// The values that have too many rows.
  private var frequent: Set<Datum> = []

  init(on columns: [Int], key: [Int]) { (self.columns, self.key) = (columns, key) }

  /// Returns the one value that stands for those of all its columns.
  static func value(joining values: [Datum]) -> Datum { RowIdentity(0, key: values).key }

  private func value(of row: [Datum]) -> Datum? {
    guard !row.isEmpty else { return nil }
    return columns.count == 1 ? row[columns[0]] : Self.value(joining: columns.map { row[$0] })
  }

  private func precedes(_ row: [Datum], _ other: [Datum]) -> Bool {
    key.first { row[$0] != other[$0] }.map { row[$0] < other[$0] } == true
  }

  /// Returns the rows that have a value, or nil if there are too many.
  ///
  /// - Parameters:
  ///   - stored: Returns the committed versions of the rows that have the value in SQLite, or nil after a failure.
  ///   - committed: Returns the committed version of a row.
  func rows(with value: Datum, stored: () -> [[Datum]]?, committed: (Key) -> [Datum]) -> [[Datum]]?
  {
    if let known = rows[value] { return known }
    guard !frequent.contains(value), var found = stored() else { return nil }
    guard found.count <= Self.mostRowsOfValue else {
      frequent.insert(value)
      return nil
    }
    found.removeAll { self.value(of: $0) != value }
    for row in (unwritten[value] ?? []).map(committed) where self.value(of: row) == value {
      put(row, into: &found)
    }
    if rowCount > Self.mostRows { (rows, rowCount) = ([:], 0) }
    rows[value] = found
    rowCount += 1 + found.count
    return found
  }

  /// Returns the place of a row's key among some rows, and whether one of them has that key.
  private func place(of row: [Datum], in rows: [[Datum]]) -> (index: Int, isTaken: Bool) {
    let index: Int = rows.partition { !precedes($0, row) }
    return (index, index < rows.count && !precedes(row, rows[index]))
  }

  private func put(_ row: [Datum], into rows: inout [[Datum]]) {
    let (index, isTaken): (Int, Bool) = place(of: row, in: rows)
    if isTaken { rows[index] = row } else { rows.insert(row, at: index) }
  }

  /// Follows the change of a committed row. A row that does not exist has no values.
  ///
  /// - Parameter key: The row's key, if SQLite does not get the change yet.
  func replace(_ old: [Datum], with new: [Datum], unwrittenAt key: Key?) {
    let (left, entered): (Datum?, Datum?) = (value(of: old), value(of: new))
    if let left, left != entered, let list = rows.index(forKey: left),
      case (let index, true) = place(of: old, in: rows.values[list])
    {
      rows.values[list].remove(at: index)
    }
    guard let entered else { return }
    if let list = rows.index(forKey: entered) { put(new, into: &rows.values[list]) }
    if let key, left != entered, unwritten[entered]?.last != key {
      unwritten[entered, default: []].append(key)
    }
  }

  /// Notes that SQLite has all committed rows.
  func forgetUnwrittenRows() { unwritten = [:] }
}
