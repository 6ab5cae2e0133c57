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

  /// Creates a custom metric, for `Catalog.adding(figures:)`.
  ///
  /// - Parameters:
  ///   - name: A name of lowercase letters, digits and hyphens.
  ///   - unit: The unit of the values.
  ///   - isBetterHigher: Whether higher values are better.
  ///   - definition: The text that `splitbrain explain` prints.
  ///   - value: Computes the metric of a run, in `unit`. It returns nil for unknown, and infinity for `never`. A count
  ///     is rounded to an integer, a rate to three decimals, dollars to six, and other units to nine.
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
  /// All metrics of the run's catalog, and those of client locations that the scenario limits.
  package var all: [Measure] { Measure.standard + added.map(\.measure) + latency.ofPlaces }

  /// The metric with this name in `expect:`, in its `Measure.Unit`. It is nil if the metric does not exist or is
  /// unknown, and infinite for `never`.
  public subscript(name: String) -> Double? {
    all.first { $0.name == name }.flatMap { amount(of: $0).map($0.value) }
  }

  /// A metric in its unit, such as `measures[.rto]`; nil if it is unknown, infinite for `never`.
  public subscript(measure: Measure) -> Double? { amount(of: measure).map(measure.value) }

  /// Nil if there was nothing to measure, `.max` for what never came.
  package func amount(of measure: Measure) -> Int64? {
    if let place = measure.place ?? latency.viewpoint,
      measure.place != nil || measure.percentile != nil
    {
      return latency.percentileSamples[measure.at(place)]?.amount
    }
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
