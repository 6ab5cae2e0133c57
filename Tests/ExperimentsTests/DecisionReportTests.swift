// The text, the Markdown record and the page of a decision.

import Splitbrain
import TestSupport
import Testing

@Suite struct DecisionReportTests {
  private static let text =
    threeRegions + """
      strategy: {kind: crdt, lag: 2s}
      failures: [region]
      requirements: {rpo: 1s, steady-write-p99: 500ms}
      variants:
        - {name: active-active with a long lag, strategy.lag: 3s}
        - {name: "short | lag <b>"}
        - {name: third, strategy.lag: 2500ms}
        - {name: fourth, strategy.lag: 2600ms}
        - {name: fifth, strategy.lag: 2700ms}
      """
  private static let comparison = try? compare(text, ["regions=[a, b]", "workload.rate=2/s"])

  private func report() throws -> DecisionReport {
    let comparison = try #require(Self.comparison)
    return DecisionReport(comparison, comparison.decision, [], file: "designs.yaml")
  }

  @Test(.slow) func theTextFits80ColumnsAndNamesTheNearestDesign() throws {
    let lines = try report().text(TextStyle(width: 80, showsDetails: true)).split(separator: "\n")
    #expect(lines.allSatisfy { $0.count <= 80 }, "\(lines.filter { $0.count > 80 })")
    #expect(lines[1] == "No design meets every rule.")
    #expect(
      lines[2].hasPrefix(
        "The nearest is short | lag <b>. It fails rpo <= 1s ("))
  }

  @Test(.slow, arguments: [40, 80, 200])
  func theSummaryFitsItsLinesAndColoursChangeNothingElse(width: Int) throws {
    let plain = try report().text(TextStyle(width: width))
    #expect(plain.count { $0 == "\n" } <= 32 && plain.contains("\nFAILED: "))
    let coloured = try report().text(TextStyle(width: width, isColored: true))
    #expect(coloured.contains("\u{1b}[31mFAIL"))
    #expect(coloured.replacing(/\u{1b}\[\d+m/, with: "") == plain)
  }

  @Test(.slow) func thePageHasABannerTheMatrixAndChartsBeforeTheFoldedRest() throws {
    let page = try report().html(command: "")
    #expect(page.contains("ruled out. No design meets every rule.</p>"))
    let headings = page.matches(of: /<h2>([^<]*)/).map { String($0.1) }
    #expect(
      headings == [
        "Designs against failures", "The designs",
        "Why each design is ruled out", "Assumed", "Details",
      ])
    let open = page[..<(try #require(page.firstRange(of: "<h2>Details"))).lowerBound]
    // These designs have no bills.
    #expect(open.matches(of: /<figure>/).count == 1 && open.contains(">third (region)"))
    #expect(
      open.matches(of: /<figure class="timeline">/).count == 5 && open.contains("lag: 2500ms"))
    #expect(page.contains(/cell=region:b\S* --seed 1/) && !page.contains("<b>"))
  }

  @Test(.slow) func theRecordHasRectangularTables() throws {
    let blocks = try report().markdown(command: "splitbrain decide").split(separator: "\n\n")
    let tables = blocks.filter { $0.hasPrefix("|") }.map { $0.split(separator: "\n") }
    let widths = tables.map { Set($0.map { $0.replacing("\\|", with: "").count { $0 == "|" } }) }
    #expect(widths == [[4], [6], [5], [5], [4]])
  }
}
