// A counterexample has the first failure in any region, and the concurrent transactions behind it.

import Analysis
import Checking
import Experiments
import Reports
import Running
import ScenarioHarness
import Simulation
import TestSupport
import Testing

@Suite struct CounterexampleTests {
  private static func anomaly(_ name: String, in run: Run) throws -> Anomaly {
    try #require(run.checks.first { $0.name == name }?.verdict.anomalies.first)
  }

  @Test func aScriptShowsEveryCallThatItsViolationNeeds() throws {
    let run = try simulate(RacyApplication.pumps)
    let calls = try Self.anomaly("flow", in: run).explanation.filter { $0.contains(/T\d =/) }
    #expect(calls.compactMap { $0.firstMatch(of: /pump=(\d)/)?.1 } == ["1", "3", "2"])
  }

  /// The first parcel only fills the van. Many calls on other vans can come between it and the race.
  @Test(arguments: [0, 20]) func aPreparingCallIsShownAndNotBlamed(bystanders: Int) throws {
    let others = (0..<bystanders).map {
      "  - {at: \(100 + 20 * $0)ms, client: a/0, transaction: load, params: {id: \(10 + $0), van: \(2 + $0)}}\n"
    }
    let run = try simulate(
      """
      regions: [a]
      strategy: {preset: postgres-streaming}
      duration: 2s
      workload:
        kind: sql
        clients-per-region: 2
        schema: CREATE TABLE parcels (id integer PRIMARY KEY, van integer NOT NULL)
        transactions:
          - name: load
            params: {id: serial, van: {range: [1, 40]}}
            sql: |
              SELECT count(*) AS n FROM parcels WHERE van = :van;
              ABORT IF :n >= 2;
              INSERT INTO parcels VALUES (:id, :van);
      invariants: [{name: room, sql: SELECT van FROM parcels GROUP BY van HAVING count(*) > 2}]
      script:
        - {at: 0s, client: a/0, transaction: load, params: {id: 1, van: 1}}
      \(others.joined())  - {at: 1s, client: a/0, transaction: load, pauses: [{after: 1, until: 1200ms}], params: {id: 2, van: 1}}
        - {at: 1100ms, client: a/1, transaction: load, params: {id: 3, van: 1}}
      """)
    let lines = try Self.anomaly("room", in: run).explanation
    #expect(lines.compactMap { $0.firstMatch(of: /^T\d = load\(id=(\d+)/)?.1 } == ["1", "2", "3"])
    #expect(lines.contains { $0.contains("between T2 and T3: they wrote different rows") })
  }

  @Test(.slow, arguments: ["crdt", "quorum", "crdt counters"])
  func aTrialHasTheSameVerdictsWithoutExplanations(design: String) throws {
    let scenario = try loadFirst(
      RacyApplication.stock.yaml.replacing(
        "regions: [a]\nstrategy: {preset: postgres-streaming}",
        with:
          "regions: [a, b, c]\nstrategy: {kind: \(design.replacing(" counters", with: ", delta-columns: [stock.units]"))}"
      ).replacing("(1, 1), (2, 1)", with: "(1, 9), (2, 9)").replacing(
        "<> 1", with: "<> 9 OR units < 0"))
    var explaining = RunOptions.forTrials
    explaining.explainsRules = true
    let verdicts = try [RunOptions.forTrials, explaining].map { options in
      try Runner.run(scenario, seed: 1, options).run.checks.map {
        "\($0.name) \($0.verdict.validity) \($0.verdict.reading?.message ?? "")"
      }
    }
    #expect(verdicts[0] == verdicts[1] && verdicts[0].contains { $0.hasPrefix("rule violated") })
  }

