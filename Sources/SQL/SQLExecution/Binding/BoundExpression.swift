// The typed tree. Each node has its type and the closure that evaluates it.

import SQLSyntax
import SQLTypes

/// An expression whose names and types are resolved.
struct BoundExpression: Sendable {
  typealias Evaluation = @Sendable (Frame) throws -> SQLValue
  /// Finds the row of a subquery that matches the frame's rows, and returns the test of whether that row matches other rows.
  typealias Match = @Sendable (Frame) throws -> (Frame) throws -> Bool

  var type: SQLType
  var evaluate: Evaluation
  var offset = 0
  /// Its value, if that is known before execution.
  private(set) var constant: SQLValue?
  /// Set if it is a plain column.
  private(set) var column: (slot: Int, index: Int)?
  /// Set if it is a field of `NEW` or `OLD`.
  var triggerField: ColumnPlace?
  /// Whether it is a parameter of its function.
  var isArgument: Bool = false
  /// Set if it is a parameter of its statement.
  var parameter: Int?
  /// The slots whose rows it depends on.
  var slots: [Int] = []
  var isVolatile = false
  /// Whether its value is the list of a set-returning function.
  var isSet = false
  /// Equalities that hold whenever it is true.
  var equalities: [Equality] = []
  var bounds: [ColumnBound] = []
  var joinKeys: [JoinKey] = []
  /// Set for `IN (query)` and `EXISTS`.
  var match: Match?

  init(_ type: SQLType, _ evaluate: @escaping Evaluation) {
    (self.type, self.evaluate) = (type, evaluate)
  }

  init(constant: SQLValue, _ type: SQLType) {
    self.init(type) { _ in constant }
    self.constant = constant
  }

  init(slot: Int, index: Int, _ type: SQLType) {
    self.init(type) { frame in
      if !frame.rows[slot].failures.isEmpty, let failure = frame.rows[slot].failures[index] {
        throw failure
      }
      return frame.rows[slot].values[index]
    }
    (column, slots) = ((slot, index), [slot])
  }
}

/// `column = ANY (values)`, which lets a scan skip other rows.
struct Equality: Sendable {
  let slot: Int
  let column: Int
  /// The slots that the values depend on.
  let dependencies: [Int]
  let triggerField: ColumnPlace?
  /// Set if its value is a plain column.
  let source: (slot: Int, index: Int)?
  /// Whether its values are other than constants, columns, arguments and fields of a trigger's row.
  let isComputed: Bool
  /// Set if it is `column = value`.
  var value: BoundExpression.Evaluation?
  var isSingle: Bool { value != nil }
  let values: @Sendable (Frame) throws -> [SQLValue]

  /// Returns nil unless the expression is a column that a store can search.
  ///
  /// - Parameters:
  ///   - kind: The type in which the comparison is made.
  ///   - sources: The expressions that the values come from.
  init?(
    _ expression: BoundExpression, comparedAs kind: SQLType.Kind, from sources: [BoundExpression],
    values: @escaping @Sendable (Frame) throws -> [SQLValue]
  ) {
    guard let column = expression.column, expression.type.isSearchable,
      expression.type.kind.isInterchangeable(with: kind), !sources.contains(where: \.isVolatile)
    else { return nil }
    triggerField = sources.count == 1 ? sources[0].triggerField : nil
    source = sources.count == 1 ? sources[0].column : nil
    isComputed = !sources.allSatisfy {
      $0.isArgument || $0.triggerField != nil || $0.constant != nil || $0.column != nil
    }
    (slot, self.column, dependencies, self.values) = (
      column.slot, column.index, sources.flatMap(\.slots), values
    )
  }

  /// Matches each value that `other` has for any row of a query. The frame caches those rows under their slot.
  init(anyOf other: Equality, forEachRowOf query: BoundQuery, in querySlot: Int) {
    (slot, column, triggerField, source, isComputed) = (other.slot, other.column, nil, nil, true)
    dependencies = other.dependencies.filter { $0 != querySlot }
    values = { [run = query.run, values = other.values] frame in
      try frame.cached(querySlot) { try run(frame) }.flatMap { row in
        frame.rows[querySlot] = row
        return try values(frame)
      }
    }
  }
}

/// A query or a write whose names and types are resolved.
struct BoundQuery: Sendable {
  /// Takes a row, and returns whether it wants another.
  typealias Consumer = (TableRow) throws -> Bool

  var fields: [SQLType.Field]
  let run: @Sendable (Frame) throws -> [TableRow]
  /// Produces one row at a time. It is nil unless producing a row has effects, or the rows may never end.
  var pull: (@Sendable (Frame, Consumer) throws -> Void)?
  /// Set if it only filters and joins rows.
  var scan: Scan?

  /// Returns at least the first rows. Later ones have no effects.
  func rows(most: Int, _ frame: Frame) throws -> [TableRow] {
    guard most < .max else { return try run(frame) }
    guard let pull else {
      let earlierWork: ExecutedWork = frame.session.work
      let all: [TableRow] = try run(frame)
      if scan != nil { frame.session.work.stopEarly(at: most, of: all.count, since: earlierWork) }
      return all
    }
    var rows: [TableRow] = []
    try pull(frame) {
      rows.append($0)
      return rows.count < most
    }
    return rows
  }
}

/// A query or a write that is a statement of its own.
final class BoundStatement: Sendable {
  let query: BoundQuery
  /// The error of a constant expression. PostgreSQL reports it when it plans the statement, even if no row is processed.
  let planFailure: SQLFailure?
  let offset: Int
  let isInSchema: Bool
  /// What it does at another transaction's lock. Nil if it neither writes nor locks rows.
  let waitPolicy: WaitPolicy?

  init(
    query: BoundQuery, planFailure: SQLFailure?, offset: Int, isInSchema: Bool,
    waitPolicy: WaitPolicy?
  ) {
    self.waitPolicy = waitPolicy
    (self.query, self.planFailure, self.offset, self.isInSchema) = (
      query, planFailure, offset, isInSchema
    )
  }
}
