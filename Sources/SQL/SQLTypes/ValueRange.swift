// The values of the range types, such as `int4range` and `tstzrange`.

import SQLSyntax

/// A range that is not empty. As a value it is the list of its two bounds, and an empty range is an empty list.
struct ValueRange {
  /// One end of a range. Lower and upper bounds share one order.
  struct Bound: Comparable {
    /// NULL if the range is unbounded on this side.
    let value: SQLValue
    /// 0 if the value is included. Otherwise 1 for a lower bound, and -1 for an upper bound.
    let inset: Int64

    var isInclusive: Bool { inset == 0 }
    var sortKey: SQLValue { .list([.integer(value.isNull ? -inset : 0), value, .integer(inset)]) }

    static func < (left: Bound, right: Bound) -> Bool { left.sortKey.compare(right.sortKey) < 0 }
  }

  static let empty: SQLValue = .list([])

  let lower: Bound
  let upper: Bound

  /// Returns nil for an empty range.
  init?(_ value: SQLValue) {
    let bounds: [Bound] = value.list.map { Bound(value: $0.list[1], inset: $0.list[2].integer) }
    guard bounds.count == 2 else { return nil }
    (lower, upper) = (bounds[0], bounds[1])
  }

  /// Returns a range in its canonical form, which is `[)` for integers and dates.
  ///
  /// - Parameter brackets: `[)`, `[]`, `(]` or `()`.
  static func value(
    from first: SQLValue, to last: SQLValue, brackets: String, of element: SQLType.Kind
  ) throws -> SQLValue {
    guard ["[)", "[]", "(]", "()"].contains(brackets) else {
      throw SQLFailure("invalid range bound flags")
    }
    guard first.isNull || first.compare(last) <= 0 else {
      throw SQLFailure("range lower bound must be less than or equal to range upper bound")
    }
    var lower: Bound = Bound(value: first, inset: brackets.first == "[" && !first.isNull ? 0 : 1)
    var upper: Bound = Bound(value: last, inset: brackets.last == "]" && !last.isNull ? 0 : -1)
    func successor(_ value: SQLValue) throws -> SQLValue {
      let next: Int128 = Int128(value.integer) + 1
      return element == .date
        ? .integer(try CivilTime.checked(days: next)) : try element.checked(Int64(exactly: next))
    }
    if lower <= upper, element == .date || element.range != nil {
      if !lower.isInclusive, !first.isNull, element != .date || !first.isInfinite {
        lower = Bound(value: try successor(first), inset: 0)
      }
      if upper.isInclusive, element != .date || !last.isInfinite {
        upper = Bound(value: try successor(last), inset: -1)
      }
    }
    return lower <= upper ? .list([lower.sortKey, upper.sortKey]) : empty
  }

  // MARK: Text

  static func value(from text: String, of element: SQLType.Kind) throws -> SQLValue {
    let stripped: String = SQLType.Kind.stripped(text)
    if stripped.lowercased() == "empty" { return empty }
    let malformed: SQLFailure = SQLFailure("malformed range literal: \"\(text.prefix(60))\"")
    var scanner: TextScanner = TextScanner(stripped)
    // Returns nil for a missing bound.
    func bound() throws -> String? {
      var (bytes, isQuoted, isPresent): ([UInt8], Bool, Bool) = ([], false, false)
      while let next = scanner.rest.first, isQuoted || !",)]".utf8.contains(next) {
        isPresent = true
        if isQuoted, scanner.accept("\"\"") {
          bytes.append(next)
        } else if scanner.accept("\"") {
          isQuoted.toggle()
        } else {
          scanner.accept("\\")
          guard let byte = scanner.rest.popFirst() else { throw malformed }
          bytes.append(byte)
        }
      }
      return isPresent ? String(decoding: bytes, as: UTF8.self) : nil
    }
    guard let opening = ["[", "("].first(where: { scanner.accept($0) }) else { throw malformed }
    let first: String? = try bound()
    guard scanner.accept(",") else { throw malformed }
    let last: String? = try bound()
    guard let closing = ["]", ")"].first(where: { scanner.accept($0) }), scanner.isAtEnd else {
      throw malformed
    }
    return try value(
      from: first.map(element.value) ?? .null, to: last.map(element.value) ?? .null,
      brackets: opening + closing, of: element)
  }

  func text(of element: SQLType.Kind) throws -> String {
    let texts: [String] = try [lower, upper].map { bound in
      let text: String = bound.value.isNull ? "" : try element.text(of: bound.value)
      return text.contains(" ") ? "\"\(text)\"" : text
    }
    return "\(lower.isInclusive ? "[" : "(")\(texts[0]),\(texts[1])\(upper.isInclusive ? "]" : ")")"
  }
}
