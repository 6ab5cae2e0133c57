// Prints expressions, with parentheses where the dialect's precedence needs them.

extension SQLPrinter {
  typealias Precedence = SQLParser.Precedence

  package func text(_ expression: Syntax.Expression) -> String {
    replacement(for: expression) ?? node(expression)
  }

  /// Prints an expression so that it can be the operand of any operator.
  package func operand(_ expression: Syntax.Expression) -> String { text(expression, above: .sign) }

  private func text(_ expression: Syntax.Expression, above limit: Precedence) -> String {
    if let text = replacement(for: expression) { return text }
    guard let own = precedence(of: expression), own <= limit else { return node(expression) }
    return "(\(node(expression)))"
  }

  /// Nil if it has no operator. The dialects rank tests, comparisons and patterns differently, so all share one level here.
  private func precedence(of expression: Syntax.Expression) -> Precedence? {
    switch expression.kind {
    case .or: .or
    case .and: .and
    case .not: .not
    case .isNull, .isTruth, .isDistinct, .member, .quantified: .comparison
    case .collate: .sign
    case .number(let digits): digits.hasPrefix("-") || digits.hasPrefix("+") ? .sign : nil
    case .operation(let symbol) where expression.operands.count == 1:
      symbol == "~" ? .comparison : .sign
    case .operation(let symbol):
      switch symbol {
      case _ where patterns[symbol] != nil, "=", "<>", "<", "<=", ">", ">=", "<=>": .comparison
      case "+", "-": .sum
      case "*", "/", "%": .product
      case "^": .power
      case "||", "->", "->>": dialect == .sqlite ? .power : .other
      default: .other
      }
    default: nil
    }
  }

  private func node(_ expression: Syntax.Expression) -> String {
    let operands: [Syntax.Expression] = expression.operands
    var subject: String { text(operands[0], above: .comparison) }
    var rest: [String] { operands.dropFirst().map(text) }
    switch expression.kind {
    case .null: return "NULL"
    case .defaultValue: return "DEFAULT"
    case .boolean(let truth): return "\(truth)"
    case .number(let digits): return digits
    case .string(let string): return string.sqlString
    case .blob(let digits):
      return dialect == .postgres ? "\(("\\x" + digits).sqlString)::bytea" : "X" + digits.sqlString
    case .parameter(let name): return ":" + name
    case .column(let path): return path.map(name).joined(separator: ".")
    case .star(let path): return (path.map(name) + ["*"]).joined(separator: ".")
    case .call(let call): return text(call, operands)
    case .operation(let symbol): return operation(symbol, expression)
    case .and: return operands.map { text($0, above: .and) }.joined(separator: " AND ")
    case .or: return operands.map { text($0, above: .or) }.joined(separator: " OR ")
    case .not: return "NOT " + text(operands[0], above: .not)
    case .isDistinct:
      let words = dialect == .postgres ? "IS DISTINCT FROM" : "IS NOT"
      return "\(subject) \(words) \(text(operands[1], above: .comparison))"
    case .isNull(let isNull): return subject + (isNull ? " IS NULL" : " IS NOT NULL")
    case .isTruth(let truth): return subject + (truth ? " IS TRUE" : " IS FALSE")
    case .field(let name): return "(\(text(operands[0]))).\(name.sqlName)"
    case .collate(let name): return operand(operands[0]) + collation(name)
    case .cast(let target): return "CAST(\(text(operands[0])) AS \(type(target)))"
    case .choice(let hasSubject):
      let branches: [String] = stride(from: hasSubject ? 2 : 1, to: operands.count, by: 2).map {
        " WHEN \(text(operands[$0 - 1])) THEN \(text(operands[$0]))"
      }
      let otherwise: String = clause(" ELSE ", operands.last?.isNull == true ? nil : operands.last)
      return
        "CASE\(clause(" ", hasSubject ? operands[0] : nil))\(branches.joined())\(otherwise) END"
    case .array: return "ARRAY[\(list("", operands.map(text)))]"
    case .row: return list(operands.count == 1 ? "ROW(" : "(", operands.map(text), ")")
    case .element, .slice: return "(\(text(operands[0])))[\(rest.joined(separator: " : "))]"
    case .replacing: return text(operands[1])
    case .member: return "\(subject) IN (\(list("", rest)))"
    case .quantified("=", isAll: false, let query?): return "\(subject) IN (\(text(query)))"
    case .quantified(let symbol, let isAll, let query):
      let values: String = query.map(text) ?? rest[0]
      return "\(operand(operands[0])) \(symbol) \(isAll ? "ALL" : "ANY") (\(values))"
    case .subquery(let query), .subqueryColumn(let query, _, _): return "(\(text(query)))"
    case .exists(let query): return "EXISTS (\(text(query)))"
    case .arrayOf(let query): return "ARRAY(\(text(query)))"
    // The tree lacks its text. No database accepts this in its place.
    case .unparsed: return "(...)"
    }
  }

