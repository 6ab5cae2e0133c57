// Leases and leaders at home under commit-wait, against the round trips that they imply.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct LeaderAtHomeTests {
  /// The regions are a round trip of 40 ms apart.
  static func scenario(_ rest: String) throws -> Scenario {
    let text = "regions: [a, b, c]\nnetwork: {latency: 20ms}\n\(rest)"
    return try loadFirst(text, file: "test.yaml")
  }

  static func accounts() throws -> Scenario {
    try scenario(
      """
      strategy: {kind: commit-wait, reads: lease, leaders: homes, clock: hybrid, election-timeout: 500ms}
      homes: {by: {pay: id, look: id}}
      workload:
        kind: sql
        dialect: postgresql
        schema: CREATE TABLE accounts (id integer PRIMARY KEY, balance integer)
        data: INSERT INTO accounts SELECT i, 0 FROM generate_series(0, 5) AS i
        transactions:
          - {name: look, params: {id: {range: [0, 5]}}, sql: SELECT balance FROM accounts WHERE id = :id}
          - name: pay
            params: {id: {range: [0, 5]}, to: {range: [0, 5]}}
            sql: UPDATE accounts SET balance = balance - 1 WHERE id = :id; UPDATE accounts SET balance = balance + 1 WHERE id = :to
      """)
  }

  /// Returns the whole round trips that a call takes.
  private func trips(
    _ cluster: TestCluster, _ name: String, _ params: [String: Datum], in region: String
  ) throws -> Int {
    try cluster.advance(by: .seconds(1))
    let start = cluster.now
    try cluster.call(name, params: params, in: region)
    return Int((cluster.now - start).seconds / 0.04)
  }

  @Test func aCallPaysOnlyForTheLeadersOfItsRows() throws {
    let cluster = try TestCluster(Self.accounts())
    try cluster.advance(by: .seconds(5))
    for (id, region) in zip([0, 1, 2] as [Int64], ["a", "b", "c"]) {
      #expect(try trips(cluster, "look", ["id": .integer(id)], in: region) == 0)
      #expect(try trips(cluster, "look", ["id": .integer(id + 1)], in: region) == 1)
      #expect(
        try trips(cluster, "pay", ["id": .integer(id), "to": .integer(id + 3)], in: region) == 1)
      #expect(
        try trips(cluster, "pay", ["id": .integer(id), "to": .integer(id + 1)], in: region) > 1)
    }
  }

  @Test func theRowsOfALostHomeGetAnotherLeaderAndReturn() throws {
    let cluster = try TestCluster(Self.accounts())
    try cluster.advance(by: .seconds(5))
    try cluster.inject(.isolate("b"))
    try cluster.advance(by: .seconds(5))
    try cluster.call("pay", params: ["id": 1, "to": 4], in: "a")
    try cluster.heal()
    try cluster.advance(by: .seconds(10))
    #expect(try trips(cluster, "look", ["id": 4], in: "b") == 0)
    #expect(try cluster.call("look", params: ["id": 4], in: "b") == ["balance": 1])
  }

  @Test(.slow, arguments: ["b", "c"]) func theNextPreferredRegionLeadsAfterALoss(next: String)
    throws
  {
    let cluster = try TestCluster(
      Self.accounts().setting("strategy.next-leaders", to: ["\(next)"]))
    try cluster.advance(by: .seconds(5))
    try cluster.inject(.isolate("a"))
    try cluster.advance(by: .seconds(8))
    #expect(try trips(cluster, "look", ["id": 0], in: next) == 0)
  }

  @Test(.fullOnly) func aSwarmFindsTheStaleReadOnlyBeyondTheBoundOfTheClocks() async throws {
    let scenario = try Self.scenario(
      """
      strategy: {kind: commit-wait, reads: lease, leaders: a, shards: 1, election-timeout: 500ms}
      workload: {kind: register, keys: 1, think: 20ms, timeout: 300ms}
      duration: 8s
      expect: {linearizable: holds}
      """)
    let swarm = try await scenario.sweep(seeds: 1...200, swarm: true)
    #expect(swarm.scorecard.verdict(on: "linearizable") == .violated)
    #expect(swarm.failures.allSatisfy { $0.yaml.contains("-80%") })
  }

  /// The old leader's clock almost stops, so it trusts a lease that the others have long seen end.
  @Test(.slow, arguments: [("-0.01%", Validity.holds), ("-90%", .violated)])
  func aLeaseIsOnlyAsGoodAsTheClocks(drift: String, verdict: Validity) async throws {
    let scenario = try Self.scenario(
      """
      strategy: {kind: commit-wait, reads: lease, leaders: a, shards: 1, election-timeout: 500ms}
      workload: {kind: register, keys: 1, think: 20ms, timeout: 300ms}
      duration: 8s
      faults: [{at: 2s, for: 5s, clock-drift: a, rate: \(drift)}, {at: 2s, for: 5s, isolate: a}]
      expect: {linearizable: holds}
      """)
    #expect(
      try await scenario.sweep(seeds: 1...10).scorecard.verdict(on: "linearizable") == verdict)
  }
}
