// A run for people: what was run, what held, what broke and how, what it cost, how to see it again.

import Experiments
import Analysis
import Checking
import Histories
import Simulation

/// The report on a terminal.
package struct TextReport {
  /// The replay command, for the last line of the report.
  package let replay: String
  /// Whether to use ANSI escape codes for bold text and colours.
  package let colours: Bool

  private var style: TextStyle { TextStyle(width: 80, isColored: colours) }

  package init(replay: String, colours: Bool = false) {
    self.replay = replay
    self.colours = colours
  }

  /// Returns the report of a run, ending in a newline.
  package func text(_ run: Run) -> String {
    let scorecard = ScoreTable([run]).lines(style)
    return (scorecard + ["", details(run, isForFile: true)]).joined(separator: "\n")
  }

  /// Returns the report without its scorecard.
  ///
  /// - Parameter isForFile: Whether to include a failed node's stack trace, which the terminal gets on stderr.
  func details(_ run: Run, fix: [String] = [], isForFile: Bool = false) -> String {
    var lines = [heading(run), ""]
    if run.runsCallsWhole { lines += ["  A region runs each transaction in one step.", ""] }
    if let use = run.preset { lines += ([use.line] + use.preset.notes).map { "  " + $0 } + [""] }
    lines += checks(run) + witnesses(run)
    for part in [Timeline(run).lines(), fix.map { "  " + $0 }] where !part.isEmpty {
      lines += part + [""]
    }
    if run.sql != nil { lines += SQLReport(run).lines(listsAll: true) + [""] }
    lines += FiguresReport.lines(run) + faults(run)
    if !run.requirements.isEmpty { lines += run.requirementLines + [""] }
    if !run.unfinished.isEmpty {
      lines.append("  Did not quiesce: " + run.unfinished.joined(separator: "; "))
      lines.append("")
    }
    lines += run.complaints.map { "  " + $0.prefix { isForFile || $0 != "\n" } }
    if !run.isBugFree { lines.append("") }
    lines.append("  " + conclusion(run))
    if run.isSimulated { lines.append("  replay: \(replay) --seed \(run.seed)") }
    return lines.joined(separator: "\n") + "\n"
  }

  private func heading(_ run: Run) -> String {
    let variant = run.variant.map { " / \($0)" } ?? ""
    let operations =
      run.measures.requests.ok + run.measures.requests.fail + run.measures.requests.info
    return style.bold("\(run.scenario)\(variant)")
      + "  strategy \(run.strategy), seed \(run.seed)\n"
      + "  \(run.topology.count) regions (\(run.topology.regions.joined(separator: ", "))), "
      + "\(run.workload) workload,\n  \(grouped(operations)) operations in "
      + (run.isSimulated
        ? "\(fixed(run.simulated.seconds, 1)) s of simulated time " : "a real run ")
      + "(\(fixed(run.wallSeconds, 2)) s wall time)"
  }

  private func checks(_ run: Run) -> [String] {
    let width = run.checks.map(\.name.count).max() ?? 0
    let statusWidth = run.checks.map { TextReport.status($0, in: run).count }.max() ?? 0
    return run.checks.map { check in
      // What is violated as expected must not look like what holds.
      let isBroken = check.outcome == .holds && check.verdict.validity == .violated
      let sign =
        switch (check.outcome, check.basis) {
        case (_, .observed): "·"
        case (.holds, _): isBroken ? "!" : "✓"
        case (.violated, _): "✗"
        case (.unknown, _): "?"
        }
      let explanation = check.verdict.explanation
      let status = TextReport.status(check, in: run)
      return
        "  \(style.painted(sign, isBroken ? .unknown : check.outcome)) \(padded(check.name, width))  "
        + (explanation.isEmpty ? status : "\(padded(status, statusWidth))  \(explanation)")
    } + [TextReport.unjudged(run).map { "  · \($0)" }].compactMap { $0 } + [""]
  }

  /// "violated, as expected": what came out, and what was to.
  private static func status(_ check: Check, in run: Run) -> String {
    let validity = check.verdict.validity.rawValue
    return switch check.basis {
    case .promised: "\(validity) (promised)"
    case .observed: "\(validity) (not promised)"
    case .expected where check.expectation == validity:
      validity + (run.statedChecks.contains(check.name) ? ", as expected" : " (required)")
    case .expected: "\(validity) (expected \(check.expectation))"
    }
  }

  /// Promises on which this workload says nothing.
  static func unjudged(_ run: Run) -> String? {
    unjudged(run.unjudged.map(\.rawValue).joined(separator: ", "), on: run.workload)
  }

  static func unjudged(_ names: String, on workload: String) -> String? {
    names.isEmpty ? nil : "not tested by the \(workload) workload: \(names)"
  }

  private func witnesses(_ run: Run) -> [String] {
    run.checks.filter { $0.verdict.validity == .violated }.flatMap { check -> [String] in
      guard let anomaly = check.verdict.anomalies.first else { return [] }
      let count =
        check.verdict.anomalyCount > 1 ? " (1 of \(grouped(check.verdict.anomalyCount)))" : ""
      return ["  \(style.bold(check.name)): \(anomaly.name)\(count)"]
        + anomaly.explanation.map { "      \($0)" }
        + InterleavingTable(anomaly.interleaving).lines(width: 80, indent: 6) + [""]
    }
  }

  private func faults(_ run: Run) -> [String] {
    guard !run.faults.isEmpty else { return [] }
    return run.faults.enumerated().map { index, fault in
      let times = fault.occurrences > 1 ? " (\(grouped(fault.occurrences)) times)" : ""
      let effect =
        fault.isLate
        ? "the load ended before it took effect"
        : "took effect \(Phrase.count(fault.effect, "time"))"
      let hit = FaultTargets(ofFault: index, in: run).map { " on \($0.summary)" } ?? ""
      return "  fault         \(fault.text)\(hit)\(times): \(effect)"
    } + [""]
  }

  private func conclusion(_ run: Run) -> String {
    let outcome = DesignScore(run)
    return style.painted(run.failureSummary ?? outcome.outcomeText, outcome.severity)
  }
}

func milliseconds(_ value: Double) -> String { timeText(value / 1_000) }
