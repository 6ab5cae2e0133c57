// The ledger of gaps: the parts of a scenario's input that its runs do not model as written.

/// A part of the input that a reader has dropped or altered.
package struct InputGap: Sendable, Hashable, Codable {
  /// The runs in which a gap can change a result.
  package enum Condition: Sendable {
    case always
    /// Runs with faults. Such a gap concerns durability, so it also limits a strategy's promises.
    case faults
    /// Runs in which rows broke a UNIQUE constraint.
    case duplicates
  }

  private enum CodingKeys: String, CodingKey { case place, reason, tables, rules }

  /// Such as "schema.sql:12".
  package let place: String
  /// What was dropped or altered, and why.
  package var reason: String
  /// The tables that it affects directly. Empty if it can affect any table.
  package var tables: [String]
  /// The invariants and guarantees that it can touch.
  package var rules: [String]
  package var condition: Condition = .always

  package init(place: String, reason: String, tables: [String], rules: [String]) {
    self.place = place
    self.reason = reason
    self.tables = tables
    self.rules = rules
  }

  package var text: String { "\(place): \(reason)" }
}
