// Whether requests of one kind were served, over time, from the requests that were asked. While one waits in vain its
// client asks nothing else, so that failures are followed by long gaps: to let each request tell of the time until the next
// would count every lost packet as an outage. So those that fail now and then are told from those that fail one after the
// other: a run of failures, or of answers, is an outage, or a time of service, if less than one in 20 parts like this one
// would have such a run by chance. In the rest of the time as many requests fail as did.

import Simulation

/// The share of requests of one kind that would have failed at each instant.
struct ServiceTimeline {
  /// A request, and the instant of which it tells.
  struct Test {
    let at: Int64
    let isServed: Bool
  }

  /// A part of the load in which no fault began or ended.
  struct Part {
    let range: Range<Int64>
    /// Which were under way.
    let faults: [Int]
  }

  /// From an instant until the next step.
  private struct Step {
    let at: Int64
    let failing: Double
    /// The time without service before it.
    let without: Double
  }

  private var steps: [Step] = []

  init() {}

  /// - Parameters:
  ///   - others: What tells in a part in which no test does.
  ///   - isOut: Whether the region that is asked was down at an instant.
  init(_ tests: [Test], else others: [Test], _ parts: [Part], isOut: (Int64) -> Bool) {
    var (tests, others) = (Sorted(tests), Sorted(others))
    // Where nobody asks all is as it was last while the same faults were under way, or else as before; but a region that
    // is down serves nobody.
    var last: [[Int]: Double] = [:]
    var failing = 0.0
    for part in parts {
      let (own, other) = (
        tests.next(until: part.range.upperBound), others.next(until: part.range.upperBound)
      )
      let told = own.isEmpty ? other : own
      if told.isEmpty {
        failing = isOut(part.range.lowerBound) ? 1 : last[part.faults] ?? failing
        add(part.range.lowerBound, failing)
      }
      for section in Section.all(of: told) {
        let first = section.tests.lowerBound
        failing = section.failing
        add(
          first == told.startIndex
            ? part.range.lowerBound
            : told[first - 1].at + (told[first].at - told[first - 1].at) / 2,
          failing)
      }
      last[part.faults] = failing
    }
  }

  private mutating func add(_ at: Int64, _ failing: Double) {
    steps.append(Step(at: at, failing: failing, without: without(until: at)))
  }

  /// The time without service in a range.
  func without(_ range: Range<Int64>) -> Double {
    range.isEmpty ? 0 : without(until: range.upperBound) - without(until: range.lowerBound)
  }

  private func without(until instant: Int64) -> Double {
    let place = steps.partition { $0.at > instant } - 1
    guard place >= 0 else { return 0 }
    return steps[place].without + steps[place].failing * Double(instant - steps[place].at)
  }

  /// Tests in the order of time.
  private struct Sorted {
    private var rest: ArraySlice<Test>

    init(_ tests: [Test]) {
      let isSorted = tests.indices.dropFirst().allSatisfy { tests[$0 - 1].at <= tests[$0].at }
      rest = (isSorted ? tests : tests.sorted { $0.at < $1.at })[...]
    }

    mutating func next(until end: Int64) -> ArraySlice<Test> {
      let next = rest.prefix { $0.at < end }
      rest = rest[next.endIndex...]
      return next
    }
  }
}

/// Tests that follow each other, and the share of them that fails.
private struct Section {
  private(set) var tests: Range<Int>
  private(set) var failures: Int
  /// Whether it is a run that chance does not explain.
  private(set) var isSolid = false

  var failing: Double { Double(failures) / Double(tests.count) }

  /// So seldom is a run there by chance that is not taken for it.
  private static let seldom = 0.05

  static func all(of tests: ArraySlice<ServiceTimeline.Test>) -> [Section] {
    var runs: [Section] = []
    for place in tests.indices {
      let failures = tests[place].isServed ? 0 : 1
      if let last = runs.last, (last.failures > 0) == (failures > 0) {
        runs[runs.count - 1].tests = last.tests.lowerBound..<place + 1
        runs[runs.count - 1].failures += failures
      } else {
        runs.append(Section(tests: place..<place + 1, failures: failures))
      }
    }
    var hasChanged = runs.count > 1
    while hasChanged {
      hasChanged = false
      let rest = runs.lazy.filter { !$0.isSolid }
      let count = rest.reduce(0) { $0 + $1.tests.count }
      let failing = Double(rest.reduce(0) { $0 + $1.failures }) / Double(max(1, count))
      for place in runs.indices where !runs[place].isSolid {
        let share = runs[place].failures > 0 ? failing : 1 - failing
        guard Double(count) * power(share, runs[place].tests.count) < seldom else { continue }
        runs[place].isSolid = true
        hasChanged = true
      }
    }
    return runs.reduce(into: []) { sections, run in
      if let last = sections.last, !last.isSolid, !run.isSolid {
        sections[sections.count - 1].tests = last.tests.lowerBound..<run.tests.upperBound
        sections[sections.count - 1].failures += run.failures
      } else {
        sections.append(run)
      }
    }
  }

  /// By squares: the mathematics library of each platform rounds in its own way.
  private static func power(_ base: Double, _ exponent: Int) -> Double {
    var (result, square, rest) = (1.0, base, exponent)
    while rest > 0 {
      if rest & 1 == 1 { result *= square }
      square *= square
      rest >>= 1
    }
    return result
  }
}
