// Shrinking: the same anomaly from fewer operations, in a file that shows it again.

import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Experiments
@testable import ScenarioFile

@Suite struct ShrinkerTests {
  private static let unfenced = SharedScenarios.unfenced

  private func shrunk(threads: Int) throws -> Shrinker {
    let scenario = try Scenario.load(Array(Self.unfenced.utf8), file: "unfenced.yaml")[0]
    var shrinker = try #require(
      try Shrinker(scenario, seed: 5, check: "no-lost-writes", threads: threads))
    shrinker.shrink(runs: 3_000)
    return shrinker
  }

  @Test(.slow) func whatIsLeftShowsTheSame() throws {
    let shrinker = try shrunk(threads: 2)
    let best = shrinker.best
    #expect(best.size.faults == 1 && best.size.operations == 1, "\(best.document)")
    #expect(best.size < shrinker.first.size)
    let again = try Scenario.load(Array(best.document.utf8), file: "small.yaml")[0]
    let run = try Runner.run(again, seed: again.seed).run
    #expect(run.verdict == .holds, "it expects what it shows")
    #expect(run.signatures.contains(shrinker.signature))
    #expect(try shrunk(threads: 1).best.document == best.document, "on any number of cores")
  }

  /// The writes of the last 500 ms are lost in the failover.
  private static func lagging(strategy: String = "kind: async-primary", pace: String) -> String {
    """
    regions: [a, b, c]
    strategy: {\(strategy), failover: automatic, lease: 500ms, heartbeat: 100ms, lag: 500ms, batch: 50}
    workload: {kind: set, keys: 1, clients-per-region: 1, mix: {insert: 1}, \(pace)}
    duration: 4s
    faults: [{at: 1s, for: 2s, outage: a}]
    """
  }

  private func shrunk(_ text: String, runs: Int, simplifiesStrategy: Bool = false) throws
    -> Shrinker
  {
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    var shrinker = try #require(
      try Shrinker(scenario, seed: 1, check: "no-lost-writes", threads: 1))
    shrinker.simplifiesStrategy = simplifiesStrategy
    shrinker.shrink(runs: runs)
    return shrinker
  }

  @Test(.slow, arguments: ["kind: async-primary", "preset: postgres-patroni-async"])
  func keepsTheStrategyAndTheTemporaryOutage(strategy: String) throws {
    let shrinker = try shrunk(Self.lagging(strategy: strategy, pace: "think: 100ms"), runs: 500)
    let (first, best) = (shrinker.first.scenario, shrinker.best.scenario)
    #expect(shrinker.best.size.operations == 1, "\(shrinker.best.document)")
    #expect(best.source["strategy"]?.flow == first.source["strategy"]?.flow)
    #expect(best.faults.map(\.isPermanent) == [false], "\(shrinker.best.document)")
  }

  @Test(.slow) func simplifiesTheStrategyOnRequest() throws {
    let shrinker = try shrunk(
      Self.lagging(pace: "think: 100ms"), runs: 500, simplifiesStrategy: true)
    #expect(shrinker.best.scenario.source["strategy"]?["batch"] == nil)
  }

  @Test(.slow) func anOpenLoopLoadShrinksAndReplays() throws {
    let shrinker = try shrunk(Self.lagging(pace: "rate: 20/s"), runs: 300)
    let first = shrinker.first
    let scripted = try first.scenario.changed(to: first.scenario.scripted(first.turns, seed: 1))
    #expect(scripted.script?.allSatisfy { $0.arrival != nil } == true)
    let replayed = try Runner.run(scripted, seed: 1, .forSearching).run.history
    // Each further connection becomes a client of the script, which changes only the numbers of the processes.
    #expect(replayed.calls == first.history.calls && replayed.returns == first.history.returns)
    #expect(replayed.values == first.history.values)

    let document = shrinker.best.document
    #expect(shrinker.best.scenario.script?.count == 1 && !document.contains("never started"))
    let again = try Scenario.load(Array(document.utf8), file: "small.yaml")[0]
    let run = try Runner.run(again, seed: again.seed, .forSearching).run
    #expect(run.shows(shrinker.signature))
    #expect(run.history.jsonLines() == shrinker.best.history.jsonLines())
  }

  /// A lost write after a change that waives the promise would have another cause.
  @Test(arguments: [
    ("faults=[]", true), ("faults=[{at: 500ms, outage: [a, b]}]", false),
    ("faults=[{at: 500ms, fail-over: b}]", false), ("strategy.acknowledge=local", false),
  ])
  func aPromiseStaysAPromise(change: String, isAccepted: Bool) throws {
    let text = """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, acknowledge: one}
      workload: {kind: set, keys: 1, clients-per-region: 1, think: 200ms}
      duration: 2s
      expect: {no-lost-writes: violated}
      """
    let original = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    var circumstances = try Circumstances(
      of: Signature(check: "no-lost-writes", anomaly: "lost-write"),
      in: try Runner.run(original, seed: 1, .forSearching).run, original)
    let changed = try original.changed(by: [change])
    let run = try Runner.run(changed, seed: 1, .forSearching).run
    let hasOwnBug = try circumstances.hasOwnBug(changed, seed: run.seed)
    #expect(try (circumstances.hold(in: run, changed) && !hasOwnBug) == isAccepted)
  }

  @Test(.slow) func whatDidNotBreakIsNotShrunk() throws {
    let scenario = try Scenario.load(Array(Self.unfenced.utf8), file: "unfenced.yaml")[0]
    #expect(try Shrinker(scenario, seed: 5, check: "converged", threads: 1) == nil)
    #expect(throws: UnknownCheck.self) {
      try Shrinker(scenario, seed: 5, check: "bank", threads: 1)
    }
  }

  @Test(arguments: [
    ("[a, b, c]", ["[c]", "[a, b]", "[b, c]", "[a, c]", "[a, b]"]),
    ("{x: 8s}", ["{}", "{x: 1s}", "{x: 4s}", "{x: 7s}"]),
    ("5020ms", ["5s", "6s", "1ms", "2510ms"]),
    ("{name: 8, kind: crdt}", []),
  ])
  func oneThingLess(_ text: String, _ simpler: [String]) throws {
    let setting = try #require(SettingParser.parse(Array(text.utf8), Problems()))
    #expect(setting.simpler().map(\.flow) == simpler)
  }
}
