// For how long each client was without service. The outages are those that the recovery probes found for RTO, so they do not depend
// on how often clients send requests. Outside of them, requests can still fail now and then, as with packet loss or overload. The
// share of the workload's requests that failed there counts as a share of that time.

import Histories
import Recordings
import ScenarioFile
import Simulation

/// When clients were without service during the load.
struct ServiceTime {
  /// A period in which a share of some requests fails.
  private struct Shortfall {
    let period: Range<Int64>
    let share: Double
  }

  /// The requests of one kind that need the same shards, for a group of clients.
  private struct Requests {
    /// Their share of all requests.
    let weight: Double
    let outages: [Range<Int64>]
    let otherFailures: [Shortfall]

    func timeWithoutService(within part: Range<Int64>) -> Double {
      let outages = outages.map { $0.clamped(to: part) }.filter { !$0.isEmpty }
      return otherFailures.reduce(Double(outages.reduce(0) { $0 + $1.count })) { sum, failures in
        let period = failures.period.clamped(to: part)
        let rest = outages.reduce(period.count) { $0 - $1.clamped(to: period).count }
        return sum + failures.share * Double(rest)
      }
    }
  }

  /// The periods in which the probes explain the failures of a location: of any request, and of a transaction that stays local.
  private typealias Explained = (any: [Range<Int64>], local: [Range<Int64>])

  /// The probes run in a repetition, whose outages can begin and end a little apart from those of the measured run.
  private static let margin: Int64 = 250_000_000
  /// The failure rate is computed for slices of this many requests, so it can change during a long fault.
  private static let sliceSize: Int = 200

  let load: Range<Int64>
  /// Clients with the same location and routes form a group.
  private var groups: [[Requests]] = []
  private var groupOfClient: [Int] = []

  /// The time that each client was without service within a part of the load, in nanoseconds.
  func without(within part: Range<Int64>) -> [Double] {
    let times = groups.map { $0.reduce(0) { $0 + $1.weight * $1.timeWithoutService(within: part) } }
    return groupOfClient.map { times[$0] }
  }

  /// 1 less the share of time without service, on average over clients.
  func availability(within part: Range<Int64>? = nil) -> Double {
    let part = (part ?? load).clamped(to: load)
    guard !groupOfClient.isEmpty, !part.isEmpty else { return 1 }
    let time = without(within: part).reduce(0, +) / Double(groupOfClient.count)
    return max(0, 1 - time / Double(part.count))
  }

