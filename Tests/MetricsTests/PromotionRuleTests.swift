// The promotion rule of async-primary and the runbook condition caught-up: who is promoted, and what is lost.

import Splitbrain
import TestSupport
import Testing

@Suite struct PromotionRuleTests {
  /// Clients insert 10 elements a second in all.
  private static func scenario(_ regions: String, _ strategy: String, _ rest: String) -> String {
    """
    regions: [\(regions)]
    network: {latency: 10ms}
    strategy: {kind: async-primary, lease: 2s, \(strategy)}
    workload: {kind: set, keys: 1, clients-per-region: 1, rate: 10/s, mix: {insert: 100}}
    duration: 16s
    \(rest)
    """
  }

  /// Leaves b about 60 writes behind. Those of its own clients were never acknowledged.
  private static let brokenReplication = """
    faults:
      - {at: 2s, for: 6s, one-way: {from: a, to: b}}
      - {at: 8s, for: 6s, crash: a}
    """

  @Test(
    .slow,
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        ("a, b, c", "failover: automatic, witness: c", ""),
        ("a, b, c", "failover: manual, witness: c", "  - {at: 9s, promote: b}"),
        ("a, b", "failover: manual, fencing: false", "  - {at: 9s, promote: b}"),
        (
          "a, b", "failover: manual, fencing: false",
          "runbook: {level: automatic, when: {down: a}, detect: 1s, decide: 1s, "
            + "steps: [{name: p, do: promote, region: b, takes: 1s, then: {primary: b}}]}"
        ),
      ]))
  func aStandbyIsPromotedOnlyWithinTheLagLimit(regions: String, strategy: String, order: String)
    throws
  {
    func lost(_ limit: String) throws -> Int {
      let rest = Self.brokenReplication + "\n" + order
      return Int(try run(Self.scenario(regions, strategy + limit, rest)).lost)
    }
    let lag = try lost("")
    #expect(lag > 10)
    #expect(try lost(", promote-max-lag: 100") == lag)
    #expect(try lost(", promote-max-lag: 20") == 0)
  }

  @Test func aForcedFailoverOverridesTheRule() throws {
    let text = Self.scenario(
      "a, b", "failover: manual, fencing: false, promote-max-lag: 0",
      Self.brokenReplication + "\n  - {at: 9s, fail-over: b}")
    #expect(try run(text).lost > 10)
  }

  @Test func monitoringDoesNotSeeAnIsolatedPrimary() throws {
    let text = Self.scenario(
      "a, b, c", "failover: automatic, promote-max-lag: 3",
      "faults: [{at: 2s, for: 8s, isolate: a}]")
    #expect(try run(text).lost > 3)
  }

  @Test(
    .slow, arguments: ["failover: automatic, fencing: false", "failover: manual, fencing: false"])
  func anEmptyStandbyIsNotPromoted(strategy: String) throws {
    let faults =
      "faults: [{at: 4s, for: 2s, bit-rot: b}, {at: 5s, for: 6s, crash: a}, {at: 7s, promote: b}]"
    #expect(try run(Self.scenario("a, b", strategy, faults)).lost > 10)
    #expect(try run(Self.scenario("a, b", strategy + ", promote-empty: false", faults)).lost == 0)
  }

  @Test func aRefilledStandbyIsPromoted() throws {
    let text = Self.scenario(
      "a, b", "failover: automatic, fencing: false, promote-empty: false",
      "faults: [{at: 2s, for: 1s, bit-rot: b}, {at: 8s, outage: a}]")
    #expect(try run(text)["rto-first"] < 4)
  }

  private static let synchronous =
    "failover: automatic, acknowledge: one, promote-only-synchronous: true"

  @Test(.slow, arguments: ["a, b, c", "a, b, c, d, e"])
  func theSynchronousStandbyIsPromoted(regions: String) throws {
    let run = try run(Self.scenario(regions, Self.synchronous, "faults: [{at: 3s, outage: a}]"))
    #expect(run.lost == 0 && run["rto-first"] < 4)
  }

  @Test(.slow) func aSilentSynchronousStandbyIsReplaced() throws {
    let faults = "faults: [{at: 2s, outage: b}, {at: 8s, outage: a}]"
    let run = try run(Self.scenario("a, b, c, d, e", Self.synchronous, faults))
    #expect(run.lost == 0 && run["rto-first"] < 4)
  }

  @Test func aPrimaryThatContinuedAloneHasNoSuccessor() throws {
    let alone = ", witness: c, fallback: 1s"
    let plain = Self.scenario(
      "a, b, c", "failover: automatic, acknowledge: one" + alone, Self.brokenReplication)
    #expect(try run(plain).lost > 10)
    let run = try run(Self.scenario("a, b, c", Self.synchronous + alone, Self.brokenReplication))
    #expect(run.lost == 0 && run.verdict(of: "no-lost-writes") == .holds)
  }

  @Test func aSwitchOverReachesAnyStandby() throws {
    let text = Self.scenario(
      "a, b, c, d, e", Self.synchronous, "faults: [{at: 3s, switch-over: e}]")
    let run = try run(text)
    #expect(run.lost == 0 && run.roles.filter(\.isPrimary).map(\.region.index) == [0, 4])
  }

  @Test(arguments: [
    "failover: automatic, promote-only-synchronous: true",
    "failover: manual, acknowledge: one, fencing: false, promote-only-synchronous: true",
  ])
  func onlySynchronousNeedsAcknowledgementsAndVotes(strategy: String) {
    #expect(throws: (any Error).self) { try scenarios(Self.scenario("a, b, c", strategy, "")) }
  }

  @Test(arguments: [true, false])
  func caughtUpHoldsWithoutAPrimaryUnlessTheStandbyLags(lags: Bool) throws {
    let text = Self.scenario(
      "a, b", "failover: manual, fencing: false",
      """
      faults: [\(lags ? "{at: 2s, for: 2s, one-way: {from: a, to: b}}, " : ""){at: 4s, outage: a}]
      runbook:
        level: automatic
        when: {down: a}
        detect: 4s
        decide: 1s
        steps:
          - {name: Promote, do: fail-over, region: b, takes: 1s, require: {caught-up: b}, then: {primary: b}}
      """)
    #expect(try run(text)["rto-first"].isFinite == !lags)
  }
}
