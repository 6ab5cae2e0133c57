// Queries inside expressions.

import SQLSyntax
import SQLTypes

extension Binder {
  /// Binds a query. One that uses no row of an outer query runs once in its statement.
  ///
  /// - Parameters:
  ///   - most: The number of rows that the expression fetches.
  ///   - readsAll: Whether the expression depends on all of them. Their reads are then recorded once for each run of the query.
  private func subquery(
    _ query: Syntax.Query, isLazy: Bool = false, most: Int = .max, readsAll: Bool = false
  ) throws -> BoundQuery {
    let (firstReference, slot) = (references.count, newSlot())
    let bound = try resolvingLiterals(in: bind(query, isLazy: isLazy, most: most))
    (isImmutable, cost) = (false, cost + 100)
    @Sendable func rows(_ frame: Frame) throws -> [TableRow] {
      let rows: [TableRow] = try bound.rows(most: most, frame)
      return readsAll ? frame.observing(rows) : rows
    }
    guard references[firstReference...].contains(where: { $0.slot < slot }) else {
      return BoundQuery(fields: bound.fields) { frame in
        try frame.cached(slot) { try rows(frame) }
      }
    }
    return bound.pull == nil && !readsAll ? bound : BoundQuery(fields: bound.fields, run: rows)
  }

  private func column(of query: BoundQuery) throws -> SQLType {
    guard query.fields.count == 1 else { throw SQLFailure("the subquery must return one column") }
    return query.fields[0].type
  }

  /// A query of several columns runs once for each of them, so it must not be volatile.
  func scalar(_ query: Syntax.Query, column: Int = 0, of count: Int = 1) throws -> BoundExpression {
    let earlierCalls: Int = volatileCalls
    let bound = try subquery(query, most: 2, readsAll: true)
    guard bound.fields.count == count else {
      throw SQLFailure("the subquery must return \(count == 1 ? "one column" : "\(count) columns")")
    }
    guard count == 1 || volatileCalls == earlierCalls else {
      throw SQLFailure.unsupported("a volatile function in this subquery")
    }
    return BoundExpression(bound.fields[column].type) { frame in
      let rows = try bound.run(frame)
      guard rows.count <= 1 else {
        throw SQLFailure("more than one row returned by a subquery used as an expression")
      }
      return rows.first?.values[column] ?? .null
    }
  }

  func existence(_ query: Syntax.Query) throws -> BoundExpression {
    let bound = try subquery(query, isLazy: true, most: 1)
    var test = BoundExpression(SQLType(.boolean)) {
      .boolean(try !$0.observing(Array(bound.run($0).prefix(1))).isEmpty)
    }
    guard let scan = bound.scan else { return test }
    test.match = { frame in
      guard let state = try scan.states(frame).first else { return { _ in false } }
      return { later in
        later.restore(state, to: scan.slots)
        return try scan.matches(later)
      }
    }
    return test
  }

  func array(of query: Syntax.Query) throws -> BoundExpression {
    let bound = try subquery(query, readsAll: true)
    let element = try column(of: bound)
    guard element.element == nil else {
      throw SQLFailure.unsupported("an array of several dimensions")
    }
    return BoundExpression(SQLType(.array(element.kind))) {
      .list(try bound.run($0).map { $0.values[0] })
    }
  }

  /// `a = ANY (array)`, `a <> ALL (query)` and `a IN (query)`.
  func quantified(
    _ symbol: String, isAll: Bool, _ operands: [Syntax.Expression], _ query: Syntax.Query?
  ) throws -> BoundExpression {
    let left = try columns(of: operands[0])
    let (firstReference, firstSlot, earlierCalls) = (references.count, slotCount, volatileCalls)
    let (fields, candidates) = try candidates(operands.last, query, like: left[0], symbol)
    var source = BoundExpression(constant: .null, SQLType(.unknown))
    source.slots = references[firstReference...].map(\.slot)
    source.isVolatile = query == nil && volatileCalls > earlierCalls
    // Both sides are evaluated once, and held in slots while the comparison runs.
    let (leftSlot, rightSlot) = (newSlot(), newSlot())
    let held = left.enumerated().map {
      $1.constant != nil ? $1 : BoundExpression(slot: leftSlot, index: $0, $1.type)
    }
    let right = fields.enumerated().map { BoundExpression(slot: rightSlot, index: $0, $1) }
    let test = try compare(symbol, held, right)
    guard test.type.kind == .boolean else {
      throw SQLFailure("the operator \(symbol) does not return a boolean")
    }
    let canLookUp: Bool =
      symbol == (isAll ? "<>" : "=") && query != nil && source.slots.allSatisfy { $0 >= firstSlot }
      && zip(left.map(\.type), fields).allSatisfy {
        $0.hasCanonicalText && $1.hasCanonicalText && $0.kind.isInterchangeable(with: $1.kind)
      }
    var bound = BoundExpression(SQLType(.boolean)) { frame in
      let values: [SQLValue] = try frame.values(of: left)
      frame.rows[leftSlot] = TableRow(values)
      guard var rows = try candidates(frame) else { return .null }
      if canLookUp { rows = Self.deciding(values, among: rows, rightSlot, frame) }
      return try Self.combine(rows, decidedBy: !isAll) { row in
        try frame.session.countStep()
        frame.rows[rightSlot] = row
        let result = try test.evaluate(frame)
        if result == .boolean(!isAll) { frame.observing([row]) }
        return result
      }
    }
    if symbol == "=", !isAll, query != nil {
      bound.match = { frame in
        let matched: [SQLValue] = try frame.values(of: left)
        return { try $0.values(of: left) == matched }
      }
    }
    if symbol == "=", !isAll, left.count == 1 {
      let equality = Equality(left[0], comparedAs: fields[0].kind, from: [source]) {
        try candidates($0)?.map { $0.values[0] } ?? []
      }
      bound.equalities = [equality].compactMap(\.self)
    }
    return bound
  }

  /// Returns the rows that decide whether a result has some values: an equal one, or else those with a NULL, or else any.
  private static func deciding(
    _ values: [SQLValue], among rows: [TableRow], _ slot: Int, _ frame: Frame
  ) -> [TableRow] {
    let isSingle: Bool = values.count == 1
    guard isSingle || !values.contains(.null), !values.contains(where: \.isOpaque),
      let all = frame.positions(slot, of: rows, by: { Array($0.values[..<values.count]) })
    else { return rows }
    if let equal = all[.list(values)] { return [rows[equal[0]]] }
    return (all[.null] ?? [0]).prefix(isSingle ? 1 : .max).map { rows[$0] }
  }

  /// Returns the types of the right side, and the closure that returns its rows, or nil for a NULL array.
  private func candidates(
    _ array: Syntax.Expression?, _ query: Syntax.Query?, like left: BoundExpression,
    _ symbol: String
  ) throws
    -> ([SQLType], @Sendable (Frame) throws -> [TableRow]?)
  {
    if let query {
      let bound = try subquery(query)
      return (bound.fields.map(\.type), bound.run)
    }
    guard var list = try array.map({ try bind($0) }) else { throw SQLFailure("expected an array") }
    if list.type.kind == .unknown {
      let element = try Overload(symbol, [left.type.kind, .unknown]).arguments[1]
      list = try coerce(list, to: SQLType(.array(element)), in: .implicit)
    }
    guard let element = list.type.element else {
      throw SQLFailure("expected an array, found \(list.type)", at: list.offset)
    }
    let evaluate = list.evaluate
    return (
      [element],
      { frame in
        let value = try evaluate(frame)
        return value.isNull ? nil : value.list.map { TableRow([$0]) }
      }
    )
  }
}
