// Finds the program's commits that the remaining regions lack.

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
        let candidates = byID[id, default: []].filter {
          if case .received(let end) = commits[$0].acknowledgement, time > end { return false }
          return commits[$0].time <= time
        }
        // In a split brain, two primaries can commit the same ID at the same time.
        let own = candidates.last { commits[$0].region == holder && commits[$0].isAcknowledged }
        if let index = own ?? candidates.last { present.insert(index) }
      }
    }
    return commits.indices.filter { !present.contains($0) }.map { commits[$0] }
  }

  /// Logical replication: a region's commits after the last one that a remaining region has, and those that a crash erased.
  func commits(missingFrom holders: [Region.ID], _ orders: [CommitOrder]) -> [Commit] {
    var unclaimed: [Set<UInt32>] = orders.map { order in
      let last = order.own.lastIndex { record in
        holders.contains { orders[$0.index].positions[record.timestamp] != nil }
      }
      return Set(order.own.prefix(last.map { $0 + 1 } ?? 0).map(\.transaction))
    }
    // After a crash, a server can reuse the ID of an asynchronous commit.
    return commits.reversed().filter { unclaimed[$0.region.index].remove($0.transaction) == nil }
      .reversed()
  }
}
