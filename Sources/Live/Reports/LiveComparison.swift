// A run on real servers beside the simulation of the same scenario and seed, and the differences between the two.

import Analysis
import Checking
import Histories
import Recordings
import Relational
import Reports
import SQLScenarios
import ScenarioFile
import Simulation

/// How far the steps of a procedure or a runbook came on real servers.
package struct ProcedureOutcome: Sendable {
  let steps: Int
  package var completed: Int = 0
  package var failure: String?
}

/// One variant of a scenario, run for real and simulated.
package struct LiveComparison {
  /// One of the two runs.
  package struct Side {
    package let run: Run
    /// The final rows of each surviving region; empty unless the workload is SQL.
    let regions: [RegionRows]

    package init(_ run: Run, _ recording: Recording) {
      (self.run, regions) = (run, RegionRows.all(in: recording, run.topology))
    }

    /// As `a to b`, sorted.
    var stoppedLinks: [String] {
      (run.sql?.stoppedLinks ?? []).map { "\($0.from) to \($0.to)" }.distinct.sorted()
    }
  }

  /// A metric of both runs, in its unit. A value is nil if it is unknown, and infinite for `never`.
  struct Metric {
    let name: String
    let measure: Measure
    let real: Double?
    let predicted: Double?

    /// The prediction's error as a share of the real value.
    var error: Double? {
      guard let real, let predicted else { return nil }
      if real == predicted { return 0 }
      return real == 0 || !real.isFinite || !predicted.isFinite ? nil : (predicted - real) / real
    }
  }

  package enum Status: String { case confirmed, differs, inconclusive }

  let scenario: Scenario
  /// The product and its version, such as `PostgreSQL 18.1`.
  let system: String
  package let real: Side
  let predicted: Side
  let series: RunSeries
  /// The 99th percentile of how late the run's timers fired.
  let lateness: Duration
  /// Why latencies are withheld; nil if they are reported.
  let withheld: String?
  let procedure: ProcedureOutcome?
  /// True for a run with DDL or actions on links.
  let observesOnlyFinalState: Bool
  /// Where the real run contradicts the prediction, a sentence each.
  private(set) var differences: [String] = []

  package init(
    _ scenario: Scenario, system: String, real: (run: Run, recording: Recording),
    predicted: (run: Run, recording: Recording), lateness: Duration, withheld: String?,
    procedure: ProcedureOutcome? = nil
  ) {
    self.procedure = procedure
    (self.scenario, self.system) = (scenario, system)
    (self.lateness, self.withheld) = (lateness, withheld)
    observesOnlyFinalState = real.recording.sql?.operations != nil
    self.real = Side(real.run, real.recording)
    self.predicted = Side(predicted.run, predicted.recording)
    series = RunSeries(
      real.recording, of: scenario, real.run.measures,
      step: TimeGrid.step(for: scenario.duration, operations: real.run.history.count))
    differences = checks.filter { isDecisive($0.predicted) && differ($0.real, $0.predicted) }.map {
      "\($0.real.name): \($0.real.verdict.validity.rawValue), predicted \($0.predicted.verdict.validity.rawValue)"
    }
    differences += zip(
      TransactionOutcomes.all(in: real.recording), TransactionOutcomes.all(in: predicted.recording)
    ).compactMap { $0.difference(from: $1) }
    // The rest follows from a failed step.
    if let failure = procedure?.failure { differences = [Escape.terminal(failure)] }
    guard procedure?.failure == nil, comparesRows || comparesCounts else { return }
    let (found, expected) = (self.real.stoppedLinks, self.predicted.stoppedLinks)
    if found != expected {
      let names = [found, expected].map { $0.isEmpty ? "none" : $0.joined(separator: ", ") }
      differences.append("stopped links: \(names[0]), predicted \(names[1])")
    }
    guard comparesRows else {
      differences += differentCounts
      return
    }
    let known = KnownValues(predicted.recording)
    for (found, expected) in zip(self.real.regions, self.predicted.regions) {
      differences += found.differences(from: expected, known)
    }
  }

  package var status: Status {
    if !differences.isEmpty { return .differs }
    return unchecked.isEmpty && real.run.isBugFree ? .confirmed : .inconclusive
  }

  /// Only a script makes both runs execute the same transactions in the same order.
  var comparesRows: Bool { scenario.script != nil && scenario.sql != nil && !comparesCounts }
  /// A write races with the step beside it, which can change its values. It must still arrive.
  var comparesCounts: Bool { !scenario.procedure.isEmpty }

  /// Leaves out the tables whose rows the procedure itself changes.
  private var differentCounts: [String] {
    let changed = Set(
      scenario.procedureTransactions.flatMap {
        predicted.run.sql?.outcome(ofTransaction: $0).changes.map(\.table) ?? []
      })
    return zip(real.regions, predicted.regions).flatMap { found, expected in
      expected.tables.compactMap { table, rows in
        let count = found.tables.first { $0.table.name == table.name }?.rows.count
        return count == rows.count || changed.contains(table.name)
          ? nil
          : Escape.terminal(
            "rows of \(table.name) in \(found.region): \(count ?? 0), predicted \(rows.count)")
      }
    }
  }

  /// Whether the servers ran a translation of the workload's SQL.
  var isTranslated: Bool { scenario.sql?.database?.runsPostgreSQL == false }

  /// The checks that both runs have, and of which at least one reached a verdict.
  var checks: [(real: Check, predicted: Check)] {
    predicted.run.checks.compactMap { check in
      real.run.checks.first { $0.name == check.name }.map { ($0, check) }
    }.filter { $0.0.verdict.validity != .unknown || $0.1.verdict.validity != .unknown }
  }

  /// The promised or expected checks that the simulation decided and the real run could not.
  var unchecked: [Check] {
    checks.filter { $0.predicted.basis != .observed && $0.real.verdict.validity == .unknown }
      .map(\.real)
  }

  /// With a random load, a guarantee that is neither promised nor expected can hold in one run by chance.
  func isDecisive(_ check: Check) -> Bool {
    check.basis != .observed || scenario.script != nil && check.subject == .guarantee
  }

  func differ(_ real: Check, _ predicted: Check) -> Bool {
    Set([real.verdict.validity, predicted.verdict.validity]) == [.holds, .violated]
  }

  /// The metrics that either run has. The median latencies of reads and writes are among them.
  var metrics: [Metric] {
    let (found, expected) = (real.run.measures, predicted.run.measures)
    func median(_ name: String, _ figures: (Measures) -> LatencyFigures?) -> Metric {
      Metric(
        name: name, measure: .p50, real: figures(found).map { $0.service.p50 / 1e3 },
        predicted: figures(expected).map { $0.service.p50 / 1e3 })
    }
    return found.all.flatMap { measure in
      let own = Metric(
        name: measure.name, measure: measure, real: found[measure], predicted: expected[measure])
      return switch measure {
      case .readP99: [median("read-p50", \.latency.reads), own]
      case .writeP99: [median("write-p50", \.latency.writes), own]
      default: [own]
      }
    }.filter { $0.real != nil || $0.predicted != nil }
  }
}
