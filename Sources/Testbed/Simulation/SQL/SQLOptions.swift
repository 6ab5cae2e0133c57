// Each region runs the user's SQL on an engine of its own. A replication strategy configures those engines with `SQLOptions`,
// so that they behave like the product that it models.

package struct SQLOptions: Sendable {
  /// The source of the values of `nextval()`.
  package enum Sequences: Sendable {
    /// One sequence, which is replicated with the rows.
    case replicated
    /// Each region has its own sequence.
    case local
    /// Each region has its own sequence, whose increment is the number of regions.
    case interleaved
  }

  /// How DDL reaches other regions.
  package enum DDL: Sendable {
    /// The product's behavior is not known, so scenarios cannot have DDL.
    case unknown
    /// DDL is replicated through the log, like any other transaction.
    case logged
    /// DDL changes only the region that runs it.
    case local
  }

  package var ddl: DDL = .unknown
  package var logical: LogicalReplicationOptions = LogicalReplicationOptions()
  /// The rules for transactions that overlap. Nil if the strategy runs all statements of a call in one step.
  package var transactions: TransactionRules?
  /// Whether a replicated change finds its row by the key alone. It then locks only that key.
  package var mergesByKey: Bool = false
  /// The number of shards that hold locks.
  package var shards: Int = 1
  /// Whether a read lock on a shard covers only the columns that its transaction reads.
  package var locksColumns: Bool = false
  package var sequences: Sequences = .replicated
  /// Whether a replicated sequence skips values after a rollback, a crash or a promotion.
  /// A strategy can set it only if it executes each call in one region, because replicas would skip different values.
  package var leavesSequenceGaps: Bool = false
  /// Whether every execution of a call gets the sequence values that its first execution drew.
  package var pinsSequenceValues: Bool = false
  /// The positions of the strategy's tables that store SQL rows as key-value pairs, called registers.
  /// If several tables have a register, its highest version is current.
  package var registerTables: [Int] = [0]
  /// The columns of those tables that hold a register's key and value.
  package var registerColumns: (key: Int, value: Int) = (0, 1)
  /// Whether a region stores a replicated row that breaks a UNIQUE constraint.
  package var storesDuplicates: Bool = false
  /// Whether every region that executes a call draws the same random numbers.
  package var sharesRandomness: Bool = true
  /// Whether an UPDATE that changes no value leaves its row out of the transaction's writes.
  package var skipsUnchangedRows: Bool = false
  /// Whether concurrent versions of a row are combined, so that its versions have no single order.
  package var mergesRows: Bool = false
  /// The columns, as `table.column`, whose concurrent changes are added up.
  package var deltaColumns: [String] = []
  /// The transactions that the strategy's option `coordinated` names.
  package var coordinated: [(name: String, mark: Mark)] = []
  /// Whether each column is stored and merged separately, as in Cassandra. The primary key is then the only unique key.
  package var storesCells: Bool = false
  /// The transactions with their own consistency level. A serial transaction is a conditional write to one row.
  package var levels: [(name: String, mark: Mark, isSerial: Bool)] = []
  /// Whether a transaction that is not in `levels` is a conditional write to one row.
  package var isConditionalByDefault: Bool = false
  /// The tables whose cells expire.
  package var expiringTables: [String] = []

  package init() {}

  /// Whether a transaction's statements may write a row that they have not read.
  package func writesBlindly(_ transaction: String) -> Bool {
    guard storesCells else { return false }
    guard let level = levels.first(where: { $0.name == transaction }) else {
      return !isConditionalByDefault
    }
    return !level.isSerial
  }
}
