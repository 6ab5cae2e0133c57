// An empty copy of the user's schema, in which generated rows and transactions are tried.

import CSQLite
import Histories
import Storage

/// A sandboxed database for SQL that Splitbrain generated. Used by one thread.
package final class TrialDatabase {
  private let sandbox: Sandbox = Sandbox()
  private let connection: Connection
  private var sequences: [String: Int64] = [:]

  /// - Parameters:
  ///   - database: The schema. Its rows are not copied.
  ///   - isEnforcing: Whether triggers, foreign keys and CHECK constraints are active.
  package init(_ database: UserDatabase, isEnforcing: Bool) throws(SQLError) {
    do {
      connection = try sandbox.open(
        triggers: isEnforcing, foreignKeys: isEnforcing, checks: isEnforcing)
      for object in database.objects { try connection.execute(object.withPureDates.sql) }
    } catch { throw SQLError((error as? SQLiteError)?.message ?? "\(error)") }
    sandbox.nextValue = { [unowned self] name in
      sequences[name, default: 0] += 1
      return sequences[name, default: 0]
    }
  }

  /// Runs statements, and returns the number of rows that they and their triggers changed.
  @discardableResult package func execute(_ sql: String) throws(SQLError) -> Int {
    let before: Int32 = sqlite3_total_changes(connection.handle)
    try reporting { try connection.execute(sql) }
    return Int(sqlite3_total_changes(connection.handle) &- before)
  }

  package func values(_ sql: String) throws(SQLError) -> [[Datum]] {
    try reporting { try connection.values(sql) }
  }

  /// Opens a transaction in which foreign keys are deferred and sequences start again.
  package func begin() throws(SQLError) {
    sequences = [:]
    try execute("BEGIN; PRAGMA defer_foreign_keys = ON")
  }

  /// Throws if a foreign key would prevent a commit.
  package func checkForeignKeys() throws(SQLError) {
    var (violations, highest): (Int32, Int32) = (0, 0)
    sqlite3_db_status(connection.handle, SQLITE_DBSTATUS_DEFERRED_FKS, &violations, &highest, 0)
    if violations > 0 { throw SQLError("FOREIGN KEY constraint failed") }
  }

  package func rollBack() { if connection.inTransaction { _ = try? execute("ROLLBACK") } }

  private func reporting<Result>(_ body: () throws -> Result) throws(SQLError) -> Result {
    sandbox.allow(steps: Sandbox.transactionSteps / 20)
    do { return try body() } catch {
      throw SQLError((error as? SQLiteError).map(sandbox.message) ?? "\(error)")
    }
  }
}
