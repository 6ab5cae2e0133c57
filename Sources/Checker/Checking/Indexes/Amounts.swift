// What counters are added to and what is read of them, as integers. A history may have anything there, and sums that
// leave 64 bits would come round to values that look right.

import Histories

extension History {
  /// What the increment in a row adds; 0 if that is no integer, which `uncountable` tells.
  func amount(of row: Int) -> Int64 { number(of: values[row]) ?? 0 }

  /// What a read of a counter saw; nil if that is no integer.
  func count(seenBy read: Int, start: Int64) -> Int64? {
    if shapes[read] == .scalar { return number(of: values[read]) }
    return list(of: read).isEmpty ? start : nil
  }

  /// Why the operations of one counter cannot be added up; nil if every sum of its start and of increments that may have happened is an `Int64`.
  func uncountable(_ rows: ArraySlice<Int32>, start: Int64) -> String? {
    var (least, most) = (Int128(min(0, start)), Int128(max(0, start)))
    for row in rows.lazy.map(Int.init)
    where functions[row] == .increment && completions[row] != .fail {
      guard shapes[row] == .scalar, let amount = number(of: values[row]) else {
        return "\(reference(to: row)) adds a value that is not an integer"
      }
      if amount < 0 { least += Int128(amount) } else { most += Int128(amount) }
      guard least > Int64.min, most <= Int64.max else {
        return "the increments up to \(reference(to: row)) overflow a 64-bit integer"
      }
    }
    return nil
  }
}
