// Answers a rule that filters, joins, groups or correlates on keys. It tests only the keys to which
// changed rows lead, and then runs the user's query on the keys that have rows.

import Histories
import SQLExecution
import SQLTypes
import Simulation
import Storage

/// A query of `KeyedPart`s, on the rows of some `FinalTables`.
final class KeyedQuery: StandingQuery {
  /// A row on a route, with NULL in the columns that the query does not read.
  struct Change: Sendable, Hashable {
    let route: Int
    let row: [Datum]
  }

  /// What is known about the keys of one part.
  struct Keys: Sendable {
    /// Those for which it has rows.
    var open: Set<[Datum]> = []
    /// The rows that have come or gone since then, and how many more of each there are.
    var changed: [Change] = []
    var balances: [Change: Int] = [:]
    /// Whether any key can have rows.
    var isUnknown: Bool = false
  }

  /// The most keys in a list of the user's query, and the most rows to which one changed row leads.
  private static let mostKeys: Int = 200
  /// The number of tests after which an index is worth its cost.
  private static let testsBeforeIndexes: Int = 24

  private let sql: String
  private let parts: [KeyedPart]
  private var keys: [Keys]
  private let database: UserDatabase
  private let cache: RowCache
  private let storage: RegionStorage?
  /// For each part, its query for one key and for all keys.
  private let tests: [(one: String, all: String)]
  private var prepared: [String: PreparedQuery] = [:]
  private var statements: [String: Statement] = [:]
  private var lastAnswer: String = ""
  private var testCount: Int = 0
  private var work: Int = 0

  init?(_ sql: String, on tables: FinalTables) {
    guard
      let parts = tables.database.keyedParts.value(
        for: [sql], computing: { KeyedPart.all(in: sql, of: tables.database) })
    else { return nil }
    (self.sql, self.parts, database, cache) = (sql, parts, tables.database, tables.cache)
    keys = parts.map { _ in Keys() }
    storage = database.model.map { RegionStorage($0, tables.cache, tables.run) }
    let mark: String = storage == nil ? "?" : ":k"
    tests = parts.map {
      ($0.query(in: sql, with: $0.edits { "\($0) = \(mark)\($1 + 1)" }), $0.query(in: sql))
    }
  }

  var state: any Sendable {
    get { keys }
    set { keys = newValue as? [Keys] ?? keys }
  }

  var readsChangedRows: Bool { false }

  func start() throws {
    for (index, part) in parts.enumerated() {
      let key: [Int] = part.routes[0].direct.compactMap(\.self)
      _ = try run(tests[index].one, key: key.map { _ in .null }, of: part, limit: 1)
      guard try !run(tests[index].all, limit: 1).isEmpty else { continue }
      let table: SQLTable = cache.tables[part.routes[0].table]
      let limit: Int = 8 * work + 100_000
      for values in try cache.loader.values(
        "SELECT DISTINCT \(table.list(key)) FROM \(table.name.quotedName)", [])
      {
        if try hasRows(index, for: values) { keys[index].open.insert(values.map(\.canonical)) }
        guard !values.contains(.null), keys[index].open.count <= Self.mostKeys, work < limit else {
          throw QueryLinks.Unsuitable()
        }
      }
    }
  }

  func add(_ row: [Datum], of table: Int, sign: Int) {
    for (index, part) in parts.enumerated() where !keys[index].isUnknown {
      for route in part.routes.indices where part.routes[route].table == table {
        let own: KeyedPart.Route = part.routes[route]
        let change: Change = Change(
          route: route, row: row.indices.map { own.readColumns[$0] ? row[$0] : .null })
        keys[index].changed.append(change)
        keys[index].balances[change, default: 0] += sign
      }
      if keys[index].changed.count > 100 * Self.mostKeys { keys[index] = Keys(isUnknown: true) }
    }
  }

  func rows(limit: Int, wholeWork: Int) throws -> (rows: [[String]], work: Int)? {
    work = 0
    for index in parts.indices {
      if try !keys[index].isUnknown && !update(index, until: work + 2 * wholeWork) {
        keys[index] = Keys(isUnknown: true)
      }
      if try keys[index].isUnknown && run(tests[index].all, limit: 1).isEmpty {
        keys[index] = Keys()
      }
    }
    guard keys.allSatisfy({ !$0.isUnknown && $0.open.count <= Self.mostKeys }) else { return nil }
    let edits: [KeyedPart.Edit] = zip(parts, keys).flatMap { part, own in
      part.edits { column, place in
        let values: [String] = Set(own.open.map { $0[place] }).sorted().map {
          type(at: place, of: part)?.literal(of: $0) ?? $0.literal
        }
        return values.isEmpty
          ? (storage == nil ? "0" : "false") : "\(column) IN (\(values.joined(separator: ", ")))"
      }
    }
    let answer: String = sql.applying(edits)
    if answer != lastAnswer { (prepared[lastAnswer], statements[lastAnswer]) = (nil, nil) }
    lastAnswer = answer
    return (try run(answer, limit: limit), work)
  }

