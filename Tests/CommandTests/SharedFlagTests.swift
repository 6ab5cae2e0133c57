// The groups of `--help`, and the flags that commands share.

import Foundation
import TestSupport
import Testing

@Suite struct SharedFlagTests {
  private static let scenario = """
    regions: [a, b]
    strategy: {kind: async-primary, reads: local, lag: 100ms}
    workload: {kind: register, keys: 1, clients-per-region: 1, think: 50ms}
    duration: 2s
    variants:
      - {name: safe, strategy: {kind: async-primary, reads: primary}}
      - {name: stale reads, expect: {linearizable: holds}}
    """
  private static let flags = "--set duration=1s --variant 'stale reads'"

  private let workspace: Workspace

  init() throws { workspace = try Workspace(["s.yaml": Self.scenario]) }

  private func json(_ command: String) throws -> Tool.Result {
    try workspace.run("splitbrain \(command) --format json")
  }

  @Test func theDigestsAloneAreThoseOfTheReports() throws {
    let command = "run s.yaml --seeds 2 --set 'faults=[{at: 500ms, for: 500ms, isolate: a}]'"
    let expected = try json(command).output.matches(of: /"digest":"(\w+)"/).map(\.1)
    let lines = try workspace.run("splitbrain \(command) --digests").output.split(separator: "\n")
    #expect(lines.map { $0.prefix { $0 != " " } } == expected && expected.count == 4)
    #expect(lines.last?.hasSuffix(" stale reads") == true)
  }

  @Test func helpListsEveryCommandInOneGroup() throws {
    let groups = try workspace.run("splitbrain help").output.components(
      separatedBy: " SUBCOMMANDS:"
    )
    .dropFirst().map { $0.matches(of: /\n  ([a-z]+)\s/).map { String($0.1) } }
    #expect(groups.first == ["play", "run", "init", "list", "explain"])
    #expect(groups.allSatisfy { $0.count <= 5 })
    #expect(groups.joined().count == 23 && Set(groups.joined()).count == 23)
    #expect(try workspace.run("splitbrain shrnk").errors.contains("'shrink'"))
  }

  @Test(
    .slow,
    arguments: [
      "check h.jsonl", "compare s.yaml --seeds 1 --set duration=1s",
      "audit t.sql --preset pglogical",
      "sweep s.yaml --seeds 1 --set duration=1s --out r.db",
      "explore s.yaml --variant 'stale reads' --operations 2",
    ])
  func reportsHaveColorAndMarkdown(command: String) throws {
    let workspace = try Workspace([
      "s.yaml": Self.scenario, "t.sql": "CREATE TABLE t (id INTEGER PRIMARY KEY);",
      "h.jsonl":
        #"{"process": 0, "call": 1, "return": 2, "f": "read", "key": "x", "value": 7, "ok": true}"#,
    ])
    let text = try workspace.run("splitbrain \(command) --color always")
    let markdown = try workspace.run(
      "rm -f r.db; splitbrain \(command) --color always --format markdown")
    #expect(text.output.contains("\u{1b}[") && !markdown.output.contains("\u{1b}"))
    #expect(markdown.output.contains(/^(#|```)/) && markdown.status == text.status)
  }

  @Test(.slow) func whyAndShrinkReplayTheirRunOnEitherStore() throws {
    for command in ["why --seeds 2 --futures 1", "shrink --runs 3"] {
      let line = "\(command) s.yaml \(Self.flags) --seed 7"
      let result = try json(line + " --store sqlite")
      let replay = result.json("replay")
      #expect(replay == "splitbrain run s.yaml \(Self.flags) --store sqlite --seed 7")
      #expect(try json(line).output == result.output.replacing(" --store sqlite", with: ""))
      #expect(try workspace.run(replay).status == 1 && result.json("check") == "linearizable")
    }
  }

  @Test func shrinkWritesTheScenarioBesideItsJSON() throws {
    let result = try json("shrink s.yaml \(Self.flags) --runs 3 --out small.yaml")
    #expect(try workspace.run("cat small.yaml").output == result.json("document"))
    #expect(try json("run small.yaml").json("seed") == result.json("reduced.seed"))
  }

