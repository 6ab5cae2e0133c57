// Designs that lack capacity for a while after a failure: a small standby, a pilot light, and a restore from backup.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct StandbyCapacityTests {
  private static let standby = """
    regions: [us-east-1, us-west-2]
    network: {preset: aws}
    places: [{name: east, near: us-east-1, clients: 4}, {name: west, near: us-west-2, clients: 1}]
    workload: {kind: register, keys: 1000, rate: 300/s, record: 1kB}
    duration: 1s
    traffic: {provider: route53, policy: failover, ttl: 5s, health-check: {interval: 10s, checkers: 1}}
    capacity: {rate: 200/s, pod-start: 3m, regions: {us-west-2: {autoscaler: {max: 4}}}}
    cost: {storage: 20GB, resolvers: 10, compute: {price: 0.05, instances: {us-east-1: 3, us-west-2: 1}}}
    requirements: {rto: 10m}
    failures: [region]
    operator: {takes: 10s, promotion: 10s}
    strategy: {preset: rds-postgres-multi-az, lag: 1s}
    """
  private static let pilotLight = ["cost.compute.instances.us-west-2=0"]

  @Test(
    .slow,
    arguments: [
      [], pilotLight,
      pilotLight + ["traffic.policy=latency", "traffic.health-check.depth=database"],
    ])
  func recoveryWaitsForTheInstances(settings: [String]) throws {
    let entry = try decide(Self.standby, settings)
    let rto = try #require(entry.findings[0].worst)
    // Health checks take about 30 s, and each of the two instances 180 s unless it is running.
    #expect(entry.verdict == .holds && (settings.isEmpty ? 200...320 : 380...520).contains(rto))
    let estimate = try DesignEstimate(entry.candidate)
    #expect(abs(estimate.recovery.rto / rto - 1) < 0.25)
    #expect(abs(try #require(estimate.cost) / #require(entry.candidate[.cost].median) - 1) < 0.1)
  }

  @Test(.slow) func aRestoreTakesItsTimeAndHasNoServerToPayFor() throws {
    let restore = ["cost.backup-regions=[us-west-2]", "strategy.lag=2m", "operator.promotion=9m"]
    let entry = try decide(Self.standby, Self.pilotLight + restore + ["requirements.rpo=5m"])
    #expect(entry.verdict == .holds)
    #expect((550...580).contains(try #require(entry.candidate[.rto].median)))
    #expect((115...130).contains(try #require(entry.candidate[.rpoExposure].median)))
    let items = try #require(entry.candidate.medianBill).items
    #expect(items.contains { $0.name == "egress us-east-1 -> us-west-2" && $0.quantity > 100 })
    let names = items.map(\.name)
    #expect(names.contains("storage us-west-2") && !names.contains("database capacity us-west-2"))
    #expect(throws: ScenarioError.self) { try load(Self.standby, restore) }
  }

  @Test(.slow, arguments: [(2, 180.0, "assumed"), (3, 120, "stated by the vendor")])
  func aVendorsZoneCoversOnlyTheDatabase(instances: Int, rto: Double, mark: String) throws {
    let settings = ["failures=[zone]", "cost.compute.instances.us-east-1=\(instances)"]
    let finding = try decide(Self.standby, settings).findings[0]
    #expect(finding.worst == rto && finding.evidence?.level.rawValue == mark)
  }

  @Test(.slow, arguments: [(0.1, Validity.violated), (0.2, .holds)])
  func aVendorsNodesLimitTheLoad(size: Double, verdict: Validity) throws {
    // A node serves 2,700 writes a second.
    let text = """
      regions: [us-east4, us-east1, us-central1]
      network: {preset: gcp}
      workload: {kind: register, mix: {write: 100}, keys: 100000, rate: 400/s}
      duration: 1s
      cost: {database-size: \(size)}
      requirements: {throughput: 300/s}
      failures: []
      strategy: {preset: spanner-multi-region}
      """
    #expect(try decide(text).findings[0].verdict == verdict)
  }

  @Test(.slow) func anAutoscalerWithoutNodesAddsNoCapacity() throws {
    let settings = ["capacity.nodes={pods: 1, stock-out: 100%}", "requirements={rpo: 1m}"]
    #expect(try decide(Self.standby, settings).flaws.joined().contains("saturates the app tier"))
  }

  @Test func selfHostedServersArePriced() throws {
    func cost(_ settings: String...) throws -> Double {
      let base = ["strategy={preset: postgres-streaming}", "failures=[]"]
      return try #require(decide(Self.standby, base + settings).candidate[.cost].median)
    }
    #expect(abs(try cost() - cost("cost.database-size=0") - 2 * 730 * 0.05) < 0.01)
  }

  @Test(.slow) func theWinnerRunsEverySeedNearALimitAndALoserOnlyOne() throws {
    let variants = "\nvariants: [{name: warm}, {name: hot, cost.compute.instances.us-west-2: 3}]"
    var comparison = Comparison(
      try load(Self.standby + variants, ["requirements.rto=1m"]), seeds: 4)
    comparison.savesSeeds = true
    comparison.run(.forDecisions, threads: 1)
    #expect(comparison.candidates.map(\.seedCounts) == [1...1, 3...4])
    let report = DecisionReport(comparison, Decision(comparison.candidates), [], file: "")
    #expect(report.text(TextStyle()).contains(/a month more than warm, for 3\.\d+ min less RTO/))
  }
}
