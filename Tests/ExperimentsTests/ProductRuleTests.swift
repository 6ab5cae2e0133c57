// A preset's units and topologies against the vendor's formulas, which are written out here.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct ProductRuleTests {
  /// Millions of seconds in a month.
  private static let month: Double = 730 * 3_600 / 1e6
  private static let seeds: Range<Int> = 0..<SampleSize.of(quick: 4, full: 40)
  private static let regions: [String: String] = [
    "aurora-dsql": "us-east-1, us-east-2, us-west-2",
    "aurora-global-database": "us-east-1, us-east-2, us-west-2",
    "dynamodb-global-tables-mrec": "us-east-1, us-west-2",
    "cosmos-db-session": "eastus, centralus",
    "firestore-multi-region": "us-central1, us-east4, us-central2",
  ]

  private func bill(_ preset: String, _ workload: String, _ settings: String...) throws -> Bill {
    let text = """
      regions: [\(Self.regions[preset] ?? "us-east4, us-east1, us-central1")]
      network: {latency: 2ms}
      strategy: {preset: \(preset)}
      workload: {\(workload), rate: 40/s}
      duration: 1s
      cost: {storage: 1GB, compute: {instances: {}}}
      """
    return try #require(try Runner.run(load(text, settings)[0], seed: 1, .forDecisions).run.bill)
  }

  /// The dollars for requests, without storage, instances or traffic.
  private func requestDollars(_ bill: Bill) -> Double {
    let names = ["reads", "writes", "replicated writes", "database requests", "throughput"]
    return bill.items.filter { item in names.contains(where: item.name.hasPrefix) }
      .compactMap(\.dollars).reduce(0, +)
  }

  #if SQL
    private func sql(_ statement: String, record: Int) -> String {
      """
      kind: sql, dialect: postgresql, record: \(record)B, \
      schema: "CREATE TABLE notes (id uuid PRIMARY KEY)", \
      transactions: [{name: one, params: {a: uuid, b: uuid, c: uuid}, sql: "\(statement)"}]
      """
    }

    @Test(.slow, arguments: seeds) func aBillFollowsTheVendorsFormula(seed: Int) throws {
      var random = Random(seed: UInt64(seed), stream: "bill")
      let rows: Int = 1 + random.below(3)
      let record: Int = random.pick([60, 700, 1_024, 3_000, 9_000])
      let values: String = ["(:a)", "(:b)", "(:c)"].prefix(rows).joined(separator: ", ")
      let bytes = Double(record)
      let count = Double(rows)
      let writeDPU: Double = max(1_024, count * max(128, bytes)) * 0.000_048_83
      // Dollars for a million transactions.
      let formulas: [(preset: String, dollars: Double)] = [
        ("aurora-dsql", (3 * writeDPU + 0.008 + 0.003_75) * 8),
        ("aurora-global-database", 2 * (count * bytes / 4_096).rounded(.up) * 0.2),
        (
          "dynamodb-global-tables-mrec",
          2 * count * (bytes / 1_024).rounded(.up) * (rows > 1 ? 2 : 1) * 0.625
        ),
        ("firestore-multi-region", count * 1.8),
      ]
      let (preset, dollars) = formulas[seed % formulas.count]
      let bill = try bill(preset, sql("INSERT INTO notes VALUES \(values)", record: record))
      #expect(abs(requestDollars(bill) / (40 * Self.month * dollars) - 1) < 0.001, "\(bill.items)")
    }

    @Test(arguments: seeds) func sqlAndRegistersAreBilledAlike(seed: Int) throws {
      var random = Random(seed: UInt64(seed), stream: "same work")
      let preset: String = random.pick(Self.regions.keys.sorted())
      let record: Int = 100 + random.below(20_000)
      let (statement, mix) =
        seed.isMultiple(of: 2)
        ? ("INSERT INTO notes VALUES (:a)", "write")
        : ("SELECT id FROM notes WHERE id = :a", "read")
      let register = "kind: register, keys: 1000, record: \(record)B, mix: {\(mix): 1}"
      let expected: Double = requestDollars(try bill(preset, register))
      let dollars: Double = requestDollars(try bill(preset, sql(statement, record: record)))
      #expect(abs(dollars - expected) <= expected / 100, "\(preset)")
    }
  #endif

  /// A Cosmos DB partition serves 10,000 RU/s, and a DynamoDB partition 1,000 write units.
  @Test(.slow, arguments: seeds) func aKeysLimitCountsTheUnitsOfTheBill(seed: Int) throws {
    var random = Random(seed: UInt64(seed), stream: "hot key")
    let isCosmos: Bool = seed / 2 % 2 == 0
    let preset: String = isCosmos ? "cosmos-db-session" : "dynamodb-global-tables-mrec"
    let limit: Double = isCosmos ? 10_000 : 1_000
    let workload = "kind: register, keys: 1, mix: {write: 1}, record: \(20 + random.below(30))kB"
    let cost: [String] =
      isCosmos && seed % 8 < 4 ? ["cost.request-units={read: 1, write: \(50 + seed)}"] : []
    let line: Bill.Item = try #require(
      try bill(preset, workload, cost.first ?? "seed=1").items.first {
        $0.name.hasPrefix(isCosmos ? "throughput" : "replicated writes")
      })
    let unitsEach: Double = line.quantity * (isCosmos ? 100 / 730 : 1 / Self.month) / 40
    let isOver: Bool = seed.isMultiple(of: 2)
    let rate = Int(limit / unitsEach * (isOver ? 1.25 : 0.8))
    let text = """
      regions: [\(Self.regions[preset] ?? "")]
      network: {latency: 2ms}
      strategy: {preset: \(preset)}
      workload: {\(workload), rate: \(rate)/s}
      duration: 2s
      requirements: {throughput: \(rate / 2)/s}
      failures: []
      cost: {storage: 1GB}
      """
    #expect(try decide(text, cost).verdict == (isOver ? .violated : .holds))
  }

  @Test func aWitnessOfDynamoDBIsFree() throws {
    let (preset, writes) = ("dynamodb-global-tables-mrsc", "kind: register, mix: {write: 1}")
    let regions = "regions=[us-east-1, us-east-2, us-west-2]"
    let two = try bill(preset, writes, regions, "strategy.witness=us-west-2")
    let ratio = try requestDollars(two) / requestDollars(bill(preset, writes, regions))
    #expect(abs(ratio - 2 / 3) < 0.001)
  }

  @Test func aWitnessThatMissedWritesIsNoDivergence() throws {
    let text = """
      regions: [a, b, c]
      strategy: {preset: dynamodb-global-tables-mrsc, witness: c}
      workload: {kind: register, keys: 20, think: 100ms}
      duration: 2s
      faults: [{at: 1s, for: 500ms, crash: all}]
      """
    let checks = try Runner.run(load(text)[0], seed: 1).run.checks
    #expect(checks.first { $0.name == "converged" }?.verdict.validity == .holds)
  }

  @Test func cosmosThroughputCostsHalfAsMuchAgainInBrazil() throws {
    let items = try bill("cosmos-db-session", "kind: register", "regions=[eastus, brazilsouth]")
      .items.filter { $0.name.hasPrefix("throughput") }
    #expect(items.map(\.price?.dollars) == [0.01, 0.015])
  }

  @Test func aLargeCosmosItemFollowsTheVendorsTable() throws {
    let reads = "kind: register, keys: 9, mix: {read: 1}, record: 128KiB"
    let bill = try bill("cosmos-db-session", reads, "cost.scale=100", "regions=[eastus]")
    // 4,000 reads a second take 9.95 RU each, which are sold by the hundred.
    #expect(bill.items.first { $0.name == "throughput eastus" }?.quantity == 398.0 * 730)
  }

  @Test(arguments: [
    ("cosmos-db-session", "eastus", "centralus", 0.02),
    ("cosmos-db-session", "eastus", "westeurope", 0.05),
    ("cosmos-db-session", "australiaeast", "eastus", 0.08),
    ("azure-sql-failover-group", "brazilsouth", "eastus", 0.16),
    ("cloud-sql", "us-central1", "us-east4", 0.12),
  ])
  func aManagedProductHasItsOwnTransferPrice(
    preset: String, from: String, to: String, dollars: Double
  ) throws {
    let items = try bill(preset, "kind: register, keys: 9, record: 1kB", "regions=[\(from), \(to)]")
      .items
    #expect(items.first { $0.name == "egress \(from) -> \(to)" }?.price?.dollars == dollars)
  }

  @Test func readOnlyReplicasOfAGlobalPriceAreNotFree() throws {
    let workload = "kind: register, keys: 9, record: 1kB"
    let five = try bill(
      "spanner-multi-region", workload, "regions=[us-east4, us-east1, us-central1, europe-west1]",
      "strategy.members=[us-east4, us-east1, us-central1]")
    #expect(
      five.items.filter { $0.dollars == nil }.map(\.name) == [
        "database capacity europe-west1", "storage europe-west1",
      ])
    #expect(try bill("spanner-multi-region", workload).isComplete)
    let unoffered = "regions=[us-east4, us-west2, europe-west1]"
    #expect(try !bill("spanner-multi-region", workload, unoffered).isComplete)
  }

  @Test(arguments: [
    ("spanner-multi-region", "us-east1, us-central1, us-east4", "voter witness voter"),
    ("spanner-multi-region, members: [a, b, c]", "a, b, c, d", "voter voter voter read-only"),
    ("aurora-dsql, witness: us-east-2", "us-east-1, us-east-2, us-west-2", "voter witness voter"),
    ("aurora-global-database, primary: b", "a, b", "read-only read-write"),
    ("dynamodb-global-tables-mrec", "a, b", "read-write read-write"),
    ("dynamodb-global-tables-mrsc", "us-east-1, eu-west-1, ap-south-1", "voter voter voter"),
    ("dynamodb-global-tables-mrsc, witness: c", "a, b, c", "voter voter witness"),
  ])
  func anOfferedTopologyHasItsRoles(preset: String, regions: String, roles: String) throws {
    let scenario = try load("regions: [\(regions)]\nstrategy: {preset: \(preset)}")[0]
    #expect(scenario.replicaRoles?.map(\.rawValue).joined(separator: " ") == roles)
    #expect(scenario.productGap == nil)
  }

  @Test(arguments: [
    ("spanner-multi-region", "a, b, c, d, e", "exactly 3 voting regions"),
    ("spanner-multi-region", "us-east4, europe-west1, asia-east1", "no configuration"),
    ("spanner-multi-region", "us-central1, us-east4, us-east1", "nam3 (us-east4, us-east1; wit"),
    ("firestore-multi-region", "europe-west1, europe-north1, europe-west4", "no configuration"),
    ("firestore-multi-region, witness: null", "a, b, c", "needs a witness"),
    ("aurora-dsql", "us-east-1, us-east-2, eu-west-1", "one region set"),
    ("aurora-dsql, members: [a, b]", "a, b, c", "at least 3 voting regions"),
    ("dynamodb-global-tables-mrsc", "us-east-1, us-east-2, us-west-1", "one region set"),
    ("cosmos-db-strong", "eastus, southeastasia", "8,000 km"),
    ("azure-sql-failover-group", "a, b, c, d, e, f", "at most 5 regions"),
    ("cockroachdb-zone-survival, witness: c", "a, b, c", "has no witness"),
  ])
  func anotherTopologyIsAGap(preset: String, regions: String, reason: String) throws {
    let scenario = try load("regions: [\(regions)]\nstrategy: {preset: \(preset)}")[0]
    #expect(scenario.productGap?.contains(reason) == true, "\(scenario.productGap ?? "no gap")")
  }

  @Test func aRecordThatTheProductRefusesIsAGap() throws {
    let text = "regions: [a, b]\nstrategy: {preset: dynamodb-global-tables-mrec}"
    #expect(try load(text, ["workload={kind: register, record: 400KiB}"])[0].productGap == nil)
    #expect(try load(text, ["workload={kind: register, record: 1MB}"])[0].productGap != nil)
  }

  @Test func everyPresetStatesItsRolesAndFitsItsProduct() throws {
    for file in EmbeddedPreset.all {
      let scenario = try #require(file.scenario(in: .standard), "\(file.name)")
      #expect(scenario.replicaRoles != nil && scenario.productGap == nil, "\(file.name)")
    }
  }

  /// The regions are 20 ms apart. The product takes one round trip, and the model at least two.
  @Test(
    .slow, arguments: ["dynamodb-global-tables-mrsc"],
    [("30ms", Validity.violated), ("60ms", .unknown), ("1s", .holds)])
  func anOverstatedWriteLatencyIsARange(preset: String, limit: (String, Validity)) throws {
    let text =
      threeRegions + "strategy: {preset: \(preset)}\nrequirements: {steady-write-p99: \(limit.0)}"
    #expect(try decide(text, ["workload.rate=100/s", "workload.keys=10000"]).verdict == limit.1)
  }

  #if SQL
    @Test(.slow) func rowsAtHomeAreWrittenWithoutLeavingTheirRegion() throws {
      let text = """
        regions: [a, b, c]
        network: {latency: 20ms}
        strategy: {preset: cockroachdb-zone-survival}
        workload:
          kind: sql
          rate: 100/s
          schema: CREATE TABLE t (id integer PRIMARY KEY, n integer);
          data: INSERT INTO t VALUES (0, 0), (1, 0), (2, 0);
          transactions: [{name: add, params: {v: {from: t.id}}, sql: "UPDATE t SET n = n + 1 WHERE id = :v"}]
        duration: 5s
        requirements: {steady-write-p99: 30ms}
        """
      #expect(try decide(text).verdict == .violated)
      #expect(try decide(text, ["homes={by: {add: v}, local: 100%}"]).verdict == .holds)
    }
  #endif
}
