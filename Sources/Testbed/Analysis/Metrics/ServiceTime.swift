// For how long clients were without service. A share of requests would depend on how clients ask: whoever waits long
// for an answer, or seldom asks, has few failures to tell of. So time is counted: an instant is without service for a
// client as far as a request of its would have failed then. That is told by those who did ask the same at that time:
// clients at one place who ask one region fare alike, reads and writes each by themselves, unless nobody reads, or writes,
// before the next fault begins or ends.
//
// A request that was under way when a fault began, and was not answered, failed from then on; one that was answered since
// a fault had ended was served from then on. Nothing else that was asked before a fault began or ended tells of the time
// after it. What is answered only because the load is over and all faults end was not served.

import Histories
import Recordings
import Simulation

/// When clients were without service during the load.
struct ServiceTime {
  /// Requests that fare alike at one time.
  private struct Kind: Hashable {
    let target: Target
    let isRead: Bool
  }

  /// What a client asked for in a time, and how often.
  private struct Demand {
    let range: Range<Int64>
    var kinds: [(kind: Int, share: Double)]
  }

  let load: Range<Int64>
  /// By kind of request.
  private let timelines: [ServiceTimeline]
  /// By client, ascending.
  private let demands: [[Demand]]

  /// The time that each client was without service within a part of the load, in nanoseconds.
  func without(within part: Range<Int64>) -> [Double] {
    demands.map { demands in
      demands.reduce(0) { sum, demand in
        let range = demand.range.clamped(to: part)
        return demand.kinds.reduce(sum) { $0 + $1.share * timelines[$1.kind].without(range) }
      }
    }
  }

  /// 1 less the share of time without service, on average over clients.
  func availability(within part: Range<Int64>? = nil) -> Double {
    let part = (part ?? load).clamped(to: load)
    guard !demands.isEmpty, !part.isEmpty else { return 1 }
    return 1 - without(within: part).reduce(0, +) / Double(demands.count) / Double(part.count)
  }

  /// What clients are, and what was done to the run.
  struct Setting {
    /// The place of each client.
    let homes: [Int]
    /// Whom clients asked that are directed; nil if they ask whom they please.
    let paths: ClientPaths?
    let faults: [Range<Instant>]
    /// When faults began, and when they began or ended, ascending.
    let beginnings: [Int64]
    let breaks: [Int64]
    /// When faults ended, ascending.
    let endings: [Int64]
    /// After so long clients give up.
    let timeout: Int64
    /// When regions were down.
    let outages: [Downtime]

    init(
      homes: [Int], _ paths: ClientPaths?, _ faults: [Range<Instant>],
      _ outages: [Downtime], timeout: Duration
    ) {
      self.homes = homes
      self.paths = paths
      self.faults = faults
      beginnings = Set(faults.map(\.lowerBound.nanoseconds)).sorted()
      endings = Set(faults.map(\.upperBound.nanoseconds)).sorted()
      breaks = Set(beginnings + endings).sorted()
      self.timeout = timeout.nanoseconds
      self.outages = outages
    }
  }

