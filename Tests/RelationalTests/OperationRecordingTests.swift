// After migrations, repairs and joins, each region has the rows that it had on PostgreSQL 18.6 and on pglogical 2.4.2.

import Foundation
import Storage
import TestSupport
import Testing

@Suite struct OperationRecordingTests {
  static func cases() throws -> [[String: Any]] {
    try ["migrations", "repair"].flatMap { name in
      let data = try Data(
        contentsOf: PostgreSQLScript.root.appending(path: "Tests/Oracles/operations/\(name).json"))
      return try #require(
        (JSONSerialization.jsonObject(with: data) as? [String: Any])?["cases"] as? [[String: Any]])
    }
  }

  /// On the real servers, replication settled after each step.
  static func scenario(_ own: [String: Any], _ steps: [[String: Any]]) throws -> String {
    var (script, faults, cuts): ([Any], [Any], [Set<String>: Int]) = ([], [], [:])
    for (second, step) in zip(stride(from: 5, to: 1_000, by: 5), steps) {
      if let sql = step["sql"] as? [String] {
        script.append([
          "at": "\(second)s", "client": "\(step["in"] ?? "")/0",
          "sql": sql.joined(separator: ";\n"),
        ])
      } else if let fault = step["fault"] as? [String: Any] {
        faults.append(fault.merging(["at": "\(second)s"]) { $1 })
      } else if let ends = step["cut"] as? [String] {
        cuts[Set(ends)] = second
      } else if let ends = step["heal"] as? [String], let start = cuts[Set(ends)] {
        faults += [ends, ends.reversed()].map {
          [
            "at": "\(start)s", "for": "\(second - start)s",
            "one-way": ["from": $0[0], "to": $0[1]],
          ]
        }
      }
    }
    func text(_ key: String) -> String {
      (own[key] as? [String] ?? []).map { $0 + ";\n" }.joined() + "\n"
    }
    let tree: [String: Any] = [
      "regions": own["regions"] ?? [], "network": ["latency": "40ms"],
      "strategy": own.filter { ["preset", "members"].contains($0.key) },
      "workload": [
        "kind": "sql", "dialect": "postgresql", "schema": text("schema"), "data": text("data"),
      ],
      "duration": "\(5 * steps.count + 10)s", "faults": faults, "script": script,
    ]
    return String(
      decoding: try JSONSerialization.data(withJSONObject: tree, options: .withoutEscapingSlashes),
      as: UTF8.self)
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 5, of: try cases().indices))
  func endsAsOnRealServers(
    _ index: Int
  ) throws {
    let own = try Self.cases()[index]
    let all = try #require(own["steps"] as? [[String: Any]])
    let last = try #require(all.lastIndex { $0["expect"] != nil })
    let (steps, real) = (
      all[..<last].filter { $0["expect"] == nil },
      try #require(all[last]["expect"] as? [String: Any])
    )
    let name: Comment = "\(own["name"] ?? "") under \(own["preset"] ?? "")"
    let folder = FileManager.default.temporaryDirectory.appending(path: UUID().uuidString).path
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let sql = try #require(simulate(Self.scenario(own, steps), keepingDatabasesIn: folder).sql)
    let stopped = (real["stopped"] as? [[String: Any]] ?? []).map {
      "\($0["from"] ?? "")\($0["to"] ?? "")"
    }
    #expect(Set(sql.stoppedLinks.map { $0.from + $0.to }) == Set(stopped), name)
    #expect(
      sql.transactions.flatMap(\.failures).map(\.count).reduce(0, +)
        == steps.count { $0["error"] != nil }, name)
    for (region, tables) in real["tables"] as? [String: [String: [String: Any]]] ?? [:] {
      let database = try Connection(path: "\(folder)/\(region).sqlite")
      for (table, contents) in tables {
        let columns = try #require(contents["columns"] as? [String]).map {
          "coalesce(\($0), 'NULL')"
        }
        let recorded = try #require(contents["rows"] as? [[Any]])
        let rows: [String] = recorded.map { (row: [Any]) in
          row.map { (value: Any) in value is NSNull ? "NULL" : "\(value)" }.joined(separator: "|")
        }
        let found = try database.rows("SELECT \(columns.joined(separator: ", ")) FROM \(table)").map
        { $0.joined(separator: "|") }
        #expect(found.sorted() == rows.sorted(), name)
      }
    }
  }
}
