// What strategies see of DDL.
//
// A region's schema is one more register, which holds the number of a version. DDL also stores each row of an altered table in its
// new layout. So logs, undo, snapshots and crashes treat DDL as they treat any other transaction.

import Histories

/// Consecutive statements of a transaction, which are either all DDL or none.
package struct MigrationStep: Sendable {
  /// The tables before the step.
  package let tables: [SQLTable]
  /// The changes of statements other than DDL.
  package var execution: Execution = Execution()
  package var movedRows: [MovedRow] = []
  /// DDL that other regions must run too. A NUL separates its statements.
  package var replicated: String?

  package init(tables: [SQLTable]) { self.tables = tables }
}

/// A row that DDL has stored anew.
package struct MovedRow: Sendable {
  package let key: Key
  /// The register that had it before. Nil if the table was rewritten, so that the row has the commit time of the DDL.
  package let source: Key?

  package init(key: Key, source: Key?) { (self.key, self.source) = (key, source) }
}
