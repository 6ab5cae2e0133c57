// What must always be so of raft (Ongaro, "Consensus: Bridging Theory and Practice", figure 3.2), asked after every
// input where invariants are checked. A published mistake is there to break them.

import Simulation

extension Raft.Member {
  /// What the invariants speak of.
  package struct InvariantState {
    let name: String
    let me: Region.ID
    let isSound: Bool
    var term: Int64
    var vote: Region.ID?
    var role: Role
    var applied: Int64
    var commit: Int64
    let log: Raft.Log
  }

  package var invariantState: InvariantState {
    InvariantState(
      name: topology.name(of: me), me: me, isSound: plan.variant == .sound, term: term, vote: vote,
      role: role, applied: applied, commit: commit, log: log)
  }

  package static func brokenInvariant(
    from before: InvariantState, to now: InvariantState
  ) -> String? {
    guard now.isSound else { return nil }
    if now.term < before.term { return "the term went back from \(before.term) to \(now.term)" }
    if now.term == before.term, let vote = before.vote, now.vote != vote {
      return "the region voted twice in term \(now.term)"
    }
    if now.commit < before.commit {
      return "the commit index went back from \(before.commit) to \(now.commit)"
    }
    let log = now.log
    guard log.base.index <= now.applied, now.applied <= now.commit, now.commit <= log.last else {
      return "compacted \(log.base.index) <= applied \(now.applied) <= committed \(now.commit) "
        + "<= last \(log.last) does not hold"
    }
    guard now.role == .leader else { return nil }
    if now.vote != now.me {
      return "the region leads term \(now.term) without having voted for itself"
    }
    // Leader Append-Only.
    let isSameReign = before.role == .leader && before.term == now.term
    return isSameReign && log.last < before.log.last ? "a leader truncated its own log" : nil
  }

  package static func brokenInvariant(among running: [InvariantState]) -> String? {
    guard running.first?.isSound == true else { return nil }
    for (place, one) in running.enumerated() {
      for other in running[(place + 1)...] {
        // Election Safety.
        if one.role == .leader, other.role == .leader, one.term == other.term {
          return "\(one.name) and \(other.name) both lead term \(one.term)"
        }
        // State Machine Safety: equal entries have equal logs before them.
        let index = min(one.commit, other.commit)
        if let term = one.log.term(at: index), let second = other.log.term(at: index),
          term != second
        {
          return """
            \(one.name) and \(other.name) committed different entries at index \(index), from \
            terms \(term) and \(second)
            """
        }
      }
    }
    return nil
  }
}
