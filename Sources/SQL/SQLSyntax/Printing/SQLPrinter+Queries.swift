// Prints queries and writes.

extension SQLPrinter {
  package func text(_ original: Syntax.Query) -> String {
    let query: Syntax.Query = rewritten(original)
    var sql: String = list(
      query.with.contains(where: \.isRecursive) ? "WITH RECURSIVE " : "WITH ",
      query.with.map { "\(text($0.alias)) AS (\(text($0.query)))" }, " ")
    switch query.body {
    case .select(let select):
      sql +=
        select.distinct.map { "SELECT DISTINCT" + list(" ON (", $0.map(text), ")") } ?? "SELECT"
      sql += list(" ", select.items.map(text)) + (select.from.map { " FROM \(text($0))" } ?? "")
      sql += clause(" WHERE ", select.condition) + list(" GROUP BY ", select.groups.map(text))
      sql += clause(" HAVING ", select.having)
    case .values(let rows): sql += list("VALUES ", rows.map { list("(", $0.map(text), ")") })
    case .set(let word, let isAll, let left, let right):
      sql += "\(text(left)) \(word.uppercased())\(isAll ? " ALL" : "") \(text(right))"
    case .nested(let inner): sql += "(\(text(inner)))"
    case .write(let write): sql += text(write)
    }
    sql += orderBy(query.order) + clause(" LIMIT ", query.limit) + clause(" OFFSET ", query.skip)
    for lock in query.locks {
      let modes: [LockMode: String] = [
        .forKeyShare: "KEY SHARE", .forShare: "SHARE", .forNoKeyUpdate: "NO KEY UPDATE",
      ]
      sql += " FOR \(modes[lock.mode] ?? "UPDATE")" + list(" OF ", lock.tables.map(path))
      sql += [.noWait: " NOWAIT", .skipLocked: " SKIP LOCKED"][lock.policy] ?? ""
    }
    return sql
  }

  func orderBy(_ order: [Syntax.Ordering]) -> String {
    let terms: [String] = order.map { term in
      let isDefault = term.hasNullsFirst == (term.isDescending == (dialect == .postgres))
      let nulls = isDefault ? "" : term.hasNullsFirst ? " NULLS FIRST" : " NULLS LAST"
      return text(term.expression) + (term.isDescending ? " DESC" : "") + nulls
    }
    return list(" ORDER BY ", terms)
  }

  private func text(_ item: Syntax.Item) -> String {
    text(item.expression) + (item.alias.map { " AS \(name($0))" } ?? "")
  }

  private func text(_ alias: Syntax.Alias) -> String {
    let typed: [String] = zip(alias.columns, alias.types).map { "\(name($0)) \(type($1))" }
    return name(alias.name) + (typed.isEmpty ? columns(alias.columns) : list(" (", typed, ")"))
  }

  private func text(_ source: Syntax.Source) -> String {
    func label(_ alias: Syntax.Alias?) -> String { alias.map { " AS \(text($0))" } ?? "" }
    switch source {
    case .table(let name, let alias): return path(name) + label(alias)
    case .query(let query, let alias, let isLateral):
      return "\(isLateral ? "LATERAL " : "")(\(text(query)))\(label(alias))"
    case .function(let call, let alias, let hasOrdinality):
      return text(call) + (hasOrdinality ? " WITH ORDINALITY" : "") + label(alias)
    case .join(let join):
      let condition = clause(" ON ", join.condition) + list(" USING (", join.using.map(path), ")")
      let inner = condition.isEmpty && dialect == .postgres ? " CROSS" : ""
      let kind = join.kind == .inner ? inner : " " + join.kind.rawValue.uppercased()
      let right = if case .join = join.right { "(\(text(join.right)))" } else { text(join.right) }
      return "\(text(join.left))\(kind) JOIN \(right)\(condition)"
    }
  }

  // MARK: Writes

  private func text(_ write: Syntax.Write) -> String {
    let target: String = path(write.table) + (write.alias.map { " AS \(name($0))" } ?? "")
    var sql = (write.kind.rawValue + (write.resolution.map { " or \($0)" } ?? "")).uppercased()
    switch write.kind {
    case .insert:
      sql += " INTO \(target)" + columns(write.columns?.map(\.last) ?? [])
      sql += write.overridesIdentity ? " OVERRIDING SYSTEM VALUE " : " "
      sql += write.rows.map(text) ?? "DEFAULT VALUES"
      guard let conflict = write.conflict else { break }
      sql += " ON CONFLICT" + (conflict.constraint.map { " ON CONSTRAINT \(path($0))" } ?? "")
      sql += list(" (", conflict.terms.map(operand), ")") + clause(" WHERE ", conflict.predicate)
      sql += write.assignments.isEmpty ? " DO NOTHING" : " DO UPDATE"
    case .update: sql += " \(target)"
    case .delete: sql += " FROM \(target)"
    }
    sql += list(" SET ", write.assignments.indices.compactMap { assignment($0, of: write) })
    sql += write.from.map { " \(write.kind == .delete ? "USING" : "FROM") \(text($0))" } ?? ""
    return sql + clause(" WHERE ", write.condition) + list(" RETURNING ", write.returning.map(text))
  }

  /// The first column of `SET (a, b) = (query)` stands for all of them.
  private func assignment(_ position: Int, of write: Syntax.Write) -> String? {
    let value: Syntax.Expression = write.assignments[position].value
    var target: String = name(write.assignments[position].column.last)
    switch value.kind {
    case .replacing: target += value.operands.dropFirst(2).map { "[\(text($0))]" }.joined()
    case .subqueryColumn(_, let index, let count):
      guard index == 0 else { return nil }
      target = list(
        "(", write.assignments[position..<position + count].map { path($0.column) }, ")")
    default: break
    }
    return "\(target) = \(text(value))"
  }
}
