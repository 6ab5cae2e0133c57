// The connections of one region. It runs each request on its client's transaction, and commits or rolls back.

import Histories
import SQLExecution
import SQLSyntax
import Simulation

/// The open transactions of one region.
final class RegionSessions: SQLSessions {
  private struct Client {
    var backend: Backend
    var transaction: OpenTransaction?
    /// Its last request: the call, the attempt and the position.
    var request: (Int64, Int, Int)
    /// Whether a replicated write has rolled its transaction back.
    var wasAborted: Bool = false
  }

  /// The entries that a leaf page of an index on integers has room for.
  private static let entriesOnIndexPage: Int = 367

  /// No real client has this number.
  private static let loneClient: Int = -1

  unowned let engine: PostgreSQLEngine
  let run: SQLRun
  @exclusivity(unchecked) private(set) var storage: RegionStorage
  let isolation: IsolationOptions
  let versions: RowVersions
  @exclusivity(unchecked) private(set) var conflicts: ReadWriteConflicts
  let locks: LockTable
  var now: Instant = .zero
  var nextDeadline: Instant?
  /// False if nobody advances `now`. A transaction of one request then commits at once.
  var hasClock: Bool = true
  /// In the order of their start. It has commits that are not visible yet, too.
  private(set) var open: [OpenTransaction] = []
  /// The IDs of those that have one, in ascending order.
  var activeIDs: [Int64] = []
  /// The process that applies each region's transactions.
  var appliers: [Int: Backend] = [:]
  private var clients: [Int: Client] = [:]
  /// The call that `nextRunnable` has named.
  private var resumed: Int64?
  /// Orders the events of one instant.
  private var events: Int = 0
  private var versionsAtNextSweep: Int = 0

  init(_ engine: PostgreSQLEngine, _ storage: RegionStorage, _ isolation: IsolationOptions) {
    (self.engine, run, self.storage, self.isolation) = (engine, engine.run, storage, isolation)
    versions = RowVersions(tables: engine.tables.count)
    conflicts = Self.conflicts(on: storage)
    locks = LockTable(hasStrictQueues: isolation.control == .innodb)
  }

  private static func conflicts(on storage: RegionStorage) -> ReadWriteConflicts {
    ReadWriteConflicts(storage.schema) { !storage.has(entriesOnIndexPage, rowsIn: $0) }
  }

  /// The schema has changed. Only a standby can still have transactions on the old one, and it cancels them.
  func adopt(_ storage: RegionStorage) {
    for transaction in open where transaction.session != nil { disconnect(transaction) }
    (self.storage, conflicts) = (storage, Self.conflicts(on: storage))
  }

  deinit { for transaction in open { transaction.close() } }

  var hasOpenTransactions: Bool { !open.isEmpty }

  func meterLocks(with occupancy: Occupancy) {
    locks.meter = SessionLockMeter(occupancy: occupancy, tables: engine.tables.map(\.name))
  }

  func nextRunnable() -> LockWaiter? {
    let waiter: LockWaiter? = locks.runnable.popFirst()
    resumed = if case .call(let call)? = waiter { call } else { nil }
    return waiter
  }

  func moment() -> TransactionTrace.Moment {
    events += 1
    return TransactionTrace.Moment(time: now, order: events)
  }

  // MARK: Requests

