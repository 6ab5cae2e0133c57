// Calls of the user's own functions, in SQL or PL/pgSQL. The body is bound again for each call.

import SQLSyntax
import SQLTypes

extension Binder {
  /// Returns nil if the schema has no such function.
  func userCall(_ name: String, _ operands: [Syntax.Expression]) throws -> BoundExpression? {
    guard let function = schema.declared.functions[name], !function.returnsTrigger else {
      return nil
    }
    let isBuiltIn: Bool = Builtin.exists(name, argumentCount: operands.count)
    if isBuiltIn, !function.isOverloaded, function.parameters.count < operands.count { return nil }
    guard !function.isOverloaded, !isBuiltIn else {
      throw SQLFailure.unsupported("a call of the overloaded function \(name)")
    }
    let given: [BoundExpression] = try operands.map { try bind($0) }
    let callee: Binder = Binder(schema)
    let (arguments, body) = try nestedDefinition {
      if let failure = function.failure { throw failure }
      callee.definitionDepth = definitionDepth
      return (try self.arguments(given, of: function, named: name), try callee.body(of: function))
    }
    try adoptEffects(of: callee, function, named: name)
    let (slots, variables, type) = (callee.slotCount, callee.variables.count, callee.resultType)
    let isOutermost: Bool = definitionDepth == 0
    let evaluate: BoundExpression.Evaluation = { caller in
      // The session that evaluates a store's indexes and CHECKs lasts for a whole run, so its limit applies to each call.
      if isOutermost, caller.session.storage == nil {
        caller.session.stepsLeft = SQLSession.mostSteps
      }
      let values: [SQLValue] = try caller.values(of: arguments)
      if function.isStrict, values.contains(where: \.isNull) { return .null }
      let frame: Frame = Frame(caller.session, slots: slots)
      frame.variables = Procedure.statusValues + values
      frame.variables += repeatElement(.null, count: variables - frame.variables.count)
      if function.volatility != .volatile { frame.callerSnapshot = caller.snapshot }
      guard let result = try body(frame) ?? (type.kind == .void ? .text("") : nil) else {
        throw SQLFailure("control reached the end of the function \(name) without RETURN")
      }
      return result
    }
    let isFolded: Bool =
      function.volatility == .immutable && callee.isImmutable && callee.tableUses == 0
    cost += 100
    return isFolded ? try folding(type, arguments, evaluate) : BoundExpression(type, evaluate)
  }

  private func arguments(
    _ given: [BoundExpression], of function: Syntax.Function, named name: String
  ) throws -> [BoundExpression] {
    let omitted: [Syntax.Expression] = function.parameters.dropFirst(given.count).compactMap(
      \.defaultValue)
    guard given.count + omitted.count == function.parameters.count else {
      throw SQLFailure("the function \(name) does not take \(given.count) arguments")
    }
    let all: [BoundExpression] = try given + within(nil) { try omitted.map { try bind($0) } }
    return try zip(all, function.parameters).enumerated().map { index, pair in
      try coerce(
        pair.0, to: schema.type(named: pair.1.type),
        in: index < given.count ? .implicit : .assignment)
    }
  }

  /// Whether a query evaluates each of its items exactly once.
  static func hasSingleRow(_ query: Syntax.Query) -> Bool {
    guard case .select(let select) = query.body, select.from == nil, select.condition == nil,
      select.having == nil,
      query.with.isEmpty, query.limit == nil
    else { return false }
    return !select.items.flatMap(\.expression.nodes).contains {
      if case .call(let call) = $0.kind { Overload.returnsSet(call.name) } else { false }
    }
  }

  /// Refuses a call whose result would depend on the order in which PostgreSQL's plan processes rows.
  private func adoptEffects(of callee: Binder, _ function: Syntax.Function, named name: String)
    throws
  {
    let isVolatile: Bool = function.volatility == .volatile
    guard isVolatile || callee.writes.isEmpty && callee.volatileCalls + callee.currentReads == 0
    else {
      throw SQLFailure.unsupported("a write or a volatile call in \(name), which is not volatile,")
    }
    guard callee.writes.isEmpty || singleRowDepth == queryDepth else {
      throw SQLFailure.unsupported(
        "a call of \(name), which writes, other than in SELECT without FROM")
    }
    if isVolatile, callee.tableUses > 0 { currentReads += 1 }
    if callee.volatileCalls > 0 || !callee.writes.isEmpty { volatileCalls += 1 }
    isImmutable = isImmutable && callee.isImmutable && callee.tableUses == 0
    changesSequences = changesSequences || callee.changesSequences
    takesLocks = takesLocks || callee.takesLocks
    tableUses += callee.tableUses
    scannedTables += callee.scannedTables
    writes += callee.writes
  }

  private func body(of function: Syntax.Function) throws -> Procedure.Step {
    guard let result = function.result else {
      throw SQLFailure.unsupported("a function that returns a set")
    }
    guard let text = function.body, ["sql", "plpgsql"].contains(function.language) else {
      throw SQLFailure.unsupported("a function without a quoted body in SQL or PL/pgSQL")
    }
    let parameters: [SQLType.Field] = try function.parameters.map {
      SQLType.Field($0.name, try schema.type(named: $0.type))
    }
    (isProcedural, singleRowDepth, parameterCount) = (true, 0, parameters.count)
    (variables, resultType) = (
      Procedure.statusVariables + parameters, try schema.type(named: result)
    )
    guard function.language == "sql" else {
      return try Procedure.step(SQLParser.procedure(text, in: schema.declared.source), self)
    }
    return try body(of: SQLParser.queries(text, in: schema.declared.source))
  }

  /// The result is the first row of the last query, or NULL.
  private func body(of queries: [Syntax.Query]) throws -> Procedure.Step {
    var last: Syntax.Query = queries[queries.count - 1]
    if case .select(let select) = last.body, select.from != nil, last.limit == nil {
      last.limit = Syntax.Expression(.number("1"), at: last.offset)
    }
    let statements: [BoundStatement] = try (queries.dropLast() + [last]).map(statement)
    let (fields, slot): ([SQLType.Field], Int) = (
      statements[queries.count - 1].query.fields, newSlot()
    )
    guard
      resultType.kind == .void ? fields.allSatisfy({ $0.type.kind == .void }) : fields.count == 1
    else {
      throw SQLFailure.unsupported("a function whose last query has other columns than its result")
    }
    let result: BoundExpression? = try fields.first.map {
      try coerce(BoundExpression(slot: slot, index: 0, $0.type), to: resultType, in: .assignment)
    }
    return { frame in
      let results: [[TableRow]] = try statements.map { try frame.session.execute($0, in: frame) }
      guard let result, let row = results.last?.first else { return .null }
      frame.rows[slot] = row
      return try result.evaluate(frame)
    }
  }
}
