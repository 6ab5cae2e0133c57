// Binds and runs the PL/pgSQL function of a row trigger.

import SQLSyntax
import SQLTypes

/// A trigger's function and its WHEN condition, bound to the trigger's table.
struct TriggerProcedure: Sendable {
  /// The positions of the variables that change from call to call.
  private static let (new, old, operation) = (2, 3, 4)

  private let body: Procedure.Step
  private let condition: BoundExpression?
  private let initialVariables: [SQLValue]
  private let slots: Int
  private let width: Int

  init(
    _ syntax: Syntax.Instruction, _ trigger: Syntax.Trigger, of table: TableModel, _ binder: Binder
  ) throws {
    let (row, parts) = (
      SQLType.Kind.record(table.fields), table.name.split(separator: ".").map(String.init)
    )
    let special: [(name: String, kind: SQLType.Kind, value: SQLValue)] = [
      ("new", row, .null), ("old", row, .null), ("tg_op", .text, .null),
      ("tg_name", .text, .text(trigger.name.last)),
      ("tg_when", .text, .text(trigger.isBefore ? "BEFORE" : "AFTER")),
      ("tg_level", .text, .text("ROW")), ("tg_table_name", .text, .text(parts.last ?? "")),
      ("tg_table_schema", .text, .text(parts.count > 1 ? parts[0] : "public")),
      ("tg_nargs", .integer, .integer(Int64(trigger.arguments.count))),
      ("tg_argv", .array(.text), .list(trigger.arguments.map { .text($0) })),
    ]
    binder.isProcedural = true
    binder.routine = trigger.name.offset
    binder.triggerTable = binder.schema.tables.firstIndex { $0 === table }
    binder.variables =
      Procedure.statusVariables + special.map { SQLType.Field($0.name, SQLType($0.kind)) }
    let values: [SQLValue] = Procedure.statusValues + special.map(\.value)
    for index in values.indices.dropFirst(Self.operation + 1) {
      binder.constants[index] = values[index]
    }
    if trigger.events.count == 1 {
      binder.constants[Self.operation] = .text(trigger.events[0].rawValue.uppercased())
    }
    condition = try trigger.condition.map {
      try binder.bind($0, as: .boolean).logged(
        as: binder.condition(.branch, $0, writes: (.any, [])))
    }
    guard binder.tableUses == 0 else {
      throw SQLFailure.unsupported("a function that uses tables in WHEN", at: trigger.name.offset)
    }
    (binder.resultType, binder.singleRowDepth) = (SQLType(row), 0)
    body = try Procedure.step(syntax, binder)
    initialVariables = values + binder.variables.dropFirst(values.count).map { _ in .null }
    (slots, width) = (binder.slotCount, table.columns.count)
  }

  private func frame(old: [SQLValue]?, new: [SQLValue]?, _ session: SQLSession) -> Frame {
    let frame = Frame(session, slots: slots)
    frame.variables = initialVariables
    for (index, row) in [(Self.old, old), (Self.new, new)] {
      frame.variables[index] = row.map { .list(Array($0.prefix(width))) } ?? .null
    }
    frame.variables[Self.operation] = .text(
      old == nil ? "INSERT" : new == nil ? "DELETE" : "UPDATE")
    return frame
  }

  func applies(old: [SQLValue]?, new: [SQLValue]?, in session: SQLSession) throws -> Bool {
    try condition == nil || frame(old: old, new: new, session).satisfies(condition)
  }

  /// Returns the row that the function returns.
  func call(old: [SQLValue]?, new: [SQLValue]?, in session: SQLSession) throws -> SQLValue {
    session.triggerDepth += 1
    defer { session.triggerDepth -= 1 }
    guard let result = try body(frame(old: old, new: new, session)) else {
      throw SQLFailure("control reached the end of a trigger function without RETURN")
    }
    return result
  }
}
