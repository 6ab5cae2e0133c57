// Operators, by precedence climbing.

extension Translator {
  /// The binding power of each infix and postfix operator in the source.
  private static let powers: [String: Int] = [
    "or": 1, "and": 2, "is": 4, "isnull": 4, "notnull": 4, "=": 5, "<>": 5, "!=": 5, "<": 5,
    "<=": 5, ">": 5, ">=": 5, "<=>": 5, "not": 6, "in": 6, "between": 6, "like": 6, "ilike": 6,
    "regexp": 6, "rlike": 6, "similar": 6, "~": 7, "~*": 7, "!~": 7, "!~*": 7, "~~": 7, "!~~": 7,
    "~~*": 7, "!~~*": 7, "||": 7, "&": 7, "|": 7, "<<": 7, ">>": 7, "+": 8, "-": 8, "*": 9, "/": 9,
    "%": 9, "mod": 9, "at": 10, "collate": 10, "::": 12,
  ]

  func expression(_ cursor: inout Cursor, above minimum: Int = 0) throws -> SQL {
    try nested {
      var left = try prefixed(&cursor).checked()
      while true {
        let word = isMySQL ? ["||": "or", "&&": "and"][cursor.key] ?? cursor.key : cursor.key
        guard let power = Self.powers[word], power > minimum else { return left }
        cursor.skip()
        left = try apply(word, power: power, to: left, &cursor).checked()
      }
    }
  }

  private func prefixed(_ cursor: inout Cursor) throws -> SQL {
    if cursor.accept("not") { return try expression(&cursor, above: 3).negated }
    guard let sign = cursor.accept(anyOf: "-", "+") else { return try primary(&cursor) }
    let operand = try number(expression(&cursor, above: 11))
    return sign == "+"
      ? operand : ("-\(operand.above(.sign))" as SQL).typed(operand.category, .sign)
  }

  private func apply(_ word: String, power: Int, to left: SQL, _ cursor: inout Cursor) throws -> SQL
  {
    switch word {
    case "or": return left.or(try expression(&cursor, above: power))
    case "and": return left.and(try expression(&cursor, above: power))
    case "::": return try cast(left, to: ColumnType(reading: &cursor, schema: schema))
    case "is": return try test(left, &cursor)
    case "isnull", "notnull":
      return SQL(left, word == "isnull" ? "IS" : "IS NOT", "NULL", .comparison, .boolean)
    case "not":
      guard let next = cursor.accept(anyOf: "in", "between", "like", "ilike", "regexp", "similar")
      else { throw cursor.unexpected }
      return try apply(next, power: power, to: left, &cursor).negated
    case "in":
      let tokens = try cursor.group()
      guard tokens.first?.key == "select" else { return try membership(left, in: list(tokens)) }
      return SQL(left, "IN", try subquery(tokens), .comparison, .boolean)
    case "between":
      var bounds = try expression(&cursor, above: power).above(.comparison)
      try cursor.expect("and")
      bounds = "\(bounds) AND \(try expression(&cursor, above: power).above(.comparison))"
      return SQL(try ordered(left), "BETWEEN", bounds, .comparison, .boolean)
    case "like", "ilike", "~~", "!~~", "~~*", "!~~*":
      let pattern = try expression(&cursor, above: power)
      let match = try like(left, pattern, ignoresCase: word == "ilike" || word.hasSuffix("*"))
      return word.hasPrefix("!") ? match.negated : match
    case "regexp", "rlike", "similar", "~", "~*", "!~", "!~*":
      throw Unsupported("SQLite has no regular expressions.")
    case "at":
      guard cursor.accept("time", "zone") else { throw cursor.unexpected }
      return try inZone(expression(&cursor, above: power), left)
    case "collate":
      guard ["C", "POSIX", "default"].contains(try cursor.path().last) else {
        throw Unsupported("A collation in an expression is not translated.")
      }
      return left
    case _ where power == 5: return try comparison(left, word, &cursor)
    default: return try arithmetic(left, word, expression(&cursor, above: power))
    }
  }

  private func test(_ operand: SQL, _ cursor: inout Cursor) throws -> SQL {
    let isNegated = cursor.accept("not")
    if cursor.accept("distinct", "from") {
      let other = try expression(&cursor, above: 4)
      return SQL(operand, isNegated ? "IS" : "IS NOT", other, .comparison, .boolean)
    }
    guard let value = cursor.accept(anyOf: "null", "unknown", "true", "false") else {
      throw cursor.unexpected
    }
    // In SQLite a column named "true" hides the keyword, so the test avoids it.
    if value == "true" || value == "false" {
      let fails = (value == "true" ? operand : operand.negated).isNotTrue
      return isNegated ? fails : fails.negated
    }
    return SQL(operand, isNegated ? "IS NOT" : "IS", "NULL", .comparison, .boolean)
  }

