// Checks the rules on the states of the search for conflicts. A rule runs once for each content of
// the tables that it reads.

import Checking
import Histories
import Relational
import ScenarioFile
import Simulation

/// Loads states into tables, and queries them.
final class RuleChecker {
  private enum Purpose { case tables, responses, uniqueness }

  private final class Database {
    let tables: FinalTables
    var loaded: LoadedRows = LoadedRows()
    var knownRows: Int = 0

    init(_ tables: FinalTables) { self.tables = tables }
  }

  private let runner: CallRunner
  private var databases: [Purpose: Database] = [:]

  init(_ runner: CallRunner) { self.runner = runner }

  /// - Parameter merge: The state before a merge, and the rows that its commits wrote. Without a
  ///   merge, the database itself has enforced the constraints.
  func isBroken(
    _ rule: SearchedRule, in state: SearchState, merge: (base: SearchState, keys: [Key])? = nil
  ) -> Bool {
    guard rule.isInvariant || merge != nil, !rule.isStale(in: state) else { return false }
    if !rule.isOnlyAtEnd, state.passing.contains(where: { self.isBroken(rule, in: $0) }) {
      return true
    }
    // A jump can lead to numbers on which a query fails. That is no gap.
    let obstacle: String? = rule.obstacle
    defer { if state.jump != nil { rule.obstacle = obstacle } }
    var hash: UInt64 = rule.tables.reduce(UInt64(state.waited.nanoseconds)) {
      $0 &+ state.hashes[$1]
    }
    if rule.responses != nil { hash = state.responses.reduce(hash) { $0 &+ $1.hash } }
    if let known = rule.results[hash] { return known }
    var isBroken: Bool = false
    do {
      if let invariant = rule.invariant {
        isBroken = try breaks(invariant, of: rule, in: state)
      } else if let constraint = rule.constraint, let merge {
        isBroken = try breaks(constraint, of: rule, in: state, merge)
      }
    } catch {
      rule.obstacle =
        rule.obstacle ?? "its query failed: \((error as? SQLError)?.message ?? "\(error)")"
    }
    rule.results[hash] = isBroken
    return isBroken
  }

  private func breaks(_ invariant: Invariant, of rule: SearchedRule, in state: SearchState) throws
    -> Bool
  {
    let purpose: Purpose = rule.responses != nil ? .responses : .tables
    let tables: FinalTables = try load(state, for: purpose)
    defer { if purpose == .responses { tables.forgetQueries() } }
    let sql: String = rule.responses?.sql(with: state.responses.map(\.response)) ?? invariant.sql
    let result: FinalTables.QueryResult =
      try purpose == .responses
      ? tables.query(sql, limit: invariant.rowLimit, explains: false)
      : tables.result(of: invariant)
    runner.work +=
      6 + result.work / 3 + (purpose == .responses ? 40 + 5 * state.responses.count : 0)
    if rule.startsEmpty, result.rows == [["NULL"]] { return false }
    let (validity, unknown): (Validity, String?) = invariant.check(result.rows)
    rule.obstacle = rule.obstacle ?? unknown
    return validity == .violated
  }

  private func breaks(
    _ constraint: SQLChecks.Constraint, of rule: SearchedRule, in state: SearchState,
    _ merge: (base: SearchState, keys: [Key])
  ) throws -> Bool {
    let tables: FinalTables = try load(state, for: constraint == .unique ? .uniqueness : .tables)
    var keys: [Key] = merge.keys.filter { rule.tables.contains(runner.initialRow($0).table) }
    if constraint == .foreignKey {
      keys += try keys.flatMap {
        try tables.children(of: merge.base.rows[$0]?.image ?? runner.initialRow($0), at: $0)
      }
    }
    runner.work += 4 + 4 * keys.count
    return try !constraint.violations(in: tables, among: keys, mergesRows: true).isEmpty
  }

  private func load(_ state: SearchState, for purpose: Purpose) throws -> FinalTables {
    let database: Database =
      try databases[purpose]
      ?? Database(runner.region.makeTables(enforcesUniqueness: purpose == .uniqueness))
    databases[purpose] = database
    if database.knownRows != runner.region.rows.count {
      database.tables.adopt(runner.region.rows)
      database.knownRows = runner.region.rows.count
    }
    let keys: [Key] = database.loaded.jump(to: state.rows)
    try database.tables.update(
      keys, from: database.loaded.registers, now: state.time)
    runner.work += 2 * keys.count + state.rows.count / 8
    return database.tables
  }
}
