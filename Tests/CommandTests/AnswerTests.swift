// The library's answers, through public declarations alone.

import Foundation
import Splitbrain
import Synchronization
import TestSupport
import Testing

@Suite struct AnswerTests {
  private let stock: Scenario

  init() throws {
    stock = try Scenario(
      name: "stock", regions: ["us-east-1", "eu-west-1", "ap-southeast-1"],
      strategy: .crdt(deltaColumns: ["stock.units"]), duration: .seconds(2),
      faults: [.isolate("us-east-1", at: .zero, for: .seconds(1))],
      invariants: [.init(name: "not oversold", sql: "SELECT units FROM stock", expect: ">= 0")],
      network: .init(preset: .aws),
      workload: .sql(
        schema: "CREATE TABLE stock (id integer PRIMARY KEY, units integer)",
        data: "INSERT INTO stock VALUES (1, 3)", rate: .perSecond(20),
        transactions: [
          .init(name: "buy", sql: "UPDATE stock SET units = units - 1 WHERE units > 0")
        ]))
  }

  private func failure(_ body: () throws -> Void) -> Scorecard.Failure? {
    #expect(throws: Scorecard.Failure.self, performing: body)
  }

  @Test func requireNamesASeedAndShowsTheScorecard() async throws {
    let scorecard = try await stock.sweep(seeds: 4...5).scorecard
    let broken = try #require(failure { try scorecard.require("converged", "not oversold") })
    #expect(broken.verdict == .violated && broken.seed == 4)
    #expect("\(broken)" == "crdt broke \"not oversold\". See seed 4.\n\n\(scorecard)")
    #expect(broken.localizedDescription == "\(broken)")
    #expect(failure { try scorecard.require() }?.seed == 4)
    try scorecard.require("converged")
    let misspelled = try #require(failure { try scorecard.require("not oversld") })
    #expect(misspelled.verdict == .unknown && "\(misspelled)".contains("'not oversold'"))
  }

