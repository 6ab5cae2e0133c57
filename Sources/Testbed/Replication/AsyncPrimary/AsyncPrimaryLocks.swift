// What other sessions notice of a commit that waits for standbys. PostgreSQL waits (SyncRepWaitForLSN) after it has flushed the
// commit record, but before it releases the transaction's locks and shows it to new snapshots. Standbys show the commit as soon
// as they have replayed it. MySQL's semi-synchronous replication waits at the same point (AFTER_SYNC).

import Histories
import Simulation

extension AsyncPrimary {
  /// A write that waits for row locks. Nothing of it is logged.
  struct BlockedWrite: Hashable {
    let request: Request
    /// The region that forwarded it.
    let origin: Region.ID?
    let rows: [LockedRow]
  }

  /// A register, counter, list or SQL row, or one element of a set.
  struct LockedRow: Hashable {
    let key: Int64
    let element: Datum?
  }
}

extension Attempt {
  /// The rows that it changes. Sequences are not locked.
  var lockedRows: [AsyncPrimary.LockedRow] {
    let sequences = sql?.execution.sequences.map { Int64($0.key) } ?? []
    return changes.filter { !sequences.contains($0.key) }.map { change in
      let isElement = change.kind == .insert || change.kind == .remove
      return AsyncPrimary.LockedRow(key: change.key, element: isElement ? change.value : nil)
    }
  }
}

extension AsyncPrimary.Group {
  /// Locks the rows of a write that is about to be logged. If another commit holds one of them, queues the write and returns false.
  mutating func lock(_ write: AsyncPrimary.BlockedWrite, _ node: inout Host) -> Bool {
    guard !isBlocked(write) else {
      node.reach(AsyncPrimary.Mark.waitsForLock)
      leaderState.blocked.append(write)
      return false
    }
    for row in write.rows { leaderState.locks[row] = log.last + 1 }
    return true
  }

  /// Releases the locks of acknowledged commits. Queued writes run again on the new state, oldest first.
  mutating func releaseLocks(_ node: inout Host) {
    let (acknowledged, queue) = (leaderState.acknowledged, leaderState.blocked)
    leaderState.locks = leaderState.locks.filter { $0.value > acknowledged }
    leaderState.blocked = []
    for write in queue {
      if isBlocked(write) {
        leaderState.blocked.append(write)
      } else {
        perform(write.request, for: write.origin, &node)
      }
    }
  }

  private func isBlocked(_ write: AsyncPrimary.BlockedWrite) -> Bool {
    write.rows.contains { leaderState.locks[$0] ?? 0 > leaderState.acknowledged }
  }

  /// The last position that reads on the primary see, or nil if they see the whole log. Recovery and promotion make the whole log
  /// visible, whether or not it was acknowledged.
  var lastVisible: Int64? {
    guard plan.hidesCommits, role == .primary else { return nil }
    return max(leaderState.acknowledged, leaderState.recovered)
  }
}
