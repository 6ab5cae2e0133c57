// The homes of a log's rows and transactions. Each home has one region, and different homes can have different ones.

import SQLExecution
import SQLTypes
import Support

/// A row of a root table, or a value of a home column.
struct Home: Hashable {
  /// Nil for a home column.
  let root: Int?
  let key: [SQLValue]

  /// A row has no home if its reference is NULL, or its parent is missing.
  var isMissing: Bool { key.contains(.null) }

  static func precedes(_ left: Home, _ right: Home) -> Bool {
    left.key.lexicographicallyPrecedes(right.key) { $0.compare($1) < 0 }
  }
}

/// Finds the home of transactions under some rules.
final class Homes {
  let rules: [Int: HomeRule]
  private let replay: LogReplay
  private var schema: AuditSchema { replay.statements.schema }

  /// The references through which a logged transaction refers to a row of another home than its own.
  private lazy var crossing: Set<Reference> = Set(
    entries.flatMap { crossings(of: $0.changes, at: $0.version) })
  /// The homes that the log writes, in its order.
  private(set) lazy var logged: [Home] = entries.flatMap {
    of($0.changes, at: $0.version).sorted(by: Home.precedes)
  }.distinct.filter { !$0.isMissing }
  private var searchedAcross: [ObjectIdentifier: Set<Int>] = [:]
  private var entries: [LogReplay.Entry] { rules.isEmpty ? [] : replay.entries }

  init(_ rules: [Int: HomeRule], _ replay: LogReplay) {
    (self.rules, self.replay) = (rules, replay)
  }

  /// The columns whose values are the key of a table's homes.
  func places(of table: Int) -> [ColumnPlace] {
    let top: Int = rules.ancestry(of: table).last ?? table
    return (rules[top]?.columns(in: schema.tables[top]) ?? []).map {
      ColumnPlace(table: top, column: $0)
    }
  }

  /// The homes of changed rows.
  ///
  /// - Parameter all: The changes of their transaction, if those are more.
  func of(_ changes: [RowChange], among all: [RowChange]? = nil, at version: Int) -> Set<Home> {
    var finder: Finder = Finder(homes: self, changes: all ?? changes, version: version)
    return Set(
      changes.flatMap { change in
        [change.before, change.after].compactMap {
          $0.flatMap { finder.home(of: $0, in: change.table) }
        }
      })
  }

  /// Why a transaction cannot run at one home, if so.
  func obstacle(to entry: LogReplay.Entry) -> String? {
    let own: Set<Home> = of(entry.changes, at: entry.version)
    guard own.count < 2 else { return "writes rows of \(own.count) homes" }
    return own.first?.isMissing ?? !entry.changes.isEmpty ? "writes rows without a home" : nil
  }

  private func crossings(of changes: [RowChange], at version: Int) -> Set<Reference> {
    var finder: Finder = Finder(homes: self, changes: changes, version: version)
    let (own, tables): (Set<Home>, Set<Int>) = (of(changes, at: version), Set(changes.map(\.table)))
    return Set(
      replay.keptReferences.filter { reference in
        tables.contains(reference.table) && rules[reference.parent] != nil
          && changes.contains { change in
            guard change.table == reference.table, let after = change.after,
              change.changes(reference.columns),
              let home = finder.home(ofParent: reference, after)
            else { return false }
            return !own.contains(home)
          }
      })
  }

  /// Whether the log follows a reference only within a home.
  func staysAtHome(_ reference: Reference) -> Bool {
    rules[reference.parent] != nil && !crossing.contains(reference)
  }

  /// Whether rows with equal values in some columns are written by transactions of the same home.
  func decide(_ columns: [Int], in table: Int) -> Bool {
    if let own = rules[table]?.columns(in: schema.tables[table]), Set(own).isSubset(of: columns) {
      return true
    }
    return replay.keptReferences.contains {
      $0.table == table && Set($0.columns).isSubset(of: columns) && staysAtHome($0)
    }
  }

  /// The tables in which a type can find rows of other homes, whether or not the log has such rows.
  func tablesSearchedAcross(by type: TypeProfile) -> Set<Int> {
    if let known = searchedAcross[ObjectIdentifier(type)] { return known }
    var tables: Set<Int> = Set(
      type.searches.filter { !decide($0.columns, in: $0.table) }.map(\.table))
    for sample in type.samples where !sample.changes.isEmpty {
      let own: Set<Home> = of(sample.changes, at: sample.entry.version)
      var finder: Finder = Finder(homes: self, changes: [], version: sample.entry.version)
      for (table, row) in sample.visited where !tables.contains(table) {
        if let home = finder.home(of: row, in: table), !own.contains(home) { tables.insert(table) }
      }
    }
    searchedAcross[ObjectIdentifier(type)] = tables
    return tables
  }

