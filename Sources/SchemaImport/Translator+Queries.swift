// SELECT with joins, grouping, subqueries and UNION.

extension Translator {
  /// A translated query and the names and types of its columns.
  struct Query {
    var sql: SQL
    var columns: [Column]
  }

  private static let clauseWords: Set<String> = [
    "from", "where", "group", "having", "order", "limit", "offset", "union", "except", "intersect",
    "on", "for", "window", "with", "into", "returning",
  ]
  private static let joinWords: Set<String> = [
    "join", "inner", "left", "right", "full", "cross", "natural", "using", "set",
  ]

  func subquery(_ tokens: Tokens, isScalar: Bool = true) throws -> SQL {
    guard context == .query else { throw Unsupported("SQLite does not allow a subquery here.") }
    unstableReads += 1
    let query = try query(tokens)
    guard !isScalar || query.columns.count == 1 else {
      throw Unsupported("The subquery must return one column.")
    }
    return ("(\(query.sql))" as SQL).typed(query.columns[0].definition.type.category)
  }

  func query(_ tokens: Tokens) throws -> Query {
    try nested {
      var cursor = Cursor(tokens)
      if tokens.first?.span == tokens.count - 1 { return try query(cursor.group()) }
      var result = try select(&cursor, allowsOrder: true)
      var terms = 1
      while let word = cursor.accept(anyOf: "union", "except") {
        let all = word == "union" && cursor.accept("all") ? " ALL" : ""
        let next = try select(&cursor, allowsOrder: false)
        terms += 1
        guard terms < 100, next.columns.count == result.columns.count else {
          throw Unsupported("The parts of the compound query do not match.")
        }
        result.sql.append(SQL(text: " \(word.uppercased())\(all) "), next.sql)
      }
      try cursor.expectEnd()
      return Query(sql: try ("\(result.sql)" as SQL).checked(), columns: result.columns)
    }
  }

  private func select(_ cursor: inout Cursor, allowsOrder: Bool) throws -> Query {
    try cursor.expect("select")
    var sql: SQL = cursor.accept("distinct") ? "SELECT DISTINCT " : "SELECT "
    let items = Cursor(cursor.take { $0.key == "from" || $0.key == "union" || $0.key == "where" })
    let outer = allowsAggregates
    scopes.append([])
    defer { (allowsAggregates, _) = (outer, scopes.removeLast()) }
    allowsAggregates = false
    var tail: SQL = ""
    if cursor.accept("from") { tail.append(" FROM ", try joins(&cursor)) }
    if cursor.accept("where") { tail.append(" WHERE ", try expression(&cursor)) }
    allowsAggregates = true
    let (values, columns) = try resultColumns(items)
    sql.append(SQL(list: values), tail)
    if cursor.accept("group", "by") {
      allowsAggregates = false
      sql.append(" GROUP BY ", try terms(&cursor, columns: columns, isOrder: false))
      allowsAggregates = true
      if cursor.accept("having") { sql.append(" HAVING ", try expression(&cursor)) }
    }
    guard allowsOrder, !cursor.contains("union"), !cursor.contains("except") else {
      return Query(sql: sql, columns: columns)
    }
    if cursor.accept("order", "by") {
      sql.append(" ORDER BY ", try terms(&cursor, columns: columns, isOrder: true))
    }
    for word in ["limit", "offset"] {
      guard cursor.accept(word) else { break }
      guard let count = UInt32(try cursor.value()) else { throw cursor.unexpected }
      sql.append(SQL(text: " \(word.uppercased()) \(count)"))
    }
    return Query(sql: sql, columns: columns)
  }

  private func resultColumns(_ items: Cursor) throws -> ([SQL], [Column]) {
    var results: [(value: SQL, name: String)] = []
    for var item in items.items() {
      if item.rest.last?.key == "*" {
        let alias = item.key == "*" ? nil : try item.path().last.map(schema.fold)
        for source in scopes.last ?? [] where alias == nil || alias == schema.fold(source.alias) {
          results += source.table.columns.map { (reference(to: $0, in: source), $0.name) }
        }
      } else {
        let function = item.key(at: 1) == "(" ? item.current?.text : nil
        let value = try expression(&item)
        let isNamed = item.accept("as") || !item.isAtEnd
        results.append(
          (value, isNamed ? try item.name() : value.column?.name ?? function ?? "column"))
        try item.expectEnd()
      }
      guard results.count <= Table.maximumColumns else { throw Unsupported.tooComplex }
    }
    guard !results.isEmpty else { throw Unsupported("The query has no columns.") }
    var names = OutputNames()
    let columns = results.map { value, name in
      let column = Column(name: name, position: Position())
      column.outputName = names.claim(name)
      column.definition.type = value.column?.definition.type ?? ColumnType("", value.category)
      column.definition.type.category = value.category
      return column
    }
    let values = zip(results, columns).map { result, column in
      var value = result.value
      value.text += " AS \(SQL.name(column.outputName))"
      return value
    }
    return (values, columns)
  }

