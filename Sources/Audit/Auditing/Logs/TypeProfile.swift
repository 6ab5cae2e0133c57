// Sorts the transactions of a log by their statements, and describes what each sort reads and writes.

import SQLExecution
import SQLSyntax
import SQLTypes
import StatementLogs
import Support

/// One variant of a type: the transactions with the same statements, apart from their values and repetitions.
final class TypeProfile {
  /// The number of transactions whose reads are run.
  private static let mostSamples: Int = 40

  let shapes: [String]
  let entries: [LogReplay.Entry]
  /// Plans and baselines of 0.3.0 have it, so the rule for it cannot change.
  private(set) var name: String = ""
  /// Its writes, also those of triggers and cascades, and those that matched no row.
  private(set) var accesses: Set<Access> = []
  /// The writes of its own statements, in order.
  private(set) var statedWrites: [Access] = []
  /// The columns to which it gives a new value.
  private(set) var writtenColumns: Set<ColumnPlace> = []
  /// Those of them that its updates change.
  private(set) var updatedColumns: Set<ColumnPlace> = []
  /// The tables that it or its triggers may read.
  private(set) var readTables: Set<Int> = []
  private var chosen: [LogReplay.Entry] = []
  private(set) lazy var samples: [Trace] = chosen.compactMap { replay.trace(of: $0) }
  private(set) lazy var dependences: Dependences = Dependences(samples, replay.statements)
  /// The columns in which it writes only new values: from a sequence, random ones, or keys of its own new rows.
  private(set) var freshColumns: Set<ColumnPlace> = []
  /// The weakest level of its transactions.
  let isolation: IsolationLevel
  private let replay: LogReplay
  /// The sequences from which it takes values.
  private(set) lazy var sequences: Set<String> = Set(
    entries.lazy.flatMap(\.draws).map(\.sequence.name))
  private(set) lazy var searches: Set<Trace.Search> = Set(samples.flatMap(\.searches))
  /// The values of each sample.
  private(set) lazy var rootedValues: [[RootedValue]] = samples.map {
    replay.statements.rootedValues(
      of: $0.changes, $0.entry.transaction.statements.dropFirst($0.entry.checks.count))
  }
  /// The same transactions, each with the earlier queries on which it can depend.
  private lazy var checked: TypeProfile? = changed(
    to: writes ? EarlierReads(replay: replay).added(to: samples.map(\.entry)) : [])
  /// The same transactions, without the queries after their last write.
  private lazy var trimmed: TypeProfile? = changed(
    to: (writes ? samples : []).map { sample in
      var entry: LogReplay.Entry = sample.entry
      entry.transaction.statements.removeLast(finalQueries(of: entry).count)
      return entry
    })

  var writes: Bool { !accesses.isEmpty }
  var dependsOnOpaqueValue: Bool { samples.contains(where: \.hasGuessed) }
  private(set) var writtenTables: Set<Int> = []

  private(set) lazy var id: String = Array(shapes.joined(separator: ";").utf8).checksum

  /// - Parameter chosen: The samples. By default they are the first transactions, and others from all over the log.
  private init(
    _ shapes: [String], _ entries: [LogReplay.Entry], _ replay: LogReplay,
    chosen: [LogReplay.Entry]? = nil
  ) {
    (self.shapes, self.entries, self.replay) = (shapes, entries, replay)
    isolation =
      entries.lazy.map { $0.transaction.isolation ?? .readCommitted }.min() ?? .readCommitted
    let (statements, schema): (LogStatements, AuditSchema) = (
      replay.statements, replay.statements.schema
    )
    for statement in entries[0].transaction.statements {
      let writes = (try? statements.prepare(statement).usage.writes) ?? []
      statedWrites = (statedWrites + writes.map { Access(table: $0.table, kind: $0.kind) }).distinct
    }
    for statement in (chosen ?? [entries[0]]).lazy.flatMap(\.transaction.statements) {
      readTables.formUnion(statements[statement.template].searchedTables)
    }
    for change in entries.lazy.flatMap(\.changes) {
      accesses.insert(change.access)
      guard let after = change.after else { continue }
      for column in schema.tables[change.table].types.indices
      where after[column] != change.before?[column] ?? .null {
        writtenColumns.insert(ColumnPlace(table: change.table, column: column))
        if change.before != nil {
          updatedColumns.insert(ColumnPlace(table: change.table, column: column))
        }
      }
    }
    accesses.formUnion(statedWrites)
    writtenTables = Set(accesses.map(\.table))
    for table in writtenTables {
      for usage in statements.model.tables[table].triggerUsages {
        readTables.formUnion(usage.searchedTables)
      }
    }
    let changing: [LogReplay.Entry] = entries.filter { !$0.changes.isEmpty }
    let pool: [LogReplay.Entry] = changing.isEmpty ? entries : changing
    let half: Int = Self.mostSamples / 2
    let places: [Int] =
      (Array(pool.indices.prefix(half)) + (0..<half).map { $0 * pool.count / half }).distinct
      .sorted()
    self.chosen = chosen ?? places.map { pool[$0] }
    guard writes else { return }
    findFreshColumns(statements, drawn: drawnColumns(statements))
    findLookups()
  }

