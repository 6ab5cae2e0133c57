// The manual's index has its parts in order and lists every page, and each page stays within its budget.

import Foundation
import TestSupport
import Testing

@Suite struct ManualTests {
  /// The most words of each written page, with its examples, as `wc -w` counts them.
  private static let budgets: [String: Int] = [
    "README": 250, "install": 350, "tutorial": 1_300, "concepts": 1_100, "reports": 1_500,
    "glossary": 800, "sql": 1_500, "sql-reference": 3_800, "rules": 1_900, "python": 1_400,
    "scenarios": 1_400, "chaos": 2_000, "models": 2_300, "limits": 1_000, "own-strategy": 1_400,
    "throughput": 1_700, "decide": 1_500, "decide-reference": 2_700, "benchmarks": 600,
    "library": 1_400, "library-reference": 1_200, "histories": 700, "formats": 1_700,
    "metrics": 1_800, "audit": 1_600, "audit-reference": 2_200, "real-servers": 1_800,
    "validation": 1_900,
  ]

  /// The parts of docs/README.md, each with the pages that it links to.
  private let parts: [(title: String, pages: [String])]

  init() throws {
    parts = try Self.text(of: "README.md").components(separatedBy: "\n## ").dropFirst().map {
      part in
      let pages: [String] = part.matches(of: /\]\(([^)#]+\.md)/).map { String($0.1) }
      return (title: String(part.prefix { $0 != "\n" }), pages: pages)
    }
  }

  private static func text(of page: String) throws -> String {
    try String(contentsOf: Repository.root.appendingPathComponent("docs/\(page)"), encoding: .utf8)
  }

  @Test func partsAreInOrder() {
    let titles: [String] = parts.map(\.title)
    #expect(titles == ["Tutorial", "Concepts", "Tasks", "Reference", "Internals"])
  }

  @Test func everyPageIsListed() throws {
    let listed: Set<String> = Set(parts.flatMap(\.pages))
    for folder in ["", "reference/"] {
      let names: [String] = try FileManager.default.contentsOfDirectory(
        atPath: Repository.root.path + "/docs/" + folder)
      for name in names where name.hasSuffix(".md") && name != "README.md" {
        #expect(listed.contains(folder + name), "docs/README.md does not list \(folder + name).")
      }
    }
  }

  private static func words(in page: String) throws -> Int {
    try text(of: page).split(whereSeparator: \.isWhitespace).count
  }

  @Test func everyPageIsWithinItsBudget() throws {
    #expect(Self.budgets.count <= 29 && Self.budgets.values.reduce(0, +) <= 43_000)
    let pages = try FileManager.default.contentsOfDirectory(atPath: Repository.root.path + "/docs")
    for page in pages where page.hasSuffix(".md") {
      let budget = try #require(Self.budgets[String(page.dropLast(3))], "\(page) has no budget")
      #expect(try Self.words(in: page) <= budget, "Drop a rule of \(page) that no user needs.")
    }
    #expect(try Self.words(in: "../README.md") <= 800)
  }

  @Test(arguments: Repository.pages) func noTranscriptCutsItsOutput(page: String) throws {
    let commands = try Self.text(of: "../" + page).split(separator: "\n").filter {
      $0.hasPrefix("$ ")
    }
    #expect(commands.filter { $0.contains(#/[|;] *(sed|head|tail) /#) } == [])
  }
}