  /// - Parameter rows: The operations of the load, in the order of their calls.
  init(
    _ clients: ClientRecord, rows: some Sequence<Int>, within load: Range<Int64>, _ end: LoadEnd,
    _ setting: Setting
  ) {
    let history = clients.history
    self.load = load
    var numbers: [Kind: Int] = [:]
    // The last kind of request of each location, for reads and for writes. It saves most look-ups in `numbers`.
    var recent = [(kind: Kind, number: Int)?](
      repeating: nil, count: 2 * (setting.homes.max() ?? 0) + 2)
    var asked: [Int] = []
    var tests: [[ServiceTimeline.Test]] = []
    for row in rows {
      let (client, call, back) = (
        Int(clients.askers[row]), history.calls[row], history.returns[row]
      )
      guard client < setting.homes.count, load.contains(call) else { continue }
      let region =
        setting.paths.map { $0.region(of: client, at: Instant(nanoseconds: call)) }
        ?? Region.ID(Int(history.regions[row]))
      let kind = Kind(
        target: Target(place: setting.homes[client], region: region),
        isRead: history.isReadOnly(row))
      let slot = 2 * kind.target.place + (kind.isRead ? 1 : 0)
      if recent[slot]?.kind != kind { recent[slot] = (kind, numbers[kind] ?? numbers.count) }
      let number = recent[slot]?.number ?? 0
      if number == numbers.count {
        numbers[kind] = number
        asked.append(0)
        tests.append([])
      }
      asked[number] += 1
      if end.hides(row) { continue }
      let isServed = end.isServed(row)
      let turn =
        isServed ? setting.ending(from: call, to: back) : setting.beginning(from: call, to: back)
      // Either fault may be the cause. If all clients are blocked, nothing else shows the outage before the second one.
      if !isServed, turn != nil, setting.hasFault(at: call) {
        tests[number].append(ServiceTimeline.Test(at: call, isServed: false))
      }
      let at = turn ?? call
      if at < load.upperBound {
        tests[number].append(ServiceTimeline.Test(at: at, isServed: isServed))
      }
    }
    let parts = setting.parts(of: load)
    var timelines = tests.map { _ in ServiceTimeline() }
    for (kind, number) in numbers {
      let outages = setting.outages.filter { $0.region == kind.target.region }
      let other = numbers[Kind(target: kind.target, isRead: !kind.isRead)].map { tests[$0] } ?? []
      timelines[number] = ServiceTimeline(tests[number], else: other, parts) { instant in
        outages.contains { $0.window.contains(Instant(nanoseconds: instant)) }
      }
    }
    self.timelines = timelines

    /// Of what was asked, the share of each kind.
    func shares(of kinds: [Int]) -> [(kind: Int, share: Double)] {
      let sum = Double(kinds.reduce(0) { $0 + asked[$1] })
      return kinds.sorted().map { ($0, Double(asked[$0]) / sum) }
    }
    if let paths = setting.paths {
      let byRegion = Dictionary(grouping: numbers, by: \.key.target)
        .mapValues { shares(of: $0.map(\.value)) }
      demands = setting.homes.enumerated().map { client, place in
        paths.stretches(of: client).map {
          Demand(range: $0.range, kinds: byRegion[Target(place: place, region: $0.region)] ?? [])
        }
      }
    } else {
      let byPlace = Dictionary(grouping: numbers, by: \.key.target.place)
        .mapValues { shares(of: $0.map(\.value)) }
      demands = setting.homes.map { [Demand(range: load, kinds: byPlace[$0] ?? [])] }
    }
  }
}

extension ServiceTime.Setting {
  /// The load between the beginnings and ends of faults.
  fileprivate func parts(of load: Range<Int64>) -> [ServiceTimeline.Part] {
    let inner = breaks.filter { $0 > load.lowerBound && $0 < load.upperBound }
    let bounds = [load.lowerBound] + inner + [load.upperBound]
    return zip(bounds, bounds.dropFirst()).map { begin, end in
      let instant = Instant(nanoseconds: begin)
      return ServiceTimeline.Part(
        range: begin..<end, faults: faults.indices.filter { faults[$0].contains(instant) })
    }
  }

  fileprivate func hasFault(at instant: Int64) -> Bool {
    faults.contains { $0.contains(Instant(nanoseconds: instant)) }
  }

  /// When the last fault ended while a request waited for its answer.
  fileprivate func ending(from call: Int64, to back: Int64) -> Int64? {
    let place = endings.partition { $0 >= back } - 1
    return place >= 0 && endings[place] > call ? endings[place] : nil
  }

  /// When the first fault began while a client waited in vain.
  fileprivate func beginning(from call: Int64, to back: Int64) -> Int64? {
    let place = beginnings.partition { $0 > call }
    guard place < beginnings.count, beginnings[place] <= min(back, call + timeout) else {
      return nil
    }
    return beginnings[place]
  }
}
