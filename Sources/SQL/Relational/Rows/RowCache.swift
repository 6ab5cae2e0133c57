// Keeps a region's SQLite tables equal to the rows in its store, and records the rows that SQL changes.
//
// The store is the truth, and SQLite is a cache over it. A transaction really commits in SQLite, so that deferred constraints are
// checked. The rows that it changed are then stale until the strategy stores the same values. Before the next statement, every
// stale row is loaded again, with triggers and constraints off. That also undoes aborted transactions and crashes.

import CSQLite
import Histories
import SQLExecution
import SQLSyntax
import Simulation
import Storage

/// The rows of one region, in SQLite.
final class RowCache {
  private struct Entry {
    /// The committed row and the value of its register, or nil and null while it has its initial value.
    var row: RowImage?
    var value = Datum.null
    var isStale = false
  }

  /// The table of registers, which every strategy that runs SQL has first.
  let registers: Table
  let sandbox: Sandbox
  let connection: Connection
  let tables: [SQLTable]
  let run: SQLRun
  /// For each table, the columns that an INSERT sets, and those of them outside the key.
  let storedColumns: [[Int]]
  let valueColumns: [[Int]]
  @exclusivity(unchecked) private var entries: [Entry] = []
  @exclusivity(unchecked) private var stale: [Key] = []
  private var loads: [(insert: Statement, delete: Statement)?]
  private var overwrites: [Statement?]
  private lazy var opening: Statement? = try? connection.prepare("BEGIN")
  private lazy var closing: Statement? = try? connection.prepare("COMMIT")
  /// For each table, nil unless its writes can wait.
  let postponed: [PostponedTable?]
  /// Gets the committed rows that it replaces. Nil unless transactions overlap.
  var versions: RowVersions?
  /// The rows of the store that a UNIQUE constraint keeps out of SQLite.
  private(set) var rejected: [(key: Key, row: RowImage)] = []

  /// The number of times that the store has written a row.
  @exclusivity(unchecked) private(set) var changeCount: Int = 0

  // The open transaction.
  @exclusivity(unchecked) private(set) var edits: [RowEdit] = []
  /// The last change, if its old key is not known yet.
  private var unresolved: (old: RoundedKey, key: Key?, after: RowImage)?
  @exclusivity(unchecked) private var changed: [Key: RowImage] = [:]
  private var writer: Int64 = 0
  /// Whether an edit has a number that SQLite holds without its rounding.
  private var hasRounded: Bool = false
  /// The next rowid for a table without a primary key, and the rowids that SQLite chose instead.
  private var nextRowID: Int64 = 0
  private var temporaryRowIDs: [RowIdentity: Int64] = [:]
  /// Whether the statement that runs sets the rowid of the row that it inserts.
  var setsRowID = false
  private var observed: [Connection] = []
  private var tableNames: [(name: UnsafePointer<CChar>, table: Int?)] = []

  /// - Parameter version: The version of the schema. Its rows are loaded by the next `refresh`.
  init(_ run: SQLRun, registers: Table, version: Int = 0) throws {
    let database: UserDatabase = run.rows.versions[version]
    (self.run, self.registers, tables) = (run, registers, database.tables)
    sandbox = Sandbox(database.model, template: try database.template(for: run))
    storedColumns = tables.map(\.storedColumns)
    valueColumns = tables.map { table in table.storedColumns.filter { !table.key.contains($0) } }
    loads = tables.map { _ in nil }
    overwrites = tables.map { _ in nil }
    let model: DatabaseSchema? = run.rows.schemaKey == nil ? database.model : nil
    postponed = tables.indices.map { table in model.flatMap { PostponedTable($0.tables[table]) } }
    connection = try sandbox.open(triggers: false, foreignKeys: false, checks: false)
    guard version > 0 else { return }
    run.rows.numberInitialRows()
    entries = run.rows.initial.map {
      Entry(row: RowImage(table: $0.table, writer: 0, values: []), value: .integer(0))
    }
    invalidateAll()
  }

