// A fault that breaks an assumption voids promises from its start on. It excuses no violation that was complete before.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

extension Judge {
  /// Returns the checks, with a failed one for each excused rule that the run had already violated before the fault.
  func enforcingBeforeFaults(_ checks: [Check]) -> [Check] {
    guard isSetUp, brokenAssumptions.contains(where: \.isFromFault) else { return checks }
    let withoutFaults: Set<Guarantee> = Self.promises(
      in: recording, of: scenario, despite: brokenAssumptions.filter { !$0.isFromFault })
    let voided: Set<Guarantee> = withoutFaults.subtracting(promised)
    let checked: [Check] = checks.map { check in
      let isExcused: Bool =
        check.subject == .guarantee && check.basis == .observed
        && (voided.contains(Guarantee(rawValue: check.name))
          || !check.expectation.isEmpty && check.expectation != Validity.violated.rawValue)
      guard isExcused, check.verdict.validity == .violated else { return check }
      return failureBeforeFault(of: Guarantee(rawValue: check.name), check) ?? check
    }
    // Some guarantees are checked only while they are promised.
    let testable: [Guarantee] = judgeable + scenario.catalog.ownGuarantees
    let unchecked: [Guarantee] = testable.distinct.filter { guarantee in
      !options.checksOnlyRequired && voided.contains(guarantee)
        && !checks.contains { $0.name == guarantee.rawValue }
    }
    return checked + unchecked.compactMap { failureBeforeFault(of: $0, nil) }
  }

  /// - Parameter excused: The check of the whole run, if there is one.
  private func failureBeforeFault(of guarantee: Guarantee, _ excused: Check?) -> Check? {
    let clocks: ClockAssumption? = scenario.strategy.strategy.clockAssumption
    let start: Instant? = brokenAssumptions.filter { $0.waives(guarantee, clocks) }
      .map { $0.start(in: recording, of: scenario) }.min()
    guard let start, let verdict = violation(of: guarantee, before: start, excused?.verdict)
    else { return nil }
    let expectation: String = excused?.expectation ?? ""
    return Check(
      name: guarantee.rawValue, subject: .guarantee,
      basis: expectation.isEmpty ? .promised : .expected,
      expectation: expectation.isEmpty ? Validity.holds.rawValue : expectation, verdict: verdict,
      outcome: .violated)
  }

  private func violation(of guarantee: Guarantee, before instant: Instant, _ whole: Verdict?)
    -> Verdict?
  {
    let end: Int64 = instant.nanoseconds
    // A rule on tables knows when it failed. The history has no part in it.
    if workload.checksTables
      || scenario.invariants.contains(where: { $0.name == guarantee.rawValue })
    {
      return whole?.moments.min().map { $0 < end } == true ? whole : nil
    }
    guard let checker = scenario.catalog.checker(of: guarantee) else { return nil }
    // An operation that was in flight can have any outcome, and any version. One final read stays,
    // without its outcome, because a checker would otherwise take the last reads for final ones.
    let firstFinal: Int? = history.finals.firstIndex(of: true)
    let rows: [Int] = (0..<history.count).filter { history.calls[$0] < end || $0 == firstFinal }
    let earlier: History = history.part(rows) { history.returns[$0] >= end }.blackBox
    return bounds(of: guarantee, scenario.workload.workload.facts).lazy
      .map { checker.init().judge(earlier, $0, unaskedBudget) }.first { $0.validity == .violated }
  }
}

extension BrokenAssumption {
  /// An instant before which the assumption certainly held.
  fileprivate func start(in recording: Recording, of scenario: Scenario) -> Instant {
    guard isFromFault else { return .zero }
    let causes: [String] = zip(scenario.faults, recording.faults).filter { plan, report in
      switch self {
      case .lostRegion, .stuckSurvivors: report.isPermanent
      case .clockFault: [ClockStep.name, ClockDrift.name].contains(report.kind)
      case .changedLinks, .forcedFailover, .forcedMembers: plan.givesOrders(in: scenario.topology)
      default: false
      }
    }.map(\.1.kind)
    return reasonToStop(in: recording) ?? recording.firstFault(among: causes)
      ?? recording.firstFault(among: recording.faults.map(\.kind)) ?? .zero
  }
}
