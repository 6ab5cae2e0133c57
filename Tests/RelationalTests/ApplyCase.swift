// Transactions in two partitioned regions, and the rows that each region has after the partition heals.

import Storage
import Testing

struct ApplyCase: Sendable, CustomTestStringConvertible {
  let name: String
  let preset: String
  let schema: String
  var data: String = ""
  /// Each as `region: SQL`.
  let steps: [String]
  let query: String
  /// The query's result in the regions a and b, as `1|x 2|y`.
  let rows: [String]
  var stopsLink: Bool = false

  var testDescription: String { name }

  func check() throws {
    let script = PostgreSQLScript(
      strategy: "{preset: \(preset)}", regions: ["a", "b"], schema: schema, data: data,
      steps: steps.map { (region: String($0.prefix(1)), sql: String($0.dropFirst(3))) })
    let (run, results) = try script.run { (database: Connection) -> String in
      try database.rows(query).map { $0.joined(separator: "|") }.joined(separator: " ")
    }
    let isStopped: Bool = run.validity(of: "no-stopped-links") == "violated"
    #expect(results == rows)
    #expect(isStopped == stopsLink)
  }
}
