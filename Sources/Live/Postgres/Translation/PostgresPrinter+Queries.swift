// Prints SQLite's queries and writes as PostgreSQL's.

import Relational
import SQLSyntax
import Simulation

extension PostgresPrinter {
  func text(_ query: Syntax.Query) -> String {
    let common: [String] = query.with.map { "\(text($0.alias)) AS (\(text($0.query)))" }
    // SQLite does not need the word RECURSIVE.
    var sql: String = common.isEmpty ? "" : "WITH RECURSIVE \(common.joined(separator: ", ")) "
    switch query.body {
    case .select(let select):
      sql += "SELECT \(select.distinct == nil ? "" : "DISTINCT ")\(text(select.items))"
      sql += select.from.map { " FROM \(text($0))" } ?? ""
      sql += clause("WHERE", select.condition)
      sql += select.groups.isEmpty ? "" : " GROUP BY \(list(select.groups))"
      sql += clause("HAVING", select.having)
    case .values(let rows): sql += "VALUES " + rows.map { "(\(list($0)))" }.joined(separator: ", ")
    case .set(let word, let isAll, let left, let right):
      sql += "(\(text(left))) \(word)\(isAll ? " ALL" : "") (\(text(right)))"
    case .nested(let inner): sql += "(\(text(inner)))"
    case .write(let write): sql += text(write)
    }
    return sql + orderBy(query.order) + clause("LIMIT", query.limit) + clause("OFFSET", query.skip)
  }

  private func clause(_ word: String, _ expression: Syntax.Expression?) -> String {
    expression.map { " \(word) \(text($0))" } ?? ""
  }

  private func text(_ items: [Syntax.Item]) -> String {
    items.map { text($0.expression) + ($0.alias.map { " AS \(Self.name($0))" } ?? "") }
      .joined(separator: ", ")
  }

  private func text(_ alias: Syntax.Alias) -> String {
    Self.name(alias.name) + (alias.columns.isEmpty ? "" : " " + Self.names(alias.columns))
  }

  private func text(_ source: Syntax.Source) -> String {
    switch source {
    case .table(let name, let alias):
      return Self.name(name.last) + (alias.map { " AS \(text($0))" } ?? "")
    case .query(let query, let alias, _):
      return "(\(text(query))) AS \(alias.map(text) ?? "subquery_\(query.offset)")"
    case .function(let call, let alias, _):
      return text(call) + (alias.map { " AS \(text($0))" } ?? "")
    case .join(let join):
      let condition: String =
        join.using.isEmpty
        ? "ON \(join.condition.map(text) ?? "true")" : "USING \(Self.names(join.using.map(\.last)))"
      return "(\(text(join.left)) \(join.kind.rawValue) JOIN \(text(join.right)) \(condition))"
    }
  }

  // MARK: Writes

  private func text(_ write: Syntax.Write) -> String {
    let target: String =
      Self.name(write.table.last) + (write.alias.map { " AS \(Self.name($0))" } ?? "")
    let isIgnoring: Bool = write.kind == .insert && write.resolution == "ignore"
    // Any error rolls the whole transaction back. PostgreSQL refuses the other resolutions by their name.
    let isPlain: Bool = isIgnoring || [nil, "abort", "rollback"].contains(write.resolution)
    let verb: String = write.kind.rawValue + (isPlain ? "" : " OR \(write.resolution ?? "")")
    let rest: String =
      switch write.kind {
      case .insert:
        "INTO \(target)\(rows(of: write))"
          + (isIgnoring ? " ON CONFLICT DO NOTHING" : upsert(write))
      case .update:
        "\(target) \(assignments(of: write))" + (write.from.map { " FROM \(text($0))" } ?? "")
          + clause("WHERE", write.condition)
      case .delete: "FROM \(target)" + clause("WHERE", write.condition)
      }
    return "\(verb) \(rest)"
      + (write.returning.isEmpty ? "" : " RETURNING \(text(write.returning))")
  }

  private func assignments(of write: Syntax.Write) -> String {
    "SET " + write.assignments.map { "\(Self.name($0.last)) = \(text($1))" }.joined(separator: ", ")
  }

  private func table(of write: Syntax.Write) -> SQLTable? {
    tables.table(named: write.table.last).map { tables[$0] }
  }

  private func rows(of write: Syntax.Write) -> String {
    guard var query = write.rows else { return " DEFAULT VALUES" }
    let table: SQLTable? = table(of: write)
    // Without a list of columns, SQLite skips the generated ones.
    let columns: [String]? =
      write.columns?.map(\.last) ?? table?.declaredColumns.filter { !$0.isGenerated }.map(\.name)
    // SQLite replaces NULL in an INTEGER PRIMARY KEY.
    if case .values(var rows) = query.body, let table, table.keyIsRowID,
      let key = columns?.firstIndex(where: { table.column(named: $0) == table.key[0] })
    {
      for row in rows.indices where key < rows[row].count && text(rows[row][key]) == "NULL" {
        rows[row][key].kind = .defaultValue
      }
      query.body = .values(rows)
    }
    return " \(columns.map(Self.names) ?? "") \(text(query))"
  }

  private func upsert(_ original: Syntax.Write) -> String {
    guard let conflict = original.conflict else { return "" }
    var target: String = conflict.terms.isEmpty ? "" : " (\(list(conflict.terms)))"
    target += clause("WHERE", conflict.predicate)
    guard !original.assignments.isEmpty else { return " ON CONFLICT\(target) DO NOTHING" }
    // PostgreSQL requires the columns. They are known if the primary key is the table's only unique index.
    if target.isEmpty, let table = table(of: original), table.hasPrimaryKey, table.uniques.isEmpty {
      target = " " + Self.names(table.key.map { table.columns[$0].name })
    }
    // It would also take a column without a qualifier for one of `excluded`.
    var write: Syntax.Write = original
    func qualify(_ kind: inout Syntax.Expression.Kind) {
      guard case .column(let path) = kind, path.count == 1 else { return }
      kind = .column([original.alias ?? original.table.last] + path)
    }
    for index in write.assignments.indices { write.assignments[index].value.rewrite(qualify) }
    write.condition?.rewrite(qualify)
    return " ON CONFLICT\(target) DO UPDATE \(assignments(of: write))"
      + clause("WHERE", write.condition)
  }
}
