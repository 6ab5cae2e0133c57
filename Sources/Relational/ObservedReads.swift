// Finds the rows that a statement reads, for the isolation checkers. SQLite has no hook for that.
//
// A lookup by the whole primary key is observed completely, even if it finds no row. A result with a table's whole primary key
// shows the rows that were returned, but not those that were filtered out. Nothing else can be observed.

import CSQLite
import Histories
import Simulation
import Storage

/// What can be known about the reads of one statement.
struct ObservedReads: Sendable {
  /// `table WHERE key = :parameter`.
  struct Lookup: Sendable {
    enum Operand: Sendable {
      case variable(Int)
      case literal(Datum)
    }

    let table: Int
    let key: [Operand]

    func identity(_ variables: [Datum], _ tables: [SQLTable]) -> RowIdentity {
      RowIdentity(table, tables[table]) { place in
        let value =
          switch key[place] {
          case .variable(let variable): variables[variable]
          case .literal(let value): value
          }
        // A comparison converts the operand to the column's affinity.
        return switch (tables[table].columns[tables[table].key[place]].affinity, value) {
        case (.text, .integer(let integer)): .text(String(integer))
        case (.integer, .text(let text)), (.numeric, .text(let text)), (.real, .text(let text)):
          Int64(text).map(Datum.integer) ?? value
        default: value
        }
      }
    }
  }

  private(set) var lookups: [Lookup] = []
  /// The result columns that hold a table's primary key.
  private(set) var keyColumns: [(table: Int, columns: [Int32])] = []
  private(set) var unobservedTables: [Int] = []

  init() {}

  init(
    _ statement: GuardedStatement, _ tokens: [SQLToken], _ variables: [String], _ tables: [SQLTable]
  ) {
    for (index, table) in tables.enumerated() {
      let name = table.name.lowercased()
      var isComplete = !statement.indirectReads.contains(name)
      for place in tokens.indices.dropFirst()
      where tokens[place].isName && tokens[place].text.lowercased() == name {
        let previous = tokens[place - 1].key
        let isTarget =
          previous == "update"
          || place > 2 && tokens[place - 3].key == "update" && tokens[place - 2].key == "or"
        if previous == "into" {
          // An insert that gives way to an existing row has read that row.
          isComplete = isComplete && !tokens.contains { ["ignore", "conflict"].contains($0.key) }
        } else if previous == "from" || isTarget,
          let key = Self.key(after: place, tokens, table, variables)
        {
          lookups.append(Lookup(table: index, key: key))
        } else if place + 1 == tokens.count || tokens[place + 1].key != "." {
          let isRead = statement.reads.contains(name) || statement.updates.contains(name)
          isComplete = isComplete && !isRead
        }
      }
      guard !isComplete else { continue }
      unobservedTables.append(index)
      // The columns of a compound SELECT have the origins of only one of its parts.
      guard !tokens.contains(where: { ["union", "except", "intersect"].contains($0.key) }) else {
        continue
      }
      let origins = statement.statement.origins(in: tables)
      let columns = table.key.compactMap { column in
        origins.firstIndex { $0?.table == index && $0?.column == column }.map(Int32.init)
      }
      if columns.count == table.key.count { keyColumns.append((index, columns)) }
    }
  }

  /// The operands of the table's primary key, if the WHERE clause after its name fixes every column of the key.
  private static func key(
    after name: Int, _ tokens: [SQLToken], _ table: SQLTable, _ variables: [String]
  )
    -> [Lookup.Operand]?
  {
    let depth = tokens[name].depth
    let ends = ["returning", "order", "group", "limit", "union", "except", "intersect", "window"]
    let rest = tokens[(name + 1)...].prefix {
      $0.depth > depth || $0.depth == depth && !ends.contains($0.key)
    }
    guard let start = rest.firstIndex(where: { $0.depth == depth && $0.key == "where" }) else {
      return nil
    }
    let own = rest.filter { $0.depth == depth }.map(\.key)
    let joins = own.first == "set" ? ["from"] : ["from", "join", ","]
    guard !own.prefix(while: { $0 != "where" }).contains(where: joins.contains),
      !own.drop(while: { $0 != "where" }).contains(where: ["or", "between", "case"].contains)
    else { return nil }
    var operands: [Int: Lookup.Operand] = [:]
    for term in rest[(start + 1)...].split(whereSeparator: { $0.depth == depth && $0.key == "and" })
    {
      let sides = term.split { $0.key == "=" }
      guard sides.count == 2 else { continue }
      for (left, right) in [(sides[0], sides[1]), (sides[1], sides[0])] where right.count == 1 {
        guard left.count == 1 || left.count == 3 && left.dropFirst().first?.key == ".",
          let name = left.last, name.isName, let column = table.column(named: name.text),
          let value = right.first
        else { continue }
        switch value.kind {
        case .parameter:
          operands[column] = variables.firstIndex(of: String(value.text.dropFirst())).map {
            .variable($0)
          }
        case .string: operands[column] = .literal(.text(value.text))
        case .number: operands[column] = Int64(value.text).map { .literal(.integer($0)) }
        default: break
        }
      }
    }
    let key = table.key.compactMap { operands[$0] }
    return key.count == table.key.count ? key : nil
  }
}

extension Statement {
  /// For each result column, the column of a table that it is taken from unchanged.
  func origins(in tables: [SQLTable]) -> [(table: Int, column: Int)?] {
    (0..<sqlite3_column_count(handle)).map { place in
      guard let table = sqlite3_column_table_name(handle, place),
        let column = sqlite3_column_origin_name(handle, place),
        let table = tables.table(named: String(cString: table)),
        let column = tables[table].column(named: String(cString: column))
      else { return nil }
      return (table, column)
    }
  }
}
