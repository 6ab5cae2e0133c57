// Reads the findings of the runs in a results file.

import Analysis
import Checking
import Histories
import ScenarioFile
import Storage

extension ResultsFile {
  /// The number of runs that are in memory at a time.
  private static let batch: Int = 1_000

  /// Passes the findings of a variant's runs to `body`, in the order of their seeds.
  ///
  /// - Parameter hasAllRules: Whether they also have the guarantees that no report shows, which takes longer.
  package func findings(
    of variant: String, most: Int = .max, hasAllRules: Bool = false,
    _ body: (UInt64, RunFindings) -> Void
  ) throws {
    let names =
      try hasAllRules ? rows("SELECT DISTINCT name FROM checks").map { $0[0] } : notableChecks()
    let metrics = RunFindings.metrics.map(ResultsSchema.column).joined(separator: ", ")
    var last: Int64 = -1
    for start in stride(from: 0, to: most, by: Self.batch) {
      let runs = try rows(
        """
        SELECT seed, complaints, coalesce(setting, ''), faults, acknowledged_writes, clients,
          clients_never_recovered, coalesce(assumptions, ''), coalesce(remarks, ''),
          coalesce(service, ''), coalesce(gaps, ''), \(metrics)
        FROM runs WHERE variant = ? AND seed > ? ORDER BY seed LIMIT ?
        """, [.text(variant), .integer(last), .integer(Int64(min(Self.batch, most - start)))])
      guard let end = runs.last.flatMap({ Int64($0[0]) }) else { return }
      let checks = try checks(named: names, of: variant, after: last, through: end)
      for row in runs {
        var context = RunFindings.Context()
        context.setting = row[2]
        context.service = try StoredJSON.value(from: row[9])
        context.faults = Int(row[3]) ?? 0
        context.acknowledgedWrites = Int(row[4])
        context.clients = Int(row[5]) ?? 0
        context.clientsNeverRecovered = Int(row[6]) ?? 0
        context.assumptions = row[7].split(separator: "\n").map(String.init)
        context.remarks = row[8].split(separator: "\n").map(String.init)
        context.gaps = try StoredJSON.value(from: row[10])
        var findings = RunFindings(
          checks: checks[row[0]] ?? [], isBelievable: row[1].isEmpty, context: context
        ) { RunFindings.metrics.firstIndex(of: $0).flatMap { Double(row[11 + $0]) } }
        findings.seed = UInt64(row[0])
        body(findings.seed ?? 0, findings)
      }
      last = end
    }
  }

  /// The names of the checks that a scorecard can show. Most checks of a large file are promises that always held.
  private func notableChecks() throws -> [String] {
    let kinds = try rows(
      "SELECT DISTINCT name, coalesce(role, ''), basis, verdict, coalesce(course, '') FROM checks WHERE subject = 'guarantee'"
    )
    let notable = kinds.filter { row in
      let check = CheckRecord(
        name: row[0], subject: .guarantee, role: row[1], basis: row[2], verdict: row[3],
        reading: Reading(
          value: nil, distance: 0, message: "", course: Reading.Course(rawValue: row[4])))
      return check.role <= .named || check.role != .other && check.overall == .violated
    }
    let always =
      [RunCheck.evidence, .assumptions].map(\.rawValue) + [Guarantee.noLostWrites.rawValue]
    return (notable.map { $0[0] } + always).distinct
  }

  /// Returns the checks of each seed. Releases before 0.6.0 stored no message, so the explanation stands for it.
  private func checks(named names: [String], of variant: String, after: Int64, through: Int64)
    throws -> [String: [CheckRecord]]
  {
    var checks: [String: [CheckRecord]] = [:]
    for row in try rows(
      """
      SELECT seed, name, subject, coalesce(role, ''), basis, verdict, coalesce(result, ''), distance,
        coalesce(message, explanation, ''), course, seconds, counts_rows
      FROM checks WHERE variant = ? AND seed > ? AND seed <= ?
        AND name IN (\(names.map { _ in "?" }.joined(separator: ", "))) ORDER BY seed, number
      """, [.text(variant), .integer(after), .integer(through)] + names.map(Datum.text))
    {
      let reading = Reading(
        value: row[6].isEmpty ? nil : row[6], countsRows: Int(row[11]).map { $0 == 1 },
        distance: Double(row[7]) ?? 0, message: row[8],
        course: Reading.Course(rawValue: row[9]), seconds: Double(row[10]))
      checks[row[0], default: []].append(
        CheckRecord(
          name: row[1], subject: Check.Subject(rawValue: row[2]) ?? .guarantee, role: row[3],
          basis: row[4], verdict: row[5], reading: reading))
    }
    return checks
  }
}
