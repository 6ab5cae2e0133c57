// The metrics in the report of `splitbrain check`, as text and as JSON.

import Analysis
import Histories

extension HistoryMetrics {
  /// One line for each metric, or a single line if one reason explains why all are unknown.
  var lines: [String] {
    func latency(_ summary: LatencySummary) -> String { percentiles(summary) }
    let texts = [
      ("read latency", readLatency.text(latency)), ("write latency", writeLatency.text(latency)),
      ("availability", availability.text(percentText)),
      ("recovery time", recoveryTime.text(Self.text)),
    ]
    guard Set(texts.map(\.1)).count > 1 else {
      return ["latency, availability and recovery time: \(texts[0].1)"]
    }
    return texts.map { "\($0): \($1)" }
  }

  private static func text(_ times: ClientTimes) -> String {
    let parts = [
      ("first", times.first), ("p50", times.half), ("p95", times.most), ("last", times.last),
    ]
    .map { "\($0) \($1.map { timeText($0.seconds) } ?? "never")" }
    return parts.joined(separator: "  ")
      + "  (\(times.clients) affected client\(times.clients == 1 ? "" : "s"))"
  }
}

extension HistoryMetrics.Measured {
  fileprivate func text(_ format: (Value) -> String) -> String {
    switch self {
    case .value(let value): format(value)
    case .unknown(let reason): "unknown (\(reason))"
    }
  }
}

extension HistoryMetrics.Measured: JSONValue, JSONObject where Value: JSONValue {
  package static func declare(_ json: JSONFields<Self>) {
    json("value") { own -> Value? in if case .value(let value) = own { value } else { nil } }
    json("unknown") { own -> String? in if case .unknown(let reason) = own { reason } else { nil } }
  }
}

private func percentiles(_ summary: LatencySummary) -> String {
  "p50 \(milliseconds(summary.p50))  p95 \(milliseconds(summary.p95))  "
    + "p99 \(milliseconds(summary.p99))  max \(milliseconds(summary.max))"
}
