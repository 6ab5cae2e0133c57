// `homes` against closed forms, and the conflicts that homes prevent and allow.

import Analysis
import Experiments
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct HomesTests {
  /// Six accounts in three regions that are 40 ms apart.
  static func bank(_ changes: String...) throws -> Scenario {
    let text = """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {kind: crdt, delta-columns: [accounts.balance]}
      homes: {by: {withdraw: account}}
      duration: 10s
      workload:
        kind: sql
        dialect: postgresql
        clients-per-region: 2
        think: 100ms
        timeout: 300ms
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL)
        data: INSERT INTO accounts SELECT i, 20 FROM generate_series(0, 5) i
        transactions:
          - name: withdraw
            params: {account: {range: [0, 5]}}
            sql: |
              SELECT balance FROM accounts WHERE id = :account;
              UPDATE accounts SET balance = balance - 1 WHERE id = :account AND :balance > 0
      invariants: [{name: no overdraft, sql: SELECT id FROM accounts WHERE balance < 0}]
      """
    return try loadFirst(text, file: "test.yaml").changed(by: changes)
  }

  static func run(_ scenario: Scenario, probes: Bool = false) throws -> Run {
    var options = RunOptions.forSearching
    options.probesRecovery = probes
    return try Runner.run(scenario, seed: 1, options).run
  }

  /// The completion and the latency in milliseconds of each call of the load.
  static func calls(of run: Run) -> [(isOK: Bool, latency: Double)] {
    let history = run.history
    return (0..<history.count).filter { !history.finals[$0] }.map {
      (history.completions[$0] == .ok, Double(history.returns[$0] - history.calls[$0]) / 1e6)
    }
  }

  /// A remote call takes one more round trip, also if it runs statement by statement.
  @Test(
    .slow, arguments: [("null", 1.0 / 3), ("100%", 1), ("80%", 0.8), ("0%", 0)], [false, true])
  func aRemoteCallCostsOneRoundTrip(local: (text: String, share: Double), isStepwise: Bool) throws {
    let scenario = try Self.bank(
      "homes.local=\(local.text)", "strategy={kind: \(isStepwise ? "multi-writer" : "crdt")}",
      "workload.isolation=\(isStepwise ? "read-committed" : "serial")")
    let latencies = Self.calls(of: try Self.run(scenario)).map(\.latency)
    #expect(latencies.allSatisfy { $0 < 15 || (80..<95).contains($0) })
    let share = Double(latencies.count { $0 < 15 }) / Double(latencies.count)
    #expect(
      abs(share - local.share) <= 4
        * (local.share * (1 - local.share) / Double(latencies.count)).squareRoot() + 1e-9)
  }

  /// The isolated region loses two homes of three, and each other region loses one.
  @Test(.slow, arguments: [("null", 4.0 / 9), ("70%", 0.2), ("100%", 0)])
  func aCallToAnUnreachableHomeFails(local: String, failing: Double) throws {
    let scenario = try Self.bank(
      "homes.local=\(local)", "faults=[{at: 0s, for: 10s, isolate: a}]", "workload.think=null",
      "workload.rate=60/s", "workload.clients-per-region=20")
    let run = try Self.run(scenario, probes: true)
    let calls = Self.calls(of: run)
    #expect(abs(Double(calls.count { !$0.isOK }) / Double(calls.count) - failing) < 0.06)
    #expect(abs(run["availability"] - (1 - failing)) < 0.02)
  }

  /// One home is probed for those that the fault does not hit. Of n regions, a loses n - 1 homes, and each other one loses one.
  @Test(.slow) func manyHomesHaveTheAvailabilityOfTheClosedForm() throws {
    let scenario = try Self.bank(
      "regions=[a, b, c, d, e, f, g, h, i, j]", "faults=[{at: 1s, for: 6s, isolate: a}]",
      "workload.transactions.0.params.account.range=[0, 9]")
    let run = try Self.run(scenario, probes: true)
    #expect(abs(run["availability"] - (1 - 18.0 / 100 * 0.6)) < 0.01 && abs(run["rto"] - 6) < 0.3)
  }

  @Test(.slow, arguments: [("null", 6.0), ("2s", 2.0)])
  func serviceReturnsWithTheHomeOrWithItsFailover(failover: String, outage: Double) throws {
    let scenario = try Self.bank(
      "homes.failover=\(failover)", "faults=[{at: 1s, for: 6s, isolate: a}]")
    let run = try Self.run(scenario, probes: true)
    #expect(abs(run["rto"] - outage) < 0.3)
    #expect(abs(run["availability"] - (1 - 4.0 / 9 * outage / 10)) < 0.02)
  }

  @Test(arguments: [
    "{kind: crdt}", "{kind: multi-writer}", "{preset: pglogical}", "{kind: async-primary}",
    "{kind: raft}",
    "{kind: quorum}", "{kind: certification}", "{kind: commit-wait}",
  ])
  func aScriptIsRoutedUnderEachStrategy(strategy: String) throws {
    let script = [4, 5, 0, -1].enumerated().map {
      "{at: \($0 + 1)s, client: a/0, transaction: withdraw, params: {account: \($1)}}"
    }
    let run = try Self.run(
      Self.bank(
        "strategy=\(strategy)", "workload.think=null", "workload.timeout=2s",
        "workload.isolation=serial", "script=[\(script.joined(separator: ", "))]"))
    #expect((0..<4).map(run.history.regionName) == ["b", "c", "a", "c"])
    #expect(Self.calls(of: run).allSatisfy { $0.isOK })
  }

  @Test(arguments: [
    ("homes.by={withdrw: account}", "did you mean 'withdraw'"),
    ("homes.by={withdraw: acount}", "did you mean 'account'"),
    ("homes.by=[withdraw]", "by: expected"),
    ("workload={kind: register}", "needs a workload with kind: sql"),
  ])
  func aWrongNameIsRefused(change: String, message: String) throws {
    let error = #expect(throws: ScenarioError.self) {
      try Self.bank(change, "invariants=null", "strategy={kind: crdt}")
    }
    #expect(
      error?.problems.first?.message.contains(message) == true, "\(String(describing: error))")
  }

  @Test(
    .slow,
    arguments: [
      ("homes.local=null", false), ("homes=null", true), ("homes.failover=30s", true),
      // The calls of one home overlap there.
      ("strategy={kind: multi-writer, delta-columns: [accounts.balance]}", true),
    ])
  func homesHoldARuleUnlessTheyMove(change: String, breaks: Bool) throws {
    let level = change.hasPrefix("strategy") ? "read-committed" : "serial"
    let search = try ConflictSearch(Self.bank(change, "workload.isolation=\(level)"))
    #expect(search.verdict == (breaks ? .violated : .holds))
  }

  @Test(.slow) func homesFollowCoordinationAsASecondFix() throws {
    let scenario = try Self.bank("homes=null", "faults=[{at: 0s, for: 5s, isolate: a}]")
    let fix = try #require(FixSearch.all(for: [(scenario, Self.run(scenario))])[0].remedy)
    #expect(fix.changes.texts == ["strategy.coordinated=[withdraw]"])
    #expect(fix.alternatives.count == 1)
    #expect(fix.alternatives[0].changes.texts.contains("homes={by: {withdraw: account}}"))
    // A comparison of the balance would silently drop one of two withdrawals.
    #expect(!fix.alternatives[0].changes.texts.joined().contains("balance = :balance"))
    #expect(fix.alternatives[0].localRun?["availability"] == 1 && fix.run["availability"] < 0.9)
    #expect(fix.alternatives[0].run["availability"] < 0.9)
  }

  @Test func callsCannotAllBeLocalIfAClientHasNoKeyOfItsHome() throws {
    let local = try Self.bank("homes.local=1")
    #expect(local.tableWorkload?.drawsOnlyLocalCalls == true)
    let single = try local.changed(by: ["workload.transactions.0.params.account={choice: [1]}"])
    #expect(single.tableWorkload?.drawsOnlyLocalCalls == false)
  }

  /// Each ward has two doctors. Only the two of the last ward have different homes.
  @Test(.slow, arguments: [2, 20]) func theSearchFindsRelatedKeysWithDifferentHomes(blocks: Int)
    throws
  {
    let last = 6 * blocks + 1
    let scenario = try Self.bank(
      "workload.data=\"INSERT INTO accounts SELECT i, i / 6 * 3 + i % 3 FROM generate_series(0, \(last - 2)) i; INSERT INTO accounts VALUES (\(last - 1), 999), (\(last), 999); INSERT INTO duty SELECT id, true FROM accounts\"",
      "workload.schema=\"CREATE TABLE accounts (id int PRIMARY KEY, ward int); CREATE TABLE duty (id int PRIMARY KEY, is_on boolean)\"",
      "workload.transactions.0.params.account.range=[0, \(last)]",
      "workload.transactions.0.sql=\"SELECT count(*) AS n FROM accounts JOIN duty USING (id) WHERE is_on AND ward = (SELECT ward FROM accounts WHERE id = :account); ABORT IF :n < 2; UPDATE duty SET is_on = false WHERE id = :account\"",
      "invariants.0.sql=\"SELECT ward FROM accounts JOIN duty USING (id) GROUP BY ward HAVING NOT bool_or(is_on)\"",
      "strategy={kind: crdt}")
    #expect(try ConflictSearch(scenario).conflicts.map(\.transactions) == [["withdraw"]])
  }

  /// The two homes are not equally far from their quorums.
  @Test(.slow) func theSearchFindsARaceOfTwoHomesUnderAQuorum() throws {
    let scenario = try Self.bank(
      "regions=[us-east-1, eu-west-1, ap-southeast-1]", "network={preset: aws}",
      "strategy={kind: quorum}", "workload.timeout=2s",
      "workload.transactions.0.params.account.range=[1, 2]",
      "workload.transactions.0.sql=\"SELECT sum(balance) AS n FROM accounts; ABORT IF :n < 120; UPDATE accounts SET balance = balance - 1 WHERE id = :account\"",
      "invariants.0.sql=\"SELECT 1 FROM accounts HAVING sum(balance) < 119\"")
    #expect(try ConflictSearch(scenario).verdict == .violated)
  }

  @Test func theEstimatedRTOWaitsForTheKeysOfALostHome() throws {
    func rto(_ failover: String) throws -> Double {
      let scenario: Scenario = try Self.bank(
        "traffic={provider: custom, policy: latency, ttl: 5s}",
        "homes={by: {withdraw: account}\(failover)}")
      return RecoveryEstimate(scenario, primaries: []).rto
    }
    #expect(try rto("") == .infinity)
    #expect(try rto(", failover: 5m") == 300)
    // Three checks of 10 s, their timeout and the TTL take longer than this failover.
    #expect(try rto(", failover: 1s") == 40)
  }
}
