// The round trips of the strategies whose leader commits with a majority.

import Simulation

extension Coordination {
  /// Who must answer a read.
  enum Reader { case ownRegion, leader, majority }

  init(reader: Reader, preferred: Setting? = nil, members: Setting? = nil, in topology: Topology) {
    let voters = if case .list(let names) = members?.content { names.count } else { topology.count }
    let commit: [Wait] = [.leader, .peers(voters / 2)]
    self.init(
      leader: preferred?.scalarText.flatMap(topology.region).map { .region($0) } ?? .any,
      read: reader == .majority ? commit : reader == .leader ? [.leader] : [], write: commit)
  }
}
