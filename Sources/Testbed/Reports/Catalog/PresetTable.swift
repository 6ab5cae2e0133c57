// What vendors state beside what was measured: for each preset, in how many runs each guarantee held with
// faults inside the vendor's fault model, and what broke in how many runs outside it.

import Analysis
import Checking
import Histories
import ScenarioFile

/// Adds up runs of presets.
package struct PresetTable: RunTable {
  /// One check of one side over all seeds.
  struct Tally {
    let name: String
    /// "holds", "violated", "< 30s"; empty for what was neither promised nor expected.
    let expectation: String
    var holds = 0
    var unknown = 0
    var violated = 0
    var runs: Int { holds + unknown + violated }
  }

  /// One variant of a preset: inside the vendor's fault model, or beyond it.
  struct Side {
    let name: String
    var faults: [String] = []
    var tallies: [Tally] = []
    var runs = 0
    /// The first check that did not come out as the preset says.
    var failure: Failure?
    /// For each harm that the preset predicts, the first run without it. The entry is nil once a run has shown the harm.
    var missingHarm: [String: Failure?] = [:]

    var problem: Failure? {
      failure ?? missingHarm.values.compactMap(\.self).min { $0.reason < $1.reason }
    }
  }

  struct Failure {
    let seed: UInt64
    let outcome: Validity
    let reason: String
  }

  struct Row {
    let preset: Preset
    let path: String
    let strategy: String
    var sides: [Side] = []
  }

  package var flags = TableFlags()
  private(set) var rows: [Row] = []
  /// Bugs of ours, and slips of strategies, that showed up in any run.
  package private(set) var complaints: [String] = []

  /// The worst outcome so far; of no runs at all nothing is known.
  package var verdict: Validity {
    rows.flatMap(\.sides).map { $0.problem?.outcome ?? .holds }.max() ?? .unknown
  }

  package init() {}

  /// Adds a run of one side; runs of scenarios that are no presets are left out.
  package mutating func add(_ run: Run, of scenario: Scenario, path: String) {
    guard let preset = scenario.preset else { return }
    complaints += run.complaints
    if rows.last?.path != path {
      rows.append(Row(preset: preset, path: path, strategy: run.strategy))
    }
    rows[rows.count - 1].add(
      run, predicting: scenario.expectations.filter(\.predictsHarm).map(\.name))
  }
}

extension PresetTable.Row {
  /// A predicted harm depends on chance, so one seed that shows it is enough, as in the catalogue.
  fileprivate mutating func add(_ run: Run, predicting harms: [String]) {
    let name = run.variant ?? "as it is"
    if sides.last?.name != name {
      sides.append(PresetTable.Side(name: name, faults: run.faults.map(\.text)))
    }
    let side = sides.count - 1
    sides[side].runs += 1
    for check in run.checks {
      let failure = PresetTable.Failure(
        seed: run.seed, outcome: run.isBugFree ? check.outcome : .unknown,
        reason:
          "\(check.name): \(check.verdict.validity.rawValue) (expected \(check.expectation)): \(check.verdict.explanation)"
      )
      if harms.contains(check.name) {
        let first = sides[side].missingHarm[check.name, default: failure]
        sides[side].missingHarm.updateValue(
          failure.outcome == .holds ? nil : first, forKey: check.name)
      } else if failure.outcome > sides[side].failure?.outcome ?? .holds {
        sides[side].failure = failure
      }
    }
    // That the run was evidence at all is not the vendor's claim.
    for check in run.checks where check.subject != .evidence {
      sides[side].add(check)
    }
  }
}

extension PresetTable.Side {
  fileprivate mutating func add(_ check: Check) {
    let place =
      tallies.firstIndex { $0.name == check.name }
      ?? {
        tallies.append(PresetTable.Tally(name: check.name, expectation: check.expectation))
        return tallies.count - 1
      }()
    switch check.verdict.validity {
    case .holds: tallies[place].holds += 1
    case .unknown: tallies[place].unknown += 1
    case .violated: tallies[place].violated += 1
    }
  }

