// A region's tables at the end of a run, in SQLite again: for the checks of its constraints, for invariants, and for export.

import Histories
import SQLExecution
import Simulation
import Storage

/// The final rows of one region.
package final class FinalTables {
  /// Rows that break a constraint.
  package struct Violation: Sendable {
    package let description: String
    /// The rows involved, as far as transactions touched them.
    package let keys: [Key]
  }

  private var cache: RowCache
  /// The rows that had the unique values of another row when the tables were loaded.
  private var duplicates: [Violation] = []
  private let run: SQLRun
  private let database: UserDatabase
  package var tables: [SQLTable] { cache.tables }

  /// - Parameters:
  ///   - rows: The run's rows.
  ///   - registers: The values of the region's registers.
  ///   - now: The time that queries see, in simulated nanoseconds.
  package init(_ rows: RowDirectory, registers: [Key: Datum], now: Int64 = 0) throws {
    var options = SQLOptions()
    options.mergesRows = true
    run = SQLRun(rows.database, [], options, seed: 0)
    run.rows = rows
    database = rows.schema(in: registers)
    cache = try Self.load(registers, run, now: now)
    let rejected = try rejectedRows()
    try acceptDuplicates(registers)
    duplicates = rejected.filter { row in !cache.rejected.contains { $0.key == row.keys[0] } }
  }

  private static func load(_ registers: [Key: Datum], _ run: SQLRun, now: Int64) throws -> RowCache
  {
    let cache = try RowCache(
      run, registers: Table(0, "", key: [], columns: []),
      version: Int(run.rows.schemaKey.flatMap { registers[$0]?.integer } ?? 0))
    cache.sandbox.vfs.now = now
    cache.invalidateAll()
    cache.refresh { registers[$0] }
    return cache
  }

  /// Loads the tables again without their UNIQUE constraints, if those have kept a row out.
  private func acceptDuplicates(_ registers: [Key: Datum]) throws {
    guard !cache.rejected.isEmpty, !run.acceptsDuplicates else { return }
    run.acceptsDuplicates = true
    cache = try Self.load(registers, run, now: cache.sandbox.vfs.now)
  }

  /// A database with the initial rows.
  package convenience init(_ database: UserDatabase) throws {
    try self.init(RowDirectory(database), registers: [:])
  }

  /// Loads other versions of some rows. A row without a register has its initial value.
  package func update(_ keys: some Sequence<Key>, from registers: [Key: Datum]) throws {
    for key in keys { cache.invalidate(key) }
    cache.refresh { registers[$0] }
    try acceptDuplicates(registers)
  }

  private func values(_ sql: String, _ bindings: [Datum] = []) throws -> [[Datum]] {
    cache.sandbox.allow(steps: .max)
    return try cache.loader.values(sql, bindings)
  }

  private func name(_ row: [Datum], in table: Int) -> (key: Key, name: String) {
    let key = run.rows.key(of: RowIdentity(row, in: table, tables[table]))
    return (key, run.rows.name(of: key))
  }

  // MARK: Constraints

  package func uniqueViolations() throws -> [Violation] {
    try duplicatesInDeferrableKeys() + exclusionViolations() + duplicates
  }

  private func rejectedRows() throws -> [Violation] {
    try cache.rejected.map { key, row in
      let table = tables[row.table]
      let rivals = try table.uniques.filter { !$0.hasExpression }.flatMap { unique in
        try values(
          "\(table.select) WHERE \(table.matching(unique.columns))",
          unique.columns.map { row.values[$0] })
      }.map { name($0, in: row.table) }
      let other = rivals.first?.name ?? "another row"
      return Violation(
        description: "\(run.rows.name(of: key)) has the same unique values as \(other)",
        keys: [key] + rivals.map(\.key))
    }
  }

  private func duplicatesInDeferrableKeys() throws -> [Violation] {
    try tables.enumerated().filter(\.element.hasDeferrableKey).flatMap { index, table in
      try values(table.selectAll).compactMap { row in
        let rivals = table.duplicates(of: row, on: cache.loader).map { name($0, in: index) }
        guard !rivals.isEmpty, case let own = name(row, in: index),
          let other = rivals.first(where: { $0.key < own.key })
        else { return nil }
        return Violation(
          description: "\(own.name) has the same unique values as \(other.name)",
          keys: [own.key] + rivals.map(\.key))
      }
    }
  }

  private func exclusionViolations() throws -> [Violation] {
    guard let model = database.model else { return [] }
    let storage = RegionStorage(model, cache, run)
    var (violations, reported): ([Violation], Set<Key>) = ([], [])
    for (index, table) in tables.enumerated() where !table.exclusions.isEmpty {
      for row in try values(table.selectAll) {
        guard let (constraint, rival) = try storage.violatedExclusion(by: row, in: index) else {
          continue
        }
        let (own, other) = (name(row, in: index), name(rival, in: index))
        guard reported.insert(own.key).inserted else { continue }
        reported.insert(other.key)
        violations.append(
          Violation(
            description:
              "\(own.name) and \(other.name) violate the exclusion constraint \(constraint)",
            keys: [own.key, other.key]))
      }
    }
    return violations
  }

  package func foreignKeyViolations() throws -> [Violation] {
    try tables.enumerated().flatMap { index, table in
      try table.foreignKeys.flatMap { key in
        let parent = tables[key.parent]
        let present = key.columns.map { "\(table.list([$0])) NOT NULL" }.joined(separator: " AND ")
        let joined = zip(key.parentColumns, key.columns).map {
          "p.\(parent.list([$0])) = c.\(table.list([$1]))"
        }
        let orphans = try values(
          """
          \(table.select) c WHERE \(present) AND NOT EXISTS (SELECT 1 FROM \(parent.name.quotedName) p \
          WHERE \(joined.joined(separator: " AND ")))
          """)
        return orphans.map { row in
          let (child, values) = (name(row, in: index), key.columns.map { row[$0] })
          var missing = parent.columns.map { _ in Datum.null }
          for (column, value) in zip(key.parentColumns, values) { missing[column] = value }
          let reference = values.map(\.literal).joined(separator: ", ")
          return Violation(
            description:
              "\(child.name) refers to \(parent.name)(\(reference)), which does not exist",
            keys: [child.key]
              + [run.rows.key(of: missing, in: key.parent, layout: parent)].compactMap(\.self))
        }
      }
    }
  }

  package func checkViolations() throws -> [Violation] {
    try tables.enumerated().flatMap { index, table in
      try table.checks.enumerated().flatMap { number, check in
        let text = database.model?.tables[index].checks[number].condition.text ?? check
        return try values("\(table.select) WHERE NOT (\(check)\n)").map { row in
          let row = name(row, in: index)
          return Violation(description: "\(row.name) violates CHECK (\(text))", keys: [row.key])
        }
      }
    }
  }

  /// The rows that a merge has given a value outside its type, or a generated column that cannot be computed.
  package func invalidRows() -> [Violation] {
    var found = cache.rejected.map {
      (key: $0.key, reason: "a generated column has no valid value")
    }
    for key in 0..<Key(run.rows.count) where cache.row(key).writer > 0 {
      let row = cache.row(key)
      for (column, datum) in zip(database.model?.tables[row.table].columns ?? [], row.values)
      where datum.adding(0, minus: 0) != nil
        && (try? column.type.fitted(column.type.value(of: datum))) == nil
      {
        found.append((key, "\(column.name)=\(datum.literal) is out of range"))
      }
    }
    return found.map {
      Violation(description: "\(run.rows.name(of: $0)) is invalid: \($1)", keys: [$0])
    }
  }

  // MARK: Invariants

  /// The first rows of a query.
  package struct QueryResult: Sendable {
    package var columns: [String] = []
    /// The values, as SQL literals.
    package var rows: [[String]] = []
    /// The rows of tables that the first result row has values of.
    package var keys: [Key] = []
    /// The tables that the query reads.
    package var tables: [Int] = []
    /// Its double-quoted texts that are not names.
    package var quotedStrings: [String] = []
  }

  package func query(_ sql: String, limit: Int, seed: UInt64 = 0) throws(SQLError) -> QueryResult {
    cache.sandbox.generator.random = Random(seed: seed, stream: "sql")
    if let model = database.model {
      return try QueryResult(sql, limit: limit, model, RegionStorage(model, cache, run))
    }
    do {
      cache.sandbox.allow(steps: Sandbox.databaseSteps)
      let guarded = try GuardedStatement(
        sql, beginningWith: ["select", "with", "values"], on: cache.loader)
      guard guarded.statement.isReadOnly else {
        throw SQLiteError(refusing: "an invariant must not write", at: 0)
      }
      var rows: [[Datum]] = []
      try guarded.statement.each(cache.loader) {
        rows.append($0)
        return rows.count < limit
      }
      var result = QueryResult()
      result.quotedStrings = try GuardedStatement.quotedStrings(in: sql, tables, on: cache.loader)
      let origins = guarded.statement.origins(in: tables)
      result.columns = guarded.statement.columns
      result.rows = rows.map { $0.map(\.literal) }
      result.tables = tables.indices.filter { guarded.reads.contains(tables[$0].name.lowercased()) }
      for table in result.tables {
        let own = zip(origins, rows.first ?? []).compactMap { origin, value in
          origin.flatMap { $0.table == table ? (column: $0.column, value: value) : nil }
        }
        guard !own.isEmpty else { continue }
        let matches =
          "\(tables[table].select) WHERE \(tables[table].matching(own.map(\.column))) LIMIT 8"
        result.keys += try values(matches, own.map(\.value)).compactMap {
          run.rows.key(of: $0, in: table)
        }
      }
      return result
    } catch {
      let failure = error as? SQLiteError
      throw SQLError(
        at: failure?.offset ?? 0, in: sql, failure.map(cache.sandbox.message) ?? "\(error)")
    }
  }

  // MARK: Export

  /// Writes a SQLite file with the user's own DDL, or with the tables of a PostgreSQL schema.
  package func export(to path: String) throws {
    let rows = try tables.map { $0.isAbsent ? [] : try values($0.selectAll) }
    var (objects, tables) = (database.objects, tables)
    if let model = database.model {
      objects = model.sqliteObjects(isPortable: true)
      for table in tables.indices {
        for (column, _) in model.tables[table].generated {
          tables[table].columns[column].isGenerated = false
        }
      }
    }
    if run.acceptsDuplicates { objects = DuplicateRows.accepted(by: objects, tables) }
    try UserDatabase.copy(objects, tables, rows, isForRegions: false) {
      try $0.export(to: path)
    }
  }
}
