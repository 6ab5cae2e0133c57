// The failure detector of `homes.failover`. Each region checks every other region ten times a
// second, and counts the time since the first of its consecutive checks without an answer. A check
// crosses the link in both directions and needs the server's disk, so the cause of the silence does
// not matter.
//
// The checks are not events. They are evaluated on demand, and before and after each fault action.
// Their random draws depend only on the seed, the link and the time, so they neither disturb a run
// nor depend on its requests.

/// What each region knows of the others.
struct Reachability {
  /// The checks that one region sends to another.
  struct Checks {
    /// When the first of the latest checks without an answer was sent. Nil after an answer.
    var silentSince: Instant?
    var evaluatedAt: Instant = .zero
    let seed: UInt64
  }

  static let interval: Duration = .milliseconds(100)

  /// A check that faults delay by this long has no answer.
  var timeout: Duration = .zero
  /// By link between regions. Empty unless `watchReachability` was called.
  var checks: [Checks] = []
}

extension World {
  /// Starts the checks behind `timeUnreachable`.
  package mutating func watchReachability(timeout: Duration) {
    var random: Random = Random(seed: seed, stream: "reachability")
    let links: Range<Int> = 0..<topology.count * topology.count
    reachability = Reachability(
      timeout: timeout, checks: links.map { _ in Reachability.Checks(seed: random.next()) })
  }

  /// Returns how long a region has been silent, as another region sees it. Returns nil if the
  /// region answers.
  package mutating func timeUnreachable(_ region: Region.ID, from observer: Region.ID) -> Duration?
  {
    let link: Int = network.link(from: observer.index, to: region.index).index
    guard link < reachability.checks.count else { return nil }
    let since: Instant? = startOfSilence(of: region, from: observer, reachability.checks[link])
    reachability.checks[link].silentSince = since
    reachability.checks[link].evaluatedAt = now
    guard let since else { return nil }
    return now - since
  }

  mutating func noteReachability() {
    guard !reachability.checks.isEmpty else { return }
    for region in topology.ids {
      for observer in topology.ids { _ = timeUnreachable(region, from: observer) }
    }
  }

  /// Evaluates the checks since the last evaluation. No fault has acted in between.
  private func startOfSilence(
    of region: Region.ID, from observer: Region.ID, _ checks: Reachability.Checks
  ) -> Instant? {
    guard isUp(region), !isPaused(region), let diskDelay = delayOfSync(at: region.index) else {
      return checks.silentSince ?? now
    }
    let there: Link.ID = network.link(from: observer.index, to: region.index)
    let back: Link.ID = network.link(from: region.index, to: observer.index)
    let path: [Link.ID] = region == observer ? [] : [there, back]
    let interval: Int64 = Reachability.interval.nanoseconds
    let latest: Int64 = now.nanoseconds / interval
    for number in (checks.evaluatedAt.nanoseconds / interval...latest).reversed() {
      let sent: Instant = max(checks.evaluatedAt, Instant(nanoseconds: number * interval))
      var random: Random = Random(seed: checks.seed &+ UInt64(number))
      guard let linkDelay = network.delayByFaults(over: path, at: sent, &random) else { continue }
      let delay: Duration = linkDelay + diskDelay
      guard delay == .zero || delay < reachability.timeout else { continue }
      return number == latest ? nil : Instant(nanoseconds: (number + 1) * interval)
    }
    return checks.silentSince ?? checks.evaluatedAt
  }

  /// Returns the time that faults would add to a commit now, or nil if the disk has stalled.
  private func delayOfSync(at region: Int) -> Duration? {
    guard machine.durability == .afterSync, let disk = faults.disks[region] else { return .zero }
    let now: Instant = now
    guard disk.faults.allSatisfy({ $0.behavior.stallsUntil < now }) else { return nil }
    return disk.faults.reduce(.zero) { $0 + $1.behavior.delay($1.syncs) }
  }
}
