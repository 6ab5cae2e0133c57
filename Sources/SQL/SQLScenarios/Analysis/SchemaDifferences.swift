// Compares the regions of a run whose schemas have changed.

import Analysis
import Histories
import Recordings
import Relational
import Simulation

extension SQLEvidence {
  /// A sentence for each region whose schema has parts that another's lacks.
  var schemaDifferences: [String] {
    guard record.rows.schemaKey != nil else { return [] }
    let schemas: [UserDatabase] = regions.map { record.rows.schema(in: $0.registers) }
    return regions.indices.compactMap { own in
      let others: [(region: Region.ID, parts: [String])] = regions.indices.map {
        (regions[$0].id, schemas[own].parts(notIn: schemas[$0]))
      }.filter { !$0.1.isEmpty }
      guard let first = others.first else { return nil }
      let parts: [String] =
        first.parts.prefix(4) + (first.parts.count > 4 ? ["\(first.parts.count - 4) more"] : [])
      return "\(topology.name(of: regions[own].id)) has \(parts.joined(separator: ", ")), unlike "
        + others.filter { $0.parts == first.parts }.map { topology.name(of: $0.region) }.joined(
          separator: " and ")
    }
  }

  /// Whether two versions of a row differ in a column that both have.
  func differ(_ one: RowImage, _ other: RowImage) -> Bool {
    guard one.layout != other.layout, one.exists, other.exists else {
      return one.values != other.values
    }
    let theirs: [SQLTable.Column] = record.rows.versions.table(of: other).columns
    return zip(record.rows.versions.table(of: one).columns, one.values).contains { column, value in
      theirs.firstIndex { $0.name == column.name }.map { other.values[$0] != value } ?? false
    }
  }
}

extension Conflict.Kind {
  /// The kind that a real apply worker's error suggests.
  init(postgreSQLError error: String) {
    let signs: [(text: String, kind: Conflict.Kind)] = [
      ("slot", .slotInvalidated), ("multiple unique", .multipleUniqueConflicts),
      ("duplicate key", .insertExists),
      ("initialization", .copyFailed), ("violates", .constraintViolation),
    ]
    self =
      Self.allCases.first { error.contains("conflict=\($0.rawValue)") } ?? signs.first {
        error.contains($0.text)
      }?.kind ?? .schemaMismatch
  }
}
