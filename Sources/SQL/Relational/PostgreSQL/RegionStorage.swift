// Gives the PostgreSQL executor the rows of one region, and notes the rows that it reads.

import Histories
import SQLExecution
import SQLTypes
import Simulation
import Storage

/// The committed rows of one region.
final class RegionStorage: SQLStorage {
  private struct DecodedRow {
    /// Holding this array keeps another row from getting its address.
    let stored: [Datum]
    /// A column that no query has used is NULL.
    var row: [SQLValue]
    var isWhole: Bool = false
  }

  /// Nil for queries on the final rows.
  var sequences: RegionSequences?
  /// The rows that the open session has read, in order.
  private(set) var reads: [Key] = []
  private var readKeys: Set<Key> = []
  /// For each table, the key that was asked for last. A statement asks for the same one several times.
  private var last: [(values: [SQLValue], key: Key?)?] = []
  /// The rows that were read lately, by the address of their stored values.
  private var decoded: [IntegerKey: DecodedRow] = [:]
  private static let mostDecoded: Int = 32_768
  /// Nil unless the search for conflicts needs them.
  var searches: [RowSearch]?
  /// If set, queries see only these rows of each table.
  var visibleRows: [Int: [[Datum]]]?
  /// The statement that runs, if it writes its row without reading it.
  @exclusivity(unchecked) var blindWrite: BlindWrite?
  let schema: DatabaseSchema
  /// By table, the prefixes that a span can have.
  private(set) lazy var spanPrefixes: [[RowLookup]] = schema.tables.map(\.spanPrefixes)
  /// By table, the indexes whose entries InnoDB locks.
  private(set) lazy var indexes: [[TableIndex]] = schema.tables.enumerated().map {
    $1.storedIndexes(as: $0)
  }
  /// Nil if it sees the committed rows.
  private let transaction: Connection?
  private let cache: RowCache
  private let run: SQLRun
  /// The tables that refuse UPDATE and DELETE.
  private let tablesWithoutIdentity: [Int]
  private let patterns = PatternCache()
  /// What earlier transactions have left of the application's settings.
  private var settings: ApplicationSettings = ApplicationSettings()
  /// The tables that were found to be large. They count as that from then on.
  private var largeTables: Set<Int> = []
  /// By table, its number of rows, and the number of the region's row changes at the time of that count.
  private var rowCounts: [Int: (rows: Int, changes: Int)] = [:]
  /// For each table, the query of each lookup.
  private var queries: [[[Int]: Statement]]

  /// - Parameters:
  ///   - schema: The schema.
  ///   - cache: The region's rows.
  ///   - run: The run.
  ///   - connection: A connection whose open transaction it sees, in place of the committed rows.
  init(_ schema: DatabaseSchema, _ cache: RowCache, _ run: SQLRun, on connection: Connection? = nil)
  {
    transaction = connection
    tablesWithoutIdentity = cache.tables.indices.filter {
      run.options.logical.refusesKeylessUpdates && !cache.tables[$0].isUnlogged
        && !run.options.logical.identifiesRows(of: cache.tables[$0])
    }
    (self.schema, self.cache, self.run, queries) = (
      schema, cache, run, schema.tables.map { _ in [:] }
    )
  }

  /// - Parameter transaction: The concurrency control, if other transactions may be open.
  func openSession(on transaction: OpenTransaction? = nil, with changed: DatabaseSchema? = nil)
    -> SQLSession
  {
    forgetReads()
    // `FinalTables.adopt` can have numbered the rows anew.
    if sequences == nil { last.removeAll(keepingCapacity: true) }
    let session = SQLSession(
      changed ?? schema, storage: transaction ?? self, patterns: patterns, concurrency: transaction)
    (session.tablesWithoutIdentity, session.settings) = (tablesWithoutIdentity, settings)
    session.countsWork = run.countsWork && sequences != nil
    return session
  }

  /// Takes over the settings of a transaction that has ended.
  func retain(_ settings: ApplicationSettings) {
    self.settings = settings
    self.settings.forgetValues()
  }

  private func connection(reading table: Int) -> Connection {
    transaction ?? cache.loader(reading: table)
  }

  /// Whether a table has at least a number of rows. It must always be asked for the same number.
  func has(_ count: Int, rowsIn table: Int) -> Bool {
    guard !largeTables.contains(table) else { return true }
    let sql: String =
      "SELECT 1 FROM \(cache.tables[table].name.quotedName) LIMIT 1 OFFSET \(count - 1)"
    guard
      cache.sandbox.unlimited({ try? connection(reading: table).values(sql, []).isEmpty }) == false
    else {
      return false
    }
    largeTables.insert(table)
    return true
  }

