// Checks the scenario's limits on metrics, and the steps of its runbook.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

extension Judge {
  func figures() -> [Check] {
    scenario.expectations.compactMap { expectation in
      guard case .measure(let measure, let comparison, let limit) = expectation.subject else {
        return nil
      }
      let measured: Int64? = measures.amount(of: measure)
      // A lower bound decides only if it is beyond the limit, and the metric is not.
      let bound: Int64? = measures.lowerBound(of: measure).flatMap {
        $0 > limit && measured ?? .min <= limit ? $0 : nil
      }
      let amount: Int64? = bound ?? measured
      let explanation: String =
        bound.map { text(ofBound: $0, on: measure, limit: limit) }
        ?? amount.map { measure.text($0, besides: limit) } ?? measures.unknownReason(of: measure)
        ?? ""
      let isMet = amount.map { comparison.holds($0, limit) }
      let verdict = Verdict(
        checker: expectation.name, judged: amount == nil ? 0 : 1,
        anomalies: isMet == false
          ? [Anomaly(expectation.name, because: explanation)] : [],
        unknown: gap(in: measure, comparison),
        summary: explanation)
      return Check(
        name: expectation.name, subject: .figure, basis: .expected, expectation: expectation.text,
        verdict: verdict,
        outcome: verdict.validity)
    }
  }

  private func text(ofBound bound: Int64, on measure: Measure, limit: Int64) -> String {
    let value: String = measure.text(bound, besides: limit)
    guard let percentile = measures.latency.duePercentiles[measure] else {
      return "at least \(value)"
    }
    guard percentile.unansweredShare > 0 else {
      return "\(value), with the requests that waiting clients could not send"
    }
    return bound == .max
      ? percentile.unansweredText : "\(value), because \(percentile.unansweredText)"
  }

  /// Why a value within its limit does not prove an expectation; nil if it does.
  private func gap(in measure: Measure, _ comparison: Expectation.Comparison) -> String? {
    // Unpriced items and unsent requests could only make a metric worse, so a predicted bad value stands.
    guard !comparison.predictsHarm(in: measure) else { return nil }
    if measure.unit == .money, let unpriced = measures.bill?.unpriced, !unpriced.isEmpty {
      return "not priced: \(unpriced.map(\.name).joined(separator: ", "))"
    }
    // Only served-requests counts the requests that were never sent.
    guard Measures.isOverloaded(measures.requests.unservedShare), measure != .servedRequests else {
      return nil
    }
    return Measures.overloadText(
      measures.requests.unservedShare, isStrained: measures.requests.isStrained)
  }

  /// A scenario that has a runbook says that its steps work, unless it expects otherwise.
  func runbook() -> [Check] {
    let isExpected = scenario.expectations.contains { expectation in
      if case .measure(Measure.unverifiedSteps, _, _) = expectation.subject { true } else { false }
    }
    guard let record = measures.runbook, !isExpected else { return [] }
    let verdict = record.verdict(in: scenario.topology)
    return [
      Check(
        name: verdict.checker, subject: .figure, basis: .expected,
        expectation: "every step verified",
        verdict: verdict, outcome: verdict.validity)
    ]
  }

}
