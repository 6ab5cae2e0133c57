// Describes which nodes the faults of a run took down, and whether a primary was among them. A requirement on
// failures counts as tested only if the faults hit something that the design depends on.

import ScenarioFile
import Simulation

/// The effect of one run's faults on its nodes.
package struct FailureImpact: Sendable {
  package var hasFaults: Bool = false
  /// The periods in which a node was down.
  package var outages: [RegionLoss] = []
  /// The outages that ended before the clients had recovered. They do not show whether the design survives a permanent loss.
  private(set) var endedOutages: [RegionLoss] = []
  /// The time that clients had been waiting for service when the run ended. Nil if all clients recovered.
  package private(set) var openOutage: Duration?
  /// The nodes that were primaries before the first fault.
  package private(set) var firstPrimaries: [String] = []
  /// Whether nodes failed, but none that was ever a primary. False for a design without primaries.
  package private(set) var sparedEveryPrimary: Bool = false
  /// The number of surviving nodes. Nil unless every primary failed and the clients never recovered.
  package private(set) var survivorsWithoutPrimary: Int?
  /// Whether a whole region was down, and not only some of its zones.
  package private(set) var lostWholeRegion: Bool = true
  /// Whether a permanent failure destroyed every node.
  package private(set) var lostEveryNode: Bool = false
  /// Whether a permanent failure left at most one node, so that replication ended.
  private(set) var lostEveryPeer: Bool = false
  /// Whether the failure hit only parts that the design does not use, such as the link between two followers.
  package private(set) var isUnaffected: Bool = false

  /// The outages that show whether the design survives them.
  var decidingOutages: [RegionLoss] { outages.filter { !endedOutages.contains($0) } }
}

extension FailureImpact {
  init(_ run: Run) {
    hasFaults = !run.faults.isEmpty
    outages = run.measures.recovery.outages
    // The times of outages count from the start of the run.
    let endOfLoad: Instant = .zero + (run.loadEnded - run.start)
    endedOutages = outages.filter { !$0.isSurvived && $0.until < endOfLoad }
    if !run.evidence.vendor.determinesRecoveryTime { openOutage = run.measures.recovery.openOutage }

    let testsFailure: Bool = run.evidence.cell?.failure != nil
    let faultsHadNoEffect: Bool = run.faults.allSatisfy { $0.effect == 0 }
    isUnaffected = testsFailure && faultsHadNoEffect && run.measures.requests.ok > 0

    let failed: Set<Region.ID> = Set(outages.compactMap { run.topology.region(named: $0.region) })
    recordLostNodes(failed, in: run)
    recordLostPrimaries(failed, in: run)
  }

  private mutating func recordLostNodes(_ failed: Set<Region.ID>, in run: Run) {
    lostWholeRegion = run.topology.cloudRegions.contains {
      failed.isSuperset(of: run.topology.members(ofCloudRegion: $0))
    }
    let isPermanent: Bool = run.evidence.cell?.failure?.kind.isPermanent == true
    guard isPermanent else { return }
    let survivors: Int = run.topology.count - failed.count
    lostEveryNode = survivors == 0 && !run.evidence.vendor.statesSurvival
    lostEveryPeer = survivors <= 1
  }

  private mutating func recordLostPrimaries(_ failed: Set<Region.ID>, in run: Run) {
    firstPrimaries = run.primariesBeforeFaults
    let primaries: [Region.ID] = run.roles.filter(\.isPrimary).map(\.region)
    guard !primaries.isEmpty else { return }
    sparedEveryPrimary = !outages.isEmpty && failed.isDisjoint(with: primaries)

    // The RTO has a lower bound only if the run ended before a failover was due.
    let mayRecoverLater: Bool =
      run.evidence.vendor.statesSurvival || run.measures.lowerBound(of: .rto) != nil
    let neverRecovered: Bool = openOutage != nil && !mayRecoverLater
    if neverRecovered, failed.isSuperset(of: primaries) {
      survivorsWithoutPrimary = run.topology.count - failed.count
    }
  }
}

extension VendorEvidence {
  /// Whether the vendor states that the product survives the failure.
  fileprivate var statesSurvival: Bool { survival != nil }

  /// Whether a longer run could not change the RTO, because the vendor states it or the preset cannot simulate it.
  fileprivate var determinesRecoveryTime: Bool {
    let isRunWorseThanProduct: Bool = pessimism != nil
    guard isRunWorseThanProduct, let recovery = bounds[.rto] else { return false }
    let isStated: Bool = recovery.statement != nil
    let isUnbounded: Bool = recovery.worst == nil
    return isStated || isUnbounded
  }
}

extension Run {
  /// The nodes that were primaries when the first fault began. Without faults, the primaries at the end of the load.
  fileprivate var primariesBeforeFaults: [String] {
    // A fault at the very start leaves no phase before it. The roles at the start count then.
    var deadline: Instant = start + .nanoseconds(1)
    if let phase = measures.phases.first(where: { $0.phase == .before }) {
      deadline = max(deadline, start + phase.until)
    }
    let primaries: [Region.ID] = topology.ids.filter { node in
      let lastChange = roles.last { $0.region == node && $0.at < deadline }
      return lastChange?.isPrimary == true
    }
    return primaries.map(topology.name)
  }
}
