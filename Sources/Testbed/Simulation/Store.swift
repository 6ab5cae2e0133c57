// A region's database as a replica sees it, which is a set of tables with typed columns. Storage
// implements it with SQLite, and `MemoryStore` implements it in memory. Both must produce
// byte-identical runs.
//
// Rows are not encoded, so a row looks the same in `sqlite3` as in the strategy's source.
//
// Calls do not throw. A store that fails records its first failure and returns no rows, and its
// node stops instead of releasing its effects. A careful server handles a disk failure in the same
// way (Rebello et al., "Can Applications Recover from fsync Failures?", section 6).

import Histories

/// The definition of a table. Its rows have the primary key's columns first.
public struct Table: Sendable, Hashable {
  /// The table's index in `Schema.tables`.
  package let ordinal: Int
  /// The table's name in SQL.
  public let name: String
  /// The primary key's columns, in its order.
  public let key: [Column]
  /// The columns outside the primary key.
  public let columns: [Column]

  public init(_ ordinal: Int, _ name: String, key: [Column], columns: [Column]) {
    self.ordinal = ordinal
    self.name = name
    self.key = key
    self.columns = columns
  }

  /// The number of columns, including the key columns.
  package var width: Int { key.count + columns.count }
  /// The key of a whole row.
  package func key(of row: Row) -> Row { row[..<key.count] }
  /// The non-key columns of a whole row.
  package func columns(of row: Row) -> Row { row[key.count...] }
}

/// The tables and views of a strategy's database.
public struct Schema: Sendable {
  /// The tables, in the order of their ordinals, which start at 0.
  public let tables: [Table]
  /// The views for SQL invariants, loss metrics and inspection. Every strategy provides `items(key, value)`, and a
  /// strategy with sets also `elements(key, element)`.
  public let views: [View]

  /// A named SELECT.
  public struct View: Sendable {
    /// The view's name in SQL.
    public let name: String
    /// The SELECT statement that defines the view.
    package let select: String
    public init(_ name: String, _ select: String) {
      self.name = name
      self.select = select
    }
  }

  public init(tables: [Table], views: [View]) {
    self.tables = tables
    self.views = views
  }
}

/// A replica's interface to its region's database. Every call is part of the transaction of the current batch of
/// inputs.
public protocol Store: AnyObject {
  /// Returns the non-key columns of the row with this key; nil if there is no such row.
  func get(_ table: Table, _ key: Row) -> Row?
  /// Inserts or replaces one row.
  func put(_ table: Table, _ key: Row, _ columns: Row)
  /// Deletes one row if it is there.
  func delete(_ table: Table, _ key: Row)
  /// Returns up to `limit` whole rows whose key starts with `prefix`, and whose next key column is at least `from`. A
  /// null `from` sets no lower bound. The rows are in key order, or in reverse order with `backwards`.
  func rows(_ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool) -> [Row]
  /// Returns all rows whose key starts with `prefix`, concatenated in key order. For an in-memory table of integers,
  /// this takes only one copy.
  func columns(of table: Table, prefix: Row) -> Row
}

extension Store {
  public func columns(of table: Table, prefix: Row) -> Row {
    rows(table, prefix: prefix).reduce(into: [], +=)
  }

  /// All rows of a table in key order.
  public func rows(_ table: Table) -> [Row] {
    rows(table, prefix: [], from: .null, limit: .max, backwards: false)
  }

  /// All rows whose first key columns equal `prefix`, in key order.
  public func rows(_ table: Table, prefix: Row) -> [Row] {
    rows(table, prefix: prefix, from: .null, limit: .max, backwards: false)
  }

  /// At most `limit` rows with the prefix, beginning where the next key column is the integer `from`.
  public func rows(_ table: Table, prefix: Row = [], from: Int64, limit: Int = .max) -> [Row] {
    rows(table, prefix: prefix, from: .integer(from), limit: limit, backwards: false)
  }

  /// The last row with the prefix.
  package func last(_ table: Table, prefix: Row = []) -> Row? {
    rows(table, prefix: prefix, from: .null, limit: 1, backwards: true).first
  }
}

/// The error for a corrupt disk, which does not return the data that was written to it.
package struct DamagedDisk: Error, Sendable, CustomStringConvertible {
  package let description: String
  /// - Parameter description: A description of the corruption.
  package init(_ description: String) { self.description = description }
}

/// The simulator's interface to a region's database, with transactions, disk syncs and crashes. Commits are ordered,
/// and a prefix of the unsynced commits survives a crash.
@usableFromInline package protocol DurableStore: Store {
  /// Opens a transaction.
  func begin()
  /// Commits the open transaction. Returns true if it wrote anything, in which case its effects must wait for a disk
  /// sync.
  func commit() -> Bool
  /// Marks all commits so far as durable.
  func synced()
  /// The number of commits that the disk has not yet synced.
  var unsynced: Int { get }
  /// Simulates a crash, which loses the open transaction and all but the first `surviving` unsynced commits.
  ///
  /// `random` selects the torn writes on the disk, and must not affect which commits survive. The store is unusable
  /// until `reopen`.
  func crash(surviving: Int, _ random: inout Random)
  /// Corrupts the disk while the server is down. `random` selects the position. The file system's checksums always
  /// detect the damage.
  func damage(_ kind: DiskDamage, _ random: inout Random)
  /// Reopens the database and runs crash recovery. Throws `DamagedDisk` if the disk is corrupt, and another error for
  /// any other failure.
  func reopen() throws
  /// Opens an empty database on a new disk, in place of a damaged one.
  func replaceDisk() throws
  /// The first failure of the database or its disk since it was opened, if any.
  var failure: String? { get }
  /// A description of the first call that was ignored because it did not match the schema. Set it to nil to clear it.
  var misuse: String? { get set }
}

extension DurableStore {
  /// Returns true if a call has no validation error. Otherwise records the first error in `misuse`.
  @inlinable @inline(__always) package func admits(_ objection: String?) -> Bool {
    guard let objection else { return true }
    misuse = misuse ?? objection
    return false
  }
}
