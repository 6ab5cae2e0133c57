// Coverage marks: each strategy has some, names all that it reaches, and random faults reach most of them.

import Reports
import Scenarios
import TestSupport
import Testing

@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct MarkTests {
  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 2,
      of: [
        "{kind: raft, retain: 20}", "{kind: certification, retain: 20}",
        "{kind: commit-wait, shards: 2}", "{kind: chain, reads: clean}", "{kind: crdt}",
        "{kind: crdt, exchange: delta}",
        "{kind: quorum, linearizable: true, compare-and-set: paxos}",
        "{kind: quorum, n: 2, sloppy: true, anti-entropy: 1s}",
        "{kind: async-primary, failover: automatic, failback: reapply, retain: 50}",
      ]))
  func randomFaultsReachMost(strategy: String) throws {
    let text = """
      regions: [us, eu, asia]
      network: {latency: 20ms}
      strategy: \(strategy)
      workload: {kind: register, keys: 3, clients-per-region: 3, think: 30ms}
      duration: 10s
      """
    let scenario = try #require(try Scenario.load(Array(text.utf8), file: "s.yaml").first)
    let swarm = Swarm(scenario)
    var options = RunOptions.forSearching
    options.checksOnlyRequired = true
    let marks = Set(scenario.strategy.strategy.marks)
    var reached: Set<String> = []
    for seed in UInt64(1)...20 {
      let drawn = swarm.scenario(swarm.variation(seed)).scenario
      reached.formUnion(try Runner.run(drawn, seed: seed, options).run.marks.keys)
    }
    #expect(!marks.isEmpty && reached.isSubset(of: marks), "\(reached.subtracting(marks))")
    #expect(reached.count * 2 >= marks.count, "only \(reached) of \(marks)")
  }

  /// A file of results says which marks none of its runs has reached.
  @Test func theReportNamesWhatNeverHappened() throws {
    let text = """
      name: two calm regions
      regions: [a, b]
      strategy: {kind: raft}
      workload: {kind: register}
      duration: 1s
      """
    let scenarios = try Scenario.load(Array(text.utf8), file: "s.yaml")
    let plan = SweepPlan(
      scenarios, file: "s.yaml", settings: [], tool: "1", sample: "1", firstSeed: 1, seeds: 1)
    let file = try ResultsFile(creating: Scratch.path(), plan)
    var options = RunOptions()
    options.store = .memory
    try file.add(RunRecord(try Runner.run(scenarios[0], seed: 1, options).run))
    let report = try ResultsReport(try ResultsFile(path: file.path)).document().text(
      TextStyle(showsDetails: true))
    let first = "no run reached\n  an election ends without a leader\n"
    #expect(report.contains(first), "\(report)")
  }
}
