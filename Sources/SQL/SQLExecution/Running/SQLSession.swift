// One transaction. It reads committed rows from a store, and holds its own changes until the caller commits them.

import SQLSyntax
import SQLTypes

/// The committed rows of a database, its sequences and its clock.
package protocol SQLStorage: AnyObject {
  /// The start of the transaction, in microseconds since 1970.
  var now: Int64 { get }
  /// Returns at least the rows whose terms have the given values, in the order of their keys.
  func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) throws -> [[SQLValue]]
  /// Passes the same rows to `body`, without holding all of them. If there are `columns`, all others may be NULL.
  func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], columns: [Int]?,
    _ body: ([SQLValue]) throws -> Void
  ) throws
  /// Whether `eachRow` finds its rows one by one, so that a query saves work if it stops early.
  var streamsRows: Bool { get }
  /// Returns the rows that the storage keeps in an order from now on. Nil if a search of that version cannot use them.
  func orderedRows(in order: RowOrder, at version: Int) -> OrderedRows?
  /// Returns about the value that the column of a lookup's range has after some of its rows. It must
  /// be nil unless more rows than that are in the range, and may always be nil.
  func value(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], skipping count: Int,
    isDescending: Bool
  ) throws -> SQLValue?
  /// Returns the number of a table's rows, to within a tenth.
  func approximateRowCount(of table: Int) -> Int
  /// Returns the number of rows whose terms have the given values.
  func rowCount(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) -> Int
  /// Notes that the transaction's result depends on a row, or on its absence.
  func noteRead(of table: Int, key: [SQLValue])
  /// Returns the ID of a new row in a table without a primary key.
  func newRowID() -> Int64
  func random() -> UInt64
  func advance(_ sequence: SequenceModel) -> Int64
  func lastValue(of sequence: SequenceModel) -> Int64
  func setLastValue(_ value: Int64, of sequence: SequenceModel)
  /// Returns the transaction's ID, and assigns one if it has none.
  func transactionID() -> Int64
  /// Returns the snapshot that the running statement reads.
  func transactionSnapshot() -> TransactionSnapshot
}

extension SQLStorage {
  package var streamsRows: Bool { false }

  package func orderedRows(in order: RowOrder, at version: Int) -> OrderedRows? { nil }

  package func approximateRowCount(of table: Int) -> Int {
    rowCount(of: table, matching: RowLookup(terms: []), [])
  }

  package func rowCount(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) -> Int {
    var count: Int = 0
    // The search itself reports a failure of the storage.
    try? eachRow(of: table, matching: lookup, values, columns: []) { _ in count += 1 }
    return count
  }

  package func transactionID() -> Int64 { SQLSession.idOfInitialRows }

  /// A transaction that runs alone sees all transactions with a lower ID.
  package func transactionSnapshot() -> TransactionSnapshot {
    TransactionSnapshot(xmax: transactionID(), active: [])
  }

  package func value(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], skipping count: Int,
    isDescending: Bool
  ) throws -> SQLValue? { nil }

  package func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], columns: [Int]?,
    _ body: ([SQLValue]) throws -> Void
  ) throws {
    try rows(of: table, matching: lookup, values).forEach(body)
  }
}

/// An insert, update or delete of one row.
package struct SessionChange: Sendable {
  package enum Kind: Sendable {
    case write
    /// An update that moves its row to another partition.
    case move
    /// The `TRUNCATE` of a table, which has no row. A `truncatedRow` follows for each row that it deletes.
    case truncation, truncatedRow
  }

  package let table: Int
  package var before: [SQLValue]? { old?.values }
  package let after: [SQLValue]?
  let old: TableRow?
  /// The statement that made it.
  let command: Int
  package var kind: Kind = .write
  /// The columns to which an update assigns anything but their own value.
  package var rewritten: [Int] = []
  /// The position of the change that replaced its row.
  var replacement: Int?

  /// Whether no later change replaced its row.
  package var isCurrent: Bool { replacement == nil }
}

