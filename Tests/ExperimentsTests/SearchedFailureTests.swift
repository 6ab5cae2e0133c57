// The search for conflicts of a decision injects only the failures of the scenario.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite(.enabled(if: canRun("kind: sql"))) struct SearchedFailureTests {
  private static let inserts: String = """
    regions: [us-east-1, eu-central-1]
    traffic: {policy: latency, ttl: 10s, health-check: {interval: 10s}}
    operator: {takes: 20s, promotion: 10s}
    requirements: {rto: 15m, rpo: 5s}
    failures: [region]
    duration: 3s
    workload:
      kind: sql
      dialect: postgresql
      rate: 5/s
      schema: CREATE TABLE notes (id uuid PRIMARY KEY)
      transactions: [{name: add, params: {id: uuid}, sql: "INSERT INTO notes VALUES (:id)"}]
    variants:
      - {name: rds, strategy: {preset: rds-postgres-multi-az, lag: 500ms}}
      - {name: streaming, strategy: {preset: postgres-streaming, lag: 500ms}}
      - {name: late, strategy: {preset: postgres-streaming, lag: 8s}}
      - {name: raft, strategy: {kind: raft}}

    """

  @Test(.slow, arguments: ["[region]", "[region, isolation]", "null"])
  func sqlAndABuiltInWorkloadGetTheSameRanking(failures: String) throws {
    func result(_ settings: [String]) throws -> [[String]] {
      let decision = try compare(Self.inserts, ["failures=\(failures)"] + settings).decision
      return [decision.ranking, decision.open, decision.ruledOut].map { $0.map(\.candidate.name) }
    }
    let sql: [[String]] = try result([])
    #expect(sql == (try result(["workload={kind: set, rate: 5/s}"])))
    if failures != "[region, isolation]" { #expect(sql[0].contains("rds")) }
    #expect(sql[2].contains("late") && sql[2].contains("raft"))
  }

  /// One seat, which only a failover can sell twice.
  private static let seat: String = """
    regions: [a, b, c]
    strategy: {kind: async-primary, failover: manual, fencing: false}
    operator: {takes: 1m}
    duration: 20s
    workload:
      kind: sql
      dialect: postgresql
      rate: 1/s
      schema: CREATE TABLE seats (id int PRIMARY KEY)
      transactions:
        - {name: book, params: {id: {range: [1, 1]}}, sql: "INSERT INTO seats VALUES (:id) RETURNING id"}
    invariants:
      - name: sold once
        over: responses
        sql: SELECT count(*) FROM book HAVING count(*) > 1

    """

  private func conflicts(_ settings: [String]) throws -> [ConflictSearch.Conflict] {
    let scenario: Scenario = try load(Self.seat, settings)[0]
    let failures = TrialFailure.all(of: scenario, modes: scenario.failureModes)
    let search: ConflictSearch = try ConflictSearch(scenario, under: failures)
    #expect(search.complaints.isEmpty && search.verdict != .unknown)
    for conflict in search.conflicts {
      let replay: Run = try run(Self.seat, settings + conflict.overrides)
      #expect(
        replay.checks.contains { $0.name == conflict.check && $0.verdict.validity == .violated })
    }
    return search.conflicts
  }

  private static let automatic: [String] = [
    "strategy={kind: async-primary, failover: automatic, lease: 5s}", "operator=null",
  ]

  @Test(
    .slow,
    arguments: [
      ([], false), (["failures=[gray]"], false), (["failures=[region]"], true),
      (["failures=[region]", "operator=null"], false),
      // The operator replaces only a primary that has failed.
      (["failures=[isolation]"], false), (["faults=[{at: 1s, for: 5s, isolate: a}]"], false),
      (["faults=[{at: 1s, for: 5s, isolate: a}, {at: 3s, promote: b}]"], true),
      (["faults=[{at: 1s, for: 5s, crash: a}]"], false),
      (["faults=[{at: 1s, for: 15s, crash: primary}]", "operator.takes=5s"], true),
      (automatic, false), (automatic + ["failures=[isolation]"], true),
      (automatic + ["failures={isolation: {for: 1s}}"], false),
      (automatic + ["faults=[{at: 1s, for: 15s, partition: minority}]"], true),
    ] as [([String], Bool)])
  func aConflictNeedsAFailureOfTheScenario(settings: [String], isFound: Bool) throws {
    #expect(try conflicts(settings).isEmpty != isFound)
  }

  @Test(.slow) func exploreUsesAnyFailureAndTheShortSearchOnlyTheFaults() throws {
    let scenario: Scenario = try load(Self.seat, ["failures=[region]"])[0]
    #expect(try ConflictSearch(scenario).verdict == .violated)
    #expect(try ConflictSearch(scenario, for: .glance(mostWork: .max)).conflicts.isEmpty)
  }
}
