// What a run leaves behind: everything reports need, and nothing of the world.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Support

/// The result of checking one guarantee, invariant or metric in a run.
public struct Check: Sendable {
  /// The reason why the check ran.
  package enum Basis: String, Sendable {
    /// The strategy promises the guarantee with its current options.
    case promised
    /// The scenario states the expected result.
    case expected
    /// The result is only reported, and does not affect the run's verdict.
    case observed
  }
  /// The kind of property that is checked.
  package enum Subject: String, Sendable {
    /// A consistency guarantee or a SQL invariant.
    case guarantee
    /// A limit on a metric, or the steps of a runbook.
    case figure
    /// The check that the run is conclusive.
    case evidence
  }
  /// The name of the guarantee, invariant or metric.
  public let name: String
  /// The kind of property that is checked.
  package let subject: Subject
  /// The reason why the check ran.
  package let basis: Basis
  /// The expected result, such as "holds", "violated" or "< 30s"; empty if nothing is expected or promised.
  package let expectation: String
  /// The actual result, with its counterexamples. A rule is also violated if it healed, or if a search found a conflict.
  public let verdict: Verdict
  /// Whether the result matches the expectation. An expected violation that occurs gives `holds`.
  public let outcome: Validity
  /// Why it matters to the user.
  package var role: RunFindings.Role = .other
  /// Describes the operation that the preset lacks and its product has, if that made the verdict unknown.
  var lackedOperation: String?

  /// The verdict's explanation, for a sentence that already names the check.
  package var detail: String {
    let opensWithName: Bool = verdict.anomalyCount == 1 && verdict.anomalies.first?.name == name
    return opensWithName ? verdict.detail : verdict.explanation
  }
}

/// The arguments of `splitbrain run`, besides the variant and the seed.
package struct RunSource: Sendable, Decodable {
  package let file: String
  package let settings: [String]
  package let blackBox: Bool

  package init(file: String, settings: [String], blackBox: Bool) {
    self.file = file
    self.settings = settings
    self.blackBox = blackBox
  }
}

/// The result of one scenario with one seed.
public struct Run: Sendable {
  /// The scenario's name.
  public let scenario: String
  /// The variant's name, if its file has any.
  public let variant: String?
  /// The kind of strategy.
  public let strategy: String
  /// The seed from which all randomness of the run was derived.
  public let seed: UInt64
  /// A hash of all events, the history and the final databases. Equal runs have the same digest on every machine.
  public let digest: String
  /// The run's regions, to which `history.regions` and `roles` refer.
  package let topology: Topology
  /// The kind of workload.
  public let workload: String
  /// The clients' operations and their results.
  public let history: History
  /// The results of all checks.
  public internal(set) var checks: [Check]
  /// The guarantees that the strategy promises and this workload cannot test.
  package let unjudged: [Guarantee]
  /// What the scenario requires of a design. `requirementResults` checks them.
  package let requirements: [Requirement]
  /// The metrics of a run.
  public let measures: Measures
  /// Discarded changes, stopped links and the outcomes of transactions; nil unless the workload is SQL.
  package let sql: (any SQLFindings)?
  /// The injected faults and their effects.
  package let faults: [FaultReport]
  /// The time of the first operation. Times in `history` and `roles` count from boot, and reports count from this
  /// instant.
  package let start: Instant
  /// When clients stopped: after that all faults end, and the regions are compared.
  package let loadEnded: Instant
  /// The times at which each region started or stopped acting as primary.
  package let roles: [RoleChange]
  /// The coverage marks that its strategy has reached, each with when that was first.
  package let marks: [String: Instant]
  /// What such a system would cost. It is nil unless the scenario has `cost`.
  public var bill: Bill? { measures.bill }
  /// The length of the run in simulated time.
  package let simulated: Duration
  /// The number of simulation events that were processed.
  package let events: Int
  /// Wall time of the run and of its checks; never part of any verdict.
  package let wallSeconds: Double
  /// The wall time of the checks, in seconds.
  package let checkSeconds: Double
  /// Why the run did not quiesce within its bound; empty if it did.
  package let unfinished: [String]
  /// Internal errors of Splitbrain during the run. If there are any, the verdicts are unreliable.
  package let defects: [String]
  /// Bugs in the strategy's own code. If there are any, the verdicts do not describe the intended design.
  package let strategyBugs: [StrategyBug]
  /// The preset that its strategy comes from.
  package var preset: PresetUse?
  /// Whether its strategy should have at most one primary at a time.
  package var hasOnePrimary: Bool = false
  /// The checks whose result the scenario's `expect:` states.
  package var statedChecks: Set<String> = []
  /// The assumptions of the strategy that the run broke.
  package var brokenAssumptions: [BrokenAssumption] = []
  /// The arguments that repeat the run. Only a saved report has them.
  package var source: RunSource?
  /// Whether the survivors of a permanent failure cannot serve some key.
  var hasUnreadableKeys: Bool = false
  /// Whether its nodes do not report their data.
  var hidesData: Bool = false
  /// The facts that the evidence for its requirements rests on.
  @Indirect package var evidence: RunEvidence = RunEvidence()
  /// The parts of the input that the run did not model as written.
  package var gaps: [InputGap] = []
  /// The scenario, from which the run can be repeated. It is in an array, so that copying a run stays cheap.
  package var origin: [Scenario] = []
  /// The conflicts that a search found for rules that the run did not break.
  package internal(set) var conflicts: [ReplayedConflict] = []
  /// Whether it missed a requirement, and no other design ran that could meet them.
  package var failsRequirements: Bool = false

  /// The worst outcome of all checks, which is `holds` if everything was as expected. It is unknown if nothing was
  /// checked, or if `isBugFree` is false.
  ///
  /// It is the exit status of `splitbrain run` for this design, so a missed requirement violates it, and an expected
  /// violation does not. A test should call `scorecard.require()`, which fails on all harm.
  public var verdict: Validity { failsRequirements && isBugFree ? .violated : outcomeOfChecks }

  /// The same without the requirements.
  package var outcomeOfChecks: Validity {
    RunFindings.outcome(of: checks.map(\.outcome), isBugFree: isBugFree)
  }

  /// The name of the design in reports.
  package var designName: String { variant ?? strategy }

  /// Whether the number of lost writes is known.
  package var tellsLostWrites: Bool { measures.data.unknownLosses == nil }

  /// A metric as the run measured it. Without faults there is no RPO.
  package func value(of measure: Measure) -> Double? {
    measure == .rpo && faults.isEmpty ? nil : measures[measure]
  }

  /// The number of lost writes, or 0 if it is unknown.
  package var knownLostWrites: Int { tellsLostWrites ? measures.lostAcknowledgedWrites : 0 }

  /// Whether something happened that its strategy need not survive.
  package var brokeAssumptions: Bool { !brokenAssumptions.isEmpty }

  /// Whether the run had no internal error and no strategy bug, so that its verdicts and metrics are reliable.
  package var isBugFree: Bool { defects.isEmpty && strategyBugs.isEmpty }

  /// One message for each internal error and strategy bug, with the run's name and seed.
  package var complaints: [String] {
    let run = "\(variant ?? scenario), seed \(seed)"
    return defects.map { "internal error in splitbrain: \(run): \($0)" }
      + strategyBugs.map { "bug in strategy \(strategy): \(run), \($0.description(from: start))" }
  }
}
