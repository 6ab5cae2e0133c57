// Scripts of pgbench, against its manual and values that it printed. Tests/Live/pgbench.py compares drawn scripts.

import Analysis
import Experiments
import Foundation
import Running
import SQLSyntax
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

import class Splitbrain.TestCluster

@testable import Relational

@Suite struct PgbenchTests {
  static func scenario(_ lines: [String], _ changes: String...) throws -> Scenario {
    let text = """
      regions: [a, b]
      strategy: {kind: crdt}
      duration: 1s
      workload:
        kind: sql
        dialect: postgresql
        think: 100ms
        variables: {scale: 3}
        schema: CREATE TABLE t (id integer PRIMARY KEY, n bigint); CREATE TABLE log (value text PRIMARY KEY)
        data: INSERT INTO t SELECT i, 1 FROM generate_series(1, :scale) i
        transactions:
          - name: s
            pgbench: |
              \(lines.joined(separator: "\n        "))
      """
    return try loadFirst(text, file: "test.yaml").changed(by: changes)
  }

  @Test(arguments: [
    ("hash(0)", "6045885599107954120"), ("hash_fnv1a(0, 5432)", "5600063106439994301"),
    ("permute(:scale, 1000000, 7)", "240540"), ("-7 / 2 + -7 % 2 * 10", "-13"),
    ("1 << 3 | 1 # 3", "10"),
    ("int(2.5) + 1 / 4.0", "2.25"), ("CASE WHEN NULL IS NULL THEN least(3, 2.5) END", "2.5"),
  ])
  func anExpressionHasPgbenchsValue(expression: String, value: String) throws {
    let cluster = try TestCluster(
      Self.scenario(["\\set x \(expression)", "INSERT INTO log VALUES (':x');"]))
    try cluster.call("s", in: "a")
    #expect(try cluster.query("SELECT value FROM log", in: "a") == [[.text(value)]])
  }

  /// The manual's formulas, for the values 1 to 10.
  private static func probability(of value: Double, _ function: PgbenchExpression.Function)
    -> Double
  {
    func phi(_ x: Double) -> Double { (1 + erf(x / 2.0.squareRoot())) / 2 }
    switch function {
    case .exponential:
      return (exp(-2.5 * (value - 1) / 10) - exp(-2.5 * value / 10)) / (1 - exp(-2.5))
    case .gaussian:
      return (phi(5 * (value - 5) / 10) - phi(5 * (value - 6) / 10)) / (2 * phi(2.5) - 1)
    case .zipfian: return pow(value, -2.5) / (1...10).reduce(0) { $0 + pow(Double($1), -2.5) }
    default: return 0.1
    }
  }

  @Test(.slow, arguments: [PgbenchExpression.Function.random, .exponential, .gaussian, .zipfian])
  func aRandomFunctionHasItsDistribution(function: PgbenchExpression.Function) throws {
    let distribution = try PgbenchDistribution(function, [.integer(1), .integer(10), .double(2.5)])
    var (random, counts) = (Random(seed: 1), [Double](repeating: 0, count: 11))
    for _ in 0..<20_000 { counts[Int(distribution.draw(&random))] += 1 }
    let chiSquared = (1...10).reduce(0.0) { sum, value in
      let expected = 20_000 * Self.probability(of: Double(value), function)
      return sum + pow(counts[value] - expected, 2) / expected
    }
    // The 99.9th percentile for 9 degrees of freedom.
    #expect(chiSquared < 27.9)
  }

  static let take = [
    "\\set id random(1, :scale)", "SELECT n FROM t WHERE id = :id \\gset", "\\if :n > 0",
    "UPDATE t SET n = n - 1 WHERE id = :id;", "\\endif",
  ]

  @Test(.slow) func onlyBeginMakesOneTransaction() throws {
    func verdict(_ lines: [String]) throws -> String {
      let scenario = try Self.scenario(
        lines, "homes={by: {s: id}}", "workload.isolation=serializable",
        "invariants=[{name: rule, sql: SELECT id FROM t WHERE n < 0}]"
      )
      return try ConflictSearch(scenario).verdict.rawValue
    }
    #expect(try verdict(Self.take) == "violated")
    #expect(try verdict([Self.take[0], "BEGIN;"] + Self.take.dropFirst() + ["END;"]) == "holds")
  }

  @Test(.slow) func anAmountIsFoundAlthoughFewKeysHaveARow() throws {
    let lines = [
      "\\set id random(-999999, 3)", "\\set d random(-500, 500)",
      "UPDATE t SET n = n + :d WHERE id = :id;",
    ]
    let scenario = try Self.scenario(
      lines, "invariants=[{name: cap, sql: SELECT id FROM t WHERE n > 900}]")
    #expect(try ConflictSearch(scenario).verdict == .violated)
  }

