// Which SQL writes count as lost, as discarded and as lost updates.

import Analysis
import Foundation
import Storage
import TestSupport
import Testing

@Suite struct ConflictFateTests {
  @Test(arguments: [
    ("{preset: pglogical}", 3.0), ("{preset: spock}", 3), ("{preset: pglogical, clock: hybrid}", 0),
  ])
  func updatesThatLoseToAnEarlierUpdateAreLost(strategy: String, lost: Double) throws {
    let updates = ["a", "b", "b", "b", "a"].map { ($0, "UPDATE t SET x = x + 1 WHERE id = 1") }
    let run = try SQLScript(
      strategy: strategy, steps: updates, faults: "{at: 1s, for: 5s, clock-step: a, by: 60s}"
    ).run()
    #expect(run.lost == lost && run["discarded-writes"] == 0)
    #expect(run.validity(of: "no-lost-writes") == (lost > 0 ? "violated" : "holds"))
  }

  /// Each commit adds 1, so the final row shows how many are missing.
  @Test(
    arguments: SampleSize.cases(oneIn: 3, of: ["pglogical", "spock", "cr-sqlite"]),
    1...SampleSize.of(quick: 2, full: 30))
  func theCountsEqualTheMissingIncrements(preset: String, seed: Int) throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let run = try simulate(
      """
      regions: [\(seed % 2 == 0 ? "a, b, c" : "a, b")]
      network: {latency: 40ms}
      strategy: {preset: \(preset)}
      workload:
        kind: sql
        schema: "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, x INTEGER);\\n"
        data: "INSERT INTO t VALUES (1, 0), (2, 0);\\n"
        rate: 30/s
        transactions: [{params: {id: {range: [1, 2]}}, sql: "UPDATE t SET x = x + 1 WHERE id = :id"}]
      duration: 4s
      faults: [{at: 1s, for: 2s, isolate: b}]
      """, seed: UInt64(seed), keepingDatabasesIn: folder)
    let sum = try Connection(path: "\(folder)/a.sqlite").rows("SELECT sum(x) FROM t")[0][0]
    let missing = Double(run.measures.requests.ok) - (Double(sum) ?? .nan)
    #expect(missing > 0 && run["lost-updates"] == missing)
    #expect(run.lost + run["discarded-writes"] == missing)
  }

  @Test func anApplyErrorHasNoWinner() throws {
    let run = try SQLScript(
      strategy: "{preset: spock}",
      schema: "CREATE TABLE t (id int PRIMARY KEY, x int UNIQUE, y int);",
      steps: [("a", "INSERT INTO t VALUES (2, 5, 0)"), ("b", "INSERT INTO t VALUES (3, 5, 0)")]
    ).run()
    #expect(run.lost == 0 && run["discarded-writes"] == 2)
  }
}
