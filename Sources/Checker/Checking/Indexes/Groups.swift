// Groups the positions of an array by their labels, such as keys or processes, with a counting sort.

/// The positions that have each label, in ascending order of labels and of positions.
package struct Groups: Sendable {
  /// The distinct labels, ascending.
  let labels: [Int32]
  /// The positions of one group after another.
  let positions: [Int32]
  /// Where each group begins in `positions`, and where the last one ends.
  let starts: [Int]

  package init(_ all: [Int32]) {
    let (labels, ranks) = Self.ranks(of: all)
    var starts = [Int](repeating: 0, count: labels.count + 1)
    for rank in ranks { starts[Int(rank) + 1] += 1 }
    for rank in labels.indices { starts[rank + 1] += starts[rank] }
    var positions = [Int32](repeating: 0, count: all.count)
    var next = starts
    for position in ranks.indices {
      let rank = Int(ranks[position])
      positions[next[rank]] = Int32(position)
      next[rank] += 1
    }
    (self.labels, self.positions, self.starts) = (labels, positions, starts)
  }

  package subscript(group: Int) -> ArraySlice<Int32> {
    positions[starts[group]..<starts[group + 1]]
  }

  /// The distinct labels in ascending order, and which of them each position has.
  static func ranks(of all: [Int32]) -> (labels: [Int32], ranks: [Int32]) {
    guard let low = all.min(), let high = all.max() else { return ([], []) }
    let width = Int(high) - Int(low) + 1
    var labels: [Int32] = []
    guard width <= 4 * all.count + 1024 else {
      labels.reserveCapacity(all.count)
      for label in all.sorted() where label != labels.last { labels.append(label) }
      return (labels, all.map { Int32(firstIndex(in: labels, notBelow: $0)) })
    }
    var ranks = [Int32](repeating: -1, count: width)
    for label in all { ranks[Int(label) - Int(low)] = 0 }
    for offset in 0..<width where ranks[offset] == 0 {
      ranks[offset] = Int32(labels.count)
      labels.append(Int32(Int(low) + offset))
    }
    return (labels, all.map { ranks[Int($0) - Int(low)] })
  }
}
