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
    /// Depends on the entries of an index that start with some values. Equal values have equal hashes.
    case searchIndex(hash: UInt64)
    /// Changes such an entry of a row.
    case changeIndex(hash: UInt64, row: Key)
  }

  /// A position among the user's tables.
  package let table: Int
  package let kind: Kind
  /// For a scan or a search, the shards of the rows that it can find, a bit each.
  package let homes: UInt64
  package var extent: LockExtent

  package init(_ kind: Kind, in table: Int, homes: UInt64 = .max, extent: LockExtent = .whole) {
    self.kind = kind
    self.table = table
    self.homes = homes
    self.extent = extent
  }

  /// The same access to all columns and values.
  package var whole: DataAccess { DataAccess(kind, in: table, homes: homes) }
}

/// The data that a strategy must obtain before a statement runs again.
package struct StatementNeeds: Sendable, Hashable {
  package let accesses: [DataAccess]
  /// Whether the statement needs locks and the newest rows. Otherwise it needs a snapshot in which that data is final.
  package let areLocks: Bool

  package init(accesses: [DataAccess], areLocks: Bool) {
    self.accesses = accesses
    self.areLocks = areLocks
  }
}
