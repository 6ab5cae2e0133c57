// The test of a CHECK constraint: two updates that are valid alone and invalid together.

import Histories
import Relational
import SQLSyntax
import Simulation

extension AuditPlanner {
  /// The number of rows that are tried for one case.
  private static let mostRows: Int = 1_200

  func test(ofCheck check: Clause, named subject: String, in index: Int) -> AuditTest {
    let table: AuditTable = schema.tables[index]
    let columns: [Int] = table.columns(in: check.outline).filter { !table.key.contains($0) }
    let request: RowRequest = RowRequest(table: index, number: 1, filled: Set(columns))
    var cases: [AuditCase] = []
    if let row = try? empty.solver.row(request) {
      cases = [
        increments(check, columns, row, index), differentColumns(check, columns, row, index),
      ]
      .compactMap(\.self).filter { (try? $0.plan.get()) != nil }
    }
    let reason: String = "no two updates were found that are valid alone and invalid together"
    let update: Access = Access(table: index, kind: .update)
    let merged: AuditCase = AuditCase(
      race: .columns, accesses: [update, update], plan: .failure(Untestable(reason)),
      needsMerging: true)
    return AuditTest(
      kind: .check, table: index, subject: subject,
      offset: schema.offset(of: index, .check, columns: table.columns(in: check.outline)),
      columns: columns,
      cases: cases.isEmpty ? [merged] : cases)
  }

  private func violates(_ check: Clause, _ row: SampleRow, _ table: Int) -> Bool {
    (try? empty.solver.failures(of: row, in: table))?.contains(check) ?? false
  }

  /// Finds a number that is one step from the limit, and takes that step in both regions.
  private func increments(_ check: Clause, _ columns: [Int], _ row: SampleRow, _ index: Int)
    -> AuditCase?
  {
    let table: AuditTable = schema.tables[index]
    guard check.outline.hasInequality else { return nil }
    for column in columns where table.columns[column].isNumber && !table.isReference(column) {
      let limits: [Int64] =
        (empty.solver.candidates(column, of: index, for: check.outline, number: 1)
        + columns.compactMap { row[$0] }).compactMap(\.integer)
      for start in limits.flatMap({ [$0, $0 + 1, $0 - 1] }).distinct.prefix(40) {
        func moved(_ steps: Int64) -> SampleRow { row.setting(column, to: .integer(start + steps)) }
        guard empty.solver.isValid(moved(0), in: index) else { continue }
        for step: Int64 in [-1, 1]
        where violates(check, moved(2 * step), index)
          && empty.solver.isValid(moved(step), in: index)
        {
          return makeCase(.increments, on: index, .update, .update) { fixture in
            let stored: SampleRow = try fixture.store(
              RowRequest(table: index, number: 1, fixed: moved(0)))
            let value: String = "\(table.sqlName(of: column)) \(step < 0 ? "-" : "+") 1"
            let sql: String = table.update(of: stored, column, to: value)
            return [sql, sql]
          }
        }
      }
    }
    return nil
  }

  private func differentColumns(_ check: Clause, _ columns: [Int], _ row: SampleRow, _ index: Int)
    -> AuditCase?
  {
    guard columns.count > 1 else { return nil }
    let table: AuditTable = schema.tables[index]
    let changes: [(column: Int, value: Datum)] = columns.flatMap { column in
      let values: [Datum] = empty.solver.candidates(
        column, of: index, for: check.outline, number: 1)
      return (values.prefix(7) + values.dropFirst(7).suffix(1)).map { (column, $0) }
    }
    var attempts: Int = 0
    func validChanges(of row: SampleRow) -> [(column: Int, value: Datum)] {
      attempts += changes.count
      return changes.filter {
        row[$0.column] != $0.value
          && empty.solver.isValid(row.setting($0.column, to: $0.value), in: index)
      }
    }
    for start in [row]
      + validChanges(of: row).reversed().map({ row.setting($0.column, to: $0.value) })
    {
      let valid: [(column: Int, value: Datum)] = validChanges(of: start)
      for one in valid {
        for other in valid where one.column < other.column {
          attempts += 1
          guard attempts < Self.mostRows else { return nil }
          let both: SampleRow = start.setting(one.column, to: one.value)
            .setting(other.column, to: other.value)
          guard violates(check, both, index) else { continue }
          return makeCase(.columns, on: index, .update, .update) { fixture in
            let stored: SampleRow = try fixture.store(
              RowRequest(table: index, number: 1, fixed: start))
            try fixture.storeParents(of: both, in: index)
            return [one, other].map { table.update(of: stored, $0.column, to: $0.value.literal) }
          }
        }
      }
    }
    return nil
  }
}
