// Lost writes as reports list them. A final read cannot show the loss of a write that was overwritten or removed later, so the
// verdict on lost writes adds those that the journal shows.

import Checking
import Histories
import Simulation

/// An acknowledged write that was lost.
public struct Loss: Sendable {
  /// The index of the write in the history.
  public let row: Int
  /// The promotion that lost the write; nil if no new primary reported one.
  public let takeover: Takeover?
  /// Whether the final reads alone cannot show the loss, as when a later write has replaced it.
  public let isOverwritten: Bool
}

extension Verdict {
  /// This verdict on the final reads, together with the losses that they cannot show.
  package func joined(
    by losses: [Loss], _ history: History, _ topology: Topology
  ) -> Verdict {
    let losses = losses.filter(\.isOverwritten)
    guard !losses.isEmpty else { return self }
    let found = losses.prefix(Verdict.keptAnomalies).map { loss in
      let successor = loss.takeover.map { takeover in
        let at = Duration(nanoseconds: takeover.at.nanoseconds - history.startsAt)
        return
          """
          \(topology.name(of: takeover.region)) was promoted without it at \
          \(fixed(at.seconds, 3)) s
          """
      }
      let reason =
        """
        operation \(loss.row) was acknowledged, and \(successor ?? "then lost"); the final \
        reads alone do not show the loss
        """
      return Anomaly("lost-write", [loss.row], of: history, because: reason)
    }
    return Verdict(
      checker: checker, judged: max(judged, 1), anomalies: anomalies + found,
      anomalyCount: anomalyCount + losses.count, counts: counts)
  }
}