  private func terms(_ cursor: inout Cursor, columns: [Column], isOrder: Bool) throws -> SQL {
    var terms: [SQL] = []
    for var item in Cursor(cursor.take { Self.clauseWords.contains($0.key) }).items() {
      var term = Cursor(item.take { ["asc", "desc", "nulls"].contains($0.key) })
      var value: SQL
      let name = term.rest.count == 1 ? term.current?.text : nil
      if let name, let index = columns.firstIndex(where: { $0.name == name }) {
        value = SQL(text: String(index + 1))
      } else {
        value = try expression(&term)
        try term.expectEnd()
      }
      if let number = Int(value.text), !(1...columns.count).contains(number) {
        throw Unsupported("The query has no column number \(number).")
      }
      if isOrder {
        let isDescending = item.accept(anyOf: "asc", "desc") == "desc"
        // PostgreSQL sorts NULL as the largest value. MySQL and SQLite sort it as the smallest.
        var nulls: String? = isMySQL ? nil : isDescending ? "first" : "last"
        if item.accept("nulls") { nulls = item.accept(anyOf: "first", "last") }
        value.text +=
          (isDescending ? " DESC" : "") + (nulls.map { " NULLS \($0.uppercased())" } ?? "")
      }
      try item.expectEnd()
      terms.append(value)
    }
    guard (1...100).contains(terms.count) else { throw cursor.unexpected }
    return SQL(list: terms)
  }

  private func joins(_ cursor: inout Cursor) throws -> SQL {
    var sql: SQL
    if cursor.key == "(", cursor.key(at: 1) != "select" {
      // Dumps put each join in parentheses. Those on the left have no effect.
      var inner = Cursor(try cursor.group())
      sql = try nested { try joins(&inner) }
      try inner.expectEnd()
    } else {
      sql = try source(&cursor)
    }
    while true {
      let side = cursor.accept(anyOf: "left", "right", "full", "inner", "cross")
      cursor.accept("outer")
      guard cursor.accept("join") || side == nil && cursor.accept(",") else {
        if side != nil { throw cursor.unexpected }
        return sql
      }
      let word = side.map { " \($0.uppercased())" } ?? ""
      sql.append(SQL(text: "\(word) JOIN "), try source(&cursor))
      if cursor.key(at: 1) != "conflict", cursor.key(at: 1) != "duplicate", cursor.accept("on") {
        sql.append(" ON ", try expression(&cursor))
      }
    }
  }

  private func source(_ cursor: inout Cursor) throws -> SQL {
    var sql: SQL
    var alias = "subquery"
    let table: Table
    if cursor.key == "(" {
      // A derived table cannot see the other tables of its FROM clause.
      let siblings = scopes.removeLast()
      defer { scopes.append(siblings) }
      let query = try query(cursor.group())
      table = Table(name: alias, position: Position(), dialect: schema.dialect)
      for column in query.columns { try table.add(column) }
      sql = "(\(query.sql))"
    } else {
      if cursor.key == "lateral" || cursor.key(at: 1) == "(" { throw cursor.unexpected }
      let path = try cursor.path()
      table = try schema.find(path, in: schema.views)?.result ?? schema.table(path)
      (sql, alias) = (SQL(text: SQL.name(table.outputName)), path[path.count - 1])
    }
    alias = try readAlias(&cursor) ?? alias
    let source = Source(alias: alias, qualifier: SQL.name(alias), table: table)
    let siblings = scopes[scopes.count - 1]
    guard siblings.count < 32 else { throw Unsupported.tooComplex }
    guard !siblings.contains(where: { $0.comparableQualifier == source.comparableQualifier }) else {
      throw Unsupported("The table name \(alias) is ambiguous.")
    }
    scopes[scopes.count - 1].append(source)
    if sql.text != SQL.name(alias) { sql.text += " AS \(SQL.name(alias))" }
    return sql
  }

  func readAlias(_ cursor: inout Cursor) throws -> String? {
    let isKeyword = Self.clauseWords.contains(cursor.key) || Self.joinWords.contains(cursor.key)
    let isPresent = cursor.accept("as") || cursor.current?.isName == true && !isKeyword
    return isPresent ? try cursor.name() : nil
  }
}