  // MARK: Following the store

  /// Notes that a register has a new value.
  func note(_ key: Int64, _ value: Datum?) {
    guard run.rows.isRow(key) else { return }
    changeCount += 1
    grow()
    if let value, value == entries[Int(key)].value {
      entries[Int(key)].isStale = false
    } else {
      invalidate(Key(key))
    }
  }

  func invalidate(_ key: Key) {
    guard run.rows.isRow(Int64(key)) else { return }
    grow()
    if !entries[Int(key)].isStale { stale.append(key) }
    entries[Int(key)].isStale = true
  }

  func invalidateAll() { for key in 0..<run.rows.count { invalidate(Key(key)) } }

  private func grow() {
    if entries.count < run.rows.count {
      entries += repeatElement(Entry(), count: run.rows.count - entries.count)
    }
  }

  /// Loads the stale rows.
  ///
  /// - Parameter value: Returns the value of a register, or nil if the row has its initial value.
  func refresh(_ value: (Key) -> Datum?) {
    guard !stale.isEmpty || !rejected.isEmpty else { return }
    for (key, _) in rejected { invalidate(key) }
    rejected = []
    var incoming: [(key: Key, value: Datum)] = []
    for key in stale where entries[Int(key)].isStale {
      entries[Int(key)].isStale = false
      let value = value(key) ?? .null
      if value != entries[Int(key)].value { incoming.append((key, value)) }
    }
    stale.removeAll(keepingCapacity: true)
    guard !incoming.isEmpty else { return }
    versions?.retain(incoming.lazy.map { ($0.key, self.row($0.key)) })
    sandbox.allow(steps: .max)
    // Once SQLite must decide on a row, it gets the later rows of that table too, so that the first of two duplicates stays.
    var undecided: [Int] = []
    incoming.removeAll { key, value in
      let table: Int = run.rows.initial[Int(key)].table
      guard !undecided.contains(table) else { return false }
      let isPostponed: Bool = postpone(value, at: key, in: table)
      if !isPostponed { undecided.append(table) }
      return isPostponed
    }
    undecided.forEach(write)
    if !incoming.isEmpty { load(incoming) }
  }

  private func load(_ incoming: [(key: Key, value: Datum)]) {
    let changes: [(old: RowImage, new: RowImage)] = incoming.map { key, value in
      var new: RowImage = RowImage(packed: value) ?? run.rows.initial[Int(key)]
      if new.exists, new.layout != tables[new.table].layout || tables[new.table].isAbsent {
        run.exceededLimit =
          "a write was stored after the DDL that changed its table, which is not supported"
        new.values = []
      }
      return (row(key), new)
    }
    replace(changes) { place, isStored in
      var ((key, value), image) = (incoming[place], changes[place].new)
      if !isStored {
        rejected.append((key, image))
        (image.values, value) = ([], .integer(0))
      }
      if run.options.mergesRows { regenerate(&image) }
      setCommittedRow(image, value, at: key, isInSQLite: true)
    }
  }

  /// Writes rows to SQLite, and tells `report` for each position whether SQLite has accepted it.
  func replace(_ changes: [(old: RowImage, new: RowImage)], report: (Int, _ isStored: Bool) -> Void)
  {
    _ = opening?.run()
    // All deletes come first, because rows can have swapped their unique values.
    let isDone: [Bool] = changes.map { old, new in
      if overwrite(old, with: new) { return true }
      remove(old)
      return !new.exists
    }
    for place in changes.indices { report(place, isDone[place] || insert(changes[place].new)) }
    _ = closing?.run()
  }

  func setCommittedRow(_ row: RowImage, _ value: Datum, at key: Key, isInSQLite: Bool) {
    postponed[row.table]?.replace(
      committedRow(key).values, with: row.values, unwrittenAt: isInSQLite ? nil : key)
    (entries[Int(key)].row, entries[Int(key)].value) = (row, value)
  }

