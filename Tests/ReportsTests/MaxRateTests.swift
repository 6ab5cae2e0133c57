// The highest request rate, against closed forms and under changes that must not affect it.

import Foundation
import ScenarioHarness
import Splitbrain
import TestSupport
import Testing

@Suite struct MaxRateTests {
  private func search(
    _ text: String, _ overrides: [String] = [], seeds: [UInt64] = [2], mostRequests: Int = 20_000
  ) throws -> MaxRate {
    var effort = MaxRate.Effort()
    effort.requests = min(SampleSize.of(quick: 600, full: effort.requests), mostRequests * 6 / 10)
    effort.mostRequests = mostRequests
    let designs = try load(text, overrides).map { Candidate($0) }
    return try MaxRate.search(designs, seeds: seeds, threads: 2, effort: effort)[0]
  }

  /// A queue needs some slack to meet a latency limit, and a short run has a sampling error.
  private func isNear(_ estimate: MaxRate.Estimate?, _ capacity: Double) -> Bool {
    estimate?.isLowerBound == false
      && (0.8 * capacity...1.08 * capacity).contains(estimate?.perSecond ?? 0)
  }

  private static let server = """
    regions: [a]
    machine: {cpu: 10ms, sync: 0s}
    strategy: {kind: async-primary, heartbeat: 10s, lease: 20s}
    workload: {kind: register, keys: 20, mix: {read: 1}}
    requirements: {p99: 500ms}
    """

