// A small SQL scenario whose transactions run 200 ms apart.

import Analysis
import Foundation
import ScenarioFile
import Scenarios
import Storage

struct SQLScript {
  var strategy = "{preset: pglogical}"
  var regions = ["a", "b"]
  var schema = "CREATE TABLE t (id INTEGER PRIMARY KEY NOT NULL, x INTEGER, y INTEGER);"
  var data = "INSERT INTO t VALUES (1, 0, 0);"
  /// Each transaction with its region. The first runs at 3 s.
  var steps: [(region: String, sql: String)]
  var interval = 200
  var faults = "{at: 2500ms, for: 3s, isolate: b}"

  private var text: String {
    let script = steps.enumerated().map {
      "{at: \(3_000 + $0 * interval)ms, client: \($1.region)/0, sql: \"\($1.sql)\"}"
    }
    return """
      regions: [\(regions.joined(separator: ", "))]
      network: {latency: 40ms}
      strategy: \(strategy)
      workload: {kind: sql, isolation: serial, schema: "\(schema)\\n", data: "\(data)\\n"}
      duration: 7s
      faults: [\(faults)]
      script: [\(script.joined(separator: ", "))]
      """
  }

  func run() throws -> Run { try simulate(text) }

  func warnings() throws -> [String] {
    try Scenario.load(Array(text.utf8), file: "test.yaml")[0].warnings
  }

  /// The distinct results of a query in the regions, each as `1|x 2|y`.
  func rows(_ query: String) throws -> Set<String> {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    _ = try simulate(text, keepingDatabasesIn: folder)
    return try Set(
      regions.map { region in
        try Connection(path: "\(folder)/\(region).sqlite").rows(query)
          .map { $0.joined(separator: "|") }.joined(separator: " ")
      })
  }
}
