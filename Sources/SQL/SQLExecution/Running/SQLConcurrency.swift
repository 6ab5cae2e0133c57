// What a transaction needs to run beside others: snapshots, locks, and the tracking of its reads and writes.
//
// A statement that must wait throws `LockWait`. It is later undone and run again from its start. The concurrency control then gives
// the same answers as before, up to the call that waited, so the statement in effect continues where it stopped.

import SQLSyntax
import SQLTypes

/// Thrown by a statement that waits for another transaction.
package struct LockWait: Error {
  package init() {}
}

/// The result of locking a row.
package enum LockedRow: Sendable {
  case unchanged
  /// Another transaction has committed a change since the row was read. These are its values at that version of the database.
  case changed([SQLValue], version: Int)
  /// Another transaction has deleted it, or has the lock and the policy is to skip.
  case gone
}

/// The concurrency control of one transaction. A version is a number for a state of the committed rows.
package protocol SQLConcurrency: AnyObject {
  /// Nil unless its searches and writes lock the entries of indexes.
  var entryLocks: (any EntryLocking)? { get }

  /// A statement starts, or starts again after a wait.
  func beginStatement(isRepeated: Bool)
  /// A statement has ended or failed. It can still throw `LockWait`.
  func endStatement() throws
  /// Returns the version that a new command reads at the transaction's isolation level.
  ///
  /// - Parameter policy: Nil if the command neither writes nor locks rows.
  func commandVersion(locking policy: WaitPolicy?) -> Int
  /// Returns the newest version, which constraints are checked against.
  func latestVersion() -> Int
  /// Like `SQLStorage.eachRow`, for the committed rows of one version. `Int.max` is the present version.
  func eachRow(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], at version: Int,
    columns: [Int]?, _ body: ([SQLValue]) throws -> Void
  ) throws

  /// Returns a count of the present rows. A statement that continues after a wait gets the earlier one.
  func rememberingCount(_ count: () -> Int) -> Int

  /// Notes that a result depends on one version of a row, or on its absence.
  func noteRead(of table: Int, key: [SQLValue], at version: Int)
  /// Notes that a result depends on which rows match at a version.
  func noteSearch(of table: Int, matching lookup: RowLookup, _ values: [SQLValue], at version: Int)
    throws
  func note(_ change: SessionChange) throws
  /// Notes that the new row of a change has reached its indexes, after any waits for its unique keys.
  func noteEntries(of change: SessionChange) throws

  /// - Throws: A serialization failure if the row has changed and the isolation level does not allow that.
  func lock(
    _ row: [SQLValue], of table: Int, readAt version: Int, _ mode: LockMode, _ policy: WaitPolicy
  ) throws -> LockedRow
  func lock(table: Int, _ mode: LockMode, _ policy: WaitPolicy) throws
  func acquire(_ lock: AdvisoryLock, _ policy: WaitPolicy) throws -> Bool
  func release(_ lock: AdvisoryLock) throws -> Bool
  /// Throws a serialization failure if the transaction has one snapshot, and that lacks the row's newest version.
  func requireInSnapshot(_ row: [SQLValue], of table: Int) throws
  /// Waits for the open transactions that have changed a table and meet a condition.
  func awaitWriters(of table: Int, where isInTheWay: (SQLSession) throws -> Bool) throws
  /// Returns whether there is such a transaction, without waiting.
  func hasWriter(of table: Int, where isInTheWay: (SQLSession) throws -> Bool) throws -> Bool
  /// Changes the isolation level, before the first query.
  func setLevel(_ level: IsolationLevel) throws

  /// Returns the number of locks that the transaction holds.
  func lockCount() -> Int
  func releaseLocks(after count: Int)
}
