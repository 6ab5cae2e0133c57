// One transaction between its first request and its end. This file has its state, and OpenTransaction+Concurrency.swift its reads and locks.

import Histories
import SQLExecution
import SQLSyntax
import SQLTypes
import Simulation

/// A call that runs statement by statement.
final class OpenTransaction {
  let call: Call
  var level: IsolationLevel
  let backend: Backend
  unowned let region: RegionSessions
  /// Nil after its end, because they refer to it.
  private(set) var session: SQLSession?
  @exclusivity(unchecked) var run: TransactionRun?
  /// Nil unless it is a transaction of a request.
  let request: RequestTransaction?
  var isCommitted: Bool = false
  var trace: TransactionTrace
  /// When its client will have given up.
  var expiresAt: Instant = .never
  /// For a transaction of one request, when its statement ends. It commits only then.
  var commitsAt: Instant?
  /// The error that ends its wait.
  var interruption: SQLFailure?

  /// The position of the running statement, and the rows that it and the earlier ones have used.
  var statement: Int = 0
  var uses: [RowUse] = []
  var journal: StatementJournal = StatementJournal()
  var draws: RegionSequences.Draws
  /// The oldest version that it can still read.
  var pinnedVersion: Int? {
    didSet {
      region.versions.readers += (pinnedVersion == nil ? 0 : 1) - (oldValue == nil ? 0 : 1)
      pinnedHorizon = pinnedVersion == nil ? nil : presentHorizon
    }
  }
  /// The transaction IDs at the time of `pinnedVersion`.
  private(set) var pinnedHorizon: Horizon?
  /// Nil until it writes, or asks for its ID.
  var assignedID: Int64?
  var serializable: ReadWriteConflicts.Member?
  /// The spans that it has locked, or that its commit validates.
  var spans: SpanSet = SpanSet()
  /// By table, the versions of rows that no other transaction's span may contain.
  var claimedRows: [Int: [[SQLValue]]] = [:]
  /// Nil unless it follows InnoDB's rules.
  private(set) var nextKeyLocks: NextKeyLocks?
  /// Whether it has searched any table.
  var hasSearched: Bool = false
  /// A bit for each table that it has searched, modulo 64. The search for conflicts clears it before a round trip.
  var searchedTables: UInt64 = 0
  /// What a search of the running command does at another transaction's claim.
  var searchPolicy: WaitPolicy = .wait
  /// Under optimistic control, the rows that it has changed or locked.
  var validatedRows: [(key: Key, table: Int)] = []
  var shardAccesses: ShardAccesses = ShardAccesses()
  /// Nil unless its statement waits for the strategy to obtain data.
  var needs: StatementNeeds?
  /// The number of values that it had taken from each sequence at the start of the statement.
  private var takenAtStart: [String: Int] = [:]
  private var useCountAtStart: Int = 0
  /// The generator and the last row ID, now and at the start of the statement.
  private var fresh: (random: Random, rowID: Int64)
  private var freshAtStart: (random: Random, rowID: Int64)
  let now: Int64

  /// Its transaction, for the region's version of the schema.
  private(set) var definition: SQLTransaction
  private(set) var hasInitialSchema: Bool = true

  init(_ call: Call, on backend: Backend, in region: RegionSessions) {
    let run: SQLRun = region.run
    (self.call, self.backend, self.region) = (call, backend, region)
    request = run.request(for: call, log: nil)
    definition = run.transactions[call.transaction]
    level = definition.level ?? region.isolation.level
    fresh = (run.random(of: call, in: region.engine.region), call.number << 28)
    (freshAtStart, draws) = (fresh, RegionSequences.Draws(call: call.number))
    (now, trace) = (
      run.rows.database.startTime + run.rows.skips.time(of: call) / 1_000,
      TransactionTrace(region: region.engine.region)
    )
    if control == .innodb { nextKeyLocks = NextKeyLocks(of: self) }
  }

  /// Runs its statements up to a position. The one after the last statement stands for the checks at commit.
  ///
  /// - Throws: `SQLFailure` if it must roll back, or `LockWait`.
  func advance(to end: Int) throws {
    if session == nil, region.engine.changesSchema {
      try lockSchema(.accessShare)
      if region.engine.version > 0 || !definition.fitsInitialSchema {
        definition = try region.run.transaction(call.transaction, in: region.engine.version)
        hasInitialSchema = false
      }
    }
    if session == nil, let program = definition.program {
      let session: SQLSession = region.storage.openSession(on: self)
      self.session = session
      session.isOnStandby = call.isOnNamedStandby
      session.readsReplicatedRows = call.traits.contains(.onStandby)
      guard !program.prepared.modes.isDeferrable || level != .serializable else {
        throw SQLFailure.unsupported("a DEFERRABLE transaction")
      }
      run = TransactionRun(
        program.prepared, request == nil ? try program.values(of: call) : [], in: session)
      request?.start(in: session, at: level)
    }
    try session?.clock.advance(to: trace.age.nanoseconds / 1_000)
    swap(&draws, &region.engine.sequences.draws)
    defer { swap(&draws, &region.engine.sequences.draws) }
    while let next = run?.next, next < end, run?.isFinished == false {
      statement = next
      try run?.step()
      try requireNoDeadlock(in: run?.failure)
      if level == .readCommitted { pinnedVersion = nil }
    }
  }

