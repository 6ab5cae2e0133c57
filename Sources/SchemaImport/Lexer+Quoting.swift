// Strings and quoted names.

extension Lexer {
  /// Scans a string or a quoted name, if one starts here.
  mutating func scanQuoted() throws(DDLError) -> (Token.Kind, String)? {
    let isMySQL = dialect == .mysql
    switch peek() {
    case Byte.quote:
      return (.string, try quoted(until: Byte.quote, escapes: isMySQL))
    case Byte.doubleQuote:
      let text = try quoted(until: Byte.doubleQuote, escapes: isMySQL)
      return (isMySQL ? .string : .quotedName, text)
    case Byte.backtick where dialect != .postgres:
      return (.quotedName, try quoted(until: Byte.backtick, escapes: false))
    case Byte.openBracket where dialect == .sqlite:
      return (.quotedName, try quoted(until: Byte.closeBracket, escapes: false))
    case Byte.dollar where dialect == .postgres:
      return try dollarQuoted().map { (.string, $0) }
    default:
      return peek(1) == Byte.quote && dialect != .sqlite ? try prefixedString() : nil
    }
  }

  private mutating func prefixedString() throws(DDLError) -> (Token.Kind, String)? {
    let prefix = Unicode.Scalar(peek() | 32)
    guard Byte.isWord(peek()), "enxb".unicodeScalars.contains(prefix) else { return nil }
    advance()
    let text = try quoted(until: Byte.quote, escapes: prefix == "e" || dialect == .mysql)
    if prefix == "b", dialect == .mysql, let bits = UInt32(text, radix: 2) {
      return (.number, String(bits))
    }
    return (prefix == "x" ? .blob : .string, text)
  }

  private mutating func quoted(until close: UInt8, escapes: Bool) throws(DDLError) -> String {
    let start = position
    var value: [UInt8] = []
    advance()
    while offset < bytes.count {
      let byte = bytes[offset]
      advance()
      if byte == Byte.backslash, escapes {
        value += escapeSequence()
        continue
      }
      if byte == close {
        guard peek() == close, close != Byte.closeBracket else {
          return String(decoding: value, as: UTF8.self)
        }
        advance()
      }
      value.append(byte)
    }
    throw DDLError(start, close == Byte.quote ? "unterminated string" : "unterminated quoted name")
  }

  /// Decodes the characters after a backslash.
  private mutating func escapeSequence() -> [UInt8] {
    let byte = peek()
    let isMySQL = dialect == .mysql
    if !isMySQL, let code = number(radix: 8, digits: 3) { return [UInt8(code & 255)] }
    advance()
    switch Unicode.Scalar(byte) {
    case "n": return [10]
    case "r": return [13]
    case "t": return [9]
    case "b": return [8]
    case "0": return [0]
    case "Z" where isMySQL: return [26]
    case "%" where isMySQL, "_" where isMySQL: return [Byte.backslash, byte]
    case "f" where !isMySQL: return [12]
    case "x" where !isMySQL: return [number(radix: 16, digits: 2).map { UInt8($0) } ?? byte]
    case "u" where !isMySQL, "U" where !isMySQL:
      let code = number(radix: 16, digits: byte == UInt8(ascii: "u") ? 4 : 8)
      return Array(String(code.flatMap { Unicode.Scalar($0) } ?? "\u{FFFD}").utf8)
    default: return [byte]
    }
  }

  private mutating func number(radix: Int, digits: Int) -> UInt32? {
    let start = offset
    while offset - start < digits, UInt8(String(Unicode.Scalar(peek())), radix: radix) != nil {
      advance()
    }
    return UInt32(text(from: start), radix: radix)
  }

  private mutating func dollarQuoted() throws(DDLError) -> String? {
    var length = 1
    while length < 64, Byte.isWord(peek(length)) { length += 1 }
    guard peek(length) == Byte.dollar, !Byte.isDigit(peek(1)) else { return nil }
    let (start, tag) = (position, Array(bytes[offset...offset + length]))
    advance(tag.count)
    let body = offset
    while !isAt(tag) {
      guard offset < bytes.count else { throw DDLError(start, "unterminated dollar-quoted string") }
      advance()
    }
    defer { advance(tag.count) }
    return text(from: body)
  }
}
