// A small reader of EDN, the data notation of Clojure, as far as histories use it: maps, vectors, lists,
// sets, keywords, symbols, strings, numbers, nil, booleans, comments, `#_` and tagged literals, whose
// tag is dropped: `#jepsen.history.Op{...}` reads as its map. https://github.com/edn-format/edn
//
// Clojure also prints forms that are not EDN: objects, regular expressions, vars and metadata. Those are read too.

/// Reads EDN values one after another.
@usableFromInline package struct EDNReader: NotationReader {
  @usableFromInline package var scanner: ByteScanner
  @usableFromInline package var depth = 0

  @inlinable package init(_ scanner: ByteScanner) { self.scanner = scanner }

  @inlinable @inline(__always) package mutating func move(to position: Int) {
    scanner.position = position
  }

  @inlinable var peek: UInt8 {
    scanner.position + 1 < scanner.end ? scanner.bytes[scanner.position + 1] : 0
  }

  @inlinable @inline(__always) package mutating func skipSpace() throws {
    // Mostly there is one blank or line end, or none; all that means nothing begins with a byte below the digits, or with `;`.
    _ = scanner.accept(0x20) || scanner.accept(0x0A)
    if scanner.byte < UInt8(ascii: "0") || scanner.byte == UInt8(ascii: ";") { try skipMuch() }
  }

  @usableFromInline @inline(never) mutating func skipMuch() throws {
    skipBlanks()
    while scanner.byte == UInt8(ascii: "#"), peek == UInt8(ascii: "_") {
      try discard()
      skipBlanks()
    }
  }

  /// Steps over `#_` and the value that it takes away; `#_ #_ a b` takes away two.
  @inline(never) private mutating func discard() throws {
    var values = 0
    repeat {
      while scanner.byte == UInt8(ascii: "#"), peek == UInt8(ascii: "_") {
        scanner.position += 2
        values += 1
        skipBlanks()
      }
      guard !scanner.isAtEnd else { throw scanner.fail("`#_` must be followed by a value") }
      _ = try value()
      values -= 1
      skipBlanks()
    } while values > 0
  }

  /// Steps over blanks, commas and comments.
  @inlinable @inline(__always) package mutating func skipBlanks() {
    let (end, bytes) = (scanner.end, scanner.bytes)
    var place = scanner.position
    defer { scanner.position = place }
    while place < end {
      switch bytes[place] {
      case 0x20, 0x09, 0x0A, 0x0D, UInt8(ascii: ","): place += 1
      case UInt8(ascii: ";"): while place < end, bytes[place] != 0x0A { place += 1 }
      default: return
      }
    }
  }

  @inlinable @inline(__always) package mutating func skipTags() throws {
    if scanner.byte == UInt8(ascii: "#") { try skipAllTags() }
  }

  @usableFromInline @inline(never) mutating func skipAllTags() throws {
    while scanner.byte == UInt8(ascii: "#") {
      switch peek {
      case UInt8(ascii: "{"), UInt8(ascii: "#"), UInt8(ascii: "\""), UInt8(ascii: "'"),
        UInt8(ascii: "<"):
        return
      default:
        scanner.position += 1
        _ = token()
        try skipSpace()
        guard !scanner.isAtEnd else { throw scanner.fail("a tag must be followed by a value") }
      }
    }
  }

  @inlinable @inline(__always) package mutating func another(
    isFirst: Bool, close: UInt8, opened: Int
  ) throws -> Bool {
    if close == UInt8(ascii: "}") { _ = scanner.accept(UInt8(ascii: ",")) }
    try skipSpace()
    if scanner.accept(close) { return false }
    guard !scanner.isAtEnd else { throw scanner.fail(at: opened, "unclosed bracket") }
    return true
  }

  @inlinable @inline(__always) package mutating func name() throws -> Range<Int>? {
    let isKeyword = scanner.byte == UInt8(ascii: ":")
    if isKeyword {
      scanner.position &+= 1
      return token()
    }
    return try scanner.quotedName()
  }

  @inlinable @inline(__always) package mutating func skipToMapValue(opened: Int) throws {
    try skipSpace()
    guard scanner.byte != UInt8(ascii: "}") else {
      throw scanner.fail(at: opened, "this map has a key without a value")
    }
    guard !scanner.isAtEnd else { throw scanner.fail(at: opened, "unclosed bracket") }
  }

  @usableFromInline package mutating func scalar() throws -> DataValue.Kind {
    switch scanner.byte {
    case UInt8(ascii: "("): return .vector(try items(")"))
    case UInt8(ascii: "\""): return .string(try scanner.string())
    case UInt8(ascii: "#"):
      guard peek == UInt8(ascii: "{") else { return try printedForm() }
      scanner.position += 1
      return .set(try items("}"))
    case UInt8(ascii: "\\"):
      // The first character of a character literal may be a bracket, a quote or a comma.
      let start = scanner.position
      scanner.position = min(start + 2, scanner.end)
      return .symbol(scanner.bytes.text(start..<token().upperBound))
    case UInt8(ascii: "^"): return try valueAfterMetadata()
    case UInt8(ascii: ":"):
      let word = token()
      return .keyword(scanner.bytes.text(word.lowerBound + 1..<word.upperBound))
    default: break
    }
    let word = token()
    guard !word.isEmpty else { throw scanner.fail("expected a value") }
    if let number = try scanner.number(word, suffixes: ".eEMN/", isLenient: true) { return number }
    switch scanner.word(word) {
    case ByteScanner.word("nil"): return .null
    case ByteScanner.word("true"): return .boolean(true)
    case ByteScanner.word("false"): return .boolean(false)
    default: return .symbol(scanner.bytes.text(word))
    }
  }

  /// Reads `#"regex"`, `#<object>`, `#'var` or `##Inf` as a symbol.
  private mutating func printedForm() throws -> DataValue.Kind {
    let (start, opening) = (scanner.position, peek)
    guard opening == UInt8(ascii: "\"") || opening == UInt8(ascii: "<") else {
      return .symbol(scanner.bytes.text(token()))
    }
    let closing = opening == UInt8(ascii: "<") ? UInt8(ascii: ">") : opening
    var open = 1
    scanner.position += 2
    while open > 0 {
      guard !scanner.isAtEnd else { throw scanner.fail(at: start, "unterminated literal") }
      let byte = scanner.byte
      open += byte == closing ? -1 : byte == opening ? 1 : 0
      scanner.position += byte == UInt8(ascii: "\\") ? 2 : 1
    }
    return .symbol(scanner.bytes.text(start..<scanner.position))
  }

  /// Reads `^metadata value` as the value.
  private mutating func valueAfterMetadata() throws -> DataValue.Kind {
    depth += 1
    defer { depth -= 1 }
    guard depth < 200 else { throw scanner.fail("nested too deeply") }
    scanner.position += 1
    _ = try value()
    try skipSpace()
    return try value().kind
  }

  @inlinable @inline(__always) package mutating func plainInteger() -> Int64? {
    guard scanner.byte &- 0x30 < 10 else { return nil }
    let start = scanner.position
    if let integer = scanner.acceptInteger(), scanner.isAtEnd || isBreak(scanner.byte) {
      return integer
    }
    scanner.position = start
    return nil
  }

  @inlinable @inline(__always) package mutating func plainNull() -> Bool {
    guard scanner.byte == UInt8(ascii: "n") else { return false }
    let start = scanner.position
    if scanner.word(token()) == ByteScanner.word("nil") { return true }
    scanner.position = start
    return false
  }

  @inlinable package static var separator: StaticString { " " }

  /// Steps over what is written without a blank or bracket.
  @inlinable @inline(__always) package mutating func token() -> Range<Int> {
    let (start, end, bytes) = (scanner.position, scanner.end, scanner.bytes)
    var place = start
    if let eight = scanner.eight() { place &+= eight.count(from: "a", through: "z") }
    while place < end, !isBreak(bytes[place]) { place &+= 1 }
    scanner.position = place
    return start..<place
  }

  @inlinable @inline(__always) package func isBreak(_ byte: UInt8) -> Bool {
    // One bit for each of the 128 characters of ASCII.
    func bit(_ character: Unicode.Scalar) -> UInt64 { 1 &<< UInt64(character.value) }
    let blanks = bit(" ") | bit("\t") | bit("\n") | bit("\r") | bit(",")
    let low = blanks | bit("(") | bit(")") | bit("\"") | bit(";")
    let high = bit("[") | bit("]") | bit("{") | bit("}")
    return byte < 128 && (byte < 64 ? low : high) &>> UInt64(byte) & 1 == 1
  }
}
