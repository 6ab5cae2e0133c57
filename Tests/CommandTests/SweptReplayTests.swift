// The short replay command of a swarm, and colour in a terminal.

import TestSupport
import Testing

@Suite struct SweptReplayTests {
  private static let lossy = """
    regions: [a, b, c]
    strategy: {kind: async-primary, failover: automatic, fencing: false, lease: 500ms, heartbeat: 100ms}
    workload: {kind: set, keys: 1, clients-per-region: 1, think: 100ms}
    duration: 3s
    """

  @Test(.slow) func aReferenceToTheFileGivesTheSweptRun() throws {
    let folder = try Workspace(["s.yaml": Self.lossy])
    let sweep = try folder.run(
      "splitbrain sweep s.yaml --swarm --seeds 6 --store memory --out s.db --color always")
    #expect(sweep.output.contains("\u{1b}[31m✗ "))
    let swept = try folder.run(
      "splitbrain results s.db --sql 'SELECT digest FROM runs WHERE seed = 2' --format json")
    let again = try folder.run("splitbrain run s.yaml --set @s.db:2 --seed 2 --format json")
    #expect(again.json("digest") == swept.json("digest"))
    #expect(try folder.run("splitbrain results s.db --replay 2").output.contains("faults=["))
    #expect(try !folder.run("splitbrain results s.db").output.contains("\u{1b}"))
    for setting in ["@s.db:9", "@s.db", "@none.db:1"] {
      let refused = try folder.run("splitbrain run s.yaml --set \(setting)")
      #expect([64, 65].contains(refused.status) && refused.errors.contains(".db"), "\(setting)")
    }
  }
}
