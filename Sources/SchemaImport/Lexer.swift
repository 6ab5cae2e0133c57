/// Splits text into tokens by the quoting and comment rules of one dialect.
struct Lexer {
  let bytes: [UInt8]
  let dialect: SQLDialect
  /// Whether a comment such as `/*!40101 ... */` was seen. Only MySQL executes these.
  private(set) var sawVersionComment: Bool = false
  var offset: Int = 0
  private(set) var position: Position = Position()
  private var delimiter: [UInt8] = [Byte.semicolon]
  private var openVersionComment: Position?
  private var isAtStatementStart: Bool = true

  init(_ text: String, dialect: SQLDialect) {
    bytes = Array(text.utf8)
    self.dialect = dialect
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { offset = 3 }
  }

  var hasCustomDelimiter: Bool { delimiter.count > 1 || delimiter[0] != Byte.semicolon }

  mutating func next() throws(DDLError) -> Token? {
    try skipSpaceAndComments()
    guard offset < bytes.count else {
      if let start = openVersionComment { throw DDLError(start, "unterminated comment") }
      return nil
    }
    let (start, startOffset) = (position, offset)
    var (kind, text) = try scan()
    var key = kind == .symbol || kind == .terminator ? text : ""
    if kind == .word {
      key = Self.folded(text)
      if dialect == .postgres { text = key }
      if dialect == .mysql, isAtStatementStart, key == "delimiter" {
        let argument = restOfLine().utf8.drop { $0 <= Byte.space }.prefix { $0 > Byte.space }
        if !argument.isEmpty { delimiter = Array(argument.prefix(16)) }
        (kind, text, key) = (.terminator, ";", ";")
      }
    }
    isAtStatementStart = kind == .terminator || kind == .clientCommand
    return Token(kind: kind, text: text, key: key, position: start, range: startOffset..<offset)
  }

  /// Skips the rows that follow `COPY ... FROM stdin`.
  mutating func skipCopyData() {
    while offset < bytes.count {
      let isLast = peek() == Byte.backslash && peek(1) == Byte.dot
      _ = restOfLine()
      advance()
      if isLast { return }
    }
  }

  /// Lowers ASCII letters only, as PostgreSQL and SQLite do.
  static func folded(_ text: String) -> String {
    if text.utf8.count == text.unicodeScalars.count { return text.lowercased() }
    return String(decoding: text.utf8.map { $0 >= 65 && $0 <= 90 ? $0 + 32 : $0 }, as: UTF8.self)
  }

  func peek(_ distance: Int = 0) -> UInt8 {
    offset + distance < bytes.count ? bytes[offset + distance] : 0
  }

  func isAt(_ expected: [UInt8]) -> Bool {
    var index = 0
    while index < expected.count, peek(index) == expected[index] { index += 1 }
    return index == expected.count && offset + index <= bytes.count
  }

  func text(from start: Int) -> String { String(decoding: bytes[start..<offset], as: UTF8.self) }

  mutating func advance(_ count: Int = 1) {
    let end = min(offset + count, bytes.count)
    while offset < end {
      let byte = bytes[offset]
      if byte == Byte.newline {
        position = Position(line: position.line + 1, column: 1)
      } else if byte & 0xC0 != 0x80 {
        position.column += 1
      }
      offset += 1
    }
  }

  private mutating func restOfLine() -> String {
    let start = offset
    while offset < bytes.count, bytes[offset] != Byte.newline { advance() }
    return text(from: start)
  }

  private mutating func skipSpaceAndComments() throws(DDLError) {
    while offset < bytes.count {
      let byte = bytes[offset]
      if byte <= Byte.space {
        advance()
      } else if byte == 0xEF, peek(1) == 0xBB, peek(2) == 0xBF {
        offset += 3  // Each of several concatenated files can have a byte order mark.
      } else if byte == Byte.minus && peek(1) == byte || byte == Byte.hash && dialect == .mysql {
        _ = restOfLine()
      } else if byte == Byte.slash, peek(1) == Byte.star {
        try skipBlockComment()
      } else if byte == Byte.star, peek(1) == Byte.slash, openVersionComment != nil {
        openVersionComment = nil
        advance(2)
      } else {
        return
      }
    }
  }

