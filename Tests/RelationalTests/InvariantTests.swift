// The verdicts and counterexamples of a scenario's invariants.

import Analysis
import Checking
import Foundation
import ScenarioFile
import Scenarios
import Simulation
import Storage
import TestSupport
import Testing

@Suite struct InvariantTests {
  private static let dialects = ["sqlite", "postgresql"]

  private static func transfer(_ amount: Int, from: Int, to: Int) -> String {
    "UPDATE accounts SET balance = balance - \(amount) WHERE id = \(from); UPDATE accounts SET balance = balance + \(amount) WHERE id = \(to)"
  }

  /// No transaction touches account 4.
  private static func scenario(
    _ dialect: String, strategy: String = "multi-writer", balance: String = "integer",
    steps: [(milliseconds: Int, region: String, sql: String)],
    invariants: [(sql: String, expect: String)], faults: String = ""
  ) -> String {
    let script = steps.map { "{at: \($0)ms, client: \($1)/0, sql: \"\($2)\"}" }
    let rules = invariants.enumerated().map {
      "{name: rule \($0), sql: \"\($1.sql)\", expect: '\($1.expect)'}"
    }
    return """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {kind: \(strategy)}
      workload:
        kind: sql
        dialect: \(dialect)
        schema: |
          CREATE TABLE accounts (id integer PRIMARY KEY, balance \(balance));
          CREATE TABLE cards (id integer PRIMARY KEY, account integer);
          CREATE VIEW totals AS SELECT sum(balance) AS total FROM accounts;
        data: INSERT INTO accounts VALUES (1, 100), (2, 100), (3, 100), (4, 0)
      duration: 4s
      faults: [\(faults)]
      script: [\(script.joined(separator: ", "))]
      invariants: [\(rules.joined(separator: ", "))]
      """
  }

  /// The conflict at 1 s makes the total 317. The other transfers preserve it.
  private static let conflicts = [
    (200, "b", transfer(3, from: 2, to: 3)), (1_000, "a", transfer(17, from: 1, to: 2)),
    (1_010, "b", transfer(29, from: 1, to: 3)), (3_000, "a", transfer(5, from: 1, to: 2)),
    (3_010, "b", transfer(5, from: 1, to: 2)),
  ]

  private static let queries: [(sql: String, expect: String, verdict: Validity)] = [
    ("SELECT sum(balance) FROM accounts", "== 300", .violated),
    ("SELECT sum(balance) FROM accounts", "317.0", .holds),
    ("SELECT min(balance) - 1 FROM accounts", "> -1.5", .holds),
    ("SELECT 9007199254740993", "== 9007199254740992", .violated),
    ("SELECT sum(id) FROM cards", "== 0", .violated),
    ("SELECT sum(id) FROM cards", "< 5", .unknown),
    ("SELECT balance FROM accounts", ">= 0", .unknown),
    ("SELECT balance FROM accounts WHERE id = 9", ">= 0", .violated),
    ("SELECT sum(balance) = 300 FROM accounts", "false", .holds),
    ("SELECT sum(balance) = 300 FROM accounts", "some", .violated),
    ("SELECT (sum(balance)=317) AS ok FROM accounts WHERE id > 0;", "some", .holds),
    ("SELECT sum(balance) = 300 FROM accounts", "none", .unknown),
    ("SELECT balance > 0 FROM accounts WHERE id = 4", "some", .violated),
    ("SELECT count(*) FROM accounts WHERE balance < 0", "none", .holds),
    ("SELECT COUNT(*) AS n FROM accounts WHERE balance < 0", "some", .violated),
    ("SELECT (SELECT count(*) FROM accounts)", "none", .violated),
    ("SELECT count(*) FROM (SELECT id FROM cards GROUP BY id) c", "none", .holds),
    ("SELECT EXISTS (SELECT 1 FROM cards)", "none", .holds),
    ("SELECT NOT EXISTS (SELECT 1 FROM accounts)", "some", .violated),
    ("SELECT coalesce(sum(balance), 0) FROM accounts /* having */", "some", .unknown),
    (
      "SELECT CASE WHEN sum(balance) = 300 THEN 'a' ELSE 'group' END FROM accounts", "some",
      .unknown
    ),
    ("SELECT total FROM totals", "some", .unknown),
    ("WITH t(n) AS (SELECT max(id) FROM cards) SELECT * FROM t, (SELECT 1) u", "some", .unknown),
    ("SELECT id FROM cards UNION ALL SELECT count(*) FROM cards", "some", .unknown),
    ("SELECT total FROM totals WHERE total <> 300", "none", .violated),
    ("SELECT count(*) FROM cards HAVING count(*) <> 6", "none", .violated),
    ("SELECT count(*) FROM cards GROUP BY account", "none", .holds),
    ("SELECT sum(id) OVER () FROM cards", "none", .holds),
    ("SELECT (SELECT max(id) FROM accounts) FROM cards", "none", .holds),
    ("SELECT 1 WHERE NOT EXISTS (SELECT 1 FROM cards)", "some", .holds),
    ("SELECT * FROM accounts WHERE balance = 0", "none", .violated),
  ]

