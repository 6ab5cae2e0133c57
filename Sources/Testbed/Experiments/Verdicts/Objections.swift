// Lists every reason why a design does not pass. `Scorecard.require` fails on these, and on nothing else.

import Analysis
import Checking
import Histories
import Support

/// A reason why a design does not pass.
package struct Objection: Sendable {
  package let sentence: String
  package let verdict: Validity
  /// A run that shows it.
  package let seed: UInt64?
}

extension DesignScore {
  /// Returns the reasons why the design does not pass. Violations come first.
  ///
  /// - Parameters:
  ///   - roles: The role of each rule among all designs.
  ///   - shown: The rules that have a column.
  package func objections(roles: [String: RunFindings.Role], shown: [String]) -> [Objection] {
    var all: [Objection] = harms(roles: roles).filter { $0.kind != .lostService }.map {
      Objection(sentence: $0.sentence, verdict: .violated, seed: seed(of: $0) ?? firstSeed)
    }
    all += unmetLimits + doubts(among: shown) + failedChecks
    if let objection { all.append(objection) }
    return all.filter { $0.verdict == .violated } + all.filter { $0.verdict == .unknown }
  }

  /// The limits and requirements that were missed or are unknown.
  package var unmetLimits: [Objection] {
    (limits + requirements).filter { $0.verdict != .holds }.map { limit in
      let runs: String = limit.runs > 1 ? share(limit.counts[limit.verdict] ?? 0) : ""
      let detail: String = limit.example?.detail.map { ": \($0.oneLine)" } ?? ""
      let claim: String =
        limit.verdict == .violated
        ? "\(name) missed \(limit.text)" : "\(name): \(limit.text) is unknown"
      return Objection(
        sentence: "\(claim)\(runs)\(detail).", verdict: limit.verdict, seed: limit.example?.seed)
    }
  }

  /// The checks that were not as promised or expected, unless a harm or a limit says so.
  fileprivate var failedChecks: [Objection] {
    checks.filter { $0.outcome != .holds && $0.subject != .figure }.compactMap { check in
      let predictsViolation: Bool = check.expectation == Validity.violated.rawValue
      let reason: String
      if check.outcome == .unknown {
        reason =
          check.basis == .promised && check.subject == .guarantee && check.holds == 0
          ? "is unproven, because it held in no run" : "was inconclusive"
      } else if check.subject == .guarantee, check.violated > 0, !predictsViolation {
        return nil
      } else {
        reason = check.subject == .guarantee ? "is not \(check.expectation), as expected" : "failed"
      }
      return Objection(
        sentence: "\(name): \"\(check.name)\" \(reason).", verdict: check.outcome,
        seed: check.badSeed)
    }
  }

  /// The reasons why the absence of harm proves nothing.
  ///
  /// - Parameter shown: The rules that have a column.
  fileprivate func doubts(among shown: [String]) -> [Objection] {
    var doubts: [(text: String, seed: UInt64?)] = []
    if conclusiveRuns == 0 { doubts.append(("no run was conclusive", firstSeed)) }
    doubts += rules.filter {
      $0.runs.keys.max() == .unknown && (shown.contains($0.name) || $0.role <= .schema)
    }.map { ("\"\($0.name)\" is unknown", $0.seed) }
    if hasUnknownWrites { doubts.append((RunFindings.unknownWrites, unknownLosses.seed)) }
    if openLosses.runs > 0 {
      doubts.append(
        (
          "the run does not show that lost service ends. Try a longer run",
          openLosses.seed
        ))
    }
    if isSwarmWithoutGuarantee {
      doubts.append(("nothing was promised or expected to hold", firstSeed))
    }
    if doubts.isEmpty, checksVerdict == .unknown, checks.allSatisfy({ $0.outcome == .holds }) {
      doubts.append(("a run was inconclusive", firstSeed))
    }
    return doubts.map {
      Objection(sentence: "\(name): \($0.text).", verdict: .unknown, seed: $0.seed ?? firstSeed)
    }
  }
}
