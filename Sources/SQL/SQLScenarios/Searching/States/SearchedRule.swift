// A rule of the search for conflicts, with what the search has learned of it.

import Checking
import Histories
import Relational
import ScenarioFile
import Simulation

/// An invariant, one kind of constraint, or the rule against errors.
final class SearchedRule {
  let name: String
  /// The tables that it reads.
  let tables: Set<Int>
  /// Nil unless it is over responses.
  let responses: ResponseTables?
  let invariant: Invariant?
  let constraint: SQLChecks.Constraint?
  /// Whether its query is an aggregate of no rows at first. No state breaks it by that.
  var startsEmpty: Bool = false
  /// Whether it is broken, by the hash of what it reads.
  var results: [UInt64: Bool] = [:]
  /// The transactions of each of its conflicts, as bits. Those of requests that only take turns need another fix, so they are apart.
  private var conflicts: [UInt64] = []
  private var interleavings: [UInt64] = []
  /// Why it could not be checked in some state.
  var obstacle: String?

  init(_ invariant: Invariant, of workload: SQLWorkload, _ database: UserDatabase) {
    let initial = workload.initialResults.first { $0.name == invariant.name }?.result
    (name, self.invariant, constraint) = (invariant.name, invariant, nil)
    tables = Set(initial?.allTables ?? Array(database.tables.indices))
    responses =
      invariant.subject == .responses
      ? ResponseTables(invariant.sql, workload.transactions, in: database) : nil
    startsEmpty = initial?.rows == [["NULL"]]
  }

  /// Returns a rule for each table with such a constraint, because each connects other transactions.
  static func all(of constraint: SQLChecks.Constraint, in tables: [SQLTable]) -> [SearchedRule] {
    tables.indices.filter { constraint.count(in: tables[$0]) > 0 }.map { table in
      let parents: [Int] = constraint == .foreignKey ? tables[table].foreignKeys.map(\.parent) : []
      return SearchedRule(constraint, tables: Set([table] + parents))
    }
  }

  init(_ constraint: SQLChecks.Constraint, tables: Set<Int>) {
    (name, invariant, self.constraint) = (constraint.names.guarantee.rawValue, nil, constraint)
    (self.tables, responses) = (tables, nil)
  }

  /// Makes the rule that no request ends with an error.
  init(againstErrorsIn group: [SearchedTransaction]) {
    (name, invariant, constraint) = (Guarantee.noErrors.rawValue, nil, nil)
    (tables, responses) = (Set(group.flatMap(\.uses)), nil)
  }

  /// One rule for all tables of some rules of the same name.
  static func joining(_ rules: [SearchedRule]) -> SearchedRule {
    guard let constraint = rules[0].constraint else { return rules[0] }
    return SearchedRule(constraint, tables: Set(rules.flatMap(\.tables)))
  }

  private(set) lazy var isInvariant: Bool = invariant != nil
  var isConstraint: Bool { constraint != nil }
  var isOfErrors: Bool { !isInvariant && !isConstraint }
  var hasConflict: Bool { !conflicts.isEmpty }

  func noteConflict(among rivalry: Rivalry) {
    conflicts.append(rivalry.transactions)
    if rivalry.isInterleaving { interleavings.append(rivalry.transactions) }
  }

  /// Whether some calls could show a new conflict. More than two cannot, if coordinating the transactions of the known conflicts
  /// would already separate two of them.
  func isOpen(after rivalry: Rivalry) -> Bool {
    let known: [UInt64] = rivalry.isInterleaving ? interleavings : conflicts
    guard !known.isEmpty, !rivalry.isEmpty else { return true }
    let named: UInt64 = known.reduce(0, |)
    return !known.contains(rivalry.transactions)
      && (rivalry.calls.nonzeroBitCount <= 2 || !rivalry.pairs.contains { $0 & ~named == 0 })
  }

  /// Whether it may be broken for a time.
  private(set) lazy var isOnlyAtEnd: Bool = invariant?.when == .atEnd || responses != nil

  /// Whether it reads what a jump on the way to a state has left out. It cannot be checked there.
  func isStale(in state: SearchState) -> Bool {
    guard let jump = state.jump, isInvariant else { return false }
    return !tables.isDisjoint(with: jump.staleTables) || responses != nil && jump.hasStaleResponses
  }

  func depends(on transaction: SearchedTransaction) -> Bool {
    !tables.isDisjoint(with: transaction.writes)
      || responses?.names.contains(transaction.name) == true
  }
}
