// The number by which the page of a run shows the state of a built-in workload's data.

import Histories

/// A quantity of one region's data.
package struct DataQuantity: Sendable {
  /// For a workload that has no value of its own.
  package static let count: DataQuantity = DataQuantity(name: "stored values and elements") {
    Int64($0.count)
  }

  package let name: String
  /// Such as "== 800", with its number.
  package var limit: (text: String, value: Int64)?
  /// Whether the limit is a minimum, and not the only right value.
  package var isFloor: Bool = false
  /// Takes the values of all registers and counters, and the elements of all sets and lists.
  package let compute: @Sendable ([Datum]) -> Int64?

  static func sum(_ name: String, of total: Int64? = nil) -> DataQuantity {
    DataQuantity(name: name, limit: total.map { ("== \($0)", $0) }) {
      $0.compactMap(\.integer).reduce(0, &+)
    }
  }
}

/// A workload whose data has a more telling value than its size.
package protocol ValuedWorkload: Workload {
  var dataQuantity: DataQuantity { get }
}

extension BankWorkload: ValuedWorkload {
  package var dataQuantity: DataQuantity { .sum("sum of the accounts", of: facts.total) }
}

extension CounterWorkload: ValuedWorkload {
  package var dataQuantity: DataQuantity { .sum("sum of the counters") }
}

extension MonotonicWorkload: ValuedWorkload {
  package var dataQuantity: DataQuantity { .sum("sum of the counters") }
}

extension StockWorkload: ValuedWorkload {
  package var dataQuantity: DataQuantity {
    DataQuantity(name: "lowest stock", limit: (">= 0", 0), isFloor: true) {
      $0.compactMap(\.integer).min()
    }
  }
}
