// The triggers of a replicated change. An apply worker runs with `session_replication_role = replica`, so only ENABLE ALWAYS and
// ENABLE REPLICA triggers fire. Foreign keys and deferrable constraints are not checked, because ordinary triggers check them.

import SQLSyntax
import SQLTypes

/// A replicated change of one row. The caller stores it, and the session only fires its triggers.
package struct AppliedRow: Sendable {
  package let table: Int
  package let old: [SQLValue]?
  package var new: [SQLValue]?
  /// Whether an update counts as setting every column for `UPDATE OF`. Otherwise it sets none.
  let setsColumns: Bool

  package init(table: Int, old: [SQLValue]?, new: [SQLValue]?, setsColumns: Bool) {
    (self.table, self.old, self.new, self.setsColumns) = (table, old, new, setsColumns)
  }
}

extension SQLSession {
  /// Returns the change as the BEFORE triggers leave it, or nil if one of them skips it.
  package func fireBeforeTriggers(on row: AppliedRow) throws -> AppliedRow? {
    isReplica = true
    guard let write = try runBeforeTriggers(on: writing(row)) else { return nil }
    try setConstraints([], isDeferred: false)
    return AppliedRow(table: row.table, old: row.old, new: write.new, setsColumns: row.setsColumns)
  }

  /// - Parameters:
  ///   - row: The change, which is stored already.
  ///   - deferred: Whether to fire the INITIALLY DEFERRED triggers, or else the others.
  package func fireAfterTriggers(on row: AppliedRow, deferred: Bool) throws {
    isReplica = true
    let write: RowWriting = writing(row)
    for trigger in schema.tables[row.table].replicaTriggers
    where try !trigger.syntax.isBefore && trigger.syntax.isDeferred == deferred
      && fires(trigger, on: write)
    {
      _ = try trigger.procedure.call(old: row.old, new: row.new, in: self)
    }
    try setConstraints([], isDeferred: false)
  }

  private func writing(_ row: AppliedRow) -> RowWriting {
    RowWriting(
      table: row.table, old: row.old.map { TableRow($0) }, new: row.new,
      assigned: row.setsColumns ? Array(schema.tables[row.table].columns.indices) : [])
  }
}
