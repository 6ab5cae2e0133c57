// Generates the tests of a schema. This file has those of keys, UNIQUE constraints and foreign keys.

import Histories
import Relational
import SQLSyntax
import Simulation

/// Generates concurrent transactions that could break each constraint.
struct AuditPlanner {
  let schema: AuditSchema
  /// A fixture without rows. Each case works on a copy.
  let empty: Fixture

  init(_ schema: AuditSchema) throws(SQLError) {
    (self.schema, empty) = (schema, try Fixture(schema))
  }

  func tests(only: [Int]?) -> [AuditTest] {
    var tests: [AuditTest] = []
    for (index, table) in schema.tables.enumerated() where only?.contains(index) != false {
      tests += [replicationTest(index), keyTest(index)].compactMap(\.self)
      tests += table.uniques.map { test(of: $0, in: index) }
      tests += table.exclusions.map { test(of: $0, in: index) }
      tests += table.foreignKeys.map { test(of: $0, in: index) }
      tests += table.ownChecks.map { test(ofCheck: $0, named: $1, in: index) }
    }
    return tests
      + schema.triggers.filter {
        schema.table(named: $0.table).flatMap { only?.contains($0) } != false
      }.compactMap(test(ofTrigger:))
  }

  /// - Parameter kinds: The write of each region to the table.
  func makeCase(
    _ race: AuditCase.Race, on table: Int, _ kinds: Syntax.Write.Kind..., parent: Int? = nil,
    body: (inout Fixture) throws -> [String]
  ) -> AuditCase {
    let accesses: [Access] = zip([parent ?? table, table], kinds).map(Access.init)
    var plan = Result { () throws(Untestable) in try empty.plan(on: table, body) }
    if case .failure = plan, !schema.triggers.isEmpty {
      var stocked = empty
      stocked.hasReserves = true
      if let other = try? stocked.plan(on: table, body) { plan = .success(other) }
    }
    return AuditCase(race: race, accesses: accesses, plan: plan)
  }

  // MARK: Single writes

  /// Tests whether each kind of write replicates at all, if the table has a clause that could prevent that.
  private func replicationTest(_ index: Int) -> AuditTest? {
    let table: AuditTable = schema.tables[index]
    let clauses: [(isPresent: Bool, text: String)] = [
      (table.isUnlogged, "UNLOGGED"), (table.hasReplicaTriggers, "a trigger that fires on apply"),
      (table.replicaIdentity == .full, "REPLICA IDENTITY FULL"),
      (table.replicaIdentity == .nothing, "REPLICA IDENTITY NOTHING"),
      (
        !table.hasPrimaryKey && table.replicaIdentity == .primaryKey,
        table.declared.primaryKey == nil ? "no primary key" : "a DEFERRABLE primary key"
      ),
    ]
    let subject: String = clauses.filter(\.isPresent).map(\.text).joined(separator: ", ")
    guard !subject.isEmpty else { return nil }
    // A search by the whole row compares only the values that are not NULL.
    let incomparable: [Int] = table.types.indices.filter {
      table.replicaIdentity == .full && !table.types[$0].kind.hasEquality
    }
    let existing: RowRequest = RowRequest(table: index, number: 2, filled: Set(incomparable))
    let change = (try? empty.solver.row(existing)).flatMap { empty.change(of: $0, in: index) }
    var cases: [AuditCase] = [
      makeCase(.loneWrite, on: index, .insert) {
        [try $0.insertion(RowRequest(table: index, number: 3))]
      },
      makeCase(.loneWrite, on: index, .delete) { [table.deletion(of: try $0.store(existing))] },
    ]
    if let (column, values) = change {
      cases.append(
        makeCase(.loneWrite, on: index, .update) {
          [try $0.update($0.store(existing), in: index, column, to: values[0])]
        })
    }
    return AuditTest(
      kind: .replication, table: index, subject: subject, offset: schema.offset(of: index),
      cases: cases)
  }

  // MARK: Keys

