// Interleaved transactions end with the rows that they had on PostgreSQL 18.6.

import Foundation
import TestSupport
import Testing

@Suite struct ScheduleRecordingTests {
  struct Case: Decodable, CustomTestStringConvertible {
    struct Step: Decodable {
      let client: Int
      let sql: String
    }

    let name, level, schema, data, deadlockTimeout: String
    let steps: [Step]
    /// The results of some queries. There are several where PostgreSQL may choose either victim.
    let accepted: [[String: [String]]]

    var testDescription: String { name }
  }

  private struct Recording: Decodable { let cases: [Case] }

  static func cases() throws -> [Case] {
    let file = PostgreSQLScript.root.appending(path: "Tests/Oracles/isolation/pg18.json")
    return try JSONDecoder().decode(Recording.self, from: Data(contentsOf: file)).cases
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 6, of: try cases())) func equalsPostgreSQL(
    _ recorded: Case
  ) throws {
    let schedule = Schedule(
      schema: recorded.schema, data: recorded.data,
      workload: "isolation: \(recorded.level), deadlock-timeout: \(recorded.deadlockTimeout)",
      steps: recorded.steps.map { ("a/\($0.client)", $0.sql) })
    let queries = recorded.accepted[0].keys.sorted()
    let rows = try schedule.run(queries).rows
    #expect(
      recorded.accepted.contains(Dictionary(uniqueKeysWithValues: zip(queries, rows))), "\(rows)")
  }
}
