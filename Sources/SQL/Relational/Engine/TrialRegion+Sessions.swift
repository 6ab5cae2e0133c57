// Lets the search for conflicts send transactions one round trip at a time. They run on the sessions of a simulated run, so they have
// the same snapshots and locks. A session cannot be copied, so the search returns to an earlier point by closing all and sending again.

import Histories
import SQLExecution
import SQLSyntax
import Simulation

/// A transaction that the search has begun to send.
package struct SteppedTransaction {
  package enum Progress {
    case idle
    case waitingForLock
    /// Its only statement has run, and has not committed yet.
    case committing
  }

  package let call: Call
  /// The connection, which the transactions of one request share.
  package let client: Int
  /// The round trips that it has sent, with one that has no answer yet.
  package fileprivate(set) var sentCount: Int = 0
  package fileprivate(set) var progress: Progress = .idle
  /// Whether its present round trip is its last. While it is idle, the present round trip is the next one.
  fileprivate var isAtLast: Bool
  /// The numbers of its reads, changes and locks that earlier replies have reported.
  fileprivate var reported: (uses: Int, changes: Int, locks: Int, validated: Int) = (0, 0, 0, 0)
  fileprivate var hasSnapshot: Bool = false
}

/// The data that some round trips have used.
package struct StatementAccess {
  /// The rows that they have read, or locked against a delete.
  package var readRows: [Key] = []
  /// The rows that they have written, or locked against a write.
  package var heldRows: [Key] = []
  /// The committed and the new versions of those rows.
  package var heldVersions: [RowImage] = []
  package var searches: [RowSearch] = []
  /// A bit for each table that they have searched, and for each that they have changed, modulo 64.
  package var searchedTables: UInt64 = 0
  package var changedTables: UInt64 = 0
  /// Whether they have written or locked anything.
  package var holdsMore: Bool = false
  /// Whether they have taken the transaction's snapshot, and whether they have run on an earlier one.
  package var takesSnapshot: Bool = false
  package var hasSnapshot: Bool = false
  package var hasAdvisoryLock: Bool = false

  package init() {}

  package mutating func add(_ other: StatementAccess) {
    readRows += other.readRows
    heldRows += other.heldRows
    heldVersions += other.heldVersions
    searches += other.searches
    searchedTables |= other.searchedTables
    changedTables |= other.changedTables
    holdsMore = holdsMore || other.holdsMore
    takesSnapshot = takesSnapshot || other.takesSnapshot
    hasAdvisoryLock = hasAdvisoryLock || other.hasAdvisoryLock
  }
}

extension TrialRegion {
  /// The result of one round trip.
  package enum Reply {
    /// The duration is the application's time before its next round trip.
    case open(pause: Duration, StatementAccess)
    case waiting(StatementAccess)
    /// Its locks last until `release`.
    case ended(Outcome)
    /// It has failed because of a concurrent transaction, and its client starts it again.
    case aborted
  }

  private var sessions: RegionSessions {
    guard let sessions = region.sessions else { preconditionFailure("transactions do not overlap") }
    return sessions
  }

  /// Whether a call has several points at which another can run.
  package func canSplit(_ call: Call) -> Bool {
    let isLoneQuery: Bool =
      call.isReadOnly && engine.run.transactions[call.transaction].roundTrips == 1
    return region.sessions != nil && !isLoneQuery
  }

  /// Whether a call can take a lock that outlasts its transaction.
  package func takesAdvisoryLocks(_ call: Call) -> Bool {
    let body: TransactionBody = engine.run.transactions[call.transaction].body
    return region.sessions != nil && body.takesLocks && body.calls(["_advisory_"])
  }

  /// Whether a statement also locks the gaps between rows, which `StatementAccess` does not list.
  package var locksGaps: Bool { region.sessions?.isolation.control == .innodb }

  /// Whether a client starts a transaction again after a deadlock or a serialization failure.
  package var retriesConflicts: Bool { (region.sessions?.isolation.retries ?? 0) > 0 }

  package func holdsLocks(client: Int) -> Bool { sessions.holdsLocks(client: client) }

