// Checks whether a run is conclusive: its version order, the strategy's assumptions, quiescence and the effect of its faults.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation

extension Judge {
  /// A word on versions that are no order: all was judged by what clients saw alone.
  func versions() -> [Check] {
    guard let noOrder else { return [] }
    let verdict = Verdict(checker: RunCheck.versions.rawValue, judged: 1, anomalies: [noOrder])
    return [
      Check(
        name: RunCheck.versions.rawValue, subject: .evidence, basis: .observed, expectation: "",
        verdict: verdict.explained(
          "the version order is invalid (\(noOrder.name)), so only the client history was checked"),
        outcome: .holds)
    ]
  }

  /// Names a node that is not deterministic. The history is real nevertheless, so its verdicts remain.
  func determinism() -> [Check] {
    remark(.nodeDeterminism, "nondeterministic-node", recording.nondeterminism)
  }

  /// Names the first node that stopped outside of its fault model.
  func excusedStop() -> [Check] {
    let stop: StrategyBug? = recording.simulation?.strategyBugs.first(where: excuses)
    let text: String? = stop?.description(from: recording.load.lowerBound)
    return remark(.excusedStop, "stopped-node", text.map { String($0.prefix { $0 != "\n" }) })
  }

  /// The assumptions of the strategy that the run broke, which explain why less is promised.
  func assumptions(beside checks: [Check]) -> [Check] {
    let broken = reportedAssumptions(beside: checks).map(\.rawValue).joined(
      separator: BrokenAssumption.separator)
    return remark(.assumptions, "broken-assumption", broken.isEmpty ? nil : broken)
  }

  /// A check that reports something and fails nothing. There is none without a reason.
  private func remark(_ check: RunCheck, _ anomaly: String, _ reason: String?) -> [Check] {
    guard let reason else { return [] }
    let verdict = Verdict(
      checker: check.rawValue, judged: 1, anomalies: [Anomaly(anomaly, because: reason)])
    return [
      Check(
        name: check.rawValue, subject: .evidence, basis: .observed, expectation: "",
        verdict: verdict.explained(reason), outcome: .holds)
    ]
  }

  /// Not quiescing is a finding with a reason. It fails the run if convergence was promised, or if
  /// the regions stay down although every fault has ended and was inside the fault model.
  func quiescence() -> Check {
    let clocks: ClockAssumption? = scenario.strategy.strategy.clockAssumption
    let mustServe: Bool =
      recording.lostRegions.isEmpty && !brokenAssumptions.contains { $0.waives(.converged, clocks) }
    let reasons: [String] = unfinished + (mustServe ? [writeOutage].compactMap(\.self) : [])
    let verdict = Verdict(
      checker: RunCheck.quiesced.rawValue, judged: 1,
      anomalies: reasons.isEmpty ? [] : [Anomaly("still-busy", stating: reasons)],
      summary: "no pending work after healing")
    let staysDown: Bool = !recording.clients.unreadableKeys.isEmpty || reasons != unfinished
    let promised: Bool = self.promised.contains(.converged) || mustServe && staysDown
    return Check(
      name: RunCheck.quiesced.rawValue, subject: .evidence, basis: promised ? .promised : .observed,
      expectation: promised ? "holds" : "", verdict: verdict,
      outcome: promised ? verdict.validity : .holds)
  }

  /// The time that a node gets to serve again after the last fault. `Conformance` allows as much.
  private static let longestRecovery: Duration = .seconds(14)

  /// Says that a node's cluster took no write any more, if that is so. The final reads cannot show it.
  /// A built-in strategy can do that by design, as when it waits for an operator.
  private var writeOutage: String? {
    guard scenario.externalStrategy != nil,
      let healed = recording.faultTimes.map(\.window.upperBound).max(),
      healed + Self.longestRecovery + scenario.workload.load.timeout < recording.load.upperBound
    else { return nil }
    let writes: [Int] = history.rows(
      calledIn: healed.nanoseconds..<recording.load.upperBound.nanoseconds
    ).filter { !history.isReadOnly($0) }
    guard let first = writes.first, let last = writes.last,
      history.calls[last] - history.calls[first] > Self.longestRecovery.nanoseconds / 2,
      !writes.contains(where: recording.clients.isServed)
    else { return nil }
    return "none of the \(writes.count) writes after the last fault succeeded"
  }

