// The outer contract: commands, exit statuses, JSON names, messages. Runs the built tool.

import Foundation
import TestSupport
import Testing

@Suite struct CommandLineTests {
  private let small = """
    name: small
    about: For tests.
    seed: 1
    regions: [a, b, c]
    strategy: {kind: quorum, linearizable: true}
    workload: {kind: register, keys: 3, clients-per-region: 2, think: 50ms}
    duration: 3s

    """

  @Test func asExpectedIsZeroAndPrintsTheContractsFields() throws {
    let path = try Scratch.file(small + "expect: {linearizable: holds}\n")
    let result = try Tool.run("run", path, "--format", "json")
    #expect(result.status == 0)
    #expect(result.errors == "")
    let line = result.output.prefix { $0 != "\n" }
    let object = try #require(
      try JSONSerialization.jsonObject(with: Data(line.utf8)) as? [String: Any])
    for name in [
      "scenario", "strategy", "seed", "digest", "outcome", "checks", "operations", "throughput",
      "latency", "figures", "staleness", "recovery",
      "network", "faults", "simulatedSeconds", "wallSeconds",
    ] { #expect(object[name] != nil, "no \(name)") }
    let operations = try #require(object["operations"] as? [String: Int])
    #expect((operations["ok"] ?? 0) > 50)
    let latency = try #require(object["latency"] as? [String: [String: Double]])
    #expect((latency["read"]?["p50"] ?? 0) > 1)
    let checks = try #require(object["checks"] as? [[String: Any]])
    #expect(checks.contains { $0["name"] as? String == "linearizable" })
  }

  @Test func aFailedExpectationIsOneAndSaysHowToReplay() throws {
    let path = try Scratch.file(small + "expect: {linearizable: violated}\n")
    let result = try Tool.run("run", path, "--seed", "7")
    #expect(result.status == 1)
    #expect(result.output.contains("\nreplay: splitbrain run \(path) --seed 7\nFAILED: "))
  }

  @Test(.slow) func quietSaysOnlyWhatIsNotAsExpected() throws {
    let path = try Scratch.file(small + "expect: {linearizable: holds}\n")
    for more in [[], ["--details"], ["--seeds", "3"]] {
      let result = try Tool.run(["run", path, "--quiet"] + more)
      #expect(result.status == 0 && result.output + result.errors == "", "\(more)")
    }
    let bad = try Scratch.file(small + "expect: {linearizable: violated}\n")
    let result = try Tool.run("run", bad, "-q", "--seeds", "3")
    #expect(result.status == 1 && result.output.contains("replay: "))
  }

  @Test(.slow) func coloursAreWhereTheyAreWanted() throws {
    let path = try Scratch.file(small + "expect: {linearizable: holds}\n")
    for more in [[], ["--details"]] {
      let coloured = try Tool.run(["run", path, "--color", "always"] + more).output
      #expect(coloured.contains("\u{1b}["))
      #expect(try !Tool.run(["run", path] + more).output.contains("\u{1b}["))
    }
  }

  @Test func aFaultWithoutEffectIsTwo() throws {
    // The cut lies between regions that are the same group: nothing can be dropped.
    let path = try Scratch.file(
      small + "faults:\n  - {at: 2999ms, for: 1ms, partition: [[a], [b, c]]}\n")
    let result = try Tool.run("run", path)
    #expect(result.status == 2)
    #expect(result.output.contains("had no effect"))
  }

  @Test(.slow) func badUsageIs64() throws {
    #expect(try Tool.run("run").status == 64)
    #expect(try Tool.run("nonsense").status == 64)
    #expect(try Tool.run("run", "x.yaml", "--seeds", "0").status == 64)
    let misspelt = try Tool.run("check", "x", "--modle", "y")
    #expect(misspelt.status == 64)
  }

