// The tenants for which logged transactions write, under `--home-column`.

import SQLTypes

/// Finds the home of transactions.
struct Homes {
  /// A foreign key, by its table and its position there.
  struct Key: Hashable {
    let table: Int
    let index: Int
  }

  /// The home column of each table that has one.
  let columns: [Int: Int]
  private let replay: LogReplay
  /// The foreign keys through which a logged transaction refers to a row of another home than its own.
  private(set) var crossing: Set<Key> = []
  /// The first two homes that the log writes.
  private(set) var logged: [SQLValue] = []

  init(_ columns: [Int: Int], _ replay: LogReplay) {
    (self.columns, self.replay) = (columns, replay)
    for entry in columns.isEmpty ? [] : replay.entries {
      crossing.formUnion(crossings(of: entry.changes, at: entry.version))
      if logged.count < 2 {
        logged += of(entry.changes).subtracting(logged + [.null]).sorted { $0.compare($1) < 0 }
      }
    }
  }

  /// The homes of the rows that a transaction changes.
  func of(_ changes: [RowChange]) -> Set<SQLValue> {
    Set(
      changes.flatMap { change in
        columns[change.table].map { [change.before?[$0], change.after?[$0]] } ?? []
      }.compactMap(\.self))
  }

  func crossings(of changes: [RowChange], at version: Int) -> Set<Key> {
    let own: Set<SQLValue> = of(changes)
    var found: Set<Key> = []
    for change in changes {
      for (index, key) in replay.statements.schema.tables[change.table].foreignKeys.enumerated() {
        guard let home = columns[key.parent], let after = change.after, change.changes(key.columns),
          let parent = replay.rows.rows(
            of: key.parent, where: key.parentColumns, are: key.columns.map { after[$0] },
            at: version
          ).first,
          !own.contains(parent[home])
        else { continue }
        found.insert(Key(table: change.table, index: index))
      }
    }
    return found
  }
}