  /// Returns the server that a call names, if any.
  package func route(of call: Call) -> TransactionRoute? {
    engine.run.transactions[call.transaction].route
  }

  /// Whether some transaction names the server of the next region.
  package var routesToOtherRegion: Bool { engine.run.transactions.contains { $0.route == .other } }

  /// Whether a standby can run a call.
  package func canRunOnStandby(_ call: Call) -> Bool {
    let transaction: SQLTransaction = engine.run.transactions[call.transaction]
    guard call.isReadOnly, transaction.runsStatements, !transaction.body.takesLocks else {
      return false
    }
    guard transaction.route == nil, let isolation = region.sessions?.isolation else { return true }
    return isolation.hasSerializableSnapshots
      || !transaction.levels(byDefault: isolation.level).contains(.serializable)
  }

  package func begin(_ call: Call, client: Int) -> SteppedTransaction {
    SteppedTransaction(
      call: call, client: client,
      isAtLast: engine.run.transactions[call.transaction].roundTrips == 1)
  }

  /// Sends a transaction's next round trip, or repeats the one that `nextRunnable` has named.
  package func send(
    _ transaction: inout SteppedTransaction, sequences: (draws: Draws, offset: Int, stride: Int)
  ) -> (reply: Reply, draws: Draws) {
    let call: Call = transaction.call
    let earlier: OpenTransaction? = open(call)
    let request: RequestTransaction? = earlier?.request
    if transaction.progress == .idle { transaction.sentCount += 1 }
    if transaction.progress == .committing, let earlier {
      sessions.resume(earlier)
      _ = sessions.nextRunnable()
    }
    earlier?.searchedTables = 0
    log.clear()
    let step: Call.Step = Call.Step(
      client: transaction.client, attempt: 0, index: transaction.sentCount - 1, pause: 0)
    let outcome: Outcome = execute(
      call.request(step, transaction.isAtLast ? [] : .staysOpen), sequences: sequences)
    switch outcome.execution.progress {
    case .ended: return (.ended(outcome), outcome.draws)
    case .conflict where !retriesConflicts:
      outcome.execution.sequel = request?.sequelAfterAbort()
      return (.ended(outcome), outcome.draws)
    case .conflict, .lost, .duplicate: return (.aborted, outcome.draws)
    case .open, .waiting: return (reply(to: &transaction, after: outcome), outcome.draws)
    }
  }

  private func reply(to transaction: inout SteppedTransaction, after outcome: Outcome) -> Reply {
    let outlook: StatementOutlook? = outcome.execution.outlook
    guard let own = open(transaction.call) else {
      preconditionFailure("an open transaction has a session")
    }
    var access: StatementAccess = newAccess(of: own, &transaction)
    access.searches = outcome.searches
    guard outcome.execution.progress == .open else {
      transaction.progress = own.commitsAt == nil ? .waitingForLock : .committing
      return own.commitsAt == nil ? .waiting(access) : .open(pause: .zero, access)
    }
    // Only a request has an outlook, and only a request can pause.
    let count: Int? = engine.run.transactions[transaction.call.transaction].roundTrips
    transaction.progress = .idle
    transaction.isAtLast = outlook?.isLast == true || count == transaction.sentCount + 1
    return .open(pause: outlook?.pause ?? .zero, access)
  }

