// Disk faults and their effects on a server. A disk fault acts on a sync, which makes a batch's
// writes durable before its outputs leave. A new failure mode therefore needs only a `DiskFault` in
// the file of its fault, and all kinds of store fail in the same way.
//
// A server crashes at the first failed sync, because the contents of the disk are then unknown and
// a retry does not help (Rebello et al., "Can Applications Recover from fsync Failures?", 2020,
// sections 3 and 6).

/// A fault that delays or breaks the disk syncs of a running server.
public struct DiskFault: Sendable {
  /// The result of a disk sync.
  public enum Sync: Sendable {
    /// The sync succeeds, and the writes are durable.
    case done
    /// The disk reports success, but the writes are not durable, as with a volatile write cache.
    case claimed
    /// The sync fails, as on a full disk. The server crashes, and loses the last commit.
    case refused
    /// The sync fails, and the server crashes. The writes may or may not be durable.
    case failed
  }

  let text: String
  let sync: @Sendable (Int) -> Sync
  let delay: @Sendable (Int) -> Duration
  /// No sync completes before this instant.
  var stallsUntil: Instant = .zero

  /// Creates a disk fault.
  /// - Parameters:
  ///   - text: A phrase that follows "the disk of REGION", such as "is full". It also distinguishes the disk faults of
  ///     one fault.
  ///   - sync: Returns the result of a sync, given the number of earlier syncs under this fault.
  ///   - delay: Returns the additional latency of a sync, given the same number.
  public init(
    _ text: String, sync: @escaping @Sendable (Int) -> Sync = { _ in .done },
    delay: @escaping @Sendable (Int) -> Duration = { _ in .zero }
  ) {
    (self.text, self.delay, self.sync) = (text, delay, sync)
  }
}

/// A kind of disk corruption, which is applied while the server is down.
public enum DiskDamage: String, Sendable, CaseIterable {
  /// One bit is flipped.
  case flippedBit
  /// A write has gone to the wrong place.
  case misdirectedWrite
}

/// The active faults of one disk.
struct DiskState {
  struct ActiveFault {
    /// The number of the scenario's fault.
    let number: Int
    let behavior: DiskFault
    var syncs = 0
    var hasLied = false
  }

  /// The active faults, in the order in which they began.
  var faults: [ActiveFault] = []
  /// The number of commits that the disk has reported as synced, but that are not durable.
  var claimed = 0
}

extension World {
  /// The number of commits that crashes lost although a disk had reported them as synced.
  package var commitsForgotten: Int { faults.commitsForgotten }

  /// Returns the latency that faults add to a sync of a region's disk.
  mutating func slowness(ofDisk region: Int) -> Duration {
    var sum = Duration.zero
    for fault in faults.disks[region]?.faults ?? [] {
      let delay = max(fault.behavior.delay(fault.syncs), fault.behavior.stallsUntil - now)
      guard delay > .zero else { continue }
      faults.effects[fault.number, default: 0] += 1
      sum = sum + delay
    }
    return sum
  }

  /// Syncs a region's disk. Returns false if the sync fails, which crashes the server.
  mutating func sync(_ region: Int) -> Bool {
    guard !faults.disks.isEmpty else {
      stores[region].synced()
      return true
    }
    let commits = stores[region].unsynced
    for (place, fault) in (faults.disks[region]?.faults ?? []).enumerated() where commits > 0 {
      faults.disks[region]?.faults[place].syncs += 1
      let sync = fault.behavior.sync(fault.syncs)
      switch sync {
      case .done: continue
      case .claimed:
        faults.effects[fault.number, default: 0] += 1
        faults.disks[region]?.faults[place].hasLied = true
        faults.disks[region]?.claimed = commits
        return true
      case .refused, .failed:
        let caught = crash(region, losing: sync == .refused ? 1 : 0)
        faults.effects[fault.number, default: 0] += 1 + caught
        faults.down[region, default: []].append(fault.number)
        return false
      }
    }
    stores[region].synced()
    faults.disks[region]?.claimed = 0
    return true
  }

  mutating func beginDiskFault(in region: Int, _ behavior: DiskFault, by fault: Int) {
    faults.disks[region, default: DiskState()].faults.append(
      .init(number: fault, behavior: behavior))
  }

  /// Ends a disk fault. If the fault left acknowledged syncs in a volatile cache, the cache is
  /// flushed.
  mutating func endDiskFault(in region: Int, _ behavior: DiskFault, by fault: Int) {
    func ends(_ active: DiskState.ActiveFault) -> Bool {
      active.number == fault && active.behavior.text == behavior.text
    }
    let hasLied = faults.disks[region]?.faults.contains { ends($0) && $0.hasLied } ?? false
    faults.disks[region]?.faults.removeAll(where: ends)
    if hasLied, servers[region].isUp, !servers[region].isBusy { _ = sync(region) }
    if FaultState.release(&faults.down[region], fault) { restart(region) }
  }

  /// Counts the commits that a crash lost although the disk had reported them as synced.
  mutating func countForgotten(_ region: Int, surviving: Int) {
    guard let claimed = faults.disks[region]?.claimed else { return }
    faults.commitsForgotten += max(0, claimed - surviving)
    if surviving < claimed { checksInvariants = false }
    faults.disks[region]?.claimed = 0
  }
}
