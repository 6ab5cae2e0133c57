// Which write each operation of a register read. The value tells, if it was written once. If several writes wrote it,
// or the register may have held it from the start, any of them may have been it: that read is open. A model then holds
// if it does for some way to choose, and is violated if it is for every way (SourceSearch.swift).
//
// A compare-and-set does not read what it writes itself, even if it sets a value to itself.

import Histories

/// The writes that the operations of all registers of a history read.
struct ReadSources {
  /// What an operation reads that no write made: the initial value.
  static let initially: Int32 = -1
  /// It reads nothing, or nobody knows what.
  static let nothing: Int32 = -2
  /// An operation of unknown outcome that can not have happened: nobody wrote what it expects.
  static let never: Int32 = -3

  /// An operation that read a value which several writes wrote.
  struct Open {
    let row: Int32
    /// In the order of the history. One that reads what it writes is among them, but no source of its own.
    let writes: [Int32]
    let mayBeInitial: Bool

    /// One after another what it may have read: first the writes that were called before it, the last of them
    /// first, since that is the likeliest.
    func source(_ number: Int) -> Int32? {
      let earlier = firstIndex(in: writes, notBelow: row)
      if number < earlier { return writes[earlier - 1 - number] }
      var place = number
      if mayBeInitial {
        if place == earlier { return ReadSources.initially }
        place -= 1
      }
      if earlier < writes.count, writes[earlier] == row { place += 1 }
      return place < writes.count ? writes[place] : nil
    }
  }

  let history: History
  let groups: KeyRows
  /// By row.
  private(set) var sources: [Int32]
  /// In the order of the history, one register after another.
  private(set) var open: [Open] = []
  /// Acknowledged operations that read what nobody wrote; or only an operation that failed.
  private(set) var unwritten: [(row: Int, failed: Int?)] = []
  /// Reads that returned several values.
  private(set) var siblings: [Int] = []
  /// The first value that was read, of those that no operation wrote, not even one that failed.
  private var invented: (row: Int, value: ValueID)?
  /// By group of rows: where its part of `open` and of `unwritten` ends.
  private var ends: [(open: Int, unwritten: Int)] = [(0, 0)]

  init(_ history: History, _ facts: Facts) {
    self.history = history
    groups = KeyRows(history)
    sources = [Int32](repeating: ReadSources.nothing, count: history.count)
    for group in 0..<groups.count {
      if groups.kinds[group] == .register { resolve(groups[group], facts) }
      ends.append((open.count, unwritten.count))
    }
  }

  /// The open reads of one key.
  func open(in group: Int) -> ArraySlice<Open> { open[ends[group].open..<ends[group + 1].open] }

  /// The reads of one key that no write of it explains.
  func unwritten(in group: Int) -> ArraySlice<(row: Int, failed: Int?)> {
    unwritten[ends[group].unwritten..<ends[group + 1].unwritten]
  }

  private mutating func resolve(_ rows: ArraySlice<Int32>, _ facts: Facts) {
    let index = WriteIndex(history, rows)
    let failed = WriteIndex(history, rows, failed: true)
    for row in rows.lazy.map(Int.init) {
      guard let seen = seen(by: row, facts) else { continue }
      switch seen {
      case .several:
        siblings.append(row)
        let isWritten = { index.row(of: $0) != nil || failed.row(of: $0) != nil }
        if let value = history.list(of: row).first(where: { $0 != facts.initial && !isWritten($0) })
        {
          invented = invented ?? (row, value)
        }
      case .nothing: sources[row] = ReadSources.initially
      case .value(let value):
        let isOwn = history.writtenValue(of: row) == value
        let mayBeInitial = value == facts.initial
        let writes = index.count(of: value) - (isOwn ? 1 : 0)
        if writes + (mayBeInitial ? 1 : 0) > 1 {
          open.append(
            Open(row: Int32(row), writes: index.rows(of: value), mayBeInitial: mayBeInitial))
        } else if writes == 1 {
          let first = index.row(of: value).map { Int32($0) } ?? ReadSources.nothing
          sources[row] = first == row ? index.rows(of: value)[1] : first
        } else if mayBeInitial {
          sources[row] = ReadSources.initially
        } else if history.completions[row] == .ok {
          let failure = failed.row(of: value)
          unwritten.append((row, failure))
          if failure == nil { invented = invented ?? (row, value) }
        } else {
          sources[row] = ReadSources.never
        }
      }
    }
  }

  /// What an operation that may have happened read; nil if it says nothing.
  private func seen(by row: Int, _ facts: Facts) -> Seen? {
    switch (history.functions[row], history.completions[row]) {
    case (.compareAndSet, .ok), (.compareAndSet, .info): return .value(history.expected(of: row))
    case (.read, .ok):
      guard case .nothing = history.seen(by: row) else { return history.seen(by: row) }
      return facts.emptyReadsSayNothing ? nil : .value(facts.initial)
    default: return nil
    }
  }

  /// Says what an open read is taken to have read; `nothing` leaves it open.
  mutating func choose(_ source: Int32, for read: Open) { sources[Int(read.row)] = source }

  /// Why what does not ask who wrote a value can not be said to hold; nil if all that was read was written.
  var doubt: String? {
    invented.map { history.invention(of: $0.value, seenBy: $0.row) }
  }

  /// A read of a value that nobody wrote.
  func anomaly(_ row: Int, _ failed: Int?) -> Anomaly {
    let value = history.functions[row] == .read ? history.values[row] : history.expected(of: row)
    return Anomaly(unwritten: .value(value), read: row, failed: failed, of: history)
  }
}
