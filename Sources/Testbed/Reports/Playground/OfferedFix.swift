// A fix as an edit of the scenario's text, with the run of the edited text.

import Analysis
import Experiments
import ScenarioFile

/// One of the fixes that the playground offers for a design.
package struct OfferedFix {
  let title: String
  /// The design's run with the fix.
  let run: Run
  private let summary: String
  /// Nil if the text cannot be edited automatically.
  private let text: String?
  private let changes: [String]
  /// The entries of `expect:` that the fix retains and does not meet.
  private let unmet: [String]

  /// - Parameters:
  ///   - remedy: The changes.
  ///   - harmed: The run of the design to which they apply.
  ///   - source: The scenario.
  ///   - simulate: Runs that design in another text.
  package init(
    _ remedy: Remedy, after harmed: Run, in source: ScenarioText,
    simulate: (_ text: String) throws -> Run
  ) {
    changes = remedy.changes.texts
    title = Self.title(of: remedy)
    let isSameApplication: Bool = !remedy.needsHomes && !remedy.needsRetries && remedy.repair == nil
    summary =
      ([remedy.effect] + remedy.removalNotes + remedy.demands + [remedy.ifLocal].compactMap(\.self)
      + (isSameApplication ? ["The application stays as it is."] : []))
      .joined(separator: " ")
    do {
      var edited: ScenarioText = source
      for change in remedy.changes { try edited.apply(change, to: harmed.variant) }
      let fixed: Run = try simulate(edited.text)
      let expectations: ExpectationsAfterFix = ExpectationsAfterFix(fixed, after: harmed)
      for name in expectations.outdated { try edited.dropExpectation(name, of: harmed.variant) }
      (run, text, unmet) = (fixed, edited.text, expectations.unmet)
    } catch { (run, text, unmet) = (remedy.run, nil, []) }
  }

  static func title(of remedy: Remedy) -> String {
    if remedy.writingRegion != nil { return "One writer" }
    if remedy.needsHomes { return "Homes" }
    if remedy.coordinates { return "Coordination" }
    return remedy.repair == nil ? "Other settings" : "Repaired SQL"
  }

  var json: JSON {
    .object([
      ("title", .string(title)), ("summary", .string(summary)), ("text", .optional(text)),
      ("changes", .strings(changes)), ("unmet", .strings(unmet)),
    ])
  }
}