  /// Tests the keys of the changed rows. Returns false if they are unknown, or too many.
  private func update(_ index: Int, until limit: Int) throws -> Bool {
    let changed: [Change] = keys[index].changed.filter { keys[index].balances[$0] != 0 }
    var (found, seen): ([[Datum]], Set<[Datum]>) = ([], [])
    // An error leaves the keys unknown.
    let open: Set<[Datum]> = keys[index].open
    keys[index] = Keys(isUnknown: true)
    for change in changed {
      guard work < limit,
        try addKeys(of: change.row, on: change.route, of: parts[index], to: &found, seen: &seen)
      else { return false }
    }
    var own: Keys = Keys(open: open)
    for key in found.distinct {
      guard work < limit else { return false }
      if try hasRows(index, for: key) { own.open.insert(key) } else { own.open.remove(key) }
    }
    keys[index] = own
    return true
  }

  /// Returns false if the row can matter to any key.
  ///
  /// - Parameter seen: The searches for parents that were made.
  private func addKeys(
    of row: [Datum], on index: Int, of part: KeyedPart, to found: inout [[Datum]],
    seen: inout Set<[Datum]>
  ) throws -> Bool {
    let route: KeyedPart.Route = part.routes[index]
    work += 1
    if route.isDirect {
      let key: [Datum] = route.direct.compactMap { $0.map { row[$0].canonical } }
      if !key.contains(.null) { found.append(key) }
      // No equality links a NULL, but the key's own table can have a group for it.
      return index > 0 || !key.contains(.null)
    }
    guard let parent = route.parent else { return false }
    let values: [Datum] = route.columns.map { row[$0.own] }
    guard seen.insert([.integer(Int64(index))] + values).inserted else { return true }
    let table: SQLTable = cache.tables[part.routes[parent].table]
    let rows: [[Datum]] = try cache.loader.values(
      "\(table.select) WHERE \(table.matching(route.columns.map(\.parent))) LIMIT \(Self.mostKeys + 1)",
      values)
    return try rows.count <= Self.mostKeys
      && rows.allSatisfy { try addKeys(of: $0, on: parent, of: part, to: &found, seen: &seen) }
  }

  private func hasRows(_ index: Int, for key: [Datum]) throws -> Bool {
    testCount += 1
    if testCount == Self.testsBeforeIndexes { try addIndexes() }
    return try !run(tests[index].one, key: key, of: parts[index], limit: 1).isEmpty
  }

  /// The user's schema need not have an index for a rule's joins.
  private func addIndexes() throws {
    for part in parts {
      let searches: [(table: Int, columns: [Int])] = part.routes.flatMap { route in
        [(route.table, route.searched)]
          + (route.parent.map { [(part.routes[$0].table, route.columns.map(\.parent))] } ?? [])
      }
      for (index, columns) in searches
      where Set(cache.tables[index].key.prefix(columns.count)) != Set(columns) {
        let table: SQLTable = cache.tables[index]
        let name: String = "splitbrain rule \(index) \(columns)".quotedName
        cache.sandbox.allow(steps: .max)
        try cache.loader.execute(
          "CREATE INDEX IF NOT EXISTS \(name) ON \(table.name.quotedName) (\(table.list(columns)))")
      }
    }
  }

  /// Nil in SQLite's dialect.
  private func type(at place: Int, of part: KeyedPart) -> SQLType? {
    part.routes[0].direct[place].flatMap {
      database.model?.tables[part.routes[0].table].type(ofColumn: $0)
    }
  }

  /// Returns the first rows of a query, as SQL literals.
  private func run(_ text: String, key: [Datum] = [], of part: KeyedPart? = nil, limit: Int) throws
    -> [[String]]
  {
    cache.sandbox.allow(steps: Sandbox.databaseSteps)
    guard let storage else {
      let statement: Statement = try statements[text] ?? cache.loader.prepare(text)
      statements[text] = statement
      statement.bind(key)
      defer { work += 1 + statement.takeWork() }
      return try statement.firstRows(limit, on: cache.loader).map { $0.map(\.literal) }
    }
    // A key from another column need not fit this one's type.
    let types: [SQLType] = key.indices.compactMap { place in
      part.flatMap { type(at: place, of: $0) }
    }.map {
      $0.kind.range == nil ? SQLType($0.kind) : SQLType(.bigint)
    }
    let query: PreparedQuery =
      try prepared[text]
      ?? PreparedQuery(
        Array(text.utf8), parameters: types.enumerated().map { SQLType.Field("k\($0 + 1)", $1) },
        storage.schema)
    prepared[text] = query
    let session: SQLSession = storage.openSession()
    defer { work += 1 + PreparedQuery.steps(in: session) }
    let arguments: [SQLValue] = try zip(types, key).map { try $0.value(of: $1) }
    return try query.literals(of: query.run(arguments, in: session, observes: false).prefix(limit))
  }
}