  /// What held in how many runs, where the vendor or the preset says that it does.
  fileprivate var held: [String] {
    tallies.filter { !$0.expectation.isEmpty && $0.expectation != "violated" }.map {
      ["holds", "unknown"].contains($0.expectation)
        ? "\($0.name) \($0.share($0.holds))"
        : "\($0.name) \($0.expectation) \($0.share($0.holds))"
    }
  }

  /// What broke in how many runs, whether or not anybody promised it.
  fileprivate var broke: [String] {
    tallies.filter { $0.violated > 0 && ["", "violated"].contains($0.expectation) }
      .map { "\($0.name) \($0.share($0.violated))" }
  }
}

extension PresetTable.Tally {
  /// "(all runs)" or "(3 of 1,000 runs)".
  fileprivate func share(_ count: Int) -> String {
    count == runs ? "(all runs)" : "(\(grouped(count)) of \(grouped(runs)) runs)"
  }
}

extension PresetTable {
  private func line(_ words: [String]) -> String {
    words.isEmpty ? "none" : words.joined(separator: ", ")
  }

  /// A paragraph for each preset.
  package var report: PlainReport {
    var lines = flags.notice
    var replays: [String] = []
    for row in rows {
      lines.append("\(row.preset.product)  (\(row.strategy), \(row.preset.basis))")
      lines.append("  Vendor's claim: \(row.preset.claim)")
      lines += row.preset.notes.map { "  " + $0 }
      for side in row.sides {
        let sign = side.problem == nil ? "✓" : "✗"
        lines.append(
          "  \(sign) \(side.name), \(grouped(side.runs)) seed\(side.runs == 1 ? "" : "s")")
        lines.append(
          "      Faults: "
            + (side.faults.isEmpty ? "none" : side.faults.joined(separator: ", ")))
        lines.append("      Held: \(line(side.held))")
        lines.append("      Violated: \(line(side.broke))")
        if let problem = side.problem {
          lines.append("      Not as expected: \(problem.reason)")
          replays.append(flags.replay(row.path, variant: side.name, seed: problem.seed))
        }
      }
      lines.append("")
    }
    let good = rows.count { row in row.sides.allSatisfy { $0.problem == nil } }
    return PlainReport(
      lines.joined(separator: "\n") + "\n", replays: replays,
      Conclusion(verdict, because: "\(good) of \(rows.count) presets behaved as expected"))
  }

  /// A table for documents.
  package var markdown: String {
    func cell(_ text: String) -> String { Escape.markdown(text) }
    var lines =
      flags.notice.map(cell) + [
        "| Preset | Vendor's claim | Held within the fault model | Violated beyond the fault model |",
        "|---|---|---|---|",
      ]
    for row in rows {
      let inside = row.sides.first
      let outside = row.sides.dropFirst()
      lines.append(
        "| \(cell(row.preset.product)) (`\(row.strategy)`, \(cell(row.preset.basis))) "
          + "| \(cell(row.preset.claim)) *\(cell(row.preset.source)), \(row.preset.date)* "
          + "| \(cell(line(inside?.held ?? []))) "
          + "| \(cell(outside.map { line($0.broke) }.joined(separator: "; "))) |")
    }
    return lines.joined(separator: "\n") + "\n"
  }

  /// One object for each preset.
  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("presets") { json in
      json("outcome", as: .outcome) { $0.verdict.outcome }
      json("settings", "The overrides of `--set`.") { $0.flags.settings }
      json.list("presets", \.rows) { json in
        json("product") { $0.preset.product }
        json("claim") { $0.preset.claim }
        json("source") { $0.preset.source }
        json("date") { $0.preset.date }
        json("basis") { $0.preset.basis }
        json("limits?") { $0.preset.limits }
        json("scenario") { $0.path }
        json("strategy") { $0.strategy }
        json.list("sides", \.sides) { json in
          json("variant") { $0.name }
          json("seeds") { $0.runs }
          json("faults") { $0.faults }
          json.list("checks", \.tallies) { json in
            json("check") { $0.name }
            json("expectation") { $0.expectation }
            json("holds") { $0.holds }
            json("violated") { $0.violated }
            json("unknown") { $0.unknown }
          }
          json("asExpected") { $0.problem == nil }
        }
      }
    }
  }
}
