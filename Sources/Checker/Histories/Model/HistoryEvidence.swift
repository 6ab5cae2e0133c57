// What a history tells beside what was asked and answered. A file of transactions without times knows the order of
// each session and nothing else; events of Jepsen's that are completions alone know which process did what first.
// What is missing is never made up: a model that needs it cannot be judged.

/// The kinds of ordering information that a history contains.
package struct HistoryEvidence: OptionSet, Sendable, Hashable {
  package let rawValue: UInt8

  package init(rawValue: UInt8) { self.rawValue = rawValue }

  /// The real-time order of operations, from timestamps or from the order of events.
  package static let realTime = HistoryEvidence(rawValue: 1)
  /// The order of each process's operations.
  package static let sessions = HistoryEvidence(rawValue: 2)
  /// The invocations of operations, as well as their completions.
  package static let invocations = HistoryEvidence(rawValue: 4)

  /// All kinds of information, as in the history of a simulated run.
  package static let all: HistoryEvidence = [.realTime, .sessions, .invocations]

  /// What tells the order of operations.
  package static let orders: HistoryEvidence = [.realTime, .sessions]

  /// The first of this evidence that a history lacks, in words, and why it does; nil if it has all.
  package func lack(in history: History) -> (need: String, reason: String)? {
    let missing = subtracting(history.evidence)
    if missing.contains(.sessions) {
      return ("session order", "this history has no processes")
    }
    if missing.contains(.realTime) {
      let isWhole = history.evidence.contains(.invocations)
      return ("real time", isWhole ? "this file has no times" : "this history has completions only")
    }
    return nil
  }

  /// Why a model that needs this evidence cannot be judged by a history; nil if it can.
  package func reason(missingFrom history: History) -> String? {
    lack(in: history).map { "not checked: \($0.need) is required, but \($0.reason)" }
  }
}
