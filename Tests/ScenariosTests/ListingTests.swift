// `explain` knows every name, and `list` and `explain` fit 80 columns.

import Checking
import Reports
import Scenarios
import TestSupport
import Testing

@Suite struct ListingTests {
  private let listing = Listing(.standard, width: 80)
  private let sections = ScenarioKeys(.standard).sections

  @Test(
    arguments: SampleSize.cases(
      oneIn: 7,
      of: [
        ("traffic", "health-check.interval: duration (default: set by the provider)"),
        ("traffic.caches.share", "traffic.caches[].share (key)"),
        ("lease", "strategy.lease (strategy async-primary)"), ("cost", "cost (scenario section)"),
        ("cost", "cost (metric)"), ("G2-item", "forbid it: repeatable-read"),
        ("G2-item-realtime", "forbid it: strong-serializable"),
        ("postgres-pgactive", "Strategy: {kind: crdt"),
        ("PL-3", "serializable (consistency model)"),
      ]))
  func explains(name: String, expected: String) {
    #expect(listing.explanation(of: name)?.contains(expected) == true)
  }

  @Test func knowsTheWordsOfTheScorecard() {
    let code = TidyTests.sources("Sources/Testbed/Reports/Scorecard").map(\.code).joined()
    let titles = code.matches(of: /[cC]olumn\(\s*(?:title: )?"([^"\\]+)"/).map { "\($0.1)" }
    #expect(titles.count >= 5 && titles.contains("write p99"))
    let terms = [
      "lost", "discarded", "lost updates", "updates lost", "never", "harm", "scorecard",
      "lost service", "gap", "fix", "built-in rules", "unique-constraints", "converged", "✗",
    ]
    let spellings = (titles + terms).flatMap { [$0, $0.lowercased(), $0.uppercased()] }
    #expect(spellings.filter { listing.explanation(of: $0) == nil } == [])
    #expect(listing.explanation(of: "lost")?.contains("lost-acknowledged-writes") == true)
  }

  @Test func doesNotInventForms() {
    #expect(listing.explanation(of: "two-holders-realtime") == nil)
  }

  @Test func knowsEverySectionAndPreset() {
    let names = sections.map(\.key.path) + EmbeddedPreset.all.map(\.name)
    #expect(names.count > 40 && Set(names).isSubset(of: listing.names))
  }

  @Test func knowsEveryAnomaly() {
    let code =
      (TidyTests.sources("Sources/Checker/Checking") + TidyTests.sources("Sources/Testbed/Analysis")
      + TidyTests.sources("Sources/SQL/SQLScenarios"))
      .map(\.code).joined()
    let reported = code.matches(of: /(?:[aA]nomaly|findings\.add)\(\s*"([\w-]+)"/).map { "\($0.1)" }
    let forbidden = AnomalyNames.implying(IsolationModel.all.flatMap(\.forbids))
    #expect(reported.count > 50)
    #expect((reported + forbidden).filter { AnomalyGuide.named($0) == nil } == [])
  }

  @Test(.slow) func fitsEightyColumns() throws {
    let texts = try listing.names.map { try #require(listing.explanation(of: $0), "\($0)") }
    let lines = (texts + [listing.workloads, listing.faults, listing.providers]).joined()
      .split(separator: "\n")
    // A URL or a command cannot be broken.
    #expect(lines.filter { $0.count > 80 && $0.split(separator: " ").count > 1 } == [])
  }

  @Test(arguments: ["variants", "twin"])
  func theSectionExamplesAreValidTogether(without omitted: String) throws {
    #expect(sections.filter { !$0.keys.isEmpty && $0.example == nil }.map(\.key.path) == [])
    // Only a SQL workload has homes and a search.
    let text = sections.filter { ![omitted, "homes", "search"].contains($0.key.path) }.compactMap(
      \.example
    )
    .joined(separator: "\n")
    #expect(
      try Scenario.load(Array(text.utf8), file: "examples.yaml").count
        == (omitted == "twin" ? 3 : 2))
  }
}