  func isPrimaryKey(_ lookup: RowLookup, of table: Int) -> Bool {
    !schema.tables[table].primaryKey.isEmpty
      && lookup.identity == schema.tables[table].uniques[0].lookup.identity
  }

  /// Records a session's changes in the cache, as edits of its open transaction.
  func record(_ changes: [SessionChange], of call: Call, in execution: inout Execution) throws {
    for change in changes {
      if change.kind == .truncation {
        let (key, start): (Key, Int) = (run.rows.key(ofTable: change.table), cache.edits.count)
        execution.truncations.append(
          Truncation(table: change.table, key: key, writer: call.number, edits: start..<start))
        continue
      }
      let model: TableModel = schema.tables[change.table]
      let after = try change.after.map(model.data)
      let newKey = after.map { row in
        run.rows.key(of: RowIdentity(change.table, key: model.key.map { row[$0] }))
      }
      var oldKey: Key? = key(ofRow: change.before, in: change.table)
      if change.kind == .move, let key = oldKey.take() {
        // A row that moves to another partition replicates as a delete and an insert.
        cache.append(from: key, to: nil, values: [], table: change.table)
      }
      if run.options.logical.omitsUnchangedToast, let oldKey, let after {
        let old: [Datum] = cache.row(oldKey).values
        let unchanged: [Int] = Toast.externalColumns(of: old).filter {
          !change.rewritten.contains($0) && !cache.tables[change.table].columns[$0].isGenerated
            && old[$0] == after[$0]
        }
        if !unchanged.isEmpty { execution.unchangedToast[cache.edits.count] = unchanged }
      }
      if let oldKey = oldKey ?? newKey {
        cache.append(from: oldKey, to: newKey, values: after ?? [], table: change.table)
      }
      if change.kind == .truncatedRow, let last = execution.truncations.indices.last {
        execution.truncations[last].edits =
          execution.truncations[last].edits.lowerBound..<cache.edits.count
      }
    }
  }

  func key(ofRow row: [SQLValue]?, in table: Int) -> Key? {
    guard let row else { return nil }
    let columns: [Int] = schema.tables[table].key
    return columns.count == 1
      ? key(of: table, integer: row[columns[0]]) ?? key(of: table, [row[columns[0]]])
      : key(of: table, columns.map { row[$0] })
  }

  /// For a key of one column. Returns nil unless that is an integer, which needs no conversion.
  private func key(of table: Int, integer value: SQLValue) -> Key? {
    guard case .integer(let whole) = value, case let model = schema.tables[table],
      model.integerRanges[model.primaryKey.first ?? model.columns.count] != nil
    else { return nil }
    return run.rows.key(of: RowIdentity(table: table, key: .integer(whole)))
  }

  /// Returns nil if no row can have the key.
  func key(of table: Int, _ values: [SQLValue]) -> Key? {
    if values.count == 1, let key = key(of: table, integer: values[0]) { return key }
    while last.count <= table { last.append(nil) }
    if last[table]?.values == values { return last[table]?.key }
    let key: Key? = storedKey(values, in: table).map {
      run.rows.key(of: RowIdentity(table, key: $0))
    }
    last[table] = (values, key)
    return key
  }

  /// Returns nil if no row can have the key.
  private func storedKey(_ values: [SQLValue], in table: Int) -> [Datum]? {
    let model = schema.tables[table]
    let columns: [Int] = model.key
    var data: [Datum] = []
    data.reserveCapacity(values.count)
    for place in values.indices {
      if case .integer(let whole) = values[place], model.integerRanges[columns[place]] != nil {
        data.append(.integer(whole))
      } else if let datum = Self.datum(of: values[place], model.type(ofColumn: columns[place])) {
        data.append(datum)
      } else {
        return nil
      }
    }
    return data
  }

