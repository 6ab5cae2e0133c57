/// A read position in tokens whose brackets are paired.
struct Cursor {
  private(set) var rest: Tokens

  init(_ tokens: Tokens) { rest = tokens }

  var isAtEnd: Bool { rest.isEmpty }
  var current: Token? { rest.first }
  var key: String { key(at: 0) }
  var position: Position { rest.first?.position ?? Position() }

  /// The first few words, to name a statement or a clause in an omission.
  var summary: String {
    let words = rest.prefix(6).prefix { $0.isName || $0.key == "." || $0.kind == .clientCommand }
    return words.reduce("") { text, token in
      text + (text.isEmpty || text.last == "." || token.key == "." ? "" : " ") + token.text
    }
  }

  var unexpected: Unsupported {
    guard let current else { return Unsupported("The definition is incomplete.") }
    return Unsupported("The syntax at '\(current.text.prefix(40))' is not supported.")
  }

  func key(at distance: Int) -> String {
    distance < rest.count ? rest[rest.startIndex + distance].key : ""
  }

  /// Skips one token, or one pair of brackets with its contents.
  mutating func skip() {
    guard let current else { return }
    rest = rest[min(rest.startIndex + current.span + 1, rest.endIndex)...]
  }

  /// Consumes the keyword or symbol if it is next.
  @discardableResult mutating func accept(_ word: String) -> Bool {
    guard key == word else { return false }
    rest = rest[(rest.startIndex + 1)...]
    return true
  }

  /// Consumes the words if all of them are next.
  @discardableResult mutating func accept(_ first: String, _ others: String...) -> Bool {
    guard key == first, others.indices.allSatisfy({ key(at: $0 + 1) == others[$0] }) else {
      return false
    }
    rest = rest[(rest.startIndex + others.count + 1)...]
    return true
  }

  @discardableResult mutating func accept(anyOf words: String...) -> String? {
    let word = key
    return words.contains(word) && accept(word) ? word : nil
  }

  mutating func expect(_ word: String) throws {
    guard accept(word) else { throw unexpected }
  }

  func expectEnd() throws {
    guard isAtEnd else { throw unexpected }
  }

  /// Consumes a token that is not a symbol, and returns its text.
  mutating func value() throws -> String {
    guard let current, current.kind != .symbol else { throw unexpected }
    skip()
    return current.text
  }

  /// Consumes a name. MySQL's ANSI_QUOTES mode writes names like strings, so strings count too.
  mutating func name() throws -> String {
    guard let current, current.isName || current.kind == .string else { throw unexpected }
    return try value()
  }

  /// Consumes a name with its qualifiers.
  mutating func path() throws -> [String] {
    var parts = [try name()]
    while key(at: 1) != "*", accept(".") { parts.append(try name()) }
    return parts
  }

  /// Consumes a pair of brackets, and returns the tokens between them.
  mutating func group(_ bracket: String = "(") throws -> Tokens {
    guard let current, current.key == bracket, current.span < rest.count else { throw unexpected }
    defer { skip() }
    return rest[(rest.startIndex + 1)..<(rest.startIndex + current.span)]
  }

  /// Consumes a parenthesized list of names.
  mutating func names() throws -> [String] {
    try Cursor(group()).items().map { item in
      var item = item
      let name = try item.name()
      try item.expectEnd()
      return name
    }
  }

  /// Consumes tokens up to the first stop outside brackets and CASE expressions.
  mutating func take(until isStop: (Cursor) -> Bool) -> Tokens {
    let all = rest
    var openCases = 0
    while !isAtEnd, openCases > 0 || !isStop(self) {
      if key == "case" { openCases += 1 } else if key == "end", openCases > 0 { openCases -= 1 }
      if !accept("distinct", "from") { skip() }
    }
    return all[..<rest.startIndex]
  }

  /// Splits the remaining tokens at the commas outside brackets.
  func items() -> [Cursor] {
    var (cursor, items) = (self, [Cursor]())
    while !cursor.isAtEnd {
      items.append(Cursor(cursor.take { $0.key == "," }))
      cursor.accept(",")
    }
    return items
  }

  /// Whether the words occur in sequence outside brackets.
  func contains(_ words: String...) -> Bool {
    var cursor = self
    _ = cursor.take { next in words.indices.allSatisfy { next.key(at: $0) == words[$0] } }
    return !cursor.isAtEnd
  }
}
