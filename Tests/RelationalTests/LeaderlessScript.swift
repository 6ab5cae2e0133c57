// Runs a script in three regions, and queries the databases that it leaves.

import Analysis
import Foundation
import Storage
import TestSupport

struct LeaderlessScript {
  static let regions = ["a", "b", "c"]

  var strategy: String
  var workload: String
  /// Each step has a client of its own, so none waits for another.
  var steps: [(milliseconds: Int, region: String, action: String)]
  var faults = "{at: 100ms, for: 2s, isolate: a}"

  static func tables(_ schema: String, data: String, dialect: String) -> String {
    "kind: sql, dialect: \(dialect), schema: \"\(schema);\\n\", data: \"\(data);\\n\""
  }

  var text: String {
    let script = steps.enumerated().map {
      "{at: \($1.milliseconds)ms, client: \($1.region)/\($0), \($1.action)}"
    }
    return """
      regions: [a, b, c]
      network: {latency: 40ms}
      strategy: {kind: \(strategy)}
      workload: {\(workload), clients-per-region: \(steps.count)}
      duration: \(max(3_000, (steps.last?.milliseconds ?? 0) + 1_000))ms
      faults: [\(faults)]
      script: [\(script.joined(separator: ", "))]
      """
  }

  /// The distinct results of a query in the surviving regions, each as `1|x 2|y`.
  func run(query: String) throws -> (run: Run, rows: Set<String>) {
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let run = try simulate(text, keepingDatabasesIn: folder)
    let paths = Self.regions.map { "\(folder)/\($0).sqlite" }.filter(FileManager.default.fileExists)
    let results = try paths.map {
      try Connection(path: $0).rows(query).map { $0.joined(separator: "|") }.sorted().joined(
        separator: " ")
    }
    return (run, Set(results))
  }
}
