// The report of `splitbrain-live run` as text, JSON and HTML: whether the real system confirms the simulation, both runs side by
// side, and the usual report of the real run.

import Analysis
import Checking
import Histories
import Reports
import ScenarioFile
import Simulation

extension LiveComparison {
  private static let width = 80
  private static let notReplayable =
    "This run was real and cannot be replayed. Its timing differs each time."
  /// Text lists the rows of a run that has at most this many in a region.
  private static let mostRows = 12
  /// The metrics of the short report.
  private static let mainMetrics: Set<String> = [
    "rto", "rpo", "availability", "throughput", "lost-acknowledged-writes", "discarded-writes",
    "lost-updates", "read-p50", "read-p99", "write-p50", "write-p99", "stale-reads",
  ]

  private var headline: String {
    let result =
      switch status {
      case .confirmed: "confirmed on \(system)"
      case .differs: "\(system) differs from the prediction"
      case .inconclusive: "inconclusive on \(system)"
      }
    let caveat: String =
      isTranslated
      ? ", with SQL translated from SQLite's dialect"
      : observesOnlyFinalState ? ", but lost writes and lost updates could not be checked" : ""
    return Escape.terminal("\(scenario.title): \(result)\(caveat)")
  }

  /// The sentences that support the headline.
  private var findings: [String] {
    switch status {
    case .differs: return differences
    case .inconclusive:
      return unchecked.map { "\($0.name) could not be checked: \($0.verdict.explanation)" }
        + real.run.complaints
    case .confirmed:
      let violated = checks.filter { $0.predicted.verdict.validity == .violated }.map(\.real.name)
      let names = real.run.violatedGuarantees.map(\.name).filter(violated.contains)
      let links = real.stoppedLinks
      return [
        names.isEmpty
          ? "Every promised and expected check has the predicted verdict."
          : "Violated, as predicted: \(Phrase.list(names, most: 3)).",
        links.isEmpty || links != predicted.stoppedLinks
          ? nil : "Replication stopped, as predicted: \(Phrase.list(links)).",
        comparesRows ? "Every region holds the predicted rows." : nil,
        procedure.map { "\(Phrase.count($0.completed, "step")) of the operator ran as printed." },
      ].compactMap(\.self)
    }
  }

  private var timing: String {
    withheld.map { "Latencies are withheld: \($0)." }
      ?? "99 % of the timers fired within \(timeText(lateness.seconds))."
  }

  // MARK: Tables

  private func checkRows(listsAll: Bool) -> [[String]] {
    checks.filter { real, predicted in
      listsAll || differ(real, predicted)
        || predicted.subject != .evidence && real.verdict.validity != .unknown
          && (predicted.basis != .observed || real.verdict.validity == .violated)
    }.map { real, predicted in
      let note = !differ(real, predicted) ? "" : isDecisive(predicted) ? "differs" : "not promised"
      return [real.name, real.verdict.validity.rawValue, predicted.verdict.validity.rawValue, note]
    }
  }

  private func metricRows(listsAll: Bool) -> [[String]] {
    metrics.filter { listsAll || Self.mainMetrics.contains($0.name) && $0.real != nil }.map {
      let error = $0.error.map {
        ($0 > 0 ? "+" : $0 < 0 ? "-" : "") + fixed(abs($0) * 100, 1) + " %"
      }
      return [
        $0.name, $0.real.map($0.measure.text) ?? "unknown",
        $0.predicted.map($0.measure.text) ?? "unknown", error ?? "",
      ]
    }
  }

  /// The real rows of a scripted run, if they are few. Regions with the same rows share a line.
  private var tableRows: [[String]] {
    guard comparesRows,
      real.regions.allSatisfy({ $0.tables.flatMap(\.rows).count <= Self.mostRows })
    else { return [] }
    // After DDL, the regions can have different tables.
    return real.regions.flatMap { $0.tables.map(\.table.name) }.distinct.flatMap {
      table -> [[String]] in
      let texts: [String] = real.regions.map { region in
        region.tables.first { $0.table.name == table }?.rows.map(RegionRows.text).joined(
          separator: " ") ?? "no such table"
      }
      let name: String = Escape.terminal(table)
      guard texts.distinct.count > 1 else {
        return texts[0].isEmpty ? [] : [[name, "every region", texts[0]]]
      }
      return zip(real.regions, texts).map { [name, $0.region, $1.isEmpty ? "no rows" : $1] }
    }
  }

