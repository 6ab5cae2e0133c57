// What the checkers of data promise, word by word, without any cleverness. Each has bugs that one could
// make, to see that random histories would find them.

import Histories

enum BankMutant: CaseIterable {
  case ignoresTotals, ignoresNegatives, skipsPartialReads
}

struct BruteData: BruteJudge {
  let drafts: [Draft]
  var mutant: DataMutant?

  private var finals: [Draft] {
    let all = drafts.filter { $0.entry.isFinal && $0.entry.completion == .ok }
    return mutant == .firstFinalOnly ? Array(all.prefix(1)) : all
  }

  private func all(_ function: Function) -> [Entry] {
    drafts.map(\.entry).filter { $0.function == function && mayHappen($0) }
  }

  // MARK: Registers

  func converged() -> Bool {
    let answers = finals.map { $0.entry.shape == .none ? [] : [$0.entry.value] }
    guard Set(answers).count <= 1 else { return false }
    let written = Set(all(.write).map(\.value))
    return answers.allSatisfy { $0.allSatisfy(written.contains) }
  }

  /// The values of the writes that are lost.
  func lostWrites() -> [ValueID] {
    let seen = finals.map(\.entry).filter { $0.shape == .scalar }
    let writes = all(.write)
    return writes.filter { write in
      guard write.completion == .ok, finals.allSatisfy({ isBefore(write, $0.entry) }) else {
        return false
      }
      // Of a value that was written again any of its writes may be the one that is there.
      let isUndone = seen.allSatisfy { read in
        let sources = writes.filter { $0.value == read.value }
        return !sources.isEmpty && sources.allSatisfy { precedes($0, write) }
      }
      let isFinal = seen.contains { $0.value == write.value }
      let versions = finals.map { $0.entry.shape == .none ? Version.initial : $0.entry.version }
      let known = versions.compactMap { $0 }
      let isOlder =
        known.count == versions.count && write.version != nil
        && known.allSatisfy { $0 < (write.version ?? .initial) }
      return !isFinal && (isUndone || isOlder)
    }.map(\.value)
  }

  // MARK: Sets

  func setHolds() -> Bool {
    for read in drafts where read.entry.function == .read && read.entry.completion == .ok {
      for element in read.list {
        let isPossible = all(.insert).contains {
          $0.value == element && mayBeSeen($0, by: read.entry)
        }
        if !isPossible { return false }
      }
    }
    return finals.allSatisfy { read in
      Set(read.list).count == read.list.count
        && [1, 2, 3, 4].allSatisfy { read.list.contains($0) ? mayBe($0, read) : mayMiss($0, read) }
    }
  }

  private func mayBe(_ element: ValueID, _ read: Draft) -> Bool {
    let inserts = all(.insert).filter { $0.value == element }
    return !all(.remove).contains { remove in
      remove.value == element && precedes(remove, read.entry)
        && inserts.allSatisfy { precedes($0, remove) }
    }
  }

  private func mayMiss(_ element: ValueID, _ read: Draft) -> Bool {
    let removes = all(.remove).filter { $0.value == element }
    return !all(.insert).contains { insert in
      insert.value == element && precedes(insert, read.entry)
        && removes.allSatisfy { precedes($0, insert) }
    }
  }

  // MARK: Counters

  /// Whether some of all increments make a count.
  private func canMake(_ count: ValueID) -> Bool {
    all(.increment).reduce(into: Set<ValueID>([0])) { sums, increment in
      sums.formUnion(sums.map { $0 + increment.value })
    }.contains(count)
  }

  /// Tries all subsets of the increments that a read may or may not have seen.
  func counterHolds(allSettled: Bool = false) -> Bool {
    for read in drafts.map(\.entry) where read.function == .read && read.completion == .ok {
      let isFinal = read.isFinal || allSettled
      var sure: ValueID = 0
      var maybe: [ValueID] = []
      for increment in all(.increment) {
        if isFinal, precedes(increment, read) {
          sure += increment.value
        } else if mayBeSeen(increment, by: read) {
          maybe.append(increment.value)
        }
      }
      if isFinal, mutant == .firstFinalOnly, read.region != 0 { continue }
      let sums = (0..<(1 << maybe.count)).map { subset in
        maybe.indices.reduce(sure) { $0 + (subset >> $1 & 1 == 1 ? maybe[$1] : 0) }
      }
      if isFinal, !sums.contains(read.value) { return false }
      if read.value < sums.min() ?? 0 || read.value > sums.max() ?? 0 { return false }
      if !canMake(read.value) { return false }
    }
    return true
  }

  // MARK: Banks

  func bankHolds(_ mutant: BankMutant? = nil) -> Bool {
    for read in drafts where read.entry.completion == .ok {
      if read.list.count != 6, mutant == .skipsPartialReads { continue }
      let balances = stride(from: 1, to: read.list.count, by: 2).map { read.list[$0] }
      if balances.reduce(0, +) != 30, mutant != .ignoresTotals { return false }
      if balances.contains(where: { $0 < 0 }), mutant != .ignoresNegatives { return false }
    }
    return true
  }
}
