// Rewrites SQLite's queries and writes as PostgreSQL's.

import Relational
import SQLSyntax
import Simulation

extension PostgresTranslation {
  func rewritten(_ original: Syntax.Query) -> Syntax.Query {
    var query: Syntax.Query = original
    // SQLite does not need the word RECURSIVE.
    for index in query.with.indices { query.with[index].isRecursive = true }
    switch query.body {
    case .select(var select):
      select.from = select.from.map(completed)
      query.body = .select(select)
    // SQLite evaluates a compound query from left to right.
    case .set(let word, let isAll, let left, let right):
      query.body = .set(word, isAll: isAll, Syntax.Query(.nested(left)), right)
    case .write(var write):
      write.from = write.from.map(completed)
      // Any error rolls the whole transaction back. PostgreSQL refuses the other resolutions by their name.
      if ["abort", "rollback"].contains(write.resolution) { write.resolution = nil }
      if write.kind == .insert {
        let table: SQLTable? = tables.table(named: write.table.last).map { tables[$0] }
        if let table { rewriteRows(of: &write, table) }
        rewriteConflict(of: &write, table)
      }
      query.body = .write(write)
    case .values, .nested: break
    }
    return query
  }

  /// PostgreSQL requires the condition of an outer join, and before version 16 the alias of a subquery.
  private func completed(_ source: Syntax.Source) -> Syntax.Source {
    switch source {
    case .query(let query, nil, _):
      return .query(query, Syntax.Alias("subquery_\(query.offset)"), isLateral: false)
    case .join(var join):
      join.left = completed(join.left)
      join.right = completed(join.right)
      if join.using.isEmpty {
        join.condition = join.condition ?? Syntax.Expression(.string("true"))
      }
      return .join(join)
    default: return source
    }
  }

  private func rewriteRows(of write: inout Syntax.Write, _ table: SQLTable) {
    guard let query = write.rows else { return }
    // Without a list of columns, SQLite skips the generated ones.
    write.columns =
      write.columns ?? table.declaredColumns.filter { !$0.isGenerated }.map { Syntax.Name($0.name) }
    // SQLite replaces NULL in an INTEGER PRIMARY KEY.
    guard case .values(var rows) = query.body, table.keyIsRowID,
      let key = write.columns?.firstIndex(where: { table.column(named: $0.last) == table.key[0] })
    else { return }
    for row in rows.indices where key < rows[row].count && text(rows[row][key]) == "NULL" {
      rows[row][key].kind = .defaultValue
    }
    write.rows?.body = .values(rows)
  }

  private func rewriteConflict(of write: inout Syntax.Write, _ table: SQLTable?) {
    if write.resolution == "ignore" { write.ignoreConflicts() }
    guard let conflict = write.conflict, !write.assignments.isEmpty else { return }
    // PostgreSQL requires the columns. They are known if the primary key is the table's only unique index.
    if conflict.terms.isEmpty, let table, table.hasPrimaryKey, table.uniques.isEmpty {
      write.conflict = Syntax.Conflict(columns: table.key.map { table.columns[$0].name })
    }
    // It would also take a column without a qualifier for one of `excluded`.
    let target: String = write.alias ?? write.table.last
    func qualify(_ kind: inout Syntax.Expression.Kind) {
      if case .column(let path) = kind, path.count == 1 { kind = .column([target] + path) }
    }
    for index in write.assignments.indices { write.assignments[index].value.rewrite(qualify) }
    write.condition?.rewrite(qualify)
  }
}
