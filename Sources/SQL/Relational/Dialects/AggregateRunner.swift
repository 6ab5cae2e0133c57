// `AggregateQuery` checks an invariant such as `sum(balance) = 100` incrementally, with a running value for each aggregate. An
// aggregate runner evaluates the SQL for that in one dialect. A "part" is one aggregate of the query.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation
import Storage

protocol AggregateRunner {
  /// Whether `contribution` needs the row to be in the stored table.
  var readsChangedRows: Bool { get }
  /// Whether the declared types allow an exact running value for a part that is a sum, a minimum or a maximum.
  func hasExactType(_ part: Int) -> Bool
  /// Returns the values that a part aggregates over its whole table.
  func values(of part: Int) throws -> [SQLValue]
  /// Returns the value that a row adds to a part, or NULL if the part's filter excludes the row.
  func contribution(of row: [Datum], to part: Int) throws -> SQLValue
  /// Returns the query's first rows, computed from its running values. Returns nil if the whole query must run.
  func rows(of query: AggregateQuery, limit: Int) throws -> [[String]]?
}

struct SQLiteAggregateRunner: AggregateRunner {
  private let parts: [QueryParts.Part]
  private let cache: RowCache
  /// For each part, its query for the row with a given key.
  private let statements: [Statement]

  var readsChangedRows: Bool { true }

  init(_ parts: [QueryParts.Part], on cache: RowCache) throws {
    self.parts = parts
    self.cache = cache
    statements = try parts.map { part in
      let table: SQLTable = cache.tables[part.table]
      return try cache.loader.prepare("\(part.sql) AND \(table.matching(table.key))")
    }
  }

  func hasExactType(_ part: Int) -> Bool {
    let isSum: Bool = parts[part].kind == .sum
    let exact: [SQLTable.Affinity] = isSum ? [.integer] : [.integer, .real, .numeric]
    let table: SQLTable = cache.tables[parts[part].table]
    return parts[part].columns.allSatisfy { exact.contains(table.columns[$0].affinity) }
  }

  func values(of part: Int) throws -> [SQLValue] {
    try cache.loader.values(parts[part].sql).map { Self.value(of: $0[0]) }
  }

  func contribution(of row: [Datum], to part: Int) throws -> SQLValue {
    var value: SQLValue = .null
    statements[part].bind(cache.tables[parts[part].table].key.map { row[$0] })
    try statements[part].each(cache.loader) { columns in
      value = Self.value(of: columns[0])
      return false  // Stops after the first row.
    }
    return value
  }

  /// Drops the content of a text or a blob, because such values are only counted.
  private static func value(of datum: Datum) -> SQLValue {
    switch datum {
    case .null: .null
    case .integer(let whole): .integer(whole)
    case .real(let real): .float(real)
    case .text, .blob: .text("")
    }
  }

  func rows(of query: AggregateQuery, limit: Int) throws -> [[String]]? {
    // A WITH query of the same name hides each table, so that the table appears empty.
    let names: [String] = parts.map { cache.tables[$0.table].name.quotedName }.distinct
    let emptyTables: [String] = names.map { "\($0) AS (SELECT * FROM main.\($0) WHERE 0)" }
    var bindings: [Datum] = []
    let text: String = try query.substituted { _, value in
      switch value {
      case .integer(let whole): bindings.append(.integer(whole))
      case .float(let real): bindings.append(.real(real))
      case .numeric(let sum): bindings.append(sum.unscaled.map(Datum.integer) ?? .null)
      default: bindings.append(.null)
      }
      return "?"
    }
    let sql: String = "WITH \(emptyTables.joined(separator: ", ")) \(text)"
    return try cache.loader.values(sql, bindings).prefix(limit).map { $0.map(\.literal) }
  }
}

final class PostgreSQLAggregateRunner: AggregateRunner {
  private let parts: [QueryParts.Part]
  /// The query of each part.
  private let queries: [PreparedQuery]
  /// The user's query, if the aggregates only test whether any row passes its WHERE clause.
  private let filteredQuery: PreparedQuery?
  private let storage: RegionStorage
  /// The recent queries with running values, by their text.
  private var recentQueries: [String: PreparedQuery] = [:]
  private static let mostRecentQueries: Int = 512

  var readsChangedRows: Bool { false }

  init(_ parts: [QueryParts.Part], filteredQuery: String?, on tables: FinalTables) throws {
    let schema: DatabaseSchema = tables.database.postgreSQLSchema
    self.parts = parts
    self.filteredQuery = try filteredQuery.map { try tables.database.prepared($0, schema) }
    queries = try parts.map { try tables.database.prepared($0.sql, schema) }
    storage = RegionStorage(schema, tables.cache, tables.run)
  }

  func hasExactType(_ part: Int) -> Bool {
    let kind: SQLType.Kind = queries[part].fields[0].type.kind
    let isInteger: Bool = kind.range != nil
    let isExactNumber: Bool = isInteger || kind == .numeric
    if parts[part].kind == .sum { return isExactNumber }
    return isExactNumber || [.real, .double, .date, .timestamp, .timestamptz].contains(kind)
  }

  private func run(_ query: PreparedQuery) throws -> [[SQLValue]] {
    try query.run(in: storage.openSession(), observes: false)
  }

  func values(of part: Int) throws -> [SQLValue] { try run(queries[part]).map { $0[0] } }

  func contribution(of row: [Datum], to part: Int) throws -> SQLValue {
    storage.visibleRows = [parts[part].table: [row]]
    return try run(queries[part]).first?[0] ?? .null
  }

  func rows(of query: AggregateQuery, limit: Int) throws -> [[String]]? {
    storage.visibleRows = [:]
    var answer: PreparedQuery = try prepared(query.substituted(literal))
    if let filteredQuery {
      // If a row passes the filter, the user's query must run on all rows. Otherwise it can run on no rows.
      guard try run(answer).isEmpty else { return nil }
      answer = filteredQuery
    }
    return try answer.literals(of: run(answer).prefix(limit))
  }

  private func literal(of part: Int, _ value: SQLValue) throws -> String {
    guard !value.isNull else { return "NULL" }
    let kind: SQLType.Kind =
      switch parts[part].kind {
      case .sum: .numeric
      case .count: .bigint
      default: queries[part].fields[0].type.kind
      }
    return Datum.text(try kind.text(of: value)).literal
  }

  private func prepared(_ text: String) throws -> PreparedQuery {
    if let known = recentQueries[text] { return known }
    let query: PreparedQuery = try PreparedQuery(Array(text.utf8), storage.schema)
    if recentQueries.count == Self.mostRecentQueries { recentQueries = [:] }
    recentQueries[text] = query
    return query
  }
}
