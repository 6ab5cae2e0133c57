// Prints the syntax tree of SQLite's expressions as PostgreSQL's. PostgreSQL then accepts the text, or names the error.

import Histories
import Relational
import SQLSyntax
import Simulation

/// Prints the trees of one text in SQLite's dialect.
struct PostgresPrinter {
  private static let functions: [String: String] = [
    "datetime": "splitbrain.datetime", "date": "splitbrain.date", "now": "splitbrain.now",
    "uuid": "splitbrain.uuid", "gen_random_uuid": "splitbrain.uuid", "random": "splitbrain.random",
    "substr": "splitbrain.substr", "iif": "splitbrain.iif", "ifnull": "coalesce", "instr": "strpos",
    "current_timestamp": "splitbrain.datetime", "current_date": "splitbrain.date",
    "current_time": "splitbrain.clock",
  ]

  let tables: [SQLTable]
  /// The text of the trees. A part that the parser does not know is sent as it is written.
  let source: String
  /// The SQL for each parameter.
  var parameters: [String: String] = [:]

  /// SQLite's names ignore case, so all become lower case.
  static func name(_ name: String) -> String { name.lowercased().quotedName }

  static func names(_ names: some Sequence<String>) -> String {
    "(\(names.map(name).joined(separator: ", ")))"
  }

  static func collation(_ name: String) -> String {
    " COLLATE " + (name.lowercased() == "binary" ? "\"C\"" : Self.name(name))
  }

  static func literal(_ value: Datum) -> String {
    switch value {
    case .blob: "'\\x\(value.literal.dropFirst(2))::bytea"
    case .real(let real) where !real.isFinite: "'\(real)'::float8"
    case .integer, .real: "(\(value.literal))"
    case .null, .text: value.literal
    }
  }

  /// The type that holds the values of a SQLite type; nil for a column without a type. SQLite enforces no lengths.
  static func type(_ declared: String) -> String? {
    let column = SQLTable.Column(name: "", type: declared)
    return switch column.affinity {
    case .integer: "bigint"
    case .text: "text"
    case .real: "double precision"
    case .blob: column.type.contains("BLOB") ? "bytea" : nil
    case .numeric where column.type.contains("BOOL"): "bigint"
    case .numeric:
      ["NUM", "DEC", "MONEY"].contains(where: column.type.contains) ? "numeric" : "text"
    }
  }

  func list(_ expressions: some Sequence<Syntax.Expression>) -> String {
    expressions.map(text).joined(separator: ", ")
  }

  /// Every operation gets parentheses, because the two databases differ in their precedence.
  func text(_ expression: Syntax.Expression) -> String {
    let operands: [Syntax.Expression] = expression.operands
    var first: String { text(operands[0]) }
    switch expression.kind {
    case .null: return "NULL"
    case .defaultValue: return "DEFAULT"
    case .boolean(let truth): return truth ? "1" : "0"
    case .number(let digits): return digits.hasPrefix("-") ? "(\(digits))" : digits
    case .string(let string): return string.quotedLiteral
    case .blob(let digits): return "\(("\\x" + digits).quotedLiteral)::bytea"
    case .parameter(let name): return parameters[name] ?? "NULL"
    case .column(let path): return path.map(Self.name).joined(separator: ".")
    case .star(let path): return (path.map(Self.name) + ["*"]).joined(separator: ".")
    case .call(let call): return self.call(call, operands)
    case .operation(let symbol): return "(\(operation(symbol, operands)))"
    case .and: return "(\(operands.map(text).joined(separator: " AND ")))"
    case .or: return "(\(operands.map(text).joined(separator: " OR ")))"
    case .not: return "(NOT \(first))"
    case .isDistinct: return "(\(first) IS DISTINCT FROM \(text(operands[1])))"
    case .isNull(let isNull): return "(\(first) IS \(isNull ? "" : "NOT ")NULL)"
    case .isTruth(let truth): return "(\(first) IS \(truth))"
    case .collate(let name): return "(\(first)\(Self.collation(name)))"
    case .cast(let type): return "CAST(\(first) AS \(Self.type(type.name) ?? "bytea"))"
    case .choice(let hasSubject):
      let parts: [String] = operands.dropFirst(hasSubject ? 1 : 0).map(text)
      let branches: [String] = stride(from: 1, to: parts.count, by: 2).map {
        " WHEN \(parts[$0 - 1]) THEN \(parts[$0])"
      }
      return
        "CASE \(hasSubject ? first : "")\(branches.joined()) ELSE \(parts[parts.count - 1]) END"
    case .row: return "(\(list(operands)))"
    case .member:
      return operands.count == 1 ? "false" : "(\(first) IN (\(list(operands.dropFirst()))))"
    case .quantified(_, _, let query?): return "(\(first) IN (\(text(query))))"
    case .subquery(let query): return "(\(text(query)))"
    case .exists(let query): return "EXISTS (\(text(query)))"
    case .unparsed, .quantified, .array, .arrayOf, .element, .slice, .replacing, .subqueryColumn:
      return "(\(source[bytes: expression.range]))"
    }
  }

