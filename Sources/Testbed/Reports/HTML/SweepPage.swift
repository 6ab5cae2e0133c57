// The page of many runs: the failures with their replay commands, the outcomes, and each metric's distribution over the seeds.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// The runs of a sweep, whether they come from memory or from a results file.
struct SweepPage {
  /// A run that failed or is inconclusive.
  struct Failure {
    let seed: UInt64
    let outcome: Validity
    let checks: [String]
    let replay: String?
  }

  /// The runs of one variant.
  struct Design {
    let group: SweepReport.Group
    /// The number of runs with each outcome.
    let outcomes: [Validity: Int]
    /// At most `mostFailures`, with violations before inconclusive runs.
    let failures: [Failure]
    let cells: [SeedGrid.Cell]
    let spreads: [Measure: Spread]
    let isBillComplete: Bool

    func count(_ outcome: Validity) -> Int { outcomes[outcome] ?? 0 }
  }

  static let mostFailures = 20

  /// Returns the metrics that the page shows.
  static func metrics(of catalog: [Measure]) -> [Measure] {
    [
      .rto, .rpo, .availability, .lostAcknowledgedWrites, .discardedWrites, .readP99, .writeP99,
      .throughput, .staleReads, .conflicts, .cost,
    ] + catalog.added
  }

  let name: String
  let lead: String
  let designs: [Design]
  let metrics: [Measure]
  var about = ""
  var command = ""
  /// Facts about the whole sweep.
  var notes: [String] = []
  /// A section on the violated guarantees, or empty.
  var violations: Markup = ""

  var text: String {
    let runs = designs.reduce(0) { $0 + $1.group.runs }
    let losing: [String] = designs.filter { $0.group.lost > 0 }.map(\.group.title)
    let sections: [Markup] = [
      .section("Requirements", requirements),
      .section(
        "Seeds", SeedGrid(designs: designs.map { ($0.group.title, $0.group.runs, $0.cells) }).markup
      ),
      .section("Failures", designs.map(failures).joined()), .section("Outcomes", outcomes),
      violations,
      .section("Metrics over the seeds", distributions),
      .section("Full results", designs.map(details).joined() + .definitions(of: measured)),
    ]
    return Page(
      title: "\(name): \(Phrase.count(runs, "run"))", about: about,
      lead: lead + (losing.isEmpty ? "" : " \(Phrase.list(losing)) lost acknowledged writes."),
      verdict: designs.flatMap { [$0.group.tone] + $0.outcomes.keys }.max(),
      body: sections.joined(), command: command, assets: SeedGrid.assets + ["designs.css"]
    ).text
  }

  private var measured: [Measure] {
    metrics.filter { measure in designs.contains { $0.spreads[measure]?.median != nil } }
  }

  private var requirements: Markup {
    let rows = designs.flatMap { design in
      design.group.requirements.map { tally -> [Markup] in
        ["\(design.group.title)", "\(tally.text)", .requirement(tally.verdict), "\(tally.summary)"]
      }
    }
    return .table(["Design", "Requirement", "Result", "Runs"], rows: rows)
  }

  private func failures(of design: Design) -> Markup {
    let items = design.failures.map { failure -> Markup in
      let badge = Markup.badge(
        failure.outcome == .violated ? "failed" : "inconclusive", failure.outcome)
      let replay: Markup = failure.replay.map { "<pre class=\"replay\">\($0)</pre>" } ?? ""
      return "Seed \(failure.seed) \(badge) \(failure.checks.joined(separator: ", "))\(replay)"
    }
    guard !items.isEmpty else { return "" }
    let rest = design.count(.violated) + design.count(.unknown) - items.count
    let more =
      Markup.list(Array(items.dropFirst(3)))
      + .paragraph(rest > 0 ? "Not listed: \(Phrase.count(rest, "more seed"))." : "")
    return """
      <h3>\(design.group.title)</h3>\(Markup.list(Array(items.prefix(3))))\
      \(Markup.details("More seeds", more))
      """
  }

  private var outcomes: Markup {
    let rows = designs.map { design -> [Markup] in
      let counts = [Validity.violated, .unknown, .holds].map { outcome -> Markup in
        design.count(outcome) == 0
          ? "0"
          : .badge(
            grouped(design.count(outcome)), outcome == .holds ? design.group.harmTone : outcome)
      }
      let strategy = design.group.preset?.label ?? design.group.strategy
      return ["<strong>\(design.group.title)</strong><small>\(strategy)</small>"]
        + counts + [
          design.group.runsWithLosses == 0
            ? "0" : .badge(grouped(design.group.runsWithLosses), .violated)
        ]
    }
    let table = Markup.table(
      ["Design", "Failed", "Inconclusive", "As expected", "With lost writes"], rows: rows)
    let facts =
      notes
      + designs.flatMap { design in design.group.caveats.map { "\(design.group.title): \($0)" } }
    return "<div class=\"data\">\(table)</div>\(Markup.list(facts.map { Markup(text: $0) }))"
  }

