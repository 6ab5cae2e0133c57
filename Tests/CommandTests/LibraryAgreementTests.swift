// Each command prints the JSON of the library's answer to the same question.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct LibraryAgreementTests {
  private static let text = """
    name: shop
    regions: [us, eu]
    duration: 1s
    strategy: {kind: crdt, delta-columns: [stock.units]}
    workload:
      kind: sql
      rate: 20/s
      schema: schema.sql
      data: INSERT INTO stock VALUES (1, 3)
      transactions: [{name: buy, sql: UPDATE stock SET units = units - 1 WHERE units > 0}]
    faults: [{at: 0s, for: 800ms, isolate: us}]
    invariants: [{name: not oversold, sql: SELECT units FROM stock, expect: ">= 0"}]
    """
  private let folder: Workspace
  private let shop: Scenario

  init() throws {
    folder = try Workspace([
      "shop.yaml": Self.text,
      "schema.sql": "CREATE TABLE stock (id integer PRIMARY KEY, units integer);",
    ])
    shop = try Scenario.load(path: folder.path("shop.yaml"))[0]
  }

  /// Returns JSON with sorted keys, and without the host's times and paths.
  private func canonical(_ data: Data) throws -> String {
    func stripped(_ value: Any) -> Any {
      guard let object = value as? [String: Any] else {
        return (value as? [Any])?.map(stripped) ?? value
      }
      return object.filter {
        !$0.key.hasPrefix("wall") && !["checkSeconds", "file"].contains($0.key)
      }
      .mapValues(stripped)
    }
    let value = stripped(try JSONSerialization.jsonObject(with: data))
    return String(
      decoding: try JSONSerialization.data(withJSONObject: value, options: .sortedKeys),
      as: UTF8.self)
  }

  private func expect(_ printed: some StringProtocol, equals answer: some Encodable) throws {
    #expect(try canonical(Data(printed.utf8)) == canonical(JSONEncoder().encode(answer)))
  }

  @Test func run() async throws {
    let lines = try folder.run("splitbrain run shop.yaml --seed 2 --format json").output
      .split(separator: "\n")
    let run = try await shop.run(seed: 2)
    try expect(lines[0], equals: run)
    struct Summary: Decodable { let scorecard: Scorecard }
    let printed = try JSONDecoder().decode(Summary.self, from: Data(lines[1].utf8)).scorecard
    #expect(printed.description == run.scorecard.description)
    #expect(printed.designs[0].harms == run.scorecard.designs[0].harms)
    #expect(printed.verdict(on: "not oversold") == .violated)
  }

  @Test func sweepAndResults() async throws {
    let swept = try folder.run("splitbrain sweep shop.yaml --seeds 3 --out runs.db --format json")
    let own = try await shop.sweep(seeds: 1...3)
    try expect(swept.output, equals: own)
    let read = try folder.run("splitbrain results runs.db --format json")
    try FileManager.default.removeItem(atPath: folder.path("schema.sql"))
    let stored = try SweepResults(path: folder.path("runs.db"))
    try expect(read.output, equals: stored)
    #expect(stored.scorecard == own.scorecard && stored.failures.map(\.seed) == [1, 2, 3])
    let digest = try await stored.failures[1].run().digest
    #expect(try stored.query("SELECT digest FROM runs WHERE seed = 2") == [[.text(digest)]])
  }

  @Test(.slow) func explore() async throws {
    let printed = try folder.run("splitbrain explore shop.yaml --format json")
    try expect(printed.output, equals: await shop.searchConflicts())
  }

  @Test func curve() async throws {
    let printed = try folder.run(
      "splitbrain curve shop.yaml --vary workload.rate=10/s,20/s --seeds 1 --format json --csv c.csv"
    )
    let curve = try await shop.curve("workload.rate", values: ["10/s", "20/s"], seeds: 1...1)
    try expect(printed.output, equals: curve)
    #expect(try folder.run("cat c.csv").output == curve.csv)
  }

  @Test(.slow) func shrink() async throws {
    let printed = try folder.run(
      "splitbrain shrink \(folder.path("shop.yaml")) --runs 20 --format json")
    let small = try await shop.shrink(runs: 20)
    #expect(printed.json("document").hasSuffix("\n" + small.yaml))
  }

  @Test(.slow) func page() async throws {
    _ = try folder.run("splitbrain run shop.yaml --html run.html")
    #expect(try await shop.run().html() == folder.run("cat run.html").output)
  }
}
