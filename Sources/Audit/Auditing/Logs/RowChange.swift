// What a transaction has done to one row.

import SQLExecution
import SQLTypes

/// The net change of one row. Both versions are present in an update.
struct RowChange {
  let table: Int
  let before: [SQLValue]?
  let after: [SQLValue]?

  var access: Access {
    Access(table: table, kind: before == nil ? .insert : after == nil ? .delete : .update)
  }

  func changes(_ columns: [Int]) -> Bool { columns.contains { before?[$0] != after?[$0] } }

  /// Combines the changes that a transaction made to each row.
  static func net(_ changes: some Sequence<SessionChange>, _ schema: DatabaseSchema) -> [RowChange]
  {
    var (all, places): ([RowChange], [[SQLValue]: Int]) = ([], [:])
    func key(_ row: [SQLValue], _ table: Int) -> [SQLValue] {
      [.integer(Int64(table))] + schema.tables[table].key.map { row[$0] }
    }
    for change in changes {
      let place: Int =
        change.before.flatMap { places.removeValue(forKey: key($0, change.table)) } ?? all.count
      if place == all.count {
        all.append(RowChange(table: change.table, before: change.before, after: nil))
      }
      all[place] = RowChange(table: change.table, before: all[place].before, after: change.after)
      if let after = change.after { places[key(after, change.table)] = place }
    }
    return all.filter { $0.before != nil || $0.after != nil }
  }
}

extension [SQLValue] {
  /// The values of some columns of a row.
  subscript(columns: [Int]) -> [SQLValue] { columns.map { self[$0] } }
}
