// Operators, by the precedence in section 4.1.6 of PostgreSQL's manual, or in SQLite's "SQL Language Expressions".

extension SQLParser {
  package typealias Expression = Syntax.Expression

  enum Precedence: Int, Comparable {
    case or, and, not, test, comparison, pattern, other, sum, product, power, zone, sign

    var next: Precedence { Precedence(rawValue: rawValue + 1) ?? .sign }

    static func < (left: Precedence, right: Precedence) -> Bool { left.rawValue < right.rawValue }
  }

  mutating func expressions() throws -> [Expression] { try list { try $0.expression() } }

  /// Reads an expression whose operators have at least the given precedence.
  mutating func expression(_ least: Precedence = .or) throws -> Expression {
    try nested { parser in
      let start = parser.offset
      var left = try parser.prefixed()
      var previous: Precedence?
      left.range = parser.range(from: start)
      while let precedence = parser.infixPrecedence, precedence >= least {
        if precedence == .comparison, previous == .comparison, parser.dialect == .postgres {
          throw parser.unexpected()
        }
        left = try parser.infix(left, precedence)
        left.range = parser.range(from: start)
        try parser.limitNesting(left.height)
        previous = precedence
      }
      return left
    }
  }

  /// The next operator, in PostgreSQL's spelling.
  private var symbol: String {
    guard dialect == .mysql else { return keyword }
    return ["||": "or", "&&": "and", "mod": "%", "rlike": "regexp"][keyword] ?? keyword
  }

  private func isPattern(_ word: String) -> Bool {
    switch word {
    case "between", "in", "like": true
    case "ilike", "similar": dialect == .postgres
    case "regexp": dialect != .postgres
    case "glob", "match": dialect == .sqlite
    default: false
    }
  }

  private var isAtPattern: Bool { isPattern(keyword == "not" ? keyword(1) : symbol) }

  private var isAtTest: Bool {
    ["is", "isnull", "notnull"].contains(keyword)
      || dialect == .sqlite && keyword == "not" && keyword(1) == "null"
  }

  /// pg_dump writes the comparisons and patterns of `citext` as `OPERATOR(public.=)`.
  private var isAtExtensionOperator: Bool {
    dialect == .postgres && [1, 2, 3, 5].map(keyword) == ["(", "public", ".", ")"]
      && (["=", "<>", "<", "<=", ">", ">="].contains(keyword(4)) || keyword(4).contains("~"))
  }

  private var infixPrecedence: Precedence? {
    if isAtTest { return dialect == .sqlite ? .comparison : .test }
    if isAtPattern { return dialect == .sqlite ? .comparison : .pattern }
    if dialect == .sqlite {
      if ["<", "<=", ">", ">="].contains(keyword) { return .pattern }
      if ["||", "->", "->>"].contains(keyword) { return .power }
    }
    switch symbol {
    case "or": return .or
    case "and": return .and
    case "=", "<>", "<", "<=", ">", ">=", "<=>": return .comparison
    case "+", "-": return .sum
    case "*", "/", "%": return .product
    case "^": return .power
    case "operator": return isAtExtensionOperator ? .other : nil
    case "at": return keyword(1) == "time" ? .zone : nil
    case "(", ")", "[", "]", ",", ".", "..", ";", ":", "::", ":=", "=>": return nil
    default: return current.kind == .symbol ? .other : nil
    }
  }

  private mutating func prefixed() throws -> Expression {
    let start = offset
    if accept("not") { return Expression(.not, [try expression(.not)], at: start) }
    guard let symbol = accept(anyOf: "-", "+", "~") else { return try suffixed() }
    let operand = try expression(symbol == "~" && dialect == .postgres ? .sum : .sign)
    if symbol == "-", case .number(let digits) = operand.kind {
      let negated = digits.hasPrefix("-") ? String(digits.dropFirst()) : "-" + digits
      return Expression(.number(negated), at: start)
    }
    return Expression(.operation(symbol), [operand], at: start)
  }

  private mutating func suffixed() throws -> Expression {
    var result = try primary()
    while true {
      let start = offset
      if accept("::") {
        result = Expression(.cast(try typeName()), [result], at: start)
      } else if accept("[") {
        let first = try expression()
        let last = accept(":") ? [try expression()] : []
        try expect("]")
        result = Expression(last.isEmpty ? .element : .slice, [result, first] + last, at: start)
      } else if dialect == .postgres, keyword == ".", peek(1).isName {
        advance()
        result = Expression(.field(advance().text), [result], at: start)
      } else if dialect == .postgres, accept("overlaps") {
        let periods: [Expression] = [result, try primary()]
        for period in periods {
          guard case .row = period.kind, period.operands.count == 2 else {
            throw SQLFailure("each side of OVERLAPS needs two values", at: start)
          }
        }
        result = Self.call("overlaps", periods.flatMap(\.operands), at: start)
      } else if let collation = try collation() {
        result = Expression(.collate(collation), [result], at: start)
      } else {
        return result
      }
      try limitNesting(result.height)
    }
  }