  init(_ recording: Recording, of scenario: Scenario, _ recoveries: RecoveryTimes, _ end: LoadEnd) {
    load = recording.loadSpan
    let (homes, history) = (recording.clients.homes, recording.clients.history)
    var numbers: [[ProbeRecord.Route]: Int] = [:]
    var numberOfLocation: [Int: Int] = [:]
    var members: [(location: Int, outages: [RecoveryTimes.ShardOutages])] = []
    for (client, location) in homes.enumerated() {
      let routes = recording.probes?.routes.dropFirst(client).first ?? []
      let number = (routes.isEmpty ? numberOfLocation[location] : numbers[routes]) ?? members.count
      if number == members.count {
        members.append((location, recoveries.outages(on: routes)))
        if routes.isEmpty { numberOfLocation[location] = number } else { numbers[routes] = number }
      }
      groupOfClient.append(number)
    }
    // A client that moves can do so a little earlier or later than its probes, which says nothing about their outage.
    let staying = numbers.filter { $0.key.count == 1 }.values.sorted()
    for group in staying where members[group].outages.count == 1 {
      let probed = members[group].outages[0]
      let writes = probed.writes.map { shortened($0, of: group, recording) }
      members[group].outages = [RecoveryTimes.ShardOutages(writes: writes, reads: probed.reads)]
    }
    // A client and its probes can change regions at different times, so an outage of any client explains its neighbours' failures.
    let explained = (0...(homes.max() ?? 0)).map { location -> Explained in
      let all = members.filter { $0.location == location }.flatMap(\.outages)
      func widened(_ periods: [Range<Int64>]) -> [Range<Int64>] {
        periods.map { $0.lowerBound - Self.margin..<$0.upperBound + Self.margin }.merged
      }
      return (widened(all.flatMap { $0.reads + $0.writes }), widened(all.flatMap(\.reads)))
    }
    let others = otherFailures(recording, scenario, recoveries, end, besides: explained)
    let rows = history.rows(calledIn: load)
    let silences = silences(recording, scenario, end, locations: explained.count)
    let readShare =
      rows.isEmpty
      ? 0
      : recording.callRecord == nil
        ? history.readShare(of: rows, stated: RunSize(scenario).readShare)
        : Double(rows.count(where: recording.isServedLikeRead)) / Double(rows.count)
    groups = members.map { location, outages in
      [true, false].flatMap { isRead -> [Requests] in
        var needs = (recording.probes?.groups ?? []).filter { $0.isRead == isRead }.map {
          ($0.shards, $0.count)
        }
        if needs.isEmpty { needs = [(Array(outages.indices), 1)] }
        let count = Double(needs.reduce(0) { $0 + $1.1 })
        return needs.map { shards, requests in
          Requests(
            weight: (isRead ? readShare : 1 - readShare) * Double(requests) / count,
            outages: (shards.filter(outages.indices.contains)
              .flatMap { isRead ? outages[$0].reads : outages[$0].writes } + silences[location])
              .merged,
            otherFailures: others[2 * location + (isRead ? 1 : 0)])
        }
      }
    }
  }

  /// Probes add traffic, which can prolong an outage on a full link. It has ended where all further writes of its clients succeed,
  /// if they are many.
  private func shortened(_ outage: Range<Int64>, of group: Int, _ recording: Recording)
    -> Range<Int64>
  {
    let (clients, history) = (recording.clients, recording.clients.history)
    let writes = history.rows(calledIn: outage).reversed().lazy.filter { [groupOfClient] row in
      groupOfClient.dropFirst(Int(clients.askers[row])).first == group
        && !recording.isServedLikeRead(row)
    }
    let ends = writes.prefix { history.completions[$0] == .ok }.map { history.returns[$0] }
    guard ends.count >= 10, let end = ends.min(), end + 4 * Self.margin < outage.upperBound else {
      return outage
    }
    return outage.lowerBound..<end
  }

  /// For each location, the long periods in which all of many requests failed. Under overload, some probes can still succeed then.
  private func silences(
    _ recording: Recording, _ scenario: Scenario, _ end: LoadEnd, locations: Int
  ) -> [[Range<Int64>]] {
    let (clients, history) = (recording.clients, recording.clients.history)
    // The probes know the ends of an outage better than requests that wait for their timeout.
    let timeout = scenario.workload.load.timeout.nanoseconds
    var found = Array(repeating: [Range<Int64>](), count: locations)
    var streaks = Array(repeating: (start: Int64(0), count: 0), count: locations)
    for row in history.rows(calledIn: load)
    where Int(clients.askers[row]) < clients.homes.count && !end.hides(row) {
      let (location, call) = (clients.homes[Int(clients.askers[row])], history.calls[row])
      if streaks[location].count == 0 { streaks[location].start = call + timeout }
      streaks[location].count = end.isServed(row) ? 0 : streaks[location].count + 1
      let (start, count) = streaks[location]
      guard count >= Self.sliceSize, start < call - timeout else { continue }
      if found[location].last?.lowerBound == start { found[location].removeLast() }
      found[location].append(start..<call - timeout)
    }
    return found
  }

