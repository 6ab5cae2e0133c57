// Strings, quoted names, and the rows of COPY.

extension Lexer {
  /// Reads a string or a quoted name, if one starts here.
  mutating func quotedToken() throws -> Lexeme? {
    let isMySQL = dialect == .mysql
    switch peek() {
    case "'": return try quoted(.string, until: "'", from: position, hasEscapes: isMySQL)
    case "\"":
      return try quoted(
        isMySQL ? .string : .quotedName, until: "\"", from: position, hasEscapes: isMySQL)
    case "`":
      // PostgreSQL's dialect also runs the applications of MySQL, whose names ignore case.
      let name: Lexeme = try quoted(.quotedName, until: "`", from: position)
      guard dialect == .postgres, name.kind == .quotedName else { return name }
      return token(.quotedName, name.text.lowercased(), from: name.range.lowerBound)
    case "[" where dialect == .sqlite: return try quoted(.quotedName, until: "]", from: position)
    case "$" where dialect == .postgres: return try dollarQuoted()
    default: return peek(1) == "'" || peek(1) == "&" ? try prefixed() : nil
    }
  }

  private mutating func prefixed() throws -> Lexeme? {
    let (start, prefix) = (position, Unicode.Scalar(bytes[position] | 32))
    let isUnicode = prefix == "u" && dialect == .postgres && (peek(2) == "'" || peek(2) == "\"")
    let prefixes: String = dialect == .sqlite ? "x" : dialect == .mysql ? "nxb" : "enxb"
    guard peek().startsName, peek(1) == "&" ? isUnicode : prefixes.unicodeScalars.contains(prefix)
    else { return nil }
    position += isUnicode ? 2 : 1
    let string = try quoted(
      .string, until: peek(), from: start, hasEscapes: prefix == "e" || dialect == .mysql)
    if prefix == "e" || prefix == "n" && dialect == .mysql { return string }
    if prefix == "x", dialect != .postgres { return token(.blob, string.text, from: start) }
    if dialect == .mysql, let bits = UInt32(string.text, radix: 2) {
      return token(.number, String(bits), from: start)
    }
    let name = String(prefix).uppercased()
    return token(.invalid, "a literal with the prefix \(name) is not supported", from: start)
  }

  private mutating func quoted(
    _ kind: Lexeme.Kind, until close: Unicode.Scalar, from start: Int, hasEscapes: Bool = false
  ) throws -> Lexeme {
    var contents: [UInt8] = []
    position += 1
    while true {
      guard position < end else {
        throw SQLFailure("unterminated \(kind == .string ? "string" : "quoted name")", at: start)
      }
      if peek() == close {
        position += 1
        if peek() != close || close == "]" { break }
      } else if hasEscapes, peek() == "\\", position + 1 < end {
        contents += dialect == .mysql ? mySQLEscape() : escape(allowsUnicode: true)
        continue
      }
      contents.append(bytes[position])
      position += 1
    }
    if kind == .quotedName, contents.isEmpty, dialect == .postgres {
      return token(.invalid, "a quoted name cannot be empty", from: start)
    }
    return Self.validText(contents).map { token(kind, $0, from: start) }
      ?? token(.invalid, Self.invalidText, from: start)
  }

  static let invalidText: String = "invalid byte sequence for encoding UTF8"

  static func validText(_ bytes: [UInt8]) -> String? {
    bytes.contains(0) ? nil : String(validating: bytes, as: UTF8.self)
  }

  private static let controls: [Unicode.Scalar: UInt8] = ["b": 8, "t": 9, "n": 10, "r": 13]

  private mutating func mySQLEscape() -> [UInt8] {
    let letter = peek(1)
    position += 2
    if letter == "%" || letter == "_" { return Array(bytes[position - 2..<position]) }
    return [Self.controls[letter] ?? ["0": 0, "Z": 26][letter] ?? UInt8(letter.value)]
  }

  /// Reads a backslash and what follows it. An invalid escape gives a zero byte, which no text can contain.
  private mutating func escape(allowsUnicode: Bool) -> [UInt8] {
    let (start, letter) = (position, peek(1))
    func digits(_ lexer: inout Lexer, radix: Int, atMost count: Int) -> UInt32? {
      let first = lexer.position
      while lexer.position - first < count, Int(String(lexer.peek()), radix: radix) != nil {
        lexer.position += 1
      }
      return UInt32(lexer.text(first..<lexer.position), radix: radix)
    }
    position += 1
    if let octal = digits(&self, radix: 8, atMost: 3) { return [UInt8(truncatingIfNeeded: octal)] }
    position += 1
    if letter == "x", let byte = digits(&self, radix: 16, atMost: 2) { return [UInt8(byte)] }
    if allowsUnicode, letter == "u" || letter == "U" {
      let count = letter == "u" ? 4 : 8
      guard let scalar = digits(&self, radix: 16, atMost: count).flatMap(Unicode.Scalar.init),
        position == start + 2 + count
      else { return [0] }
      return Array(String(scalar).utf8)
    }
    return [Self.controls[letter] ?? ["v": 11, "f": 12][letter] ?? UInt8(letter.value)]
  }

  private mutating func dollarQuoted() throws -> Lexeme? {
    var length = 1
    while length < 64, peek(length).startsName || peek(length).isDigit { length += 1 }
    guard peek(length) == "$", !peek(1).isDigit else { return nil }
    let (start, tag) = (position, bytes[position...position + length])
    position += tag.count
    while position < end, peek() != "$" || !isAt(tag) { position += 1 }
    guard position < end else { throw SQLFailure("unterminated dollar quotes", at: start) }
    let contents = tag.endIndex..<position
    position += tag.count
    return Lexeme(kind: .string, text: text(contents), range: start..<position, verbatim: contents)
  }

  /// Returns the fields of one line of `COPY`'s text format. Nil stands for NULL.
  func copyFields(of line: Range<Int>) throws -> [String?] {
    var fields: [String?] = []
    fields.reserveCapacity(8)
    var start: Int = line.lowerBound
    var isPlain: Bool = true
    for index in line.lowerBound...line.upperBound {
      guard index == line.upperBound || bytes[index] == 9 else {
        isPlain = isPlain && bytes[index] &- 1 < 127 && bytes[index] != 92
        continue
      }
      // Most fields are ASCII without a backslash, and need no decoding.
      fields.append(isPlain ? text(start..<index) : try copyField(start..<index))
      start = index + 1
      isPlain = true
    }
    return fields
  }

  private func copyField(_ field: Range<Int>) throws -> String? {
    if bytes[field].elementsEqual("\\N".utf8) { return nil }
    var lexer = Lexer(bytes, in: field, dialect: dialect)
    var contents: [UInt8] = []
    contents.reserveCapacity(field.count)
    while lexer.position < lexer.end {
      if lexer.peek() == "\\", lexer.position + 1 < lexer.end {
        contents += lexer.escape(allowsUnicode: false)
      } else {
        contents.append(bytes[lexer.position])
        lexer.position += 1
      }
    }
    guard let text = Self.validText(contents) else {
      throw SQLFailure(Self.invalidText, at: field.lowerBound)
    }
    return text
  }
}
