// The example strategy runs SQL through the public interface alone.

import Splitbrain
import TestSupport
import Testing
import ViewstampedExample

@Suite(.enabled(if: canRun("kind: sql"))) struct OrderingStrategyTests {
  private func run(_ bytes: [UInt8], _ overrides: [String] = []) throws -> Run {
    let catalog: Catalog = .standard.adding(strategies: [ViewstampedReplication.self])
    let all = try Scenario.load(
      bytes, file: "test.yaml", catalog: catalog, overrides: overrides,
      to: overrides.isEmpty ? nil : "raft")
    return try Runner.run(all[all.count - 1], seed: 1, .forSearching).run
  }

  @Test func theTemplateBalanceHolds() throws {
    let template = try #require(ShippedScenario.named("balance"))
    let run = try run(Array(template.bytes), ["strategy={kind: viewstamped}"])
    #expect(run.strategy == "viewstamped" && run.verdict == .holds, "\(run.complaints)")
    for name in ["total", "no overdraft", "converged", "no-lost-writes"] {
      #expect(run.checks.first { $0.name == name }?.verdict.validity == .holds, "\(name)")
    }
    #expect(run.measures.requests.acknowledgedWrites > 10)
  }

  /// Each region executes the log at another time, and by another clock.
  @Test func everyRegionComputesTheSameTime() throws {
    let text = """
      regions: [a, b, c]
      clocks: {skew: 1s}
      strategy: {kind: viewstamped}
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 1
        schema: CREATE TABLE events (id uuid PRIMARY KEY, at timestamptz NOT NULL);
        transactions: [{name: add, params: {id: uuid}, sql: "INSERT INTO events VALUES (:id, now());"}]
      duration: 1s
      invariants: [{name: times, sql: SELECT count(DISTINCT at) FROM events, expect: ">= 3", when: at-end}]
      """
    let run = try run(Array(text.utf8))
    for name in ["times", "converged"] {
      #expect(run.checks.first { $0.name == name }?.verdict.validity == .holds, "\(name)")
    }
  }
}
