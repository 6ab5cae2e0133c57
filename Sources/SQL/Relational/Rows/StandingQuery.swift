// Answers a rule's query in state after state, at a cost in proportion to the changed rows.
//
// Each changed row is run through the parts of the query (QueryParts.swift) before and after its
// change. The user's query then runs on almost no rows. For a filter, it sees only the rows that
// pass. For aggregates, it sees empty tables, and each aggregate is replaced by its running value.
// So the dialect itself still computes every expression.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation
import Storage

/// A query whose result follows the changes of some `FinalTables`.
final class StandingQuery {
  /// A query that looks at fewer rows is cheaper to run whole.
  static let leastWork: Int = 64
  /// The most rows of a filter that SQLite gets as a list of keys.
  private static let mostListedRows: Int = 200

  private let sql: String
  /// The user's query, if `sql` only tests whether any row passes its filter.
  private let tested: PreparedQuery?
  private let parts: [QueryParts.Part]
  private var aggregates: [RunningAggregate]
  private let cache: RowCache
  /// In PostgreSQL's dialect, the rows that queries see, and the query of each part.
  private let executor: (storage: RegionStorage, parts: [PreparedQuery])?
  /// In SQLite's dialect, the query of each part for one key.
  private var statements: [Statement] = []
  /// The last query that ran in PostgreSQL's dialect.
  private var lastQuery: (text: String, query: PreparedQuery)?
  /// The number of rows that were evaluated since the last call of `rows`.
  private var work: Int = 0

  /// Returns nil unless the query can follow changes. Call `start` before anything else.
  init?(_ sql: String, on tables: FinalTables) {
    let model: DatabaseSchema? = tables.database.model
    let dialect: SQLDialect = model == nil ? .sqlite : .postgres
    guard let found = QueryParts(sql, tables.tables, dialect: dialect) else { return nil }
    self.sql = found.clockTest ?? sql
    parts = found.parts.sorted { $0.range.lowerBound < $1.range.lowerBound }
    aggregates = parts.map { RunningAggregate($0.kind) }
    cache = tables.cache
    do {
      tested = try model.flatMap {
        found.clockTest == nil ? nil : try PreparedQuery(Array(sql.utf8), $0)
      }
      executor = try model.map { [parts] model in
        let queries = try parts.map { try PreparedQuery(Array($0.sql.utf8), model) }
        return (RegionStorage(model, tables.cache, tables.run), queries)
      }
      for part in parts where model == nil {
        let table: SQLTable = cache.tables[part.table]
        statements.append(try cache.loader.prepare("\(part.sql) AND \(table.matching(table.key))"))
      }
    } catch { return nil }
    guard parts.indices.allSatisfy(hasExactType) else { return nil }
  }

  /// Whether the declared types let a part be exact. The values can still be of other types.
  private func hasExactType(_ index: Int) -> Bool {
    let part: QueryParts.Part = parts[index]
    guard [.sum, .min, .max].contains(part.kind) else { return true }
    if let kind = executor?.parts[index].fields[0].type.kind {
      let ordered: [SQLType.Kind] = [.real, .double, .date, .timestamp, .timestamptz]
      return kind.range != nil || kind == .numeric || part.kind != .sum && ordered.contains(kind)
    }
    let exact: [SQLTable.Affinity] = part.kind == .sum ? [.integer] : [.integer, .real, .numeric]
    return part.columns.allSatisfy { exact.contains(cache.tables[part.table].columns[$0].affinity) }
  }

  /// Adds all rows of the tables that the query reads.
  func start() throws {
    cache.sandbox.allow(steps: .max)
    for table in parts.map(\.table).distinct {
      for row in try cache.loader.values(cache.tables[table].select, []) {
        try add(row, of: table, sign: 1)
      }
    }
    for index in aggregates.indices { aggregates[index].sort() }
  }

  /// Adds a row that is in the tables, or removes it if `sign` is -1.
  func add(_ row: [Datum], of table: Int, sign: Int) throws {
    for index in parts.indices where parts[index].table == table {
      work += 1
      let value: SQLValue = try contribution(of: row, to: index)
      aggregates[index].add(value, of: row, key: cache.tables[table].key, sign: sign)
    }
  }

