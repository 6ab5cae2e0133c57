// The examples of docs/library.md and of the README. A test of the library checks that those pages show this code.

import Foundation
import Splitbrain
import Testing

func shop() throws -> Scenario {
  try Scenario(
    name: "shop", regions: ["us-east-1", "eu-west-1", "ap-southeast-1"],
    strategy: .crdt(deltaColumns: ["stock.units"]),
    duration: .seconds(10),
    faults: [.isolate("us-east-1", at: .zero, for: .seconds(5))],
    invariants: [.init(name: "not oversold", sql: "SELECT units FROM stock", expect: ">= 0")],
    network: .init(preset: .aws),
    workload: .sql(
      schema: "CREATE TABLE stock (id integer PRIMARY KEY, units integer)",
      data: "INSERT INTO stock VALUES (1, 20)",
      rate: .perSecond(20),
      transactions: [.init(name: "buy", sql: "UPDATE stock SET units = units - 1 WHERE units > 0")])
  )
}

@Suite(.disabled("It fails, as the guide shows.")) struct FailingShopTests {
  @Test func neverOversold() async throws {
    try await shop().sweep(seeds: 1...10).scorecard.require("not oversold")
  }
}

@Suite struct ShopTests {
  @Test func theGuideShowsTheFailure() async throws {
    let failure = await #expect(throws: Scorecard.Failure.self) {
      try await FailingShopTests().neverOversold()
    }
    let guide = try String(
      contentsOf: URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../../docs/library.md"), encoding: .utf8)
    let text = try #require(failure).description
    #expect(
      guide.contains(text.split(separator: "\n\n").prefix(3).joined(separator: "\n\n")), "\(text)")
  }

  @Test func findTheFix() async throws {
    let run = try await shop().run(seed: 1)
    let fix = try #require(await run.fix())
    #expect(fix.changes == ["strategy.coordinated=[buy]"])
  }

  @Test func neverOversold() async throws {
    let fixed = try shop().with(
      strategy: .crdt(coordinated: ["buy"], deltaColumns: ["stock.units"]))
    let scorecard = try await fixed.sweep(seeds: 1...10).scorecard
    try scorecard.require("not oversold", "converged")
    #expect(scorecard.designs[0][.rto].median ?? .infinity < 10)
  }

  @Test func bothSidesSellTheLastUnit() async throws {
    let cluster = try TestCluster(shop())
    try cluster.execute("UPDATE stock SET units = 1", in: "us-east-1")
    try cluster.advance(by: .seconds(1))
    try cluster.inject(.isolate("us-east-1"))
    try cluster.call("buy", in: "us-east-1")
    try cluster.call("buy", in: "eu-west-1")
    try cluster.heal()
    try cluster.advance(by: .seconds(5))
    #expect(try cluster.query("SELECT units FROM stock", in: "eu-west-1") == [[-1]])
    #expect(try await cluster.scenario.run().scorecard.verdict(on: "not oversold") == .violated)
  }

  @Test func theReadme() async throws {
    let design = try Scenario(
      regions: ["us-east-1", "eu-west-1", "ap-southeast-1"], strategy: .raft(),
      faults: [.isolate("primary", at: .seconds(5), for: .seconds(10))],
      workload: .register(rate: .perSecond(20)))
    try await design.sweep(seeds: 1...10).scorecard.require("linearizable")
  }
}
