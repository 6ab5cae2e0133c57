// What must always be so of a chain: the Update Propagation Invariant (van Renesse and Schneider, "Chain Replication for
// Supporting High Throughput and Availability", 2004, section 3): who is nearer to the head has all that those behind
// it have.

import Histories
import Simulation

extension ChainMember {
  /// What the invariants speak of.
  package struct InvariantState {
    let place: Int
    let applied: Int64
    let settled: Int64
    let epoch: Version
  }

  package var invariantState: InvariantState {
    InvariantState(place: me.index + 1, applied: applied, settled: settled, epoch: view.epoch)
  }

  package static func brokenInvariant(
    from before: InvariantState, to now: InvariantState
  ) -> String? {
    if now.epoch == before.epoch, now.applied < before.applied {
      return "the applied position went back from \(before.applied) to \(now.applied)"
    }
    if now.epoch == before.epoch, now.settled < before.settled {
      return "the committed position went back from \(before.settled) to \(now.settled)"
    }
    return now.settled <= now.applied
      ? nil : "committed \(now.settled) <= applied \(now.applied) does not hold"
  }

  package static func brokenInvariant(among running: [InvariantState]) -> String? {
    for (nearer, further) in zip(running, running.dropFirst())
    where nearer.epoch == further.epoch && nearer.applied < further.applied {
      return """
        region \(further.place) of the chain has update \(further.applied), but region \
        \(nearer.place) has only \(nearer.applied)
        """
    }
    return nil
  }
}