  /// A leader that needs S of CPU time for a request serves 1/S.
  @Test(arguments: SampleSize.cases(oneIn: 2, of: [("10ms", 100.0), ("4ms", 250)]))
  func aCPUBoundLeader(cpu: String, capacity: Double) throws {
    let result = try search(Self.server, ["machine.cpu=\(cpu)"])
    #expect(isNear(result.allRegions, capacity), "\(result.allRegions.perSecond ?? 0)")
    #expect(result.afterWorstLoss?.perSecond == 0)
    let pressure = try #require(result.allRegions.load?.pressure)
    #expect(result.allRegions.bottleneck == .cpu(region: "a"))
    #expect(
      abs(pressure.cpuPerRequest[.read].seconds * capacity - 1) < 0.12, "\(pressure.cpuPerRequest)")
  }

  /// With random service times, a tier that is busy all the time has a growing queue.
  @Test(.slow) func anAppTierNeedsIdleTime() throws {
    let result: MaxRate.Estimate = try search(
      Self.server, ["machine=null", "capacity={replicas: 4, rate: 25/s}", "requirements={p99: 5s}"]
    ).allRegions
    #expect((85...97).contains(result.perSecond ?? 0) && result.bottleneck == .appTier)
  }

  /// A location 100 ms away cannot meet a limit that the near one meets.
  @Test(.slow, arguments: ["near", "far"]) func aLimitCanNameALocation(place: String) throws {
    let result: MaxRate.Estimate = try search(
      Self.server,
      [
        "places=[{name: near, near: a}, {name: far, near: a, access: 100ms}]",
        "requirements={places: {\(place): {steady-read-p99: 150ms}}}",
      ]
    ).allRegions
    #expect((result.perSecond ?? 0 > 0) == (place == "near"), "\(result.reason)")
    #expect(place == "near" || result.reason.contains("at far"), "\(result.reason)")
  }

  @Test(.slow) func abortsAreExplained() throws {
    let result = try search(
      """
      regions: [a, b, c]
      network: {latency: 50ms}
      strategy: {kind: certification}
      workload: {kind: register, keys: 100, distribution: zipf}
      requirements: {p99: 1s}
      """)
    #expect(result.allRegions.bottleneck == .aborts)
    let report = MaxRateReport(name: "t", [result], seeds: [2])
    #expect(report.text().contains("limited by contention"))
    #expect(report.document().html.contains("Latency against throughput"))
  }

  /// A row that is locked for a round trip R takes 1/R writes. R is 40 ms with the near replica, and 200 ms without it.
  @Test(.slow) func aLockedRow() throws {
    let result = try search(
      """
      regions: [a, b, c]
      network: {latency: 100ms, links: [{between: [a, b], latency: 20ms}]}
      machine: {sync: 0s}
      strategy: {kind: async-primary, acknowledge: one, row-locks: true, heartbeat: 5s, lease: 10s}
      places: [{name: office, near: a}]
      workload: {kind: register, keys: 1, mix: {write: 1}, timeout: 20s}
      requirements: {write-p99: 8s}
      """)
    let rates = ([result.allRegions] + result.afterLoss).map(\.perSecond)
    #expect(isNear(result.allRegions, 25) && isNear(result.afterLoss[2], 25), "\(rates)")
    #expect(
      isNear(result.afterWorstLoss, 5) && result.afterWorstLoss?.lostRegion == "b", "\(rates)")
    let text = MaxRateReport(name: "t", [result], seeds: [2]).text()
    #expect(rates[1] == nil && text.contains(/without\s+a,\s+all\s+clients\s+are\s+lost/))
  }

  /// The most popular of 100 keys gets a fifth of the writes, and holds its lock for 40 ms.
  @Test(.slow) func aHotKeyNeedsFewRuns() throws {
    let result = try search(
      """
      regions: [a, b]
      network: {latency: 20ms}
      strategy: {kind: async-primary, acknowledge: one, row-locks: true}
      workload: {kind: register, keys: 100, distribution: zipf, mix: {write: 1}}
      """
    ).allRegions
    let rate: Double = try #require(result.perSecond)
    #expect((80...160).contains(rate) && result.load != nil)
    #expect(try #require(result.failedTrial).rate <= 1.051 * rate)
    #expect(Set(result.trials.filter { $0.load != nil }.map(\.rate)).count <= 8)
  }

  /// Two regions that each answer 100 reads a second remain after any loss.
  @Test(.slow) func laterLossesStartAtTheResultOfTheFirst() throws {
    let result = try search(
      """
      regions: [a, b, c]
      network: {latency: 5ms}
      machine: {cpu: 10ms, sync: 0s}
      strategy: {kind: crdt}
      workload: {kind: register, keys: 20, mix: {read: 1}}
      """)
    #expect(result.afterLoss.map(\.lostRegion) == ["a", "b", "c"])
    #expect(result.afterLoss.allSatisfy { isNear($0, 200) })
    for loss in result.afterLoss.dropFirst() {
      #expect(loss.trials.first?.rate == result.afterLoss[0].perSecond)
    }
  }

  @Test func chartsDoNotChangeTheText() throws {
    let report = MaxRateReport(name: "t", [try search(Self.server)], seeds: [2])
    let plain: Document = report.document(hasCharts: false)
    #expect(plain.text(TextStyle(width: 80, showsDetails: true)) == report.text())
    #expect(plain.markdown == report.document().markdown)
  }

  /// A link of B bytes a second replicates B / size records.
  @Test(.slow, arguments: ["local", "one"])
  func aNarrowLink(acknowledge: String) throws {
    let result = try search(
      """
      regions: [a, b]
      network: {latency: 10ms, bandwidth: 400kbps}
      strategy: {kind: async-primary, acknowledge: \(acknowledge), heartbeat: 5s, lease: 10s}
      places: [{name: office, near: a}]
      workload: {kind: register, keys: 100, mix: {write: 1}, record: 10kB, timeout: 10s}
      machine: {cpu: 20ms}
      requirements: {p99: 5s}
      """)
    #expect(isNear(result.allRegions, 5), "\(result.allRegions.perSecond ?? 0)")
    #expect(result.allRegions.bottleneck == .link(from: "a", to: "b"))
  }

  @Test func theScenariosOwnLoadDoesNotChangeTheResult() throws {
    let changes = [
      [
        "workload.clients-per-region=1", "workload.rate=2/s", "cost={provider: aws, scale: 500}",
        "duration=1s",
      ],
      ["workload.clients-per-region=900", "workload.think=1ms", "workload.operations=7"],
    ]
    let results = try changes.map { try search(Self.server, $0) }
    #expect(results[0].allRegions.perSecond == results[1].allRegions.perSecond)
    let text = MaxRateReport(name: "t", [results[0]], seeds: [2]).text(width: 500)
    #expect(text.contains("cannot carry the scenario's load of 1,000/s."), "\(text)")
  }

  /// An update is a read and then a write by the same client, so half of the requests write, however large the pool is.
  @Test func updatesStillWriteInALargePool() throws {
    let result = try search(
      Self.server,
      [
        "workload.mix={update: 1}", "workload.keys=100000", "workload.timeout=100s",
        "machine={cpu: 0s, sync: 20ms}", "requirements={write-p99: 10ms}",
      ])
    #expect(result.allRegions.perSecond == 0, "\(result.allRegions.reason)")
  }

  @Test(.slow) func aStandbyServesOnlyIfAnOperatorPromotesIt() throws {
    let text = """
      name: '<b>'
      regions: [a, b]
      machine: {cpu: 20ms}
      strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 5s, lease: 10s}
      workload: {kind: register, keys: 20}
      traffic: {policy: failover, order: [a, b]}
      requirements: {p99: 1s}
      """
    let promoted = try search(text, ["faults=[{at: 1s, promote: b, takes: 20m}]"])
    #expect(isNear(promoted.afterLoss[0], 50), "\(promoted.afterLoss[0].reason)")

    let report = MaxRateReport(name: "<b>", [try search(text)], seeds: [2])
    #expect(report.text(width: 500).contains("but no load after the loss of a."))
    #expect(report.text().split(separator: "\n").allSatisfy { $0.count <= 80 })
    #expect(report.csv.contains("async-primary,a,0,false,true,,"), "\(report.csv)")
    #expect(report.json.line.contains(#""afterWorstLoss":{"lostRegion":"a","perSecond":0,"#))
    let page = report.document().html
    #expect(page.contains("no load") && !page.contains("<b>"))
  }

  @Test func aRateThatIsTooHighToSimulateIsExtrapolated() throws {
    let result = try search(Self.server, ["machine.cpu=1us"], mostRequests: 1_000)
    #expect(result.allRegions.confirmedPerSecond == 1_000 && isNear(result.allRegions, 1e6))
    #expect(
      MaxRateReport(name: "t", [result], seeds: [2]).text().contains("an estimated 950,000/s"))
    #expect(result.allRegions.trials.count { $0.load != nil } <= 3)
    #expect(MaxRateReport(name: "t", [result], seeds: [2]).document().verdict == .unknown)
  }

  @Test func withoutACPULimitTheSimulatorGivesALowerBound() throws {
    let result = try search(Self.server, ["machine.cpu=0s"], mostRequests: 1_000)
    #expect(MaxRateReport(name: "t", [result], seeds: [2]).text().contains("at least 5,000/s"))
  }

  /// Van Renesse and Schneider, "Chain Replication for Supporting High Throughput and Availability", OSDI 2004, figure 4b.
  @Test(.slow, arguments: [(0, 201.0, 201.0), (15, 134, 86), (45, 46, 40)])
  func theChainReplicationPaper(updates: Int, chain: Double, primary: Double) throws {
    for (kind, published) in [("chain", chain), ("async-primary, acknowledge: all", primary)] {
      let design = try load(
        """
        regions: [a, b, c]
        network: {latency: 1ms, ordered: true}
        machine: {read: 5ms, write: 50ms, apply: 20ms, message: 0s, sync: 0s, largest-batch: 1}
        strategy: {kind: \(kind)}
        workload: {kind: register, keys: 10000, mix: {read: \(100 - updates), write: \(updates)}, timeout: 60s}
        requirements: {p99: 30s}
        """)[0]
      let rate = try MaxRate(of: design, seeds: [1]).allRegions
      #expect(abs((rate.perSecond ?? 0) / published - 1) <= 0.15, "\(kind): \(rate.reason)")
    }
  }

  /// Each of two writers makes half of the writes, and one core applies them in 10 ms each.
  @Test(.slow) func aLogicalLinkAppliesOnOneCore() throws {
    let result = try search(
      """
      regions: [a, b]
      machine: {cores: 64, write: 10ms, apply: 10ms}
      strategy: {kind: multi-writer}
      workload: {kind: register, keys: 1000, mix: {write: 1}}
      """)
    #expect(isNear(result.allRegions, 200), "\(result.allRegions.reason)")
    #expect(
      MaxRateReport(name: "t", [result], seeds: [2]).text().contains(/link from (a to b|b to a)/))
  }

  @Test func theLatencyLimitIsTheScenariosOrOneSecond() throws {
    let slow = try load(Self.server, ["machine.cpu=200ms"])[0]
    let rate = try MaxRate(of: slow.setting("requirements", to: ["p50": "100ms"]), seeds: 1...1)
    #expect(rate.allRegions.perSecond == 0 && rate.allRegions.reason.contains("p50"))
    #expect(try search(Self.server, ["requirements={write-p99: 1s}"]).allRegions.perSecond == nil)
    let unlimited = try search(Self.server, ["requirements={rpo: 1s}"])
    #expect(isNear(unlimited.allRegions, 100))
    #expect(MaxRateReport(name: "t", [unlimited], seeds: [2]).text().contains("p99 <= 1.00 s"))
  }
}

extension MaxRateReport {
  fileprivate func text(width: Int = 80) -> String {
    document().text(TextStyle(width: width, showsDetails: true))
  }
}
