// The default report of `run`: results first, then a table and timelines, on one screen for the quickstart.

import Foundation
import Histories
import ScenarioFile
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Reports

@Suite struct StoryTests {
  private static func runs(of file: String, seed: UInt64 = 42) -> [(run: Run, search: FixSearch?)] {
    let path = Repository.root.appendingPathComponent(file).path
    guard let scenarios = try? Scenario.load(path: path) else { return [] }
    return scenarios.compactMap { scenario in
      guard let run = try? Runner.run(scenario, seed: seed, wallClock: { 0 }).run else {
        return nil
      }
      return (run, FixSearch.all(for: [(scenario, run)])[0])
    }
  }

  private static let quickstart = runs(of: "scenarios/quickstart.yaml")
  private static let twoDesigns = runs(of: "Tests/Fixtures/two-designs.yaml")

  private func lines(_ runs: [(run: Run, search: FixSearch?)], width: Int = 100) -> [Substring] {
    RunReport(runs, replay: "splitbrain run quickstart").text(.report(width: width))
      .split(separator: "\n", omittingEmptySubsequences: false).dropLast()
  }

  @Test(.slow) func theQuickstartBeginsWithEachDesignAndItsLoss() throws {
    let runs = Self.quickstart.map(\.run)
    try #require(runs.map(\.strategy) == ["async-primary", "crdt", "quorum"])
    #expect(runs.allSatisfy { $0.verdict == .holds })
    let lines = lines(Self.quickstart)
    let lost = runs[0].measures.lostAcknowledgedWrites
    let discarded = try #require(runs[1].measures.data.discardedWrites)
    #expect(lines[0].hasPrefix("quickstart: "))
    #expect(lines.contains { $0.hasPrefix("  failover") && $0.contains("✗ \(lost) ") })
    #expect(lines.contains { $0.hasPrefix("  CRDT") && $0.contains("! \(discarded) ") })
    #expect(lines.contains { $0.hasPrefix("  quorum") && $0.contains("✓") })
    for metric in ["available", "RTO", "writes", "reads", "p99"] {
      #expect(lines.contains { $0.contains("  " + metric) })
    }
  }

  /// Piped output asks for 100 columns. Seeds 1 and 43 have two promotions.
  @Test(.slow, arguments: [80, 100], [1, 42, 43] as [UInt64])
  func theQuickstartFitsOneScreen(width: Int, seed: UInt64) {
    let lines = lines(Self.runs(of: "scenarios/quickstart.yaml", seed: seed), width: width)
    #expect((12...36).contains(lines.count))
    #expect(lines.allSatisfy { $0.count <= width })
  }

  @Test(.slow) func twoDesignsShowATimelineACounterexampleAndAFix() {
    let text = RunReport(Self.twoDesigns, replay: "splitbrain run quickstart").text(
      .report(width: 100, showsDetails: true))
    #expect(text.contains("0.0 s  us-east-1 is the primary"))
    #expect(text.ranges(of: "5.0 s  fault isolate: us-east-1, until 15.0 s").count == 2)
    #expect(text.contains(/is promoted without \d+ acknowledged writes/))
    #expect(text.contains(/split brain: us-east-1 is still primary, losing \d+ more writes/))
    #expect(text.contains("Counterexample to no-lost-writes:"))
    #expect(text.contains("Fix: --variant 'failover without fencing' --set strategy.acknowledge="))
    #expect(text.contains("\nreplay: splitbrain run quickstart --seed 42\n"))
  }

  @Test(.slow) func aFailingRunEndsWithItsReplayCommand() throws {
    let scenario = try Scenario.load(Array(SharedScenarios.unfenced.utf8), file: "t.yaml")[0]
      .changed(by: ["expect={no-lost-writes: holds}"])
    let run = try Runner.run(scenario, seed: 5).run
    var sweep = SweepReport()
    sweep.add(run)
    let texts = [
      RunReport([(run, nil)], replay: "again").text(), RunReport.details(of: run, replay: "again"),
      sweep.text(replay: "again"),
    ]
    for text in texts {
      #expect(text.contains(/\nreplay: again --seed 5\nFAILED: .* broke "no-lost-writes"/))
    }
  }

  @Test(.slow, arguments: 60...80)
  func theScorecardFitsTheTerminal(width: Int) {
    let lines = ScoreTable(Self.quickstart.map(\.run)).lines(TextStyle(width: width))
    #expect(lines.contains { $0.hasPrefix("  quorum") } && lines.allSatisfy { $0.count <= width })
  }

  /// The ledger names each loss, and every takeover in it is one that the run has.
  @Test(.slow) func everyLossIsInTheLedger() throws {
    let run = try #require(Self.twoDesigns.first).run
    let lines = LossLedger.text(run).split(separator: "\n").dropFirst().map {
      $0.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    #expect(lines.count == run.measures.lostAcknowledgedWrites)
    #expect(lines.allSatisfy { $0.count == 11 })
    let successors = Set(run.roles.filter(\.isPrimary).map { run.topology.name(of: $0.region) })
    #expect(lines.allSatisfy { $0[8].isEmpty || successors.contains($0[8]) })
    #expect(lines.contains { !$0[8].isEmpty })
  }

  /// What is recommended was run, and lost nothing.
  @Test(.slow) func theRemedyIsMeasured() throws {
    let remedy = try #require(Self.twoDesigns.first?.search?.remedy)
    #expect(remedy.run.measures.lostAcknowledgedWrites == 0)
    #expect(remedy.changes.count <= 2)
    #expect(Self.twoDesigns.last?.search?.remedy == nil)
  }

  @Test(arguments: [
    ("{at: 5s, for: 10s, isolate: us}", "isolate: us"),
    ("{every: 5s, crash: any, for: 2s}", "crash: any, for: 2s"),
    ("{at: 1s, delay: {min: 1ms, max: 2ms}}", "delay: {min: 1ms, max: 2ms}"),
    ("{isolate: us, at: 1s}", "isolate: us, at: 1s"),
  ])
  func aFaultIsToldWithoutItsTimes(_ text: String, _ wanted: String) throws {
    let entry = try #require(SettingParser.parse(Array(text.utf8), Problems()))
    #expect(FaultPlan.action(of: entry.entries) == wanted)
  }
}
