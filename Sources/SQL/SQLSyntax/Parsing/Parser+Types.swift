// The names of types.

extension SQLParser {
  /// Reads the numbers or the labels in parentheses after a type, if they come next.
  mutating func modifiers() throws -> (numbers: [Int], labels: [String]) {
    var (numbers, labels): ([Int], [String]) = ([], [])
    guard keyword == "(" else { return (numbers, labels) }
    _ = try parenthesized {
      try $0.list { parser in
        if parser.current.kind == .number || parser.keyword == "-" {
          numbers.append(Int(try parser.integer()))
        } else {
          labels.append(parser.advance().text)
        }
      }
    }
    return (numbers, labels)
  }

  mutating func typeName() throws -> Syntax.TypeName {
    let start = offset
    guard dialect != .sqlite else { return try sqliteTypeName() }
    accept("national")
    let isQuoted: Bool = current.kind == .quotedName && dialect == .postgres
    var name = try qualifiedName(allowsReserved: dialect == .mysql).text
    if dialect == .mysql { name = name.lowercased() }
    if name == "double" { accept("precision") }
    if name == "signed" || name == "unsigned" { accept(anyOf: "int", "integer") }
    if ["character", "char", "bit"].contains(name), accept("varying") {
      name = name == "bit" ? "varbit" : "varchar"
    }
    while name.hasPrefix("interval"),
      let field = accept(anyOf: "year", "month", "day", "hour", "minute", "second", "to")
    {
      name += " " + field
    }
    var type = Syntax.TypeName(name: name, offset: start)
    (type.modifiers, type.labels) = try modifiers()
    // With quotes, "char" is a type of one byte.
    if name == "character" || name == "char" && !isQuoted {
      (type.name, type.modifiers) = ("bpchar", type.modifiers.isEmpty ? [1] : type.modifiers)
    }
    if name == "timestamp" || name == "time" {
      if accept("with", "time", "zone") { type.name += "tz" }
      accept("without", "time", "zone")
    }
    while dialect == .mysql, let flag = accept(anyOf: "unsigned", "signed", "zerofill") {
      type.isUnsigned = flag != "signed"
    }
    type.isArray = accept("array")
    while accept("[") {
      if current.kind == .number { advance() }
      try expect("]")
      type.isArray = true
    }
    return type
  }

  /// SQLite accepts any words, or none.
  private mutating func sqliteTypeName() throws -> Syntax.TypeName {
    let first = index
    while isAtName || current.kind == .string, keyword != "deferrable",
      keyword != "generated" || keyword(1) != "always"
    {
      advance()
    }
    let start = tokens[first].offset
    if index > first { try skipParentheses() }
    let isQuoted = index == first + 1 && tokens[first].kind != .word
    return Syntax.TypeName(
      name: isQuoted ? tokens[first].text : text(range(from: start)), offset: start)
  }
}
