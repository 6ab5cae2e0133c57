// A cluster that is driven by hand does what the run of its recorded scenario does.

import Splitbrain
import TestSupport
import Testing

@Suite struct ClusterTests {
  private static let schema = "CREATE TABLE t (id integer PRIMARY KEY, n integer CHECK (n < 900))"

  private func pair(_ strategy: StrategySetting = .crdt()) throws -> TestCluster {
    try TestCluster(
      regions: ["us", "eu"], strategy: strategy,
      workload: .sql(schema: Self.schema, data: "INSERT INTO t VALUES (1, 0)"))
  }

  @Test func aPartitionHidesAWriteUntilItHeals() async throws {
    let cluster = try pair()
    try cluster.inject(.partition([["us"], ["eu"]]))
    try cluster.execute("UPDATE t SET n = 1", in: "us")
    try cluster.advance(by: .seconds(1))
    #expect(try cluster.execute("SELECT n FROM t", in: "eu") == ["n": 0])
    try cluster.heal()
    try cluster.advance(by: .seconds(5))
    let time = cluster.now
    #expect(try cluster.query("SELECT n FROM t", in: "eu") == [[1]] && cluster.now == time)
    try await cluster.scenario.run().scorecard.require("converged")
  }

  @Test func itStaysUsableAfterEachError() throws {
    let cluster = try pair(.raft())
    let steps: [() throws -> Void] = [
      { try cluster.execute("UPDATE t SET x = 1", in: "us") },
      { try cluster.execute("DROP TABLE t", in: "us") },
      { try cluster.execute("SELECT 1", in: "asia") }, { try cluster.call("buy", in: "us") },
      { _ = try cluster.query("DELETE FROM t", in: "us") },
      { try cluster.inject(.isolate("any")) }, { try cluster.inject(.lose(.percent(50))) },
      { try cluster.inject(.crash("asia")) }, { try cluster.advance(by: .seconds(-1)) },
    ]
    for step in steps {
      #expect(#expect(throws: ScenarioError.self, performing: step)?.file == #fileID)
    }
    let refused = #expect(throws: TestCluster.Failure.self) {
      try cluster.execute("UPDATE t SET n = 1000", in: "us")
    }
    #expect(refused?.completion == .fail && refused?.description.contains("CHECK") == true)
    try cluster.inject(.pause("us"))
    let late = #expect(throws: TestCluster.Failure.self) {
      try cluster.execute("SELECT 1", in: "us")
    }
    #expect(late?.completion == .info)
    try cluster.heal()
    try cluster.advance(by: .seconds(10))
    #expect(try cluster.execute("UPDATE t SET n = 5 RETURNING n", in: "eu") == ["n": 5])
  }

  @Test func sqlThatWouldChangeTheKeysIsRefused() throws {
    let cluster = try pair()
    try cluster.execute("INSERT INTO t (n) VALUES (1)", in: "us")
    #expect(throws: ScenarioError.self) { try cluster.execute("SELECT rowid FROM t", in: "us") }
  }

  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(14), full: 300))
  func agreesWithItsScenario(seed: UInt64) async throws {
    var random = Random(seed: seed)
    let regions = ["us", "eu", "ap"]
    let strategies: [StrategySetting] = [
      .crdt(), .raft(), .asyncPrimary(failover: .automatic), .multiWriter(), .quorum(),
      .crdt(coordinated: ["add"], deltaColumns: ["t.n"]), .preset(.pglogical),
    ]
    let cluster = try TestCluster(
      Scenario(
        regions: regions, strategy: strategies[Int(seed) % strategies.count], seed: seed,
        workload: .sql(
          schema: Self.schema, data: "INSERT INTO t VALUES (1, 0), (2, 0)",
          dialect: random.pick([.sqlite, .postgresql]),
          transactions: [
            .init(
              name: "add", sql: "UPDATE t SET n = n + :by WHERE id = 1",
              params: ["by": ["range": [1, 300]]])
          ])))
    var ends: [(completion: Completion, at: Duration)] = []
    for step in 0..<25 {
      let region = random.pick(regions)
      let length = Duration.milliseconds(50 * Int64(random.next() % 40 + 1))
      let faults: [FaultSetting] = [
        .isolate(region), .crash(region), .pause(region), .delay(.milliseconds(30)),
        .lose(.percent(30), for: length), .isolate("any", for: length), .outage(region),
      ]
      switch random.next() % 8 {
      case 0: try cluster.inject(random.pick(faults))
      case 1: try cluster.heal()
      case 2: try cluster.advance(by: length)
      case let kind:
        var completion = Completion.ok
        do {
          if kind < 5 {
            try cluster.call("add", in: region)
          } else {
            let sql =
              kind == 5
              ? "INSERT INTO t VALUES (\(step % 9), \(step))"
              : "UPDATE t SET n = (SELECT max(n) FROM t) + \(step) WHERE id = 2"
            try cluster.execute(sql, in: region)
          }
        } catch let failure as TestCluster.Failure { completion = failure.completion }
        ends.append((completion, cluster.now))
      }
    }
    try cluster.heal()
    try cluster.advance(by: .seconds(60))
    let run = try await Scenario.load(cluster.scenario.yaml.utf8, file: "steps.yaml")[0].run()
    #expect(Array(run.history.completions.prefix(ends.count)) == ends.map(\.completion))
    for (row, end) in ends.enumerated() where end.completion != .info {
      let time = run.history[row].return - run.start.nanoseconds
      #expect(time / 1_000_000 + 1 == end.at.nanoseconds / 1_000_000, "row \(row)")
    }
    // The final reads of a run can repair the rows of a quorum.
    for region in regions where run.strategy != "quorum" {
      let sql = "SELECT * FROM t ORDER BY id"
      #expect(try await run.query(sql, in: region) == cluster.query(sql, in: region))
    }
  }
}
