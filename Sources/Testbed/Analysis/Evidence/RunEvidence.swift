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
  /// The metrics whose value for the real system differs from the simulated value.
  package var realValues: [Measure: Double] = [:]
  /// The results that rest on the vendor's statements, or on something that the preset does not model.
  package var vendor = VendorEvidence()
  /// The resource of the database that the real load uses most; nil if the run does not show it.
  package var busiest: ResourceLoad?
  /// The same among the app tiers, each with the most replicas that it can have.
  package var busiestTier: ResourceLoad?
  /// Whether a larger pool of clients could change the results.
  package var lacksClients: Bool = false
  /// Why a rule that broke in the run may hold in the product.
  package var lackedOperation: String?
  /// Why a guarantee that the run left unknown may break in the product, by its name.
  package var lackedReads: [String: String] = [:]
  /// Why it is unknown whether the design carries its load.
  package var capacityDoubt: String?
  /// Whether the simulated load lost an acknowledged write.
  package var hasLostWrites: Bool = false
  /// The parts of the recovery time; nil if no client was affected.
  package var recovery: RecoveryPhases?
  /// The seconds that the oldest DNS caches add to the last simulated recovery. They leave the
  /// average downtime unchanged.
  package var cacheDelay: Double = 0
  /// The plan of the cell's failure.
  package var failurePlan: FailurePlan?
  /// The failure of the matrix that is the only fault of the scenario as it is written.
  package var ownFailure: FailureMode?
  /// What the cell's failure did to the clients.
  package var outage: CellOutage?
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
  /// With `homes`, the region nearest to the client of each operation. Otherwise it is empty.
  package var clientRegions: [Region.ID?] = []
  /// The default rate of a session in words, if the latency of reads rests on it.
  package var sessionAssumption: String?
  /// What the preset does not model, if that makes the run inconclusive, with the remedy.
  package var unmodelled: String?

  package init() {}
}

extension Judge {
  /// Returns the simulated value of a metric.
  func value(_ measure: Measure) -> Double? { measures.amount(of: measure).map(measure.value) }

  func evidence(from checks: [Check]) -> RunEvidence {
    let service = SteadyService(recording.byRequest, of: scenario)
    var evidence = RunEvidence()
    evidence.cell = scenario.cell
    evidence.isAtRealLoad = !scenario.isLoadSampled || scenario.cell?.isScaled == true
    if scenario.readsWaitForSession, scenario.workload.load.sessionRate == nil {
      let rate: String = Measure.throughput.text(Scenario.defaultSessionRate)
      evidence.sessionAssumption = "a session sends up to \(rate) (workload.session-rate)"
    }
    if scenario.cell?.isLoadTest == true { return ofLoadTest(evidence, service) }
    evidence.lacksClients =
      scenario.workload.load.rate != nil && scenario.script == nil
      && (measures.recovery.hasBacklog || service.lacksClients && scenario.cell?.failure == nil)
    evidence.lackedOperation = checks.compactMap(\.lackedOperation).first
    for guarantee in Self.sessions { evidence.lackedReads[guarantee.rawValue] = lackedStaleReads }
    evidence.busiestTier = busiestTier?.load
    evidence.promises = unmodelledClocks == nil ? promised.union(implied) : []
    evidence.promisesCoverLoss =
      recording.lostRegions.isEmpty
      || recording.lostRegions.count == 1
        && scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
    evidence.refusedShare = service.all.refusedShare
    evidence.busiest = (databaseLoad.normal + databaseLoad.underFailure)
      .filter { $0.kind != .cores || scenario.unmodelledCapacity == nil }.max {
        $0.utilisation < $1.utilisation
      }
    evidence.capacityDoubt = databaseLoad.doubt ?? doubtAboutOnlyInstance
    evidence.hasLostWrites = value(.lostAcknowledgedWrites) ?? 0 > 0
    let flaws = flaws(in: checks, service)
    evidence.realValues = realValues
    evidence.vendor = vendorEvidence(saturates: flaws.contains { $0.kind == .saturates })
    let overloads = overloads
    evidence.flaws =
      flaws.filter { !evidence.vendor.excuses($0) && ($0.kind != .saturates || overloads.isEmpty) }
      + overloads
    // Contention causes aborts that the real keys would not have.
    if scenario.cell?.faults == .contention { (evidence.flaws, evidence.refusedShare) = ([], 0) }
    evidence.recovery = RecoveryPhases(
      self, rto: evidence.vendor.bounds[.rto]?.worst ?? evidence.realValues[.rto] ?? value(.rto))
    evidence.cacheDelay =
      recoveryWithAllCacheAges[.rtoLast].map { $0 - (value(.rtoLast) ?? $0) } ?? 0
    evidence.failurePlan = scenario.failures.first { $0.kind == scenario.cell?.failure?.kind }
    evidence.ownFailure = scenario.cell?.failure == nil ? scenario.ownFailure : nil
    evidence.outage = CellOutage(self)
    evidence.network = scenario.network
    if scenario.homes != nil {
      let regions: [Region.ID] = scenario.clientRegions
      evidence.clientRegions = recording.clients.askers.map { regions.dropFirst(Int($0)).first }
    }
    evidence.unmodelled =
      unmodelledClocks
      ?? unmodelledMerges.map {
        "\($0). Use a built-in workload, or a strategy in place of the preset"
      }
    return evidence
  }

  /// A load test gives latency and throughput, and shows whether the design saturates after a permanent loss.
  private func ofLoadTest(_ evidence: RunEvidence, _ service: SteadyService) -> RunEvidence {
    var evidence = evidence
    let saturates = evidence.cell?.faults != .own && service.isQueueGrowing
    evidence.vendor = vendorEvidence(saturates: saturates)
    let flaw = Flaw(kind: .saturates, text: "saturates")
    let isShown = saturates && !evidence.vendor.excuses(flaw)
    evidence.realValues =
      evidence.cell?.failure == nil ? realValues : valuesAfterFailure(saturates: isShown)
    evidence.flaws = isShown && !recording.lostRegions.isEmpty ? [flaw] : []
    return evidence
  }

  /// The rules for a vendor's latencies apply to each client location as they do to all clients.
  private func vendorEvidence(saturates: Bool) -> VendorEvidence {
    var evidence: VendorEvidence = VendorEvidence(self, saturates: saturates)
    for place in measures.latency.ofPlaces.compactMap(\.place).distinct {
      var judge: Judge = self
      judge.measures = measures.seen(from: place)
      let local: VendorEvidence = VendorEvidence(judge, saturates: saturates)
      for measure in measures.latency.ofPlaces where measure.place == place {
        evidence.bounds[measure] = local.bounds[measure.ofAllClients]
        evidence.assumptions[measure] = local.assumptions[measure.ofAllClients]
      }
    }
    return evidence
  }

  /// The guarantees of the workload that follow from the strategy's promises.
  private var implied: [Guarantee] {
    let promised = promised
    guard !recording.emulatesUpdates else { return [] }
    if let own = workload.guarantees(impliedBy: promised) { return own }
    // An update of a register is one compare-and-set. Other workloads update in several steps.
    let isAtomic = !promised.isDisjoint(with: [.linearizable, .serializable, .snapshotIsolation])
    return isAtomic && judgeable.contains(.linearizable) ? [.noLostUpdates] : []
  }
}
