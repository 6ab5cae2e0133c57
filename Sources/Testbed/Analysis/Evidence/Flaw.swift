// Faults that rule a design out whatever the requirements are. `expect:` can predict them, but does not make them acceptable.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

/// A reason why a design is not sound.
package struct Flaw: Sendable, Hashable {
  package enum Kind: String, Sendable, CaseIterable {
    case diverges, saturates
    case stopsReplicating = "stops-replicating"
    case breaksInvariant = "breaks-invariant"
    case refusesWork = "refuses-work"
  }

  package let kind: Kind
  /// Completes a sentence about the design, such as "diverges".
  package let text: String
  /// The name of the invariant that a run broke, if that is the flaw.
  package let invariant: String?

  package init(kind: Kind, text: String, invariant: String? = nil) {
    self.kind = kind
    self.text = text
    self.invariant = invariant
  }

  /// The invariants of the applications that workloads model.
  static let invariants: Set<Guarantee> = [
    .bank, .stock, .uniqueness, .uniqueIDs, .referentialIntegrity, .indexConsistency,
    .mutualExclusion, .uniqueConstraints, .foreignKeys, .checkConstraints,
  ]
  /// The invariants that the loss of a write also breaks. The RPO covers that case.
  static let totals: Set<Guarantee> = [.counter, .totalQueue, .exactlyOnce]

  /// Whether the violation of a guarantee can be a flaw, so that a decision has to check it.
  static func concerns(_ guarantee: Guarantee) -> Bool {
    guarantee == .converged || guarantee == .noStoppedLinks || invariants.contains(guarantee)
      || totals.contains(guarantee)
  }
}

extension Guarantee {
  /// Whether it is a rule of the application that a built-in workload models, or a constraint of a schema.
  package var isApplicationRule: Bool {
    Flaw.invariants.contains(self) || Flaw.totals.contains(self)
  }

  /// Whether a design that breaks it is not sound, even if the cause is a lost write.
  package var isInvariantOfWorkload: Bool { Flaw.invariants.contains(self) }

  /// Whether the loss of an acknowledged write in a failover can violate it.
  package var dependsOnDurability: Bool {
    self != .converged && self != .noStoppedLinks && !Flaw.invariants.contains(self)
      || isBrokenByAnyLoss
  }

  /// Whether it is a rule on what clients were granted. After a lost write, a second client can get
  /// the same name, number, lock or unit of stock.
  package var isBrokenByAnyLoss: Bool {
    [.uniqueness, .uniqueIDs, .mutualExclusion, .stock].contains(self)
  }
}

extension Judge {
  func flaws(in checks: [Check], _ service: SteadyService) -> [Flaw] {
    let violated = checks.filter { $0.subject == .guarantee && $0.verdict.validity == .violated }
      .map { Guarantee(rawValue: $0.name) }
    var flaws: [Flaw] = []
    if violated.contains(.noStoppedLinks) {
      flaws.append(Flaw(kind: .stopsReplicating, text: "stops replicating"))
    } else if violated.contains(.converged), !isStuck {
      flaws.append(Flaw(kind: .diverges, text: "diverges"))
    } else if !unfinished.isEmpty, recording.lostRegions.isEmpty {
      flaws.append(Flaw(kind: .stopsReplicating, text: "never finishes replicating"))
    }
    for name in violated.filter(isInvariant).map(\.rawValue) {
      flaws.append(
        Flaw(kind: .breaksInvariant, text: "breaks the rule '\(name)'", invariant: name))
    }
    let refused = [("requests", service.all), ("writes", service.writes)].first {
      $0.1.count >= 10 && $0.1.refusedShare > 0.5
    }
    if let (name, requests) = refused {
      let share = percentText(requests.refusedShare)
      flaws.append(Flaw(kind: .refusesWork, text: "refuses or aborts \(share) of the \(name)"))
    } else if isSaturated(service) {
      flaws.append(Flaw(kind: .saturates, text: "saturates"))
    }
    return flaws
  }

  private func isInvariant(_ guarantee: Guarantee) -> Bool {
    Flaw.invariants.contains(guarantee)
      || Flaw.totals.contains(guarantee) && !measures.data.isLostByFailure
      || scenario.invariants.contains { $0.name == guarantee.rawValue }
  }

  /// Whether more requests arrive than the design serves. Only an enlarged client pool is known not to be the cause of an overload.
  private func isSaturated(_ service: SteadyService) -> Bool {
    guard case .open = scenario.workload.load.arrival else { return false }
    return service.isQueueGrowing || databaseLoad.normal.saturated(among: [.cores]) != nil
      || scenario.hasSpareClients && scenario.faults.isEmpty
        && Measures.isOverloaded(measures.requests.unservedShare)
  }
}
