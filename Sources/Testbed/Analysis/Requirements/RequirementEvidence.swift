// Why a met requirement counts as met. "Nothing went wrong" is not enough: the strategy promises it under the failures that were
// run, the runs had the chance to break it at the real load, or the vendor states a bound that meets it.

import Checking
import Histories
import ScenarioFile

/// The evidence for a met requirement.
public struct RequirementEvidence: Sendable, Hashable {
  /// The strength of the evidence.
  public enum Level: String, Sendable, CaseIterable {
    /// The strategy promises it under these failures, and no run contradicts that.
    case guaranteed
    /// There is no promise, but the runs had the chance to break it and did not.
    case observed
    /// The preset does not simulate it, but the vendor's documents state a bound that meets it.
    case stated = "stated by the vendor"
    /// The runs met it, but with a value that the vendor does not state.
    case assumed
  }

  /// Whether the requirement is guaranteed, observed, stated by the vendor or assumed.
  public let level: Level
  /// The number of opportunities that the runs had to miss the requirement; nil unless the level is `observed` or `assumed`.
  package let chances: Int?
  /// The values that the result rests on, and that the vendor does not state.
  package private(set) var assumptions: [String] = []
  /// The name of one chance, such as "failure" or "request".
  package let unit: String
  /// The vendor's statements that it rests on.
  package var statements: [VendorStatement] = []

  static func assumed(_ assumptions: [String], runs: Int, _ statements: [VendorStatement])
    -> RequirementEvidence?
  {
    guard !assumptions.isEmpty else { return nil }
    return RequirementEvidence(
      level: .assumed, chances: runs, assumptions: assumptions.distinct, unit: "run",
      statements: statements.distinct)
  }

  static func stated(_ statements: [VendorStatement]) -> RequirementEvidence? {
    statements.isEmpty
      ? nil
      : RequirementEvidence(level: .stated, chances: nil, unit: "", statements: statements.distinct)
  }

  fileprivate static let guaranteed = RequirementEvidence(
    level: .guaranteed, chances: nil, unit: "")
}

/// The result of the search for conflicts for one rule.
package struct RuleSearch {
  let verdict: Validity
  /// The reason why the search could not decide the rule, if it has one.
  let gap: String?
  /// The number of merges and runs that the search tried.
  let trials: Int

  package init(verdict: Validity, gap: String?, trials: Int) {
    self.verdict = verdict
    self.gap = gap
    self.trials = trials
  }
}

/// The reason why runs that met a requirement are no evidence for it.
struct LackOfEvidence: Error {
  let reason: String
  /// The run that needs more evidence, if it is a single one.
  var run: Sample?
}

extension Requirement {
  /// A design without coordination gets through a few races by luck, but hardly through this many.
  private static let fewestRaces = 20

  /// Returns the evidence from runs that all met the requirement.
  func evidence(from samples: [Sample]) throws(LackOfEvidence) -> RequirementEvidence {
    // A vendor's latency is added to a simulated one, which needs its requests too.
    var requests: Int?
    if let percent = measure?.percentile?.percent {
      let real: [Sample] = samples.filter { percent == 100 || $0.evidence.isAtRealLoad }
      requests = try requireEnoughRequests(in: Self.atRealLoad(real))
    }
    // A statement about a zone says nothing about the loss of a region.
    let isOfRegion = subject == .survives(.region)
    let relevant = samples.filter {
      !isOfRegion || $0.failure?.kind != .zone && $0.impact.lostWholeRegion
    }
    let statements = relevant.compactMap(statement)
    if let assumed = RequirementEvidence.assumed(
      relevant.compactMap(assumption), runs: relevant.count, statements)
    {
      return assumed
    }
    // The mark stands beside the worst value, so the vendor has to state that one.
    let values = relevant.compactMap(value)
    let isBetterHigher =
      if case .figure(let measure, _) = subject { measure.isBetterHigher } else { false }
    let worst = isBetterHigher ? values.min() : values.max()
    if relevant.contains(where: { value(in: $0) == worst && statement(in: $0) != nil }),
      let stated = RequirementEvidence.stated(statements)
    {
      return stated
    }
    var evidence: RequirementEvidence =
      if let requests, let name = measure?.percentile?.requestName {
        try Self.observed(requests, name)
      } else {
        try simulatedEvidence(from: samples.filter { statement(in: $0) == nil })
      }
    evidence.statements = statements.distinct
    return evidence
  }