  /// A run in which a fault did nothing, or no two operations overlapped, proves nothing.
  func evidence(beside checks: [Check]) -> Check {
    var missing: [String] = []
    if !isSetUp { missing.append("the workload's initial state could not be set up") }
    let kinds = faults.map(\.kind).reduce(into: [String]()) { kinds, kind in
      if !kinds.contains(kind) { kinds.append(kind) }
    }
    let idle = kinds.filter { kind in
      faults.allSatisfy { $0.kind != kind || $0.effect == 0 && !$0.isLate }
    }
    if !scenario.hasRandomFaults || idle == kinds {
      missing += idle.map { "fault \($0) had no effect" }
    }
    let hasBrokenPromise: Bool = checks.contains {
      $0.basis == .promised && $0.outcome == .violated
    }
    missing += [unmodelledClocks, unmodelledMerges, hasBrokenPromise ? nil : untestedPromises]
      .compactMap(\.self)
    if recording.clients.hasUnsupportedRequests {
      missing.append("the strategy does not support some of the workload's requests")
    }
    if let limit = recording.callRecord?.exceededLimit { missing.append(limit) }
    if measures.requests.ok == 0 { missing.append("no client request succeeded") }
    // What should break and does is shown, however little happened.
    let isShown = scenario.expectations.contains { expectation in
      if case .guarantee(_, .violated) = expectation.subject { true } else { false }
    }
    // A script asks about one schedule, which need not be concurrent.
    if !isShown, scenario.script == nil, !hasConcurrency {
      missing.append("no two operations overlapped")
    }
    let late = kinds.filter { kind in faults.contains { $0.kind == kind && $0.isLate } }
    let took =
      (idle.isEmpty ? "every kind of fault took effect" : "some faults took effect")
      + (late.isEmpty ? "" : "; \(late.joined(separator: ", ")) only after the clients had stopped")
    let verdict = Verdict(
      checker: RunCheck.evidence.rawValue, judged: faults.count + 1, anomalies: [],
      unknown: missing.isEmpty ? nil : missing.joined(separator: "; "),
      summary: faults.isEmpty
        ? "client requests succeeded" : "client requests succeeded, and \(took)")
    return Check(
      name: RunCheck.evidence.rawValue, subject: .evidence, basis: .promised, expectation: "holds",
      verdict: verdict,
      outcome: verdict.validity)
  }

  /// Says why none of a node's promises was tested. A swarm voids them on purpose.
  private var untestedPromises: String? {
    guard scenario.externalStrategy != nil else { return nil }
    let stated: Set<Guarantee> = scenario.strategy.promises(in: scenario.topology)
    let testable: [Guarantee] = judgeable.filter(Guarantee.withConsequences(of: stated).contains)
    guard !stated.isEmpty, !testable.contains(where: { promised.contains($0) || isAsked($0) })
    else { return nil }
    if brokenAssumptions.contains(.unreliableLinks) {
      return "the links void the node's promises (set network.transport to tcp)"
    }
    if brokenAssumptions.isEmpty {
      let names: String = judgeable.map(\.rawValue).joined(separator: ", ")
      return "the workload can test none of the node's promises (it tests \(names))"
    }
    return scenario.hasRandomFaults ? nil : "a broken assumption voids the node's promises"
  }

  /// Operations are also concurrent if one ran before the other had been replicated: a conflict, a lost write or a stale read shows
  /// that, and so do operations during a fault that had an effect.
  private var hasConcurrency: Bool {
    let anomalies = [
      measures.conflicts ?? 0, measures.data.discardedWrites ?? 0, measures.lostAcknowledgedWrites,
      measures.data.staleness.stale,
    ]
    let windows = zip(scenario.faults, faults).filter { $1.effect > 0 }.flatMap(\.0.windows)
    let start = recording.load.lowerBound.nanoseconds
    let isDuringFault = windows.contains { window in
      let (from, until) = (window.lowerBound.nanoseconds, window.upperBound.nanoseconds)
      return history.calls.partition { $0 >= start + until }
        - history.calls.partition { $0 >= start + from } > 1
    }
    let splitsRequest: Bool = recording.clients.earlierRows.contains { $0 > $1 + 1 }
    return isDuringFault || splitsRequest || anomalies.contains { $0 > 0 } || hasOverlap
  }

  private var hasOverlap: Bool {
    var latest = Int64.min
    for row in 0..<history.count where history.calls[row] < recording.load.upperBound.nanoseconds {
      if history.calls[row] < latest { return true }
      latest = max(latest, history.returns[row])
    }
    return false
  }
}
