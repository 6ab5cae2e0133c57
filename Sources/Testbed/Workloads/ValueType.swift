// What clients write. Workloads count their values, so that none repeats; this says what is made of the count.

import Histories
import Simulation

/// The option `values` of workloads that only write and compare them.
enum ValueType: String, CaseIterable, Sendable {
  case integer, real, text, blob
  /// The four in turn.
  case mixed

  init(_ options: inout Options) {
    self = options.choice("values", default: .integer, "the type of the values that clients write")
  }

  /// The value with a number: another for each.
  func value(_ number: Int64) -> Datum {
    switch self {
    case .integer: .integer(number)
    case .real: .real(Double(number) + 0.5)
    // Digits alone: a store that makes a number of them answers with what nobody wrote.
    case .text: .text("\(number)")
    case .blob: .blob([0] + "\(number)".utf8)
    case .mixed: [Self.integer, .real, .text, .blob][Int(number & 3)].value(number)
    }
  }
}
