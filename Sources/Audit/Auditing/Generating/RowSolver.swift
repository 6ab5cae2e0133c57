// Finds rows that satisfy a table's types, CHECK constraints and further conditions. It tries
// candidate values, and a trial database evaluates the expressions.

import Histories
import Relational
import SQLSyntax
import Simulation

/// The description of a wanted row.
struct RowRequest: Hashable {
  let table: Int
  /// Rows with different numbers differ in their keys and unique columns.
  var number: Int
  var fixed: SampleRow = [:]
  /// Columns that start with a value, even if they accept NULL or have a default.
  var filled: Set<Int> = []
  /// Expressions that must be true.
  var conditions: [Clause] = []
}

/// Searches for valid rows. Used by one thread.
final class RowSolver {
  /// The number of rows that are tried for each failing condition.
  private static let mostAttempts: Int = 800

  let schema: AuditSchema
  let engine: any TrialEngine
  /// The number of the parent that rows share. A caller that changes it must then request only rows with new numbers.
  var firstNumber: Int = 1
  private var solved: [RowRequest: Result<SampleRow, Untestable>] = [:]
  /// The tables whose rows are being solved, so that cyclic foreign keys end.
  private var open: Set<Int> = []

  init(_ schema: AuditSchema) throws(SQLError) {
    self.schema = schema
    engine = try schema.trialEngine()
  }

  func row(_ request: RowRequest) throws(Untestable) -> SampleRow {
    if let known = solved[request] { return try known.get() }
    let isOutermost: Bool = open.insert(request.table).inserted
    defer { if isOutermost { open.remove(request.table) } }
    let result: Result<SampleRow, Untestable> = Result { () throws(Untestable) in try solve(request)
    }
    solved[request] = result
    return try result.get()
  }

  /// The CHECK constraints that a row violates, and the conditions that are not true of it.
  func failures(of row: SampleRow, in table: Int, _ conditions: [Clause] = []) throws(Untestable)
    -> [Clause]
  {
    let own: AuditTable = schema.tables[table]
    let terms: [Clause] =
      own.checks.map { $0.has(truth: false).negated } + conditions.map { $0.has(truth: true) }
    guard !terms.isEmpty else { return [] }
    do {
      let results: [Bool] = try engine.evaluate(
        terms, reading: own.columns(named: (own.checks + conditions).flatMap(\.outline.columns)),
        on: row, of: own)
      return zip(own.checks + conditions, results).filter { !$0.1 }.map(\.0)
    } catch { throw Untestable("no valid row of \(own.name) was found: \(error.message)") }
  }

  func isValid(_ row: SampleRow, in table: Int) -> Bool {
    (try? failures(of: row, in: table))?.isEmpty ?? false
  }

  /// Values to try in a column that some SQL tests. A foreign key gets the keys of possible parents.
  func candidates(_ column: Int, of table: Int, for outline: Outline, number: Int) -> [Datum] {
    let own: SQLTable.Column = schema.tables[table].columns[column]
    if schema.tables[table].isReference(column) {
      let keys: [Datum] = [number, number + 1, number + 2].map { sample(column, of: table, $0) }
      return keys + (own.isNotNull ? [] : [.null])
    }
    return schema.tables[table].candidates(
      column, for: outline, number: number,
      isUnique: schema.identifying[table].contains(column))
  }

  private func sample(_ column: Int, of table: Int, _ number: Int) -> Datum {
    let own: AuditTable = schema.tables[table]
    for key in own.foreignKeys {
      guard let place = key.columns.firstIndex(of: column) else { continue }
      let target: Int = key.parentColumns[place]
      let parent: SampleRow? =
        open.contains(key.parent) ? nil : try? row(RowRequest(table: key.parent, number: number))
      return parent?[target]
        ?? schema.tables[key.parent].sample(target, number, isKey: true)
    }
    return own.sample(column, number, isKey: own.key.contains(column))
  }

  private func solve(_ request: RowRequest) throws(Untestable) -> SampleRow {
    let (index, table): (Int, AuditTable) = (request.table, schema.tables[request.table])
    var row: SampleRow = request.fixed
    for (place, column) in table.declaredColumns.enumerated()
    where !column.isGenerated && row[place] == nil {
      let isIdentifying: Bool = schema.identifying[index].contains(place)
      let isWanted: Bool =
        request.filled.contains(place) || schema.referenced[index].contains(place)
      if table.isReference(place) {
        guard isWanted || column.isNotNull || column.defaultValue != nil else { continue }
        row[place] = sample(place, of: index, isIdentifying ? request.number : firstNumber)
      } else if isWanted && table.canWrite(place) || isIdentifying
        || (column.isNotNull && column.defaultValue == nil)
      {
        row[place] = sample(place, of: index, request.number)
      }
    }
    var failing: [Clause] = try failures(of: row, in: index, request.conditions)
    var traded: [Clause] = []
    while let condition = failing.first {
      var better = improve(row, condition, request) { $0.count < failing.count }
      // One value can satisfy a CHECK and make another apply, which other columns then satisfy.
      if better == nil, table.checks.count > 1, !traded.contains(condition) {
        traded.append(condition)
        better = improve(row, condition, request) { !$0.contains(where: traded.contains) }
      }
      guard let better else {
        throw Untestable(
          "no row of \(table.name) was found that satisfies \((traded.first ?? condition).text)")
      }
      (row, failing) = better
    }
    return row
  }

  /// Changes as few columns of a condition as possible, until the conditions that then fail are acceptable.
  private func improve(
    _ row: SampleRow, _ condition: Clause, _ request: RowRequest, isBetter: ([Clause]) -> Bool
  )
    -> (SampleRow, [Clause])?
  {
    let table: AuditTable = schema.tables[request.table]
    let columns: [Int] = table.columns(in: condition.outline)
      .filter { request.fixed[$0] == nil }
    let values: [[Datum]] = columns.map { column in
      let outline: Outline = ([condition] + table.checks(of: column)).outline
      return candidates(column, of: request.table, for: outline, number: request.number)
    }
    var attempts: Int = 0
    func search(_ row: SampleRow, from first: Int, changes: Int, width: Int) -> (
      SampleRow, [Clause]
    )? {
      guard changes > 0 else {
        attempts += 1
        guard let failing = try? failures(of: row, in: request.table, request.conditions),
          isBetter(failing)
        else { return nil }
        return (row, failing)
      }
      for place in first..<columns.count {
        // NULL is the last candidate, and is always tried.
        for value in values[place].prefix(width) + values[place].dropFirst(width).suffix(1) {
          guard attempts < Self.mostAttempts else { return nil }
          let changed: SampleRow = row.setting(columns[place], to: value)
          if let found = search(changed, from: place + 1, changes: changes - 1, width: width) {
            return found
          }
        }
      }
      return nil
    }
    for (changes, width) in [(1, 30), (2, 5), (3, 2), (4, 1), (2, 30)] {
      if let found = search(row, from: 0, changes: changes, width: width) { return found }
    }
    return nil
  }
}
