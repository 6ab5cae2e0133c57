// Generates the tests of a schema. This file has those of keys, UNIQUE constraints and foreign keys.

import Histories
import Relational
import Simulation

/// Generates concurrent transactions that could break each constraint.
struct AuditPlanner {
  let schema: AuditSchema
  /// A fixture without rows. Each case works on a copy.
  let empty: Fixture

  init(_ database: UserDatabase) throws(SQLError) {
    schema = AuditSchema(database)
    empty = try Fixture(schema)
  }

  func tests() -> [AuditTest] {
    var tests: [AuditTest] = []
    for (index, table) in schema.tables.enumerated() {
      tests.append(keyTest(index))
      tests += table.uniques.map { test(of: $0, in: index) }
      tests += table.foreignKeys.map { test(of: $0, in: index) }
      tests += table.checks.map { test(ofCheck: $0, in: index) }
    }
    return tests + schema.triggers.map(test(ofTrigger:))
  }

  func makeCase(_ race: AuditCase.Race, _ body: (inout Fixture) throws -> AuditPlan) -> AuditCase {
    var fixture: Fixture = empty
    do { return AuditCase(race: race, plan: .success(try body(&fixture))) } catch {
      fixture = empty
      fixture.hasReserves = true
      if !schema.triggers.isEmpty, let plan = try? body(&fixture) {
        return AuditCase(race: race, plan: .success(plan))
      }
      return AuditCase(race: race, plan: .failure(error as? Untestable ?? Untestable("\(error)")))
    }
  }

  // MARK: Keys

  private func keyTest(_ index: Int) -> AuditTest {
    let table: SQLTable = schema.tables[index]
    // Cyclic foreign keys refer to the first row, so the second is the one that can be deleted.
    let existing: RowRequest = RowRequest(table: index, number: 2)
    let change = (try? empty.solver.row(existing)).flatMap { empty.change(of: $0, in: index) }
    let (race, generated): (AuditCase.Race, [Int]) = table.keySource
    var cases: [AuditCase] = [
      makeCase(race) { fixture in
        let filled: Set<Int> = change.map { [$0.column] } ?? []
        let one: SampleRow = try fixture.prepare(
          RowRequest(table: index, number: 3, filled: filled))
        let shared: SampleRow = race == .sameKey || race == .countedKeys ? one.only(table.key) : [:]
        let other: SampleRow = try fixture.prepare(
          RowRequest(table: index, number: 4, fixed: shared, filled: filled))
        let inserts: [String] = [one, other].map { row in
          table.insertion(of: row.filter { !generated.contains($0.key) })
        }
        return try fixture.plan(inserts[0], inserts[1], on: index)
      }
    ]
    for race in [AuditCase.Race.updates, .updateAndDelete] {
      guard let (column, values) = change else { break }
      cases.append(
        makeCase(race) { fixture in
          let row: SampleRow = try fixture.store(existing)
          for value in values {
            try fixture.storeParents(of: row.setting(column, to: value), in: index)
          }
          let updates: [String] = values.map { table.update(of: row, column, to: $0.literal) }
          let earlier: String = race == .updates ? updates[0] : table.deletion(of: row)
          return try fixture.plan(earlier, updates[updates.count - 1], on: index)
        })
    }
    return AuditTest(
      kind: table.hasPrimaryKey ? .primaryKey : .noPrimaryKey, table: table.name,
      subject: table.hasPrimaryKey ? "PRIMARY KEY (\(table.names(table.key)))" : "no primary key",
      cases: cases)
  }

  // MARK: UNIQUE

