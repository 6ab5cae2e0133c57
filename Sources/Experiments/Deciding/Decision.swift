// Which candidate to choose. Those that meet every requirement with every seed are ranked: the cheapest
// first, then the least p99, then the least p99 of writes, both before the first fault, by medians over the seeds;
// what has no figure, or a bill that is not whole, comes last. A candidate that breaks a requirement is out, and
// so is one that breaks a promise of its own: nobody should choose what does not keep what it says. The first
// seed that shows it is named. A candidate of which something cannot be said is neither.

import Checking
import ScenarioFile

/// A candidate's standing on one requirement.
public struct Finding: Sendable, Hashable {
  /// The requirement.
  public let requirement: Requirement
  /// Holds if it was met with every seed, violated if it was missed with any, and otherwise unknown.
  public let verdict: Validity
  /// The first seed that broke it, or left it unknown; nil if it holds or there are no runs.
  public let seed: UInt64?
  /// Why it is unknown.
  public let obstacle: String?
  /// Runs that kept it.
  package let kept: Int
  /// The metric's worst value over the seeds; nil if it was not measured.
  public let worst: Double?

  /// The distance from the worst value to the limit, as a share of the limit; nil if the limit is zero.
  public var margin: Double? {
    guard case .figure(let measure, let limit) = requirement.subject, let worst, limit != 0 else {
      return nil
    }
    return (measure.isBetterHigher ? worst - limit : limit - worst) / limit
  }

  package init(_ requirement: Requirement, _ samples: [Sample]) {
    self.requirement = requirement
    let verdicts = samples.map { requirement.judge($0) }
    if case .figure(let measure, _) = requirement.subject {
      let values = samples.compactMap { $0[measure] }
      self.worst = measure.isBetterHigher ? values.min() : values.max()
    } else {
      self.worst = nil
    }
    kept = verdicts.count { $0 == .holds }
    let worst: Validity =
      verdicts.contains(.violated)
      ? .violated : verdicts.contains(.unknown) || verdicts.isEmpty ? .unknown : .holds
    verdict = worst
    let place = worst == .holds ? nil : verdicts.firstIndex(of: worst)
    seed = place.map { samples[$0].seed }
    obstacle =
      worst != .unknown
      ? nil : place.map { requirement.obstacle(samples[$0]) } ?? "there were no runs"
  }
}

/// Designs checked against their requirements.
public struct Decision: Sendable {
  /// A candidate with its findings.
  public struct Entry: Sendable {
    /// The design.
    public let candidate: Candidate
    /// The result of each requirement.
    public let findings: [Finding]

    /// The first run that broke a promise of the design's own or an expectation of the file.
    package var broken: Sample? { candidate.samples.first { !$0.broken.isEmpty } }

    /// The worst verdict of its requirements. A design that violates one of its own guarantees fails too.
    public var verdict: Validity {
      if broken != nil { return .violated }
      let verdicts = findings.map(\.verdict)
      return verdicts.contains(.violated)
        ? .violated : verdicts.contains(.unknown) ? .unknown : .holds
    }
  }

  /// The designs that pass, ranked by cost, then by p99 latency.
  public let ranking: [Entry]
  /// The designs that fail.
  public let ruledOut: [Entry]
  /// The designs with an unknown requirement and no failed one.
  public let open: [Entry]
  /// All designs, in the order in which they were given.
  public let entries: [Entry]

  /// The recommended design; nil if none passes.
  public var winner: Candidate? { ranking.first?.candidate }

  /// Judges candidates, each by the requirements of its scenario.
  package init(_ candidates: [Candidate]) {
    entries = candidates.map { candidate in
      let requirements = candidate.scenario.requirements
      return Entry(
        candidate: candidate,
        findings: requirements.map { Finding($0, candidate.samples) })
    }
    ranking = entries.filter { $0.verdict == .holds }.enumerated().sorted { left, right in
      let order = Self.order(left.element.candidate, right.element.candidate)
      return order == 0 ? left.offset < right.offset : order < 0
    }.map(\.element)
    ruledOut = entries.filter { $0.verdict == .violated }
    open = entries.filter { $0.verdict == .unknown }
  }

  /// What candidates that pass are ranked by, in this order.
  package static let order: [Measure] = [.cost, .steadyP99, .steadyWriteP99]

  /// A median; of a bill that lacks something nobody knows how cheap it is.
  private static func rank(_ candidate: Candidate, _ measure: Measure) -> Double {
    if measure == .cost, !candidate.isBillWhole { return .infinity }
    return candidate.spread(measure).median ?? .infinity
  }

  /// Below zero if the first is better.
  private static func order(_ left: Candidate, _ right: Candidate) -> Int {
    for measure in order {
      let a = rank(left, measure)
      let b = rank(right, measure)
      if a != b { return a < b ? -1 : 1 }
    }
    return 0
  }
}
