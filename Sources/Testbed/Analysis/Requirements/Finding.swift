// The result of one requirement over all runs of a design.

import Checking
import ScenarioFile

/// The result of one requirement for one design.
public struct Finding: Sendable, Hashable {
  /// The requirement.
  public let requirement: Requirement
  /// Holds if every run met it and there is evidence, violated if any run missed it, and otherwise unknown.
  public let verdict: Validity
  /// The evidence that the requirement is met; nil unless the verdict is `holds`.
  public let evidence: RequirementEvidence?
  /// The first seed that missed the requirement or left it unknown; nil if it is met, or if no single run is the cause.
  package let seed: UInt64?
  /// The failure in the run of `seed`; nil for the scenario's own faults and for normal operation.
  package var failure: FailureMode? { cell?.failure }
  /// The reason why the verdict is unknown, if it is.
  package let obstacle: String?
  /// The metric's worst value over the runs; nil if it was not measured.
  package let worst: Double?
  /// The strictest limit that these runs meet with evidence, in the metric's unit; nil if no limit
  /// passes, or if the requirement is not a limit.
  package private(set) var passingLimit: Double?
  /// The share of the requests without an answer, in words, if they are why a percentile is missed.
  package private(set) var unanswered: String?
  /// The cell of the run with `seed`.
  package let cell: CellName?
  /// The number of runs that tested it, that met it, and that missed it.
  package let runs: Int
  package let kept: Int
  package let missed: Int

  /// The distance from the worst value to the limit, as a share of the limit; nil if the limit is zero.
  package var margin: Double? {
    guard case .figure(let measure, let limit) = requirement.subject, let worst, limit != 0 else {
      return nil
    }
    return (measure.isBetterHigher ? worst - limit : limit - worst) / limit
  }

  /// - Parameter search: The result of the search for conflicts, if it covers the requirement's rule.
  package init(_ requirement: Requirement, _ all: [Sample], search: RuleSearch? = nil) {
    self.init(checking: requirement, all, search: search)
    guard let worst, worst.isFinite else { return }
    let passes: Bool =
      verdict == .holds
      || Finding(checking: requirement.limited(to: worst), all, search: search).verdict == .holds
    passingLimit = passes ? worst : nil
  }

  private init(checking requirement: Requirement, _ all: [Sample], search: RuleSearch?) {
    self.requirement = requirement
    if requirement.isYearly {
      let year = YearlyDowntime(all)
      let value = requirement.name == Measure.availability.name ? year.availability : year.seconds
      let verdict = year.verdict(on: requirement)
      self.verdict = verdict
      evidence = verdict == .holds ? year.evidence : nil
      obstacle = verdict == .unknown ? year.unknownReason ?? year.boundReason : nil
      worst = year.unknownReason == nil || verdict == .violated ? value : nil
      (seed, cell, runs) = (nil, nil, year.runs)
      (kept, missed) = (verdict == .holds ? runs : 0, verdict == .violated ? runs : 0)
      return
    }
    let tested = all.filter { requirement.counts($0, among: all) }
    let verdicts = tested.map(requirement.judge)
    let values = tested.compactMap(requirement.value)
    if case .figure(let measure, _) = requirement.subject, measure.isBetterHigher {
      worst = values.min()
    } else if case .figure(let measure, _) = requirement.subject, verdicts.max() == .unknown,
      tested.contains(where: { $0.isUnbounded(measure) })
    {
      worst = nil
    } else {
      worst = values.max()
    }
    runs = tested.count
    kept = verdicts.count { $0 == .holds }
    missed = verdicts.count { $0 == .violated }
    var verdict = verdicts.max() ?? .unknown
    var cause = verdict == .holds ? nil : verdicts.firstIndex(of: verdict).map { tested[$0] }
    var (evidence, obstacle): (RequirementEvidence?, String?)
    if verdict != .violated, search?.verdict == .violated {
      (verdict, cause) = (.violated, nil)
    } else if verdict == .holds, let gap = search?.gap {
      (verdict, obstacle) = (
        .unknown, "the search for conflicts could not decide it: \(gap)"
      )
    } else if verdict == .unknown {
      obstacle = cause.map(requirement.obstacle) ?? requirement.whyUntested(in: all)
    } else if verdict == .holds {
      do throws(LackOfEvidence) {
        evidence = search.flatMap { requirement.evidence(from: $0, tested) }
        if evidence == nil { evidence = try requirement.evidence(from: tested) }
      } catch {
        (verdict, obstacle, cause) = (.unknown, error.reason, error.run)
      }
    }
    (self.verdict, self.evidence, self.obstacle) = (verdict, evidence, obstacle)
    (seed, cell) = (cause?.seed, cause?.evidence.cell)
    if verdict == .violated, case .figure(let measure, _) = requirement.subject {
      unanswered = tested.lazy.compactMap { $0.metrics[measure].unanswered }.first
    }
  }
}

extension Requirement {
  /// Explains why none of the runs tested it.
  fileprivate func whyUntested(in samples: [Sample]) -> String {
    guard let first = samples.first else { return "there were no runs" }
    if let failure {
      return "the design has no \(failure.rawValue) to fail. Remove it from failures:"
    }
    if judge(first) == .unknown { return obstacle(first) }
    return "no run had the failure that it is about. Add failures: [region], which decide tests"
  }
}
