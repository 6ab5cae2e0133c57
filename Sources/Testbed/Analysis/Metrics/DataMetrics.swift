// Measures what happened to a run's data: lost writes, lost updates and stale reads.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// The data loss (RPO) and the staleness of a run.
package struct DataMetrics: Sendable {
  /// The acknowledged writes that were lost, in history order.
  package let losses: [Loss]
  /// The RPO in seconds; 0 if no write was lost.
  package let rpoSeconds: Double
  /// How many acknowledged writes lost conflict resolution to a write that had not seen them; nil if that is unknown.
  package let discardedWrites: Int?
  /// Whether a failure, as opposed to conflict resolution, destroyed an acknowledged write.
  let isLostByFailure: Bool
  /// See `FaultLosses.faults`.
  let faults: [FaultReport]
  /// Why lost writes, discarded writes and RPO are unknown; nil if they are known. `losses` is a lower bound otherwise.
  package let unknownLosses: String?
  /// In nanoseconds, and `.max` if a replica never gets a write. Nil if no acknowledged write was replicated.
  let replicationLag: Int64?
  /// The RPO that continuous writes would have had.
  let exposure: Exposure
  /// The number of updates that started from the same value as another; nil if the workload has none.
  package let lostUpdates: Int?
  package let staleness: Staleness
  /// Why the staleness of a SQL run could not be measured.
  package let unknownStaleness: String?

  /// - Parameter registers: Returns the checks of the history, which include its staleness.
  init(
    _ recording: Recording, of scenario: Scenario, _ workload: any WorkloadAnalysis,
    registers: () -> RegisterChecks
  ) throws {
    let durability = try Durability(recording, of: scenario, workload, registers: registers)
    let unmodelled: String? = scenario.unmodelledMerges(in: recording)
    losses = durability.losses
    rpoSeconds = durability.rpo.seconds
    unknownLosses = durability.unknownReason ?? unmodelled
    discardedWrites = unknownLosses == nil ? durability.discarded : nil
    isLostByFailure = durability.isLostByFailure
    faults = durability.faults
    replicationLag = durability.replicationLag
    exposure = Exposure(recording)

    let reads = workload.staleness(within: recording.loadSpan)
    staleness = reads?.value ?? registers().staleness
    unknownStaleness = reads?.unknown
    if workload.checksTables {
      lostUpdates = unmodelled == nil ? workload.lostUpdates : nil
    } else {
      lostUpdates = Self.lostUpdates(registers()) ?? WriteBacks(recording.clients)?.lostUpdates
    }
  }

  private static func lostUpdates(_ registers: RegisterChecks) -> Int? {
    guard let verdict = registers.verdicts[NoLostUpdates.name], verdict.judged > 0 else {
      return nil
    }
    return verdict.counts.first { $0.name == "lost" }.map { Int($0.value) }
  }
}
