// A figure of a run: its name, its unit, what it means and how it is taken. Expectations, requirements, tables, JSON and `explain`
// know figures from the catalog: the library's (StandardMeasures.swift), and those that a program of one's own adds.

import Histories
import Simulation

/// The definition of a metric. Two metrics are equal if their names are equal.
public struct Measure: Sendable, Hashable {
  /// The metric's name in scenarios and reports.
  public let name: String
  /// The client location whose latency it is; nil for all clients.
  package let place: String?
  /// The name without the client location.
  package let baseName: String
  /// The unit of a metric's values.
  public let unit: Unit
  /// Whether higher values are better. If so, a requirement on the metric is a lower bound.
  package let isBetterHigher: Bool
  /// The definition that `splitbrain explain` prints.
  package let definition: String
  /// What a scenario must have for the metric to exist.
  package let prerequisite: Prerequisite?
  /// Computes the metric from a run. Its type belongs to Analysis, which depends on this module.
  package let source: any Sendable

  /// A part of a scenario without which a metric does not exist.
  package enum Prerequisite: Sendable {
    case faults, updates, cost, capacity, retries, routing, recordPlans, runbook, refusedReads
    case isolation, links
  }

  package init(
    name: String, unit: Unit, isBetterHigher: Bool, definition: String,
    prerequisite: Prerequisite?, source: any Sendable, place: String? = nil
  ) {
    self.name = place.map { "\(name) at \($0)" } ?? name
    self.place = place
    baseName = name
    (self.unit, self.isBetterHigher) = (unit, isBetterHigher)
    (self.definition, self.prerequisite, self.source) = (definition, prerequisite, source)
  }

  /// Whether it is measured from a fault.
  package var isOfFaults: Bool { prerequisite == .faults }

  /// Whether it is `rto` or another percentile of the recovery time.
  package var isRecoveryTime: Bool { ["rto", "rto-first", "rto-p50", "rto-last"].contains(name) }

  /// Whether it measures lost data.
  package var isOfData: Bool {
    ["rpo", "rpo-exposure", "lost-acknowledged-writes", "lost-updates"].contains(name)
  }

  /// Whether it is throughput or a percentile of latency, which only a run at the real load can show.
  package var isOfLoad: Bool {
    ["p50", "p95", "p99", "read-p99", "write-p99", "response-p99", "throughput"].contains(baseName)
  }

  /// Whether it is measured before the first fault.
  package var isOfNormalOperation: Bool { prerequisite == .cost || percentile?.isSteady == true }

  public static func == (left: Measure, right: Measure) -> Bool { left.name == right.name }
  public func hash(into hasher: inout Hasher) { hasher.combine(name) }

  /// The unit of a metric's values.
  public enum Unit: Sendable, Hashable {
    /// Seconds.
    case time
    /// A fraction from 0 to 1.
    case share
    /// A fraction of capacity, which can exceed 1.
    case load
    case count
    case bytes
    /// Events per second.
    case rate
    /// US dollars.
    case money

    /// Figures are compared as amounts, which are whole numbers: so many make a second, all, one, one a second, a dollar.
    package var scale: Double {
      switch self {
      case .time, .share, .load: 1e9
      case .count, .bytes: 1
      case .rate: 1e3
      case .money: 1e6
      }
    }

    /// The unit's name in JSON.
    public var name: String {
      switch self {
      case .time: "s"
      case .share, .load: "share"
      case .count: "count"
      case .bytes: "B"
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
  package func text(_ amount: Int64, besides limit: Int64) -> String {
    let text = text(amount)
    guard amount != limit, text == self.text(limit), amount != .max else { return text }
    return switch unit {
    case .time: "\(Duration(nanoseconds: amount))"
    case .money: exactMoneyText(value(amount))
    default: "\(value(amount)) \(unit.name)"
    }
  }

  /// A value as `value(_:)` gives it, for people: times in the unit that suits them.
  package func text(_ value: Double) -> String {
    guard value.isFinite else { return "never" }
    return switch unit {
    case .time: timeText(value)
    case .share, .load: percentText(value)
    case .count: grouped(Int(value.rounded()))
    case .bytes: grouped(Int(value.rounded())) + " B"
    case .rate: (value < 1_000 ? fixed(value, 1) : grouped(Int(value.rounded()))) + " /s"
    case .money: moneyText(value)
    }
  }
}

/// Formats an amount of dollars: "$1,068" from $1,000 up, "$1.07" below that, and two significant digits below $0.10 ("$0.0042").
package func moneyText(_ dollars: Double) -> String {
  let size = abs(dollars)
  if size >= 999.995 { return moneyText(dollars, decimals: 0) }
  let decimals = (2...9).first { size * powerOfTen($0) >= 9.95 } ?? 9
  return exactMoneyText((dollars * powerOfTen(decimals)).rounded() / powerOfTen(decimals))
}

/// Formats a unit price or a limit with all its digits, up to nine decimals: "$0.0816", "$29.00".
///
/// From $1 up, three decimals are padded to four, because "$1.068" can be read as a thousand dollars.
package func exactMoneyText(_ dollars: Double) -> String {
  let size = abs(dollars)
  let fraction = size - size.rounded(.down)
  let decimals =
    (2...9).first {
      let digits = fraction * powerOfTen($0)
      return abs(digits - digits.rounded()) / powerOfTen($0) <= max(1e-10, size.ulp)
    } ?? 9
  return moneyText(dollars, decimals: decimals == 3 && size >= 1 ? 4 : decimals)
}

private func moneyText(_ dollars: Double, decimals: Int) -> String {
  let parts = fixed(abs(dollars), decimals).split(separator: ".").map(String.init)
  let digits = ([Int(parts[0]).map(grouped) ?? parts[0]] + parts.dropFirst()).joined(separator: ".")
  return (dollars < 0 ? "-$" : "$") + digits
}

private func powerOfTen(_ exponent: Int) -> Double {
  (0..<exponent).reduce(1) { power, _ in power * 10 }
}
