// Lost writes as reports list them. The check `no-lost-writes` and the metric count the same writes.

import Checking
import Histories
import ScenarioFile
import Simulation

/// An acknowledged write that was lost.
package struct Loss: Sendable {
  /// The index of the write in the history.
  package let row: Int
  /// The promotion that lost the write; nil if no new primary reported one.
  package let takeover: Takeover?
  /// Whether the final reads alone cannot show the loss, as when a later write has replaced it.
  package let isOverwritten: Bool
}

extension Judge {
  /// The verdict on the metric's lost writes. It takes its counterexamples from the verdict on the final reads, where they show a loss.
  func lostWrites(given finalReads: Verdict) -> Verdict {
    let losses = measures.data.losses
    guard !losses.isEmpty else {
      guard finalReads.validity == .violated, measures.data.unknownLosses == nil,
        recording.mayEndApart
      else { return finalReads }
      return Verdict(
        checker: finalReads.checker, judged: finalReads.judged, anomalies: [],
        summary: "a surviving region has each acknowledged write, although the regions differ")
    }
    let rows = Set(losses.map(\.row))
    let shown = finalReads.anomalies.filter { $0.rows.contains(where: rows.contains) }
    let topology = scenario.topology
    let others = losses.filter { $0.isOverwritten || shown.isEmpty }
    let found = others.prefix(Verdict.keptAnomalies).map { loss in
      let successor = loss.takeover.map { takeover in
        let at = Duration(nanoseconds: takeover.at.nanoseconds - history.startsAt)
        return
          """
          \(topology.name(of: takeover.region)) was promoted without it at \
          \(fixed(at.seconds, 3)) s
          """
      }
      let reason =
        "operation \(loss.row) was acknowledged, and \(successor ?? "then lost")"
        + (loss.isOverwritten ? "; the final reads alone do not show the loss" : "")
      return Anomaly("lost-write", [loss.row], of: history, because: reason)
    }
    return Verdict(
      checker: finalReads.checker, judged: max(finalReads.judged, 1),
      anomalies: Array((shown + found).prefix(losses.count)),
      anomalyCount: losses.count)
  }
}
