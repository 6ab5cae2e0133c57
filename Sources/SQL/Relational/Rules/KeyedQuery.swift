// Answers a rule that filters, joins, groups or correlates on keys. It tests only the keys to which
// changed rows lead, and then runs the user's query on the keys that have rows.

import Histories
import SQLExecution
import SQLTypes
import Simulation
import Storage

/// A query of `KeyedPart`s, on the rows of some `FinalTables`.
final class KeyedQuery: StandingQuery {
  /// A row that has come or gone on a route.
  struct Change: Sendable {
    let route: Int
    let row: [Datum]
    /// A hash of the route, and of the columns that the query reads.
    let hash: UInt64
  }

  /// What is known about the keys of one part.
  struct Keys: Sendable {
    /// Those for which it has rows.
    var open: Set<[Datum]> = []
    /// The changes since then, and by their hashes how many more of each row there are.
    var changed: [Change] = []
    var balances: [UInt64: Int] = [:]
    /// Whether any key can have rows.
    var isUnknown: Bool = false
  }

  private typealias Query = KeyedRunner.Query

  /// The most keys in a list of the user's query, and the most rows to which one changed row leads.
  private static let mostKeys: Int = 200
  /// The number of tests after which an index is worth its cost.
  private static let testsBeforeIndexes: Int = 24

  private let plan: Plan
  private var parts: [KeyedPart] { plan.parts }
  private var keys: [Keys]
  private let cache: RowCache
  private let runner: any KeyedRunner
  /// For each part, its query for one key, once it has run.
  private var keyTests: [Query?]
  /// The user's query for the keys that had rows last.
  private var answer: (keys: [Set<[Datum]>], query: Query)?
  private var testCount: Int = 0
  private var work: Int = 0

  init?(_ sql: String, on tables: FinalTables) {
    guard
      let plan = tables.database.keyedPlans.value(
        for: [sql], computing: { Plan(sql, of: tables.database) })
    else { return nil }
    self.plan = plan
    cache = tables.cache
    keys = plan.parts.map { _ in Keys() }
    keyTests = plan.parts.map { _ in nil }
    runner = tables.database.language.makeKeyedRunner(on: tables)
  }

  var state: any Sendable {
    get { keys }
    set { keys = newValue as? [Keys] ?? keys }
  }

  var readsChangedRows: Bool { false }

