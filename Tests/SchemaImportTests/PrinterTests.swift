// The printer against the parser, on the SQL of the recordings, and against SQLite's own precedence.

import Foundation
import SQLSyntax
import TestSupport
import Testing

@Suite struct PrinterTests {
  /// Every field of a tree, other than its positions in the text.
  private func shape(_ value: Any) -> String {
    let mirror = Mirror(reflecting: value)
    guard !mirror.children.isEmpty else { return "\(value)" }
    return mirror.children.filter {
      !["offset", "range", "fromRange", "parentheses"].contains($0.label)
    }
    .map { "\($0.label ?? "")(\(shape($0.value)))" }.joined()
  }

  private func strings(in json: Any) -> [String] {
    if let object = json as? [String: Any] { return object.values.flatMap(strings) }
    return (json as? [Any])?.flatMap(strings) ?? [json as? String ?? ""]
  }

  private func query(_ sql: String, _ dialect: SQLDialect) -> Syntax.Query? {
    if case .query(let query)? = SQLParser.statement(sql, dialect: dialect)?.kind {
      query
    } else {
      nil
    }
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 4,
      of: [
        "dialect/pg18", "dialect/pg18-applications", "dialect/pg15-functions", "isolation/pg18",
      ]))
  func aPrintedQueryHasTheSameTree(recording: String) throws {
    let tests = URL(fileURLWithPath: #filePath).deletingLastPathComponent()
      .deletingLastPathComponent()
    let data = try Data(contentsOf: tests.appendingPathComponent("Oracles/\(recording).json"))
    let texts = Set(strings(in: try JSONSerialization.jsonObject(with: data))).sorted()
    let trees = texts.compactMap { query($0, .postgres) }
    #expect(trees.count > 30)
    for tree in trees {
      let printed = SQLDialect.postgres.text(tree)
      let isSame = query(printed, .postgres).map(shape) == shape(tree)
      #expect(isSame, "\(printed)")
    }
  }

  @Test(.slow) func eachPairOfOperatorsRetainsItsGrouping() throws {
    let database = try Database("")
    let symbols = [
      "OR", "AND", "=", "<", "IS DISTINCT FROM", "LIKE", "&", "<<", "+", "-", "*", "%", "||",
    ]
    for first in symbols {
      for second in symbols {
        let items = ["", "NOT ", "-", "~"].map {
          "((\($0)7) \(first) 2) \(second) 3, 0 \(first) (2 \(second) (\($0)1)), \($0)(-5 \(first) 1)"
        }
        let sql = "SELECT " + items.joined(separator: ", ")
        let printed = SQLDialect.sqlite.text(try #require(query(sql, .sqlite)))
        #expect(database.rows(printed) == database.rows(sql), "\(printed)")
        let tree = try #require(query(sql, .postgres))
        let isSame = query(SQLDialect.postgres.text(tree), .postgres).map(shape) == shape(tree)
        #expect(isSame, "\(sql)")
      }
    }
  }
}
