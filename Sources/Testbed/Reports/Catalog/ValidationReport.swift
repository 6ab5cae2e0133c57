// The result of `validate` as JSON.

import ScenarioFile
import Simulation

/// The errors of an invalid scenario file, or the variants and warnings of a valid one.
package enum ValidationReport {
  package static func warnings(of scenario: Scenario) -> [String] {
    [CapacityReport.warning(scenario)].compactMap(\.self) + scenario.warnings
  }

  package static func json(file: String, _ scenarios: [Scenario], errors: [Annotation]) -> JSON {
    let problems: [JSON] = errors.map {
      .object([
        ("line", .count($0.mark.line)), ("column", .count($0.mark.column)),
        ("message", .string($0.message)),
      ])
    }
    let notes: [JSON] = scenarios.flatMap { scenario in
      warnings(of: scenario).map {
        JSON.object([("variant", .optional(scenario.variant)), ("message", .string($0))])
      }
    }
    return ToolVersion.object(
      "validation",
      [
        ("file", .string(file)), ("isValid", .bool(errors.isEmpty)),
        ("scenario", .optional(scenarios.first?.name)),
        ("variants", .strings(scenarios.compactMap(\.variant))), ("errors", .array(problems)),
        ("warnings", .array(notes)),
      ])
  }
}
