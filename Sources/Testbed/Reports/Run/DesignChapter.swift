// The section of a run's report on one design: its events, its transactions and its counterexamples.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

struct DesignChapter {
  var showsTimeline: Bool = true
  /// Whether a violation that fails no check gets its counterexample too.
  var showsExample: Bool = true
  /// Whether the title names the design's harm again, as a page needs for a folded section.
  var repeatsHarm: Bool = false
  private let run: Run
  private let width: Int

  init(_ run: Run, width: Int) {
    self.run = run
    self.width = width
  }

  func section(_ prominence: Document.Prominence, _ figures: Markup) -> Document.Section {
    var blocks: [Document.Block] =
      run.preset.map { [.paragraph($0.line)] + $0.preset.notes.map(Document.Block.note) } ?? []
    if showsTimeline { blocks.append(timeline) }
    blocks.append(
      .list(
        (SQLReport(run).lines(listsAll: false) + run.requirementLines).map {
          String($0.trimmingPrefix("  "))
        }))
    blocks.append(.paragraph(overload))
    let wrong = run.checks.filter { $0.basis != .observed && $0.outcome != .holds }
    // A conflict has a section of its own, with its script.
    blocks += wrong.filter { !$0.isConflict }.flatMap(failure)
    if wrong.allSatisfy({ $0.verdict.anomalies.isEmpty }) { blocks += violations }
    let unfinished =
      run.unfinished.isEmpty ? [] : ["Did not quiesce: " + run.unfinished.joined(separator: "; ")]
    blocks += ([run.expectedSummary ?? ""] + unfinished).map(Document.Block.paragraph)
    // The terminal gets a node's last input and its stack trace on stderr.
    for lines in run.complaints.map({ $0.split(separator: "\n") }) {
      blocks.append(.paragraph(String(lines[0])))
      let rest: String = Escape.terminal(
        lines.dropFirst().joined(separator: "\n"), keepsLines: true)
      if !rest.isEmpty { blocks.append(.html("<pre>\(rest)</pre>")) }
    }
    if blocks.allSatisfy(\.isEmpty), wrong.isEmpty { blocks = [.paragraph("No check failed.")] }
    let strategy = run.designName == run.strategy ? "" : " (\(run.strategy))"
    let outcome = DesignScore(run)
    let isStated: Bool =
      !outcome.harms.isEmpty && outcome.requirementsVerdict == .holds
      && run.failureBesidesScorecard == nil
    let title =
      "\(run.designName)\(strategy)" + (isStated && !repeatsHarm ? "" : ": \(outcome.outcomeText)")
    return Document.Section(title, prominence, blocks + [.html(figures)])
  }

  private var timeline: Document.Block {
    let timeline = Timeline(run)
    let events = timeline.events.map { event -> Markup in
      "<li><span class=\"time\">\(timeline.time(of: event))</span> \(event.text)</li>\n"
    }
    func list(_ items: ArraySlice<Markup>) -> Markup {
      items.isEmpty ? "" : "<ol class=\"events\">\(items.joined())</ol>"
    }
    let rest = events.dropFirst(12)
    return .figure(
      timeline.lines().flatMap { TextTable.wrapped($0, width: width, indent: 11) },
      list(events.prefix(12)) + .details(Phrase.count(rest.count, "more event"), list(rest)))
  }

  /// The cause of lost service that no fault explains. The scorecard has its amount.
  private var overload: String {
    guard Measures.isOverloaded(run.measures.requests.unservedShare) else { return "" }
    let cause: String =
      run.measures.requests.isStrained
      ? "Overloaded: requests found no free client or got no response."
      : "Requests got no response without a fault, while the servers were idle."
    let advice =
      if run.measures["lock-waits"] ?? 0 > 0 {
        "Statements waited for locks, which can be the cause."
      } else if run.measures.requests.isStrained { "Add capacity, or lower the rate." } else {
        "Check the strategy's options and workload.timeout."
      }
    return "\(cause) Latency excludes them. \(advice)"
  }

  /// A check that failed or is inconclusive, with its counterexample.
  private func failure(_ check: Check) -> [Document.Block] {
    let wanted = check.expectation.isEmpty ? "" : " (expected \(check.expectation))"
    let reason =
      check.role == .invariant ? CheckRecord(check).reading.message : check.verdict.explanation
    let anomaly = check.verdict.anomalies.first
    if check.subject == .figure, let anomaly, anomaly.name == check.name,
      anomaly.explanation.count == 1
    {
      return [.paragraph("✗ \(check.name): \(anomaly.explanation[0].oneLine)\(wanted)")]
    }
    let end = check.verdict.reading?.course == .healed ? ". It held in the end" : ""
    // The last sentence of a self-contained counterexample is in the heading or the scorecard.
    let example = explanation(of: anomaly, dropping: anomaly?.isSelfContained == true ? 1 : 0)
    if check.role == .invariant, check.verdict.validity == .violated {
      return example.allSatisfy(\.isEmpty)
        ? []
        : [
          .paragraph(
            "Counterexample to \(check.name)\(end.isEmpty ? "" : ", which held in the end"):")
        ] + example
    }
    return [
      .paragraph(
        "\(check.outcome == .violated ? "✗" : "?") \(check.name): \(check.verdict.validity.rawValue)\(wanted): \(reason.oneLine)\(end)"
      )
    ] + example
  }

  /// One event often violates several guarantees, so at most one counterexample is shown.
  private var violations: [Document.Block] {
    let notable = run.violatedGuarantees.filter {
      $0.role != .other || $0.name == Guarantee.noLostWrites.rawValue
    }
    guard showsExample, let shown = notable.firstCounterexample else { return [] }
    return [.paragraph("Counterexample to \(shown.name):")] + explanation(of: shown.anomaly)
  }

  /// A long explanation loses its middle.
  private func explanation(of anomaly: Anomaly?, dropping last: Int = 0) -> [Document.Block] {
    let lines = TextTable.ends(of: anomaly?.explanation.dropLast(last) ?? [], first: 5, last: 4) {
      "... \($0) more lines (see --details)"
    }
    let table = InterleavingTable(anomaly?.interleaving ?? [])
    return [
      .figure(
        lines.flatMap { TextTable.wrapped("      " + $0, width: width) },
        .list(lines.map { Markup(text: $0) })),
      .figure(table.lines(width: width, indent: 6), table.markup),
    ]
  }
}

extension [Check] {
  /// The operations that show the first violation that has any.
  var firstCounterexample: (name: String, anomaly: Anomaly)? {
    lazy.compactMap { check in
      check.verdict.anomalies.first.flatMap { $0.rows.isEmpty ? nil : (check.name, $0) }
    }.first
  }
}
