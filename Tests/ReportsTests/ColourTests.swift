// What pages and terminals show in colour: harm is never green, and colour never changes the text.

import Foundation
import ScenarioHarness
import Splitbrain
import Testing

@Suite struct ColourTests {
  private static let unfenced = """
    regions: [a, b, c]
    network: {latency: 20ms}
    strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 1s, heartbeat: 200ms}
    workload: {kind: register, keys: 3, clients-per-region: 1, think: 100ms}
    duration: 5s
    faults: [{at: 1s, for: 3s, isolate: a}]
    """

  private func page(_ settings: [String]) throws -> String {
    let scenario = try load(Self.unfenced, settings)[0]
    let run = try runScenario(scenario, .forSearching)
    #expect(run.verdict == .holds)
    return RunReport([(run, nil)], replay: "again").html(
      try RunFigures(repeating: [(run, scenario)]))
  }

  @Test func lostWritesAreRed() throws {
    let page = try page([])
    #expect(page.contains("badge bad\">✗ ") && page.contains(": lost writes</summary>"))
    #expect(!page.contains("lead holds") && !page.contains(/[Aa]s expected/))
    #expect(page.contains(/rect class=\S{1,9}split/) && page.contains(/;i class=\S{1,9}split/))
  }

  @Test func aRunWithoutHarmIsGreen() throws {
    let page = try page(["strategy={kind: raft}", "faults=[]"])
    #expect(page.contains("class=\"lead holds\"") && page.contains(": passed</summary>"))
  }

  @Test func lostServiceIsYellow() throws {
    let page = try page(["strategy={kind: raft}"])
    #expect(page.contains("badge open") && page.contains(": lost service</summary>"))
    #expect(!page.contains("lead holds"))
  }

  @Test func eachSeedThatLostWritesLeadsToItsTimeline() throws {
    let scenario = try load(Self.unfenced)[0]
    var sweep = SweepReport(keepsSamples: true)
    for seed in 1...3 as ClosedRange<UInt64> {
      sweep.add(try runScenario(scenario, seed: seed, .forSearching))
    }
    let page = sweep.html(
      Provenance(file: "t.yaml", [scenario], seed: 1, seeds: 3) { _ in "again" })
    let links = page.matches(of: /class="lossy" href="#([a-z0-9-]+)"/).map(\.1)
    #expect(links.count == 3 && links.allSatisfy { page.contains("id=\"\($0)\"") })
    #expect(page.contains("<span>isolate</span>") && !page.contains("lead holds"))
  }

  @Test func highlightsOnlyAddEscapes() {
    let report =
      "Title\n\n  ✓ holds    ✗ fails\n  a   necessary  not necessary\n  a long line that is all red\n"
    let phrases = ["necessary": Validity.violated, "a long line that is all red": .violated]
    let plain = PlainReport(report, Conclusion(.holds, because: "fine"))
    let painted = TextStyle(width: 20, isColored: true).highlighted(plain, phrases)
    #expect(
      painted.replacing(/\u{1b}\[[0-9]+m/, with: "") == TextTable.fitted(report, to: 20)
        + "PASSED: fine.\n")
    #expect(painted.hasPrefix("\u{1b}[1mTitle") && painted.contains("\u{1b}[32m✓"))
    #expect(
      TextStyle(isColored: true).highlighted(plain, phrases).contains(
        "\u{1b}[31mnecessary\u{1b}[0m  not necessary"))
  }

  @Test func anUnknownLossIsNotCounted() throws {
    let run = try runScenario(
      load(
        """
        regions: [a, b, c]
        network: {latency: 1ms}
        strategy: {kind: crdt, delivery: at-least-once}
        workload: {kind: counter, keys: 1, clients-per-region: 1, think: 20ms, mix: {add: 100}}
        duration: 4s
        faults: [{at: 1s, for: 2s, duplicate: 50%}]
        """)[0], .forSearching)
    #expect(!run.tellsLostWrites)
    #expect(!RunReport([(run, nil)], replay: "again").text().contains(/lost (1|none) of/))
  }
}
