// Runs the calls of the search for conflicts on its states, and counts the search's work.

import Histories
import Relational
import SQLExecution
import ScenarioFile
import Simulation

/// The calls of one search.
final class CallRunner {
  /// The distance between the new keys of two lucks. It is odd, so that their remainders differ too.
  private static let serialsPerLuck: Int = 1_000_003
  private static let mostSides: Int = 3
  /// More than the number of any call.
  private static let seedsPerLuck: Int = 10_000

  /// The distance between the numbers of a request's transactions, which give new rows their IDs.
  private static let numbersPerTransaction: Int64 = 1 << 20
  /// A call on a state that no serial run has reached gets this multiple of the steps of the others.
  private static let stepsPerEvaluation: Int = 100

  private static let mostCachedResults: Int = 30_000

  /// All that decides the result of a transaction.
  private struct Input: Hashable {
    let transaction: Int
    let arguments: [Datum]
    /// Its number, its random seed, its time, and the offset of its sequences.
    let setting: SIMD4<Int64>
    let content: UInt64
  }

  /// What a transaction has done.
  private struct Output {
    let outcome: TrialRegion.Outcome
    let writes: [Move.Write]
    let sequences: [String]
    var readings: [CallTrace.Reading] = []
    var statements: [Int] = []
  }

  let workload: SQLWorkload
  /// The rules of all groups.
  let rules: [SearchedRule]
  /// Whether a client sends a request again if it gets no answer.
  let clientsRetry: Bool
  let engines: SearchEngines
  let region: TrialRegion
  let tables: [SQLTable]
  /// The work so far. A simple call counts 10. No bound of the search depends on a clock.
  var work: Int {
    get { ownWork + WorkerWork.total }
    set { ownWork = newValue - WorkerWork.total }
  }
  private var ownWork: Int = 0
  let reach: Reach = Reach()
  /// The transactions that have changed a row.
  private(set) var active: Set<Int> = []
  /// The first call that the engine could not run as the real database would.
  var limit: String?
  /// The tables in which calls have read rows that they did not write.
  private(set) var readTables: Set<Int> = []
  /// The columns, each as a table and a position, that calls fill from the clock.
  var clockColumns: Set<[Int]> = []
  /// The history of the last event that the sessions have got.
  var lastHistory: SessionHistory?

  /// The transactions whose responses a rule reads.
  private let answering: Set<String>
  private let rulesReadRegions: Bool
  private let sequenceStride: Int
  /// The serial numbers that each call has, at least one for each of its parameters.
  private let serialsPerCall: Int
  /// The most conditions that one transaction has evaluated on a serial state, and at least some.
  private var mostEvaluations: Int
  /// The rows on which the last whole transaction has run.
  private var lastRows: [Key: RowVersion] = [:]
  /// The serial numbers and UUIDs that calls have got.
  private var newKeys: Set<Datum> = []
  private var outputs: [Input: Output] = [:]
  private var hasDrawn: Bool = false
  private let isStepwise: Bool

  /// The engine for open transactions. It is nil, and the search has a gap, if the rows cannot be loaded into it.
  private(set) lazy var sessions: SessionEngine? = {
    do { return try engines.sessions.get() } catch {
      limit = limit ?? "the rows cannot be loaded: \(error)"
      return nil
    }
  }()

  init(
    _ workload: SQLWorkload, _ database: UserDatabase, _ scenario: Scenario,
    _ rules: [SearchedRule],
    sharing memory: ConflictMemory
  ) throws {
    let options: SQLOptions = scenario.strategy.capabilities.sqlOptions ?? SQLOptions()
    (self.workload, self.rules) = (workload, rules)
    clientsRetry = scenario.workload.load.retries != nil
    isStepwise = !workload.levels.isEmpty
    tables = database.tables
    answering = Set(rules.flatMap { $0.responses?.names ?? [] })
    rulesReadRegions = scenario.invariants.contains { $0.sql.lowercased().contains("region") }
    sequenceStride = options.sequences == .interleaved ? scenario.topology.count : 1
    serialsPerCall = workload.transactions.reduce(8) { max($0, $1.parameters.count) }
    // A scan can be in a branch that no serial call takes.
    mostEvaluations = workload.transactions.reduce(200) { most, transaction in
      max(most, transaction.unobservedTables.reduce(0) { $0 + database.rows[$1].count } / 20)
    }
    engines = try SearchEngines.engines(
      for: workload, database, in: scenario, keepsResults: !answering.isEmpty, from: memory)
    region = engines.region
    // The functions of earlier searches do not count.
    work = 0
  }

  var initialState: SearchState { SearchState(tables: tables.count) }

