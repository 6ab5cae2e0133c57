// Timelines name the regions that faults hit, and end when the load ends.

import Histories
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Reports

@Suite struct TimelineTests {
  private func run(_ faults: String, strategy: String = "{kind: raft}", seed: UInt64 = 1) throws
    -> Run
  {
    let text = """
      regions: [a, b, c]
      strategy: \(strategy)
      workload: {kind: register, clients-per-region: 1, think: 300ms}
      duration: 12s
      faults: [\(faults)]
      """
    // Recovery probes are a second run, whose outages would replace those of this run.
    var options = RunOptions()
    options.probesRecovery = false
    let scenario = try Scenario.load(Array(text.utf8), file: "t.yaml")[0]
    return try Runner.run(scenario, seed: seed, options).run
  }

  private func faultLines(_ run: Run) -> [String] {
    Timeline(run).events.filter(\.isFault).map(\.text)
  }

  /// The engine's own record of stopped servers is the reference.
  @Test(
    arguments: SampleSize.cases(oneIn: 3, of: ["any", "primary", "minority"]),
    [1, 2, 3, 4] as [UInt64])
  func namesTheRegionsThatWentDown(choice: String, seed: UInt64) throws {
    let run = try run("{every: 3s, for: 1s, crash: \(choice)}", seed: seed)
    let down = run.measures.recovery.outages.map(\.region)
    #expect(down.count == 3)
    #expect(
      faultLines(run) == zip(down, [4, 7, 10]).map { "fault crash: \($0), until \($1).0 s" })
  }

  @Test(arguments: [1, 2, 3, 4] as [UInt64])
  func equalEntriesHaveTheirOwnRegions(seed: UInt64) throws {
    let run = try run("{at: 2s, outage: any}, {at: 2s, outage: any}", seed: seed)
    let down = run.measures.recovery.outages.map { "fault outage: \($0.region), permanent" }
    #expect(Set(faultLines(run)) == Set(down))
  }

  @Test(arguments: [
    ("partition: random", #"partition: \[\[[abc, ]+\], \[[abc, ]+\]\]"#),
    ("bridge: any", "bridge: [abc]"), ("isolate: primary", "isolate: [abc]"),
    ("one-way: {from: any, to: a}", #"one-way: \{from: [bc], to: a\}"#),
    ("clock-step: any, by: 3s", "clock-step: [abc], by: 3s"), ("crash: all", "crash: all"),
  ])
  func namesTheRegionsOfOtherFaults(fault: String, pattern: String) throws {
    let line = try #require(faultLines(run("{at: 2s, for: 1s, \(fault)}")).first)
    #expect(try Regex("fault \(pattern), until 3.0 s").wholeMatch(in: line) != nil, "\(line)")
  }

  @Test func summarizesManyOccurrences() throws {
    let lines = faultLines(try run("{every: 1s, for: 100ms, pause: any}"))
    #expect(lines.count == 1)
    #expect(lines[0].contains(/^fault pause: [abc], [abc] or [abc], 11 times until 11.1 s$/))
  }

  @Test func leavesOutTheHealingAfterTheLoad() throws {
    let run = try run("{at: 2s, crash: a}", strategy: "{kind: async-primary, failover: manual}")
    #expect(run.roles.contains { $0.isPrimary && $0.at >= run.loadEnded })
    #expect(
      Timeline(run).events.map(\.text).filter { !$0.contains("lost write") } == [
        "a is the primary", "fault crash: a, until the end", "a is no longer primary",
      ])
  }
}
