// What `run --format` prints of all runs together, besides text and JSON. To add one: write its file, add one line to `all`.

import ScenarioFile

/// A way to write down many runs.
package struct SweepFormat: Sendable {
  /// What is typed after `--format`.
  package let name: String
  /// Of a report that has kept each run.
  package let text: @Sendable (SweepReport, Provenance) -> String

  package static let all = [
    SweepFormat(name: "markdown") { report, source in report.markdown(source) },
    SweepFormat(name: "csv") { report, _ in report.csv },
    SweepFormat(name: "metrics") { report, _ in report.metrics },
  ]
}

extension SweepReport {
  /// The figures of its runs' catalog, of a report that keeps its samples.
  var measures: [Measure] { (groups.first?.samples ?? []).measures }

}
