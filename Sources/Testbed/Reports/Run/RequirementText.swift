// Prints how one run did against its scenario's `requirements:`.

import Analysis
import Checking
import Experiments
import ScenarioFile

extension RequirementResult: JSONObject {
  var text: String { limit.text }
  var verdict: Validity { limit.verdict }
  var detail: String? { limit.detail }

  /// "rto <= 30s: not met (never)".
  var line: String {
    let status = verdict == .holds ? "met" : verdict == .violated ? "not met" : "unknown"
    return "\(text): \(status)" + (finding.evidence.map { ", \($0.level.rawValue)" } ?? "")
      + (detail.map { " (\($0))" } ?? "")
  }

  package static func declare(_ json: JSONFields<Self>) {
    json("requirement") { $0.text }
    json("verdict") { $0.verdict }
    json("detail") { $0.detail }
    json.include({ $0.finding }, fields: Finding.declareEvidence)
  }
}

extension [RequirementResult] {
  var worstVerdict: Validity { map { $0.verdict }.max() ?? .holds }
}

extension Run {
  /// A line for each requirement, under a heading; empty without requirements.
  var requirementLines: [String] {
    let results = requirementResults
    guard !results.isEmpty else { return [] }
    let met = results.count { $0.verdict == .holds }
    return ["requirements: \(met) of \(results.count) met"] + results.map { "  \($0.line)" }
      + evidence.flaws.filter { $0.kind == .saturates }.map {
        "  but the real load \($0.text), which rules the design out"
      }
  }
}