  /// Reads `COLLATE` if it comes next. Returns nil for a collation of PostgreSQL that compares bytes.
  mutating func collation() throws -> String? {
    guard accept("collate") else { return nil }
    let name = try qualifiedName(allowsReserved: true).last
    return dialect == .postgres && ["C", "POSIX", "default", "ucs_basic"].contains(name)
      ? nil : name
  }

  private mutating func infix(_ left: Expression, _ precedence: Precedence) throws -> Expression {
    let (start, word) = (offset, symbol)
    if isAtTest { return try test(left) }
    if isAtPattern { return try pattern(left) }
    switch precedence {
    case .or, .and:
      var operands = [left]
      while symbol == word {
        advance()
        operands.append(try expression(precedence.next))
      }
      return Expression(precedence == .or ? .or : .and, operands, at: start)
    case .zone:
      try expect("at", "time", "zone")
      return Self.call("timezone", [try expression(.sign), left], at: start)
    case .other where accept("operator", "(", "public", "."):
      let symbol: String = advance().text
      try expect(")")
      return try operation(symbol, left, precedence.next, at: start)
    default:
      advance()
      let result = try operation(word, left, precedence.next, at: start)
      guard word == "<=>", dialect == .mysql else { return result }
      return Expression(.not, [Expression(.isDistinct, result.operands, at: start)], at: start)
    }
  }

  private mutating func operation(
    _ symbol: String, _ left: Expression, _ least: Precedence, at start: Int
  ) throws -> Expression {
    guard dialect != .sqlite, let quantifier = accept(anyOf: "any", "some", "all") else {
      return Expression(.operation(symbol), [left, try expression(least)], at: start)
    }
    let isAll = quantifier == "all"
    if let query = try subquery() {
      return Expression(.quantified(symbol, isAll: isAll, query), [left], at: start)
    }
    let array = try parenthesized { try $0.expression() }
    return Expression(.quantified(symbol, isAll: isAll, nil), [left, array], at: start)
  }

  private mutating func test(_ left: Expression) throws -> Expression {
    let (start, word) = (offset, advance().text)
    if word == "not" { advance() }
    if word != "is" { return Expression(.isNull(word == "isnull"), [left], at: start) }
    let isNegated = accept("not")
    if accept("null") || dialect != .sqlite && accept("unknown") {
      return Expression(.isNull(!isNegated), [left], at: start)
    }
    let result: Expression
    if let truth = accept(anyOf: "true", "false") {
      result = Expression(.isTruth(truth == "true"), [left], at: start)
    } else if dialect == .sqlite, keyword != "distinct" {
      let differs = Expression(.isDistinct, [left, try expression(.pattern)], at: start)
      return isNegated ? differs : Expression(.not, [differs], at: start)
    } else {
      try expect("distinct", "from")
      let right = try expression(dialect == .sqlite ? .pattern : .comparison)
      result = Expression(.isDistinct, [left, right], at: start)
    }
    return isNegated ? Expression(.not, [result], at: start) : result
  }

  private mutating func pattern(_ left: Expression) throws -> Expression {
    let (start, isNegated) = (offset, accept("not"))
    try refuse("similar", as: "SIMILAR TO")
    let result: Expression
    let word = symbol
    advance()
    switch word {
    case "between":
      try refuse("symmetric")
      let low = Expression(.operation(">="), [left, try expression(.other)], at: start)
      try expect("and")
      let high = Expression(.operation("<="), [left, try expression(.other)], at: start)
      // The left operand is in the tree twice, so nesting would double its size at each level.
      if left.height > 12 { throw SQLFailure.unsupported("BETWEEN on this expression", at: start) }
      result = Expression(.and, [low, high], at: start)
    case "in":
      if let query = try subquery() {
        result = Expression(.quantified("=", isAll: false, query), [left], at: start)
      } else {
        let isEmpty = dialect == .sqlite && accept("(", ")")
        let options = isEmpty ? [] : try parenthesized { try $0.expressions() }
        result = Expression(.member, [left] + options, at: start)
      }
    case "regexp", "glob", "match":
      result = Expression(.operation(word), [left, try expression(.other)], at: start)
    default:
      let symbol = (isNegated ? "!" : "") + (word == "like" ? "~~" : "~~*")
      let match = try operation(symbol, left, .other, at: start)
      guard case .operation = match.kind, accept("escape") else { return match }
      let escaped = Self.call(
        "like_escape", [match.operands[1], try expression(.other)], at: start)
      return Expression(match.kind, [left, escaped], at: start)
    }
    return isNegated ? Expression(.not, [result], at: start) : result
  }
}
