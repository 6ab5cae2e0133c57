// The SQL that gives each region every Nth value of the sequences that a migration creates or restarts.

import SQLSchema
import SQLSyntax
import SQLTypes
import Simulation
import Support

extension RolloutSQL {
  private typealias Counter = DeclaredSchema.SequenceObject

  /// For the sequences of a batch, unless the migration goes on to fill their columns. Nil if there is none.
  func interleaving(after batch: [MigrationStatement], in region: Int, of count: Int) -> [String]? {
    let sequences = restarted(by: batch, in: slice.schema.states[batch[0].batch]).filter {
      seededColumns(of: $0).isEmpty
    }
    guard !sequences.isEmpty else { return nil }
    return Self.atomic(
      sequences.filter { exists(at: $0.offset) }.map {
        "\($0.spacing(count)) RESTART WITH \($0.first &+ $0.step * Int64(region))"
      })
  }

  /// For the other sequences. The migration's rows get the keys that they get on one server, and each region continues beyond them.
  func interleavingAfterRows(in region: Int, of count: Int) -> [String]? {
    let sequences = restarted(by: slice.statements, in: slice.schema.after.original).filter {
      !seededColumns(of: $0).isEmpty
    }
    guard !sequences.isEmpty else { return nil }
    guard last == nil else { return [] }
    return Self.atomic(
      sequences.flatMap { sequence in
        let (bound, extreme) = sequence.step > 0 ? ("greatest", "max") : ("least", "min")
        let used = seededColumns(of: sequence).map {
          "(SELECT \(extreme)(\($0.column.sqlName)) FROM \($0.table.sqlPath))"
        }
        let all = (["\(sequence.first &- sequence.step)"] + used).joined(separator: ", ")
        return [
          sequence.spacing(count),
          "SELECT setval(\(sequence.name.sqlPath.sqlString),\n  \(bound)(\(all)) + \(sequence.step * Int64(region + 1)), false)",
        ]
      })
  }

  private func restarted(by statements: [MigrationStatement], in state: DeclaredSchema?)
    -> [Counter]
  {
    let offsets = Set(statements.flatMap(\.effect.restarted))
    guard options.sequences == .interleaved, !offsets.isEmpty else { return [] }
    return (state?.sequences ?? []).filter { offsets.contains($0.offset) }
  }

  /// The integer columns that draw from a sequence in the end, if the migration writes one of their tables after it has started it.
  private func seededColumns(of sequence: Counter) -> [(table: String, column: String)] {
    let after = slice.schema.after
    let later = slice.statements.drop { !$0.effect.restarted.contains(sequence.offset) }
    let written = Set(later.filter(\.changesRows).flatMap(\.effect.tables))
    guard !written.isEmpty,
      let name = after.original.sequences.first(where: { $0.offset == sequence.offset })?.name
    else { return [] }
    let users = after.tables.filter { slice.has($0.name) }.flatMap { table in
      table.types.indices.filter {
        table.declared.columns[$0].sequence == name && table.types[$0].kind.range != nil
      }.map { (table: table, column: table.columns[$0].name) }
    }
    return users.contains { written.contains($0.table.declared.offset) }
      ? users.map { ($0.table.name, $0.column) } : []
  }
}

extension DeclaredSchema.SequenceObject {
  fileprivate var step: Int64 { options.increment ?? 1 }

  fileprivate var first: Int64 {
    options.restart ?? options.start ?? (step > 0 ? options.minimum ?? 1 : options.maximum ?? -1)
  }

  fileprivate func spacing(_ regions: Int) -> String {
    "ALTER SEQUENCE \(name.sqlPath) INCREMENT BY \(step * Int64(regions))"
  }
}
