// What strategies take for granted. A run that breaks an assumption has fewer promises. In a swarm, an assumption that a drawn
// fault broke also excuses the scenario's expectations. One that the scenario's own settings broke never does.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// A way to leave a strategy's fault model. Results files store the raw values, joined by `separator`.
package enum BrokenAssumption: String, Sendable, CaseIterable {
  case unsyncedReplies = "replies are sent before writes are synced to disk"
  case skewedClocks = "the scenario's clocks are off by more than the strategy assumes"
  case forcedByRunbook = "the scenario's runbook or operator forced a failover"
  case linksChangedByRunbook = "the scenario's runbook changed replication links"
  case lostSyncs = "a disk lost synced data in a crash"
  case restoredDisk = "a region was restored from a backup"
  case lostRegion = "a region failed permanently, and acknowledged writes were lost with it"
  case changedLinks = "an operator changed replication links"
  case lostDisk = "a damaged disk was replaced by an empty one"
  case lostDisks = "several disks were lost"
  case lostDiskAndMembers =
    "a damaged disk was replaced by an empty one, and an operator had removed members"
  case forcedFailover = "an operator forced a failover"
  case forcedMembers = "an operator forced an unsafe change of members"
  case clockFault = "a clock was off by more than the strategy assumes"
  case stuckSurvivors = "the survivors of a permanent failure cannot serve every key"
  case duplicates = "a message arrived twice, which the node does not tolerate"
  case reordering = "messages were reordered, which the node does not tolerate"
  case unreliableLinks =
    "the scenario's links duplicate or reorder messages, which the node does not tolerate"

  package static let separator: String = "; "

  /// Whether an entry of `faults` broke it, and not another setting.
  package var isFromFault: Bool {
    ![.unsyncedReplies, .skewedClocks, .forcedByRunbook, .linksChangedByRunbook, .unreliableLinks]
      .contains(self)
  }

  /// When a fault broke it in a way that gives a node a reason to stop. Nil if none did.
  func reasonToStop(in recording: Recording) -> Instant? {
    let marks: [String: Instant] = recording.simulation?.marks ?? [:]
    switch self {
    case .lostSyncs: return recording.firstFault(among: [LostSyncs.name])
    case .restoredDisk: return recording.firstFault(among: [Restore.name])
    case .lostDisk, .lostDisks, .lostDiskAndMembers:
      return recording.firstFault(among: [BitRot.name, MisdirectedWrite.name])
    case .duplicates:
      return marks[UntoleratedDelivery.duplicate.rawValue].flatMap {
        recording.firstFault(among: [PacketDuplication.name]) ?? .never <= $0 ? $0 : nil
      }
    case .reordering:
      return marks[UntoleratedDelivery.reordered.rawValue].flatMap {
        let kinds: [String] = [PacketDelay.name, GrayFailure.name, PacketDuplication.name]
        return recording.firstFault(among: kinds) ?? .never <= $0 ? $0 : nil
      }
    default: return nil
    }
  }

  /// Whether a guarantee rests on the assumption.
  func waives(_ guarantee: Guarantee, _ clocks: ClockAssumption?) -> Bool {
    switch self {
    case .skewedClocks, .clockFault: clocks?.guarantees.contains(guarantee) == true
    case .forcedByRunbook, .forcedFailover, .forcedMembers: guarantee != .converged
    case .stuckSurvivors: guarantee == .converged
    default: true
    }
  }

  /// The assumptions that a run broke.
  static func all(in recording: Recording, of scenario: Scenario, _ measures: Measures) -> [Self] {
    let details = recording.simulation ?? SimulationDetails()
    let strategy = scenario.strategy.strategy
    let toleratesOneDisk = strategy.survivesDiskLoss(in: scenario.topology)
    let hasRing: Bool = scenario.strategy.capabilities.ring != nil
    let hasLostRegion = !recording.lostRegions.isEmpty
    let lostDisks = recording.lostRegions.count + details.disksReplaced
    let hasOrders = scenario.faults.contains { $0.givesOrders(in: scenario.topology) }
    let hasRemoval = recording.faults.contains { $0.kind == MemberRemoval.name && $0.effect > 0 }
    let clockBound = strategy.clockAssumption?.bound ?? .longest
    let ownError = scenario.clocks.largestError(after: details.duration)
    return allCases.filter { assumption in
      switch assumption {
      case .unsyncedReplies: scenario.machine.durability != .afterSync && details.hasCrashed
      case .skewedClocks: min(details.clockError, ownError) > clockBound
      case .clockFault: details.clockError > max(clockBound, ownError)
      case .forcedByRunbook: details.wasForced && !hasOrders
      case .forcedFailover: details.wasForced && hasOrders && !hasRing
      case .forcedMembers: details.wasForced && hasOrders && hasRing
      case .linksChangedByRunbook: !hasOrders && scenario.operatesLinks
      case .changedLinks: hasOrders && scenario.operatesLinks
      case .lostSyncs: details.commitsForgotten > 0
      case .restoredDisk: details.wasRestored
      case .lostRegion:
        hasLostRegion && measures.data.isLostByFailure && (lostDisks > 1 || !toleratesOneDisk)
      case .lostDisk: details.disksReplaced == 1 && !toleratesOneDisk
      case .lostDisks: details.disksReplaced > 0 && lostDisks > 1
      case .lostDiskAndMembers: details.disksReplaced == 1 && toleratesOneDisk && hasRemoval
      case .stuckSurvivors:
        hasLostRegion
          && (!recording.clients.unreadableKeys.isEmpty
            || !measures.recovery.outages.allSatisfy(\.isSurvived))
      case .duplicates, .reordering: assumption.reasonToStop(in: recording) != nil
      case .unreliableLinks:
        [(UntoleratedDelivery.duplicate, Self.duplicates), (.reordered, .reordering)].contains {
          details.marks[$0.rawValue] != nil && $1.reasonToStop(in: recording) == nil
        }
      }
    }
  }
}

