// What is needed of many pieces: half of them is left out, then a quarter, and so on, as long as the rest suffices
// (Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input", 2002).

/// As few as possible of some items that still suffice, in their order. More items must never suffice less.
/// - Parameter suffices: Asked of fewer and fewer items; nil to be asked no more.
func needed<Item>(of items: [Item], _ suffices: ([Item]) -> Bool?) -> [Item] {
  var items = items
  var size = max(1, items.count / 2)
  while size > 0 {
    var start = 0
    while start < items.count {
      let fewer = Array(items[..<start] + items[min(start + size, items.count)...])
      guard let isEnough = suffices(fewer) else { return items }
      if isEnough { items = fewer } else { start += size }
    }
    size /= 2
  }
  return items
}

/// The shortest beginning of some items that suffices, without what it does not need at its start. To begin with it makes
/// for smaller results where neighbours say more of each other than of the rest.
/// - Parameter suffices: As `needed(of:_:)` has it.
func neighbours<Item>(in items: [Item], _ suffices: ([Item]) -> Bool?) -> [Item] {
  var (start, end) = (0, items.count)
  var fewest = 0
  while fewest < end {
    // A trial costs as much as it has items, so the lengths double until one suffices.
    let middle = min((fewest + end) / 2, 2 * fewest + 32)
    guard let isEnough = suffices(Array(items[..<middle])) else { return items }
    if isEnough { end = middle } else { fewest = middle + 1 }
  }
  var last = end
  while start < last {
    let middle = (start + last + 1) / 2
    guard let isEnough = suffices(Array(items[middle..<end])) else { break }
    if isEnough { start = middle } else { last = middle - 1 }
  }
  return Array(items[start..<end])
}
