// What the engine and the analysis know of a strategy whose keys move between regions as members join and leave.

import Histories

/// A strategy whose replicas are `RingReplica`s. Every running region receives an operator's changes of members.
package protocol RingStrategy: Strategy {
  /// Why its members cannot change under its options; nil if they can.
  var objectionToMemberChange: String? { get }
  /// The regions in the ring at the start, a bit each.
  var initialMembers: UInt64 { get }
  /// The regions that hold a key if the ring has all regions but some.
  func homes(of key: Key, without departed: [Region.ID]) -> [Region.ID]
}

package protocol RingReplica {
  /// The members after the last completed change, a bit each.
  var ringMembers: UInt64 { get }
}

extension World {
  /// The regions outside the ring. Nil if the strategy has none.
  package var regionsOutsideRing: [Region.ID]? {
    guard cluster.hasRing else { return nil }
    let replicas = survivors.compactMap { cluster.replica($0.index) as? any RingReplica }
    return replicas.first.map { replica in topology.ids.filter { replica.ringMembers & $0.bit == 0 }
    }
  }

  /// All changes of members that operators have ordered so far.
  @usableFromInline var memberOrders: [Command] { faults.memberOrders }
}
