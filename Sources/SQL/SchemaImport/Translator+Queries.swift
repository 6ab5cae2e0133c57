// SELECT with joins, grouping, subqueries and UNION.

import SQLSchema
import SQLSyntax

extension Translator {
  /// A translated query and the names and types of its columns.
  struct Query {
    var syntax: Syntax.Query
    var columns: [OutputColumn]
  }

  func subquery(_ syntax: Syntax.Query, isScalar: Bool = true) throws -> Query {
    guard context == .query else { throw Unsupported("SQLite does not allow a subquery here.") }
    unstableReads += 1
    let query = try query(syntax)
    guard !isScalar || query.columns.count == 1 else {
      throw Unsupported("The subquery must return one column.")
    }
    return query
  }

  func query(_ syntax: Syntax.Query) throws -> Query {
    guard syntax.with.isEmpty else { throw Unsupported("WITH is not translated.") }
    switch syntax.body {
    case .select(let select): return try self.select(select, syntax)
    case .nested(let inner): return try query(inner)
    case .set(let word, let isAll, let left, let right):
      guard word == "union" || !isAll else { throw Unsupported("SQLite has only UNION ALL.") }
      var result = try operand(left, isFirst: true)
      let next = try operand(right, isFirst: false)
      guard next.columns.count == result.columns.count else {
        throw Unsupported("The parts of the compound query do not match.")
      }
      result.syntax = Syntax.Query(.set(word, isAll: isAll, result.syntax, next.syntax))
      return result
    case .values, .write: throw Unsupported("Only SELECT is translated here.")
    }
  }

  /// SQLite evaluates a compound query from left to right, and allows no parentheses in it.
  private func operand(_ syntax: Syntax.Query, isFirst: Bool) throws -> Query {
    var result = try query(syntax)
    switch syntax.body {
    case .select: break
    case .set where isFirst: break
    default: result.syntax = Syntax.Query(from: result.syntax)
    }
    return result
  }

  private func select(_ original: Syntax.Select, _ whole: Syntax.Query) throws -> Query {
    var select = original
    var query = whole
    guard select.distinct?.isEmpty != false else { throw Unsupported("SQLite has no DISTINCT ON.") }
    let outer = allowsAggregates
    scopes.append([])
    defer { (allowsAggregates, _) = (outer, scopes.removeLast()) }
    allowsAggregates = false
    select.from = try select.from.map(source)
    select.condition = try select.condition.map(expression)?.syntax
    allowsAggregates = true
    let (items, columns) = try resultColumns(select.items)
    select.items = items
    allowsAggregates = false
    select.groups = try select.groups.map { try term($0, columns).syntax }
    allowsAggregates = true
    if select.having != nil, select.groups.isEmpty { throw Unsupported("HAVING needs GROUP BY.") }
    select.having = try select.having.map(expression)?.syntax
    for index in query.order.indices {
      query.order[index].expression = try term(query.order[index].expression, columns).syntax
    }
    for case let count? in [query.limit, query.skip] {
      guard case .number(let digits) = count.kind, UInt32(digits) != nil else {
        throw Unsupported("LIMIT and OFFSET are translated for constants only.")
      }
    }
    if query.skip != nil, query.limit == nil { query.limit = Syntax.Expression(.number("-1")) }
    query.body = .select(select)
    query.locks = []
    return Query(syntax: try query.checked(), columns: columns)
  }

  private func resultColumns(_ items: [Syntax.Item]) throws -> ([Syntax.Item], [OutputColumn]) {
    var results: [(value: SQL, name: String)] = []
    for item in items {
      if case .star(let path) = item.expression.kind {
        let alias = path.last.map(schema.dialect.fold)
        for source in scopes.last ?? []
        where alias == nil || alias == schema.dialect.fold(source.alias) {
          results += source.relation.columns.map { (reference(to: $0, in: source), $0.name) }
        }
      } else {
        let function: String? = item.expression.functionName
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
    let values = zip(results, columns).map {
      Syntax.Item(expression: $0.value.syntax, alias: $1.outputName)
    }
    return (values, columns)
  }

  /// Translates a term of GROUP BY or ORDER BY, which can be the name or the number of a result column.
  private func term(_ syntax: Syntax.Expression, _ columns: [OutputColumn]) throws -> SQL {
    if case .column(let path) = syntax.kind,
      let index = columns.firstIndex(where: { [$0.name] == path })
    {
      return SQL(.number(String(index + 1)))
    }
    let value = try expression(syntax)
    if let number = Int(value.digits), !(1...columns.count).contains(number) {
      throw Unsupported("The query has no column number \(number).")
    }
    return value
  }

  private func source(_ syntax: Syntax.Source) throws -> Syntax.Source {
    switch syntax {
    case .table(let name, let alias):
      let relation = try schema.tableOrView(name)
      let label = try add(relation, alias, or: name.last)
      return .table(
        Syntax.Name(relation.outputName), label.name == relation.outputName ? nil : label)
    case .query(let inner, let alias, isLateral: false):
      // A derived table cannot see the other tables of its FROM clause.
      let siblings = scopes.removeLast()
      let result = Result { try self.query(inner) }
      scopes.append(siblings)
      let query = try result.get()
      let relation = Relation(columns: query.columns, dialect: schema.dialect)
      return .query(query.syntax, try add(relation, alias, or: "subquery"), isLateral: false)
    case .join(var join):
      guard join.using.isEmpty, join.right.nodes.count == 1 else {
        throw Unsupported("USING and nested joins are not translated.")
      }
      join.left = try source(join.left)
      join.right = try source(join.right)
      join.condition = try join.condition.map(expression)?.syntax
      return .join(join)
    case .query, .function: throw Unsupported("SQLite has no LATERAL and no functions in FROM.")
    }
  }

  private func add(_ relation: Relation, _ alias: Syntax.Alias?, or name: String) throws
    -> Syntax.Alias
  {
    guard alias?.columns.isEmpty != false else {
      throw Unsupported("SQLite's aliases have no columns.")
    }
    let alias = alias?.name ?? name
    let source = Source(alias: alias, qualifier: alias, relation: relation)
    let siblings = scopes[scopes.count - 1]
    guard siblings.count < 32 else { throw Unsupported.tooComplex }
    guard !siblings.contains(where: { $0.comparableQualifier == source.comparableQualifier }) else {
      throw Unsupported("The table name \(alias) is ambiguous.")
    }
    scopes[scopes.count - 1].append(source)
    return Syntax.Alias(alias)
  }
}
