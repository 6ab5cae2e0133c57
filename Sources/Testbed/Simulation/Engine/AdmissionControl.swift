// What stands before the regions' servers and has only so much room: an app tier. A request that has come over the
// wire, or a health check, waits until it is admitted or turned away. A world without admission control lets everybody
// in at once, and its events are what they were.
//
// The world knows what waits only by name; what a tier does with it is the tier's own affair
// (Sources/Testbed/Traffic/AppTier.swift).

import Histories

/// What has come to a region and is not yet in its server.
package enum Arrival: Sendable, Hashable {
  /// A client's request; the slot is where the world keeps it.
  case request(Request.ID, slot: Int)
  /// A health check.
  case check(Int64, origin: UInt8)

  /// Whether it is a client's.
  package var isRequest: Bool { if case .request = self { true } else { false } }
}

/// Decides who gets into a server, and when. Each arrival must be admitted, turned away or forgotten, once.
package protocol AdmissionControl: AnyObject {
  /// Something has reached a region that is up.
  func offer(_ arrival: Arrival, at region: Region.ID, _ world: inout World)
  /// An alarm set by `World.setAdmissionAlarm` goes off.
  func alarm(_ token: Int64, at region: Region.ID, _ world: inout World)
  /// A region has stopped. What waited there is gone with it: to be forgotten.
  func crashed(_ region: Region.ID, _ world: inout World)
  /// A region has started, for the first time or again.
  func booted(_ region: Region.ID, _ world: inout World)
  /// An operator orders so many replicas.
  func scale(_ region: Region.ID, to replicas: Int, _ world: inout World)
  /// How many replicas of a region can serve.
  func replicas(of region: Region.ID) -> Int
  /// Something begins or ends to be wrong with a region's app tier.
  func impair(
    _ region: Region.ID, _ impairment: Impairment, by fault: Int, begins: Bool,
    _ world: inout World)
}

extension World {
  mutating func offer(_ arrival: Arrival, at region: Int) {
    admission?.offer(arrival, at: Region.ID(region), &self)
  }

  /// An arrival gets into the region's server.
  package mutating func admit(_ arrival: Arrival, to region: Region.ID) {
    switch arrival {
    case .request(_, let slot): enter(request: slot, at: region.index)
    case .check(let number, let origin):
      answer(check: number, to: origin, from: region.index)
    }
  }

  /// A request is told that there is no room; a health check then has failed, which its checker learns from silence.
  package mutating func turnAway(_ arrival: Arrival, from region: Region.ID) {
    guard case .request(let id, let slot) = arrival else { return }
    requests.discard(slot)
    answer(id, .fail(.overloaded), from: region.index)
  }

  /// An arrival never gets in, and nobody tells.
  package mutating func forget(_ arrival: Arrival) {
    if case .request(_, let slot) = arrival { requests.discard(slot) }
  }

  /// Has the admission control's `alarm` called.
  package mutating func setAdmissionAlarm(_ token: Int64, at region: Region.ID, at instant: Instant)
  {
    queue.schedule(Event(.admission, node: region.raw, payload: token), at: instant.nanoseconds)
  }

  /// An operator orders so many replicas for a region's app tier. It has them once they have started, and
  /// found a machine. Nothing happens in a world without app tiers.
  package mutating func scale(_ region: Region.ID, to replicas: Int) {
    admission?.scale(region, to: replicas, &self)
  }

  /// How many replicas of a region's app tier can serve; 0 in a world without app tiers.
  package func replicas(of region: Region.ID) -> Int { admission?.replicas(of: region) ?? 0 }
}
