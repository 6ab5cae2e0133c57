// The library gives the same answers and the same errors as the command line.

import Foundation
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct LibraryTests {
  static let settings: Setting = [
    "name": "orders", "regions": ["a", "b", "c"], "duration": "12s", "seed": 5,
    "strategy": ["kind": "async-primary", "failover": "automatic", "lag": "1s", "fencing": false],
    "workload": ["kind": "register", "keys": 20, "rate": "30/s"],
    "faults": [["at": "4s", "outage": "a"]],
  ]
  static let yaml = """
    name: orders
    regions: [a, b, c]
    duration: 12s
    seed: 5
    strategy: {kind: async-primary, failover: automatic, lag: 1s, fencing: false}
    workload: {kind: register, keys: 20, rate: 30/s}
    faults: [{at: 4s, outage: a}]
    """

  static func load(_ text: String) throws -> Scenario {
    try loadFirst(text, file: "orders.yaml")
  }

  @Test(.slow) func literalsGiveTheSameRunAsAFile() throws {
    let built = try Scenario(Self.settings)
    let digests = try [built, Self.load(Self.yaml), Self.load(built.yaml)].map {
      try Runner.run($0, seed: 3).run.digest
    }
    #expect(Set(digests).count == 1)
    #expect(built.seed == 5)
  }

  @Test(arguments: [
    ("strategy.kind", "async-primary", "raf"), ("workload.rate", "30/s", "fast"),
    ("faults.0.at", "4s", "four"), ("duration", "12s", "-1s"),
  ])
  func aBadValueThrowsTheErrorOfAFile(path: String, good: String, bad: String) throws {
    let inFile = try #require(throws: ScenarioError.self) {
      try Self.load(Self.yaml.replacing(good, with: bad))
    }
    let base = try Scenario(Self.settings)
    let inSwift = try #require(throws: ScenarioError.self) {
      try base.setting(path, to: "\(bad)", file: "main.swift", line: 7, column: 3)
    }
    let messages = inFile.lines.map { $0.replacing(/^orders.yaml:\d+:\d+/, with: "main.swift:7:3") }
    #expect(Set(inSwift.lines) == Set(messages))
  }

  @Test func aRepeatedKeyIsAnError() {
    #expect(throws: ScenarioError.self) {
      try Scenario(["regions": ["a"], "strategy": ["kind": "raft"], "seed": 1, "seed": 2])
    }
  }

  @Test func textStaysText() throws {
    let about = "a: [b] # \"c\"\n- d"
    let scenario = try Scenario(Self.settings)
    #expect(try scenario.setting("about", to: "\(about)").about == about)
    let error = #expect(throws: ScenarioError.self) { try scenario.setting("about", to: "\u{1b}") }
    #expect(error?.description.contains("about: contains control characters") == true)
  }

  @Test(.slow) func aComparisonHasTheMetricsOfItsRunsAndDecidesByThem() throws {
    let standby = try Scenario(Self.settings)
    let raft = try standby.setting("strategy", to: ["kind": "raft"])
    let comparison = try Comparison(["<standby>": standby, "raft": raft], seeds: 1...3)
    let lost = try (1...3).map {
      try #require(try Runner.run(standby, seed: $0).run.measures[.lostAcknowledgedWrites])
    }
    #expect(comparison["<standby>"]?[.lostAcknowledgedWrites].values == lost.sorted())
    #expect(lost.allSatisfy { $0 > 0 })
    #expect(comparison["raft"]?.verdict(on: "linearizable") == .holds)
    #expect(comparison["raft"]?.verdict(on: "no such guarantee") == .unknown)

    let required = try comparison.requiring(["rpo": "0s", "consistency": ["linearizable"]])
    #expect(required.decision.winner?.name == "raft")
    #expect(required.decision.ruledOut.map(\.candidate.name) == ["<standby>"])
    // The scenario has no prices, so its cost is unknown and cannot pass.
    #expect(try comparison.requiring(["cost": 100]).decision.winner == nil)
    for page in [comparison.html, required.html] {
      #expect(page.contains("&lt;standby&gt;") && !page.contains("<standby>"))
      #expect(!page.contains("splitbrain run"))
    }
    #expect(throws: ScenarioError.self) { try comparison.requiring(["rot": "1s"]) }
    #expect(throws: ComparisonError.self) { try Comparison(["a": raft, "a": raft], seeds: [1]) }
    #expect(throws: ComparisonError.self) { try Comparison(["a": raft], seeds: []) }
  }

  static let histories =
    (try? FileManager.default.contentsOfDirectory(
      atPath: Repository.root.path + "/docs/histories"))?.sorted() ?? []

  @Test(arguments: SampleSize.cases(oneIn: 4, of: histories), [nil, "auto"])
  func checkingAHistoryGivesTheAnswerOfTheCommand(name: String, model: String?) throws {
    let path = Repository.root.path + "/docs/histories/" + name
    var check = HistoryCheck()
    check.models = model.map { [$0] } ?? []
    let printed = try Tool.run(
      ["check", path, "--format", "json"] + (model.map { ["--model", $0] } ?? []))
    func timeless(_ json: String) -> String {
      json.replacing(/"\w*[sS]econds": ?[-+.\de]+/, with: "")
    }
    #expect(try timeless(check.run(path: path).json.text + "\n") == timeless(printed.output))
    #expect(printed.status == 1)
  }

  @Test func aMalformedHistoryThrowsTheErrorOfTheCommand() throws {
    let path = try Scratch.file("{\"process\": 1, \"f\": ", "jsonl")
    let error = try #require(throws: HistoryCheckError.self) { try HistoryCheck().run(path: path) }
    #expect(try Tool.run("check", path).errors == "\(error)\n")
  }

  @Test func operationIsOursBesideFoundation() {
    let type: Operation.Type = Operation.self
    #expect(String(reflecting: type) == "Histories.Operation")
  }

  @Test func theManualShowsTheExampleThatCIRuns() throws {
    func text(_ path: String) throws -> String {
      try String(contentsOf: Repository.root.appendingPathComponent(path), encoding: .utf8)
    }
    let example = try text("Examples/Sources/compare-designs/main.swift")
    #expect(try text("docs/library.md").contains("```swift\n\(example)```"))
    #expect(example.count { $0 == "\n" } < 35)
    // Indentation and line breaks aside, each block of the guide's first part is in a test that CI runs.
    let tests = try text("Examples/Tests/ExamplesTests/ShopTests.swift").filter { !$0.isWhitespace }
    let start = try text("docs/library.md").components(separatedBy: "## Compare designs")[0]
    let blocks = try (start + text("README.md")).matches(of: /(?s)```swift\n(.*?)```/)
    #expect(blocks.count > 5)
    for block in blocks.map(\.1) where !block.contains("PackageDescription") {
      // A block can have its imports right above statements that the tests have in a function.
      let imports = block.prefixMatch(of: /(?:import \w+\n)*/)?.0 ?? ""
      for part in [imports, block.dropFirst(imports.count)] where !part.isEmpty {
        #expect(tests.contains(part.filter { !$0.isWhitespace }), "\(block)")
      }
    }
    let guide: String = try text("docs/own-strategy.md")
    let (python, swift) = try (
      text("Examples/nodes/gossip.py"), text("Examples/Sources/Gossip/Gossip.swift")
    )
    #expect(try guide.contains(python) && guide.contains(text("Examples/nodes/gossip.yaml")))
    let handlers = swift.split(separator: "\n").drop { !$0.contains("func start") }.dropLast()
    #expect(guide.contains("```swift\n" + handlers.map { $0.dropFirst(2) + "\n" }.joined() + "```"))
    #expect([python, swift].allSatisfy { $0.count { $0 == "\n" } < 50 })
  }
}
