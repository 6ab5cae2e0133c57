// A figure of a run: its name, its unit, what it means and how it is taken. Expectations, requirements, tables, JSON and `explain`
// know figures from the catalog: the library's (StandardMeasures.swift), and those that a program of one's own adds.

import Histories
import Simulation

/// A figure of a run. Two are the same if their names are.
public struct Measure: Sendable, Hashable {
  /// As scenarios and reports have it.
  public let name: String
  /// What it counts.
  public let unit: Unit
  /// Whether more of it is better: a requirement is then the least that it may be.
  public let isBetterHigher: Bool
  /// What it means, in a sentence or two.
  public let definition: String
  fileprivate let source: Source

  fileprivate enum Source {
    /// An amount: a whole number of the unit's parts, `.max` for what never came.
    case amount(@Sendable (Measures) -> Int64?)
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
    (self.name, self.unit, self.isBetterHigher) = (name, unit, isBetterHigher)
    (self.definition, source) = (definition, .value(value))
  }

  enum Direction { case lower, higher }

  /// One of the library's.
  init(
    _ name: String, in unit: Unit, better: Direction, _ definition: String,
    amount: @escaping @Sendable (Measures) -> Int64?
  ) {
    (self.name, self.unit, self.isBetterHigher) = (name, unit, better == .higher)
    (self.definition, source) = (definition, .amount(amount))
  }

  public static func == (left: Measure, right: Measure) -> Bool { left.name == right.name }
  public func hash(into hasher: inout Hasher) { hasher.combine(name) }

  /// What a figure counts.
  public enum Unit: Sendable, Hashable {
    /// Seconds.
    case time
    /// From 0 to 1.
    case share
    /// A share, and there may be more than all.
    case load
    case count
    /// So many a second.
    case rate
    /// US dollars.
    case money

    /// Figures are compared as amounts, which are whole numbers: so many make a second, all, one, one a second, a dollar.
    var scale: Double {
      switch self {
      case .time, .share, .load: 1e9
      case .count: 1
      case .rate: 1e3
      case .money: 1e6
      }
    }

    /// What people count in, as JSON names it.
    public var name: String {
      switch self {
      case .time: "s"
      case .share, .load: "share"
      case .count: "count"
      case .rate: "1/s"
      case .money: "USD"
      }
    }
  }

  /// An amount in what people count in; infinite for what never came.
  package func value(_ amount: Int64) -> Double {
    amount == .max ? .infinity : Double(amount) / unit.scale
  }

  /// An amount for people.
  package func text(_ amount: Int64) -> String { text(value(amount)) }

  /// The same with enough digits to tell it from another amount.
  func text(_ amount: Int64, besides limit: Int64) -> String {
    let text = text(amount)
    guard amount != limit, text == self.text(limit), amount != .max else { return text }
    return unit == .time ? "\(Duration(nanoseconds: amount))" : "\(value(amount)) \(unit.name)"
  }

  /// A value as `value(_:)` gives it, for people: times in the unit that suits them.
  package func text(_ value: Double) -> String {
    guard value.isFinite else { return "never" }
    return switch unit {
    case .time: timeText(value)
    case .share, .load: percentText(value)
    case .count: grouped(Int(value.rounded()))
    case .rate: (value < 1_000 ? fixed(value, 1) : grouped(Int(value.rounded()))) + " /s"
    case .money: value < 10 ? "$\(fixed(value, 3))" : "$\(grouped(Int(value.rounded())))"
    }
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

  /// Nil if there was nothing to measure, `.max` for what never came.
  package func amount(of measure: Measure) -> Int64? {
    switch measure.source {
    case .amount(let take): take(self)
    case .value: added.first { $0.measure == measure }?.amount
    }
  }

  /// Takes those of some figures that are not the library's.
  mutating func add(_ measures: [Measure], of history: History) {
    for measure in measures {
      guard case .value(let take) = measure.source else { continue }
      let parts = take(history, self).map { ($0 * measure.unit.scale).rounded() }
      // What is no number was not measured; what is too large for an amount is beyond every limit.
      let amount = parts.flatMap { $0.isNaN ? nil : $0 < 1e18 ? Int64(Swift.max($0, -1e18)) : .max }
      added.append((measure, amount))
    }
  }
}

extension [Measure] {
  /// Those that are not the library's.
  package var added: [Measure] { filter { if case .value = $0.source { true } else { false } } }
}
