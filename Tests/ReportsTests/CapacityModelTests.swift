// Draws servers and designs with each kind of bottleneck. The estimate from a light run must name it, and agree with its closed form
// and with runs below and above that rate.

import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@testable import Experiments

@Suite struct CapacityModelTests {
  enum Limit: CaseIterable { case cores, disk, locks, link, window, messages, appTier }

  private func draw(_ limit: Limit, _ random: inout Random)
    -> (settings: String, bottleneck: Bottleneck, rate: ClosedRange<Double>)
  {
    func near(_ rate: Double) -> ClosedRange<Double> { 0.85 * rate...1.05 * rate }
    let primary = "strategy: {kind: async-primary"
    let writes = "workload: {kind: register, sessions: false, mix: {write: 1}, timeout: 20s, keys:"
    switch limit {
    case .cores:
      let (cores, time) = (random.pick([1, 2, 8]), random.pick([4, 10]))
      return (
        "regions: [a]\nmachine: {cores: \(cores), write: \(time)ms, sync: 0s}\n\(primary)}\n\(writes) 1000}",
        .cpu(region: "a"), near(1_000 * Double(cores) / Double(time))
      )
    case .messages:
      // A write is an append and its response at both servers. Up to 16 messages share one cost.
      let cores: Int = random.pick([1, 2])
      let batch: Int = random.pick([1, 1_000])
      let time: Int = batch == 1 ? 2 : 16
      return (
        "regions: [a, b]\nmachine: {cores: \(cores), message: \(time)ms, sync: 0s, largest-batch: \(batch)}\n"
          + "places: [{name: office, near: a}]\n\(primary), heartbeat: 5s, lease: 10s}\n\(writes) 1000}",
        .cpu(region: "a"), near(500 * Double(cores * min(16, batch)) / Double(time))
      )
    case .appTier:
      let replicas: Int = random.pick([2, 8])
      let rate: Int = random.pick([25, 100])
      return (
        "regions: [a]\ncapacity: {replicas: \(replicas), rate: \(rate)/s}\n\(primary)}\n\(writes) 1000}",
        .appTier, near(Double(replicas * rate))
      )
    case .disk:
      let (batch, sync) = (random.pick([8, 16]), random.pick([10, 20]))
      return (
        "regions: [a]\nmachine: {largest-batch: \(batch), sync: \(sync)ms}\n\(primary)}\n\(writes) 1000}",
        .disk(region: "a"), near(1_000 * Double(batch) / Double(sync))
      )
    case .locks:
      let (keys, latency) = (random.pick([10, 40]), random.pick([20, 50]))
      return (
        "regions: [a, b]\nnetwork: {latency: \(latency)ms}\n\(primary), acknowledge: one, row-locks: true}\n\(writes) \(keys)}",
        .locks(region: "a"), near(500 * Double(keys) / Double(latency))
      )
    case .link:
      let megabits = random.pick([20, 50])
      return (
        "regions: [a, b]\nnetwork: {latency: 5ms, bandwidth: \(megabits)Mbps}\n\(primary)}\n\(writes) 1000, record: 10kB}",
        .link(from: "a", to: "b"), near(Double(megabits) * 12.5)
      )
    case .window:
      // The window has 16 messages of `batch` entries.
      let (batch, latency) = (random.pick([2, 4]), random.pick([20, 50]))
      return (
        "regions: [a, b]\nnetwork: {latency: \(latency)ms}\n\(primary), batch: \(batch)}\n\(writes) 1000}",
        .window(from: "a", to: "b"), near(500 * Double(16 * batch) / Double(latency))
      )
    }
  }