  /// Returns the call that follows a state. Its new keys exceed all earlier ones.
  func call(_ plan: CallPlan, by caller: Caller, after state: SearchState) -> TrialCall {
    let transaction: SearchedTransaction = plan.transaction
    let number: Int = 1 + state.length * Self.mostSides + caller.side
    let arguments: [Datum] = transaction.domains.indices.map { place in
      let domain: ParameterDomain = transaction.domains[place].domain
      let serial: Int = number * serialsPerCall + place + plan.luck * Self.serialsPerLuck
      let value: Datum =
        switch domain.role {
        case .serial(let first): .integer(first + Int64(serial))
        case .uuid:
          .text("00000000-0000-4000-8000-1" + String(100_000_000_000 + serial).dropFirst())
        case .client: .integer(Int64(caller.client))
        case .region: .text(workload.clients.regions[caller.client])
        case .chosen, .together:
          domain.value(at: plan.positions[transaction.domains[place].chooser])
        }
      let argument: Datum = domain.format(value)
      if domain.count == 0, domain.role != .client, domain.role != .region {
        newKeys.insert(argument)
      }
      return argument
    }
    var call: Call = Call(
      number: Int64(number), transaction: transaction.index, arguments: arguments,
      isReadOnly: transaction.isReadOnly)
    call.randomSeed = Int64(number + plan.luck * Self.seedsPerLuck)
    return TrialCall(
      plan: plan, call: call, caller: caller,
      homeKey: workload.homeKey(of: transaction.index, arguments))
  }

  /// Returns a new call with the arguments of an earlier one.
  func repeating(_ earlier: TrialCall, after state: SearchState) -> TrialCall {
    let fresh: Call = call(earlier.plan, by: earlier.caller, after: state).call
    var again: Call = Call(
      number: fresh.number, transaction: fresh.transaction, arguments: earlier.call.arguments,
      isReadOnly: fresh.isReadOnly)
    again.randomSeed = fresh.randomSeed
    return TrialCall(
      plan: earlier.plan, call: again, caller: earlier.caller, homeKey: earlier.homeKey)
  }

  /// Returns the round trips of a transaction, with its BEGIN and COMMIT.
  func roundTrips(ofStatements count: Int) -> Int { isStepwise ? count + 2 : 1 }

  func run(_ plan: CallPlan, by caller: Caller, on state: SearchState) -> Attempt {
    run(call(plan, by: caller, after: state), on: state)
  }

  func run(_ call: TrialCall, on state: SearchState) -> Attempt {
    var (progress, passing): (CallProgress, [SearchState]) = (begin(call), [])
    var end: SearchState = advance(&progress, on: state, isReachable: state.isSerial)
    while progress.next != nil {
      if !progress.writes.isEmpty { passing.append(end) }
      end = advance(&progress, on: end, isReachable: state.isSerial)
    }
    let trace: CallTrace = progress.trace
    var move: Move?
    if !progress.writes.isEmpty || answers(progress) {
      end = finish(progress, in: end === state ? SearchState(like: state) : end)
      end.path = SearchState.Path(.call(call, trace, writes: progress.writes), after: state.path)
      (end.isSerial, end.passing) = (state.isSerial, passing)
      move = Move(call: call, trace: trace, writes: progress.writes, next: end)
      noteWrites(of: progress)
    }
    let attempt = Attempt(
      call: call, state: state, trace: trace, accesses: progress.accesses, ending: progress.ending,
      move: move)
    reach.note(attempt)
    return attempt
  }

  // MARK: The transactions of a call

  /// Runs the application's code before a call's first transaction.
  func begin(_ call: TrialCall) -> CallProgress {
    var progress: CallProgress = CallProgress(call: call, next: call.call)
    guard let request = workload.transactions[call.transaction].request else { return progress }
    follow(region.start(request, call.call.arguments), in: &progress)
    add(EngineLog(region.log), to: &progress)
    return progress
  }

  private func follow(_ sequel: Sequel?, in progress: inout CallProgress) {
    if let sequel { progress.pauses.append(sequel.pause) }
    let own: Call = progress.call.call
    progress.next = sequel?.part.map { part in
      let position: Int = workload.application.position(ofPart: part, of: own.transaction)
      var call: Call = Call(
        number: own.number + Int64(progress.count) * Self.numbersPerTransaction,
        transaction: position,
        arguments: sequel?.memory ?? [], isReadOnly: workload.transactions[position].isReadOnly)
      call.randomSeed = SQLClients.randomSeed(own.randomSeed, after: progress.count)
      return call
    }
  }

  func add(_ log: EngineLog, to progress: inout CallProgress) {
    progress.readings += readings(in: log, of: progress.call.transaction)
    progress.statements += log.statements
  }

  private func readings(in log: EngineLog, of transaction: Int) -> [CallTrace.Reading] {
    work += log.statements.count
    return log.readings.map { (reach.site(of: $0.condition, in: transaction), $0) }
  }