  /// Returns what a transaction has used since its last reply.
  private func newAccess(of own: OpenTransaction, _ transaction: inout SteppedTransaction)
    -> StatementAccess
  {
    // A transaction gets its session with its first statement.
    let changes: [SessionChange] = own.session?.changes ?? []
    let (locks, known) = (own.backend.locks, transaction.reported)
    let storage: RegionStorage = sessions.storage
    var access: StatementAccess = StatementAccess()
    access.searchedTables = own.searchedTables
    access.readRows = own.uses.dropFirst(known.uses).map(\.key)
    for change in changes.dropFirst(known.changes) {
      access.changedTables |= 1 << (change.table % 64)
      if let key = storage.key(ofRow: change.before, in: change.table) {
        access.heldRows.append(key)
      }
      if let key = storage.key(ofRow: change.after, in: change.table) {
        access.heldRows.append(key)
      }
      // A row that cannot be stored fails the commit.
      let model: TableModel = storage.schema.tables[change.table]
      guard let values = try? change.after.map(model.data) else { continue }
      access.heldVersions.append(RowImage(table: change.table, writer: 0, values: values))
    }
    for lock in locks.dropFirst(known.locks) {
      switch lock.resource {
      case .row(let key) where lock.mode == .forKeyShare: access.readRows.append(key)
      case .row(let key): access.heldRows.append(key)
      case .advisory: access.hasAdvisoryLock = true
      case .entry, .table, .schema: break
      }
    }
    access.heldRows += own.validatedRows.dropFirst(known.validated).map(\.key)
    access.heldVersions += access.heldRows.map(engine.cache.row)
    let hasSnapshot: Bool = own.pinnedVersion != nil
    access.holdsMore = changes.count != known.changes || locks.count != known.locks
    access.takesSnapshot = hasSnapshot && !transaction.hasSnapshot
    access.hasSnapshot = hasSnapshot && transaction.hasSnapshot
    transaction.reported = (own.uses.count, changes.count, locks.count, own.validatedRows.count)
    transaction.hasSnapshot = hasSnapshot
    return access
  }

  private func open(_ call: Call) -> OpenTransaction? {
    sessions.open.first { $0.call.number == call.number }
  }

  /// Ends a committed transaction, once the region has loaded its rows.
  package func release(_ call: Call) { sessions.release(call.number) }

  /// Returns the number of a call that has waited, and can go on.
  package func nextRunnable() -> Int64? {
    guard case .call(let number)? = sessions.nextRunnable() else { return nil }
    return number
  }

  /// Whether a call's request may go on after its transaction has failed.
  package func catchesErrors(_ call: Call) -> Bool {
    engine.run.transactions[call.transaction].request?.catchesErrors == true
  }

  /// Makes the victim of a deadlock runnable, so that it gets its error. Returns the time that a server needs to notice.
  package func resolveDeadlock() -> Duration {
    sessions.resolveDeadlock()
    return sessions.isolation.deadlockTimeout
  }

  package func closeSessions() { region.sessions?.crash() }
}

extension SQLWorkload {
  /// Whether some part of a transaction takes a lock explicitly.
  package func takesLocks(_ transaction: Int) -> Bool {
    bodies(of: transaction).contains(where: \.takesLocks)
  }

  /// Whether the results of a transaction can depend on open transactions that use none of its rows.
  package func observesSessions(_ transaction: Int) -> Bool {
    // The statements of a Swift function are not known before it runs.
    transactions[transaction].isFunction || meetsOpenTransactions(transaction)
      || bodies(of: transaction).contains { $0.locksTables || $0.calls(["_advisory_"]) }
  }

  /// Whether a transaction skips or tries a lock, uses an advisory lock of its connection, or reads the IDs of transactions.
  /// Its result can then depend on another transaction that is still open.
  package func meetsOpenTransactions(_ transaction: Int) -> Bool {
    let functions: [String] = [
      "try_advisory", "advisory_lock", "advisory_unlock", "txid_", "_xact_id", "_snapshot",
    ]
    return bodies(of: transaction).contains {
      $0.resolvedUsage.avoidsLockWaits || $0.calls(functions)
    }
  }

  /// Whether a transaction can do what it does in no serial order, even at serializable.
  package func escapesSerialOrder(_ transaction: Int) -> Bool {
    guard let isolation else { return false }
    let goesOnAfterConflict: Bool =
      isolation.retries == 0 && transactions[transaction].request?.catchesErrors == true
    return goesOnAfterConflict || meetsOpenTransactions(transaction)
  }

  private func bodies(of transaction: Int) -> [TransactionBody] {
    transactions.filter { $0.name == transactions[transaction].name }.map(\.body)
  }
}

extension TransactionBody {
  /// Whether it calls a built-in function whose name has one of some parts.
  fileprivate func calls(_ parts: [String]) -> Bool {
    resolvedUsage.builtins.contains { name in parts.contains { name.contains($0) } }
  }
}
