// Rules in the states before the end, rules over responses, and the evidence that a rule needs.

import Analysis
import Checking
import Reports
import ScenarioFile
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct EveryStateTests {
  private static func bank(
    _ strategy: String, rules: String, accounts: Int = 2, dialect: String = "postgresql",
    script: [String], more: String = ""
  ) -> String {
    """
    regions: [a, b, c]
    network: {latency: 40ms}
    strategy: {kind: \(strategy)}
    workload:
      kind: sql
      dialect: \(dialect)
      clients-per-region: 2
      schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL)
      data: >-
        WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < \(accounts))
        INSERT INTO accounts SELECT i, 100 FROM n
      transactions:
        - {name: add, params: {id: {range: [1, 2]}, n: {range: [1, 9]}},
           sql: "UPDATE accounts SET balance = balance + :n WHERE id = :id"}
        - {name: look, sql: SELECT min(balance) AS low FROM accounts}
    duration: 9s
    script: [\(script.joined(separator: ", "))]
    invariants: [\(rules)]
    \(more)
    """
  }

  private static let counters = "crdt, delta-columns: [accounts.balance]"
  private static func floor(_ when: String = "") -> String {
    "{name: floor, sql: SELECT min(balance) FROM accounts, expect: '>= 0'\(when)}"
  }

  private static func add(_ n: Int, to id: Int = 1, in region: String, at time: Int) -> String {
    "{at: \(time)ms, client: \(region)/0, transaction: add, params: {id: \(id), n: \(n)}}"
  }

  private static func overdraft(until time: Int) -> [String] {
    [add(-80, in: "a", at: 1_000), add(-80, in: "b", at: 1_000), add(70, in: "c", at: time)]
  }

  private func check(_ name: String, in run: Run) throws -> Check {
    try #require(run.checks.first { $0.name == name })
  }

  /// The overdraft exists from the first merge, at 1.04 s, until the deposit has reached every region, at 5.04 s.
  @Test(arguments: ["postgresql", "sqlite"])
  func aViolationThatHealsHasItsWorstValueAndItsLength(dialect: String) throws {
    func run(_ when: String) throws -> Run {
      try simulate(
        Self.bank(
          Self.counters, rules: Self.floor(when), dialect: dialect,
          script: Self.overdraft(until: 5_000)))
    }
    let (unstated, always, atEnd) = try (run(""), run(", when: always"), run(", when: at-end"))
    #expect([unstated, always, atEnd].map(\.verdict) == [.violated, .violated, .holds])
    for run in [unstated, always] {
      let verdict = try check("floor", in: run).verdict
      #expect(verdict.reading?.value == "-60" && abs((verdict.reading?.seconds ?? 0) - 4) < 0.01)
      #expect(verdict.anomalies.first?.explanation.count { $0.contains("n=-80") } == 2)
      #expect(RunReport([(run, nil)], replay: "x").text().contains("✗ value -60 for 4.00 s"))
      #expect(run.evidence.flaws.map(\.kind) == [.breaksInvariant])
    }
    #expect(try check("floor", in: atEnd).verdict.reading?.course == .held)
  }

  @Test(.slow) func aShortViolationAmongManyKeysIsFoundAndDrawn() throws {
    let text = Self.bank(
      Self.counters, rules: Self.floor(), accounts: 20_000, script: Self.overdraft(until: 1_060))
    let run = try simulate(text)
    let reading = try check("floor", in: run).verdict.reading
    #expect(reading?.value == "-60" && abs((reading?.seconds ?? 0) - 0.06) < 0.005)
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    let samples = try RunFigures.series(of: [(run, scenario)])[0].data?.samples ?? []
    #expect(samples.contains { $0.values.contains([-60]) })
  }

  /// Clients of every region run the rule's query after each commit and each delivery. The lowest value that they were told is the
  /// worst value of the rule.
  @Test(
    .slow,
    arguments: [
      counters, "crdt", "multi-writer", "multi-writer, delta-columns: [accounts.balance]", "raft",
      "async-primary", "certification", "commit-wait", "quorum",
    ])
  func theVerdictIsThatOfAQueryAfterEachCommit(strategy: String) throws {
    let isLocal = strategy.hasPrefix("crdt") || strategy.hasPrefix("multi-writer")
    let told = "{name: told, over: responses, sql: SELECT min(low) FROM look, expect: '>= 0'}"
    for seed in 1...SampleSize.of(quick: 2, full: 60) as ClosedRange<UInt64> {
      var random = Random(seed: seed, stream: strategy)
      var script: [String] = []
      for start in stride(from: 0, to: 8_000, by: 1_600) {
        let writers = random.shuffled(["a", "b", "c"]).prefix(isLocal ? 1 + random.below(3) : 1)
        for (place, region) in writers.enumerated() {
          let amount = random.below(170) - 100
          script.append(
            Self.add(amount, to: 1 + random.below(2), in: region, at: start + 10 * place))
        }
        for offset in isLocal ? [5, 15, 25, 45, 55, 65] : [900] {
          script += ["a", "b", "c"].map {
            "{at: \(start + offset)ms, client: \($0)/1, transaction: look}"
          }
        }
      }
      script += [1, 2].map { Self.add(2_000, to: $0, in: "a", at: 8_000) }
      let run = try simulate(
        Self.bank(strategy, rules: Self.floor(", when: always") + ", " + told, script: script),
        seed: seed)
      let (floor, seen) = try (check("floor", in: run).verdict, check("told", in: run).verdict)
      #expect(floor.validity == seen.validity && seen.validity != .unknown, "seed \(seed)")
      #expect(
        seen.validity == .holds || floor.reading?.value == seen.reading?.value, "seed \(seed)")
    }
  }

  /// One replica misses the deposit, and then gets the withdrawal from the other account. No read quorum lacks the deposit.
  @Test(arguments: [(2, Validity.holds), (1, .violated)])
  func aQuorumIsCheckedAsItsReadsSeeIt(readers: Int, verdict: Validity) throws {
    let text = Self.bank(
      "quorum, r: \(readers), w: 2",
      rules: "{name: sum, sql: SELECT sum(balance) FROM accounts, expect: '>= 0', when: always}",
      script: [Self.add(500, in: "a", at: 1_000), Self.add(-600, to: 2, in: "a", at: 1_310)],
      more: "faults: [{at: 900ms, for: 400ms, isolate: c}]")
    #expect(try check("sum", in: simulate(text)).verdict.validity == verdict)
  }

  @Test(.fullOnly) func aBudgetThatRunsOutIsNoPass() throws {
    let slow = "SELECT min(x.balance + y.balance) FROM accounts x, accounts y"
    let script = (0..<80).map { Self.add(1, in: "a", at: 100 * $0) }
    func run(_ when: String) throws -> Run {
      try simulate(
        Self.bank(
          "raft", rules: "{name: floor, sql: '\(slow)', expect: '>= 0'\(when)}", accounts: 700,
          script: script))
    }
    for when in [", when: always", ""] { #expect(try run(when).verdict == .unknown) }
    #expect(try run(", when: at-end").verdict == .holds)
  }

  @Test(
    arguments: [
      (
        "unique-constraints", "INSERT INTO p VALUES (2, 'x', 0, 0)",
        "INSERT INTO p VALUES (3, 'x', 0, 0)", "DELETE FROM p WHERE id = 3"
      ),
      ("foreign-keys", "INSERT INTO c VALUES (1, 1)", "DELETE FROM p", "DELETE FROM c"),
      ("check-constraints", "UPDATE p SET x = 6", "UPDATE p SET y = 6", "UPDATE p SET y = 1"),
    ], ["postgresql", "sqlite"])
  func aConstraintThatHealsFails(steps: (String, String, String, String), dialect: String) throws {
    let script = LeaderlessScript(
      strategy: "crdt",
      workload: LeaderlessScript.tables(
        "CREATE TABLE p (id integer PRIMARY KEY, name text UNIQUE, x integer, y integer, CHECK (x + y < 10)); CREATE TABLE c (id integer PRIMARY KEY, p integer REFERENCES p)",
        data: "INSERT INTO p VALUES (1, 'p', 0, 0)", dialect: dialect),
      steps: [(500, "a", steps.1), (500, "b", steps.2), (1_500, "c", steps.3)].map {
        ($0, $1, "sql: \"\($2)\"")
      }, faults: "")
    let run = try simulate(script.text)
    let healed = run.checks.filter { $0.verdict.reading?.course == .healed }
    #expect(run.verdict == .violated && healed.map(\.name) == [steps.0])
    #expect(abs((healed.first?.verdict.reading?.seconds ?? 0) - 1) < 0.01)
    #expect(healed.first?.verdict.anomalies.first?.operations.count == 2)
  }

  @Test(arguments: ["postgresql", "sqlite"], [("crdt", Validity.violated), ("raft", .holds)])
  func responsesShowWhatLastWriterWinsHides(dialect: String, design: (String, Validity)) throws {
    let run = try simulate(
      """
      regions: [a, b, c]
      strategy: {kind: \(design.0)}
      workload:
        kind: sql
        dialect: \(dialect)
        schema: CREATE TABLE jobs (id integer PRIMARY KEY, worker text)
        data: INSERT INTO jobs VALUES (1, NULL), (2, NULL)
        transactions:
          - name: take job
            params: {here: region}
            sql: |
              UPDATE jobs SET worker = :here
                WHERE id = (SELECT min(id) FROM jobs WHERE worker IS NULL) RETURNING id AS job;
      duration: 3s
      script: [{at: 1s, client: a/0, transaction: take job}, {at: 1s, client: b/0, transaction: take job}]
      invariants:
        - {name: once, over: responses, sql: 'SELECT job FROM "take job" GROUP BY job HAVING count(*) > 1;'}
        - {name: local, over: responses, sql: 'SELECT 1 FROM "take job" WHERE here <> region'}
        - {name: kept, over: responses, sql: 'SELECT 1 FROM "take job" JOIN jobs ON id = job WHERE worker <> here'}
      """)
    #expect(
      ["once", "local", "kept"].map(run.validity) == [design.1, .holds, design.1].map(\.rawValue))
    let shown = try check("once", in: run).verdict.anomalies.first?.operations.count
    #expect(shown == (design.1 == .violated ? 2 : nil))
  }

  @Test func aRuleNeedsAChangedRowAndValidInitialData() throws {
    let idle = try simulate(
      Self.bank("raft", rules: Self.floor(), script: [Self.add(-500, to: 99, in: "a", at: 1_000)]))
    #expect(idle.verdict == .unknown)
    #expect(try check("floor", in: idle).verdict.explanation.hasPrefix("add never changed a row"))

    func goal(_ limit: Int, _ when: String = "") throws -> Run {
      try simulate(
        Self.bank(
          "raft",
          rules: "{name: goal, sql: SELECT sum(balance) FROM accounts, expect: \(limit)\(when)}",
          script: [Self.add(5, in: "a", at: 1_000)]))
    }
    #expect(try goal(205).findings.rules.first { $0.name == "goal" }?.verdict == .holds)
    for run in try [goal(205, ", when: always"), goal(3_000)] {
      #expect(run.verdict == .violated)
      #expect(
        RunReport([(run, nil)], replay: "x").text().contains("The initial data already breaks"))
    }
  }

  @Test(arguments: [
    ("{sql: SELECT 1 FROM add, over: responses, when: always}", "responses are checked once"),
    ("{sql: SELECT 1 FROM accounts, over: responses}", "names no table of responses"),
    ("{sql: SELECT nothing FROM add, over: responses}", "nothing"),
    ("{sql: SELECT 1, when: sometimes}", "sometimes"),
  ])
  func badRulesAreRefused(rule: String, message: String) {
    let text = Self.bank("raft", rules: rule, script: [Self.add(5, in: "a", at: 1_000)])
    let error = #expect(throws: ScenarioError.self) { try simulate(text) }
    #expect(error?.problems.count == 1 && error?.problems[0].message.contains(message) == true)
    #expect(error?.problems[0].mark.line == 18)
  }
}