  private mutating func skipBlockComment() throws(DDLError) {
    let start = position
    advance(2)
    if peek() == UInt8(ascii: "M"), peek(1) == Byte.bang { advance() }
    if peek() == Byte.bang {
      advance()
      let digits = offset
      while Byte.isDigit(peek()) { advance() }
      if offset - digits >= 5 { sawVersionComment = true }
      // MariaDB marks text that no server may execute with the version 999999.
      if dialect == .mysql, text(from: digits) != "999999" {
        openVersionComment = start
        return
      }
    }
    var depth = 1
    while depth > 0 {
      guard offset < bytes.count else { throw DDLError(start, "unterminated comment") }
      if peek() == Byte.star, peek(1) == Byte.slash {
        depth -= 1
        advance()
      } else if dialect == .postgres, peek() == Byte.slash, peek(1) == Byte.star {
        depth += 1
        advance()
      }
      advance()
    }
  }

  private mutating func scan() throws(DDLError) -> (Token.Kind, String) {
    let (byte, start) = (peek(), offset)
    if isAt(delimiter) {
      advance(delimiter.count)
      return (.terminator, ";")
    }
    if let literal = try scanQuoted() { return literal }
    if byte == Byte.backslash, dialect == .postgres, isAtStatementStart {
      let command = restOfLine().prefix { !$0.isWhitespace }
      return (.clientCommand, String(command))
    }
    if Byte.isDigit(byte) || byte == Byte.dot && Byte.isDigit(peek(1)) {
      skipNumber()
      if !isInWord { return (.number, text(from: start)) }
    }
    if offset > start || byte != Byte.dollar && isInWord {
      while isInWord { advance() }
      return (.word, text(from: start))
    }
    let isOperator = Byte.operatorTails.contains(peek(1))
    advance(isOperator ? Self.operators.first(where: isAt)?.count ?? 1 : 1)
    return (.symbol, text(from: start))
  }

  private var isInWord: Bool {
    let byte = peek()
    return (Byte.isWord(byte) || byte == Byte.dollar) && !(byte == delimiter[0] && isAt(delimiter))
  }

  private mutating func skipNumber() {
    while Byte.isDigit(peek()) { advance() }
    if peek() == Byte.dot { advance() }
    while Byte.isDigit(peek()) { advance() }
    let sign = peek(1) == Byte.minus || peek(1) == UInt8(ascii: "+") ? 1 : 0
    guard peek() | 32 == UInt8(ascii: "e"), Byte.isDigit(peek(1 + sign)) else { return }
    advance(1 + sign)
    while Byte.isDigit(peek()) { advance() }
  }

  /// Operators of several characters, longest first.
  private static let operators: [[UInt8]] = [
    "!~~*", "!~~", "~~*", "!~*", "<=>", "->>", "#>>", "::", ":=", "<=", ">=", "<>", "!=", "||",
    "&&", "~~", "!~", "~*", "->", "#>", "@>", "<@", "<<", ">>", "=>",
  ].map { (text: String) in Array(text.utf8) }
}

/// The ASCII characters that the lexer tests for.
enum Byte {
  static let newline: UInt8 = 10
  static let space: UInt8 = 32
  static let bang: UInt8 = 33
  static let doubleQuote: UInt8 = 34
  static let hash: UInt8 = 35
  static let dollar: UInt8 = 36
  static let quote: UInt8 = 39
  static let star: UInt8 = 42
  static let minus: UInt8 = 45
  static let dot: UInt8 = 46
  static let slash: UInt8 = 47
  static let semicolon: UInt8 = 59
  static let openBracket: UInt8 = 91
  static let backslash: UInt8 = 92
  static let closeBracket: UInt8 = 93
  static let backtick: UInt8 = 96
  static let operatorTails: Set<UInt8> = Set("~=>:|&*@<".utf8)

  static func isDigit(_ byte: UInt8) -> Bool { byte >= 48 && byte <= 57 }

  static func isWord(_ byte: UInt8) -> Bool {
    (byte | 32 >= 97 && byte | 32 <= 122) || byte == 95 || byte >= 128 || isDigit(byte)
  }
}
