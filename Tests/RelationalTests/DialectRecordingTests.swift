// The simulator commits the same transactions as PostgreSQL did, and ends with the same rows.

import Foundation
import Storage
import TestSupport
import Testing

@Suite struct DialectRecordingTests {
  struct Case: Decodable, CustomTestStringConvertible {
    struct Transaction: Decodable {
      let sql: [String]
      let outcome: String
      /// Whether PostgreSQL rejected it before executing it.
      let invalid: Bool?
    }

    struct Table: Decodable {
      let rows: [[Field]]
    }

    /// PostgreSQL's text of a value. The clock and randomness decide the others, which only must not be NULL.
    struct Field: Decodable {
      let text: String?

      init(from decoder: any Decoder) throws {
        let container = try decoder.singleValueContainer()
        text = container.decodeNil() ? "NULL" : try? container.decode(String.self)
      }
    }

    let name: String
    let schema: [String]
    let data: [String]
    let transactions: [Transaction]
    let tables: [String: Table]

    var testDescription: String { name }
  }

  private struct Recording: Decodable { let cases: [Case] }

  static func cases() throws -> [Case] {
    try ["pg18", "pg18-applications", "pg15-functions"].flatMap { name in
      let file = PostgreSQLScript.root.appending(path: "Tests/Oracles/dialect/\(name).json")
      return try JSONDecoder().decode(Recording.self, from: Data(contentsOf: file)).cases
    }
  }

  @Test(.slow, arguments: SampleSize.cases(oneIn: 8, of: try cases())) func equalsPostgreSQL(
    _ recorded: Case
  ) throws {
    var script = PostgreSQLScript(
      schema: (recorded.schema + ["CREATE TABLE committed (number integer PRIMARY KEY)"]).joined(
        separator: ";\n"),
      data: recorded.data.joined(separator: ";\n"))
    var expected: [[String]] = []
    for (number, transaction) in recorded.transactions.enumerated() {
      let sql = (transaction.sql + ["INSERT INTO committed VALUES (\(number))"]).joined(
        separator: ";\n")
      var alone = script
      alone.steps = [("a", sql)]
      if transaction.invalid == true, !alone.errors.isEmpty { continue }
      script.steps.append(("a", sql))
      if transaction.outcome == "committed" { expected.append(["\(number)"]) }
    }
    _ = try script.run { database in
      #expect(try database.rows("SELECT number FROM committed") == expected)
      for (name, table) in recorded.tables {
        var rows = try database.rows("SELECT * FROM \"\(name)\"")
        for real in table.rows {
          let match = rows.firstIndex {
            zip(real, $0).allSatisfy { Self.matches($0.text, stored: $1) }
          }
          #expect(match != nil, "\(name) lacks \(real.map(\.text)), and has \(rows)")
          if let match { rows.remove(at: match) }
        }
        #expect(rows.isEmpty, "\(name)")
      }
    }
  }

  /// SQLite stores booleans as integers, short numerics without trailing zeros, and `char(n)` without padding.
  private static func matches(_ real: String?, stored: String) -> Bool {
    guard let real else { return stored != "NULL" }
    let isShortNumber = real.count <= 16 && Double(real) != nil
    return real == stored || ["t": "1", "f": "0"][real] == stored
      || isShortNumber && Double(real) == Double(stored)
      || real.hasSuffix(" ") && real.trimmingCharacters(in: [" "]) == stored
      || real.hasPrefix("\\x") && stored.lowercased().contains(real.dropFirst(2))
  }
}
