// The default report of `run`: each design's result, a table of metrics, a timeline, and a fix for lost writes.
// `TextReport` has the details.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation

/// The runs of a scenario's variants with one seed, told.
package struct Story {
  /// How to run it again; the last line.
  package let replay: String
  /// Whether escape codes for bold and colours are wanted.
  package let colours: Bool
  /// How many characters a line has room for.
  package let width: Int

  /// Reports on more designs than this leave the counterexamples of expected violations to `--details`.
  private static let mostDesignsWithExamples = 2

  /// Lines are wrapped at `width`, but at no fewer than 40 and no more than 80 columns.
  package init(replay: String, colours: Bool = false, width: Int = 80) {
    self.replay = replay
    self.colours = colours
    self.width = max(40, min(width, 80))
  }

  /// The whole text, ending in a newline; empty without runs.
  ///
  /// - Parameter runs: Each run, with the settings that would have prevented its lost writes.
  package func text(_ runs: [(run: Run, remedy: Remedy?)]) -> String {
    guard let first = runs.first?.run else { return "" }
    let all = runs.map(\.run)
    var lines = wrapped(heading(first))
    lines += results(all).flatMap { wrapped("  " + $0) }.map(bold) + [""]
    let table = SideBySide.text(all, width: width, isBrief: true)
    if !table.isEmpty {
      lines += table.split(separator: "\n", omittingEmptySubsequences: false).map(String.init)
    }
    var previous: [String] = []
    for (run, remedy) in runs {
      // A timeline that only repeats the faults of the design above is left out.
      let timeline = Timeline(run)
      let faults = timeline.events.filter(\.isFault).map { "\($0.at) \($0.text)" }
      let isRepeated = timeline.events.allSatisfy(\.isFault) && faults == previous
      previous = faults
      lines += chapter(run, remedy, isRepeated ? [] : timeline.lines(), designs: runs.count) + [""]
    }
    lines += wrapped("  Add --details for all checks, counterexamples and metrics.")
    if first.isSimulated {
      if all.contains(where: \.breaksUnexpectedly) { lines += wrapped(ReplayLine.further) }
      lines.append("  replay: \(replay) --seed \(first.seed)")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  private func heading(_ run: Run) -> String {
    let regions = run.topology.count == 1 ? "1 region" : "\(run.topology.count) regions"
    return "\(run.scenario), seed \(run.seed): \(run.workload) workload in \(regions), "
      + (run.isSimulated ? "\(fixed(run.simulated.seconds, 1)) s simulated" : "on real servers")
  }

  // MARK: Results

  /// A sentence for each run that failed, then a sentence for each design.
  private func results(_ runs: [Run]) -> [String] {
    let isAlone = runs.count == 1
    let failures = runs.compactMap { run in
      run.failureSummary.map { (isAlone ? "" : "\(run.designName): ") + $0 + "." }
    }
    return failures + runs.map { $0.summarySentence(subject: $0.designName) }
  }

  // MARK: One design

  private func chapter(_ run: Run, _ remedy: Remedy?, _ timeline: [String], designs: Int)
    -> [String]
  {
    let strategy = run.designName == run.strategy ? "" : " (\(run.strategy))"
    let outcome = RunOutcome(run)
    var lines = [bold(run.designName) + "\(strategy): " + paint(outcome.text, outcome.tone)]
    if let preset = run.preset { lines += wrapped("  " + preset.line) }
    lines += timeline.flatMap { wrapped($0, indent: 11) }
    if designs == 1 { lines += wrapped(figures(run)) }
    lines += (SQLReport(run).lines(listsAll: false) + run.requirementLines).flatMap { wrapped($0) }
    if Measures.isOverloaded(run.measures.unasked) {
      lines += wrapped(
        "  Overloaded: \(percentText(run.measures.unasked)) of the requests had no free client or "
          + "no response, and the metrics exclude them. "
          + (run.measures["lock-waits"] ?? 0 > 0
            ? "Statements waited for locks, which can be the cause."
            : "Add clients or capacity, or lower the rate.")
      )
    }
    let wrong = run.checks.filter { $0.basis != .observed && $0.outcome != .holds }
    for check in wrong { lines += failure(check) }
    if wrong.allSatisfy({ $0.verdict.anomalies.isEmpty }) {
      lines += violations(run, withExample: designs <= Self.mostDesignsWithExamples)
    }
    if !run.unfinished.isEmpty {
      lines += wrapped("  Did not quiesce: " + run.unfinished.joined(separator: "; "))
    }
    lines += run.complaints.flatMap { wrapped("  " + $0) }
    if let remedy {
      lines += wrapped("  " + fix(remedy, for: run)) + wrapped("  " + effect(of: remedy))
    }
    return lines
  }

  private func figures(_ run: Run) -> String {
    let shown: [Measure] =
      [.availability, .rto] + (run.measures.losses.isEmpty ? [] : [.rpo])
      + (run.measures.discardedWrites ?? 0 > 0 ? [.discardedWrites] : []) + [.readP99, .writeP99]
      + (run.measures.amount(of: .linkStops) ?? 0 > 0 ? [.retainedLog] : [])
      + run.measures.added.map(\.measure)
    let texts = shown.compactMap { measure in
      run.measures.amount(of: measure).map {
        "\(measure.name) \(measure.text($0))\(measure == .retainedLog ? " bytes" : "")"
      }
    }
    return "  Metrics: " + texts.joined(separator: ", ")
  }

  /// What did not come out as it should, with its witness.
  private func failure(_ check: Check) -> [String] {
    let wanted = check.expectation.isEmpty ? "" : " (expected \(check.expectation))"
    let sign = check.outcome == .violated ? "✗" : "?"
    let validity = check.verdict.validity.rawValue
    let head = "  \(sign) \(check.name): \(validity)\(wanted): \(check.verdict.explanation)"
    let anomaly = check.verdict.anomalies.first
    // The last sentence of a self-contained counterexample is in the heading already.
    return wrapped(head)
      + explanation(of: anomaly, dropping: anomaly?.isSelfContained == true ? 1 : 0)
  }

  /// One event often violates several guarantees, so at most one counterexample is shown.
  private func violations(_ run: Run, withExample: Bool) -> [String] {
    let names = run.violatedGuarantees.map(\.name)
    guard !names.isEmpty else { return [] }
    let lines = wrapped("  Violated: \(Phrase.list(names, most: withExample ? .max : 3))")
    guard withExample, let shown = Story.witness(of: run) else { return lines }
    return lines + wrapped("  Counterexample to \(shown.name):") + explanation(of: shown.anomaly)
  }

  /// What shows the first guarantee that a run broke, if operations do.
  static func witness(of run: Run) -> (name: String, anomaly: Anomaly)? {
    run.violatedGuarantees.lazy.compactMap { check in
      check.verdict.anomalies.first.flatMap { $0.rows.isEmpty ? nil : (check.name, $0) }
    }.first
  }

  /// Of a long one the beginning and the end, which has the reason.
  private func explanation(of anomaly: Anomaly?, dropping last: Int = 0) -> [String] {
    let told = TextTable.ends(of: anomaly?.explanation.dropLast(last) ?? [], first: 5, last: 4) {
      "... \($0) more lines (see --details)"
    }
    return told.flatMap { wrapped("      " + $0) }
      + InterleavingTable(anomaly?.interleaving ?? []).lines(width: width, indent: 6)
  }

  /// The arguments that prevent a run's lost writes, and their cost.
  func price(of remedy: Remedy, after run: Run) -> String {
    "\(fix(remedy, for: run)). \(effect(of: remedy))"
  }

  /// The arguments to add to the replay command.
  private func fix(_ remedy: Remedy, for run: Run) -> String {
    // Other variants may not know these options, and the file may expect the loss.
    let variant = run.variant.map { ["--variant", $0] } ?? []
    let expects = remedy.run.verdict == .holds ? [] : ["expect={}"]
    let words = variant + (remedy.changes + expects).flatMap { ["--set", $0] }
    return "Fix: " + ReplayLine.joined(words)
  }

  private func effect(of remedy: Remedy) -> String {
    let metrics = [("availability", Measure.availability), ("write p99", .writeP99)]
      .compactMap { title, measure in
        remedy.run.measures.amount(of: measure).map { "\(title) \(measure.text($0))" }
      }
    return "With the fix: " + (["no lost writes"] + metrics).joined(separator: ", ") + "."
  }

  // MARK: Letters

  private func wrapped(_ line: String, indent: Int? = nil) -> [String] {
    TextTable.wrapped(line, width: width, indent: indent)
  }

  private func bold(_ text: String) -> String { colours ? "\u{1b}[1m\(text)\u{1b}[0m" : text }

  private func paint(_ text: String, _ outcome: Validity) -> String {
    colours ? TextReport.painted(text, outcome) : text
  }
}