  @Test func aBadScenarioIs65WithEveryProblemAtItsPlace() throws {
    let path = try Scratch.file(
      """
      name: bad
      regions: [a, b, a]
      strategy: {kind: quorun}
      workload: {kind: register, think: 10}
      duraton: 3s
      faults:
        - {at: 1s, for: 1s, partition: [[a], [d]]}

      """)
    let result = try Tool.run("run", path)
    #expect(result.status == 65)
    #expect(result.output == "")
    for line in ["2:17:", "3:18:", "4:35:", "5:1:", "7:41:"] {
      #expect(result.errors.contains("\(path):\(line)"), "nothing at \(line)\n\(result.errors)")
    }
    #expect(result.errors.contains("did you mean 'quorum'?"))
    #expect(result.errors.contains("did you mean 'duration'?"))
  }

  @Test(.slow) func filesThatAreNoScenariosAre65() throws {
    #expect(try Tool.run("run", "/nonexistent.yaml").status == 65)
    #expect(try Tool.run("run", try Scratch.file("")).status == 65)
    #expect(try Tool.run("run", try Scratch.file("\0\u{1}junk\u{2}")).status == 65)
    let huge = try Scratch.file(String(repeating: "name: x\n", count: 6_500_000))
    defer { try? FileManager.default.removeItem(atPath: huge) }
    let began = ProcessInfo.processInfo.systemUptime
    #expect(try Tool.run("run", huge).status == 65)
    #expect(ProcessInfo.processInfo.systemUptime - began < 2)
  }

  @Test func historiesAreJudged() throws {
    let good = try Scratch.file(
      """
      {"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 7, "ok": true}
      {"process": 1, "call": 3, "return": 4, "f": "read", "key": "x", "value": 7, "ok": true}

      """, "jsonl")
    #expect(try Tool.run("check", good).status == 0)
    let stale = try Scratch.file(
      """
      {"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 7, "ok": true}
      {"process": 1, "call": 3, "return": 4, "f": "read", "key": "x", "value": null, "ok": true}

      """, "jsonl")
    let result = try Tool.run("check", stale, "--format", "json")
    #expect(result.status == 1)
    let object = try #require(
      try JSONSerialization.jsonObject(with: Data(result.output.utf8)) as? [String: Any])
    for name in [
      "file", "workload", "model", "verdict", "operations", "anomalies", "strongest",
      "explanation", "seconds",
    ] { #expect(object[name] != nil, "no \(name)") }
    let broken = try Tool.run("check", try Scratch.file("{\"process\": 0, \"call\": }", "jsonl"))
    #expect(broken.status == 65)
    #expect(broken.errors.contains(":1:"))
  }

  @Test func whatATestDoesBesideItsClientsCanBeLeftOut() throws {
    let path = try Scratch.file(
      """
      {:process 0, :type :invoke, :f :write, :value 1}
      {:process 0, :type :ok, :f :write, :value 1}
      {:process 1, :type :invoke, :f :start-node, :value "n1"}
      {:process 1, :type :ok, :f :start-node, :value "n1"}
      {:process 0, :type :invoke, :f :read}
      {:process 0, :type :ok, :f :read, :value 1}

      """, "edn")
    let refused = try Tool.run("check", path)
    #expect(refused.status == 65)
    #expect(refused.errors.contains("\(path):3:1: unknown function `:start-node`"))
    #expect(refused.errors.contains("--ignore start-node"))
    let judged = try Tool.run("check", path, "--ignore", ":start-node,sleep")
    #expect(judged.status == 0)
    #expect(judged.output.contains("not checked: 0 events of `sleep`, 2 events of `start-node`"))
  }

  @Test(.slow) func theStarterScenarioRuns() throws {
    let path = Scratch.path(".yaml")
    #expect(try Tool.run("init", path, "--template", "starter").status == 0)
    #expect(try Tool.run("validate", path).status == 0)
    #expect(try Tool.run("run", path).status == 0)
    #expect(try Tool.run("init", path).status == 64)
  }

  @Test(.slow) func listsAndSchemaAreNotEmpty() throws {
    for kind in ["strategies", "workloads", "faults", "models", "presets", "scenarios"] {
      let result = try Tool.run("list", kind)
      #expect(result.status == 0)
      #expect(result.output.count > 40)
    }
    let schema = try Tool.run("schema")
    #expect(schema.status == 0)
    #expect((try? JSONSerialization.jsonObject(with: Data(schema.output.utf8))) != nil)
  }

