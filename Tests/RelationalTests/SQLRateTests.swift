// The highest rate and its bottleneck under each strategy, against closed forms. Also a workload that uses up its data.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments

@Suite struct SQLRateTests {
  /// Each strategy, with the number of regions that run its transactions, and that ship their own writes.
  static let strategies: [(strategy: String, running: Double, shipping: Double)] = [
    ("async-primary", 1, 1), ("raft, preferred: a", 1, 1), ("chain", 1, 1),
    ("commit-wait, leaders: a, clock-uncertainty: 0s", 3, 1), ("certification", 3, 1),
    ("multi-writer", 3, 3), ("crdt", 3, 3), ("quorum", 3, 3),
  ]

  private static func table(_ sql: String, rows: String = "(0, 0)") -> String {
    """
    workload:
      kind: sql
      dialect: postgresql
      timeout: 10s
      schema: CREATE TABLE t (id integer PRIMARY KEY, n integer)
      data: INSERT INTO t VALUES \(rows)
      transactions: [{name: call, params: {k: serial}, sql: "\(sql)"}]
    duration: 1s
    """
  }

  /// Returns the limit that a light run finds.
  private func ceiling(_ strategy: String, _ text: String, network: String = "", at rate: Double)
    throws -> RateCeiling
  {
    let scenario = try loadFirst(
      "regions: [a, b, c]\nnetwork: {latency: 1ms, \(network)}\nstrategy: {kind: \(strategy)}\n\(text)"
    )
    let result = try LoadTest(scenario, losing: nil, primaries: []).run(
      rate: rate, seconds: 300 / rate, failover: .seconds(5), drain: 5, seed: 1)
    return try #require(result.load).pressure.ceiling
  }

  private func isNear(_ rate: Double?, _ expected: Double) -> Bool {
    (0.8 * expected...1.1 * expected).contains(rate ?? 0)
  }

  /// The lock is busy too, but only because its holder waits for the core.
  @Test(.slow) func aLockBehindAFullCoreIsNoBottleneck() throws {
    let text = Self.table(
      "UPDATE t SET n = n + 1 WHERE id = :k % 4", rows: "(0, 0), (1, 0), (2, 0), (3, 0)")
    let scenario = try loadFirst(
      "regions: [a]\nmachine: {cpu: 5ms}\nstrategy: {kind: async-primary}\n\(text)")
    var effort = MaxRate.Effort()
    (effort.requests, effort.mostRequests) = (1_000, 2_000)
    let found = try MaxRate.search([Candidate(scenario)], seeds: [1], threads: 1, effort: effort)
    #expect(found[0].allRegions.bottleneck == .cpu(region: "a"))
  }

