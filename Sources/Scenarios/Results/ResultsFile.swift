// The results of a sweep, in one SQLite file, a run at a time: whatever ends the process, no more is lost than the runs that
// were under way. People ask it in SQL, with this tool or any other.
//
// A run is known by its variant and seed, and gives the same digest wherever it is run. So a sweep can go on where it was
// ended, and parts that ran elsewhere can be joined in any order, any of them twice.

import Checking
import Foundation
import Histories
import Storage

/// A file of results.
package final class ResultsFile {
  package let path: String
  package private(set) var plan: SweepPlan
  let connection: Connection

  /// A file that is none of results, or not of those that are wanted.
  package struct Unfit: Error, CustomStringConvertible {
    package let description: String
    package init(description: String) { self.description = description }
  }

  /// A run that came out in two ways.
  package struct Contradiction: Error, CustomStringConvertible {
    package let description: String

    init(_ variant: String, _ seed: String, _ digests: [String]) {
      let run = (variant.isEmpty ? "" : "\(variant), ") + "seed \(seed)"
      description = "\(run): two runs gave the digests \(digests.joined(separator: " and "))"
    }
  }

  /// Whether there is nothing in a file yet, as after a kill at once, or if there is none.
  package static func isEmpty(_ path: String) throws -> Bool {
    guard FileManager.default.fileExists(atPath: path) else { return true }
    let tables = try? open(path).rows("SELECT count(*) FROM sqlite_master")
    return tables == [["0"]]
  }

  /// Makes a new file, or fills an empty one.
  package init(creating path: String, _ plan: SweepPlan) throws {
    (self.path, self.plan) = (path, plan)
    connection = try ResultsFile.open(path)
    try writing {
      try connection.execute(ResultsSchema.text)
      try write(plan)
    }
  }

  /// Opens one that there is.
  package init(path: String) throws {
    self.path = path
    guard FileManager.default.fileExists(atPath: path) else {
      throw Unfit(description: "there is no such file")
    }
    connection = try ResultsFile.open(path)
    let columns = "scenario, file, text, settings, search, tool, sample, first_seed, seeds"
    let rows = try? connection.rows("SELECT \(columns) FROM sweep")
    let designs = try? connection.rows(
      "SELECT variant, strategy, workload, marks FROM designs ORDER BY rowid")
    guard let row = rows?.first, let designs, let plan = SweepPlan(row, designs) else {
      let tool = try? connection.rows("SELECT tool FROM sweep").first?[0]
      throw Unfit(
        description: tool.map { "it was written by version \($0), whose tables are others" }
          ?? "it is no file of results, as splitbrain sweep writes them")
    }
    self.plan = plan
  }

  private static func open(_ path: String) throws(FileFailure) -> Connection {
    do {
      let connection = try Connection(path: path)
      // Others may read it, or write it as well.
      _ = try connection.rows("PRAGMA busy_timeout = 60000")
      return connection
    } catch {
      throw FileFailure(.make, path, reason: (error as? SQLiteError)?.message ?? "\(error)")
    }
  }

  // MARK: Runs

  /// The seeds that a variant was run with.
  package func seeds(of variant: String) throws -> Set<UInt64> {
    let rows = try connection.rows("SELECT seed FROM runs WHERE variant = ?", [.text(variant)])
    return Set(rows.compactMap { UInt64($0[0]) })
  }

  /// What a guide learns from a run; nil if nothing.
  func coverage(of variant: String, _ seed: UInt64) throws -> Coverage? {
    try connection.rows(
      "SELECT features FROM coverage WHERE variant = ? AND seed = ?",
      [.text(variant), .integer(Int64(seed))]
    ).first.map { Coverage($0[0]) }
  }

  /// Goes on with a sweep that this file has a part of.
  package func extend(to other: SweepPlan) throws {
    if let objection = other.objection(to: plan) { throw Unfit(description: objection) }
    plan = plan.joined(with: other)
    try writing { try write(plan) }
  }

  /// Keeps a run, unless it is there.
  package func add(_ run: RunRecord) throws {
    let (variant, seed) = (Datum.text(run.variant), Datum.integer(Int64(run.seed)))
    try writing {
      let known = try connection.rows(
        "SELECT digest FROM runs WHERE variant = ? AND seed = ?", [variant, seed])
      guard known.isEmpty else {
        if known[0][0] == run.digest { return }
        throw Contradiction(run.variant, "\(run.seed)", [known[0][0], run.digest])
      }
      try insert("runs", [variant, seed] + run.columns)
      for (name, value) in run.ownFigures {
        try insert("figures", [variant, seed, .text(name), .real(value)])
      }
      if let coverage = run.coverage {
        try insert("coverage", [variant, seed, .text(coverage.text)])
      }
      for (number, check) in run.checks.enumerated() {
        try insert("checks", [variant, seed, .integer(Int64(number))] + check.columns)
      }
      for (number, event) in run.events.enumerated() {
        try insert("events", [variant, seed, .integer(Int64(number))] + event.columns)
      }
    }
  }

  /// Takes over the runs of another file of the same sweep.
  package func merge(_ other: ResultsFile) throws {
    if let objection = plan.objection(to: other.plan) { throw Unfit(description: objection) }
    try connection.run("ATTACH ? AS other", [.text(other.path)])
    defer { try? connection.execute("DETACH other") }
    let contradictions = try connection.rows(
      """
      SELECT variant, seed, main.runs.digest, other.runs.digest
      FROM main.runs JOIN other.runs USING (variant, seed)
      WHERE main.runs.digest <> other.runs.digest ORDER BY seed LIMIT 1
      """)
    if let row = contradictions.first { throw Contradiction(row[0], row[1], Array(row[2...])) }
    plan = plan.joined(with: other.plan)
    try writing {
      try write(plan)
      // Older files have no table of figures, and nothing to put into one.
      for table in ResultsSchema.ofRuns where table != "figures" || other.hasOwnFigures {
        try connection.execute("INSERT OR IGNORE INTO main.\(table) SELECT * FROM other.\(table)")
      }
    }
  }

  private var hasOwnFigures: Bool {
    (try? connection.rows("SELECT 1 FROM figures LIMIT 1"))?.isEmpty == false
  }

  // MARK: Writing

  private func write(_ plan: SweepPlan) throws {
    try connection.execute("DELETE FROM main.sweep; DELETE FROM main.designs")
    let texts = [plan.scenario, plan.file, plan.text, plan.settings].map(Datum.text)
    try insert(
      "sweep",
      texts + [.text(plan.search.rawValue), .text(plan.tool), .text(plan.sample)]
        + [.integer(Int64(plan.firstSeed)), .integer(Int64(plan.seeds))])
    for design in plan.designs {
      let marks = design.marks.joined(separator: "\n")
      try insert(
        "designs", [design.variant, design.strategy, design.workload, marks].map(Datum.text))
    }
  }

  private func insert(_ table: String, _ row: [Datum]) throws {
    let places = Array(repeating: "?", count: row.count).joined(separator: ", ")
    try connection.run("INSERT INTO main.\(table) VALUES (\(places))", row)
  }

  /// One transaction; what SQLite cannot write is the file system's failure.
  private func writing(_ body: () throws -> Void) throws {
    do {
      try connection.execute("BEGIN IMMEDIATE")
      try body()
      try connection.execute("COMMIT")
    } catch {
      if connection.inTransaction { try? connection.execute("ROLLBACK") }
      guard let error = error as? SQLiteError else { throw error }
      throw FileFailure(.write, path, reason: error.message)
    }
  }
}

extension RunRecord {
  fileprivate var columns: [Datum] {
    [
      .integer(Int64(runSeed)), .text(digest), .text(outcome.rawValue), .integer(Int64(operations)),
      .text(complaints.joined(separator: "\n")), .text(drawn), .text(unjudged),
      .integer(isOverloaded ? 1 : 0),
    ] + figures.map { $0.map(Datum.real) ?? .null }
  }
}

extension RunRecord.Check {
  fileprivate var columns: [Datum] {
    let texts = [
      name, subject.rawValue, basis.rawValue, expectation, verdict.rawValue, outcome.rawValue,
    ]
    let isWell = verdict == .holds && outcome == .holds
    return texts.map(Datum.text)
      + [anomaly, cause, isWell ? nil : explanation].map { $0.map(Datum.text) ?? .null }
  }
}

extension RunRecord.Event {
  fileprivate var columns: [Datum] {
    [.real(at), .real(until), .text(kind), .text(name), .text(about)]
  }
}
