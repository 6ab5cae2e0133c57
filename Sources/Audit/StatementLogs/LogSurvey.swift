// Finds the signs that the server's settings have kept a part of the application out of the log.

/// Observes all statements of a log.
struct LogSurvey {
  /// `log_min_duration_statement = 0` also logs statements that are quicker than this, in milliseconds.
  private static let slow: Double = 5

  /// Whether a message has no write, and so would be missing under `log_statement = 'mod'`.
  var hasOtherThanWrites: Bool = false
  private(set) var statements: Int = 0
  private var (durations, shortest): (Int, Double) = (0, .infinity)
  private var auditClasses: Set<String> = []
  private var ambiguous: Int = 0
  /// The bytes of the longest bound parameter, and the longest ones that end with an ellipsis.
  private var (longest, dotted): (Int, Set<String>) = (0, [])

  mutating func add(_ message: LogMessage, _ prefix: LinePrefix) {
    statements += 1
    if prefix.isAmbiguous { ambiguous += 1 }
    switch message.source {
    case .statement: auditClasses = ["MISC", "READ"]
    case .duration(let time): (durations, shortest) = (durations + 1, min(shortest, time))
    case .audit(_, _, let name): auditClasses.insert(name)
    }
  }

  mutating func add(_ parameters: [String?]) {
    for case let value? in parameters where value.utf8.count + 3 >= longest {
      longest = max(longest, value.utf8.count)
      if value.hasSuffix("...") { dotted.insert(value) }
    }
  }

  /// `log_parameter_max_length` ends a value with an ellipsis. No other value is then longer.
  func markCutValues(in transactions: inout [LoggedTransaction]) {
    let cut: Set<String> = dotted.filter { $0.utf8.count + 3 >= longest }
    guard cut.count > 1 || cut.count == 1 && longest > 18 else { return }
    for index in transactions.indices {
      for (place, statement) in transactions[index].statements.enumerated()
      where statement.values.contains(where: { $0.map(cut.contains) == true }) {
        transactions[index].statements[place].defect = .cutValues
      }
    }
  }

  /// What the log as a whole lacks.
  var gaps: [LineFate] {
    let all: [(applies: Bool, subject: String, reason: String)] = [
      (
        durations == statements && shortest >= Self.slow, "the quick statements",
        "the log has only slow ones; set log_min_duration_statement = 0"
      ),
      (
        !auditClasses.isEmpty && !auditClasses.isSuperset(of: ["MISC", "READ"]),
        "the reads and the transactions of the application", "set pgaudit.log = 'all'"
      ),
      (
        ambiguous == statements && statements > 1, "the connections of the application",
        "the log has line numbers and no process IDs; add %p to log_line_prefix"
      ),
    ]
    return all.filter(\.applies).map { .gap($0.subject, $0.reason) }
  }
}
