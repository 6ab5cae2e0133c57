// The values of PostgreSQL's types, with their equality and order.

import Support

/// A value. Its type is known from the expression that it belongs to.
package enum SQLValue: Sendable {
  case null
  case boolean(Bool)
  /// Also a date in days since 1970, a time or timestamp in microseconds, and the position of an enum's label.
  case integer(Int64)
  case float(Double)
  indirect case numeric(ExactNumber)
  /// Also a UUID in its standard form, and `json`.
  case text(String)
  /// A `char(n)`, whose trailing spaces do not count in comparisons.
  case padded(String)
  /// A `citext`, which is compared in lower case.
  case caseless(String)
  case bytes([UInt8])
  case interval(TimeSpan)
  indirect case document(JSONDocument)
  /// An array or a row. Also a `NetworkAddress` or a `ValueRange`.
  case list([SQLValue])
  /// A value of any type that could not be computed, with a hash of the call that made it.
  case opaque(UInt64)

  package var isNull: Bool { if case .null = self { true } else { false } }
  package var isTrue: Bool { if case .boolean(true) = self { true } else { false } }

  /// Whether a date or a timestamp is `infinity` or `-infinity`, which are the largest and the smallest integer.
  var isInfinite: Bool { integer == .max || integer == .min }

  // Each of these returns a zero value for NULL.
  package var integer: Int64 { if case .integer(let value) = self { value } else { 0 } }
  package var float: Double { if case .float(let value) = self { value } else { 0 } }
  package var numeric: ExactNumber { if case .numeric(let value) = self { value } else { .zero } }
  package var bytes: [UInt8] { if case .bytes(let value) = self { value } else { [] } }
  package var list: [SQLValue] { if case .list(let value) = self { value } else { [] } }
  var interval: TimeSpan { if case .interval(let value) = self { value } else { TimeSpan() } }
  var document: JSONDocument { if case .document(let value) = self { value } else { .null } }

  package var text: String {
    switch self {
    case .text(let text), .padded(let text), .caseless(let text): text
    default: ""
    }
  }

  /// The text without trailing spaces.
  package var trimmed: String {
    var scalars = text.unicodeScalars[...]
    while scalars.last == " " { scalars.removeLast() }
    return String(scalars)
  }

  private var lowercased: SQLValue { SQLValue(characters: characters.map(Builtin.lowercased)) }

  /// Compares two values of one type. NULL is the largest, and text is compared by its bytes.
  ///
  /// - Returns: A negative number, zero or a positive number.
  package func compare(_ other: SQLValue) -> Int {
    guard case .integer(let left) = self, case .integer(let right) = other else {
      return compareOthers(other)
    }
    return left < right ? -1 : left == right ? 0 : 1
  }

  @inline(never) private func compareOthers(_ other: SQLValue) -> Int {
    switch (self, other) {
    case (.text(let left), .text(let right)): compareBytes(left, right)
    case (.padded, .padded): order(trimmed.utf8, other.trimmed.utf8, by: order)
    case (.caseless, .caseless): lowercased.compare(other.lowercased)
    case (.numeric(let left), .numeric(let right)): left.compare(right)
    case (.boolean(let left), .boolean(let right)): order(left ? 1 : 0, right ? 1 : 0)
    case (.float(let left), .float(let right)): order(left, right)
    case (.bytes(let left), .bytes(let right)): compareBytes(left, right)
    case (.interval(let left), .interval(let right)): order(left.length, right.length)
    case (.document(let left), .document(let right)): left.compare(right, isRoot: true)
    case (.list(let left), .list(let right)): order(left, right) { $0.compare($1) }
    case (.opaque(let left), .opaque(let right)): order(left, right)
    default: order(rank, other.rank)
    }
  }

  /// Orders values of different types. They must not be equal, because their hashes differ.
  private var rank: Int {
    switch self {
    case .boolean: 0
    case .integer: 1
    case .float: 2
    case .numeric: 3
    case .text: 4
    case .padded: 5
    case .caseless: 6
    case .bytes: 7
    case .interval: 8
    case .document: 9
    case .list: 10
    case .opaque: 11
    case .null: 12
    }
  }
}

/// Equality as in `IS NOT DISTINCT FROM`.
extension SQLValue: Hashable {
  package static func == (left: SQLValue, right: SQLValue) -> Bool { left.compare(right) == 0 }

  package func hash(into hasher: inout Hasher) {
    switch self {
    case .null: break
    case .boolean(let value): hasher.combine(value)
    case .integer(let value): hasher.combine(value)
    case .float(let value): hasher.combine(value)
    case .text(let value): hasher.combine(value)
    case .bytes(let value): hasher.combine(value)
    case .list(let value): hasher.combine(value)
    case .opaque(let value): hasher.combine(value)
    case .padded, .caseless, .numeric, .interval, .document: hasher.combine(identity)
    }
  }

  /// A text that is the same for two values of one type if and only if they are equal.
  package var identity: String {
    switch self {
    case .null: "null"
    case .boolean(let value): "\(value)"
    case .integer(let value): "\(value)"
    case .float(let value): "\(value + 0)"
    case .numeric(let value): value.normalized.description
    case .text(let text): JSONDocument.quoted(text)
    case .padded: JSONDocument.quoted(trimmed)
    case .caseless: lowercased.identity
    case .opaque(let hash): Self.text(ofOpaque: hash)
    case .bytes(let bytes): hexadecimal(bytes)
    case .interval(let span): "\(span.length)"
    case .document(let document): document.text(isNormalized: true)
    case .list(let values): "[\(values.map(\.identity).joined(separator: ","))]"
    }
  }
}

func order<Value: Comparable>(_ left: Value, _ right: Value) -> Int {
  left < right ? -1 : left == right ? 0 : 1
}

/// Compares element by element. A prefix comes first.
func order<Elements: Collection>(
  _ left: Elements, _ right: Elements, by compare: (Elements.Element, Elements.Element) -> Int
) -> Int {
  for (first, second) in zip(left, right) {
    let result = compare(first, second)
    if result != 0 { return result }
  }
  return order(left.count, right.count)
}

/// Returns a number with leading zeros.
func digits(_ number: Int64, _ width: Int) -> String {
  let text = String(number)
  let missing: Int = width - text.utf8.count
  return missing > 0 ? String(repeating: "0", count: missing) + text : text
}
