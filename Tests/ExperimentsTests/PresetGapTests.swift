// What a preset lacks, and the limits and ranges that its vendor states, change verdicts.

import Splitbrain
import TestSupport
import Testing

@Suite struct PresetGapTests {
  private static let east = """
    regions: [us-east-1, us-west-2]
    network: {preset: aws}
    places: [{name: east, near: us-east-1, clients: 4}]
    traffic: {provider: route53, policy: failover, ttl: 5s, health-check: {interval: 10s, checkers: 1}}
    workload: {kind: register, keys: 1000, rate: 5/s, sessions: false}
    duration: 2s

    """

  /// The operator takes 30 s, and the promotion 1 to 3 minutes.
  @Test(.slow, arguments: [("80s", Validity.violated), ("150s", .unknown), ("4m", .holds)])
  func aVerdictThatFlipsWithinTheVendorsRangeIsUnknown(limit: String, verdict: Validity) throws {
    let entry = try decide(
      Self.east + "strategy: {preset: aurora-global-database}\noperator: {takes: 30s}",
      ["requirements.rto=\(limit)", "failures=[region]"])
    #expect(entry.verdict == verdict)
    #expect(verdict != .unknown || entry["rto"]?.obstacle?.contains("operator.promotion") == true)
  }

  @Test(.slow, arguments: [("failover", Validity.unknown), ("weighted", .violated)])
  func transactionsWithinARegionOnlyHelpIfOneRegionWrites(policy: String, verdict: Validity) throws
  {
    let entry = try decide(
      Self.east + "strategy: {preset: dynamodb-global-tables-mrec}\nrequirements: {steady-p99: 1s}",
      [
        "workload={kind: bank, rate: 80/s}", "traffic.policy=\(policy)",
        "places=[{name: east, near: us-east-1, clients: 12}]",
      ])
    #expect(entry.verdict == verdict)
  }

  /// A partition serves 1,000 write units of 1 KiB a second.
  @Test(.slow, arguments: [("1kB", Validity.holds), ("20kB", .violated)])
  func aLargeRecordCountsAsSeveralWrites(record: String, verdict: Validity) throws {
    let entry = try decide(
      Self.east
        + "strategy: {preset: dynamodb-global-tables-mrec}\nrequirements: {throughput: 50/s}",
      ["workload={kind: register, mix: {write: 1}, keys: 1, rate: 100/s, record: \(record)}"])
    #expect(entry.verdict == verdict)
  }

  @Test(.slow) func anArbiterDoesNotAcknowledgeWrites() throws {
    let entry = try decide(
      Self.east
        + "strategy: {preset: mongodb-majority, witness: us-east-2}\nrequirements: {survive: region}",
      ["regions=[us-east-1, us-west-2, us-east-2]"])
    #expect(entry.cells(.violated) == ["region:us-east-1", "region:us-west-2"])
  }

  @Test(.slow) func aYearCountsTheTimeInWhichNobodyCanWrite() throws {
    let entry = try decide(
      Self.east + "strategy: {preset: cloud-sql, lag: 1s}\noperator: {takes: 1m, promotion: 1m}",
      [
        "workload.mix={read: 95, write: 5}", "failures.region.per-year=0.5",
        "requirements.error-time=1h",
      ])
    #expect(abs((entry["error-time"]?.worst ?? 0) / 60 - 1) < 0.05)
  }
}