  /// A merge does not compute generated columns, so a loaded row takes them from SQLite.
  private func regenerate(_ row: inout RowImage) {
    guard row.exists, storedColumns[row.table].count < row.values.count else { return }
    let table = tables[row.table]
    let loaded = try? connection.values(
      "\(table.select) WHERE \(table.matching(table.key))", table.key.map { row.values[$0] })
    row.values = loaded?.first ?? row.values
  }

  private func statements(of table: Int) -> (insert: Statement, delete: Statement)? {
    if loads[table] == nil {
      loads[table] = try? (
        connection.prepare(tables[table].insert()), connection.prepare(tables[table].delete)
      )
    }
    return loads[table]
  }

  private func insert(_ row: RowImage) -> Bool {
    guard let statement = statements(of: row.table)?.insert else { return false }
    bind(row.values, storedColumns[row.table], to: statement)
    return statement.run() == SQLITE_OK
  }

  /// Changes a row in place if its key stays, and it has no other unique values. Returns false if
  /// the row must be deleted and inserted instead.
  private func overwrite(_ old: RowImage, with new: RowImage) -> Bool {
    guard old.exists, new.exists, old.layout == new.layout,
      hasSameKey(old.values, new.values, in: new.table),
      tables[new.table].uniques.isEmpty, !valueColumns[new.table].isEmpty
    else { return false }
    if overwrites[new.table] == nil {
      overwrites[new.table] = try? connection.prepare(
        tables[new.table].update(valueColumns[new.table]))
    }
    guard let statement = overwrites[new.table] else { return false }
    bindKey(of: old, to: statement, from: bind(new.values, valueColumns[new.table], to: statement))
    return statement.run() == SQLITE_OK
  }

  /// Whether two versions of a row have identical values in their key.
  func hasSameKey(_ old: [Datum], _ new: [Datum], in table: Int) -> Bool {
    tables[table].key.allSatisfy { old[$0] == new[$0] }
  }

  private func remove(_ row: RowImage) {
    guard row.exists, let statement = statements(of: row.table)?.delete else { return }
    bindKey(of: row, to: statement, from: 1)
    _ = statement.run()
  }

  /// Binds some columns of a row, and returns the next place.
  @discardableResult func bind(_ values: [Datum], _ columns: [Int], to statement: Statement)
    -> Int32
  {
    for place in columns.indices { statement.bind(values[columns[place]], at: Int32(place + 1)) }
    return Int32(columns.count + 1)
  }

  func bindKey(of row: RowImage, to statement: Statement, from first: Int32) {
    for (place, column) in tables[row.table].key.enumerated() {
      statement.bind(row.values[column], at: first + Int32(place))
    }
  }

  /// The keys whose rows may differ from the initial ones.
  var changedKeys: [Key] { entries.indices.filter { entries[$0].value != .null }.map { Key($0) } }

  /// Lets `body` see the initial versions of some rows.
  func withInitialRows(at keys: [Key], _ body: () -> Void) {
    let values: [Key: Datum] = Dictionary(
      uniqueKeysWithValues: keys.map { ($0, entries[Int($0)].value) })
    keys.forEach(invalidate)
    refresh { _ in nil }
    body()
    keys.forEach(invalidate)
    refresh { values[$0] }
  }

  // MARK: Transactions

  /// A row as the open transaction sees it.
  func row(_ key: Key) -> RowImage {
    if !changed.isEmpty, let own = changed[key] { return own }
    return committedRow(key)
  }

  func committedRow(_ key: Key) -> RowImage {
    (Int(key) < entries.count ? entries[Int(key)].row : nil) ?? run.rows.initial[Int(key)]
  }

  func hasChanged(_ key: Key) -> Bool { changed[key] != nil }

  /// - Parameter rowIDs: The first rowid for new rows of tables without a primary key. It must be the same in every region that
  ///   runs the same call.
  func begin(writer: Int64, rowIDs: Int64) {
    (self.writer, nextRowID, hasRounded) = (writer, rowIDs, false)
    sandbox.allow(steps: Sandbox.transactionSteps)
  }