  /// Returns the values of a stored row. A version that was read lately is not parsed again.
  ///
  /// - Parameter columns: If set, the other columns may be NULL.
  private func values(of stored: [Datum], in model: TableModel, columns: [Int]?) throws
    -> [SQLValue]
  {
    let address = IntegerKey(stored.withUnsafeBufferPointer { Int(bitPattern: $0.baseAddress) })
    let known: DecodedRow? = decoded[address]
    if let known,
      known.isWhole || columns?.allSatisfy({ known.row[$0].isNull == stored[$0].isNull }) == true
    {
      return known.row
    }
    var own: DecodedRow =
      known ?? DecodedRow(stored: stored, row: Array(copying: .null, count: stored.count))
    func decode(_ column: Int) throws {
      guard own.row[column].isNull else { return }
      own.row[column] = try model.value(of: stored[column], inColumn: column)
    }
    try columns?.forEach(decode) ?? stored.indices.forEach(decode)
    own.isWhole = columns == nil
    if decoded.count == Self.mostDecoded { decoded.removeAll(keepingCapacity: true) }
    decoded[address] = own
    return own.row
  }

  /// Returns nil if a column of the type cannot have the value.
  private static func datum(of value: SQLValue, _ type: SQLType) -> Datum? {
    try? type.datum(of: type.fitted(value))
  }

  // MARK: SQLStorage

  /// A query on the final rows is no call, and sees all transactions.
  func transactionID() -> Int64 {
    guard let call = sequences?.draws.call else { return run.transactionIDs.next }
    return run.transactionIDs.id(ofWholeCall: call)
  }

  var now: Int64 { run.rows.database.startTime + cache.sandbox.vfs.now / 1_000 }

