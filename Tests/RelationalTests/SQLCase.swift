// Builds and runs small SQL scenarios for tests.

import Analysis
import Experiments
import Foundation
import Histories
import Relational
import Running
import ScenarioFile
import Scenarios
import Simulation
import Storage

struct SQLCase {
  var schema: String
  var data = ""
  var strategy = "{preset: pglogical}"
  var regions = ["a", "b"]
  /// Each transaction with its region, one second apart.
  var script: [(region: String, sql: String)] = []
  var isPartitioned = true
  /// More top-level YAML, and more keys of the workload.
  var more = ""
  var workload = ""

  static func quoted(_ text: String) -> String { Setting(.scalar(text, quoted: true)).flow }

  var text: String {
    let turns = script.enumerated().map {
      "{at: \($0 + 3)s, client: \($1.region)/0, sql: \(Self.quoted($1.sql))}"
    }
    // Unless a case names a dialect, it tests SQLite's, whatever its preset is.
    let workload = workload.contains("dialect") ? workload : workload + ", isolation: serial"
    let faults = "faults: [{at: 2s, for: \(script.count + 2)s, isolate: a}]"
    return """
      regions: [\(regions.joined(separator: ", "))]
      network: {latency: 40ms}
      strategy: \(strategy)
      workload: {kind: sql, schema: \(Self.quoted(schema + "\n")), data: \(Self.quoted(data + "\n"))\(workload)}
      \(script.isEmpty ? "" : "duration: \(script.count + 6)s\nscript: [\(turns.joined(separator: ", "))]")
      \(isPartitioned && !script.isEmpty ? faults : "")
      \(more)
      """
  }

  func load() throws -> Scenario { try Scenario.load(Array(text.utf8), file: "case.yaml")[0] }

  /// Runs it, and opens the databases that `--keep-databases` writes.
  func run(seed: UInt64 = 2) throws -> (run: Run, databases: [Connection]) {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    var options = RunOptions()
    options.store = .memory
    options.probesRecovery = false
    options.keepDatabases = { _, _ in folder }
    let run = try Runner.run(load(), seed: seed, options).run
    let paths = regions.map { "\(folder)/\($0).sqlite" }.filter(FileManager.default.fileExists)
    return (run, try paths.map { try Connection(path: $0) })
  }

  /// The rows of a query in each region, as `1|x 2|y`.
  func rows(_ sql: String) throws -> [String] {
    try run().databases.map {
      try $0.rows(sql).map { $0.joined(separator: "|") }.joined(separator: " ")
    }
  }
}
