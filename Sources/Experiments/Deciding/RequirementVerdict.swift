// Whether a run meets a requirement. A requirement that was not measured is unknown, never met.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

extension Requirement {
  /// Whether a run kept it.
  package func judge(_ sample: Sample) -> Validity {
    if cutShort(in: sample) != nil { return .unknown }
    switch subject {
    case .guarantee(let guarantee):
      guard gap(in: sample) == nil else { return .unknown }
      return sample.verdict(on: guarantee.rawValue) ?? .unknown
    case .survivesRegion:
      if sample.outages.contains(where: { $0.writesBack.contains { $0.after == nil } }) {
        return .violated
      }
      let isSeen = !sample.outages.isEmpty && sample.outages.allSatisfy(\.isSurvived)
      return isSeen ? .holds : .unknown
    case .figure(let measure, let limit):
      guard let value = sample[measure] else { return .unknown }
      if measure.isBetterHigher ? value < limit : value > limit { return .violated }
      // What is not priced would only add to it; and nobody knows how the load that was not asked would have fared.
      let isWhole = measure.unit != .money || sample.bill?.unpriced.isEmpty == true
      let isShown = gap(in: sample) == nil && !Measures.isOverloaded(sample.unasked)
      return isWhole && isShown ? .holds : .unknown
    }
  }

  /// How long clients had been waiting when the run ended, if they could still have recovered in time.
  private func cutShort(in sample: Sample) -> Duration? {
    guard let waited = sample.openOutage, let recoveryAllowance, waited.seconds < recoveryAllowance
    else { return nil }
    if case .figure(let measure, _) = subject {
      return sample[measure] == .infinity ? waited : nil
    }
    return sample.outages.allSatisfy(\.isSurvived) ? nil : waited
  }

  /// Why a run cannot show that it kept it, though nothing in it says otherwise; nil if it can.
  private func gap(in sample: Sample) -> String? {
    switch subject {
    case .guarantee(let guarantee):
      sample.verdict(on: guarantee.rawValue) == .holds ? sample.gap : nil
    case .survivesRegion: nil
    case .figure(let measure, _): measure.isOfFaults ? sample.gap : nil
    }
  }

  /// Why nothing can be said of a run.
  package func obstacle(_ sample: Sample) -> String {
    if let waited = cutShort(in: sample) {
      return
        "the run ended \(Measure.rto.text(waited.seconds)) into an outage, before the RTO limit. "
        + "Raise duration"
    }
    if let gap = gap(in: sample) { return "the run is inconclusive: \(gap)" }
    switch subject {
    case .figure where Measures.isOverloaded(sample.unasked):
      return
        "overloaded: \(percentText(sample.unasked)) of the requests found no free client or got no response"
    case .guarantee(let guarantee):
      return sample.verdict(on: guarantee.rawValue) == nil
        ? "\(guarantee.rawValue) is not tested by this workload" : "the checker could not decide"
    case .survivesRegion:
      return sample.outages.isEmpty
        ? "no region failed. Add a fault with outage: REGION"
        : "no client remained outside the failed region"
    case .figure(let measure, _) where measure.isOfFaults:
      return sample.hasFaults
        ? sample.unknownReasons[measure] ?? "nothing to measure" : "the scenario has no faults"
    case .figure(let measure, _) where measure.unit == .money:
      guard let bill = sample.bill else { return "the scenario has no cost section" }
      return "not priced: " + bill.unpriced.map(\.name).joined(separator: ", ")
    case .figure(let measure, _): return sample.unknownReasons[measure] ?? "nothing to measure"
    }
  }
}
