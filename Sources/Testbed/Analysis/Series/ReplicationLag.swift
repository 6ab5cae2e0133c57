// Replication lag over time, from the journal of row changes. The lag at an instant is the age of the oldest row version that one
// region has stored and another region still lacks.
//
// A region stops lacking a version when it receives that version or a newer one, or when it holds the same value as the version's
// origin again, as after conflict resolution or a rollback. A version that loses a conflict is never stored. It counts as received
// once the region has a newer version of that row, and has stored a later version of any row from the same origin.
// A version also stops counting when either region fails permanently.
// A version that is still missing at the end of the run was not meant for that region, and is left out.

import Recordings
import Simulation

/// The replication lag between the regions of a run.
struct ReplicationLag {
  /// The largest lag in each interval. Nil if no row version was waiting to be replicated.
  private(set) var largest: [Duration?]

  /// The versions of a row that were created in one region and are missing in another.
  private struct Backlog {
    let origin: Int
    let target: Int
    /// The journal positions at which the versions were created, ascending.
    var versions: ArraySlice<Int> = []
  }

  private struct RowState {
    /// The version that each region holds.
    var held: [Int?]
    var backlogs: [Backlog] = []
  }

  private let changes: RowChanges
  private let grid: TimeGrid
  /// When each region failed permanently.
  private let lostAt: [Instant]
  /// By origin and target, the newest version of any row that has arrived.
  private var arrived: [[Int]]

  init(_ recording: Recording, regions: Int, _ grid: TimeGrid) {
    let changes = recording.simulation?.rowChanges ?? RowChanges()
    (self.changes, self.grid) = (changes, grid)
    largest = Array(repeating: nil, count: grid.count)
    arrived = Array(repeating: Array(repeating: -1, count: regions), count: regions)
    lostAt = (0..<regions).map { index in
      let region = Region.ID(index)
      guard recording.lostRegions.contains(region) else { return .never }
      let untilEnd = recording.downtimes.filter {
        $0.region == region && $0.window.upperBound == recording.load.upperBound
      }
      return untilEnd.map(\.window.lowerBound).min() ?? .never
    }

    // A version is identified by the position of its first change. A replica is a region that ever receives a version.
    var versions: [Int: Int] = [:]
    var isReplica = [Bool](repeating: false, count: regions)
    for (position, change) in changes.enumerated() where change.kind == .put {
      if let first = versions[change.content] {
        if changes[first].region != change.region { isReplica[change.region.index] = true }
      } else {
        versions[change.content] = position
      }
    }
    replay(versions, replicas: (0..<regions).filter { isReplica[$0] })
  }

  private mutating func replay(_ versions: [Int: Int], replicas: [Int]) {
    var rows: [Int: RowState] = [:]
    let unwritten = RowState(held: Array(repeating: nil, count: lostAt.count))
    for (position, change) in changes.enumerated() {
      switch change.kind {
      case .put, .delete:
        let version = change.kind == .put ? versions[change.content] : nil
        apply(
          change, version, isNew: version == position, replicas,
          to: &rows[change.row, default: unwritten])
      case .undo(let undone):
        let row = changes[Int(undone)].row
        for index in 0..<(rows[row]?.backlogs.count ?? 0) {
          rows[row]?.backlogs[index].versions.removeAll { $0 == Int(undone) }
        }
      case .wipe:
        for row in Array(rows.keys) { rows[row]?.held[change.region.index] = nil }
      }
    }
    for backlog in rows.values.lazy.flatMap(\.backlogs)
    where min(lostAt[backlog.origin], lostAt[backlog.target]) < .never {
      if let oldest = backlog.versions.first { record(oldest, of: backlog, until: .never) }
    }
  }

  /// - Parameter version: Nil for a delete.
  private mutating func apply(
    _ change: RowChange, _ version: Int?, isNew: Bool, _ replicas: [Int], to row: inout RowState
  ) {
    let region = change.region.index
    row.held[region] = version
    if !isNew, let version {
      let origin: Int = changes[version].region.index
      arrived[origin][region] = max(arrived[origin][region], version)
    }
    if isNew, let version {
      for target in replicas where !agree(row.held[region], row.held[target]) {
        if let index = row.backlogs.firstIndex(where: { $0.origin == region && $0.target == target }
        ) {
          row.backlogs[index].versions.append(version)
        } else {
          row.backlogs.append(Backlog(origin: region, target: target, versions: [version]))
        }
      }
    }
    for index in row.backlogs.indices {
      let (origin, target) = (row.backlogs[index].origin, row.backlogs[index].target)
      let received = target == region && !isNew ? version ?? -1 : -1
      let superseded: Int = min(row.held[target] ?? -1, arrived[origin][target])
      let newest = agree(row.held[origin], row.held[target]) ? Int.max : max(received, superseded)
      guard let oldest = row.backlogs[index].versions.first, oldest <= newest else { continue }
      record(oldest, of: row.backlogs[index], until: change.at)
      row.backlogs[index].versions = row.backlogs[index].versions.drop { $0 <= newest }
    }
    row.backlogs.removeAll { $0.versions.isEmpty }
  }

  /// Whether two versions of a row have the same value. Metadata such as tombstones can differ between regions without any lag.
  private func agree(_ first: Int?, _ second: Int?) -> Bool {
    guard let first, let second else { return first == second }
    return changes[first].value == changes[second].value
      && changes[first].detail == changes[second].detail
  }

  /// Records that a version was missing from its creation until an instant.
  private mutating func record(_ version: Int, of backlog: Backlog, until instant: Instant) {
    let created = changes[version].at.nanoseconds
    let end = min(instant, lostAt[backlog.origin], lostAt[backlog.target]).nanoseconds
    guard created <= end, end > grid.load.lowerBound, created < grid.load.upperBound else { return }
    for index in grid.index(of: created)...grid.index(of: end) {
      let lag = Duration(nanoseconds: min(end, grid.range(of: index).upperBound) - created)
      largest[index] = max(largest[index] ?? .zero, lag)
    }
  }
}
