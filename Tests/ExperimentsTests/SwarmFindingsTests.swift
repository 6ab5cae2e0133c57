// Swarms: chains of failovers, and the separation of findings by the fault model.

import Checking
import Reports
import Scenarios
import TestSupport
import Testing

@testable import Experiments
@testable import Running
@testable import ScenarioFile
@testable import Simulation

@Suite struct SwarmFindingsTests {
  private static let lagging = Array(
    """
    regions: [a, b, c]
    strategy: {kind: async-primary, failover: automatic, lease: 500ms, heartbeat: 100ms, lag: 500ms}
    workload: {kind: set, keys: 1, clients-per-region: 1, think: 100ms, mix: {insert: 100}}
    duration: 4s
    """.utf8)
  private static let forced = "faults=[{at: 1s, for: 2s, isolate: a}, {at: 1s, fail-over: b}]"
  private static let crash = "faults=[{at: 1s, for: 2s, crash: a}]"

  /// Returns the results of a swarm that drew these faults, with seeds from 1.
  private func results(_ faults: String...) throws -> ResultsFile {
    let scenarios = try Scenario.load(Self.lagging, file: "s.yaml")
    let file = try ResultsFile(
      creating: Scratch.path(),
      SweepPlan(
        scenarios, file: "s.yaml", settings: [], search: .swarm, tool: "1", sample: "1",
        firstSeed: 1, seeds: faults.count))
    for (seed, drawn) in zip(UInt64(1)..., faults) {
      let run = try Runner.run(
        scenarios[0].changed(by: drawn.split(separator: "\n").map(String.init)), seed: seed,
        .forSearching
      ).run
      try file.add(RunRecord(run, drawn: [drawn]))
    }
    return file
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 3,
      of: [
        ("holds", crash, false), ("holds", forced, true), ("violated", crash, true),
      ]))
  func aGuaranteeThatMustHoldIsEnforcedInsideTheFaultModel(
    expected: String, faults: String, passes: Bool
  ) throws {
    let scenario = try Scenario.load(Self.lagging, file: "s.yaml")[0]
      .changed(by: ["expect={no-lost-writes: \(expected)}"])
    let swarm = Swarm(scenario)
    let drawn = swarm.scenario(swarm.variation(1, faultsAlone: true)).changes.prefix(2) + [faults]
    let run = try Runner.run(scenario.changed(by: Array(drawn)), seed: 3, .forSearching).run
    #expect(run.measures.lostAcknowledgedWrites > 0)
    #expect(RunRecord(run, drawn: Array(drawn)).isAsExpected == passes)
  }

  @Test func onlyADrawnFaultExcusesAnExpectation() throws {
    func report(_ settings: String) throws -> (verdict: Validity, text: String) {
      let report = try ResultsReport(
        results("random-faults=true\nexpect={no-lost-writes: holds}\n" + settings))
      return (report.verdict, try report.document().text(TextStyle()))
    }
    let own = try report("machine.durability=before-sync\n" + Self.crash)
    #expect(own.verdict == .violated && own.text.contains("excuses no rule"), "\(own.text)")
    let drawn = try report(Self.forced)
    #expect(
      drawn.verdict == .unknown
        && drawn.text.contains("1 of 1 run does not count, because an operator"),
      "\(drawn.text)")
  }

  @Test(.slow) func aSwarmDrawsFaultsThatTheStrategyFeelsAndABoundedLoad() throws {
    func kinds(_ strategy: String) throws -> Set<String> {
      let swarm = try swarm("kind: \(strategy)")
      let drawn = (1...400).map { swarm.scenario(swarm.variation($0)).scenario }
      #expect(
        drawn.allSatisfy {
          !$0.faults.isEmpty && RunSize($0).mostOperations <= Swarm.mostOperations
        })
      return Set(drawn.flatMap(\.faults).map { $0.isPermanent ? "permanent" : $0.kind })
    }
    let raft = try kinds("raft")
    #expect(
      raft.isSuperset(of: [
        "permanent", "gray", "restore", "stall-disk", "promote", "remove-member",
      ]))
    #expect(raft.isDisjoint(with: ["move-tablet", "fail-over"]))
    #expect(
      try kinds("quorum").intersection(["move-tablet", "promote", "clock-step"]) == ["clock-step"])
    #expect(try kinds("commit-wait").contains("move-tablet"))
  }

  @Test(
    .slow,
    arguments: [
      "workload={keys: 5}", "clocks={skew: 0s}", "machine.sync=1ms", "network.latency=3ms",
    ])
  func aSwarmKeepsWhatWasSet(setting: String) throws {
    let scenario = try Scenario.load(Self.lagging, file: "s.yaml", overrides: [setting])[0]
    let swarm = Swarm(scenario, keeping: [setting])
    let section = String(setting.prefix(while: \.isLetter))
    for seed in UInt64(1)...20 {
      #expect(
        swarm.scenario(swarm.variation(seed)).scenario.source[section]?.flow
          == scenario.source[section]?.flow)
    }
  }

  @Test func findingsInsideTheFaultModelComeFirst() throws {
    let file = try results(Self.forced, Self.forced, Self.crash)
    let losses = try file.breaks().filter { $0.way.check == "no-lost-writes" }
    #expect(losses.map(\.way.isOutsideFaultModel) == [false, true])
    #expect(losses.map(\.runs) == [1, 2] && losses.map(\.seed) == [3, 1])
    let parts = try ResultsReport(file).document().text(TextStyle(showsDetails: true)).split(
      separator: "Violations outside")
    try #require(parts.count == 2)
    #expect(parts[0].contains("Violations inside") && parts[0].contains(":3' --seed 3"))
    #expect(!parts[0].contains("seed 1") && parts[1].contains("seed 1"))
  }

  @Test func aFindingThatMovesInsideTheFaultModelIsNew() throws {
    let old = try results(Self.forced)
    let text = try ResultsReport(old).document().text(TextStyle(showsDetails: true))
    #expect(text.contains("No violations inside") && !text.contains("(fails the sweep)"), "\(text)")
    let since = try ResultsReport(results(Self.forced, Self.crash), since: old).document().text(
      TextStyle(showsDetails: true))
    #expect(since.contains(/new +no-lost-writes.*seed 2/), "\(since)")
    #expect(since.contains(/known +no-lost-writes.*seed 1/), "\(since)")
  }

  @Test func aFailedSweepNamesARunInsideTheFaultModel() throws {
    let file = try results(Self.forced, Self.crash)
    _ = try file.rows("UPDATE runs SET outcome = 'violated'")
    _ = try file.rows(
      "UPDATE checks SET basis = 'promised', outcome = 'violated' WHERE name = 'no-lost-writes'")
    #expect(try file.firstBad()?.seed == 2)
    // A promise that a broken assumption does not waive is a finding inside the fault model.
    let losses = try file.breaks().filter { $0.way.check == "no-lost-writes" }
    #expect(losses.count == 1 && !losses[0].way.isOutsideFaultModel && losses[0].seed == 2)
    let text = try ResultsReport(file).document().text(TextStyle(showsDetails: true))
    #expect(!text.contains("seed 1\n  replay") && text.ranges(of: "replay: ").count == 1)
  }

  private func swarm(_ strategy: String) throws -> Swarm {
    let text = """
      regions: [a, b, c]
      network: {latency: 20ms}
      strategy: {\(strategy)}
      workload: {kind: set, keys: 1, clients-per-region: 2, think: 100ms}
      duration: 8s
      """
    return Swarm(try Scenario.load(Array(text.utf8), file: "s.yaml")[0])
  }

  private func chains(of swarm: Swarm) -> [Variation] {
    (1...1_000).map { swarm.variation($0, faultsAlone: true) }
      .filter { $0.faults.contains { $0.contains("repeat: true") } }
  }

  /// Figure 8 of the Raft paper: an entry of an older term is on a majority, and is still overwritten.
  @Test(.slow) func chainsOfFailoversFindACommitByCounting() throws {
    let raft = "kind: raft, batch: 1, heartbeat: 50ms, election-timeout: 300ms"
    let (buggy, sound) = (try swarm("\(raft), variant: commit-by-counting"), try swarm(raft))
    func run(_ swarm: Swarm, _ variation: Variation) throws -> Run {
      try Runner.run(swarm.scenario(variation).scenario, seed: variation.seed, .forSearching).run
    }
    let found = try #require(
      try chains(of: buggy).first { try run(buggy, $0).measures.lostAcknowledgedWrites > 0 })
    let twin = try run(sound, found)
    #expect(!twin.brokeAssumptions && !twin.breaksUnexpectedly)
    #expect(twin.measures.lostAcknowledgedWrites == 0)
  }

  @Test(.slow) func onlyStrategiesWithElectionsGetChains() throws {
    #expect(try chains(of: swarm("kind: crdt")).isEmpty)
    #expect(try !chains(of: swarm("kind: async-primary, failover: automatic")).isEmpty)
  }

  @Test func aGuideDrawsChainsToo() throws {
    var guide = Guide(try swarm("kind: raft"))
    _ = guide.variation(1)
    guide.learn(Coverage("5000 1 1000 0 1"), of: 1)
    let faults = (2...101).map { guide.variation($0).faults.joined() }
    #expect((10...30).contains(faults.count { $0.contains("repeat: true") }))
  }

  /// Returns the positions of the packets that a `cut-after` fault drops. A packet is a sender, a receiver and a label.
  private func dropped(_ options: String, _ packets: [(Int, Int, String)], seed: UInt64 = 1) throws
    -> [Int]
  {
    let topology = Topology(["a", "b", "c"])
    let text = "{cut-after: vote, silence: receiver, \(options)}"
    let setting = try #require(SettingParser.parse(Array(text.utf8), Problems()))
    var options = Options(setting, topology: topology, problems: Problems())
    var rule = CutAfterMessage.Rule(fault: CutAfterMessage(&options), regions: 3)
    var random = Random(seed: seed)
    return packets.indices.filter { place in
      let (from, to, label) = packets[place]
      let link = topology.link(from: Region.ID(from), to: Region.ID(to))
      return rule.judge(Packet(link: link, sentAt: .zero, bytes: 1, label: label), &random) == .drop
    }
  }

  @Test func aRepeatedCutMovesToEachReceiver() throws {
    let packets = [
      (1, 0, "vote"), (0, 1, "append"), (0, 2, "vote"), (2, 1, "append"), (1, 2, "vote"),
      (2, 1, "append"), (0, 1, "append"),
    ]
    #expect(try dropped("repeat: true", packets) == [1, 2, 5])
    #expect(try dropped("repeat: false", packets) == [1, 2, 6])
  }

  @Test func aGraceLetsUpToThatManyMessagesPass() throws {
    let packets = [(1, 0, "vote")] + Array(repeating: (0, 1, "append"), count: 8)
    let passed = try (1...200).map { try 8 - dropped("grace: 5", packets, seed: $0).count }
    #expect(Set(passed) == Set(0...5))
  }
}
