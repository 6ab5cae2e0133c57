// Two regions with data, and a third that only votes.

import Histories
import Replication
import Simulation
import Testing

@Suite struct WitnessTests {
  private let fenced: [(String, String)] = [
    ("failover", "automatic"), ("acknowledge", "one"), ("fallback", "1s"), ("lease", "1s"),
    ("heartbeat", "200ms"),
  ]

  @Test func withAWitnessOneOfTwoRegionsGoesOn() throws {
    for lost in 0..<2 {
      let lab = try Lab(AsyncPrimary.self, fenced + [("witness", "r2")], regions: 3)
      #expect(lab.settle().isEmpty)
      #expect(lab.answer(.write(1, 1)) == .done)
      lab.node(lost).crash()
      lab.run(for: .seconds(5))
      #expect(lab.primary == 1 - lost)
      #expect(lab.answer(.write(1, 2), at: 1 - lost) == .done)
      #expect(lab.write(1, 3, at: 2) == .fail(.notServing))
      lab.node(lost).restart()
      #expect(lab.settle(within: .seconds(30)).isEmpty)
      #expect(lab.rows("registers", at: 0) == lab.rows("registers", at: 1))
      #expect(lab.rows("log", at: 2).isEmpty && lab.rows("registers", at: 2).isEmpty)
    }
  }

  @Test func withoutOneNeitherDoes() throws {
    let lab = try Lab(AsyncPrimary.self, fenced, regions: 2)
    #expect(lab.settle().isEmpty)
    lab.node(0).crash()
    lab.run(for: .seconds(10))
    #expect(lab.answer(.write(1, 2), at: 1) != .done)
    #expect(lab.strategy.warnings(in: lab.topology).count == 1)
  }

  /// What the leader committed with the witness alone the other region gets from it.
  @Test(arguments: 0..<5 as Range<UInt64>)
  func aWitnessOfRaftBringsWhatOnlyItHas(seed: UInt64) throws {
    let lab = try Lab(
      Raft.self, ["witness": "r2", "preferred": "r0", "retain": "20"], regions: 3, seed: seed)
    #expect(lab.settle().isEmpty)
    #expect(lab.primary == 0)
    lab.cut([0], [1])
    for value in 0..<10 as Range<Int64> {
      #expect(lab.answer(.insert(1, .integer(value))) == .done)
    }
    lab.node(0).crash()
    lab.run(for: .seconds(12))
    #expect(lab.primary == 1)
    #expect(lab.answer(.read(1, .set), at: 1) == .values((0..<10).map(Datum.integer)))
    for value in 10..<80 as Range<Int64> {
      #expect(lab.answer(.insert(1, .integer(value)), at: 1) == .done)
    }
    lab.heal()
    #expect(lab.settle(within: .seconds(30)).isEmpty)
    #expect(lab.rows("members", at: 0) == lab.rows("members", at: 1))
    #expect(lab.rows("members", at: 0).count == 80 && lab.rows("members", at: 2).isEmpty)
  }

  @Test func aWitnessLeadsNothing() throws {
    let lab = try Lab(AsyncPrimary.self, fenced + [("witness", "r2")], regions: 3)
    #expect(lab.settle().isEmpty)
    #expect(lab.strategy.warnings(in: lab.topology).isEmpty)
    lab.node(2).order(.failOver)
    lab.node(0).crash()
    lab.node(1).crash()
    lab.run(for: .seconds(5))
    #expect(lab.primary == nil)
  }

  @Test func whereItMakesNoSense() {
    let refused: [(settings: KeyValuePairs<String, String>, regions: Int)] = [
      (["witness": "r1", "failover": "automatic"], 2),
      (["witness": "r0", "failover": "automatic"], 3),
      (["witness": "r2"], 3),
      (["witness": "r2", "failover": "automatic", "fencing": "false"], 3),
      (["witness": "r2", "failover": "automatic", "acknowledge": "2"], 3),
    ]
    for (settings, regions) in refused {
      #expect(throws: OptionsRefused.self) {
        try Lab(AsyncPrimary.self, settings, regions: regions)
      }
    }
  }
}
