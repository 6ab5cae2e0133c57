// Why a run broke: the fault that it takes is named, the one that it does not is not, and futures share their past.

import Histories
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Reports
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct CauseTests {
  private func cause(_ text: String, seed: UInt64, threads: Int = 2) throws -> Cause {
    var cause = try #require(
      try Cause(loadFirst(text), seed: seed, check: "no-lost-writes", threads: threads))
    cause.find(seeds: 6, futures: 8)
    return cause
  }

  @Test(.slow) func theFaultThatItTakes() throws {
    let cause = try cause(SharedScenarios.unfenced, seed: 5)
    #expect(cause.withAll.broke == 6)
    #expect(cause.without.map(\.share.broke) == [6, 0])
    #expect(cause.futures.count == 1 && cause.futures.lastChance == nil, "certain from the start")
    let text = cause.report(replay: "again").text
    #expect(
      text.contains("isolate: a}") && text.contains("necessary") && text.contains("not needed"))
    #expect(!text.contains("When did it become inevitable?"), "the report gives one time")
    let sentence = try #require(text.split(separator: "\n").first)
    #expect(
      sentence.contains("violated no-lost-writes on seed 5 because of the fault `isolate: a`"))
    #expect(sentence.hasSuffix("acknowledged writes were lost.") && !sentence.contains(". "))
    #expect(text.contains("\nreplay: again\nOK: "))
  }

  /// A cut that heals loses nothing; the order to take over does, at its instant.
  @Test(.slow) func theCutDidNoHarmUntilThePromotion() throws {
    let cause = try cause(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: manual, fencing: false}
      workload: {kind: set, keys: 1, clients-per-region: 1, think: 100ms}
      duration: 8s
      faults: [{at: 1s, for: 6s, isolate: a}, {at: 4200ms, fail-over: b}]
      """, seed: 1)
    let last = try #require(cause.healed.lastUnlikely)
    #expect(cause.healed[...last].allSatisfy { $0.share.broke == 0 })
    let text = cause.report(replay: "").text
    #expect(text.contains("because of the fault `fail-over: b` at 4.20 s, after which b became"))
    #expect(text.contains("too late to end the faults? Between 4.19 s and 4.20 s."))
    #expect(text.ranges(of: "Between ").count == 1)
  }

  @Test(arguments: ["[]", "[{at: 1s, for: 1s, duplicate: 10%}]"])
  func aViolationThatNeedsNoFaultIsCausedByTheDesign(faults: String) throws {
    let scenario = try loadFirst(
      """
      regions: [a, b]
      strategy: {kind: crdt, lag: 1s}
      workload: {kind: register, keys: 1, clients-per-region: 1}
      duration: 3s
      faults: \(faults)
      """)
    var cause = try #require(try Cause(scenario, seed: 1, check: "linearizable", threads: 2))
    cause.find(seeds: 3, futures: 3)
    let text = cause.report(replay: "again").text
    #expect(text.hasPrefix("crdt violated linearizable on seed 1 because of its design"))
    #expect(text.contains("When did it become inevitable? From the start."))
  }

  /// Every way to share the violations between the two sets of runs, counted by brute force.
  @Test(arguments: [(0, 5, 2, 5), (1, 6, 4, 5), (3, 4, 3, 8), (0, 3, 0, 3), (4, 4, 6, 6)])
  func thePValueIsFishers(broke: Int, runs: Int, otherBroke: Int, otherRuns: Int) {
    let ways = (0..<1 << (runs + otherRuns)).filter { $0.nonzeroBitCount == broke + otherBroke }
    let asFew = ways.count { ($0 & (1 << runs - 1)).nonzeroBitCount <= broke }
    let found = Cause.Share(broke: broke, runs: runs)
      .pValue(against: Cause.Share(broke: otherBroke, runs: otherRuns))
    #expect(abs(found - Double(asFew) / Double(ways.count)) < 1e-12)
  }

  @Test func largeCountsDoNotOverflowThePValue() {
    let half = Cause.Share(broke: 5_000, runs: 10_000)
    #expect(abs(half.pValue(against: half) - 0.5) < 0.01)
  }

  /// Packet loss alone is enough for a quorum's stale read, in about one run of ten.
  @Test(.slow) func aRareViolationMakesNoFaultNecessaryByChance() throws {
    let scenario = try loadFirst(
      """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      network: {preset: aws}
      strategy: {kind: quorum}
      workload: {kind: register, keys: 5, clients-per-region: 3, rate: 20/s}
      duration: 30s
      faults: [{every: 9s, for: 4s, partition: random}, {every: 7s, for: 2s, crash: any}, {at: 5s, for: 20s, lose: 5%}]
      """)
    let causes = (1...100).lazy.compactMap {
      try? Cause(scenario, seed: $0, check: "linearizable", threads: 2)
    }
    var cause = try #require(causes.first { _ in true })
    cause.find(seeds: 1, futures: 1)
    #expect(cause.withAll.runs == Cause.seedBudget)
    #expect(cause.without.allSatisfy { cause.effect($0.share) == .unclear })
    #expect(cause.report(replay: "").text.contains("To settle what is unclear, raise --seeds."))
  }

  @Test func aDipByChanceIsNoTurningPoint() {
    func futures(_ shares: [Int]) -> Cause.Futures {
      shares.map { (.zero, Cause.Share(broke: $0, runs: 100)) }
    }
    #expect(futures([0, 0, 92, 100, 88, 94]).lastUnlikely == 1)
    #expect(futures([95, 90, 95, 100]).lastChance == nil)
  }

  /// Of two outages each is enough: that neither is needed alone does not mean that none is.
  @Test(.slow) func eitherFaultIsEnough() throws {
    let cause = try cause(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      strategy: {kind: raft}
      machine: {durability: before-sync, flush-every: 5s}
      workload: {kind: set, keys: 1, clients-per-region: 2, think: 40ms}
      duration: 8s
      faults: [{at: 3s, for: 300ms, crash: all}, {at: 6s, for: 300ms, crash: all}]
      """, seed: 1)
    #expect(cause.without.allSatisfy { !cause.isNeeded($0.share) })
    #expect(cause.withoutSpare?.broke == 0)
    let text = cause.report(replay: "again").text
    #expect(
      text.contains("because of at least one of the faults") && text.contains("one is enough"))
  }

  /// A single write, lost if its region goes down before it has left: until then nobody knows.
  private static let aWrite = """
    regions: [a, b]
    network: {latency: 200ms}
    strategy: {kind: async-primary, failover: automatic, fencing: false}
    workload: {kind: set, keys: 1, clients-per-region: 1, think: 1s}
    duration: 12s
    faults: [{at: 6s, for: 4s, outage: a}]
    """

  @Test(.slow) func whenItWasDecided() throws {
    let broken = try (1...40).first { seed in
      let run = try Runner.run(loadFirst(Self.aWrite), seed: UInt64(seed)).run
      return run.signatures.contains { $0.check == "no-lost-writes" }
    }
    let cause = try cause(Self.aWrite, seed: UInt64(try #require(broken)))
    let last = try #require(cause.futures.lastChance)
    #expect(cause.futures[last + 1].at > .seconds(6), "until the outage nothing is lost")
    #expect(
      cause.futures[0].share.value < 0.9 && cause.futures[cause.futures.count - 1].share.value == 1)
    #expect(cause.report(replay: "again").text.ranges(of: "? Between ").count == 1)
    let alone = try self.cause(Self.aWrite, seed: cause.run.seed, threads: 1)
    #expect(
      alone.report(replay: "again").text == cause.report(replay: "again").text,
      "on any number of cores")
  }

  /// What was answered before the branch is the same in every future, and what comes after is not.
  @Test(.slow, arguments: [Duration.zero, .milliseconds(700), .seconds(3)])
  func futuresShareTheirPast(_ at: Duration) throws {
    let scenario = try loadFirst(SharedScenarios.unfenced)
    var (before, after): ([[Entry]], [[Entry]]) = ([], [])
    for number in 0..<3 {
      var options = RunOptions()
      options.branch = number == 0 ? nil : Branch(at: at, number: UInt64(number))
      let run = try Runner.run(scenario, seed: 9, options).run
      let end = (run.start + at).nanoseconds
      let entries = (0..<run.history.count).map { run.history[$0] }
      before.append(entries.filter { $0.return <= end })
      after.append(entries.filter { $0.call > end })
    }
    #expect(Set(before).count == 1 && Set(after).count == 3)
  }
}