/// The state of one transaction.
package final class SQLSession {
  /// The most rows that a transaction can process.
  package static let mostSteps = 5_000_000
  private static let deepestTrigger = 50

  /// The transaction's changes to one table.
  private final class Overlay {
    /// The changes that wrote a row.
    var written: [Int] = []
    /// The change that replaced each committed row, by its key.
    var hidden: [[SQLValue]: Int] = [:]
    /// The written rows, by the identity of each lookup that was used.
    var indexes: [(lookup: [Int], rows: WrittenRows)] = []
  }

  let schema: DatabaseSchema
  /// Nil for a session that only evaluates expressions.
  let storage: (any SQLStorage)?
  /// Nil if no other transaction is open while this one runs.
  let concurrency: (any SQLConcurrency)?
  let entryLocks: (any EntryLocking)?
  /// Nil unless the tables are stored as cells.
  @exclusivity(unchecked) package var cells: (any CellStore)?
  /// The change whose unique indexes are being checked, and the position of the present one.
  var uniqueCheck: (change: Int, unique: Int)?
  package let patterns: PatternCache
  /// In the order of execution, including those of triggers and cascades.
  @exclusivity(unchecked) package private(set) var changes: [SessionChange] = []
  /// By table. It is empty before the first change.
  @exclusivity(unchecked) private var overlays: [Overlay?] = []
  var stepsLeft = mostSteps
  /// The rows that the client's own statements have changed, without those of triggers and functions.
  @exclusivity(unchecked) private(set) var changedRows: Int = 0
  /// It is complete only with `countsWork`, which can take further queries of the storage.
  @exclusivity(unchecked) package internal(set) var work: ExecutedWork = ExecutedWork()
  @exclusivity(unchecked) package var countsWork: Bool = false
  struct LoneQuery {
    /// Whether the rows that its result depends on are tracked.
    let tracksOrigins: Bool
  }
  /// Nil unless the session runs one query that does not write, such as an invariant.
  var loneQuery: LoneQuery?
  /// Lets such a query take the aggregates of large groups from its earlier runs.
  package var runningGroups: RunningGroups?
  /// The checks and triggers that wait for the end of the statement, and for the end of the transaction.
  var (events, deferredEvents): ([RowEvent], [RowEvent]) = ([], [])
  /// The effects of `SET CONSTRAINTS`, in order. Nil stands for all constraints.
  var modes: [(name: String?, isDeferred: Bool)] = []
  /// Whether initial rows are loaded, in any order. Every foreign key is then checked at the end.
  var isLoading = false
  /// The ranges of the loaded rows under EXCLUDE constraints. Nil outside of a load.
  var loadedRanges: [CoveredRanges.Group: CoveredRanges]?
  /// Whether the initial rows come from pg_dump.
  package internal(set) var isLoadingDump: Bool = false
  /// Whether a statement of the initial rows has disabled triggers.
  var mutesTriggers: Bool = false
  /// Whether the initial rows have set the search path, as dumps of other tools do too.
  var hasSetSearchPath: Bool = false
  /// Whether a condition on an opaque value counts as true. Otherwise it is not supported.
  package var guesses: Bool = false
  /// Is called before each search, with the values of each of its key columns.
  package var observeSearch: ((TableSearch, [[SQLValue]]) throws -> Void)?
  /// Receives the statements that run, and the results of conditions.
  @exclusivity(unchecked) package var log: CallLog? {
    didSet { if let log { stepsLeft = min(stepsLeft, log.mostSteps) } }
  }
  /// Whether a result has depended on such a guess.
  package var hasGuessed: Bool = false
  /// Is asked before each trigger fires, with the names of its table and itself.
  package var allowsTrigger: ((_ table: String, _ name: String) -> Bool)?
  /// Whether it runs the triggers of a replicated change.
  var isReplica: Bool = false
  /// The tables that refuse UPDATE and DELETE, because they are published without a replica identity.
  package var tablesWithoutIdentity: [Int] = []
  /// The number of running triggers. The actions of foreign keys count as triggers.
  package internal(set) var triggerDepth: Int = 0
  package var orderedUUIDs: Int = 0
  package var settings: ApplicationSettings = ApplicationSettings()
  @exclusivity(unchecked) package var clock: TransactionClock = TransactionClock()
  /// The effects of a request's `BEGIN` and `SET TRANSACTION` so far. A plain transaction is checked before it runs.
  @exclusivity(unchecked) package var characteristics: Syntax.TransactionModes =
    Syntax.TransactionModes()
  /// Whether its server is a hot standby, which is read-only whatever the transaction's modes are.
  package var isOnStandby: Bool = false
  /// Whether all its rows come from replication, which does not carry the IDs of transactions.
  package var readsReplicatedRows: Bool = false
  /// Whether it gets every advisory lock, because the search for conflicts runs its call alone.
  package var assumesFreeLocks: Bool = false
  private var (commands, depth) = (0, 0)
  var drawn: [(sequence: String, value: Int64)] = []

  package init(
    _ schema: DatabaseSchema, storage: (any SQLStorage)? = nil,
    patterns: PatternCache = PatternCache(), concurrency: (any SQLConcurrency)? = nil
  ) {
    (self.concurrency, entryLocks) = (concurrency, concurrency?.entryLocks)
    (self.schema, self.storage, self.patterns) = (schema, storage, patterns)
  }

  func countStep() throws {
    stepsLeft -= 1
    work.steps += 1
    if stepsLeft < 0 {
      log?.isOutOfSteps = true
      throw SQLFailure("the SQL processes more rows than the limit allows", kind: .unsupported)
    }
  }

  /// Call it where a result depends on the content of an opaque value. Returns the value of a condition on it.
  @discardableResult func guess() throws -> SQLValue {
    guard guesses else {
      throw SQLFailure.unsupported("a decision by the content of an opaque value")
    }
    hasGuessed = true
    return .boolean(true)
  }

  /// Runs a statement, and then the checks and triggers that wait for its end.
  ///
  /// - Parameter most: The number of rows that the caller fetches.
  func execute(_ statement: BoundStatement, in frame: Frame, most: Int = .max) throws -> [TableRow]
  {
    if let failure = statement.planFailure { throw failure }
    if depth == 0 { work.statements += 1 } else { work.innerStatements += 1 }
    log?.noteStatement(at: statement.offset, isInSchema: statement.isInSchema)
    let rows: [TableRow] = try command(in: frame, locking: statement.waitPolicy) {
      frame.observing(try statement.query.rows(most: most, frame))
    }
    if depth == 0 { work.fetchedRows += rows.count * statement.query.fields.count }
    return rows
  }

  /// - Parameter policy: Nil if the command neither writes nor locks rows.
  func command<Result>(
    in frame: Frame, locking policy: WaitPolicy? = nil, _ body: () throws -> Result
  ) throws -> Result {
    guard depth < Self.deepestTrigger else {
      throw SQLFailure.unsupported("nesting of more than \(Self.deepestTrigger) triggers")
    }
    let outer = events
    (events, depth) = ([], depth + 1)
    defer { (events, depth) = (outer, depth - 1) }
    frame.snapshot = Snapshot(
      changes: changes.count, version: concurrency?.commandVersion(locking: policy) ?? 0)
    frame.beginCommand(nextCommand())
    let result = try body()
    try fireEvents()
    return result
  }

  /// PostgreSQL checks this before an UPDATE or a DELETE, even if that matches no row.
  func requireReplicaIdentity(of table: Int) throws {
    guard tablesWithoutIdentity.contains(table) else { return }
    let model: TableModel = schema.tables[table]
    guard model.replicaIdentity != .full || model.generated.isEmpty else {
      throw SQLFailure(
        "cannot update or delete from \(model.name), whose replica identity has a generated column that is not published"
      )
    }
    let lacksKey: Bool = model.replicaIdentity == .primaryKey && model.uniques.isEmpty
    throw SQLFailure(
      "cannot update or delete from \(model.name), which has no \(lacksKey ? "primary key" : "replica identity")"
    )
  }

  func countChangedRow() { if depth == 1 { changedRows += 1 } }

  func nextCommand() -> Int {
    commands += 1
    return commands
  }

  // MARK: Rows

  package func evaluate(_ expression: RowExpression, on row: [SQLValue]) throws -> SQLValue {
    guard let slots = expression.bound?.slots, let evaluate = expression.bound?.expression.evaluate
    else { return row[expression.columns[0]] }
    let frame = Frame(self, slots: slots)
    frame.rows[0].values = row
    return try evaluate(frame)
  }

  /// Returns the values of a lookup's terms; nil if one is NULL, or a partial index lacks the row.
  package func key(of row: [SQLValue], in lookup: RowLookup) throws -> [SQLValue]? {
    if let columns = lookup.plainColumns {
      return columns.contains { row[$0].isNull } ? nil : columns.map { row[$0] }
    }
    guard try lookup.predicate.map({ try evaluate($0, on: row).isTrue }) ?? true else { return nil }
    let key = try lookup.terms.map { try evaluate($0, on: row) }
    return key.contains(where: \.isNull) ? nil : key
  }

  func noteRead(of table: Int, key: [SQLValue], at version: Int) {
    guard loneQuery == nil else { return }
    guard let concurrency else {
      storage?.noteRead(of: table, key: key)
      return
    }
    concurrency.noteRead(of: table, key: key, at: version)
  }

  func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue], snapshot: Snapshot)
    throws -> [TableRow]
  {
    var rows: [TableRow] = []
    try eachRow(of: table, matching: lookup, values, snapshot: snapshot) { rows.append($0) }
    return rows
  }

  /// Passes the rows of a search to `body`, as the storage finds them. The transaction's own rows come last, or in the lookup's
  /// order after the rows that equal them.
  ///
  /// - Parameter columns: If set, the other columns of a committed row may be NULL.
  func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], snapshot: Snapshot,
    columns: [Int]? = nil, _ body: (TableRow) throws -> Void
  ) throws {
    guard let order = lookup.order else {
      try eachCommittedRow(of: table, matching: lookup, values, snapshot, columns: columns, body)
      return try eachOwnRow(of: table, matching: lookup, values, snapshot, body)
    }
    var own: ArraySlice<TableRow> = []
    try eachOwnRow(of: table, matching: lookup, values, snapshot) { own.append($0) }
    own.sort { order.precedesWithoutKey($0.values, $1.values) }
    try eachCommittedRow(of: table, matching: lookup, values, snapshot, columns: columns) { row in
      while let first = own.first, order.precedesWithoutKey(first.values, row.values) {
        try body(own.removeFirst())
      }
      try body(row)
    }
    try own.forEach(body)
  }

  private func eachCommittedRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], _ snapshot: Snapshot,
    columns: [Int]?, _ body: (TableRow) throws -> Void
  ) throws {
    let tracksOrigins: Bool = loneQuery?.tracksOrigins != false
    let hidesRows: Bool = hasReplacedCommittedRows(in: table)
    func visit(_ stored: [SQLValue]) throws {
      guard try matches(stored, lookup, values) else { return }
      let row: TableRow = TableRow(
        stored, origins: tracksOrigins ? [(table, stored, snapshot.version)] : [])
      if !hidesRows || replacement(of: row, in: table) ?? .max >= snapshot.changes { try body(row) }
    }
    if let concurrency {
      try concurrency.eachRow(
        of: table, matching: lookup, values, at: snapshot.version, columns: columns, visit)
    } else {
      try storage?.eachRow(
        of: table, matching: lookup, values, columns: columns, visit)
    }
  }

  private func eachOwnRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], _ snapshot: Snapshot,
    _ body: (TableRow) throws -> Void
  ) throws {
    for change in try written(in: table, matching: lookup, values) {
      try countStep()
      if change < snapshot.changes, changes[change].replacement ?? .max >= snapshot.changes {
        try body(TableRow(changes[change].after ?? [], change: change))
      }
    }
  }

  func matches(_ row: [SQLValue], _ lookup: RowLookup, _ values: [SQLValue]) throws -> Bool {
    if let columns = lookup.plainColumns {
      return values.indices.allSatisfy { !values[$0].isNull && row[columns[$0]] == values[$0] }
    }
    guard try lookup.predicate.map({ try evaluate($0, on: row).isTrue }) ?? true else {
      return false
    }
    for index in values.indices {
      let value = try evaluate(lookup.terms[index], on: row)
      if value.isNull || value != values[index] { return false }
    }
    return true
  }

  /// Returns the changes that wrote a matching row. Most transactions write so few rows that an index would cost more than it saves.
  func written(in table: Int, matching lookup: RowLookup, _ values: [SQLValue]) throws -> [Int] {
    guard let overlay = overlay(of: table) else { return [] }
    var found: [Int] = overlay.written
    if found.count > 8 {
      found = try index(of: overlay, for: lookup).candidates(for: values)
      for place in found.indices { found[place] = overlay.written[found[place]] }
    }
    try found.removeAll { try !matches(changes[$0].after ?? [], lookup, values) }
    return found
  }

  /// Returns the index of a lookup, with all rows that were written so far.
  private func index(of overlay: Overlay, for lookup: RowLookup) throws -> WrittenRows {
    let known: WrittenRows? = overlay.indexes.first { $0.lookup == lookup.identity }?.rows
    let index: WrittenRows = known ?? WrittenRows()
    if known == nil { overlay.indexes.append((lookup.identity, index)) }
    while index.count < overlay.written.count {
      index.append(try key(of: changes[overlay.written[index.count]].after ?? [], in: lookup))
    }
    return index
  }

  private func overlay(of table: Int) -> Overlay? { overlays.isEmpty ? nil : overlays[table] }

  private func overlay(toChange table: Int) -> Overlay {
    if let known = overlay(of: table) { return known }
    if overlays.isEmpty { overlays = Array(copying: nil, count: schema.tables.count) }
    let overlay: Overlay = Overlay()
    overlays[table] = overlay
    return overlay
  }

  package func hasChanged(_ table: Int) -> Bool { overlay(of: table) != nil }

  /// Whether a snapshot can have rows of a table that the transaction has written.
  func hasWrittenRows(in table: Int, before snapshot: Snapshot) -> Bool {
    overlay(of: table)?.written.first ?? .max < snapshot.changes
  }

  func hasReplacedCommittedRows(in table: Int) -> Bool {
    overlay(of: table)?.hidden.isEmpty == false
  }

  func replacement(of row: TableRow, in table: Int) -> Int? {
    if let change = row.change { return changes[change].replacement }
    guard hasReplacedCommittedRows(in: table) else { return nil }
    return overlays[table]?.hidden[schema.tables[table].key.map { row.values[$0] }]
  }

  /// Returns false if the same statement has already changed the row.
  func isCurrent(_ row: TableRow, of table: Int, command: Int) throws -> Bool {
    guard let change = replacement(of: row, in: table) else { return true }
    guard changes[change].command == command else {
      throw SQLFailure(
        "the row was already modified by an operation triggered by the current command")
    }
    return false
  }

  func append(_ change: SessionChange) throws {
    try countStep()
    try concurrency?.note(change)
    setReplacement(of: change, to: changes.count)
    if change.after != nil { overlay(toChange: change.table).written.append(changes.count) }
    changes.append(change)
  }

  /// A point of the transaction to return to.
  struct Savepoint {
    fileprivate let changes: Int
    fileprivate let locks: Int
    fileprivate let entries: Int
    fileprivate let deferredEvents: [RowEvent]
    fileprivate let modes: [(name: String?, isDeferred: Bool)]
    fileprivate let timeouts: [Syntax.Timeout: Int64]
    fileprivate let isReadOnly: Bool
  }

  func savepoint() -> Savepoint {
    Savepoint(
      changes: changes.count, locks: concurrency?.lockCount() ?? 0,
      entries: entryLocks?.writeCount ?? 0, deferredEvents: deferredEvents,
      modes: modes, timeouts: clock.limits, isReadOnly: characteristics.isReadOnly)
  }

  func rollBack(to savepoint: Savepoint) {
    settings.forgetValues()
    undoChanges(after: savepoint.changes)
    (deferredEvents, modes) = (savepoint.deferredEvents, savepoint.modes)
    (clock.limits, characteristics.isReadOnly) = (savepoint.timeouts, savepoint.isReadOnly)
    entryLocks?.undoWrites(after: savepoint.entries)
    concurrency?.releaseLocks(after: savepoint.locks)
  }

  /// Returns a function that undoes a statement, so that it can run again. Its locks stay.
  func undoing() -> (SQLSession) -> Void {
    let (count, state) = (
      changes.count, (deferredEvents, modes, settings, drawn, orderedUUIDs, stepsLeft, work)
    )
    return { session in
      session.undoChanges(after: count)
      (
        session.deferredEvents, session.modes, session.settings, session.drawn,
        session.orderedUUIDs, session.stepsLeft, session.work
      ) = state
      session.events = []
    }
  }

  private func undoChanges(after count: Int) {
    uniqueCheck = nil
    while changes.count > count {
      let change = changes.removeLast()
      setReplacement(of: change, to: nil)
      if change.after != nil { overlay(of: change.table)?.written.removeLast() }
      overlay(of: change.table)?.indexes = []
    }
  }

  private func setReplacement(of change: SessionChange, to position: Int?) {
    guard let old = change.old else { return }
    if let earlier = old.change {
      changes[earlier].replacement = position
    } else {
      let key: [SQLValue] = schema.tables[change.table].key.map { old.values[$0] }
      overlay(toChange: change.table).hidden[key] = position
    }
  }
}