  @Test func deterministicInTwoProcesses() throws {
    let path = try Scratch.file(
      small + "faults:\n  - {at: 1s, for: 1s, crash: any}\n  - {at: 2s, for: 500ms, isolate: any}\n"
    )
    let result = try Tool.run("run", path, "--verify-determinism")
    #expect(result.status == 0)
    #expect(result.output.contains("deterministic"))
  }

  @Test func keptDatabasesAreSound() throws {
    let directory = Scratch.path()
    defer { try? FileManager.default.removeItem(atPath: directory) }
    let path = try Scratch.file(small)
    #expect(try Tool.run("run", path, "--keep-databases", directory).status == 0)
    let files = try FileManager.default.contentsOfDirectory(atPath: directory).sorted()
    #expect(files == [".splitbrain-files", "a.sqlite", "b.sqlite", "c.sqlite"])
  }

  private let runbook = """
    name: small
    about: For tests.
    regions: [a, b]
    strategy: {kind: async-primary, failover: manual, fencing: false}
    workload: {kind: register, keys: 3, clients-per-region: 2, think: 100ms}
    duration: 30s
    faults: [{at: 5s, outage: a}]
    runbook:
      when: {down: a}
      decide: {median: 1s}
      steps: [{do: fail-over, region: b, takes: {median: 2s}, errors: 0%, then: {primary: b}}]

    """

  @Test(.slow) func aRunbookIsWrittenDown() throws {
    let path = try Scratch.file(runbook)
    let printed = try Tool.run("runbook", path, "--seeds", "2")
    #expect(printed.status == 0 && printed.errors == "")
    #expect(printed.output.hasPrefix("# Runbook: small\n"))
    #expect(printed.output.contains("✔ verified in 2 of 2"))
    let out = try Scratch.file("", "md")
    let written = try Tool.run("runbook", path, "--seeds", "2", "--out", out)
    #expect(written.status == 0 && written.output == "")
    #expect(try String(contentsOfFile: out, encoding: .utf8) == printed.output)
  }

  @Test(.slow) func aRunbookThatDoesNotVerifyIsOneAndNoRunbookIsBadInput() throws {
    let never = try Scratch.file(
      runbook.replacing("then: {primary: b}", with: "then: {primary: a}, within: 2s, attempts: 1"))
    let failed = try Tool.run("runbook", never, "--seeds", "1")
    #expect(failed.status == 1)
    #expect(failed.output.contains("✘ **NOT VERIFIED** in any run (0 of 1)"))
    let idle = try Scratch.file(runbook.replacing("outage: a", with: "outage: b"))
    #expect(try Tool.run("runbook", idle, "--seeds", "1").status == 2, "nothing called for it")
    let without = try Tool.run("runbook", try Scratch.file(small))
    #expect(without.status == 65 && without.output == "")
    #expect(
      without.errors.contains(":1:1: the scenario has no runbook. Add one, such as\n  runbook:\n"))
    #expect(try Tool.run("runbook", never, "--seeds", "0").status == 64)
    #expect(try Tool.run("runbook", never, "--variant", "x").status == 64)
  }

  /// Versions that are no order are not believed, be they from a run or from a file.
  @Test func versionsOfAFileAreLookedAt() throws {
    let lines = [(0, "write", 1), (2, "write", 2), (4, "read", 1)].map { at, function, value in
      #"{"process": 0, "call": \#(at), "return": \#(at + 1), "f": "\#(function)", "key": "x", "value": \#(value), "#
        + #""ok": true, "version": [1, 0]}"#
    }
    let path = try Scratch.file(lines.joined(separator: "\n") + "\n")
    let result = try Tool.run("check", path, "--model", "session-guarantees")
    #expect(result.status == 1)
    #expect(
      result.output.contains("the versions in the file do not form an order and were ignored"))
  }

  /// What `check` calls a model by, `expect:` takes, too.
  @Test func guaranteesHaveTheNamesOfModels() throws {
    let path = try Scratch.file(
      """
      regions: [a, b, c]
      strategy: {kind: commit-wait}
      workload: {kind: rw-register, clients-per-region: 2}
      duration: 2s
      expect: {strong-serializable: holds}
      """)
    #expect(try Tool.run("validate", path).status == 0)
  }
}
