// The guarantees that a strategy promises in one run, given its faults, and those that the workload can check.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

extension Judge {
  /// Why nothing is promised in this run: strategies take for granted that what is sent was durable before and
  /// stays so, but for one region's disk at most.
  var waiver: String? {
    if scenario.machine.durability != .afterSync {
      return "replies are sent before writes are synced to disk"
    }
    if commitsForgotten > 0 {
      return "a disk lost synced data in a crash (commits lost: \(commitsForgotten))"
    }
    if !recording.lostRegions.isEmpty, measures.isLostByFailure,
      recording.lostRegions.count + disksReplaced > 1
        || !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology)
    {
      return "a region failed permanently, and acknowledged writes were lost with it"
    }
    if scenario.operatesLinks { return "an operator changed replication links" }
    if disksReplaced > 1 { return "\(disksReplaced) damaged disks were replaced by empty ones" }
    if disksReplaced == 1, !scenario.strategy.strategy.survivesDiskLoss(in: scenario.topology) {
      return "a damaged disk was replaced by an empty one"
    }
    if disksReplaced == 1,
      faults.contains(where: { $0.kind == MemberRemoval.name && $0.effect > 0 })
    {
      return "a damaged disk was replaced by an empty one, and an operator had removed members"
    }
    return nil
  }

  /// Whether the survivors of a permanent failure cannot serve every key. No strategy promises progress then.
  var isStuck: Bool {
    !recording.lostRegions.isEmpty
      && (!recording.clients.unreadableKeys.isEmpty || !measures.outages.allSatisfy(\.isSurvived))
  }

  var hasOneSurvivor: Bool {
    let others = recording.lostRegions + [scenario.strategy.strategy.witness].compactMap { $0 }
    return !recording.lostRegions.isEmpty
      && scenario.topology.ids.count { !others.contains($0) } == 1
  }

  /// What rests on clocks that were further off than the strategy was told.
  var clockWaiver: Set<Guarantee> {
    guard let assumption = scenario.strategy.strategy.clockAssumption,
      clockError > assumption.bound
    else { return [] }
    return assumption.guarantees
  }

  /// What the strategy promises in this run.
  var promised: Set<Guarantee> {
    guard waiver == nil else { return [] }
    var promises = scenario.strategy.promises(in: scenario.topology).subtracting(clockWaiver)
    if wasForced { promises.formIntersection([.converged]) }
    if isStuck { promises.remove(.converged) }
    // An emulated compare-and-set is a read and a write, and another client may write between them.
    if recording.emulatesUpdates {
      promises.subtract(Guarantee.orders + [.linearizable, .strictSerializable, .noLostUpdates])
    }
    if scenario.clientsMove { promises = Guarantee.toMovingClients(promises) }
    return Guarantee.withConsequences(of: promises.subtracting(scenario.workload.workload.forgoes))
  }

  /// The guarantees that are checked by default only if clients have sessions.
  static let sessions: [Guarantee] = [
    .readYourWrites, .monotonicReads, .monotonicWrites, .writesFollowReads,
  ]

  /// What the workload can tell of.
  var judgeable: [Guarantee] {
    let ofWorkload = type(of: scenario.workload.workload).guarantees
    let others = scenario.catalog.ownGuarantees.filter {
      !ofWorkload.contains($0) && (promised.contains($0) || isAsked($0))
    }
    let skipped = scenario.workload.load.hasSessions ? [] : Self.sessions.filter { !isAsked($0) }
    // One region agrees with itself: there is nothing to judge.
    return ofWorkload.filter {
      ($0 != .converged || scenario.topology.count > 1) && !skipped.contains($0)
    } + others
  }

  /// What the strategy promises and this workload cannot tell of: never passed over in silence. Of models of
  /// isolation only those that do not follow from another one.
  var unjudged: [Guarantee] {
    let missing = promised.subtracting(judgeable)
    let models = Guarantee.isolation.filter(missing.contains).compactMap { guarantee in
      IsolationModel.named(guarantee.rawValue).map { (guarantee, $0) }
    }
    let following = models.filter { weak in
      models.contains { $0.0 != weak.0 && $0.1.implies(weak.1) }
    }.map(\.0)
    let known = scenario.catalog.guarantees.filter(missing.contains)
    return (known + missing.subtracting(known).sorted()).filter { !following.contains($0) }
  }

}
