// The direction of one sort key, and the sorting of rows by several.

import SQLSyntax
import SQLTypes

struct SortOrder: Sendable {
  let isDescending: Bool
  private let hasNullsFirst: Bool

  static let ascending: SortOrder = SortOrder(isDescending: false, hasNullsFirst: false)

  init(isDescending: Bool, hasNullsFirst: Bool) {
    (self.isDescending, self.hasNullsFirst) = (isDescending, hasNullsFirst)
  }

  init(_ syntax: Syntax.Ordering) {
    self.init(isDescending: syntax.isDescending, hasNullsFirst: syntax.hasNullsFirst)
  }

  /// Returns whether one list of sort keys comes before another.
  static func precedes(_ left: [SQLValue], _ right: [SQLValue], by orders: [SortOrder]) -> Bool {
    for index in orders.indices {
      if let precedes = orders[index].precedes(left[index], right[index]) { return precedes }
    }
    return false
  }

  /// Returns the positions of some rows in their order. Equal rows retain theirs.
  ///
  /// - Parameter keys: The sort keys of all rows, one row after another.
  static func positions(sorting keys: [SQLValue], by orders: [SortOrder]) -> [Int] {
    let width: Int = orders.count
    return (0..<keys.count / width).sorted { left, right in
      for index in 0..<width {
        let (first, second): (Int, Int) = (left * width + index, right * width + index)
        if let precedes = orders[index].precedes(keys[first], keys[second]) { return precedes }
      }
      return false
    }
  }

  /// Returns nil for equal values.
  private func precedes(_ first: SQLValue, _ second: SQLValue) -> Bool? {
    if first.isNull != second.isNull { return first.isNull == hasNullsFirst }
    let sign: Int = first.compare(second)
    return sign == 0 ? nil : (sign < 0) != isDescending
  }
}
