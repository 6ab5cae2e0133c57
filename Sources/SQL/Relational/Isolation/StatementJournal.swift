// The answers that a running statement has got. When it runs again after a wait, it gets the same ones.

import SQLExecution
import SQLSyntax

/// Makes a statement repeatable.
struct StatementJournal {
  enum Answer {
    case number(Int64)
    case row(LockedRow)
    case failure(SQLFailure)

    var number: Int64 { if case .number(let number) = self { number } else { 0 } }
    var row: LockedRow { if case .row(let row) = self { row } else { .gone } }
  }

  private var answers: [Answer] = []
  private var position: Int = 0
  /// Whether an answer has had an effect that must not happen twice.
  var hasEffects: Bool = false

  var isReplaying: Bool { position < answers.count }

  mutating func clear() {
    answers.removeAll(keepingCapacity: true)
    (position, hasEffects) = (0, false)
  }

  mutating func rewind() { position = 0 }

  /// Returns the next answer, or nil if the statement has not got this far before.
  mutating func replayed() -> Answer? {
    guard isReplaying else { return nil }
    position += 1
    return answers[position - 1]
  }

  mutating func append(_ answer: Answer) {
    answers.append(answer)
    position += 1
  }
}
