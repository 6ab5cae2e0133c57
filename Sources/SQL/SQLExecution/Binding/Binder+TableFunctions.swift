// Functions in FROM.

import SQLSyntax
import SQLTypes

extension Binder {
  /// The functions that return several columns, and so can only stand in `FROM`.
  static let tableFunctions: Set<String> = [
    "jsonb_each", "jsonb_each_text", "jsonb_to_record", "jsonb_to_recordset",
  ]

  /// `unnest` with several arrays returns their elements side by side.
  func function(_ expression: Syntax.Expression, _ alias: Syntax.Alias?, hasOrdinality: Bool) throws
    -> Input
  {
    guard case .call(let call) = expression.kind else {
      throw SQLFailure("expected a function", at: expression.offset)
    }
    let first: Int = references.count
    var query: BoundQuery = try SQLFailure.locating(at: expression.offset) {
      guard (alias?.types.isEmpty ?? true) != call.name.hasPrefix("jsonb_to_record") else {
        throw SQLFailure("only jsonb_to_record and jsonb_to_recordset take, and need, column types")
      }
      return try rows(of: call.name, expression, alias)
    }
    if hasOrdinality {
      let run = query.run
      query = BoundQuery(fields: query.fields + [SQLType.Field("ordinality", SQLType(.bigint))]) {
        try run($0).enumerated().map { TableRow($1.values + [.integer(Int64($0 + 1))]) }
      }
    }
    let input = try input(query, named: call.name, alias, isLateral: references.count > first)
    if query.fields.count == 1, alias?.types.isEmpty != false,
      schema.declared.functions[call.name] == nil
    {
      scalarSlots.formUnion(input.slots)
    }
    return input
  }

  private func rows(of name: String, _ call: Syntax.Expression, _ alias: Syntax.Alias?) throws
    -> BoundQuery
  {
    if let function = schema.declared.functions[name] {
      return try columns(
        ofResult: bind(call, allowsSet: true),
        named: function.outputs.first?.name ?? alias?.name ?? name)
    }
    guard Self.tableFunctions.contains(name) else {
      let calls: [Syntax.Expression] =
        name == "unnest"
        ? call.operands.map { SQLParser.call(name, [$0], at: call.offset) } : [call]
      let column: String =
        name.hasPrefix("jsonb_array_elements")
        ? "value" : calls.count == 1 ? alias?.name ?? name : name
      if calls.count == 1 {
        return try columns(ofResult: bind(calls[0], allowsSet: true), named: column)
      }
      return sideBySide(try calls.map { (column, try bind($0, allowsSet: true)) })
    }
    let arguments: [BoundExpression] = try call.operands.map { try bind($0) }
    let values = try apply(name, arguments)
    if let alias, !alias.types.isEmpty { return try records(values, alias) }
    guard !arguments[0].isVolatile else { throw SQLFailure.unsupported("a volatile argument") }
    return sideBySide([("key", try apply("jsonb_object_keys", arguments)), ("value", values)])
  }

  /// A row or a composite value gives one column for each field.
  private func columns(ofResult value: BoundExpression, named name: String) throws -> BoundQuery {
    let single = sideBySide([(name, value)])
    guard let (fields, unpack) = try unpacking(value.type) else { return single }
    return BoundQuery(fields: fields) {
      try single.run($0).map { TableRow(try unpack($0.values[0])) }
    }
  }

  private func sideBySide(_ named: [(String, BoundExpression)]) -> BoundQuery {
    let columns: [BoundExpression] = named.map(\.1)
    return BoundQuery(fields: named.map { SQLType.Field($0, $1.type) }) { frame in
      try SelectPlan.expanding(frame.values(of: columns), columns).map { TableRow($0) }
    }
  }

  /// Each column is read from the text of the member with its name.
  private func records(_ objects: BoundExpression, _ alias: Syntax.Alias) throws -> BoundQuery {
    let (slot, source) = (newSlot(), sideBySide([("", objects)]))
    let object = BoundExpression(slot: slot, index: 0, SQLType(.jsonb))
    let columns: [BoundExpression] = try zip(alias.columns, alias.types).map { name, typeName in
      let type = try schema.type(named: typeName)
      guard type.element == nil, type.kind != .json else {
        throw SQLFailure.unsupported("a column of the type \(type) here", at: typeName.offset)
      }
      let operands = [object, BoundExpression(constant: .text(name), SQLType(.text))]
      let text = try apply("->>", operands)
      guard type.kind != .jsonb else {
        let member = try apply("->", operands)
        return BoundExpression(type) { try text.evaluate($0).isNull ? .null : member.evaluate($0) }
      }
      return try coerce(
        coerce(text, to: SQLType(type.kind), in: .explicit), to: type, in: .assignment)
    }
    return BoundQuery(fields: zip(alias.columns, columns).map { SQLType.Field($0, $1.type) }) {
      frame in
      try source.run(frame).map { row in
        frame.rows[slot] = row
        return TableRow(try frame.values(of: columns))
      }
    }
  }
}
