// The load of an app tier when each simulated request stands for many real ones.
//
// A sample arrives in larger bursts than the real load, so queueing it would overstate waiting times. The tier instead adds up the
// work and drains it at the speed of its replicas. Requests pass without waiting while that backlog is short. An overloaded tier
// refuses the share of the requests that exceeds its capacity.

import Simulation

/// The work that a tier has accepted and not done.
struct SampledWork: Sendable {
  /// The longest backlog, in simulated requests. At 90 % utilisation, about 0.1 % of the arrivals find it full.
  private static let burst: Int64 = 30

  /// In nanoseconds of one replica.
  private let cost: Int64
  private var backlog: Int64 = 0
  private var updated: Instant = .zero

  init(_ rules: TierRules) {
    let (cost, overflow) = rules.serviceTime.nanoseconds.multipliedReportingOverflow(
      by: Int64(rules.sampleFactor))
    self.cost = min(overflow ? .max : cost, .max / (Self.burst + 2))
  }

  var isFull: Bool { backlog >= Self.burst * cost }

  mutating func accept() { backlog += cost }

  /// Returns the instant until which the replicas were busy.
  mutating func drain(until now: Instant, replicas: Int) -> Instant {
    defer { updated = now }
    guard replicas > 0 else { return updated }
    let needed = backlog / Int64(replicas)
    let busy = min(needed, (now - updated).nanoseconds)
    backlog = busy == needed ? 0 : backlog - busy * Int64(replicas)
    return updated + Duration(nanoseconds: busy)
  }
}