  /// The sequencer stores a transaction before the region that ran it does.
  @Test(.slow, arguments: UInt64(1)...6, ["sqlite", "postgresql"])
  func aCertifiedRaceNamesOnlyTheTwoRivals(seed: UInt64, dialect: String) throws {
    let run = try simulate(
      """
      regions: [us-east-1, us-east-2, us-west-2]
      network: {preset: aws}
      duration: 2s
      strategy: {preset: galera}
      workload:
        kind: sql
        dialect: \(dialect)
        schema: CREATE TABLE tickets (id integer PRIMARY KEY, seat integer)
        transactions:
          - params: {seat: {range: [1, 10]}, id: serial}
            sql: |
              SELECT count(*) AS n FROM tickets WHERE seat = :seat;
              ABORT IF :n > 0;
              INSERT INTO tickets VALUES (:id, :seat);
      invariants: [{name: once, sql: SELECT seat FROM tickets GROUP BY seat HAVING count(*) > 1}]
      """, seed: seed)
    let calls = try Self.anomaly("once", in: run).explanation.filter { $0.contains(/T\d =/) }
    let seats = calls.compactMap { $0.firstMatch(of: /seat=(\d+)/)?.1 }
    #expect(seats.count == 2 && Set(seats).count == 1, "\(calls)")
  }

