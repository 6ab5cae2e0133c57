// A scenario whose statements start 100 ms apart, from 1 s on.

import Analysis
import Foundation
import Storage

struct Schedule {
  var strategy = "{preset: postgres-streaming}"
  var regions = "[a]"
  var latency = "20ms"
  var schema = "CREATE TABLE t (id integer PRIMARY KEY, x integer);"
  var data = "INSERT INTO t VALUES (1, 0), (2, 0);"
  var workload = ""
  var faults = ""
  var steps: [(client: String, sql: String)]

  var text: String {
    func quoted(_ text: String) -> String {
      String(decoding: (try? JSONEncoder().encode(text)) ?? Data(), as: UTF8.self)
    }
    let script = steps.enumerated().filter { !$1.sql.isEmpty }.map {
      "  - {at: \(1_000 + $0 * 100)ms, client: \($1.client), sql: \(quoted($1.sql))}"
    }
    return """
      regions: \(regions)
      network: {latency: \(latency)}
      strategy: \(strategy)
      workload: {kind: sql, dialect: postgresql, timeout: 10s, schema: \(quoted(schema + "\n")), data: \(quoted(data + "\n")), \(workload)}
      duration: 6s
      faults: [\(faults)]
      script:
      \(script.joined(separator: "\n"))
      """
  }

  /// Runs it, and returns the sorted rows of each query, each as `1|x`.
  func run(_ queries: [String] = ["SELECT * FROM t"], in region: String = "a") throws -> (
    run: Run, rows: [[String]]
  ) {
    try RelationalTests.run(text, queries, in: region)
  }
}

func run(_ text: String, _ queries: [String], in region: String = "a", seed: UInt64 = 1) throws -> (
  run: Run, rows: [[String]]
) {
  let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
  defer { try? FileManager.default.removeItem(atPath: folder) }
  let run = try simulate(text, seed: seed, keepingDatabasesIn: folder)
  let database = try Connection(path: "\(folder)/\(region).sqlite")
  return (run, try queries.map { try database.rows($0).map { $0.joined(separator: "|") }.sorted() })
}

extension Run {
  var committed: Int { sql?.transactions.map(\.committed).reduce(0, +) ?? 0 }
}
