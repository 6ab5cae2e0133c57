// Replaces a chain when a member is silent or a region returns. The regions play the paper's master themselves, with a view change as
// in Lamport, Malkhi and Zhou, "Vertical Paxos and Primary-Backup Replication", 2009.
//
// Every chain has a majority of the regions. A region that promises a ballot stops working in its chain, so once a majority has
// promised, no older chain can accept an update. The most advanced of them has every update that is or may become committed, and the
// new chain begins with its state.
//
// A region that was cut off must not serve reads after that. Reads therefore need a lease from a majority, and a view change waits
// until the leases of the regions that have not promised are over.

import Histories
import Simulation

/// The durable part of what a region knows of the chain.
package struct ChainView: Sendable, Hashable, Codable {
  var epoch: Version = .initial
  /// The highest ballot that the region has promised.
  var promised: Version = .initial
  /// A bit for each region. They form the chain in the scenario's order.
  var members: UInt64
  /// The last update of the state with which the chain began.
  var openedAt: Int64 = -1

  func save(in store: any Store) {
    let values: [Int64] = [
      epoch.major, epoch.minor, promised.major, promised.minor, Int64(bitPattern: members),
      openedAt,
    ]
    for (name, value) in zip(2..., values) { store.put(Chain.meta, [Int64(name)], [value]) }
  }

  mutating func load(from store: any Store) {
    let values: [Int64] = store.rows(Chain.meta, from: 2).map { $0[1] }
    guard values.count == 6 else { return }
    (epoch, promised) = (Version(values[0], values[1]), Version(values[2], values[3]))
    (members, openedAt) = (UInt64(bitPattern: values[4]), values[5])
  }
}

/// Where a region has stopped.
package struct ChainPosition: Sendable, Hashable, Codable {
  let region: Region.ID
  let epoch: Version
  let applied: Int64
  /// The regions that may still hold a lease from it.
  let leaseHolders: UInt64
}

/// A new chain, and what a member lacks of its first state: the last updates, or all rows.
package struct ChainInstall: Sendable, Hashable, Codable {
  let view: ChainView
  let settled: Int64
  var updates: [ChainUpdate] = []
  var rows: [Row]?
}

/// The volatile state of failure detection and view changes. The arrays have an entry for each region.
struct ChainWatch: Sendable, Hashable {
  var heardAt: [Instant] = []
  var grantedAt: [Instant] = []
  /// When the last heartbeat was sent for which a region granted a lease.
  var leasedAt: [Instant] = []
  var hasLease: Bool = false
  /// The newest chain and the highest ballot that the region has heard of.
  var newest: ChainView?
  var highestBallot: Int64 = 0
  /// Failed view changes double the time until the next.
  var attempts: Int = 0
  var retriesAt: Instant = .zero
  /// While it leads a view change, its start and the replies.
  var changingSince: Instant?
  var positions: [ChainPosition] = []
}

extension ChainMember {
  private var timeout: Duration { plan.failoverAfter ?? .zero }

  private func isMajority(_ mask: UInt64) -> Bool { mask.nonzeroBitCount > regions / 2 }

  /// This region, and those whose time in a list is after an instant.
  private func mask(of times: [Instant], after instant: Instant) -> UInt64 {
    times.indices.reduce(me.bit) { times[$1] > instant ? $0 | 1 << UInt64($1) : $0 }
  }

  /// A lease takes half the time that its grantor waits, which covers any real drift of clocks.
  func holdsLease(at now: Instant) -> Bool {
    isActive && isMajority(mask(of: watch.leasedAt, after: now - timeout / 2))
  }

  mutating func startWatching(_ node: inout Node<ChainMessage>) {
    guard plan.failoverAfter != nil else { return }
    view.load(from: node.store)
    // It may have granted leases just before it went down.
    watch.heardAt = Array(repeating: node.now, count: regions)
    watch.grantedAt = watch.heardAt
    watch.leasedAt = Array(repeating: Raft.longAgo, count: regions)
    beat(&node)
  }

  mutating func beat(_ node: inout Node<ChainMessage>) {
    let now: Instant = node.now
    node.wake(TimerID(1), after: timeout / 10)
    node.broadcast(.heartbeat(stamp: now, view))
    watch.hasLease = holdsLease(at: now)
    if isActive, settled > view.openedAt { (watch.attempts, watch.retriesAt) = (0, now) }
    let alive: UInt64 = mask(of: watch.heardAt, after: now - timeout)
    let members: UInt64 =
      watch.newest.flatMap { $0.epoch > view.epoch ? $0.members : nil } ?? view.members
    let hearsAll: Bool = members & ~alive == 0
    // An outsider that reaches only a part of the chain would break it.
    let wantsChange: Bool = isActive ? !hearsAll : hearsAll || members & me.bit != 0
    if wantsChange, isMajority(alive), now >= watch.retriesAt {
      promise(Version(max(watch.highestBallot, view.promised.major) + 1, Int64(me.raw)), &node)
      (watch.changingSince, watch.positions) = (now, [])
    }
    guard watch.changingSince != nil else { return }
    node.broadcast(.freeze(ballot: view.promised))
    count(position(at: now), &node)
  }

