// A swarm of a SQL scenario, and the shrinking of its violations, stay with the user's application.

import Analysis
import Checking
@testable import Experiments
import Running
@testable import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct ApplicationChaosTests {
  private func bank(_ strategy: String, _ more: String = "", dialect: String = "postgresql") throws
    -> Scenario
  {
    try loadFirst(
      """
      regions: [a, b, c]
      network: {latency: 60ms}
      duration: 2s
      strategy: {\(strategy)}
      workload:
        kind: sql
        dialect: \(dialect)
        rate: 20/s
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL)
        variables: {start: 30}
        data: INSERT INTO accounts VALUES (0, :start), (1, :start), (2, :start)
        transactions:
          - name: transfer
            params: {payer: {range: [0, 2]}, payee: {range: [0, 2]}, amount: {range: [5, 25]}}
            sql: |
              SELECT balance AS funds FROM accounts WHERE id = :payer;
              ABORT IF :funds < :amount;
              UPDATE accounts SET balance = balance - :amount WHERE id = :payer;
              UPDATE accounts SET balance = balance + :amount WHERE id = :payee;
      \(more)
      """)
  }

  @Test(
    .slow,
    arguments: [
      ("kind: async-primary, failover: automatic", ""), ("kind: quorum", ""),
      ("kind: crdt", "homes: {by: {transfer: payer}, failover: 3s}"),
    ])
  func aSwarmDrawsOnlyFaults(strategy: String, more: String) throws {
    let scenario: Scenario = try bank(strategy, more)
    let swarm = Swarm(scenario)
    let drawn: [Scenario] = (1...40).map { swarm.scenario(swarm.variation($0)).scenario }
    let open: [String] = ["faults", "random-faults", "expect", "duration"]
    #expect(Set(drawn.map { $0.source.without(open).flow }) == [scenario.source.without(open).flow])
    #expect(drawn.allSatisfy { !$0.faults.isEmpty })
    #expect(Set(drawn.map { $0.faults.map(\.text) }).count > 30)
    // A fault can outlast the failover of a home.
    #expect(more.isEmpty || swarm.duration > .seconds(6 * 3))
  }

  @Test(.slow, arguments: 1...SampleSize.of(quick: 4, full: 60 as UInt64))
  func aShrunkFileMeetsItsExpectationsAndHoldsUnderASerialDesign(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "shrinking")
    let total: String = random.pick([
      "sql: SELECT sum(balance) FROM accounts, expect: 90",
      "sql: SELECT sum(balance) - 3 * :start FROM accounts, expect: 0, when: at-end",
      "sql: SELECT sum(balance) = 90 FROM accounts, expect: true",
    ])
    let rules: [String] = random.shuffled([
      "{\(total)}", "{sql: SELECT id FROM accounts WHERE balance < 0 OR balance > 90}",
    ])
    let scenario: Scenario = try bank(
      random.pick(["kind: crdt", "kind: crdt, row-by-row: true", "kind: quorum"]),
      """
      faults: [\(random.pick(["", "{at: 500ms, for: 1s, isolate: a}"]))]
      invariants: [\(rules.joined(separator: ", "))]
      """, dialect: random.pick(["sqlite", "postgresql"]))
    var shrinker: Shrinker = try #require(
      try Shrinker(scenario, seed: seed, check: nil, threads: 1))
    shrinker.shrink(runs: random.pick([3, 40, 300]))
    let (document, name): (String, String) = (shrinker.best.document, shrinker.signature.check)
    let small: Scenario = try loadFirst(document)
    let run: Run = try Runner.run(small, seed: small.seed).run
    #expect(run.verdict == .holds && run.shows(shrinker.signature), "\(document)")
    // A run in which no rule broke is reduced to its discarded writes.
    guard shrinker.signature.kind == .check else { return }
    let serial: Scenario = try small.changed(by: ["strategy={kind: raft}", "expect=null"])
    let check: Check? = try Runner.run(serial, seed: small.seed).run.checks.first {
      $0.name == name
    }
    #expect(check?.verdict.validity == .holds, "\(document)")
  }

  /// A merge loses deliveries. Without any delivery, 21 sales would break the rule under every design.
  @Test(.slow) func aLongScriptGetsNoBugOfItsOwn() throws {
    let scenario: Scenario = try loadFirst(
      """
      regions: [a, b]
      network: {latency: 40ms}
      duration: 4s
      strategy: {kind: crdt}
      faults: [{at: 0s, for: 4s, isolate: a}]
      workload:
        kind: sql
        rate: 80/s
        schema: |
          CREATE TABLE sold (id text PRIMARY KEY);
          CREATE TABLE stock (id integer PRIMARY KEY, units integer);
        data: INSERT INTO stock VALUES (1, 0)
        transactions:
          - {name: sell, weight: 4, params: {id: uuid}, sql: INSERT INTO sold VALUES (:id)}
          - {name: deliver, weight: 5, sql: UPDATE stock SET units = units + 1}
      invariants:
        - {name: in stock, when: at-end, sql: SELECT units FROM stock WHERE units + 20 < (SELECT count(*) FROM sold)}
      """)
    var shrinker: Shrinker = try #require(
      try Shrinker(scenario, seed: 1, check: "in stock", threads: 1))
    shrinker.shrink(runs: 300)
    let small: Scenario = try loadFirst(shrinker.best.document)
    let serial: Scenario = try small.changed(by: ["strategy={kind: raft}", "expect=null"])
    #expect(try Runner.run(serial, seed: small.seed).run.validity(of: "in stock") == "holds")
    #expect(2 * shrinker.best.size.operations < shrinker.first.size.operations)
  }

  private func cards(_ rule: String, _ script: String) throws -> Scenario {
    try loadFirst(
      """
      regions: [a, b, c]
      duration: 86s
      strategy: {kind: async-primary, failover: automatic, retain: 2, batch: 10, lag: 1ms}
      workload:
        kind: sql
        schema: CREATE TABLE cards (id integer PRIMARY KEY, cents integer NOT NULL)
        data: INSERT INTO cards VALUES (1, 50)
        transactions:
          - {name: spend, sql: SELECT cents FROM cards; ABORT IF :cents < 30; UPDATE cards SET cents = cents - 30}
          - {name: refill, sql: UPDATE cards SET cents = cents + 30}
      faults: [{at: 60s, for: 25s, isolate: a}]
      invariants: [{name: covered, \(rule)}]
      script: [\(script)]
      """)
  }

  private let spends: String =
    "{at: 60100ms, client: a/0, transaction: spend}, {at: 81s, client: b/0, transaction: spend}"

  @Test(.slow) func shrinkingRemovesIdleTimeAndDrawnOptions() throws {
    let scenario: Scenario = try cards(
      "over: responses, sql: SELECT count(*) FROM spend, expect: \"<= 1\"", spends)
    var shrinker: Shrinker = try #require(try Shrinker(scenario, seed: 1, check: nil, threads: 1))
    shrinker.shrink(runs: 100)
    let small: Scenario = shrinker.best.scenario
    #expect(small.duration < .seconds(15), "\(shrinker.best.document)")
    #expect(small.source["strategy"]?.entries.map(\.name) == ["kind", "failover", "lag"])
  }

  /// The refill is acknowledged and lost. Without it, the first spend breaks the rule under every design.
  @Test(.slow) func aCallThatASerialDesignNeedsIsNotRemoved() throws {
    let scenario: Scenario = try cards(
      "when: at-end, sql: SELECT cents FROM cards, expect: 50",
      "{at: 60100ms, client: a/0, transaction: refill}, {at: 81s, client: b/0, transaction: spend}")
    var shrinker: Shrinker = try #require(try Shrinker(scenario, seed: 1, check: nil, threads: 1))
    shrinker.shrink(runs: 400)
    let small: Scenario = shrinker.best.scenario
    let serial: Scenario = try small.withoutFaults(and: ["strategy={kind: raft}"])
    #expect(
      try Runner.run(serial, seed: 1).run.validity(of: "covered") != "violated", "\(small.yaml)")
    #expect(small.faults.count == 1 && shrinker.signature.check == "covered")
  }
}
