// Describes the discarded changes, stopped links and transactions of a SQL run.

import Analysis
import Histories
import Recordings
import Relational
import Simulation

struct RecordedFindings: SQLFindings {
  let evidence: SQLEvidence
  let clients: ClientRecord
  private(set) var transactions: [TransactionCount] = []

  /// - Parameter load: The length of the load.
  init(evidence: SQLEvidence, clients: ClientRecord, load: Duration) {
    (self.evidence, self.clients) = (evidence, clients)
    transactions = countTransactions()
    for index in transactions.indices {
      transactions[index].perSecond =
        Double(transactions[index].committed) / max(1e-9, load.seconds)
    }
  }

  var exceededLimit: String? { evidence.record.exceededLimit }
  var levels: [IsolationChoice] { evidence.record.levels }

  var transactionsOfSeveralRows: [String] {
    let record: SQLRecord = evidence.record
    return record.calls.indices.filter { record.writes(of: $0).count > 1 }.map(record.name).distinct
  }

  var foreignWrites: [(table: String, foreign: Int, all: Int)] {
    guard let homes = evidence.record.rowHomes else { return [] }
    var counts: [(table: String, foreign: Int, all: Int)] = evidence.record.rows.database.tables.map
    { ($0.name, 0, 0) }
    for row in evidence.record.calls.indices where evidence.history.completions[row] == .ok {
      for write in evidence.record.writes(of: row) {
        guard let home = homes.home(of: write.before) ?? homes.home(of: write.after) else {
          continue
        }
        counts[write.after.table].all += 1
        if Int(evidence.history.regions[row]) != home.index {
          counts[write.after.table].foreign += 1
        }
      }
    }
    return counts.filter { $0.all > 0 }
  }

  var discarded: [DiscardedChange] {
    if let fates = evidence.columnFates { return fates.losses.map(evidence.discardedChange) }
    return evidence.discarded.map { entry in
      let (conflict, rows) = (entry.conflict, evidence.record.rows)
      let operation = Int(entry.loser) - 1
      return DiscardedChange(
        at: evidence.seconds(conflict.at.nanoseconds),
        region: evidence.topology.name(of: entry.region),
        operation: operation, transaction: evidence.describe(call: entry.loser),
        origin: evidence.history.regionName(of: operation) ?? "",
        table: rows.database.tables[conflict.remote.table].name, row: rows.name(of: entry.key),
        conflict: conflict.kind, rule: conflict.rule, reason: evidence.reason(entry),
        discardedValues: evidence.describe(
          conflict.outcome == .overwritten ? conflict.local : conflict.remote),
        keptValues: evidence.describe(conflict.result))
    }
  }

  var stoppedLinks: [StoppedLink] {
    evidence.stopped.map { entry in
      StoppedLink(
        from: evidence.topology.name(of: entry.conflict.origin),
        to: evidence.topology.name(of: entry.region),
        transaction: evidence.describe(call: entry.loser),
        row: evidence.record.rows.name(of: entry.key),
        conflict: entry.conflict.kind, reason: evidence.reason(entry))
    }
      + evidence.halted.map { link, kind, reason in
        StoppedLink(
          from: evidence.topology.name(of: link.from), to: evidence.topology.name(of: link.to),
          transaction: "", row: "", conflict: kind, reason: reason)
      }
  }

  var schemaDifferences: [String] { evidence.schemaDifferences }

  func transaction(in row: Int) -> String? {
    evidence.record.calls.dropFirst(row).first.map {
      evidence.record.transactions[$0.transaction].name
    }
  }

  func outcome(ofTransaction index: Int) -> (
    failure: String?, changes: [(table: String, changesValues: Bool, isInsert: Bool)]
  ) {
    let record: SQLRecord = evidence.record
    guard let row = record.calls.firstIndex(where: { $0.transaction == index }) else {
      return ("it never started", [])
    }
    let execution: Execution? = record.execution(of: row)
    guard evidence.history.completions[row] == .ok else {
      return (execution?.failure ?? "it was not acknowledged", [])
    }
    return (
      nil,
      (execution?.writes ?? []).map {
        (
          record.rows.database.tables[$0.after.table].name, $0.before.values != $0.after.values,
          !$0.before.exists
        )
      }
    )
  }

  private func countTransactions() -> [TransactionCount] {
    let record = evidence.record
    var counts = record.transactions.map(\.name).distinct.map { TransactionCount(name: $0) }
    let places = record.transactions.map { own in counts.firstIndex { $0.name == own.name } ?? 0 }
    var failures = counts.map { _ in [String: Int]() }
    var calls = counts.map { _ in 0 }
    var latencies = counts.map { _ in [Int64]() }
    let (completions, changesRows) = (evidence.history.completions, record.changesRows)
    let entries: [Int] = record.calls.map(\.transaction)
    let refusals = Dictionary(
      clients.writes.lazy.filter { completions[$0.row] == .fail }.map {
        (IntegerKey($0.row), $0.refusal)
      }
    ) { $1 }
    // A request counts once, with the outcome of its last transaction.
    func count(_ rows: [Int]) {
      let row: Int = rows[rows.count - 1]
      let place = places[entries[row]]
      calls[place] += 1
      if clients.isServed(row) {
        latencies[place].append(clients.latency(of: rows))
      }
      switch completions[row] {
      case .ok:
        counts[place].committed += 1
        counts[place].changing +=
          rows.contains { $0 < changesRows.count && changesRows[$0] } ? 1 : 0
      case .info: counts[place].unknown += 1
      case .fail:
        var refusal: String? {
          refusals[IntegerKey(row)]?.map {
            $0 == .aborted ? "aborted by a conflict" : "region \($0.rawValue)"
          }
        }
        let execution: Execution? = record.execution(of: row)
        let isOwn: Bool =
          clients.refusedByCondition[row]
          || execution?.progress == .conflict && refusals[IntegerKey(row)] ?? .aborted == .aborted
        let own = isOwn ? execution?.failure : nil
        failures[place][own ?? refusal ?? "region not serving", default: 0] += 1
        guard let own, let execution else { return }
        if execution.failureKind == .constraint { counts[place].constraintFailures += 1 }
        if execution.abortsClient { counts[place].abortingReasons.insert(own) }
      }
    }
    if clients.earlierRows.isEmpty {
      var rows: [Int] = [0]
      for row in record.calls.indices {
        rows[0] = row
        count(rows)
      }
    } else {
      requests.forEach(count)
    }
    for place in counts.indices where calls[place] > 0 {
      let served = latencies[place].sorted()
      counts[place].availability = Double(served.count) / Double(calls[place])
      counts[place].p50 = served.isEmpty ? nil : Double(served[(served.count + 1) / 2 - 1]) / 1e9
      counts[place].p99 =
        served.isEmpty ? nil : Double(served[(served.count * 99 + 99) / 100 - 1]) / 1e9
      counts[place].failures = failures[place].map { ($0.key, $0.value) }.sorted {
        ($1.1, $0.0) < ($0.1, $1.0)
      }
    }
    return counts
  }
}