  /// Returns the evidence of a search without conflicts, or nil if the strategy's promise is the better one.
  func evidence(from search: RuleSearch, _ samples: [Sample]) -> RequirementEvidence? {
    guard search.verdict == .holds, !Self.isPromised(Guarantee(rawValue: name), samples)
    else {
      return nil
    }
    return RequirementEvidence(level: .observed, chances: search.trials, unit: "search trial")
  }

  private func simulatedEvidence(from samples: [Sample]) throws(LackOfEvidence)
    -> RequirementEvidence
  {
    switch subject {
    case .guarantee(let guarantee): return try Self.evidence(for: guarantee, samples)
    case .survives(let loss):
      let losses = samples.filter { loss == .zone || $0.impact.lostWholeRegion }
      if losses.isEmpty {
        throw LackOfEvidence(reason: "only a part of a region failed. Add failures: [region]")
      }
      return try Self.observed(failures: losses.filter { !$0.impact.sparedEveryPrimary })
    case .figure(.lostAcknowledgedWrites, let limit)
    where limit > 0 && samples.contains(where: \.impact.hasFaults):
      return try Self.evidence(for: Measure.rpo, samples.filter(\.impact.hasFaults))
    case .figure(let measure, _): return try Self.evidence(for: measure, samples)
    }
  }

  private static func evidence(for measure: Measure, _ samples: [Sample])
    throws(LackOfEvidence) -> RequirementEvidence
  {
    if measure.isRecoveryTime {
      return try observed(
        failures: samples.filter { !$0.impact.sparedEveryPrimary || $0[measure] != 0 })
    }
    switch measure {
    case .rpo, .rpoExposure:
      if isPromised(.noLostWrites, samples) { return .guaranteed }
      return try observed(
        failures: samples.filter { !$0.impact.sparedEveryPrimary || $0.canLoseWrites })
    case .lostAcknowledgedWrites: return try evidence(for: .noLostWrites, samples)
    case .lostUpdates: return try evidence(for: .noLostUpdates, samples)
    case .discardedWrites, .conflicts:
      if measure == .discardedWrites, isPromised(.linearizable, samples) { return .guaranteed }
      return try observed(races: \.writes, "concurrent write", samples)
    case .staleness, .versionStaleness, .staleReads:
      if isPromised(.linearizable, samples) { return .guaranteed }
      return try observed(races: \.reads, "concurrent read", samples)
    case .throughput:
      let real = try atRealLoad(samples.filter(\.evidence.isAtRealLoad))
      return try observed(real.reduce(0) { $0 + $1.load.requests }, "request")
    case .servedRequests:
      return try observed(
        try atRealLoad(samples).reduce(0) { $0 + $1.load.requests }, "request")
    default: return try observed(samples.count, "run")
    }
  }

  private static func evidence(for guarantee: Guarantee, _ samples: [Sample])
    throws(LackOfEvidence) -> RequirementEvidence
  {
    if isPromised(guarantee, samples) { return .guaranteed }
    if guarantee.dependsOnDurability { try requireLossWhereItIsPossible(guarantee, samples) }
    switch guarantee {
    case .noLostWrites, .converged, .noStoppedLinks:
      if guarantee == .noLostWrites, !isFailoverTested(samples) { throw sparedPrimary }
      return try observed(
        try atRealLoad(samples).reduce(0) { $0 + $1.load.writes }, "write")
    case .noLostUpdates: return try observed(races: \.updates, "concurrent update", samples)
    case .readYourWrites: return try observed(races: \.ownReads, "prompt read", samples)
    case .linearizable, .strictSerializable, .counterBounds, .setFull, .boundedStaleness:
      return try observed(races: \.reads, "concurrent read", samples)
    default:
      let isOfReads = Guarantee.ofSessions.contains(guarantee)
      return try observed(races: isOfReads ? \.reads : \.writes, "concurrent operation", samples)
    }
  }

