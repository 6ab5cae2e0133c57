// RTO, by one method for every strategy: for each client, the time from the start of a fault until recovery probes on the client's
// path succeed again in every shard. The workload's own requests play no part. docs/metrics.md describes the method.

import Recordings
import Simulation

/// When each client could not write.
struct RecoveryTimes {
  /// A period in which a client's writes to one shard failed.
  private struct Outage {
    /// When the first failed probe was sent.
    let noticed: Instant
    /// When its recovery time starts.
    let from: Instant
    /// When a write succeeded again; nil if the run ended first.
    let until: Instant?

    var length: Duration? { until.map { $0 - from } }
  }

  private struct Client {
    var outages: [Outage] = []
    /// Whether the run ended too soon after a fault to tell whether, or for how long, it affected the client.
    var isUndecided = false
    /// Whether any of its writes succeed without a fault.
    var isEverServed = false

    /// The longest outage, nil if there was none, and `.some(nil)` if one never ended.
    var recoveryTime: Duration?? { Self.longest(outages.map(\.length)) }

    static func longest(_ times: [Duration?]) -> Duration?? {
      times.isEmpty ? .none : .some(times.contains(nil) ? nil : times.compactMap { $0 }.max())
    }
  }

  private let record: ProbeRecord?
  private let faults: [Range<Instant>]
  private let timeout: Duration
  private let end: Instant
  private var clients: [Client] = []

  init(_ recording: Recording, timeout: Duration) {
    record = recording.probes
    faults = recording.faultTimes.map(\.window).sorted { $0.lowerBound < $1.lowerBound }
    (self.timeout, end) = (timeout, recording.load.upperBound)
    var known: [[ProbeRecord.Route]: Client] = [:]
    for routes in record?.routes ?? [] {
      let client = known[routes] ?? client(on: routes)
      known[routes] = client
      clients.append(client)
    }
  }

  /// The recovery times of the affected clients among some; nil if they are unknown.
  func summary(_ isIncluded: (Int) -> Bool = { _ in true }) -> ClientTimes? {
    let included = clients.indices.filter(isIncluded).map { clients[$0] }
    let times = included.compactMap(\.recoveryTime)
    let undecided = included.count { $0.isUndecided && $0.outages.isEmpty }
    // The 95th percentile needs all but 5 % of the clients.
    guard included.contains(where: \.isEverServed) else { return nil }
    return undecided * 20 > times.count + undecided ? nil : ClientTimes(times)
  }

  /// How long the longest outage that never ended had lasted at the end of the run.
  var longestOpenOutage: Duration? {
    clients.flatMap(\.outages).filter { $0.until == nil }.map { end - $0.from }.max()
  }

  /// Why `summary()` is nil.
  var unknownReason: String {
    if faults.isEmpty { return "the scenario has no faults" }
    if record == nil { return "no recovery probes were sent" }
    return clients.contains { $0.isEverServed || $0.isUndecided }
      ? "the run ended too soon after a fault" : "no client could write even before the first fault"
  }

  /// For the clients that lost service at an instant or later: how long after that instant their longest outage ended.
  func since(_ instant: Instant) -> ClientTimes? {
    guard record != nil else { return nil }
    return ClientTimes(
      clients.compactMap { client in
        let longest = client.outages.filter { $0.noticed >= instant }
          .max { $0.length?.nanoseconds ?? .max < $1.length?.nanoseconds ?? .max }
        return longest.map { $0.until.map { $0 - instant } }
      })
  }

  /// How long after the start of a period a client could read and write in every shard again; nil if not within the period.
  func fullService(of client: Int, within period: Range<Instant>) -> Duration? {
    var restored = period.lowerBound
    for series in series(on: record?.routes[client] ?? []) {
      for probes in [series.writes, series.reads] {
        // The first success after the last failure.
        let sent = probes.filter {
          period.contains($0.sent) && $0.ended ?? .never < period.upperBound
        }
        let last = sent.lastIndex { !$0.succeeded } ?? -1
        guard let back = sent[(last + 1)...].compactMap(\.ended).min() else { return nil }
        restored = max(restored, back)
      }
    }
    return restored - period.lowerBound
  }

  /// The probes that speak for a client, for each shard.
  private func series(on routes: [ProbeRecord.Route]) -> [ProbeRecord.Series] {
    guard let all = record?.series, let first = routes.first.flatMap({ all[$0.path] }) else {
      return []
    }
    return first.indices.map { shard in
      var joined = ProbeRecord.Series()
      joined.isNeverServed = first[shard].isNeverServed
      for (place, route) in routes.enumerated() {
        guard let series = all[route.path]?[shard] else { continue }
        let until = place + 1 < routes.count ? routes[place + 1].since : .never
        func part(_ probes: [ProbeRecord.Probe]) -> ArraySlice<ProbeRecord.Probe> {
          probes[
            probes.partition { $0.sent >= route.since }..<probes.partition { $0.sent >= until }]
        }
        joined.writes += part(series.writes)
        joined.reads += part(series.reads)
      }
      return joined
    }
  }

  private func client(on routes: [ProbeRecord.Route]) -> Client {
    var client = Client(isUndecided: routes.isEmpty)
    for series in series(on: routes) where !series.isNeverServed {
      client.isEverServed = true
      var outages = outages(in: series.writes)
      // An outage that the end of the run cuts short says nothing while it is shorter than a timeout or than an earlier outage.
      if let open = outages.last, open.until == nil,
        end - open.from < max(timeout, outages.compactMap(\.length).max() ?? .zero)
      {
        outages.removeLast()
        client.isUndecided = true
      }
      let lastFault = faults.last?.lowerBound ?? .zero
      if !series.writes.contains(where: { $0.sent >= lastFault && $0.ended != nil }) {
        client.isUndecided = true
      }
      client.outages += outages
    }
    return client
  }

  private func outages(in probes: [ProbeRecord.Probe]) -> [Outage] {
    var outages: [Outage] = []
    var next = 0
    while let first = probes[next...].firstIndex(where: { $0.ended != nil && !$0.succeeded }) {
      // The outage ends with the first response to a later probe that succeeds, however slow that was.
      var until: Instant?
      next = first + 1
      while next < probes.count, probes[next].sent < until ?? .never {
        if probes[next].succeeded, let ended = probes[next].ended {
          until = min(until ?? ended, ended)
        }
        next += 1
      }
      let failures = probes[first..<next].count { $0.ended != nil && !$0.succeeded }
      let served = first > 0 ? probes[first - 1].sent : .zero
      let (noticed, failed) = (probes[first].sent, probes[first].ended ?? .zero)
      // A probe that was in flight when a fault started met that fault.
      if let fault = faults.first(where: { served < $0.lowerBound && $0.lowerBound <= failed }) {
        outages.append(
          Outage(noticed: max(noticed, fault.lowerBound), from: fault.lowerBound, until: until))
      } else if failures > 1 {
        // One failure long after a fault's start is a lost packet. More are an outage, such as when a lease expires. It counts from
        // the fault's start unless the client has already recovered from that fault.
        let fault = faults.last { $0.lowerBound <= noticed && noticed <= $0.upperBound + timeout }
        let start = fault.map(\.lowerBound).flatMap {
          $0 > outages.last?.noticed ?? .zero ? $0 : nil
        }
        let hasEnded = fault.map { !$0.isEmpty && noticed >= $0.upperBound } ?? true
        outages.append(
          Outage(noticed: noticed, from: hasEnded ? noticed : start ?? noticed, until: until))
      }
    }
    return outages
  }
}
