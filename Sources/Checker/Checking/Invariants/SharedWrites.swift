// Which operations may be left out of a history without making a violation of what was none: a read with any write of
// its value missing would be taken for one of another write, or of nobody's.

import Histories

struct SharedWrites {
  /// By row: a number for the value that it read, and for the one that it wrote; -1 for none.
  private var reads: [Int32]
  private var writes: [Int32]
  /// By number: how many wrote the value.
  private var totals: [Int32] = []

  init(_ read: ReadSources) {
    let rowCount = read.history.count
    reads = [Int32](repeating: -1, count: rowCount)
    writes = reads
    for open in read.open { note(open.writes, readBy: Int(open.row)) }
    for row in 0..<rowCount where read.sources[row] >= 0 {
      note([read.sources[row]], readBy: row)
    }
  }

  private mutating func note(_ sources: [Int32], readBy row: Int) {
    guard let first = sources.first.map(Int.init) else { return }
    if writes[first] < 0 {
      for write in sources { writes[Int(write)] = Int32(totals.count) }
      totals.append(Int32(sources.count))
    }
    reads[row] = writes[first]
  }

  /// Some rows with the writes that were read, in ascending order.
  func complete(_ rows: [Int]) -> [Int] {
    var isKept = [Bool](repeating: false, count: reads.count)
    var members = [[Int]](repeating: [], count: totals.count)
    for row in writes.indices where writes[row] >= 0 { members[Int(writes[row])].append(row) }
    var open = rows
    while let row = open.popLast() {
      guard !isKept[row] else { continue }
      isKept[row] = true
      guard reads[row] >= 0 else { continue }
      open += members[Int(reads[row])]
      members[Int(reads[row])] = []
    }
    return isKept.indices.filter { isKept[$0] }
  }

  /// Some rows without reads of which a write is missing.
  func withoutOrphans(_ rows: [Int]) -> [Int] {
    var kept = rows
    while true {
      var missing = totals
      for row in kept where writes[row] >= 0 { missing[Int(writes[row])] -= 1 }
      let next = kept.filter { reads[$0] < 0 || missing[Int(reads[$0])] == 0 }
      if next.count == kept.count { return kept }
      kept = next
    }
  }

  /// How many operations may be looked at in all tries together to see which are needed.
  private static let patience = 2_000_000

  /// Leaves out what a violation does not need: halves first, then less and less at a time.
  func shrink(_ rows: [Int], _ budget: Budget, _ isViolated: ([Int]) -> Bool) -> [Int] {
    var kept = complete(rows)
    var work = 0
    var size = max(1, kept.count / 2)
    while work < SharedWrites.patience, !budget.isLate {
      var place = 0
      var isSmaller = false
      while place < kept.count, work < SharedWrites.patience, !budget.isLate {
        work += kept.count + 100
        var fewer = kept
        fewer.removeSubrange(place..<min(kept.count, place + size))
        fewer = withoutOrphans(fewer)
        if isViolated(fewer) {
          kept = fewer
          isSmaller = true
        } else {
          place += size
        }
      }
      if size == 1, !isSmaller { break }
      size = max(1, size / 2)
    }
    return kept
  }
}
