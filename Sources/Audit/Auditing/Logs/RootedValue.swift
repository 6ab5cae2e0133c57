// The values by which transactions and queries are found to concern the same rows.

import SQLExecution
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
        let place: ColumnPlace = ColumnPlace(table: change.table, column: column)
        return [change.after, change.before].compactMap {
          $0.flatMap { text(of: $0[column], in: place) }
        }
        .map { RootedValue(root: root(of: place), value: $0) }
      }
    }
    return stored + all.prefix(50).flatMap(rootedValues)
  }

  func rootedValues(of statement: LoggedStatement) -> [RootedValue] {
    zip(self[statement.template].columns, statement.values).prefix(50).compactMap { place, value in
      guard let place, let value else { return nil }
      let canonical: String? = (try? type(of: place).kind.value(from: value)).flatMap {
        text(of: $0, in: place)
      }
      return RootedValue(root: root(of: place), value: canonical ?? value)
    }
  }

  /// Whether a value tells one row, or the children of one row, from others.
  func identifies(_ rooted: RootedValue) -> Bool {
    schema.identifying[rooted.root.table].contains(rooted.root.column)
  }
}
