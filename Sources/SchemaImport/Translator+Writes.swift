// INSERT, UPDATE and DELETE in the body of a trigger.

extension Translator {
  /// Translates a statement that takes effect only if `condition` holds.
  func write(_ tokens: Tokens, when condition: SQL) throws -> SQL {
    var cursor = Cursor(tokens)
    if cursor.key == "insert" || cursor.key == "replace" { return try insert(&cursor, condition) }
    let isUpdate = cursor.accept("update")
    guard isUpdate || cursor.accept("delete", "from") else {
      throw Unsupported("The body has a statement that is not translated: \(cursor.summary).")
    }
    cursor.accept("only")
    let path = try cursor.path()
    let table = try schema.table(path)
    let name = SQL.name(table.outputName)
    // SQLite allows no alias for the target in a trigger.
    let alias = try readAlias(&cursor) ?? path[path.count - 1]
    scopes.append([Source(alias: alias, qualifier: name, table: table)])
    defer { scopes.removeLast() }
    var sql = SQL(text: isUpdate ? "UPDATE \(name) SET " : "DELETE FROM \(name)")
    if isUpdate {
      try cursor.expect("set")
      sql.append(SQL(list: try assignments(&cursor, in: table).map(\.sql)))
    }
    let filter = cursor.accept("where") ? condition.and(try expression(&cursor)) : condition
    if filter.truth != true { sql.append(" WHERE ", filter) }
    try cursor.expectEnd()
    return try sql.checked()
  }

  private func assignments(
    _ cursor: inout Cursor, in table: Table
  ) throws -> [(column: Column, value: SQL, sql: SQL)] {
    var result: [(column: Column, value: SQL, sql: SQL)] = []
    repeat {
      let column = try writable(table.column(cursor.path().last ?? ""))
      try cursor.expect("=")
      let start = cursor.rest
      let value = try expression(&cursor)
      let tokens = start[..<cursor.rest.startIndex]
      // MySQL evaluates assignments from left to right. SQLite reads the old row in all of them.
      for earlier in result where isMySQL {
        let reads = table.references(to: earlier.column, in: tokens).contains { index in
          let qualifier = index - 2 >= tokens.startIndex ? tokens[index - 2].key : ""
          return !["new", "old", "values"].contains(qualifier)
        }
        if reads { throw Unsupported("An assignment reads a column that an earlier one sets.") }
      }
      result.append((column, value, "\(SQL.name(column.outputName)) = \(value)"))
      guard result.count <= table.columns.count else { throw Unsupported.tooComplex }
    } while cursor.accept(",")
    return result
  }

  private func writable(_ column: Column) throws -> Column {
    guard column.definition.generator == nil else {
      throw Unsupported("The generated column \(column.name) cannot be written.")
    }
    return column
  }

  private func insert(_ cursor: inout Cursor, _ condition: SQL) throws -> SQL {
    let verb = cursor.accept(anyOf: "insert", "replace") == "replace" ? "REPLACE" : "INSERT"
    let ignoresConflicts = cursor.accept("ignore")
    cursor.accept("into")
    let path = try cursor.path()
    let table = try schema.table(path)
    let alias = cursor.accept("as") ? try cursor.name() : path[path.count - 1]
    var columns = table.columns
    let hasList = cursor.key == "(" && cursor.key(at: 1) != "select"
    if hasList { columns = try cursor.names().map(table.column) }
    var rows: [[SQL]] = []
    var source: SQL = ""
    var width = 0
    if cursor.accept("set") {
      let pairs = try assignments(&cursor, in: table)
      (columns, rows) = (pairs.map(\.column), [pairs.map(\.value)])
    } else if cursor.accept(anyOf: "values", "value") != nil {
      repeat { rows.append(try list(cursor.group())) } while cursor.accept(",")
    } else {
      let query = try query(
        cursor.take { $0.key == "on" && ["conflict", "duplicate"].contains($0.key(at: 1)) })
      (source, width) = (query.sql, query.columns.count)
    }
    width = rows.first?.count ?? width
    if !hasList { columns = Array(columns.prefix(width)) }
    guard width > 0, width == columns.count, rows.allSatisfy({ $0.count == width }) else {
      throw Unsupported("The numbers of columns and values differ.")
    }
    rows = try rows.map { try zip($0, columns).map(generatingKey) }
    if !rows.isEmpty { source = "VALUES \(SQL(list: rows.map { "(\(SQL(list: $0)))" }))" }
    let upsert = ignoresConflicts ? " ON CONFLICT DO NOTHING" : try upsert(&cursor, table, alias)
    try cursor.expectEnd()
    // SQLite needs a WHERE clause to tell ON CONFLICT from the ON of a join.
    if condition.truth != true || rows.isEmpty && !upsert.text.isEmpty {
      source =
        rows.count == 1
        ? "SELECT \(SQL(list: rows[0])) WHERE \(condition)"
        : "SELECT * FROM (\(source)) WHERE \(condition)"
    }
    let names = try columns.map { SQL.name(try writable($0).outputName) }.joined(separator: ", ")
    var sql = SQL(text: "\(verb) INTO \(SQL.name(table.outputName)) (\(names)) ")
    sql.append(source, upsert)
    return try sql.checked()
  }

  /// MySQL generates a value when NULL or 0 is inserted into an AUTO_INCREMENT column.
  private func generatingKey(_ value: SQL, for column: Column) throws -> SQL {
    guard isMySQL, let sequence = column.definition.sequence, ["NULL", "0"].contains(value.text)
    else { return value }
    return "nextval(\(try SQL(string: sequence)))"
  }

  private func upsert(_ cursor: inout Cursor, _ table: Table, _ alias: String) throws -> SQL {
    var sql: SQL = " ON CONFLICT"
    if cursor.accept("on", "conflict") {
      if cursor.key == "(" {
        let columns = try cursor.names().map(table.column)
        guard table.hasUniqueKey(on: columns) else {
          throw Unsupported("ON CONFLICT names columns that have no translated unique key.")
        }
        sql.text += " (\(columns.map { SQL.name($0.outputName) }.joined(separator: ", ")))"
      }
      if cursor.accept("do", "nothing") { return SQL(text: sql.text + " DO NOTHING") }
      guard cursor.accept("do", "update", "set") else { throw cursor.unexpected }
    } else if !cursor.accept("on", "duplicate", "key", "update") {
      return ""
    }
    let excluded = Source(alias: "excluded", qualifier: "excluded", table: table)
    let target = Source(alias: alias, qualifier: SQL.name(table.outputName), table: table)
    scopes += [[excluded], [target]]
    defer { scopes.removeLast(2) }
    sql.append(" DO UPDATE SET ", SQL(list: try assignments(&cursor, in: table).map(\.sql)))
    if cursor.accept("where") { sql.append(" WHERE ", try expression(&cursor)) }
    return "\(sql)"
  }
}
