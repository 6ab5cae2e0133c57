// A region's database as a replica sees it: tables with typed columns. Real SQLite implements it in
// Storage; `MemoryStore` implements it here, and both must give the same run to the byte.
//
// A row reads the same in `sqlite3` as in the strategy's source: no encoding stands between them.
//
// Calls do not throw: a store that fails remembers its first failure, answers reads with nothing,
// and its node stops instead of releasing what it computed. That is what a careful server does when
// a disk fails (Rebello et al., "Can Applications Recover from fsync Failures?", section 6).

import Histories

/// A table: its primary key's columns, then the others.
public struct Table: Sendable, Hashable {
  /// Its place in `Schema.tables`.
  public let ordinal: Int
  /// Its name in SQL.
  public let name: String
  /// The primary key's columns, in its order.
  public let key: [Column]
  /// The other columns.
  public let columns: [Column]

  public init(_ ordinal: Int, _ name: String, key: [Column], columns: [Column]) {
    self.ordinal = ordinal
    self.name = name
    self.key = key
    self.columns = columns
  }

  /// How many columns a whole row has.
  package var width: Int { key.count + columns.count }
  /// The key of a whole row.
  package func key(of row: Row) -> Row { row[..<key.count] }
  /// What follows the key in a whole row.
  package func columns(of row: Row) -> Row { row[key.count...] }
}

/// What a strategy stores.
public struct Schema: Sendable {
  /// In the order of their ordinals, from 0.
  public let tables: [Table]
  /// Views over the tables, for people and for the SQL invariants of a scenario. Every strategy
  /// offers `items(key, value)`; those with sets `elements(key, element)`.
  public let views: [View]

  /// A named SELECT.
  public struct View: Sendable {
    /// Its name in SQL.
    public let name: String
    /// The SELECT that it stands for.
    public let select: String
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

/// What a replica may do with its region's database. Every call happens inside the transaction of
/// the current batch of inputs.
public protocol Store: AnyObject {
  /// The columns after the key of one row, or nil.
  func get(_ table: Table, _ key: Row) -> Row?
  /// Inserts or replaces one row.
  func put(_ table: Table, _ key: Row, _ columns: Row)
  /// Deletes one row if it is there.
  func delete(_ table: Table, _ key: Row)
  /// Whole rows in key order whose first key columns equal `prefix` and whose next key column is at
  /// least `from`, which is anything if that is null; the last of them first if `backwards`.
  func rows(_ table: Table, prefix: Row, from: Datum, limit: Int, backwards: Bool) -> [Row]
  /// The whole rows whose first key columns equal `prefix`, in key order, as the columns of one after those of another:
  /// for many rows, as this is one copy where a table of integers is in memory.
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
  public func last(_ table: Table, prefix: Row = []) -> Row? {
    rows(table, prefix: prefix, from: .null, limit: 1, backwards: true).first
  }
}

/// A disk that does not give back what was written to it.
package struct DamagedDisk: Error, Sendable, CustomStringConvertible {
  package let description: String
  /// - Parameter description: What is wrong with it.
  package init(_ description: String) { self.description = description }
}

/// A region's database as the world sees it: transactions, and a disk that can lose what was not
/// synced. All commits are ordered; a crash keeps a prefix of those not yet synced.
public protocol DurableStore: Store {
  /// Opens a transaction.
  func begin()
  /// Commits it. True if it wrote anything, so that the disk must sync before its outputs leave.
  func commit() -> Bool
  /// Everything committed up to now has reached the disk for good.
  func synced()
  /// How many commits the disk has not yet synced.
  var unsynced: Int { get }
  /// The machine stops: an open transaction is gone, and of the unsynced commits the first
  /// `surviving` remain. `random` decides what half-written state the disk is left in; it must not
  /// change what survives. The store is unusable until `reopen`.
  func crash(surviving: Int, _ random: inout Random)
  /// What the disk holds changes while the machine is off. `random` decides where; wherever it is, what
  /// the file system's checksums find next is a damaged disk.
  func damage(_ kind: DiskDamage, _ random: inout Random)
  /// Opens it again after a crash, recovering as a real database does. Throws `DamagedDisk` if the
  /// disk has rotted, something else if it cannot.
  func reopen() throws
  /// Opens an empty database on a new disk, in place of a damaged one.
  func replaceDisk() throws
  /// The first failure of the database or its disk since it was opened, if any.
  var failure: String? { get }
  /// The first call that did not fit the schema and so did nothing, until it is set to nil.
  var misuse: String? { get set }
}

extension DurableStore {
  /// Whether a call may go on; if not, why is remembered.
  @inlinable @inline(__always) package func admits(_ objection: String?) -> Bool {
    guard let objection else { return true }
    misuse = misuse ?? objection
    return false
  }
}
