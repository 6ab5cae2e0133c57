// The final rows and the conflict logs of a SQL run's surviving regions, and the sentences that describe them.

import Analysis
import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

/// What the checks and reports of a SQL run rest on.
struct SQLEvidence: Sendable {
  /// A conflict in one region's log.
  struct Entry: Sendable {
    let region: Region.ID
    let conflict: Conflict

    /// The call whose change the region does not have, the row of that change, and the other call. Call 0 is the initial data.
    var loser: Int64 { isOverwrite ? conflict.local.writer : conflict.remote.writer }
    var key: Key { isOverwrite ? conflict.localKey : conflict.remoteKey }
    var winner: Int64 { isOverwrite ? conflict.remote.writer : conflict.local.writer }
    /// The losing change, as its row and its call.
    var change: KeyAndValue { KeyAndValue(key: key, value: .integer(loser)) }
    private var isOverwrite: Bool { conflict.outcome == .overwritten }
  }

  let record: SQLRecord
  let history: History
  /// For a later transaction of a request, the row of the one before it.
  let earlierRows: [Int: Int]
  let topology: Topology
  let options: SQLOptions
  let holders: RowHolders
  let shownRows: ShownRows
  /// Nil unless the strategy records the authors of columns.
  let columnFates: ColumnFates?
  /// The registers of each surviving region that has data.
  let regions: [(id: Region.ID, registers: [Key: Datum])]
  /// All in the order of time.
  private(set) var discarded: [Entry] = []
  private(set) var merged: [Entry] = []
  private(set) var stopped: [Entry] = []
  /// The links that are stopped at the end, but not at a known transaction.
  let halted: [(link: ReplicationLink, kind: Conflict.Kind, reason: String)]
  let regionsWithoutData: [Region.ID]
  /// The changes that no region has any more, because an operator skipped or replaced them.
  private(set) var destroyed: Set<KeyAndValue> = []
  /// The changes of which a region has kept only the additions. The row names them as its writer, but has another's timestamp.
  private(set) var onlyAdded: Set<KeyAndValue> = []
  /// Those of `discarded` whose change did not come back with a later one that was made from it.
  private(set) var dropped: [Entry] = []
  /// Each acknowledged update that is missing from a row, with the concurrent call that won.
  private(set) var lostUpdates: [(key: Key, calls: [Int64])] = []

  /// Nil unless the workload is SQL.
  init?(_ recording: Recording, of scenario: Scenario) {
    guard let record = recording.sql, recording.simulation != nil || record.observed != nil else {
      return nil
    }
    let databases = recording.simulation?.databases ?? []
    let strategy = scenario.strategy.strategy
    (self.record, history, topology) = (record, recording.clients.history, scenario.topology)
    earlierRows = recording.clients.earlierRows
    shownRows = ShownRows(record, rules: scenario.invariants)
    options = scenario.strategy.capabilities.sqlOptions ?? SQLOptions()
    let holders = RowHolders(recording, scenario.strategy.capabilities)
    self.holders = holders
    regions =
      record.observed?.map { ($0.region, $0.registers) }
      ?? databases.filter {
        $0.region != strategy.witness && !$0.hasFailed
          && !recording.departedRegions.contains($0.region)
      }.map {
        ($0.region, holders.registers(of: $0.region, record))
      }
    columnFates =
      options.storesCells
      ? ColumnFates(cells: record.mergedWrites, finals: regions.map(\.registers), history)
      : scenario.strategy.capabilities.merging.map { strategy in
        ColumnFates(
          record.mergedWrites,
          finals: databases.flatMap { database in
            strategy.authorship(in: scenario.topology) { Array(database.tables[$0.ordinal]) }
          })
      }
    regionsWithoutData = recording.regionsWithoutData
    halted =
      record.operations?.stopped.map { ($0, Conflict.Kind(postgreSQLError: $1), $1) }
      ?? recording.invalidatedLinks.map {
        (
          $0, .slotInvalidated,
          "slot_invalidated: the origin has discarded the log, so only a new subscription helps"
        )
      }
    let versions = VersionTree(record, isAcknowledged: isAcknowledged)
    if strategy.schema(in: topology).tables.contains(Conflict.table) {
      let logs =
        record.observed?.map { ($0.region, $0.conflicts) }
        ?? databases.map {
          ($0.region, $0.tables[Conflict.table.ordinal].compactMap(Conflict.init))
        }
      classify(logs, versions)
    }
    dropped = options.mergesRows ? droppedFromColumns() : droppedFromRows(versions)
    destroyed = destroyedByOperators(versions)
    if !options.deltaColumns.isEmpty {
      onlyAdded = Set(discarded.filter { $0.conflict.outcome == .skipped }.map(\.change))
    }
    lostUpdates = findLostUpdates(versions)
  }

