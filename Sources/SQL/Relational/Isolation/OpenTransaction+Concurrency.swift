// What a transaction sees, and what it waits for, at each isolation level. OpenTransaction+Spans.swift has the locks of spans,
// and NextKeyLocks.swift those of InnoDB.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation

extension OpenTransaction: SQLConcurrency {
  private var versions: RowVersions { region.versions }
  var entryLocks: (any EntryLocking)? { nextKeyLocks }

  static func serializationFailure(_ cause: String) -> SQLFailure {
    SQLFailure("could not serialize access due to \(cause)", condition: .serialization)
  }

  // MARK: Snapshots

  func commandVersion(locking policy: WaitPolicy?) -> Int {
    let isLocking: Bool = policy == nil ? locksPlainQueries : locksSpans
    if control == .shardLocks {
      if isLocking { shardAccesses.needsLocks = true }
      return Self.lockedVersion
    }
    // SKIP LOCKED asks for an inconsistent view, so it locks only the rows that it returns.
    if isLocking, policy == .skipLocked { return .max }
    if isLocking {
      searchPolicy = policy ?? .wait
      return Self.lockedVersion
    }
    // InnoDB takes its snapshot when a plain query first reads a table.
    if control == .innodb { return pinnedVersion ?? versions.current }
    guard level != .readCommitted else { return latestVersion() }
    pinSnapshot()
    return pinnedVersion ?? 0
  }

  func latestVersion() -> Int {
    guard nextKeyLocks == nil else { return Self.lockedVersion }
    guard !locksSpans else { return commandVersion(locking: .wait) }
    pinSnapshot()
    return Int(rememberingNumber { Int64(versions.current) })
  }

  private func pinSnapshot() {
    guard pinnedVersion == nil else { return }
    pinnedVersion = versions.current
    if level == .serializable, control == .postgresql {
      let modes: Syntax.TransactionModes? =
        request == nil ? definition.program?.prepared.modes : session?.characteristics
      serializable = region.conflicts.begin(isReadOnly: modes?.isReadOnly == true)
    }
  }

  /// Whether the commit must check that no other transaction has changed what a search has examined.
  func validatesSearches(at version: Int) -> Bool {
    control == .optimistic && level == .serializable && version != .max
  }