  private func operation(_ symbol: String, _ expression: Syntax.Expression) -> String {
    let first: Syntax.Expression = expression.operands[0]
    guard let second = expression.operands.dropFirst().first, let own = precedence(of: expression)
    else { return symbol + operand(first) }
    let isChain = own != .comparison && precedence(of: first) == own
    let head = "\(isChain ? text(first) : text(first, above: own)) \(patterns[symbol] ?? symbol) "
    guard second.functionName == "like_escape", symbol.contains("~~") else {
      return head + text(second, above: own)
    }
    return head + second.operands.map(operand).joined(separator: " ESCAPE ")
  }

  package func text(_ call: Syntax.Call, _ operands: [Syntax.Expression]) -> String {
    if operands.isEmpty, clocks.contains(call.name) { return call.name.uppercased() }
    var arguments: [String] = operands.isEmpty && call.name == "count" ? ["*"] : operands.map(text)
    if dialect == .sqlite, call.name == "raise", case .string(let action)? = operands.first?.kind {
      return list("RAISE(", [action.uppercased()] + arguments.dropFirst(), ")")
    }
    for (index, label) in zip(arguments.indices.reversed(), call.argumentNames.reversed()) {
      arguments[index] = "\(name(label)) => \(arguments[index])"
    }
    // Without quotes, `extract` has a syntax of its own.
    let function: String = call.name == "extract" ? call.name.quotedName : call.name.sqlPath
    let head = "\(function)(\(call.isDistinct ? "DISTINCT " : "")\(list("", arguments))"
    let sql = "\(head)\(orderBy(call.order)))" + clause(" FILTER (WHERE ", call.filter, ")")
    guard let (partition, order) = call.window else { return sql }
    let window: String = list("PARTITION BY ", partition.map(text)) + orderBy(order)
    return "\(sql) OVER (\(window)\(text(call.frame)))"
  }

  private func text(_ frame: Syntax.WindowFrame) -> String {
    guard frame.countsRows || frame.first != nil || frame.last != 0 else { return "" }
    func end(_ rows: Int) -> String {
      rows == 0 ? "CURRENT ROW" : "\(abs(rows)) \(rows < 0 ? "PRECEDING" : "FOLLOWING")"
    }
    let first: String = frame.first.map(end) ?? "UNBOUNDED PRECEDING"
    let last: String = frame.last.map(end) ?? "UNBOUNDED FOLLOWING"
    return " \(frame.countsRows ? "ROWS" : "RANGE") BETWEEN \(first) AND \(last)"
  }

  /// The functions that are written without parentheses.
  var clocks: [String] { ["current_date", "current_time", "current_timestamp", "localtime"] }
}

private let patterns: [String: String] = [
  "~~": "LIKE", "!~~": "NOT LIKE", "~~*": "ILIKE", "!~~*": "NOT ILIKE", "glob": "GLOB",
  "regexp": "REGEXP", "match": "MATCH",
]
