// What the analyses of transactions look at: reads, writes and appends. Plain ones beside transactions are transactions
// of one step, and a compare-and-set is a read of what it expected and a write.

import Histories

extension History {
  /// The same rows, all as transactions of reads, writes and appends.
  var asTransactions: History {
    let plain: Set<Function> = [.read, .write, .append]
    guard
      functions.contains(where: plain.contains)
        || steps.contains(where: { $0.function == .compareAndSet })
    else { return self }
    var other = blankCopy
    for row in 0..<count {
      var entry = self[row]
      if plain.contains(functions[row]) || functions[row] == .transaction {
        let steps = transactionSteps(of: row).flatMap {
          apart($0, happened: completions[row] == .ok)
        }
        (entry.function, entry.shape) = (.transaction, .steps)
        (entry.value, entry.extra) = other.store(steps: steps)
      }
      other.append(entry)
    }
    return other
  }

  /// A compare-and-set that happened read what it expected; of one whose outcome nobody knows only the write is told.
  private func apart(_ step: Step, happened: Bool) -> [Step] {
    guard step.function == .compareAndSet else { return [step] }
    var (read, write) = (step, step)
    (read.function, read.value, read.extra) = (.read, step.expected, 0)
    if step.expected == History.nothing { (read.shape, read.value) = (.none, 0) }
    (write.function, write.extra) = (.write, 0)
    return happened ? [read, write] : [write]
  }

  /// No rows, but the names, pool and evidence of this history.
  private var blankCopy: History {
    var copy = part([])
    copy.origins = origins
    return copy
  }
}
