// How a `Measure` is computed from a run's `Measures`.

import Histories
import ScenarioFile

extension Measure {
  private enum Source {
    /// A built-in metric: a whole number of the unit's parts, `.max` for never.
    case amount(@Sendable (Measures) -> Int64?)
    /// A metric that another package added.
    case value(@Sendable (History, Measures) -> Double?)
  }

  /// A figure of one's own, for `Catalog.adding(figures:)`.
  ///
  /// - Parameters:
  ///   - name: Small letters, digits and hyphens.
  ///   - unit: What it counts.
  ///   - isBetterHigher: Whether more of it is better.
  ///   - definition: What it means, for `explain`.
  ///   - value: Takes it from a run, in its unit; nil if there was
  ///     nothing to measure, infinite for what never came. It is rounded: a count to a whole number, a rate to
  ///     thousandths, dollars to millionths, the others to billionths.
  public init(
    _ name: String, unit: Unit, isBetterHigher: Bool, definition: String,
    value: @escaping @Sendable (History, Measures) -> Double?
  ) {
    self.init(
      name: name, unit: unit, isBetterHigher: isBetterHigher, definition: definition,
      prerequisite: nil, source: Source.value(value))
  }

  enum Direction { case lower, higher }

  /// A built-in metric.
  init(
    _ name: String, in unit: Unit, better: Direction, needs prerequisite: Prerequisite? = nil,
    _ definition: String, amount: @escaping @Sendable (Measures) -> Int64?
  ) {
    self.init(
      name: name, unit: unit, isBetterHigher: better == .higher, definition: definition,
      prerequisite: prerequisite, source: Source.amount(amount))
  }

  fileprivate var builtIn: (@Sendable (Measures) -> Int64?)? {
    if case .amount(let compute) = source as? Source { compute } else { nil }
  }

  fileprivate var custom: (@Sendable (History, Measures) -> Double?)? {
    if case .value(let compute) = source as? Source { compute } else { nil }
  }
}

extension Measures {
  /// All figures of the run's catalog.
  package var all: [Measure] { Measure.standard + added.map(\.measure) }

  /// A figure by its name in `expect:`, in what people count in (`Measure.Unit`); nil if there is no such figure or was
  /// nothing to measure, infinite for what never came.
  public subscript(name: String) -> Double? {
    all.first { $0.name == name }.flatMap { amount(of: $0).map($0.value) }
  }

  /// A metric in its unit, such as `measures[.rto]`; nil if it is unknown, infinite for `never`.
  public subscript(measure: Measure) -> Double? { amount(of: measure).map(measure.value) }

  /// Nil if there was nothing to measure, `.max` for what never came.
  package func amount(of measure: Measure) -> Int64? {
    if let compute = measure.builtIn { return compute(self) }
    return added.first { $0.measure == measure }?.amount
  }

  /// Takes those of some figures that are not the library's.
  package mutating func add(_ measures: [Measure], of history: History) {
    for measure in measures {
      guard let take = measure.custom else { continue }
      let parts = take(history, self).map { ($0 * measure.unit.scale).rounded() }
      // What is no number was not measured; what is too large for an amount is beyond every limit.
      let amount = parts.flatMap { $0.isNaN ? nil : $0 < 1e18 ? Int64(Swift.max($0, -1e18)) : .max }
      added.append((measure, amount))
    }
  }
}

extension [Measure] {
  /// Those that are not the library's.
  package var added: [Measure] { filter { $0.custom != nil } }
}