  /// Returns nil if the samples have the statements that they had.
  private func changed(to chosen: [LogReplay.Entry]) -> TypeProfile? {
    guard
      zip(chosen, samples).contains(where: { $0.transaction.statements.count != $1.steps.count })
    else { return nil }
    let other: TypeProfile = TypeProfile(shapes, entries, replay, chosen: chosen)
    other.name = name
    return other
  }

  var withEarlierReads: TypeProfile { checked ?? self }
  var withoutFinalQueries: TypeProfile { trimmed ?? self }

  private func finalQueries(of entry: LogReplay.Entry) -> [LoggedStatement] {
    writes
      ? entry.transaction.statements.reversed().prefix { !replay.statements[$0.template].mayWrite }
      : []
  }

  /// Whether it ends with queries that seem to decide nothing: they read none of its writes, and it never rolls back after them.
  var seemsToReadItsResponse: Bool {
    let queries: [LoggedStatement] = samples.flatMap { finalQueries(of: $0.entry) }
    return !queries.isEmpty && !replay.abandoned.contains(Set(shapes))
      && queries.allSatisfy {
        writtenTables.isDisjoint(with: replay.statements[$0.template].tables)
      }
  }

  /// A value that the application looks for before it inserts it can exist already, however random it seems.
  private func findLookups() {
    func values(in statement: LoggedStatement, _ use: StatementTemplate.Slot.Use) -> [(
      place: ColumnPlace, value: String
    )] {
      replay.statements[statement.template].columns.enumerated().compactMap { slot, place in
        guard statement.template.slots[slot].use == use, let place,
          let value = statement.values[slot]
        else { return nil }
        return (place, value)
      }
    }
    func lookups(in all: some Sequence<LoggedStatement>) -> [(place: ColumnPlace, value: String)] {
      all.filter { $0.template.verb == "select" }.flatMap { values(in: $0, .compared) }
    }
    for entry in samples.map(\.entry) {
      let own: [LoggedStatement] = Array(entry.transaction.statements.prefix(50))
      for (index, statement) in own.enumerated() where statement.template.verb == "insert" {
        let inside: [(place: ColumnPlace, value: String)] = lookups(in: own[..<index])
        let inserted: [(place: ColumnPlace, value: String)] = values(in: statement, .inserted)
        let arbiters: Substring =
          statement.template.shape.firstRange(of: "on conflict (").map {
            statement.template.shape[$0.upperBound...].prefix { $0 != ")" }
          } ?? ""
        for pair in inserted
        where !replay.statements.schema.tables[pair.place.table].isRandom(pair.place.column) {
          let name: String = replay.statements.schema.tables[pair.place.table].columns[
            pair.place.column
          ].name
          let isArbiter: Bool = arbiters.split { !$0.isLetter && !$0.isNumber && $0 != "_" }
            .contains { $0 == name }
          if isArbiter || inside.contains(where: { $0 == pair }),
            replay.statements.root(of: pair.place) == pair.place
          {
            freshColumns.remove(pair.place)
          }
        }
      }
    }
  }

  /// Whether one of its writes tests an aggregate, which shows in its result only at the limit.
  private(set) lazy var hasHiddenLimit: Bool =
    shapes.contains { shape in
      !shape.hasPrefix("select")
        && shape.firstRange(of: " where ").map { start in
          ["count (", "sum ("].contains { shape[start.upperBound...].contains($0) }
        } == true
    }

  /// The columns in which it inserts a result of `nextval`.
  private func drawnColumns(_ statements: LogStatements) -> Set<ColumnPlace> {
    guard let steps = samples.first?.steps else { return [] }
    var found: Set<ColumnPlace> = []
    for template in steps.map(\.statement.template) {
      for case (let slot, let place?) in statements[template].columns.enumerated()
      where template.slots[slot].use == .inserted && statements.root(of: place) == place {
        guard let dependence = dependences.byRole[SlotRole(template, slot)],
          dependence.kind == .same,
          let source = dependence.source(in: steps),
          statements[steps[source].statement.template].onlyDraws
        else { continue }
        found.insert(place)
      }
    }
    // An insert can also call nextval itself. The column then has no literal.
    for template in steps.map(\.statement.template)
    where template.verb == "insert" && template.calls.contains("nextval") {
      let own: [ColumnPlace?] = statements[template].columns
      for place in writtenColumns
      where place.table == statements[template].prepared?.usage.writes.first?.table
        && !own.contains(place)
      {
        let isDrawn: Bool = samples.allSatisfy { sample in
          sample.changes.filter { $0.table == place.table && $0.before == nil }.allSatisfy {
            change in
            sample.entry.draws.contains { .integer($0.value) == change.after?[place.column] }
          }
        }
        if isDrawn, statements.schema.identifying[place.table].contains(place.column),
          statements.root(of: place) == place
        {
          found.insert(place)
        }
      }
    }
    statements.drawnColumns.formUnion(found)
    return found
  }

