// What clients of a region wait for. Every input may let some of them be answered, so those that can be are kept
// apart from those about which others decide, in the order of their numbers.

import Histories
import Simulation

extension CommitWait {
  /// Requests by number.
  struct OpenRequests {
    private var all: [Request.ID: Asked] = [:]
    /// The requests that this region answers by itself as soon as it can, by number. A read that still lacks its result has the
    /// progress at which it was last tried.
    private(set) var answerable: [(id: Request.ID, triedAt: Int64?)] = []

    /// By shard, the reads that wait until its log reaches a timestamp. The earliest is last.
    private var parked: [[(timestamp: Int64, id: Request.ID)]] = []
    private var knownMoves: Int = 0

    var isEmpty: Bool { all.isEmpty }
    var count: Int { all.count }

    /// All, by number.
    var inOrder: [Request.ID] { all.keys.sorted { $0.number < $1.number } }

    subscript(id: Request.ID) -> Asked? {
      get { all[id] }
      set {
        all[id] = newValue
        let isAnswerable = newValue.map { $0.stage != .deciding } ?? false
        let place = place(of: id)
        let isListed = place < answerable.count && answerable[place].id == id
        if isAnswerable, !isListed { answerable.insert((id, nil), at: place) }
        if let newValue, isAnswerable {
          let isWaiting = if case .reading = newValue.stage { newValue.found == nil } else { false }
          answerable[place].triedAt = isWaiting ? newValue.lookedAt : nil
        }
        if !isAnswerable, isListed { answerable.remove(at: place) }
      }
    }

    /// Takes a read off the answerable list until it is changed.
    mutating func park(_ id: Request.ID) {
      let place = place(of: id)
      if place < answerable.count, answerable[place].id == id { answerable.remove(at: place) }
    }

    /// Takes a read off the answerable list until it is changed, or a shard's log reaches a timestamp.
    mutating func park(_ id: Request.ID, until timestamp: Int64, on shard: Int) {
      park(id)
      while parked.count <= shard { parked.append([]) }
      let place = parked[shard].firstIndex { $0.timestamp <= timestamp } ?? parked[shard].count
      parked[shard].insert((timestamp, id), at: place)
    }

    /// Lists the reads again that waited for a shard's log to reach this timestamp.
    mutating func resume(through timestamp: Int64, on shard: Int) {
      while shard < parked.count, let next = parked[shard].last, next.timestamp <= timestamp {
        parked[shard].removeLast()
        self[next.id]?.lookedAt = -1
      }
    }

    /// Lists all reads again after a tablet has moved, because they may need another shard.
    mutating func resumeAll(ifMovesDiffer moves: Int) {
      guard moves != knownMoves else { return }
      knownMoves = moves
      for id in inOrder { self[id]?.lookedAt = -1 }
    }

    /// Where a request is in the list, or would be: numbers are unique.
    private func place(of id: Request.ID) -> Int {
      var low = 0
      var high = answerable.count
      while low < high {
        let middle = (low + high) / 2
        if answerable[middle].id.number < id.number { low = middle + 1 } else { high = middle }
      }
      return low
    }
  }
}
