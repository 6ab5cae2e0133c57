// Runs and verdicts in the forms that other programs read.

import Checking
import Foundation
import Histories
import ScenarioHarness
import Scenarios
import TestSupport
import Testing

@testable import Reports

@Suite struct MachineFormatTests {
  private static let text = SharedScenarios.separators

  private struct Made {
    var report = SweepReport(keepsSamples: true)
    let source: Provenance

    init(seeds: UInt64 = 2) throws {
      let scenarios = try Scenario.load(Array(text.utf8), file: "t.yaml")
      source = Provenance(
        file: "dir x/t.yaml", scenarios, seed: 1, seeds: Int(seeds)
      ) { "splitbrain run t.yaml" + ($0.map { " --variant \($0)" } ?? "") }
      for seed in 1...seeds {
        for scenario in scenarios { report.add(try Runner.run(scenario, seed: seed).run) }
      }
    }
  }

  private static func object(_ text: String) throws -> [String: Any] {
    try #require(try JSONSerialization.jsonObject(with: Data(text.utf8)) as? [String: Any])
  }

  // MARK: At their lines

  /// An expectation that failed stands where the file has it.
  @Test func annotationsStandWhereItWasExpected() throws {
    let made = try Made()
    let annotations = made.report.annotations(made.source)
    let shown = try #require(annotations.first { $0.rule == "linearizable" })
    #expect(shown.mark.line == 9 && shown.mark.column == 33)
    #expect(shown.message.contains("in 2 of 2 runs"))
    #expect(shown.message.hasSuffix("--variant one, two --seed 1"))

    let sarif = try Self.object(SARIF.text(annotations))
    let run = try #require((sarif["runs"] as? [[String: Any]])?.first)
    let result = try #require((run["results"] as? [[String: Any]])?.first)
    #expect(result["ruleId"] as? String == "linearizable")
    #expect(SARIF.text(annotations).contains("\"uri\": \"dir%20x/t.yaml\""))
    #expect(SARIF.text([]).contains("\"results\": []"), "nothing wrong is a result, too")

    let log = WorkflowCommands.text(annotations)
    #expect(log.hasPrefix("::error file=dir x/t.yaml,line=9,col=33,title=linearizable::one, two: "))
  }

