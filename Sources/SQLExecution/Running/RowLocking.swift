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

  /// Locks the rows of states, until enough of them remain.
  ///
  /// - Returns: The position of each state that remains, with its newest rows if they have changed.
  func lock(_ states: some Collection<[TableRow]>, most: Int, of scan: Scan, _ frame: Frame) throws
    -> [(index: Int, changed: [TableRow]?)]
  {
    var kept: [(index: Int, changed: [TableRow]?)] = []
    states: for (index, state) in states.enumerated() where kept.count < most {
      frame.restore(state, to: scan.slots)
      var isChanged: Bool = false
      for (slot, table, mode, policy) in targets {
        guard let locked = try frame.session.lock(frame.rows[slot], of: table, mode, policy) else {
          continue states
        }
        (frame.rows[slot], isChanged) = (locked.row, isChanged || locked.isChanged)
      }
      if try !isChanged || scan.stillMatches(frame) {
        kept.append((index, isChanged ? frame.save(scan.slots) : nil))
      }
    }
    return kept
  }
}
