// Presets merge SQL rows by their products' documented rules, or their rules are unknown.

import Analysis
import ScenarioFile
import Scenarios
import Testing

@Suite struct PresetMergeTests {
  private static let email = "UPDATE users SET email = 'new'"
  private static let plan = "UPDATE users SET plan = 'paid'"
  private static let delete = "DELETE FROM users"

  /// Runs two concurrent statements, and returns the row that remains: "new paid", "none" and so on, or "unknown".
  private func outcome(of preset: String, _ first: String, _ second: String) throws -> String {
    let rows = ["new paid", "old paid", "new free", "none"]
    let rules = rows.map {
      "{name: \($0), when: at-end, expect: '== 1', sql: \"SELECT count(*) WHERE "
        + "coalesce((SELECT email || ' ' || plan FROM users), 'none') = '\($0)'\"}"
    }
    let run = try simulate(
      """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      strategy: {preset: \(preset)}
      workload:
        kind: sql
        schema: CREATE TABLE users (id integer PRIMARY KEY NOT NULL, email text, plan text)
        data: INSERT INTO users VALUES (1, 'old', 'free')
      duration: 5s
      faults: [{at: 1s, for: 2s, isolate: eu-west-1}]
      script:
        - {at: 1500ms, client: us-east-1/0, sql: "\(first)"}
        - {at: 2s, client: eu-west-1/0, sql: "\(second)"}
      invariants: [\(rules.joined(separator: ", "))]
      """)
    if rows.allSatisfy({ run.validity(of: $0) == "unknown" }) {
      #expect(run.measures.data.discardedWrites == nil)
      return "unknown"
    }
    return rows.filter { run.validity(of: $0) == "holds" }.joined()
  }

  /// The outcomes of updates of two columns, of an update and a later delete, and of a delete and a later update.
  @Test(arguments: [
    ("dynamodb-global-tables-mrec", ["old paid", "none", "old paid"]),
    ("cosmos-db-multi-region-writes", ["old paid", "none", "none"]),
    ("postgres-pgactive", ["old paid", "none", "none"]),
    ("redis-active-active", ["new paid", "unknown", "unknown"]),
    ("bigtable-multi-cluster", ["new paid", "unknown", "unknown"]),
    ("cassandra-local-quorum", ["new paid", "none", "none"]),
  ])
  func followsTheDocuments(preset: String, outcomes: [String]) throws {
    let pairs = [(Self.email, Self.plan), (Self.email, Self.delete), (Self.delete, Self.plan)]
    #expect(try pairs.map { try outcome(of: preset, $0, $1) } == outcomes)
  }

  /// The row ends as the three updates leave it in their real order.
  @Test func anAdditionDoesNotMakeItsWriterTheWinnerOfTheNextConflict() throws {
    let steps = zip(["b", "b", "a"], 1...).map {
      "{at: \($1)s, client: \($0)/0, sql: 'UPDATE o SET total = total + 1, stamp = \($1)'}"
    }
    let run = try simulate(
      """
      regions: [a, b]
      strategy: {preset: spock, delta-columns: [o.total]}
      workload:
        kind: sql
        schema: CREATE TABLE o (id integer PRIMARY KEY, total integer NOT NULL, stamp integer)
        data: INSERT INTO o VALUES (1, 0, 0)
      duration: 5s
      faults: [{at: 500ms, for: 3s, isolate: a}]
      script: [\(steps.joined(separator: ", "))]
      invariants: [{name: serial, when: at-end, sql: SELECT id FROM o WHERE total <> 3 OR stamp <> 3}]
      """)
    #expect(run.validity(of: "serial") == "holds")
    #expect(run.measures.data.losses.isEmpty && run.measures.data.discardedWrites == 2)
  }

  private static let damagedDisk = """
    regions: [a, b, c]
    workload: {kind: register, keys: 20, clients-per-region: 1, mix: {write: 1}, operations: 30}
    duration: 4s
    faults: [{at: 3s, for: 200ms, bit-rot: c}]
    """

  @Test func theReportSaysThatOnlyTheFinalReadsRepaired() throws {
    let run = try simulate(Self.damagedDisk + "\nstrategy: {kind: quorum}")
    #expect(run.findings.context.remarks.contains { $0.contains("only because the final reads") })
  }

  @Test func aReadOfOneReplicaRepairsNothing() throws {
    let run = try simulate(Self.damagedDisk + "\nstrategy: {preset: cassandra-quorum, r: one}")
    #expect(run.validity(of: "converged") == "violated")
  }
}