  /// Returns NULL if the row does not pass the part's filter.
  private func contribution(of row: [Datum], to index: Int) throws -> SQLValue {
    let table: Int = parts[index].table
    if let (storage, queries) = executor {
      storage.visibleRows = [table: [row]]
      return try queries[index].run(in: storage.openSession(), observes: false).first?[0] ?? .null
    }
    var value: SQLValue = .null
    statements[index].bind(cache.tables[table].key.map { row[$0] })
    try statements[index].each(cache.loader) { columns in
      switch columns[0] {
      case .null: break
      case .integer(let whole): value = .integer(whole)
      case .real(let real): value = .float(real)
      case .text, .blob: value = .text("")
      }
      return false
    }
    return value
  }

  /// Returns the query's first rows as SQL literals, and their cost. Returns nil if the whole query
  /// must run in this state.
  func rows(limit: Int) throws -> (rows: [[String]], work: Int)? {
    guard aggregates.allSatisfy({ $0.inexactCount == 0 }) else { return nil }
    let kept: [[Datum]: [Datum]] = aggregates[0].rows
    guard executor != nil || kept.count <= Self.mostListedRows else { return nil }
    defer { work = 0 }
    let keys: [[Datum]] = kept.keys.sorted { $0.lexicographicallyPrecedes($1) }
    guard let storage = executor?.storage else {
      return (try rowsOfSQLite(keeping: keys, limit: limit), work + kept.count)
    }
    storage.visibleRows = [parts[0].table: keys.compactMap { kept[$0] }]
    let text: String = try substituted { index in
      let value: SQLValue = aggregates[index].value
      let kind: SQLType.Kind? = executor?.parts[index].fields[0].type.kind
      let own: SQLType.Kind =
        parts[index].kind == .sum ? .numeric : parts[index].kind == .count ? .bigint : kind ?? .text
      return value.isNull ? "NULL" : Datum.text(try own.text(of: value)).literal
    }
    if text != lastQuery?.text {
      lastQuery = (text, try PreparedQuery(Array(text.utf8), storage.schema))
    }
    guard var query = lastQuery?.query else { return nil }
    if let tested {
      guard try query.run(in: storage.openSession(), observes: false).isEmpty else { return nil }
      query = tested
    }
    let rows: [[SQLValue]] = try query.run(in: storage.openSession(), observes: false)
    return (try query.literals(of: rows.prefix(limit)), work + kept.count)
  }

  private func rowsOfSQLite(keeping keys: [[Datum]], limit: Int) throws -> [[String]] {
    // A WITH query of the same name hides a table.
    let shadows: [String] = parts.map(\.table).distinct.map { index in
      let table: SQLTable = cache.tables[index]
      let tuple: String = "(\(table.key.map { _ in "?" }.joined(separator: ", ")))"
      let list: String = keys.map { _ in tuple }.joined(separator: ", ")
      let condition: String = keys.isEmpty ? "0" : "(\(table.list(table.key))) IN (VALUES \(list))"
      let name: String = table.name.quotedName
      return "\(name) AS (SELECT * FROM main.\(name) WHERE \(condition))"
    }
    var bindings: [Datum] = Array(keys.joined())
    let text: String = try substituted { index in
      switch aggregates[index].value {
      case .integer(let whole): bindings.append(.integer(whole))
      case .float(let real): bindings.append(.real(real))
      case .numeric(let sum): bindings.append(sum.unscaled.map(Datum.integer) ?? .null)
      default: bindings.append(.null)
      }
      return "?"
    }
    let query: String = "WITH \(shadows.joined(separator: ", ")) \(text)"
    return try cache.loader.values(query, bindings).prefix(limit).map { $0.map(\.literal) }
  }

  /// Returns the query with the running value in each aggregate. The aggregate of no rows stays in
  /// the text, so the expression keeps its type, and its SELECT still has one row.
  ///
  /// - Parameter literal: Returns SQL for the value of a part.
  private func substituted(_ literal: (Int) throws -> String) throws -> String {
    var text: String = ""
    var position: Int = 0
    for (index, part) in parts.enumerated() where part.kind != .filter {
      let own: String = sql[bytes: part.range]
      text += sql[bytes: position..<part.range.lowerBound]
      switch part.kind {
      case .exists: text += aggregates[index].count > 0 ? "(1 = 1)" : "(1 = 0)"
      case .count: text += "(\(own) + \(try literal(index)))"
      default: text += " coalesce(\(own), \(try literal(index)))"
      }
      position = part.range.upperBound
    }
    return text + sql[bytes: position..<sql.utf8.count]
  }
}
