// How a strategy combines the rows of transactions that have not seen each other. The search for
// conflicts merges states by this rule, and the simulator confirms what it finds.

/// The outcome of concurrent writes to one row. The columns in `SQLOptions.deltaColumns` add up.
package struct RowMerging: Sendable {
  /// Which of a concurrent update and delete decides whether the row exists.
  package enum Existence: Sendable { case latest, update, delete }

  /// Whether the latest write wins each column that it changed. Otherwise it wins the whole row.
  package let isByColumn: Bool
  package let existence: Existence
  /// Whether each region commits on its own rows alone. Two calls that run in one region then see
  /// each other, unless an isolation level lets them overlap.
  package let commitsLocally: Bool

  package init(isByColumn: Bool = false, existence: Existence = .latest, commitsLocally: Bool) {
    self.isByColumn = isByColumn
    self.existence = existence
    self.commitsLocally = commitsLocally
  }
}
