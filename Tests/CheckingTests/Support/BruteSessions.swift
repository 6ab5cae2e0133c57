// The session guarantees by their definitions: pairs of one session's steps, compared by version; or, where
// versions are not known, all orders of a key's writes, of which one must satisfy all pairs. What was read was there,
// whoever says that he did not write it.

import Checking
import Histories

enum SessionMutant: CaseIterable {
  /// Takes all operations as one session.
  case oneSession
  /// Compares steps of different keys.
  case acrossKeys
  /// Only looks at neighbours.
  case neighboursOnly
}

/// Which pairs a guarantee is about: the kind of the earlier step, and of the later.
struct PairRule: Equatable {
  var earlierWrites: Bool
  var laterWrites: Bool

  static let all: [String: [PairRule]] = [
    "read-your-writes": [PairRule(earlierWrites: true, laterWrites: false)],
    "monotonic-reads": [PairRule(earlierWrites: false, laterWrites: false)],
    "monotonic-writes": [PairRule(earlierWrites: true, laterWrites: true)],
    "writes-follow-reads": [PairRule(earlierWrites: false, laterWrites: true)],
    "session-guarantees": [
      PairRule(earlierWrites: true, laterWrites: false),
      PairRule(earlierWrites: false, laterWrites: false),
      PairRule(earlierWrites: true, laterWrites: true),
      PairRule(earlierWrites: false, laterWrites: true),
    ],
  ]
}

struct BruteSessions {
  let entries: [Entry]
  let rules: [PairRule]
  var mutant: SessionMutant?
  /// Leaves reads of the initial value out.
  var skipsEmptyReads = false

  /// Whether all pairs are in order when writes have these places; reads have that of their value's
  /// write, the initial value is below all. Reads of what has no place are left out.
  func holds(_ places: [ValueID: Int]) -> Bool {
    for (rule, earlier, later) in pairs() {
      guard let left = place(earlier, places), let right = place(later, places) else { continue }
      if right < left { return false }
      // A write can not follow from a read of itself.
      if right == left, !rule.earlierWrites, rule.laterWrites { return false }
    }
    return true
  }

  /// Whether some order of the writes satisfies all pairs.
  func someOrderHolds() -> Bool {
    for key in Set(entries.map(\.key)).sorted() {
      let own = BruteSessions(
        entries: entries.filter { $0.key == key }, rules: rules, mutant: mutant,
        skipsEmptyReads: skipsEmptyReads)
      let values = own.entries.filter {
        $0.function == .write ? $0.completion != .fail : $0.shape == .scalar
      }.map(\.value)
      if !orders(Set(values).sorted()).contains(where: { own.holds($0) }) { return false }
    }
    return true
  }

  /// Whether on some key other rules can be kept, but not together with these. Reads of the initial value order no writes.
  func mayBeToBlame() -> Bool {
    let others = (PairRule.all["session-guarantees"] ?? []).filter { !rules.contains($0) }
    return Set(entries.map(\.key)).contains { key in
      func canBeKept(_ rules: [PairRule]) -> Bool {
        BruteSessions(
          entries: entries.filter { $0.key == key }, rules: rules, skipsEmptyReads: true
        )
        .someOrderHolds()
      }
      return !canBeKept(rules + others)
        && (1..<1 << others.count).contains { choice in
          let some = others.indices.filter { choice >> $0 & 1 == 1 }.map { others[$0] }
          return canBeKept(some) && !canBeKept(some + rules)
        }
    }
  }

  /// Whether an operation happened for certain: nobody else can have written what was read.
  private func happened(_ entry: Entry) -> Bool {
    entry.completion == .ok
      || entry.completion == .info && entry.function == .write
        && entries.contains {
          $0.function == .read && $0.completion == .ok && $0.key == entry.key
            && $0.shape == .scalar && $0.value == entry.value
        }
  }

  func pairs() -> [(PairRule, Entry, Entry)] {
    var pairs: [(PairRule, Entry, Entry)] = []
    for (place, later) in entries.enumerated() where happened(later) {
      for (before, earlier) in entries.enumerated().prefix(place) where happened(earlier) {
        guard earlier.process == later.process || mutant == .oneSession else { continue }
        guard earlier.key == later.key || mutant == .acrossKeys else { continue }
        if mutant == .neighboursOnly, before + 1 < place { continue }
        for rule in rules
        where rule.earlierWrites == (earlier.function == .write)
          && rule.laterWrites == (later.function == .write)
        {
          pairs.append((rule, earlier, later))
        }
      }
    }
    return pairs
  }

  private func place(_ entry: Entry, _ places: [ValueID: Int]) -> Int? {
    if entry.function == .read, entry.shape == .none { return skipsEmptyReads ? nil : -1 }
    return places[entry.value]
  }

  private func orders(_ values: [ValueID]) -> [[ValueID: Int]] {
    guard let last = values.last else { return [[:]] }
    var result: [[ValueID: Int]] = []
    for order in orders(Array(values.dropLast())) {
      for gap in 0..<values.count {
        var longer = order.mapValues { $0 >= gap ? $0 + 1 : $0 }
        longer[last] = gap
        result.append(longer)
      }
    }
    return result
  }
}
