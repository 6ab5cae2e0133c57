// What a client writes and a column holds: SQLite's five storage classes, equal and in order as SQLite has them
// ("Datatypes In SQLite", sections 2 and 4.1), so that a table in memory and one on disk are the same table.

/// A value in an operation or a row, such as `7`, `7.25`, `"Ada"`, `.blob([0, 255])` or `.null`.
///
/// Null sorts first, then numbers, texts and blobs. Numbers compare by value, so 7.0 equals 7. NaN counts as null.
/// Texts compare by their UTF-8 bytes, without the Unicode normalization of Swift's `String`.
public enum Datum: Sendable {
  case null
  case integer(Int64)
  case real(Double)
  // Boxed, or every integer would take the room of a string.
  indirect case text(String)
  indirect case blob([UInt8])

  /// The value as an integer, also if it is a real without a fraction; otherwise nil.
  @inlinable public var integer: Int64? {
    if case .integer(let integer) = self { integer } else { wholeReal }
  }

  /// Whether it is `.null` itself; cheaper than to compare.
  @inlinable package var isNull: Bool { if case .null = self { true } else { false } }

  @usableFromInline var wholeReal: Int64? {
    if case .real(let real) = self { Int64(exactly: real) } else { nil }
  }

  /// The one of all that are equal to it which rows and histories keep.
  package var canonical: Datum {
    guard case .real(let real) = self else { return self }
    return real.isNaN ? .null : Int64(exactly: real).map(Datum.integer) ?? self
  }
}

extension Datum: Hashable, Comparable {
  @inlinable public static func == (left: Datum, right: Datum) -> Bool {
    if case .integer(let left) = left, case .integer(let right) = right { return left == right }
    return left.equals(right)
  }

  @inlinable public static func < (left: Datum, right: Datum) -> Bool {
    if case .integer(let left) = left, case .integer(let right) = right { return left < right }
    return left.precedes(right)
  }

  @usableFromInline func equals(_ other: Datum) -> Bool {
    switch self {
    case .text(let own):
      guard case .text(let other) = other else { return false }
      return own.hasSameBytes(as: other)
    case .blob(let own):
      guard case .blob(let other) = other, own.count == other.count else { return false }
      return compareBytes(own, other) == 0
    case .null, .integer, .real: break
    }
    return switch (canonical, other.canonical) {
    case (.null, .null): true
    case (.integer(let own), .integer(let other)): own == other
    case (.real(let own), .real(let other)): own == other
    default: false
    }
  }

  @usableFromInline func precedes(_ other: Datum) -> Bool {
    switch (canonical, other.canonical) {
    case (.integer(let own), .integer(let other)): own < other
    case (.real(let own), .real(let other)): own < other
    // A canonical real is no integer: it has a fraction, and so is far smaller than where integers are rounded, or lies beyond
    // them all. There the greatest integers are rounded up to it, and still come first.
    case (.integer(let own), .real(let other)): Double(own) <= other
    case (.real(let own), .integer(let other)): own < Double(other)
    case (.text(let own), .text(let other)): compareBytes(own, other) < 0
    case (.blob(let own), .blob(let other)): compareBytes(own, other) < 0
    case (let own, let other): own.rank < other.rank
    }
  }

  private var rank: Int {
    switch self {
    case .null: 0
    case .integer, .real: 1
    case .text: 2
    case .blob: 3
    }
  }

  public func hash(into hasher: inout Hasher) {
    var hash: Int64 = 0
    eachWord { hash = (hash ^ hash >> 29) &* 0x5851_f42d_4c95_7f2d &+ $0 }
    hasher.combine(hash)
  }

  /// It as numbers, for hashes and digests: an integer as itself, all else after a mark of its class.
  @inlinable package func eachWord(_ body: (Int64) -> Void) {
    if case .integer(let integer) = self { body(integer) } else { eachWordOfOther(body) }
  }

