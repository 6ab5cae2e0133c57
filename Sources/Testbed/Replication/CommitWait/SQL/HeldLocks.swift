// The locks that an open SQL transaction holds at the shards' leaders. They are only in a leader's memory, and grow with each
// statement. A leader drops them for an older transaction, and if their region falls silent.
//
// Each grant has a token, which the region shows with its later requests and with its commit. A leader that has dropped the
// locks, or a later leader, does not know the token, so the transaction aborts.

import Histories
import Simulation

extension CommitWait {
  /// A region asks for more locks. With round 0, it only shows that the transaction is alive.
  struct LockRequest: Sendable, Hashable, Codable {
    let id: Request.ID
    let age: Age
    let shard: Int
    let round: Int
    /// Nil until the shard has granted a lock.
    let token: LockToken?
    let locks: [Lock]
    let offer: CommitOffer?
  }

  /// Identifies one unbroken time in which a leader has held a transaction's locks.
  struct LockToken: Sendable, Hashable, Codable {
    let term: Int64
    let number: Int
  }

  struct LockGrant: Sendable, Hashable, Codable {
    let id: Request.ID
    let shard: Int
    let round: Int
    let token: LockToken
    /// A replica that has applied this entry has every earlier write of the locked keys.
    let index: Int64
  }

  /// How often a region shows that a transaction is alive. A leader waits three times as long.
  var lockRenewal: Duration { max(.seconds(1), common.heartbeat) }
}

// MARK: The client's region

extension CommitWait.Member {
  /// Asks for those of some locks that a transaction lacks. Returns false if it has them all.
  mutating func ask(for wanted: [CommitWait.Lock], _ id: Request.ID, _ node: inout Node<Message>)
    -> Bool
  {
    guard var open = calls.removeValue(forKey: id) else { return false }
    let new: [CommitWait.Lock] = open.add(wanted)
    for lock in new {
      let key: IntegerKey = IntegerKey(Int64(lock.key))
      let shard: Int = open.owners[key] ?? newestShard(of: lock.key)
      open.owners[key] = shard
      open.ungranted[shard, default: []].append(lock)
    }
    if !new.isEmpty {
      open.round += 1
      open.stage = .locking
    }
    let shards: [Int] = open.ungranted.keys.sorted()
    if open.grants.isEmpty { open.sentAt = node.now }
    calls[id] = open
    for shard in shards { sendLockRequest(of: id, to: shard, &node) }
    return !new.isEmpty
  }

  /// Repeats a transaction's open requests for locks, and renews the locks that it has.
  mutating func sendLockRequests(of id: Request.ID, _ node: inout Node<Message>) {
    calls[id]?.sentAt = node.now
    for shard in calls[id]?.lockedShards ?? [] { sendLockRequest(of: id, to: shard, &node) }
  }

  private mutating func sendLockRequest(
    of id: Request.ID, to shard: Int, _ node: inout Node<Message>
  ) {
    guard let open = calls[id] else { return }
    let locks: [CommitWait.Lock] = open.ungranted[shard] ?? []
    let request = CommitWait.LockRequest(
      id: id, age: open.age, shard: shard, round: locks.isEmpty ? 0 : open.round,
      token: open.grants[shard]?.token, locks: locks, offer: open.offered?.commit)
    sendToLeader(of: shard, .lock(request), &node)
  }

  mutating func accept(_ grant: CommitWait.LockGrant, _ node: inout Node<Message>) {
    guard calls[grant.id] != nil else {
      sendToLeader(of: grant.shard, .unlock(grant.id, shard: grant.shard), &node)
      return
    }
    guard calls[grant.id]?.round == grant.round,
      calls[grant.id]?.ungranted.removeValue(forKey: grant.shard) != nil
    else { return }
    calls[grant.id]?.grants[grant.shard] = grant
    calls[grant.id]?.offered = nil
    if calls[grant.id]?.ungranted.isEmpty == true { awaitingReplicas.append(grant.id) }
  }

