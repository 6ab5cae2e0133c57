// SELECT with joins, grouping, subqueries and UNION.

import SQLSchema
import SQLSyntax

extension Translator {
  /// A translated query and the names and types of its columns.
  struct Query {
    var sql: SQL
    var columns: [OutputColumn]
  }

  func subquery(_ syntax: Syntax.Query, isScalar: Bool = true) throws -> SQL {
    guard context == .query else { throw Unsupported("SQLite does not allow a subquery here.") }
    unstableReads += 1
    let query = try query(syntax)
    guard !isScalar || query.columns.count == 1 else {
      throw Unsupported("The subquery must return one column.")
    }
    return ("(\(query.sql))" as SQL).typed(query.columns[0].type.category)
  }

  func query(_ syntax: Syntax.Query) throws -> Query {
    guard syntax.with.isEmpty else { throw Unsupported("WITH is not translated.") }
    var result: Query
    switch syntax.body {
    case .select(let select): result = try self.select(select, syntax)
    case .nested(let inner): return try query(inner)
    case .set(let word, let isAll, let left, let right):
      guard word == "union" || !isAll else { throw Unsupported("SQLite has only UNION ALL.") }
      result = try operand(left, isFirst: true)
      let next = try operand(right, isFirst: false)
      guard next.columns.count == result.columns.count else {
        throw Unsupported("The parts of the compound query do not match.")
      }
      result.sql.append(SQL(text: " \(word.uppercased())\(isAll ? " ALL" : "") "), next.sql)
      return result
    case .values, .write: throw Unsupported("Only SELECT is translated here.")
    }
    result.sql = try ("\(result.sql)" as SQL).checked()
    return result
  }

  /// SQLite evaluates a compound query from left to right, and allows no parentheses in it.
  private func operand(_ syntax: Syntax.Query, isFirst: Bool) throws -> Query {
    var result = try query(syntax)
    switch syntax.body {
    case .select: break
    case .set where isFirst: break
    default: result.sql = "SELECT * FROM (\(result.sql))"
    }
    return result
  }

  private func select(_ select: Syntax.Select, _ query: Syntax.Query) throws -> Query {
    guard select.distinct?.isEmpty != false else { throw Unsupported("SQLite has no DISTINCT ON.") }
    var sql: SQL = select.distinct == nil ? "SELECT " : "SELECT DISTINCT "
    let outer = allowsAggregates
    scopes.append([])
    defer { (allowsAggregates, _) = (outer, scopes.removeLast()) }
    allowsAggregates = false
    var tail: SQL = ""
    if let from = select.from { tail.append(" FROM ", try source(from)) }
    if let condition = select.condition { tail.append(" WHERE ", try expression(condition)) }
    allowsAggregates = true
    let (values, columns) = try resultColumns(select.items)
    sql.append(SQL(list: values), tail)
    if !select.groups.isEmpty {
      allowsAggregates = false
      sql.append(" GROUP BY ", SQL(list: try select.groups.map { try term($0, columns) }))
      allowsAggregates = true
    }
    if let having = select.having {
      guard !select.groups.isEmpty else { throw Unsupported("HAVING needs GROUP BY.") }
      sql.append(" HAVING ", try expression(having))
    }
    let order: [SQL] = try query.order.map { ordering in
      var value = try term(ordering.expression, columns)
      value.text += ordering.isDescending ? " DESC" : ""
      if ordering.hasNullsFirst == ordering.isDescending {
        value.text += ordering.hasNullsFirst ? " NULLS FIRST" : " NULLS LAST"
      }
      return value
    }
    if !order.isEmpty { sql.append(" ORDER BY ", SQL(list: order)) }
    if query.limit != nil || query.skip != nil {
      let (limit, skip) = try (query.limit.map(count) ?? "-1", query.skip.map(count))
      sql.append(SQL(text: " LIMIT \(limit)" + (skip.map { " OFFSET \($0)" } ?? "")))
    }
    return Query(sql: sql, columns: columns)
  }

