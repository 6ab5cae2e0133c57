// A region's database: real SQLite in its write-ahead-log mode, on a disk that can lose power.
//
// A transaction is SQLite's, and its commit calls for a sync as with synchronous=FULL; but when
// that sync is complete is the world's decision (`synced`), because it takes simulated time. Until
// then the disk remembers how to lose the commit. The store checkpoints by itself, right after a
// commit, so that the commit's place in the disk's log is known before the checkpoint's writes
// follow.
//
// The database was provisioned before the run: its files exist and its schema is durable from the
// first instant, so directory entries need no model.
//
// Nothing in here calls back into the store, so its state goes without the dynamic checks for
// overlapping access that classes get by default: they cost a tenth of a read.

import CSQLite
import Histories
import Simulation

/// A `DurableStore` in SQLite on a simulated disk. Used by one thread at a time.
package final class SQLiteStore: DurableStore {
  /// How the database is laid out.
  package struct Options: Sendable {
    /// Bytes per page. Small pages suit small rows: a commit writes whole pages.
    package var pageSize: Int
    /// A commit that leaves more pages than this in the write-ahead log starts a checkpoint.
    package var checkpointPages: Int
    /// Whether there is no disk below that could lose or damage anything: for a copy that is only read.
    var isCopy = false
    package init(pageSize: Int = 1024, checkpointPages: Int = 250) {
      self.pageSize = pageSize
      self.checkpointPages = checkpointPages
    }
  }

  /// The disk below, for its faults and their effects.
  package let disk = SimulatedDisk()
  @exclusivity(unchecked) package private(set) var failure: String?
  @exclusivity(unchecked) package var misuse: String?
  @exclusivity(unchecked) package private(set) var unsynced = 0
  /// Hears every statement from now on; costs one comparison a statement if there is none.
  @exclusivity(unchecked) package var recorder: (any StatementRecorder)? {
    didSet { recorder?.begin(setup: setup, statements: texts.texts) }
  }

  let texts: StatementTexts
  private let shapes: TableShapes
  private let options: Options
  private let number: Int
  @exclusivity(unchecked) private(set) var connection: Connection?
  /// By number; nil until first used after opening.
  @exclusivity(unchecked) private var statements: ContiguousArray<Statement?>
  @exclusivity(unchecked) private var inBatch = false
  /// SQLite's transaction begins with the first write of a batch: here, in the disk's log.
  @exclusivity(unchecked) private var transactionStart: Int?
  @exclusivity(unchecked) private var wrote = false
  /// Where SQLite's hook leaves the length of the write-ahead log after a commit.
  private let walPages = UnsafeMutablePointer<Int32>.allocate(capacity: 1)

  /// Provisions a database with the schema. All of it is durable.
  package init(_ schema: Schema, options: Options = Options()) throws {
    self.options = options
    let template = DatabaseTemplate.known(schema, pageSize: options.pageSize)
    texts = template?.texts ?? StatementTexts(schema)
    shapes = TableShapes(schema)
    statements = ContiguousArray(repeating: nil, count: texts.texts.count)
    walPages.initialize(to: 0)
    number = SimulatedVFS.add(disk)
    // A failure in here releases the store: deinit undoes the registration.
    if let template, !options.isCopy {
      disk.install(mainFile: template.mainFile)
      _ = try open()
      return
    }
    try provision()
    disk.forgetEffects()
    guard !options.isCopy else { return }
    DatabaseTemplate(texts: texts, mainFile: disk.mainFile)
      .remember(for: schema, pageSize: options.pageSize)
  }

  /// Makes the database on an empty disk.
  private func provision() throws {
    let connection = try open()
    for statement in setup { try connection.execute(statement) }
    try connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    disk.seal()
  }

  deinit {
    close()
    SimulatedVFS.remove(number)
    walPages.deallocate()
  }

  /// What makes an empty database this one.
  private var setup: [String] {
    ["PRAGMA page_size = \(options.pageSize)", "PRAGMA journal_mode = WAL", "BEGIN"] + texts.setup
      + ["COMMIT"]
  }

  /// What every connection needs. `secure_delete` would only write more zeros; the cache is in
  /// pages, so that it does not depend on the page size at the time.
  static let settings = """
    PRAGMA locking_mode = EXCLUSIVE; PRAGMA synchronous = FULL; PRAGMA temp_store = MEMORY;
    PRAGMA secure_delete = OFF; PRAGMA wal_autocheckpoint = 0; PRAGMA cache_size = 2000
    """

  // MARK: Rows

  package func get(_ table: Table, _ key: Row) -> Row? {
    guard admits(shapes.objection(table, key: key)) else { return nil }
    guard let statement = statement(texts.get(table)) else { return nil }
    recorder?.executed(texts.get(table), key)
    statement.bind(key)
    let code = statement.step()
    let row = code == SQLITE_ROW ? statement.row(table.columns.count) : nil
    statement.reset()
    if code != SQLITE_ROW, code != SQLITE_DONE { fail() }
    return row
  }

  package func put(_ table: Table, _ key: Row, _ columns: Row) {
    guard admits(shapes.objection(table, key: key, columns: columns)) else { return }
    execute(onTable: table.ordinal, key + columns, isDelete: false)
  }

  package func delete(_ table: Table, _ key: Row) {
    guard admits(shapes.objection(table, key: key)) else { return }
    execute(onTable: table.ordinal, key, isDelete: true)
  }

  /// Inserts or replaces a whole row, or deletes the row with a key. The row must fit the table.
  func execute(onTable ordinal: Int, _ row: Row, isDelete: Bool) {
    execute(isDelete ? texts.delete(ordinal) : texts.upsert(ordinal), row, isDelete: isDelete)
  }

  /// Inserts or replaces many rows, which must fit the table.
  func put(_ rows: FlatRows, into table: Table) {
    let size = StatementTexts.bulkRows
    // For few rows, preparing the long statement costs more than it saves.
    let bulkEnd = rows.count < 4 * size ? 0 : rows.count - rows.count % size
    for start in stride(from: 0, to: bulkEnd, by: size) {
      execute(texts.bulkUpsert(table.ordinal), rows.joined(start..<start + size), isDelete: false)
    }
    for row in rows[bulkEnd...] { execute(onTable: table.ordinal, row, isDelete: false) }
  }

  private func execute(_ number: Int, _ row: Row, isDelete: Bool) {
    guard openTransaction(), let statement = statement(number) else { return }
    recorder?.executed(number, row)
    statement.bind(row)
    guard statement.run() == SQLITE_OK else { return fail() }
    if !isDelete || connection?.changes ?? 0 > 0 { wrote = true }
  }

  package func rows(
    _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool
  ) -> [Row] {
    var result: [Row] = []
    let isComplete = scan(table, prefix: prefix, from: from, limit: limit, backwards: backwards) {
      result.append($0.row(table.width))
    }
    return isComplete ? result : []
  }

  package func columns(of table: Table, prefix: Row) -> Row {
    // The columns before the first one that is not an integer, and the rest.
    var (integers, rest): ([Int64], [Datum]) = ([], [])
    let width = Int32(table.width)
    let isComplete = scan(table, prefix: prefix, from: .null, limit: .max, backwards: false) {
      for column in 0..<width {
        switch $0.datum(column) {
        case .integer(let integer) where rest.isEmpty: integers.append(integer)
        case let datum: rest.append(datum)
        }
      }
    }
    guard isComplete else { return [] }
    return rest.isEmpty ? Row(taking: integers) : Row(data: integers.map(Datum.integer) + rest)
  }

  /// Calls `body` with the statement on each row. Returns whether the scan reached its end.
  @inline(__always) private func scan(
    _ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool,
    _ body: (Statement) -> Void
  ) -> Bool {
    guard admits(shapes.objection(table, prefix: prefix, from: from)) else { return false }
    let number = texts.scan(table, prefix: prefix.count, backwards: backwards)
    guard limit > 0, let statement = statement(number) else { return false }
    var bindings = prefix
    if prefix.count < table.key.count {
      bindings += Row(from.isNull ? table.key[prefix.count].kind.least : from)
    }
    bindings.append(Int64(limit))
    statement.bind(bindings)
    recorder?.executed(number, bindings)
    var code = statement.step()
    while code == SQLITE_ROW {
      body(statement)
      code = statement.step()
    }
    statement.reset()
    if code != SQLITE_DONE { fail() }
    return code == SQLITE_DONE
  }

  // MARK: Transactions

  package func begin() { inBatch = true }

  package func commit() -> Bool {
    inBatch = false
    guard let start = transactionStart else { return false }
    // A transaction that failed is over already, and one that only missed rows leaves nothing.
    guard failure == nil, let statement = statement(StatementTexts.commit) else { return false }
    recorder?.executed(StatementTexts.commit, [])
    guard statement.run() == SQLITE_OK else {
      fail()
      return false
    }
    transactionStart = nil
    guard wrote else { return false }
    wrote = false
    disk.mark(from: start)
    unsynced += 1
    if walPages.pointee > options.checkpointPages { checkpoint() }
    return true
  }

  package func synced() {
    recorder?.synced()
    // What failed must not become durable behind the store's back.
    if failure != nil { undoFailed() }
    disk.synced()
    unsynced = 0
    if transactionStart != nil { transactionStart = disk.position }
  }

  /// Opens SQLite's transaction unless it is open. False if there is no working database.
  @inline(__always) private func openTransaction() -> Bool {
    guard admits(inBatch ? nil : TableShapes.writesOutside) else { return false }
    guard failure == nil, transactionStart == nil else { return failure == nil }
    guard let statement = statement(StatementTexts.begin) else { return false }
    recorder?.executed(StatementTexts.begin, [])
    transactionStart = disk.position
    guard statement.run() == SQLITE_OK else {
      fail()
      return false
    }
    return true
  }

  /// Copies the write-ahead log into the database; the next commit then begins a new log.
  private func checkpoint() {
    guard let connection else { return }
    recorder?.checkpointed()
    let code = sqlite3_wal_checkpoint_v2(
      connection.handle, nil, SQLITE_CHECKPOINT_PASSIVE, nil, nil)
    if code != SQLITE_OK { fail() }
    walPages.pointee = 0
  }

  // MARK: Crash and recovery

  package func crash(surviving: Int, _ random: inout Random) {
    precondition((0...unsynced).contains(surviving), "\(surviving) of \(unsynced) commits survive")
    if failure != nil { undoFailed() }
    disk.crash(surviving: surviving, &random)
    close()
    unsynced = 0
    transactionStart = nil
    wrote = false
    inBatch = false
  }

  package func damage(_ kind: DiskDamage, _ random: inout Random) {
    precondition(connection == nil, "the database is open")
    disk.damage(kind, &random)
  }

  package func replaceDisk() throws {
    precondition(connection == nil, "the database is open")
    failure = nil
    disk.erase()
    try provision()
  }

  package func reopen() throws {
    precondition(connection == nil, "the database is open")
    if let damage = disk.scrub() { throw DamagedDisk(damage) }
    failure = nil
    let connection = try open()
    // SQLite would go on in the recovered log behind the last whole transaction, under the same
    // salt. A transaction repeated byte for byte could then revive what an earlier crash left
    // behind it. So the log is copied and emptied first.
    try connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
  }

  /// Opens a connection to whatever the disk holds.
  private func open() throws -> Connection {
    let connection =
      try Connection(
        path: options.isCopy ? ":memory:" : SimulatedVFS.path(number), vfs: SimulatedVFS.name)
    try connection.execute(Self.settings)
    walPages.pointee = 0
    sqlite3_wal_hook(
      connection.handle,
      { context, _, _, pages in
        context?.assumingMemoryBound(to: Int32.self).pointee = pages
        return SQLITE_OK
      }, walPages)
    self.connection = connection
    return connection
  }

  /// Lets go of the connection without a last word to the disk: neither checkpoint nor clean-up.
  private func close() {
    disk.detach()
    for place in statements.indices { statements[place] = nil }
    connection = nil
  }

  /// A commit whose sync failed may have written all its frames: none of them reach the disk.
  private func undoFailed() {
    if let transactionStart { disk.undo(downTo: transactionStart) }
    transactionStart = nil
  }

  /// The statement of a number, unless the database is closed or has failed.
  @inline(__always) private func statement(_ number: Int) -> Statement? {
    if failure != nil { return nil }
    return statements[number] ?? prepare(number)
  }

  @inline(never) private func prepare(_ number: Int) -> Statement? {
    guard let connection else { return nil }
    do {
      let statement = try connection.prepare(texts.texts[number])
      statements[number] = statement
      return statement
    } catch {
      fail()
      return nil
    }
  }

  /// Remembers the first failure and takes back the open transaction.
  private func fail() {
    guard let connection, failure == nil else { return }
    failure = connection.error().description
    if connection.inTransaction { try? connection.execute("ROLLBACK") }
  }
}

extension Column.Kind {
  /// What no key's column comes before. In SQL nothing is greater than null.
  fileprivate var least: Datum {
    switch self {
    case .integer: .integer(.min)
    case .real, .any: .real(-.infinity)
    case .text: .text("")
    case .blob: .blob([])
    }
  }
}
