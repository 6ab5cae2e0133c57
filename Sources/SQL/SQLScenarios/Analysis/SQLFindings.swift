// What reports list about a SQL run besides its checks: discarded changes, stopped links, and the outcomes of each transaction.

import Histories
import Recordings
import Relational
import SQLSyntax
import Simulation

/// A change that one region dropped or overwrote.
package struct DiscardedChange: Sendable {
  /// When and where it was discarded, in seconds from the first operation.
  package let at: Double
  package let region: String
  /// The history row of its transaction, the transaction with its parameters, and the region that ran it.
  package let operation: Int
  package let transaction: String
  package let origin: String
  package let table: String
  package let row: String
  package let conflict: Conflict.Kind
  package let rule: Conflict.Rule
  package let reason: String
  package let discardedValues: String
  package let keptValues: String
}

/// A link that cannot apply its next transaction.
package struct StoppedLink: Sendable {
  package let from: String
  package let to: String
  package let transaction: String
  package let row: String
  package let conflict: Conflict.Kind
  package let reason: String
}

/// The outcomes of all calls of one transaction.
package struct TransactionCount: Sendable {
  package let name: String
  package var committed = 0
  /// Calls whose client never heard the outcome.
  package var unknown = 0
  /// The most frequent first.
  package var failures: [(reason: String, count: Int)] = []
}

/// The findings of a SQL run. Their text is made on demand, because sweeps never read it.
package struct SQLFindings: Sendable {
  private let evidence: SQLEvidence
  private let clients: ClientRecord

  init(_ evidence: SQLEvidence, _ clients: ClientRecord) {
    (self.evidence, self.clients) = (evidence, clients)
  }

  /// The weakest level of any transaction. Nil if they ran one at a time.
  package var isolation: IsolationLevel? { evidence.record.isolation }
  /// Why a transaction could not be simulated, if one could not.
  package var exceededLimit: String? { evidence.record.exceededLimit }
  package var levels: [IsolationLevel] { evidence.record.levels }

  package var discarded: [DiscardedChange] {
    evidence.discarded.map { entry in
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

  package var stoppedLinks: [StoppedLink] {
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

  package var schemaDifferences: [String] { evidence.schemaDifferences }

  /// What the first call of a transaction did. The failure is nil if it committed.
  package func outcome(ofTransaction index: Int) -> (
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

  package var transactions: [TransactionCount] {
    let record = evidence.record
    var counts = record.transactions.map(\.name).distinct.map { TransactionCount(name: $0) }
    let places = record.transactions.map { own in counts.firstIndex { $0.name == own.name } ?? 0 }
    var failures = counts.map { _ in [String: Int]() }
    let refusals = Dictionary(clients.writes.map { ($0.row, $0.refusal) }) { $1 }
    for (row, call) in record.calls.enumerated() {
      let place = places[call.transaction]
      switch evidence.history.completions[row] {
      case .ok: counts[place].committed += 1
      case .info: counts[place].unknown += 1
      case .fail:
        let refusal = refusals[row]?.map {
          $0 == .aborted ? "aborted by a conflict" : "region \($0.rawValue)"
        }
        let execution: Execution? = record.execution(of: row)
        let isOwn: Bool =
          clients.refusedByCondition[row]
          || execution?.progress == .conflict && refusals[row] ?? .aborted == .aborted
        let own = isOwn ? execution?.failure : nil
        failures[place][own ?? refusal ?? "region not serving", default: 0] += 1
      }
    }
    for place in counts.indices {
      counts[place].failures = failures[place].map { ($0.key, $0.value) }.sorted {
        ($1.1, $0.0) < ($0.1, $1.0)
      }
    }
    return counts
  }
}
