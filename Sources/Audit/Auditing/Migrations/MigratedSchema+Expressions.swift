// The expressions by which a migration converts or rejects rows.

import SQLExecution
import SQLSchema
import SQLSyntax

extension MigratedSchema {
  typealias Conversion = (column: Int, value: Syntax.Expression, type: Syntax.TypeName)

  /// The value of an added column in the stored rows: its own default, or else that of its domain.
  func initialValue(of column: Syntax.Column) -> Syntax.Expression? {
    guard column.defaultValue == nil,
      case .domain(let base, _)? = after.original.types[column.type.name]
    else { return column.defaultValue }
    return base.defaultValue
  }

  /// The old columns whose values `USING` computes anew, other than by a cast to the new type.
  func conversions(of table: Table) -> [Conversion] {
    guard let (old, new) = states(of: table) else { return [] }
    return actions(on: table).compactMap { action in
      guard case .alterColumn(let name, .setType(let target, _, let value?)) = action else {
        return nil
      }
      var inner = value
      while case .cast(let type) = inner.kind, type.isOnTheWay(to: target) {
        inner = inner.operands[0]
      }
      let column =
        old.declared.column(name.last)
        ?? new.declared.column(name.last).flatMap { new.origin(of: $0, in: old) }
      return inner.columnName == name.last ? nil : column.map { ($0, value, target) }
    }
  }

  /// Whether an expression calls a function that the migration replaces, directly or through others.
  func callsReplacedFunction(_ outline: Outline) -> Bool {
    let called = outline.objects.map(SchemaDefinitions.plain)
    return (called + initial.names(behind: called)).contains { name in
      changes[name] != nil
        && initial.model.declared.functions.keys.contains { SchemaDefinitions.plain($0) == name }
    }
  }

  func canRejectOldRows(of table: Table) -> Bool {
    guard let (old, new) = states(of: table) else { return false }
    let added = new.declared.constraints.filter {
      after.original.isMigrated(at: $0.offset) && $0.kind != .index
    }
    let rules =
      added.flatMap(\.expressions)
      + rejectingExpressions(of: new, unlike: old).flatMap(\.expressions)
    return !old.columns(in: Outline(rules)).isEmpty
  }

  /// The indexes, generated columns and constraints of one state whose expressions can reject a row that the other state accepts.
  /// A CHECK whose columns both states have is not among them, because a row can be solved for its negation.
  func rejectingExpressions(of table: AuditTable, unlike other: AuditTable) -> [(
    name: String, expressions: [Syntax.Expression]
  )] {
    let shared = Set(
      other.declared.constraints.map(\.offset)
        + other.declared.columns.compactMap(\.generated?.offset))
    let parts: [(name: String, offset: Int, expressions: [Syntax.Expression])] =
      table.declared.constraints.filter { $0.kind != .check }.map {
        ("the index \($0.name ?? "")", $0.offset, $0.expressions)
      }
      + table.declared.columns.compactMap { column in
        column.generated.map { ("the generated column \(column.name.last)", $0.offset, [$0]) }
      }
    let failing = parts.filter {
      shared.contains($0.offset)
        ? callsReplacedFunction(Outline($0.expressions)) : $0.expressions.contains(where: \.canFail)
    }
    let checks = table.checks.filter { check in
      other.checks.contains(check)
        ? callsReplacedFunction(check.outline)
        : check.outline.columns.contains { other.declared.column($0) == nil }
    }
    return failing.map { ($0.name, $0.expressions) }
      + checks.map { ("CHECK (\($0.text))", [$0.syntax]) }
  }
}
