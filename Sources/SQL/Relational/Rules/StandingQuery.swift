// Answers a rule's query in state after state, at a cost in proportion to the changed rows.

import Histories
import Simulation

/// A query whose result follows the changes of some `FinalTables`.
protocol StandingQuery: AnyObject {
  /// What it knows about the rows. Another query of the same text on the same rows can take it over.
  var state: any Sendable { get set }
  /// Whether a row must be in the tables while it is added or removed.
  var readsChangedRows: Bool { get }

  /// Reads the present rows, unless `state` is set instead.
  ///
  /// - Parameter isEmpty: Whether the whole query has no rows.
  func start(isEmpty: Bool) throws
  /// Adds a row, or removes it if `sign` is -1.
  func add(_ row: [Datum], of table: Int, sign: Int)
  /// Returns the query's first rows as SQL literals, and their cost. Returns nil if the whole query
  /// must run in this state.
  ///
  /// - Parameter wholeWork: The cost of the whole query.
  func rows(limit: Int, wholeWork: Int) throws -> (rows: [[String]], work: Int)?
  /// Returns a query that has the same rows in this state, and reads only what they depend on. Nil if there is none.
  func narrowedSQL(wholeWork: Int) throws -> String?
}

extension StandingQuery {
  func narrowedSQL(wholeWork: Int) throws -> String? { nil }
}

/// A standing query's knowledge of some rows.
struct StandingStart: Sendable {
  /// A query that looks at fewer rows is cheaper to run whole.
  static let leastWork: Int = 64

  let state: any Sendable
  /// Makes a query of the same kind.
  let make: @Sendable (String, FinalTables) -> (any StandingQuery)?

  /// Returns nil unless a query can follow the changes of some tables.
  ///
  /// - Parameter whole: The query's rows there. They guard against a query that was divided wrongly.
  init?(_ sql: String, on tables: FinalTables, whole: FinalTables.QueryResult, limit: Int) {
    let kinds: [@Sendable (String, FinalTables) -> (any StandingQuery)?] = [
      { AggregateQuery($0, on: $1) }, { KeyedQuery($0, on: $1) },
    ]
    for make in kinds {
      guard let query = make(sql, tables) else { continue }
      do {
        try query.start(isEmpty: whole.rows.isEmpty)
        guard try query.rows(limit: limit, wholeWork: whole.work)?.rows ?? whole.rows == whole.rows
        else { continue }
      } catch { continue }
      (state, self.make) = (query.state, make)
      return
    }
    return nil
  }
}
