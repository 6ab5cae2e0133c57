// The `requirements` of a scenario: what a design must keep to be chosen. A requirement is met only if it was
// measured and kept with every seed; what was not measured is unknown, never met.

import Checking
import Histories
import Simulation

/// A limit on a metric, or a guarantee, that a design must meet.
public struct Requirement: Sendable, Hashable {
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
  public let text: String
  /// The seconds that recovery may take. A run that ends sooner after a failure cannot show that recovery is too slow.
  package private(set) var recoveryAllowance: Double?

  init(_ subject: Subject, _ text: String) {
    self.subject = subject
    self.text = text
    if case .figure(let measure, let limit) = subject, Self.recoveryTimes.contains(measure.name) {
      recoveryAllowance = limit
    }
  }

  private static let recoveryTimes: Set<String> = ["rto", "rto-first", "rto-p50", "rto-last"]

  /// What must survive.
  private enum Loss: String, CaseIterable { case region }

  /// Reads `requirements: {rto: 5m, consistency: [no-lost-writes], ...}`.
  package static func list(_ options: inout Options, _ catalog: Catalog) -> [Requirement] {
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
      "survive", default: Loss.region,
      "the failure that a design must survive; the scenario's faults must include it")
    if options.has("survive") {
      var survival = Requirement(.survivesRegion, "survive region")
      survival.recoveryAllowance = list.compactMap(\.recoveryAllowance).max()
      list.append(survival)
    }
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
}
