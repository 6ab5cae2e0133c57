// The values that a parameter can take, as the search for conflicts enumerates them.

import Histories

/// One parameter's values, by position.
package struct ParameterDomain {
  package enum Role: Equatable {
    /// A new value for each call.
    case uuid
    case serial(first: Int64)
    /// A value that depends on the caller.
    case client, region
    /// It selects rows, or is only stored.
    case key
    /// Its size matters. Its values are in ascending order.
    case amount
    /// All such parameters of a call have the same position.
    case together
  }

  enum Values {
    case range(Int64, count: Int)
    case list([Datum])
  }

  package let role: Role
  let values: Values
  /// Applies the parameter's `format`.
  package let format: (Datum) -> Datum

  /// Zero unless a call chooses its value.
  package var count: Int {
    switch values {
    case .range(_, let count): count
    case .list(let list): list.count
    }
  }

  /// Returns a value before its `format` is applied.
  package func value(at position: Int) -> Datum {
    switch values {
    case .range(let first, _): .integer(first + Int64(position))
    case .list(let list): list[position % list.count]
    }
  }

  package func position(of value: Datum) -> Int? {
    switch values {
    case .list(let list): return list.firstIndex(of: value)
    case .range(let first, let count):
      guard let whole = value.integer, whole >= first, whole <= first + Int64(count - 1) else {
        return nil
      }
      return Int(whole - first)
    }
  }
}
