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
    let unchecked: [RunFindings.Limit] = uncheckedRequirements
    var last: Int64 = -1
    for start in stride(from: 0, to: most, by: Self.batch) {
      let runs = try rows(
        """
        SELECT \(columns.joined(separator: ", "))
        FROM runs WHERE variant = ? AND seed > ? ORDER BY seed LIMIT ?
        """, [.text(variant), .integer(last), .integer(Int64(min(Self.batch, most - start)))])
      guard let end = runs.last.flatMap({ Int64($0[0]) }) else { return }
      let seeds: [Datum] = [.text(variant), .integer(last), .integer(end)]
      let checks: [String: [CheckRecord]] = try checks(of: seeds)
      let custom: [String: [[String]]] = Dictionary(
        grouping: try rows(
          "SELECT seed, name, value FROM figures WHERE variant = ? AND seed > ? AND seed <= ?",
          seeds), by: { $0[0] })
      for row in runs {
        var findings = RunFindings(
          checks: checks[row[0]] ?? [], isBelievable: row[1].isEmpty,
          context: try Self.context(of: row), values: [:])
        for (metric, text) in zip(metrics, row.dropFirst(Self.contextColumns.count)) {
          findings[metric] = Double(text)
        }
        for figure in custom[row[0]] ?? [] { findings.values[figure[1]] = Double(figure[2]) }
        let stored: [StoredLimit]? = try StoredJSON.value(from: row[11])
        findings.requirements = stored?.map(\.limit) ?? unchecked
        findings.seed = UInt64(row[0])
        if plan.isSwarm { findings.markAsDrawn() }
        body(findings)
      }
      last = end
    }
  }

  /// Stands for the requirements in the runs of a release before 0.8.0, which did not check them.
  private var uncheckedRequirements: [RunFindings.Limit] {
    let key: String = "requirements"
    let top: Setting? = SettingParser.parse(Array(plan.text.utf8), Problems())
    let variants: [Setting] = top?["variants"].map { $0.elements + $0.entries.map(\.value) } ?? []
    guard top?[key] != nil || variants.contains(where: { $0[key] != nil }) else { return [] }
    return [
      RunFindings.Limit(
        name: key, text: "of the scenario", verdict: .unknown,
        detail: "sweeps before 0.8.0 did not check requirements")
    ]
  }

  private static func context(of row: [String]) throws -> RunFindings.Context {
    var context = RunFindings.Context()
    context.setting = row[2]
    context.faults = Int(row[3]) ?? 0
    context.acknowledgedWrites = Int(row[4])
    context.clients = Int(row[5]) ?? 0
    context.clientsNeverRecovered = Int(row[6]) ?? 0
    context.assumptions = row[7].split(separator: "\n").map(String.init)
    context.remarks = row[8].split(separator: "\n").map(String.init)
    context.service = try StoredJSON.value(from: row[9])
    context.gaps = try StoredJSON.value(from: row[10])
    return context
  }

  /// Returns the checks of each seed. Releases before 0.6.0 stored no message, so the explanation stands for it.
  ///
  /// - Parameter seeds: The variant, the seed before the first one, and the last seed.
  private func checks(of seeds: [Datum]) throws -> [String: [CheckRecord]] {
    var checks: [String: [CheckRecord]] = [:]
    for row in try rows(
      """
      SELECT seed, name, subject, coalesce(role, ''), basis, verdict, coalesce(result, ''), distance,
        coalesce(message, explanation, ''), course, seconds, counts_rows, expectation, outcome,
        coalesce(explanation, '')
      FROM checks WHERE variant = ? AND seed > ? AND seed <= ? ORDER BY seed, number
      """, seeds)
    {
      let reading = Reading(
        value: row[6].isEmpty ? nil : row[6], countsRows: Int(row[11]).map { $0 == 1 },
        distance: Double(row[7]) ?? 0, message: row[8],
        course: Reading.Course(rawValue: row[9]), seconds: Double(row[10]))
      checks[row[0], default: []].append(
        CheckRecord(
          name: row[1], subject: Check.Subject(rawValue: row[2]) ?? .guarantee, role: row[3],
          basis: row[4], expectation: row[12], verdict: row[5],
          outcome: Validity(rawValue: row[13]) ?? .unknown, explanation: row[14], reading: reading))
    }
    return checks
  }
}
