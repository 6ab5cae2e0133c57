// Programs that use the library with nothing but `import Splitbrain`.

import Splitbrain
import TestSupport
import Testing

@Suite struct EmbeddingTests {
  @Test(.slow) func aScenarioFileRuns() throws {
    let path = Repository.root.appendingPathComponent("scenarios/bank.yaml").path
    let scenario = try Scenario.load(path: path)[0]
    let run = try Runner.run(scenario, seed: 7).run
    #expect(run.verdict == .holds)
    #expect(run.measures.service.availability > 0.5)
    #expect(run.checks.map(\.name).contains("bank"))
    #expect(run.history.count > 100)
  }

  @Test(.slow) func theVariantsOfAFileAreCompared() throws {
    let page = Scratch.path(".html")
    let shop = try Scratch.file(
      """
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 2, clients-per-region: 1, think: 100ms}
      duration: 2s
      requirements: {write-p99: 10ms}
      variants: [{name: primary}, {name: local writes, strategy: {kind: crdt}}]
      """)
    let designs = try Scenario.load(path: shop).map { Candidate($0) }
    let comparison = try Comparison(running: designs, seeds: 1...3)
    try comparison.html.write(toFile: page, atomically: true, encoding: .utf8)

    #expect(comparison.decision.winner?.name == "local writes")
    #expect(try String(contentsOfFile: page, encoding: .utf8).contains("local writes"))
  }
}
