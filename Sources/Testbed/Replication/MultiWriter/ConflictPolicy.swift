// The options that decide what a region does with a replicated change that does not fit its rows.

import Histories
import Simulation

/// When and where a row or a column was written.
struct Stamp: Sendable, Hashable, Codable, Comparable {
  let time: Int64
  /// A region's index, or -1 for the initial data.
  let origin: Int

  static func < (left: Stamp, right: Stamp) -> Bool {
    (left.time, left.origin) < (right.time, right.origin)
  }
}

/// The conflict rules of a multi-writer design.
struct ConflictPolicy: Sendable {
  enum Granularity: String, Sendable, CaseIterable { case row, column }
  /// What orders two changes for the rule `latest`.
  enum Clock: String, Sendable, CaseIterable { case hybrid, wall, count }
  /// The indexes in which an insert looks for the row that it conflicts with.
  enum InsertMatch: String, Sendable, CaseIterable {
    case any
    case primaryKey = "primary-key"
    case unique
    case uniqueAndPartial = "unique-and-partial"
  }
  enum OnError: String, Sendable, CaseIterable {
    case stop
    case skipTransaction = "skip-transaction"
    case skipRow = "skip-row"
  }

  private static let defaults: [(kind: Conflict.Kind, rule: Conflict.Rule, about: String)] = [
    (.insertExists, .latest, "an insert meets a row with the same key"),
    (.updateOriginDiffers, .latest, "an update meets a row that another region wrote"),
    (.updateExists, .error, "an update takes the unique values of another row"),
    (.updateMissing, .apply, "an update finds no row and no tombstone; apply inserts the row"),
    (.updateDeleted, .latest, "an update finds the tombstone of its row"),
    (.deleteOriginDiffers, .latest, "a delete meets a row that another region wrote"),
    (.deleteMissing, .skip, "a delete finds no row"),
    (.multipleUniqueConflicts, .error, "a change conflicts with several rows"),
  ]

  private var rules: [Conflict.Rule] = []
  let insertMatch: InsertMatch
  let granularity: Granularity
  let deltaColumns: DeltaColumns
  let clock: Clock
  /// How long a region remembers a deleted row, or nil for ever.
  let tombstoneLifetime: Duration?
  let onError: OnError

  init(_ options: inout Options) {
    for (kind, rule, about) in Self.defaults {
      rules.append(options.choice(kind.rawValue, default: rule, "the rule when \(about)"))
    }
    insertMatch = options.choice(
      "insert-match", default: .any,
      """
      the indexes whose conflicts insert_exists resolves; a conflict in another index is an \
      error. unique leaves out partial and expression indexes
      """)
    granularity = options.choice(
      "granularity", default: .row,
      "whether a conflict is resolved for the whole row, or for each column")
    deltaColumns = DeltaColumns(&options)
    clock = options.choice(
      "clock", default: .hybrid,
      """
      what the rule latest compares. hybrid: a hybrid logical clock. wall: commit time by the \
      origin's clock. count: the number of writes, as in cr-sqlite
      """)
    let hasTombstones = options.flag(
      "tombstones", default: true, "whether a region remembers when a row was deleted")
    let lifetime = options.duration(
      "tombstone-lifetime", in: .milliseconds(1)...Duration.longest,
      "how long a tombstone is retained (default: for ever)")
    tombstoneLifetime = hasTombstones ? lifetime : .zero
    onError = options.choice(
      "on-error", default: .stop,
      "what an error during apply does: block the link, or drop the transaction or the row")
    options.needs(
      "tombstone-lifetime", hasTombstones && clock != .count,
      "tombstones and a clock that tells the time")
    options.needs(Conflict.Kind.updateDeleted.rawValue, hasTombstones, "tombstones: true")
  }

  func rule(for kind: Conflict.Kind) -> Conflict.Rule {
    Self.defaults.firstIndex { $0.kind == kind }.map { rules[$0] } ?? .error
  }

  // MARK: The count clock
  //
  // The upper half of a count is the row's causal length: odd while the row exists, even after a delete. The lower half counts the
  // writes since the insert. A delete therefore beats every update of the same row, and a new insert beats the delete.

  /// The stamp of a row that no transaction has written.
  func initialStamp(exists: Bool) -> Stamp {
    Stamp(time: clock == .count ? (exists ? 1 << 32 | 1 : 0) : .min, origin: -1)
  }

  /// The time of a local change to a row or column that had `previous`.
  func time(of edit: RowEdit, after previous: Int64, commitTime: Int64) -> Int64 {
    guard clock == .count else { return commitTime }
    let length = previous >> 32
    if edit.before.exists, edit.after.exists, edit.key == edit.oldKey { return previous + 1 }
    return edit.after.exists ? ((length + 1) | 1) << 32 | 1 : ((length | 1) + 1) << 32
  }
}
