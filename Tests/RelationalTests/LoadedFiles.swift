// A scenario in a folder with the user's files.

import Analysis
import Experiments
import Foundation
import Relational
import Running
import SQLScenarios
import ScenarioFile
import Scenarios

struct LoadedFiles {
  var files: [String: String]
  /// The keys of the workload beside `kind` and `schema`.
  var workload: String = ""
  var strategy: String = "{kind: crdt}"
  var sql: String = "SELECT 1"
  var invariant: String = "SELECT 1 WHERE 1 = 0"
  var faults: String = ""

  func scenario() throws -> Scenario {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString)
    try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(at: folder) }
    for (name, text) in files { try Data(text.utf8).write(to: folder.appending(path: name)) }
    let text: String = """
      regions: [a, b]
      strategy: \(strategy)
      duration: 1s
      workload: {kind: sql, schema: schema.sql, \(workload)}
      script: [{at: 10ms, client: a/0, sql: "\(sql)"}]
      invariants: [{name: rule, sql: "\(invariant)"}]
      faults: [\(faults)]
      """
    return try Scenario.load(Array(text.utf8), file: folder.appending(path: "s.yaml").path)[0]
  }

  /// The initial rows of each table, as in `1|'a' 2|NULL`.
  func rows() throws -> [String] {
    try (scenario().sql?.database?.rows ?? []).map { rows in
      rows.map { $0.map(\.literal).joined(separator: "|") }.joined(separator: " ")
    }
  }

  var error: String {
    do { _ = try scenario() } catch { return (error as? ScenarioError)?.lines[0] ?? "" }
    return ""
  }

  func run() throws -> Run {
    var options = RunOptions()
    options.store = .memory
    options.probesRecovery = false
    return try Runner.run(scenario(), seed: 1, options).run
  }
}
