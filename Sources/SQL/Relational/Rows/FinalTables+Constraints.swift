// Finds the rows of one state that break a constraint of the schema. With `among`, a check looks only at some rows.

import Histories
import SQLExecution
import Simulation
import Storage

extension FinalTables {
  /// Rows that break a constraint.
  package struct Violation: Sendable {
    package let description: String
    /// The rows involved, as far as transactions touched them.
    package let keys: [Key]
  }

  private func name(_ row: [Datum], in table: Int) -> (key: Key, name: String) {
    let key = run.rows.key(of: RowIdentity(row, in: table, tables[table]))
    return (key, run.rows.name(of: key))
  }

  /// Returns the tables that have one of some rows, with their positions. Nil stands for all rows.
  private func tables(of keys: [Key]?) -> [(offset: Int, element: SQLTable)] {
    let used: [Int]? = keys?.map(cache.row).filter(\.exists).map(\.table).distinct.sorted()
    return (used ?? Array(tables.indices)).filter(tables.indices.contains).map { ($0, tables[$0]) }
  }

  /// Returns the rows of a table that meet a condition.
  private func rows(
    of index: Int, as alias: String = "", where condition: String, among keys: [Key]?
  )
    throws -> [[Datum]]
  {
    let table = tables[index]
    let own = keys?.map(cache.row).filter { $0.exists && $0.table == index }
    guard own?.isEmpty != true else { return [] }
    let select = "\(table.select) \(alias) WHERE (\(condition)\n)"
    guard let own else { return try values("\(select) ORDER BY \(table.list(table.key))") }
    let sql = "\(select) AND \(table.matching(table.key))"
    return try own.flatMap { row in try values(sql, table.key.map { row.values[$0] }) }
  }

  package func uniqueViolations(among keys: [Key]? = nil) throws -> [Violation] {
    try duplicatesInDeferrableKeys(among: keys) + exclusionViolations(among: keys)
      + (enforcesUniqueness ? rejectedRows() : duplicates)
  }

  func rejectedRows() throws -> [Violation] {
    try cache.rejected.map { key, row in
      let table = tables[row.table]
      let rivals = try table.uniques.filter { !$0.hasExpression }.flatMap { unique in
        try values(
          "\(table.select) WHERE \(table.matching(unique.columns)) AND (\(unique.predicate ?? "1")\n)",
          unique.columns.map { row.values[$0] })
      }.map { name($0, in: row.table) }
      let other = rivals.first?.name ?? "another row"
      return Violation(
        description: "\(run.rows.name(of: key)) has the same unique values as \(other)",
        keys: [key] + rivals.map(\.key))
    }
  }

  private func duplicatesInDeferrableKeys(among keys: [Key]?) throws -> [Violation] {
    try tables(of: keys).filter(\.element.hasDeferrableKey).flatMap { index, table in
      try rows(of: index, where: "1", among: keys).compactMap { row in
        let rivals = table.duplicates(of: row, on: cache.loader).map { name($0, in: index) }
        guard !rivals.isEmpty, case let own = name(row, in: index),
          let other = rivals.first(where: { $0.key < own.key || keys != nil })
        else { return nil }
        return Violation(
          description: "\(own.name) has the same unique values as \(other.name)",
          keys: [own.key] + rivals.map(\.key))
      }
    }
  }

