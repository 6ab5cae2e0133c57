// A comparison as a document, and the sections that it shares with the decision report.

import Analysis
import Checking
import Experiments
import ScenarioFile

extension Comparison {
  /// The scenario's description.
  package var about: String { candidates.first?.scenario.about ?? "" }
}

extension ComparisonTable {
  package func text(_ style: TextStyle = TextStyle()) -> String {
    document(hasCharts: false).text(
      TextStyle(width: style.width, isColored: style.isColored, showsDetails: true))
  }

  /// With requirements, it is the decision record.
  ///
  /// - Parameter command: The command that reproduces it, or empty.
  package func markdown(command: String) -> String {
    decisionReport?.markdown(command: command)
      ?? document(command: command, hasCharts: false).markdown
  }

  /// With requirements, it is the decision report without the sensitivity section.
  package func html(command: String, about: String = "") -> String {
    decisionReport?.html(command: command, about: about)
      ?? document(command: command, about: about, hasCharts: true).html
  }

  private var opening: ScoreTable { comparison.decidedScoreTable }

  private var decisionReport: DecisionReport? {
    guard comparison.hasRequirements else { return nil }
    var report = DecisionReport(comparison, Decision(comparison.candidates), [], file: file)
    report.opening = opening
    return report
  }

  private func document(command: String = "", about: String = "", hasCharts: Bool) -> Document {
    let decision = Decision(comparison.candidates)
    let decides: Bool = comparison.hasRequirements && !comparison.wasInterrupted
    let unfinished: String =
      comparison.wasInterrupted ? "Interrupted: these results are incomplete." : ""
    let answer =
      decides
      ? [decision.reason] + DecisionScope(comparison, decision).limitsOfAnswer : []
    // The scorecard has the broken invariants.
    let unsound = decision.entries.compactMap { entry -> String? in
      guard let run = entry.flawed else { return nil }
      let flaws = run.evidence.flaws.filter { $0.kind != .breaksInvariant }.map(\.text)
      return flaws.isEmpty ? nil : "\(entry.candidate.name) \(Phrase.list(flaws)) \(run.occasion)."
    }
    let facts = [
      answer, unsound, comparison.failedChecks, comparison.caveats, comparison.presetLabels,
    ]
    var sections = [Document.Section("", .main, [.list(Array(facts.joined()))])]
    if comparison.hasMatrix { sections.append(FailureMatrix(decision, file: file).section) }
    if hasCharts {
      sections +=
        [standings]
        + Document.Section.figures([
          "Metrics by design": metrics,
          "Cost breakdown": Self.costChart(comparison.candidates) + costs,
        ])
    }
    sections += results
    if !hasCharts { sections.append(Document.Section("Prices", .detail, [.list(priceNotes)])) }
    var document = Document(
      title: "\(comparison.name): design comparison",
      headline: decides ? decision.headline : unfinished,
      verdict: comparison.wasInterrupted ? .unknown : decision.verdict,
      about: about, sections: sections, scope: "\(comparison.name): \(comparison.scope)",
      command: command)
    document.scorecard = opening
    return document
  }

  /// The parts of the comparison page that the decision page folds away.
  var pageSections: [Document.Section] {
    [
      .init("Cost breakdown", .detail, [.html(costs)]),
      .init("Metrics by design", .detail, [.html(metrics)]),
    ] + results
  }

  private var standings: Document.Section {
    let rows = comparison.standings.map { standing -> [Document.Cell] in
      let note = standing.unranked.isEmpty ? nil : "Unknown for \(Phrase.list(standing.unranked))"
      return [Document.Cell(MetricText.heading(standing.measure), notes: [note])]
        + [standing.best, standing.worst].map {
          Document.Cell($0.value, notes: [Phrase.list($0.names)])
        }
    }
    let excluded: [String] = comparison.ruleBreakers
    let exclusion: String =
      excluded.isEmpty ? "" : "Not ranked because of a broken rule: \(Phrase.list(excluded)). "
    return Document.Section(
      "Summary", .main,
      [
        .table(head: ["Metric (median)", "Best", "Worst"], rows: rows),
        .note(exclusion + "The scenario has no requirements, so no design is recommended."),
      ])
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

  private var results: [Document.Section] {
    let rows = ComparisonRows(comparison: comparison)
    let groups = rows.groups
    let names = comparison.candidates.map(\.name)
    let table = groups.flatMap {
      [([$0.title] + names.map { _ in "" }).map { Document.Cell($0) }] + $0.rows.flatMap(Self.cells)
    }
    let isMarked = groups.contains { $0.rows.contains { $0.cells.contains(where: \.isUnexpected) } }
    let notes =
      (isMarked
        ? ["(!) contradicts a promise of the strategy or an expectation of the scenario."] : [])
      + rows.notes + ["For a definition, run: \(ReplayLine.tool) explain NAME"]
    let replays = violations.flatMap { design, seed, checks -> [Document.Block] in
      [
        .paragraph("\(design.name), seed \(seed): \(checks.joined(separator: ", "))"),
        .replays([design.replay(file: file, cell: nil, seed: seed)].compactMap(\.self)),
      ]
    }
    return [
      Document.Section(
        "Full results", .detail,
        [
          .table(head: ["result"] + names, rows: table), .list(notes),
          .html(.definitions(of: rows.metrics)),
        ]),
      Document.Section("Violations", .detail, replays),
    ]
  }

  /// Returns a row, and another for its notes, which keeps the columns narrow.
  private static func cells(of row: ComparisonRows.Row) -> [[Document.Cell]] {
    let values = row.cells.map {
      Document.Cell(
        $0.text + ($0.isUnexpected ? " (!)" : ""), $0.isUnexpected ? .violated : $0.verdict,
        notes: [$0.range])
    }
    let notes = row.cells.map { Document.Cell($0.note.map { "on \($0)" } ?? "") }
    return [[Document.Cell((row.isDetail ? "    " : "  ") + row.label)] + values]
      + (notes.allSatisfy(\.text.isEmpty) ? [] : [[Document.Cell("")] + notes])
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
