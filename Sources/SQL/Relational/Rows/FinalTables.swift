// One state of the user's tables, in SQLite again: for the checks of constraints, for invariants, and for export.

import CSQLite
import Histories
import SQLExecution
import SQLTypes
import Simulation
import Storage

/// The rows of one region at the end of a run. `update` moves them to any other state.
package final class FinalTables {
  private(set) var cache: RowCache
  /// The rows that had the unique values of another row when the tables were loaded.
  private(set) var duplicates: [Violation] = []
  let run: SQLRun
  private(set) var database: UserDatabase
  /// Whether the UNIQUE constraints stay, and keep the rows that break them out of the tables.
  let enforcesUniqueness: Bool
  package var tables: [SQLTable] { cache.tables }
  /// The queries that `query` has prepared.
  private var prepared: [String: (query: PreparedQuery, storage: RegionStorage)] = [:]
  private var guarded: [String: (statement: Statement, blank: QueryResult)] = [:]
  /// The queries that follow each `update`, each with its last whole result.
  private var standing: [String: (query: any StandingQuery, whole: QueryResult)] = [:]
  /// The rules that have run. The value says whether it is still worth trying to make one a `StandingQuery`.
  private var costly: [String: Bool] = [:]
  /// For each table, the foreign keys that refer to it.
  private(set) lazy var references: [Int: [(child: Int, key: SQLTable.ForeignKey)]] =
    findReferences()

  /// - Parameters:
  ///   - rows: The run's rows.
  ///   - registers: The values of the region's registers.
  ///   - now: The time that queries see, in simulated nanoseconds.
  ///   - enforcesUniqueness: Whether only the UNIQUE constraints will be checked, after each `update`.
  package init(
    _ rows: RowDirectory, registers: [Key: Datum], now: Int64 = 0, enforcesUniqueness: Bool = false
  ) throws {
    var options = SQLOptions()
    options.mergesRows = true
    run = SQLRun(rows.database, [], options, seed: 0)
    run.rows = rows
    self.enforcesUniqueness = enforcesUniqueness
    database = rows.schema(in: registers)
    cache = try Self.load(registers, run, now: rows.skips.time(at: now))
    let rejected = try rejectedRows()
    try acceptDuplicates(registers)
    duplicates = rejected.filter { row in !cache.rejected.contains { $0.key == row.keys[0] } }
  }

  /// A database with the initial rows.
  package convenience init(_ database: UserDatabase) throws {
    try self.init(RowDirectory(database), registers: [:])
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

  private func reload(_ registers: [Key: Datum]) throws {
    forgetQueries()
    database = run.rows.schema(in: registers)
    cache = try Self.load(registers, run, now: cache.sandbox.vfs.now)
    references = findReferences()
  }

  private func findReferences() -> [Int: [(child: Int, key: SQLTable.ForeignKey)]] {
    let all = tables.indices.flatMap { child in
      tables[child].foreignKeys.map { (child: child, key: $0) }
    }
    return Dictionary(grouping: all, by: \.key.parent)
  }

  /// Loads the tables again without their UNIQUE constraints, if those have kept a row out.
  private func acceptDuplicates(_ registers: [Key: Datum]) throws {
    guard !cache.rejected.isEmpty, !run.acceptsDuplicates, !enforcesUniqueness else { return }
    run.acceptsDuplicates = true
    try reload(registers)
  }

  /// Loads other versions of some rows, and returns those that they replace. A row without a register has its initial value.
  @discardableResult
  package func update(_ keys: [Key], from registers: [Key: Datum], now: Int64? = nil)
    throws -> [(key: Key, row: RowImage)]
  {
    if let now { cache.sandbox.vfs.now = run.rows.skips.time(at: now) }
    let replaced = keys.filter { run.rows.isRow(Int64($0)) }.map { (key: $0, row: cache.row($0)) }
    if database !== run.rows.schema(in: registers) { try reload(registers) }
    let followed: [Key] = standing.isEmpty ? [] : replaced.map(\.key).distinct
    follow(followed, sign: -1)
    for (key, _) in replaced { cache.invalidate(key) }
    cache.refresh { registers[$0] }
    try acceptDuplicates(registers)
    follow(followed, sign: 1)
    return replaced
  }

  /// Adds rows to the standing queries, or removes them if `sign` is -1.
  private func follow(_ keys: [Key], sign: Int) {
    // A row that a constraint keeps out can enter with any later update.
    if !cache.rejected.isEmpty { standing = [:] }
    let rows: [RowImage] = keys.map(cache.row).filter(\.exists)
    for query in standing.values.map(\.query) {
      cache.sandbox.allow(steps: Sandbox.databaseSteps)
      for index in rows.indices { query.add(rows[index].values, of: rows[index].table, sign: sign) }
    }
  }

  /// Takes the numbers of the rows that a run has touched since these tables were made.
  package func adopt(_ rows: RowDirectory) {
    let versions: SchemaVersions = run.rows.versions
    run.rows = rows
    run.rows.versions = versions
  }

  /// Frees the prepared queries.
  package func forgetQueries() {
    prepared = [:]
    guarded = [:]
    standing = [:]
    costly = [:]
  }

  func values(_ sql: String, _ bindings: [Datum] = []) throws -> [[Datum]] {
    cache.sandbox.allow(steps: .max)
    return try cache.loader.values(sql, bindings)
  }

  // MARK: Invariants

  /// Following a changed row costs about as much as looking at this many.
  private static let workPerChangedRow: Int = 8

  /// The first rows of a query.
  package struct QueryResult: Sendable {
    package var columns: [String] = []
    /// The values, as SQL literals.
    package var rows: [[String]] = []
    /// The cost of the query, as about the number of rows that it looked at.
    package var work: Int = 0
    /// All tables that the query reads.
    package var allTables: [Int] = []
    /// Those that it reads other than by their primary key.
    package var tables: [Int] = []
    /// The rows of tables that the first result row has values of.
    package var keys: [Key] = []
    /// Its double-quoted texts that are not names.
    package var quotedStrings: [String] = []
  }

  /// Runs a query once. Without `explains`, the result has no `keys` and no `quotedStrings`.
  package func query(_ sql: String, limit: Int, seed: UInt64 = 0, explains: Bool = true)
    throws(SQLError) -> QueryResult
  {
    try wholeQuery(sql, limit: limit, seed: seed, explains: explains)
  }

  /// Runs a rule's query, without explaining it. A costly one follows the changed rows if it can.
  ///
  /// Its `work` does not depend on what other tables have already computed, so budgets stay deterministic.
  package func result(ofRule sql: String, limit: Int, seed: UInt64 = 0) throws(SQLError)
    -> QueryResult
  {
    let isNew: Bool = costly[sql] == nil
    if isNew, let initial = initialResult(of: sql, limit: limit),
      initial.work >= StandingStart.leastWork + Self.workPerChangedRow * cache.changedKeys.count
    {
      startFollowing(sql, whole: initial, limit: limit)
    }
    cache.sandbox.allow(steps: Sandbox.databaseSteps)
    // After an error the whole query runs, and reports it if the result depends on it.
    if let (query, whole) = standing[sql],
      let found = try? query.rows(limit: limit, wholeWork: whole.work)
    {
      var result: QueryResult = whole
      (result.rows, result.work) = found
      return result
    }
    let result: QueryResult = try wholeQuery(sql, limit: limit, seed: seed, explains: false)
    standing[sql]?.whole = result
    // A query that runs only once is not worth a pass over all changed rows.
    if result.work >= StandingStart.leastWork, costly[sql] == true {
      startFollowing(sql, whole: result, limit: limit)
    }
    if isNew, costly[sql] == nil { costly[sql] = true }
    return result
  }

  /// Runs a rule's query, and explains it. One that follows the changed rows looks only at the keys that have rows.
  package func explainedResult(ofRule sql: String, limit: Int, seed: UInt64) throws(SQLError)
    -> QueryResult
  {
    cache.sandbox.allow(steps: Sandbox.databaseSteps)
    // After an error the whole query runs, and reports it at its place in the user's text.
    guard let (own, whole) = standing[sql],
      let narrow = try? own.narrowedSQL(wholeWork: whole.work),
      var result = try? query(narrow, limit: limit, seed: seed)
    else { return try query(sql, limit: limit, seed: seed) }
    // SQLite names a column after its text, and the list of keys changes how a table is read.
    (result.columns, result.tables) = (whole.columns, whole.tables)
    return result
  }

  /// Nil after DDL, and if the query fails there.
  private func initialResult(of sql: String, limit: Int) -> QueryResult? {
    database === run.rows.database ? try? database.initialResult(of: sql, limit: limit) : nil
  }

  private func startFollowing(_ sql: String, whole: QueryResult, limit: Int) {
    guard cache.rejected.isEmpty else { return }
    costly[sql] = false
    let initial: QueryResult? = initialResult(of: sql, limit: limit)
    let shared: StandingStart? = initial.flatMap { initial in
      database.standingStarts.value(for: [sql]) {
        (try? FinalTables(database)).flatMap {
          StandingStart(sql, on: $0, whole: initial, limit: limit)
        }
      }
    }
    guard
      let start = initial == nil
        ? StandingStart(sql, on: self, whole: whole, limit: limit) : shared,
      let query = start.make(sql, self)
    else { return }
    query.state = start.state
    let keys: [Key] = initial == nil ? [] : cache.changedKeys
    func add(_ rows: [RowImage], sign: Int) {
      cache.sandbox.allow(steps: .max)
      for row in rows where row.exists { query.add(row.values, of: row.table, sign: sign) }
    }
    cache.withInitialRows(at: query.readsChangedRows ? keys : []) {
      add(keys.map { run.rows.initial[Int($0)] }, sign: -1)
    }
    add(keys.map(cache.row), sign: 1)
    standing[sql] = (query, whole)
  }

  /// Returns the usual cost of a rule in one of many states, given its cost when it runs whole.
  package func repeatedCost(of sql: String, whole: Int) -> Int {
    let least: Int = StandingStart.leastWork
    guard whole > least else { return whole }
    return AggregateQuery(sql, on: self) != nil || KeyedQuery(sql, on: self) != nil ? least : whole
  }

  private func wholeQuery(_ sql: String, limit: Int, seed: UInt64, explains: Bool)
    throws(SQLError) -> QueryResult
  {
    cache.sandbox.generator.random = Random(seed: seed, stream: "sql")
    return try database.language.query(sql, on: self, limit: limit, explains: explains)
  }

  /// Runs a query of a program, and returns all its rows.
  package func allRows(of sql: String) throws(SQLError) -> [[Datum]] {
    _ = try wholeQuery(sql, limit: 0, seed: 0, explains: false)
    do {
      guard let (query, storage) = prepared[sql] else { return try values(sql) }
      return try query.run(in: storage.openSession(), observes: false).map { row in
        try zip(query.fields, row).map { try $0.type.returned($1) }
      }
    } catch { throw SQLError(error, in: sql) }
  }

  /// Runs one query of a rule that is a function. Returns its rows in their stored form, its tables and its work.
  func result(of sql: String, _ values: [String: BoundValue]) throws -> (
    StatementResult, tables: [Int], work: Int
  ) {
    let bound: [(key: String, value: BoundValue)] = values.sorted { $0.key < $1.key }
    let parameters: [SQLType.Field] = bound.map {
      SQLType.Field($0.key, SQLType(SQLType.Kind(identifier: $0.value.type)))
    }
    let model: DatabaseSchema = database.postgreSQLSchema
    let key: String = sql + bound.map { " \($0.value.type)" }.joined()
    let (query, storage) =
      try prepared[key] ?? (
        database.preparedQueries.value(for: [key]) {
          try PreparedQuery(Array(sql.utf8), parameters: parameters, model)
        }, RegionStorage(model, cache, run)
      )
    prepared[key] = (query, storage)
    let session: SQLSession = storage.openSession()
    let arguments: [SQLValue] = try zip(parameters, bound).map {
      try $0.type.value(of: $1.value.datum)
    }
    let rows: [[Datum]] = try query.run(arguments, in: session, observes: false).map { row in
      try zip(query.fields, row).map { try $0.type.datum(of: $1) }
    }
    return (
      StatementResult(columns: query.fields.map(\.name), rows: rows),
      query.tables, PreparedQuery.steps(in: session)
    )
  }

  func queryPostgreSQL(_ sql: String, _ model: DatabaseSchema, limit: Int, explains: Bool)
    throws -> QueryResult
  {
    let (query, storage) =
      try prepared[sql] ?? (database.prepared(sql, model), RegionStorage(model, cache, run))
    prepared[sql] = (query, storage)
    let session = storage.openSession()
    var result = QueryResult()
    result.rows = try query.literals(of: query.run(in: session, observes: explains).prefix(limit))
    result.columns = query.fields.map(\.name)
    result.work = PreparedQuery.steps(in: session)
    result.keys = storage.reads
    (result.tables, result.allTables) = (query.scannedTables, query.tables)
    return result
  }

  /// Returns a query with what all of its results have in common.
  private func prepareSQLite(_ sql: String) throws -> (statement: Statement, blank: QueryResult) {
    let query = try GuardedStatement(
      sql, beginningWith: ["select", "with", "values"], on: cache.loader)
    guard query.statement.isReadOnly else {
      throw SQLiteError(refusing: "the query must not write", at: 0)
    }
    let read: [Int] = tables.indices.filter { query.reads.contains(tables[$0].name.lowercased()) }
    let blank: QueryResult = QueryResult(
      columns: query.statement.columns, allTables: read, tables: read)
    guarded[sql] = (query.statement, blank)
    return (query.statement, blank)
  }

  func querySQLite(_ sql: String, limit: Int, explains: Bool) throws -> QueryResult {
    cache.sandbox.allow(steps: Sandbox.databaseSteps)
    let (statement, blank) = try guarded[sql] ?? prepareSQLite(sql)
    let rows: [[Datum]] = try statement.firstRows(limit, on: cache.loader)
    var result: QueryResult = blank
    result.rows = rows.map { $0.map(\.literal) }
    result.work = statement.takeWork()
    guard explains else { return result }
    result.quotedStrings = try GuardedStatement.quotedStrings(in: sql, tables, on: cache.loader)
    let origins = statement.origins(in: tables)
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
  }

  // MARK: Export

  /// Writes a SQLite file with the user's own DDL, or with the tables of a PostgreSQL schema.
  package func export(to path: String) throws {
    let rows = try tables.map { $0.isAbsent ? [] : try values($0.selectAll) }
    var (objects, tables) = database.language.portableSchema(of: tables)
    if run.rows.hasCells { objects = objects.map(\.acceptingNulls) }
    if run.acceptsDuplicates { objects = DuplicateRows.accepted(by: objects, tables) }
    try UserDatabase.copy(objects, tables, rows, database.sequences, isForRegions: false) {
      try $0.export(to: path)
    }
  }
}

extension UserDatabase {
  /// Returns a query that all tables of this database share. One text must always have the same parameters.
  func prepared(_ sql: String, _ model: DatabaseSchema, parameters: [SQLType.Field] = []) throws
    -> PreparedQuery
  {
    try preparedQueries.value(for: [sql]) {
      try PreparedQuery(Array(sql.utf8), parameters: parameters, model)
    }
  }

  /// Returns a rule's rows in the initial data. All scenarios and runs share them.
  package func initialResult(of sql: String, limit: Int) throws(SQLError) -> FinalTables.QueryResult
  {
    try initialResults.value(for: [sql, "\(limit)"]) { () throws(SQLError) in
      let tables: FinalTables
      do { tables = try FinalTables(self) } catch {
        throw SQLError("the initial rows cannot be queried: \(error)")
      }
      return try language.initialResult(of: sql, on: tables, limit: limit)
    }
  }
}

extension Statement {
  func firstRows(_ limit: Int, on connection: Connection) throws -> [[Datum]] {
    var rows: [[Datum]] = []
    try each(connection) {
      rows.append($0)
      return rows.count < limit
    }
    return rows
  }

  /// Returns its cost since the last call, in rows. SQLite runs about 30 instructions in the time that the other dialect needs for a row.
  func takeWork() -> Int { Int(sqlite3_stmt_status(handle, SQLITE_STMTSTATUS_VM_STEP, 1)) / 30 }
}
