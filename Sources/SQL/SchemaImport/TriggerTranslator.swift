// Rewrites a row trigger of PostgreSQL or MySQL as SQLite's.

import SQLSchema
import SQLSyntax

/// Translates a row trigger for one event.
///
/// SQLite's triggers have no IF. A branch on TG_OP is chosen during translation, and any other
/// condition is added to the WHERE clause of each statement in its branch.
final class TriggerTranslator {
  private let trigger: Syntax.Trigger
  private let table: Relation
  private let event: Syntax.Write.Kind
  private let translator: Translator
  private var statements: [Syntax.Query] = []
  /// The condition that no RETURN has been executed.
  private var isRunning: SQL = SQL(truth: true)
  /// The number of writes and returns so far.
  private var effects: Int = 0

  init(
    _ trigger: Syntax.Trigger, on table: Relation, event: Syntax.Write.Kind, _ schema: OutputSchema
  ) {
    (self.trigger, self.table, self.event) = (trigger, table, event)
    translator = Translator(schema, .query)
    translator.missingRow = [.insert: "old", .delete: "new"][event]
    translator.scopes = [
      ["new", "old"].filter { $0 != translator.missingRow }.map {
        Translator.Source(
          alias: $0, qualifier: $0.uppercased(), relation: table, isTriggerRow: true)
      }
    ]
  }

  /// Returns the trigger with its statements, or nil if it does nothing.
  func definition() throws -> (trigger: Syntax.Trigger, body: [Syntax.Query])? {
    if let failure = trigger.failure { throw failure }
    if trigger.isDeferred { throw Unsupported("SQLite cannot defer a trigger.") }
    if trigger.timing == .insteadOf { throw Unsupported("INSTEAD OF is not translated.") }
    var result = trigger
    result.events = [event]
    result.isDeferrable = false
    if event == .update { result.columns = try table.outputNames(trigger.columns.map(\.last)) }
    result.condition = try trigger.condition.map(translator.expression)?.syntax
    try translate([trigger.body ?? procedure()], when: SQL(truth: true))
    return statements.isEmpty ? nil : (result, statements)
  }

  private func procedure() throws -> Syntax.Instruction {
    let (declared, name) = (translator.schema.declared, trigger.function?.text ?? "")
    guard let function = declared.functions[name] else {
      throw Unsupported("The function \(name) is not defined in the schema.")
    }
    guard function.language == "plpgsql", let body = function.body else {
      throw Unsupported("The trigger's function is not written in PL/pgSQL.")
    }
    translator.variables["tg_op"] = try SQL(string: event.rawValue.uppercased())
    translator.variables["tg_table_name"] = try SQL(string: table.table?.unqualifiedName ?? "")
    return try SQLParser.procedure(body, in: declared.source)
  }

  private func translate(_ instructions: [Syntax.Instruction], when branch: SQL) throws {
    for instruction in instructions {
      guard statements.count < 200 else { throw Unsupported.tooComplex }
      let condition = try branch.and(isRunning).checked()
      guard condition.truth != false else { return }
      switch instruction {
      case .block(let variables, let body):
        guard variables.isEmpty else { throw Unsupported("SQLite's triggers have no variables.") }
        try translate(body, when: branch)
      case .branch(let branches, let otherwise): try translate(branches, otherwise, when: branch)
      case .assign:
        throw Unsupported("The trigger assigns to NEW, which SQLite's triggers cannot do.")
      case .loop, .repeating, .leave: throw Unsupported("SQLite's triggers have no loops.")
      case .attempt: throw Unsupported("SQLite's triggers have no EXCEPTION clause.")
      case .nextResult, .results: throw Unsupported("A trigger cannot return a set.")
      case .result(let value):
        guard !trigger.isBefore || keepsRow(value) else {
          throw Unsupported("A BEFORE trigger that skips or replaces its row is not translated.")
        }
        (isRunning, effects) = (isRunning.and(branch.isNotTrue), effects + 1)
      // Messages to the log have no effect on data.
      case .raise(_, _, isError: false, _): break
      case .raise(let format, let arguments, _, _):
        var message = format
        if format == "%", case .string(let text)? = arguments.first?.kind { message = text }
        let call = SQL(call: "raise", try ["abort", message].map(SQL.init(string:))).syntax
        statements.append(Syntax.Query(select: [.init(expression: call)], where: condition.filter))
      case .query(let query, _, _, _):
        statements.append(try translator.write(query, when: condition))
        effects += 1
      }
    }
  }

  private func keepsRow(_ value: Syntax.Expression) -> Bool {
    guard case .call(let call) = value.kind else {
      return value.columnName == (event == .delete ? "old" : "new")
    }
    return call.name == "coalesce" && value.operands.map(\.columnName) == ["new", "old"]
  }

  private func translate(
    _ branches: [(condition: Syntax.Expression, body: [Syntax.Instruction])],
    _ otherwise: [Syntax.Instruction], when branch: SQL
  ) throws {
    var (remaining, isStable): (SQL, Bool) = (branch, true)
    let effectsBefore = effects
    for (condition, body) in branches where remaining.truth != false && isRunning.truth != false {
      let reads = translator.unstableReads
      let test = try translator.expression(condition)
      if translator.unstableReads > reads { isStable = false }
      try translate(body, when: remaining.and(test))
      remaining = try remaining.and(test.isNotTrue).checked()
    }
    try translate(otherwise, when: remaining)
    // Each statement evaluates the condition again, so a write must not be able to change it.
    guard isStable || effects == effectsBefore else {
      throw Unsupported("A write depends on an IF whose condition runs a query or reads the clock.")
    }
  }
}
