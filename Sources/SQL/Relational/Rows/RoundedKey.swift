// Recovers the key of a changed row when SQLite's preupdate hook has rounded it.
//
// For a WITHOUT ROWID table, `sqlite3_preupdate_old` in SQLite 3.40 gives the Nth column of the key the affinity of the Nth column
// of the table. If that one is REAL, an integer key becomes a double, which is not exact from 2^53 on. The changed row is then
// found by elimination: it is the one among the rows with nearby keys that is gone after the change.

import Histories
import Simulation
import Storage

/// The old key of a row that is about to be updated or deleted.
struct RoundedKey {
  private let connection: Connection
  private let query: String
  private let bounds: [Datum]
  private let candidates: [[Datum]]

  /// Whether the value that the hook reported for a column may be a rounded integer.
  static func mayBeRounded(_ value: Datum, in column: SQLTable.Column) -> Bool {
    guard case .real(let real) = value else { return false }
    return column.affinity != .real && real.magnitude >= 0x1p53
  }

  /// Call this in the hook, before the change.
  init(_ reported: [Datum], in table: SQLTable, on connection: Connection) {
    var (conditions, bounds): ([String], [Datum]) = ([], [])
    for (place, value) in reported.enumerated() {
      let name = table.list([table.key[place]])
      if case .real(let real) = value {
        conditions.append("\(name) BETWEEN ? AND ?")
        bounds += [.real(real.nextDown), .real(real.nextUp)]
      } else {
        conditions.append("\(name) = ?")
        bounds.append(value)
      }
    }
    let query =
      "SELECT \(table.list(table.key)) FROM \(table.name.quotedName) WHERE "
      + conditions.joined(separator: " AND ")
    (self.connection, self.query, self.bounds) = (connection, query, bounds)
    candidates = (try? connection.values(query, bounds)) ?? []
  }

  /// Call this after the change and before the next one. Returns nil if no key is gone, as after an update of other columns.
  func exact() -> [Datum]? {
    let remaining = Set((try? connection.values(query, bounds)) ?? [])
    return candidates.first { !remaining.contains($0) }
  }
}