  @Test(arguments: dialects) func aRowAloneIsNoVerdict(dialect: String) throws {
    let run = try simulate(
      Self.scenario(
        dialect, steps: Self.conflicts, invariants: Self.queries.map { ($0.sql, $0.expect) }))
    for (number, query) in Self.queries.enumerated() {
      #expect(run.validity(of: "rule \(number)") == query.verdict.rawValue, "\(query)")
    }
  }

  @Test func builtInWorkloadsCompareValuesToo() throws {
    let run = try simulate(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: bank}
      duration: 200ms
      invariants:
        - {name: total, sql: SELECT sum(value) FROM items, expect: == 800}
        - {name: wrong, sql: SELECT sum(value) = 5 FROM items, expect: some}
        - {name: empty, sql: SELECT sum(value) FROM items WHERE 0, expect: 0}
        - {name: vague, sql: SELECT sum(value) FROM items, expect: some}
      """)
    #expect(
      ["total", "wrong", "empty", "vague"].map(run.validity) == [
        "holds", "violated", "violated", "unknown",
      ])
  }

  @Test(arguments: dialects) func theCounterexampleHasOnlyTheHarmfulConflict(dialect: String) throws
  {
    let run = try simulate(
      Self.scenario(
        dialect, steps: Self.conflicts,
        invariants: [("SELECT sum(balance) AS sum FROM accounts", "== 300")]))
    let verdict = try #require(run.checks.first { $0.name == "rule 0" }?.verdict)
    #expect(
      verdict.anomalies.first?.rows == [1, 2] && verdict.explanation.hasSuffix("(sum=317), not 300")
    )
  }

  @Test func aHealedFailureDoesNotHideTheLastingOne() throws {
    let steps = [
      (200, "a", Self.transfer(101, from: 2, to: 3)), (400, "a", Self.transfer(50, from: 3, to: 2)),
      (600, "a", Self.transfer(107, from: 1, to: 3)),
    ]
    let run = try simulate(
      Self.scenario(
        "sqlite", steps: steps, invariants: [("SELECT min(balance) FROM accounts", ">= 0")]))
    let anomaly = try #require(run.checks.first { $0.name == "rule 0" }?.verdict.anomalies.first)
    #expect(anomaly.rows == [0])
    #expect(anomaly.explanation.contains { $0.contains(/failed again.* at 0.6.*- 107/) })
  }

  @Test func aConcurrentWriteThatLeavesTheColumnAloneIsNotShown() throws {
    let steps = [
      (1_000, "a", Self.transfer(60, from: 1, to: 2)),
      (1_100, "b", Self.transfer(70, from: 1, to: 3)),
      (1_200, "a", Self.transfer(0, from: 1, to: 3)),
    ]
    let run = try simulate(
      Self.scenario(
        "postgresql", strategy: "multi-writer, delta-columns: [accounts.balance]", steps: steps,
        invariants: [("SELECT id FROM accounts WHERE balance < 0", "none")],
        faults: "{at: 500ms, for: 1s, isolate: b}"))
    #expect(run.checks.first { $0.name == "rule 0" }?.verdict.anomalies.first?.rows == [0, 1])
  }

  private static let strategies = Catalog.standard.strategies.filter { $0 is any SQLStrategy.Type }
    .map { $0.name }

  @Test(arguments: strategies) func theCauseIsTheTransactionThatMadeMoney(strategy: String) throws {
    let statements = [
      Self.transfer(3, from: 1, to: 2), "UPDATE accounts SET balance = balance + 7 WHERE id = 3",
      Self.transfer(5, from: 3, to: 1),
    ]
    let run = try simulate(
      Self.scenario(
        "postgresql", strategy: strategy,
        steps: statements.enumerated().map { (1_000 + 1_200 * $0, "a", $1) },
        invariants: [("SELECT sum(balance) FROM accounts", "== 300")]))
    let anomaly = try #require(run.checks.first { $0.name == "rule 0" }?.verdict.anomalies.first)
    // A leader in another region stores the transaction first.
    #expect(
      anomaly.rows == [1] && anomaly.explanation.contains { $0.contains(/first failed in . at 2/) },
      "\(anomaly.explanation)")
  }

  /// Returns an invariant, and a condition with the same meaning for SQLite.
  private static func drawInvariant(_ random: inout Random) -> (
    sql: String, expect: String, condition: String
  ) {
    let comparison = random.pick(["==", "!=", "<", "<=", ">", ">="])
    let limit = random.pick([0, 1, 4, 100, 300])
    let test = "\(comparison == "==" ? "=" : comparison) \(limit)"
    let value = random.pick(["sum(balance)", "min(balance)", "max(balance)", "count(*)"])
    let source = random.pick([
      "accounts WHERE balance \(test)",
      "cards JOIN accounts a ON a.id = account WHERE balance \(test)",
      "cards WHERE account NOT IN (SELECT id FROM accounts)",
    ])
    let expect = random.pick(["none", "some"])
    let exists = "\(expect == "none" ? "NOT" : "") EXISTS (SELECT 1 FROM \(source))"
    let compared = "(SELECT \(value) FROM accounts) \(test)"
    return random.pick([
      ("SELECT \(value) FROM accounts", "\(comparison) \(limit)", compared),
      ("SELECT \(value) \(test) FROM accounts", "some", compared),
      ("SELECT * FROM \(source)", expect, exists),
      ("SELECT count(*) FROM \(source)", expect, exists),
    ])
  }

  @Test(.slow, arguments: strategies) func verdictsAreThoseOfTheExportedDatabases(strategy: String)
    throws
  {
    for seed in 1...SampleSize.of(quick: 2, full: 100) {
      var random = Random(seed: UInt64(seed), stream: strategy)
      let steps = (0..<8).map { step in
        let account = 1 + random.below(3)
        let sql = random.pick([
          Self.transfer(random.below(150), from: account, to: 1 + random.below(3)),
          Self.transfer(random.below(50), from: 1, to: account),
          "INSERT INTO cards VALUES (\(random.below(4)), \(account))",
          "DELETE FROM accounts WHERE id = \(account)",
        ])
        return (1_000 + 200 * step + random.below(200), random.pick(["a", "b", "c"]), sql)
      }
      let invariants = (0..<6).map { _ in Self.drawInvariant(&random) }
      let text = Self.scenario(
        Self.dialects[seed % 2], strategy: strategy,
        balance: random.pick(["integer", "bigint", "numeric(10, 2)", "real"])
          + random.pick(["", " CHECK (balance >= 0)"]), steps: steps,
        invariants: invariants.map { ($0.sql, $0.expect) },
        faults: random.pick([
          "", "{at: 1s, for: 2s, isolate: any}", "{at: 2s, for: 1s, crash: any}",
        ]))
      let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
      defer { try? FileManager.default.removeItem(atPath: folder) }
      // The exported databases show only the final state.
      let run = try simulate(
        text.replacing("'}", with: "', when: at-end}"), keepingDatabasesIn: folder)
      let databases = try ["a", "b", "c"].map { try Connection(path: "\(folder)/\($0).sqlite") }
      for (number, invariant) in invariants.enumerated() {
        let holds = try databases.allSatisfy {
          try $0.rows("SELECT \(invariant.condition)") == [["1"]]
        }
        #expect(
          run.validity(of: "rule \(number)") == (holds ? "holds" : "violated"),
          "rule \(number) of\n\(text)")
      }
    }
  }
}
