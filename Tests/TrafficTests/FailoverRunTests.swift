// Whole runs: a failover by DNS against its closed form, the mix of caches in it, and that runs without
// places are what they were.

import Histories
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile
@testable import Traffic

@Suite struct FailoverRunTests {
  /// Clients at two places, a region that fails at 40 s, Route 53 with fast checks.
  private func failover(_ traffic: String, clients: Int = 30, duration: Int = 240) -> String {
    """
    regions: [us-east-1, eu-west-1]
    network: {preset: aws}
    strategy: {kind: crdt}
    places:
      - {name: london, near: eu-west-2, clients: \(clients), access: 8ms}
      - {name: nairobi, latitude: -1.29, longitude: 36.82, clients: \(clients), access: 20ms}
    traffic:
      provider: route53
      policy: failover
      health-check: {interval: 10s}
      \(traffic)
    workload: {kind: register, keys: 5, think: 500ms, timeout: 500ms}
    duration: \(duration)s
    faults: [{at: 40s, outage: us-east-1}]
    """
  }

  /// Detection + propagation + time to live, within 5 % of when the last client that honours records
  /// moves; the mean client moves after half a time to live.
  @Test(.slow, arguments: [(60, 160), (10, 110)])
  func theClosedForm(timeToLive: Int, duration: Int) throws {
    var (whole, half, sum, writing) = (0.0, 0.0, 0.0, 0.0)
    let seeds: ClosedRange<UInt64> = 1...4
    for seed in seeds {
      let run = try runScenario(failover("ttl: \(timeToLive)s", duration: duration), seed: seed)
      let episode = try #require(run.measures.traffic?.episodes.first)
      let moved = try #require(episode.honouring)
      #expect(moved.clients == 60 && moved.never == 0)
      let fault = try #require(episode.fault).at
      let switched = try #require(episode.switched)
      #expect(switched - episode.detected == .seconds(5))
      #expect(fault == .seconds(40))
      whole += try #require(moved.last).seconds / 4
      half += try #require(moved.half).seconds / 4
      writing += try #require(run.measures.recovery.times?.last).seconds / 4
      sum += try #require(episode.predicted).sum.seconds / 4
    }
    var health = Provider.route53.health
    health.interval = .seconds(10)
    let base = (health.meanDetection + health.propagation).seconds
    #expect(abs(sum - base - Double(timeToLive)) < 1e-6)
    #expect(abs(whole / sum - 1) < 0.05, "\(whole) of \(sum)")
    // And could write from then on.
    #expect(abs(writing / sum - 1) < 0.05, "\(writing) of \(sum)")
    // A client asks about every half second: that much later than its copy ran out.
    let middle = base + Double(timeToLive) / 2 + 0.5
    #expect(abs(half / middle - 1) < 0.05, "\(half) of \(middle)")
  }

