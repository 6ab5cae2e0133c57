// What a region's disk may do to the server above it. A disk has a say in one place only, `sync`: when what a batch
// wrote is to be kept before its outputs leave. So a new way to fail is a case here and a line there, and stores of
// every kind fail alike.
//
// A server stops at the first sync that fails: what the disk holds then, nobody can say, and to ask again is no help
// (Rebello et al., "Can Applications Recover from fsync Failures?", 2020, sections 3 and 6).

/// What can be wrong with a disk while its server runs.
public enum DiskFault: Sendable, Hashable {
  /// Every sync takes so much longer.
  case slow(by: Duration)
  /// It says that a sync is done, and keeps nothing: a write cache that lies.
  case losesSyncs
  /// It has no room for what is written.
  case full
  /// Every sync ends in an error: what was written is there, or not.
  case failsSyncs
}

extension DiskFault {
  /// What the disk does, in words.
  var text: String {
    switch self {
    case .slow(let time): "takes \(time) longer for a sync"
    case .losesSyncs: "loses syncs"
    case .full: "is full"
    case .failsSyncs: "fails to sync"
    }
  }
}

/// What can become of what a disk holds while its machine is off.
public enum DiskDamage: String, Sendable, CaseIterable {
  /// One bit is another.
  case flippedBit
  /// A write has gone to the wrong place.
  case misdirectedWrite
}

/// What is wrong with one disk.
struct DiskState {
  /// In the order in which they began.
  var faults: [(number: Int, what: DiskFault)] = []
  /// How many commits it said it had kept, and has not.
  var claimed = 0
}

extension World {
  /// How many commits were lost in a crash although a disk had said that it kept them.
  package var commitsForgotten: Int { faults.commitsForgotten }

  /// How much longer than usual a region's disk takes for a sync.
  mutating func slowness(ofDisk region: Int) -> Duration {
    var sum = Duration.zero
    for fault in faults.disks[region]?.faults ?? [] {
      guard case .slow(let time) = fault.what else { continue }
      faults.effects[fault.number, default: 0] += 1
      sum = sum + time
    }
    return sum
  }

  /// Has a region's disk keep what was written. False if it does not, and the server has stopped.
  mutating func sync(_ region: Int) -> Bool {
    guard !faults.disks.isEmpty else {
      stores[region].synced()
      return true
    }
    let commits = stores[region].unsynced
    for fault in faults.disks[region]?.faults ?? [] where commits > 0 {
      switch fault.what {
      case .slow: continue
      case .losesSyncs:
        faults.effects[fault.number, default: 0] += 1
        faults.disks[region]?.claimed = commits
        return true
      case .full, .failsSyncs:
        // Of what a disk has no room for nothing is there.
        let caught = crash(region, losing: fault.what == .full ? 1 : 0)
        faults.effects[fault.number, default: 0] += 1 + caught
        faults.down[region, default: []].append(fault.number)
        return false
      }
    }
    stores[region].synced()
    faults.disks[region]?.claimed = 0
    return true
  }

  mutating func spoilDisk(of region: Int, _ what: DiskFault, by fault: Int) {
    faults.disks[region, default: DiskState()].faults.append((fault, what))
  }

  /// Ends what a fault did to a disk. A cache that held everything back lets go of it.
  mutating func mendDisk(of region: Int, _ what: DiskFault, by fault: Int) {
    faults.disks[region]?.faults.removeAll { $0 == (fault, what) }
    if what == .losesSyncs, servers[region].isUp, !servers[region].isBusy { _ = sync(region) }
    if FaultState.release(&faults.down[region], fault) { restart(region) }
  }

  /// Counts what a crash took although the disk had said it was kept.
  mutating func countForgotten(_ region: Int, surviving: Int) {
    guard let claimed = faults.disks[region]?.claimed else { return }
    faults.commitsForgotten += max(0, claimed - surviving)
    if surviving < claimed { checksInvariants = false }
    faults.disks[region]?.claimed = 0
  }
}
