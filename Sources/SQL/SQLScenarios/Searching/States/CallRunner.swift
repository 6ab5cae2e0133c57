// Runs the calls of the search for conflicts on its states, and counts the search's work.

import Histories
import Relational
import ScenarioFile
import Simulation

/// One SQL engine for all states of a search.
final class CallRunner {
  /// The distance between the new keys of two lucks. It is odd, so that their remainders differ too.
  private static let serialsPerLuck: Int = 1_000_003
  /// More than the number of any call.
  private static let seedsPerLuck: Int = 10_000

  let workload: SQLWorkload
  let region: TrialRegion
  let tables: [SQLTable]
  /// The work so far. A simple call counts 10. No bound of the search depends on a clock.
  var work: Int = 0
  let reach: Reach = Reach()
  /// The transactions that have changed a row.
  private(set) var active: Set<Int> = []
  /// The first call that the engine could not run as the real database would.
  var limit: String?
  /// The tables in which calls have read rows that they did not write.
  private(set) var readTables: Set<Int> = []
  /// The columns, each as a table and a position, that calls fill from the clock.
  var clockColumns: Set<[Int]> = []

  /// The transactions whose responses a rule reads.
  private let answering: Set<String>
  private let rulesReadRegions: Bool
  private let sequenceStride: Int
  /// The serial numbers that each call has, at least one for each of its parameters.
  private let serialsPerCall: Int
  /// For each transaction, the work of its scans of the initial rows.
  private let scanWork: [Int]
  private var loaded: LoadedRows = LoadedRows()
  /// The serial numbers and UUIDs that calls have got.
  private var newKeys: Set<Datum> = []

  init(
    _ workload: SQLWorkload, _ database: UserDatabase, _ scenario: Scenario, _ rules: [SearchedRule]
  )
    throws
  {
    let options: SQLOptions = scenario.strategy.strategy.sqlEngineOptions ?? SQLOptions()
    self.workload = workload
    tables = database.tables
    answering = Set(rules.flatMap { $0.responses?.names ?? [] })
    rulesReadRegions = scenario.invariants.contains { $0.sql.lowercased().contains("region") }
    sequenceStride = options.sequences == .interleaved ? scenario.topology.count : 1
    serialsPerCall = workload.transactions.reduce(8) { max($0, $1.parameters.count) }
    scanWork = workload.transactions.map {
      $0.unobservedTables.reduce(0) { $0 + database.rows[$1].count } / 20
    }
    region = try TrialRegion(database, of: workload, options, keepsResults: !answering.isEmpty)
    work = workload.workOfLoading
  }

  var initialState: SearchState { SearchState(tables: tables.count) }

