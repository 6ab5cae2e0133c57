// The kill table: for each known bug, after how many seeds it was found, by which checks, and whether the
// safe twin stayed quiet on the same seeds. It is what the tool says of itself.

import Analysis
import Checking
import Histories
import ScenarioFile

/// Adds up runs of catalogue scenarios.
package struct KillTable: RunTable {
  /// One bug of the catalogue.
  package struct Row: Sendable {
    package let bug: KnownBug
    /// Its scenario file.
    package let path: String
    /// For each seed in turn, whether the unsafe configuration showed the bug.
    package var found: [Bool] = []
    /// The checks that the scenario expects to be violated, with in how many runs they were.
    package var checks: [(name: String, count: Int)] = []
    /// Runs of the twin that stayed quiet, and those of which nothing can be said.
    package var quiet = 0
    package var unknown = 0
    /// The seeds with which the twin broke something that it promises or expects.
    package var falseAlarms: [UInt64] = []
    /// The seeds with which the unsafe configuration broke something that it promises and the scenario
    /// does not expect.
    package var surprises: [UInt64] = []
    package var wallSeconds = 0.0

    package init(bug: KnownBug, path: String) {
      self.bug = bug
      self.path = path
    }

    /// In how many runs it was found.
    package var timesFound: Int { found.count { $0 } }

    /// The median, over all seeds to begin with, of how many runs it takes to find it; nil if never.
    package var medianSeeds: Int? {
      var distances: [Int] = []
      var next = Int.max
      for place in found.indices.reversed() {
        if found[place] { next = place }
        if next != .max { distances.append(next - place + 1) }
      }
      return Spread(distances.map(Double.init)).median.map(Int.init)
    }

    /// Whether the bug was found and the twin stayed quiet.
    package var isKilled: Bool {
      timesFound > 0 && falseAlarms.isEmpty && surprises.isEmpty && quiet > 0
    }
  }

  package var flags = TableFlags()
  package private(set) var rows: [Row] = []
  /// Internal errors and strategy bugs that occurred in any run.
  package private(set) var complaints: [String] = []

  package init() {}

  /// How many bugs were found while their twins stayed quiet.
  package var killed: Int { rows.count { $0.isKilled } }

  /// Whether each was.
  package var verdict: Validity {
    if rows.allSatisfy(\.isKilled) { return rows.isEmpty ? .unknown : .holds }
    return .violated
  }

  /// Adds a run of the unsafe configuration or of its twin; runs of scenarios that are not of the
  /// catalogue are left out.
  package mutating func add(_ run: Run, of scenario: Scenario, path: String) {
    guard let bug = scenario.bug else { return }
    complaints += run.complaints
    if !rows.contains(where: { $0.bug.id == bug.id }) {
      rows.append(Row(bug: bug, path: path))
    }
    guard let place = rows.firstIndex(where: { $0.bug.id == bug.id }) else { return }
    rows[place].wallSeconds += run.wallSeconds + run.checkSeconds
    if scenario.isTwin {
      switch run.verdict {
      case .holds: rows[place].quiet += 1
      case .unknown: rows[place].unknown += 1
      case .violated: rows[place].falseAlarms.append(run.seed)
      }
      return
    }
    let expected = run.checks.filter { $0.basis == .expected }
    rows[place].found.append(!expected.isEmpty && expected.allSatisfy { $0.outcome == .holds })
    for check in expected where check.outcome == .holds {
      // A SQL workload expects all its constraints to hold, and those that do have found nothing.
      let isIdle = run.sql != nil && check.subject == .guarantee && check.verdict.validity == .holds
      if !isIdle { rows[place].count(check.name) }
    }
    let isSurprise = run.checks.contains { $0.basis == .promised && $0.outcome == .violated }
    if isSurprise { rows[place].surprises.append(run.seed) }
  }

  // MARK: Text and JSON

  /// Returns the table, with the columns that do not fit in `width` characters below the others.
  package func report(width: Int? = nil) -> PlainReport {
    let head = [
      "  bug", "title", "found", "median seeds", "found by", "fixed configuration", "time",
    ]
    let cells =
      [head]
      + rows.map { row in
        [
          (row.isKilled ? "✓ " : "✗ ") + row.bug.id, row.bug.title,
          "\(row.timesFound) of \(row.found.count)",
          row.medianSeeds.map(String.init) ?? "-",
          row.checks.map(\.name).joined(separator: ", "), twin(row),
          "\(fixed(row.wallSeconds, 1)) s",
        ]
      }
    var lines =
      flags.notice + [
        "\(killed) of \(Phrase.count(rows.count, "known bug")) found, with no false alarm in the "
          + "fixed configuration", "",
      ]
    lines += TextTable.lines(cells, width: width)
    let replays: [String] = rows.compactMap { row in
      (row.falseAlarms.first ?? row.surprises.first).map {
        flags.replay(row.path, variant: row.falseAlarms.isEmpty ? "unsafe" : "twin", seed: $0)
      }
    }
    return PlainReport(
      lines.joined(separator: "\n") + "\n", replays: replays,
      Conclusion(
        verdict,
        because: "\(killed) of \(Phrase.count(rows.count, "known bug")) behaved as expected"))
  }

  private func twin(_ row: Row) -> String {
    if !row.falseAlarms.isEmpty { return "\(row.falseAlarms.count) false alarms" }
    if !row.surprises.isEmpty { return "\(row.surprises.count) unexpected violations with the bug" }
    if row.quiet == 0 { return "not checked" }
    return row.unknown == 0 ? "passes" : "passes, \(row.unknown) inconclusive"
  }

  /// One object for each bug.
  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("catalogue") { json in
      json("outcome", as: .outcome) { $0.verdict.outcome }
      json("settings", "The overrides of `--set`.") { $0.flags.settings }
      json("killed", "The number of bugs found with no false alarm in the fixed configuration.") {
        $0.killed
      }
      json("bugs") { $0.rows.count }
      json.list("rows", \.rows) { json in
        json("id") { $0.bug.id }
        json("title") { $0.bug.title }
        json("source") { $0.bug.source }
        json("scenario") { $0.path }
        json("seeds") { $0.found.count }
        json("found") { $0.timesFound }
        json("medianSeeds") { $0.medianSeeds }
        json("checks") { $0.checks.map(\.name) }
        json("twinQuiet") { $0.quiet }
        json("twinUnknown") { $0.unknown }
        json("twinFalseAlarms") { $0.falseAlarms.count }
        json("killed") { $0.isKilled }
        json("wallSeconds") { $0.wallSeconds }
      }
    }
  }
}

extension KillTable.Row {
  fileprivate mutating func count(_ check: String) {
    if let place = checks.firstIndex(where: { $0.name == check }) {
      checks[place].count += 1
    } else {
      checks.append((check, 1))
    }
  }
}
