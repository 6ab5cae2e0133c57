// Finds the program's commits that the remaining regions lack.

import SQLSyntax
import Simulation

extension ProgramLog {
  /// Streaming replication: the commits that none of some servers has.
  ///
  /// A new primary reuses the IDs of lost transactions. A server therefore has a commit only if its timestamp for that ID lies between
  /// the start of the commit and its acknowledgement.
  func commits(missingFrom holders: [Region.ID], _ cluster: PostgresCluster) throws -> [Commit] {
    let byID = Dictionary(grouping: commits.indices) { commits[$0].transaction }
    var present: Set<Int> = []
    for holder in holders {
      let rows = try cluster.control(holder).run(
        """
        SELECT id, extract(epoch FROM pg_xact_commit_timestamp(id))
        FROM unnest('{\(byID.keys.map(String.init).joined(separator: ","))}'::xid[]) id
        """)
      for row in rows {
        guard let id = UInt32(row[0] ?? ""), let time = Double(row[1] ?? "") else { continue }
        let candidates = byID[id, default: []].filter { commits[$0].spans(time) }
        // In a split brain, two primaries can commit the same ID at the same time.
        let own = candidates.last { commits[$0].region == holder && commits[$0].isAcknowledged }
        if let index = own ?? candidates.last { present.insert(index) }
      }
    }
    return commits.indices.filter { !present.contains($0) }.map { commits[$0] }
  }

  /// Logical replication: a region's commits after the last one that a remaining region has, and those that a crash erased.
  ///
  /// - Returns: Also the earlier commits of a lost region that sent no change, although they may have made one.
  func commits(missingFrom holders: [Region.ID], _ orders: [CommitOrder]) -> (
    lost: [Commit], unsent: [Commit]
  ) {
    var present: Set<Int> = []
    var unsent: [Commit] = []
    for (region, order) in orders.enumerated() {
      let byID = Dictionary(grouping: commits.indices.filter { commits[$0].region.index == region })
      {
        commits[$0].transaction
      }
      let isHeld = order.own.indices.map { index in
        holders.contains { $0.index == region || orders[$0.index].hasApplied(index, of: order) }
      }
      let end = isHeld.lastIndex(of: true).map { $0 + 1 } ?? 0
      for (record, isHeld) in zip(order.own.prefix(end), isHeld) {
        // After a crash, a server can reuse the ID of an asynchronous commit.
        let time = record.time
        guard let index = byID[record.transaction]?.last(where: { commits[$0].spans(time) }) else {
          continue
        }
        present.insert(index)
        if !isHeld, !commits[index].onlyLocks { unsent.append(commits[index]) }
      }
    }
    return (commits.indices.filter { !present.contains($0) }.map { commits[$0] }, unsent)
  }
}

extension ProgramLog.Commit {
  /// Whether a commit timestamp lies between its start and its acknowledgement.
  fileprivate func spans(_ timestamp: Double) -> Bool {
    if case .received(let end) = acknowledgement, timestamp > end { return false }
    return time <= timestamp + 1e-6
  }

  /// A row lock gives a transaction an ID too.
  fileprivate var onlyLocks: Bool { SQLParser.onlyLocksRows(requests) }
}