  /// Runs the statements of a request's round trip. After the last one, it returns nil.
  func converse(with request: RequestTransaction, isLast: Bool) throws -> StatementOutlook? {
    try advance(to: 0)
    swap(&draws, &region.engine.sequences.draws)
    defer { swap(&draws, &region.engine.sequences.draws) }
    func send(_ sent: SentStatement, _ values: [Datum], _ position: Int) throws -> StatementReply {
      guard var own = run else { throw SQLFailure("the transaction has ended") }
      statement = position
      if !sent.isLocal { trace.note(sent, values) }
      defer { if session != nil { run = own } }
      let reply: StatementReply = try sent.run(values, in: &own, log: nil)
      try requireNoDeadlock(in: own.failure)
      if !sent.isLocal { trace.note(firstRow: own.results.first ?? []) }
      if level == .readCommitted { pinnedVersion = nil }
      return reply
    }
    guard isLast else { return try request.runRoundTrip(on: send) }
    try request.finish(on: send)
    return nil
  }

  /// InnoDB rolls back the whole victim of a deadlock, so no savepoint catches that failure.
  private func requireNoDeadlock(in caught: SQLFailure?) throws {
    if control == .innodb, let caught, caught.condition == .deadlock { throw caught }
  }

  func close() { (session, run) = (nil, nil) }

  func beginStatement(isRepeated: Bool) {
    nextKeyLocks?.beginStatement(isRepeated: isRepeated)
    if isRepeated {
      journal.rewind()
      fresh = freshAtStart
    } else {
      journal.clear()
      freshAtStart = fresh
    }
    if isRepeated, readsAnew { uses.removeSubrange(useCountAtStart...) }
    if !isRepeated { useCountAtStart = uses.count }
    guard control == .shardLocks else { return }
    // The statement can take another path on newer rows. Its sequence values are pinned, so it needs no journal.
    let sequences: RegionSequences = region.engine.sequences
    journal.clear()
    shardAccesses.beginStatement()
    if isRepeated { sequences.draws.taken = takenAtStart }
    takenAtStart = sequences.draws.taken
  }

  func endStatement() throws {
    if call.isOnNamedStandby, level == .serializable, control == .postgresql {
      throw SQLFailure(
        "cannot use serializable mode in a hot standby", condition: .featureNotSupported)
    }
    if assignedID == nil, session?.changes.isEmpty == false { transactionID() }
    guard control == .shardLocks else { return }
    needs = shardAccesses.endStatement()
    if needs != nil { throw LockWait() }
  }

  /// Whether a statement reads its rows anew after a wait. Those that it had locked cannot have changed.
  private var readsAnew: Bool { locksSpans || nextKeyLocks != nil }

  /// Asks a question about rows. Unless the statement reads anew, it gets the answer from before its wait.
  func remembering(_ ask: () throws -> StatementJournal.Answer) throws -> StatementJournal.Answer {
    try readsAnew ? ask() : askingOnce(ask)
  }

  func askingOnce(_ ask: () throws -> StatementJournal.Answer) throws -> StatementJournal.Answer {
    var answer: StatementJournal.Answer
    if let known = journal.replayed() {
      answer = known
    } else {
      do { answer = try ask() } catch let failure as SQLFailure { answer = .failure(failure) }
      journal.append(answer)
    }
    if case .failure(let failure) = answer { throw failure }
    return answer
  }

  func rememberingCount(_ count: () -> Int) -> Int {
    readsAnew ? count() : Int(rememberingNumber { Int64(count()) })
  }

  func rememberingNumber(_ ask: () -> Int64) -> Int64 {
    if let known = journal.replayed() { return known.number }
    let number: Int64 = ask()
    journal.append(.number(number))
    return number
  }
}

extension OpenTransaction: SQLStorage {
  func rows(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) throws -> [[SQLValue]]
  {
    try region.storage.rows(of: table, matching: lookup, values)
  }

  func value(
    of table: Int, matching lookup: RowLookup, _ values: [SQLValue], skipping count: Int,
    isDescending: Bool
  ) throws -> SQLValue? {
    try region.storage.value(
      of: table, matching: lookup, values, skipping: count, isDescending: isDescending)
  }

  var streamsRows: Bool { true }

  /// A search that locks or validates what it examines must have PostgreSQL's plan.
  func orderedRows(in order: RowOrder, at version: Int) -> OrderedRows? {
    guard version != Self.lockedVersion, !validatesSearches(at: version), control != .innodb else {
      return nil
    }
    return region.storage.orderedRows(in: order, at: version)
  }

  func approximateRowCount(of table: Int) -> Int { region.storage.approximateRowCount(of: table) }

  func rowCount(of table: Int, matching lookup: RowLookup, _ values: [SQLValue]) -> Int {
    region.storage.rowCount(of: table, matching: lookup, values)
  }

  func noteRead(of table: Int, key: [SQLValue]) { noteRead(of: table, key: key, at: .max) }
  func random() -> UInt64 { fresh.random.next() }

  func newRowID() -> Int64 {
    fresh.rowID += 1
    return fresh.rowID
  }

  func advance(_ sequence: SequenceModel) -> Int64 {
    journal.hasEffects = true
    return rememberingNumber { region.storage.advance(sequence) }
  }

  func lastValue(of sequence: SequenceModel) -> Int64 {
    rememberingNumber { region.storage.lastValue(of: sequence) }
  }

  func setLastValue(_ value: Int64, of sequence: SequenceModel) {
    journal.hasEffects = true
    _ = rememberingNumber {
      region.storage.setLastValue(value, of: sequence)
      return value
    }
  }
}
