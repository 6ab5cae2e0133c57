// Interleaved transactions get the replies, errors and final rows that they had on PostgreSQL, MySQL and Galera.
// `make validate-isolation RECORD=1` writes the recordings, and `make replay-isolation` prints the differences.

import Foundation
import TestSupport
import Testing

@Suite struct DrawnScheduleTests {
  struct Case: Decodable {
    let name: String
    /// The region of each client, if there are several regions.
    let regions: [String]?
    /// Positions in the recording's `sql`.
    let schema, data: Int
    /// The client of each step, and the position of its SQL.
    let steps: [[Int]]
    /// By step, the first value that it returned, and the SQLSTATE of its error.
    let replies: [Int: Int?]
    let errors: [Int: String]
    /// The steps that waited for a lock.
    let waits: [Int]
    /// The errors that ended a transaction, sorted.
    let failures: [String]
    let rows: [String: [String]]
  }

  private struct Recording: Decodable {
    let preset: String
    let cases: [Case]
    let sql: [String]
  }

  struct Replay: CustomTestStringConvertible {
    let preset: String
    let recorded: Case
    let sql: [String]

    var testDescription: String { recorded.name }

    /// The SQLSTATE for a part of the simulator's message.
    private static let states = [
      "could not serialize": "40001", "deadlock": "40P01", "could not obtain lock": "55P03",
      "unique constraint": "23505", "foreign key constraint": "23503", "check constraint": "23514",
    ]

    /// Returns a step that aborts its transaction unless it gets the recorded response.
    private func checkedSQL(ofStep step: Int) -> String {
      let text = sql[recorded.steps[step][1]]
      // The recorded client ends its transaction at a later error, so no savepoint may catch that.
      if text == "ROLLBACK TO s" { return "\(text); RELEASE s" }
      if let reply = recorded.replies[step] {
        let name = text.components(separatedBy: " AS ")[1].prefix(2)
        return "\(text); ABORT IF :\(name) IS DISTINCT FROM \(reply.map { "\($0)" } ?? "NULL")"
      }
      // The simulator skips the statements after an error.
      return recorded.errors[step] != nil && text != "COMMIT" ? "\(text); ABORT IF true" : text
    }

    /// Simulates the case, and describes what differs from the recording.
    func differences() throws -> [String] {
      let regions = recorded.regions ?? ["a", "a", "a"]
      let schedule = Schedule(
        strategy: "{preset: \(preset)}", regions: regions.contains("b") ? "[a, b]" : "[a]",
        latency: "5ms", schema: sql[recorded.schema], data: sql[recorded.data],
        workload: "deadlock-timeout: 20ms",
        steps: recorded.steps.enumerated().map {
          ("\(regions[$1[0]])/\($1[0])", checkedSQL(ofStep: $0))
        })
      let tables = recorded.rows.keys.sorted()
      let (run, rows) = try schedule.run(tables.map { "SELECT * FROM \($0)" })
      var failures: [String] = []
      for (reason, count) in run.sql?.transactions.flatMap(\.failures) ?? []
      where reason != "ROLLBACK" {
        let state = Self.states.first { reason.contains($0.key) }?.value
        failures += repeatElement(state ?? reason, count: count)
      }
      var found: [String] = []
      if failures.sorted() != recorded.failures { found.append("failures: \(failures)") }
      if rows != tables.map({ recorded.rows[$0] ?? [] }) { found.append("rows: \(rows)") }
      if run["lock-waits"] < Double(recorded.waits.count) { found.append("too few waits") }
      return found
    }
  }

  static func replays(_ name: String) throws -> [Replay] {
    let file = PostgreSQLScript.root.appending(path: "Tests/Oracles/isolation/\(name).json")
    let recording = try JSONDecoder().decode(Recording.self, from: Data(contentsOf: file))
    return recording.cases.map {
      Replay(preset: recording.preset, recorded: $0, sql: recording.sql)
    }
  }

  private func check(_ replay: Replay) throws {
    let found = try replay.differences()
    #expect(found.isEmpty, "\(found)")
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 19, of: try replays("postgresql-schedules")))
  func equalsPostgreSQL(_ replay: Replay) throws {
    try check(replay)
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 13, of: try replays("mysql-schedules")))
  func equalsMySQL(_ replay: Replay) throws { try check(replay) }

  @Test(arguments: try replays("galera-races"))
  func equalsGalera(_ replay: Replay) throws { try check(replay) }
}
