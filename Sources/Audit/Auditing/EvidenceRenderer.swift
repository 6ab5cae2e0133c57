// The one way by which the values of a log and of its data reach an output.

import SQLSyntax
import StatementLogs

/// The evidence of two logged transactions.
struct LoggedEvidence: Sendable {
  let transactions: [[LoggedStatement]]
  /// The first line of each in the log.
  let lines: [Int]
  let earlierQueries: [Int]
  let isAdapted: Bool
  /// What collides, without values.
  let summary: String
  /// What a run has reported. It can quote rows.
  var observations: [String] = []
  /// The steps of a schedule, with their results.
  var interleaving: [[String]] = []
  var writeScenario: (@Sendable () -> String)?
}

/// Turns evidence into text.
struct EvidenceRenderer: Sendable {
  /// Whether logged values stay out.
  let redacts: Bool

  func render(_ finding: inout AuditFinding) {
    for (index, trial) in finding.trials.enumerated() {
      guard let logged = trial.logged else { continue }
      var rendered: AuditTrial = trial
      rendered.transactions = logged.transactions.map { statements in
        statements.map { (redacts ? $0.template.shape : $0.text) + ";\n" }.joined()
      }
      if trial.evidence.isEmpty {
        rendered.evidence = redacts ? [logged.summary] : logged.observations
      }
      if !redacts {
        (rendered.interleaving, rendered.writeScenario) = (
          logged.interleaving, logged.writeScenario
        )
      }
      finding.trials[index] = rendered
    }
  }

  /// The messages of constraints and of unknown names have no values. Any other can.
  func reason(of failure: SQLFailure, or summary: String) -> String {
    let isSafe: Bool = failure.unknown != nil || failure.condition.map { $0 != .raised } == true
    return redacts && !isSafe ? "\(summary); omit --redact to see why" : failure.message
  }

  /// A value itself, unless values stay out.
  func shown<Value>(_ value: Value) -> Value? { redacts ? nil : value }
}
