// The known answers of TPC-C, SmallBank, TATP and TPC-B.

import Analysis
import Experiments
import Relational
import Running
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct StandardBenchmarkTests {
  static let oneServer = [
    "strategy=null", "strategy={preset: postgres-streaming}", "regions=[a]", "network=null",
    "faults=null",
  ]

  static func design(_ name: String, _ variant: String, _ changes: [String] = []) throws -> Scenario
  {
    let path = PostgreSQLScript.root.path + "/scenarios/benchmarks/\(name).yaml"
    // The answers do not depend on the size, and a small one is quicker to search.
    let sizes = ["tpcc": ["scale=3"], "tpcb": ["scale=3"], "smallbank": ["scale=180", "hot=10"]]
    let small = sizes[name, default: ["scale=100"]].map { "workload.variables.\($0)" }
    let all = try Scenario.load(path: path, overrides: small + changes, to: variant)
    return try #require(all.first { $0.variant == variant })
  }

  static func run(_ scenario: Scenario) throws -> Run {
    try runScenario(scenario, .forSearching)
  }

  /// The names in the changes of the first fix and of its alternative.
  static func fixes(of scenario: Scenario) throws -> [Set<String>] {
    let fix = try #require(FixSearch.all(for: [(scenario, run(scenario))], threads: 2)[0].remedy)
    return ([fix] + fix.alternatives).map { remedy in
      let changes = remedy.changes.texts.filter { !$0.hasPrefix("expect") }.joined(separator: " ")
      return Set(changes.split { " ,=[]{}".contains($0) }.map(String.init))
    }
  }

  static let customerSums: Set = [
    "strategy.delta-columns", "customer.c_balance", "customer.c_ytd_payment",
  ]

  @Test(.fullOnly) func tpccNeedsCountersAndCoordinationOrHomes() throws {
    let fixes = try Self.fixes(of: Self.design("tpcc", "crdt"))
    let others = [
      "warehouse.w_ytd", "district.d_ytd", "strategy.coordinated", "new_order", "delivery",
    ]
    #expect(fixes[0] == Self.customerSums.union(others))
    #expect(
      fixes.count == 2
        && fixes[1].isSuperset(of: Self.customerSums.union(["homes", "new_order:", "w"])))
  }

  /// The shipped designs hold, and no part of them is needless.
  @Test(
    .slow,
    arguments: [
      ("coordinated", "strategy.coordinated=[new_order]"),
      ("coordinated", "strategy.coordinated=[delivery]"),
      (
        "coordinated",
        "strategy.delta-columns=[district.d_ytd, customer.c_balance, customer.c_ytd_payment]"
      ),
      ("homes", "strategy.delta-columns=[]"),
    ])
  func tpccBreaksWithoutAPartOfItsFix(variant: String, change: String) throws {
    let search = try ConflictSearch(Self.design("tpcc", variant, [change]), for: .firstConflict)
    #expect(search.verdict == .violated)
  }

  @Test(.slow) func tpccPaymentsStayLocal() throws {
    let run = try Self.run(Self.design("tpcc", "coordinated"))
    #expect(run.checks.count { $0.role == .invariant && $0.verdict.validity == .holds } == 12)
    let counts = try #require(run.sql?.transactions)
    #expect(counts[1].name == "payment" && counts[1].p99 ?? 1 < 0.01 && counts[0].p50 ?? 0 > 0.06)
  }

  static let programs = [
    "balance", "deposit_checking", "transact_saving", "amalgamate", "write_check",
  ]

  /// A bit of `mix` stands for each of the programs.
  @Test(
    .slow,
    arguments: SampleSize.of(quick: [0b00011, 0b10101], full: Array(1...31)))
  func smallBankIsSerializableForTheKnownMixes(mix: Int) throws {
    let entries = Self.programs.indices.filter { mix >> $0 & 1 == 1 }.map {
      "{name: \(Self.programs[$0]), pgbench: smallbank/\(Self.programs[$0]).sql}"
    }
    func verdict(at level: String) throws -> String {
      let changes = [
        "invariants=null", "expect={serializable: holds}", "workload.isolation=\(level)",
        "workload.transactions=[\(entries.joined(separator: ", "))]",
      ]
      let scenario = try Self.design("smallbank", "async primary", Self.oneServer + changes)
      return try ConflictSearch(scenario, for: .expectations).verdict.rawValue
    }
    let hasAnomaly = mix & 0b10101 == 0b10101
    #expect(try verdict(at: "repeatable-read") == (hasAnomaly ? "violated" : "holds"))
    let isRobust = [0b01110, 0b00011, 0b00101].contains { mix & ~$0 == 0 }
    #expect(try verdict(at: "read-committed") == (isRobust ? "holds" : "violated"))
  }

  /// The specification expects 62.5 % of the calls to find their kind of access, and as many their facility.
  @Test(.slow, arguments: SampleSize.of(quick: [100], full: [100, 300, 4_000]))
  func tatpHasItsHitRates(subscribers: Int) throws {
    let scale = Int64(subscribers)
    let database = try #require(
      Self.design("tatp", "crdt", ["workload.variables.scale=\(scale)"]).sql?.database)
    var random = Random(seed: 1)
    let drawn: [Int64] = (0..<5_000).map { _ in
      (random.within(0...65_535) | random.within(1...scale)) % scale + 1
    }
    for rows in database.rows[1...2] {
      let kinds = Dictionary(grouping: rows) { $0[0].integer }
      let found = drawn.reduce(0) { $0 + (kinds[$1]?.count ?? 0) }
      #expect(abs(Double(found) / 20_000 - 0.625) < 0.025)
    }
  }

  @Test(.fullOnly) func tatpNeedsNoCoordination() throws {
    #expect(try ConflictSearch(Self.design("tatp", "crdt")).verdict == .holds)
  }

  @Test(.slow, arguments: SampleSize.of(quick: [100], full: [100, 33_334]))
  func tpcbNeedsThreeCounters(accounts: Int) throws {
    let fixes = try Self.fixes(
      of: Self.design("tpcb", "crdt", ["workload.variables.accounts=\(accounts)"]))
    #expect(
      fixes == [
        ["strategy.delta-columns", "accounts.balance", "tellers.balance", "branches.balance"]
      ])
  }

  @Test(.slow, arguments: [1, 3]) func tpcbCommitsOnceForEachBranchAndRoundTrip(branches: Int)
    throws
  {
    let scenario = try Self.design(
      "tpcb", "async primary",
      [
        "regions=[a, b]", "network=null", "network={latency: 25ms}", "faults=null",
        "invariants=null",
        "strategy={kind: async-primary, acknowledge: one, row-locks: true}", "workload.think=1ms",
        "workload.clients-per-region=20", "workload.timeout=20s", "duration=20s",
        "workload.variables.scale=\(branches)",
      ])
    let perRoundTrip = try Self.run(scenario)["throughput"] * 0.05
    #expect((0.85...1.1).contains(perRoundTrip / Double(branches)))
  }
}
