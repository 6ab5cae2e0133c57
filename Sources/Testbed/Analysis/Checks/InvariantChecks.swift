// Checks a scenario's `invariants`, which are SQL queries on each region's final database.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Storage

extension Judge {
  /// An invariant must hold, unless `expect:` names it.
  func invariants() throws -> [Check] {
    guard !scenario.invariants.isEmpty else { return [] }
    let verdicts = try workload.verdicts(on: scenario.invariants) ?? verdictsOnViews()
    return zip(scenario.invariants, verdicts).map { invariant, verdict in
      let name = Guarantee(rawValue: invariant.name)
      let wanted = scenario.guaranteesAskedFor.contains(name) ? scenario.wanted(name) : .holds
      return Check(
        name: invariant.name, subject: .guarantee, basis: wanted == nil ? .observed : .expected,
        expectation: wanted == .holds ? invariant.expectation : wanted?.rawValue ?? "",
        verdict: verdict,
        outcome: wanted.map { outcome(verdict.validity, $0) } ?? .holds)
    }
  }

  /// The verdicts on the views of a strategy's own tables.
  private func verdictsOnViews() throws -> [Verdict] {
    let strategy = scenario.strategy.strategy
    let schema = strategy.schema(in: scenario.topology)
    let databases = try (recording.simulation?.databases ?? []).filter {
      $0.region != strategy.witness
    }.map {
      (
        scenario.topology.name(of: $0.region),
        try SQLiteStore(schema, tables: $0.tables, keys: history.keyNames)
      )
    }
    return scenario.invariants.map { invariant in
      var anomalies: [Anomaly] = []
      var unknown: String?
      var results: [(region: String, rows: [[String]], columns: [String])] = []
      for (region, database) in databases {
        do {
          let rows = try database.query(
            invariant.sql, limit: Invariant.mostRows, seed: recording.seed)
          results.append((region, rows, []))
          let result = invariant.check(rows)
          unknown = unknown ?? result.unknown
          guard result.validity == .violated else { continue }
          anomalies.append(
            Anomaly("invariant", because: "in \(region), \(invariant.violation(rows))"))
        } catch { unknown = (error as? SQLiteError)?.message ?? "\(error)" }
      }
      var verdict = Verdict(
        checker: invariant.name, judged: databases.count, anomalies: anomalies, unknown: unknown,
        summary: invariant.summary(of: results.map(\.rows), databases: databases.count))
      verdict.reading = invariant.reading(in: results)
      return verdict
    }
  }
}
