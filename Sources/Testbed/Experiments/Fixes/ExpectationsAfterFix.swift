// Decides what a fix does to `expect:`, for the command that `run` prints and for the playground's
// edit. A prediction of the harm that the fix ends is removed. A limit always stays.

import Analysis
import Checking
import ScenarioFile
import Support

/// The entries of a harmed design's `expect:` that its fixed design does not meet.
package struct ExpectationsAfterFix {
  /// The names of the predictions that no longer come true.
  package private(set) var outdated: [String] = []
  /// A sentence for each other entry that fails with the fix, or becomes unknown.
  package private(set) var unmet: [String] = []

  /// - Parameters:
  ///   - fixed: The run with the fix. It can be that of another design, with its own `expect:`.
  ///   - harmed: The run without it.
  package init(_ fixed: Run, after harmed: Run) {
    for expectation in harmed.origin[0].expectations {
      let check: Check? = fixed.checks.first { $0.name == expectation.name }
      if expectation.isRefutedPrediction(in: fixed, check) {
        outdated.append(expectation.name)
        continue
      }
      let before: Validity? = harmed.checks.first { $0.name == expectation.name }?.outcome
      guard let check, check.expectation == expectation.text,
        check.outcome == .violated || check.outcome == .unknown && before != .unknown
      else { continue }
      let result: String = check.outcome == .violated ? "fails" : "cannot be checked"
      let reason: String = check.verdict.isVacuous ? check.verdict.detail : check.detail
      unmet.append(
        "Your expectation \(check.name) \(expectation.text) stays, and \(result): "
          + "\(reason.oneLine.cut(to: 120)).")
    }
  }
}

extension Expectation {
  /// Whether it predicts harm that a run does not show.
  fileprivate func isRefutedPrediction(in run: Run, _ check: Check?) -> Bool {
    switch subject {
    case .guarantee: return predictsHarm && check?.verdict.validity == .holds
    case .measure(let measure, let comparison, let limit):
      // Such as `lost-acknowledged-writes: "== 3"`, or `"!= 0"`.
      let countsHarm: Bool =
        [.count, .bytes].contains(measure.unit) && !measure.isBetterHigher
        && !comparison.holds(0, limit)
      guard predictsHarm || countsHarm else { return false }
      if let check, check.expectation == text { return check.outcome == .violated }
      return run.measures.amount(of: measure).map { comparison.holds($0, limit) } == false
    }
  }
}
