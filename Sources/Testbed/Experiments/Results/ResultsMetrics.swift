// The distribution of a metric over the runs in a results file.

import Analysis
import Histories
import ScenarioFile

extension ResultsFile {
  /// Returns a metric's values in all runs of a variant.
  package func spread(of measure: Measure, variant: String) throws -> Spread {
    let values =
      Measure.standard.contains(measure)
      ? try rows(
        "SELECT \(ResultsSchema.column(measure)) FROM runs WHERE variant = ? ORDER BY 1",
        [.text(variant)])
      : try rows(
        """
        SELECT value FROM runs LEFT JOIN figures
          ON figures.variant = runs.variant AND figures.seed = runs.seed AND name = ?
        WHERE runs.variant = ? ORDER BY 1
        """, [.text(measure.name), .text(variant)])
    return Spread(values.map { Double($0[0]) })
  }
}
