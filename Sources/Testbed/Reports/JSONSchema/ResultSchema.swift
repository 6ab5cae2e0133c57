// The JSON Schema of what `--format json` writes. It is made from the declarations that write the reports.

import Experiments

package enum ResultSchema {
  /// Returns the schema of the testbed's reports, and of further kinds.
  package static func text(adding others: [SchemaShape]) -> String {
    let reports =
      [
        JSONReport.jsonResult.shape, SweepReport.jsonResult.shape, ComparisonTable.jsonResult.shape,
        DecisionReport.jsonResult.shape, CurveReport.jsonResult.shape, PresetTable.jsonResult.shape,
        KillTable.jsonResult.shape, CheckReport.jsonResult.shape, ResultsReport.jsonResult.shape,
        RunbookDocument.jsonResult.shape, Cause.jsonResult.shape, ShrinkReport.jsonResult.shape,
        ExplorationSurvey.jsonResult.shape, ValidationReport.jsonResult.shape,
        MaxRateReport.jsonResult.shape, ResultsReport.shardResult.shape,
        ConflictReport.jsonResult.shape, FixReport.jsonResult.shape,
      ] + others
    var names: Set<String> = []
    let parts = reports.flatMap(\.parts).filter { names.insert($0.name).inserted }
    return JSON.object([
      ("$schema", .string("https://json-schema.org/draft/2020-12/schema")),
      ("title", .string("splitbrain results")),
      (
        "description",
        .string(
          "A report is one object. `run` prints one object per line: each run, then a summary. `explore` prints "
            + "one line for each variant. Unless a name says otherwise, times are simulated seconds from the first operation, and latencies are milliseconds."
        )
      ),
      ("oneOf", .array(reports.map(\.json))),
      ("$defs", .object(parts.map { ($0.name, $0.shape.json) })),
    ]).text + "\n"
  }
}
