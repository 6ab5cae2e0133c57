// What a report says of a run besides guarantees and figures: whether it proves anything, and on what its verdicts rest.

/// A check of the run itself.
package enum RunCheck: String, CaseIterable {
  case evidence, quiesced, assumptions, versions, runbook
  case nodeDeterminism = "node-determinism"
  case excusedStop = "excused-stop"

  /// What it means, in a sentence or two.
  package var definition: String {
    switch self {
    case .evidence:
      "Whether the run is conclusive: client requests succeeded, operations overlapped, and "
        + "every kind of fault took effect. In a swarm, one fault with an effect is enough."
    case .quiesced:
      "Whether the regions quiesced after all faults ended, with no messages in flight and "
        + "nothing left to send. It also fails if they stay down after faults inside the fault model."
    case .assumptions:
      "Assumptions of the strategy that this run violated, such as disks retaining synced data. "
        + "Some or all guarantees then do not apply."
    case .versions:
      "Reported when the version order supplied by a design is invalid. Verdicts then rely only "
        + "on the client history."
    case .runbook: "Whether each step of the scenario's runbook had its intended effect."
    case .nodeDeterminism:
      "Reported when a node's program gives two different runs with one seed. Verdicts on the "
        + "history remain, and metrics that need repeated runs are unknown."
    case .excusedStop:
      "Reported when a node stops after a random fault has broken one of its assumptions. That "
        + "is no bug of the node."
    }
  }
}
