// CPU time, numbers for people, and a check that stops the benchmark when a result is wrong.

#if canImport(Glibc)
  import Glibc
#else
  import Darwin
#endif

/// CPU seconds of this process so far.
func cpuSeconds() -> Double {
  var time = timespec()
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
  return Double(time.tv_sec) + Double(time.tv_nsec) / 1e9
}

/// CPU seconds that a body takes.
func timed(_ body: () throws -> Void) rethrows -> Double {
  let before = cpuSeconds()
  try body()
  return cpuSeconds() - before
}

/// Rounds in which the same things are measured one after another. A shared machine changes its speed from second to second, so
/// the fastest times of two things may be of two different machines: ratios are taken within a round.
struct Rounds {
  static let count = 9
  private var rounds: [[Double]] = []

  mutating func add(_ measured: [Double]) { rounds.append(measured) }

  /// The least of each.
  var seconds: [Double] { rounds[0].indices.map { place in rounds.map { $0[place] }.min() ?? 0 } }

  /// Of one thing's time to another's: the median, and the quartiles.
  func ratio(_ one: Int, to other: Int) -> String {
    let ratios = rounds.map { $0[one] / $0[other] }.sorted()
    let quartiles = (1...3).map { fixed(ratios[(ratios.count - 1) * $0 / 4], 2) }
    return "\(quartiles[1]) (\(quartiles[0]) to \(quartiles[2]))"
  }
}

func fixed(_ value: Double, _ digits: Int) -> String {
  var scale = 1.0
  for _ in 0..<digits { scale *= 10 }
  let rounded = Int64((value * scale).rounded())
  let fraction = String(abs(rounded) % Int64(scale))
  let whole = rounded / Int64(scale)
  return digits == 0
    ? String(whole)
    : "\(whole)." + String(repeating: "0", count: digits - fraction.count) + fraction
}

func expect<Number: Equatable>(_ found: Number, _ expected: Number, _ what: String) {
  if found == expected {
    print("  check: \(what) = \(found)")
  } else {
    print("  WRONG: \(what) = \(found), expected \(expected)")
    exit(1)
  }
}