  private func operation(_ symbol: String, _ operands: [Syntax.Expression]) -> String {
    guard operands.count == 2 else { return "\(symbol) \(text(operands[0]))" }
    let (left, right): (String, Syntax.Expression) = (text(operands[0]), operands[1])
    if symbol == "glob", case .string(let pattern) = right.kind {
      return "\(left) ~ \(Self.regularExpression(glob: pattern)) COLLATE \"C\""
    }
    guard symbol.hasSuffix("~~") else { return "\(left) \(symbol) \(text(right))" }
    // SQLite's LIKE ignores case and has no default escape. ILIKE rejects the collation NOCASE.
    var (pattern, escape): (String, String) = (text(right), "''")
    if case .call(let call) = right.kind, call.name == "like_escape" {
      (pattern, escape) = (text(right.operands[0]), text(right.operands[1]))
    }
    return "\(left) \(symbol == "~~" ? "" : "NOT ")ILIKE \(pattern) COLLATE \"C\" ESCAPE \(escape)"
  }

  private static func regularExpression(glob: String) -> String {
    var (pattern, isInClass) = ("^", false)
    for character in glob {
      switch character {
      case "[" where !isInClass, "]" where isInClass:
        pattern.append(character)
        isInClass.toggle()
      case "*" where !isInClass: pattern += ".*"
      case "?" where !isInClass: pattern += "."
      case "^" where isInClass, "-" where isInClass: pattern.append(character)
      default:
        let isPlain = !character.isASCII || character.isLetter || character.isNumber
        pattern += (isPlain ? "" : "\\") + String(character)
      }
    }
    return (pattern + "$").quotedLiteral
  }

  private func call(_ call: Syntax.Call, _ operands: [Syntax.Expression]) -> String {
    var (name, arguments): (String, [String]) = (call.name, operands.map(text))
    switch (name, operands.last?.kind) {
    case ("max", _) where operands.count > 1: name = "greatest"
    case ("min", _) where operands.count > 1: name = "least"
    case ("count", nil): arguments = ["*"]
    case ("raise", _) where operands.count == 2:
      (name, arguments) = ("splitbrain.raise", [arguments[1]])
    case ("nextval", .string(let sequence)?): arguments = [Self.name(sequence).quotedLiteral]
    case ("coalesce", _), ("ifnull", _):
      // A quoted 0 or 1 takes the type of the first argument, which may be a number or a condition.
      if let last = arguments.last, last == "0" || last == "1" {
        arguments[arguments.count - 1] = "'\(last)'"
      }
    default: break
    }
    let isPlain: Bool = name.allSatisfy { $0.isLetter || $0.isNumber || $0 == "_" || $0 == "." }
    let window: String? = call.window.map { partition, order in
      " OVER (\(partition.isEmpty ? "" : "PARTITION BY " + list(partition))\(orderBy(order)))"
    }
    return (Self.functions[name] ?? (isPlain ? name : Self.name(name)))
      + "(\(call.isDistinct ? "DISTINCT " : "")\(arguments.joined(separator: ", "))\(orderBy(call.order)))"
      + (call.filter.map { " FILTER (WHERE \(text($0)))" } ?? "") + (window ?? "")
  }

  func orderBy(_ order: [Syntax.Ordering]) -> String {
    let terms: [String] = order.map {
      "\(text($0.expression))\($0.isDescending ? " DESC" : "") NULLS \($0.hasNullsFirst ? "FIRST" : "LAST")"
    }
    return order.isEmpty ? "" : " ORDER BY " + terms.joined(separator: ", ")
  }
}
