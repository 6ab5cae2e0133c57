// splitbrain results: what the runs of a sweep say together, and whatever else one asks of them.

import ArgumentParser
import Splitbrain

struct ResultsCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "results", abstract: "Say what the runs of a sweep came to, or ask them in SQL.",
    discussion: """
      splitbrain results q.db
      splitbrain results q.db --since last-week.db
      splitbrain results q.db --sql "SELECT variant, max(rto) FROM runs GROUP BY variant"

      --schema prints the tables with what their columns mean.

      Exit status: that of all runs, as splitbrain run has it, 2 while some are missing.
      """)

  @Argument(
    help: "A file that splitbrain sweep or merge has written.",
    completion: .file(extensions: ["db"]))
  var file: String?
  @Option(help: "An older file: which ways to break are new, known or gone.") var since: String?
  @Option(help: "A SELECT over the runs, their checks and events.") var sql: String?
  @Option(help: "What --sql gives: text, csv or json (an object a line).")
  var format = QueryTable.Format.text
  @Flag(help: "Print the tables.") var schema = false
  @Flag(help: "Print the scenario file that was swept.") var scenario = false
  @Option(help: "Print what to type for the run with this seed.") var replay: UInt64?
  @Option(
    help:
      "Print which parts of so many lack runs, as sbatch --array takes them: 3,5. Nothing if none does."
  )
  var missing: Int?

  func validate() throws {
    if file == nil, !schema { throw ValidationError("it needs a file, or --schema") }
    if let missing, missing < 1 { throw ValidationError("--missing must be at least 1") }
    if format != .text, sql == nil { throw ValidationError("--format is of what --sql gives") }
    let asked = [
      ("--sql", sql != nil), ("--schema", schema), ("--scenario", scenario),
      ("--replay", replay != nil), ("--missing", missing != nil), ("--since", since != nil),
    ].filter(\.1).map(\.0)
    if asked.count > 1 { throw ValidationError("one at a time: \(asked.joined(separator: ", "))") }
  }

  func run() throws {
    if schema { return Terminal.out(ResultsSchema.text) }
    let results = try ResultsInput.open(file ?? "")
    if scenario { return Terminal.out(results.plan.text) }
    if let replay {
      let lines = try results.plan.designs.compactMap {
        try ResultsReport.replay(results, $0.variant, replay)
      }
      if lines.isEmpty {
        throw ValidationError("--replay: the file has no run with seed \(replay)")
      }
      return Terminal.out(lines.distinct.map { $0 + "\n" }.joined())
    }
    if let missing {
      let parts = try results.parts(lackingOf: missing).map(String.init)
      return Terminal.out(parts.isEmpty ? "" : parts.joined(separator: ",") + "\n")
    }
    if let sql {
      var table = QueryTable(format, write: Terminal.out)
      do {
        try results.ask(sql, head: { table.begin($0) }, row: { table.add($0) })
      } catch {
        throw ValidationError("--sql: \(error)")
      }
      return table.end()
    }
    try ResultsCommand.show(results, since: try since.map(ResultsInput.open))
  }

  /// Prints what all runs came to, and throws its status.
  static func show(_ file: ResultsFile, since before: ResultsFile? = nil) throws {
    let report = try ResultsInput.carryOut(on: file.path) { try ResultsReport(file, since: before) }
    Terminal.tell(try report.text())
    for complaint in report.complaints { Terminal.error(complaint) }
    if !report.complaints.isEmpty { throw Status.ourBug }
    if report.verdict != .holds { throw Status.of(report.verdict) }
  }
}

extension QueryTable.Format: ExpressibleByArgument {}