  private func keyTest(_ index: Int) -> AuditTest {
    let table: AuditTable = schema.tables[index]
    // Cyclic foreign keys refer to the first row, so the second is the one that can be deleted.
    let existing: RowRequest = RowRequest(table: index, number: 2)
    let change = (try? empty.solver.row(existing)).flatMap { empty.change(of: $0, in: index) }
    let (race, generated): (AuditCase.Race, [Int]) = table.keySource
    var cases: [AuditCase] = [
      makeCase(race, on: index, .insert, .insert) { fixture in
        if race == .sameKey { try table.requireKnownDefaults(of: table.key) }
        let filled: Set<Int> = change.map { [$0.column] } ?? []
        let one: SampleRow = try fixture.prepare(
          RowRequest(table: index, number: 3, filled: filled))
        let shared: SampleRow = race == .sameKey || race == .countedKeys ? one.only(table.key) : [:]
        let other: SampleRow = try fixture.prepare(
          RowRequest(table: index, number: 4, fixed: shared, filled: filled))
        return [one, other].map { table.insertion(of: $0, without: generated) }
      }
    ]
    for race in [AuditCase.Race.updates, .updateAndDelete] {
      guard let (column, values) = change else { break }
      cases.append(
        makeCase(race, on: index, race == .updates ? .update : .delete, .update) { fixture in
          let row: SampleRow = try fixture.store(existing)
          let updates = try values.map { try fixture.update(row, in: index, column, to: $0) }
          return [race == .updates ? updates[0] : table.deletion(of: row)] + updates.suffix(1)
        })
    }
    let key: [Int] = table.hasPrimaryKey ? table.key : []
    return AuditTest(
      kind: table.hasPrimaryKey ? .primaryKey : .noPrimaryKey, table: index,
      subject: table.hasPrimaryKey ? "PRIMARY KEY (\(table.names(table.key)))" : "no primary key",
      offset: schema.offset(of: index, .primaryKey, columns: key), columns: key, cases: cases)
  }

  // MARK: UNIQUE

  private func test(of unique: SQLTable.Unique, in index: Int) -> AuditTest {
    let table: AuditTable = schema.tables[index]
    let columns: [Int] = table.columns(of: unique)
    let terms: [Clause] =
      unique.hasExpression
      ? unique.terms.map(table.clause)
      : unique.columns.map {
        Clause(table.sqlName(of: $0), Syntax.Expression(.column([table.columns[$0].name])))
      }
    let conditions: [Clause] =
      [unique.predicate.map(table.clause)].compactMap(\.self) + terms.map(\.isNotNull)
    func request(_ number: Int, _ fixed: SampleRow = [:]) -> RowRequest {
      var fixed: SampleRow = fixed
      // In a tree, each row would be its own parent by default. The test uses rows 1 to 4, so their parents are rows 5 to 8.
      for key in table.foreignKeys where key.parent == index {
        for (column, target) in zip(key.columns, key.parentColumns)
        where column != target && columns.contains(column) && fixed[column] == nil {
          fixed[column] = table.sample(target, number + 4, isKey: true)
        }
      }
      return RowRequest(
        table: index, number: number, fixed: fixed, filled: Set(columns), conditions: conditions)
    }
    let subject: String =
      "UNIQUE (\(unique.terms.joined(separator: ", ")))"
      + (unique.predicate.map { " WHERE \($0)" } ?? "")
    // A column with a generated default gets its value from there, as in a primary key.
    let own: [Int] = columns.filter { !table.isReference($0) }
    let (random, counted): ([Int], [Int]) = (
      own.filter(table.isLongAndRandom), own.filter(table.isCounted)
    )
    // An index that has the whole of a random key cannot collide either.
    let differing: [Int] =
      random
      + (table.keySource.race == .randomKeys && table.key.allSatisfy(columns.contains)
        ? table.key : [])
    let race: AuditCase.Race =
      !differing.isEmpty ? .randomKeys : counted.isEmpty ? .duplicateInserts : .countedKeys
    var test: AuditTest = AuditTest(
      kind: .unique, table: index, subject: subject,
      offset: schema.offset(of: index, .unique, columns: columns), columns: columns)
    test.cases = [
      makeCase(race, on: index, .insert, .insert) { fixture in
        if race == .duplicateInserts { try table.requireKnownDefaults(of: columns) }
        let one: SampleRow = try fixture.prepare(request(3))
        let other: SampleRow = try fixture.prepare(
          request(4, one.only(columns.filter { !differing.contains($0) })))
        return [one, other].map { table.insertion(of: $0, without: random + counted) }
      }
    ]
    guard race == .duplicateInserts else { return test }
    // Two rows differ in one indexed column, and both get a third value in it.
    let free: [Int] =
      table.key.allSatisfy(columns.contains) ? [] : columns.filter { !table.key.contains($0) }
    let updates: [AuditCase] = free.reversed().map { column in
      makeCase(.duplicateUpdates, on: index, .update, .update) { fixture in
        let one: SampleRow = try fixture.store(request(1))
        let shared: SampleRow = one.only(columns.filter { $0 != column })
        let other: SampleRow = try fixture.store(request(2, shared))
        let value: Datum = try fixture.prepare(request(3, shared))[column] ?? .null
        guard value != one[column], value != other[column] else {
          throw Untestable("no three different values of \(table.columns[column].name) were found")
        }
        return [one, other].map { table.update(of: $0, column, to: value.literal) }
      }
    }
    test.cases += [updates.first { (try? $0.plan.get()) != nil } ?? updates.first].compactMap(
      \.self)
    return test
  }

