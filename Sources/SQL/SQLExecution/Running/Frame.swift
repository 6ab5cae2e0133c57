// The rows and variables that the expressions of a running statement see.

import SQLSyntax
import SQLTypes

/// A row of a table or of a query's result.
struct TableRow: Sendable {
  /// A committed row that a result depends on.
  typealias Origin = (table: Int, values: [SQLValue], version: Int)

  var values: [SQLValue]
  var origins: [Origin] = []
  /// The position of the change that wrote it, if the open transaction did.
  var change: Int?
  /// Whether it stands for the missing side of an outer join.
  var isPadding = false
  /// The errors of a subquery's columns, which count only if the column is used.
  var failures: [Int: SQLFailure] = [:]

  init(_ values: [SQLValue], origins: [Origin] = [], change: Int? = nil) {
    (self.values, self.origins, self.change) = (values, origins, change)
  }
}

/// The rows that a command sees.
struct Snapshot {
  /// The number of the transaction's own changes.
  var changes: Int = .max
  /// The version of the committed rows. It means nothing without concurrency control.
  var version: Int = 0
}

/// The state of one transaction's statements, or of one call of a trigger or a function.
final class Frame {
  let session: SQLSession
  /// The current row of each slot.
  @exclusivity(unchecked) var rows: [TableRow]
  @exclusivity(unchecked) var variables: [SQLValue] = []
  /// The results of queries that run only once, by slot.
  var cache: [Int: [TableRow]] = [:]
  /// The slots of the WITH queries of which only the first rows were fetched.
  var unfinished: Set<Int> = []
  /// The positions of each value in a long list after IN, or of each key among some rows, by slot.
  var positions: [Int: [SQLValue: [Int]]] = [:]
  /// The results so far of a function that returns a set.
  var results: [SQLValue] = []
  var snapshot: Snapshot {
    get { callerSnapshot ?? ownSnapshot }
    set { ownSnapshot = newValue }
  }
  private var ownSnapshot: Snapshot = Snapshot(changes: 0)
  /// A function that is not volatile sees the same rows as the statement that calls it.
  var callerSnapshot: Snapshot?
  /// The number of the running statement among all of its transaction, including those of triggers.
  var command = 0
  /// The number of rows that scans have found to lock.
  var lockableRows: Int = 0
  /// By slot, how often the running statement has searched a table for a join.
  @exclusivity(unchecked) var joinSearches: [Int: Int] = [:]
  /// By slot, the rows that a running `LongSearch` or `SortedSearch` has visited. These count their own work.
  @exclusivity(unchecked) var longSearches: [Int: Int] = [:]

  init(_ session: SQLSession, slots: Int) {
    (self.session, rows) = (session, Array(copying: TableRow([]), count: slots))
  }

  /// Forgets what the last statement has cached.
  func beginCommand(_ number: Int) {
    command = number
    if !cache.isEmpty { cache = [:] }
    if !positions.isEmpty { positions = [:] }
    if !joinSearches.isEmpty { joinSearches = [:] }
  }

  func values(of expressions: [BoundExpression]) throws -> [SQLValue] {
    var values: [SQLValue] = []
    values.reserveCapacity(expressions.count)
    for index in expressions.indices {
      let evaluate: BoundExpression.Evaluation = expressions[index].evaluate
      values.append(try evaluate(self))
    }
    return values
  }

  /// A missing condition is true.
  func satisfies(_ condition: BoundExpression?) throws -> Bool {
    guard let evaluate = condition?.evaluate else { return true }
    return try evaluate(self).isTrue
  }

  func cached(_ slot: Int, _ run: () throws -> [TableRow]) rethrows -> [TableRow] {
    if let known = cache[slot] { return known }
    let rows = try run()
    cache[slot] = rows
    return rows
  }

  func positions(_ slot: Int, of values: () throws -> [SQLValue]) rethrows -> [SQLValue: [Int]] {
    if let known = positions[slot] { return known }
    let all: [SQLValue] = try values()
    let found: [SQLValue: [Int]] = Dictionary(grouping: all.indices) { all[$0] }
    positions[slot] = found
    return found
  }

  /// Returns an index from the values of a key to the positions of its rows. Keys that contain a NULL are under NULL.
  /// It is nil for a short result, and if a value is opaque or an error.
  func positions(_ slot: Int, of rows: [TableRow], by key: (TableRow) throws -> [SQLValue])
    -> [SQLValue: [Int]]?
  {
    guard rows.count > 16 else { return nil }
    let found: [SQLValue: [Int]] = positions(slot) {
      guard rows.allSatisfy(\.failures.isEmpty), let keys = try? rows.map(key) else { return [] }
      return keys.joined().contains(where: \.isOpaque)
        ? [] : keys.map { $0.contains(.null) ? .null : .list($0) }
    }
    return found.isEmpty ? nil : found
  }

  /// Starts some WITH queries anew.
  func forget(_ slots: [Int]) {
    for slot in slots { (cache[slot], _) = (nil, unfinished.remove(slot)) }
  }

  func requireFinished(_ slot: Int) throws {
    guard unfinished.contains(slot) else { return }
    throw SQLFailure.unsupported("a second use of a WITH query with effects, under a limit,")
  }

  /// Records that the transaction has read the rows that a result depends on.
  @discardableResult func observing(_ rows: [TableRow]) -> [TableRow] {
    for row in rows where session.loneQuery == nil {
      for (table, values, version) in row.origins {
        session.noteRead(
          of: table, key: session.schema.tables[table].key.map { values[$0] }, at: version)
      }
    }
    return rows
  }

  func save(_ slots: [Int]) -> [TableRow] { slots.map { rows[$0] } }

  func restore(_ state: [TableRow], to slots: [Int]) {
    for index in 0..<min(slots.count, state.count) { rows[slots[index]] = state[index] }
  }
}

extension Array {
  /// `init(repeating:count:)` looks up its type's metadata in each call, which takes longer than filling a short row.
  @inlinable @inline(__always) package init(copying element: Element, count: Int) {
    self = []
    reserveCapacity(count)
    for _ in 0..<count { append(element) }
  }
}
