// The fates of SQL writes on a real system. Each row names the call that wrote it, and each call names the versions that it replaced,
// so the rules of `RegisterFates` apply without a journal of the regions' storage.

import Analysis
import Histories
import Recordings
import Simulation

extension SQLEvidence {
  /// A row as one call wrote it.
  private struct RowVersion: Hashable {
    let key: Key
    let call: Int64
  }

  /// Sets the fate of each write.
  func traceObserved(_ writes: inout [KeyWrite], of requests: WriteRequests, _ states: RegionStates)
  {
    let survivors = (record.observed ?? []).filter { states.survives($0.region) }
    let surviving = survivingVersions(states)
    let winners = winners(behind: surviving)
    for place in writes.indices {
      let request = requests[writes[place].request]
      let version = RowVersion(key: writes[place].key, call: Int64(request.row + 1))
      guard !surviving.contains(version) else { continue }
      guard survivors.contains(where: { $0.calls.contains(version.call) }) else {
        writes[place].fate = states.hasPrimaries ? .rolledBack : .stranded
        continue
      }
      guard !states.hasPrimaries else { continue }
      let isEarlier = (winners[version].map { [$0.direct, $0.final] } ?? []).contains {
        isAcknowledged($0) && history.returns[Int($0) - 1] < request.sent.nanoseconds
      }
      writes[place].fate = isEarlier ? .lostToEarlierWrite : .discarded
    }
  }

  /// The version that a call found at its origin. Call 0 is the initial data.
  private func parent(of version: RowVersion) -> RowVersion {
    let write = record.execution(of: Int(version.call) - 1)?.writes.first { $0.key == version.key }
    return RowVersion(key: version.key, call: write?.before.writer ?? 0)
  }

  /// The versions that a survivor holds, and those that they were made from.
  private func survivingVersions(_ states: RegionStates) -> Set<RowVersion> {
    var versions: Set<RowVersion> = []
    for (index, region) in regions.enumerated() where states.survives(region.id) {
      for key in region.registers.keys {
        var version = RowVersion(key: key, call: row(key, in: index).writer)
        while version.call > 0, versions.insert(version).inserted { version = parent(of: version) }
      }
    }
    return versions
  }

  /// For each version that lost conflict resolution: the call that replaced it, and the surviving call that won in the end.
  private func winners(behind surviving: Set<RowVersion>)
    -> [RowVersion: (direct: Int64, final: Int64)]
  {
    var replaced: [RowVersion: [RowVersion]] = [:]
    for (key, old, new) in (record.observed ?? []).flatMap(\.replacements) {
      replaced[RowVersion(key: key, call: new), default: []].append(RowVersion(key: key, call: old))
    }
    var winners: [RowVersion: (direct: Int64, final: Int64)] = [:]
    var open = surviving.sorted { ($0.call, $0.key) < ($1.call, $1.key) }[...]
    while let version = open.popFirst() {
      let known = winners[version] ?? (direct: version.call, final: version.call)
      let parent = parent(of: version)
      for old in [parent] + replaced[version, default: []] {
        guard old.call > 0, !surviving.contains(old), winners[old] == nil else { continue }
        winners[old] = (old == parent ? known.direct : version.call, known.final)
        open.append(old)
      }
    }
    return winners
  }
}
