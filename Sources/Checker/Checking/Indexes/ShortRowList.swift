// Checkers keep a list of history rows for each element of a set. Nearly all such lists have one row.

/// A list of rows that allocates only from its second row on.
struct ShortRowList: RandomAccessCollection {
  private var head: Int32 = -1
  private var tail: [Int32]?

  var startIndex: Int { 0 }
  var endIndex: Int { head < 0 ? 0 : 1 + (tail?.count ?? 0) }

  subscript(place: Int) -> Int32 { place == 0 ? head : (tail ?? [])[place - 1] }

  mutating func append(_ row: Int32) {
    if head < 0 {
      head = row
    } else if tail == nil {
      tail = [row]
    } else {
      tail?.append(row)
    }
  }
}
