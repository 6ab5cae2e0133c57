// A swarm scales its runs to the failover that it measured, and gives the cluster time to serve between faults.

import Scenarios
import Simulation
import TestSupport
import Testing

@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct SwarmRhythmTests {
  private func swarm(_ strategy: String, keeping settings: [String] = []) throws -> Swarm {
    let text = """
      regions: [a, b, c]
      strategy: {kind: \(strategy)}
      workload: {kind: register, keys: 3, clients-per-region: 2}
      duration: 8s
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "s.yaml", overrides: settings)[0]
    return Swarm(scenario, keeping: settings)
  }

  @Test(
    .slow,
    arguments: [
      "raft, election-timeout: 1s", "raft, election-timeout: 6s",
      "async-primary, failover: automatic", "quorum",
    ])
  func theClusterServesAtLeastHalfOfTheTime(strategy: String) throws {
    let swarm = try swarm(strategy)
    let shares = try (1...SampleSize.of(quick: 21, full: 101)).compactMap { seed in
      try Runner.run(swarm.scenario(swarm.variation(seed)).scenario, seed: seed, .forDecisions)
        .run.value(of: .availability)
    }.sorted()
    try #require(shares.count > 15)
    #expect(shares[shares.count / 2] >= 0.5, "\(shares)")
  }

  /// A follower of Raft waits between one and two election timeouts, and a vote can split.
  @Test(.slow, arguments: [1.0, 6.0])
  func aRunHasRoomForItsFailovers(timeout: Double) throws {
    let swarm = try swarm("raft, election-timeout: \(Int(timeout))s")
    #expect((20 * timeout...110 * timeout).contains(swarm.duration.seconds))
    for seed in UInt64(1)...30 {
      let drawn = swarm.scenario(swarm.variation(seed)).scenario
      #expect(drawn.duration == swarm.duration && !drawn.faults.isEmpty)
      #expect(RunSize(drawn).mostOperations <= Swarm.mostOperations)
    }
  }

  @Test func aDurationThatWasSetStays() throws {
    let swarm = try swarm("raft", keeping: ["duration=3s"])
    for seed in UInt64(1)...20 {
      let drawn = swarm.scenario(swarm.variation(seed))
      #expect(drawn.scenario.duration == .seconds(3) && !drawn.changes.isEmpty)
    }
  }

  @Test(.slow) func everyEpisodeIsDrawnAndStaysInsideTheFaultModel() throws {
    let swarm = try swarm("raft")
    let variations = (1...60).compactMap { swarm.episodeVariation($0, faultsAlone: true) }
    let faults = variations.map { $0.faults.joined() }
    #expect(faults.contains { $0.contains(/pause: primary}{[^}]*isolate: primary/) })
    #expect(faults.contains { $0.contains(/crash: all}{[^}]*isolate: any/) })
    #expect(variations.contains { swarm.scenario($0).scenario.workload.load.timeout > .seconds(5) })
    for variation in variations.prefix(SampleSize.of(quick: 2, full: 30)) {
      let scenario = swarm.scenario(variation).scenario
      let run = try Runner.run(scenario, seed: variation.seed, .forSearching).run
      #expect(run.verdict == .holds && !run.brokeAssumptions, "\(variation.faults)")
    }
  }
}
