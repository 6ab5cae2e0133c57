// Checks that a latency percentile was computed from enough requests. A limit on a percentile applies in normal
// operation and under each failure, so each of those states needs its own requests.

import ScenarioFile
import Support

extension Requirement {
  /// Returns the state in which a run measured the percentile. A `steady-` metric always describes normal operation.
  package func state(of sample: Sample) -> CellName.Faults {
    measure?.isOfNormalOperation == true ? .normal : sample.faults
  }

  /// Returns the requests behind the percentile in one run, or nil if the requirement limits no percentile.
  package func percentile(in sample: Sample) -> PercentileSample? {
    measure.flatMap { sample.metrics[$0].percentile }
  }

  /// Returns the number of requests behind the percentile in some runs of one state.
  ///
  /// Runs with the same seed begin with the same requests, so only the longest run of each seed counts.
  package func requestCount(in samples: [Sample]) -> Int {
    let countsBySeed: [Int] = Dictionary(grouping: samples, by: \.seed).values.compactMap { runs in
      runs.compactMap { percentile(in: $0)?.count }.max()
    }
    return countsBySeed.reduce(0, +)
  }

  /// Whether a value exceeds the limit by less than the sampling error of a run with too few requests.
  func mayExceedByChance(_ value: Double?, in sample: Sample) -> Bool {
    guard let measure, let value, let requests = percentile(in: sample), requests.isTooSmall else {
      return false
    }
    // Sampling error cannot explain a lower bound that exceeds the limit.
    if let lowerBound = sample.metrics[measure].lowerBound, !isMet(by: lowerBound) { return false }
    return !isMet(by: value) && isMet(by: value - requests.error)
  }

  /// Returns the number of requests that tested the percentile, and throws if any state has too few.
  ///
  /// - Parameter samples: The runs at the real load.
  func requireEnoughRequests(in samples: [Sample]) throws(LackOfEvidence) -> Int {
    var total: Int = 0
    for runs in groupedByState(samples) {
      let count: Int = requestCount(in: runs)
      guard count >= limitedPercentile.fewestRequests else {
        throw LackOfEvidence(reason: lackOfRequests(count), run: runs.last)
      }
      total += count
    }
    return total
  }

  /// Returns the message for a percentile that has only `count` requests.
  func lackOfRequests(_ count: Int) -> String {
    var place: String = ""
    if let location = measure?.place { place = " at \(location)" }
    let name: String = limitedPercentile.requestName
    guard count > 0 else {
      return "no \(name)\(place) succeeded. Add \(name)s to the mix, or remove the limit"
    }
    let needed: Int = limitedPercentile.fewestRequests
    return "it needs \(needed) \(name)s\(place), and only \(count) were answered. "
      + "decide runs longer to get them, unless they are too rare to simulate"
  }

  private var limitedPercentile: Percentile {
    guard let percentile = measure?.percentile else {
      preconditionFailure("the requirement must limit a percentile")
    }
    return percentile
  }

  /// Returns one group of samples for each state that needs enough requests. If no state does, all samples are one group.
  private func groupedByState(_ samples: [Sample]) -> [[Sample]] {
    // Those states are normal operation, and each failure with a load test. A failure from which some clients never recover has none.
    let states: [CellName.Faults] = samples.filter { $0.failure == nil || $0.isLoadTest }.map(state)
    guard !states.isEmpty else { return [samples] }
    return states.distinct.map { wanted in samples.filter { state(of: $0) == wanted } }
  }
}