  func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], at version: Int,
    columns: [Int]?, _ body: ([SQLValue]) throws -> Void
  ) throws {
    if version != .max { try lock(table: table, .accessShare, .wait) }
    hasSearched = true
    searchedTables |= 1 << (table % 64)
    if control == .innodb, version < Self.lockedVersion { pinSnapshot() }
    guard !versions.isTruncated(table, since: version) else { return }
    let (storage, model): (RegionStorage, TableModel) = (
      region.storage, region.storage.schema.tables[table]
    )
    if version == Self.lockedVersion && nextKeyLocks == nil || validatesSearches(at: version) {
      let span: Span = Span(of: table, model, matching: lookup, values)
      if control == .shardLocks {
        let found: [[SQLValue]] = try rows(of: table, matching: lookup, values)
        try noteAccess(to: span, finding: found)
        return try found.forEach(body)
      }
      try lock(span)
    }
    // A lock on a span or on an index entry compares other columns too.
    let columns: [Int]? = control == .locking || control == .innodb ? nil : columns
    let isByKey: Bool = version < versions.current && storage.isPrimaryKey(lookup, of: table)
    if isByKey, let key = storage.key(of: table, values),
      let old = versions.row(key, in: table, at: version)
    {
      return old.exists ? try body(model.row(from: old.values)) : ()
    }
    guard version < versions.current, !isByKey,
      case let old = versions.rows(of: table, at: version), !old.isEmpty
    else { return try storage.eachRow(of: table, matching: lookup, values, columns: columns, body) }
    // The old versions of the changed rows take their places among the others.
    func precedes(_ left: [SQLValue], _ right: [SQLValue]) -> Bool {
      if let order = lookup.order { return order.precedes(left, right) }
      return model.key.lazy.map { left[$0].compare(right[$0]) }.first { $0 != 0 }?.signum() == -1
    }
    var waiting: ArraySlice<[SQLValue]> = try old.values.filter(\.exists)
      .map { try model.row(from: $0.values) }.sorted(by: precedes)[...]
    try storage.eachRow(of: table, matching: lookup, values, columns: columns) { row in
      guard storage.key(ofRow: row, in: table).flatMap({ old[$0] }) == nil else { return }
      while let first = waiting.first, precedes(first, row) { try body(waiting.removeFirst()) }
      try body(row)
    }
    try waiting.forEach(body)
  }

  func requireInSnapshot(_ row: [SQLValue], of table: Int) throws {
    guard level != .readCommitted, !locksSpans, let snapshot = pinnedVersion,
      let key = region.storage.key(ofRow: row, in: table)
    else { return }
    _ = try remembering {
      if versions.row(key, in: table, at: snapshot) != nil {
        throw Self.serializationFailure("concurrent update")
      }
      return .number(0)
    }
  }

  // MARK: Reads and writes

  func noteRead(of table: Int, key values: [SQLValue], at version: Int) {
    guard !locksOnlyColumns(of: table), let key = region.storage.key(of: table, values) else {
      return
    }
    use(key, versions.row(key, in: table, at: version))
  }

  /// - Parameter old: The version of the row, unless it is the present one.
  private func use(_ key: Key, _ old: RowImage? = nil) {
    let row: RowImage = old ?? region.engine.cache.row(key)
    if let last = uses.last,
      (last.statement, last.key, last.row.writer) == (statement, key, row.writer)
    {
      return
    }
    uses.append(RowUse(statement: statement, key: key, row: row))
  }

  func noteSearch(of table: Int, matching lookup: RowLookup, _ values: [SQLValue], at version: Int)
    throws
  {
    guard let serializable, !journal.isReplaying else { return }
    try region.conflicts.noteSearch(
      by: serializable, of: table, matching: lookup, values,
      seesAllCommits: version > pinnedVersion ?? .max)
    try requireSerializable()
  }

  func note(_ change: SessionChange) throws {
    if let row = change.after { try claimNewVersion(row, of: change) }
    guard !journal.isReplaying else { return }
    if !definition.overwrites.isEmpty,
      let key = region.storage.key(ofRow: change.before, in: change.table)
    {
      use(key)
    }
    guard let serializable else { return }
    try region.conflicts.note(change, by: serializable)
    try requireSerializable()
  }

  func noteEntries(of change: SessionChange) throws {
    guard let serializable, !journal.isReplaying else { return }
    try region.conflicts.noteEntries(of: change, by: serializable)
  }

  /// The old version of a changed row is locked already.
  private func claimNewVersion(_ row: [SQLValue], of change: SessionChange) throws {
    let table: Int = change.table
    switch control {
    case .shardLocks: try noteAccess(to: change, row)
    case .innodb: return
    case .locking: _ = try claim(row, of: table, .wait)
    case .optimistic:
      if let key = region.storage.key(ofRow: row, in: table) { validatedRows.append((key, table)) }
    case .postgresql, .autocommit:
      // A merge has only the keys of its rows, so the key of a new row needs a lock.
      guard change.before == nil, region.run.options.mergesByKey,
        let key = region.storage.key(ofRow: row, in: table)
      else { return }
      _ = try acquire(Lock(resource: .row(key), mode: .forUpdate), .wait, "a new row")
    }
  }

  func requireSerializable() throws {
    if serializable?.isDoomed == true { throw ReadWriteConflicts.failure }
  }

  // MARK: Locks

  /// Whether it waits for the uncommitted rows of its region's other transactions.
  private var waitsInRegion: Bool { control != .optimistic && control != .shardLocks }

  /// Returns false if the lock is taken, and the policy is to skip.
  private func acquire(
    _ lock: Lock, _ policy: WaitPolicy, outlastsTransaction: Bool = false,
    _ name: @autoclosure () -> String
  ) throws -> Bool {
    guard let obstacle = region.locks.obstacle(to: lock, for: backend) else {
      region.locks.grant(lock, to: backend, outlastsTransaction: outlastsTransaction)
      return true
    }
    return try yield(to: obstacle, for: lock, policy, name())
  }

  /// Waits or fails, or returns false if the policy is to skip.
  func yield(
    to obstacle: (blocker: Backend, isQueued: Bool), for lock: Lock?, _ policy: WaitPolicy,
    _ name: @autoclosure () -> String
  ) throws -> Bool {
    switch policy {
    case .skipLocked: return false
    case .noWait:
      throw SQLFailure("could not obtain lock on \(name())", condition: .lockNotAvailable)
    case .wait: throw wait(behind: obstacle, for: lock)
    }
  }

  private func wait(behind obstacle: (blocker: Backend, isQueued: Bool), for lock: Lock?)
    -> any Error
  {
    if let failure = interruption.take() {
      region.endWait(of: self)
      return failure
    }
    region.block(backend, behind: obstacle, for: lock)
    return LockWait()
  }

  func lock(
    _ row: [SQLValue], of table: Int, readAt version: Int, _ mode: LockMode, _ policy: WaitPolicy
  ) throws -> LockedRow {
    let isExclusive: Bool = mode.conflicts(with: .forShare)
    guard control != .shardLocks else {
      try noteAccess(locking: row, of: table, mode)
      return .unchanged
    }
    journal.hasEffects = true
    return try remembering {
      guard let key = region.storage.key(ofRow: row, in: table) else { return .row(.gone) }
      let model: TableModel = region.storage.schema.tables[table]
      var fate: RowVersions.Fate? = versions.fate(of: key, in: table, since: version)
      // An update that leaves the key alone does not concern a foreign key's check.
      if mode == .forKeyShare, fate?.wasExclusive == false { fate = nil }
      if let fate, level != .readCommitted {
        throw Self.serializationFailure(fate.key == nil ? "concurrent delete" : "concurrent update")
      }
      if fate?.hasMoved == true {
        throw Self.serializationFailure("a concurrent move of the row to another partition")
      }
      guard let newest = fate.map(\.key) ?? key,
        fate == nil || region.engine.cache.row(newest).exists
      else {
        use(key)
        return .row(.gone)
      }
      guard control != .optimistic else {
        if mode != .forKeyShare { validatedRows.append((key, table)) }
        return .row(.unchanged)
      }
      let present: [SQLValue] =
        try fate == nil ? row : model.row(from: region.engine.cache.row(newest).values)
      let isLocked: Bool =
        try nextKeyLocks?.lock(present, of: table, isExclusive: isExclusive, policy)
        ?? ((!isExclusive || claim(present, of: table, policy))
          && acquire(
            Lock(resource: .row(newest), mode: mode), policy, "row in relation \"\(model.name)\""))
      guard isLocked else { return .row(.gone) }
      guard fate != nil else { return .row(.unchanged) }
      use(newest)
      return .row(.changed(present, version: versions.current))
    }.row
  }

  func lock(table: Int, _ mode: LockMode, _ policy: WaitPolicy) throws {
    guard region.run.locksTables else { return }
    guard control != .shardLocks else {
      // Readers of a snapshot take no lock. Every write conflicts with a scan.
      guard mode.conflicts(with: .rowExclusive) else { return }
      shardAccesses.note(DataAccess(.scan, in: table))
      return noteAccess(lockingName: [Int64(table)], isShared: !mode.conflicts(with: mode))
    }
    do {
      _ = try remembering {
        _ = try acquire(
          Lock(resource: .table(table), mode: mode), policy,
          "relation \"\(region.storage.schema.tables[table].name)\"")
        return .number(0)
      }
    } catch let wait as LockWait {
      // PostgreSQL locks a statement's tables before it takes the snapshot of read committed.
      if !journal.hasEffects { journal.clear() }
      throw wait
    }
  }

  func lockSchema(_ mode: LockMode) throws {
    _ = try acquire(Lock(resource: .schema, mode: mode), .wait, "the schema")
  }

  func acquire(_ lock: AdvisoryLock, _ policy: WaitPolicy) throws -> Bool {
    guard control != .shardLocks else {
      guard !lock.outlastsTransaction else {
        throw SQLFailure.unsupported(
          "across shards, an advisory lock that outlasts its transaction")
      }
      let isShared: Bool = !lock.mode.conflicts(with: lock.mode)
      noteAccess(lockingName: [lock.key, lock.isPair ? 1 : 0], isShared: isShared)
      return true
    }
    journal.hasEffects = true
    return try askingOnce {
      .number(
        try acquire(
          Lock(lock), policy, outlastsTransaction: lock.outlastsTransaction, "an advisory key")
          ? 1 : 0)
    }.number == 1
  }

  func release(_ lock: AdvisoryLock) -> Bool {
    journal.hasEffects = true
    return rememberingNumber { region.locks.release(Lock(lock), of: backend) ? 1 : 0 } == 1
  }

  func awaitWriters(of table: Int, where isInTheWay: (SQLSession) throws -> Bool) throws {
    guard waitsInRegion else { return }
    _ = try remembering {
      guard let other = try region.writer(of: table, except: self, where: isInTheWay) else {
        return .number(0)
      }
      throw wait(behind: (other, false), for: nil)
    }
  }

  func hasWriter(of table: Int, where isInTheWay: (SQLSession) throws -> Bool) throws -> Bool {
    guard waitsInRegion else { return false }
    return try remembering {
      .number(try region.writer(of: table, except: self, where: isInTheWay) == nil ? 0 : 1)
    }.number == 1
  }

  /// A decision of the application can have taken a snapshot, which PostgreSQL would not have.
  func setLevel(_ level: IsolationLevel) throws {
    guard region.isolation.rules.levels.contains(IsolationChoice(level)) else {
      throw SQLFailure.unsupported("under this design, the level \(level.words)")
    }
    if let member = serializable.take() { region.conflicts.end(member) }
    (self.level, pinnedVersion) = (level, nil)
  }

  /// InnoDB retains its locks after a rollback to a savepoint, unless the savepoint precedes the first use of a table.
  func lockCount() -> Int {
    let retainsLocks: Bool = nextKeyLocks.map { hasSearched || $0.writeCount > 0 } == true
    return Int(rememberingNumber { retainsLocks ? .max : Int64(backend.locks.count) })
  }

  func releaseLocks(after count: Int) {
    journal.hasEffects = true
    _ = rememberingNumber {
      if let nextKeyLocks, count != .max {
        nextKeyLocks.reset()
        (pinnedVersion, hasSearched) = (nil, false)
      }
      if let serializable, let session {
        region.conflicts.retain(session.changes, of: serializable)
      }
      region.locks.release(backend, after: count)
      return 0
    }
  }
}

extension Lock {
  fileprivate init(_ lock: AdvisoryLock) {
    self.init(resource: .advisory(lock.key, isPair: lock.isPair), mode: lock.mode)
  }
}
