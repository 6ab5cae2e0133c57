// Decides whether some of a counter's increments add up to a value, when the possible sums are too many to list.

/// A depth-first search that takes the largest amounts first.
struct SubsetSum {
  private static let steps = 200_000

  /// The distinct magnitudes in descending order, each with its number of occurrences.
  private let groups: [(size: Int128, count: Int128)]
  /// The total of the groups from each index on.
  private var totals: [Int128] = [0]
  /// The sum of the negative amounts. Leaving one of those out adds its magnitude.
  private let least: Int128

  init(of amounts: [Int64]) {
    var counts: [Int128: Int128] = [:]
    for amount in amounts where amount != 0 { counts[Int128(amount.magnitude), default: 0] += 1 }
    groups = counts.sorted { $0.key > $1.key }.map { ($0.key, $0.value) }
    least = amounts.reduce(0) { $0 + Int128(min(0, $1)) }
    for group in groups.reversed() {
      totals.append(totals[totals.count - 1] + group.size * group.count)
    }
    totals.reverse()
  }

  /// Returns whether some of the amounts make a sum, or nil if the search gave up.
  func contains(_ sum: Int64) -> Bool? {
    // Each choice takes at most `most` of a group, and any of the later groups.
    var choices: [(group: Int, most: Int128, rest: Int128)] = [(0, .max, Int128(sum) - least)]
    for _ in 0..<Self.steps + 2 * groups.count {
      guard let (group, most, rest) = choices.popLast() else { return false }
      if rest == 0 { return true }
      guard rest > 0, rest <= totals[group] else { continue }
      let (size, count) = groups[group]
      let taken = min(most, count, rest / size)
      guard rest - taken * size <= totals[group + 1] else { continue }
      if taken > 0 { choices.append((group, taken - 1, rest)) }
      choices.append((group + 1, .max, rest - taken * size))
    }
    return nil
  }
}
