// Reads the single runs of a results file, for its page and its Markdown.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension ResultsReport {
  /// Custom metrics in the file need the tool's `catalog` of metrics for their units.
  func seedSections(metrics catalog: [Measure]) throws -> SeedSections {
    let metrics = SeedSections.metrics(of: catalog)
    return SeedSections(
      designs: try report.groups.map { try design($0, metrics) }, metrics: metrics)
  }

  private func design(_ group: SweepReport.Group, _ metrics: [Measure]) throws
    -> SeedSections.Design
  {
    let variant = group.variant ?? ""
    let failures = try file.rows(
      """
      SELECT seed, outcome FROM runs WHERE variant = ? AND outcome <> 'holds'
      ORDER BY outcome <> 'violated', \(file.brokeAssumptions("runs")), seed LIMIT \(SeedSections.mostFailures)
      """, [.text(variant)]
    ).map { row -> SeedSections.Failure in
      let seed = UInt64(row[0]) ?? 0
      return SeedSections.Failure(
        seed: seed, outcome: Validity(rawValue: row[1]) ?? .unknown,
        checks: try checks(of: variant, seed, outcome: row[1]),
        replay: try Self.replay(file, variant, seed, selectsVariant: true))
    }
    let spreads = try metrics.map { ($0, try file.spread(of: $0, variant: variant)) }
    return SeedSections.Design(
      group: group, outcomes: group.score.outcomes, failures: failures,
      cells: try cells(of: variant),
      spreads: Dictionary(uniqueKeysWithValues: spreads), isBillComplete: false)
  }

  /// The names of a run's checks that have an outcome.
  private func checks(of variant: String, _ seed: UInt64, outcome: String) throws -> [String] {
    try file.rows(
      "SELECT name FROM checks WHERE variant = ? AND seed = ? AND outcome = ? ORDER BY number",
      [.text(variant), .integer(Int64(seed)), .text(outcome)]
    ).map { $0[0] }
  }

  private func cells(of variant: String) throws -> [SeedGrid.Cell] {
    let roles = report.scoreTable.roles
    var cells: [SeedGrid.Cell] = []
    try file.findings(of: variant, most: SeedGrid.mostSeeds) { findings in
      cells.append(
        SeedGrid.Cell(
          seed: findings.seed ?? 0, outcome: findings.worst,
          harms: DesignScore("It", [findings]).harms(roles: roles)))
    }
    let notable: [Int] = cells.indices.filter { cells[$0].isNotable }
    for place in notable.sorted(by: {
      (cells[$0].outcome, cells[$0].harmSeverity) > (cells[$1].outcome, cells[$1].harmSeverity)
    }).prefix(
      SeedGrid.mostTimelines)
    {
      let (seed, outcome) = (cells[place].seed, cells[place].outcome)
      cells[place].details = SeedGrid.Details(
        checks: outcome == .holds ? [] : try checks(of: variant, seed, outcome: outcome.rawValue),
        replay: try Self.replay(file, variant, seed, selectsVariant: true),
        events: try file.events(of: variant, seed))
    }
    return cells
  }
}
