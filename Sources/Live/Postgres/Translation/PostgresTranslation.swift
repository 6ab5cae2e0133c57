// Translates SQLite's names, types and expressions while they are printed. PostgreSQL then accepts the text, or names the error.

import Histories
import Relational
import SQLSyntax
import Simulation

/// The printer's hooks for one text in SQLite's dialect.
struct PostgresTranslation: SQLPrinter {
  private static let functions: [String: String] = [
    "datetime": "splitbrain.datetime", "date": "splitbrain.date", "now": "splitbrain.now",
    "uuid": "splitbrain.uuid", "gen_random_uuid": "splitbrain.uuid", "random": "splitbrain.random",
    "substr": "splitbrain.substr", "iif": "splitbrain.iif", "ifnull": "coalesce", "instr": "strpos",
    "current_timestamp": "splitbrain.datetime", "current_date": "splitbrain.date",
    "current_time": "splitbrain.clock",
  ]

  let dialect: SQLDialect = .postgres
  let tables: [SQLTable]
  /// The text of the trees. A part that the parser does not know is sent as it is written.
  let source: String
  /// The SQL for each parameter.
  var parameters: [String: String] = [:]

  /// SQLite's names ignore case, so all become lower case.
  static func name(_ name: String) -> String { name.lowercased().quotedName }

  func name(_ name: String) -> String { Self.name(name) }
  func path(_ name: Syntax.Name) -> String { Self.name(name.last) }

  /// Only a column that the simulator rounds has a modifier, which is its scale. No precision is enforced.
  func type(_ type: Syntax.TypeName) -> String {
    type.modifiers.first.map { "numeric(1000, \($0))" } ?? Self.type(type.name) ?? "bytea"
  }

  func collation(_ name: String) -> String {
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

  func replacement(for expression: Syntax.Expression) -> String? {
    let operands: [Syntax.Expression] = expression.operands
    switch expression.kind {
    case .boolean(let truth): return truth ? "1" : "0"
    case .parameter(let name): return parameters[name] ?? "NULL"
    case .call(let call): return self.call(call, operands)
    case .member where operands.count == 1: return "false"
    case .unparsed: return "(\(source[bytes: expression.range]))"
    case .operation("glob"):
      guard case .string(let pattern) = operands[1].kind else { return nil }
      return "(\(operand(operands[0])) ~ \(Self.regularExpression(glob: pattern)) COLLATE \"C\")"
    case .operation(let symbol) where symbol.hasSuffix("~~"):
      // SQLite's LIKE ignores case and has no default escape. ILIKE rejects the collation NOCASE.
      let hasEscape = operands[1].functionName == "like_escape"
      var parts = hasEscape ? operands[1].operands : [operands[1], Syntax.Expression(.string(""))]
      parts[0] = Syntax.Expression(.collate("binary"), [parts[0]])
      let pattern = Syntax.Expression(call: "like_escape", parts)
      return operand(Syntax.Expression(.operation(symbol + "*"), [operands[0], pattern]))
    default: return nil
    }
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

  private func call(_ original: Syntax.Call, _ operands: [Syntax.Expression]) -> String {
    var call: Syntax.Call = original
    var arguments: [Syntax.Expression] = operands
    call.name = Self.functions[call.name] ?? call.name
    switch (call.name, operands.last?.kind) {
    case ("max", _) where operands.count > 1: call.name = "greatest"
    case ("min", _) where operands.count > 1: call.name = "least"
    case ("raise", _) where operands.count == 2:
      call.name = "splitbrain.raise"
      arguments.removeFirst()
    case ("nextval", .string(let sequence)?): arguments[0].kind = .string(name(sequence))
    case ("coalesce", .number?), ("coalesce", .boolean?):
      // A quoted 0 or 1 takes the type of the first argument, which may be a number or a condition.
      let last: String = text(operands[operands.count - 1])
      if last == "0" || last == "1" { arguments[operands.count - 1].kind = .string(last) }
    default: break
    }
    return text(call, arguments)
  }
}
