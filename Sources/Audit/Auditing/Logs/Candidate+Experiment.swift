// Turns two colliding transactions into an experiment with only the rows that they need.

import Relational
import SQLExecution
import SQLTypes
import Support

extension Candidate {
  func experiment(_ replay: LogReplay) -> Experiment {
    let (statements, schema): (LogStatements, AuditSchema) = (
      replay.statements, replay.statements.schema
    )
    var (stored, seen): ([Int: [[SQLValue]]], Set<[SQLValue]>) = ([:], [])
    var pending: ArraySlice<(table: Int, row: [SQLValue])> = rows[...]
    while let (table, row) = pending.popFirst() {
      guard
        seen.insert([.integer(Int64(table))] + statements.model.tables[table].key.map { row[$0] })
          .inserted
      else { continue }
      stored[table, default: []].append(row)
      for key in schema.tables[table].foreignKeys
      where !key.columns.contains(where: { row[$0].isNull }) {
        let parent: [SQLValue]? = versions.sorted().lazy.compactMap { version in
          replay.rows.rows(
            of: key.parent, where: key.parentColumns, are: key.columns.map { row[$0] }, at: version
          ).first
        }.first
        if let parent { pending.append((key.parent, parent)) }
      }
    }
    let named: [Int] = traces.flatMap {
      $0.steps.flatMap { statements[$0.statement.template].tables } + $0.changes.map(\.table)
    }
    // A view, a type or a sequence that a statement names belongs to no table.
    let others: [String] =
      traces.flatMap(\.steps).flatMap { statements[$0.statement.template].objects } + sequences
    let positions: [String] = sequences.compactMap { name in
      replay.finalSequences[name].map { "SELECT setval(\(name.sqlPath.sqlString), \($0))" }
    }
    var experiment: Experiment = Experiment(
      tables: Set(named + stored.keys).sorted(), names: others.distinct,
      data: stored.sorted { $0.key < $1.key }.map { statements.copy($1, into: $0) } + positions,
      transactions: traces.map(\.text))
    experiment.time = time
    return experiment
  }

  /// A query that returns a row if both transactions have left their first change behind.
  func bothCommitted(_ statements: LogStatements) -> String {
    let effects: [String] = traces.flatMap { $0.changes.prefix(1) }.map { change in
      let table: AuditTable = statements.schema.tables[change.table]
      // Times and random defaults differ from run to run.
      let terms: [String] = table.types.indices.compactMap { column in
        guard !table.isRandom(column) || change.before != nil && table.key.contains(column),
          !table.columns[column].isTemporal,
          table.types[column].hasCanonicalText,
          (change.after ?? change.before)?[column].isOpaque == false,
          table.key.contains(column) || change.after != nil && change.changes([column]),
          let text = (change.after ?? change.before).flatMap({
            statements.text(of: $0[column], in: ColumnPlace(table: change.table, column: column))
          })
        else { return nil }
        return "\(table.sqlName(of: column)) = \(text.sqlString)"
      }
      return
        "\(change.after == nil ? "NOT " : "")EXISTS (SELECT 1 FROM \(table.sqlName) WHERE \((terms + ["true"]).joined(separator: " AND ")))"
    }
    return "SELECT 'both committed, and no serial order allows that' AS violation\nWHERE "
      + effects.joined(separator: "\n  AND ")
  }
}

extension LogStatements {
  /// `COPY` fires no triggers, whose effects the rows already have.
  func copy(_ rows: [[SQLValue]], into index: Int) -> String {
    let table: AuditTable = schema.tables[index]
    let columns: [Int] = table.types.indices.filter { !table.columns[$0].isGenerated }
    let escapes: [Unicode.Scalar: String] = ["\\": "\\\\", "\t": "\\t", "\n": "\\n", "\r": "\\r"]
    let lines: [String] = rows.map { row in
      columns.map { column in
        text(of: row[column], in: ColumnPlace(table: index, column: column))?
          .replacingScalars { escapes[$0] } ?? "\\N"
      }.joined(separator: "\t") + "\n"
    }
    return
      "COPY \(table.sqlName) (\(columns.map(table.sqlName).joined(separator: ", "))) FROM stdin;\n\(lines.joined())\\."
  }
}
