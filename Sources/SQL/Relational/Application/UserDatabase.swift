// The user's schema and initial data, loaded once and shared by every region of every run.

import CSQLite
import Histories
import SQLExecution
import SQLSchema
import SQLSyntax
import SQLTypes
import SchemaImport
import Simulation
import Storage
import Synchronization

/// A schema with its initial rows.
package final class UserDatabase: Sendable {
  /// A table, index, view or trigger, as SQLite stores it.
  package struct Object: Sendable {
    package let kind: String
    package let name: String
    package let table: String
    package let sql: String

    package var syntax: Syntax.Statement? { SQLParser.statement(sql, dialect: .sqlite) }
  }

  /// A part of the schema that is not modeled.
  package typealias Omission = TranslatedSchema.Omission

  /// An error in the schema or in the data.
  package struct Failure: Error, Sendable {
    package let error: SQLError
    /// The position of the data file that has the error, or nil for the schema.
    package var file: Int?

    package var isInData: Bool { file != nil }
  }

  /// The default start of simulated time, 2026-01-01 UTC, in microseconds since 1970.
  package static let defaultStartTime: Int64 = 1_767_225_600 * Microseconds.second

  package let dialect: SQLDialect
  /// The time at the start of a run, for `now()` in PostgreSQL's dialect.
  package let startTime: Int64
  /// The declared schema, if the workload is in PostgreSQL's dialect.
  let model: DatabaseSchema?
  /// The model from which `tables` is derived. In SQLite's dialect it has the tables and indexes that SQLite holds.
  package let declared: DeclaredSchema
  package let tables: [SQLTable]
  /// In the order of their creation.
  package let objects: [Object]
  package let omissions: [Omission]
  /// The omissions and the altered values that can change a result.
  let gaps: [SQLGap]
  /// Whether the initial rows break a foreign key.
  package var hasOrphans: Bool { gaps.contains { $0.kind == SQLGap.orphans } }
  /// The initial rows of each table, in key order.
  package let rows: [[[Datum]]]
  /// The same by identity.
  let initial: [RowIdentity: [Datum]]
  /// The last value of each sequence that the data used, including the counters of AUTOINCREMENT.
  let sequences: [String: Int64]
  /// The database file from which each region starts.
  let template: [UInt8]
  /// The same with `InterleavedKeys`, `DuplicateRows` or cells, once a run has needed it.
  private let variants: Mutex<[[Bool]: [UInt8]]> = Mutex([:])
  /// For each rule's query, its result on the initial rows, and what all tables that follow it start from.
  let initialResults: Memo<FinalTables.QueryResult> = Memo()
  let standingStarts: Memo<StandingStart?> = Memo()
  let keyedPlans: Memo<KeyedQuery.Plan?> = Memo()
  let queryParts: Memo<QueryParts?> = Memo()
  let knownCredentials: Mutex<KnownCredentials?> = Mutex(nil)
  /// The queries of rules in PostgreSQL's dialect.
  let preparedQueries: Memo<PreparedQuery> = Memo()
  /// The same database with rows in fewer tables.
  package let reductions: Memo<UserDatabase> = Memo(capacity: 4)
  /// The sequences that continue above the largest value of a column, as AUTO_INCREMENT does. Each has the query for that value.
  let largestKeys: [String: String]

  /// - Parameters:
  ///   - schema: DDL for SQLite, PostgreSQL or MySQL.
  ///   - data: SQLite statements that insert the initial rows.
  ///   - isLenient: Whether a statement that is refused or unsupported becomes an omission instead of an error.
  package convenience init(schema: String, data: String = "", isLenient: Bool = false)
    throws(Failure)
  {
    try self.init(schema: schema, files: [DataFile(data)], isLenient: isLenient)
  }

  /// With `isLenient`, the rows in a MySQL schema are omissions too.
  init(schema: String, files: [DataFile], isLenient: Bool = false) throws(Failure) {
    var file: Int?
    do {
      let sandbox = Sandbox()
      var sequences: [String: Int64] = [:]
      var largestKeys: [String: String] = [:]
      let connection = try sandbox.open(triggers: true, foreignKeys: false)
      sandbox.nextValue = { [unowned connection] name in
        let largest = largestKeys[name].flatMap(connection.integer) ?? 0
        sequences[name] = max(largest, sequences[name] ?? 0) &+ 1
        return sequences[name, default: 0]
      }
      let detected: SQLDialect = SQLDialect.detect(schema)
      let ownRows: MySQLRows? = detected == .mysql && !isLenient ? MySQLRows(schema) : nil
      let translated = try TranslatedSchema(ownRows?.withoutRows() ?? schema, dialect: detected)
      sequences = translated.sequenceStarts
      (dialect, model, startTime) = (translated.dialect, nil, Self.defaultStartTime)
      let dump: SQLiteDump = SQLiteDump(translated, of: schema)
      let virtual: VirtualTables = VirtualTables(in: translated, of: schema)
      omissions =
        try Self.run(
          translated, of: schema, dump, without: virtual, isData: false, on: connection, sandbox,
          isLenient: isLenient)
        + (isLenient ? virtual.omissions : [])
      objects = try connection.rows(
        "SELECT type, name, tbl_name, sql FROM sqlite_schema WHERE sql NOT NULL AND name NOT LIKE 'sqlite\\_%' ESCAPE '\\'"
      ).map { Object(kind: $0[0], name: $0[1], table: $0[2], sql: $0[3]) }
      declared = try DeclaredSchema(stored: objects)
      let tables = try declared.layouts(roundsNumbers: dialect != .sqlite)
      guard !tables.isEmpty else { throw SQLError("the schema creates no table") }
      if dialect == .mysql { largestKeys = Self.autoIncrements(in: declared, tables) }
      try connection.execute("PRAGMA foreign_keys = ON; BEGIN; PRAGMA defer_foreign_keys = ON")
      let loader = SQLiteLoader(connection, sandbox, tables, translated.source, without: virtual)
      try ownRows?.load(into: loader)
      // A dump can be given as both the schema and the data.
      for (index, data) in files.enumerated() where !data.text.utf8.elementsEqual(schema.utf8) {
        file = index
        try loader.load(data, at: index)
      }
      try connection.execute("COMMIT")
      let orphans: [SQLGap] = dump.isWhole ? SQLGap.ofOrphans(in: tables, on: connection) : []
      let altered: [SQLGap] = ([schema] + files.map(\.text)).distinct
        .flatMap(AlteredText.all).map(\.gap)
      gaps =
        isLenient
        ? []
        : SQLGap.all(in: translated, text: schema, files, loader) + orphans + altered
          + virtual.gaps(among: tables)
      let rows = try tables.map { try connection.values($0.selectAll) }
      for (name, query) in largestKeys {
        sequences[name] = max(connection.integer(query) ?? 0, sequences[name] ?? 0)
      }
      sequences.merge(try connection.counters(of: tables)) { $1 }
      for table in tables where table.keyIsRowID {
        largestKeys[InterleavedKeys.sequence(of: table)] = table.selectLargest(table.key[0])
      }
      (self.tables, self.rows, self.sequences) = (tables, rows, sequences)
      self.largestKeys = largestKeys
      initial = Self.index(rows, tables)
      template = try Self.copy(
        objects, tables, rows, sequences, isForRegions: true,
        checks: objects.contains { $0.withPureDates.sql != $0.sql }
      ) { try $0.serialized() }
    } catch let error as SQLError {
      throw Failure(error: error, file: file)
    } catch let error as SQLFailure {
      throw Failure(error: SQLError(error, in: file.map { files[$0].text } ?? schema), file: file)
    } catch {
      let message = (error as? SQLiteError)?.message ?? "\(error)"
      throw Failure(error: SQLError(message), file: file)
    }
  }

  /// Reads a schema and its data in PostgreSQL's dialect.
  convenience init(postgreSQL schema: String, files: [DataFile], startTime: Int64?) throws(Failure)
  {
    let (model, losses): (DatabaseSchema, [DatabaseSchema.Loss])
    do {
      (model, losses) = try DatabaseSchema.ofScenario(
        DeclaredSchema(Array(schema.utf8), dialect: .postgres))
    } catch { throw Failure(error: SQLError(error, in: schema)) }
    try self.init(
      model, files: files, startTime: startTime,
      gaps: SQLGap.all(of: losses, in: model.declared.source))
  }

  /// Loads data into a schema that is already resolved.
  package convenience init(_ schema: DatabaseSchema, data: String, startTime: Int64?)
    throws(Failure)
  {
    try self.init(schema, files: [DataFile(data)], startTime: startTime, gaps: [])
  }

  init(_ schema: DatabaseSchema, files: [DataFile], startTime: Int64?, gaps: [SQLGap])
    throws(Failure)
  {
    self.gaps = gaps
    self.startTime = startTime ?? Self.defaultStartTime
    let loaded = try InitialData(schema, files: files, now: self.startTime)
    (dialect, model, omissions, largestKeys) = (.postgres, loaded.schema, [], [:])
    declared = schema.declared
    (tables, rows, sequences) = (
      loaded.schema.tables.map(SQLTable.init), loaded.rows, loaded.sequences
    )
    (objects, initial) = (loaded.schema.sqliteObjects(isPortable: false), Self.index(rows, tables))
    do {
      template = try Self.copy(objects, tables, rows, [:], isForRegions: false, model) {
        try $0.serialized()
      }
    } catch {
      let message = (error as? SQLiteError)?.message ?? "\(error)"
      throw Failure(error: SQLError("SQLite cannot store this database: \(message)"))
    }
  }

  /// Another version of a database's schema.
  ///
  /// - Parameter keepsRows: Whether it only adds absent tables, and so has the same rows. Otherwise it is empty.
  init(_ schema: DatabaseSchema, tables: [SQLTable], like base: UserDatabase, keepsRows: Bool)
    throws
  {
    (dialect, model, omissions, largestKeys) = (.postgres, schema, [], [:])
    gaps = base.gaps
    declared = schema.declared
    (self.tables, startTime, sequences) = (tables, base.startTime, base.sequences)
    rows = tables.indices.map { keepsRows && $0 < base.rows.count ? base.rows[$0] : [] }
    (objects, initial) = (schema.sqliteObjects(isPortable: false), keepsRows ? base.initial : [:])
    // SQLite cannot serialize a database without a table.
    template =
      keepsRows || objects.isEmpty
      ? base.template
      : try Self.copy(objects, tables, rows, [:], isForRegions: false, model) {
        try $0.serialized()
      }
  }

  /// The same database, with rows only in some tables.
  package init(_ base: UserDatabase, rowsOf kept: Set<Int>) throws {
    (dialect, startTime, model, declared) = (
      base.dialect, base.startTime, base.model, base.declared
    )
    (tables, objects, omissions, gaps) = (base.tables, base.objects, base.omissions, base.gaps)
    (sequences, largestKeys) = (base.sequences, base.largestKeys)
    rows = base.rows.enumerated().map { kept.contains($0) ? $1 : [] }
    initial = Self.index(rows, tables)
    template = try base.language.regionFile(objects, rowsByTable: rows, interleavesKeys: false)
  }

  /// A time as the option `start-time` takes it.
  package static func text(ofTime time: Int64) -> String {
    (try? SQLType.Kind.timestamptz.text(of: .integer(time))) ?? ""
  }

  /// The name of the links' publication, unless it is for all tables or the schema does not show it.
  package var listedPublication: String? {
    declared.linkPublication.flatMap { $0.isForAllTables ? nil : $0.name }
  }

  package var hasFunctions: Bool { !declared.functions.isEmpty }

  /// The database file from which the regions of a run start.
  func template(for run: SQLRun) throws -> [UInt8] {
    let variant = [run.interleavesKeys, run.acceptsDuplicates, run.rows.hasCells]
    guard variant.contains(true) else { return template }
    if let file = variants.withLock({ $0[variant] }) { return file }
    let objects: [Object] = run.rows.hasCells ? objects.map(\.acceptingNulls) : objects
    let file = try language.regionFile(
      run.acceptsDuplicates ? DuplicateRows.accepted(by: objects, tables) : objects,
      rowsByTable: rows,
      interleavesKeys: run.interleavesKeys)
    variants.withLock { $0[variant] = file }
    return file
  }

  /// The translation of MySQL's AUTO_INCREMENT is the default `nextval('name')`.
  private static func autoIncrements(in schema: DeclaredSchema, _ tables: [SQLTable]) -> [String:
    String]
  {
    var queries: [String: String] = [:]
    for (declared, table) in zip(schema.tables, tables) {
      for case (let column, let value?) in declared.columns.map(\.defaultValue).enumerated() {
        guard case .call(let call) = value.kind, call.name == "nextval",
          case .string(let name)? = value.operands.first?.kind
        else { continue }
        queries[name] = table.selectLargest(column)
      }
    }
    return queries
  }

  private static func index(_ rows: [[[Datum]]], _ tables: [SQLTable]) -> [RowIdentity: [Datum]] {
    var index: [RowIdentity: [Datum]] = [:]
    index.reserveCapacity(rows.reduce(0) { $0 + $1.count })
    for (table, layout) in tables.enumerated() {
      for row in rows[table] { index[RowIdentity(row, in: table, layout)] = row }
    }
    return index
  }

  /// Runs statements, and returns what was left out.
  ///
  /// - Parameters:
  ///   - isData: Whether the schema exists. Only a dump may then have DDL, which is skipped.
  ///   - observe: Is called with each statement that has run with triggers enabled.
  static func run(
    _ text: TranslatedSchema, of source: String, _ dump: SQLiteDump, without virtual: VirtualTables,
    isData: Bool,
    on connection: Connection, _ sandbox: Sandbox, isLenient: Bool = false,
    observe: (GuardedStatement) -> Void = { _ in }
  ) throws -> [Omission] {
    var (omissions, lines) = (text.omissions, SourceLines(Array(source.utf8)))
    for omission in omissions where text.dialect == .sqlite && !isLenient {
      let name = omission.name.lowercased()
      guard name.hasPrefix("pragma"),
        !SQLiteDump.ignoredSettings.contains(where: { name.contains($0) })
      else { continue }
      throw SQLError(
        line: omission.line, column: omission.column,
        "PRAGMA is not allowed: SQL cannot change SQLite's settings")
    }
    if dump.isTruncated, !isLenient {
      throw SQLError(
        at: text.statements.last?.offset ?? 0, in: source,
        "the dump ends without COMMIT, so SQLite would load none of it; write the dump again")
    }
    if let start = dump.openTransaction, !isLenient {
      throw SQLError(
        at: start, in: source, "this transaction has no COMMIT, so SQLite would load none of it")
    }
    let keywords: [String] =
      (isData ? [] : ["create", "alter", "drop"]) + GuardedStatement.dataKeywords
    let isDumpedData: Bool = isData && dump.isWhole
    defer { connection.enableTriggers(true) }
    for statement in text.statements where !SQLiteDump.isSkipped(statement.sql) {
      if isDumpedData, statement.sql.hasPrefix("CREATE ") { continue }
      if virtual.omits(statement.sql) || changesNoRow(statement.sql, isData: isData) { continue }
      // A database retains `sqlite_sequence` after its last AUTOINCREMENT table is dropped.
      if SQLiteDump.isOnCounters(statement.sql), try !connection.hasCounters() { continue }
      let firesTriggers: Bool = !isDumpedData && !dump.isBareRow(statement)
      connection.enableTriggers(firesTriggers)
      do {
        if SQLiteDump.createsVirtualTable(statement.sql) {
          throw SQLiteError(
            refusing: "virtual tables are not supported, because they do not replicate", at: nil)
        }
        let (sql, reals): (String, [Datum]) = dump.bindingReals(of: statement)
        let guarded = try GuardedStatement(sql, beginningWith: keywords, on: connection)
        guarded.statement.bind(reals)
        try guarded.statement.execute(connection)
        if firesTriggers { observe(guarded) }
      } catch let error as SQLiteError {
        let (message, isOwnText) = (sandbox.message(error), text.dialect == .sqlite)
        // `.schema` prints the tables that SQLite creates by itself.
        if ["sqlite_sequence", "sqlite_stat1", "sqlite_stat4"].contains(where: {
          message.hasSuffix("internal use: " + $0)
        }) {
          continue
        }
        let isUnsupported =
          !isOwnText || error.code == SQLITE_AUTH || message.hasPrefix("no such function")
          || message.hasPrefix("no such collation") || message.contains("reserved for internal use")
        guard isLenient, isUnsupported else {
          throw SQLError(
            at: statement.offset + (isOwnText ? error.offset ?? 0 : 0), in: source, message)
        }
        let words = Lexeme.all(in: statement.sql, dialect: .sqlite).prefix(4)
        omissions.append(
          Omission(
            lines.position(of: statement.offset), kind: "statement",
            name: statement.sql[bytes: 0..<(words.last?.range.upperBound ?? 0)], reason: message,
            affectsBehavior: true))
      }
    }
    return omissions
  }

  /// Whether a statement is maintenance, or adds an index that is not unique to the schema of some data.
  private static func changesNoRow(_ sql: String, isData: Bool) -> Bool {
    guard let first = sql.utf8.first, "acrv".utf8.contains(first | 32) else { return false }
    let keys: [String] = Lexeme.all(in: sql[bytes: 0..<32], dialect: .sqlite).map(\.key)
    return keys == ["vacuum"] || ["analyze", "reindex"].contains(keys.first)
      || isData && keys.starts(with: ["create", "index"])
  }

  /// Lends a new database with the given rows.
  ///
  /// - Parameters:
  ///   - sequences: The last value of each sequence. A counter of AUTOINCREMENT is raised to it.
  ///   - isForRegions: Whether to store the tables as `Object.regionSQL` and `Object.withPureDates` describe.
  ///   - checks: Whether the rows must meet the CHECK constraints.
  static func copy<Result>(
    _ objects: [Object], _ tables: [SQLTable], _ rows: [[[Datum]]], _ sequences: [String: Int64],
    isForRegions: Bool, interleavesKeys: Bool = false, checks: Bool = false,
    _ model: DatabaseSchema? = nil,
    _ body: (Connection) throws -> Result
  ) throws -> Result {
    let sandbox = Sandbox(model)
    let connection = try sandbox.open(triggers: false, foreignKeys: false, checks: checks)
    try connection.execute("BEGIN")
    func create(_ object: Object) throws {
      let own: Object = isForRegions ? object.withPureDates : object
      let table = own.kind == "table" && isForRegions ? tables.table(named: own.name) : nil
      try connection.execute(
        table.map { try own.regionSQL(tables[$0], interleavesKeys: interleavesKeys) }
          ?? own.storedSQL)
    }
    // SQLite builds an index faster from all of its rows than row by row.
    try objects.filter { $0.kind != "index" }.forEach(create)
    for table in tables where table.isAutoincrement && !interleavesKeys {
      guard let counter = sequences[InterleavedKeys.sequence(of: table)] else { continue }
      try connection.setCounter(of: table.name, to: .integer(counter))
    }
    for (table, rows) in zip(tables, rows) where !rows.isEmpty {
      let insert: Statement = try connection.prepare(table.insert())
      let columns: [Int] = table.storedColumns
      for row in rows {
        for place in columns.indices { insert.bind(row[columns[place]], at: Int32(place + 1)) }
        try insert.execute(connection)
      }
    }
    try objects.filter { $0.kind == "index" }.forEach(create)
    try connection.execute("COMMIT")
    return try body(connection)
  }
}