  /// Forgets the edits from a position on, which SQLite has rolled back.
  func discardEdits(from start: Int = 0) {
    unresolved = nil
    edits.removeSubrange(start...)
    changed.removeAll(keepingCapacity: changed.count < 64)
    for edit in edits { remember(edit) }
    if start == 0, !temporaryRowIDs.isEmpty { temporaryRowIDs = [:] }
  }

  /// Ends the transaction, and returns the net writes in the order of their first edit.
  ///
  /// - Parameter isInSQLite: Whether SQLite has committed the edits. Otherwise it gets the rows when the strategy stores them.
  func commit(isInSQLite: Bool = true) -> [RowWrite] {
    var writes: [RowWrite] = []
    writes.reserveCapacity(changed.count)
    func add(_ key: Key) {
      guard let after = changed.removeValue(forKey: key) else { return }
      let write = RowWrite(key: key, before: row(key), after: after)
      writes.append(write)
      guard isInSQLite else { return }
      invalidate(key)
      setCommittedRow(after, hasRounded ? .integer(0) : write.value, at: key, isInSQLite: true)
    }
    for edit in edits {
      if edit.oldKey != edit.key { add(edit.oldKey) }
      add(edit.key)
    }
    if isInSQLite, let versions {
      versions.expect(edits) { _ in true }
      versions.retain(writes.lazy.map { ($0.key, $0.before) })
    }
    for (identity, rowID) in temporaryRowIDs {
      let name = tables[identity.table].name.quotedName
      try? loader.run(
        "UPDATE \(name) SET _rowid_ = ? WHERE _rowid_ = ?", [.integer(rowID), identity.key])
    }
    discardEdits()
    return writes
  }

  /// Records the changes that a connection makes.
  func observe(_ connection: Connection) {
    observed.append(connection)
    sqlite3_preupdate_hook(
      connection.handle,
      { context, handle, operation, _, name, oldRowID, newRowID in
        let cache = unsafeBitCast(context, to: Unmanaged<RowCache>.self).takeUnretainedValue()
        if let name { cache.record(operation, on: handle, table: name, oldRowID, newRowID) }
      }, Unmanaged.passUnretained(self).toOpaque())
  }

  private func record(
    _ operation: Int32, on handle: OpaquePointer?, table name: UnsafePointer<CChar>,
    _ oldRowID: Int64, _ newRowID: Int64
  ) {
    // A cache has one version of the schema, so a table's name stays at one address.
    if !tableNames.contains(where: { $0.name == name }) {
      tableNames.append((name, tables.table(named: String(cString: name))))
    }
    resolveLastEdit()
    guard let index = tableNames.first(where: { $0.name == name })?.table else { return }
    let (columns, key): ([SQLTable.Column], [Int]) = (tables[index].columns, tables[index].key)
    let hasPrimaryKey: Bool = tables[index].hasPrimaryKey
    var value: OpaquePointer?
    var rowID = Datum.null
    if !hasPrimaryKey {
      rowID = .integer(logicalRowID(operation, index, oldRowID, newRowID, handle))
    }
    var values: [Datum] = []
    if operation != SQLITE_DELETE {
      values = columns.indices.map { column in
        if !hasPrimaryKey, column == key[0] {
          // A replicated update can give its row the rowid that it has at the origin.
          return operation == SQLITE_UPDATE && setsRowID && newRowID != oldRowID
            ? .integer(newRowID) : rowID
        }
        sqlite3_preupdate_new(handle, Int32(column), &value)
        let datum = Datum(sqliteValue: value)
        if columns[column].scale != nil,
          case let exact = columns[column].rounded(datum), exact != datum
        {
          hasRounded = true
          return exact
        }
        // SQLite stores a whole real as an integer.
        guard columns[column].affinity == .real, case .integer(let whole) = datum else {
          return datum
        }
        return .real(Double(whole))
      }
    }
    let after: RowImage = RowImage(
      table: index, writer: writer, values: values, layout: tables[index].layout)
    if run.interleavesKeys, operation == SQLITE_INSERT, tables[index].keyIsRowID {
      sqlite3_set_last_insert_rowid(handle, after.values[key[0]].integer ?? 0)
    }
    let newKey =
      after.exists ? run.rows.key(of: RowIdentity(after.values, in: index, tables[index])) : nil
    var oldKey = newKey ?? 0
    if operation != SQLITE_INSERT {
      var isRounded = false
      func old(_ place: Int) -> Datum {
        guard hasPrimaryKey else { return rowID }
        sqlite3_preupdate_old(handle, Int32(key[place]), &value)
        let datum = Datum(sqliteValue: value)
        if RoundedKey.mayBeRounded(datum, in: columns[key[place]]) { isRounded = true }
        return datum
      }
      let identity = RowIdentity(index, tables[index], value: old)
      if isRounded, let connection = observed.first(where: { $0.handle == handle }) {
        let reported = key.indices.map(old)
        unresolved = (
          sandbox.unlimited { RoundedKey(reported, in: tables[index], on: connection) }, newKey,
          after
        )
        return
      }
      oldKey = run.rows.key(of: identity)
    }
    append(from: oldKey, to: newKey, after)
  }