  /// Returns the failures that no outage explains: for each location those of writes, and then those of reads.
  private func otherFailures(
    _ recording: Recording, _ scenario: Scenario, _ recoveries: RecoveryTimes, _ end: LoadEnd,
    besides explained: [Explained]
  ) -> [[Shortfall]] {
    let (clients, history) = (recording.clients, recording.clients.history)
    let rows = history.rows(calledIn: load)
    var requests = Array(repeating: [(at: Int64, failed: Bool)](), count: 2 * explained.count)
    guard
      rows.contains(where: { history.completions[$0] != .ok || history.returns[$0] > end.latest })
    else { return requests.map { _ in [] } }
    let faults = recording.faultTimes.map(\.window)
    let starts = faults.map(\.lowerBound.nanoseconds).sorted()
    let changes =
      recording.probes == nil
      ? [] : recording.roles.map(\.at.nanoseconds).filter { $0 > starts.first ?? .max }
    var turns = (faults + recoveries.partialOutages).flatMap { [$0.lowerBound, $0.upperBound] }
      .map(\.nanoseconds)
    for row in rows where Int(clients.askers[row]) < clients.homes.count && !end.hides(row) {
      let (location, call) = (clients.homes[Int(clients.askers[row])], history.calls[row])
      let over = min(history.returns[row], call + scenario.workload.load.timeout.nanoseconds)
      let isLocal: Bool = recording.callRecord?.isLocal(row) == true
      let outages = isLocal ? explained[location].local : explained[location].any
      let next = outages.partition { $0.upperBound > call }
      guard next == outages.count || outages[next].lowerBound > over else { continue }
      let failed =
        !end.isServed(row)
        || history.completions[row] != .ok && recoveries.isStalledByRefusals(location, at: call)
      // A request that was in flight when a fault began has met that fault.
      let fault = failed ? starts.dropFirst(starts.partition { $0 > call }).first : nil
      let at = fault.flatMap { $0 <= over && $0 < load.upperBound ? $0 : nil } ?? call
      requests[2 * location + (recording.isServedLikeRead(row) ? 1 : 0)].append((at, failed))
      // A planned change of the primary can fall between two probes. A failure there says nothing about the time around it.
      if failed,
        let change = changes.first(where: {
          (call - Self.margin...max(call, over) + Self.margin).contains($0)
        })
      {
        turns += [at - Self.margin, max(at, change) + Self.margin]
      }
    }
    let bounds = Set(turns.filter(load.contains) + [load.lowerBound, load.upperBound]).sorted()
    requests = requests.map { $0.sorted { $0.at < $1.at } }
    return requests.indices.map { kind in
      zip(bounds, bounds.dropFirst()).flatMap { start, end in
        // If a location sent only reads or only writes in a period, they stand for both.
        let sent = [kind, kind ^ 1].lazy.map { [all = requests] kind in
          all[kind][all[kind].partition { $0.at >= start }..<all[kind].partition { $0.at >= end }]
        }
        return Self.shortfalls(sent.first { !$0.isEmpty } ?? [], within: start..<end)
      }
    }
  }

  private static func shortfalls(
    _ requests: ArraySlice<(at: Int64, failed: Bool)>, within period: Range<Int64>
  ) -> [Shortfall] {
    let slices = max(1, requests.count / sliceSize)
    return (0..<slices).compactMap { slice in
      let first = requests.startIndex + slice * requests.count / slices
      let next = requests.startIndex + (slice + 1) * requests.count / slices
      let failures = requests[first..<next].count(where: \.failed)
      guard failures > 0 else { return nil }
      let start = slice == 0 ? period.lowerBound : requests[first].at
      let end = slice == slices - 1 ? period.upperBound : requests[next].at
      return Shortfall(period: start..<end, share: Double(failures) / Double(next - first))
    }
  }
}

extension [Range<Int64>] {
  /// The same instants as disjoint periods in ascending order.
  fileprivate var merged: [Range<Int64>] {
    sorted { $0.lowerBound < $1.lowerBound }.reduce(into: []) { all, period in
      guard let last = all.last, last.upperBound >= period.lowerBound else {
        return all.append(period)
      }
      all[all.count - 1] = last.lowerBound..<Swift.max(last.upperBound, period.upperBound)
    }
  }
}
