// Files that a run leaves for others: a page that needs no network, and test cases for CI.

import Checking
import Foundation
import Histories
import Scenarios
import TestSupport
import Testing

@testable import Reports

#if canImport(FoundationXML)
  import FoundationXML
#endif

@Suite struct PageTests {
  private static func runs(_ expect: String) throws -> [Run] {
    let text = """
      name: <&">
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {keys: 3, clients-per-region: 2, think: 50ms}
      duration: 3s
      faults: [{at: 1s, for: 1s, isolate: a}]
      variants: [{name: one, expect: {\(expect)}}, {name: two, workload: {kind: set}}]
      """
    return try Scenario.load(Array(text.utf8), file: "t.yaml").map {
      try Runner.run($0, seed: 1, wallClock: { 0 }).run
    }
  }

  @Test func aPageHoldsEveryOperationAndNeedsNoNetwork() throws {
    let runs = try Self.runs("linearizable: holds")
    let page = RunReport(runs.map { ($0, nil) }, replay: "splitbrain run t.yaml").html()
    #expect(page.contains("<title>&lt;&amp;&quot;&gt;, seed 1</title>"))
    #expect(page.replacing("http://www.w3.org/2000/svg", with: "").ranges(of: "http").isEmpty)
    for run in runs {
      let data = try #require(
        page.split(separator: "application/json\">").dropFirst()[
          runs.firstIndex { $0.variant == run.variant }! + 1
        ]
        .split(separator: "</script>").first)
      let object = try #require(
        try JSONSerialization.jsonObject(with: Data(data.utf8)) as? [String: Any])
      let columns = try #require(Data(base64Encoded: object["columns"] as? String ?? ""))
      let shown = (0..<run.history.count).count {
        !run.history.finals[$0] && run.history.calls[$0] < run.loadEnded.nanoseconds
      }
      #expect(object["count"] as? Int == shown)
      #expect(columns.count == shown * 21)
    }
  }

  private func page(_ yaml: String) throws -> String {
    let runs = try Scenario.load(Array(yaml.utf8), file: "t.yaml").map {
      (run: try Runner.run($0, seed: 1, .forSearching).run, scenario: $0)
    }
    return RunReport(runs.map { ($0.run, nil) }, replay: "splitbrain run t.yaml").html(
      try RunFigures(repeating: runs))
  }

  @Test func hostileNamesStayText() throws {
    let page = try page(
      """
      name: '<img src=x>'
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {keys: 3, clients-per-region: 2, think: 50ms}
      duration: 3s
      faults: [{at: 1s, for: 1s, isolate: a}]
      cost: {provider: aws, compute: {price: 1, source: '<img src=y>', instances: {a: 1}}}
      variants: [{name: '"><img src=z>'}, {name: '</script><!--'}]
      """)
    #expect(!page.contains("<img") && !page.contains("<!--"))
    for name in ["x", "y", "z"] { #expect(page.contains("&lt;img src=\(name)&gt;")) }
    #expect(page.ranges(of: "</script>").count == page.ranges(of: "<script").count)
  }

  @Test func everyChartHasACaptionUnitsAndLabelledFaults() throws {
    let page = try page(
      """
      name: charts
      regions: [a, b]
      strategy: {kind: async-primary}
      workload: {keys: 3, clients-per-region: 2, think: 50ms}
      duration: 4s
      faults: [{at: 1s, for: 1s, isolate: a}, {at: 2s, for: 1s, clock-step: b, by: -300ms}]
      """)
    let charts = page.split(separator: "<figure>").filter { $0.contains("<svg class=\"plot") }.drop
    { !$0.contains("Rows on which") }
    let captions = [
      "Rows on which the regions differ", "Throughput", "Errors and timeouts", "Availability",
      "Lost writes", "Write latency",
      "Read latency", "Replication lag", "Clients per region", "Clock offsets",
    ]
    #expect(charts.count == captions.count)
    for (chart, caption) in zip(charts, captions) {
      #expect(chart.hasPrefix("<figcaption>\(caption)"))
      for label in ["time (s)", "isolate: a", "clock-step: b"] {
        #expect(chart.contains(">\(label)</text>"), "\(caption): \(label)")
      }
    }
    #expect(charts.last?.contains(">-300</text>") == true)
    #expect(page.contains(/data-during=\S{1,9}1 2\S{1,14}Partitioned: a ↔ b/))
  }

  @Test(.fullOnly) func aPageOfAHundredThousandOperationsIsUnderFiveMegabytes() throws {
    let page = try page(
      """
      name: large
      regions: [a, b, c]
      strategy: {kind: async-primary}
      workload: {keys: 1000, clients-per-region: 100, rate: 2000/s}
      duration: 52s
      faults: [{at: 10s, for: 500ms, isolate: c}]
      """)
    let count = try #require(page.firstMatch(of: /"count":(\d+)/).flatMap { Int($0.1) })
    #expect(count >= 100_000)
    #expect(page.utf8.count < 5_000_000)
  }

  /// Of many runs: each check with its counts, figures as they spread, and the seeds to look at.
  @Test func aPageOfManyRunsNamesTheSeedsToLookAt() throws {
    var report = SweepReport(keepsSamples: true)
    for run in try Self.runs("linearizable: violated") { report.add(run) }
    let text = report.html(
      Provenance(file: "t.yaml", [], seed: 1, seeds: 1) { "one \($0 ?? "")" })
    // The second design only lost service, so its command is in its timeline, and not a failure.
    #expect(text.ranges(of: "one one --seed 1").count == 2)
    #expect(text.ranges(of: "one two --seed 1").count == 1)
  }

  /// Names are shown as their user knows them, numbers that are too large for a column too, and the witness stands out.
  @Test func aPageOfAHistoryMarksItsWitness() throws {
    let text = """
      {"process": 0, "call": 1000000, "return": 2000000, "f": "write", "key": "x", "value": "<a>", "ok": true}
      {"process": 0, "call": 3000000, "return": 4000000, "f": "write", "key": "x", "value": 5000000000, "ok": true}
      {"process": 1, "call": 5000000, "return": 6000000, "f": "read", "key": "x", "value": "<a>", "ok": true}
      """
    let history = try History(Array(text.utf8), format: .jsonLines)
    let result = HistoryVerdict(history, .register, models: ["linearizable"], Facts(), Budget())
    #expect(result.validity == .violated)
    let page = CheckReport(
      file: "a/h.jsonl", models: ["linearizable"], operations: 3, result: result, seconds: 0
    ).html(of: history, command: "again")
    #expect(page.contains("Violated: linearizable."))
    let data = try #require(
      page.split(separator: "application/json\">").last?.split(separator: "</script>").first)
    let object = try #require(
      try JSONSerialization.jsonObject(with: Data(data.utf8)) as? [String: Any])
    #expect(object["values"] as? [String] == ["\"<a>\"", "5000000000"])
    #expect(object["keys"] as? [String] == ["x"])
    let columns = try #require(Data(base64Encoded: object["columns"] as? String ?? ""))
    #expect(columns.suffix(3).contains(3) && columns.count == 3 * 21)
    #expect(!page.contains("\"<a>\""), "as text of the page")
  }

  /// Counts of elements, as an XML reader finds them.
  private final class Reader: NSObject, XMLParserDelegate {
    var elements: [String: Int] = [:]
    var messages: [String] = []
    func parser(
      _ parser: XMLParser, didStartElement name: String, namespaceURI: String?,
      qualifiedName: String?, attributes: [String: String] = [:]
    ) {
      elements[name, default: 0] += 1
      if name == "failure" { messages.append(attributes["message"] ?? "") }
    }
  }

  @Test func testCasesAreWellFormedAndSayWhatFailed() throws {
    var report = JUnitReport(replay: "splitbrain run t.yaml")
    for run in try Self.runs("linearizable: violated") { report.add(run) }
    let parser = XMLParser(data: Data(report.text.utf8))
    let reader = Reader()
    parser.delegate = reader
    #expect(parser.parse())
    #expect(reader.elements["testcase"] == 2 && reader.elements["failure"] == 1)
    #expect(reader.messages.first?.hasPrefix("linearizable (expected violated): ") == true)
    #expect(report.text.contains("replay: splitbrain run t.yaml --variant one --seed 1"))
    #expect(report.text.contains("tests=\"2\" failures=\"1\" errors=\"0\""))
  }

  /// Whatever failed is named, not the first alone.
  @Test func allThatFailedIsNamed() throws {
    var report = JUnitReport(replay: "splitbrain run t.yaml")
    report.add(try Self.runs("linearizable: violated, availability: < 1%")[0])
    let reader = Reader()
    let parser = XMLParser(data: Data(report.text.utf8))
    parser.delegate = reader
    #expect(parser.parse())
    let message = try #require(reader.messages.first)
    #expect(
      message.contains("linearizable (expected") && message.contains("availability (expected"),
      "\(message)")
  }
}
