// A decision as a document: the recommendation, the failure matrix, the evidence for each requirement, and the limits of the answer.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// A decision with its sensitivity search.
package struct DecisionReport {
  package let comparison: Comparison
  package let decision: Decision
  package let flips: [Flip]
  /// The scenario's file, for replay commands. Empty if there is no file.
  package let file: String
  /// Whether closed forms give the sensitivity, because no search was asked for.
  package var estimatesSensitivity: Bool = false
  /// The scorecard with which `compare` opens. In `decide`, the matrix has the rules.
  var opening: ScoreTable?
  /// The verdict of `compare`, whose exit status does not depend on the recommendation.
  var conclusion: Conclusion?

  package init(_ comparison: Comparison, _ decision: Decision, _ flips: [Flip], file: String) {
    self.comparison = comparison
    self.decision = decision
    self.flips = flips
    self.file = file
  }

  package var scope: DecisionScope { DecisionScope(comparison, decision) }

  package func text(_ style: TextStyle) -> String {
    document(hasCharts: false).text(style)
  }

  /// - Parameter command: The command that reproduces the report, or empty.
  package func markdown(command: String) -> String {
    document(command: command, about: comparison.about, hasCharts: false).markdown
  }

  package func html(command: String, about: String = "") -> String {
    document(command: command, about: about, hasCharts: true).html
  }

  private func document(command: String = "", about: String = "", hasCharts: Bool) -> Document {
    let matrix = FailureMatrix(decision, file: file)
    let answer: [String] =
      scope.premises + scope.limitsOfAnswer + decision.reservations + sensitivitySummary
    let facts: [String] =
      (decision.winner == nil ? otherAdvice + answer : answer + otherAdvice) + scope.seeds
      + comparison.caveats
    let charts =
      hasCharts ? DecisionCharts(comparison: comparison, decision: decision).sections : []
    let sections: [[Document.Section]] = [
      [.init("", .main, [.paragraph(([reason] + decision.tradeOffs).joined(separator: " "))])],
      [matrix.section(opening == nil ? .main : .detail)], Array(charts.prefix(1)),
      [
        .init("", .main, [.gap, .list(facts)]).ranked(2), opening?.caveats ?? .init("", .main, []),
        opening?.findings ?? .init("", .main, []),
        reasons("Inconclusive", decision.open).ranked(1),
        reasons("Ruled out", decision.ruledOut).ranked(1),
        DesignParts.section(of: decision.ordered.map(\.candidate), hasCharts ? .main : .detail),
        year(isOnPage: hasCharts),
      ], Array(charts.dropFirst()),
      hasCharts ? [.init("Assumed", .main, [.list(scope.assumed)])] : [],
      [
        presetOfWinner.ranked(3), evidenceOfWinner, adviceSection, requirements,
        .init("Ranking", .detail, [.table(rankingRows), .note(rankingRule)]),
        .init("The bills", .detail, hasCharts ? [] : bills),
        .init("Normal operation at the real load", .detail, [.table(realLoadRows)]),
        .init("The busiest resource of each database", .detail, [.table(capacityRows)]),
        sensitivity(hasCharts: hasCharts),
        .init("Assumed", .detail, [.list(hasCharts ? [] : scope.assumed)]),
        .init("Not tested", .detail, [.list(scope.untested)]), presets,
      ],
      hasCharts ? [matrix.allCells] + ComparisonTable(comparison, file: file).pageSections : [],
    ]
    var document = Document(
      title: "\(comparison.name): design decision", headline: decision.headline,
      verdict: decision.verdict, about: about, sections: Array(sections.joined()),
      scope: "\(comparison.name): \(comparison.scope)", command: command)
    document.scorecard = opening
    document.conclusion = conclusion ?? decision.conclusion
    document.limitLines(to: 30, designs: comparison.candidates.count)
    document.assets = hasCharts && !decision.ruledOut.isEmpty ? RunFigures.chartAssets : []
    return document
  }

  // MARK: Requirements

  /// Returns a finding's verdict, its worst value, and its evidence or cause.
  private func cells(_ finding: Finding, of entry: Decision.Entry) -> [Document.Cell] {
    let cause = finding.verdict == .violated ? finding.cell?.shortTitle ?? finding.missedRuns : ""
    return [
      .init(decision: finding.verdict),
      .init(entry.worstValue(finding) ?? "", notes: [finding.marginText]),
      .init(finding.evidence?.text ?? cause),
    ]
  }

  private var evidenceOfWinner: Document.Section {
    let entry = decision.winner == nil ? nil : decision.ranking.first
    let rows = entry.map { entry in
      entry.findings.map { [Document.Cell($0.requirement.text)] + cells($0, of: entry).dropFirst() }
    }
    return Document.Section(
      "Evidence for \(entry?.candidate.name ?? "")", .detail,
      [.table(head: ["requirement", "worst", "evidence"], rows: rows ?? [])])
  }

  private var requirements: Document.Section {
    let groups = decision.requirements.map { requirement -> Document.Block in
      let rows = decision.ordered.compactMap { entry in
        entry.finding(for: requirement).map { [.init(entry.candidate.name)] + cells($0, of: entry) }
      }
      return .group(
        requirement.text, [.table(head: ["design", "verdict", "worst", "evidence"], rows: rows)])
    }
    let key =
      "Guaranteed: the strategy promises it under these failures. Observed: the runs had the chance "
      + "to break it, and did not. Stated by the vendor: it is not simulated. Assumed: it "
      + "rests on a value that the vendor does not state."
    return Document.Section("Requirements", .detail, groups + [.note(key)])
  }

  /// Designs that fall short in the same ways share their sentences.
  private func reasons(_ title: String, _ entries: [Decision.Entry]) -> Document.Section {
    let all = entries.map { (entry: $0, shortcomings: $0.shortcomings) }
    let blocks = all.map { $0.shortcomings.map(\.kind) }.distinct.flatMap {
      kinds -> [Document.Block] in
      let alike = all.filter { $0.shortcomings.map(\.kind) == kinds }
      let names = Phrase.list(alike.map(\.entry.candidate.name))
      let texts = kinds.indices.map { index in
        "\(names): \(Shortcoming.text(of: alike.map { $0.shortcomings[index] }))"
      }
      return texts.prefix(1).map(Document.Block.paragraph)
        + texts.dropFirst().map(Document.Block.note)
        + [.replays(alike.flatMap { $0.entry.replays(file: file) })]
    }
    return Document.Section(title, .summary, blocks)
  }

  // MARK: Presets

  /// The limits of the winner's preset, or else the basis of the other designs' presets.
  private var presetOfWinner: Document.Section {
    guard let use = decision.winner?.scenario.presetUse else {
      let lines = decision.ordered.compactMap { $0.candidate.scenario.presetUse?.line }.distinct
      return Document.Section("Presets", .summary, [.list(lines.map { $0 + "." })])
    }
    let limits = use.preset.limits.map { "Not modelled: \($0)." }
    return Document.Section(
      "Limits of its preset", .summary, [.list(["\(use.line).", limits].compactMap(\.self))])
  }

  /// Each preset's basis and limits, and the vendor's statements that requirements rest on.
  private var presets: Document.Section {
    let groups = decision.ordered.compactMap { entry -> Document.Block? in
      guard let use = entry.candidate.scenario.presetUse else { return nil }
      let used = entry.findings.flatMap { $0.evidence?.statements ?? [] }
      let statements = use.preset.vendor.statements.filter { used.contains($0.statement) }
      return .group(
        entry.candidate.name,
        [.list(([use.line] + use.preset.notes).map { $0 + "." } + statements.map(Preset.sentence))])
    }
    return Document.Section("Presets and vendors' statements", .detail, groups)
  }

  // MARK: Tables

  /// Normal operation at the real load. Empty unless the other runs are samples.
  private var realLoadRows: [[String]] {
    let designs = decision.ordered.map(\.candidate).filter { !$0.realLoadSamples.isEmpty }
    let rows = designs.map { design -> [String] in
      let runs = design.realLoadSamples
      func text(_ measure: Measure) -> String {
        runs.spread(measure).median.map { measure.text($0) } ?? "-"
      }
      let conflicts = runs.spread(.conflicts).median.map {
        Measure.throughput.text($0 / design.scenario.duration.seconds)
      }
      return [
        design.name, text(.throughput), text(.writeP99), conflicts ?? "-",
        percentText(runs.map(\.evidence.refusedShare).max() ?? 0),
      ]
    }
    return [["design", "throughput", "write p99", "conflicts", "aborted"]] + rows
  }

  /// Each design's bill by item. The page also has the prices and their sources.
  private var bills: [Document.Block] {
    decision.ordered.compactMap { entry in
      entry.candidate.medianBill.map { bill in
        let total: [String] = ["total", "", MetricText.median(.cost, of: entry.candidate)]
        let rows: [[String]] = bill.items.map(BillReport.cells).map { [$0[0], $0[1], $0[3]] }
        return .group(
          entry.candidate.name, [.table([["item", "quantity", "a month"]] + rows + [total])])
      }
    }
  }

  private var capacityRows: [[String]] {
    let rows = decision.ordered.compactMap { entry in
      entry.candidate.allSamples.compactMap(\.evidence.busiest).max {
        $0.utilisation < $1.utilisation
      }.map {
        [entry.candidate.name, $0.name, "\(fixed($0.utilisation * 100, 0)) %"]
      }
    }
    return [["design", "resource", "utilization"]] + rows
  }

  /// How each design's recovery times add up to its yearly downtime.
  private func year(isOnPage: Bool) -> Document.Section {
    let rows = decision.ordered.compactMap { entry in
      entry.candidate.yearlyDowntime.map { year -> [String] in
        let values = [
          Measure.errorTime.text(year.seconds), Measure.availability.text(year.availability),
        ]
        let largest = year.terms.max { $0.perYear * $0.seconds < $1.perYear * $1.seconds }.map {
          "\(Chart.number($0.perYear)) × \(Measure.rto.text($0.seconds)), \($0.failure)"
        }
        return [entry.candidate.name]
          + (year.unknownReason == nil ? values : ["unknown", "unknown"]) + [largest ?? "-"]
      }
    }
    let method =
      "Each failure adds how often it happens in a year, times the time for which the average "
      + "client cannot write. That time is the RTO if the failure affects all clients, and less if "
      + "it spares some."
    let head = ["design", "expected downtime", "availability", "largest part"]
    return Document.Section(
      "From RTO to the downtime of a year", isOnPage ? .main : .detail,
      rows.isEmpty ? [] : [.table([head] + rows), .note(method)])
  }

  /// The designs that pass, with the metrics that rank them.
  private var rankingRows: [[String]] {
    let metrics = Decision.order.filter(comparison.isMeasured)
    let rows = decision.ranking.enumerated().map { index, entry in
      ["\(index + 1). \(entry.candidate.name)"]
        + metrics.map { measure in
          let error = measure == .cost ? entry.candidate.medianBill?.error : nil
          return MetricText.median(measure, of: entry.candidate)
            + (error.map { " ± \(moneyText($0))" } ?? "")
        }
    }
    let names = metrics.map { $0 == .cost ? MetricText.name($0) : $0.name }
    return [["design"] + names] + rows
  }

  private var rankingRule: String { decision.ranking.isEmpty ? "" : decision.rankingRule }
}

extension Finding {
  /// "in 2 of 3 runs".
  var missedRuns: String {
    missed == 0 ? "in the search" : "in \(missed) of \(Phrase.count(runs, "run"))"
  }
}

extension CellName {
  /// "loss of us-east-1", for a table.
  fileprivate var shortTitle: String {
    switch faults {
    case _ where hasSkew: "clock skew"
    case .failure(let mode): mode.description
    case .normal: "real load"
    case .contention: "contention"
    case .own, .sample: "delays at their p95"
    }
  }
}
