// A check without its counterexamples, as the findings of a run hold it and as files store it.

import Checking
import Histories
import ScenarioFile

/// The result of one check in one run.
package struct CheckRecord: Sendable {
  package let name: String
  package let subject: Check.Subject
  package let role: RunFindings.Role
  package let basis: Check.Basis
  /// Such as "holds" or "< 30s". It is empty if nothing is expected or promised.
  package let expectation: String
  package let verdict: Validity
  /// Whether the verdict is the one that was promised or expected.
  package private(set) var outcome: Validity
  package let explanation: String
  /// See `Check.detail`.
  let detail: String
  package let reading: Reading
  /// Whether the checker found nothing to check.
  private(set) var isEmpty: Bool = false
  /// Whether the check says nothing about the design in this run, whatever its verdict.
  private(set) var isWaived: Bool = false

  /// The verdict on all states of the run. It is unknown if only some of them were checked.
  package var overall: Validity { reading.course == .sampled ? .unknown : verdict }

  /// Whether it had operations to check, but reached no verdict.
  package var isUndecided: Bool { verdict == .unknown && !isEmpty }

  /// Whether only a search broke the rule, and the run did not.
  package var isConflict: Bool { reading.course == .conflict }

  /// Whether the scenario predicts that the rule breaks.
  package var expectsViolation: Bool { expectation == Validity.violated.rawValue }

  package init(_ check: Check) {
    (name, subject, role, basis) = (check.name, check.subject, check.role, check.basis)
    (expectation, outcome) = (check.expectation, check.outcome)
    (verdict, explanation) = (check.verdict.validity, check.verdict.explanation)
    detail = check.detail
    isEmpty = check.verdict.judged == 0
    let conclusion = check.subject == .guarantee ? check.verdict.anomalies.first?.conclusion : nil
    let own = verdict == .unknown ? nil : check.verdict.reading
    let message = verdict == .holds ? "" : conclusion ?? check.verdict.explanation
    reading = own ?? Reading(value: nil, distance: 0, message: message)
  }

  package init(
    name: String, subject: Check.Subject, role: RunFindings.Role, basis: Check.Basis,
    expectation: String, verdict: Validity, outcome: Validity, explanation: String, detail: String,
    reading: Reading
  ) {
    self.name = name
    self.subject = subject
    self.role = role
    self.basis = basis
    self.expectation = expectation
    self.verdict = verdict
    self.outcome = outcome
    self.explanation = explanation
    self.detail = detail
    self.reading = reading
  }

  mutating func waive() { (outcome, isWaived) = (.holds, true) }
}
