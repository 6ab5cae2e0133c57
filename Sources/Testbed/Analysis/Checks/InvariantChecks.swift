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
      let rows = invariant.expect == .some ? "some rows" : "no rows"
      return Check(
        name: invariant.name, subject: .guarantee, basis: wanted == nil ? .observed : .expected,
        expectation: wanted == .holds ? rows : wanted?.rawValue ?? "", verdict: verdict,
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
    return try scenario.invariants.map { invariant in
      let anomalies = try databases.compactMap { region, database -> Anomaly? in
        let rows = try database.query(invariant.sql, limit: 3, seed: recording.seed)
        guard rows.isEmpty == (invariant.expect == .some) else { return nil }
        let found = rows.map { $0.joined(separator: ", ") }.joined(separator: "; ")
        return Anomaly("invariant", because: "\(region): \(rows.isEmpty ? "no rows" : found)")
      }
      return Verdict(
        checker: invariant.name, judged: databases.count, anomalies: anomalies,
        summary: "in \(databases.count) databases")
    }
  }
}
