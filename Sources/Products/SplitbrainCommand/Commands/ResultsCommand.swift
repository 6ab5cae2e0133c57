// splitbrain results: what the runs of a sweep say together, and whatever else one asks of them.

import ArgumentParser
import Splitbrain

struct ResultsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "results", abstract: "Summarize, chart or query the results of a sweep.",
    discussion: """
      splitbrain sweep scenarios/quickstart.yaml --seeds 10 --out q.db --resume
      splitbrain results q.db
      splitbrain results q.db --html results.html
      splitbrain results q.db --sql "SELECT variant, max(rto) FROM runs GROUP BY 1"
      splitbrain results --schema

      Exit status: 0 if no check failed, 1 if a run failed, 2 if a run is inconclusive or \
      missing.
      """)

  @Argument(
    help: "A results file from sweep or merge.",
    completion: .file(extensions: ["db"]))
  var file: String?
  @Option(help: "An older results file. Marks each violation as new, known or gone.") var since:
    String?
  @Option(help: "Run an SQL SELECT over the runs, checks and events.") var sql: String?
  @Option(help: "Output format. With --sql, json prints one object per line. csv needs --sql.")
  var format: Format = .text
  @Option(
    help: "Write a self-contained HTML report with charts to this file.",
    completion: .file(extensions: ["html"]))
  var html: String?
  @Flag(help: "Print the tables and the meaning of their columns.") var schema = false
  @Flag(help: "Print the scenario file that was swept.") var scenario = false
  @Option(help: "Print the command that replays this seed.") var replay: UInt64?
  @Option(
    help:
      "Given the number of shards, print the incomplete ones for sbatch --array, such as 3,5."
  )
  var missing: Int?
  @OptionGroup var depth: DetailOptions
  @OptionGroup var colors: ColorOptions

  enum Format: String, ExpressibleByArgument, CaseIterable { case text, csv, json, markdown }

  func validate() throws {
    if file == nil, !schema { throw ValidationError("Give a results file, or --schema") }
    if let missing, missing < 1 { throw ValidationError("--missing must be at least 1") }
    if format == .csv, sql == nil { throw ValidationError("--format csv requires --sql") }
    if format == .markdown, sql != nil {
      throw ValidationError("--format markdown cannot be combined with --sql")
    }
    if format != .text, schema || scenario || replay != nil || missing != nil {
      throw ValidationError("--format applies only to the summary and to --sql")
    }
    let asked = [
      ("--sql", sql != nil), ("--schema", schema), ("--scenario", scenario),
      ("--replay", replay != nil), ("--missing", missing != nil), ("--since", since != nil),
      ("--html", html != nil),
    ].filter(\.1).map(\.0)
    if asked.count > 1 {
      throw ValidationError("These options cannot be combined: \(asked.joined(separator: ", "))")
    }
  }

  func run() throws {
    if schema { return Terminal.out(ResultsSchema.text) }
    let results = try ResultsInput.open(file ?? "")
    try ResultsInput.carryOut(on: results.path) { try run(on: results) }
  }

  private func run(on results: ResultsFile) throws {
    if scenario { return Terminal.document(results.plan.text) }
    if let replay { return try printReplay(of: replay, in: results) }
    if let missing {
      let parts = try results.parts(lackingOf: missing).map(String.init)
      return Terminal.out(parts.isEmpty ? "" : parts.joined(separator: ",") + "\n")
    }
    if let sql {
      var table = QueryTable(QueryTable.Format(rawValue: format.rawValue) ?? .text) {
        [format] (text: String) in
        if format == .csv { Terminal.document(text) } else { Terminal.out(text) }
      }
      do {
        try results.ask(sql, head: { table.begin($0) }, row: { table.add($0) })
      } catch {
        throw ValidationError("--sql: \(error)")
      }
      return table.end()
    }
    if let html {
      var outputs = OutputPaths(
        reading: [results.path, results.plan.file] + results.plan.files.keys)
      try outputs.tryFiles(["--html": html])
      try Self.writePage(of: results, to: html)
    }
    try ResultsCommand.show(
      results, as: ReportFormat(rawValue: format.rawValue) ?? .text,
      since: try since.map(ResultsInput.open),
      color: colors.color, details: depth.details)
  }

  private func printReplay(of seed: UInt64, in results: ResultsFile) throws {
    let swept = SweptScenario(of: results)
    results.replayPath = swept.path
    let lines = try results.plan.designs.compactMap {
      try ResultsReport.replay(results, $0.variant, seed, spellsOut: true)
    }
    if lines.isEmpty { throw ValidationError("--replay: the file has no run with seed \(seed)") }
    for change in swept.changes { Terminal.error(change) }
    if !swept.changes.isEmpty { throw Status.badInput }
    if results.plan.tool != ToolVersion.text {
      Terminal.error(
        "\(results.path): warning: splitbrain \(results.plan.tool) wrote this file. Another build may give a different run"
      )
    }
    Terminal.out(lines.distinct.map { $0 + "\n" }.joined())
  }

  static func writePage(of results: ResultsFile, to path: String) throws {
    results.replayPath = SweptScenario(of: results).path
    let page = try ResultsReport(results).document(metrics: ScenarioInput.catalog.figures).html
    try WholeFile.write(page, to: path)
  }

  /// Prints what all runs came to, and throws its status.
  static func show(
    _ file: ResultsFile, as format: ReportFormat, since before: ResultsFile? = nil,
    color: ColorChoice, details: Bool, shrunk: ShrunkFailure? = nil
  )
    throws
  {
    let swept = SweptScenario(of: file)
    file.replayPath = swept.path
    let report = try ResultsInput.carryOut(on: file.path) {
      let report = try ResultsReport(file, since: before)
      let document = try report.document(
        metrics: details || format == .markdown ? ScenarioInput.catalog.figures : nil,
        shrunk: shrunk)
      let json = try format == .json ? report.json().text : ""
      format.print(color, json: json, markdown: document.markdown) {
        document.text(
          .report(width: $0.width, isColored: $0.isColored, showsDetails: details))
      }
      return report
    }
    for change in swept.changes { Terminal.error("warning: \(change)") }
    for complaint in report.complaints { Terminal.error(complaint) }
    if !report.complaints.isEmpty { throw Status.ourBug }
    if report.verdict != .holds { throw Status.of(report.verdict) }
  }
}
