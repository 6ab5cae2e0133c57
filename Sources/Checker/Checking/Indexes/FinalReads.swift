// What was there when everything had calmed down. A run marks its final reads. A history from elsewhere
// may mark none: then the last read of each key counts as final, if it was called after every
// acknowledged update of the key had returned.

import Histories

/// The final reads of one key.
struct FinalReads {
  let rows: [Int]

  /// Whether a history marks any final read.
  static func areMarked(in history: History) -> Bool { history.finals.contains(true) }

  init(_ history: History, _ rows: ArraySlice<Int32>, areMarked: Bool) {
    var reads = rows.map(Int.init)
    reads.removeAll {
      history.functions[$0] != .read || history.completions[$0] != .ok
        || areMarked && !history.finals[$0]
    }
    if areMarked {
      self.rows = reads
      return
    }
    let updates = rows.lazy.map(Int.init).filter {
      history.functions[$0] != .read && history.completions[$0] == .ok
    }
    self.rows =
      reads.last.map { read in
        updates.allSatisfy { history.precedes($0, read) } ? [read] : []
      } ?? []
  }
}

/// What is known of one element of a set: the operations on it, in the order of their calls.
struct ElementLife {
  /// Inserts and removes that may have happened.
  var inserts = ShortRowList()
  var removes = ShortRowList()
  /// An insert that failed.
  var failedInsert = -1
  /// Whether an insert was acknowledged.
  var isAcknowledged = false

  /// Whether an insert may have happened by the time when a read was over.
  func mayBeSeen(by read: Int, _ history: History) -> Bool {
    inserts.contains { !history.precedes(read, Int($0)) }
  }

  /// The last of some operations that was acknowledged, was over before a read, and came after all of others.
  private func last(
    of rows: ShortRowList, after others: ShortRowList, before read: Int, _ history: History
  ) -> Int? {
    // Backwards, since the latest of the others is the one that may come later.
    rows.lazy.map(Int.init).last { row in
      history.completions[row] == .ok && history.precedes(row, read)
        && others.reversed().allSatisfy { history.precedes(Int($0), row) }
    }
  }

  /// An insert that a read must have seen.
  func lastingInsert(before read: Int, _ history: History) -> Int? {
    last(of: inserts, after: removes, before: read, history)
  }

  /// A remove after which a read cannot have seen the element.
  func lastingRemove(before read: Int, _ history: History) -> Int? {
    last(of: removes, after: inserts, before: read, history)
  }
}

/// All elements of one set, in the order in which they were first mentioned.
struct SetElements {
  private(set) var values: [ValueID] = []
  private(set) var lives: [ElementLife] = []
  private var places = ValueIndex()

  init(_ history: History, _ rows: ArraySlice<Int32>) {
    for row in rows.lazy.map(Int.init) {
      switch (history.functions[row], history.completions[row]) {
      case (.insert, .fail): lives[place(history.values[row])].failedInsert = row
      case (.insert, let completion):
        let place = place(history.values[row])
        lives[place].inserts.append(Int32(row))
        if completion == .ok { lives[place].isAcknowledged = true }
      case (.remove, .ok), (.remove, .info):
        lives[place(history.values[row])].removes.append(Int32(row))
      default: break
      }
    }
  }

  subscript(value: ValueID) -> ElementLife? { places[value].map { lives[$0] } }

  /// Whether an insert of a value may have happened.
  func mayBeInserted(_ value: ValueID) -> Bool {
    places[value].map { !lives[$0].inserts.isEmpty } ?? false
  }

  /// Whether an insert of a value may have happened by the time when a read was over.
  func mayBeSeen(_ value: ValueID, by read: Int, _ history: History) -> Bool {
    places[value].map { lives[$0].mayBeSeen(by: read, history) } ?? false
  }

  /// Whether an insert of a value was called before a read was. Every later read may see the value too.
  func isInserted(_ value: ValueID, before read: Int, _ history: History) -> Bool {
    guard let place = places[value], let insert = lives[place].inserts.first else { return false }
    return history.calls[Int(insert)] < history.calls[read]
  }

  private mutating func place(_ value: ValueID) -> Int {
    if let place = places[value] { return place }
    places[value] = values.count
    values.append(value)
    lives.append(ElementLife())
    return values.count - 1
  }

  /// Acknowledged inserts that a read misses, although no remove of the element may have followed; and the places of
  /// elements that it misses because one may.
  func missing(in read: Int, _ history: History) -> (lost: [Int], removed: [Int]) {
    var isPresent = [Bool](repeating: false, count: values.count)
    for value in history.list(of: read) {
      if let place = places[value] { isPresent[place] = true }
    }
    var (lost, removed): ([Int], [Int]) = ([], [])
    for (place, life) in lives.enumerated() where !isPresent[place] {
      if let insert = life.lastingInsert(before: read, history) {
        lost.append(insert)
      } else if life.isAcknowledged {
        removed.append(place)
      }
    }
    return (lost, removed)
  }
}
