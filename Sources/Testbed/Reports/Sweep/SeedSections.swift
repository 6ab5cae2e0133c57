// The sections of a sweep's report that need its single runs: the grid of seeds, the failures with their replay commands, and each metric's distribution over the seeds.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile

/// The runs of a sweep, whether they come from memory or from a results file.
struct SeedSections {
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

  static let mostFailures: Int = 3

  /// Returns the metrics that the page shows.
  static func metrics(of catalog: [Measure]) -> [Measure] {
    [
      .rto, .rpo, .availability, .lostAcknowledgedWrites, .discardedWrites, .readP99, .writeP99,
      .throughput, .staleReads, .conflicts, .cost,
    ] + catalog.added
  }

  let designs: [Design]
  let metrics: [Measure]

  var grid: [Document.Section] {
    let grid = SeedGrid(designs: designs.map { ($0.group.title, $0.group.runs, $0.cells) })
    return [Document.Section("", .main, [.html(grid.markup)])]
  }

  var failures: [Document.Section] {
    [Document.Section("Failures", .detail, designs.map(failures))]
  }

  var distributions: [Document.Section] {
    let figures = measured.map { measure in
      let rows = designs.map {
        (
          name: $0.group.title, spread: $0.spreads[measure] ?? Spread([]),
          isBillComplete: $0.isBillComplete
        )
      }
      return RowChart(distributionOf: measure, designs: rows).figure
    }
    return Document.Section.figures([
      "Metrics over the seeds": figures.isEmpty
        ? "" : .paragraph(RowChart.distributionKey) + .figures(figures)
    ])
      + [
        Document.Section(
          "All metrics", .detail, designs.map(spreads) + [.html(.definitions(of: measured))])
      ]
  }

  private var measured: [Measure] {
    metrics.filter { measure in designs.contains { $0.spreads[measure]?.median != nil } }
  }

  private func failures(of design: Design) -> Document.Block {
    let rest = design.count(.violated) + design.count(.unknown) - design.failures.count
    let blocks = design.failures.flatMap { failure -> [Document.Block] in
      [
        .paragraph(
          "Seed \(failure.seed) \(failure.outcome.outcomeText): \(failure.checks.joined(separator: ", "))"
        ), .code([failure.replay].compactMap(\.self)),
      ]
    }
    return .group(
      design.group.title,
      blocks + [.paragraph(rest > 0 ? "Not listed: \(Phrase.count(rest, "more seed"))." : "")])
  }

  private func spreads(of design: Design) -> Document.Block {
    let rows = measured.map { measure in
      let spread = design.spreads[measure] ?? Spread([])
      let tail = spread.quantile(measure.isBetterHigher ? 0.05 : 0.95)
      return [MetricText.heading(measure)]
        + [spread.values.first, spread.median, spread.values.last, tail].map {
          MetricText.value($0, measure, isBillComplete: design.isBillComplete)
        }
    }
    return .group(
      design.group.title,
      [.table([["Metric", "Minimum", "Median", "Maximum", "No worse in 95 % of runs"]] + rows)])
  }
}

extension SeedSections {
  /// The report must have retained its samples.
  init(_ report: SweepReport, _ source: Provenance) {
    let metrics = Self.metrics(of: report.measures)
    let roles = report.scoreTable.roles
    let designs = report.groups.map { group -> Design in
      let samples = group.samples
      func names(_ sample: Sample, _ verdict: Validity) -> [String] {
        (verdict == .violated ? sample.failedChecks : sample.unknownChecks)
          + sample.requirements(verdict).map { "requirement \($0)" }
      }
      let bad = [Validity.violated, .unknown].flatMap { verdict in
        samples.filter { $0.worst == verdict }
      }
      let failures = bad.prefix(Self.mostFailures).map { sample in
        Failure(
          seed: sample.seed, outcome: sample.worst, checks: names(sample, sample.worst),
          replay: "\(source.replayOf(group.variant)) --seed \(sample.seed)")
      }
      let cells = samples.prefix(SeedGrid.mostSeeds).map { sample in
        let details = group.timelines[sample.seed].map { events in
          SeedGrid.Details(
            checks: names(sample, .violated) + names(sample, .unknown),
            replay: "\(source.replayOf(group.variant)) --seed \(sample.seed)", events: events)
        }
        return SeedGrid.Cell(
          seed: sample.seed, outcome: sample.worst, harms: sample.score.harms(roles: roles),
          details: details)
      }
      return Design(
        group: group,
        outcomes: Dictionary(samples.map { ($0.worst, 1) }, uniquingKeysWith: +),
        failures: failures, cells: cells,
        spreads: Dictionary(uniqueKeysWithValues: metrics.map { ($0, samples.spread($0)) }),
        isBillComplete: samples.areBillsComplete)
    }
    self.init(designs: designs, metrics: metrics)
  }
}
