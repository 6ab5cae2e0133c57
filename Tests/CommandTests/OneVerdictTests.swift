// The exit status, the JSON, the scorecards of a run, a sweep and a file, and `shrink` are views of one verdict.

import Foundation
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct OneVerdictTests {
  /// A small scenario with drawn limits, which are missed about as often as they are met.
  private struct Drawn {
    let text: String
    /// The limit on `write-p99` in `expect:`, and the one on `p50` in `requirements:`, in seconds.
    let expected: Double?
    let required: Double?

    init(_ seed: Int) {
      var random = Random(seed: UInt64(seed), stream: "one verdict")
      expected = random.pick([nil, 0.000_5, 0.05, 30])
      required = random.pick([nil, nil, 0.000_5, 30])
      let isSQL = random.below(3) == 0
      let strategy = random.pick(
        isSQL
          ? ["crdt, delta-columns: [cards.credit]", "raft"]
          : ["raft", "crdt", "async-primary", "async-primary, lag: 300ms", "quorum"])
      let fault = random.pick([
        "", "", "{at: 500ms, for: 500ms, isolate: a}", "{at: 1s, outage: a}",
        "{at: 500ms, for: 200ms, crash: all}",
      ])
      let load =
        "clients-per-region: 1, think: 100ms, timeout: \(random.pick(["1s", "1s", "60ms"]))"
      let cards = """
        workload:
          {kind: sql, \(load), data: "INSERT INTO cards VALUES (1, 30)",
           schema: "CREATE TABLE cards (id integer PRIMARY KEY, credit integer)",
           transactions: [{name: spend, sql: UPDATE cards SET credit = credit - 25 WHERE credit >= 25},
             {name: refill, sql: UPDATE cards SET credit = credit + 40 WHERE credit < 25}]}
        invariants: [{name: covered, sql: SELECT credit FROM cards, expect: ">= 0"}]
        """
      text = """
        regions: [a, b, c]
        seed: \(1 + random.below(50))
        duration: 2s
        network: {latency: 40ms}
        strategy: {kind: \(strategy)}
        faults: [\(fault)]
        \(isSQL ? cards : "workload: {kind: register, keys: 3, \(load)}")
        \(expected.map { "expect: {write-p99: \"< \(Int($0 * 1e6))us\"}" } ?? "")
        \(required.map { "requirements: {p50: \(Int($0 * 1e6))us}" } ?? "")
        """
    }
  }

  private static let statuses: [Validity: Int32] = [.holds: 0, .violated: 1, .unknown: 2]

  private func verdict(_ scorecard: Scorecard, _ name: String? = nil) -> Validity {
    do {
      if let name { try scorecard.require(name) } else { try scorecard.require() }
      return .holds
    } catch { return (error as? Scorecard.Failure)?.verdict ?? .unknown }
  }

  @Test(.slow, arguments: 0..<SampleSize.of(quick: 5, full: 300))
  func theViewsOfADrawnRunAgree(seed: Int) async throws {
    let drawn = Drawn(seed)
    let note = Comment(rawValue: drawn.text)
    let folder = try Workspace(["s.yaml": drawn.text])
    let scenario = try Scenario.load(path: folder.path("s.yaml"))[0]
    let run = try await scenario.run()
    let required = verdict(run.scorecard)

    let printed = try folder.run("splitbrain run s.yaml --format json --store memory")
    struct Summary: Decodable { let scorecard: Scorecard }
    let summary = try JSONDecoder().decode(
      Summary.self, from: Data(try #require(printed.output.split(separator: "\n").last).utf8))
    #expect(printed.status == Self.statuses[run.verdict], note)
    let swept = try await scenario.sweep(seeds: run.seed...run.seed, to: folder.path("runs.db"))
    #expect(try folder.run("splitbrain results runs.db").status == printed.status, note)
    for other in [summary.scorecard, swept.scorecard] {
      #expect(verdict(other) == required && other.description == run.scorecard.description, note)
      let (ours, theirs) = (run.scorecard.designs[0], other.designs[0])
      for metric in [Measure.p50, .rpo, .readP99] {
        #expect(abs((ours[metric].median ?? -1) - (theirs[metric].median ?? -1)) < 1e-5, note)
      }
    }

    // `require` is never kinder than the exit status, the checks or the measured values.
    #expect(required >= run.verdict, note)
    let design = run.scorecard.designs[0]
    let limits = [(Measure.writeP99, drawn.expected), (.p50, drawn.required)]
    for case (let metric, let limit?) in limits {
      #expect(required >= verdict(run.scorecard, metric.name), note)
      if let value = design[metric].median, value > limit {
        #expect(verdict(run.scorecard, metric.name) != .holds, note)
      }
    }
    if design[.lostAcknowledgedWrites].median ?? 0 > 0 || design[.rto].median == .infinity {
      #expect(required == .violated, note)
    }
    if run.measures.service.finalAvailability < 0.5, scenario.yaml.contains("faults: []") {
      #expect(required != .holds, note)
    }
    if run.verdict == .violated || run.scorecard.verdict(on: "covered") == .violated {
      #expect(swept.failures.count == 1, note)
    }
    guard required == .violated else { return }
    let small = try await scenario.shrink(runs: 1)
    #expect(verdict(try await small.run().scorecard) == .violated, note)
  }

  private func load(_ text: String) throws -> Scenario {
    try loadFirst("regions: [a, b, c]\n" + text, file: "s.yaml")
  }

  @Test(
    .slow,
    arguments: [
      // The round trip is longer than the timeout, so two regions never get an answer.
      "network: {latency: 150ms}\nworkload: {kind: register, timeout: 200ms}",
      // One request in three is lost on its way, to the end.
      "network: {latency: 5ms}\nworkload: {kind: register, timeout: 50ms}\nfaults: [{at: 0s, lose: 30%}]",
      // The server can do half of the requests that are due.
      "machine: {cpu: 20ms}\nworkload: {kind: register, rate: 100/s, timeout: 500ms}",
    ])
  func lostServiceThatDidNotEndFails(settings: String) async throws {
    let scenario = try load("strategy: {kind: async-primary}\nduration: 8s\n" + settings)
    let scorecard = try await scenario.run().scorecard
    #expect(verdict(scorecard) == .violated, "\(scorecard)")
  }

  @Test func aComparisonFailsOnItsRequirements() async throws {
    for (limit, expected) in [("5ms", Validity.violated), ("5s", .holds)] {
      let raft = try load(
        "strategy: {kind: raft}\nworkload: {kind: register, keys: 1, rate: 50/s}\nduration: 2s\nrequirements: {p50: \(limit)}\nfailures: []"
      )
      let scorecard = try await Comparison(["raft": raft], seeds: 1...1, progress: { _, _ in })
        .scorecard
      #expect(verdict(scorecard) == expected && verdict(scorecard, "p50") == expected)
    }
  }

  @Test func aPassingReportNamesThePromisesThatHeld() async throws {
    let raft = try load("strategy: {kind: raft}\nworkload: {kind: register, keys: 1}\nduration: 2s")
    let text = try await raft.sweep(seeds: 1...2).scorecard.description.replacing(/\s+/, with: " ")
    #expect(
      text.contains("Built-in rules that held: linearizable") && text.contains("in 2 of 2 runs"))
    #expect(!text.contains("monotonic-reads"))
  }

  @Test(.slow) func aViolationThatHealedIsCountedOnceAndShrinks() throws {
    let folder = try Workspace([
      "s.yaml": """
      regions: [a, b]
      strategy: {kind: crdt, delta-columns: [cards.credit]}
      duration: 60s
      workload:
        kind: sql
        schema: CREATE TABLE cards (id integer PRIMARY KEY, credit integer)
        data: INSERT INTO cards VALUES (1, 30)
      invariants: [{name: covered, sql: SELECT credit FROM cards, expect: ">= 0"}]
      script:
        - {at: 500ms, client: a/0, sql: UPDATE cards SET credit = credit - 45}
        - {at: 510ms, client: a/0, sql: UPDATE cards SET credit = credit + 40}
        - {at: 50s, client: b/0, sql: UPDATE cards SET credit = credit + 1}
      """
    ])
    let swept = try folder.run("splitbrain sweep s.yaml --seeds 2 --out r.db --details")
    #expect(swept.status == 1 && swept.output.contains("broke \"covered\" in 2 of 2 runs"))
    #expect(swept.output.contains("covered: invariant that healed"))
    #expect(swept.output.contains(#/covered +- +2 +- /#), "\(swept.output)")
    #expect(try folder.run("splitbrain why s.yaml --seeds 1 --futures 1").status == 0)
    // Even one run is enough for the cut.
    let small = try folder.run("splitbrain shrink s.yaml --runs 1 | tee small.yaml")
    #expect(small.output.contains("duration: 700ms") && !small.output.contains("50s"))
    #expect(try folder.run("splitbrain run small.yaml").status == 0)
  }
}
