// `promote-only-synchronous`: Patroni's synchronous_mode, with a majority of the regions in the place of its configuration store.
//
// The primary chooses its synchronous standbys and sends their list with every append. Voters elect only a standby on the newest
// list that they or the candidate know, or that list's primary. Two rules keep every acknowledged write on all of those:
//   1. A standby is listed only after it has all acknowledged writes.
//   2. Writes wait for a standby until a majority has stored a list without it. A new primary acknowledges nothing until a
//      majority has stored its first list.
// Every electing majority then includes a voter that knows the last list that a majority stored, or a newer one.
//
// A silent standby is replaced after `fallback`, or else after `lease`. If no other standby responds, the primary continues alone
// with `fallback`, and waits without it (synchronous_mode_strict).

import Simulation

extension AsyncPrimary {
  /// The standbys that may be promoted.
  package struct StandbyList: Sendable, Hashable, Codable {
    /// The primary's epoch, and the number of the list in that epoch.
    var version: Place
    /// One bit for each region.
    var members: UInt64

    func contains(_ region: Region.ID) -> Bool { members >> UInt64(region.raw) & 1 == 1 }
  }

  /// Volatile primary state about its synchronous standbys.
  struct SynchronousState: Hashable {
    /// The synchronous standbys, including those that are not listed yet.
    var chosen: [Region.ID] = []
    /// The standbys that writes wait for: `chosen`, and those that voters may still find on their lists.
    var awaited: [Region.ID] = []
    /// Whether a majority has stored a list of this epoch.
    var isRecorded = false
  }
}

extension AsyncPrimary.Group {
  typealias StandbyList = AsyncPrimary.StandbyList

  // MARK: The primary

  /// Replaces silent standbys and publishes the list. Returns the last position that may be acknowledged.
  mutating func reviewSynchronousStandbys(_ node: inout Host) -> Int64 {
    var state = leaderState.synchronous
    state.chosen = chooseStandbys(&node)
    state.awaited += state.chosen.filter { !state.awaited.contains($0) }
    let version = publish(state.chosen, &node)
    let copies = 1 + leaderState.followers.count { $0.standbyList == version }
    if copies >= topology.majority { (state.awaited, state.isRecorded) = (state.chosen, true) }
    leaderState.synchronous = state

    let mayProceed = state.isRecorded && (plan.fallback != nil || state.chosen.count == plan.copies)
    leaderState.isAlone = mayProceed && state.awaited.isEmpty
    if leaderState.isAlone { node.reach(AsyncPrimary.Mark.goesOnAlone) }
    guard mayProceed else { return 0 }
    return state.awaited.map { leaderState.followers[$0.index].matched }.min() ?? log.last
  }

  /// Keeps the standbys that respond, and fills vacancies with those that are furthest ahead.
  private func chooseStandbys(_ node: inout Host) -> [Region.ID] {
    let (now, progress) = (node.now, leaderState.followers)
    let timeout = max(plan.fallback ?? plan.lease, plan.heartbeat * 2)
    let responding = followers.filter {
      now - (progress[$0.index].stamp ?? now - timeout) < timeout
    }
    let current = leaderState.synchronous.chosen
    let spare = responding.filter {
      !current.contains($0)
        && progress[$0.index].matched >= max(leaderState.opening, log.last - plan.toleratedBacklog)
    }.sorted { (progress[$0.index].matched, $1) > (progress[$1.index].matched, $0) }
    let silent = plan.fallback == nil ? current.filter { !responding.contains($0) } : []
    return Array((current.filter(responding.contains) + spare + silent).prefix(plan.copies))
  }

  /// Sends a new list if its members have changed. Returns the current list's version.
  private mutating func publish(_ chosen: [Region.ID], _ node: inout Host) -> Place {
    let current = standbyList.flatMap { $0.version.epoch == epoch ? $0 : nil }
    let needed = max(leaderState.acknowledged, leaderState.opening)
    let members = chosen.filter {
      current?.contains($0) == true || leaderState.followers[$0.index].matched >= needed
    }.reduce(0) { $0 | UInt64(1) << UInt64($1.raw) }
    if let current, current.members == members { return current.version }
    let version = Place(epoch: epoch, position: (current?.version.position ?? 0) + 1)
    store(StandbyList(version: version, members: members), node)
    for peer in node.peers { sendHeartbeat(to: peer, &node) }
    return version
  }

  // MARK: Voters

  /// Persists a list, unless a newer one is known.
  mutating func store(_ list: StandbyList, _ node: Host) {
    guard list.version > standbyList?.version ?? .start else { return }
    standbyList = list
    remember(.listEpoch, list.version.epoch, node)
    remember(.listNumber, list.version.position, node)
    remember(.listMembers, Int64(bitPattern: list.members), node)
  }

  func storedStandbyList(_ node: Host) -> StandbyList? {
    guard let epoch = recall(.listEpoch, node), let number = recall(.listNumber, node),
      let members = recall(.listMembers, node)
    else { return nil }
    return StandbyList(
      version: Place(epoch: epoch, position: number), members: UInt64(bitPattern: members))
  }

  /// Whether the newest list that this region knows names it, as a standby or as its author.
  var isListed: Bool {
    standbyList.map { $0.contains(me) || owner(of: $0.version.epoch) == me } ?? false
  }

  /// Whether a candidate has all acknowledged writes, as far as this voter can tell. Without a list, the logs are compared.
  func isCurrent(_ ask: Message.Ask, of candidate: Region.ID) -> Bool {
    guard plan.promotion.onlySynchronous,
      let list = [standbyList, ask.standbyList].compactMap({ $0 }).max(by: {
        $0.version < $1.version
      })
    else { return ask.last >= log.end }
    let author = owner(of: list.version.epoch)
    if list.contains(candidate) || author == candidate { return true }
    // The list's primary can hand over to any standby that has its whole log.
    return ask.released >= list.version.epoch
      || author == me && hasCompleteCopy && ask.last >= log.end
  }
}