  @Test func aViolationThatHealedFails() async throws {
    let overdraft = try stock.with(
      script: [
        .init(
          client: "us-east-1/0", at: .milliseconds(10), sql: "UPDATE stock SET units = units - 4"),
        .init(
          client: "us-east-1/0", at: .milliseconds(500), sql: "UPDATE stock SET units = units + 4"),
      ],
      workload: .sql(
        schema: "CREATE TABLE stock (id integer PRIMARY KEY, units integer)",
        data: "INSERT INTO stock VALUES (1, 3)"))
    let run = try await overdraft.run()
    #expect(run.verdict == .violated && run.scorecard.verdict(on: "not oversold") == .violated)
    #expect(failure { try run.scorecard.require() }?.verdict == .violated)
    #expect(
      try await overdraft.sweep(seeds: 1...1).scorecard.verdict(on: "not oversold") == .violated)
  }

  @Test func anOutageIsAHarmOnlyIfItNeverEnds() async throws {
    let raft = try Scenario(
      regions: ["us", "eu", "ap"], strategy: .raft(), duration: .seconds(20),
      faults: [.crash("all", at: .seconds(1), for: .seconds(3))],
      workload: .register(rate: .perSecond(10)))
    let ended = try await raft.run().scorecard
    try ended.require()
    #expect(ended.designs[0].harms.isEmpty && ended.designs[0][.rto].median ?? 0 > 3)
    let lost = try await raft.with(faults: [.outage(["us", "eu"], at: .seconds(1))]).run().scorecard
    #expect(lost.designs[0][.rto].median == .infinity && failure { try lost.require() } != nil)
    #expect(try JSONDecoder().decode(Scorecard.self, from: JSONEncoder().encode(lost)) == lost)
  }

  @Test(.slow) func conflictsAndFixesAreScenarios() async throws {
    let conflict = try #require(await stock.searchConflicts().conflicts.first)
    #expect(conflict.check == "not oversold" && conflict.transactions == ["buy"])
    let replay = try Scenario.load(conflict.scenario.yaml.utf8, file: "conflict.yaml")[0]
    #expect(try await replay.run().scorecard.verdict(on: "not oversold") == .violated)
    let fix = try #require(await stock.run(seed: 3).fix())
    #expect(fix.changes == ["strategy.coordinated=[buy]"] && fix.scenario.yaml.contains("seed: 3"))
    let fixed = try await fix.scenario.run()
    try fixed.scorecard.require()
    #expect(try await fixed.fix() == nil)
    await #expect(throws: ScenarioError.self) { try await fix.scenario.shrink(runs: 5) }
  }

  @Test func theFailuresOfASwarmRepeatItsRuns() async throws {
    let results = try await stock.sweep(seeds: 1...4, swarm: true)
    let digests = try results.query(
      "SELECT digest FROM runs WHERE outcome = 'violated' ORDER BY seed")
    #expect(!digests.isEmpty && digests.count == results.failures.count)
    for (failure, digest) in zip(results.failures, digests) {
      let file = try Scenario.load(failure.yaml.utf8, file: "failure.yaml")[0]
      #expect(try await [.text(file.run().digest)] == digest)
    }
  }

  @Test(arguments: [ScenarioPart.Dialect.sqlite, .postgresql])
  func rowsKeepTheirTypes(dialect: ScenarioPart.Dialect) async throws {
    let folder = try Workspace([
      "schema.sql": "CREATE TABLE t (id integer PRIMARY KEY, r double precision, s text);"
    ])
    let run = try await stock.with(
      strategy: .raft(), faults: [], invariants: [],
      script: [
        .init(client: "eu-west-1/0", sql: "INSERT INTO t VALUES (1, 0.5, 'a'), (2, NULL, '7')")
      ],
      workload: .sql(schema: folder.path("schema.sql"), dialect: dialect)
    ).run()
    let rows = try await run.query("SELECT * FROM t ORDER BY id", in: "us-east-1")
    #expect(rows == [[1, 0.5, "a"], [2, .null, "7"]])
    for (sql, region) in [
      ("DELETE FROM t", "us-east-1"), ("SELECT 1", "us-east"), ("SELECT x", "us-east-1"),
    ] {
      let error = await #expect(throws: ScenarioError.self) { try await run.query(sql, in: region) }
      #expect(error?.file == #fileID && error?.description.contains("SQLError") == false)
    }
    try await run.exportDatabase(of: "us-east-1", to: folder.path("us.sqlite"))
    #expect(try folder.run("head -c 15 us.sqlite").output == "SQLite format 3")
  }

  @Test func progressIsInOrderAndACancelledSweepResumes() async throws {
    let folder = try Workspace()
    let (path, stock) = (folder.path("runs.db"), stock)
    let (updates, sink) = AsyncStream.makeStream(of: Int.self)
    let task = Task {
      try await stock.sweep(seeds: 1...10_000, to: path, progress: { done, _ in sink.yield(done) })
    }
    for await done in updates where done == 2 { break }
    task.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
    let part = try SweepResults(path: path)
    #expect(part.scorecard.verdict(on: "converged") == .unknown)
    let count = part.scorecard.designs[0].runs
    let seen = Mutex<[[Int]]>([])
    _ = try await stock.sweep(
      seeds: 1...2, progress: { done, total in seen.withLock { $0.append([done, total]) } })
    #expect(seen.withLock { $0 } == [[1, 2], [2, 2]] && (2..<10_000).contains(count))
    await #expect(throws: ScenarioError.self) {
      try await stock.with(strategy: .raft()).sweep(seeds: 1...2, to: path)
    }
  }

  @Test func aLongRunCanBeCancelled() async throws {
    let long = try stock.with(duration: .seconds(80_000))
    let task = Task { try await long.run() }
    try await Task.sleep(for: .milliseconds(50))
    task.cancel()
    await #expect(throws: CancellationError.self) { try await task.value }
  }

  @Test func billsAndComparisons() async throws {
    let priced = try stock.with(cost: .init(provider: .aws), faults: [])
    let bill = try #require(await priced.run().bill)
    #expect(bill.monthly > 0 && bill.monthly == bill.items.compactMap(\.dollars).reduce(0, +))
    let comparison = try await Comparison(
      ["merged": stock, "ordered": stock.with(strategy: .raft())], seeds: 1...1,
      progress: { _, _ in })
    #expect(
      comparison.scorecard.designs.map { $0.verdict(on: "not oversold") } == [.violated, .holds])
  }

  @Test func badPathsAndValuesThrowScenarioErrors() async throws {
    #expect(throws: ScenarioError.self) { try SweepResults(path: "/no/such.db") }
    #expect(throws: ScenarioError.self) { try SweepResults(path: #filePath) }
    #expect(throws: ScenarioError.self) { try Scenario.load(named: "quickstrat") }
    #expect(try Scenario.load(named: "quickstart").count > 1)
    await #expect(throws: ScenarioError.self) {
      try await stock.sweep(seeds: 1...1, to: "/no/such.db")
    }
    await #expect(throws: ScenarioError.self) { try await stock.sweep(seeds: 0...(.max)) }
    await #expect(throws: ScenarioError.self) {
      try await stock.curve("network.scael", values: [1, 2], seeds: 1...1)
    }
  }

  @Test func theResultsOfEarlierReleasesOpen() throws {
    let fixtures = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "../Fixtures"
    ).path
    let names = try FileManager.default.contentsOfDirectory(atPath: fixtures).filter {
      $0.hasSuffix(".db")
    }
    #expect(names.count > 2)
    for name in names {
      let results = try SweepResults(path: "\(fixtures)/\(name)")
      let counts = try results.query(
        """
        SELECT count(*), total(outcome = 'violated' OR requirements LIKE '%"violated"%'
          OR EXISTS (SELECT 1 FROM checks WHERE checks.variant = runs.variant AND checks.seed = runs.seed
          AND course = 'healed' AND expectation NOT IN ('', 'violated'))) FROM runs
        """)[0]
      #expect(counts[0].integer == Int64(results.scorecard.designs.map(\.runs).reduce(0, +)))
      #expect(counts[1].integer == Int64(results.failures.count), "\(results.warnings)")
    }
  }
}
