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

  package init(_ shrinker: Shrinker, file: String, replay: String) {
    (self.shrinker, self.file, self.replay) = (shrinker, file, replay)
  }

  /// The reduced scenario's file.
  package var document: String {
    let origin = Escape.terminal("\(shrinker.signature), found in \(file)")
    return """
      # \(origin) with seed \(shrinker.first.seed), reduced by splitbrain shrink.
      # Original run: \(Escape.terminal(replay))
      \(shrinker.best.document)
      """
  }

  /// - Parameter limit: Why the search stopped, if it did not finish.
  package func summary(limit: String) -> String {
    let end =
      shrinker.isSmallest
      ? "no single further change preserves the anomaly" : "a smaller scenario may exist: \(limit)"
    return "\(shrinker.signature): reduced from \(shrinker.first.size) to \(shrinker.best.size) "
      + "in \(shrinker.runs) runs; \(end)"
  }

  package var json: JSON {
    func size(_ small: Shrinker.Small) -> JSON {
      .object([
        ("seed", .seed(small.seed)), ("faults", .count(small.size.faults)),
        ("operations", .count(small.size.operations)), ("regions", .count(small.size.regions)),
      ])
    }
    let original = shrinker.first.scenario
    return ToolVersion.object(
      "reduction",
      [
        ("scenario", .string(original.name)), ("variant", .optional(original.variant)),
        ("check", .string(shrinker.signature.check)),
        ("anomalyName", .string(shrinker.signature.anomaly)),
        ("original", size(shrinker.first)), ("reduced", size(shrinker.best)),
        ("runs", .count(shrinker.runs)), ("isMinimal", .bool(shrinker.isSmallest)),
        ("document", .string(document)), ("replay", .string(replay)),
      ])
  }
}
