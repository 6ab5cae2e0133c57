// A client location can have its own limits on latency, and its own mix of requests.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct LocationTests {
  /// One region. Nearly all clients are beside it, so no global percentile shows the others.
  private static let remote: String = """
    regions: [a]
    places:
      - {name: near, near: a, clients: 199, access: 1ms}
      - {name: far, near: a, clients: 1, access: 50ms}
    workload: {kind: register, keys: 1000, rate: 200/s, sessions: false}
    duration: 2s
    strategy: {kind: async-primary}

    """

  private static func twoPlaces(_ workload: String, _ mixes: [String], clients: [Int] = [3, 3])
    -> String
  {
    """
    regions: [a]
    places:
      - {name: one, near: a, clients: \(clients[0]), access: 1ms\(mixes[0])}
      - {name: two, near: a, clients: \(clients[1]), access: 20ms\(mixes[1])}
    workload: {\(workload)}
    duration: 2s
    strategy: {kind: async-primary}

    """
  }

  private static let notes: String = """
    kind: sql, rate: 200/s, schema: "CREATE TABLE notes (id integer PRIMARY KEY)", transactions: [\
    {name: add, params: {id: serial}, sql: "INSERT INTO notes VALUES (:id)"}, \
    {name: list, weight: 0, sql: "SELECT id FROM notes WHERE id = 1"}]
    """

  private func run(_ text: String, _ settings: [String] = [], seed: UInt64 = 1) throws -> Run {
    try runScenario(loadFirst(text, settings), seed: seed, .forDecisions)
  }

  @Test(.slow) func aLimitSeesOnlyItsLocation() throws {
    let entry: Decision.Entry = try decide(
      Self.remote,
      ["requirements={steady-p50: 20ms, places: {near: {p50: 20ms}, far: {steady-p50: 90ms}}}"])
    #expect(entry.findings.map(\.verdict) == [.holds, .holds, .violated])
    let far: Finding = entry.findings[2]
    #expect(far.requirement.text == "steady-p50 at far <= 90ms")
    #expect(far.requirement.key == "requirements.places.far.steady-p50")
    #expect((0.1...0.11).contains(try #require(far.passingLimit)))
  }

  /// With one location, its percentiles are those of all clients, which other code computes.
  @Test(arguments: 0..<SampleSize.of(quick: UInt64(2), full: 30))
  func theOnlyLocationHasTheGlobalPercentiles(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "location")
    let run: Run = try run(
      """
      regions: [a, b]
      places: [{name: all, near: b, clients: \(1 + random.below(4)), access: {min: 1ms, max: 9ms}}]
      workload: {kind: register, rate: \(20 + random.below(100))/s}
      duration: 3s
      faults: [{at: \(500 + random.below(1_500))ms, for: 300ms, pause: a}]
      expect: {places: {all: {p99: "< 1m"}}}
      strategy: {kind: async-primary}
      """, seed: seed)
    for measure in Measure.standard where measure.percentile != nil {
      let value: Double = try #require(run.measures[measure])
      #expect(run.measures[measure.at("all")] == value, "\(measure.name)")
    }
    #expect(run.checks.contains { $0.name == "p99 at all" })
  }

  @Test func unansweredRequestsCountOnlyAtTheirLocation() throws {
    let run: Run = try run(
      """
      regions: [a, b]
      workload: {kind: register, rate: 60/s, timeout: 200ms}
      duration: 3s
      faults: [{at: 1s, for: 1s, crash: b}]
      expect: {places: {a: {p95: "< 150ms"}, b: {p95: "< 150ms"}}}
      strategy: {kind: crdt}
      """)
    let outcomes: [Validity?] = ["p95 at a", "p95 at b"].map { name in
      run.checks.first { $0.name == name }?.outcome
    }
    #expect(outcomes == [.holds, .violated])
  }

  @Test(.slow) func aVendorsLatencyAppliesToALocation() throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [a, b]
      network: {latency: 40ms}
      workload: {kind: register, keys: 1000, rate: 100/s}
      duration: 2s
      requirements: {steady-write-p99: 1s, places: {a: {steady-write-p99: 1s}}}
      strategy: {preset: cosmos-db-strong}
      """)
    #expect(entry.findings.map(\.evidence?.level.rawValue) == ["assumed", "assumed"])
    // The vendor states two round trips, of which the run has one.
    #expect(try #require(entry.findings[1].worst) > 0.16)
  }

  @Test(.slow) func aLimitUnderAFailureHasItsLoadTest() throws {
    let entry: Decision.Entry = try decide(
      threeRegions + """
        strategy: {kind: crdt}
        requirements: {places: {a: {steady-p50: 10ms}}}
        failures: {region: {places: {a: {p50: 30ms}}}}
        """)
    #expect(entry.findings.map(\.verdict) == [.holds, .violated])
    #expect(entry.findings[1].failure?.places == ["a"])
  }

  @Test(arguments: [
    (
      "requirements.places.fra.p99=1s", "'fra' is not a place of this scenario; did you mean 'far'?"
    ),
    ("failures.zone.places.fra.p99=1s", "did you mean 'far'?"),
    ("expect.places.fra.p99=< 1s", "did you mean 'far'?"),
    ("requirements.places.far.p98=1s", "'p98' is not a metric of latency"),
    ("requirements.places.far.rto=1s", "rto cannot be limited for one place"),
    ("requirements.p99={far: 1s}", "write places: {far: {p99: 1s}}"),
    ("failures.zone.places.far.steady-p99=1s", "is measured without failures"),
    ("places.1.mix={raed: 1}", "did you mean 'read'?"),
    ("places.1.mix={read: 0}", "at least one operation needs a weight above 0"),
  ])
  func aWrongSettingIsExplained(setting: String, message: String) {
    let error: ScenarioError? = #expect(throws: ScenarioError.self) {
      try load(Self.remote, [setting])
    }
    #expect(error?.problems.contains { $0.message.contains(message) } == true, "\(error as Any)")
  }

  @Test func aWorkloadWithoutAMixRefusesThatOfAPlace() {
    let error: ScenarioError? = #expect(throws: ScenarioError.self) {
      try load(Self.twoPlaces("kind: unique-ids", ["", ", mix: {read: 1}"]))
    }
    #expect(
      error?.problems.map(\.message) == [
        "mix: workload unique-ids has no mix for each place; remove it"
      ])
  }

  /// The writes of each location are binomial, with the share that its mix states.
  @Test(arguments: 0..<SampleSize.of(quick: UInt64(4), full: 60))
  func eachLocationDrawsFromItsMix(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "mix")
    let kinds: [(workload: String, write: String)] = [
      ("register", "write"), ("counter", "add"), ("bank", "transfer"), ("set", "insert"),
    ]
    let (kind, write): (String, String) = kinds[Int(seed) % kinds.count]
    let percents: [Int] = [1 + random.below(40), 60 + random.below(40)]
    let mixes: [String] = percents.map { "mix: {\(write): \($0), read: \(100 - $0)}" }
    let run: Run = try run(
      Self.twoPlaces(
        "kind: \(kind), rate: 200/s, \(mixes[0])", ["", ", " + mixes[1]],
        clients: [2 + random.below(3), 4 + random.below(3)]),
      ["expect={places: {one: {p50: \"< 1s\"}, two: {p50: \"< 1s\"}}}"], seed: seed)
    for (place, percent) in zip(["one", "two"], percents) {
      let counts: [Double] = [Measure.writeP99, .p99].map {
        Double(run.measures.latency.percentileSamples[$0.at(place)]?.count ?? 0)
      }
      let share: Double = Double(percent) / 100
      let deviation: Double = (counts[1] * share * (1 - share)).squareRoot()
      #expect(
        counts[1] > 40 && abs(counts[0] - counts[1] * share) <= 4 * deviation + 1, "\(counts)")
    }
  }

  @Test(.enabled(if: canRun("kind: sql"))) func aLocationWeighsSQLTransactionsByName() throws {
    let text: String = Self.twoPlaces(Self.notes, ["", ", mix: {list: 1}"])
    let measures: Measures = try run(text).measures
    #expect(try #require(measures[.writeP99]) < 0.03 && #require(measures[.readP99]) > 0.04)
    #expect(try load(text)[0].tableWorkload?.drawnTransactions.map(\.name) == ["add", "list"])
  }

  /// Only the lost primary's location writes, so all writes of the last second are lost.
  @Test(.slow) func expectedLossesFollowTheLocationThatWrites() throws {
    let entry: Decision.Entry = try decide(
      """
      regions: [a, b]
      network: {latency: 1ms}
      places:
        - {name: writers, near: a, clients: 4, mix: {write: 1}}
        - {name: readers, near: b, clients: 4, mix: {read: 1}}
      workload: {kind: register, keys: 100000, rate: 2000/s, sessions: false}
      duration: 20s
      faults: [{at: 15s, outage: a}]
      requirements: {lost-acknowledged-writes: 5000}
      strategy: {kind: crdt, lag: 1s}
      """)
    #expect((850...1_250).contains(try #require(entry.findings[0].worst)))
  }

  /// However many statements a transaction has, and however often it is repeated, the last mile
  /// adds one round trip.
  @Test(.enabled(if: canRun("kind: sql")), arguments: 0..<SampleSize.of(quick: UInt64(2), full: 20))
  func onlyTheRequestAndItsAnswerCrossTheLastMile(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "statements")
    let access: Int = 200 + random.below(200)
    let sql: String = String(
      repeating: "UPDATE counts SET n = n + 1 WHERE id = 1; ", count: 2 + random.below(4))
    let run: Run = try run(
      """
      regions: [a]
      places: [{name: phones, near: a, clients: 40, access: \(access)ms}]
      workload:
        kind: sql
        dialect: postgresql
        isolation: \(seed % 2 == 0 ? "read-committed" : "repeatable-read")
        transaction-retries: 3
        statement-delay: 2ms
        rate: 30/s
        schema: CREATE TABLE counts (id integer PRIMARY KEY, n integer)
        data: INSERT INTO counts VALUES (1, 0)
        transactions: [{name: count, sql: "\(sql)"}]
      duration: 2s
      strategy: {kind: async-primary}
      """, seed: seed)
    let roundTrip: Double = 2 * Double(access) / 1e3
    #expect(try #require(run.measures[.p50]) > roundTrip)
    #expect(try #require(run.measures[.max]) < roundTrip + 0.15)
    #expect(seed % 2 == 0 || run.measures["transaction-retries"] ?? 0 > 0)
  }
}
