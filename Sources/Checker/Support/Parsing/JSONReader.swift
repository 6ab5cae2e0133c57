// A reader of JSON (RFC 8259) that makes the same values as the reader of EDN does, and what both share
// about numbers and words.

/// Reads JSON values one after another.
@usableFromInline package struct JSONReader: NotationReader {
  @usableFromInline package var scanner: ByteScanner
  @usableFromInline package var depth = 0

  @inlinable package init(_ scanner: ByteScanner) { self.scanner = scanner }

  @inlinable @inline(__always) package mutating func move(to position: Int) {
    scanner.position = position
  }

  @inlinable @inline(__always) package mutating func skipSpace() {
    scanner.skipBlanks(andLines: true)
  }

  @inlinable package mutating func skipTags() {}

  @inlinable @inline(__always) package mutating func another(
    isFirst: Bool, close: UInt8, opened: Int
  ) throws -> Bool {
    skipSpace()
    if scanner.accept(close) { return false }
    guard !scanner.isAtEnd else { throw scanner.fail(at: opened, "unclosed bracket") }
    if !isFirst {
      try scanner.expect(UInt8(ascii: ","))
      skipSpace()
    }
    return true
  }

  @inlinable package mutating func name() throws -> Range<Int>? { try scanner.quotedName() }

  @inlinable @inline(__always) package mutating func plainInteger() -> Int64? {
    guard scanner.byte &- 0x30 < 10 else { return nil }
    let start = scanner.position
    if let integer = scanner.acceptInteger(), !JSONReader.isNumeric(scanner.byte) { return integer }
    scanner.position = start
    return nil
  }

  @inlinable package mutating func plainNull() -> Bool { scanner.acceptWord("null") }

  @inlinable package static var separator: StaticString { ", " }

  @inlinable package mutating func skipToMapValue(opened: Int) throws {
    skipSpace()
    try scanner.expect(UInt8(ascii: ":"))
    skipSpace()
  }

  @usableFromInline package mutating func scalar() throws -> DataValue.Kind {
    if scanner.byte == UInt8(ascii: "\"") { return .string(try scanner.string()) }
    if plainNull() { return .null }
    if scanner.acceptWord("true") { return .boolean(true) }
    if scanner.acceptWord("false") { return .boolean(false) }
    let start = scanner.position
    while !scanner.isAtEnd, JSONReader.isNumeric(scanner.byte) { scanner.position += 1 }
    if let number = try scanner.number(start..<scanner.position, suffixes: ".eE") { return number }
    throw scanner.fail(at: start, "expected a value")
  }

  /// What JSON has no words for is written as `{"edn": ":red"}`.
  @usableFromInline package func meaning(
    of pairs: [(key: DataValue, value: DataValue)], at offset: Int
  ) throws
    -> DataValue.Kind
  {
    guard pairs.count == 1, pairs[0].key.word == "edn", case .string(let text) = pairs[0].value.kind
    else { return .map(pairs) }
    do {
      return try Array(text.utf8).withView { view in
        var reader = EDNReader(ByteScanner(view))
        return try reader.value().kind
      }
    } catch let error as HistoryError {
      throw scanner.fail(at: pairs[0].value.offset, "this is not EDN: \(error.message)")
    }
  }

  @inlinable static func isNumeric(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "+"),
      UInt8(ascii: "."), UInt8(ascii: "e"), UInt8(ascii: "E"):
      true
    default: false
    }
  }
}

extension DataValue {
  /// The value that a whole JSON text is.
  /// - Throws: `HistoryError`, where it stops being one.
  package static func json(_ bytes: [UInt8]) throws -> DataValue {
    try bytes.withView { view in
      var reader = JSONReader(ByteScanner(view))
      reader.skipSpace()
      let value = try reader.value()
      reader.skipSpace()
      guard reader.scanner.isAtEnd else {
        throw reader.scanner.fail("expected the end of the input")
      }
      return value
    }
  }
}

extension ByteScanner {
  /// Steps over a word if it comes next.
  @inlinable package mutating func acceptWord(_ word: StaticString) -> Bool {
    let length = word.utf8CodeUnitCount
    guard position + length <= end else { return false }
    let isNext = word.withUTF8Buffer { letters in
      for place in 0..<length where bytes[position + place] != letters[place] { return false }
      return true
    }
    if isNext { position += length }
    return isNext
  }

  /// The number that part of the bytes is; nil if it does not begin as one.
  /// - Parameters:
  ///   - range: The part.
  ///   - suffixes: letters that make it a number, but not an integer.
  ///   - isLenient: Whether to accept large integers and other notations, such as 0x1f.
  @usableFromInline package func number(
    _ range: Range<Int>, suffixes: String, isLenient: Bool = false
  ) throws -> DataValue.Kind? {
    guard let first = range.first else { return nil }
    let isSigned = bytes[first] == UInt8(ascii: "-") || bytes[first] == UInt8(ascii: "+")
    let digits = isSigned ? first + 1 : first
    guard digits < range.upperBound, bytes[digits] &- 0x30 < 10 else { return nil }
    var part = ByteScanner(bytes, from: first, to: range.upperBound)
    if let integer = part.acceptInteger() {
      if part.isAtEnd { return .integer(integer) }
      if suffixes.contains("N"), part.accept(UInt8(ascii: "N")), part.isAtEnd {
        return .integer(integer)
      }
    }
    let text = bytes.text(range)
    if isLenient || text.dropFirst().contains(where: { suffixes.contains($0) }) {
      return DataValue.Kind(decimal: text)
    }
    let isInteger = text.utf8.dropFirst().allSatisfy { $0 &- 0x30 < 10 }
    throw fail(
      at: first, isInteger ? "this integer does not fit in 64 bits" : "this is not a number")
  }
}
