// Scripts for pgbench and psql, against what they did on PostgreSQL 18. Tools/Validation/scripts.py has recorded that.

import Analysis
import Foundation
import ScenarioFile
import Storage
import Testing

@Suite struct ScriptRecordingTests {
  struct Script: Decodable, CustomTestStringConvertible {
    let name: String
    let lines: [String]
    /// Whether the program stopped with an error. pgbench then did so in its first call.
    let fails: Bool
    let log: [[String]]

    var testDescription: String { name }
    var text: String { lines.joined(separator: "\n") + "\n" }
  }

  struct Recording: Decodable {
    let schema: String
    let pgbench, psql: [Script]

    static func read() throws -> Recording {
      let file = PostgreSQLScript.root.appending(path: "Tests/Oracles/scripts/pg18.json")
      return try JSONDecoder().decode(Self.self, from: Data(contentsOf: file))
    }
  }

  @Test(
    .slow, arguments: try Recording.read().pgbench,
    ["{preset: postgres-streaming}", "{kind: raft}"])
  func aScriptRunsAsUnderPgbench(script: Script, strategy: String) throws {
    let text = """
      regions: [a]
      strategy: \(strategy)
      duration: 4s
      workload:
        kind: sql
        dialect: postgresql
        isolation: read-committed
        schema: \(try Recording.read().schema)
        transactions:
          - name: s
            pgbench: |
              \(script.lines.joined(separator: "\n        "))
      script: [{at: 1s, client: a/0}\(script.fails ? "" : ", {at: 2500ms, client: a/0}")]
      """
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    do {
      let run = try simulate(text, keepingDatabasesIn: folder)
      #expect(run.sql?.transactions[0].failures.isEmpty == !script.fails)
      #expect(try Connection(path: "\(folder)/a.sqlite").rows("SELECT * FROM log") == script.log)
    } catch let refusal as ScenarioError {
      #expect(script.fails && script.log.isEmpty, "\(refusal)")
    }
  }

  @Test(arguments: try Recording.read().psql) func dataLoadsAsWithPsql(script: Script) throws {
    let loaded = LoadedFiles(
      files: ["schema.sql": try Recording.read().schema, "data.sql": script.text],
      workload: "dialect: postgresql, data: data.sql")
    guard !script.fails, !script.log.isEmpty else {
      #expect(loaded.error.contains("data.sql:"))
      return
    }
    let rows = script.log.map { "\($0[0])|'\($0[1].replacing("'", with: "''"))'" }
    #expect(try loaded.rows()[0] == rows.joined(separator: " "))
  }
}