  mutating func reconfigure(
    _ message: ChainMessage, from sender: Region.ID, _ node: inout Node<ChainMessage>
  ) {
    let now: Instant = node.now
    switch message {
    case .heartbeat(let stamp, let theirs):
      watch.highestBallot = max(watch.highestBallot, theirs.promised.major)
      if theirs.epoch > watch.newest?.epoch ?? view.epoch { watch.newest = theirs }
      if theirs.epoch > view.promised { (view.promised, watch.changingSince) = (theirs.epoch, nil) }
      let grants: Bool = isActive && theirs.epoch == view.epoch
      if grants { watch.grantedAt[sender.index] = now }
      node.send(.heard(stamp: stamp, leaseIn: grants ? view.epoch : nil), to: sender)
    case .heard(let stamp, let epoch):
      watch.heardAt[sender.index] = now
      guard epoch == view.epoch, stamp <= now else { return }
      watch.leasedAt[sender.index] = max(stamp, watch.leasedAt[sender.index])
      watch.hasLease = holdsLease(at: now)
    case .freeze(let ballot) where ballot >= view.promised && ballot > view.epoch:
      if ballot > view.promised { promise(ballot, &node) } else { view.save(in: node.store) }
      node.send(.frozen(ballot: ballot, position(at: now)), to: sender)
    case .frozen(view.promised, let position) where watch.changingSince != nil:
      count(position, &node)
    case .appoint(view.promised, let positions) where view.epoch < view.promised:
      install(positions, &node)
    case .install(let install)
    where install.view.epoch == view.promised && view.epoch < view.promised:
      enter(install, &node)
    default: break
    }
  }

  private mutating func promise(_ ballot: Version, _ node: inout Node<ChainMessage>) {
    view.promised = ballot
    view.save(in: node.store)
    (watch.changingSince, watch.hasLease) = (nil, false)
    let pause: Duration = timeout * (2 << min(watch.attempts, 2))
    watch.retriesAt = node.now + pause + node.random.within(.zero...timeout)
    watch.attempts += 1
  }

  private func position(at now: Instant) -> ChainPosition {
    ChainPosition(
      region: me, epoch: view.epoch, applied: applied,
      leaseHolders: mask(of: watch.grantedAt, after: now - timeout))
  }

  /// Notes a promise, and appoints the source of the new chain once there are enough.
  private mutating func count(_ position: ChainPosition, _ node: inout Node<ChainMessage>) {
    watch.positions = watch.positions.filter { $0.region != position.region } + [position]
    let (now, positions): (Instant, [ChainPosition]) = (node.now, watch.positions)
    let promised: UInt64 = positions.map(\.region).mask
    let hasWaited: Bool = now - (watch.changingSince ?? now) > timeout / 2
    guard isMajority(promised), positions.allSatisfy({ $0.leaseHolders & ~promised == 0 }),
      hasWaited || mask(of: watch.heardAt, after: now - timeout) & ~promised == 0,
      let source = positions.max(by: { ($0.epoch, $0.applied) < ($1.epoch, $1.applied) })
    else { return }
    watch.changingSince = nil
    if (source.epoch, source.applied) == (view.epoch, applied) {
      install(positions, &node)
    } else {
      node.send(.appoint(ballot: view.promised, positions), to: source.region)
    }
  }

  /// Sends each member of the new chain what it lacks of this region's state.
  private mutating func install(_ positions: [ChainPosition], _ node: inout Node<ChainMessage>) {
    let next = ChainView(
      epoch: view.promised, promised: view.promised, members: positions.map(\.region).mask,
      openedAt: applied)
    for position in positions where position.region != me {
      var install = ChainInstall(view: next, settled: settled)
      if position.epoch == view.epoch, position.applied >= settled {
        install.updates = (position.applied..<applied).map { stored($0 + 1, node) }
      } else {
        install.rows = StateRows.copy(of: Chain.state, in: node.store)
        node.reach(Chain.Mark.copiesState)
      }
      node.send(.install(install), to: position.region)
    }
    node.reach(Chain.Mark.failsOver)
    enter(ChainInstall(view: next, settled: settled), &node)
  }

  private mutating func enter(_ install: ChainInstall, _ node: inout Node<ChainMessage>) {
    join(install, &node)
    watch.heardAt = Array(repeating: node.now, count: regions)
    watch.leasedAt = Array(repeating: Raft.longAgo, count: regions)
    // From here on, a silent member is the only reason for another change.
    watch.retriesAt = min(watch.retriesAt, node.now + timeout)
    node.broadcast(.heartbeat(stamp: node.now, view))
  }
}
