// The decision table, from real runs that are small enough to calculate by hand.

import Checking
import Foundation
import Histories
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Reports
@testable import Experiments
@testable import ScenarioFile

@Suite struct ComparisonTests {
  private static let outage = SharedScenarios.outage

  /// A decision keeps its stores in memory and judges only what it rests on: figures and verdicts are the same.
  @Test(.slow) func aDecisionRestsOnTheSameRuns() throws {
    let scenarios = try Scenario.load(
      Array(Self.outage.utf8), file: "outage.yaml", catalog: .standard)
    var whole = Comparison(scenarios, seeds: 3)
    var quick = whole
    whole.run(threads: 2)
    quick.run(.forDecisions, threads: 2)
    for (left, right) in zip(whole.candidates, quick.candidates) {
      for (one, other) in zip(left.samples, right.samples) {
        #expect(one.outcome == other.outcome && one.failedChecks == other.failedChecks)
        #expect(Measure.standard.allSatisfy { one[$0] == other[$0] })
        #expect(other.verdicts.allSatisfy { one.verdict(on: $0.name) == $0.validity })
      }
    }
    #expect(
      Decision(whole.candidates).entries.map(\.findings)
        == Decision(quick.candidates).entries.map(\.findings))
  }

  @Test(.slow) func theSameSeedsForAllAndWhatTheyShow() throws {
    let scenarios = try Scenario.load(
      Array(Self.outage.utf8), file: "outage.yaml", catalog: .standard)
    var comparison = Comparison(scenarios, seeds: 3)
    #expect(comparison.seeds == [3, 4, 5])
    comparison.run(threads: 2)
    #expect(
      comparison.runs == comparison.candidates.flatMap(\.allSamples).count
        && comparison.complaints.isEmpty)
    for candidate in comparison.candidates { #expect(candidate.samples.map(\.seed) == [3, 4, 5]) }
    let (consensus, primary) = (comparison.candidates[0], comparison.candidates[1])
    for candidate in [consensus, primary] {
      // Clients of the region that was down waited for it: 6 s, and a time-out at most.
      let without = try #require(candidate.spread(MetricKey(.errorTime, at: "a")).median)
      #expect(without > 5 && without < 8)
    }
    let away = try #require(consensus.spread(MetricKey(.errorTime, at: "b")).median)
    let waiting = try #require(primary.spread(MetricKey(.errorTime, at: "b")).median)
    #expect(away < 2 && waiting > 4)
    for sample in consensus.samples {
      #expect(sample.impact.outages.map(\.region) == ["a"])
      #expect(sample.impact.outages.allSatisfy { $0.isSurvived })
      #expect(sample.verdict(on: "sequential") == .holds)
    }
    #expect(primary.samples.allSatisfy { !$0.impact.outages[0].isSurvived })
    let decision = Decision(comparison.candidates)
    #expect(
      decision.entries[1].findings.first { $0.requirement.text == "survive region" }?.seed == 3)
    let text = ComparisonTable(comparison, file: "outage.yaml").text()
    #expect(
      text.contains(decision.headline) && text.contains(", seeds 3 to 5\n"))
    #expect(text.contains("Not priced, and not in the totals: egress a -> b"))
  }

  @Test(.slow) func aRunThatIsTurnedReplaysTheSame() throws {
    let scenarios = try Scenario.load(
      Array(Self.outage.utf8), file: "outage.yaml", catalog: .standard)
    let comparison = Comparison(scenarios, seeds: 2)
    let turned = try comparison.turned(
      Lever.all[0], by: Ratio(partsPerBillion: 2_000_000_000), seeds: 1)
    let next = try #require(turned?.comparison)
    #expect(next.seeds == [3])
    #expect(next.candidates[0].words == ["--variant", "consensus", "--set", "network.scale=2"])
    let again = try Scenario.load(
      Array(Self.outage.utf8), file: "outage.yaml", catalog: .standard,
      overrides: ["network.scale=2"])
    let first = try Runner.run(next.candidates[0].scenario, seed: 3).run.digest
    #expect(try Runner.run(again[0], seed: 3).run.digest == first)
    #expect(try comparison.turned(Lever.all[3], by: .always, seeds: 1) == nil)
  }

  // MARK: The command line

  @Test func replayLinesSurviveAShell() {
    #expect(
      ReplayLine.text("a b.yaml", ["--variant", "it's; rm", "--set", "x={k: 1}"], seed: 3)
        == "splitbrain run 'a b.yaml' --variant 'it'\\''s; rm' --set 'x={k: 1}' --seed 3")
  }
}
