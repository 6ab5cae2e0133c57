// A request to run one of the user's SQL transactions.
//
// A call travels as a write to a reserved key. `Operation` is a public enum that other packages switch over, so it cannot gain a
// case, and logs and messages carry a write without knowing what its value means.

/// One invocation of a SQL transaction.
package struct Call: Sendable, Hashable {
  private static var updateKey: Key { .min }
  static var queryKey: Key { .min + 1 }

  /// Unique in its run, from 1. Rows record the number of the call that wrote them.
  package let number: Int64
  /// The transaction's position in its workload.
  package let transaction: Int
  package let arguments: [Datum]
  package let isReadOnly: Bool
  /// The wall clock reading, in nanoseconds, that the transaction sees. A region sets it.
  package var now: Int64?

  package init(number: Int64, transaction: Int, arguments: [Datum], isReadOnly: Bool) {
    (self.number, self.transaction) = (number, transaction)
    (self.arguments, self.isReadOnly) = (arguments, isReadOnly)
  }

  /// Returns nil if the operation is not a call.
  package init?(_ operation: Operation) {
    guard operation.isCall, case .write(let key, let value) = operation,
      let (number, transaction, values) = value.unpacked, let time = values.last
    else { return nil }
    self.init(
      number: number, transaction: Int(transaction), arguments: values.dropLast(),
      isReadOnly: key == Self.queryKey)
    now = time.integer
  }

  package var operation: Operation {
    let values = arguments + [now.map(Datum.integer) ?? .null]
    return .write(
      isReadOnly ? Self.queryKey : Self.updateKey,
      Datum(packing: number, Int64(transaction), values))
  }
}

extension Operation {
  /// Whether it carries a `Call`.
  package var isCall: Bool {
    if case .write(let key, _) = self { key <= Call.queryKey } else { false }
  }
}
