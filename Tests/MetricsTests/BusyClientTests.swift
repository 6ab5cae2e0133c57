// Availability, RTO and the verdicts on limits, against what many busy clients saw. The expected
// values come from those clients' history alone.

import Splitbrain
import TestSupport
import Testing

@Suite struct BusyClientTests {
  private static let timeout = 0.3
  private static let seconds = 12.0

  /// A design with a fault from second 2, or with a load that it cannot serve.
  private struct Draw {
    var strategy: String
    var mix: String
    var fault = ""
    var retries = ""
    var machine = ""
    var isRandom = false

    init(_ seed: UInt64) {
      var random = Random(seed: seed, stream: "busy clients")
      strategy = random.pick([
        "async-primary", "async-primary, failover: automatic", "raft, preferred: a", "quorum",
        "crdt",
      ])
      mix = random.pick(["write: 1", "read: 1, write: 1", "read: 3, write: 1"])
      let length = random.pick([2, 4])
      switch seed % 4 {
      case 0:
        let stop = random.pick(["crash", "outage", "pause", "isolate"])
        fault = "{at: 2s, for: \(length)s, \(stop): \(random.pick(["a", "b"]))}"
      case 1:
        strategy = random.pick(["crdt", "quorum"])
        retries = ", retries: {backoff: 1ms, next-region: true}"
        fault = "{at: 2s, for: \(length)s, \(random.pick(["outage", "outage", "crash"])): a}"
      case 2:
        strategy = "async-primary"
        fault = "{at: 2s, for: 8s, lose: \(random.pick([5, 15, 30]))%}"
        isRandom = true
      default:
        strategy = "async-primary"
        machine = "machine: {cpu: \(random.pick([25, 40]))ms}"
      }
    }

    func text(_ load: String, more: String = "") -> String {
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      \(machine)
      strategy: {kind: \(strategy)}
      workload: {kind: register, keys: 1000, mix: {\(mix)}, timeout: 300ms, \(load)\(retries)}
      duration: 12s
      faults: [\(fault)]
      \(more)
      """
    }
  }

  private struct Request {
    let sent: Double
    /// Infinite without an answer.
    let latency: Double
    let isWrite: Bool
    let location: Int
  }

  private func requests(of run: Run) -> [Request] {
    let history = run.history
    return (0..<history.count).compactMap { row in
      let sent = Double(history.calls[row] - run.start.nanoseconds) / 1e9
      guard !history.finals[row], (0..<Self.seconds).contains(sent) else { return nil }
      return Request(
        sent: sent,
        latency: history.completions[row] == .ok
          ? Double(history.returns[row] - history.calls[row]) / 1e9 : .infinity,
        isWrite: history.functions[row] != .read, location: Int(history.regions[row]))
    }
  }

  /// The time from the fault until the first answered write after the longest run of failed ones.
  private func recovery(_ requests: [Request]) -> Double {
    Dictionary(grouping: requests.filter(\.isWrite), by: \.location).values.map { writes in
      let streaks = writes.split { $0.latency.isFinite }
      guard let last = streaks.max(by: { $0.count < $1.count })?.last else { return 0 }
      // Clients that have moved on send their next write to another region.
      let next = requests.first {
        $0.isWrite && $0.sent > last.sent && $0.latency.isFinite && $0.location == last.location
      }
      return min(next.map { $0.sent + $0.latency } ?? .infinity, last.sent + Self.timeout) - 2
    }.max() ?? 0
  }

  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(2), full: 120))
  func metricsAndLimitsAgreeWithTheHistory(seed: UInt64) throws {
    let draw = Draw(seed)
    var random = Random(seed: seed, stream: "limits")
    let limits = [("p50", 0.5), ("p95", 0.95), ("p99", 0.99), ("write-p99", 0.99)].map {
      (name: $0.0, share: $0.1, milliseconds: random.pick([15, 60, 250]))
    }
    let expect = limits.map { "\($0.name): \"<= \($0.milliseconds)ms\"" }.joined(separator: ", ")
    let text = draw.text("rate: 90/s, clients-per-region: 200", more: "expect: {\(expect)}")
    let busy = try run(text, seed: seed)
    let seen = requests(of: busy)
    let answered = Double(seen.count { $0.latency.isFinite }) / Double(seen.count)
    #expect(abs(busy["availability"] - answered) < 0.045, "\(answered)\n\(text)")
    for limit in limits {
      let own = seen.filter { $0.isWrite || limit.name != "write-p99" }
      let quick = own.count { $0.latency <= Double(limit.milliseconds) / 1e3 }
      let isMet = Double(quick) >= limit.share * Double(own.count)
      #expect((busy.verdict(of: limit.name) == .holds) == isMet, "\(limit)\n\(text)")
    }
    let report = RunReport.details(of: busy, replay: "x")
    #expect(answered == 1 || !report.contains("No harm"), "\(report)")

    // Few clients get the same metrics. Under overload they queue, and few get an answer in time.
    let load = draw.fault.isEmpty ? "rate: 90/s" : "think: \(random.pick([50, 900]))ms"
    let few = try run(draw.text("\(load), clients-per-region: 1"), seed: seed)
    guard !draw.fault.isEmpty else {
      #expect(answered < 0.3 && few["availability"] < 0.3, "\(few["availability"])\n\(text)")
      return
    }
    let expected = draw.isRandom ? 0 : recovery(seen)
    #expect(abs(busy["rto"] - expected) < 2 * Self.timeout, "\(expected)\n\(text)")
    // Another load has other elections.
    let slack = draw.strategy.contains(/raft|automatic/) ? 2 : 2 * Self.timeout
    #expect(abs(few["rto"] - expected) < slack, "\(expected)\n\(text)")
    guard !draw.isRandom else { return }
    #expect(abs(few["availability"] - answered) < 0.045 + slack / 18, "\(answered)\n\(text)")
  }
}
