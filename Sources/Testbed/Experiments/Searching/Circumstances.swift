// The same anomaly can have different causes. A shrinker that keeps only the anomaly can turn a bug into a loss that the strategy
// never promised to prevent, into a run that merely ended too early, or into a script that breaks its rule under every design.

import Analysis
import Checking
import Running
import ScenarioFile
import Simulation

/// The conditions that make a violation a finding. A smaller run must meet each condition that the original run met.
struct Circumstances: Sendable {
  private let check: String
  private let wasPromised: Bool
  private let keptAssumptions: Bool
  private let quiesced: Bool
  /// A run without an answered request misses a limit on throughput for no reason of interest.
  private let served: Bool
  private let healed: Bool
  private let wasUnmetAtStart: Bool
  /// Nil unless the anomaly is that of a SQL rule.
  private let original: (scenario: Scenario, seed: UInt64)?
  /// Whether the original breaks its rule under a serial design, in the forms for which that is known.
  private var originalBreaks: [Derivation: Bool] = [:]

  init(of signature: Signature, in run: Run, _ scenario: Scenario) throws {
    check = signature.check
    wasPromised = try Self.isPromised(check, in: run, scenario)
    keptAssumptions = !run.brokeAssumptions
    quiesced = run.unfinished.isEmpty
    served = signature.kind != .check && run.measures.requests.ok > 0
    let found: Check? = run.checks.first { $0.name == signature.check }
    healed = found?.verdict.reading?.course == .healed
    wasUnmetAtStart = found?.verdict.reading?.course == .unmetAtStart
    let isSQLRule: Bool = scenario.tableWorkload != nil && found?.isRule == true
    original = isSQLRule ? (scenario, run.seed) : nil
  }

  /// Returns whether a run that shows the anomaly meets the conditions too, apart from `hasOwnBug`.
  func hold(in run: Run, _ scenario: Scenario) throws -> Bool {
    if keptAssumptions, run.brokeAssumptions { return false }
    if served, run.measures.requests.ok == 0 { return false }
    if quiesced, !run.unfinished.isEmpty { return false }
    let course: Reading.Course? = run.checks.first { $0.name == check }?.verdict.reading?.course
    if !healed, course == .healed { return false }
    if !wasUnmetAtStart, course == .unmetAtStart { return false }
    return try !wasPromised || Self.isPromised(check, in: run, scenario)
  }

  /// Whether a smaller scenario has a bug of its own, which needs no concurrency.
  mutating func hasOwnBug(_ scenario: Scenario, seed: UInt64) throws -> Bool {
    guard let original else { return false }
    // The two forms are a scenario without its faults and with them.
    for form in [Derivation.otherFaults, .unpredicted] where originalBreaks[form] != true {
      guard try Self.breaksWhenSerial(check, in: scenario, as: form, seed: seed) else {
        if scenario.faults.isEmpty { break } else { continue }
      }
      originalBreaks[form] =
        try originalBreaks[form]
        ?? Self.breaksWhenSerial(check, in: original.scenario, as: form, seed: original.seed)
      if originalBreaks[form] == false { return true }
    }
    return false
  }

  /// Whether a rule also breaks if all transactions run in one order. Returns false if the scenario needs its own strategy.
  private static func breaksWhenSerial(
    _ name: String, in scenario: Scenario, as derivation: Derivation, seed: UInt64
  ) throws -> Bool {
    let serial: Scenario
    do {
      let base: Scenario = try scenario.derived(for: derivation)
      let raft: Setting = Setting(.map([])).with("kind", .word("raft"))
      serial = try base.applying(base.replacingStrategy(with: raft).changes)
    } catch { return false }
    return try Runner.run(serial, seed: seed, .forTrials).run.checks.contains {
      $0.name == name && $0.verdict.validity == .violated
    }
  }

  /// An expectation hides whether a guarantee is also promised, so the run is repeated without expectations in that case.
  private static func isPromised(_ name: String, in run: Run, _ scenario: Scenario) throws -> Bool {
    func basis(in run: Run) -> Check.Basis? { run.checks.first { $0.name == name }?.basis }
    guard basis(in: run) == .expected else { return basis(in: run) == .promised }
    var options: RunOptions = .forSearching
    options.checksRecovery = !scenario.invariants.contains { $0.name == name }
    options.explainsRules = false
    let again = try Runner.run(scenario.derived(for: .unpredicted), seed: run.seed, options)
    return basis(in: again.run) == .promised
  }
}
