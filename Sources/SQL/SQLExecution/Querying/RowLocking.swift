// `SELECT ... FOR UPDATE` and its kin. Rows are locked after sorting and before `LIMIT`.

import SQLSyntax

/// The locking clauses of one query.
struct RowLocking: Sendable {
  /// The tables whose rows it locks.
  var targets: [(slot: Int, table: Int, mode: LockMode, policy: WaitPolicy)] = []
  /// Whether a clause applies to a view or a subquery.
  var reachesSubquery: Bool = false

  func lockTables(_ concurrency: any SQLConcurrency) throws {
    guard !reachesSubquery else {
      throw SQLFailure.unsupported("FOR UPDATE on a view or a subquery")
    }
    for target in targets { try concurrency.lock(table: target.table, .rowShare, .wait) }
  }

  /// Locks the rows of one state, and leaves their newest versions in the frame.
  ///
  /// - Returns: Whether any of them has changed, or nil if the state is skipped or no longer matches.
  func lock(_ state: [TableRow], of scan: Scan, _ frame: Frame) throws -> Bool? {
    frame.restore(state, to: scan.slots)
    var isChanged: Bool = false
    for (slot, table, mode, policy) in targets {
      guard let locked = try frame.session.lock(frame.rows[slot], of: table, mode, policy) else {
        return nil
      }
      (frame.rows[slot], isChanged) = (locked.row, isChanged || locked.isChanged)
    }
    return try !isChanged || scan.stillMatches(frame, after: state) ? isChanged : nil
  }
}