  /// Runs a call's next transaction. It returns the same state if a plain transaction has changed nothing.
  ///
  /// A transaction, and any function behind it, runs only once for each content of its tables.
  ///
  /// - Parameter isReachable: Whether calls can reach the state one after another. On any other, a loop may never end.
  func advance(_ progress: inout CallProgress, on state: SearchState, isReachable: Bool)
    -> SearchState
  {
    guard progress.next != nil else { return state }
    let (timed, own): (Call, TrialCall) = (timedCall(of: progress, on: state), progress.call)
    var input: Input {
      let offset: Int64 = hasDrawn ? Int64(own.caller.sequenceOffset) : 0
      return Input(
        transaction: timed.transaction, arguments: timed.arguments,
        setting: [timed.number, timed.randomSeed, timed.now ?? 0, offset],
        content: state.content(of: own.plan.transaction.uses))
    }
    if let known = outputs[input] { return absorb(known, into: &progress, on: state) }
    let (outcome, log): SearchEngines.Answer = engines.answer(
      to: engineCall(timed, by: own.caller, on: state, isReachable: isReachable), on: state,
      tables: own.plan.transaction.usedTables)
    work += LoadedRows.work(from: lastRows, to: state.rows)
    work += max(outcome.visitedRows, log.evaluations) / 8
    lastRows = state.rows
    if isReachable { mostEvaluations = max(mostEvaluations, log.evaluations) }
    var output: Output = output(of: outcome, on: state, isReachable: isReachable)
    (output.readings, output.statements) = (readings(in: log, of: own.transaction), log.statements)
    if outputs.count >= Self.mostCachedResults { outputs = [:] }
    if outcome.limit == nil { outputs[input] = output }
    return absorb(output, into: &progress, on: state)
  }

  func engineCall(_ call: Call, by caller: Caller, on state: SearchState, isReachable: Bool)
    -> EngineCall
  {
    EngineCall(
      call: call, sequences: (state.draws, caller.sequenceOffset, sequenceStride),
      mostSteps: isReachable ? .max : mostEvaluations * Self.stepsPerEvaluation)
  }

  /// The time that passes before a call's next transaction: the search's wait, and the application's pause.
  private func delays(of progress: CallProgress) -> (wait: Duration, pause: Duration) {
    let pause: Duration = progress.pauses.last ?? .zero
    return progress.count == 0
      ? (progress.call.plan.wait, pause) : (.zero, pause + .milliseconds(1))
  }

  /// Returns a call's next transaction, with its time.
  func timedCall(of progress: CallProgress, on state: SearchState) -> Call {
    guard var timed = progress.next else { preconditionFailure("the call has ended") }
    let (wait, pause) = delays(of: progress)
    timed.now = state.time + (wait + pause).nanoseconds + 1_000_000
    return timed
  }

  /// Adds a transaction that has ended on a session to its call, and returns the state with its rows.
  func absorb(
    _ outcome: TrialRegion.Outcome, into progress: inout CallProgress, on state: SearchState
  ) -> SearchState {
    absorb(output(of: outcome, on: state, isReachable: false), into: &progress, on: state)
  }

  private func output(of outcome: TrialRegion.Outcome, on state: SearchState, isReachable: Bool)
    -> Output
  {
    work += 5 + 2 * outcome.execution.writes.count + (state.rows.count + outcome.reads.count) / 8
    hasDrawn = hasDrawn || !outcome.draws.isEmpty
    note(outcome, on: state, isReachable: isReachable)
    let writes: [Move.Write] = outcome.execution.writes.map { write in
      let (before, after): (UInt64, RowVersion) = (
        state.rows[write.key]?.hash ?? 0, version(write.after, at: write.key)
      )
      // A write that changes nothing must still differ from that of another row.
      let row: UInt64 =
        write.before.exists ? Self.hash(write.before.table, initialRow(write.key).values) : 0
      return Move.Write(
        key: write.key, before: write.before, after: after,
        hash: ((before &+ row).scrambled &+ after.hash).scrambled)
    }
    return Output(
      outcome: outcome, writes: writes, sequences: outcome.draws.advanced(since: state.draws))
  }

