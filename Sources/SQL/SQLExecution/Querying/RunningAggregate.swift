// The value of one part of a query, as rows join it and leave it.

import SQLTypes
import Support

/// A count, a sum, or a least or greatest value.
package struct RunningAggregate: Sendable {
  package enum Kind: String, Sendable { case exists, count, sum, min, max }

  /// SQLite's `sum` fails if a partial sum overflows. Eight million values below this cannot.
  private static let largestSafeSummand: UInt64 = 1 << 40

  /// A block of values is split at twice this size, so that an insertion moves few of them.
  private static let blockSize: Int = 256

  let kind: Kind
  /// The number of values that are not NULL.
  package private(set) var count: Int = 0
  /// The number of values with which the result would depend on the order of the rows, or on a
  /// collation, and of the failures.
  package private(set) var inexactCount: Int = 0
  private var total: ExactNumber = ExactNumber(0)
  /// The number of summands with each scale. A sum has the largest scale among them.
  private var scales: [Int: Int] = [:]
  /// For `min` and `max`, all values. Once `sort` was called, they are in order, and no block is empty.
  private var blocks: [[SQLValue]] = [[]]
  private var isSorted: Bool = false

  package init(_ kind: Kind) { self.kind = kind }

  /// Adds a row's value, or removes it if `sign` is -1.
  package mutating func add(_ value: SQLValue, sign: Int) {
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

  /// Adds or removes a row whose value cannot be computed.
  package mutating func addFailure(sign: Int) { inexactCount += sign }

  /// Ends the first pass over the table, in which values are only added.
  package mutating func sort() {
    let all: [SQLValue] = blocks[0].sorted(by: Self.precedes)
    blocks = stride(from: 0, to: all.count, by: Self.blockSize).map {
      Array(all[$0...].prefix(Self.blockSize))
    }
    isSorted = true
  }

  /// The aggregate's value. It means nothing unless `inexactCount` is zero.
  package var value: SQLValue {
    switch kind {
    case .exists, .count: .integer(Int64(count))
    case .sum: scales.keys.max().map { .numeric(total.rounded(to: $0)) } ?? .null
    case .min: blocks.first?.first ?? .null
    case .max: blocks.last?.last ?? .null
    }
  }

  private mutating func add(summand: ExactNumber, sign: Int) {
    total = total.adding(sign > 0 ? summand : summand.negated)
    let left: Int = scales[summand.scale, default: 0] + sign
    scales[summand.scale] = left == 0 ? nil : left
  }

  private mutating func add(candidate: SQLValue, sign: Int) {
    guard isSorted else { return blocks[0].append(candidate) }
    guard !blocks.isEmpty else { return blocks.append([candidate]) }
    let block: Int = min(
      blocks.count - 1, blocks.partition { !Self.precedes($0[$0.count - 1], candidate) })
    let place: Int = blocks[block].partition { !Self.precedes($0, candidate) }
    if sign > 0 {
      blocks[block].insert(candidate, at: place)
    } else {
      blocks[block].remove(at: place)
    }
    if blocks[block].isEmpty {
      blocks.remove(at: block)
    } else if blocks[block].count == 2 * Self.blockSize {
      blocks.insert(Array(blocks[block][Self.blockSize...]), at: block + 1)
      blocks[block].removeLast(Self.blockSize)
    }
  }

  /// Orders numbers by their value. A column of SQLite can have both integers and reals. Equal
  /// numbers that print differently, such as 1.0 and 1.00, go by their scale.
  private static func precedes(_ left: SQLValue, _ right: SQLValue) -> Bool {
    switch (left, right) {
    case (.integer(let whole), .float(let real)):
      return Int64(exactly: real).map { whole <= $0 } ?? (Double(whole) <= real)
    case (.float, .integer): return !precedes(right, left)
    default:
      let order: Int = left.compare(right)
      return order == 0 ? left.numeric.scale < right.numeric.scale : order < 0
    }
  }
}