  private func findLostUpdates(_ versions: VersionTree) -> [(key: Key, calls: [Int64])] {
    if let columnFates {
      return columnFates.losses.filter {
        $0.loser.before.exists && isAcknowledged($0.loser.after.writer)
      }.map { ($0.loser.key, [$0.loser.after.writer, $0.winner.after.writer]) }
    }
    // A write that rests on an older version than it replaces loses an update inside one region.
    let stale: [(key: Key, calls: [Int64])] = record.calls.indices.flatMap {
      row -> [(key: Key, calls: [Int64])] in
      guard let execution = record.execution(of: row), !execution.staleWrites.isEmpty else {
        return []
      }
      return execution.writes.filter { write in
        execution.staleWrites.contains { $0.key == write.key }
      }.map {
        ($0.key, [$0.after.writer, $0.before.writer])
      }
    }
    guard !options.mergesRows else {
      return droppedUpdates + stale.filter { $0.calls.allSatisfy(isAcknowledged) }
    }
    let tree: VersionTree =
      stale.isEmpty
      ? versions : VersionTree(record, followsReads: true, isAcknowledged: isAcknowledged)
    return tree.updatesOnLosingBranches { key in regions.indices.map { row(key, in: $0).writer } }
  }

  private mutating func classify(_ logs: [(Region.ID, [Conflict])], _ versions: VersionTree) {
    let entries = logs.flatMap { region, conflicts in
      conflicts.map { Entry(region: region, conflict: $0) }
    }.sorted { $0.conflict.at < $1.conflict.at }
    for entry in entries {
      switch entry.conflict.outcome {
      case .stopped: stopped.append(entry)
      case .merged: merged.append(entry)
      // A later copy of the table can bring a change that its link had dropped.
      case .notSent
      where entry.conflict.kind == .notSubscribed
        && regions.indices.allSatisfy({
          versions.descends(row(entry.key, in: $0).writer, from: entry.loser, at: entry.key)
        }):
        continue
      case .transactionSkipped, .notSent: discarded.append(entry)
      case .overwritten, .skipped:
        // A third region can receive two changes out of order. The earlier one is then superseded, and not discarded.
        let isSuperseded =
          entry.conflict.rule != .error
          && versions.descends(entry.winner, from: entry.loser, at: entry.key)
        if entry.loser != 0, !isSuperseded { discarded.append(entry) }
      }
    }
  }

  /// A region's final version of a row.
  func row(_ key: Key, in region: Int) -> RowImage {
    regions[region].registers[key].flatMap(RowImage.init) ?? record.rows.initial[Int(key)]
  }

  func isAcknowledged(_ call: Int64) -> Bool {
    call > 0 && history.completions[Int(call) - 1] == .ok
  }

  // MARK: Sentences

  func seconds(_ nanoseconds: Int64) -> Double { Double(nanoseconds - history.startsAt) / 1e9 }

  /// `checkout(item=3, qty=2)`
  func describe(call number: Int64) -> String {
    guard number > 0 else { return "the initial data" }
    let call = record.calls[Int(number) - 1]
    return record.transactions[call.transaction].describe(call.arguments)
  }

  func describe(_ row: RowImage, unlike other: RowImage? = nil) -> String {
    shownRows.describe(row, unlike: other)
  }

  /// Such as `stock(1).units 20 -> 19`.
  func describe(_ write: RowWrite) -> String {
    let name = record.rows.name(of: write.key)
    guard write.before.exists else { return "inserted \(name) \(describe(write.after))" }
    guard write.after.exists else { return "deleted \(name) \(describe(write.before))" }
    let (old, new) = (write.before, write.after)
    guard old.layout == new.layout else {
      return "changed \(name) from \(describe(old)) to \(describe(new))"
    }
    let columns: [String] = old.values.indices.filter { old.values[$0] != new.values[$0] }.map {
      var changed = old
      changed.values[$0] = new.values[$0]
      let (before, after) = (assignment(old, unlike: changed), assignment(changed, unlike: old))
      return "\(before.column) \(before.value) -> \(after.value)"
    }
    return columns.isEmpty
      ? "left \(name) at \(describe(new))" : "\(name).\(columns.joined(separator: ", "))"
  }

