// Reads the findings of the runs in a results file.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation
import Storage

/// A requirement's result, as the column `requirements` has it.
struct StoredLimit: Codable {
  let name: String
  let text: String
  let verdict: String
  let detail: String?

  init(_ limit: RunFindings.Limit) {
    (name, text, verdict, detail) = (limit.name, limit.text, limit.verdict.rawValue, limit.detail)
  }

  var limit: RunFindings.Limit {
    RunFindings.Limit(
      name: name, text: text, verdict: Validity(rawValue: verdict) ?? .unknown, detail: detail)
  }
}

extension ResultsFile {
  /// The number of runs that are in memory at a time.
  private static let batch: Int = 1_000
  /// The columns of `runs` that precede the metrics in a query.
  private static let contextColumns: [String] = [
    "seed", "complaints", "coalesce(setting, '')", "faults", "acknowledged_writes", "clients",
    "clients_never_recovered", "coalesce(assumptions, '')", "coalesce(remarks, '')",
    "coalesce(service, '')", "coalesce(gaps, '')", "coalesce(requirements, '')",
  ]

  /// Passes the findings of a variant's runs to `body`, in the order of their seeds.
  ///
  /// - Parameter hasAllMetrics: Whether they also have the metrics that the table does not show.
  package func findings(
    of variant: String, most: Int = .max, hasAllMetrics: Bool = false,
    _ body: (RunFindings) -> Void
  ) throws {
    let metrics: [Measure] = hasAllMetrics ? Measure.standard : RunFindings.shownMetrics
    let columns: [String] = Self.contextColumns + metrics.map(ResultsSchema.column)
    let unchecked: [RunFindings.Limit] = StoredFindings.uncheckedRequirements(of: plan.text)
    var last: Int64 = -1
    for start in stride(from: 0, to: most, by: Self.batch) {
      let runs = try rows(
        """
        SELECT \(columns.joined(separator: ", "))
        FROM runs WHERE variant = ? AND seed > ? ORDER BY seed LIMIT ?
        """, [.text(variant), .integer(last), .integer(Int64(min(Self.batch, most - start)))])
      guard let end = runs.last.flatMap({ Int64($0[0]) }) else { return }
      let seeds: [Datum] = [.text(variant), .integer(last), .integer(end)]
      let checks: [String: [StoredFindings.StoredCheck]] = try checks(of: seeds)
      let custom: [String: [[String]]] = Dictionary(
        grouping: try rows(
          "SELECT seed, name, value FROM figures WHERE variant = ? AND seed > ? AND seed <= ?",
          seeds), by: { $0[0] })
      for row in runs {
        var stored: StoredFindings = StoredFindings()
        stored.checks = checks[row[0], default: []]
        stored.isBugFree = row[1].isEmpty
        stored.context = try Self.context(of: row)
        for (metric, text) in zip(metrics, row.dropFirst(Self.contextColumns.count)) {
          stored.values[metric.name] = Double(text)
        }
        for figure in custom[row[0], default: []] { stored.values[figure[1]] = Double(figure[2]) }
        let limits: [StoredLimit]? = try StoredJSON.value(from: row[11])
        stored.requirements = limits?.map(\.limit) ?? unchecked
        var findings: RunFindings = stored.findings
        findings.seed = UInt64(row[0])
        if plan.isSwarm { findings.markAsDrawn() }
        body(findings)
      }
      last = end
    }
  }

  private static func context(of row: [String]) throws -> StoredFindings.StoredContext {
    StoredFindings.StoredContext(
      setting: row[2], faults: Int(row[3]), acknowledgedWrites: Int(row[4]), clients: Int(row[5]),
      clientsNeverRecovered: Int(row[6]), service: try StoredJSON.value(from: row[9]),
      assumptions: row[7].split(separator: "\n").map(String.init),
      remarks: row[8].split(separator: "\n").map(String.init),
      gaps: try StoredJSON.value(from: row[10]))
  }

  /// Returns the checks of each seed.
  ///
  /// - Parameter seeds: The variant, the seed before the first one, and the last seed.
  private func checks(of seeds: [Datum]) throws -> [String: [StoredFindings.StoredCheck]] {
    var checks: [String: [StoredFindings.StoredCheck]] = [:]
    for row in try rows(
      """
      SELECT seed, name, subject, coalesce(role, ''), basis, verdict, coalesce(result, ''), distance,
        coalesce(message, explanation, ''), course, seconds, counts_rows, expectation, outcome,
        coalesce(explanation, '')
      FROM checks WHERE variant = ? AND seed > ? AND seed <= ? ORDER BY seed, number
      """, seeds)
    {
      var check: StoredFindings.StoredCheck = .init(
        name: row[1], verdict: row[5], outcome: Validity(rawValue: row[13]) ?? .unknown)
      check.subject = row[2]
      check.role = row[3]
      check.basis = row[4]
      check.expectation = row[12]
      check.explanation = row[14]
      check.reading = StoredFindings.StoredReading(
        value: row[6].isEmpty ? nil : row[6], countsRows: Int(row[11]).map { $0 == 1 },
        distance: Double(row[7]), message: row[8], course: row[9], seconds: Double(row[10]))
      checks[row[0], default: []].append(check)
    }
    return checks
  }
}
