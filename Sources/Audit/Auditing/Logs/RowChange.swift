// What a transaction has done to one row.

import SQLExecution
import SQLTypes

/// The net change of one row. Both versions are present in an update.
struct RowChange: Hashable {
  let table: Int
  let before: [SQLValue]?
  var after: [SQLValue]?

  /// The row after the change, or else the deleted row.
  var row: [SQLValue] { after ?? before ?? [] }
  /// The rows after and before the change, where they exist.
  var versions: [[SQLValue]] { [after, before].compactMap(\.self) }
  var access: Access {
    Access(table: table, kind: before == nil ? .insert : after == nil ? .delete : .update)
  }

  func changes(_ columns: [Int]) -> Bool { columns.contains { before?[$0] != after?[$0] } }

  /// Combines the changes that a transaction made to each row.
  static func net(_ changes: some Sequence<SessionChange>, _ schema: DatabaseSchema) -> [RowChange]
  {
    var (all, places): ([RowChange], [[SQLValue]: Int]) = ([], [:])
    for change in changes {
      let place: Int =
        change.before.flatMap {
          places.removeValue(forKey: schema.identity(of: $0, in: change.table))
        } ?? all.count
      if place == all.count {
        all.append(RowChange(table: change.table, before: change.before, after: nil))
      }
      all[place].after = change.after
      if let after = change.after { places[schema.identity(of: after, in: change.table)] = place }
    }
    return all.filter { $0.before != nil || $0.after != nil }
  }
}

extension [SQLValue] {
  /// The values of some columns of a row.
  subscript(columns: [Int]) -> [SQLValue] { columns.map { self[$0] } }
}

extension DatabaseSchema {
  /// What tells a row from all others in the database: its table, and its key or some other columns.
  func identity(of row: [SQLValue], in table: Int, by columns: [Int]? = nil) -> [SQLValue] {
    [.integer(Int64(table))] + row[columns ?? tables[table].key]
  }
}