  /// Runs one request on the rows that the cache holds.
  func execute(_ call: Call, _ step: Call.Step) -> Execution {
    let (request, isResumed) = (
      (call.number, step.attempt, step.index), resumed.take() == call.number
    )
    if !isResumed {
      if let last = clients[step.client]?.request, request <= last { return Execution(.duplicate) }
      if step.index == 0 { begin(call, step) }
    }
    guard let transaction = transaction(of: call), !transaction.isCommitted else {
      guard clients[step.client]?.wasAborted == true else { return Execution(.lost) }
      var execution: Execution = Execution(.conflict)
      execution.failure =
        isolation.control == .shardLocks
        ? "could not serialize access due to a concurrent transaction"
        : "deadlock with a replicated write"
      return execution
    }
    if !isResumed {
      clients[step.client]?.request = request
      transaction.trace.begin(at: moment())
      transaction.shardAccesses.beginRequest()
      setExpiry(of: transaction, after: .zero)
    }
    let staysOpen: Bool = call.traits.contains(.staysOpen)
    var execution: Execution = Execution(.open)
    do {
      if run.exceededLimit != nil {
        throw SQLFailure("not run, because a transaction exceeded a limit")
      }
      if transaction.definition.migration.isEmpty {
        if let request = transaction.request {
          execution.outlook = try transaction.converse(with: request, isLast: !staysOpen)
        } else {
          try transaction.advance(to: transaction.definition.requests[step.index].upperBound)
        }
        transaction.trace.noteResults(
          count: transaction.run?.resultCount ?? 0,
          changes: transaction.session?.changes.count ?? 0,
          rows: run.keepsDetails ? transaction.run?.results : nil)
        if !staysOpen {
          if step.index == 0, postponesCommit(of: transaction, stall: .nanoseconds(step.pause)) {
            return Execution(.waiting)
          }
          try transaction.advance(to: .max)
          execution = try commit(transaction)
        }
      } else {
        try transaction.lockSchema(.accessExclusive)
        execution = engine.migrate(transaction.call)
        (transaction.isCommitted, transaction.expiresAt) = (true, .never)
      }
    } catch is LockWait {
      execution.progress = .waiting
      execution.needs = transaction.needs
      return execution
    } catch {
      execution = failure(error, of: transaction)
    }
    endWait(of: transaction)
    transaction.trace.end(
      at: moment(), failure: execution.failure ?? transaction.run?.failure?.message,
      isRollBack: execution.failureKind == .rollBack)
    if execution.progress == .open {
      setExpiry(
        of: transaction, after: .nanoseconds(step.pause) + (execution.outlook?.pause ?? .zero))
    } else {
      engine.lastWork = transaction.session?.work ?? ExecutedWork()
      if let request = transaction.request { engine.end(request, of: call, in: &execution) }
      // Reports name the variables as the initial schema has them.
      transaction.trace.variables =
        transaction.hasInitialSchema ? transaction.run?.variables ?? [] : []
      run.record(transaction.trace, of: call)
      execution.needs = transaction.shardAccesses.collected.map {
        StatementNeeds(accesses: $0.distinct, areLocks: true)
      }
      if run.keepsDetails { engine.lastUses = transaction.uses }
      if execution.writes.isEmpty, execution.rewrites.isEmpty { end(transaction) }
    }
    return execution
  }

  /// Under `shardLocks`, runs a call of one round trip from its start to its end, and returns its accesses as its `needs`.
  func executeAlone(_ call: Call) -> Execution {
    let step: Call.Step = Call.Step(client: Self.loneClient, attempt: 0, index: 0, pause: 0)
    defer { clients[Self.loneClient] = nil }
    let execution: Execution = execute(call.request(step, []), step)
    release(call.number)
    return execution
  }

  /// Lets a lone statement that has written take its time. `expire` resumes it.
  ///
  /// - Parameter stall: The time from its start until which a script holds its commit back.
  private func postponesCommit(of transaction: OpenTransaction, stall: Duration) -> Bool {
    // Under `shardLocks`, the statement has waited for its locks already.
    guard hasClock, isolation.control != .shardLocks, transaction.commitsAt == nil,
      transaction.session?.changes.isEmpty == false
    else { return false }
    endWait(of: transaction)
    let stallEnd: Instant = transaction.trace.requests[0].start.time + stall
    let time: Instant = max(now + IsolationOptions.statementTime, stallEnd)
    transaction.commitsAt = time
    transaction.expiresAt = transaction.expiresAt + stall
    nextDeadline = min(nextDeadline ?? .never, time)
    return true
  }