  func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) throws -> [[SQLValue]]
  {
    var rows: [[SQLValue]] = []
    try eachRow(of: table, matching: lookup, values, columns: nil) { rows.append($0) }
    return rows
  }

  func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], columns wanted: [Int]?,
    _ body: ([SQLValue]) throws -> Void
  ) throws {
    let model = schema.tables[table]
    if let visibleRows {
      for row in visibleRows[table] ?? [] { try body(model.row(from: row)) }
      return
    }
    if isPrimaryKey(lookup, of: table) {
      guard let key = key(of: table, values), case let row = cache.row(key) else { return }
      guard row.exists else { return try placeholder(in: table, key: values).map(body) ?? () }
      return try body(self.values(of: row.values, in: model, columns: wanted))
    }
    guard case (var identity, let data)? = bindings(of: lookup, values, in: model) else { return }
    if searches != nil { note(lookup, data, in: table) }
    if let order = lookup.order, let sorted = orderedRows(in: order, at: .max) {
      return try sorted.eachKey(matching: values) { key in
        guard let key = storedKey(key, in: table) else {
          preconditionFailure("the key of a committed row can be stored")
        }
        let stored: [Datum] = cache.committedValues(withKey: key, in: table)
        try body(self.values(of: stored, in: model, columns: wanted))
      }
    }
    if let found = indexedRows(of: table, matching: lookup, data) {
      for row in found { try body(self.values(of: row, in: model, columns: wanted)) }
      return
    }
    let connection: Connection = connection(reading: table)
    let width: Int = cache.tables[table].columns.count
    // Transactions often read a row again, so values that need parsing come from the decoded rows. SQLite supplies all others faster.
    let parsesText: Bool =
      wanted.map { sequences != nil && $0.contains { model.type(ofColumn: $0).needsParsing } }
      ?? true
    let fetchesKeys: Bool = parsesText && transaction == nil && cache.postponed[table] != nil
    let columns: [Int] = fetchesKeys ? model.key : wanted ?? Array(0..<width)
    if let wanted { identity += [.max - 1] + wanted }
    // The body can run the same search, which then needs a statement of its own.
    let query: Statement =
      try queries[table].removeValue(forKey: identity)
      ?? connection.prepare(
        "SELECT \(columns.isEmpty ? "1" : cache.tables[table].list(columns)) FROM \(cache.tables[table].name.quotedName) "
          + "WHERE \(conditions(of: lookup, in: model)) ORDER BY \(order(of: lookup, in: table))"
      )
    defer { queries[table][identity] = query }
    query.bind(data)
    func row() throws -> [SQLValue] {
      if fetchesKeys {
        let key: [Datum] = columns.indices.map { query.datum(Int32($0)) }
        let stored: [Datum] = cache.committedValues(withKey: key, in: table)
        return try self.values(of: stored, in: model, columns: wanted)
      }
      var row: [SQLValue] = Array(copying: .null, count: width)
      for (place, column) in columns.enumerated() {
        row[column] = try model.value(of: query.datum(Int32(place)), inColumn: column)
      }
      return row
    }
    var failure: (any Error)?
    try cache.sandbox.unlimited {
      try query.eachRow(connection) {
        do { try body(row()) } catch { failure = error }
        return failure == nil
      }
    }
    if let failure { throw failure }
  }

  /// Returns nil if only SQLite can answer the search.
  private func indexedRows(of table: Int, matching lookup: RowLookup, _ values: [Datum])
    -> [[Datum]]?
  {
    guard transaction == nil, lookup.range == nil, let columns = lookup.plainColumns else {
      return nil
    }
    return cache.rows(of: table, with: values, in: columns)
  }

  var streamsRows: Bool { visibleRows == nil }

  /// Queries on the final rows get none. Those rows pass from run to run, and a query's work must not depend on earlier runs.
  func orderedRows(in order: RowOrder, at version: Int) -> OrderedRows? {
    guard sequences != nil, transaction == nil, visibleRows == nil else { return nil }
    return cache.postponed[order.table]?.orderedRows(in: order, schema)
  }

  func rowCount(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) -> Int {
    let model: TableModel = schema.tables[table]
    guard let (_, data) = bindings(of: lookup, values, in: model) else { return 0 }
    // The search itself reports a failure of the storage.
    return indexedRows(of: table, matching: lookup, data)?.count
      ?? count(of: table, where: conditions(of: lookup, in: model), data) ?? 0
  }

  private func count(of table: Int, where condition: String, _ values: [Datum]) -> Int? {
    let sql: String =
      "SELECT count(*) FROM \(cache.tables[table].name.quotedName) WHERE \(condition)"
    let result: [[Datum]]? = cache.sandbox.unlimited {
      try? connection(reading: table).values(sql, values)
    }
    return result?[0][0].integer.map(Int.init)
  }

  private func note(_ lookup: RowLookup, _ values: [Datum], in table: Int) {
    let terms: [(column: Int, value: Datum)] = zip(lookup.terms, values).compactMap { term, value in
      term.type.kind == .citext ? nil : term.column.map { ($0, value) }
    }
    searches?.append(RowSearch(table: table, terms: terms))
  }

  func approximateRowCount(of table: Int) -> Int {
    if let (rows, changes) = rowCounts[table], cache.changeCount - changes <= rows / 10 {
      return rows
    }
    // The search itself reports a failure of the storage.
    guard let rows = count(of: table, where: "1", []) else { return 0 }
    rowCounts[table] = (rows, cache.changeCount)
    return rows
  }

  func value(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], skipping count: Int,
    isDescending: Bool
  ) throws -> SQLValue? {
    let (model, stored) = (schema.tables[table], cache.tables[table])
    guard visibleRows == nil, let column = lookup.range?.column,
      let (_, data) = bindings(of: lookup, values, in: model)
    else { return nil }
    let name: String = stored.list([column])
    let sql: String =
      "SELECT \(name) FROM \(stored.name.quotedName) WHERE \(conditions(of: lookup, in: model)) "
      + "ORDER BY \(name)\(isDescending ? " DESC" : "") LIMIT 1 OFFSET ?"
    let rows: [[Datum]] = try cache.sandbox.unlimited {
      try connection(reading: table).values(sql, data + [.integer(Int64(count))])
    }
    return try rows.first.map { try model.value(of: $0[0], inColumn: column) }
  }

  /// Returns the nearest entry on one side of those that start with some values, or that end of the index. It can pass entries
  /// with NULL. Returns nil if the stored order does not tell.
  func neighbor(of values: [SQLValue], _ side: IndexPlace.Side, in index: TableIndex) throws
    -> IndexPlace?
  {
    guard !values.isEmpty else { return IndexPlace([], side) }
    let table: Int = index.id.table
    let (model, stored) = (schema.tables[table], cache.tables[table])
    let data: [Datum] = zip(values, index.columns).compactMap {
      Self.datum(of: $0, SQLType(model.type(ofColumn: $1).kind))
    }
    guard index.hasStoredOrder, data.count == values.count else { return nil }
    let (sign, direction): (String, String) = side == .after ? (">", "") : ("<", " DESC")
    let sql: String =
      "SELECT \(stored.list(index.columns)) FROM \(stored.name.quotedName) "
      + "WHERE (\(stored.list(Array(index.columns.prefix(data.count))))) \(sign) "
      + "(\(data.map { _ in "?" }.joined(separator: ", "))) "
      + "ORDER BY \(index.columns.map { stored.list([$0]) + direction }.joined(separator: ", ")) LIMIT 1"
    let rows: [[Datum]] = try cache.sandbox.unlimited {
      try connection(reading: table).values(sql, data)
    }
    guard let row = rows.first else { return IndexPlace([], side) }
    return IndexPlace(try zip(row, index.columns).map { try model.value(of: $0, inColumn: $1) })
  }

  /// Returns the shards that can have the rows of a search, a bit each.
  func shards(searchedBy lookup: RowLookup, _ values: [SQLValue], in table: Int) -> UInt64 {
    guard let placement = run.rows.placement else { return .max }
    if isPrimaryKey(lookup, of: table) {
      return key(of: table, values).map { 1 << (Int($0) % placement.shardCount) } ?? 0
    }
    guard let column = placement.column(of: table, cache.tables) else { return 1 }
    let canStray: Bool = placement.tablesWithStrayRows.contains(table)
    guard cache.tables[table].key.contains(column) || !canStray,
      schema.tables[table].type(ofColumn: column).hasCanonicalText,
      let place = lookup.terms.firstIndex(where: { $0.column == column }),
      let value = Self.datum(of: values[place], lookup.terms[place].type)
    else { return .max }
    return 1 << placement.shard(of: value)
  }

  /// Returns the shard that a row's values select, or nil if no column selects it.
  func shard(of row: [SQLValue], in table: Int) -> Int? {
    guard let placement = run.rows.placement,
      let column = placement.column(of: table, cache.tables),
      let value = Self.datum(of: row[column], schema.tables[table].type(ofColumn: column))
    else { return nil }
    return placement.shard(of: value)
  }

  /// The stored ends of a lookup's range, each with its comparison.
  private func ends(of lookup: RowLookup, in model: TableModel) -> [(sign: String, value: Datum)] {
    guard let range = lookup.range else { return [] }
    let type: SQLType = SQLType(model.columns[range.column].type.kind)
    return [(">=", range.lowest), ("<=", range.highest)].compactMap { sign, value in
      value.flatMap { Self.datum(of: $0, type) }.map { (sign, $0) }
    }
  }

  /// Returns the identity of a lookup's query, and the values of its `conditions`. Returns nil if no row can match.
  private func bindings(of lookup: RowLookup, _ values: [SQLValue], in model: TableModel) -> (
    [Int], [Datum]
  )? {
    var data: [Datum] = []
    data.reserveCapacity(values.count)
    for (term, value) in zip(lookup.terms, values) {
      guard
        let datum = term.column == nil ? .text(value.identity) : Self.datum(of: value, term.type)
      else { return nil }
      data.append(datum)
    }
    guard let range = lookup.range else { return (lookup.identity, data) }
    let ends: [(sign: String, value: Datum)] = ends(of: lookup, in: model)
    return (
      lookup.identity + [.max, range.column] + ends.map { $0.sign == ">=" ? 0 : 1 },
      data + ends.map(\.value)
    )
  }

  private func conditions(of lookup: RowLookup, in model: TableModel) -> String {
    let name: String = lookup.range.map { model.columns[$0.column].name.quotedName } ?? ""
    let all: [String] =
      lookup.terms.map { "\($0.sql(in: model, isKey: true)) = ?" }
      + ends(of: lookup, in: model).map { "\(name) \($0.sign) ?" } + [
        lookup.predicate?.sql(in: model) ?? "1"
      ]
    return all.joined(separator: " AND ")
  }

  /// A plus sign keeps SQLite from reading all rows by their key, just to avoid sorting a few.
  private func order(of lookup: RowLookup, in table: Int) -> String {
    (lookup.range == nil ? "" : "+") + cache.tables[table].list(cache.tables[table].key)
  }

  func noteRead(of table: Int, key values: [SQLValue]) {
    guard table != blindWrite?.table else { return }
    if let key = key(of: table, values), key != reads.last, readKeys.insert(key).inserted {
      reads.append(key)
    }
  }

  private func forgetReads() {
    reads.removeAll(keepingCapacity: true)
    readKeys.removeAll(keepingCapacity: readKeys.capacity < 64)
  }
  func newRowID() -> Int64 { cache.takeRowID() }
  func random() -> UInt64 { cache.sandbox.generator.random.next() }

  func advance(_ sequence: SequenceModel) -> Int64 {
    sequences?.next(of: sequence.name, initial: sequence.initial, increment: sequence.increment)
      ?? 0
  }

  func lastValue(of sequence: SequenceModel) -> Int64 {
    sequences?.lastValue(of: sequence) ?? sequence.initial
  }

  func setLastValue(_ value: Int64, of sequence: SequenceModel) {
    sequences?.set(sequence.name, to: value)
  }
}