  /// A table with homes whose rows a type updates or deletes by a condition that names no home.
  func tableWrittenAcross(by type: TypeProfile) -> Int? {
    type.searches.filter {
      $0.isOfWrite && rules[$0.table] != nil && !decide($0.columns, in: $0.table)
    }.map(\.table).min()
  }

  /// Whether two types can have a collision only within a home.
  func confines(_ collision: Collision, _ first: TypeProfile, _ second: TypeProfile) -> Bool {
    switch collision.race {
    case .updates: rules[collision.table] != nil
    case .skew:
      tablesSearchedAcross(by: first).isDisjoint(with: second.writtenTables)
        || tablesSearchedAcross(by: second).isDisjoint(with: first.writtenTables)
    case .orphan: collision.reference.map(staysAtHome) ?? false
    case .duplicateInserts:
      schema.tables[collision.table].distinctColumns.allSatisfy { columns in
        decide(columns, in: collision.table)
          || [first, second].contains { !$0.mayRepeat(columns, in: collision.table) }
      }
    default: false
    }
  }

  /// Whether transactions at home can make the writes of a case only within a home.
  func confines(_ race: AuditCase, in test: AuditTest) -> Bool {
    guard !rules.confine(race, in: test, schema) else { return true }
    switch race.race {
    case .orphan:
      return schema.declaredReferences(of: test.table).contains {
        $0.columns == test.columns && $0.parent == race.accesses[0].table && staysAtHome($0)
      }
    case .sameKey, .duplicateInserts, .duplicateUpdates: return decide(test.columns, in: test.table)
    default: return false
    }
  }

  /// The roots for which the log writes a single home, so that it cannot show a race between two.
  var lonelyRoots: [Int?] {
    Dictionary(grouping: logged, by: \.root).filter { $0.value.count == 1 }.keys.sorted {
      $0 ?? -1 < $1 ?? -1
    }
  }

  /// The root of a table's homes, or nil for a home column.
  func root(of table: Int) -> Int? {
    rules.ancestry(of: table).last.flatMap { rules[$0] == .root ? $0 : nil }
  }

  /// Whether two transactions have different homes, and keep to them as the logged ones do.
  func allowsApart(_ changes: [[RowChange]], _ collisions: [Collision], at versions: [Int]) -> Bool
  {
    let own: [Set<Home>] = zip(changes, versions).map { of($0, at: $1) }
    // Two new tenants can have the same key from a sequence, and still have different homes.
    let areNew: Bool = collisions.contains { collision in
      collision.race == .countedKeys && rules[collision.table]?.reference == nil
        && rules[collision.table]?.columns(in: schema.tables[collision.table]).contains(
          where: schema.tables[collision.table].isCounted) == true
    }
    return (own[0].isDisjoint(with: own[1]) || areNew) && own.allSatisfy { $0.count <= 1 }
      && zip(changes, versions).allSatisfy { crossings(of: $0, at: $1).isSubset(of: crossing) }
  }

  /// Follows references through the stored rows, and through those that one transaction adds.
  private struct Finder {
    let homes: Homes
    let changes: [RowChange]
    let version: Int
    private var added: [Reference: [[SQLValue]: [SQLValue]]] = [:]

    init(homes: Homes, changes: [RowChange], version: Int) {
      (self.homes, self.changes, self.version) = (homes, changes, version)
    }

    /// Returns nil if the table has no rule.
    mutating func home(of row: [SQLValue], in table: Int) -> Home? {
      switch homes.rules[table] {
      case nil: nil
      case .column(let column): Home(root: nil, key: [row[column]])
      case .root: Home(root: table, key: homes.schema.tables[table].key.map { row[$0] })
      case .parent(let reference): home(ofParent: reference, row) ?? Home(root: nil, key: [.null])
      }
    }

    /// Returns nil if the row has no parent.
    mutating func home(ofParent reference: Reference, _ row: [SQLValue]) -> Home? {
      let key: [SQLValue] = reference.columns.map { row[$0] }
      guard !key.contains(.null) else { return nil }
      if let stored = homes.replay.rows.rows(
        of: reference.parent, where: reference.parentColumns, are: key, at: version
      ).first {
        return home(of: stored, in: reference.parent)
      }
      if added[reference] == nil {
        let rows: [[SQLValue]] = changes.filter { $0.table == reference.parent }.compactMap(\.after)
        added[reference] = Dictionary(
          rows.map { row in (reference.parentColumns.map { row[$0] }, row) }
        ) { first, _ in first }
      }
      return added[reference]?[key].flatMap { home(of: $0, in: reference.parent) }
    }
  }
}
