// The tests of an audit: one for each constraint, each with pairs of concurrent transactions.

/// The test of one constraint, trigger or table without a key.
package struct AuditTest: Sendable {
  package enum Kind: String, Sendable, CaseIterable {
    case primaryKey = "primary-key"
    case unique
    case foreignKey = "foreign-key"
    case check, trigger
    case noPrimaryKey = "no-primary-key"
  }

  package let kind: Kind
  package let table: String
  /// The constraint as SQL, such as `UNIQUE (email)`.
  package let subject: String
  /// Never empty.
  package let cases: [AuditCase]
}

/// One way in which two regions could break a constraint.
package struct AuditCase: Sendable {
  package enum Race: String, Sendable, CaseIterable {
    case sameKey = "two inserts of the same key"
    case countedKeys = "two inserts with keys from a counter"
    case randomKeys = "two inserts with random keys"
    case inserts = "two inserts of different rows"
    case updates = "two updates of the same row"
    case updateAndDelete = "an update and a delete of the same row"
    case duplicateInserts = "two inserts of the same unique value"
    case duplicateUpdates = "two updates to the same unique value"
    case orphan = "a delete of the parent and an insert of a child"
    case columns = "updates of different columns"
    case increments = "two relative updates of one column"
    case firing = "the trigger fires in both regions"
    case guarded = "two writes that the trigger rejects together"
  }

  package let race: Race
  package let plan: Result<AuditPlan, Untestable>
}

/// The reason why no transactions could be generated.
package struct Untestable: Error, Sendable {
  package let reason: String

  init(_ reason: String) { self.reason = reason }
}

/// A schema, its rows, and two transactions that each commit alone.
package struct AuditPlan: Sendable {
  let schema: String
  let data: [String]
  /// The transactions of the regions a and b.
  package let transactions: [String]
  /// A query that returns a row only if a rule of the schema is broken.
  let invariant: String?
}

/// What happened to a constraint, from best to worst.
package enum AuditOutcome: String, Sendable, CaseIterable, Comparable {
  case preserved
  case notTested = "not tested"
  case writeDiscarded = "write discarded"
  case silentlyViolated = "silently violated"
  case diverges
  case replicationStops = "replication stops"

  package var isHazard: Bool { self > .notTested }

  package static func < (left: AuditOutcome, right: AuditOutcome) -> Bool {
    allCases.firstIndex(of: left) ?? 0 < allCases.firstIndex(of: right) ?? 0
  }
}