  /// Completes `edits`. Call this after each statement that succeeds.
  func resolveLastEdit() {
    guard let (old, newKey, after) = unresolved.take() else { return }
    let oldKey = sandbox.unlimited { old.exact() }.map { values in
      run.rows.key(of: RowIdentity(after.table, tables[after.table]) { values[$0] })
    }
    if let oldKey = oldKey ?? newKey { append(from: oldKey, to: newKey, after) }
  }

  /// Records an edit that SQLite has not made. A delete has no values.
  func append(from oldKey: Key, to newKey: Key?, values: [Datum], table: Int) {
    append(
      from: oldKey, to: newKey,
      RowImage(table: table, writer: writer, values: values, layout: tables[table].layout))
  }

  private func append(from oldKey: Key, to newKey: Key?, _ after: RowImage) {
    let edit = RowEdit(oldKey: oldKey, key: newKey ?? oldKey, before: row(oldKey), after: after)
    if run.options.skipsUnchangedRows, edit.before.values == after.values { return }
    edits.append(edit)
    remember(edit)
    if edits.count > Self.mostEdits { sandbox.allow(steps: 0) }
  }

  /// A transaction that changes more rows is interrupted.
  static let mostEdits = 500_000

  static func requireFewEdits(_ count: Int) throws {
    if count > mostEdits {
      throw SQLFailure.unsupported("changing more than \(grouped(mostEdits)) rows")
    }
  }

  private func remember(_ edit: RowEdit) {
    if edit.oldKey != edit.key {
      changed[edit.oldKey] = RowImage(table: edit.after.table, writer: writer, values: [])
    }
    changed[edit.key] = edit.after
  }

  /// SQLite would give rows of different regions the same rowid, so a new row gets one that contains its call's number.
  private func logicalRowID(
    _ operation: Int32, _ table: Int, _ old: Int64, _ new: Int64, _ handle: OpaquePointer?
  ) -> Int64 {
    let identity = RowIdentity(table: table, key: .integer(operation == SQLITE_INSERT ? new : old))
    if operation == SQLITE_DELETE { return temporaryRowIDs.removeValue(forKey: identity) ?? old }
    if operation == SQLITE_UPDATE { return temporaryRowIDs[identity] ?? old }
    if setsRowID, sqlite3_preupdate_depth(handle) == 0 { return new }
    temporaryRowIDs[identity] = takeRowID()
    return nextRowID
  }

  func takeRowID() -> Int64 {
    nextRowID += 1
    return nextRowID
  }
}