  /// Each sale takes 200 ms to another region, so the time at which a region has too many is known.
  @Test(arguments: 0..<SampleSize.of(quick: UInt64(3), full: 100))
  func theFirstFailureIsTheEarliestOfAllRegions(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "sales")
    let names = ["a", "b", "c"]
    // No sale of another region arrives before the last one has begun.
    let sales = (0..<4).map { (at: 1_000 + 40 * $0, region: names[$0 < 3 ? $0 : random.below(3)]) }
    let stock = 2 + random.below(2)
    let failures = names.map { name in
      (at: sales.map { $0.at + ($0.region == name ? 0 : 200) }.sorted()[stock], region: name)
    }
    let earliest = try #require(failures.map(\.at).min())
    let script = sales.map {
      "{at: \($0.at)ms, client: \($0.region)/0, sql: UPDATE t SET n = n - 1}"
    }
    for regions in ["a, b, c", "c, b, a", "b, c, a"] {
      let run = try simulate(
        """
        regions: [\(regions)]
        network: {latency: 200ms}
        strategy: {kind: crdt, delta-columns: [t.n]}
        workload:
          kind: sql
          schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
          data: INSERT INTO t VALUES (1, \(stock))
        duration: 2s
        script: [\(script.joined(separator: ", "))]
        invariants: [{name: floor, sql: SELECT n FROM t, expect: ">= 0"}]
        """, seed: seed)
      let anomaly = try Self.anomaly("floor", in: run)
      let text = anomaly.explanation.joined(separator: "\n")
      let match = try #require(text.firstMatch(of: /first failed in (\w) at ([\d.]+) s/), "\(text)")
      #expect(failures.contains { $0 == (earliest, String(match.1)) }, "\(text)")
      #expect(abs((Double(match.2) ?? 0) * 1_000 - Double(earliest)) < 20, "\(text)")
      #expect(Set(anomaly.rows.map { run.history.regions[$0] }).count == 2, "\(text)")
      #expect(anomaly.rows.count == 2)
    }
  }

  /// Calls 1 and 2 are the pair. The others are concurrent bystanders, and a later change of the orphan.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: ["sqlite", "postgresql"].flatMap { dialect in
        ["", " ON DELETE CASCADE"].flatMap { action in
          ["crdt", "multi-writer"].map { [dialect, action, $0] }
        }
      }), [true, false])
  func aDeletedParentIsShownWithItsChild(setting: [String], deletesFirst: Bool) throws {
    let pair = ["DELETE FROM teams WHERE code = 10", "INSERT INTO players VALUES (7, 10, 0)"]
    let (first, second) = deletesFirst ? (0, 1) : (1, 0)
    let run = try simulate(
      """
      regions: [a, b]
      network: {latency: 200ms}
      strategy: {kind: \(setting[2])}
      workload:
        kind: sql
        dialect: \(setting[0])
        schema: |
          CREATE TABLE teams (id integer PRIMARY KEY, code integer UNIQUE);
          CREATE TABLE players (
            id integer PRIMARY KEY, team integer REFERENCES teams (code)\(setting[1]), goals integer);
        data: INSERT INTO teams VALUES (1, 10), (2, 20)
      duration: 3s
      script:
        - {at: 1000ms, client: a/0, sql: "\(pair[first])"}
        - {at: 1020ms, client: b/0, sql: "\(pair[second])"}
        - {at: 1040ms, client: a/0, sql: "INSERT INTO players VALUES (8, 20, 0)"}
        - {at: 1060ms, client: b/0, sql: "INSERT INTO players VALUES (9, 20, 0)"}
        - {at: 2s, client: a/0, sql: "UPDATE players SET goals = 1"}
      invariants:
        - name: no orphans
          sql: SELECT count(*) FROM players WHERE team NOT IN (SELECT code FROM teams)
          expect: 0
      """)
    for name in ["no orphans", "foreign-keys"] {
      let anomaly = try Self.anomaly(name, in: run)
      #expect(anomaly.rows == [0, 1], "\(anomaly.explanation)")
      #expect(anomaly.explanation.contains { $0.contains("first failed in") })
    }
  }

  /// In a partition, region a raises `used` and region b lowers `cap`. The last call of each wrote
  /// the values that meet. Earlier calls change both columns in the same directions, and later ones
  /// change a third column.
  @Test(arguments: 0..<SampleSize.of(quick: UInt64(8), full: 200))
  func aMergedRowIsExplainedByTheAuthorsOfItsValues(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "quota")
    var steps: [(region: String, change: String)] = []
    for index in 0..<random.below(4) {
      steps.append((random.pick(["a", "b"]), "cap = \(90 - index)"))
      steps.append((random.pick(["a", "b"]), "used = \(1 + index)"))
    }
    let pair: [Int] = [steps.count, steps.count + 1]
    let colliding: [(String, String)] = [("a", "used = 50"), ("b", "cap = 40")]
    steps += random.below(2) == 0 ? colliding : colliding.reversed()
    for index in 0..<random.below(3) {
      steps.append((random.pick(["a", "b"]), "note = \(index + 1)"))
    }
    let script: [String] = steps.enumerated().map { index, step in
      "{at: \(1_000 + 50 * index)ms, client: \(step.region)/0, sql: UPDATE t SET \(step.change)}"
    }
    let run = try simulate(
      """
      regions: [a, b]
      strategy: {kind: crdt, exchange: \(random.pick(["operation", "delta", "state"]))}
      workload:
        kind: sql
        schema: |
          CREATE TABLE t (
            id integer PRIMARY KEY, used integer, cap integer, note integer, CHECK (used <= cap))
        data: INSERT INTO t VALUES (1, 0, 100, 0)
      duration: 4s
      faults: [{at: 500ms, for: 1500ms, isolate: a}]
      script: [\(script.joined(separator: ", "))]
      invariants: [{name: quota, sql: SELECT id FROM t WHERE used > cap}]
      """, seed: seed)
    for name in ["quota", "check-constraints"] {
      let anomaly = try Self.anomaly(name, in: run)
      #expect(anomaly.rows == pair, "\(steps) \(anomaly.explanation)")
    }
  }

  @Test func aGoalAtTheEndIgnoresTheInitialData() throws {
    let run = try simulate(
      """
      regions: [a, b]
      strategy: {kind: multi-writer}
      workload: {kind: sql, schema: "CREATE TABLE t (id integer PRIMARY KEY, body text)"}
      duration: 2s
      script:
        - {at: 1s, client: a/0, sql: "INSERT INTO t (body) VALUES ('one')"}
        - {at: 1s, client: b/0, sql: "INSERT INTO t (body) VALUES ('two')"}
      invariants: [{name: both, sql: SELECT count(*) FROM t, expect: "== 2", when: at-end}]
      """)
    #expect(try Self.anomaly("both", in: run).rows == [0, 1] && run.verdict == .violated)
    #expect(!RunReport([(run, nil)], replay: "x").text().contains("initial data"))
  }
}
