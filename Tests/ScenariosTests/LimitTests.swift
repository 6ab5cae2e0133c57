// The limits on the size of a run: the estimates against real runs, the errors, and the table in docs/limits.md.

import Foundation
import ScenarioHarness
import Scenarios
import Simulation
import TestSupport
import Testing

@testable import ScenarioFile

@Suite struct LimitTests {
  private static let oceans = """
    regions: [us-east-1, eu-west-1, ap-southeast-1]
    network: {preset: aws}

    """

  private func errors(_ text: String, set: [String] = []) -> [String] {
    loadErrors(text, set)
  }

  /// Requires the estimates to be within a factor of the counts of a run.
  private func compare(_ scenario: Scenario, within factor: Double) throws {
    let run = try Runner.run(scenario, seed: 1, .forDecisions).run
    let size = RunSize(scenario)
    let operations =
      size.operations / (run.measures.requests.perSecond * scenario.duration.seconds)
    #expect((1 / factor...factor).contains(operations), "\(scenario.title)")
    #expect((0.2...5).contains(size.events / Double(run.events)), "\(scenario.title)")
  }

  @Test(
    .slow,
    arguments: [
      "async-primary", "async-primary, acknowledge: all", "crdt", "quorum", "quorum, r: one",
      "raft",
      "raft, reads: local", "chain", "certification", "commit-wait", "multi-writer",
    ])
  func estimatesClientsWithoutThinkTime(strategy: String) throws {
    let text = """
      strategy: {kind: \(strategy)}
      workload: {keys: 100, clients-per-region: 1, think: 0s}
      duration: \(["async-primary", "crdt", "multi-writer"].contains(strategy) ? 1 : 20)s
      """
    try compare(Scenario.load(Array((Self.oceans + text).utf8), file: "s")[0], within: 2.5)
  }

  @Test(
    .slow,
    arguments: ["quickstart", "bank", "fencing", "stale-reads", "lost-increments"])
  func estimatesShippedScenarios(name: String) throws {
    let file = try #require(ShippedScenario.named(name))
    for scenario in try Scenario.load(file.bytes, file: file.path) {
      // A transfer can take four requests, and the estimate counts one.
      try compare(scenario, within: name == "bank" ? 8 : 4)
    }
  }

