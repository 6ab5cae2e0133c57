// The comparison page, and the sections that it shares with the decision report.

import Analysis
import Checking
import Experiments
import ScenarioFile

extension Comparison {
  /// The scenario's description.
  package var about: String { candidates.first?.scenario.about ?? "" }
}

extension ComparisonTable {
  /// Returns the whole page. If the scenario has requirements, it is the decision report without the sensitivity section.
  ///
  /// - Parameter command: The command that reproduces the page, or empty.
  package func html(command: String, about: String = "") -> String {
    if comparison.hasRequirements {
      return DecisionReport(comparison, Decision(comparison.candidates), [], file: file)
        .html(command: command, about: about)
    }
    let matrix = FailureMatrix(Decision(comparison.candidates), file: file)
    let tradeOffs = TradeOffCharts(comparison: comparison, decision: nil).figures
    let sections: [Markup] = [
      strengthsSection, comparison.hasMatrix ? matrix.section.markup : "",
      .section(
        "Trade-offs", tradeOffs.isEmpty ? "" : .paragraph(TradeOffCharts.key) + .figures(tradeOffs)),
      .section("Metrics by design", metrics),
      .section("Cost breakdown", Self.costChart(comparison.candidates) + costs),
      .section("Full results", results),
    ]
    return Page(
      title: "\(comparison.name): design comparison", about: about,
      lead: (comparison.failedChecks.prefix(1) + comparison.strengths).joined(separator: " "),
      body: sections.joined(), command: command,
      reproducibility:
        "Each seed gives all designs the same clients and faults, and the same result on every machine.",
      assets: ["designs.css"]
    ).text
  }

  /// The parts of the comparison page that the decision page folds away.
  var pageSections: [Document.Section] {
    [("Cost breakdown", costs), ("Metrics by design", metrics), ("Full results", results)].map {
      Document.Section($0, .detail, [.html($1)])
    }
  }

  private var strengthsSection: Markup {
    func cell(_ names: [String], _ value: String) -> Markup {
      "<strong>\(value)</strong><small>\(Phrase.list(names))</small>"
    }
    let rows = comparison.standings.map { standing -> [Markup] in
      let unranked = Phrase.list(standing.unranked)
      let note: Markup = unranked.isEmpty ? "" : "<small>Unknown for \(unranked)</small>"
      return [
        "\(MetricText.heading(standing.measure))\(note)",
        cell(standing.best.names, standing.best.value),
        cell(standing.worst.names, standing.worst.value),
      ]
    }
    let basis =
      "Simulated \(comparison.scope). The scenario has no requirements, so no design is recommended."
    let facts =
      [basis] + comparison.failedChecks + comparison.dataLoss + comparison.caveats
      + comparison.presetLabels
    let table = Markup.table(["Metric (median)", "Best", "Worst"], rows: rows)
    return .section(
      "Summary", "\(Markup.list(facts.map { Markup(text: $0) }))<div class=\"data\">\(table)</div>")
  }

  /// A chart for each key metric. Metrics with one value for all designs and seeds share a sentence.
  private var metrics: Markup {
    var figures: [Markup] = []
    var constant: [String] = []
    for measure in comparison.keyMetrics {
      let designs = comparison.candidates.map {
        (name: $0.name, spread: $0.spread(measure), isBillComplete: $0.isBillWhole)
      }
      let values = Set(designs.flatMap(\.spread.values))
      if values.count == 1, designs.allSatisfy({ $0.spread.missing == 0 }) {
        let isComplete = designs.allSatisfy(\.isBillComplete)
        let value = MetricText.value(values.first, measure, isBillComplete: isComplete)
        constant.append("\(MetricText.name(measure)) \(value)")
      } else {
        let limit = comparison.requiredLimit(of: measure)
        figures.append(RowChart(distributionOf: measure, designs: designs, limit: limit).figure)
      }
    }
    let same =
      constant.isEmpty
      ? "" : "The same for every design and seed: \(constant.joined(separator: ", "))."
    return .paragraph(figures.isEmpty ? "" : RowChart.distributionKey)
      + .figures(Array(figures.prefix(6)))
      + .details("More metrics", .figures(Array(figures.dropFirst(6)))) + .paragraph(same)
  }

  private var results: Markup {
    let rows = ComparisonRows(comparison: comparison)
    let head = ["Result"] + comparison.candidates.map(\.name)
    let groups = rows.groups.map { group -> Markup in
      let lines = group.rows.map { row -> [Markup] in
        let label: Markup =
          row.isDetail ? "<span class=\"detail\">\(row.label)</span>" : "\(row.label)"
        return [label] + row.cells.map(Self.markup)
      }
      return .details(group.title, "<div class=\"data\">\(Markup.table(head, rows: lines))</div>")
    }
    let replays = violations.map { design, seed, checks -> Markup in
      let command = design.replayCommand(file: file, seed: seed)
      let replay: Markup = command.map { "<pre class=\"replay\">\($0)</pre>" } ?? ""
      return
        "<strong>\(design.name)</strong>, seed \(seed): \(checks.joined(separator: ", "))\(replay)"
    }
    return """
      \(Markup.paragraph(rows.notes.joined(separator: " ")))\(groups)
      \(Markup.details("Violations and their seeds", .list(replays)))
      \(Markup.definitions(of: rows.metrics))
      """
  }

  private static func markup(_ cell: ComparisonRows.Cell) -> Markup {
    let notes = [
      cell.range, cell.note.map { "on \($0)" },
      cell.isUnexpected ? "not as promised or expected" : nil,
    ]
    let verdict = cell.isUnexpected ? Validity.violated : cell.verdict
    let text = verdict.map { Markup.badge(cell.text, $0) } ?? Markup(text: cell.text)
    return text
      + notes.compactMap { $0 }.map { note -> Markup in "<small>\(note)</small>" }.joined()
  }
}

extension Markup {
  /// The definitions of metrics, collapsed.
  static func definitions(of metrics: [Measure]) -> Markup {
    let entries = metrics.map { measure -> Markup in
      "<dt>\(MetricText.heading(measure)) <code>\(measure.name)</code></dt><dd>\(measure.definition)</dd>"
    }
    return entries.isEmpty
      ? "" : details("Definitions", "<dl class=\"definitions\">\(entries)</dl>")
  }
}
