/// Groups tokens into statements and pairs their brackets.
struct StatementSplitter {
  private static let maximumNesting: Int = 200
  private var lexer: Lexer
  /// The start of the next statement, if the last one had no terminator.
  private var carried: [Token] = []

  init(_ text: String, dialect: SQLDialect) { lexer = Lexer(text, dialect: dialect) }

  /// Returns the unchanged text of a statement.
  func source(of tokens: [Token]) -> String {
    let range = tokens[0].range.lowerBound..<tokens[tokens.count - 1].range.upperBound
    return String(decoding: lexer.bytes[range], as: UTF8.self)
  }

  /// Returns the next statement without its terminator. A statement is never empty.
  mutating func next() throws(DDLError) -> [Token]? {
    var tokens = carried
    carried = []
    var open: [Int] = []
    var body = RoutineBody(dialect: lexer.dialect)
    if tokens.count == 2 { body.observe(tokens[1], after: [tokens[0]]) }
    while let token = try lexer.next() {
      if token.kind == .terminator {
        if tokens.isEmpty { continue }
        let isInRule = !open.isEmpty && tokens.prefix(4).contains { $0.key == "rule" }
        if lexer.hasCustomDelimiter || !(isInRule || body.isOpen(after: tokens)) { break }
      } else if token.kind == .clientCommand, tokens.isEmpty {
        return [token]
      } else if token.kind == .symbol {
        try pair(token, in: &tokens, open: &open)
      } else if open.isEmpty, !body.mayHoldStatements, Self.startsStatement(token, after: tokens) {
        carried = [tokens.removeLast(), token]
        return tokens
      }
      if tokens.first?.key == "create", open.isEmpty { body.observe(token, after: tokens) }
      tokens.append(token)
    }
    if let index = open.last {
      throw DDLError(tokens[index].position, "'\(tokens[index].text)' is never closed")
    }
    if tokens.first?.key == "copy", tokens.contains(where: { $0.key == "stdin" }) {
      lexer.skipCopyData()
    }
    return tokens.isEmpty ? nil : tokens
  }

  /// Whether the last token and `token` open a new statement at the start of a line. A migration
  /// file can end without a semicolon, and must not swallow the start of the next file.
  private static func startsStatement(_ token: Token, after tokens: [Token]) -> Bool {
    guard tokens.count > 2, let verb = tokens.last, verb.position.column == 1 else { return false }
    if ["grant", "revoke"].contains(tokens[0].key) || tokens[1].key == "schema" { return false }
    let isAlteration = tokens[0].key == "alter"
    switch verb.key {
    case "create": return token.kind == .word
    case "alter", "drop":
      return token.key == "table" || !isAlteration && ["type", "index"].contains(token.key)
    default: return false
    }
  }

  private func pair(_ token: Token, in tokens: inout [Token], open: inout [Int]) throws(DDLError) {
    if token.key == "(" || token.key == "[" {
      open.append(tokens.count)
      guard open.count <= Self.maximumNesting else {
        throw DDLError(token.position, "parentheses are nested over \(Self.maximumNesting) deep")
      }
    } else if token.key == ")" || token.key == "]" {
      guard let index = open.popLast(), (tokens[index].key == "(") == (token.key == ")") else {
        throw DDLError(token.position, "'\(token.text)' has no matching opening bracket")
      }
      tokens[index].span = tokens.count - index
    }
  }
}

/// Tracks BEGIN ... END in a CREATE statement, where a semicolon does not end the statement.
private struct RoutineBody {
  let dialect: SQLDialect
  var isRoutine: Bool?
  var depth: Int = 0

  /// A MySQL routine can consist of one statement without BEGIN and END.
  var mayHoldStatements: Bool { depth > 0 || isRoutine == true && dialect == .mysql }

  mutating func observe(_ token: Token, after tokens: [Token]) {
    let previous = tokens[tokens.count - 1].key
    if isRoutine == nil {
      if ["trigger", "function", "procedure", "event"].contains(token.key) { isRoutine = true }
      if ["table", "view", "index"].contains(token.key) { isRoutine = false }
    }
    guard isRoutine == true, previous != "." else { return }
    switch (dialect, token.key) {
    case (.postgres, "atomic") where previous == "begin", (.mysql, "begin"), (.sqlite, "begin"):
      depth += 1
    case (.mysql, "case") where previous != "end": depth += 1
    case (.mysql, "end"): depth -= 1
    // END IF and END LOOP close blocks that were not counted.
    case (.mysql, let word) where previous == "end":
      if ["if", "loop", "while", "repeat"].contains(word) { depth += 1 }
    default: break
    }
  }

  func isOpen(after tokens: [Token]) -> Bool {
    guard depth > 0 else { return false }
    let ending = tokens.suffix(2).map(\.key)
    return dialect == .mysql || (ending != [";", "end"] && ending != ["atomic", "end"])
  }
}
