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

  var json: JSON {
    .object([
      ("name", .string(name)), ("basis", .string(preset.basis)), ("source", .string(preset.source)),
      ("limits", preset.limits.map { .string($0) } ?? .null),
      ("changedOptions", .array(changedOptions.map { .string($0) })),
    ])
  }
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