  private func exclusionViolations(among keys: [Key]?) throws -> [Violation] {
    let constrained = tables(of: keys).filter { !$0.element.exclusions.isEmpty }
    guard !constrained.isEmpty else { return [] }
    let storage = RegionStorage(database.postgreSQLSchema, cache, run)
    var (violations, reported): ([Violation], Set<Key>) = ([], [])
    var suspects: [Key]? = keys
    // The load has compared the initial rows with each other, under the first schema.
    if keys == nil, database === run.rows.database {
      suspects = (0..<Key(run.rows.count)).filter {
        cache.row($0).values != run.rows.initial[Int($0)].values
      }
    }
    for (index, _) in constrained {
      for row in try rows(of: index, where: "1", among: suspects) {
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

  /// Returns the rows that can break a foreign key or a CHECK, which the load has checked on the initial rows.
  /// Returns nil if a scan of all rows is quicker, or if the schema has changed.
  package func suspectRows() throws -> [Key]? {
    let changed: [Key] = cache.changedKeys
    let isFew: Bool = Self.rowsPerLookup * changed.count < database.initial.count
    guard isFew, database === run.rows.database else { return nil }
    return try (changed + changed.flatMap { try children(of: run.rows.initial[Int($0)], at: $0) })
      .distinct
  }

  /// A scan checks about this many rows in the time that a lookup of one row takes.
  private static let rowsPerLookup: Int = 20

  /// Whether each parent of a row is known to exist, from its primary key alone.
  private func hasKnownParents(_ key: Key) -> Bool {
    let row: RowImage = cache.row(key)
    guard row.exists else { return true }
    guard database === run.rows.database else { return false }
    return tables[row.table].foreignKeys.allSatisfy { reference in
      let values: [Datum] = reference.columns.map { row.values[$0] }
      guard !values.contains(.null) else { return true }
      guard reference.parentColumns == tables[reference.parent].key else { return false }
      let parent: RowIdentity = RowIdentity(reference.parent, key: values)
      return run.rows.existingKey(of: parent).map { cache.row($0).exists }
        ?? (database.initial[parent] != nil)
    }
  }

  package func foreignKeyViolations(among given: [Key]? = nil) throws -> [Violation] {
    let keys: [Key]? = given?.filter { !hasKnownParents($0) }
    return try tables(of: keys).flatMap { index, table in
      try table.foreignKeys.enumerated().flatMap { number, key in
        let parent = tables[key.parent]
        let present = key.columns.map { "\(table.list([$0])) NOT NULL" }.joined(separator: " AND ")
        let joined = zip(key.parentColumns, key.columns).map {
          "p.\(parent.list([$0])) = c.\(table.list([$1]))"
        }.joined(separator: " AND ")
        let isOrphan =
          "\(present) AND NOT EXISTS (SELECT 1 FROM \(parent.name.quotedName) p WHERE \(joined))"
        return try rows(of: index, as: "c", where: isOrphan, among: keys).filter { row in
          guard let old = exemptRow(like: row, in: index, from: { $0.foreignKeys[number].name })
          else { return true }
          let values = key.columns.map { row[$0] }
          return values != key.columns.map { old[$0] }
            || database.rows[key.parent].contains { own in
              key.parentColumns.map { own[$0] } == values
            }
        }.map { row in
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

  /// Returns the initial version of a row, if a constraint of its table is `NOT VALID`.
  private func exemptRow(like row: [Datum], in table: Int, from name: (TableModel) -> String)
    -> [Datum]?
  {
    guard let model = database.model?.tables[table], model.unvalidated.contains(name(model)) else {
      return nil
    }
    return database.initial[RowIdentity(row, in: table, tables[table])]
  }

  /// Returns the rows that refer to an earlier version of a row by values that it no longer has.
  package func children(of old: RowImage, at parent: Key) throws -> [Key] {
    let new = cache.row(parent)
    guard old.exists, old.layout == tables[old.table].layout else { return [] }
    return try references[old.table, default: []].filter { _, key in
      !new.exists || key.parentColumns.contains { old.values[$0] != new.values[$0] }
    }.flatMap { child, key in
      let sought: [Datum] = key.parentColumns.map { old.values[$0] }
      let found: [[Datum]] =
        try cache.rows(of: child, with: sought, in: key.columns)
        ?? values("\(tables[child].select) WHERE \(tables[child].matching(key.columns))", sought)
      return found.map { name($0, in: child).key }
    }
  }

  /// Whether the executor finds that a row meets its CHECK constraints, so that SQLite need not have the row.
  private func meetsChecks(_ key: Key, in session: SQLSession?) -> Bool {
    let row: RowImage = cache.row(key)
    guard row.exists, let session, let model = database.model?.tables[row.table] else {
      return false
    }
    return model.checks.allSatisfy {
      (try? session.evaluate($0.condition, on: model.row(from: row.values)) != .boolean(false))
        == true
    }
  }

  package func checkViolations(among given: [Key]? = nil) throws -> [Violation] {
    let session: SQLSession? = database.model.map { SQLSession($0) }
    let keys: [Key]? = given?.filter { !meetsChecks($0, in: session) }
    return try tables(of: keys).flatMap { index, table in
      try table.checks.enumerated().flatMap { number, check in
        try rows(of: index, where: "NOT (\(check)\n)", among: keys).filter { row in
          exemptRow(like: row, in: index, from: { $0.checks[number].name }) != row
        }.map { row in
          let text = database.language.text(ofCheck: number, in: index)
          let row = name(row, in: index)
          return Violation(description: "\(row.name) violates CHECK (\(text))", keys: [row.key])
        }
      }
    }
  }

  /// The rows that a merge has given a value outside its type, or a generated column that cannot be computed.
  package func invalidRows(among keys: [Key]? = nil) -> [Violation] {
    var found = cache.rejected.map {
      (key: $0.key, reason: "a generated column has no valid value")
    }
    for key in keys ?? Array(0..<Key(run.rows.count)) where cache.row(key).writer > 0 {
      let row = cache.row(key)
      for (column, datum) in zip(tables[row.table].columns, row.values)
      where run.rows.hasCells && datum.isNull && column.isNotNull {
        found.append((key, "\(column.name) is NULL"))
      }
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
}
