// The damage that an example does to each of the application's tables. The reports weigh it.

import SQLExecution
import StatementLogs

/// One way in which two logged transactions damage a table.
package struct TableHarm: Hashable, Sendable {
  /// A column of numbers that both change in one row.
  package struct Number: Hashable, Sendable {
    /// The use of the column, as the statements and the constraints show it. Its name has no part in that.
    package enum Role: Comparable, Sendable {
      /// Its new value is not known to follow from the old one, or it is the version of an optimistic lock.
      case value
      /// The transaction adds to it or subtracts from it.
      case counter
      /// A counter that a condition or a CHECK bounds.
      case limit
    }

    package let name: String
    package let role: Role
  }

  package let race: AuditCase.Race
  package let table: String
  package var columns: [String] = []
  /// For an orphan, the table of its parent.
  package var parent: String?
  package var numbers: [Number] = []
}

extension TableHarm {
  static func all(of example: Candidate, _ type: TypeProfile, tolerated: Set<Int>) -> [TableHarm] {
    let updates = example.traces.map { $0.changes.filter { $0.access.kind == .update } }
    // Two deletes of a row do harm only through what their requests conclude.
    let updated: Set<Int> = Set(updates.joined().map(\.table))
    let all = example.collisions.filter {
      $0.race != .updateAndDelete || updated.contains($0.table)
    }
    let direct: Set<Int> = Set(all.filter { $0.race != .skew }.flatMap(\.tables))
    return all.compactMap { own in
      if own.race == .skew, own.isDoubtful || direct.contains(own.table) { return nil }
      if own.race.family == .updates, tolerated.contains(own.table) { return nil }
      let (schema, table) = (type.replay.schema, type.replay.schema.tables[own.table])
      var harm = TableHarm(race: own.race, table: table.name)
      harm.columns = own.columns.filter { $0 < table.columns.count }.map { table.columns[$0].name }
      harm.parent = own.reference.map { schema.tables[$0.parent].name }
      for place in own.race == .updates ? schema.places(of: own.table) : [] {
        let sides = updates.map { $0.first { $0.table == own.table && $0.changes([place.column]) } }
        guard let change = sides[0], sides[1] != nil else { continue }
        harm.numbers += numbers(at: place, change, example.traces[0].steps.map(\.statement), type)
      }
      return harm
    }
  }

  private static func numbers(
    at place: ColumnPlace, _ change: RowChange, _ all: [LoggedStatement], _ type: TypeProfile
  ) -> [Number] {
    let (statements, table) = (type.statements, type.replay.schema.tables[place.table])
    let (name, kind) = (table.columns[place.column].name, statements.type(of: place).sampleType)
    guard ["INT", "NUMERIC"].contains(kind), statements.root(of: place) == place else { return [] }
    let origins = all.flatMap { own in
      statements.values(of: own).filter { $0.place == place && $0.use == .assigned }
        .map { type.dependences.byRole[SlotRole(own.template, $0.slot)]?.kind ?? .same }
    }
    let usages: [Usage] = type.footprint.usages
    let isComputed: Bool =
      usages.contains { $0.addedColumns.contains(place) }
      || !origins.isEmpty && !origins.contains(.same) && !origins.contains(.unexplained)
    let falls: Bool = change.row[place.column].compare(change.before?[place.column] ?? .null) < 0
    func searches(in usage: Usage) -> [TableSearch] {
      usage.searches.filter { $0.table == place.table }
    }
    let isVersion: Bool =
      !falls && usages.flatMap(searches).contains { $0.keyColumns.contains(place.column) }
    // Without a key, a range only selects the rows, as when the positions in a list move up.
    let isGuarded: Bool = usages.contains { usage in
      usage.rangedColumns.contains(place)
        && searches(in: usage).contains { type.replay.schema.uniqueKey(of: $0) != nil }
    }
    let isChecked: Bool = table.checks(of: place.column).contains { $0.bounds(falling: falls) }
    let role: Number.Role =
      !isComputed ? .value : isGuarded || isChecked ? .limit : isVersion ? .value : .counter
    return [Number(name: name, role: role)]
  }
}

extension Clause {
  /// Whether a CHECK can stop a number that falls, or one that rises. Frameworks give every counter
  /// a CHECK that it is not negative.
  fileprivate func bounds(falling: Bool) -> Bool {
    let words: [Substring] = text.lowercased().split(separator: " ")
    let comparisons: [Substring] = ["between"] + (falling ? [">", ">="] : ["<", "<="])
    return Set(outline.columns).count > 1 || words.contains(where: comparisons.contains)
  }
}