  private func test(of unique: SQLTable.Unique, in index: Int) -> AuditTest {
    let table: SQLTable = schema.tables[index]
    let columns: [Int] = schema.columns(of: unique, in: index)
    let terms: [String] = unique.hasExpression ? unique.terms : unique.terms.map(\.quotedName)
    let conditions: [String] =
      [unique.predicate].compactMap(\.self) + terms.map { "(\($0)) NOT NULL" }
    func request(_ number: Int, _ fixed: SampleRow = [:]) -> RowRequest {
      RowRequest(
        table: index, number: number, fixed: fixed, filled: Set(columns), conditions: conditions)
    }
    var cases: [AuditCase] = [
      makeCase(.duplicateInserts) { fixture in
        let one: SampleRow = try fixture.prepare(request(3))
        let other: SampleRow = try fixture.prepare(request(4, one.only(columns)))
        return try fixture.plan(table.insertion(of: one), table.insertion(of: other), on: index)
      }
    ]
    // Two rows differ in one indexed column, and both get a third value in it.
    let free: [Int] =
      table.key.allSatisfy(columns.contains) ? [] : columns.filter { !table.key.contains($0) }
    let updates: [AuditCase] = free.reversed().map { column in
      makeCase(.duplicateUpdates) { fixture in
        let one: SampleRow = try fixture.store(request(1))
        let shared: SampleRow = one.only(columns.filter { $0 != column })
        let other: SampleRow = try fixture.store(request(2, shared))
        let value: Datum = try fixture.prepare(request(3, shared))[column] ?? .null
        guard value != one[column], value != other[column] else {
          throw Untestable("no three different values of \(table.columns[column].name) were found")
        }
        return try fixture.plan(
          table.update(of: one, column, to: value.literal),
          table.update(of: other, column, to: value.literal), on: index)
      }
    }
    cases += [updates.first { (try? $0.plan.get()) != nil } ?? updates.first].compactMap(\.self)
    let subject: String =
      "UNIQUE (\(unique.terms.joined(separator: ", ")))"
      + (unique.predicate.map { " WHERE \($0)" } ?? "")
    return AuditTest(kind: .unique, table: table.name, subject: subject, cases: cases)
  }

  // MARK: Foreign keys

  private func test(of key: SQLTable.ForeignKey, in index: Int) -> AuditTest {
    let (table, parent): (SQLTable, SQLTable) = (schema.tables[index], schema.tables[key.parent])
    let race: AuditCase = makeCase(.orphan) { fixture in
      // Other foreign keys refer to the first row, so the second can be deleted.
      let target: SampleRow = try fixture.store(RowRequest(table: key.parent, number: 2))
      let values: [Datum] = key.parentColumns.map { target[$0] ?? .null }
      guard !values.contains(.null), !key.columns.contains(where: { table.columns[$0].isGenerated })
      else { throw Untestable("the foreign key uses a generated column") }
      let fixed: SampleRow = SampleRow(zip(key.columns, values)) { first, _ in first }
      let child: SampleRow = try fixture.prepare(RowRequest(table: index, number: 3, fixed: fixed))
      return try fixture.plan(parent.deletion(of: target), table.insertion(of: child), on: index)
    }
    let action: String = key.onDelete == "NO ACTION" ? "" : " ON DELETE \(key.onDelete)"
    return AuditTest(
      kind: .foreignKey, table: table.name,
      subject: "FOREIGN KEY (\(table.names(key.columns))) REFERENCES \(parent.name)\(action)",
      cases: [race])
  }
}

extension SQLTable {
  /// How two inserts get their keys, and the key columns that the database fills.
  var keySource: (race: AuditCase.Race, generated: [Int]) {
    guard hasPrimaryKey else { return (.inserts, []) }
    let own: [Int] = key.filter { !isReference($0) }
    func calling(_ functions: String...) -> [Int] {
      own.filter { column in
        functions.contains { columns[column].defaultValue?.lowercased().contains($0) ?? false }
      }
    }
    let (random, counted): ([Int], [Int]) = (calling("uuid(", "random"), calling("nextval("))
    if !random.isEmpty || own.contains(where: { columns[$0].type.contains("UUID") }) {
      return (.randomKeys, random)
    }
    // A key without an index is the rowid.
    if keyCollations.isEmpty, !own.isEmpty { return (.countedKeys, own) }
    return counted.isEmpty ? (.sameKey, []) : (.countedKeys, counted)
  }
}
