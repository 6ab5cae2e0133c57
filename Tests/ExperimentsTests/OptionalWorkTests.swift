// Optional work has a budget, and its shortcuts do not change a result.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct OptionalWorkTests {
  private static let blindWrites = """
    regions: [a, b, c]
    network: {latency: 40ms}
    strategy: {kind: quorum, r: 1, w: 1}
    workload: {kind: register, keys: 1, clients-per-region: 2, rate: 30/s, mix: {write: 1}}
    duration: 12s
    """

  @Test(.slow) func aRunOverItsBudgetIsAbandoned() throws {
    let plain = try run(Self.blindWrites)
    var options = RunOptions.forSearching
    options.workLimit =
      2 * simulationWork(events: plain.events, bytes: plain.measures.network.bytes)
    #expect(try Runner.run(load(Self.blindWrites)[0], seed: 1, options).run.digest == plain.digest)
    // Every write carries all earlier ones.
    let siblings = try load(Self.blindWrites, ["strategy.conflicts=siblings"])[0]
    #expect(throws: OverBudget.self) { try Runner.run(siblings, seed: 1, options) }
  }

  @Test func shrinkRoundsTimesWithinItsLimitOfRuns() throws {
    let text = """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, fencing: false}
      workload: {kind: register}
      duration: 9s
      faults: [{at: 1234567us, for: 6421ms, isolate: a}]
      script: [{at: 2318765432ns, client: a/0, op: write, value: 1}]
      """
    var shrinker = try #require(
      try Shrinker(load(text)[0], seed: 1, check: "no-lost-writes", threads: 1))
    shrinker.shrink(runs: 30)
    #expect(shrinker.runs <= 30 && !shrinker.isSmallest)
    #expect(!shrinker.best.document.contains(/\d{3}/), "\(shrinker.best.document)")
  }
}