  /// Continues the transactions whose grants this region's replicas have reached.
  mutating func proceedWithGrants(_ node: inout Node<Message>) {
    let waiting: [Request.ID] = awaitingReplicas
    awaitingReplicas = []
    for id in waiting {
      guard calls[id]?.stage == .locking, let grants = calls[id]?.grants.values else { continue }
      if grants.allSatisfy({ shards[$0.shard].countedThrough >= $0.index }) {
        proceed(id, &node)
      } else {
        awaitingReplicas.append(id)
      }
    }
  }

  /// A leader has dropped a transaction's locks. A commit in flight learns that from its coordinator.
  mutating func noteLostLocks(of id: Request.ID, _ node: inout Node<Message>) {
    if case .committing? = calls[id]?.stage { return }
    guard calls[id]?.lockedShards.isEmpty == false else { return }
    abortCall(id, &node)
  }

  mutating func releaseLocks(of id: Request.ID, _ node: inout Node<Message>) {
    for shard in calls[id]?.lockedShards ?? [] {
      sendToLeader(of: shard, .unlock(id, shard: shard), &node)
    }
    calls[id]?.grants = [:]
    calls[id]?.ungranted = [:]
  }
}

// MARK: The leader

extension CommitWait.Member {
  mutating func lock(
    _ request: CommitWait.LockRequest, for region: Region.ID, _ node: inout Node<Message>
  ) {
    let (id, shard): (Request.ID, Int) = (request.id, request.shard)
    let known: Work? = shards[shard].work(id)
    if request.offer != nil,
      let verdict = CommitWait.Machine.verdict(on: id, shards[shard].shardStore)
    {
      return tell(verdict, on: id, to: region, &node)
    }
    // The commit has overtaken this request.
    guard known == nil || known?.phase == .holding, shards[shard].takesWork else { return }
    guard request.token == nil || request.token == known?.lockToken else {
      return send(.lostLocks(id), to: region, &node)
    }
    var work: Work = known ?? Work(id, .holding, coordinator: shard, since: node.now)
    let isNew: Bool = request.round > work.lockRound
    work.region = region
    work.toldAt = node.now
    work.lockToken = work.lockToken ?? shards[shard].leadership?.newLockToken()
    if isNew {
      work.lockRound = request.round
      work.steps = request.locks.map(\.step).distinct
      work.isGranted = false
    }
    if let offer = request.offer, offer.term == shards[shard].raft.term,
      shards[shard].leadership?.seenOffers.insert(id).inserted == true
    {
      work.offer = offer
    }
    shards[shard].leadership?.works[IntegerKey(id.number)] = work
    guard isNew else {
      if work.isGranted, request.round == work.lockRound { grantLocks(id, at: shard, &node) }
      return
    }
    shards[shard].leadership?.locks.occupancy = node.occupancy
    let claim: CommitWait.Claim = CommitWait.Claim(id, request.age, locks: request.locks)
    if shards[shard].leadership?.locks.request(claim) == true { grantLocks(id, at: shard, &node) }
    wound(shard, &node)
  }

  /// The locks of a transaction's last request are free. Their tablets can have left meanwhile.
  mutating func grantLocks(_ id: Request.ID, at shard: Int, _ node: inout Node<Message>) {
    guard let work = shards[shard].work(id), let region = work.region, let token = work.lockToken
    else { return }
    guard hasAll(work.steps, shard) else { return takeLocks(from: id, at: shard, &node) }
    if acceptOffer(of: work, at: shard, &node) { return }
    shards[shard].leadership?.works[IntegerKey(id.number)]?.offer = nil
    shards[shard].leadership?.works[IntegerKey(id.number)]?.isGranted = true
    let grant = CommitWait.LockGrant(
      id: id, shard: shard, round: work.lockRound, token: token, index: shards[shard].raft.applied)
    send(.locked(grant), to: region, &node)
  }

  /// Drops the locks of an open transaction, and tells its region.
  mutating func takeLocks(from id: Request.ID, at shard: Int, _ node: inout Node<Message>) {
    if let region = shards[shard].work(id)?.region { send(.lostLocks(id), to: region, &node) }
    drop(id, at: shard, &node)
  }

  mutating func unlock(_ id: Request.ID, at shard: Int, _ node: inout Node<Message>) {
    if shards[shard].work(id)?.phase == .holding { drop(id, at: shard, &node) }
  }
}
