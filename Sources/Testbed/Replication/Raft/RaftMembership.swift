// Who votes, and how an operator changes it: by one region at a time, so that every majority before
// shares a region with every majority after (Ongaro, "Consensus: Bridging Theory and Practice",
// section 4.1). Every region gets the log; those that are not members do not count, which is how a new
// one catches up before it does (4.2.1), and how one that left still serves its clients.

import Histories
import Simulation

extension Raft.Member {
  /// An operator wants a change. The leader must hear of it; if there is none, the order is lost, as
  /// the operator's own connection would be.
  mutating func bringToLeader(_ change: Raft.MemberChange, _ node: inout Node<Message>) {
    if role == .leader {
      propose(change, &node)
    } else if let leader {
      node.send(.change(change), to: leader)
    }
  }

  /// Puts a change in line.
  mutating func propose(_ change: Raft.MemberChange, _ node: inout Node<Message>) {
    let last = leaderState.changes.last { $0.region == change.region }
    guard role == .leader, change != last else { return }
    // A removal cancels a waiting addition, which it could otherwise overtake.
    if !change.joins { leaderState.changes.removeAll { $0.region == change.region && $0.joins } }
    leaderState.changes.append(change)
    reviewChanges(&node)
  }

  /// Logs the next change if its time has come: the one before is committed, and so is an entry of
  /// this term, without which two leaders could each have begun a change of their own, by one region
  /// each from the same configuration, whose majorities do not meet (Ongaro, "bug in single-server
  /// membership changes", raft-dev, 2015).
  mutating func reviewChanges(_ node: inout Node<Message>) {
    let now = node.now
    while role == .leader, leaderState.successor == nil,
      let position = leaderState.changes.firstIndex(where: { !isStalled($0, now) })
    {
      let change = leaderState.changes[position]
      let changed = change.applied(to: members)
      if changed == members || changed.count == 0 {
        leaderState.changes.remove(at: position)
        continue
      }
      guard
        plan.rules.changesMembers(
          committed: commit, configuration: log.configuration.index, opening: leaderState.opening)
      else { return }
      if change.joins {
        // It catches up first, or it could hold up every commit after it has joined. Under load a distant region never has
        // what was committed this moment: it is enough that all is on its way.
        let progress = leaderState.progress[change.region.index]
        guard change.region == me || (progress.mode == .replicate && progress.next > log.last)
        else { return }
      }
      leaderState.changes.remove(at: position)
      record(.configuration(changed), node)
      advance(&node)
      for peer in node.peers where role == .leader { push(to: peer, &node) }
    }
  }

  /// Whether a change adds a region that has not replied for an election timeout. Such a change stays
  /// queued until the region replies, and later changes overtake it.
  private func isStalled(_ change: Raft.MemberChange, _ now: Instant) -> Bool {
    guard change.joins, change.region != me, !members.contains(change.region) else { return false }
    let progress = leaderState.progress[change.region.index]
    let lastReply = progress.rebuild?.heardAt ?? progress.stamp.map { $0 + progress.roundTrip }
    return now - (lastReply ?? leaderState.began) >= plan.electionTimeout
  }
}
