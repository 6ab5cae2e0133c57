// The one way by which the values of a log and of its data reach an output.

import SQLSyntax
import StatementLogs

/// Turns evidence into text.
struct EvidenceRenderer: Sendable {
  /// Whether logged values stay out.
  let redacts: Bool

  /// Gives a trial its two logged transactions, and the scenario that replays them.
  func show(_ traces: [Trace], in trial: inout AuditTrial, scenario: (@Sendable () -> String)?) {
    trial.transactions = traces.map { redacts ? $0.steps.map(\.shape).sqlScript : $0.text }
    trial.lines = traces.map(\.entry.transaction.line)
    trial.earlierQueries = traces.map(\.entry.checks.count)
    trial.isAdapted = traces.contains(where: \.isAdapted)
    trial.writeScenario = scenario.flatMap(shown)
  }

  /// The messages of constraints and of unknown names have no values. Any other can.
  func reason(of failure: SQLFailure, or summary: String) -> String {
    let isSafe: Bool = failure.unknown != nil || failure.condition.map { $0 != .raised } == true
    return redacts && !isSafe ? "\(summary); omit --redact to see why" : failure.message
  }

  /// A value itself, unless values stay out.
  func shown<Value>(_ value: Value) -> Value? { redacts ? nil : value }
}