  @Test(.slow) func aFirstCallThatCancelsOutLeavesNoRuleUnchecked() throws {
    let lines = [
      "\\set a random(1, 2)", "\\set b random(1, 2)", "BEGIN;",
      "UPDATE t SET n = n - 1 WHERE id = :a;",
      "UPDATE t SET n = n + 1 WHERE id = :b;", "INSERT INTO log VALUES (gen_random_uuid());",
      "END;",
    ]
    let scenario = try Self.scenario(
      lines, "regions=[a]", "strategy={preset: postgres-streaming}",
      "workload.isolation=repeatable-read",
      "invariants=[{name: total, sql: SELECT sum(n) FROM t, expect: 3}]")
    #expect(try ConflictSearch(scenario).verdict == .holds)
  }

  /// Four clients each book a show unless it is taken. Only serializable prevents a second booking.
  @Test(arguments: [
    ("SET TRANSACTION", 9, "violated"), ("SET TRANSACTION", 0, "holds"), ("BEGIN", 9, "violated"),
    ("BEGIN", 0, "holds"),
  ])
  func aLevelAppliesOnlyIfItsStatementRuns(statement: String, first: Int, verdict: String) throws {
    let lines = [
      "BEGIN;", "\\if :client_id >= \(first)", "\(statement) ISOLATION LEVEL SERIALIZABLE;",
      "\\endif",
      "SELECT count(*) AS taken FROM log \\gset", "\\sleep 200 ms", "\\if :taken = 0",
      "INSERT INTO log VALUES (':client_id');", "\\endif", "COMMIT;",
    ]
    let scenario = try Self.scenario(
      lines, "regions=[a]", "strategy={preset: postgres-streaming}",
      "workload.clients-per-region=4",
      "invariants=[{name: rule, sql: SELECT count(*) FROM log HAVING count(*) > 1}]")
    #expect(scenario.sql?.levels == [.readCommitted, .serializable])
    #expect(try Runner.run(scenario, seed: 1, .forSearching).run.validity(of: "rule") == verdict)
  }

  @Test func aClientsScriptsShareTheirVariables() throws {
    let scripts =
      #"[{name: a, pgbench: "SELECT 7 AS scale \\gset\n"}, {name: b, pgbench: "INSERT INTO log VALUES (:scale);"}]"#
    let scenario = try Self.scenario(
      ["SELECT 1;"], "regions=[a]", "workload.clients-per-region=1", "workload.think=1ms",
      "workload.transactions=\(scripts)",
      "invariants=[{name: rule, sql: SELECT value FROM log WHERE value = '7'}]")
    #expect(try Runner.run(scenario, seed: 1, .forSearching).run.validity(of: "rule") == "violated")
  }

  /// With the second condition, a call can read the value that an earlier one has left.
  @Test(.slow, arguments: [(":kind = 1", "holds"), (":kind >= 1", "unknown")])
  func theSearchDoesNotPassAVariableOfAnEarlierCall(condition: String, verdict: String) throws {
    let lines = [
      "\\set kind random(1, 2)", "\\if :kind = 1", "\\set id random(1, 3)", "\\endif",
      "\\if \(condition)",
      "UPDATE t SET n = 2 WHERE id = :id;", "\\endif",
    ]
    let scenario = try Self.scenario(
      lines, "invariants=[{name: rule, sql: SELECT id FROM t WHERE n < 0}]")
    #expect(try ConflictSearch(scenario).verdict.rawValue == verdict)
  }

  @Test func anAbortOfTheClientIsReportedWithItsLine() throws {
    let scenario = try Self.scenario([
      "\\set id random(1, 6)", "SELECT n FROM t WHERE id = :id \\gset",
    ])
    let run = try Runner.run(scenario, seed: 1, .forSearching).run
    let reasons = run.sql?.transactions[0].failures.map(\.reason) ?? []
    #expect(
      reasons.contains { $0.contains("s, line 2") && $0.contains("needs one row") },
      "\(reasons)")
  }

  @Test(arguments: [
    ("\\shell rm -r x", "a scenario runs no program"),
    ("\\setshell x date", "a scenario runs no program"),
    ("\\set x :missing", "missing is not set"), ("BEGIN;", "ends inside a transaction"),
    ("SELECT :x; \\set x 1", "x is not set"), ("SET lock_timeout = 5;", "write SET LOCAL"),
    ("DO $$ BEGIN EXECUTE 'SELECT 1'; END $$;", "EXECUTE in a DO block"),
    ("\\if true", "has no \\endif"), ("\\set x 1 +", "invalid syntax"),
    ("\\set x " + String(repeating: "(", count: 5_000), "nested at most"),
  ])
  func aRefusalHasItsPlaceAndItsReason(line: String, reason: String) {
    let error = #expect(throws: (any Error).self) { try Self.scenario([line]) }
    #expect("\(error as Any)".contains(reason) && "\(error as Any)".contains("test.yaml:14:"))
  }
}
