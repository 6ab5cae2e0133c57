// The allow-list of functions.

import SQLSchema
import SQLSyntax

extension Translator {
  /// A SQLite function with the same meaning. A nil category is that of the first argument.
  private typealias Equivalent = (name: String, arity: ClosedRange<Int>, category: Category?)

  private static let equivalents: [String: Equivalent] = [
    "lower": ("lower", 1...1, .text), "lcase": ("lower", 1...1, .text),
    "upper": ("upper", 1...1, .text), "ucase": ("upper", 1...1, .text),
    "length": ("length", 1...1, .integer), "char_length": ("length", 1...1, .integer),
    "character_length": ("length", 1...1, .integer), "btrim": ("trim", 1...2, .text),
    "position": ("instr", 2...2, .integer), "ltrim": ("ltrim", 1...2, .text),
    "rtrim": ("rtrim", 1...2, .text), "replace": ("replace", 3...3, .text),
    "substr": ("substr", 2...3, .text), "substring": ("substr", 2...3, .text),
    "strpos": ("instr", 2...2, .integer), "instr": ("instr", 2...2, .integer),
    "abs": ("abs", 1...1, nil), "round": ("round", 1...2, nil), "sign": ("sign", 1...1, nil),
    "coalesce": ("coalesce", 2...100, nil), "ifnull": ("ifnull", 2...2, nil),
    "nullif": ("nullif", 2...2, nil), "if": ("iif", 3...3, .unknown),
    "date": ("date", 1...1, .date), "json_valid": ("json_valid", 1...1, .boolean),
  ]

  /// Functions whose value changes between calls, with their SQLite text.
  private static let volatiles: [String: (text: String, category: Category)] = {
    let groups: [(names: [String], text: String, category: Category)] = [
      (
        [
          "now", "current_timestamp", "localtimestamp", "transaction_timestamp", "utc_timestamp",
          "statement_timestamp", "clock_timestamp", "sysdate",
        ], "CURRENT_TIMESTAMP", .timestamp
      ),
      (["current_date", "curdate", "utc_date"], "CURRENT_DATE", .date),
      (["current_time", "localtime", "curtime", "utc_time"], "CURRENT_TIME", .time),
      (
        [
          "gen_random_uuid", "uuid_generate_v4", "uuid_generate_v1", "uuid_generate_v1mc",
          "uuid_generate_v7", "uuidv4", "uuidv7",
        ], "gen_random_uuid()", .uuid
      ),
      (["uuid"], "uuid()", .uuid),
    ]
    return Dictionary(
      uniqueKeysWithValues: groups.flatMap { group in
        group.names.map { ($0, (group.text, group.category)) }
      })
  }()

  func call(_ call: Syntax.Call, _ operands: [Syntax.Expression]) throws -> SQL {
    let name = String(call.name.trimmingPrefix("extensions."))
    guard call.window == nil, call.filter == nil, call.order.isEmpty else {
      throw Unsupported("This form of the function \(name) has no SQLite equivalent.")
    }
    if ["count", "sum", "avg", "min", "max"].contains(name) {
      return try aggregate(name, operands, isDistinct: call.isDistinct)
    }
    guard
      Self.equivalents[name] != nil || Self.volatiles[name] != nil || Self.rewritten.contains(name)
    else { throw Unsupported("The function \(name) has no SQLite equivalent.") }
    let arguments = try list(operands)
    // MySQL removes a whole substring, and SQLite removes any of its characters.
    if isMySQL, name.hasSuffix("trim"), arguments.count == 2, arguments[1].string?.count != 1 {
      throw Unsupported("TRIM of a substring has no SQLite equivalent.")
    }
    return try self.call(name, arguments)
  }

  private static let rewritten: Set<String> = [
    "nextval", "timezone", "octet_length", "num_nonnulls", "num_nulls", "concat", "greatest",
    "least", "left", "mod", "isnull",
  ]

