// After a partition, a region on a narrow link catches up in about backlog / (bandwidth - load), with every strategy.

import Analysis
import Histories
import Recordings
import Running
import ScenarioFile
import Scenarios
import Simulation
import TestSupport
import Testing

@Suite struct CatchUpTests {
  /// The share of the link that the load takes: 8 records of 5 kB a second, on 125 kB/s.
  private static let load = 0.32

  /// The seconds from the end of the partition until `c` is within ten rows of `a` for good.
  private func catchUpTime(_ strategy: String, transport: String, partition: Int) throws -> Double {
    let text = """
      regions: [a, b, c]
      network: {latency: 40ms, bandwidth: 1Mbps, transport: \(transport)}
      strategy: \(strategy)
      places: [{name: office, near: a, clients: 20}]
      workload: {kind: register, keys: 2000, rate: 8/s, record: 5kB, mix: {write: 100}, sessions: false}
      duration: 50s
      faults: [{at: 3s, for: \(partition)s, isolate: c}]
      """
    var options = RunOptions()
    options.store = .memory
    options.probesRecovery = false
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    let recording = try SimulatedRun(scenario, seed: 1, options).recording
    let healed = recording.load.lowerBound + .seconds(Int64(3 + partition))
    var rows: [Set<Int>] = [[], [], []]
    var lastBehind = healed
    for change in try #require(recording.simulation).rowChanges where change.kind == .put {
      if rows[0].count - rows[2].count > 10 { lastBehind = change.at }
      rows[change.region.index].insert(change.row)
    }
    return (lastBehind - healed).seconds
  }

  /// Each strategy with the multiple of the ideal time that it may take. A log may send one batch twice. Anti-entropy and hints
  /// may send the whole backlog twice.
  private static let strategies: [(String, Double)] = [
    ("{kind: async-primary}", 2), ("{kind: raft, preferred: a}", 2),
    ("{kind: commit-wait, leaders: a}", 2), ("{kind: multi-writer}", 2), ("{kind: chain}", 2),
    ("{kind: crdt}", 3.5), ("{kind: quorum, r: 1, w: 1}", 3.5),
  ]

  /// TCP retransmits 17.9 s after its first loss, which is just after the partition ends.
  @Test(.slow, arguments: strategies, ["datagram", "tcp"])
  func theBacklogDrainsAtTheSpareBandwidth(design: (String, Double), transport: String) throws {
    let ideal = 17 * Self.load / (1 - Self.load)
    let time = try catchUpTime(design.0, transport: transport, partition: 17)
    #expect(time > ideal / 4 && time < ideal * design.1, "\(time) s")
  }

  @Test func aFastLinkDelaysNoRetransmission() throws {
    func retransmissions(_ bandwidth: String) throws -> Int? {
      try simulate(
        """
        regions: [a, b]
        network: {latency: 40ms\(bandwidth)}
        strategy: {kind: async-primary}
        workload: {kind: set, rate: 10/s, mix: {insert: 100}}
        duration: 6s
        faults: [{at: 1s, for: 3s, isolate: b}]
        """
      ).measures.database.tallies.first { $0.name == "retransmissions" }?.count
    }
    let unlimited = try #require(try retransmissions(""))
    #expect(try retransmissions(", bandwidth: 1Gbps") == unlimited)
  }
}
