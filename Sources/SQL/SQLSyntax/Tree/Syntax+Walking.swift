// The parts of expressions and queries, for code that searches the tree or changes it.

extension Syntax.Expression {
  /// The name of the column, if it is nothing but that.
  package var columnName: String? {
    if case .column(let parts) = kind { parts.last } else { nil }
  }

  /// The name of the function, if it is a call.
  package var functionName: String? { if case .call(let call) = kind { call.name } else { nil } }

  package var isNull: Bool { if case .null = kind { true } else { false } }

  /// It and all expressions inside it, other than those of subqueries.
  package var nodes: [Syntax.Expression] {
    var inner = operands
    if case .call(let call) = kind {
      let order = call.order + (call.window?.order ?? [])
      inner += order.map(\.expression) + (call.window?.partition ?? [])
      inner += [call.filter].compactMap(\.self)
    }
    return [self] + inner.flatMap(\.nodes)
  }

  /// The operands of a chain of AND, or else the expression itself.
  package var conjuncts: [Syntax.Expression] {
    if case .and = kind { operands.flatMap(\.conjuncts) } else { [self] }
  }

  /// Its outermost subqueries.
  package var subqueries: [Syntax.Query] {
    nodes.compactMap { node in
      switch node.kind {
      case .subquery(let query), .exists(let query), .arrayOf(let query),
        .subqueryColumn(let query, _, _):
        query
      case .quantified(_, _, let query): query
      default: nil
      }
    }
  }

  /// Changes the kind of each node outside subqueries.
  package mutating func rewrite(_ change: (inout Kind) -> Void) {
    change(&kind)
    for index in operands.indices { operands[index].rewrite(change) }
  }
}

extension Syntax.Write {
  /// The `WHERE` that finds the rows to write, or to insert from.
  package var search: Syntax.Expression? {
    guard kind == .insert else { return condition }
    if case .select(let select)? = rows?.body { return select.condition }
    return nil
  }
}

extension Syntax.Source {
  /// It and the sources that it joins.
  package var nodes: [Syntax.Source] {
    if case .join(let join) = self { [self] + join.left.nodes + join.right.nodes } else { [self] }
  }
}

extension Syntax.Query {
  /// Whether its own select list has `*`.
  package var selectsStar: Bool {
    guard case .select(let select) = body else { return false }
    return select.items.contains { if case .star = $0.expression.kind { true } else { false } }
  }

  /// The names of the tables that it reads or writes itself, without those of the queries inside it.
  package var tableNames: [Syntax.Name] {
    var (names, from): ([Syntax.Name], Syntax.Source?) = ([], nil)
    if case .select(let select) = body { from = select.from }
    if case .write(let write) = body { (names, from) = ([write.table], write.from) }
    for case .table(let name, _) in from?.nodes ?? [] { names.append(name) }
    return names
  }

  /// It and all queries inside it.
  package var nodes: [Syntax.Query] {
    let (queries, expressions) = children
    return [self] + (queries + expressions.flatMap(\.subqueries)).flatMap(\.nodes)
  }

  /// Its own expressions, and the queries that are directly inside it but in none of those.
  package var children: (queries: [Syntax.Query], expressions: [Syntax.Expression]) {
    var queries: [Syntax.Query] = with.map(\.query)
    var expressions: [Syntax.Expression?] = order.map(\.expression) + [limit, skip]
    var from: Syntax.Source?
    switch body {
    case .select(let select):
      expressions += select.items.map(\.expression) + select.groups + (select.distinct ?? [])
      expressions += [select.condition, select.having]
      from = select.from
    case .values(let rows): expressions += rows.flatMap(\.self)
    case .set(_, _, let left, let right): queries += [left, right]
    case .nested(let query): queries.append(query)
    case .write(let write):
      queries += [write.rows].compactMap(\.self)
      expressions += write.assignments.map(\.value) + write.returning.map(\.expression)
      expressions.append(write.condition)
      from = write.from
    }
    for source in from?.nodes ?? [] {
      switch source {
      case .table: break
      case .query(let query, _, _): queries.append(query)
      case .function(let call, _, _): expressions.append(call)
      case .join(let join): expressions.append(join.condition)
      }
    }
    return (queries, expressions.compactMap(\.self))
  }
}
