// The sections of a run's report on one design: its counterexamples, its events and its checks.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation
import Support

struct DesignChapter {
  /// The operations that show a violation.
  private struct Example {
    let check: Check
    let anomaly: Anomaly
  }

  private let run: Run
  private let width: Int
  private let harms: [Harm]

  init(_ run: Run, in scorecard: ScoreTable, width: Int) {
    (self.run, self.width) = (run, width)
    harms = scorecard.harms(of: DesignScore(run))
  }

  /// The violations with a counterexample. Failures come first, and then the user's own rules.
  private var examples: [Example] {
    let failed: [Check] = run.checks.filter { $0.basis != .observed && $0.outcome == .violated }
    return (failed + run.violatedGuarantees).distinct(by: \.name).compactMap { check in
      guard check.subject == .guarantee, !check.isConflict,
        let anomaly = check.verdict.anomalies.first
      else { return nil }
      return Example(check: check, anomaly: anomaly)
    }
  }

  private var worstHarm: Harm? { harms.first { $0.kind == harms.worst } }

  /// The harm that a counterexample shows. Lost writes have their timeline instead.
  private func harm(shownBy example: Example) -> Harm? {
    let isOfUpdates: Bool =
      example.check.name == Guarantee.noLostUpdates.rawValue
      && [.lostUpdates, .discardedWrites].contains(harms.worst)
    return harms.first { $0.rule == example.check.name } ?? (isOfUpdates ? worstHarm : nil)
  }

  /// The counterexample of the summary. A violation of a model that no rule names is a detail.
  private var featured: Example? {
    examples.first { harm(shownBy: $0) != nil || $0.check.outcome == .violated }
  }

  // MARK: The summary

  /// Says how the design's worst harm came about.
  ///
  /// - Parameter isOnlyDesign: Whether its events follow even a counterexample.
  func story(_ prominence: Document.Prominence, isOnlyDesign: Bool) -> [Document.Section] {
    let worst: Harm? = worstHarm
    let account: [Document.Block]
    if let featured {
      let sentence: String? = harm(shownBy: featured)?.sentence
      let title: String = sentence ?? "\(run.designName) broke \"\(featured.check.name)\"."
      account = [.group(title, explanation(of: featured, omitsConclusion: sentence != nil))]
    } else if let conflict = run.conflicts.first {
      account = script(of: conflict)
    } else {
      account = worst.map { [.paragraph($0.sentence)] } ?? []
    }
    let showsEvents: Bool = isOnlyDesign || featured == nil && run.conflicts.isEmpty && worst != nil
    let statements: [Document.Block] = featured.map { [interleaving(of: $0)] } ?? []
    return [
      Document.Section("", prominence, [.gap] + account).ranked(RunReport.Rank.counterexample),
      Document.Section("", showsEvents ? prominence : .detail, statements + [timeline])
        .ranked(RunReport.Rank.events),
      Document.Section(
        "", showsEvents && featured == nil ? prominence : .detail, [.group("", calls)]
      )
      .ranked(RunReport.Rank.events),
    ]
  }

  /// The sentence is a block of its own, so that it stays on a screen that has no room for the script.
  private func script(of conflict: ReplayedConflict) -> [Document.Block] {
    [
      .paragraph("\(run.designName): this run missed it, but \(ConflictReport.sentence(conflict))"),
      .group("", [.code(ConflictReport.script(of: conflict, width: width - 4))]),
    ]
  }

  /// - Parameter omitsConclusion: Whether the sentence above already has the counterexample's last one.
  private func explanation(of example: Example, omitsConclusion: Bool) -> [Document.Block] {
    let isRepeated: Bool =
      omitsConclusion && example.anomaly.isSelfContained && example.check.role <= .schema
    let sentences: [String] = example.anomaly.explanation
    return [.statements(isRepeated && sentences.count > 1 ? sentences.dropLast() : sentences)]
  }

  private func interleaving(of example: Example) -> Document.Block {
    let table = InterleavingTable(example.anomaly.interleaving)
    return .figure(table.lines(width: width, indent: 2), table.markup)
  }

  private var timeline: Document.Block {
    let timeline = Timeline(run)
    let isEventful: Bool = timeline.events.contains { $0.isFault || $0.at > .zero }
    guard isEventful else { return .list([]) }
    let items = timeline.events.map { event -> Markup in
      "<li><span class=\"time\">\(timeline.time(of: event))</span> \(event.text)</li>\n"
    }
    let lines: [String] = timeline.lines().flatMap {
      TextTable.wrapped($0, width: width, indent: 11)
    }
    return .figure(lines, "<ol class=\"events\">\(items)</ol>")
  }

  /// What became of the calls.
  private var calls: [Document.Block] { [.list(SQLReport(run).summary)] }

  // MARK: The details

  /// - Parameter hasStory: Whether the report already has its `story`.
  func details(hasStory: Bool, _ figures: Markup) -> Document.Section {
    let shown: Example? = hasStory ? featured : nil
    let others: [Document.Block] = examples.filter { $0.check.name != shown?.check.name }.map {
      let count: Int = $0.check.verdict.anomalyCount
      return .group(
        "Counterexample to \($0.check.name): \($0.anomaly.name)"
          + (count > 1 ? " (1 of \(grouped(count)))" : ""),
        explanation(of: $0, omitsConclusion: false) + [interleaving(of: $0)])
    }
    let conflicts: [Document.Block] = run.conflicts.dropFirst(hasStory && shown == nil ? 1 : 0)
      .flatMap(script)
    // The terminal gets a node's last input and its stack trace on stderr.
    let traces: [Document.Block] = run.complaints.map { $0.parts(separatedBy: "\n") }
      .filter { $0.count > 1 }.map { .code($0.dropFirst().map { Escape.terminal($0) }) }
    let parts: [[Document.Block]] = [
      hasStory ? [] : [timeline] + calls,
      [.list(run.preset?.preset.notes ?? []), .list(checks), .list(run.requirementLines)], others,
      conflicts,
      traces, SQLReport(run).details, RunFacts(run, width: width).blocks, [.html(figures)],
    ]
    let strategy: String = run.designName == run.strategy ? "" : " (\(run.strategy))"
    return Document.Section(
      "\(run.designName)\(strategy): \(DesignScore(run).outcomeText)", .detail,
      parts.flatMap(\.self))
  }

  /// A line for each check, with what it had to be.
  private var checks: [String] {
    let marks: [Validity: String] = [.holds: "✓", .violated: "✗", .unknown: "?"]
    let lines: [String] = run.checks.map { check in
      let validity: Validity = check.verdict.validity
      let explanation: String = check.verdict.explanation.oneLine
      return "\(marks[validity] ?? "") \(check.name): \(validity.rawValue)\(demand(on: check))"
        + (explanation.isEmpty ? "" : ": \(explanation)")
    }
    return lines + [run.untestedPromises].compactMap(\.self)
  }

  private func demand(on check: Check) -> String {
    switch check.basis {
    case .promised: " (promised)"
    case .observed: " (not promised)"
    case .expected where check.expectation == check.verdict.validity.rawValue:
      run.statedChecks.contains(check.name) ? ", as expected" : " (required)"
    case .expected: " (expected \(check.expectation))"
    }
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