  private var distributions: Markup {
    let figures = measured.map { measure -> Markup in
      let rows = designs.map {
        (
          name: $0.group.title, spread: $0.spreads[measure] ?? Spread([]),
          isBillComplete: $0.isBillComplete
        )
      }
      return RowChart(distributionOf: measure, designs: rows).figure
    }
    return figures.isEmpty ? "" : .paragraph(RowChart.distributionKey) + .figures(figures)
  }

  private func details(of design: Design) -> Markup {
    let checks = design.group.rows.map { row -> [Markup] in
      let failure: Markup =
        row.badSeed.map { " \(Markup.badge("not met on seed \($0)", row.outcome))" } ?? ""
      return ["\(row.name)"]
        + [row.holds, row.violated, row.unknown].map { Markup(text: grouped($0)) }
        + ["\(row.demand)\(failure)"]
    }
    let values = measured.map { measure -> [Markup] in
      let spread = design.spreads[measure] ?? Spread([])
      let tail = spread.quantile(measure.isBetterHigher ? 0.05 : 0.95)
      let cells = [spread.values.first, spread.median, spread.values.last, tail].map {
        MetricText.value($0, measure, isBillComplete: design.isBillComplete)
      }
      return ([MetricText.heading(measure)] + cells).map { Markup(text: $0) }
    }
    let tables = [
      Markup.table(["Check", "Holds", "Violated", "Inconclusive", "Expectation"], rows: checks),
      Markup.table(
        ["Metric", "Minimum", "Median", "Maximum", "No worse in 95 % of runs"], rows: values),
    ]
    return .details(
      design.group.title, "<p>\(design.group.total).</p><div class=\"data\">\(tables)</div>")
  }
}

extension SweepReport {
  /// Returns the whole page. The report must have retained its samples.
  package func html(_ source: Provenance) -> String {
    let metrics = SweepPage.metrics(of: groups.first?.samples.measures ?? [])
    let designs = groups.map { group -> SweepPage.Design in
      let samples = group.samples
      let bad = [Validity.violated, .unknown].flatMap { verdict in
        zip(samples, group.sampleOutcomes).filter { $1.worst == verdict }
      }
      let failures = bad.prefix(SweepPage.mostFailures).map {
        sample, outcome -> SweepPage.Failure in
        let isViolated = outcome.worst == .violated
        let requirements = (isViolated ? outcome.missed : outcome.unknown).map {
          "requirement \($0)"
        }
        return SweepPage.Failure(
          seed: sample.seed, outcome: outcome.worst,
          checks: (isViolated ? sample.broken : sample.unclear) + requirements,
          replay: "\(source.replayOf(group.variant)) --seed \(sample.seed)")
      }
      let cells = zip(samples, group.sampleOutcomes).prefix(SeedGrid.mostSeeds).map {
        sample, outcome in
        let details = group.timelines[sample.seed].map { events in
          SeedGrid.Details(
            checks: sample.broken + sample.unclear
              + (outcome.missed + outcome.unknown).map { "requirement \($0)" },
            replay: "\(source.replayOf(group.variant)) --seed \(sample.seed)", events: events)
        }
        return SeedGrid.Cell(
          seed: sample.seed, outcome: outcome.worst,
          lostWrites: Int(sample[.lostAcknowledgedWrites] ?? 0),
          discardedWrites: Int(sample[.discardedWrites] ?? 0),
          violated: group.rows.filter {
            $0.subject == .guarantee && sample.verdict(on: $0.name) == .violated
          }.map(\.name), details: details)
      }
      return SweepPage.Design(
        group: group,
        outcomes: Dictionary(group.sampleOutcomes.map { ($0.worst, 1) }, uniquingKeysWith: +),
        failures: failures, cells: cells,
        spreads: Dictionary(uniqueKeysWithValues: metrics.map { ($0, samples.spread($0)) }),
        isBillComplete: samples.areBillsWhole)
    }
    return SweepPage(
      name: source.name, lead: lead, designs: designs, metrics: metrics,
      about: source.about,
      command: source.command
    ).text
  }
}
