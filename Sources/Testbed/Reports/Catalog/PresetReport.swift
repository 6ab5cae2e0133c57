// The label of a preset in reports: whether it was measured, its sources, and what it does not model.

import Experiments
import ScenarioFile

extension Preset {
  /// The sources, the limits and the allowed regions, a sentence each.
  var notes: [String] {
    ["Source: \(source), \(date)"]
      + [limits.map { "Not modelled: \($0)" }, regionRequirement.map { "Needs \($0)" }]
      .compactMap { $0 }
  }

  /// Returns a vendor's statement with its subject and its source.
  static func sentence(_ subject: String, _ statement: VendorStatement) -> String {
    "\(subject): \(statement.says) Source: \(statement.source)."
  }
}

extension PresetUse {
  var line: String { "Preset: \(label)" }
}

extension Comparison {
  /// One sentence for each design that uses a preset.
  var presetLabels: [String] {
    candidates.compactMap { design in
      design.scenario.presetUse.map {
        design.name == $0.name ? "\($0.line)." : "Preset of \(design.name): \($0.label)."
      }
    }
  }
}

extension PresetUse: JSONObject {
  static let aboutJSON: String =
    "The preset that the strategy comes from, and whether it was measured. Null without a preset."

  package static func declare(_ json: JSONFields<Self>) {
    json("name") { $0.name }
    json("basis") { $0.preset.basis }
    json("source") { $0.preset.source }
    json("limits") { $0.preset.limits }
    json("changedOptions") { $0.changedOptions }
  }
}