  private func test(of exclusion: AuditTable.Exclusion, in index: Int) -> AuditTest {
    let table: AuditTable = schema.tables[index]
    var request = RowRequest(
      table: index, number: 3, filled: Set(exclusion.columns),
      conditions: [exclusion.predicate].compactMap(\.self) + exclusion.orderedBounds)
    let race = makeCase(.overlap, on: index, .insert, .insert) { fixture in
      let one = try fixture.prepare(request)
      (request.number, request.fixed) = (4, one.only(exclusion.columns))
      let inserts = [table.insertion(of: one), try fixture.insertion(request)]
      if fixture.accepts(inserts) {
        throw Untestable("no two rows were found that exclude each other")
      }
      return inserts
    }
    return AuditTest(
      kind: .exclusion, table: index, subject: exclusion.subject,
      offset: schema.offset(of: index, .exclusion, columns: exclusion.columns),
      columns: exclusion.columns, cases: [race])
  }

  // MARK: Foreign keys

  private func test(of key: SQLTable.ForeignKey, in index: Int) -> AuditTest {
    let (table, parent): (AuditTable, AuditTable) = (
      schema.tables[index], schema.tables[key.parent]
    )
    let race: AuditCase = makeCase(.orphan, on: index, .delete, .insert, parent: key.parent) {
      fixture in
      // Other foreign keys refer to the first row, so the second can be deleted.
      let target: SampleRow = try fixture.store(RowRequest(table: key.parent, number: 2))
      let values: [Datum] = key.parentColumns.map { target[$0] ?? .null }
      guard !values.contains(.null), !key.columns.contains(where: { table.columns[$0].isGenerated })
      else { throw Untestable("the foreign key uses a generated column") }
      let fixed: SampleRow = SampleRow(zip(key.columns, values)) { first, _ in first }
      let stored: Int = fixture.data.count
      let child: SampleRow = try fixture.prepare(RowRequest(table: index, number: 3, fixed: fixed))
      let deletion: String = parent.deletion(of: target)
      // The child's other parents can refer to the target too, as with a tenant. They are then inserted together with the child.
      let isBlocked = fixture.data.count > stored && !fixture.accepts([deletion])
      fixture.written = [key.parent]
      let others = isBlocked ? fixture.removeData(from: stored) : []
      return [deletion, (others + [table.insertion(of: child)]).joined(separator: "; ")]
    }
    let action: String = key.onDelete == "NO ACTION" ? "" : " ON DELETE \(key.onDelete)"
    return AuditTest(
      kind: .foreignKey, table: index,
      subject: "FOREIGN KEY (\(table.names(key.columns))) REFERENCES \(parent.name)\(action)",
      offset: schema.offset(of: index, .foreignKey, columns: key.columns), columns: key.columns,
      cases: [race])
  }
}
