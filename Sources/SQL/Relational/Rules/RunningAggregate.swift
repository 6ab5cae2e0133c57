// The value of one part of a query, as rows join it and leave it.

import Histories
import SQLTypes

/// A count, a sum, or a least or greatest value.
struct RunningAggregate: Sendable {
  /// SQLite's `sum` fails if a partial sum overflows. Eight million values below this cannot.
  private static let largestSafeSummand: UInt64 = 1 << 40

  let kind: QueryParts.Part.Kind
  /// The number of values that are not NULL.
  private(set) var count: Int = 0
  /// The number of values with which the result would depend on the order of the rows, or on a
  /// collation.
  private(set) var inexactCount: Int = 0
  private var total: ExactNumber = ExactNumber(0)
  /// The number of summands with each scale. A sum has the largest scale among them.
  private var scales: [Int: Int] = [:]
  /// For `min` and `max`, all values. They are in order once `sort` was called.
  private var values: [SQLValue] = []
  private var isSorted: Bool = false

  init(_ kind: QueryParts.Part.Kind) { self.kind = kind }

  /// Adds a row's value, or removes it if `sign` is -1.
  mutating func add(_ value: SQLValue, sign: Int) {
    guard !value.isNull else { return }
    count += sign
    switch (kind, value) {
    case (.exists, _), (.count, _): break
    case (.sum, .integer(let whole)) where whole.magnitude < Self.largestSafeSummand:
      add(summand: ExactNumber(whole), sign: sign)
    case (.sum, .numeric(let number)): add(summand: number, sign: sign)
    case (.sum, _): inexactCount += sign
    case (_, .integer), (_, .float), (_, .numeric): add(candidate: value, sign: sign)
    default: inexactCount += sign
    }
  }

  /// Ends the first pass over the table, in which values are only added.
  mutating func sort() {
    values.sort(by: Self.precedes)
    isSorted = true
  }

  /// The aggregate's value. It means nothing unless `inexactCount` is zero.
  var value: SQLValue {
    switch kind {
    case .exists, .count: .integer(Int64(count))
    case .sum: scales.keys.max().map { .numeric(total.rounded(to: $0)) } ?? .null
    case .min: values.first ?? .null
    case .max: values.last ?? .null
    }
  }

  private mutating func add(summand: ExactNumber, sign: Int) {
    total = total.adding(sign > 0 ? summand : summand.negated)
    let left: Int = scales[summand.scale, default: 0] + sign
    scales[summand.scale] = left == 0 ? nil : left
  }

  private mutating func add(candidate: SQLValue, sign: Int) {
    guard isSorted else { return values.append(candidate) }
    let place: Int = values.partition { !Self.precedes($0, candidate) }
    if sign > 0 { values.insert(candidate, at: place) } else { values.remove(at: place) }
  }

  /// Orders numbers by their value. A column of SQLite can have both integers and reals. Equal
  /// numbers that print differently, such as 1.0 and 1.00, go by their scale.
  private static func precedes(_ left: SQLValue, _ right: SQLValue) -> Bool {
    switch (left, right) {
    case (.integer(let whole), .float(let real)): return Datum.integer(whole) <= .real(real)
    case (.float(let real), .integer(let whole)): return Datum.real(real) < .integer(whole)
    default:
      let order: Int = left.compare(right)
      return order == 0 ? left.numeric.scale < right.numeric.scale : order < 0
    }
  }
}
