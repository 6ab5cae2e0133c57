// Programs that use the library with nothing but `import Splitbrain`.

import Splitbrain
import TestSupport
import Testing

@Suite struct EmbeddingTests {
  @Test(.slow) func aScenarioFileRuns() throws {
    let path = TidyTests.root.appendingPathComponent("scenarios/bank.yaml").path
    let scenario = try Scenario.load(path: path)[0]
    let run = try Runner.run(scenario, seed: 7).run
    #expect(run.verdict == .holds)
    #expect(run.measures.availability > 0.5)
    #expect(run.checks.map(\.name).contains("bank"))
    #expect(run.history.count > 100)
  }

  @Test func theReadmesExample() throws {
    let page = Scratch.path(".html")
    let shop = try CommandLineTests.file(
      """
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 2, clients-per-region: 1, think: 100ms}
      duration: 2s
      requirements: {write-p99: 10ms}
      variants: [{name: primary}, {name: local writes, strategy: {kind: crdt}}]
      """)
    var printed = ""
    func print(_ line: String) { printed = line }

    let designs = try Scenario.load(path: shop).map { Candidate($0) }
    let comparison = try Comparison(running: designs, seeds: 1...3)
    print(comparison.decision.winner?.name ?? "No design is recommended.")
    try comparison.html.write(toFile: page, atomically: true, encoding: .utf8)

    #expect(printed == "local writes")
    #expect(try String(contentsOfFile: page, encoding: .utf8).contains("local writes"))
    let readme = try String(contentsOfFile: "\(TidyTests.root.path)/README.md", encoding: .utf8)
    let source = try String(contentsOfFile: #filePath, encoding: .utf8)
    let example = readme.split(separator: "```swift\n")[1].prefix { $0 != "`" }
      .replacing("\"shop.yaml\"", with: "shop").replacing("\"decision.html\"", with: "page")
    #expect(example.split(separator: "\n").filter { !source.contains($0) } == [])
  }
}
