// The state of the faults in one run: the planned actions, the faults that are active in each region, and the number of
// effects of each fault. A fault is identified by its number in the scenario. World+Faults.swift applies the actions.

import Histories

/// A period during which a region's server was down because of a fault.
package struct ServerStop: Sendable {
  package let fault: Int
  package let region: Region.ID
  package let from: Instant
  /// The end of the period, or nil if the fault has not ended.
  package internal(set) var until: Instant?
}

struct FaultState {
  // MARK: Actions

  /// The planned actions. An event carries an index into this list. A cancelled action is nil.
  var plan: [(fault: Int, action: FaultAction)?] = []
  /// The operator commands that were sent. An input carries an index into this list.
  var commands: [Command] = []
  /// The number of commands so far that change a replication link.
  var linkOrderCount: Int64 = 0
  /// The commands so far that add or remove a member of a ring.
  var memberOrders: [Command] = []
  /// The installed network rules, by the tag of the action that installed them.
  var rules: [Int: (id: Int, fault: Int)] = [:]
  /// The region that each `Target.primary` selected, by the target's number. Later actions of the fault use the same region.
  var resolvedPrimaries: [Int: Region.ID] = [:]
  /// The time of the last action.
  var lastActionAt: Instant = .zero
  /// The largest difference between two clocks before the last action.
  var clockSpread: Duration = .zero

  // MARK: Active faults

  /// For each region, the faults that have crashed it. The region restarts when the last one ends.
  var down: [Int: [Int]] = [:]
  /// For each region, the faults that have paused it. The region resumes when the last one ends.
  var paused: [Int: [Int]] = [:]
  /// The faults whose crashes are permanent.
  var permanent: Set<Int> = []
  /// The regions that have crashed permanently, as a bit mask.
  var lost: UInt64 = 0
  /// For each region, the fault that skews its clock, and the number of clock readings before the skew.
  var skewed: [Int: (fault: Int, since: Int)] = [:]
  /// For each region, the fault that corrupted its disk, until the region detects the damage.
  var corruptedDisks: [Int: Int] = [:]
  /// For each region, the state of a disk that has or had a fault.
  var disks: [Int: DiskState] = [:]
  /// The backup that each fault takes.
  var backups: [Int: Backup] = [:]
  /// For each region, the fault from whose backup it will restart.
  var restoring: [Int: Int] = [:]
  /// The active faults outside the database, such as those of routing or capacity.
  var disturbances: [(fault: Int, disturbance: Disturbance)] = []

  // MARK: Effects

  /// For each fault, the number of its effects other than on packets.
  var effects: [Int: Int] = [:]
  /// For each fault, the number of commands that it sent to running regions.
  var commandCounts: [Int: Int] = [:]
  var stops: [ServerStop] = []
  /// For each region, the number of times that its disk was replaced.
  var disksReplaced: [Int: Int] = [:]
  /// The number of commits that a disk reported as durable and then lost.
  var commitsForgotten: Int = 0
  /// Whether any region has restarted from a backup.
  var wasRestored: Bool = false
  /// The bugs in Splitbrain that the run has detected. Such a run cannot be trusted.
  var defects: [String] = []
  /// For each link, whether it has yet to deliver a probe after the faults have ended.
  var unprobed: [Bool] = []

  /// Removes a fault from a region's list in `down` or `paused`. Returns true if it was the last one.
  static func release(_ faults: inout [Int]?, _ fault: Int) -> Bool {
    guard var remaining = faults, let index = remaining.firstIndex(of: fault) else { return false }
    remaining.remove(at: index)
    faults = remaining.isEmpty ? nil : remaining
    return remaining.isEmpty
  }

  /// Counts one effect for each fault that keeps a region down.
  mutating func countCrashEffect(in region: Int) {
    for fault in down[region, default: []] { effects[fault, default: 0] += 1 }
  }

  /// Counts one effect for each fault that keeps a region paused.
  mutating func countPauseEffect(in region: Int) {
    for fault in paused[region, default: []] { effects[fault, default: 0] += 1 }
  }

  /// Counts the replacement of a region's disk, which is an effect of the fault that corrupted the disk.
  mutating func countDiskReplacement(in region: Int) {
    if let fault = corruptedDisks.removeValue(forKey: region) { effects[fault, default: 0] += 1 }
    disksReplaced[region, default: 0] += 1
  }
}

extension World {
  /// Returns the number of effects that a fault has had so far. Effects are affected packets,
  /// interrupted requests, delayed inputs, skewed clock readings, commands sent, and corrupt disks
  /// that were detected.
  package func effect(ofFault fault: Int) -> Int {
    var sum: Int = faults.effects[fault, default: 0]
    if let packets = network.effects[IntegerKey(fault)] { sum += packets }
    if !ignoresOrders { sum += faults.commandCounts[fault, default: 0] }
    for region in 0..<topology.count {
      guard let skew = faults.skewed[region], skew.fault == fault else { continue }
      sum += cluster.clockReadings(region) - skew.since
    }
    return sum
  }

  /// The bugs in Splitbrain that this run has detected.
  package var defects: [String] { faults.defects }

  /// The periods during which a fault kept a server down.
  package var stops: [ServerStop] { faults.stops }

  /// Counts effects of a fault that `World` cannot observe itself.
  package mutating func countEffect(ofFault fault: Int, _ count: Int = 1) {
    faults.effects[fault, default: 0] += count
  }
}