  @Test func whatIsWrongWithAFileStandsAtItsPlace() throws {
    let text = "regions: [a, b]\nstrategy: {kind: raftt}\n"
    let error = #expect(throws: ScenarioError.self) {
      try Scenario.load(Array(text.utf8), file: "100%, a:b.yaml", overrides: ["duration=x"])
    }
    let annotations = try #require(error).annotations
    #expect(annotations.contains { $0.mark.line == 2 && $0.mark.column == 18 })
    #expect(
      annotations.contains { $0.mark.line == 1 && $0.message.hasPrefix("--set duration=x: ") })
    #expect(WorkflowCommands.text(annotations).contains("file=100%25%2C a%3Ab.yaml,line=2,col=18"))
  }

  @Test func aWitnessStandsAtItsLines() throws {
    let lines = """
      {"process": 0, "call": 1, "return": 2, "f": "write", "key": "x", "value": 1, "ok": true}
      {"process": 0, "call": 3, "return": 4, "f": "write", "key": "x", "value": 5, "ok": true}
      {"process": 1, "call": 5, "return": 6, "f": "read", "key": "x", "value": 1, "ok": true}
      """
    let history = try History(Array(lines.utf8), format: .jsonLines)
    let result = HistoryVerdict(history, .register, models: ["linearizable"], Facts(), Budget())
    let report = CheckReport(
      file: "h.jsonl", models: ["linearizable"], operations: 3, result: result, seconds: 0)
    let shown = try #require(report.annotations.first)
    #expect(shown.mark.line == 3)
    #expect(shown.related.map(\.line) == [1, 2, 3])
    #expect(shown.message.contains("line 2 returned at 4, before line 3 was called at 5"))
  }

  /// What the command line asked for stands on no line: it is shown at the strategy; a preset is in no file of the workspace.
  @Test func whatStandsNowhereHasNoPlace() throws {
    let scenarios = try Scenario.load(
      Array(Self.text.utf8), file: "t.yaml",
      overrides: ["expect.write-p99=< 1us", "expect.p50=>= 1h"])
    var report = SweepReport()
    report.add(try Runner.run(scenarios[1], seed: 1).run)
    for isFile in [true, false] {
      let source = Provenance(
        file: "t", isFile: isFile, scenarios, seed: 1, seeds: 1
      ) { _ in "x" }
      let annotations = report.annotations(source).filter { $0.rule != "requirements" }
      #expect(annotations.count == 2 && annotations.allSatisfy { $0.mark.line == 3 })
      #expect(SARIF.text(annotations).contains("startLine\": 3,"))
      #expect(WorkflowCommands.text(annotations).contains("::error title=") != isFile)
    }
  }

  // MARK: Figures

  /// As many cells in each line as in the first, whatever names have in them.
  @Test func aSpreadsheetHasALineForEachRun() throws {
    let csv = try Made().report.csv
    let lines = csv.split(separator: "\n")
    #expect(lines.count == 5)
    #expect(lines[0].contains(",availability (share),") && lines[0].contains(",rto (s),"))
    let cells = lines.map {
      $0.replacing("\"one, two\"", with: "x").split(
        separator: ",", omittingEmptySubsequences: false
      ).count
    }
    #expect(Set(cells).count == 1)
    #expect(lines[1].hasPrefix("a|b,\"one, two\",async-primary,register,1,not-as-expected,"))
  }

  @Test func metricsFollowOpenMetrics() throws {
    let text = try Made().report.metrics
    #expect(text.hasSuffix("\n# EOF\n"))
    var family: Substring = ""
    for line in text.split(separator: "\n").dropLast() {
      let words = line.split(separator: " ")
      if line.hasPrefix("# TYPE") { family = words[2] }
      if line.hasPrefix("# UNIT") { #expect(family.hasSuffix("_" + words[3]), "\(line)") }
      if line.hasPrefix("#") {
        #expect(words[2] == family)
      } else {
        #expect(line.hasPrefix(family + "{") || line.hasPrefix(family + "_count{"), "\(line)")
        #expect(words.last.flatMap { Double($0) } != nil, "\(line)")
      }
    }
    #expect(text.contains("splitbrain_availability_ratio{scenario=\"a|b\",variant=\"one, two\""))
    #expect(text.contains("outcome=\"not-as-expected\"} 2\n"))
  }

  @Test func markdownKeepsItsTables() throws {
    let made = try Made()
    let text = made.report.markdown(made.source)
    #expect(
      text.hasPrefix("# a\\|b: 4 runs\n\n")
        && text.contains("**FAILED: one, two had an unexpected result"))
    let rows = text.split(separator: "\n").filter {
      $0.hasPrefix("| one, two |") || $0.hasPrefix("| sets |")
    }
    #expect(rows.count == 2 && rows.first?.hasPrefix("| one, two | ✓ |") == true)
    #expect(
      text.contains("one, two: linearizable failed in 2 of 2 runs.")
        && text.contains("sets missed "))
    #expect(text.contains("splitbrain run t.yaml --variant one, two --seed 1\n```"))
  }

  // MARK: For the record

  /// What was required is judged, expected or not; the file and every run can be recognized.
  @Test func theRecordNamesWhatWasRequired() throws {
    let made = try Made()
    let page = made.report.evidence(made.source, date: "today")
    #expect(page.contains("<td>availability &gt;= 99.9%</td><td>requirement</td>"))
    #expect(page.contains(">not met<"))
    #expect(page.contains(SHA256.text(Array(Self.text.utf8))))
    for group in made.report.groups {
      for sample in group.samples { #expect(page.contains(sample.digest)) }
    }
    #expect(page.contains("<code>splitbrain run t.yaml --seed 1 --seeds 2</code>"))
  }

  /// The worst run is the one that is nearest to what was asked, or furthest beyond.
  @Test(arguments: [
    (Scenarios.Expectation.Comparison.more, 82.0), (.less, 108), (.equal, 108), (.different, 90),
  ])
  func theWorstRun(comparison: Scenarios.Expectation.Comparison, worst: Double) {
    #expect(comparison.worst(of: [108, 90, 82], limit: 91) == worst)
  }

  /// The examples of FIPS 180-4's authors, and lengths around the end of a block.
  @Test(arguments: [
    ("", "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"),
    ("abc", "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad"),
    (
      "abcdbcdecdefdefgefghfghighijhijkijkljklmklmnlmnomnopnopq",
      "248d6a61d20638b8e5c026930c3e6039a33ce45964ff2167f6ecedd419db06c1"
    ),
  ])
  func digests(text: String, digest: String) {
    #expect(SHA256.text(Array(text.utf8)) == digest)
  }
}
