// The guarantees that a strategy promises in one run, given its faults, and those that the workload can check.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

extension Judge {

  /// Whether the survivors of a permanent failure cannot serve every key. No strategy promises progress then.
  var isStuck: Bool { brokenAssumptions.contains(.stuckSurvivors) }

  var hasOneSurvivor: Bool {
    let others = recording.lostRegions + [scenario.strategy.strategy.witness].compactMap { $0 }
    return !recording.lostRegions.isEmpty
      && scenario.topology.ids.count { !others.contains($0) } == 1
  }

  /// What the strategy promises in a run.
  static func promises(
    in recording: Recording, of scenario: Scenario, despite broken: [BrokenAssumption]
  ) -> Set<Guarantee> {
    let clocks = scenario.strategy.strategy.clockAssumption
    var promises = scenario.strategy.promises(in: scenario.topology).filter { guarantee in
      !broken.contains { $0.waives(guarantee, clocks) }
    }
    // An emulated compare-and-set is a read and a write, and another client may write between them.
    if recording.emulatesUpdates {
      promises.subtract(Guarantee.orders + [.linearizable, .strictSerializable, .noLostUpdates])
    }
    if scenario.clientsMove || scenario.homes != nil {
      promises = Guarantee.toMovingClients(promises)
    }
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
    } + others + (checksLossesByMetric ? [.noLostWrites] : [])
  }

  /// Whether the metric of lost writes decides that promise, because the workload's final reads cannot.
  var checksLossesByMetric: Bool {
    promised.contains(.noLostWrites) && measures.data.unknownLosses == nil
      && !type(of: scenario.workload.workload).guarantees.contains(.noLostWrites)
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
