// The failures and the clock skew that a decision tests if the scenario does not state them.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct DefaultFailureTests {
  private static let lagging: String =
    threeRegions + "strategy: {kind: async-primary, lag: 2s, failover: automatic}\n"

  private func kinds(_ entry: Decision.Entry) -> [FailureMode.Kind] {
    entry.cells.compactMap(\.failure?.kind).distinct
  }

  @Test(
    .slow,
    arguments: [
      ("{steady-write-p99: 1s}", [] as [FailureMode.Kind]), ("{rto: 1m}", [.region]),
      ("{availability: 10%}", [.region]), ("{survive: region}", [.region]),
      ("{rpo: 1m}", [.region, .isolation]),
      ("{lost-acknowledged-writes: 0}", [.region, .isolation]),
      ("{survive: region, consistency: [no-lost-writes]}", [.region, .isolation]),
    ])
  func theRequirementsSelectTheFailures(requirements: String, tested: [FailureMode.Kind]) throws {
    let entry: Decision.Entry = try decide(Self.lagging, ["requirements=\(requirements)"])
    #expect(kinds(entry) == tested)
    #expect(entry.cells.compactMap(\.failure).count == 3 * tested.count)
  }

  @Test(.slow) func aLaggingPrimaryLosesWritesUnlessTheListIsEmpty() throws {
    let text: String = Self.lagging + "requirements: {consistency: [no-lost-writes]}"
    #expect(try decide(text).cells(.violated).contains("region:a"))
    let unlisted: Decision.Entry = try decide(text, ["failures=[]"])
    #expect(unlisted.verdict == .holds && kinds(unlisted).isEmpty)
    #expect(kinds(try decide(text, ["failures=[link]"])) == [.link])
  }

  @Test(.slow) func anIsolationTestsOnlyTheData() throws {
    // The health checks are shallow, so the clients of an isolated region never recover.
    let text: String = threeRegions + "strategy: {kind: raft}\nrequirements: {rto: 1m, rpo: 1s}"
    let entry: Decision.Entry = try decide(text)
    #expect(entry.verdict == .holds && entry.candidate[.rto].values.allSatisfy { $0 < 60 })
    #expect(try decide(text, ["failures=[isolation]"])["rto"]?.verdict == .violated)

    let primary: String = "strategy={kind: async-primary, failover: automatic}"
    #expect(try decide(text, [primary])["rpo"]?.failure?.kind == .isolation)
    #expect(try decide(text, [primary, "failures=[region]"]).verdict == .holds)
  }

  @Test(
    .slow,
    arguments: [
      ("[a]", "linearizable", Validity.holds), ("[a]", "no-lost-writes", .violated),
      ("[a, b]", "converged", .holds),
    ])
  func aLossThatCannotTestAGuaranteeLeavesNoDoubt(regions: String, rule: String, verdict: Validity)
    throws
  {
    let settings: [String] = [
      "regions=\(regions)", "strategy={kind: async-primary}", "traffic=null",
      "requirements={consistency: [\(rule)]}",
    ]
    #expect(try decide(threeRegions, settings).verdict == verdict)
  }

  // MARK: Clocks

  private static let manyKeys: String = """
    regions: [a, b]
    workload: {kind: register, keys: 1000000, rate: 50/s, sessions: false}
    duration: 2s
    requirements: {consistency: [no-lost-writes]}
    failures: []

    """

  @Test(
    .slow, arguments: ["{preset: pglogical}", "{kind: crdt, clock: wall}", "{kind: quorum, w: 1}"])
  func wallClocksAreSkewed(strategy: String) throws {
    let text: String = Self.manyKeys + "strategy: \(strategy)"
    let entry: Decision.Entry = try decide(text)
    #expect(entry.cells(.violated) == ["contention@skew"])
    let cause: String? = Diagnosis(try #require(entry["no-lost"]), of: entry.candidate).cause
    #expect(cause?.contains("clocks.skew") == true)
    #expect(try run(text, ["cell=contention@skew"])["no-lost-writes"] == .violated)
    #expect(try decide(text, ["clocks.skew=0s"]).verdict == .holds)
  }

  @Test(arguments: [
    ["strategy={kind: raft}"], ["strategy={kind: async-primary}"],
    ["strategy={kind: crdt, clock: wall}", "requirements={steady-p99: 1s}"],
  ])
  func otherDecisionsHaveNoSkew(settings: [String]) throws {
    #expect(try !decide(Self.manyKeys, settings).cells.contains { $0.name?.hasSkew == true })
  }

  @Test(.slow) func aStatedBoundLimitsTheSkew() throws {
    let settings: [String] = [
      "regions=[a, b, c]", "strategy={kind: commit-wait, clock-uncertainty: 4ms}",
      "requirements={consistency: [linearizable]}",
    ]
    let entry: Decision.Entry = try decide(Self.manyKeys, settings)
    #expect(entry.verdict == .holds && entry.cells(.holds).contains("contention@skew"))
  }

  @Test func skewedClocksDifferWithEverySeedAndOrder() throws {
    func offsets(_ regions: String, seed: UInt64) throws -> [Int64] {
      let settings: [String] = ["regions=\(regions)", "cell=contention@skew"]
      let scenario: Scenario = try load(Self.manyKeys + "strategy: {kind: crdt}", settings)[0]
      return scenario.clocks.makeClocks(for: scenario.topology, seed: seed).map {
        $0.wall(at: .zero).nanoseconds / 1_000_000
      }
    }
    for seed: UInt64 in [0, 1, 2, .max] {
      #expect(try offsets("[a, b, c]", seed: seed).sorted() == [-100, 0, 100])
      #expect(try offsets("[a, b, c]", seed: seed) == offsets("[c, b, a]", seed: seed).reversed())
    }
  }
}