  /// Ends the time of a lone statement.
  func resume(_ transaction: OpenTransaction) {
    guard let time = transaction.commitsAt, time != .never else { return }
    transaction.commitsAt = .never
    locks.runnable.append(transaction.backend.identity)
  }

  /// Returns nil unless the call's attempt is its client's present transaction.
  func transaction(of call: Call) -> OpenTransaction? {
    guard let step = call.step, let transaction = clients[step.client]?.transaction,
      transaction.call.number == call.number,
      transaction.call.step?.attempt == step.attempt
    else { return nil }
    return transaction
  }

  private func begin(_ call: Call, _ step: Call.Step) {
    // A client that has given up on a transaction has closed that connection.
    let abandoned: OpenTransaction? = clients[step.client]?.transaction
    if let abandoned { disconnect(abandoned) }
    let backend: Backend =
      (abandoned == nil ? clients[step.client]?.backend : nil) ?? Backend(.call(call.number))
    backend.identity = .call(call.number)
    let transaction: OpenTransaction = OpenTransaction(call, on: backend, in: self)
    clients[step.client] = Client(
      backend: backend, transaction: transaction, request: (call.number, step.attempt, 0))
    if step.client == Self.loneClient { transaction.shardAccesses.collected = [] }
    open.append(transaction)
  }

  private func setExpiry(of transaction: OpenTransaction, after pause: Duration) {
    transaction.expiresAt = now + pause + isolation.clientTimeout
    nextDeadline = min(nextDeadline ?? .never, transaction.expiresAt)
  }

  // MARK: Endings

  private func commit(_ transaction: OpenTransaction) throws -> Execution {
    let (cache, changes): (RowCache, [SessionChange]) = (
      engine.cache, transaction.session?.changes ?? []
    )
    try transaction.requireSerializable()
    try transaction.validate()
    try RowCache.requireFewEdits(changes.count)
    var execution: Execution = Execution()
    cache.begin(writer: transaction.call.number, rowIDs: 0)
    try storage.record(changes, of: transaction.call, in: &execution)
    versions.expect(cache.edits) {
      locks.holds(Lock(resource: .row($0), mode: .forUpdate), transaction.backend)
    }
    for change in changes where change.kind == .move {
      storage.key(ofRow: change.before, in: change.table).map(versions.expectMove)
    }
    for truncation in execution.truncations { versions.noteTruncation(of: truncation.table) }
    (execution.edits, execution.reads) = (cache.edits, RowUse.distinctReads(transaction.uses))
    execution.writes = cache.commit(isInSQLite: false)
    execution.staleWrites = transaction.definition.staleWrites(
      among: execution.writes, transaction.uses)
    execution.validatedRows = transaction.validatedRows.map(\.key)
    execution.sequences = engine.sequences.registers(after: transaction.draws)
    if run.keepsResults, transaction.request == nil, let variables = transaction.run?.variables {
      execution.results = transaction.definition.program?.results(among: variables) ?? []
    }
    if let member = transaction.serializable { conflicts.commit(member) }
    (transaction.isCommitted, transaction.expiresAt) = (true, .never)
    return execution
  }

  private func failure(_ error: any Error, of transaction: OpenTransaction) -> Execution {
    let failure: SQLFailure = engine.note(error, in: transaction.definition)
    var execution: Execution = Execution(
      failure.condition == .serialization || failure.condition == .deadlock ? .conflict : .ended)
    execution.isDeclined = failure.isDeclined
    transaction.request?.fail(with: failure)
    if failure.condition == .serialization { run.contention.serializationFailures += 1 }
    execution.fail(with: failure, in: transaction.definition)
    execution.reads = RowUse.distinctReads(transaction.uses)
    engine.cache.discardEdits()
    return execution
  }

