// `reads: leased`: linearizable reads in every region, and a write quorum that shrinks when a region stops responding. This
// gives the behavior that Azure Cosmos DB documents for strong consistency ("Consistency levels", "Dynamic quorum").
//
// A write is acknowledged once `acknowledge` is satisfied and every follower with a read lease has stored it. Such a follower
// therefore has every acknowledged write. It answers a read itself, as soon as the latest write to the keys is acknowledged.
//
// The primary grants a lease by echoing a reading of the follower's clock in an append. The follower counts `lease` from that
// reading, less 1 % for clock drift. The primary counts from the reading's arrival, which is later. A new primary does not know
// the leases of its predecessor, so it assumes that every follower has one.

import Histories
import Simulation

extension AsyncPrimary {
  func validateReadLeases(_ options: Options) {
    guard reads == .leased else { return }
    if shows != .acknowledged || fallback != nil || copies == 0 && options.topology.count > 1 {
      options.reject(
        "reads",
        "reads: leased needs shows: acknowledged, an acknowledge other than local, and no fallback")
    }
  }
}

extension AsyncPrimary.Group {
  // MARK: The primary

  /// Records that the next append renews a follower's lease. Returns false if the follower is so far behind that writes would stall.
  mutating func grantReadLease(to peer: Region.ID) -> Bool {
    guard plan.reads == .leased else { return true }
    let follower = leaderState.followers[peer.index]
    guard follower.clock != nil, follower.matched + Int64(plan.batch) >= leaderState.acknowledged
    else { return false }
    leaderState.followers[peer.index].leasedUntil = follower.heardAt + plan.lease
    return true
  }

  /// The last position that every follower has stored whose lease may still be valid.
  func heldByLeaseHolders(_ now: Instant) -> Int64 {
    followers.map { leaderState.followers[$0.index] }
      .filter { now < $0.leasedUntil ?? leaderState.openedAt + plan.lease }
      .map(\.matched).min() ?? .max
  }

  /// Reports the acknowledged position without waiting for a heartbeat, because the followers' reads wait for it.
  mutating func announceAcknowledged(_ node: inout Host) {
    for peer in followers where !leaderState.followers[peer.index].isProbing {
      send([], after: leaderState.followers[peer.index].matched, to: peer, &node)
    }
  }

  // MARK: A follower

  func holdsReadLease(_ now: Instant) -> Bool {
    freshAsOf.map { now - $0 < plan.lease - plan.lease / 100 } ?? false
  }

  /// Answers a read once the last change to its keys is acknowledged.
  mutating func readUnderLease(_ request: Request, _ node: inout Host) {
    let changes = request.operation.keys.map { Objects.lastChange(of: Int64($0), in: node.store) }
    // SQL can read any row.
    let isSQL = (node.store as? any SQLStore)?.sql != nil
    let place = changes.max().map { Place(epoch: $0.major, position: $0.minor) }
    readers.append(
      AsyncPrimary.Reader(
        request: request, since: node.now, place: isSQL ? log.end : place ?? log.end))
    serveReaders(&node)
  }
}
