// A run can go where a preset no longer behaves as its product does. Its checks then neither pass nor fail.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Workloads

extension Judge {
  /// Why the run says nothing about the product, if its clocks differed so much that the product would have stopped nodes.
  var unmodelledClocks: String? {
    guard let preset = scenario.presetUse?.preset, let share = preset.vendor.clocks?.stopsAt,
      let bound = scenario.strategy.strategy.clockAssumption?.bound,
      let spread = recording.simulation?.clockSpread, spread > .zero
    else { return nil }
    let limit = Duration(
      nanoseconds: Int64((bound.seconds * Double(share.partsPerBillion)).rounded()))
    guard spread >= limit else { return nil }
    return
      "clocks differed by \(Measure.rto.text(spread.seconds)). Real nodes stop at a skew of \(limit), which the preset does not model"
  }

  var unmodelledMerges: String? { scenario.unmodelledMerges(in: recording) }

  /// Why a broken rule may hold in the product, if the workload would have used an operation that only the preset lacks.
  var lackedOperation: String? {
    guard let use = scenario.presetUse, use.preset.lacks != (.nowhere, .nowhere),
      scenario.tableWorkload == nil
    else { return nil }
    let firstFault = recording.faultTimes.map(\.window.lowerBound).min() ?? .never
    let end = max(recording.load.lowerBound, min(firstFault, recording.load.upperBound))
    let writers = Set(
      history.rows(calledIn: recording.load.lowerBound.nanoseconds..<end.nanoseconds)
        .filter { !history.isReadOnly($0) && Int(history.regions[$0]) < scenario.topology.count }
        .map { scenario.topology.cloudRegion(of: Region.ID(Int(history.regions[$0]))) })
    var lacked: String?
    _ = Rehearsal(scenario.workload.workload) { operation in
      guard !scenario.strategy.strategy.supports(operation) else { return true }
      let (name, reach): (String, Preset.Reach) =
        switch operation {
        case .increment: ("atomic counters", use.preset.lacks.counters)
        case .transaction: ("transactions", use.preset.lacks.transactions)
        default: ("", .nowhere)
        }
      if reach == .global || reach == .regional && writers.count == 1 { lacked = name }
      return false
    }
    return lacked.map { "the preset \(use.name) lacks its product's \($0)" }
  }

  /// Why a guarantee of sessions that held may break in the product.
  var lackedStaleReads: String? {
    guard let use = scenario.presetUse, use.preset.lacksStaleReads else { return nil }
    return "the preset \(use.name) lacks its product's eventually consistent reads. "
      + "For strongly consistent ones, use kind: crdt"
  }

  /// Returns the check, with an unknown result if the run left the preset's model.
  func withinModel(_ check: Check) -> Check {
    let isOfData = check.subject == .guarantee && check.name != Guarantee.converged.rawValue
    let clocks = unmodelledClocks.map { _ in "this clock skew is not modelled" }
    let isBrokenRule =
      isOfData && check.basis != .expected && check.verdict.validity == .violated
      && Guarantee(rawValue: check.name).isApplicationRule
    let needsFreshReads: Bool =
      isOfData && check.verdict.validity == .holds
      && Self.sessions.contains(Guarantee(rawValue: check.name))
    let otherLimit: String? =
      clocks ?? (isOfData ? unmodelledMerges : nil) ?? (needsFreshReads ? lackedStaleReads : nil)
    let lacked: String? = otherLimit == nil && isBrokenRule ? lackedOperation : nil
    guard let reason = otherLimit ?? lacked else { return check }
    let verdict = Verdict(checker: check.name, judged: 0, anomalies: [], unknown: reason)
    let isExpected = check.basis == .expected
    return Check(
      name: check.name, subject: check.subject, basis: isExpected ? .expected : .observed,
      expectation: isExpected ? check.expectation : "", verdict: verdict,
      outcome: isExpected ? .unknown : .holds, lackedOperation: lacked)
  }
}

extension Scenario {
  /// Why a run says nothing about the data in the product, if the preset merges SQL rows by another rule.
  func unmodelledMerges(in recording: Recording) -> String? {
    guard let name = presetUse?.name else { return nil }
    switch presetRowMerges {
    case nil, .documented: return nil
    case .unknown, .byStrategy:
      return "the preset \(name) does not model how its product merges SQL rows"
    case .withoutDeletes:
      let deletes = recording.clients.writes.contains { request in
        var deletes = false
        request.operation.forEachStep { step in
          if case .write(_, let value) = step, RowImage(packed: value)?.exists == false {
            deletes = true
          }
        }
        return deletes
      }
      return deletes ? "the preset \(name) does not model how its product merges deletes" : nil
    }
  }
}
