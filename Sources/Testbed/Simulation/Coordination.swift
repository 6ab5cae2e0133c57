// What a request waits for in a healthy system. Scenarios use it to estimate their size and their pool of clients.

/// A strategy whose requests wait for other regions.
package protocol CoordinatingStrategy: Strategy {
  /// - Parameter stated: Returns an option as the scenario has it, or its default.
  func coordination(in topology: Topology, stated: (String) -> Setting?) -> Coordination
}

/// The round trips of reads and writes.
package struct Coordination {
  package enum Leader {
    /// The region that receives the request.
    case local
    case region(Region.ID)
    /// Each region is as likely to lead.
    case any
  }

  package enum Wait {
    /// A round trip to the leader.
    case leader
    /// A round trip to the home of the key, which may be the client's own region.
    case keyHome
    /// The leader's round trip to this number of its nearest peers.
    case peers(Int)
  }

  package let leader: Leader
  package let read: [Wait]
  package let write: [Wait]

  package init(leader: Leader, read: [Wait], write: [Wait]) {
    self.leader = leader
    self.read = read
    self.write = write
  }
}
