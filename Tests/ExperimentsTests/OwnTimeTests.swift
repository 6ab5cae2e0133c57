// The own time that a preset takes from published figures rules no design out.

import Splitbrain
import Testing

@Suite struct OwnTimeTests {
  private static let dsql: String = """
    regions: [us-east-1, us-east-2, us-west-2]
    places: [{name: east, near: us-east-1, access: 1ms}, {name: ohio, near: us-east-2, access: 1ms}]
    workload: {kind: register, keys: 100000, mix: {write: 1}, rate: 100/s}
    duration: 5s
    requirements: {steady-write-p99: 50ms}
    strategy: {preset: aurora-dsql}
    failures: []

    """

  @Test(
    .slow,
    arguments: [
      ([], .unknown), (["strategy.witness=us-west-2"], .unknown),
      (["requirements={steady-p99: 50ms}"], .unknown),
      (["requirements={steady-write-p99: 300ms}"], .holds),
      // The two nearest regions are 16 ms apart.
      (["requirements={steady-write-p99: 10ms}"], .violated),
      (["strategy.own-time.write=65ms"], .violated),
      (["places=[{name: sydney, near: ap-southeast-2}]"], .violated),
    ] as [([String], Validity)])
  func onlyTheNetworkOrAMeasuredTimeMissesALatency(settings: [String], verdict: Validity) throws {
    #expect(try decide(Self.dsql, settings).verdict == verdict)
  }

  @Test(.slow) func aThroughputThatThePublishedTimeLimitsIsUnknown() throws {
    let settings: [String] = [
      "strategy.witness=us-west-2", "requirements={throughput: 80/s}",
      "workload={kind: register, keys: 100000, mix: {write: 1}, clients-per-region: 2, think: 1ms}",
    ]
    let entry: Decision.Entry = try decide(Self.dsql, settings)
    #expect(entry.verdict == .unknown)
    #expect(entry["throughput"]?.obstacle?.contains("strategy.own-time") == true)
    #expect(try decide(Self.dsql, settings + ["strategy.own-time.write=65ms"]).verdict == .violated)
    #expect(try decide(Self.dsql, settings + ["strategy.own-time.write=0ms"]).verdict == .holds)
  }
}
