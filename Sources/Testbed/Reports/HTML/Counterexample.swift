// Selects the anomalies that a page draws.

import Checking
import Histories

/// An anomaly that violates a check.
struct Counterexample {
  let check: String
  let anomaly: Anomaly

  /// Returns the first anomaly of each verdict. One event can violate many checks, and is returned once.
  static func all(in verdicts: [(name: String, verdict: Verdict)]) -> [Counterexample] {
    var seen: Set<Int> = []
    return verdicts.compactMap { name, verdict in
      guard let anomaly = verdict.anomalies.first, let row = anomaly.rows.first,
        seen.insert(row).inserted
      else { return nil }
      return Counterexample(check: name, anomaly: anomaly)
    }
  }

  var title: String { "\(check): \(anomaly.name)" }

  /// The history rows of the operations in the drawing.
  var rows: [Int] { anomaly.told.map { anomaly.operations.origin(of: $0) } }

  var figure: Markup {
    .drawing(
      WitnessDrawing(anomaly, model: check).markup,
      caption: "Each bar is an operation from request to response. "
        + "Time runs to the right and is not to scale.")
  }
}
