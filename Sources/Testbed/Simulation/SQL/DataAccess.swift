// The data that an execution depends on or changes, for strategies that take locks.

import Histories

/// One access of a SQL transaction to a table.
package struct DataAccess: Sendable, Hashable {
  package enum Kind: Sendable, Hashable {
    /// Reads a row by its primary key. The row need not exist.
    case read(Key)
    case write(Key)
    /// Depends on any row of the table, including rows that do not exist yet.
    case scan
    /// Checks that no other row has an entry of a unique index. Equal entries have equal hashes.
    case checkUnique(hash: UInt64)
    /// Adds or removes a row's entry in a unique index.
    case changeUnique(hash: UInt64, row: Key)
  }

  /// A position among the user's tables.
  package let table: Int
  package let kind: Kind

  package init(_ kind: Kind, in table: Int) { (self.kind, self.table) = (kind, table) }
}
