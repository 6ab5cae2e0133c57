// A run sees more than its exported history shows. `run --out` and `check` must say so.

import Foundation
import TestSupport
import Testing

@Suite struct ExportedHistoryTests {
  /// Runs a failover that loses writes, and returns the warnings and the path of the history.
  private func export(_ workload: String, format: String = "jsonl", seeds: Int = 1) throws
    -> (warnings: String, history: String)
  {
    let scenario = try Scratch.file(
      """
      name: lag
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: automatic, lease: 500ms, heartbeat: 100ms, lag: 500ms}
      workload: {\(workload), keys: 1, clients-per-region: 1, think: 50ms}
      duration: 5s
      faults: [{at: 1s, for: 2s, outage: a}]
      expect: {no-lost-writes: holds}
      """)
    let folder = Scratch.path()
    let run = try Tool.run(
      "run", scenario, "--store", "memory", "--seed", "1", "--seeds", "\(seeds)", "--out", folder,
      "--history-format", format)
    #expect(run.status == 1, "\(run.output)\(run.errors)")
    return (run.errors, "\(folder)/lag-1.history.\(format)")
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: ["jsonl", "edn", "json"]))
  func overwrittenLossesAreReported(format: String) throws {
    let (warnings, history) = try export(
      "kind: register, mix: {write: 100}", format: format, seeds: 2)
    #expect(warnings.ranges(of: "warning: the run violated no-lost-writes").count == 1)

    let runViolated = "warning: the run that wrote this history violated no-lost-writes"
    let byDefault = try Tool.run("check", history)
    #expect(byDefault.status == 0 && byDefault.output.contains(runViolated))
    let named = try Tool.run("check", history, "--model", "no-lost-writes")
    #expect(named.output.contains("\(runViolated). The history alone does not show that."))
    let json = try Tool.run("check", history, "--format", "json")
    #expect(json.output.contains("violated no-lost-writes"))

    // Without a readable report of the run, only the limit of the model is known.
    let report = history.replacing("history.\(format)", with: "json")
    try "{".write(toFile: report, atomically: true, encoding: .utf8)
    let alone = try Tool.run("check", history, "--model", "no-lost-writes")
    #expect(alone.status == 0 && !alone.output.contains(runViolated))
    #expect(alone.output.contains("cannot detect a lost write that was later overwritten"))
  }

  @Test(.slow) func visibleLossesNeedNoWarning() throws {
    let (warnings, history) = try export("kind: set, mix: {insert: 100}")
    #expect(!warnings.contains("warning"), "\(warnings)")
    let check = try Tool.run("check", history, "--model", "no-lost-writes")
    #expect(check.status == 1 && !check.output.contains("warning"), "\(check.output)")
  }

  @Test func aSingleWriteCannotHideALoss() throws {
    let history = try Scratch.file(
      """
      {"process": 0, "call": 0, "return": 1, "f": "write", "value": 1, "ok": true}
      {"process": 0, "call": 2, "return": 3, "f": "read", "value": 1, "ok": true}
      """, "jsonl")
    let check = try Tool.run("check", history, "--model", "no-lost-writes")
    #expect(check.status == 0 && !check.output.contains("warning"), "\(check.output)")
  }
}
