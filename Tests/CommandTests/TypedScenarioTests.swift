// A typed scenario runs as the file that a user would write for it.

import Splitbrain
import TestSupport
import Testing

@Suite struct TypedScenarioTests {
  @Test(.slow, arguments: 1...SampleSize.of(quick: UInt64(4), full: 200))
  func hasTheDigestOfItsYAML(seed: UInt64) async throws {
    var random = Random(seed: seed)
    let n = Int(random.next() % 40) + 10
    let (time, region) = (Duration.milliseconds(Int64(n)), random.pick(["us", "eu", "ap"]))
    let strategy: (StrategySetting, String) = random.pick([
      (.raft(heartbeat: time, preVote: false), "kind: raft, pre-vote: false, heartbeat: \(n)ms"),
      (.crdt(counter: .none, lag: .init(time)), "kind: crdt, lag: \(n)ms, counter: none"),
      (.quorum(n: 3, r: 1, w: "all"), "kind: quorum, w: all, r: 1, n: 3"),
      (
        .asyncPrimary(failover: .automatic, primary: region),
        "kind: async-primary, primary: \(region), failover: automatic"
      ),
      (.preset(.auroraGlobalDatabase), "preset: aurora-global-database"),
    ])
    let workload: (WorkloadSetting, String) = random.pick([
      (.register(keys: n, rate: .perSecond(20.5)), "kind: register, rate: 20.5/s, keys: \(n)"),
      (
        .register(mix: ["write": 3, "read": 1], think: time * 5),
        "think: \(5 * n)ms, mix: {write: 3, read: 1}"
      ),
      (
        .register(rate: .perSecond(30), record: .kilobytes(2), retries: .init(attempts: 2)),
        "record: 2kB, retries: {attempts: 2}, rate: 30/s"
      ),
    ])
    let fault: (FaultSetting, String) = random.pick([
      (.isolate("any", at: time, for: .seconds(1)), "at: \(n)ms, for: 1s, isolate: any"),
      (.lose(.percent(Int64(n)), at: .zero, for: .seconds(1)), "at: 0s, for: 1s, lose: \(n)%"),
      (
        .crash([region], every: .seconds(1), for: time),
        "every: 1s, for: \(n)ms, crash: [\(region)]"
      ),
      (.partition(.halves, at: time), "at: \(n)ms, partition: halves"),
      (
        .delay(.init(min: time, max: .seconds(1)), at: time),
        "at: \(n)ms, delay: {min: \(n)ms, max: 1s}"
      ),
    ])
    var typed = try Scenario(
      regions: ["us", "eu", "ap"], strategy: strategy.0, duration: .seconds(2), faults: [fault.0],
      network: .init(bandwidth: .megabitsPerSecond(1.5), latency: .milliseconds(20)),
      workload: workload.0)
    typed.seed = seed
    let text = """
      seed: \(seed)
      duration: 2s
      regions: [us, eu, ap]
      network: {latency: 20ms, bandwidth: 1500kbps}
      workload: {\(workload.1)}
      strategy: {\(strategy.1)}
      faults: [{\(fault.1)}]
      """
    let digest = try await typed.run().digest
    for yaml in [text, typed.yaml] {
      #expect(
        try await Scenario.load(yaml.utf8, file: "s.yaml")[0].run().digest == digest, "\(yaml)")
    }
  }

  @Test func writesOnlyWhatIsGiven() throws {
    let scenario = try Scenario(name: "null", regions: ["us"], strategy: .crdt(counter: .none))
    #expect(
      scenario.yaml == "name: \"null\"\nregions: [us]\nstrategy: {kind: crdt, counter: none}\n")
    let other = try scenario.with(strategy: .raft(), network: .init(scale: 0.5), seed: 7)
    #expect(
      other.seed == 7 && other.yaml.contains("strategy: {kind: raft}\nnetwork: {scale: 0.5}"))
  }

  @Test func errorsNameTheCaller() {
    let error = #expect(throws: ScenarioError.self) {
      try Scenario(regions: ["us"], strategy: .raft(), workload: .sql(schema: "missing.sql"))
    }
    #expect(error?.lines.first?.hasPrefix("\(#fileID):\(#line - 3):") == true, "\(error as Any)")
  }
}
