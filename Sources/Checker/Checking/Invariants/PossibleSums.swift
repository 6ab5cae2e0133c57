// Which values a counter may have had: more than its bounds tell.

/// All that some of several amounts make together, which is less than all between the least and the most: two
/// increments by 5 never make 7. Sums are found one amount after another, as bits (Bellman, "Notes on the Theory of
/// Dynamic Programming IV", 1957); where they spread too far for that, in a set; and where they are too many for
/// that too, `contains` only asks that what divides all amounts divides a sum, and `decide` searches.
struct PossibleSums {
  /// How far sums may spread to be listed.
  private static let widest: Int64 = 1 << 20
  /// How many may be listed that spread further.
  private static let most = 1 << 12

  /// The least of them.
  private var least: Int64 = 0
  /// What divides all amounts; 0 if there are none.
  private var divisor: Int64 = 0
  /// By distance from the least, in steps of the divisor; empty if they are too many.
  private var bits: [UInt64] = []
  /// All of them where there are no bits; nil if they are too many.
  private var listed: Set<Int64>?
  private var search: SubsetSum?

  init(of amounts: [Int64]) {
    var counts: [Int64: Int] = [:]
    var spread: Int64 = 0
    for amount in amounts where amount != 0 {
      least &+= min(0, amount)
      divisor = PossibleSums.commonDivisor(divisor, amount)
      // To leave out what is taken away is to add it.
      counts[Int64(clamping: amount.magnitude), default: 0] += 1
      let (sum, isTooFar) = spread.addingReportingOverflow(Int64(clamping: amount.magnitude))
      spread = isTooFar ? .max : sum
    }
    guard divisor > 0 else { return }
    guard spread < .max, spread / divisor < PossibleSums.widest else {
      listed = PossibleSums.list(amounts)
      if listed == nil { search = SubsetSum(of: amounts) }
      return
    }
    bits = Array(repeating: 0, count: Int(spread / divisor) / 64 + 1)
    bits[0] = 1
    for (amount, count) in counts.sorted(by: { $0.key < $1.key }) {
      // 1, 2, 4, ... and the rest: their sums are all numbers up to the count.
      var left = count
      var several = 1
      while left > 0 {
        several = min(several, left)
        add(Int(amount / divisor) * several)
        left -= several
        several *= 2
      }
    }
  }

  /// Returns whether some of the amounts, or none, make a sum; nil if the search for them gave up.
  func decide(_ sum: Int64) -> Bool? {
    guard contains(sum) else { return false }
    guard let search else { return true }
    return search.contains(sum)
  }

  /// Whether some of the amounts, or none, may make a sum.
  func contains(_ sum: Int64) -> Bool {
    if let listed { return listed.contains(sum) }
    guard divisor > 0 else { return sum == 0 }
    guard sum % divisor == 0 else { return false }
    guard !bits.isEmpty else { return true }
    let place = (sum &- least) / divisor
    guard place >= 0, place < 64 * bits.count else { return false }
    return bits[Int(place / 64)] >> UInt64(place % 64) & 1 == 1
  }

  private static func list(_ amounts: [Int64]) -> Set<Int64>? {
    var sums: Set<Int64> = [0]
    for amount in amounts {
      sums.formUnion(sums.map { $0 &+ amount })
      guard sums.count <= most else { return nil }
    }
    return sums
  }

  /// Each sum with another amount, and without.
  private mutating func add(_ amount: Int) {
    let (words, shift) = (amount / 64, UInt64(amount % 64))
    for word in stride(from: bits.count - 1, through: words, by: -1) {
      var moved = bits[word - words] << shift
      if shift > 0, word > words { moved |= bits[word - words - 1] >> (64 - shift) }
      bits[word] |= moved
    }
  }

  /// Euclid's.
  private static func commonDivisor(_ first: Int64, _ second: Int64) -> Int64 {
    var (left, right) = (first.magnitude, second.magnitude)
    while right != 0 { (left, right) = (right, left % right) }
    return Int64(clamping: left)
  }
}
