// The sweep page of a results file.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

extension ResultsReport {
  /// Returns the whole page.
  ///
  /// - Parameters:
  ///   - command: The command that reproduces the page, or empty.
  ///   - catalog: The tool's metrics. Custom metrics in the file need it for their units.
  package func html(command: String, metrics catalog: [Measure] = Measure.standard) throws -> String
  {
    let plan = file.plan
    let metrics = SweepPage.metrics(of: catalog)
    let designs = try report.groups.map { try design($0, metrics) }
    let settings = plan.settings.split(separator: "\n").joined(separator: ", ")
    let lead = (incompleteness + (report.runs > 0 ? [report.lead] : [])).joined(separator: " ")
    let notes: [String?] = [
      plan.isSwarm
        ? "Faults were drawn at random, so of expect: only the guarantees that must hold were enforced."
        : "A run is as expected if its strategy's guarantees and the scenario's expect section hold. "
          + "Requirements are checked by splitbrain decide.",
      designs.contains { $0.spreads[.cost]?.median != nil }
        ? "A results file does not record items without a price, so costs are lower bounds." : nil,
    ]
    return SweepPage(
      name: plan.scenario, lead: lead, designs: designs, metrics: metrics,
      about: "Sweep of \(plan.file) over seeds \(plan.firstSeed) to \(plan.last)"
        + (settings.isEmpty ? "." : ", with \(settings)."),
      command: command, notes: notes.compactMap { $0 } + complaints.prefix(SweepPage.mostFailures),
      violations: try violations()
    ).text
  }

  private func design(_ group: SweepReport.Group, _ metrics: [Measure]) throws -> SweepPage.Design {
    let variant = group.variant ?? ""
    var outcomes: [Validity: Int] = [:]
    let counts = try file.rows(
      "SELECT outcome, count(*) FROM runs WHERE variant = ? GROUP BY outcome", [.text(variant)])
    for row in counts { outcomes[Validity(rawValue: row[0]) ?? .unknown] = Int(row[1]) }
    let failures = try file.rows(
      """
      SELECT seed, outcome FROM runs WHERE variant = ? AND outcome <> 'holds'
      ORDER BY outcome <> 'violated', \(file.brokeAssumptions("runs")), seed LIMIT \(SweepPage.mostFailures)
      """, [.text(variant)]
    ).map { row -> SweepPage.Failure in
      let seed = UInt64(row[0]) ?? 0
      return SweepPage.Failure(
        seed: seed, outcome: Validity(rawValue: row[1]) ?? .unknown,
        checks: try checks(of: variant, seed, outcome: row[1]),
        replay: try Self.replay(file, variant, seed, selectsVariant: true))
    }
    let spreads = try metrics.map { ($0, try file.spread(of: $0, variant: variant)) }
    return SweepPage.Design(
      group: group, outcomes: outcomes, failures: failures, cells: try cells(of: variant),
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
    var cells: [SeedGrid.Cell] = try file.rows(
      "SELECT seed, outcome, lost_acknowledged_writes, discarded_writes FROM runs WHERE variant = ? ORDER BY seed LIMIT \(SeedGrid.mostSeeds)",
      [.text(variant)]
    ).map {
      SeedGrid.Cell(
        seed: UInt64($0[0]) ?? 0, outcome: Validity(rawValue: $0[1]) ?? .unknown,
        lostWrites: Int(min(Double($0[2]) ?? 0, 1e15)),
        discardedWrites: Int(min(Double($0[3]) ?? 0, 1e15)),
        violated: try file.rows(
          "SELECT name FROM checks WHERE variant = ? AND seed = ? AND subject = 'guarantee' AND verdict = 'violated' ORDER BY number",
          [.text(variant), .integer(Int64($0[0]) ?? 0)]
        ).map { $0[0] })
    }
    let notable: [Int] = cells.indices.filter { cells[$0].isNotable }
    for place in notable.sorted(by: {
      (cells[$0].outcome, cells[$0].lostWrites) > (cells[$1].outcome, cells[$1].lostWrites)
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

  /// Each kind of violation, whether or not it was expected, with the number of runs and one seed.
  private func violations() throws -> Markup {
    let rows = try file.breaks().map { way, runs, seed -> [Markup] in
      let status: Markup =
        way.isOutsideFaultModel
        ? "outside the fault model"
        : way.isExpected ? "expected or not promised" : .badge("unexpected", .violated)
      let replay = try Self.replay(file, way.variant, seed, selectsVariant: true)
      return [
        "\(way.variant.isEmpty ? file.plan.scenario : way.variant)",
        "\(way.check)<small>\(way.anomaly) \(way.circumstances)</small>", "\(grouped(runs))",
        status,
        "seed \(seed)\(Markup.replay([replay].compactMap { $0 }))",
      ]
    }
    func table(_ rows: ArraySlice<[Markup]>) -> Markup {
      let head = ["Design", "Guarantee", "Runs", "Status", "Example"]
      return rows.isEmpty
        ? "" : "<div class=\"data\">\(Markup.table(head, rows: Array(rows)))</div>"
    }
    return .section(
      "Violated guarantees",
      table(rows.prefix(6)) + .details("More violations", table(rows.dropFirst(6))))
  }
}
