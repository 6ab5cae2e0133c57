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
  package func text(_ style: TextStyle = TextStyle(showsDetails: true)) -> String {
    document(hasCharts: false).text(style)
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

  private var conclusion: Conclusion {
    comparison.wasInterrupted
      ? Conclusion(
        .unknown, because: "the comparison was interrupted, so its results are incomplete")
      : opening.conclusion(comparison.verdict)
  }

  private var decisionReport: DecisionReport? {
    guard comparison.hasRequirements else { return nil }
    var report = DecisionReport(comparison, Decision(comparison.candidates), [], file: file)
    (report.opening, report.conclusion) = (opening, conclusion)
    return report
  }

  private func document(command: String = "", about: String = "", hasCharts: Bool) -> Document {
    let decision = Decision(comparison.candidates)
    let decides: Bool = comparison.hasRequirements && !comparison.wasInterrupted
    let answer =
      decides
      ? [decision.reason] + DecisionScope(comparison, decision).limitsOfAnswer : []
    // The scorecard has the broken invariants.
    let unsound = decision.entries.compactMap { entry -> String? in
      guard let run = entry.flawed else { return nil }
      let flaws = run.evidence.flaws.filter { $0.kind != .breaksInvariant }.map(\.text)
      return flaws.isEmpty ? nil : "\(entry.candidate.name) \(Phrase.list(flaws)) \(run.occasion)."
    }
    let scorecard: ScoreTable = opening
    let featured: DesignScore? =
      scorecard.designs.isEmpty ? nil : scorecard.designs[scorecard.featuredDesign]
    let harms: [Harm] = featured.map(scorecard.harms) ?? []
    let worst: String? = harms.first { $0.kind == harms.worst }?.sentence
    let limits: [String] = scorecard.designs.flatMap(\.unmetLimits).map(\.sentence)
    var sections: [Document.Section] = [
      .init("", .main, [.html(hasCharts ? metrics : "")]),
      .init("", .main, [.list(answer + comparison.caveats)]), scorecard.caveats,
      .init("", .main, [.list([worst].compactMap(\.self) + unsound + limits)]).ranked(1),
      .init("", .main, [.list(comparison.presetLabels)]).ranked(2), scorecard.unforbiddenHarm,
      scorecard.findings, .init("Failed checks", .detail, [.list(comparison.failedChecks)]),
    ]
    if comparison.hasMatrix {
      sections.append(FailureMatrix(decision, file: file).section(.detail))
    }
    if hasCharts {
      sections +=
        [standings]
        + Document.Section.figures(["Cost breakdown": Self.costChart(comparison.candidates) + costs]
        )
    }
    sections += results
    if !hasCharts { sections.append(Document.Section("Prices", .detail, [.list(priceNotes)])) }
    var document = Document(
      title: "\(comparison.name): design comparison",
      headline: decides ? decision.headline : "",
      verdict: comparison.wasInterrupted ? .unknown : decision.verdict,
      about: about, sections: sections, scope: Phrase.seeds(comparison.seeds),
      command: command)
    document.scorecard = scorecard
    document.conclusion = conclusion
    document.replay = replay(ofWorstIn: featured)
    document.limitLines(to: 24, designs: comparison.candidates.count)
    return document
  }

  /// The command that replays the first violation of a design.
  private func replay(ofWorstIn score: DesignScore?) -> String? {
    guard let score, let design = comparison.candidates.first(where: { $0.name == score.name })
    else { return nil }
    let failed: Sample? = design.allSamples.first { !$0.failedChecks.isEmpty }
    let harmed: Sample? = design.allSamples.first { $0.score.harms.worst?.severity == .violated }
    return (failed ?? harmed).flatMap { design.replay(file: file, $0) }?.command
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
    return .figures(Array(figures.prefix(6)))
      + Chart.footnote(figures.isEmpty ? "" : RowChart.distributionKey)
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