  /// The one column in which a row differs from another, as `describe` writes it.
  private func assignment(_ row: RowImage, unlike other: RowImage) -> (
    column: Substring, value: Substring
  ) {
    let text: Substring = describe(row, unlike: other).dropFirst().dropLast()
    let column: Substring = text.prefix { $0 != "=" }
    return (column, text.dropFirst(column.count + 1))
  }

  /// The conflict, its rule and the effect.
  func reason(_ entry: Entry) -> String {
    let conflict = entry.conflict
    let effect =
      switch (conflict.outcome, conflict.kind, conflict.rule) {
      case (_, .cascade, _): "a cascading delete removed a row that its origin had not seen"
      case (.overwritten, .truncate, _): "TRUNCATE removed a row that its origin had not seen"
      case (_, .unloggedTable, _): "an UNLOGGED table does not replicate"
      case (_, .notSubscribed, _): "a new table does not replicate until it is added to the link"
      case (_, .operatorSkip, _): "an operator skipped the whole transaction"
      case (_, .resync, _): "a copy of the table replaced the row"
      case (.notSent, _, _):
        record.rows.database.tables[conflict.remote.table].replicaIdentity == .primaryKey
          ? "only inserts replicate for a table without a primary key"
          : "only inserts replicate for a table without a usable replica identity"
      case (.merged, _, _): "both changes were merged"
      case (.stopped, _, _): "replication stopped"
      case (.transactionSkipped, _, _): "the whole transaction was dropped"
      case (.overwritten, _, .latest):
        "the remote change is the latest, and overwrote the local one"
      case (.overwritten, _, _): "the remote change overwrote the local one"
      case (.skipped, _, .latest): "the local change is the latest, and the remote one was dropped"
      case (.skipped, _, _): "the remote change was dropped"
      }
    let withoutRule: [Conflict.Kind] = [
      .cascade, .noPrimaryKey, .unloggedTable, .truncate, .constraintViolation, .schemaMismatch,
      .notSubscribed,
      .operatorSkip, .resync, .copyFailed,
    ]
    let hasRule: Bool = !withoutRule.contains(conflict.kind)
    return
      "\(conflict.cause)\(hasRule ? ", rule \(conflict.rule.rawValue)" : ""): \(effect)"
  }

  /// A call with its region, its time and its first changes, beginning with those to some rows.
  func introduce(call: Int64, showing keys: Set<Key> = []) -> String {
    let row = Int(call) - 1
    let writes = record.writes(of: row)
    let ordered = writes.filter { keys.contains($0.key) } + writes.filter { !keys.contains($0.key) }
    let more =
      writes.count > 3
      ? ["made \(grouped(writes.count - 3)) more change\(writes.count > 4 ? "s" : "")"] : []
    let nothing: String =
      record.execution(of: row)?.steps.isEmpty == false ? "changed the schema" : "changed nothing"
    let changes = writes.isEmpty ? [nothing] : ordered.prefix(3).map(describe) + more
    return "\(describe(call: call)), from \(history.regionName(of: row) ?? "") at "
      + "\(fixed(seconds(history.calls[row]), 3)) s: \(changes.joined(separator: "; "))"
  }

  /// An isolation anomaly with its transactions as SQL calls. Its argument names each version of a row by the call that wrote it.
  func restated(_ anomaly: Anomaly) -> Anomaly {
    let rows = anomaly.told.map(anomaly.operations.origin)
    guard !anomaly.isPartial, rows.count == anomaly.operations.count,
      rows.allSatisfy(record.calls.indices.contains)
    else { return anomaly }
    let lines = rows.enumerated().map {
      "T\($0 + 1) = call \($1 + 1), \(introduce(call: Int64($1 + 1)))"
    }
    let table: [[String]] = interleaving(of: rows.map { Int64($0 + 1) })
    // The checkers see only versions. On one server, a transaction that reads the row again or adds to it loses nothing.
    let losesNothing: Bool =
      !table.isEmpty && rows.allSatisfy { record.execution(of: $0)?.staleWrites.isEmpty != false }
    let sentences: [String] = anomaly.sentences.map {
      losesNothing
        ? $0.replacing(
          "one update is lost", with: "one changed the row after the other had read it") : $0
    }
    var restated: Anomaly = Anomaly(
      anomaly.name, rows, of: history, stating: (lines + sentences).map { Escape.terminal($0) })
    restated.interleaving = table
    return restated
  }

