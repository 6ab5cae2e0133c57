// Where in something that is in order a condition begins to hold.

extension Array {
  /// The first place from which on the condition holds, `count` if it never does; the array must be so ordered.
  @inlinable package func partition(_ condition: (Element) -> Bool) -> Int {
    var low = 0
    var high = count
    while low < high {
      let middle = (low + high) / 2
      if condition(self[middle]) { high = middle } else { low = middle + 1 }
    }
    return low
  }
}