  func start(isEmpty: Bool) throws {
    for (index, part) in parts.enumerated() {
      let key: [Int] = part.routes[0].direct.compactMap(\.self)
      _ = try test(index, for: key.map { _ in .null })
      guard !(isEmpty && part.decidesAlone), try hasAnyRows(index) else { continue }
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
    guard table < plan.routes.count, !plan.routes[table].isEmpty else { return }
    runner.add(row, of: table, sign: sign)
    for (index, route) in plan.routes[table] where !keys[index].isUnknown {
      var digest: Digest = Digest()
      digest.mix(Int64(route))
      let isRead: [Bool] = plan.parts[index].routes[route].readColumns
      for column in row.indices where isRead[column] { row[column].eachWord { digest.mix($0) } }
      keys[index].changed.append(Change(route: route, row: row, hash: digest.short))
      keys[index].balances[digest.short, default: 0] += sign
      if keys[index].changed.count > 100 * Self.mostKeys { keys[index] = Keys(isUnknown: true) }
    }
  }

  func narrowedSQL(wholeWork: Int) throws -> String? {
    try findOpenKeys(wholeWork: wholeWork) ? plan.answer(for: keys.map(\.open)) : nil
  }

  /// Returns false if the keys that have rows are unknown, or too many.
  private func findOpenKeys(wholeWork: Int) throws -> Bool {
    work = 0
    for index in parts.indices {
      if try !keys[index].isUnknown && !update(index, until: work + 2 * wholeWork) {
        keys[index] = Keys(isUnknown: true)
      }
      if try keys[index].isUnknown && !hasAnyRows(index) {
        keys[index] = Keys()
      }
    }
    return keys.allSatisfy { !$0.isUnknown && $0.open.count <= Self.mostKeys }
  }

  func rows(limit: Int, wholeWork: Int) throws -> (rows: [[String]], work: Int)? {
    guard try findOpenKeys(wholeWork: wholeWork) else { return nil }
    if parts[0].isDivisible {
      var rows: [[String]] = []
      for key in keys[0].open.sorted(by: { $0.lexicographicallyPrecedes($1) })
      where rows.count < limit {
        rows += try run(keyTest(0), key: key, limit: limit - rows.count)
      }
      return (rows, work)
    }
    let open: [Set<[Datum]>] = keys.map(\.open)
    if answer?.keys != open {
      let isEmpty: Bool = open.allSatisfy(\.isEmpty)
      answer = (
        open, try prepare(isEmpty ? plan.emptyAnswer : plan.answer(for: open), isShared: isEmpty)
      )
    }
    return try answer.map { (try run($0.query, limit: limit), work) }
  }

  /// Tests the keys of the changed rows. Returns false if they are unknown, or too many.
  private func update(_ index: Int, until limit: Int) throws -> Bool {
    guard !keys[index].changed.isEmpty else { return true }
    let changed: [Change] = keys[index].changed.filter { keys[index].balances[$0.hash] != 0 }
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
    let rows: [[Datum]] = try cache.loader(reading: part.routes[parent].table).values(
      "\(table.select) WHERE \(table.matching(route.columns.map(\.parent))) LIMIT \(Self.mostKeys + 1)",
      values)
    return try rows.count <= Self.mostKeys
      && rows.allSatisfy { try addKeys(of: $0, on: parent, of: part, to: &found, seen: &seen) }
  }

  private func hasRows(_ index: Int, for key: [Datum]) throws -> Bool {
    testCount += 1
    if testCount == Self.testsBeforeIndexes { try addIndexes() }
    return try test(index, for: key)
  }

  private func test(_ index: Int, for key: [Datum]) throws -> Bool {
    try !run(keyTest(index), key: key, limit: 1).isEmpty
  }

  private func keyTest(_ index: Int) throws -> Query {
    // A closure that is read from an array and stored again gets one more thunk each time.
    if let known = keyTests[index] { return known }
    let query: Query = try prepare(plan.tests[index].one, keyOf: index)
    keyTests[index] = query
    return query
  }

  private func hasAnyRows(_ index: Int) throws -> Bool {
    try !run(prepare(plan.tests[index].all), limit: 1).isEmpty
  }

  /// The user's schema need not have an index for a rule's joins.
  private func addIndexes() throws {
    for part in parts {
      let searches: [(table: Int, columns: [Int])] = part.routes.flatMap { route in
        [(route.table, route.searched)]
          + (route.parent.map { [(part.routes[$0].table, route.columns.map(\.parent))] } ?? [])
      }
      for (index, columns) in searches where try !hasIndex(on: columns, of: cache.tables[index]) {
        let table: SQLTable = cache.tables[index]
        let name: String = "splitbrain rule \(index) \(columns)".quotedName
        cache.sandbox.allow(steps: .max)
        try cache.loader.execute(
          "CREATE INDEX IF NOT EXISTS \(name) ON \(table.name.quotedName) (\(table.list(columns)))")
      }
    }
  }

  private func hasIndex(on columns: [Int], of table: SQLTable) throws -> Bool {
    guard Set(table.key.prefix(columns.count)) != Set(columns) else { return true }
    let sql: String = """
      SELECT 1 FROM pragma_index_list(?) list, pragma_index_xinfo(list.name) term
      WHERE NOT list.partial AND term.coll = 'BINARY' AND term.seqno < \(columns.count)
        AND term.cid IN (\(columns.map(String.init).joined(separator: ", ")))
      GROUP BY list.name HAVING count(*) = \(columns.count)
      """
    return try !cache.connection.values(sql, [.text(table.name)]).isEmpty
  }

  /// - Parameters:
  ///   - part: The part whose key gives the parameters.
  ///   - isShared: Whether other tables are likely to run the same text.
  private func prepare(_ text: String, keyOf part: Int? = nil, isShared: Bool = true) throws
    -> Query
  {
    try runner.prepare(text, keyTypes: part.map { plan.keyTypes[$0] } ?? [], isShared: isShared)
  }

  /// Returns the first rows of a query, as SQL literals.
  private func run(_ query: Query, key: [Datum] = [], limit: Int) throws -> [[String]] {
    cache.sandbox.allow(steps: Sandbox.databaseSteps)
    return try query(key, limit, &work)
  }
}