extension Recording {
  /// The start of the first fault of some kinds.
  func firstFault(among kinds: [String]) -> Instant? {
    faults.filter { kinds.contains($0.kind) }.map { load.lowerBound + ($0.at - .zero) }.min()
  }
}

extension Judge {
  /// With random faults, an expectation whose assumption a fault broke is only observed. It keeps its `expectation`.
  func excusing(_ check: Check) -> Check {
    guard scenario.hasRandomFaults, check.subject == .guarantee, check.basis == .expected else {
      return check
    }
    let clocks = scenario.strategy.strategy.clockAssumption
    let isExcused =
      isStuck && check.verdict.validity == .unknown
      || brokenAssumptions.contains {
        $0.isFromFault && $0.waives(Guarantee(rawValue: check.name), clocks)
      }
    guard isExcused else { return check }
    return Check(
      name: check.name, subject: check.subject, basis: .observed, expectation: check.expectation,
      verdict: check.verdict, outcome: .holds)
  }

  /// With random faults, a node may stop once a fault has broken one of its assumptions. Raft libraries do that if their disk
  /// lacks what they have acknowledged.
  func excuses(_ stop: StrategyBug) -> Bool {
    scenario.hasRandomFaults && scenario.externalStrategy != nil
      && brokenAssumptions.contains { $0.reasonToStop(in: recording) ?? .never <= stop.at }
  }

  /// The broken assumptions that reports name. Stuck survivors show in the recovery time, and are named only if they excuse something.
  func reportedAssumptions(beside checks: [Check]) -> [BrokenAssumption] {
    let excusesCheck = checks.contains {
      $0.basis == .observed && $0.verdict.validity != .holds
        && (!$0.expectation.isEmpty
          || $0.name == Guarantee.converged.rawValue && $0.verdict.validity == .violated)
    }
    return brokenAssumptions.filter { $0 != .stuckSurvivors || excusesCheck }
  }
}
