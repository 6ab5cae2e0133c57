// The `requirements` of a scenario: what a design must keep to be chosen. A requirement is met only if it was
// measured and kept with every seed; what was not measured is unknown, never met.

import Checking
import Histories
import Simulation

/// Something that a design must keep.
package struct Requirement: Sendable, Hashable {
  /// What it is about.
  package enum Subject: Sendable, Hashable {
    /// At most so much of a figure, as `Measure.value` has it; at least, of what is better higher.
    case figure(Measure, limit: Double)
    case guarantee(Guarantee)
    /// Clients everywhere else can write before a region that is down comes back.
    case survivesRegion
  }

  package let subject: Subject
  /// As reports name it: "rto <= 5m".
  package let text: String

  init(_ subject: Subject, _ text: String) {
    self.subject = subject
    self.text = text
  }

  /// What must survive.
  private enum Loss: String, CaseIterable { case region }

  /// Reads `requirements: {rto: 5m, consistency: [no-lost-writes], ...}`.
  static func list(_ options: inout Options, _ catalog: Catalog) -> [Requirement] {
    var list: [Requirement] = []
    for measure in catalog.figures {
      if let (limit, text) = limit(of: measure, &options) {
        let relation = measure.isBetterHigher ? ">=" : "<="
        list.append(
          .init(.figure(measure, limit: limit), "\(measure.name) \(relation) \(text)"))
      }
    }
    list += guarantees(&options, catalog).map { .init(.guarantee($0), $0.rawValue) }
    _ = options.choice(
      "survive", default: Loss.region, "what may be lost: the faults must take it out")
    if options.has("survive") { list.append(.init(.survivesRegion, "survive region")) }
    options.finish()
    return list
  }

  /// What a design must keep of a figure, with how people write it; nil if the scenario does not say.
  private static func limit(
    of measure: Measure, _ options: inout Options
  ) -> (limit: Double, text: String)? {
    let name = measure.name
    let about = (measure.isBetterHigher ? "at least: " : "at most: ") + measure.definition
    switch measure.unit {
    case .time:
      let limit = options.duration(name, default: .zero, about)
      return options.has(name) ? (measure.value(limit.nanoseconds), "\(limit)") : nil
    case .share, .load:
      let limit = options.ratio(name, default: .never, about)
      return options.has(name)
        ? (measure.value(limit.partsPerBillion), Quantity.text(limit)) : nil
    case .count:
      let limit = options.integer(name, default: 0, in: 0...Int(Int32.max), about)
      return options.has(name) ? (Double(limit), String(limit)) : nil
    case .rate:
      guard let setting = options.setting(name, "rate", about),
        let limit = Quantity.thousandths(setting, name, options.problems)
      else { return nil }
      return (measure.value(limit), measure.text(limit))
    case .money:
      return options.dollars(name, about).map { ($0, measure.text($0)) }
    }
  }

  private static func guarantees(
    _ options: inout Options, _ catalog: Catalog
  ) -> [Guarantee] {
    guard
      let setting = options.setting(
        "consistency", "guarantees", "guarantees that must hold, such as [no-lost-writes]")
    else { return [] }
    guard case .list(let elements) = setting.content else {
      options.problems.report(
        setting.mark, "consistency: expected a list of guarantees, found \(setting.kind)")
      return []
    }
    let names = catalog.guarantees.map(\.rawValue)
    return elements.compactMap { element in
      guard case .scalar(let name, _) = element.content else {
        options.problems.report(element.mark, "consistency: expected a name, found \(element.kind)")
        return nil
      }
      if let guarantee = catalog.guarantee(named: name) { return guarantee }
      options.problems.report(element.mark, unknownName(name, "guarantee", among: names))
      return nil
    }
  }

  /// Whether a run kept it.
  package func judge(_ sample: Sample) -> Validity {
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
    if let gap = gap(in: sample) { return "that run is no evidence: \(gap)" }
    switch subject {
    case .figure where Measures.isOverloaded(sample.unasked):
      return
        "of a smaller load: \(percentText(sample.unasked)) of the requests found no free client or no answer"
    case .guarantee(let guarantee):
      return sample.verdict(on: guarantee.rawValue) == nil
        ? "\(guarantee.rawValue) is not judged on this workload" : "the checker could not decide"
    case .survivesRegion:
      return sample.outages.isEmpty
        ? "no fault took a region out: add crash: REGION" : "nobody wrote during the outage"
    case .figure(let measure, _) where measure.isOfFaults:
      return sample.hasFaults
        ? "there was nothing to measure it by on this workload" : "the scenario has no faults"
    case .figure(let measure, _) where measure.unit == .money:
      guard let bill = sample.bill else { return "the scenario has no cost:" }
      return "not priced: " + bill.unpriced.map(\.name).joined(separator: ", ")
    case .figure: return "there was nothing to measure"
    }
  }
}
