// Short runs that show a swarm how a strategy behaves, so that it draws faults that the strategy can feel. They work for the
// strategies of other packages too.

import Analysis
import Histories
import Recordings
import Running
import ScenarioFile
import Simulation

/// What a few short runs of a scenario showed.
struct Pilot: Sendable {
  /// The kinds of messages that the strategy sends.
  private(set) var messages: [String] = []
  /// How the strategy elects a primary. Nil if it holds no elections.
  private(set) var elections: Elections?
  /// The longest time that a failover took, in milliseconds. Nil if no primary was replaced.
  private(set) var failover: Int?
  /// Whether any replica has said that it is the primary.
  private(set) var hasPrimary: Bool = false
  /// The kinds of fault that change nothing for the strategy.
  private(set) var ignoredFaults: [String] = []
  /// The reason why the pilot runs ended early. The swarm then draws faults without their findings.
  private(set) var failure: String?

  private static let orders: [String] = [
    "promote", "switch-over", "fail-over", "add-member", "remove-member", "move-tablet",
  ]

  init(_ scenario: Scenario) {
    if let node = scenario.externalStrategy {
      ignoredFaults = Self.orders + node.ignoredFaults(overTCP: scenario.network.tcp != nil)
    }
    do { try watch(scenario) } catch { failure = error.reasonOfFailure }
  }

  private mutating func watch(_ scenario: Scenario) throws {
    // A script fixes the load and the duration, so it has no short form.
    guard scenario.script == nil else { return }
    let run: Run = try watchFailovers(scenario, seconds: 1)
    // A node that has hung would hang in each further run.
    guard run.isBugFree else { return }
    hasPrimary = !run.roles.isEmpty
    if failover == nil, hasPrimary { try watchFailovers(scenario, seconds: 4) }
    if scenario.externalStrategy == nil {
      try findIgnoredFaults(scenario)
    } else if !hasPrimary {
      try watchStart(scenario, after: run)
    }
  }

  private static func shortened(
    _ scenario: Scenario, to duration: String, operations: Int, _ faults: [String]
  ) throws(ScenarioError) -> Scenario {
    try scenario.derived(
      for: .pilot, faults: faults,
      and: ["duration=\(duration)", "workload.operations=\(operations)"])
  }

  /// The primary is lost twice, for five units of time each.
  @discardableResult private mutating func watchFailovers(_ scenario: Scenario, seconds unit: Int)
    throws -> Run
  {
    let faults: [String] = [
      "{at: \(2 * unit)s, for: \(5 * unit)s, isolate: primary}",
      "{at: \(10 * unit)s, for: \(5 * unit)s, crash: primary}",
    ]
    var options = RunOptions.forDecisions
    options.recordsCoverage = true
    options.probesRecovery = false
    options.testsFailingNodes = false
    let short: Scenario = try Self.shortened(scenario, to: "\(16 * unit)s", operations: 100, faults)
    let result: RunResult = try Runner.run(short, seed: 2, options)
    let run: Run = result.run
    let failovers: [Int] = run.faults.compactMap { fault in
      let (begin, end) = (run.start + (fault.at - .zero), run.start + (fault.until - .zero))
      return run.roles.first { $0.isPrimary && $0.at > begin && $0.at < end }.map {
        1 + Int(($0.at - begin).nanoseconds / 1_000_000)
      }
    }
    messages = (result.coverage?.kinds ?? []).filter { !$0.isEmpty }
    failover = failovers.max()
    elections = try Elections(in: run, of: short, milliseconds: failovers.min())
    return run
  }

  /// A node that never names a primary may still elect one. Its first election then stands for a failover.
  private mutating func watchStart(_ scenario: Scenario, after run: Run) throws {
    func firstWrite(in run: Run) -> Instant? {
      let history: History = run.history
      return (0..<history.count).filter {
        history.completions[$0] == .ok && history.functions[$0] != .read
          && history.returns[$0] < run.loadEnded.nanoseconds
      }.map { Instant(nanoseconds: history.returns[$0]) }.min()
    }
    guard firstWrite(in: run) ?? .never > run.start + .seconds(1) else { return }
    let sparse: Scenario = try scenario.derived(
      for: .pilot,
      and: [
        "duration=20s", "workload.clients-per-region=1", "workload.rate=null",
        "workload.think=500ms",
      ])
    let served: Instant? = firstWrite(in: try Runner.run(sparse, seed: 2, .forSearching).run)
    if let served { failover = Int(served.nanoseconds / 1_000_000) }
  }

  /// An order is ignored if the regions send the same bytes without it. Wall clocks are ignored if no replica reads one.
  private mutating func findIgnoredFaults(_ scenario: Scenario) throws {
    func recording(_ faults: [String]) throws -> Recording {
      let short: Scenario = try Self.shortened(scenario, to: "1s", operations: 10, faults)
      return try SimulatedRun(measuring: short, seed: 2, .forSearching, notice: nil).recording
    }
    guard let usual = try recording([]).simulation?.links.map(\.bytes) else { return }
    let regions = scenario.topology.regions.suffix(2).map { Setting.word($0).flow }
    ignoredFaults = try Self.orders.filter { order in
      let targets = order == "move-tablet" ? ["any"] : regions
      return try recording(targets.map { "{at: 10ms, \(order): \($0)}" }).simulation?.links.map(
        \.bytes) == usual
    }
    // A member that was removed can join again.
    if !ignoredFaults.contains("remove-member") { ignoredFaults.removeAll { $0 == "add-member" } }
    if try recording(["{at: 0s, clock-step: all, by: 1ms}"]).faults.first?.effect == 0 {
      ignoredFaults.append("clock-step")
    }
  }
}