  /// The last of few clients and of many that honour records can write again after detection, propagation and time to
  /// live, within 5 % on average. Of n clients the last looked the name up when 1 / (n + 1) of the time to live was over.
  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 4,
      of: [
        (clients: 5, seeds: 30), (clients: 20, seeds: 30), (clients: 80, seeds: 6),
        (clients: 320, seeds: 4),
      ]))
  func theLastOfAnyNumberOfClients(clients: Int, seeds: Int) throws {
    var (last, sum) = (0.0, 0.0)
    for seed in 1...UInt64(seeds) {
      let run = try runScenario(
        """
        regions: [us-east-1, eu-west-1]
        network: {preset: aws}
        strategy: {kind: crdt}
        places: [{name: london, near: eu-west-2, clients: \(clients), access: 8ms}]
        traffic: {provider: route53, policy: failover, ttl: 60s}
        workload: {kind: register, keys: 5, think: 1s, timeout: 500ms, mix: {read: 0, write: 100}}
        duration: 220s
        faults: [{at: 5s, outage: us-east-1}]
        """, seed: seed)
      last += try #require(run.measures.recovery.times?.last).seconds
      sum += try #require(run.measures.traffic?.episodes.first?.predicted).sum.seconds
      sum -= 60 / Double(clients + 1)
    }
    #expect(abs(last / sum - 1) < 0.05, "\(last / Double(seeds)) of \(sum / Double(seeds)) s")
  }

  /// Of a mix of caches the recovery time is the quantile that the mix has: a copy of age anywhere between nothing and
  /// its time to live when the records change, so 95 of 100 clients are back when
  /// 0.8 * min(1, t / 60) + 0.2 * min(1, t / 300) = 0.95.
  @Test(.slow) func theQuantileOfAMix() throws {
    var (times, detected) = (0.0, 0.0)
    for seed in 1...6 as ClosedRange<UInt64> {
      let run = try runScenario(
        """
        regions: [us-east-1, eu-west-1]
        network: {preset: aws}
        strategy: {kind: crdt}
        places: [{name: london, near: eu-west-2, clients: 100, access: 8ms}]
        traffic:
          provider: route53
          policy: failover
          ttl: 60s
          caches: [{share: 80%, kind: honours}, {share: 20%, kind: extends, floor: 300s}]
        workload: {kind: register, keys: 5, think: 2s, timeout: 500ms, mix: {read: 0, write: 100}}
        duration: 420s
        faults: [{at: 5s, outage: us-east-1}]
        """, seed: seed)
      times += Double(try #require(run.measures.amount(of: .rto))) / 6e9
      let episode = try #require(run.measures.traffic?.episodes.first)
      let (fault, switched) = (try #require(episode.fault).at, try #require(episode.switched))
      detected += (switched - fault).seconds / 6
    }
    let expected = detected + 225
    #expect(abs(times / expected - 1) < 0.05, "\(times) of \(expected) s")
  }

  /// With a time to live of an hour some clients are lucky and most wait for it: no recovery in five minutes.
  @Test(.slow) func aLongTimeToLiveIsALongRecovery() throws {
    for (timeToLive, isKept) in [("1h", false), ("60s", true)] {
      let text = """
        regions: [us-east-1, us-west-2, eu-west-1]
        network: {preset: aws}
        strategy: {kind: raft}
        places: [{name: london, near: eu-west-2, clients: 20}]
        traffic: {provider: route53, policy: failover, ttl: \(timeToLive)}
        workload: {kind: register, keys: 5, think: 5s, timeout: 1s}
        duration: 15m
        faults: [{at: 40s, outage: us-east-1}]
        requirements: {rto: 5m}
        """
      let scenario = try Scenario.load(
        Array(text.utf8), file: "ttl.yaml", catalog: .standard)[0]
      let sample = Sample(try Runner.run(scenario, seed: 1).run)
      #expect((scenario.requirements[0].judge(sample) == .holds) == isKept, "\(timeToLive)")
    }
  }

  /// Who keeps a record for ever never moves; a run-time's 30 s come on top; the mix is what was
  /// asked for.
  @Test(.slow) func theMix() throws {
    let caches = """
      caches: [{share: 50%, kind: honours}, {share: 20%, kind: jvm}, {share: 20%, kind: forever},
          {share: 10%, kind: kept-connection}]
        ttl: 20s
      """
    let run = try runScenario(failover(caches))
    let traffic = try #require(run.measures.traffic)
    #expect(traffic.kinds.map(\.clients) == [30, 12, 12, 6])
    let episode = try #require(traffic.episodes.first)
    let switched = try #require(episode.switched) - (try #require(episode.fault).at)
    func moves(_ kind: String) throws -> ClientTimes {
      try #require(episode.moves.first { $0.kind == kind }).moved
    }
    #expect(try moves("forever").never == 12)
    #expect(episode.everyone.never == 12)
    // A request that is under way when a copy runs out holds its client up for a time-out and a pause.
    let slack = Duration.seconds(10)
    #expect(try #require(try moves("honours").last) <= switched + .seconds(20) + slack)
    #expect(try #require(try moves("jvm").last) <= switched + .seconds(50) + slack)
    #expect(try #require(try moves("jvm").last) > switched + .seconds(20))
    // Those that never moved are the share that is still sent to the dead region in the end.
    let dead = try #require(traffic.series.first { $0.region == "us-east-1" }).shares
    #expect(dead.first == 1)
    #expect(dead.last == 0.2)
    // And they are without service from the fault to the end.
    let worst = run.measures.places.map(\.worstErrorSeconds).max() ?? 0
    #expect(worst > 190 && worst <= 201)
    #expect(run.measures.places.map(\.name) == ["london", "nairobi"])
    let latencies = run.measures.places.compactMap { $0.latency?.service.p50 }
    #expect(latencies[0] < latencies[1])
  }

  /// The region column of the history is the region that was asked.
  @Test(.slow) func historiesTellTheRegionAsked() throws {
    let run = try runScenario(failover("ttl: 20s", clients: 5, duration: 120))
    let history = run.history
    let early = (0..<history.count).filter {
      !history.finals[$0] && history.calls[$0] < 20_000_000_000
    }
    let late = (0..<history.count).filter {
      !history.finals[$0] && history.calls[$0] > 115_000_000_000
        && history.calls[$0] < 120_000_000_000
    }
    #expect(!early.isEmpty && early.allSatisfy { history.regions[$0] == 0 })
    #expect(!late.isEmpty && late.allSatisfy { history.regions[$0] == 1 })
  }

  @Test(.slow) func theSameSeedGivesTheSameRun() throws {
    let text = failover("ttl: 20s", clients: 5, duration: 100)
    #expect(try runScenario(text).digest == (try runScenario(text).digest))
    #expect(try runScenario(text).digest != (try runScenario(text, seed: 2).digest))
  }

  /// A client that moves gets no session guarantees from a strategy that gives them by region.
  @Test(.slow) func promisesToThoseWhoStay() throws {
    let staying = """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 3}
      duration: 5s
      """
    func promised(_ text: String) throws -> [String] {
      try runScenario(text).checks.filter { $0.basis == .promised }.map(\.name)
    }
    #expect(try promised(staying).contains("read-your-writes"))
    #expect(try promised(staying + "\ntraffic: {}").contains("read-your-writes"))
    let moving = staying + "\ntraffic: {policy: failover}"
    #expect(!(try promised(moving).contains("read-your-writes")))
    #expect(try promised(moving).contains("converged"))
    let raft = moving.replacing("crdt", with: "raft")
    #expect(
      try promised(raft).contains("read-your-writes"), "linearizable: all regions show one moment")
  }

  /// A stale plan empties the record, and nobody finds a region; with the second comparison nothing
  /// happens.
  @Test(.slow, arguments: PlanRules.Comparison.allCases)
  func stalePlans(_ check: PlanRules.Comparison) throws {
    let text = """
      regions: [us, eu]
      strategy: {kind: crdt}
      traffic:
        {provider: route53, policy: latency, ttl: 2s, negative-ttl: 2s, plans: {check: \(check.rawValue)}}
      workload: {kind: register, keys: 3, clients-per-region: 4}
      duration: 60s
      faults: [{every: 10s, for: 8s, stale-plan: true}]
      """
    let run = try runScenario(text)
    let traffic = try #require(run.measures.traffic)
    #expect(run.faults[0].effect > 0)
    if check == .atApply {
      #expect(traffic.regressions == 0 && traffic.emptied == nil)
      #expect(run.measures.service.availability == 1)
    } else {
      #expect(traffic.regressions > 0)
      #expect(traffic.emptied != nil && traffic.unanswered > 0)
      #expect(run.measures.service.availability < 0.9)
    }
  }
}
