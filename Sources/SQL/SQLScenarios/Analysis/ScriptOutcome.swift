// What a SQL run leaves behind: how each request ended, and the rows that differ from the initial data. The judge of a repair
// compares the outcomes of two applications.

import Analysis
import Histories
import Relational
import Simulation

/// The requests and the final rows of one run.
package struct ScriptOutcome {
  package enum Ending {
    case committed
    /// The application refused it, as with `ABORT IF`.
    case refused
    /// It violated a unique or foreign key.
    case violatedConstraint
    /// It had any other error, or got no answer.
    case failed
  }

  package struct Request {
    package let name: String
    package let arguments: [String: Datum]
    package let ending: Ending
    /// The values of its result columns. The scenario must have `keepsStatements`.
    package let results: [String: Datum]
  }

  /// A row whose final values differ from its initial ones. A row that does not exist has no values.
  package struct RowChange {
    package let table: Int
    package let before: [Datum]
    package let after: [Datum]
  }

  /// In the order of their starts.
  package let requests: [Request]
  /// The changes in the first surviving region.
  package let changes: [RowChange]
  /// The number of statements that waited for a lock.
  package let lockWaits: Int
  /// The number of deadlocks, including those that a retry has overcome.
  package let deadlocks: Int

  /// Returns nil unless the run has a SQL workload, and a region has survived.
  package init?(_ run: Run) {
    guard let findings = run.sql as? RecordedFindings, let region = findings.evidence.regions.first
    else { return nil }
    let record: SQLRecord = findings.evidence.record
    requests = findings.requests.map { Request($0, in: record, findings.evidence.history) }
    changes = region.registers.sorted { $0.key < $1.key }.compactMap { key, register in
      guard record.rows.isRow(Int64(key)), let row = RowImage(packed: register) else { return nil }
      let initial: [Datum] = record.rows.initial[Int(key)].values
      return row.values == initial
        ? nil : RowChange(table: row.table, before: initial, after: row.values)
    }
    lockWaits = record.contention.map(\.lockWaits) ?? 0
    deadlocks = record.contention.map(\.deadlocks) ?? 0
  }
}

extension ScriptOutcome.Request {
  /// - Parameter calls: The positions of the request's transactions in the history.
  fileprivate init(_ calls: [Int], in record: SQLRecord, _ history: History) {
    let first: Call = record.calls[calls[0]]
    let last: Int = calls[calls.count - 1]
    let transaction: SQLTransaction = record.transactions[first.transaction]
    let execution: Execution? = record.execution(of: last)
    name = transaction.name
    arguments = Dictionary(zip(transaction.parameters, first.arguments)) { $1 }
    if history.completions[last] == .ok {
      ending = .committed
    } else if execution?.isRefusal == true {
      ending = .refused
    } else {
      ending = execution?.failureKind == .constraint ? .violatedConstraint : .failed
    }
    results = execution.map { transaction.columns(of: $0.results) } ?? [:]
  }
}
