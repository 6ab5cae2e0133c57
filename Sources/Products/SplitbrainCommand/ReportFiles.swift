// Files that `run` writes when all runs are done, each in the form that its reader knows.

import ArgumentParser
import Foundation
import Splitbrain

/// Which files are wanted.
struct ReportFiles: ParsableArguments {
  @Option(
    help: "Write an HTML report with charts and counterexamples.",
    completion: .file(extensions: ["html"]))
  var html: String?
  @Option(
    help: "Draw a counterexample for the first violated guarantee.",
    completion: .file(extensions: ["svg"]))
  var svg: String?
  @Option(
    help: "Write an HTML test record for auditors, with objectives and results.",
    completion: .file(extensions: ["html"]))
  var evidence: String?
  @Option(
    help: "Write a trace of every operation and message, for ui.perfetto.dev.",
    completion: .file(extensions: ["json"]))
  var trace: String?
  @Option(
    help: "Write JUnit XML with one test case per run.", completion: .file(extensions: ["xml"]))
  var junit: String?
  @Option(
    help: "Write failures with their scenario lines as SARIF, for code scanning.",
    completion: .file(extensions: ["sarif"]))
  var sarif: String?
  @Option(
    help: "Write a Markdown summary, for example to $GITHUB_STEP_SUMMARY.",
    completion: .file(extensions: ["md"]))
  var markdown: String?
  @Option(
    help: "Write all metrics and verdicts as CSV, one line per run.",
    completion: .file(extensions: ["csv"]))
  var csv: String?
  @Option(
    help: "Write the metrics over all seeds as OpenMetrics text, for Prometheus.",
    completion: .file(extensions: ["prom", "txt"]))
  var metrics: String?
  @Option(
    help: "Write the scenario with the first fix. Without a fix, write nothing.",
    completion: .file(extensions: ["yaml"]))
  var writeFix: String?

  /// By their options.
  var named: KeyValuePairs<String, String?> {
    [
      "--html": html, "--svg": svg, "--evidence": evidence, "--trace": trace, "--junit": junit,
      "--sarif": sarif, "--markdown": markdown, "--csv": csv, "--metrics": metrics,
      "--write-fix": writeFix,
    ]
  }

  var isEmpty: Bool { named.allSatisfy { $0.value == nil } }

  /// Those that show a single run.
  var ofOneSeed: KeyValuePairs<String, String?> {
    ["--svg": svg, "--trace": trace, "--write-fix": writeFix]
  }

  /// Whether each run must be kept until all are done.
  var needsSamples: Bool { [html, evidence, markdown, csv, metrics].contains { $0 != nil } }
}

/// Writes them.
struct ReportWriter {
  let files: ReportFiles
  let source: Provenance
  private var cases: JUnitReport

  init(_ files: ReportFiles, _ source: Provenance) {
    (self.files, self.source) = (files, source)
    cases = JUnitReport(replay: source.replayOf(nil))
  }

  mutating func add(_ run: Run) {
    if files.junit != nil { cases.add(run) }
  }

  /// - Parameters:
  ///   - report: All runs; with each of them, if a file needs that.
  ///   - single: The report of one seed.
  ///   - shown: The runs of one seed, each with what would have kept what it lost.
  func write(_ report: SweepReport, _ single: RunReport, _ shown: [(run: Run, search: FixSearch?)])
    throws
  {
    func write(_ path: String?, _ text: @autoclosure () throws -> String) throws {
      if let path { try WholeFile.write(try text(), to: path) }
    }
    var cases: JUnitReport = cases
    cases.requirementRule = report.requirementRule
    try write(files.junit, cases.text)
    try write(
      files.html, source.seeds == 1 ? try single.page(source) : report.html(source))
    if let svg = files.svg {
      if let drawing = shown.lazy.compactMap({ WitnessDrawing(of: $0.run) }).first {
        try WholeFile.write(drawing.svg, to: svg)
      } else {
        Terminal.error("--svg: no file was written, because there is no counterexample to draw")
      }
    }
    try write(
      files.evidence, report.evidence(source, date: ISO8601DateFormatter().string(from: Date())))
    try write(files.trace, try trace(of: shown.map(\.run)))
    try Repository.write(report.annotations(source), to: files.sarif)
    try write(files.markdown, Repository.summary(before: files.markdown) + markdown(report, single))
    try write(files.csv, report.csv)
    try write(files.metrics, report.metrics)
    guard let path = files.writeFix else { return }
    guard let fixed = FixedFile(firstOf: shown) else {
      return Terminal.error("--write-fix: no file was written, because there is no fix")
    }
    try write(path, try fixed.text(at: path, after: source.settings))
  }

  func markdown(_ report: SweepReport, _ single: RunReport) -> String {
    source.seeds == 1 ? single.markdown : report.markdown(source)
  }

  private func trace(of runs: [Run]) throws -> String {
    var traced = TraceFile()
    for run in runs {
      guard let scenario = source.scenario(run.variant) else { continue }
      if let messages = try RunMessages(of: scenario, run) { traced.add(run, messages) }
    }
    if !traced.isWhole {
      Terminal.error(
        "--trace: the message limit was reached, so the last messages are missing")
    }
    return traced.text(replay: source.command)
  }
}
