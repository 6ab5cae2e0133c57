// A search that remembers answers, and shares them with other searches, against one that runs every call.

import Experiments
import ScenarioFile
import ScenarioHarness
import TestSupport
import Testing

@testable import SQLScenarios

@Suite struct ConflictMemoryTests {
  /// The work and the number of states depend on every answer, because equal states are searched only once.
  private func course(of scenario: Scenario, _ memory: ConflictMemory) throws -> [String] {
    let search = try ConflictSearch(scenario, for: .glance(mostWork: 40_000), sharing: memory)
    return ["\(search.work) \(search.coverage.states) \(search.coverage.merges)"]
      + search.pairs.map(\.script.flow) + search.gaps.map(\.reason)
  }

  private func counts(_ memory: ConflictMemory) throws -> (calls: Int, roundTrips: Int) {
    let engines = try #require(memory.engines as? SearchEngines)
    return (engines.executionCount, try engines.sessions.get().roundTripCount)
  }

  @Test(.slow, arguments: SampleSize.of(quick: Array(UInt64(0)..<4), full: Array(0..<140)))
  func aRememberedAnswerChangesNothing(seed: UInt64) throws {
    let text =
      seed % 2 == 0
      ? RacingApplication(seed: seed / 2).yaml(forbidding: "-1")
      : RacingApplication.yamlWithGeneratedKeys(seed: seed)
    let (scenario, memory) = (try loadFirst(text, file: "drawn.yaml"), ConflictMemory())
    let plain = try course(of: scenario, ConflictMemory(mostAnswers: 0))
    #expect(try course(of: scenario, memory) == plain, "\(text)")
    let first = try counts(memory)
    #expect(try course(of: scenario, memory) == plain, "\(text)")
    #expect(try counts(memory) == first, "\(text)")
  }

  @Test(
    .slow,
    arguments: [
      ("strategy.delta-columns=[accounts.n]", true), ("strategy.coordinated=[add]", true),
      ("homes={by: {add: id}}", true), ("workload.isolation=repeatable-read", false),
      ("workload.transactions.0.sql='UPDATE accounts SET n = 2 * n + 1 WHERE id = :id'", false),
      ("workload.data='INSERT INTO accounts VALUES (1, 0), (2, 0), (3, 0)'", false),
    ])
  func onlyDesignsOfTheSameApplicationShareTheirCalls(change: String, isShared: Bool) throws {
    let base = try FixReportTests.design("strategy=null", "strategy={kind: crdt}").scenario
    let changed = try base.changed(by: [change])
    let (shared, own) = (ConflictMemory(), ConflictMemory())
    _ = try course(of: base, shared)
    let (engines, earlier) = (shared.engines, try counts(shared).calls)
    #expect(try course(of: changed, shared) == course(of: changed, own))
    #expect((shared.engines === engines) == isShared)
    if isShared { #expect(try counts(shared).calls - earlier < counts(own).calls) }
  }
}
