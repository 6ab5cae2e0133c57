// INSERT, UPDATE and DELETE in the body of a trigger.

import SQLSchema
import SQLSyntax

extension Translator {
  /// Translates a statement that takes effect only if `condition` holds.
  func write(_ statement: Syntax.Query, when condition: SQL) throws -> SQL {
    guard case .write(let write) = statement.body, statement.with.isEmpty, write.from == nil,
      write.returning.isEmpty, write.kind == .insert || write.resolution == nil
    else { throw Unsupported("The body has a statement other than a plain write.") }
    let table = try schema.table(write.table)
    let name = SQL.name(table.outputName)
    // SQLite allows no alias for the target in a trigger.
    let target = Source(alias: write.alias ?? write.table.last, qualifier: name, relation: table)
    if write.kind == .insert { return try insert(write, into: target, condition) }
    scopes.append([target])
    defer { scopes.removeLast() }
    var sql = SQL(text: write.kind == .update ? "UPDATE \(name) SET " : "DELETE FROM \(name)")
    sql.append(try assignments(of: write, in: table))
    let filter = try write.condition.map { condition.and(try expression($0)) } ?? condition
    if filter.truth != true { sql.append(" WHERE ", filter) }
    return try sql.checked()
  }

  private func assignments(of write: Syntax.Write, in table: Relation) throws -> SQL {
    guard write.assignments.count <= table.columns.count else { throw Unsupported.tooComplex }
    var assigned: [String] = []
    return SQL(
      list: try write.assignments.map { name, value in
        let column = try writable(table.column(name.last))
        // MySQL evaluates assignments from left to right. SQLite reads the old row in all of them.
        for case .column(let path) in value.nodes.map(\.kind) where isMySQL {
          let qualifier = path.dropLast().last?.lowercased() ?? ""
          guard !["new", "old", "excluded"].contains(qualifier),
            assigned.contains(table.find(path[path.count - 1])?.name ?? "")
          else { continue }
          throw Unsupported("An assignment reads a column that an earlier one sets.")
        }
        assigned.append(column.name)
        return "\(SQL.name(column.outputName)) = \(try expression(value))"
      })
  }

  private func writable(_ column: OutputColumn) throws -> OutputColumn {
    guard column.syntax?.generated == nil else {
      throw Unsupported("The generated column \(column.name) cannot be written.")
    }
    return column
  }

  private func insert(_ write: Syntax.Write, into target: Source, _ condition: SQL) throws -> SQL {
    guard let syntax = write.rows else { throw Unsupported("DEFAULT VALUES is not translated.") }
    let table = target.relation
    var (rows, source, width): ([[SQL]], SQL, Int) = ([], "", 0)
    if case .values(let values) = syntax.body {
      (rows, width) = (try values.map { try list($0) }, values[0].count)
    } else {
      let query = try query(syntax)
      (source, width) = (query.sql, query.columns.count)
    }
    let columns: [OutputColumn] =
      try write.columns?.map { try table.column($0.last) } ?? Array(table.columns.prefix(width))
    guard width == columns.count, rows.allSatisfy({ $0.count == width }) else {
      throw Unsupported("The numbers of columns and values differ.")
    }
    rows = try rows.map { try zip($0, columns).map(generatingKey) }
    if !rows.isEmpty { source = "VALUES \(SQL(list: rows.map { "(\(SQL(list: $0)))" }))" }
    let upsert: SQL =
      write.resolution == "ignore" ? " ON CONFLICT DO NOTHING" : try upsert(write, target)
    // SQLite needs a WHERE clause to tell ON CONFLICT from the ON of a join.
    if condition.truth != true || rows.isEmpty && !upsert.text.isEmpty {
      source =
        rows.count == 1
        ? "SELECT \(SQL(list: rows[0])) WHERE \(condition)"
        : "SELECT * FROM (\(source)) WHERE \(condition)"
    }
    let names = try columns.map { SQL.name(try writable($0).outputName) }.joined(separator: ", ")
    let verb = write.resolution == "replace" ? "REPLACE" : "INSERT"
    var sql = SQL(text: "\(verb) INTO \(SQL.name(table.outputName)) (\(names)) ")
    sql.append(source, upsert)
    return try sql.checked()
  }

  /// MySQL generates a value when NULL or 0 is inserted into an AUTO_INCREMENT column.
  private func generatingKey(_ value: SQL, for column: OutputColumn) throws -> SQL {
    guard isMySQL, column.syntax?.identity != nil, let next = column.syntax?.defaultValue,
      ["NULL", "0"].contains(value.text)
    else { return value }
    return try expression(next)
  }

  private func upsert(_ write: Syntax.Write, _ target: Source) throws -> SQL {
    guard let conflict = write.conflict else { return "" }
    let (table, names) = (target.relation, conflict.terms.compactMap(\.columnName))
    guard conflict.constraint == nil, conflict.predicate == nil,
      conflict.terms.isEmpty || names.count == conflict.terms.count && table.hasUniqueKey(on: names)
    else { throw Unsupported("ON CONFLICT names no columns with a translated unique key.") }
    var sql = SQL(text: " ON CONFLICT" + (names.isEmpty ? "" : " (\(try table.list(names)))"))
    guard !write.assignments.isEmpty else { return SQL(text: sql.text + " DO NOTHING") }
    scopes += [[Source(alias: "excluded", qualifier: "excluded", relation: table)], [target]]
    defer { scopes.removeLast(2) }
    sql.append(" DO UPDATE SET ", try assignments(of: write, in: table))
    if let condition = write.condition { sql.append(" WHERE ", try expression(condition)) }
    return "\(sql)"
  }
}