  @Test func exploreUsesItsSeedAndReplaysIt() throws {
    let line =
      "explore s.yaml --variant 'stale reads' --set workload.keys=4 --operations 2"
    let found = try ["--seed 500", "--set seed=500", "--seed 9000"].map {
      try json("\(line) \($0)")
    }
    let clients = found.map { $0.json("violation.schedule") + $0.json("violation.clients") }
    #expect(clients[0] == clients[1] && clients[0] != clients[2])
    let again = try workspace.run(found[0].json("violation.replay") + " --format json")
    #expect(
      again.status == 1 && again.json("violation.clients") == found[0].json("violation.clients"))
  }

  @Test(.slow) func sweepsMergesAndResultsHaveOneSummary() throws {
    let sweep = "sweep s.yaml --set duration=1s --seed 5 --seeds 2 --store memory"
    let whole = try json("\(sweep) --out all.db")
    #expect(
      [whole.json("runs"), whole.json("notAsExpected"), "\(whole.status)"] == ["4", "2", "1"])
    #expect(whole.json("violations.0.replay") == "splitbrain run s.yaml \(Self.flags) --seed 5")
    #expect(try json("results all.db").output == whole.output)
    #expect(try json("results all.db --since all.db").json("violations.0.since") == "known")
    #expect(try json("\(sweep) --shard 1/2 --out 1.db").json("seedsRun") == "1")
    #expect(try json("merge 1.db --out merged.db").json("missingSeeds.0.from") == "6")
    _ = try json("\(sweep) --shard 2/2 --out 2.db")
    #expect(
      try json("merge 2.db --out merged.db").output
        == whole.output.replacing("all.db", with: "merged.db"))
  }

  @Test func aRunbookHasItsMeasurementsInJSON() throws {
    let scenario = """
      regions: [a, b]
      strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 2s, lease: 10s}
      workload: {kind: register, clients-per-region: 1, think: 2s}
      duration: 60s
      faults: [{at: 5s, outage: a}]
      runbook:
        level: automatic
        when: {down: a}
        steps: [{name: Promote, do: fail-over, region: b, then: {primary: b}}]
      """
    let workspace = try Workspace(["r.yaml": scenario])
    let line = "splitbrain runbook r.yaml --set duration=5m --store memory --seeds 1 --seed 4"
    let result = try workspace.run(line + " --format json")
    #expect([result.json("replay"), result.json("steps.0.verifiedRuns")] == [line, "1"])
    #expect(try workspace.run(line).output.contains("4  " + result.json("runs.0.digest")))
  }

  @Test func validateAppliesOverridesToOneVariant() throws {
    let workspace = try Workspace([
      "s.yaml": Self.scenario + "\n  - {name: raft, strategy: {kind: raft}}"
    ])
    let line = "splitbrain validate s.yaml --set strategy.lag=1s --format json"
    #expect(try workspace.run(line).json("errors.0.message").contains("lag"))
    #expect(try workspace.run(line + " --variant safe").json("variants") == #"["safe"]"#)
  }

  @Test(.slow) func tablesOfScenariosShowAndReplayTheirOverrides() throws {
    let flags = "--set expect.converged=violated --variant within --store memory --seed 3"
    let presets = try workspace.run("splitbrain presets pglogical --seeds 1 \(flags)")
    #expect(presets.status == 1 && presets.output.contains("run pglogical \(flags)\n"))
    #expect(presets.output.hasPrefix("Scenarios changed by") && !presets.output.contains("beyond"))
    let fixed = try json(
      "catalogue B27 --seeds 1 --store memory --set duration=1s --set workload.mix={read:\\ 1}")
    #expect([fixed.json("rows.0.found"), fixed.json("settings.0")] == ["0", "duration=1s"])
  }

  @Test(.slow) func auditTestsChangedPresets() throws {
    let workspace = try Workspace(["t.sql": "CREATE TABLE t (id INTEGER PRIMARY KEY, n INTEGER);"])
    let line = "splitbrain audit t.sql --preset pglogical --format json"
    let changed = try workspace.run(
      line + " --set strategy.insert_exists=error --store sqlite --out hazards")
    #expect(changed.json("findings.0.outcome") == "replication stops")
    #expect(try workspace.run(line).json("findings.0.outcome") != "replication stops")
    let replay = try workspace.run(
      "splitbrain run \(changed.json("findings.0.scenarioFile")) --format json")
    #expect(replay.json("stoppedLinks.0.conflict") == "insert_exists")
    let statuses = try ["strategy.clok=wall", "duration=1s"].map {
      try workspace.run("\(line) --set \($0)").status
    }
    #expect(statuses == [65, 64])
  }
}
