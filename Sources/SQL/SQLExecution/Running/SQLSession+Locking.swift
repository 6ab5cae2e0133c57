// Row locks, and the waits for other transactions' uncommitted rows. Without concurrency control, nothing ever waits.

import SQLSyntax
import SQLTypes

extension SQLSession {
  /// Locks a row, and returns its newest version. Returns nil if it is deleted or skipped.
  func lock(_ row: TableRow, of table: Int, _ mode: LockMode, _ policy: WaitPolicy = .wait) throws
    -> (row: TableRow, isChanged: Bool)?
  {
    guard let concurrency else {
      if let log, mode != .forKeyShare, let origin = row.origins.first {
        log.lockedRows.append((table, origin.values))
      }
      return (row, false)
    }
    // The lock of a row that the transaction has updated is on its committed version.
    var committed: TableRow? = row
    while let change = committed?.change { committed = changes[change].old }
    guard let origin = committed?.origins.first else { return (row, false) }
    switch try concurrency.lock(origin.values, of: table, readAt: origin.version, mode, policy) {
    case .unchanged: return (row, false)
    case .changed(let values, let version):
      return (TableRow(values, origins: [(table, values, version)]), true)
    case .gone: return nil
    }
  }

  /// A write takes the strongest lock only if a foreign key could refer to the values that it removes.
  func lockMode(for write: RowWriting) -> LockMode {
    guard let old = write.old?.values, let new = write.new, !write.movesPartition else {
      return .forUpdate
    }
    return schema.tables[write.table].changesKey(from: old, to: new) ? .forUpdate : .forNoKeyUpdate
  }

  /// Returns the rows of a foreign key's check, locked. A row that no longer matches after a wait is left out.
  func lockedRows(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], at version: Int,
    _ mode: LockMode
  ) throws -> [TableRow] {
    if let concurrency, entryLocks != nil {
      try concurrency.lock(table: table, .rowShare, .wait)
      return try rowsLockedBySearch(of: table, matching: lookup, values, mode)
    }
    let found: [TableRow] = try rows(
      of: table, matching: lookup, values, snapshot: Snapshot(version: version))
    guard let concurrency else { return found }
    try concurrency.noteSearch(of: table, matching: lookup, values, at: version)
    try concurrency.lock(table: table, .rowShare, .wait)
    return try found.compactMap { row in
      guard let (newest, isChanged) = try lock(row, of: table, mode) else { return nil }
      return try !isChanged || matches(newest.values, lookup, values) ? newest : nil
    }
  }

  /// Returns the rows that a constraint must be checked against. It first waits for each transaction that has written or removed one.
  ///
  /// - Parameter conflicts: Whether a row that matches is in the way.
  func settledRows(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue],
    where conflicts: ([SQLValue]) throws -> Bool = { _ in true }
  ) throws -> [TableRow] {
    try concurrency?.awaitWriters(of: table) {
      try $0.hasChanged(table, matching: lookup, values, where: conflicts)
    }
    return try rows(
      of: table, matching: lookup, values,
      snapshot: Snapshot(version: concurrency?.latestVersion() ?? 0))
  }

  /// Whether the transaction has written or removed a matching row.
  func hasChanged(
    _ table: Int, matching lookup: RowLookup, _ values: [SQLValue],
    where conflicts: ([SQLValue]) throws -> Bool
  ) throws -> Bool {
    for change in try written(in: table, matching: lookup, values)
    where try conflicts(changes[change].after ?? []) {
      // A row that waits at one unique index is not yet in that index or in later ones.
      guard let (waiting, position) = uniqueCheck, waiting == change else { return true }
      if !schema.tables[table].uniques[position...].contains(where: { $0.lookup === lookup }) {
        return true
      }
    }
    guard hasReplacedCommittedRows(in: table) else { return false }
    var isInTheWay: Bool = false
    try concurrency?.eachRow(of: table, matching: lookup, values, at: .max, columns: nil) { row in
      guard !isInTheWay, replacement(of: TableRow(row), in: table) != nil else { return }
      isInTheWay = try matches(row, lookup, values) && conflicts(row)
    }
    return isInTheWay
  }

  /// Whether another writer of a row must wait for this transaction, because of a UNIQUE or EXCLUDE constraint.
  package func isInTheWay(of row: [SQLValue], in table: Int) throws -> Bool {
    for unique in schema.tables[table].uniques {
      guard let values = try key(of: row, in: unique.lookup) else { continue }
      if try hasChanged(table, matching: unique.lookup, values, where: { _ in true }) {
        return true
      }
    }
    return try schema.tables[table].exclusions.contains { exclusion in
      guard let values = try key(of: row, in: exclusion.candidates) else { return false }
      return try hasChanged(table, matching: exclusion.candidates, values) {
        try exclude(row, $0, exclusion)
      }
    }
  }

  package func acquire(_ lock: AdvisoryLock, _ policy: WaitPolicy) throws -> Bool {
    if let concurrency { return try concurrency.acquire(lock, policy) }
    guard !lock.outlastsTransaction || assumesFreeLocks else { throw Self.needsIsolation }
    return true
  }

  package func release(_ lock: AdvisoryLock) throws -> Bool {
    if let concurrency { return try concurrency.release(lock) }
    guard assumesFreeLocks else { throw Self.needsIsolation }
    return true
  }

  private static let needsIsolation: SQLFailure = .unsupported(
    "without an isolation level, an advisory lock that outlasts its transaction")
}

extension TableModel {
  /// Whether a column of a unique index that a foreign key can use meets a condition.
  private func hasKeyColumn(where isChosen: (Int) -> Bool) -> Bool {
    uniques.contains { unique in
      unique.lookup.columns.contains(where: isChosen) && unique.lookup.predicate == nil
        && unique.lookup.terms.allSatisfy { $0.column != nil }
    }
  }

  /// Whether two versions of a row differ in such a column.
  package func changesKey(from old: [SQLValue], to new: [SQLValue]) -> Bool {
    hasKeyColumn { old[$0] != new[$0] }
  }

  /// The lock of an update that must be taken before the new values are known.
  func lockMode(assigning columns: [Int]) -> LockMode {
    hasKeyColumn(where: columns.contains) ? .forUpdate : .forNoKeyUpdate
  }
}
