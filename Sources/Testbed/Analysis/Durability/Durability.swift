// Lost writes, discarded writes and RPO, by one method for every strategy: each acknowledged write is traced to what the surviving
// regions hold in the end. It relies on the final reads, the journal of row changes and the primaries' roles, and on nothing that
// depends on the kind of strategy. docs/metrics.md describes the method and its limits.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// What became of a run's acknowledged writes.
struct Durability {
  /// The acknowledged operations that were lost, by history row. A lower bound if `unknownReason` is set.
  let losses: [Loss]
  let discarded: Int
  /// Whether a failure, as opposed to conflict resolution, destroyed an acknowledged write.
  let isLostByFailure: Bool
  /// See `FaultLosses.faults`.
  let faults: [FaultReport]
  let rpo: Duration
  /// See `ReplicationLag.longest`.
  let replicationLag: Int64?
  /// Why the counts are not known; nil if they are.
  let unknownReason: String?

  /// - Parameter registers: The checks of the history. They are requested after the journal's replay, which needs the most memory.
  /// - Throws: `StrategyError` if a view of the strategy cannot be read.
  init(
    _ recording: Recording, of scenario: Scenario, _ workload: any WorkloadAnalysis,
    registers: () -> RegisterChecks
  ) throws {
    let (history, requests) = (recording.clients.history, recording.clients.writes)
    let regions = RegionStates(recording, scenario.topology)
    let survivors = SurvivorData(recording, of: scenario)
    var writes = KeyWrite.all(of: requests)
    var unknown = workload.trace(&writes, regions) {
      Self.traceRegisters(&$0, recording, scenario, regions)
    }
    do {
      try ElementFates(
        requests: requests, regions: regions,
        changes: recording.simulation?.rowChanges ?? RowChanges(),
        tables: recording.simulation?.dataTables ?? []
      ).decide(&writes, elements: survivors.elements)
    } catch is SurvivorData.NoEvidence {
      unknown = "a set has no final read, and the surviving databases do not show its contents"
    }
    if !recording.lostRegions.isEmpty { Self.strandUnstored(&writes, requests, regions) }
    workload.correct(&writes)
    for place in writes.indices
    where writes[place].fate.isLost
      && survivors.holdsUnapplied(writes[place], of: requests[writes[place].request])
    {
      writes[place].fate = .survived
    }
    // The final reads alone prove some losses. They also cover a strategy that answers from other rows than its views show.
    let hasRegisters = writes.contains { !$0.isOfElement }
    // A final read that lacks an element proves nothing while a region is missing, or two primaries have their own data.
    let provesElements =
      !recording.mayEndApart
      && type(of: scenario.workload.workload).guarantees.contains(.noLostWrites)
    let needsProof =
      !workload.checksTables
      && (hasRegisters || provesElements || writes.contains(where: \.fate.isLost))
      && registers().verdicts[NoLostWrites.name]?.validity != .holds
    let proven =
      needsProof ? Set(LostWrites.rows(in: history, scenario.workload.workload.facts)) : []
    for place in writes.indices
    where !proven.isEmpty && (provesElements || !writes[place].isOfElement) {
      guard !writes[place].fate.isLost, proven.contains(requests[writes[place].request].row) else {
        continue
      }
      writes[place].fate = regions.hasPrimaries ? .rolledBack : .lostToEarlierWrite
    }
    unknown = unknown ?? CounterTotals(recording.clients).reconcile(&writes)
    writes.removeAll {
      let request = requests[$0.request]
      return request.row < 0 || request.completion != .ok || history.completions[request.row] != .ok
    }
    if writes.isEmpty { unknown = "no write was acknowledged" }

    var worst = [WriteFate](repeating: .survived, count: history.count)
    var lost: [Int: KeyWrite] = [:]
    for write in writes where write.fate != .survived {
      let row = requests[write.request].row
      guard write.fate > worst[row] else { continue }
      worst[row] = write.fate
      if write.fate.isLost { lost[row] = write }
    }
    let takeovers = recording.simulation?.succession.takeovers ?? []
    losses = lost.sorted { $0.key < $1.key }.map { row, write in
      let takeover = requests[write.request].version.flatMap { version in
        takeovers.first { $0.concerns(write.key) && !$0.has(version) }
      }
      return Loss(row: row, takeover: takeover, isOverwritten: !proven.contains(row))
    }
    discarded = worst.count { $0 == .discarded }
    isLostByFailure = lost.values.contains { $0.fate > .lostToEarlierWrite }
    faults = FaultLosses(Array(lost.values), recording).faults
    rpo = losses.isEmpty ? .zero : RecoveryPoint(writes, recording, regions).largest
    unknownReason = unknown
    replicationLag = ReplicationLag.longest(of: writes, in: recording, scenario)
  }

  /// Decides the writes to registers and counters. Returns why that is not possible, if it is not.
  private static func traceRegisters(
    _ writes: inout [KeyWrite], _ recording: Recording, _ scenario: Scenario,
    _ regions: RegionStates
  ) -> String? {
    let requests = recording.clients.writes
    let isTraced = { (write: KeyWrite) in
      !write.isOfElement && requests[write.request].completion == .ok
    }
    guard writes.contains(where: isTraced) else { return nil }
    guard let simulation = recording.simulation else {
      return
        "a later write can hide the loss of a register's value, and the regions' storage was not observed"
    }
    if recording.hidesData { return "the node does not report its data with show" }
    let elements = Set(
      writes.lazy.filter(\.isOfElement).map { KeyAndValue(key: $0.key, value: $0.value) })
    let lineage = RowLineage(
      simulation.rowChanges, regions: scenario.topology.count,
      RowAuthors(
        writes, of: requests, simulation.rowChanges, timeout: scenario.workload.load.timeout)
    ) { change in
      !simulation.dataTables[Int(change.table)].valueColumns.isEmpty
        && (elements.isEmpty
          || !elements.contains(KeyAndValue(key: change.key, value: change.detail)))
    }
    guard lineage.versions.contains(where: { $0.author != nil }) else {
      return "no write was found in the tables that the strategy's view `items` selects from"
    }
    let promises = scenario.strategy.strategy.promises(in: scenario.topology)
    RegisterFates(
      lineage, writes, of: requests, regions, messages: simulation.messages,
      isLinearizable: promises.contains(.linearizable)
    ).decide(&writes)
    return nil
  }

  /// A region can acknowledge a write that is in none of its data tables yet, such as a hint for an unreachable replica. Such a write
  /// is lost with the region, unless a later write through that region reached a survivor.
  private static func strandUnstored(
    _ writes: inout [KeyWrite], _ requests: WriteRequests, _ regions: RegionStates
  ) {
    let stored = Set(writes.lazy.filter { $0.origin != nil }.map(\.request))
    var isCutOff = ~regions.survivors
    for place in writes.indices.reversed() where isCutOff != 0 {
      let (write, request) = (writes[place], requests[writes[place].request])
      guard request.completion == .ok, isCutOff & request.region.bit != 0 else { continue }
      if stored.contains(write.request) {
        if !write.fate.isLost, !write.isRemove { isCutOff &= ~request.region.bit }
      } else if write.isOfElement ? write.fate.isLost : !stored.isEmpty {
        writes[place].fate = max(write.fate, .stranded)
      }
    }
  }
}
