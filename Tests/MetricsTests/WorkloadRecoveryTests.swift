// RTO and `survive: region` must agree with the measured run: with its elections, and with what became of its workload.

import Splitbrain
import TestSupport
import Testing

@Suite struct WorkloadRecoveryTests {
  /// In three of these four cases, probes during the earlier fault change the election.
  @Test(
    .slow,
    arguments: [
      "{at: 2s, for: 1s, slow-disk: c, by: 5ms}", "{at: 1s, for: 2s, crash: c}",
    ], [2, 8] as [UInt64])
  func recoveryFollowsTheElectionOfTheTimeline(earlierFault: String, seed: UInt64) throws {
    let run = try run(
      """
      regions: [a, b, c]
      strategy: {kind: raft, preferred: a}
      places: [{name: office, near: b, clients: 20}]
      workload: {keys: 20, rate: 10/s, timeout: 1s}
      duration: 11s
      faults: [\(earlierFault), {at: 5s, outage: a}]
      """, seed: seed)
    let failure = run.start + .seconds(5)
    let election = try #require(run.roles.first { $0.isPrimary && $0.at > failure })
    #expect((0...0.6).contains(run["rto"] - (election.at - failure).seconds))
  }

  /// Region `a` serves 10 operations a second for 10 s. DNS then moves the clients to `b` within 4 s.
  private static func failover(
    strategy: String = "", transactions: String, seconds: Int
  ) -> String {
    """
    regions: [a, b]
    strategy: {preset: pglogical\(strategy)}
    places: [{name: office, near: a, clients: 5}]
    traffic: {provider: custom, policy: failover, order: [a, b], ttl: 1s, health-check: {interval: 1s, timeout: 500ms, threshold: 2}}
    workload:
      kind: sql
      rate: 10/s
      timeout: 500ms
      schema: |
        CREATE TABLE orders (id serial PRIMARY KEY, note text);
        CREATE TABLE stock (id int PRIMARY KEY, n int CHECK (n >= 0));
      data: INSERT INTO stock VALUES (1, 160), (2, 100000);
      transactions: [\(transactions)]
    duration: \(seconds)s
    faults: [{at: 10s, outage: a}]
    """
  }

  private static let order = #"{sql: "INSERT INTO orders (note) VALUES ('new')"}"#
  private static func sale(of item: Int, weight: Int = 1) -> String {
    #"{weight: \#(weight), sql: "UPDATE stock SET n = n - 1 WHERE id = \#(item)"}"#
  }

  /// After the failover, each commit holds the only row's lock for 200 ms.
  private static func hotRow(clients: Int, workload: String = "keys: 1, rate: 30/s") -> String {
    """
    regions: [a, b, c]
    network: {latency: 100ms, links: [{between: [a, b], latency: 2ms}]}
    strategy: {kind: async-primary, failover: automatic, acknowledge: one, row-locks: true}
    places: [{name: office, near: b, clients: \(clients)}]
    workload: {\(workload), mix: {write: 100}}
    duration: 22s
    faults: [{at: 3s, outage: a}]
    """
  }

  private static let never = Double.infinity ... .infinity

  static let cases: [(name: String, scenario: String, rto: ClosedRange<Double>)] = [
    ("a sequence is behind", failover(transactions: order, seconds: 18), never),
    // It has to draw the 100 ids that `a` used, at 10 a second.
    ("a sequence catches up", failover(transactions: order, seconds: 28), 8...16),
    (
      "one transaction of two fails",
      failover(transactions: order + ", " + sale(of: 2, weight: 3), seconds: 17), never
    ),
    (
      "interleaved sequences",
      failover(strategy: ", sequences: interleaved", transactions: order, seconds: 18), 1...4
    ),
    ("a stock sells out", failover(transactions: sale(of: 1), seconds: 24), 1...4),
    ("a hot row", hotRow(clients: 100), never),
    (
      "a hot row among others",
      hotRow(clients: 200, workload: "keys: 100, distribution: zipf, rate: 60/s"), never
    ),
    ("a row that keeps up", hotRow(clients: 100, workload: "keys: 1, rate: 1/s"), 1...6),
    (
      "contention",
      """
      regions: [a, b, c]
      strategy: {kind: raft, preferred: a}
      places: [{name: office, near: b, clients: 20}]
      workload: {keys: 1, rate: 30/s, timeout: 1s, mix: {update: 100}}
      duration: 14s
      faults: [{at: 5s, outage: a}]
      """, 1...4.5
    ),
  ]

  @Test(
    .slow,
    arguments: SampleSize.cases(oneIn: 8, of: cases.indices.filter { canRun(cases[$0].scenario) }))
  func recoveryNeedsAWorkingWorkload(number: Int) throws {
    let (name, scenario, rto) = Self.cases[number]
    let run = try run(scenario)
    #expect(rto ~= run["rto"], "\(name)")
    #expect(run.measures.recovery.outages.map(\.isSurvived) == [rto != Self.never], "\(name)")
  }

  @Test(.slow) func aSmallPoolHidesNoOverload() throws {
    let run = try run(Self.hotRow(clients: 4))
    #expect(run["rto"] == .infinity && run.measures.recovery.outages.map(\.isSurvived) == [false])
  }
}