  /// A chain runs no SQL, so each of its servers needs the time for a write.
  @Test(.slow, arguments: strategies) func aBusyCore(strategy: String, running: Double, _: Double)
    throws
  {
    let text =
      strategy == "chain"
      ? "machine: {write: 10ms}\nworkload: {kind: register, keys: 1000, mix: {write: 1}}"
      : "machine: {statement: 10ms, inner-statement: 0s}\n"
        + Self.table("INSERT INTO t VALUES (:k, 0)")
    let found = try ceiling(strategy, text, at: 30)
    #expect(
      found.bottleneck.resource == "CPU" && isNear(found.perSecond, 100 * running), "\(found)")
  }

  /// Every region stores each row.
  @Test(
    .slow, arguments: ["async-primary", "raft", "certification", "multi-writer", "crdt", "quorum"])
  func aChangedRowCostsEveryRegion(strategy: String) throws {
    let text =
      "machine: {changed-row: 10ms, index-entry: 0s}\n" + Self.table("INSERT INTO t VALUES (:k, 0)")
    let found = try ceiling(strategy, text, at: 30)
    #expect(found.bottleneck.resource == "CPU" && isNear(found.perSecond, 100), "\(found)")
  }

  /// A link carries 100 records a second.
  @Test(.slow, arguments: strategies) func aFullLink(strategy: String, _: Double, shipping: Double)
    throws
  {
    let text =
      "workload: {kind: register, keys: 10000, sessions: false, mix: {write: 1}, record: 10kB}"
    let found = try ceiling(strategy, text, network: "bandwidth: 8Mbps", at: 30)
    #expect(
      found.bottleneck.resource == "link" && isNear(found.perSecond, 100 * shipping), "\(found)")
  }

  /// A transaction holds the row for 100 ms, on one server or in each region. A quorum and certification take no locks.
  @Test(.slow, arguments: strategies.filter { $0.strategy != "chain" })
  func aHotRow(strategy: String, running: Double, _: Double) throws {
    let found = try ceiling(
      strategy, Self.table("UPDATE t SET n = :k WHERE id = 0; SELECT pg_sleep(0.1)"), at: 3)
    guard !["quorum", "certification"].contains(strategy) else {
      return #expect(found.bottleneck.resource == "CPU")
    }
    let servers = strategy.hasPrefix("commit-wait") ? 1 : running
    #expect(
      found.bottleneck.resource == "t lock" && isNear(found.perSecond, 10 * servers), "\(found)")
  }

  /// A call aborts if another commits within its 100 ms, which is about one in ten at 1/s.
  @Test(.slow) func aHotRowUnderCertificationAborts() throws {
    let table = Self.table("UPDATE t SET n = :k WHERE id = 0; SELECT pg_sleep(0.1)")
    let scenario = try loadFirst(
      "regions: [a, b, c]\nnetwork: {latency: 1ms}\nstrategy: {kind: certification}\n\(table)")
    let result = try LoadTest(scenario, losing: nil, primaries: []).run(
      rate: 1, seconds: 1_000, failover: .seconds(5), drain: 5, seed: 1)
    let pressure = try #require(result.load).pressure
    #expect(pressure.bottleneck == .aborts && (0.06...0.13).contains(pressure.aborted))
  }

  private func sale(of units: Int, _ sql: String, holding seconds: Double = 0.05) throws -> MaxRate
  {
    var effort = MaxRate.Effort()
    effort.requests = 400
    let text =
      "regions: [a]\nstrategy: {kind: async-primary}\n"
      + Self.table(sql + "; SELECT pg_sleep(\(seconds))", rows: "(0, \(units))")
    return try MaxRate.search([Candidate(loadFirst(text))], seeds: [1], threads: 1, effort: effort)[
      0]
  }

  /// A sale holds the row for 50 ms. Once nothing is left, a call takes no lock.
  @Test(
    .slow,
    arguments: [
      "UPDATE t SET n = n - 1 WHERE n > 0",
      "SELECT n FROM t; ABORT IF :n < 1; UPDATE t SET n = n - 1",
    ], [40, 1_000_000])
  func theRateIsThatOfCallsThatCommit(sql: String, units: Int) throws {
    let result = try sale(of: units, sql).allRegions
    #expect((14...20).contains(result.perSecond ?? 0), "\(result.reason)")
    #expect(result.load?.committed == 1 && (result.shortRuns == nil) == (units > 40))
  }

  /// Short runs end before the queue of a slow lock has grown.
  @Test(.slow) func littleStockGivesAboutTheRateOfPlenty() throws {
    let rates = try [25, 1_000_000].map {
      try sale(of: $0, "UPDATE t SET n = n - 1 WHERE n > 0", holding: 0.15).allRegions.perSecond
        ?? 0
    }
    #expect((0.75...1.25).contains(rates[0] / rates[1]), "\(rates)")
  }

  @Test func tooLittleDataNamesItsTransaction() throws {
    let result = try sale(of: 5, "UPDATE t SET n = n - 1 WHERE n > 0")
    #expect(result.allRegions.perSecond == nil)
    #expect(result.allRegions.reason.hasPrefix("call stops committing after 5 requests"))
  }

  @Test func aSteadyShareOfRefusalsIsNoShortage() {
    var random = Random(seed: 1)
    for percent in [2, 10, 50, 90] {
      for _ in 0..<20 {
        let writes = (0..<1_000).map { _ in random.below(100) < percent }
        #expect(DataShortage.callsBeforeFall(in: writes) == nil)
      }
    }
    #expect(DataShortage.callsBeforeFall(in: (0..<1_000).map { $0 < 30 }) == 30)
  }

  @Test(.slow) func theReportHasOneTableWithItsHarm() throws {
    let text = """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      machine: {cpu: 10ms}
      faults: [{at: 1s, for: 6s, isolate: us-east-1}]
      variants:
        - {name: async primary, strategy: {kind: async-primary, failover: automatic, fencing: false}}
        - {name: raft, strategy: {kind: raft}}
      \(Self.table("INSERT INTO t VALUES (:k, 0)"))
      """
    var effort = MaxRate.Effort()
    (effort.requests, effort.mostRequests, effort.drawsCurve) = (300, 600, true)
    let designs = try load(text, ["duration=12s", "workload.think=200ms"]).map { Candidate($0) }
    let results = try MaxRate.search(designs, seeds: [1], threads: 2, effort: effort)
    let document = MaxRateReport(name: "t", results, seeds: [1]).document()
    let lines = document.text(TextStyle(width: 80)).split(separator: "\n")
    #expect(lines.count <= 24 && lines.count { $0.hasPrefix("design ") } == 1, "\(lines)")
    #expect(lines.contains { $0.hasPrefix("async primary: lost ") }, "\(lines)")
    #expect(
      document.text(TextStyle()).contains("by raft") && !document.html.contains("not a known key"))
    for result in results {
      let runs = (result.allRegions.trials + result.allRegions.curve).filter { $0.load != nil }
      #expect(runs.contains { $0.rate > result.allRegions.perSecond ?? .infinity })
    }
  }
}
