// A column's name and what it may hold. Stores refuse what does not fit rather than convert it, as SQLite's strict tables do
// ("STRICT Tables", section 2), so that what is read is what was written.

import Histories

/// A column of a table. A name alone is one of integers: `columns: [Column("value", .any), "version"]`.
public struct Column: Sendable, Hashable, ExpressibleByStringInterpolation {
  /// What a column may hold. Only `any` takes null, and in a key not even that.
  public enum Kind: String, Sendable {
    case integer
    /// Numbers that a `Double` holds exactly.
    case real
    case text
    case blob
    /// Whatever comes: for the values of clients, whose types a strategy does not know.
    case any
  }

  package let name: String
  package let kind: Kind

  /// - Parameters:
  ///   - name: Its name in SQL.
  ///   - kind: What it may hold.
  public init(_ name: String, _ kind: Kind) { (self.name, self.kind) = (name, kind) }

  public init(stringLiteral name: String) { self.init(name, .integer) }

  /// Whether it can hold a canonical value.
  func admits(_ datum: Datum) -> Bool {
    switch (kind, datum) {
    case (.any, _), (.integer, .integer), (.real, .real), (.text, .text), (.blob, .blob): true
    case (.real, .integer(let integer)): Double(exactly: integer) != nil
    default: false
    }
  }
}
