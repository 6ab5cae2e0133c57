// What a history from anywhere is about, guessed from what its operations are called and hold. A guess that
// leaves operations out says so, and then nothing can be said to hold: judging part of a history is not
// judging it.

import Histories

/// A workload, as far as a history tells.
package struct WorkloadGuess: Sendable {
  package let workload: HistoryWorkload
  /// Which operations no checker of the workload looks at; nil if there are none.
  package let doubt: String?
  /// What to pass, if the history may as well be about something else: then it answers nothing.
  package let ambiguity: String?

  package init(_ history: History) {
    var counts = [Int](repeating: 0, count: Function.allCases.count)
    for function in history.functions { counts[Int(function.rawValue)] += 1 }
    let workload = WorkloadGuess.workload(of: history) { counts[Int($0.rawValue)] > 0 }
    self.workload = workload
    let candidates = WorkloadGuess.candidates(of: history, workload)
    ambiguity =
      candidates.isEmpty
      ? WorkloadGuess.conflict(in: history, workload)
      : "cannot infer the workload from the values read: pass --workload "
        + candidates.map(\.rawValue).joined(separator: " or ")
    doubt = workload.misfit(history).map { "inferred workload \($0); pass --workload" }
  }

  /// Returns why even a violation could be an artifact of the guess: the workload cannot interpret some reads, or ignores
  /// updates of a key that it checks.
  private static func conflict(in history: History, _ workload: HistoryWorkload) -> String? {
    guard let misfit = workload.misfit(history) else { return nil }
    let own = workload.functions
    let updates = (0..<history.count).filter { history.functions[$0] != .read }
    let checked = Set(history.steps.map(\.key)).union(
      updates.filter { own.contains(history.functions[$0]) && history.shapes[$0] != .steps }.map {
        history.keys[$0]
      })
    let isShared = updates.contains {
      !own.contains(history.functions[$0]) && checked.contains(history.keys[$0])
    }
    return isShared || workload.unreadable(in: history) != nil
      ? "inferred workload \(misfit); pass --workload" : nil
  }

  /// What a history may be about as well as what it is guessed to be: a register whose every read returned several
  /// values may be a set whose inserts are called `write`, as in Jepsen's causal-reverse.
  private static func candidates(
    of history: History, _ workload: HistoryWorkload
  ) -> [HistoryWorkload] {
    let reads = (0..<history.count).filter {
      history.functions[$0] == .read && history.completions[$0] == .ok
        && history.shapes[$0] != .none
    }
    let areLists = !reads.isEmpty && reads.allSatisfy { history.shapes[$0] == .list }
    let hasMaps = reads.contains { history.shapes[$0] == .map }
    switch workload {
    case .counter where hasMaps: return [.monotonic, .counter]
    case .register where hasMaps && !history.functions.contains(.write): return [.bank, .monotonic]
    case .register where areLists, .casRegister where areLists: return [.causalReverse, .register]
    case .counter where areLists: return [.set, .monotonic, .counter]
    case .orders, .index:
      var known: Set<ValueID> = []
      for row in 0..<history.count where history.functions[row] != .read {
        known.formUnion(history.list(of: row))
      }
      let isForeign = reads.contains { !history.list(of: $0).allSatisfy(known.contains) }
      return isForeign ? [workload, .set, .g2] : []
    default: return []
    }
  }

  /// From the functions that occur; register if there are none.
  private static func workload(
    of history: History, _ has: (Function) -> Bool
  ) -> HistoryWorkload {
    if has(.transaction) {
      if history.steps.contains(where: { $0.function == .append }) { return .listAppend }
      // Which write a read saw must be plain for isolation to be judged.
      return ValueTable.isUnique(history.asTransactions) ? .readWriteRegister : .multiRegister
    }
    if has(.transfer) { return .bank }
    if has(.generate) { return .uniqueIDs }
    if has(.acquire) || has(.release) {
      // Who names owners means them; whether one may acquire twice no history tells.
      let isOwned = (0..<history.count).allSatisfy { history.lockOwner(of: $0) != nil }
      return has(.write) ? .lock : isOwned ? .ownerAwareMutex : .mutex
    }
    if has(.enqueue) || has(.dequeue) { return .fifoQueue }
    if history.shapes.contains(.string) { return .keyValue }
    if has(.append) { return .ledger }
    if has(.insert) || has(.remove) {
      return isIndexed(history) ? .index : areOrders(history) ? .orders : .set
    }
    if has(.increment) { return .counter }
    return has(.compareAndSet) ? .casRegister : .register
  }

  /// Whether every insert is of a row and the entry that leads to it.
  private static func isIndexed(_ history: History) -> Bool {
    let inserts = (0..<history.count).filter { history.functions[$0] == .insert }
    return !inserts.isEmpty
      && inserts.allSatisfy { row in
        let list = history.list(of: row).map(history.number)
        guard list.count == 2, let record = list[0], record > 0 else { return false }
        return list[1] == -record
      }
  }

  /// Whether inserts are of several elements each, the first of which, an order, no two have in common. Lists
  /// that begin alike are something else: pairs of a key and an element, perhaps.
  private static func areOrders(_ history: History) -> Bool {
    var orders: Set<ValueID> = []
    var refer = false
    for row in 0..<history.count where history.functions[row] == .insert {
      let list = history.list(of: row)
      guard let order = list.first, orders.insert(order).inserted else { return false }
      refer = refer || list.count > 1
    }
    return refer
  }
}
