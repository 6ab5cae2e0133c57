// A failed `#expect` prints the library's values in a few readable lines.

import Foundation
import Splitbrain
import TestSupport
import Testing

@Suite struct DescriptionTests {
  private static let mostCharacters: Int = 1_500
  private static let regions: String = """
    name: stock
    regions: [us-east-1, eu-west-1, ap-southeast-1]
    network: {preset: aws}
    duration: 1s

    """
  private static let stock: String = """
    \(regions)
    strategy: {kind: crdt, delta-columns: [stock.units]}
    invariants: [{name: not oversold, sql: SELECT units FROM stock, expect: ">= 0"}]
    faults: [{at: 0s, for: 500ms, isolate: us-east-1}]
    workload:
      kind: sql
      schema: CREATE TABLE stock (id integer PRIMARY KEY, units integer)
      data: INSERT INTO stock VALUES (1, 1)
      rate: 30/s
      transactions: [{name: buy, sql: UPDATE stock SET units = units - 1 WHERE units > 0}]
    """

  private func scenario(_ text: String) throws -> Scenario {
    let workspace = try Workspace(["stock.yaml": text])
    return try withExtendedLifetime(workspace) { try Scenario.load(path: $0.path("stock.yaml"))[0] }
  }

  /// Expects a short text in each way in which Swift prints a value.
  private func expect(
    _ value: Any, toSay phrase: String, sourceLocation: SourceLocation = #_sourceLocation
  ) {
    for text in [String(describingForTest: value), String(reflecting: value), "\([value])"] {
      let isReadable: Bool = text.count <= Self.mostCharacters && text.contains(phrase)
      #expect(isReadable, "\(text.prefix(Self.mostCharacters))", sourceLocation: sourceLocation)
    }
  }

  @Test func aRunNamesItsSeedAndItsHarm() async throws {
    let stock: Scenario = try scenario(Self.stock)
    expect(stock, toSay: "stock (crdt, seed 1)")
    expect(stock.source, toSay: "duration: 1s")
    expect(stock.catalog, toSay: "crdt, quorum")
    let result: RunResult = try Runner.run(stock, seed: 7, RunOptions(), wallClock: { 0 })
    let run: Run = result.run
    expect(run, toSay: "stock (crdt, seed 7): verdict violated. crdt broke \"not oversold\"")
    expect(result, toSay: "seed 7")
    expect(run.checks, toSay: "not oversold: violated")
    expect(run.history, toSay: "\(run.history.count) operations")
    expect(run.measures, toSay: "available")
    expect(run.scorecard.designs, toSay: "crdt: 1 run. crdt broke")
  }

  @Test func theFailuresOfASweepNameTheirSeeds() async throws {
    let results: SweepResults = try await scenario(Self.stock).sweep(seeds: 4...5)
    expect(results.failures, toSay: "[stock (crdt, seed 4), stock (crdt, seed 5)]")
    expect(results, toSay: "crdt broke \"not oversold\"")
  }

  @Test(.slow) func aConflictNamesItsRuleAndItsTransactions() async throws {
    let search: ConflictSearch = try await scenario(Self.stock).searchConflicts()
    expect(search.conflicts, toSay: "\"not oversold\" is broken by buy")
  }

  @Test(.slow) func aDecisionNamesTheMissedRequirement() throws {
    let design: Scenario = try scenario(
      """
      \(Self.regions)
      strategy: {kind: quorum}
      workload: {kind: register, rate: 20/s}
      requirements: {write-p99: 5ms}
      """)
    let comparison = try Comparison(["far": design], seeds: 1...1)
    expect(comparison, toSay: "far")
    expect(comparison.candidates, toSay: "[far]")
    expect(comparison.decision, toSay: "far: violated; write-p99 <= 5ms: violated with seed 1")
    expect(comparison.decision.entries[0].cells, toSay: "violated with seed 1")
  }

  @Test func anAuditNamesItsHazards() throws {
    var options = AuditOptions()
    options.presets = ["pglogical"]
    let schema = SchemaSource(
      text: "CREATE TABLE users (id uuid PRIMARY KEY, email text UNIQUE);", name: "schema.sql")
    let audit = try Audit(schema, options, catalog: .standard)
    expect(audit, toSay: "not ready: \(audit.hazards.count) hazards")
    expect(audit.hazards, toSay: "UNIQUE (email) in users under pglogical")
  }
}