  // MARK: Promises

  private static func isPromised(_ guarantee: Guarantee, _ samples: [Sample]) -> Bool {
    guard samples.allSatisfy({ $0.evidence.promises.contains(guarantee) }) else { return false }
    return !guarantee.dependsOnDurability
      || !samples.contains(where: \.canLoseWrites) && isFailoverTested(samples)
  }

  /// False if regions were lost, but never a primary, and the strategy promises nothing for that loss.
  private static func isFailoverTested(_ samples: [Sample]) -> Bool {
    let losses = samples.filter { !$0.evidence.promisesCoverLoss }
    return losses.isEmpty || losses.contains { !$0.impact.sparedEveryPrimary }
  }

  private static let sparedPrimary = LackOfEvidence(
    reason: "the failures spared the primary. Add failures: [region], which decide tests")

  // MARK: Chances

  /// A failure that can lose writes tests a guarantee only in a run that lost some, on keys that others write too.
  /// A rule that one lost write can break has no such test, because clients rarely ask for that key again.
  private static func requireLossWhereItIsPossible(_ guarantee: Guarantee, _ samples: [Sample])
    throws(LackOfEvidence)
  {
    for sample in samples where sample.canLoseWrites {
      let isTested = samples.contains {
        $0.failure == sample.failure && $0.evidence.hasLostWrites
          && $0.load.races.writes >= fewestRaces
      }
      guard !isTested || guarantee.isBrokenByAnyLoss else { continue }
      throw LackOfEvidence(
        reason: "a failure can lose acknowledged writes, which may break it. To accept that, set "
          + "failures.\(sample.failure?.kind.rawValue ?? "region").consistency: []", run: sample)
    }
  }

  /// A failure on a sample counts too, because its cell checks the capacity and the exposure for the real load.
  private static func atRealLoad(_ samples: [Sample]) throws(LackOfEvidence) -> [Sample] {
    let real = samples.filter { $0.evidence.isAtRealLoad || $0.failure != nil }
    if real.isEmpty {
      throw LackOfEvidence(
        reason: "it was tested only on a sample of the load. decide runs the real load")
    }
    return real
  }

  private static func observed(failures: [Sample]) throws(LackOfEvidence) -> RequirementEvidence {
    if failures.isEmpty { throw sparedPrimary }
    return try observed(failures.count, "failure")
  }

  private static func observed(races: KeyPath<Races, Int>, _ unit: String, _ samples: [Sample])
    throws(LackOfEvidence) -> RequirementEvidence
  {
    let count = samples.reduce(0) { $0 + $1.load.races[keyPath: races] }
    guard count >= fewestRaces else {
      throw LackOfEvidence(
        reason: "the design does not promise it, and the runs had \(count) of the "
          + "\(fewestRaces) \(unit)s that would test it. decide adds contention, "
          + "if the workload lets requests race")
    }
    return try observed(count, unit)
  }

  private static func observed(_ chances: Int, _ unit: String) throws(LackOfEvidence)
    -> RequirementEvidence
  {
    if chances == 0 { throw LackOfEvidence(reason: "no \(unit) tested it. Raise duration") }
    return RequirementEvidence(level: .observed, chances: chances, unit: unit)
  }
}

extension Sample {
  /// Whether the run's faults would have lost acknowledged writes if clients had written continuously.
  package var canLoseWrites: Bool {
    self[.rpoExposure].map { $0 > 0 } ?? !evidence.promisesCoverLoss
  }
}
