// Each shard of commit-wait is a group with a log: what must be so of raft must be so of each.

import Simulation

extension CommitWait.Member {
  /// By shard.
  package var invariantState: [Raft.Member.InvariantState] {
    shards.indices.map { shards[$0].raft.invariantState }
  }

  package static func brokenInvariant(
    from before: [Raft.Member.InvariantState], to now: [Raft.Member.InvariantState]
  ) -> String? {
    for shard in now.indices where shard < before.count {
      if let broken = Raft.Member.brokenInvariant(from: before[shard], to: now[shard]) {
        return "shard \(shard): \(broken)"
      }
    }
    return nil
  }

  package static func brokenInvariant(among running: [[Raft.Member.InvariantState]]) -> String? {
    for shard in 0..<(running.map(\.count).min() ?? 0) {
      if let broken = Raft.Member.brokenInvariant(among: running.map { $0[shard] }) {
        return "shard \(shard): \(broken)"
      }
    }
    return nil
  }
}
