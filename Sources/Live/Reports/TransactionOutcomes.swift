// Compares how often each SQL transaction commits, and how often its own SQL fails, in a real run and in its prediction.

import Foundation
import Histories
import Recordings
import Relational
import Reports
import SQLScenarios
import Simulation

/// The calls of one transaction that a region ran.
struct TransactionOutcomes {
  private let name: String
  private let isScripted: Bool
  private var committed: Int = 0
  private var failed: Int = 0
  private var firstFailure: String?

  /// Returns one for each transaction of the workload and of the script.
  static func all(in recording: Recording) -> [TransactionOutcomes] {
    guard let record = recording.sql else { return [] }
    var all: [TransactionOutcomes] = record.transactions.map {
      let isScripted = $0.name == SQLWorkload.scriptName
      return TransactionOutcomes(
        name: isScripted ? $0.describe([]) : $0.name, isScripted: isScripted)
    }
    for (row, call) in record.calls.enumerated() {
      if recording.clients.history.completions[row] == .ok {
        all[call.transaction].committed += 1
      } else if recording.clients.refusedByCondition[row]
        || record.execution(of: row)?.progress == .conflict
      {
        all[call.transaction].failed += 1
        all[call.transaction].firstFailure =
          all[call.transaction].firstFailure ?? record.execution(of: row)?.failure
      }
    }
    return all
  }

  private init(name: String, isScripted: Bool) { (self.name, self.isScripted) = (name, isScripted) }

  private var calls: Int { committed + failed }

  /// Returns a sentence if an outcome never occurs in one run, and is the usual one in the other.
  func difference(from predicted: TransactionOutcomes) -> String? {
    guard lacksUsualOutcome(of: predicted) || predicted.lacksUsualOutcome(of: self) else {
      return nil
    }
    let reason: String = (firstFailure ?? predicted.firstFailure).map { " (\($0))" } ?? ""
    return Escape.terminal(
      "\(name): \(failed) of \(calls) calls failed, predicted \(predicted.failed) of \(predicted.calls)\(reason)"
    )
  }

  /// With a random load, chance must explain the absence in less than one run of a thousand.
  private func lacksUsualOutcome(of other: TransactionOutcomes) -> Bool {
    guard calls > 0, other.calls > 0 else { return false }
    return [(committed, other.committed), (failed, other.failed)].contains { own, others in
      let share = Double(others) / Double(other.calls + (isScripted ? 0 : 1))
      return own == 0 && share > 0.5 && pow(1 - share, Double(calls)) < 0.001
    }
  }
}
