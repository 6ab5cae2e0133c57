// Finds the program's commits that the remaining regions lack. Each function returns their indices.

import Simulation

extension ProgramLog {
  /// Streaming replication: the commits that none of some servers has.
  ///
  /// A new primary reuses the IDs of lost transactions, so a server has a commit only if its timestamp for that ID is the same.
  func commits(missingFrom holders: [Region.ID], _ cluster: PostgresCluster) throws -> [Int] {
    let ids = commits.map { String($0.transaction) }.joined(separator: ",")
    let times = try holders.map {
      try cluster.control($0).run(
        """
        SELECT to_char(pg_xact_commit_timestamp(id), 'YYYY-MM-DD HH24:MI:SSUS')
        FROM unnest('{\(ids)}'::xid[]) WITH ORDINALITY ids (id, place) ORDER BY place
        """)
    }
    return commits.indices.filter { index in
      guard let record = commits[index].record else { return true }
      return !times.contains { $0[index][0] == record.timestamp }
    }
  }

  /// Logical replication: a region's commits after the last one that a remaining region has, and those that a crash erased.
  ///
  /// - Returns: Also the earlier commits of a lost region that sent no change.
  func commits(missingFrom holders: [Region.ID], _ orders: [CommitOrder]) -> (
    lost: [Int], unsent: [Int]
  ) {
    let held = orders.enumerated().map { region, order in
      Set(
        order.own.indices.filter { index in
          holders.contains { $0.index == region || orders[$0.index].hasApplied(index, of: order) }
        }.map { order.own[$0].position })
    }
    let ends = held.map { $0.max() ?? 0 }
    var lost: [Int] = []
    var unsent: [Int] = []
    for (index, commit) in commits.enumerated() {
      let position = commit.record?.position ?? .max
      if position > ends[commit.region.index] {
        lost.append(index)
      } else if !held[commit.region.index].contains(position) {
        unsent.append(index)
      }
    }
    return (lost, unsent)
  }
}
