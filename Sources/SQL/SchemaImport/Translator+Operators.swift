// Expressions, and the operators in them.

import SQLSyntax

extension Translator {
  func expression(_ syntax: Syntax.Expression) throws -> SQL { try node(syntax).checked() }

  private func node(_ syntax: Syntax.Expression) throws -> SQL {
    let operands = syntax.operands
    switch syntax.kind {
    case .null: return SQL(.null)
    case .boolean(let truth): return SQL(truth: truth)
    case .string(let text): return try SQL(string: text)
    case .blob(let digits): return try blob(hex: digits[...])
    case .number(let digits):
      let isInteger = digits.allSatisfy { $0.isNumber || $0 == "-" }
      return SQL(syntax.kind, [], isInteger ? .integer : .fraction)
    case .column(let path): return try reference(path)
    case .call(let call): return try self.call(call, operands)
    case .cast(let type): return try cast(expression(operands[0]), to: ColumnType(type, schema))
    case .choice(let hasSubject): return try conditional(list(operands), hasSubject: hasSubject)
    case .array: return try array(list(operands))
    case .and: return try list(operands).reduce(SQL(truth: true)) { $0.and($1) }
    case .or: return try list(operands).reduce(SQL(truth: false)) { $0.or($1) }
    case .not: return try expression(operands[0]).negated
    case .isNull, .isDistinct: return SQL(syntax.kind, try list(operands), .boolean)
    case .isTruth(let truth):
      // In SQLite a column named "true" hides the keyword, so the test avoids it.
      let operand = try expression(operands[0])
      return (truth ? operand : operand.negated).isNotTrue.negated
    case .member: return try membership(expression(operands[0]), in: list(operands.dropFirst()))
    case .quantified(let symbol, let isAll, let query):
      return try quantified(symbol, isAll: isAll, operands, query)
    case .operation(let symbol): return try operation(symbol, list(operands))
    case .subquery(let inner):
      let query = try subquery(inner)
      return SQL(.subquery(query.syntax), [], query.columns[0].type.category)
    case .exists(let query):
      return SQL(.exists(try subquery(query, isScalar: false).syntax), [], .boolean)
    case .unparsed(let failure): throw failure
    case .collate: throw Unsupported("A collation in an expression is not translated.")
    case .defaultValue, .parameter, .star, .row, .field, .element, .slice, .arrayOf, .replacing,
      .subqueryColumn:
      throw Unsupported("The expression has no SQLite equivalent.")
    }
  }

  private func operation(_ symbol: String, _ operands: [SQL]) throws -> SQL {
    switch (symbol, operands.count) {
    case ("+", 1): return try number(operands[0])
    case ("-", 1): return SQL(.operation("-"), [try number(operands[0])], operands[0].category)
    case ("~~", 2), ("!~~", 2), ("~~*", 2), ("!~~*", 2):
      let match = try like(operands[0], operands[1], ignoresCase: symbol.hasSuffix("*"))
      return symbol.hasPrefix("!") ? match.negated : match
    case ("regexp", 2), ("~", 2), ("~*", 2), ("!~", 2), ("!~*", 2):
      throw Unsupported("SQLite has no regular expressions.")
    case (_, 2) where ["=", "<>", "<", "<=", ">", ">="].contains(symbol):
      return try comparison(operands[0], symbol, operands[1])
    case (_, 2) where ["+", "-", "*", "/", "%", "||", "&", "|", "<<", ">>"].contains(symbol):
      return try arithmetic(operands[0], symbol, operands[1])
    default: throw Unsupported("The operator \(symbol) has no SQLite equivalent.")
    }
  }

  private func quantified(
    _ symbol: String, isAll: Bool, _ operands: [Syntax.Expression], _ query: Syntax.Query?
  ) throws -> SQL {
    let refusal = Unsupported(
      "Only = ANY and <> ALL of a query or a constant array are translated.")
    guard symbol == (isAll ? "<>" : "=") else { throw refusal }
    let (left, match): (SQL, SQL)
    left = try expression(operands[0])
    if let query {
      match = SQL(.quantified("=", isAll: false, try subquery(query).syntax), [left], .boolean)
    } else {
      guard let elements = try expression(operands[1]).arrayElements else { throw refusal }
      match = try membership(left, in: elements)
    }
    return isAll ? match.negated : match
  }

  private func comparison(_ left: SQL, _ symbol: String, _ other: SQL) throws -> SQL {
    let isTruth = left.category == .boolean && other.string != nil
    let right = isTruth ? try cast(other, to: ColumnType("BOOLEAN", .boolean)) : other
    guard symbol == "=" || symbol == "<>" else {
      return SQL(try ordered(left), symbol, try ordered(right), .boolean)
    }
    if !isMySQL, let first = left.string, let second = right.string {
      return SQL(truth: (first == second) != (symbol == "<>"))
    }
    return SQL(left, symbol, right, .boolean)
  }

  func membership(_ value: SQL, in options: [SQL]) throws -> SQL {
    if !isMySQL, let string = value.string, options.allSatisfy({ $0.string != nil }) {
      return SQL(truth: options.contains { $0.string == string })
    }
    return SQL(.member, [value] + options, .boolean)
  }

  /// Returns the operand unless SQLite would sort its values differently.
  private func ordered(_ operand: SQL) throws -> SQL {
    let isEnum = !isMySQL && operand.column?.type.labels != nil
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
    if left.isNow, symbol == "+" || symbol == "-", let text = right.string {
      return try shiftedClock(symbol, by: text)
    }
    if symbol == "||" {
      guard ![left, right].contains(where: { [.array, .json, .opaque].contains($0.category) })
      else { throw Unsupported("Concatenation is translated for text only.") }
      return SQL(left, symbol, right, .text)
    }
    let isFraction = try [number(left), number(right)].contains { $0.category == .fraction }
    let category: Category = isFraction ? .fraction : .integer
    switch symbol {
    // A NUMERIC column stores 5.0 as an integer, and SQLite's division of integers truncates.
    case "/" where isFraction || isMySQL:
      return SQL(left.cast(to: "REAL", .fraction), symbol, right, .fraction)
    case _ where !isFraction, "+", "-", "*": return SQL(left, symbol, right, category)
    default: throw Unsupported("SQLite applies \(symbol) to integers only.")
    }
  }

  /// SQLite's LIKE ignores case, so a case-sensitive match becomes GLOB.
  private func like(_ value: SQL, _ pattern: SQL, ignoresCase: Bool) throws -> SQL {
    if ignoresCase || value.column?.type.ignoresCase ?? isMySQL {
      return SQL(value, "~~", SQL(call: "like_escape", [pattern, SQL(.string("\\"))]), .boolean)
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
    return SQL(value, "glob", try SQL(string: glob), .boolean)
  }
}
