// The facts about a run that decide whether a met requirement is guaranteed, observed or unknown, and whether the design is sound.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// The evidence that one run gives about its design.
package struct RunEvidence: Sendable {
  /// The cell of the failure matrix; nil if the scenario ran as it is written.
  package var cell: CellName?
  /// False if the load is a sample of the real load.
  package var isAtRealLoad = true
  /// The guarantees that the strategy promises under the run's faults, unless acknowledged writes are destroyed.
  package var promises: Set<Guarantee> = []
  /// Whether the strategy's promises cover the regions that were lost for good.
  package var promisesCoverLoss = true
  /// The faults in the design that no requirement or expectation makes acceptable.
  package var flaws: [Flaw] = []
  /// The share of the requests before the first fault that were aborted, refused or timed out.
  package var refusedShare = 0.0
  /// The one-way latencies, which decide whether two operations race.
  var network: NetworkPlan?

  package init() {}
}

extension Judge {
  func evidence(from checks: [Check]) -> RunEvidence {
    let service = SteadyService(recording)
    var evidence = RunEvidence()
    evidence.cell = scenario.cell
    evidence.isAtRealLoad = !scenario.isLoadSampled
    evidence.promises = promised.union(implied)
    evidence.promisesCoverLoss =
      recording.lostRegions.isEmpty
      || recording.lostRegions.count == 1
        && scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
    evidence.flaws = flaws(in: checks, service)
    evidence.refusedShare = service.all.refusedShare
    evidence.network = scenario.network
    return evidence
  }

  /// The guarantees of the workload that follow from the strategy's promises.
  private var implied: [Guarantee] {
    let promised = promised
    guard !recording.emulatesUpdates else { return [] }
    if sql != nil {
      // One server enforces its constraints at every isolation level.
      let isOneServer: Bool =
        promised.contains(.readCommitted)
        && scenario.strategy.promises(in: scenario.topology).contains(.serializable)
      return (promised.contains(.serializable) ? [.noLostUpdates] : [])
        + (isOneServer || promised.contains(.serializable) ? Guarantee.ofSQL.map(\.guarantee) : [])
    }
    // An update of a register is one compare-and-set. Other workloads update in several steps.
    let isAtomic = !promised.isDisjoint(with: [.linearizable, .serializable, .snapshotIsolation])
    return isAtomic && judgeable.contains(.linearizable) ? [.noLostUpdates] : []
  }
}