  private func count(_ expression: Syntax.Expression) throws -> String {
    guard case .number(let digits) = expression.kind, UInt32(digits) != nil else {
      throw Unsupported("LIMIT and OFFSET are translated for constants only.")
    }
    return digits
  }

  private func resultColumns(_ items: [Syntax.Item]) throws -> ([SQL], [OutputColumn]) {
    var results: [(value: SQL, name: String)] = []
    for item in items {
      if case .star(let path) = item.expression.kind {
        let alias = path.last.map(schema.dialect.fold)
        for source in scopes.last ?? []
        where alias == nil || alias == schema.dialect.fold(source.alias) {
          results += source.relation.columns.map { (reference(to: $0, in: source), $0.name) }
        }
      } else {
        let function: String? =
          if case .call(let call) = item.expression.kind { call.name } else { nil }
        let value = try expression(item.expression)
        results.append((value, item.alias ?? value.column?.name ?? function ?? "column"))
      }
      guard results.count <= DeclaredTable.mostColumns else { throw Unsupported.tooComplex }
    }
    guard !results.isEmpty else { throw Unsupported("The query has no columns.") }
    var names = OutputNames()
    let columns: [OutputColumn] = results.map { value, name in
      var type = value.column?.type ?? ColumnType("", value.category)
      type.category = value.category
      return OutputColumn(name: name, outputName: names.claim(name), type: type)
    }
    let values: [SQL] = zip(results, columns).map { result, column in
      var value = result.value
      value.text += " AS \(SQL.name(column.outputName))"
      return value
    }
    return (values, columns)
  }

  /// Translates a term of GROUP BY or ORDER BY, which can be the name or the number of a result column.
  private func term(_ syntax: Syntax.Expression, _ columns: [OutputColumn]) throws -> SQL {
    if case .column(let path) = syntax.kind,
      let index = columns.firstIndex(where: { [$0.name] == path })
    {
      return SQL(text: String(index + 1))
    }
    let value = try expression(syntax)
    if let number = Int(value.text), !(1...columns.count).contains(number) {
      throw Unsupported("The query has no column number \(number).")
    }
    return value
  }

  private func source(_ syntax: Syntax.Source) throws -> SQL {
    switch syntax {
    case .table(let name, let alias):
      let relation = try schema.tableOrView(name)
      return try add(relation, SQL(text: SQL.name(relation.outputName)), alias, or: name.last)
    case .query(let inner, let alias, isLateral: false):
      // A derived table cannot see the other tables of its FROM clause.
      let siblings = scopes.removeLast()
      let result = Result { try self.query(inner) }
      scopes.append(siblings)
      let query = try result.get()
      let relation = Relation(columns: query.columns, dialect: schema.dialect)
      return try add(relation, "(\(query.sql))", alias, or: "subquery")
    case .join(let join):
      guard join.using.isEmpty, join.right.nodes.count == 1 else {
        throw Unsupported("USING and nested joins are not translated.")
      }
      var sql = try source(join.left)
      let word = join.kind == .inner ? "" : " \(join.kind.rawValue.uppercased())"
      sql.append(SQL(text: "\(word) JOIN "), try source(join.right))
      if let condition = join.condition { sql.append(" ON ", try expression(condition)) }
      return sql
    case .query, .function: throw Unsupported("SQLite has no LATERAL and no functions in FROM.")
    }
  }

  private func add(_ relation: Relation, _ sql: SQL, _ alias: Syntax.Alias?, or name: String) throws
    -> SQL
  {
    guard alias?.columns.isEmpty != false else {
      throw Unsupported("SQLite's aliases have no columns.")
    }
    let alias = alias?.name ?? name
    let source = Source(alias: alias, qualifier: SQL.name(alias), relation: relation)
    let siblings = scopes[scopes.count - 1]
    guard siblings.count < 32 else { throw Unsupported.tooComplex }
    guard !siblings.contains(where: { $0.comparableQualifier == source.comparableQualifier }) else {
      throw Unsupported("The table name \(alias) is ambiguous.")
    }
    scopes[scopes.count - 1].append(source)
    var result = sql
    if sql.text != SQL.name(alias) { result.text += " AS \(SQL.name(alias))" }
    return result
  }
}