  private func findFreshColumns(_ statements: LogStatements, drawn drawnColumns: Set<ColumnPlace>) {
    var stale: Set<ColumnPlace> = []
    for trace in samples {
      var (fresh, others): ([ColumnPlace: Set<SQLValue>], [(ColumnPlace, SQLValue)]) = ([:], [])
      let drawn: Set<SQLValue> = Set(trace.entry.draws.map { .integer($0.value) })
      for change in trace.changes {
        let table: AuditTable = statements.schema.tables[change.table]
        for column in table.types.indices where change.changes([column]) {
          guard let value = change.after?[column], !value.isNull else { continue }
          let place: ColumnPlace = ColumnPlace(table: change.table, column: column)
          let isForeign: Bool =
            statements.root(of: place) != place
            || table.hasPrimaryKey && table.key.count > 1 && table.key.contains(column)
              && table.types[column].kind == .uuid && !table.isRandom(column)
          if !isForeign,
            drawn.contains(value) && (table.isCounted(column) || drawnColumns.contains(place))
              || statements.text(of: value, in: place)?.looksRandom == true
          {
            fresh[place, default: []].insert(value)
          } else {
            others.append((place, value))
          }
        }
      }
      for (place, value) in others where fresh[statements.root(of: place)]?.contains(value) != true
      { stale.insert(place) }
    }
    freshColumns = samples.isEmpty ? [] : writtenColumns.subtracting(stale)
  }

  /// Whether it can give some columns of a table values that another transaction has too.
  func mayRepeat(_ columns: [Int], in table: Int, by kind: Syntax.Write.Kind? = nil) -> Bool {
    let places: [ColumnPlace] = columns.map { ColumnPlace(table: table, column: $0) }
    return places.contains(where: (kind == .update ? updatedColumns : writtenColumns).contains)
      && !places.contains(where: freshColumns.contains)
  }

  /// Returns the variants of a log, the most frequent first.
  static func all(in replay: LogReplay) -> [TypeProfile] {
    var (groups, order): ([[String]: [LogReplay.Entry]], [[String]]) = ([:], [])
    for entry in replay.entries where entry.isTested {
      let shapes: [String] = entry.transaction.statements.map {
        replay.statements[$0.template].shape
      }.distinct
      if groups[shapes] == nil { order.append(shapes) }
      groups[shapes, default: []].append(entry)
    }
    let all: [TypeProfile] = order.map { TypeProfile($0, groups[$0] ?? [], replay) }
    // Each level of detail is used only for the names that are still ambiguous.
    for detail in 0...3 {
      for group in Dictionary(grouping: all, by: \.name).values where group.count > 1 || detail == 0
      {
        let names: [String] = group.map { $0.name(detail: detail, replay.statements) }
        guard detail % 3 == 0 || Set(names).count > 1 else { continue }
        for (type, name) in zip(group, names) { type.name = name }
      }
    }
    return all.sorted { $0.entries.count > $1.entries.count }
  }

  private func name(detail: Int, _ statements: LogStatements) -> String {
    guard detail < 3 else { return "\(name) #\(id.prefix(6))" }
    func list(_ items: [String], separator: String = ", ") -> String {
      (items.prefix(3) + (items.count > 3 ? ["\(items.count - 3) more"] : [])).joined(
        separator: separator)
    }
    let all: [StatementTemplate] = entries[0].transaction.statements.map(\.template)
    let queries: [StatementTemplate] = all.filter { !statements[$0].mayWrite }
    let read: [String] = queries.flatMap { statements[$0].tables }.distinct.map {
      statements.schema.tables[$0].name
    }
    guard !statedWrites.isEmpty else {
      let keys: [String] = queries.flatMap(\.slots).compactMap(\.column).distinct
      let verb: String = queries.count < all.count ? all[0].verb : "read"
      let tables: [String] = all.flatMap { statements[$0].tables }.distinct.map {
        statements.schema.tables[$0].name
      }
      return "\(verb) \(tables.isEmpty ? "no table" : list(tables))"
        + (detail > 0 && !keys.isEmpty ? " by \(list(keys))" : "")
    }
    let parts: [String] = statedWrites.map { access in
      let table: AuditTable = statements.schema.tables[access.table]
      let columns: [String] = updatedColumns.filter { $0.table == access.table }.sorted().map {
        table.columns[$0.column].name
      }
      let isDetailed: Bool = detail > 0 && access.kind == .update && !columns.isEmpty
      return "\(access.kind.rawValue) \(table.name)" + (isDetailed ? " (\(list(columns)))" : "")
    }
    return list(parts, separator: " + ")
      + (detail > 1 && !read.isEmpty ? " after reading \(list(read))" : "")
  }
}
