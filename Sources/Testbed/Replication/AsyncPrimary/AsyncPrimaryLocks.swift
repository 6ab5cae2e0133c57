// The locks and the visibility of a commit that waits for standbys. PostgreSQL waits (SyncRepWaitForLSN) after it has flushed
// the commit record, but before it releases the transaction's locks and shows it to new snapshots. Standbys show the commit as
// soon as they have replayed it. MySQL's semi-synchronous replication waits at the same point (AFTER_SYNC).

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

    /// Its name for the meter of locks.
    var number: Int64 { key &+ (element?.integer ?? 0) << 32 }
  }

  /// The row locks of commits that wait for standbys, and the writes that wait for those locks.
  struct RowLocks: Hashable {
    private struct Commit: Hashable {
      let position: Int64
      let rows: [LockedRow]
    }

    /// The commits that hold locks, oldest first.
    private var commits: ArraySlice<Commit> = []
    private var locked: Set<LockedRow> = []
    /// Each write waits for one of its rows. The oldest comes first.
    private var queues: [LockedRow: ArraySlice<BlockedWrite>] = [:]

    var blocked: [BlockedWrite] {
      queues.values.joined().sorted { $0.request.id.number < $1.request.id.number }
    }

    /// Locks the rows of a write for the commit at a position. Queues the write and returns false if one of them is locked.
    mutating func lock(_ write: BlockedWrite, for position: Int64) -> Bool {
      if let row = write.rows.first(where: locked.contains) {
        queues[row, default: []].append(write)
        return false
      }
      locked.formUnion(write.rows)
      commits.append(Commit(position: position, rows: write.rows))
      return true
    }

    /// Unlocks the rows of the commits up to a position, and returns them.
    mutating func release(through position: Int64) -> [LockedRow] {
      var rows: [LockedRow] = []
      while let commit = commits.first, commit.position <= position {
        commits.removeFirst()
        rows += commit.rows
      }
      locked.subtract(rows)
      return rows
    }

    /// Takes the oldest write that waits for a row, if the row is free.
    mutating func next(for row: LockedRow) -> BlockedWrite? {
      guard !locked.contains(row), let write = queues[row]?.popFirst() else { return nil }
      if queues[row]?.isEmpty == true { queues[row] = nil }
      return write
    }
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
    // A commit that waits for no standby holds no lock.
    guard copies > 0, !leaderState.isAlone else { return true }
    guard leaderState.locks.lock(write, for: log.last + 1) else {
      node.reach(AsyncPrimary.Mark.waitsForLock)
      return false
    }
    for row in write.rows { node.occupancy?.lock(row.number) }
    return true
  }

  /// Releases the locks of acknowledged commits. Queued writes run again on the new state, oldest first.
  mutating func releaseLocks(_ node: inout Host) {
    let rows = leaderState.locks.release(through: leaderState.acknowledged)
    for row in rows { node.occupancy?.unlock(row.number) }
    for row in rows {
      while let write = leaderState.locks.next(for: row) {
        perform(write.request, for: write.origin, &node)
      }
    }
  }

  /// The last position that reads on the primary see, or nil if they see the whole log. Recovery and promotion make the whole log
  /// visible, whether or not it was acknowledged.
  var lastVisible: Int64? {
    // Without `mutating`, the compiler copies the group for each read.
    mutating get {
      guard plan.hidesCommits, role == .primary else { return nil }
      return max(leaderState.acknowledged, leaderState.recovered)
    }
  }
}