  /// The statements of the first two calls that overlapped in one region. The calls are named T1, T2 and so on.
  func interleaving(of calls: [Int64]) -> [[String]] {
    let sides: [(trace: TransactionTrace, side: Interleaving.Side)] = calls.enumerated().compactMap
    { index, number in
      let call: Call = record.calls[Int(number) - 1]
      return record.trace(of: number).map {
        ($0, Interleaving.Side("T\(index + 1)", call, record.transactions[call.transaction], $0))
      }
    }
    for (index, first) in sides.enumerated() {
      guard let second = sides[(index + 1)...].first(where: { $0.trace.overlaps(first.trace) })
      else { continue }
      return Interleaving([first.side, second.side]).rows
    }
    return []
  }

  /// A counterexample: the transactions, their changes to some rows, and how each region resolved their conflicts.
  ///
  /// - Parameters:
  ///   - name: The anomaly's name.
  ///   - rows: The rows that show it.
  ///   - known: The calls that caused it. By default, those of the rows' last conflict, or else their last writers.
  ///   - conclusion: The last sentence.
  ///   - note: Returns the sentence before it, given the calls that are shown as T1, T2 and so on.
  func anomaly(
    _ name: String, rows: [Key], calls known: [Int64]? = nil, _ conclusion: String,
    note: ([Int64]) -> String? = { _ in nil }
  ) -> Anomaly {
    // A final check also numbers the rows that no transaction has touched.
    let keys = rows.filter { $0 < record.rows.count }
    let logged = stopped + discarded
    let last = logged.last {
      keys.contains($0.conflict.localKey) || keys.contains($0.conflict.remoteKey)
    }
    let writers = keys.flatMap { key in regions.indices.map { row(key, in: $0).writer } }
    let candidates =
      known ?? (last.map { [$0.loser, $0.winner] } ?? [])
      + (keys.count > 1 || last == nil ? writers : [])
    let calls = candidates.filter { $0 > 0 }.distinct(by: request(of:)).prefix(Self.mostShownCalls)
      .sorted()
    func label(_ call: Int64) -> String {
      calls.firstIndex { request(of: $0) == request(of: call) }.map { "T\($0 + 1)" }
        ?? describe(call: call)
    }
    let lost = logged.filter { calls.contains($0.loser) }
    let mutual = lost.filter { calls.contains($0.winner) }
    let own = mutual.isEmpty ? lost.filter { keys.contains($0.key) } : mutual
    let conflicts = (own.filter { keys.contains($0.key) } + own.filter { !keys.contains($0.key) })
      .prefix(max(2, regions.count))
    let shown = Set(keys + conflicts.map(\.key))
    var lines = calls.map { "\(label($0)) = \(introduce(call: $0, showing: shown))" }
    lines += conflicts.map { entry in
      let conflict = entry.conflict
      guard record.rows.isRow(Int64(conflict.remoteKey)) else {
        let what: String =
          conflict.remoteKey == record.rows.schemaKey
          ? "DDL" : "the TRUNCATE of \(record.rows.name(of: conflict.remoteKey))"
        return "\(topology.name(of: entry.region)) received \(what) "
          + "from \(label(conflict.remote.writer)). \(reason(entry))"
      }
      let other =
        conflict.remoteKey == conflict.localKey
        ? "" : record.rows.name(of: conflict.remoteKey) + " "
      return "\(topology.name(of: entry.region)) held \(record.rows.name(of: conflict.localKey)) "
        + "\(describe(conflict.local)) and received \(other)\(describe(conflict.remote)) from \(label(conflict.remote.writer)). "
        + "\(reason(entry)). Result: \(describe(conflict.result))"
    }
    let merges = (columnFates?.losses ?? []).filter {
      keys.contains($0.loser.key) && calls.contains($0.loser.after.writer)
    }
    lines += merges.prefix(2).map {
      "The merge dropped the change of \(record.rows.name(of: $0.loser.key)) by \(label($0.loser.after.writer)): \(reason($0, winner: label($0.winner.after.writer)))"
    }
    let order: [String] = order(ofRequestsOf: calls)
    lines += order
    if !options.storesDuplicates, conflicts.isEmpty, stopped.isEmpty, halted.isEmpty,
      calls.count > 1, order.isEmpty,
      name != "lost-update", !merged.contains(where: { calls.contains($0.conflict.remote.writer) })
    {
      lines.append(reasonForNoConflict(between: calls))
    }
    if let offset = clockOffset(in: calls) { lines.append(offset) }
    if let note = note(calls) { lines.append(note) }
    var anomaly: Anomaly = Anomaly(
      name, calls.map { Int($0) - 1 }, of: history,
      stating: (lines + [conclusion]).map { Escape.terminal($0) })
    anomaly.interleaving = interleaving(of: calls)
    return anomaly
  }
}
