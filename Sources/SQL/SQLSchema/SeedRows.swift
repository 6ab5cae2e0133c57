// The statements in a schema's text that change rows. They run after all its DDL, so no later DDL may change their effect.

import SQLSyntax

package struct SeedRows: Sendable {
  /// Without the updates and deletes of tables that were still empty.
  package private(set) var statements: [Syntax.Statement] = []
  /// Set if a definition would change the effect of an earlier statement.
  package private(set) var obstacle: SQLFailure?

  /// The first bytes of the statements that pg_dump wrote. They fire no trigger.
  package private(set) var dumped: Set<Int> = []

  /// The names that occur in the statements.
  private var written: Set<String> = []
  private var hasStar: Bool = false
  /// Whether a statement fired a trigger, which can use any table.
  private var firedTrigger: Bool = false

  mutating func add(_ statement: Syntax.Statement, tables: [DeclaredTable], isDumped: Bool) {
    let tokens: [Lexeme] = statement.text.tokens
    let names = Set(tokens.filter(\.isName).map(\.text))
    if case .query(let query) = statement.kind, case .write(let write) = query.body,
      write.kind != .insert, query.with.isEmpty, !isUsed(write.table.last),
      tables.contains(where: { $0.unqualifiedName == write.table.last })
    {
      return
    }
    written.formUnion(names)
    hasStar = hasStar || tokens.contains { $0.key == "*" }
    firedTrigger =
      firedTrigger
      || !isDumped && tables.contains { !$0.triggers.isEmpty && names.contains($0.unqualifiedName) }
    if isDumped { dumped.insert(statement.range.lowerBound) }
    statements.append(statement)
  }

  /// Call it before the definition is applied.
  mutating func check(
    _ definition: Syntax.Definition, at start: Int, functions: [String: Syntax.Function]
  ) {
    guard !statements.isEmpty, obstacle == nil, changesEffect(definition, functions)
    else { return }
    obstacle = SQLFailure(
      "this changes a table after the schema has put rows into it; move those rows to the data",
      at: start, kind: .unsupported)
  }

  private func isUsed(_ name: String) -> Bool {
    firedTrigger || written.contains(name)
  }

  private func changesEffect(
    _ definition: Syntax.Definition, _ functions: [String: Syntax.Function]
  ) -> Bool {
    switch definition {
    case .alterTable(let name, let clauses, _):
      return clauses.contains { clause in
        // An earlier `setval` can use the column's sequence without naming the table.
        if case .alterColumn(_, .restart) = clause.action { return true }
        return isUsed(name.last) && !isHarmless(clause.action)
      }
    case .unlessDuplicate(let inner): return changesEffect(inner, functions)
    // Rows do not fire a later trigger, but that can replace a trigger that they fired.
    case .createTrigger: return firedTrigger
    case .createFunction(let name, let function):
      return (firedTrigger || !function.returnsTrigger) && functions[name.text] != nil
    case .drop(let object, let names, _, _, _):
      return object == "table"
        ? names.contains { isUsed($0.last) } : firedTrigger && object != "index"
    case .alterSequence(_, let options): return (options.restart ?? options.increment) != nil
    default: return false
    }
  }

  /// If PostgreSQL can validate a new constraint, the earlier statements give the same rows with it, or fail.
  private func isHarmless(_ action: Syntax.TableAction) -> Bool {
    switch action {
    case .addColumn(let column, _, _):
      let hasCall: Bool = (column.defaultValue?.nodes ?? []).contains {
        if case .call(let call) = $0.kind { call.name != "now" } else { false }
      }
      return !hasStar && !hasCall && !firedTrigger && column.identity == nil
        && !column.type.name.contains("serial")
    case .addConstraint, .promoteIndex, .setDeferral, .renameConstraint, .setReplicaIdentity,
      .setLogged, .validateConstraint, .caveat, .attachPartition, .alterColumn(_, .setNotNull):
      return true
    // pg_dump can disable triggers around its rows.
    case .setTriggerMode, .setForeignKeyChecks: return !firedTrigger
    default: return false
    }
  }
}
