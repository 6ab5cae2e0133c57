// INSERT, UPDATE and DELETE.

extension SQLParser {
  /// Reads a write, if one comes next.
  mutating func write() throws -> Syntax.Write? {
    let isReplace = dialect != .postgres && keyword == "replace"
    guard let kind = isReplace ? .insert : Syntax.Write.Kind(rawValue: keyword) else { return nil }
    advance()
    var resolution: String? = isReplace ? "replace" : nil
    if dialect == .sqlite, accept("or") { resolution = advance().text }
    if dialect == .mysql, accept("ignore") { resolution = "ignore" }
    if kind == .insert, keyword == "ignore" {
      throw SQLFailure(
        "INSERT IGNORE is MySQL's; end the statement with ON CONFLICT DO NOTHING", at: offset)
    }
    if kind == .delete { try expect("from") }
    if kind == .insert, dialect != .mysql || keyword == "into" { try expect("into") }
    if dialect == .postgres { accept("only") }
    var write = Syntax.Write(kind: kind, table: try qualifiedName(), resolution: resolution)
    if accept("as") || kind != .insert && isAtAlias && keyword != "set" {
      write.alias = try identifier()
    }
    if kind == .insert {
      try rows(of: &write)
      try conflict(of: &write)
    } else {
      if kind == .update {
        try expect("set")
        write.assignments = try assignments(of: write)
      }
      if accept(kind == .update ? "from" : "using") { write.from = try sources() }
      if accept("where") { write.condition = try expression() }
    }
    if accept("returning") { write.returning = try items() }
    return write
  }

  private mutating func rows(of write: inout Syntax.Write) throws {
    let start = offset
    if dialect == .mysql, accept("set") {
      let pairs = try assignments(of: write)
      write.columns = pairs.map(\.column)
      write.rows = Syntax.Query(body: .values([pairs.map(\.value)]), offset: start)
      return
    }
    if keyword == "(", !["select", "with", "("].contains(keyword(1)) {
      write.columns = try names()
    }
    write.overridesIdentity = accept("overriding", "system", "value")
    if dialect == .mysql, keyword == "value" {
      tokens[index] = Lexeme(kind: .word, text: "values", range: current.range)
    }
    if !accept("default", "values") { write.rows = try nested { try $0.query() } }
  }

  private mutating func conflict(of write: inout Syntax.Write) throws {
    var conflict = Syntax.Conflict(offset: offset)
    if dialect == .mysql, accept("on", "duplicate", "key", "update") {
      (write.conflict, write.assignments) = (conflict, try assignments(of: write))
      return
    }
    if keyword == "on", keyword(1) == "duplicate" {
      throw SQLFailure(
        "ON DUPLICATE KEY is MySQL's; write ON CONFLICT (columns) DO UPDATE SET", at: peek(1).offset
      )
    }
    guard accept("on", "conflict") else { return }
    if accept("on", "constraint") {
      conflict.constraint = try name()
    } else if keyword == "(" {
      conflict.terms = try parenthesized { try $0.expressions() }
      if accept("where") { conflict.predicate = try expression() }
    }
    write.conflict = conflict
    if accept("do", "nothing") { return }
    try expect("do", "update", "set")
    write.assignments = try assignments(of: write)
    if accept("where") { write.condition = try expression() }
  }

  private mutating func assignments(of write: Syntax.Write) throws -> [(
    column: Syntax.Name, value: Expression
  )] {
    let groups: [[(column: Syntax.Name, value: Expression)]] = try list { parser in
      let isRow = parser.keyword == "("
      let columns =
        try isRow
        ? parser.names() : [parser.dialect == .mysql ? parser.qualifiedName() : parser.name()]
      var subscripts: [Expression] = []
      while parser.dialect == .postgres, !isRow, parser.accept("[") {
        subscripts.append(try parser.expression())
        try parser.expect("]")
      }
      try parser.refuse("[", ".", as: "assigning to a part of a column")
      try parser.expect("=")
      let value = try parser.expression()
      if !subscripts.isEmpty {
        let (parts, start) = (
          [write.alias ?? write.table.last, columns[0].last], columns[0].offset
        )
        let operands = [Expression(.column(parts), at: start), value] + subscripts
        return [(columns[0], Expression(.replacing, operands, at: start))]
      }
      guard isRow else { return [(columns[0], value)] }
      if parser.dialect == .postgres, case .subquery(let query) = value.kind {
        return columns.enumerated().map {
          (
            $1,
            Expression(.subqueryColumn(query, index: $0, count: columns.count), at: value.offset)
          )
        }
      }
      guard case .row = value.kind, value.operands.count == columns.count else {
        throw SQLFailure.unsupported("assigning anything but a list of values", at: value.offset)
      }
      return zip(columns, value.operands).map { ($0, $1) }
    }
    return Array(groups.joined())
  }
}