  private func absorb(_ output: Output, into progress: inout CallProgress, on state: SearchState)
    -> SearchState
  {
    let (wait, pause) = delays(of: progress)
    let outcome: TrialRegion.Outcome = output.outcome
    work += 2 + (output.writes.count + state.rows.count) / 16
    progress.readings.add(output.readings)
    progress.statements.add(output.statements)
    progress.reads.add(outcome.reads)
    progress.accesses.searches.add(outcome.searches)
    progress.accesses.sequences.add(output.sequences)
    progress.accesses.writes.add(output.writes)
    progress.ending =
      outcome.execution.failure == nil
      ? .committed : outcome.execution.isRefusal ? .refused : .failed
    (progress.results, progress.count) = (outcome.execution.results, progress.count + 1)
    progress.lastWrites = output.writes
    progress.lastValidatedRows = outcome.execution.validatedRows
    follow(outcome.execution.sequel, in: &progress)
    guard !output.writes.isEmpty || !progress.pauses.isEmpty || answers(progress) else {
      return state
    }
    let next: SearchState = SearchState(like: state)
    (next.draws, next.paused) = (outcome.draws, state.paused + pause)
    next.wait(until: state.waited + wait)
    let earlier: Int = progress.writes.count
    for write in output.writes {
      next.set(write.key, to: write.after)
      if let place = progress.writes[..<earlier].firstIndex(where: { $0.key == write.key }) {
        let first: Move.Write = progress.writes[place]
        progress.writes[place] = Move.Write(
          key: write.key, before: first.before, after: write.after, hash: first.hash &+ write.hash)
      } else {
        progress.writes.append(write)
      }
    }
    return next
  }

  private func note(_ outcome: TrialRegion.Outcome, on state: SearchState, isReachable: Bool) {
    // A jump can lead to numbers that the engine cannot hold. A call that never ends breaks no rule.
    if state.jump == nil, isReachable || !outcome.isOutOfSteps {
      limit = limit ?? outcome.limit
    }
    for key in outcome.reads where !outcome.execution.writes.contains(where: { $0.key == key }) {
      readTables.insert(initialRow(key).table)
    }
  }

  /// Whether a call has ended with a response that a rule reads.
  private func answers(_ progress: CallProgress) -> Bool {
    progress.next == nil && progress.ending == .committed
      && answering.contains(progress.call.plan.transaction.name)
  }

  /// A transaction that changes rows only while another request is open is not idle.
  func noteWrites(of progress: CallProgress) {
    if progress.writes.contains(where: { $0.before.values != $0.after.image.values }) {
      active.insert(progress.call.transaction)
    }
  }

  /// Counts a call that has ended in a state, and adds its response.
  func finish(_ progress: CallProgress, in state: SearchState) -> SearchState {
    // A shortened history keeps the numbers of its calls, and no later call may get one of them.
    state.length = max(state.length, Int(progress.call.call.number - 1) / Self.mostSides) + 1
    guard answers(progress) else { return state }
    let call: TrialCall = progress.call
    let region: String = workload.clients.regions[call.caller.client]
    let values: [Datum] = call.call.arguments.map { newKeys.contains($0) ? .null : $0 }
    state.add(
      ResponseTables.Response(call.call, results: progress.results, region: region),
      hash: Self.hash(
        -1 - call.transaction, values + progress.results + (rulesReadRegions ? [.text(region)] : [])
      ))
    return state
  }

  // MARK: States

  /// Returns the state after some calls. Those that no longer commit are left out.
  func run(_ calls: some Sequence<TrialCall>, from start: SearchState) -> SearchState {
    calls.reduce(start) { run($1, on: $0).move?.next ?? $0 }
  }

  func row(_ key: Key, in state: SearchState) -> RowImage {
    state.rows[key]?.image ?? initialRow(key)
  }

  /// Whether a value is a serial number or a UUID that some call has got.
  func isNewKey(_ value: Datum) -> Bool { newKeys.contains(value) }

  /// Whether a row has a primary key that only its own call can have, and no other unique key.
  func hasOnlyNewKey(_ key: Key) -> Bool {
    let table: SQLTable = tables[initialRow(key).table]
    return table.uniques.isEmpty && table.exclusions.isEmpty && isNewKey(region.primaryKey(of: key))
  }

  func initialRow(_ key: Key) -> RowImage { region.rows.initial[Int(key)] }

  func version(_ image: RowImage, at key: Key) -> RowVersion {
    let initial: RowImage = initialRow(key)
    var values: [Datum] = image.values
    // Rows that differ only in a new primary key are alike. Other columns keep such a value.
    for column in image.exists && !initial.exists ? tables[image.table].key : []
    where !tables[image.table].hasPrimaryKey || newKeys.contains(values[column]) {
      values[column] = .null
    }
    let hash: UInt64 = Self.hash(image.table, values) &- Self.hash(image.table, initial.values)
    return RowVersion(image, at: key, hash: hash)
  }

  private static func hash(_ kind: Int, _ values: [Datum]) -> UInt64 {
    guard !values.isEmpty || kind < 0 else { return 0 }
    var digest: Digest = Digest()
    digest.mix(Int64(kind))
    for value in values { value.eachWord { digest.mix($0) } }
    return digest.short.scrambled
  }
}

extension Array {
  /// Appends some elements. An empty array shares their storage, and so does not copy them.
  fileprivate mutating func add(_ more: [Element]) {
    if isEmpty { self = more } else { self += more }
  }
}
