// The test of a trigger. Both regions fire it for different rows with the same parents and values,
// so that any conflict comes from the trigger.

import Histories
import Relational
import SQLSyntax
import Simulation

extension AuditPlanner {
  /// Two transactions, each with a condition that is true after it has run.
  private struct Pair {
    var fixture: Fixture
    var statements: [String] = []
    var effects: [String] = []
  }

  private static let mostPairs: Int = 120

  func test(ofTrigger trigger: UserDatabase.Object) -> AuditTest {
    let cases: [AuditCase]
    do { cases = try self.cases(of: trigger) } catch {
      cases = [AuditCase(race: .firing, plan: .failure(error))]
    }
    return AuditTest(
      kind: .trigger, table: trigger.table, subject: "TRIGGER \(trigger.name)", cases: cases)
  }

  private func cases(of trigger: UserDatabase.Object) throws(Untestable) -> [AuditCase] {
    guard let index = schema.tables.table(named: trigger.table) else {
      throw Untestable("the audit does not write to views")
    }
    let tokens: [Lexeme] = Lexeme.all(in: trigger.sql, dialect: .sqlite)
    let keys: [String] = tokens.map(\.key)
    let event: String = keys.first { ["insert", "update", "delete"].contains($0) } ?? ""
    let isGuard: Bool = keys.contains("raise")
    let writes: Bool = keys.drop { $0 != "begin" }.contains {
      ["insert", "replace", "update", "delete"].contains($0)
    }
    var (firing, guarded): (AuditCase?, AuditCase?) = (nil, nil)
    var (failure, anyCommits): (Untestable?, Bool) = (nil, false)
    try eachPair(for: trigger.sql, event, index, isGuard: isGuard) { pair in
      let (fixture, one, other) = (pair.fixture, pair.statements[0], pair.statements[1])
      let changes: Int
      do throws(Untestable) {
        changes = try fixture.attempt([one])
        try fixture.attempt([other])
      } catch {
        failure = failure ?? error
        return true
      }
      anyCommits = true
      let drop: String = "DROP TRIGGER \(trigger.name.quotedName)"
      if isGuard, guarded == nil, (try? fixture.attempt([one, other])) == nil,
        (try? fixture.attempt([other, one])) == nil,
        (try? fixture.attempt([drop, one, other])) != nil
      {
        let invariant: String =
          "SELECT 'both writes committed' AS violation WHERE "
          + pair.effects.joined(separator: " AND ")
        guarded = makeCase(.guarded) { _ in
          try fixture.plan(one, other, on: index, invariant: invariant)
        }
      }
      if writes, firing == nil, changes > 1, (try? fixture.attempt([drop, one])) != changes {
        firing = makeCase(.firing) { _ in try fixture.plan(one, other, on: index) }
      }
      return (isGuard && guarded == nil) || (writes && firing == nil)
    }
    let cases: [AuditCase] = [guarded, firing].compactMap(\.self)
    guard cases.isEmpty else { return cases }
    if let failure, !anyCommits { throw failure }
    throw Untestable(
      isGuard
        ? "no two writes were found that the trigger accepts alone and rejects together"
        : "no write was found for which the trigger changes a row")
  }

  /// Proposes pairs of transactions until `body` returns false.
  private func eachPair(
    for sql: String, _ event: String, _ index: Int, isGuard: Bool, _ body: (Pair) -> Bool
  ) throws(Untestable) {
    let table: SQLTable = schema.tables[index]
    var base: Fixture = empty
    base.focus = sql
    for other in schema.tables(in: sql) where other != index {
      var extended: Fixture = base
      guard (try? extended.store(RowRequest(table: other, number: 1))) != nil,
        (try? extended.attempt([])) != nil
      else { continue }
      base = extended
    }
    let model: SampleRow = try base.prepare(RowRequest(table: index, number: 1))
    // The rows differ in one column of each unique index, and are otherwise equal.
    let indexes: [[Int]] = [table.key] + table.uniques.map { schema.columns(of: $0, in: index) }
    let distinct: [Int] = indexes.compactMap { $0.last { !table.isReference($0) } ?? $0.last }
    let shared: SampleRow = model.filter { !distinct.contains($0.key) }
    var mentioned: [Int] = schema.columns(in: sql, of: index).filter { !table.key.contains($0) }
    if event == "update", let change = base.change(of: model, in: index) {
      mentioned.append(change.column)
    }
    var variations: [SampleRow] = event == "update" ? [] : [[:]]
    for column in mentioned.distinct where event == "update" || !distinct.contains(column) {
      let values: [Datum] = empty.solver.candidates(column, of: index, for: sql, number: 2)
      // A column without a foreign key may still hold the key of another table's first row.
      let key: [Datum] = table.columns[column].isNumber ? [.integer(101)] : []
      variations += (values.prefix(12) + key).map { [column: $0] }
    }
    // A trigger that allows N rows is tested with N - 1 rows.
    let limits: [Int] = Lexeme.all(in: sql, dialect: .sqlite).filter { $0.kind == .number }
      .compactMap {
        Int($0.text)
      }
    let counts: [Int] =
      isGuard ? limits.filter { (1...20).contains($0) }.flatMap { [$0 - 1, $0] } : []
    let attempts: [(Int, SampleRow)] = ([0] + counts).distinct.flatMap { count in
      variations.prefix(count == 0 ? Self.mostPairs / 2 : 8).map { (count, $0) }
    }
    for (count, variation) in attempts.prefix(Self.mostPairs) {
      guard let pair = try? pair(event, index, base, shared, variation, extraRows: count) else {
        continue
      }
      guard body(pair) else { return }
    }
  }

  private func pair(
    _ event: String, _ index: Int, _ base: Fixture, _ shared: SampleRow, _ variation: SampleRow,
    extraRows: Int
  ) throws(Untestable) -> Pair {
    let table: SQLTable = schema.tables[index]
    var pair: Pair = Pair(fixture: base)
    let fixed: SampleRow = event == "update" ? shared : shared.merging(variation) { $1 }
    for number in 0..<extraRows {
      try pair.fixture.store(RowRequest(table: index, number: 10 + number, fixed: fixed))
    }
    for number in [3, 4] {
      let request: RowRequest = RowRequest(table: index, number: number, fixed: fixed)
      let row: SampleRow =
        try event == "insert" ? pair.fixture.prepare(request) : pair.fixture.store(request)
      let query: String = "SELECT 1 FROM \(table.name.quotedName) WHERE \(table.selection(of: row))"
      if event == "update", let (column, value) = variation.first {
        try pair.fixture.storeParents(of: row.setting(column, to: value), in: index)
        guard row[column] != value else { throw Untestable("the update changes nothing") }
        pair.statements.append(table.update(of: row, column, to: value.literal))
        pair.effects.append(
          "EXISTS (\(query) AND \(table.columns[column].name.quotedName) IS \(value.literal))")
      } else if event == "insert" {
        pair.statements.append(table.insertion(of: row))
        // Without a key the two rows are equal, so they are counted.
        pair.effects.append(
          "EXISTS (\(query)\(table.hasPrimaryKey ? "" : " LIMIT 1 OFFSET \(extraRows + 1)"))")
      } else {
        pair.statements.append(table.deletion(of: row))
        pair.effects.append("NOT EXISTS (\(query))")
      }
    }
    return pair
  }
}