  // MARK: Formats

  /// The whole text, ending in a newline.
  package func text(details: Bool) -> String {
    func wrapped(_ line: String) -> [String] { TextTable.wrapped(line, width: Self.width) }
    func table(_ head: [String], _ rows: [[String]]) -> [String] {
      rows.isEmpty ? [] : TextTable.lines([head] + rows).map { "  " + $0 } + [""]
    }
    var lines = wrapped(headline) + findings.flatMap { wrapped("  " + $0) } + [""]
    lines += table(["check", "real", "predicted"], checkRows(listsAll: details))
    lines += table(["metric", "real", "predicted", "error"], metricRows(listsAll: details))
    lines += tableRows.flatMap { wrapped("  \($0[0]) in \($0[1]): \($0[2])") }
    lines += (tableRows.isEmpty ? [] : [""]) + wrapped("  " + timing)
    lines += wrapped("  " + Self.notReplayable) + ["", ""]
    let report =
      details
      ? RunReport.details(of: real.run, replay: "")
      : RunReport([(real.run, nil)], replay: "").text()
    // A difference from the prediction sets the exit status, whatever the real run's own verdict is.
    let difference = Conclusion(.violated, because: "the real run differs from the prediction")
    return lines.joined(separator: "\n") + report
      + (status == .differs ? difference.line(TextStyle()) + "\n" : "")
  }

  package var json: JSON {
    func side(_ side: Side) -> JSON {
      let links = (side.run.sql?.stoppedLinks ?? []).map { [$0.from, $0.to] }.distinct
        .sorted { $0.lexicographicallyPrecedes($1) }
      return .object([
        ("rows", .object(side.regions.map { ($0.region, $0.json) })),
        (
          "stoppedLinks",
          .array(links.map { .object([("from", .string($0[0])), ("to", .string($0[1]))]) })
        ),
        ("run", JSONReport.object(side.run)),
      ])
    }
    let verdicts = checks.map { real, predicted -> (String, JSON) in
      let values = [("real", real), ("predicted", predicted)]
      return (real.name, .object(values.map { ($0, .string($1.verdict.validity.rawValue)) }))
    }
    let values = metrics.map { metric -> (String, JSON) in
      let fields: [(String, JSON)] = [
        ("real", JSONMetric(metric.real).json), ("predicted", JSONMetric(metric.predicted).json),
        ("error", JSONMetric(metric.error).json), ("unit", .string(metric.measure.unit.name)),
      ]
      return (metric.name, .object(fields))
    }
    return ToolVersion.object(
      "live-run",
      [
        ("scenario", .string(scenario.name)),
        ("variant", scenario.variant.map(JSON.string) ?? .null), ("seed", .seed(real.run.seed)),
        ("system", .string(system)), ("replayable", .bool(false)),
        ("status", .string(status.rawValue)), ("translated", .bool(isTranslated)),
        ("differences", .array(differences.map(JSON.string))),
        (
          "procedure",
          procedure.map {
            .object([
              ("steps", .count($0.steps)), ("completed", .count($0.completed)),
              ("failure", .optional($0.failure)),
            ])
          } ?? .null
        ),
        ("rowsCompared", .bool(comparesRows)), ("timerLatenessSeconds", .number(lateness.seconds)),
        ("latenciesWithheld", withheld.map(JSON.string) ?? .null), ("checks", .object(verdicts)),
        ("metrics", .object(values)), ("real", side(real)), ("predicted", side(predicted)),
      ])
  }

  /// One page for the variants of a scenario.
  package static func page(_ all: [LiveComparison], command: String) -> String {
    RunReport.html(
      ofRealRuns: all.map { ($0.real.run, $0.series) },
      lead: all.map { $0.headline + "." }.joined(separator: " "),
      opening: all.map(\.markup).joined(), command: command, reproducibility: notReplayable)
  }

  private var markup: Markup {
    let parts: [Markup] = [
      .list((findings + [timing]).map { Markup(text: $0) }),
      .table(["Check", "Real", "Predicted", "Note"], text: checkRows(listsAll: false)),
      .numbers(.table(["Metric", "Real", "Predicted", "Error"], text: metricRows(listsAll: true))),
      .table(["Table", "Region", "Real rows"], text: tableRows),
    ]
    return .section(headline, parts.joined())
  }
}
