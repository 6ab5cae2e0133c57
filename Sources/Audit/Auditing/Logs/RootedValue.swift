// The values by which transactions and queries are found to concern the same rows.

import SQLExecution
import SQLTypes
import StatementLogs

/// A value in the columns that share a root.
struct RootedValue: Hashable {
  let root: ColumnPlace
  let value: String
}

extension LogStatements {
  /// The keys and references of changed rows, and then the values of statements.
  func rootedValues(of changes: [RowChange], _ all: some Sequence<LoggedStatement>) -> [RootedValue]
  {
    let stored: [RootedValue] = changes.prefix(20).flatMap { change in
      let table: AuditTable = schema.tables[change.table]
      return table.types.indices.filter {
        schema.identifying[change.table].contains($0) || table.isReference($0)
      }.flatMap { column in
        change.versions.compactMap { rootedValue(of: $0, column, in: change.table) }
      }
    }
    return stored + all.prefix(50).flatMap(rootedValues)
  }

  func rootedValues(of statement: LoggedStatement) -> [RootedValue] {
    values(of: statement).prefix { $0.slot < 50 }.map { _, _, place, text in
      let kind = type(of: place).kind
      return RootedValue(
        root: root(of: place), value: (try? kind.text(of: kind.value(from: text))) ?? text)
    }
  }

  func rootedValue(of row: [SQLValue], _ column: Int, in table: Int) -> RootedValue? {
    let root = root(of: ColumnPlace(table: table, column: column))
    return schema.tables[table].text(of: row, column).map { RootedValue(root: root, value: $0) }
  }
}