  func call(_ name: String, _ arguments: [SQL]) throws -> SQL {
    if let (text, category) = Self.volatiles[name], arguments.count <= 1 {
      try noteVolatile(name)
      return isMySQL && name == "localtime" ? try call("now", []) : SQL(text: text, category)
    }
    if let rewritten = try rewrite(name, arguments) { return rewritten }
    let takesPattern = name.hasPrefix("substr") && arguments.dropFirst().first?.category == .text
    guard let function = Self.equivalents[name], function.arity.contains(arguments.count),
      !takesPattern
    else { throw Unsupported("This form of the function \(name) has no SQLite equivalent.") }
    let call: SQL = "\(function.name)(\(SQL(list: arguments)))"
    return call.typed(function.category ?? arguments[0].category)
  }

  private func rewrite(_ name: String, _ arguments: [SQL]) throws -> SQL? {
    guard let first = arguments.first, arguments.count <= 100 else { return nil }
    switch (name, arguments.count) {
    case ("nextval", 1): return try nextValue(first)
    case ("timezone", 2): return try inZone(first, arguments[1])
    case ("mod", 2): return try arithmetic(first, "%", arguments[1])
    case ("isnull", 1): return SQL(first, "IS", "NULL", .comparison, .boolean)
    case ("coalesce", 1): return first
    case ("left", 2) where UInt32(arguments[1].text) != nil:
      return try call("substr", [first, "1", arguments[1]])
    case ("length", 1) where isMySQL, ("octet_length", 1):
      return ("length(CAST(\(first) AS BLOB))" as SQL).typed(.integer)
    case ("num_nonnulls", _), ("num_nulls", _):
      let symbol = name == "num_nulls" ? "IS" : "IS NOT"
      let tests = arguments.map { SQL($0, symbol, "NULL", .comparison, .integer) }
      return tests.dropFirst().reduce(tests[0]) { SQL($0, "+", $1, .sum, .integer) }
    case ("concat", _):
      // PostgreSQL skips NULL arguments, and MySQL returns NULL.
      let parts: [SQL] = arguments.map { isMySQL || $0.string != nil ? $0 : "coalesce(\($0), '')" }
      return parts.dropFirst().reduce(parts[0]) { SQL($0, "||", $1, .concat, .text) }
    case ("greatest", 2...), ("least", 2...):
      var operands = arguments
      if !isMySQL {
        // PostgreSQL skips NULL arguments. The size limit bounds the repetition in nested calls.
        guard arguments.count == 2, SQL(list: arguments).text.utf8.count < 1000 else { return nil }
        operands = try [call("coalesce", arguments), call("coalesce", arguments.reversed())]
        if operands[0].text.contains("nextval(") { return nil }
      }
      let call: SQL = "\(name == "least" ? "min" : "max")(\(SQL(list: operands)))"
      return call.typed(first.category)
    default: return nil
    }
  }

  private func nextValue(_ argument: SQL) throws -> SQL? {
    try noteVolatile("nextval")
    guard let path = try? SQLParser.path(in: argument.string ?? "") else { return nil }
    let name = isMySQL ? path.text : schema.declared.fullName(path, in: schema.home)
    var result: SQL = "nextval(\(try SQL(string: name)))"
    (result.sequence, result.category) = (name, .integer)
    return result
  }

  private func noteVolatile(_ name: String) throws {
    guard context != .row else {
      throw Unsupported("SQLite does not allow \(name) here, because its value changes.")
    }
    unstableReads += 1
  }

  private func aggregate(_ name: String, _ operands: [Syntax.Expression], isDistinct: Bool) throws
    -> SQL
  {
    guard allowsAggregates, operands.count == 1 || operands.isEmpty && name == "count" else {
      throw Unsupported("The aggregate \(name) is not allowed here.")
    }
    guard let operand = operands.first else { return SQL(text: "count(*)", .integer) }
    allowsAggregates = false
    defer { allowsAggregates = true }
    let (distinct, argument): (String, SQL) = (
      isDistinct ? "DISTINCT " : "", try expression(operand)
    )
    let category: Category = ["count": .integer, "avg": .fraction][name] ?? argument.category
    return ("\(name)(\(distinct)\(argument))" as SQL).typed(category)
  }
}
