// Checks DEFERRABLE unique keys. SQLite cannot defer an index, so theirs accept duplicates, and queries find them.

import Histories
import Simulation
import Storage

extension SQLTable {
  /// Returns the other rows that have the same values as a row in a deferrable key.
  ///
  /// - Parameters:
  ///   - row: All values of the row.
  ///   - own: The row that it replaces, if that has another primary key.
  ///   - includesDeferred: Whether to search the keys that are INITIALLY DEFERRED too.
  ///   - connection: The database.
  func duplicates(
    of row: [Datum], replacing own: [Datum] = [], includesDeferred: Bool = true,
    on connection: Connection
  ) -> [[Datum]] {
    var found: [[Datum]] = []
    for unique in uniques
    where unique.isDeferrable && !row.isEmpty && (includesDeferred || !unique.isDeferred) {
      let query = "\(select) WHERE \(matching(unique.columns))"
      found += (try? connection.values(query, unique.columns.map { row[$0] })) ?? []
    }
    return found.filter { other in
      ![row, own].contains { known in !known.isEmpty && key.allSatisfy { known[$0] == other[$0] } }
    }
  }

  var hasDeferrableKey: Bool { uniques.contains(where: \.isDeferrable) }

  var duplicateMessage: String { "UNIQUE constraint failed: a deferrable key of \(name)" }
}
