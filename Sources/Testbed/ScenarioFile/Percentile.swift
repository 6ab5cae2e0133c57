// The metrics that are percentiles of latency, and their forms for one client location.

import Simulation

/// The requests and the rank that a metric of latency stands for.
package struct Percentile: Sendable {
  package let percent: Int
  /// Nil for all requests.
  package private(set) var isRead: Bool?
  /// Whether it includes the wait for an idle client.
  package private(set) var includesWait: Bool = false
  /// Whether it covers only the requests before the first fault.
  private(set) var isSteady: Bool = false

  fileprivate static let byMetric: [String: Percentile] = [
    "p50": Percentile(percent: 50), "p95": Percentile(percent: 95), "p99": Percentile(percent: 99),
    "max": Percentile(percent: 100), "read-p99": Percentile(percent: 99, isRead: true),
    "write-p99": Percentile(percent: 99, isRead: false),
    "response-p99": Percentile(percent: 99, includesWait: true),
    "steady-p50": Percentile(percent: 50, isSteady: true),
    "steady-p99": Percentile(percent: 99, isSteady: true),
    "steady-read-p99": Percentile(percent: 99, isRead: true, isSteady: true),
    "steady-write-p99": Percentile(percent: 99, isRead: false, isSteady: true),
  ]

  /// The number of requests of which three are expected beyond the percentile. With fewer, all of
  /// them miss the tail in over 5 % of the runs (the rule of three).
  package var fewestRequests: Int { percent == 100 ? 1 : 300 / (100 - percent) }

  /// "read", "write" or "request".
  package var requestName: String { isRead.map { $0 ? "read" : "write" } ?? "request" }

  /// Returns the nearest rank among `count` latencies, from 1.
  package func rank(among count: Int) -> Int { (count * percent + 99) / 100 }
}

extension Measure {
  /// Nil unless the metric is a percentile or the maximum of latency.
  package var percentile: Percentile? { Percentile.byMetric[baseName] }

  /// Returns a metric of latency for the clients of one location, such as `p99 at sydney`.
  ///
  /// A run has this metric if its scenario limits any latency of that location.
  public func at(_ place: String) -> Measure {
    Measure(
      name: baseName, unit: unit, isBetterHigher: isBetterHigher, definition: definition,
      prerequisite: prerequisite, source: source, place: place)
  }

  /// The same metric for all clients.
  package var ofAllClients: Measure {
    Measure(
      name: baseName, unit: unit, isBetterHigher: isBetterHigher, definition: definition,
      prerequisite: prerequisite, source: source)
  }
}

extension Scenario {
  /// The percentiles of latency that a requirement or an expectation limits.
  package var limitedPercentiles: [Measure] {
    let expected: [Measure] = expectations.compactMap {
      if case .measure(let measure, _, _) = $0.subject { measure } else { nil }
    }
    return (requirements.compactMap(\.measure) + expected).filter { $0.percentile != nil }.distinct
  }

  /// The name of each client location, by its number.
  package var locationNames: [String] { traffic?.places.places.map(\.name) ?? topology.regions }
}
