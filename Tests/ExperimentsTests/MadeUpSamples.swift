// Samples with chosen values, for the tests of decisions and their reports.

import Checking
import ScenarioFile

@testable import Analysis

extension Sample {
  /// - Parameter broken: The checks that did not come out as promised.
  init(
    seed: UInt64, broken: [String] = [], verdicts: [(name: String, validity: Validity)] = [],
    outages: [RegionLoss] = [], hasFaults: Bool = false, bill: Bill? = nil,
    figures: [MetricKey: Double] = [:], evidence: RunEvidence = RunEvidence()
  ) {
    func check(_ name: String, _ verdict: Validity, _ subject: Check.Subject) -> CheckRecord {
      CheckRecord(
        name: name, subject: subject, role: .other, basis: .observed, expectation: "",
        verdict: verdict, outcome: broken.contains(name) ? .violated : .holds, explanation: "",
        detail: "",
        reading: Reading(value: nil, distance: 0, message: ""))
    }
    let unstated = broken.filter { name in !verdicts.contains { $0.name == name } }
    let checks =
      [check("evidence", .holds, .evidence)] + unstated.map { check($0, .violated, .evidence) }
      + verdicts.map { check($0.name, $0.validity, .guarantee) }
    var metrics = MetricResults(of: Measure.standard)
    for (figure, value) in figures { metrics[figure].value = value }
    var findings = RunFindings(
      checks: checks, isBugFree: true, context: RunFindings.Context(), values: [:])
    findings.context.service = RunFindings.Service(availability: metrics[.availability].value)
    self.init(seed: seed, findings, evidence, metrics)
    impact.outages = outages
    impact.hasFaults = hasFaults
    self.bill = bill
  }
}