  @Test(arguments: [
    "strategy: {kind: raft}\nworkload: {think: 0s}\nduration: 24h",
    "strategy: {kind: crdt}\nworkload: {rate: 10000/s}\nduration: 5000s",
    "strategy: {kind: crdt}\nworkload: {think: 0s, operations: 10_000_000}\nduration: 24h",
    "strategy: {kind: crdt}\nworkload: {kind: set, keys: 2, rate: 40/s}\nduration: 24h",
    "strategy: {kind: raft}\ntraffic: {policy: failover}\nduration: 24h",
    "strategy: {kind: raft}\nduration: 1h\nfaults: [{every: 2ms, for: 1ms, until: 1s, pause: any}]",
  ])
  func acceptsLongRuns(text: String) { #expect(errors(Self.oceans + text) == []) }

  @Test func arrivalsEndWithTheLastOperation() throws {
    let run = try runScenario(
      "regions: [a]\nstrategy: {kind: crdt}\nworkload: {rate: 1000/s, operations: 10}\nduration: 60s"
    )
    #expect(run.events < 1_000)
  }

  @Test func namesTheLimitTheEstimateAndTheSettings() {
    let text = "regions: [a]\nstrategy: {kind: crdt}\nworkload: {rate: 10000/s}\n"
    let message =
      "the run would have about 864,000,000 operations, which exceeds the limit of 50,000,000; "
    let rate = " or workload.rate (10000/s, at 3:18)"
    #expect(
      errors(text + "duration: 24h") == ["4:11: \(message)change duration (24h, at 4:11)\(rate)"])
    #expect(
      errors(text, set: ["duration=1d"])
        == ["--set duration=1d: \(message)change duration (1d, overridden)\(rate)"])
    #expect(
      errors(text + "variants: [{name: a}, {name: b, duration: 24h}]")
        == ["4:43: \(message)change duration (24h, at 4:43)\(rate)"])
  }

  @Test(arguments: [
    "curve quickstart --vary duration=1m,24h --set workload.rate=1000/s",
    "sweep quickstart --out /dev/null --set duration=24h --set workload.rate=1000/s",
  ])
  func holdsForOtherCommands(line: String) throws {
    let result = try Tool.shell(
      "$tool " + line.replacing("/dev/null", with: Scratch.path(".db")))
    #expect(result.status == 65 && result.errors.contains("limit of 50,000,000"), "\(result)")
  }

  // MARK: The table in the docs

  private static func list(_ count: Int, _ entry: (Int) -> String) -> String {
    "[" + (0..<count).map(entry).joined(separator: ", ") + "]"
  }

  /// For each row, settings that exceed its limit, or the arguments of such a command.
  private static let excesses: [String: [String]] = [
    "Operations in a run": ["workload.think=0s", "duration=24h"],
    "Simulation events in a run": ["strategy={kind: commit-wait, heartbeat: 1ms}", "duration=24h"],
    "Elements in all reads of whole sets or lists": [
      "workload={kind: set, keys: 1, rate: 500/s}", "duration=24h",
    ],
    "`duration` and `settle`": ["settle=25h"],
    "Regions": ["regions=" + list(65) { "r\($0)" }],
    "Client locations (`places`)": ["places=" + list(201) { "{name: p\($0), near: a}" }],
    "Clients in each region or location": ["workload.clients-per-region=10001"],
    "Clients in total": ["places=" + list(101) { "{name: p\($0), near: a, clients: 10000}" }],
    "`workload.keys`": ["workload.kind=set", "workload.keys=1000001"],
    "`workload.keys` of `register`": ["workload.keys=1000000001"],
    "`workload.keys` of `list-append` and `rw-register`": [
      "workload={kind: list-append, keys: 10001}"
    ],
    "Steps of a transaction (`max-steps`)": ["workload={kind: list-append, max-steps: 65}"],
    "`workload.record`": ["workload.record=2GiB"],
    "Occurrences of one repeating fault": ["faults=[{every: 2ms, for: 1ms, crash: a}]"],
    "Occurrences of all faults, counting each cycle of a `flap`": [
      "faults=[{at: 0s, flap: halves, period: 100ms}]", "duration=3h",
    ],
    "Steps of a runbook": [
      "runbook={when: {at: 1s}, steps: " + list(51) { _ in "{do: wait}" } + "}"
    ],
    "Size of a scenario file": ["about=" + String(repeating: "a", count: 50_000_001)],
    "Levels of nesting in a scenario file": ["about=" + String(repeating: "[", count: 40)],
    "Values in a scenario file, after expanding aliases": [
      "about=[&a " + list(1_000) { _ in "1" } + ", " + list(100) { _ in "*a" } + "]"
    ],
    "`--seeds`, times the designs for `compare` and `decide`": [
      "run", "bank", "--seeds", "1000001",
    ],
    "`curve --points`": ["curve", "bank", "--vary", "duration=1s..2s", "--points", "1001"],
    "`explore --clients`": ["explore", "bank", "--clients", "16"],
    "`explore --operations`": ["explore", "bank", "--operations", "101"],
  ]

  @Test(.slow) func theDocumentedLimitsAreInTheErrors() throws {
    let page = try String(
      contentsOf: Repository.root.appendingPathComponent("docs/limits.md"), encoding: .utf8)
    let lines = page.split(separator: "\n").drop { $0 != "| quantity | limit |" }.dropFirst(2)
    let rows = lines.prefix { $0.hasPrefix("|") }.map { line in
      line.split(separator: "|").map { $0.trimmingCharacters(in: .whitespaces) }
    }
    #expect(rows.map { $0[0] }.sorted() == Self.excesses.keys.sorted())
    for row in rows {
      let excess = try #require(Self.excesses[row[0]])
      let limit = row[1].replacing(",", with: "")
      let isCommand = !excess[0].contains("=")
      let found =
        isCommand
        ? try Tool.run(excess).errors
        : errors("regions: [a, b, c]\nstrategy: {kind: crdt}", set: excess).map { $0.suffix(300) }
          .joined(separator: "\n")
      let pattern = (isCommand ? "(to|and) " : "limit (of|is) ") + limit + "\\b"
      #expect(try found.replacing(",", with: "").contains(Regex(pattern)), "\(row): \(found)")
    }
  }

  /// Equal faults are numbered, so that each has its own random stream.
  @Test func manyEqualFaults() throws {
    let scenario = try loadOne(
      "regions: [us, eu, asia]\nstrategy: {kind: dummy}\nfaults: "
        + Self.list(2_000) { _ in "{at: 1s, crash: us}" })
    #expect(scenario.faults[0].stream == "fault/{at: 1s, crash: us}")
    #expect(scenario.faults[1_999].stream == "fault/{at: 1s, crash: us}#2000")
  }
}
