// The result of `shrink`: the reduced scenario, a summary line, and both as JSON.

import Experiments
import ScenarioFile
import Support

/// Presents a finished or interrupted reduction.
package struct ShrinkReport {
  private let shrinker: Shrinker
  /// The original scenario, as the user named it.
  private let file: String
  /// The command that replays the original run.
  private let replay: String
  /// Whether the file fails while the bug exists. By default it expects the violation, and passes.
  package var isForCI: Bool = false

  package init(_ shrinker: Shrinker, file: String, replay: String) {
    (self.shrinker, self.file, self.replay) = (shrinker, file, replay)
  }

  /// The reduced scenario's file.
  package var document: String {
    let origin = Escape.terminal("\(shrinker.signature), found in \(file)")
    return """
      # \(origin) with seed \(shrinker.first.seed), reduced by splitbrain shrink.
      # Original run: \(Escape.terminal(replay))
      \(isForCI ? shrinker.best.document(shrinker.regressionTest) : shrinker.best.document)
      """
  }

  /// - Parameter limit: Why the search stopped, if it did not finish.
  package func summary(limit: String) -> String {
    let end =
      shrinker.isSmallest
      ? "no single further change preserves the anomaly" : "a smaller scenario may exist: \(limit)"
    return "\(shrinker.signature): reduced from \(shrinker.first.size) to \(shrinker.best.size) "
      + "in \(shrinker.runs) runs; \(end)"
      + (shrinker.failure.map { ". A candidate could not run: \($0)" } ?? "")
  }

  package var conclusion: Conclusion {
    Conclusion(
      nil,
      because: isForCI
        ? "the file fails while the bug exists"
        : "the file expects the violation. With --for-ci, it fails on it instead")
  }

  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("reduction") { json in
      json("scenario") { $0.shrinker.first.scenario.name }
      json("variant") { $0.shrinker.first.scenario.variant }
      json("check") { $0.shrinker.signature.check }
      json("anomalyName") { $0.shrinker.signature.anomaly }
      json.object("original", \.shrinker.first, fields: runSize)
      json.object("reduced", \.shrinker.best, fields: runSize)
      json("runs") { $0.shrinker.runs }
      json("isMinimal", "Whether no single further change preserves the anomaly.") {
        $0.shrinker.isSmallest
      }
      json("invalidCandidates?", "Why some simpler forms were no valid scenarios.") {
        $0.shrinker.invalidCandidates.isEmpty ? nil : $0.shrinker.invalidCandidates.distinct
      }
      json("document", "The reduced scenario as YAML.") { $0.document }
      json("replay", "Replays the original run.") { $0.replay }
    }
  }

  private static func runSize(_ json: JSONFields<Shrinker.Small>) {
    json.define("run-size")
    json("seed") { $0.seed }
    json("faults") { $0.size.faults }
    json("operations") { $0.size.operations }
    json("regions") { $0.size.regions }
  }
}
