// The same anomaly can have different causes. A shrinker that keeps only the anomaly can turn a bug into a loss that the strategy
// never promised to prevent, or into a run that merely ended too early.

import Analysis
import Running
import ScenarioFile

/// The conditions that make a violation a finding. A smaller run must meet each condition that the original run met.
struct Circumstances: Sendable {
  private let check: String
  private let wasPromised: Bool
  private let keptAssumptions: Bool
  private let quiesced: Bool
  /// A run without an answered request misses a limit on throughput for no reason of interest.
  private let served: Bool

  init(of signature: Signature, in run: Run, _ scenario: Scenario) throws {
    check = signature.check
    wasPromised = try Self.isPromised(check, in: run, scenario)
    keptAssumptions = !run.brokeAssumptions
    quiesced = run.unfinished.isEmpty
    served = signature.kind != .check && run.measures.ok > 0
  }

  /// Returns whether a run that shows the anomaly meets the conditions too.
  func hold(in run: Run, _ scenario: Scenario) throws -> Bool {
    if keptAssumptions, run.brokeAssumptions { return false }
    if served, run.measures.ok == 0 { return false }
    if quiesced, !run.unfinished.isEmpty { return false }
    return try !wasPromised || Self.isPromised(check, in: run, scenario)
  }

  /// An expectation hides whether a guarantee is also promised, so the run is repeated without expectations in that case.
  private static func isPromised(_ name: String, in run: Run, _ scenario: Scenario) throws -> Bool {
    func basis(in run: Run) -> Check.Basis? { run.checks.first { $0.name == name }?.basis }
    guard basis(in: run) == .expected else { return basis(in: run) == .promised }
    let again = try Runner.run(scenario.derived(for: .unpredicted), seed: run.seed, .forSearching)
    return basis(in: again.run) == .promised
  }
}
