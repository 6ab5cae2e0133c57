// The ways in which the writes of two transactions can meet.

import SQLExecution
import SQLSyntax
import SQLTypes
import Support

/// One way in which two transactions meet in a table.
struct Collision: Hashable {
  let race: AuditCase.Race
  let table: Int
  /// For an orphan, the reference to its parent.
  var reference: Reference?
  /// Whether it rests on an earlier query that may belong to another request.
  var isDoubtful: Bool = false

  var tables: [Int] { [reference?.parent, table].compactMap(\.self).distinct }

  /// The collisions that the writes of two types allow, whatever their values.
  static func possible(
    _ first: TypeProfile, _ second: TypeProfile, _ replay: LogReplay, sharesSequences: Bool
  ) -> [Collision] {
    let statements: LogStatements = replay.statements
    let schema: AuditSchema = statements.schema
    var all: [Collision] = []
    func has(_ type: TypeProfile, _ kind: Syntax.Write.Kind, _ table: Int) -> Bool {
      type.accesses.contains(Access(table: table, kind: kind))
    }
    for index in first.writtenTables.intersection(second.writtenTables).sorted() {
      let table: AuditTable = schema.tables[index]
      if [first, second].allSatisfy({ has($0, .update, index) || has($0, .delete, index) }) {
        all.append(Collision(race: .updates, table: index))
      }
      for columns in table.distinctColumns {
        if first.mayRepeat(columns, in: index), second.mayRepeat(columns, in: index) {
          all.append(Collision(race: .duplicateInserts, table: index))
        } else if sharesSequences, columns.contains(where: { statements.isCounted($0, in: index) }),
          has(first, .insert, index), has(second, .insert, index)
        {
          all.append(Collision(race: .countedKeys, table: index))
        }
      }
    }
    for (deleter, writer) in [(first, second), (second, first)] {
      for key in replay.keptReferences
      where has(deleter, .delete, key.parent) && writer.mayRepeat(key.columns, in: key.table) {
        all.append(Collision(race: .orphan, table: key.table, reference: key))
      }
    }
    if let table = first.writtenTables.intersection(second.readTables).min(),
      !second.writtenTables.isDisjoint(with: first.readTables)
    {
      all.append(Collision(race: .skew, table: table))
    }
    return all.distinct
  }

  /// The collisions of two sets of changes to the same rows.
  static func between(
    _ first: [RowChange], _ second: [RowChange], _ replay: LogReplay, _ session: SQLSession
  ) -> [Collision] {
    let statements: LogStatements = replay.statements
    let (schema, model): (AuditSchema, DatabaseSchema) = (statements.schema, statements.model)
    var all: [Collision] = []
    for index in Set(first.map(\.table)).intersection(second.map(\.table)).sorted() {
      let (table, sides): (TableModel, [[RowChange]]) = (
        model.tables[index], [first, second].map { $0.filter { $0.table == index } }
      )
      func meetings(_ key: (RowChange) -> [SQLValue]?) -> [(RowChange, RowChange)] {
        let known: [[SQLValue]: RowChange] = Dictionary(
          sides[0].compactMap { change in key(change).map { ($0, change) } }
        ) { first, _ in first }
        return sides[1].compactMap { change in
          key(change).flatMap { known[$0] }.map { ($0, change) }
        }
      }
      for (one, other) in meetings({ change in
        change.before.map { row in table.key.map { row[$0] } }
      }) {
        all.append(
          Collision(
            race: one.after == nil || other.after == nil ? .updateAndDelete : .updates, table: index
          ))
      }
      for unique in table.uniques {
        let columns: [Int] = unique.lookup.terms.flatMap(\.columns)
        let found: [(RowChange, RowChange)] = meetings { change in
          change.after.flatMap {
            change.changes(columns) ? try? session.key(of: $0, in: unique.lookup) : nil
          }
        }
        for (one, other) in found where one.before == nil || one.before != other.before {
          let race: AuditCase.Race =
            columns.contains(where: { statements.isCounted($0, in: index) })
            ? .countedKeys
            : one.before != nil || other.before != nil
              ? .duplicateUpdates : columns == table.primaryKey ? .sameKey : .duplicateInserts
          all.append(Collision(race: race, table: index))
        }
      }
      if !schema.tables[index].exclusions.isEmpty {
        all.append(Collision(race: .overlap, table: index))
      }
    }
    for (removed, written) in [(first, second), (second, first)] {
      let parents: Set<Int> = Set(removed.filter { $0.before != nil }.map(\.table))
      for key in replay.keptReferences where parents.contains(key.parent) {
        for child in written where child.table == key.table && child.changes(key.columns) {
          guard let values = child.after.map({ row in key.columns.map { row[$0] } }),
            removed.contains(where: { parent in
              parent.table == key.parent && parent.changes(key.parentColumns)
                && parent.before.map { row in key.parentColumns.map { row[$0] } } == values
            })
          else { continue }
          all.append(Collision(race: .orphan, table: child.table, reference: key))
        }
      }
    }
    return all.distinct
  }
}

extension AuditTable {
  /// The columns of the primary key, of each unique index and of each EXCLUDE constraint.
  var distinctColumns: [[Int]] {
    (layout.hasPrimaryKey ? [layout.key] : []) + layout.uniques.map(columns(of:))
      + exclusions.map(\.columns)
  }
}