  /// Returns the call that follows a state. Its new keys exceed all earlier ones.
  func call(_ plan: CallPlan, by caller: Caller, after state: SearchState) -> TrialCall {
    let transaction: SearchedTransaction = plan.transaction
    let number: Int = 1 + state.length * 3 + caller.side
    let arguments: [Datum] = transaction.domains.enumerated().map { place, parameter in
      let domain: ParameterDomain = parameter.domain
      let serial: Int = number * serialsPerCall + place + plan.luck * Self.serialsPerLuck
      let value: Datum =
        switch domain.role {
        case .serial(let first): .integer(first + Int64(serial))
        case .uuid:
          .text("00000000-0000-4000-8000-1" + String(100_000_000_000 + serial).dropFirst())
        case .client: .integer(Int64(caller.client))
        case .region: .text(workload.clientRegions[caller.client])
        case .chosen, .together: domain.value(at: plan.positions[parameter.chooser])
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

  func run(_ plan: CallPlan, by caller: Caller, on state: SearchState) -> Attempt {
    run(call(plan, by: caller, after: state), on: state)
  }

  func run(_ call: TrialCall, on state: SearchState) -> Attempt {
    let keys: [Key] = loaded.jump(to: state)
    region.load(keys, from: loaded.registers)
    var timed: Call = call.call
    timed.now = state.time + call.plan.wait.nanoseconds + 1_000_000
    let outcome: TrialRegion.Outcome = region.execute(
      timed, sequences: (state.draws, call.caller.sequenceOffset, sequenceStride))
    let execution: Execution = outcome.execution
    work +=
      7 + max(scanWork[call.transaction], outcome.log.count / 8) + outcome.log.statements.count
      + 2 * (keys.count + execution.writes.count) + (state.rows.count + outcome.reads.count) / 8
    // A jump can lead to numbers that the engine cannot hold.
    if state.jump == nil { limit = limit ?? outcome.limit }
    let written: [Key] = execution.writes.map(\.key)
    for key in outcome.reads where !written.contains(key) {
      readTables.insert(initialRow(key).table)
    }
    let ending: Attempt.Ending =
      execution.failure == nil ? .committed : execution.isDeclined ? .refused : .failed
    let trace: CallTrace = CallTrace(
      outcome.log.readings.map { (reach.site(of: $0.condition, in: call.transaction), $0) },
      statements: outcome.log.statements, rows: outcome.reads + written,
      ending: call.transaction * Attempt.Ending.allCases.count + ending.rawValue)
    let attempt: Attempt = Attempt(
      call: call, state: state, trace: trace, ending: ending,
      move: ending == .committed ? move(call, outcome, trace, from: state) : nil)
    reach.note(attempt)
    return attempt
  }

  /// Returns nil for a call that has changed nothing that a rule reads.
  private func move(
    _ call: TrialCall, _ outcome: TrialRegion.Outcome, _ trace: CallTrace, from state: SearchState
  ) -> Move? {
    let execution: Execution = outcome.execution
    let answers: Bool = answering.contains(call.plan.transaction.name)
    guard answers || !execution.writes.isEmpty else { return nil }
    let writes: [Move.Write] = execution.writes.map {
      Move.Write(key: $0.key, before: $0.before, after: version($0.after, at: $0.key))
    }
    let next: SearchState = SearchState(after: state, by: .call(call, trace, writes: writes))
    (next.draws, next.length) = (outcome.draws, state.length + 1)
    next.wait(until: state.waited + call.plan.wait)
    for write in writes { next.set(write.key, to: write.after) }
    if answers {
      let region: String = workload.clientRegions[call.caller.client]
      let values: [Datum] = call.call.arguments.map { newKeys.contains($0) ? .null : $0 }
      next.add(
        ResponseTables.Response(call.call, results: execution.results, region: region),
        hash: Self.hash(
          -1 - call.transaction,
          values + execution.results + (rulesReadRegions ? [.text(region)] : [])))
    }
    let move: Move = Move(call: call, trace: trace, writes: writes, next: next)
    if move.changesRows { active.insert(call.transaction) }
    return move
  }

  /// Returns the state after some calls. Those that no longer commit are left out.
  func run(_ calls: some Sequence<TrialCall>, from start: SearchState) -> SearchState {
    calls.reduce(start) { run($1, on: $0).move?.next ?? $0 }
  }

  func row(_ key: Key, in state: SearchState) -> RowImage {
    state.rows[key]?.image ?? initialRow(key)
  }

  /// Whether a value is a serial number or a UUID that some call has got.
  func isNewKey(_ value: Datum) -> Bool { newKeys.contains(value) }

  func initialRow(_ key: Key) -> RowImage { region.rows.initial[Int(key)] }

  func version(_ image: RowImage, at key: Key) -> RowVersion {
    let initial: RowImage = initialRow(key)
    var values: [Datum] = image.values
    // Rows that differ only in a new primary key are alike. Other columns keep such a value.
    for column in image.exists && !initial.exists ? tables[image.table].key : []
    where !tables[image.table].hasPrimaryKey || newKeys.contains(values[column]) {
      values[column] = .null
    }
    return RowVersion(
      image, hash: Self.hash(image.table, values) &- Self.hash(image.table, initial.values))
  }

  private static func hash(_ kind: Int, _ values: [Datum]) -> UInt64 {
    guard !values.isEmpty || kind < 0 else { return 0 }
    var digest: Digest = Digest()
    digest.mix(Int64(kind))
    for value in values {
      if let whole = value.integer { digest.mix(whole) } else { digest.mix(Row(value)) }
    }
    // The hashes are added up, so each must depend on all bits of its values.
    var random: Random = Random(seed: digest.short)
    return random.next()
  }
}