  @usableFromInline func eachWordOfOther(_ body: (Int64) -> Void) {
    let canonical = canonical
    func mark(_ count: Int) { body(.min + Int64(count << 2 | canonical.rank)) }
    func words(_ bytes: UnsafeRawBufferPointer) {
      mark(bytes.count)
      let whole = bytes.count & ~7
      for offset in stride(from: 0, to: whole, by: 8) {
        body(Int64(littleEndian: bytes.loadUnaligned(fromByteOffset: offset, as: Int64.self)))
      }
      if whole < bytes.count { body(bytes[whole...].reduce(0) { $0 << 8 | Int64($1) }) }
    }
    switch canonical {
    case .integer(let integer): body(integer)
    case .null: mark(0)
    case .real(let real):
      mark(1)
      body(Int64(bitPattern: real.bitPattern))
    case .text(var text): text.withUTF8 { words(UnsafeRawBufferPointer($0)) }
    case .blob(let bytes): bytes.withUnsafeBytes(words)
    }
  }
}

extension Datum: ExpressibleByIntegerLiteral, ExpressibleByFloatLiteral,
  ExpressibleByStringInterpolation
{
  @inlinable public init(integerLiteral value: Int64) { self = .integer(value) }
  public init(floatLiteral value: Double) { self = .real(value) }
  public init(stringLiteral value: String) { self = .text(value) }
}

extension Datum: CustomStringConvertible {
  /// The value as histories print it, such as `nil`, `7`, `7.25`, `"Ada"` or `x'00ff'`.
  public var description: String {
    switch self {
    case .null: "nil"
    case .integer(let integer): "\(integer)"
    case .real(let real): "\(real)"
    case .text(let text): String(decoding: [UInt8](quoting: text), as: UTF8.self)
    case .blob(let bytes): "x'\(hexadecimal(bytes))'"
    }
  }
}

/// An integer is a bare number; all else says what it is: `{"text": "Ada"}`, `{"real": "7.25"}`, `{"blob": [0, 255]}`, and `{}` for
/// null, which is not a value that is missing. A real is a text because JSON has no infinity.
extension Datum: Codable {
  private struct Other: Codable {
    var real: String?
    var text: String?
    var blob: [UInt8]?
  }

  public init(from decoder: any Decoder) throws {
    if let integer = try? Int64(from: decoder) {
      self = .integer(integer)
      return
    }
    let other = try Other(from: decoder)
    guard let digits = other.real else {
      self = other.text.map(Datum.text) ?? other.blob.map(Datum.blob) ?? .null
      return
    }
    guard let real = Double(digits) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: decoder.codingPath, debugDescription: "\(digits) is not a real number"))
    }
    self = .real(real)
  }

  public func encode(to encoder: any Encoder) throws {
    switch self {
    case .integer(let integer): try integer.encode(to: encoder)
    case .null: try Other().encode(to: encoder)
    case .real(let real): try Other(real: "\(real)").encode(to: encoder)
    case .text(let text): try Other(text: text).encode(to: encoder)
    case .blob(let bytes): try Other(blob: bytes).encode(to: encoder)
    }
  }
}

extension Datum {
  /// Returns `self + new - old`, or nil unless all three are numbers. Integers that overflow become reals, as in SQLite.
  /// Decimal numbers that are stored as text have an exact sum.
  package func adding(_ new: Datum, minus old: Datum) -> Datum? {
    if case .integer(let own) = self, case .integer(let new) = new, case .integer(let old) = old,
      let sum = Int64(exactly: Int128(own) + Int128(new) - Int128(old))
    {
      return .integer(sum)
    }
    guard let own = number, let new = new.number, let old = old.number else {
      return addingDecimals(new, minus: old)
    }
    return .real(own == old ? new : own + (new - old))
  }

  private func addingDecimals(_ new: Datum, minus old: Datum) -> Datum? {
    guard let own = DecimalDigits(self), let new = DecimalDigits(new), let old = DecimalDigits(old)
    else { return nil }
    return .text(own.adding(new, minus: old))
  }

  private var number: Double? {
    switch self {
    case .integer(let integer): Double(integer)
    case .real(let real): real
    default: nil
    }
  }
}
