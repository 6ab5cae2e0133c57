// The decision report: the recommended design and its reason, the requirements matrix, and the evidence behind them.

import Analysis
import Checking
import Experiments
import ScenarioFile

extension DecisionReport {
  /// Returns the whole page.
  ///
  /// - Parameter command: The command that reproduces the page, or empty.
  package func html(command: String, about: String = "") -> String {
    let table = ComparisonTable(comparison, file: file)
    let sections: [Markup] = [
      recommendation, requirementsSection,
      TradeOffCharts(comparison: comparison, decision: decision).section, sensitivitySection,
    ]
    return table.page(
      title: "\(comparison.name): design decision", lead: "\(decision.headline) \(decision.reason)",
      summary: sections.joined(), command: command, about: about)
  }

  /// The recommended design's main metrics, and the facts that qualify the recommendation.
  private var recommendation: Markup {
    let counts = [
      (decision.ranking.count, "passed"), (decision.ruledOut.count, "ruled out"),
      (decision.open.count, "inconclusive"),
    ].filter { $0.0 > 0 }.map { "\($0.0) \($0.1)" }
    let basis =
      "Simulated \(comparison.scope): \(Phrase.list(counts)). A design passes if it meets "
      + "every requirement on every seed."
    let facts =
      [basis] + decision.reservations + sensitivitySummary + comparison.failedChecks
      + comparison.caveats
    let list = Markup.list(facts.map { Markup(text: $0) })
    guard let winner = decision.winner else { return .section("Summary", list) }
    let metrics: [Measure] = [.cost, .rto, .rpo, comparison.latencyMetrics.writes, .availability]
    let tiles = metrics.filter(comparison.isMeasured).map { measure -> Markup in
      let range = MetricText.range(of: winner.spread(measure), measure)
      return """
        <div><dt>\(Self.tileTitle(measure))</dt>\
        <dd>\(MetricText.median(measure, of: winner))\(Self.small(range))</dd></div>
        """
    }
    let key = Chart.footnote("Medians for \(winner.name), with the range over the seeds.")
    return .section("Summary", "<dl class=\"tiles\">\(tiles)</dl>\(key)\(list)")
  }

  private static func tileTitle(_ measure: Measure) -> String {
    switch measure {
    case .steadyWriteP99: "Write p99 before faults"
    case .availability: "Availability during the test"
    default: MetricText.heading(measure)
    }
  }

  private static func small(_ text: String?) -> Markup {
    guard let text else { return "" }
    return "<small>\(text)</small>"
  }

  private var requirementsSection: Markup {
    let requirements = decision.requirements
    let entries = decision.ranking + decision.open + decision.ruledOut
    let rows = entries.enumerated().map { rank, entry -> [Markup] in
      let cost = comparison.isMeasured(.cost) ? entry.candidate.spread(.cost).median : nil
      let price = cost.map { _ in MetricText.median(.cost, of: entry.candidate) }
      let name: Markup = """
        <strong>\(entry.candidate.name)</strong>\
        <small>\(status(entry, rank: rank))\(price.map { " · \($0)" + (cost == 0 ? "" : " a month") } ?? "")</small>
        """
      return [name] + requirements.map { cell(entry, $0) }
    }
    let matrix = Markup.table(["Design"] + requirements.map(\.text), rows: rows)
    let key =
      "Values are from the worst seed, with the margin to the limit. "
      + (decision.ranking.count > 1 ? decision.rankingRule : "")
    return .section(
      "Requirements",
      """
      <div class="data matrix">\(matrix)</div>\(Chart.footnote(key))
      \(Markup.details("Why designs are ruled out, with seeds to replay", reasons(decision.ruledOut)))
      \(Markup.details("Why designs are inconclusive", reasons(decision.open)))
      """)
  }

  private func status(_ entry: Decision.Entry, rank: Int) -> Markup {
    switch entry.verdict {
    case .holds: .badge(rank == 0 ? "Recommended" : "Passes, rank \(rank + 1)", .holds)
    case .unknown: .badge("Inconclusive", .unknown)
    case .violated: .badge(entry.broken == nil ? failure(entry) : "Failed a check", .violated)
    }
  }

  /// Says how many requirements a design fails, because a phone shows only the first columns.
  private func failure(_ entry: Decision.Entry) -> String {
    let failed = entry.findings.count { $0.verdict == .violated }
    return "Fails \(failed) of \(entry.findings.count)"
  }

  private func cell(_ entry: Decision.Entry, _ requirement: Requirement) -> Markup {
    guard let finding = entry.finding(for: requirement) else { return "not required" }
    let value = entry.worstValue(finding)
    switch finding.verdict {
    case .holds:
      let survived =
        requirement.subject == .survivesRegion
        ? "loss of \(Phrase.list(entry.failedRegions))" : nil
      return .badge("✓ \(value ?? "met")", .holds) + Self.small(finding.marginText ?? survived)
    case .violated:
      return .badge("✗ \(value ?? "failed")", .violated) + Self.small(finding.marginText)
        + Self.small("on \(entry.violatingSeeds(finding))")
    case .unknown:
      return .badge("unknown", .unknown) + Self.small(finding.obstacle)
    }
  }

  private func reasons(_ entries: [Decision.Entry]) -> Markup {
    entries.map { entry -> Markup in
      let replays = entry.replayCommands(file: file).joined(separator: "\n")
      let commands: Markup = replays.isEmpty ? "" : "<pre class=\"replay\">\(replays)</pre>"
      let list = Markup.list(entry.shortcomings.map { Markup(text: $0.text) })
      return "<h3>\(entry.candidate.name)</h3>\(list)\(commands)"
    }.joined()
  }
}
