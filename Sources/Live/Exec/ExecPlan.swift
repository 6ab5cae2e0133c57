// Reads a scenario for `exec`, and the faults that a program requests.

import ArgumentParser
import Running
import ScenarioFile
import Simulation
import SplitbrainCommand

/// A scenario whose workload is a program.
struct ExecPlan: Sendable {
  let live: LivePlan
  /// The time within which faults are scheduled, since the length of the run is not known.
  let horizon: Duration
  /// The user's rules, which the servers evaluate on the program's tables.
  let invariants: [Invariant]

  /// The sections that the program replaces.
  private static let ignoredSections: [String] = [
    "workload", "script", "expect", "requirements", "failures", "operator", "homes",
  ]

  init(path: String, settings: [String], variant: String?) throws {
    // The reader would check the faults and invariants against a duration and a schema that the program replaces. It would also refuse
    // the lag of a synchronous standby, which the proxy can add and the simulator cannot.
    var trees: [String?: Setting] = [:]
    let all = try CommandSupport.load(path, settings: settings, variant: variant) { name, tree in
      trees[name] = tree
      guard !tree.entries.isEmpty else { return tree }
      let used: Setting = tree.without(Self.ignoredSections + ["faults", "invariants"])
      guard let strategy = tree["strategy"], !strategy.entries.isEmpty else { return used }
      return used.with("strategy", strategy.without(["lag"]))
    }
    guard all.count == 1, let loaded = all.first, let written = trees[loaded.variant] else {
      throw ValidationError(
        "add --variant, with one of \(all.compactMap(\.variant).joined(separator: ", "))")
    }
    let problems = Problems()
    let ignored = Self.ignoredSections.filter { written[$0] != nil }
    var scenario: Scenario
    do {
      scenario = try loaded.changed(to: loaded.source.without(ignored), by: ["duration=1ms"])
    } catch {
      throw LiveError.refused(error.problems)
    }
    horizon = max(loaded.duration, .seconds(3_600))
    if let faults = written["faults"], !faults.isNull, !faults.plain.isEmpty {
      scenario.faults = FaultPlan.list(
        faults, scenario.catalog, topology: scenario.topology, duration: horizon, problems)
    }
    if let rules = written["invariants"], !rules.isNull {
      invariants = Invariant.list(rules, schema: "", topology: scenario.topology, problems)
    } else {
      invariants = []
    }
    var names: Set<String> = []
    for invariant in invariants where !names.insert(invariant.name).inserted {
      problems.report(invariant.mark, "invariants: '\(invariant.name)' is used twice; rename one")
    }
    let strategy = EmbeddedPreset.resolved(
      written["strategy"] ?? written, in: scenario.topology, problems)
    var options = Options(strategy, topology: scenario.topology, problems: problems)
    let lag = options.latency("lag", default: nil, "")
    let live = LivePlan(scenario, runsProgram: true, lag: lag, problems)
    if live?.product == .etcd {
      problems.report(
        written["strategy"]?.mark ?? written.mark,
        "strategy: exec needs a PostgreSQL preset, such as postgres-streaming")
    }
    var variables: Set<String> = []
    for region in scenario.source["regions"]?.elements ?? [] {
      let name = UserProgram.variable(of: region.plain)
      if !variables.insert(name).inserted {
        problems.report(region.mark, "regions: two regions would share \(name); rename one")
      }
    }
    guard let live, problems.all.isEmpty else { throw LiveError.refused(problems.all) }
    self.live = live
    if !ignored.isEmpty {
      CommandSupport.error("\(path): warning: exec ignores \(ignored.joined(separator: ", "))")
    }
  }

  /// The simulation has no load and no faults. It only chooses the first primary.
  func makeTestbed(for database: ApplicationDatabase) throws -> Testbed {
    var scenario = live.scenario
    scenario.faults = []
    scenario.script = []
    var options = RunOptions()
    options.store = .memory
    return Testbed(
      plan: live, prediction: try SimulatedRun(scenario, seed: scenario.seed, options).recording,
      workspace: try Workspace(), proxy: Proxy(scenario, seed: scenario.seed, clock: RunClock()),
      application: database)
  }

  /// Reads the argument of `fault`, with or without braces, as a fault that starts at an offset.
  func fault(_ text: String, at offset: Duration) throws -> FaultPlan {
    let problems = Problems()
    let isComplete = text.hasPrefix("{") || text.contains("\n")
    guard text.contains(": "),
      let entry = SettingParser.parse(Array((isComplete ? text : "{\(text)}").utf8), problems)
    else {
      problems.report(
        Mark(line: 1, column: 1),
        "expected heal, or a fault such as 'isolate: \(live.scenario.topology.regions[0])'")
      throw LiveError.refused(problems.all)
    }
    let timing = ["at", "every", "from", "until"]
    for key in timing where entry[key] != nil {
      problems.report(
        entry.mark, "\(key): this fault starts at once; schedule one in the scenario's faults")
    }
    let plans = FaultPlan.list(
      Setting(.list([entry.without(timing).with("at", .word("\(offset)"))])), live.scenario.catalog,
      topology: live.scenario.topology, duration: horizon, problems)
    live.check(plans, problems)
    guard let plan = plans.first, problems.all.isEmpty else {
      throw LiveError.refused(problems.all)
    }
    return plan
  }
}
