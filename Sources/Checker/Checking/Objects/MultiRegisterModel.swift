// Registers that transactions read and write together, as Knossos' multi-register: linearizable
// transactions, that is strict serializability. Keys that no transaction joins are judged apart.

import Histories

/// Several registers; a transaction happens at once.
package struct MultiRegisterModel: SequentialModel {
  private let start: ValueID
  private let emptyReadsSayNothing: Bool

  /// - Parameters:
  ///   - initial: What all registers hold at the start; nil: nothing.
  ///   - emptyReadsSayNothing: Whether a read that returned nothing fits any value.
  package init(initial: ValueID? = nil, emptyReadsSayNothing: Bool = false) {
    start = initial ?? History.nothing
    self.emptyReadsSayNothing = emptyReadsSayNothing
  }

  /// Key, value, key, value, ... of the registers that were written, keys ascending.
  package func initial(_ history: History, _ rows: [Int]) -> [ValueID] { [] }

  package func step(_ state: [ValueID], _ history: History, _ row: Int, _ next: ([ValueID]) -> Void)
  {
    var now = state
    for step in history.transactionSteps(of: row) {
      let key = ValueID(step.key)
      var place = 0
      while place < now.count, now[place].account < step.key { place += 2 }
      let isThere = place < now.count && now[place] == key
      if step.function == .write {
        if isThere {
          now[place + 1] = step.value
        } else {
          now.insert(contentsOf: [key, step.value], at: place)
        }
      } else if history.completions[row] == .ok {
        let held = isThere ? now[place + 1] : start
        if step.shape == .none, emptyReadsSayNothing { continue }
        guard step.shape == .scalar ? step.value == held : !isThere || held == History.nothing
        else { return }
      }
    }
    next(now)
  }

  package func canRead(_ history: History, _ row: Int) -> Bool {
    let steps = history.transactionSteps(of: row)
    return history.functions[row] == .transaction && steps.isEmpty
      || !steps.isEmpty
        && steps.allSatisfy {
          $0.shape == .scalar && ($0.function == .write || $0.function == .read)
            || $0.shape == .none && $0.function == .read
        }
  }

  /// Keys in one transaction belong together.
  package func partition(_ history: History) -> [[Int]] {
    let numbers = KeyNumbers(
      (0..<history.count).flatMap { history.transactionSteps(of: $0).map(\.key) })
    var parents = Array(numbers.keys.indices)
    func root(_ key: Int) -> Int {
      var key = key
      while parents[key] != key {
        parents[key] = parents[parents[key]]
        key = parents[key]
      }
      return key
    }
    for row in 0..<history.count {
      let steps = history.transactionSteps(of: row)
      guard let first = steps.first else { continue }
      for step in steps.dropFirst() {
        let (left, right) = (root(Int(numbers[first.key])), root(Int(numbers[step.key])))
        if left != right { parents[max(left, right)] = min(left, right) }
      }
    }
    var parts = [[Int]](repeating: [], count: numbers.keys.count)
    for row in 0..<history.count {
      guard let first = history.transactionSteps(of: row).first else { continue }
      parts[root(Int(numbers[first.key]))].append(row)
    }
    return parts.filter { !$0.isEmpty }
  }

  package func describe(_ state: [ValueID]) -> String { describe(state, in: History()) }

  package func describe(_ state: [ValueID], in history: History) -> String {
    let pairs = stride(from: 0, to: state.count - 1, by: 2).prefix(8).map {
      "\(history.name(of: state[$0].account)): \(history.name(ofValue: state[$0 + 1]))"
    }
    return pairs.isEmpty
      ? "nothing was written" : "the registers hold {\(pairs.joined(separator: ", "))}"
  }
}
