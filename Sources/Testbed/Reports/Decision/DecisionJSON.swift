// A decision as JSON.

import Analysis
import Checking
import Experiments
import ScenarioFile

extension DecisionReport {
  /// The same as an object.
  package var json: JSON {
    ToolVersion.object(
      "decision",
      [
        ("scenario", .string(comparison.name)),
        ("outcome", .string(outcome)),
        ("seeds", .array(comparison.seeds.map { .seed($0) })),
        ("winner", decision.winner.map { .string($0.name) } ?? .null),
        ("order", .array(Decision.order.map { .string($0.name) })),
        ("ranking", .array(decision.ranking.map { .string($0.candidate.name) })),
        ("candidates", .array(decision.entries.map(object))),
        ("flips", .array(flips.map(object))),
        ("reason", .string(decision.reason)),
        ("nearest", decision.nearest.map { .string($0.candidate.name) } ?? .null),
        ("assumed", .array(scope.assumed.map { .string($0) })),
        ("notTested", .array(scope.untested.map { .string($0) })),
      ])
  }

  /// Whether a design was found.
  private var outcome: String {
    decision.verdict == .holds
      ? "decided" : decision.verdict == .violated ? "none-passes" : "unknown"
  }

  private func object(_ entry: Decision.Entry) -> JSON {
    let broken = entry.broken.map { run -> JSON in
      .object([
        ("checks", .array(run.broken.map { .string($0) })), ("seed", .seed(run.seed)),
        ("replay", entry.candidate.replay(file: file, run).json),
      ])
    }
    let flaws = (entry.flawed?.evidence.flaws ?? []).map { flaw -> JSON in
      .object([
        ("kind", .string(flaw.kind.rawValue)), ("explanation", .string(flaw.text)),
        ("replay", entry.flawed.flatMap { entry.candidate.replay(file: file, $0) }.json),
      ])
    }
    // A requirement that a kind of failure overrides comes before the general one if it fares worse.
    let names = entry.findings.map(\.requirement.name)
    let findings = names.distinct.flatMap { name in
      [Validity.violated, .unknown, .holds].flatMap { verdict in
        entry.findings.filter { $0.requirement.name == name && $0.verdict == verdict }
      }
    }
    return .object([
      ("name", .string(entry.candidate.name)),
      ("preset", entry.candidate.scenario.presetUse?.json ?? .null),
      ("verdict", .string(entry.verdict.decisionWord)), ("broken", broken ?? .null),
      ("flaws", .array(flaws)), ("requirements", .array(findings.map { object($0, of: entry) })),
      ("cells", entry.cellsJSON(file: file)),
      ("cost", entry.candidate.medianBill.map { BillReport.object($0) } ?? .null),
      ("year", entry.candidate.yearlyDowntime?.json ?? .null),
    ])
  }

  private func object(_ finding: Finding, of entry: Decision.Entry) -> JSON {
    let explanation: JSON =
      finding.verdict == .holds ? .null : .string(entry.explanation(of: finding))
    let replay = entry.candidate.replay(file: file, cell: finding.cell, seed: finding.seed)
    let members: [(String, JSON)] = [
      ("requirement", .string(finding.requirement.text)),
      ("verdict", .string(finding.verdict.decisionWord)), ("kept", .integer(Int64(finding.kept))),
      ("worst", .figure(finding.worst)), ("margin", .figure(finding.margin)),
      ("runs", .integer(Int64(finding.runs))), ("seed", finding.seed.map { .seed($0) } ?? .null),
      ("cell", finding.cell.map { .string($0.description) } ?? .null),
      ("explanation", explanation), ("replay", replay.json),
    ]
    return .object(members + finding.evidenceMembers)
  }

  private func object(_ flip: Flip) -> JSON {
    .object([
      ("lever", .string(flip.lever.name)),
      (
        "flipsAt",
        .array(flip.changes(since: decision.winner?.name).map { .string($0.override) })
      ),
      (
        "turns",
        .array(
          flip.turns.map { turn in
            .object([
              ("factor", .string(Lever.text(turn.factor))), ("setting", .string(turn.override)),
              ("seeds", .integer(Int64(turn.comparison.seeds.count))),
              ("winner", turn.decision.winner.map { .string($0.name) } ?? .null),
            ])
          })
      ),
    ])
  }
}

extension Finding {
  /// The JSON members `evidence`, `chances` and `statements`.
  var evidenceMembers: [(String, JSON)] {
    let chances = evidence.flatMap(\.chances)
    return [
      ("evidence", evidence.map { .string($0.level.rawValue) } ?? .null),
      ("chances", chances.map { .integer(Int64($0)) } ?? .null),
      (
        "statements",
        .array(
          (evidence?.statements ?? []).map {
            .object([("says", .string($0.says)), ("source", .string($0.source))])
          })
      ),
    ]
  }
}

extension YearlyDowntime {
  fileprivate var json: JSON {
    let isKnown = unknownReason == nil
    return .object([
      ("downtimeSeconds", isKnown ? .number(seconds) : .null),
      ("availability", isKnown ? .number(availability) : .null),
      ("unknown", unknownReason.map { .string($0) } ?? .null),
    ])
  }
}

extension Decision.Entry {
  /// Every cell of the design's failure matrix.
  func cellsJSON(file: String) -> JSON {
    .array(cells.map { object($0, file: file) })
  }

  private func object(_ cell: CellResult, file: String) -> JSON {
    func worst(_ measure: Measure) -> JSON { .figure(cell.samples.spread(measure).values.last) }
    let explanation: JSON = problem(in: cell).map { .string($0) } ?? .null
    let places: [JSON] = (cell.failure?.places ?? []).map { .string($0) }
    return .object([
      ("name", cell.name.map { .string($0.description) } ?? .null),
      ("failure", cell.failure.map { .string($0.kind.rawValue) } ?? .null),
      ("places", .array(places)), ("realLoad", .bool(cell.isAtRealLoad)),
      ("verdict", .string(cell.verdict.decisionWord)),
      ("runs", .integer(Int64(cell.samples.count))), ("rto", worst(.rto)), ("rpo", worst(.rpo)),
      ("rpoExposure", worst(.rpoExposure)), ("seed", cell.seed.map { .seed($0) } ?? .null),
      ("explanation", explanation),
      ("replay", cell.decidingRun.flatMap { candidate.replay(file: file, $0) }.json),
    ])
  }
}
