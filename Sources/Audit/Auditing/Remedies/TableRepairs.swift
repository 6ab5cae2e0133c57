// The DDL that makes a table replicate.

import SQLSchema
import SQLSyntax

extension AuditSchema {
  /// Returns no statement if the dialect cannot alter the table in that way.
  func repairs(of index: Int) -> [String] {
    guard dialect != .sqlite, let table = original[tables[index].name] else { return [] }
    let quote: (String) -> String =
      dialect == .mysql ? { "`\($0.replacing("`", with: "``"))`" } : \.sqlName
    func primaryKey(_ key: Syntax.Constraint) -> String {
      "ADD PRIMARY KEY (\(key.columnNames.map(quote).joined(separator: ", ")))"
    }
    var actions: [String] = []
    if table.unlogged != nil { actions.append("SET LOGGED") }
    if table.engine != nil { actions.append("ENGINE=InnoDB") }
    if table.replicaIdentity != nil { actions.append("REPLICA IDENTITY DEFAULT") }
    if let key = table.primaryKey {
      if key.isDeferrable {
        actions += ["DROP CONSTRAINT \(quote(key.name ?? ""))", primaryKey(key)]
      }
    } else if let key = table.constraints.first(where: {
      $0.kind == .unique && $0.condition == nil && !$0.isDeferrable && table.isNeverNull($0)
    }) {
      actions.append(primaryKey(key))
    } else {
      let name: String =
        ["id", "row_id", "replica_id"].first { table.column($0) == nil } ?? "replication_row_id"
      actions.append(
        "ADD COLUMN \(name) "
          + (dialect == .mysql
            ? "bigint NOT NULL AUTO_INCREMENT PRIMARY KEY"
            : "uuid PRIMARY KEY DEFAULT gen_random_uuid()"))
    }
    for (trigger, _) in table.triggers where trigger.mode == .always || trigger.mode == .replica {
      actions.append(
        "\(trigger.mode == .always ? "ENABLE" : "DISABLE") TRIGGER \(quote(trigger.name.last))")
    }
    for key in table.constraints where dialect == .mysql {
      guard let reference = key.reference,
        [reference.onDelete, reference.onUpdate].contains(.cascade), let name = key.name
      else { continue }
      let columns: [[String]] = [key.columnNames, reference.columns.map(\.last)].map {
        $0.map(quote)
      }
      actions += [
        "DROP FOREIGN KEY \(quote(name))",
        "ADD FOREIGN KEY (\(columns[0].joined(separator: ", "))) REFERENCES \(quote(reference.table.last)) (\(columns[1].joined(separator: ", ")))",
      ]
    }
    return actions.map {
      "ALTER TABLE \(dialect == .mysql ? quote(table.name) : table.name.sqlPath) \($0);"
    }
  }
}

extension DeclaredTable {
  /// Whether each term of a key is a column that is NOT NULL.
  func isNeverNull(_ key: Syntax.Constraint) -> Bool {
    key.columnNames.count == key.terms.count
      && key.columnNames.compactMap(column).allSatisfy { columns[$0].isNotNull }
  }
}
