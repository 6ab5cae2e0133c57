// What the calls of a SQL workload did. The history and the write requests get the rows that each call read and wrote, so the
// isolation checkers and the tracing of lost writes work on SQL as they do on registers.

import Histories
import Recordings
import Relational
import Simulation

/// The calls of a run, with their executions.
package struct SQLRecord: CallRecord {
  package let rows: RowDirectory
  package let transactions: [SQLTransaction]
  package let calls: [Call]
  package let executions: [Execution]
  /// The requests that clients have drawn. Empty if each is one call.
  let openings: [RequestOpening]
  /// For each call, the execution that its client was told of, or else its last one. It is -1 if no region ran the call.
  package let chosen: [Int]
  package let exceededLimit: String?
  package let findings: FunctionFindings
  /// The surviving regions of a real system. Nil in a simulation, which records the regions' storage.
  package var observed: [ObservedRegion]?
  package var operations: ObservedOperations?
  /// For a real system, the calls of which it is not known whether they lost an update.
  package var unexplainedCalls: Set<Int64> = []
  package let levels: [IsolationChoice]
  /// Whether the design commits each statement by itself.
  let commitsEachStatement: Bool
  package let contention: Contention?
  private let traces: [TransactionTrace?]
  let mergedWrites: [MergedWrite]
  private let options: SQLOptions
  /// Nil unless `homes` routes the calls.
  let rowHomes: RowHomes?
  /// Whether the strategy, `homes` or an invariant refers to transactions by their names.
  let needsNames: Bool

  package var keyNames: [String] { (0..<Key(rows.count)).map(rows.name) + transactions.map(\.name) }

  package init(_ run: SQLRun, _ workload: SQLWorkload) {
    (rows, executions, exceededLimit) = (run.rows, run.executions, run.exceededLimit)
    (transactions, calls, openings) = (
      workload.transactions, workload.clients.calls, workload.clients.openings
    )
    (levels, contention, traces) = (
      workload.isolationLevels, run.isolation == nil ? nil : run.contention, run.traces
    )
    commitsEachStatement = workload.commitsEachStatement
    (options, findings) = (run.options, run.findings)
    rowHomes = workload.clients.relaysCalls ? workload.rowHomes : nil
    needsNames =
      run.keepsResults || !options.coordinated.isEmpty || workload.clients.routing != nil
      || workload.hasRequests || !options.levels.isEmpty
    mergedWrites = run.mergedWrites
    chosen = zip(calls, workload.clients.answers).map { call, answer in
      answer ?? (call.number < run.lastExecutions.count ? run.lastExecutions[Int(call.number)] : -1)
    }
  }

  package func isLocal(_ row: Int) -> Bool? {
    guard !options.coordinated.isEmpty, calls.indices.contains(row) else { return nil }
    return !options.coordinated.contains { $0.name == transactions[calls[row].transaction].name }
  }

  package func name(of row: Int) -> String {
    calls.indices.contains(row) ? transactions[calls[row].transaction].name : ""
  }

  package func isBlind(_ row: Int) -> Bool {
    guard options.storesCells, let execution = execution(of: row) else { return false }
    return execution.reads.isEmpty && execution.cellWrites.allSatisfy(\.isBlind)
      && transactions[calls[row].transaction].searchedTables.isEmpty
  }

  package func execution(of row: Int) -> Execution? {
    chosenIndex(of: row).map { executions[$0] }
  }

  /// Whether a row is the last one of a request that has done all that it wanted.
  func isResponse(_ row: Int, in history: History) -> Bool {
    history.completions[row] == .ok && execution(of: row)?.sequel?.part == nil
  }

  package func writes(of row: Int) -> [RowWrite] {
    guard let index = chosenIndex(of: row) else { return [] }
    return executions[index].writes
  }

  /// For each call, whether it has given a row other values.
  var changesRows: [Bool] {
    let own: [Bool] = executions.indices.map { index in
      executions[index].writes.contains { $0.before.values != $0.after.values }
    }
    return chosen.map { $0 >= 0 && own[$0] }
  }

  /// The index of a call's execution in `executions`.
  func chosenIndex(of row: Int) -> Int? {
    chosen.indices.contains(row) && chosen[row] >= 0 ? chosen[row] : nil
  }

  /// The statements of a call's last attempt, if it ran statement by statement.
  package func trace(of call: Int64) -> TransactionTrace? {
    call < traces.count ? traces[Int(call)] : nil
  }

  /// The steps of a call. A step's value is the number of the call that wrote the row, because column values repeat.
  package func steps(of row: Int, isAcknowledged: Bool) -> [Step] {
    let own = ValueID(calls[row].number)
    let writes = writes(of: row)
    guard let index = chosenIndex(of: row), isAcknowledged || !writes.isEmpty else {
      // An update that never wrote still counts as a write in the metrics.
      let key = Key(rows.count + calls[row].transaction)
      return calls[row].isReadOnly
        ? [] : [Step(function: .write, key: key, shape: .scalar, value: own)]
    }
    let observed = executions[index].reads
    var reads = writes.map { (key: $0.key, writer: $0.before.writer) }
    if contention != nil {
      // A transaction can see several versions of a row, and their order matters.
      let seen: Set<SIMD2<Int64>> = Set(observed.map { [Int64($0.key), $0.writer] })
      reads = observed + reads.filter { !seen.contains([Int64($0.key), $0.writer]) }
    } else if observed.count > 8 {
      var seen = Set(reads.map(\.key))
      reads += observed.filter { seen.insert($0.key).inserted }
    } else {
      for read in observed where !reads.contains(where: { $0.key == read.key }) {
        reads.append(read)
      }
    }
    return reads.map {
      Step(
        function: .read, key: $0.key, shape: $0.writer == 0 ? .none : .scalar,
        value: ValueID($0.writer))
    } + writes.map { Step(function: .write, key: $0.key, shape: .scalar, value: own) }
  }
}

