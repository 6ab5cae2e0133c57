// What is known of a trigger that the model lacks, such as one with EXECUTE.

import SQLSchema
import SQLSyntax

struct OmittedTrigger {
  let table: Int
  let mode: Syntax.Trigger.Mode
  /// Its function, and those that it may call. The names have no schema.
  let functions: [String]
  /// The words of those functions, also in their strings. It can write any table among them.
  let names: [String]
}

extension AuditSchema {
  /// Nil if the omission is not a trigger of a table.
  func omittedTrigger(_ omission: AuditOmission) -> OmittedTrigger? {
    guard omission.kind == "trigger", let table = omission.table,
      let trigger = original[tables[table].name]?.triggers.map(\.syntax).first(where: {
        $0.name.last == omission.name
      }),
      let function = trigger.function.map({ SchemaDefinitions.plain($0.last) })
    else { return nil }
    let bodies = Dictionary(
      original.functions.map { (SchemaDefinitions.plain($0.key), $0.value.names) },
      uniquingKeysWith: +)
    let functions = [function] + (runnable?.names(behind: [function]) ?? [])
    let called = functions.filter { $0 == function || bodies[$0] != nil }
    return OmittedTrigger(
      table: table, mode: trigger.mode, functions: called,
      names: called.flatMap { bodies[$0] ?? [] })
  }
}
