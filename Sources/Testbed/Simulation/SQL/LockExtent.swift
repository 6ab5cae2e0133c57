// Narrows a lock on a row or on a span. A read conflicts with a write only if their extents overlap.

import Histories

/// The columns that a lock covers, and the values that its rows can have.
package struct LockExtent: Sendable, Hashable, Codable {
  /// The values of one column between two ends, which are included. A nil end is open.
  package struct ValueBounds: Sendable, Hashable, Codable {
    let column: Int
    let lowest: Datum?
    let highest: Datum?

    package init(column: Int, lowest: Datum?, highest: Datum?) {
      self.column = column
      self.lowest = lowest
      self.highest = highest
    }

    fileprivate func endsBefore(_ other: ValueBounds) -> Bool {
      guard let highest, let start = other.lowest else { return false }
      return highest < start
    }

    fileprivate func union(_ other: ValueBounds) -> ValueBounds {
      ValueBounds(
        column: column, lowest: lowest.flatMap { own in other.lowest.map { min(own, $0) } },
        highest: highest.flatMap { own in other.highest.map { max(own, $0) } })
    }
  }

  package static let whole: LockExtent = LockExtent()

  /// A bit for each column.
  private let columns: UInt64
  /// A column without bounds can have any value.
  private let bounds: [ValueBounds]

  package init(columns: UInt64 = .max, bounds: [ValueBounds] = []) {
    self.columns = columns
    self.bounds = bounds
  }

  private func bounds(of column: Int) -> ValueBounds? { bounds.first { $0.column == column } }

  package func overlaps(_ other: LockExtent) -> Bool {
    guard columns & other.columns != 0 else { return false }
    return bounds.allSatisfy { own in
      guard let theirs = other.bounds(of: own.column) else { return true }
      return !own.endsBefore(theirs) && !theirs.endsBefore(own)
    }
  }

  /// Returns the smallest extent that covers both.
  package func union(_ other: LockExtent) -> LockExtent {
    LockExtent(
      columns: columns | other.columns,
      bounds: bounds.compactMap { own in other.bounds(of: own.column).map(own.union) })
  }

  package func covers(_ other: LockExtent) -> Bool { self == other || union(other) == self }
}
