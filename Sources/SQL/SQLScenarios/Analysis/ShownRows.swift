// Selects the values of a row that a report shows. The initial rows can come from a production dump, so a report leaves out an
// initial value unless a statement, a rule or a constraint uses its column.

import Histories
import Relational
import SQLSyntax
import ScenarioFile
import Simulation
import Support
import Synchronization

/// The rows of one run, as text.
final class ShownRows: Sendable {
  private let rows: RowDirectory
  private let transactions: [SQLTransaction]
  private let rules: [Invariant]
  /// The cache of `usedColumns`. It is filled on demand, because most runs of a search show no row.
  private let known: Mutex<(names: Set<String>?, columns: [[Int]: [Bool]])> = Mutex((nil, [:]))

  init(_ record: SQLRecord, rules: [Invariant]) {
    rows = record.rows
    transactions = record.transactions
    self.rules = rules
  }

  /// The names in the transactions and the rules, in lower case.
  private var names: Set<String> {
    let statements: [Lexeme] = transactions.flatMap(\.syntax).flatMap(\.text.tokens)
    let queries: [Lexeme] = rules.flatMap { Lexeme.all(in: $0.sql, dialect: .sqlite) }
    let named: [Lexeme] = (statements + queries).filter { $0.isName || $0.kind == .parameter }
    return Set(named.map { $0.text.lowercased() })
  }

  /// Returns for each column of a row whether a statement, a rule or a constraint uses it.
  private func usedColumns(of row: RowImage, in table: SQLTable) -> [Bool] {
    known.withLock { known in
      let layout: [Int] = [row.table, Int(row.layout)]
      if let used = known.columns[layout] { return used }
      let names: Set<String> = known.names ?? self.names
      let constrained: [Int] =
        table.key + table.uniques.flatMap(\.columns) + table.foreignKeys.flatMap(\.columns)
      let used: [Bool] = table.columns.map(\.name).enumerated().map { column, name in
        constrained.contains(column) || names.contains(name.lowercased())
          || table.checks.contains { $0.contains(name) }
      }
      (known.names, known.columns[layout]) = (names, used)
      return used
    }
  }

  /// Returns the columns to show of some versions of one row. The first version decides the layout.
  func columns(of versions: [RowImage]) -> [Int] {
    let existing: [RowImage] = versions.filter(\.exists)
    guard let first = existing.first else { return [] }
    let table: SQLTable = rows.versions.table(of: first)
    guard let key = rows.key(of: first.values, in: first.table, layout: table),
      case let initial = rows.initial[Int(key)], initial.exists
    else { return Array(table.columns.indices) }
    let isUsed: [Bool] = usedColumns(of: first, in: table)
    return table.columns.indices.filter { column in
      guard !isUsed[column], case let name = table.columns[column].name,
        let old = rows.versions.table(of: initial).columns.firstIndex(where: { $0.name == name })
      else { return true }
      return existing.contains {
        $0.layout == first.layout && $0.values[column] != initial.values[old]
      }
    }
  }

  /// Returns some columns of a row, each with its value.
  func cells(_ columns: [Int], of row: RowImage) -> [(column: String, value: String)] {
    guard row.exists else { return [] }
    let table: SQLTable = rows.versions.table(of: row)
    return columns.filter { $0 < min(table.columns.count, row.values.count) }.map { position in
      let column: SQLTable.Column = table.columns[position]
      let literal: String = column.literal(of: row.values[position])
      return (column.name, rows.database.credentials.shown(literal, named: column.name))
    }
  }

  /// Returns a row as text, with the columns outside the key, or only the columns that differ from another version.
  func describe(_ row: RowImage, unlike other: RowImage?) -> String {
    guard row.exists else { return "no row" }
    let table: SQLTable = rows.versions.table(of: row)
    var differing: [Int] = []
    if let other, other.exists, other.layout == row.layout {
      differing = table.columns.indices.filter { row.values[$0] != other.values[$0] }
    }
    let own: [Int] =
      differing.isEmpty ? columns(of: [row]).filter { !table.key.contains($0) } : differing
    let values: [String] = cells(own.isEmpty ? table.key : own, of: row).map { column, text in
      "\(column)=\(text.count > 60 ? text.prefix(57) + "..." : text)"
    }
    return "(\(values.joined(separator: ", ")))"
  }
}
