// A runbook's run, measured: when each step began and ended and how it came out, and when the service had
// passed each milestone on its way back. Milestones count from the fault, not from the first step: what
// customers wait for begins when it breaks. They overlap, since records switch by themselves while people
// still decide.

import Histories
import Recordings
import ScenarioFile
import Simulation
import Traffic

/// How far a service has come back.
package enum RunbookMilestone: String, CaseIterable, Sendable {
  /// Whoever carries out the runbook knows.
  case detected
  /// It was decided to act.
  case decided
  /// The last step of the way there that changes anything was done, and was verified.
  case executed
  /// Name servers, edges or routes have dropped the region.
  case switched
  /// 95 % of the clients that were sent there have gone elsewhere.
  case drained
  /// 95 % of the clients that could not write can again: the recovery time.
  case recovered
  /// The last step of the way there was verified.
  case failedOver = "failed over"
}

/// What became of a runbook in a run; instants count from the first operation.
package struct RunbookRecord: Sendable {
  package let plan: RunbookPlan
  package let log: RunbookLog
  /// When the fault began that called for it; what called for it, if no fault did.
  package let began: Instant?
  /// After that; nil: not in this run.
  package let milestones: [(milestone: RunbookMilestone, after: Duration?)]

  /// A milestone's time.
  package func after(_ milestone: RunbookMilestone) -> Duration? {
    milestones.first { $0.milestone == milestone }?.after
  }

  /// From seeing that the way back is open to the last step back; nil if that was not verified.
  package var failBack: Duration? {
    guard log.parts.count > 1, log.parts[1].isVerified, let from = log.parts[1].triggered,
      let to = log.parts[1].ended
    else { return nil }
    return to - from
  }
}

extension RunbookRecord {
  /// - Parameters:
  ///   - recoveries: When clients could write again.
  ///   - start: When the first operation could begin.
  init(
    _ plan: RunbookPlan, _ log: RunbookLog, _ recoveries: RecoveryTimes, _ traffic: TrafficFigures?,
    faults: [FaultTime], from start: Instant
  ) {
    self.plan = plan
    let log = log.shifted(by: start)
    self.log = log
    let way = log.parts[0]
    guard let triggered = way.triggered else {
      began = nil
      milestones = RunbookMilestone.allCases.map { ($0, nil) }
      return
    }
    let seen = start + (triggered - .zero)
    let lost = plan.runbook.failOver.trigger.lostRegion
    let cause = faults.cause(of: lost, at: seen)
    let broke = cause?.at ?? faults.map(\.at).filter { $0 <= seen }.max() ?? seen
    let began = Instant.zero + (broke - start)
    self.began = began
    let regions = lost.map { [$0] } ?? cause?.regions
    let episode = traffic?.episodes.first { episode in
      Instant.zero + episode.detected >= began && regions?.contains(episode.id) ?? true
    }
    let drained: Instant? = episode.flatMap { episode in
      episode.everyone.most.map { Instant.zero + (episode.fault?.at ?? episode.detected) + $0 }
    }
    let recovery = recoveries.since(broke)
    let recovered = recovery.flatMap { $0.clients == 0 ? .zero : $0.most }
    let last = plan.runbook.failOver.steps.lastIndex { $0.order.action.acts }
    let executed = last.map { way.steps[$0] }.flatMap { step in
      step.outcome == .verified ? step.tries.last?.acted : nil
    }
    let instants: [RunbookMilestone: Instant?] = [
      .detected: way.detected, .decided: way.decided, .executed: executed,
      .switched: episode?.switched.map { Instant.zero + $0 }, .drained: drained,
      .recovered: recovered.map { began + $0 },
      .failedOver: way.isVerified ? way.ended : nil,
    ]
    milestones = RunbookMilestone.allCases.map { milestone in
      (milestone, instants[milestone]?.map { $0 - began })
    }
  }
}
