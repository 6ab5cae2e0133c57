// What a write or a read takes where nothing is lost and nobody else asks: the ways that its protocol needs, and no
// message more. A protocol that is late breaks no guarantee, so no checker sees it.

import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@Suite struct LatencyFloorTests {
  /// One way, in milliseconds: a-b 20, a-c 30, b-c 40. From clients at a, b and c.
  private static let floors: [(strategy: String, writes: [Int], reads: [Int])] = [
    // To the primary and back.
    ("{kind: async-primary}", [0, 40, 60], [0, 40, 60]),
    // And from there to the nearest other region and back.
    ("{kind: async-primary, acknowledge: one}", [40, 80, 100], [0, 40, 60]),
    ("{kind: async-primary, acknowledge: all}", [60, 100, 120], [0, 40, 60]),
    ("{kind: async-primary, reads: session}", [0, 40, 60], [0, 0, 0]),
    // To the leader, from there to a majority, and back.
    ("{kind: raft, preferred: a}", [40, 80, 100], [40, 80, 100]),
    ("{kind: raft, preferred: a, reads: lease}", [40, 80, 100], [0, 40, 60]),
    // To the nearest other region and back; twice where a write first asks for the newest timestamp.
    ("{kind: quorum}", [40, 40, 60], [40, 40, 60]),
    ("{kind: quorum, linearizable: true}", [80, 80, 120], [40, 40, 60]),
    // To the head, along the chain, and from the tail to whoever asked.
    ("{kind: chain}", [90, 120, 90], [60, 80, 0]),
    ("{kind: crdt}", [0, 0, 0], [0, 0, 0]),
    // As raft; a read has the leader log how far it has come.
    ("{kind: commit-wait, shards: 1, clock-uncertainty: 1ms}", [40, 80, 100], [40, 80, 100]),
  ]

  /// The median is within 5 ms, which are for machines, disks and the way of the client to its region.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 3, of: floors.indices))
  func nothingTakesLongerThanItsWay(number: Int) throws {
    let (strategy, writes, reads) = Self.floors[number]
    for (mix, floors) in [("write", writes), ("read", reads)] {
      let text = """
        regions: [a, b, c]
        network:
          latency: 20ms
          links: [{between: [a, c], latency: 30ms}, {between: [b, c], latency: 40ms}]
        strategy: \(strategy)
        workload: {kind: register, keys: 100, clients-per-region: 1, think: 500ms, mix: {\(mix): 1}}
        duration: 30s
        """
      let places = try runScenario(text, .forDecisions).measures.places
      let medians = places.compactMap(\.latency?.service.p50)
      #expect(medians.count == 3)
      for (median, floor) in zip(medians, floors) {
        #expect(
          median >= Double(floor) && median < Double(floor) + 5,
          "\(strategy): \(mix)s take \(medians)")
      }
    }
  }
}
