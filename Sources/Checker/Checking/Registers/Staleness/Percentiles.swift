// Exact percentiles in linear time, by quickselect (Hoare, "Algorithm 65: Find", 1961).

extension [Int64] {
  /// For each percentage, the smallest element that this share of all elements does not exceed. Reorders the array, which must not
  /// be empty.
  ///
  /// - Parameter percentages: Ascending, from 1 to 100.
  mutating func percentiles(_ percentages: [Int]) -> [Int64] {
    withUnsafeMutableBufferPointer { elements in
      var (start, found) = (0, [Int64]())
      for percentage in percentages {
        let rank = (elements.count * percentage + 99) / 100 - 1
        Self.select(rank, from: start, in: elements)
        found.append(elements[rank])
        start = rank
      }
      return found
    }
  }

  /// Moves the element of a rank to its sorted position, with no larger one before it and no smaller one after it.
  private static func select(
    _ rank: Int, from start: Int, in elements: UnsafeMutableBufferPointer<Int64>
  ) {
    var (low, high) = (start, elements.count)
    // The limit on rounds keeps the worst case at that of sorting.
    for _ in 0..<48 where high - low > 8 {
      let (first, middle, last) = (elements[low], elements[(low + high) / 2], elements[high - 1])
      let pivot = Swift.max(Swift.min(first, middle), Swift.min(Swift.max(first, middle), last))
      let smaller = moveToFront(low..<high, in: elements) { $0 < pivot }
      if rank < smaller {
        high = smaller
      } else if smaller > low {
        low = smaller
      } else {
        low = moveToFront(low..<high, in: elements) { $0 == pivot }
        if rank < low { return }
      }
    }
    var rest = UnsafeMutableBufferPointer(rebasing: elements[low..<high])
    rest.sort()
  }

  /// Returns where the moved elements end. The loop has no branch that depends on an element.
  @inline(__always) private static func moveToFront(
    _ range: Range<Int>, in elements: UnsafeMutableBufferPointer<Int64>,
    where moves: (Int64) -> Bool
  ) -> Int {
    var end = range.lowerBound
    for place in range {
      let element = elements[place]
      elements[place] = elements[end]
      elements[end] = element
      end &+= moves(element) ? 1 : 0
    }
    return end
  }
}