  private func comparison(_ left: SQL, _ word: String, _ cursor: inout Cursor) throws -> SQL {
    let symbol = ["!=": "<>", "<=>": "IS"][word] ?? word
    if cursor.key(at: 1) == "(", let quantifier = cursor.accept(anyOf: "any", "some", "all") {
      guard symbol == (quantifier == "all" ? "<>" : "="),
        let elements = try expression(cursor.group()).arrayElements
      else { throw Unsupported("Only = ANY and <> ALL of a constant array are translated.") }
      let match = try membership(left, in: elements)
      return quantifier == "all" ? match.negated : match
    }
    var right = try expression(&cursor, above: 5)
    if left.category == .boolean, right.string != nil {
      right = try cast(right, to: ColumnType("BOOLEAN", .boolean))
    }
    guard ["=", "<>", "IS"].contains(symbol) else {
      return SQL(try ordered(left), symbol, try ordered(right), .comparison, .boolean)
    }
    if !isMySQL, let first = left.string, let second = right.string {
      return SQL(truth: (first == second) != (symbol == "<>"))
    }
    return SQL(left, symbol, right, .comparison, .boolean)
  }

  func membership(_ value: SQL, in options: [SQL]) throws -> SQL {
    if !isMySQL, let string = value.string, options.allSatisfy({ $0.string != nil }) {
      return SQL(truth: options.contains { $0.string == string })
    }
    return SQL(value, "IN", "(\(SQL(list: options)))", .comparison, .boolean)
  }

  /// Returns the operand unless SQLite would sort its values differently.
  private func ordered(_ operand: SQL) throws -> SQL {
    let isEnum = !isMySQL && operand.column?.definition.type.enumeration != nil
    guard !isEnum, ![.opaque, .array, .json].contains(operand.category) else {
      throw Unsupported("SQLite sorts the values of this type differently.")
    }
    return operand
  }

  func number(_ operand: SQL) throws -> SQL {
    guard [.integer, .fraction, .boolean, .unknown].contains(operand.category) else {
      throw Unsupported("Arithmetic is translated for numbers only.")
    }
    return operand
  }

  func arithmetic(_ left: SQL, _ symbol: String, _ right: SQL) throws -> SQL {
    if left.text == "CURRENT_TIMESTAMP", symbol == "+" || symbol == "-", let text = right.string {
      return try shiftedClock(symbol, by: text)
    }
    if symbol == "||" {
      guard ![left, right].contains(where: { [.array, .json, .opaque].contains($0.category) })
      else { throw Unsupported("Concatenation is translated for text only.") }
      return SQL(left, symbol, right, .concat, .text)
    }
    let isFraction = try [number(left), number(right)].contains { $0.category == .fraction }
    let category: Category = isFraction ? .fraction : .integer
    switch symbol {
    case "+", "-": return SQL(left, symbol, right, .sum, category)
    // A NUMERIC column stores 5.0 as an integer, and SQLite's division of integers truncates.
    case "/" where isFraction || isMySQL:
      return SQL("CAST(\(left) AS REAL)", symbol, right, .product, .fraction)
    case "*", "/": return SQL(left, symbol, right, .product, category)
    case _ where isFraction: throw Unsupported("SQLite applies \(symbol) to integers only.")
    case "%", "mod": return SQL(left, "%", right, .product, category)
    default: return SQL(left, symbol, right, .bits, category)
    }
  }

  /// SQLite's LIKE ignores case, so a case-sensitive match becomes GLOB.
  private func like(_ value: SQL, _ pattern: SQL, ignoresCase: Bool) throws -> SQL {
    if ignoresCase || value.column?.definition.type.ignoresCase ?? isMySQL {
      return SQL(value, "LIKE", "\(pattern.above(.sign)) ESCAPE '\\'", .comparison, .boolean)
    }
    guard let source = pattern.string else {
      throw Unsupported("A case-sensitive LIKE is translated for constant patterns only.")
    }
    var (glob, isEscaped) = ("", false)
    for scalar in source.unicodeScalars {
      switch scalar {
      case "\\" where !isEscaped: break
      case "%" where !isEscaped: glob += "*"
      case "_" where !isEscaped: glob += "?"
      case "*", "?", "[": glob += "[\(scalar)]"
      default: glob.unicodeScalars.append(scalar)
      }
      isEscaped = scalar == "\\" && !isEscaped
    }
    return SQL(value, "GLOB", try SQL(string: glob), .comparison, .boolean)
  }
}
