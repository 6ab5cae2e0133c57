// How the load of a run met the capacity of its regions: before anything broke, and at the end; with what
// the arithmetic of headroom says beside it. Measured where requests reach the tiers, in seconds of the run.

import ScenarioFile
import Simulation
import Traffic

/// The app tiers of a run.
package struct CapacityFigures: Sendable {
  package let regions: [TierFigures]
  /// Between two points of each region's series.
  package let step: Duration
  /// Of the load before the first fault and the replicas there were; nil if a fault came at once.
  package let headroom: Headroom?
  /// Configuration changes, in their order.
  package let commits: [CommitFigures]
}

/// One region's tier. Times count from the first operation.
package struct TierFigures: Sendable {
  /// A part of the run.
  package struct Part: Sendable, Equatable {
    /// Requests a second that came, and that replicas could serve.
    package let arrivals: Double
    package let capacity: Double
    /// The share of their time that replicas were busy.
    package let utilisation: Double
    /// What came as a share of what could be served.
    package var load: Double { arrivals / capacity }
  }
  package let region: String
  /// Replicas at the beginning, and whenever they changed.
  package let replicas: [(at: Duration, count: Int)]
  /// Before the first fault; nil if it came at once.
  package let early: Part?
  /// In the last quarter; nil if the region was down.
  package let late: Part?
  package let served: Int
  /// Turned away at once, and when it was their turn.
  package let shed: Int
  package let expired: Int
  /// Lost in the line with their region.
  package let lost: Int
  /// Served although nobody waited any more.
  package let wasted: Int
  package let longestQueue: Int
  /// How long those served had waited for a replica.
  package let wait: LatencySummary?
  package let stockOuts: Int
  /// How often replicas that were changed by hand were put back.
  package let reverted: Int
  /// What came as a share of what could be served (nil while the region was down), and the longest line.
  package let series: [(load: Double?, queue: Int)]
}

/// A commit, and when it reached each region that it concerns.
package struct CommitFigures: Sendable, Equatable {
  package let at: Duration
  package let reached: [(region: String, after: Duration?)]

  /// From the first region that had it to the last; nil if some never had.
  package var drift: Duration? {
    let times = reached.compactMap(\.after)
    guard times.count == reached.count, let last = times.max(), let first = times.min() else {
      return nil
    }
    return last - first
  }

  package static func == (left: CommitFigures, right: CommitFigures) -> Bool {
    left.at == right.at && left.reached.elementsEqual(right.reached, by: ==)
  }
}

extension CapacityFigures {
  /// The most points of a series.
  private static let points = 120

  init(
    _ plan: CapacityPlan, _ record: [TierLog], _ topology: Topology, _ traffic: TrafficPlan?,
    from start: Instant,
    to end: Instant, firstFault: Instant?
  ) {
    let seconds = Int((end - start).nanoseconds / TierLog.step.nanoseconds)
    let width = max(1, (seconds + Self.points - 1) / Self.points)
    step = TierLog.step * width
    // Whole seconds only: one in which something breaks belongs to neither part.
    let calm =
      firstFault.map { Int(($0 - start).nanoseconds / TierLog.step.nanoseconds) } ?? seconds
    regions = topology.ids.map { region in
      let log = record[region.index]
      let rules = plan.tiers[region.index]
      return TierFigures(
        region: topology.name(of: region),
        replicas: log.replicas.map { ($0.at - start, $0.count) },
        early: TierFigures.Part(log.steps.prefix(calm), rules),
        late: TierFigures.Part(log.steps.prefix(seconds).dropFirst(seconds - seconds / 4), rules),
        served: log.served, shed: log.shed, expired: log.expired, lost: log.lost,
        wasted: log.wasted, longestQueue: log.steps.map(\.longestQueue).max() ?? 0,
        wait: LatencySummary(log.waits.map(\.nanoseconds)), stockOuts: log.stockOuts,
        reverted: log.reverted.count,
        series: stride(from: 0, to: log.steps.count, by: width).map { first in
          let steps = log.steps[first..<min(first + width, log.steps.count)]
          return (TierFigures.Part(steps, rules)?.load, steps.map(\.longestQueue).max() ?? 0)
        })
    }
    let early = regions.compactMap(\.early)
    headroom =
      early.count == topology.count && topology.count > 1
      ? Headroom(
        offered: early.map(\.arrivals), capacity: early.map(\.capacity),
        shares: traffic.flatMap { traffic in
          guard traffic.clientsMove else { return nil }
          return topology.ids.map { traffic.shares(regions: topology.count, without: $0.index) }
        }) : nil
    commits = (plan.reconciled?.commits ?? []).enumerated().map { number, commit in
      let concerned = topology.ids.filter { commit.region == nil || commit.region == $0 }
      return CommitFigures(
        at: commit.at,
        reached: concerned.map { region in
          let seen = record[region.index].applied.first { $0.revision > number }
          return (topology.name(of: region), seen.map { $0.at - start - commit.at })
        })
    }
  }
}

extension TierFigures.Part {
  /// Nil if no replica was there.
  init?(_ steps: ArraySlice<TierLog.Step>, _ rules: TierRules) {
    let ready = steps.reduce(0) { $0 + $1.ready }
    guard ready > 0 else { return nil }
    let seconds = Double(steps.count) * TierLog.step.seconds
    arrivals = Double(steps.reduce(0) { $0 + $1.arrivals } * rules.sampleFactor) / seconds
    capacity = Double(ready) / 1e9 / rules.serviceTime.seconds / seconds
    utilisation = Double(steps.reduce(0) { $0 + $1.busy }) / Double(ready)
  }
}

/// What clients sent again.
package struct RetryFigures: Sendable, Equatable {
  /// Operations, each counted once, and requests that were sent for one again.
  package let operations: Int
  package let retries: Int
  /// Not sent again: there was no token left, or it had been sent often enough.
  package let denied: Int
  package let exhausted: Int
  /// Attempts for each operation.
  package var amplification: Double {
    operations > 0 ? Double(operations + retries) / Double(operations) : 1
  }

  init(_ retries: Retries) {
    operations = retries.requests
    self.retries = retries.retries
    denied = retries.denied
    exhausted = retries.exhausted
  }
}
