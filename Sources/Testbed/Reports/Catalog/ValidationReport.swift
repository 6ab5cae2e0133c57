// The result of `validate` as JSON.

import ScenarioFile
import Simulation

/// The errors of an invalid scenario file, or the variants and warnings of a valid one.
package enum ValidationReport {
  package static func warnings(of scenario: Scenario) -> [String] {
    [CapacityReport.warning(scenario)].compactMap(\.self) + scenario.warnings
  }

  package static func json(file: String, _ scenarios: [Scenario], errors: [Annotation]) -> JSON {
    jsonResult.json(of: (file, scenarios, errors))
  }

  static var jsonResult: JSONResult<(file: String, scenarios: [Scenario], errors: [Annotation])> {
    JSONResult("validation") { json in
      json("file") { $0.file }
      json("isValid") { $0.errors.isEmpty }
      json("scenario") { $0.scenarios.first?.name }
      json("variants") { $0.scenarios.compactMap(\.variant) }
      json.list("errors", \.errors) { json in
        json("line") { $0.mark.line }
        json("column") { $0.mark.column }
        json("message") { $0.message }
      }
      json.list("warnings") {
        $0.scenarios.flatMap { own in warnings(of: own).map { (variant: own.variant, message: $0) }
        }
      } fields: { json in
        json("variant") { $0.variant }
        json("message") { $0.message }
      }
    }
  }
}