  @Test(.slow, arguments: Limit.allCases, 0..<SampleSize.of(quick: UInt64(1), full: 10))
  func theEstimateAgreesWithRuns(limit: Limit, seed: UInt64) throws {
    var random = Random(seed: seed, stream: "capacity")
    let (settings, bottleneck, expected) = draw(limit, &random)
    let test = try LoadTest(loadFirst(settings), losing: nil, primaries: [])
    func load(at rate: Double, seconds: Double) throws -> SteadyLoad {
      try #require(
        test.run(rate: rate, seconds: seconds, failover: .seconds(5), drain: 5, seed: seed).load)
    }
    let light = expected.upperBound / 5
    let ceiling = try load(at: light, seconds: 600 / light).pressure.ceiling
    #expect(ceiling.bottleneck == bottleneck, "\(settings)")
    try #require(expected.contains(ceiling.perSecond), "\(ceiling)\n\(settings)")
    guard SampleSize.includesSlowTests else { return }
    for share in [0.75, 1.3] {
      let load = try load(at: share * ceiling.perSecond, seconds: 10)
      let grows = load.queue.isOverloaded || load.lagRise > 0.5
      #expect(grows == (share > 1), "at \(share) of \(ceiling)\n\(settings)")
    }
  }

  /// The estimate has no closed form here, so runs on both sides of it are the reference.
  @Test(.slow, arguments: 0..<SampleSize.of(quick: UInt64(8), full: 80))
  func runsServeTheEstimatedRateAndNoMore(seed: UInt64) throws {
    var random: Random = Random(seed: seed, stream: "machines")
    let strategies: [String] = [
      "quorum", "async-primary", "raft, preferred: a", "crdt", "chain", "multi-writer",
      "certification", "async-primary, acknowledge: all",
    ]
    let cores: Int = random.pick([1, 2, 4])
    let request: Int = cores * random.pick([20, 1_000])
    let batch: Int = random.pick([1, 64, 1_000])
    let message: Int = cores * random.pick([100, 200]) * min(16, batch)
    let tier: String = random.pick(["", "", "capacity: {replicas: 8, rate: 40/s}"])
    let text: String = """
      regions: [a, b, c]
      network: {latency: 10ms}
      machine: {cores: \(cores), read: \(request)us, write: \(request)us, message: \(message)us,
        sync: 0s, largest-batch: \(batch)}
      strategy: {kind: \(strategies[Int(seed) % strategies.count])}
      workload: {kind: register, keys: 100000, sessions: false, timeout: 5s}
      \(tier)
      """
    let test: LoadTest = try LoadTest(loadFirst(text), losing: nil, primaries: [])
    func load(at rate: Double, seconds: Double) throws -> SteadyLoad {
      try #require(
        test.run(rate: rate, seconds: seconds, failover: .seconds(10), drain: 5, seed: seed).load)
    }
    let ceiling: Double = try load(at: 100, seconds: 10).pressure.ceiling.perSecond
    try #require(ceiling < 20_000, "\(text)")
    for share in [0.7, 1.4] {
      let load: SteadyLoad = try load(at: share * ceiling, seconds: 4)
      let grows: Bool = load.queue.isOverloaded || load.lagRise > 0.3 || load.served < 0.99
      #expect(grows == (share > 1), "at \(share) of \(ceiling)\n\(text)")
    }
  }

  /// The standby needs 5 ms for every second request, long after the request.
  @Test(arguments: SampleSize.cases(oneIn: 2, of: ["20s", "5m"]))
  func laggingWorkCounts(lag: String) throws {
    let text: String = """
      regions: [a, b]
      machine: {apply: 5ms}
      strategy: {kind: async-primary, lag: \(lag)}
      workload: {kind: register, keys: 1000, mix: {read: 1, write: 1}}
      """
    let test: LoadTest = try LoadTest(loadFirst(text), losing: nil, primaries: [])
    let load: SteadyLoad = try #require(
      test.run(rate: 100, seconds: 6, failover: .zero, drain: 1, seed: 1).load)
    #expect(abs(load.pressure.cpuPerRequest.total.seconds / 0.0025 - 1) < 0.15)
    #expect(abs(load.pressure.ceiling.perSecond / 400 - 1) < 0.15)
  }

  #if SQL
    @Test(.slow, arguments: [2, 5])
    func locksShowTheShareOfASQLRow(rows: Int) throws {
      let values: String = (1...rows).map { "(\($0), 0)" }.joined(separator: ", ")
      let text: String = """
        regions: [a, b]
        network: {latency: 50ms}
        strategy: {kind: async-primary, acknowledge: one, row-locks: true}
        workload:
          kind: sql
          schema: CREATE TABLE t (id integer PRIMARY KEY, v integer)
          data: INSERT INTO t VALUES \(values)
          transactions:
            - {name: bump, params: {id: {range: [1, \(rows)]}}, sql: "UPDATE t SET v = v + 1 WHERE id = :id"}
        """
      let test: LoadTest = try LoadTest(loadFirst(text), losing: nil, primaries: [])
      let load: SteadyLoad = try #require(
        test.run(rate: 5 * Double(rows), seconds: 60, failover: .zero, drain: 5, seed: 1).load)
      #expect(abs((load.pressure.hottestKeyShare ?? 0) * Double(rows) - 1) < 0.2)
      #expect(load.pressure.bottleneck == .locks(region: "a", table: "t"))
    }
  #endif

  /// Three servers answer 500 reads a second each. Under Raft, the messages of a read take a part of that.
  @Test(
    .slow,
    arguments: [
      ("preset: cassandra-quorum, r: one", 1_500.0, "own region"),
      ("preset: cassandra-quorum", 750, "2 replicas"), ("kind: quorum", 500, "3 replicas"),
      ("kind: raft, reads: leader, preferred: a", 500, "a"), ("kind: raft", 1_400, "own region"),
    ])
  func aReadCostsOnlyTheServersThatExecuteIt(strategy: String, rate: Double, servers: String) throws
  {
    let text = """
      regions: [a, b, c]
      network: {latency: 5ms}
      machine: {cpu: 2ms}
      strategy: {\(strategy)}
      workload: {kind: register, keys: 1000, mix: {read: 1}, sessions: false}
      """
    let test = try LoadTest(loadFirst(text), losing: nil, primaries: [])
    let load = try test.run(rate: 100, seconds: 20, failover: .seconds(10), drain: 1, seed: 1).load
    #expect(abs((load?.pressure.ceiling.perSecond ?? 0) / rate - 1) < 0.07)
    #expect(load?.pressure.readServers == servers)
  }
}
