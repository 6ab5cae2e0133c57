// Operations as sentences, the same for all checkers; ReasonProse.swift has those of the reasons.

import Histories

extension Anomaly {
  /// More operations nobody reads.
  private static let mostTold = 24

  /// Which of the operations are told: of very many the first ones and the last.
  package var told: [Int] {
    let last = operations.count - 1
    return last < Anomaly.mostTold
      ? Array(0..<operations.count) : Array(0..<Anomaly.mostTold - 1) + [last]
  }

  /// The operation as the reasons call it.
  package func name(of place: Int) -> String {
    operations.hasTransactions ? "T\(place + 1)" : operations.reference(to: place)
  }

  /// The counterexample and its proof, with one sentence on each line. Transactions are named T1, T2 and so on, as in
  /// Elle.
  public var explanation: [String] {
    if isSelfContained { return sentences }
    var lines = told.map { place in
      let sentence = operations.sentence(place)
      return operations.hasTransactions ? "Let \(name(of: place)) = \(sentence)" : sentence
    }
    let rest = operations.count - told.count
    if rest > 0 { lines.insert("... and \(rest) more", at: lines.count - 1) }
    return lines + sentences + (isPartial ? [Anomaly.restsOnMore] : [])
  }
}

extension History {
  /// "append x 1", "read y [1 2]": a step of a transaction.
  func describe(_ step: Step) -> String {
    let key = name(of: step.key)
    switch (step.function, step.shape) {
    case (.read, .none): return "read \(key) nothing"
    case (.read, .list):
      let list = list(of: step)
      let shown = list.suffix(8).map { name(ofValue: $0) }.joined(separator: " ")
      return "read \(key) [\(list.count > 8 ? "... " : "")\(shown)]"
    default: return "\(step.function.name) \(key) \(name(ofValue: step.value))"
    }
  }

  /// What an operation did, in a few words, without who and when: the label in a drawing.
  package func label(of row: Int) -> String {
    if shapes[row] == .steps { return steps(of: row).map(describe).joined(separator: ", ") }
    return act(row)
  }

  /// "process 3 wrote 7 to key x": what an operation did, in the past tense.
  func describe(_ row: Int) -> String { "process \(name(ofProcess: processes[row])) \(act(row))" }

  /// The same without who did it.
  private func act(_ row: Int) -> String {
    let name = name(of: keys[row])
    let value =
      [.string, .list, .map].contains(shapes[row]) ? answer(row) : self.name(ofValue: values[row])
    let verb =
      switch functions[row] {
      case .read: "read \(answer(row)) from key \(name)"
      case .write: "wrote \(value) to key \(name)"
      case .compareAndSet:
        "set key \(name) from \(self.name(ofValue: expected(of: row))) to \(value)"
      case .increment: "added \(value) to key \(name)"
      case .insert: "inserted \(value) into key \(name)"
      case .remove: "removed \(value) from key \(name)"
      case .acquire: "acquired lock \(name)" + (hasToken(row) ? " with token \(value)" : "")
      case .release: "released lock \(name)" + (hasToken(row) ? " with token \(value)" : "")
      case .append where shapes[row] != .none: "appended \(value) to key \(name)"
      case .generate: "generated ID \(answer(row)) from \(name)"
      case .enqueue: "enqueued \(value) in \(name)"
      case .dequeue: "dequeued \(answer(row)) from \(name)"
      case .transfer:
        "transferred \(value) from account \(name) to \(self.name(of: Key(truncatingIfNeeded: extras[row])))"
      default: "executed \(functions[row].name) on \(name)"
      }
    switch completions[row] {
    case .ok: return verb
    case .fail: return "\(verb), which failed"
    case .info: return "\(verb), with unknown outcome"
    }
  }

  /// The same with its row and times: "process 3 wrote 7 to key x (row 12, from 120 to 410)"; of a transaction its steps:
  /// "process 3: append x 1, read y [1] (row 12)".
  package func sentence(_ row: Int) -> String {
    if shapes[row] == .steps {
      let steps = steps(of: row).isEmpty ? "nothing" : label(of: row)
      let end = [.ok: "", .fail: ", which failed", .info: ", with unknown outcome"][
        completions[row]]
      return
        "process \(name(ofProcess: processes[row])): \(steps) (\(reference(to: row)))\(end ?? "")"
    }
    let end = completions[row] == .info ? "onward" : "to \(time(returns[row]))"
    let place = regionName(of: row).map { "\($0), " } ?? ""
    let times = evidence.contains(.realTime) ? ", from \(time(calls[row])) \(end)" : ""
    return "\(describe(row)) (\(place)\(reference(to: row))\(times))"
  }

  /// An instant: in seconds where the length of a tick is known.
  func time(_ ticks: Int64) -> String {
    ticksPerSecond > 0
      ? fixed((Double(ticks) - Double(startsAt)) / Double(ticksPerSecond), 3) + " s"
      : inFileUnits(ticks)
  }

  /// Whether an operation on a lock tells a fencing token.
  func hasToken(_ row: Int) -> Bool { shapes[row] == .scalar && completions[row] == .ok }

  /// A length of time, in the unit that suits it where the length of a tick is known.
  func duration(_ ticks: Int64) -> String {
    ticksPerSecond > 0
      ? timeText(Double(ticks) / Double(ticksPerSecond))
      : "\(inFileUnits(ticks)) tick\(ticks == 1 ? "" : "s")"
  }

  /// What a read returned.
  func answer(_ row: Int) -> String {
    switch shapes[row] {
    case .scalar: return name(ofValue: values[row])
    case .list: return shown(list(of: row))
    case .map:
      let list = list(of: row)
      let pairs = stride(from: list.startIndex, to: list.endIndex, by: 2).prefix(8).map {
        "\(name(of: list[$0].account)): \(name(ofValue: list[$0 + 1]))"
      }
      let rest = list.count > 16 ? ", ... \(list.count / 2) in total" : ""
      return "{\(pairs.joined(separator: ", "))\(rest)}"
    case .string:
      let text = string(of: row)
      return "\"\(text.count > 60 ? "..." + text.suffix(60) : text)\""
    default: return "nothing"
    }
  }

  /// Some values, the first of many.
  func shown(_ values: some Collection<ValueID>) -> String {
    let few = names(ofValues: values.prefix(8))
    return values.count > 8 ? "[\(few), ... \(values.count) in total]" : "[\(few)]"
  }
}

/// "2.5 %".
func percent(_ part: Int, of whole: Int) -> String {
  let tenths = whole == 0 ? 0 : (part * 1_000 + whole / 2) / whole
  return "\(tenths / 10).\(tenths % 10) %"
}

/// "1 read", "2 reads".
func count(_ number: Int, _ noun: String) -> String {
  "\(number) \(noun)\(number == 1 ? "" : "s")"
}
