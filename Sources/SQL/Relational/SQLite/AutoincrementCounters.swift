// Reads and writes `sqlite_sequence`. It has the largest key that each AUTOINCREMENT table ever had, so that no key is used again.

import Histories
import Simulation
import Storage

extension Connection {
  /// SQLite creates `sqlite_sequence` with the first AUTOINCREMENT table.
  func hasCounters() throws -> Bool {
    try !rows("SELECT 1 FROM sqlite_schema WHERE name = 'sqlite_sequence'").isEmpty
  }

  /// Returns the counter of each AUTOINCREMENT table that has had a row, by the name of its sequence.
  func counters(of tables: [SQLTable]) throws -> [String: Int64] {
    var counters: [String: Int64] = [:]
    for table in tables where table.isAutoincrement {
      // `.dump --data-only` adds a second row for a table, beside the one that its inserts create.
      counters[InterleavedKeys.sequence(of: table)] = try values(
        """
        SELECT max(n) FROM (SELECT CAST(seq AS INTEGER) AS n FROM sqlite_sequence WHERE name = ? COLLATE NOCASE
          UNION ALL \(table.selectLargest(table.key[0])))
        """, [.text(table.name)])[0][0].integer.map { max($0, 0) }
    }
    return counters
  }

  func setCounter(of table: String, to value: Datum) throws {
    try run("DELETE FROM sqlite_sequence WHERE name = ?", [.text(table)])
    try run("INSERT INTO sqlite_sequence (seq, name) VALUES (?, ?)", [value, .text(table)])
  }
}