  /// Forgets a transaction, and lets those go on that wait for it.
  private func end(_ transaction: OpenTransaction) {
    if let settings = transaction.session?.settings { storage.retain(settings) }
    transaction.close()
    transaction.pinnedVersion = nil
    if let id = transaction.assignedID { activeIDs.removeAll { $0 == id } }
    if let index = open.firstIndex(where: { $0 === transaction }) { open.remove(at: index) }
    if let client = transaction.call.step?.client, clients[client]?.transaction === transaction {
      clients[client]?.transaction = nil
    }
    if let member = transaction.serializable { conflicts.end(member) }
    locks.release(transaction.backend)
    guard versions.count > versionsAtNextSweep else { return }
    versions.discard(before: open.compactMap(\.pinnedVersion).min() ?? .max)
    versionsAtNextSweep = 2 * versions.count + 32
  }

  /// A commit stays open until it is visible. A request that waits runs once more, and finds its transaction lost.
  func disconnect(_ transaction: OpenTransaction) {
    locks.disconnect(transaction.backend)
    guard !transaction.isCommitted else { return }
    locks.wake(transaction.backend)
    if transaction.needs.take() != nil { locks.runnable.append(transaction.backend.identity) }
    resume(transaction)
    endWait(of: transaction)
    end(transaction)
  }

  func release(_ call: Int64) {
    if let transaction = open.first(where: { $0.isCommitted && $0.call.number == call }) {
      end(transaction)
    }
  }

  func rollBack(_ call: Int64) {
    guard let transaction = open.first(where: { $0.isCommitted && $0.call.number == call }) else {
      return
    }
    for lock in transaction.backend.locks {
      if case .row(let key) = lock.resource { versions.forgetExpectation(of: key) }
    }
    end(transaction)
  }

  /// Whether a client has advisory locks that outlast its transactions.
  func holdsLocks(client: Int) -> Bool { clients[client]?.backend.connectionLocks.isEmpty == false }

  func isOpen(_ call: Call) -> Bool { transaction(of: call) != nil }

  func level(of call: Call) -> IsolationChoice {
    IsolationChoice(
      transaction(of: call)?.level ?? run.transactions[call.transaction].level ?? isolation.level)
  }

  func grantNeeds(of call: Call) {
    guard let transaction = transaction(of: call), let needs = transaction.needs.take() else {
      return
    }
    transaction.shardAccesses.grant(needs)
    locks.runnable.append(transaction.backend.identity)
  }

  /// Rolls back a transaction for another one's sake. Its client learns that with its next response.
  func abortForConflict(_ transaction: OpenTransaction) {
    if let client = transaction.call.step?.client { clients[client]?.wasAborted = true }
    run.contention.serializationFailures += 1
    disconnect(transaction)
  }

  func abortForConflict(_ call: Call) {
    if let transaction = transaction(of: call) { abortForConflict(transaction) }
  }

  func abort(_ call: Call) {
    if let transaction = transaction(of: call) { disconnect(transaction) }
  }

  func abortAll() {
    for transaction in open {
      disconnect(transaction)
      if transaction.isCommitted { end(transaction) }
    }
    for (_, client) in clients.sorted(by: { $0.key < $1.key }) { locks.disconnect(client.backend) }
    for origin in appliers.keys.sorted() { finishApply(from: origin) }
    versions.forgetExpectations()
    engine.sequences.forgetReservations()
  }

  /// The server has crashed, so nobody has the waiting requests any more.
  func crash() {
    abortAll()
    (clients, locks.runnable, nextDeadline) = ([:], [], nil)
  }

  /// Returns the first other transaction that has changed a table and meets a condition.
  func writer(
    of table: Int, except own: OpenTransaction?, where isInTheWay: (SQLSession) throws -> Bool
  ) rethrows -> Backend? {
    try open.first { other in
      guard other !== own, let session = other.session, session.hasChanged(table) else {
        return false
      }
      return try isInTheWay(session)
    }?.backend
  }
}
