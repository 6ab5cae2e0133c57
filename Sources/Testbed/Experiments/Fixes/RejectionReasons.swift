// Decides whether a changed design must be rejected as a fix, and words the reason. The reason comes from a check
// of the design's run, or from its search for conflicts.

import Analysis
import Checking

extension Run {
  /// Returns the reason why this run's design does not fix `brokenRun`, or nil if the run shows no such reason.
  func reasonToReject(asFixOf brokenRun: Run) -> String? {
    guard isBugFree else { return "the run shows a bug in the strategy or in Splitbrain" }
    guard let check = checks.first(where: { !$0.isAcceptable(inFixOf: brokenRun) }) else {
      return nil
    }
    // `verdict` is the check's result, and `outcome` says whether that result was expected. Either can be violated.
    let isBroken: Bool = check.verdict.validity == .violated || check.outcome == .violated
    return isBroken ? "\"\(check.name)\" is broken" : "\"\(check.name)\" cannot be checked"
  }
}

extension Check {
  /// Whether a fix may have this result. Every rule and every promise of the strategy must hold.
  ///
  /// A rule is exempt if it has the same verdict in `brokenRun`, and is unknown or already broken by the initial data.
  fileprivate func isAcceptable(inFixOf brokenRun: Run) -> Bool {
    guard isRule else { return basis != .promised || outcome == .holds }
    if verdict.validity == .holds { return true }
    let before: Check? = brokenRun.checks.first { $0.name == name }
    let isUnchanged: Bool = before?.verdict.validity == verdict.validity
    let isBeyondDesign: Bool = verdict.validity == .unknown || isBrokenByInitialData
    return isUnchanged && isBeyondDesign
  }
}

extension ConflictSearch.Conflict {
  var reasonToReject: String { "\"\(check)\" still breaks \(condition)" }
}

extension TestedDesign.Search {
  /// The reason why the searched design is no fix. Nil if the search found no such reason, or was refused.
  var reasonToReject: String? {
    guard case .success(let search) = self else { return nil }
    if let conflict = search.conflicts.first { return conflict.reasonToReject }
    // A guard is a condition, such as `ABORT IF`, that protects a rule.
    let missedGuard: Bool = search.gaps.contains { $0.kind == .guardNotReached }
    guard missedGuard else { return nil }
    return "the search for conflicts did not reach a guard at which calls can race"
  }
}