extension Recording {
  /// Nil unless the workload is SQL.
  package var sql: SQLRecord? { callRecord as? SQLRecord }
}

extension SQLRecord {
  package func export(
    _ region: Region.ID, of recording: Recording, _ strategy: any Strategy, to path: String
  ) throws {
    try FinalTables(
      rows,
      registers: RowHolders(recording, StrategyCapabilities(of: strategy)).registers(
        of: region, self)
    )
    .export(to: path)
  }

  package func query(
    _ sql: String, _ region: Region.ID, of recording: Recording, _ strategy: any Strategy
  ) throws -> [[Datum]] {
    try FinalTables(
      rows,
      registers: RowHolders(recording, StrategyCapabilities(of: strategy)).registers(
        of: region, self),
      now: recording.simulation?.duration.nanoseconds ?? 0
    ).allRows(of: sql)
  }

  package func registers(of database: DatabaseContents) -> [Key: Datum] {
    rows.registers(options) { database.tables[$0] }
  }
}

extension RowDirectory {
  /// The registers of a region that hold rows, and the version of its schema.
  ///
  /// - Parameter contents: Returns one of the strategy's tables in that region.
  func registers(_ options: SQLOptions, contents: (Int) -> FlatRows) -> [Key: Datum] {
    var registers: [Key: Datum] = [:]
    var versions: [Key: Int64] = [:]
    let columns = options.registerColumns
    for table in options.registerTables {
      let rows: FlatRows = contents(table)
      registers.reserveCapacity(rows.count)
      for row in rows
      where isRow(row[columns.key]) || row[columns.key] == schemaKey.map(Int64.init) {
        let key = Key(row[columns.key])
        // Two shards have a row while its tablet moves.
        if options.registerTables.count > 1 {
          guard row[2] > versions[key] ?? .min else { continue }
          versions[key] = row[2]
        }
        registers[key] = row[datum: columns.value]
      }
    }
    return registers
  }
}

extension RowHolders {
  /// The final rows that a region stands for.
  func registers(of region: Region.ID, _ record: SQLRecord) -> [Key: Datum] {
    guard isPartitioned else {
      return databases.first { $0.region == region }.map(record.registers) ?? [:]
    }
    return Dictionary(
      uniqueKeysWithValues: databases.flatMap { database in
        record.registers(of: database).lazy.filter {
          holder(of: $0.key, for: region) == database.region
        }.map { ($0, $1) }
      })
  }
}
