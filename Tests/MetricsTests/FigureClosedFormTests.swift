// Figures beside closed forms: what a fault does to clients can be reckoned by hand where little else happens, and must
// then not depend on how clients ask.

import Histories
@testable import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import ScenarioFile

@Suite struct FigureClosedFormTests {
  private func run(_ text: String, seed: UInt64 = 1) throws -> Measures {
    return try measure(text, seed: seed)
  }

  // MARK: Availability

  /// One region is down for 60 of 600 s: 90 %, whatever clients do.
  @Test(
    .slow,
    arguments: [
      "clients-per-region: 1, think: 100ms, timeout: 500ms",
      "clients-per-region: 2, think: 100ms, timeout: 30s",
      "clients-per-region: 5, think: 1s, timeout: 2s",
      "clients-per-region: 20, think: 5s, timeout: 10s",
      "clients-per-region: 5, think: 30s, timeout: 10s",
      "clients-per-region: 1, think: 60s, timeout: 1s",
      "clients-per-region: 10, rate: 10/s, timeout: 3s",
      "clients-per-region: 3, rate: 2/min, timeout: 20s",
    ])
  func aTenthOfTheTime(load: String) throws {
    for seed in 1...3 {
      let measures = try run(
        """
        regions: [a]
        strategy: {kind: async-primary}
        workload: {kind: register, keys: 5, \(load)}
        duration: 600s
        faults: [{at: 200s, for: 60s, crash: a}]
        """, seed: UInt64(seed))
      #expect(
        abs(measures.service.availability - 0.9) < 0.005,
        "seed \(seed): \(measures.service.availability)")
    }
  }

  /// Of three regions one is cut off, and its clients can do nothing for 90 of 300 s: 70 % there, 90 % in all.
  @Test(.slow) func aThirdOfTheClients() throws {
    let measures = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: raft}
      workload: {kind: register, keys: 5, clients-per-region: 4, think: 500ms, timeout: 2s}
      duration: 300s
      faults: [{at: 100s, for: 90s, isolate: c}]
      """)
    let places = measures.places.map(\.availability)
    #expect(abs(places[2] - 0.7) < 0.02, "\(places)")
    #expect(abs(measures.service.availability - 0.9) < 0.01, "\(measures.service.availability)")
  }

  // MARK: Recovery

  /// Who waits for an operator waits for as long as that takes, the first client and the last.
  @Test(.slow) func everybodyWaitsForThePromotion() throws {
    let measures = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 1s}
      workload: {kind: register, keys: 5, clients-per-region: 4, think: 200ms, timeout: 1s}
      duration: 120s
      faults: [{at: 20s, outage: a}, {at: 65s, promote: b}]
      """)
    let away = measures.places.dropFirst().compactMap(\.recovery)
    #expect(away.count == 2)
    for times in away {
      let (first, last) = (try #require(times.first).seconds, try #require(times.last).seconds)
      #expect(times.clients == 4 && times.never == 0)
      #expect(first >= 45 && last < 49, "\(first) to \(last)")
    }
    // Those beside the region that is gone never write again.
    #expect(measures.places[0].recovery?.never == 4)
    #expect(measures.amount(of: .rto) == .max)
    #expect(measures.amount(of: .rtoFirst) ?? 0 > 45_000_000_000)
  }

  @Test func nobodyWasTouched() throws {
    let measures = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 5, think: 200ms}
      duration: 20s
      faults: [{at: 5s, for: 5s, partition: [[a], [b]]}]
      """)
    #expect(measures.recovery.times?.clients == 0)
    #expect(measures.amount(of: .rto) == 0)
    #expect(measures.service.availability == 1)
  }

  // MARK: Recovery point

  /// A standby whose log was closed when the primary was lost lacks that time, of sets and registers alike.
  @Test(
    .slow,
    arguments: ["register, keys: 3", "set, keys: 3"],
    [(closed: 30, seeds: 3), (closed: 180, seeds: 1)])
  func theAgeOfTheNewestWriteThatTheStandbyHas(
    workload: String, log: (closed: Int, seeds: Int)
  ) throws {
    for seed in 1...UInt64(log.seeds) {
      let measures = try run(
        """
        regions: [a, b]
        network: {latency: 10ms}
        strategy: {kind: async-primary, failover: manual, fencing: false, heartbeat: 1s}
        workload: {kind: \(workload), clients-per-region: 4, think: 100ms, timeout: 1s}
        duration: \(log.closed + 60)s
        faults:
          - {at: 20s, for: \(log.closed)s, partition: [[a], [b]]}
          - {at: \(log.closed + 20)s, outage: a}
          - {at: \(log.closed + 30)s, promote: b}
        """, seed: seed)
      let lacking = measures.data.rpoSeconds
      #expect(abs(lacking / Double(log.closed) - 1) < 0.05, "\(lacking)")
      #expect(measures.lostAcknowledgedWrites > 300)
    }
  }

  /// Of a log that leaves late an outage takes the last of it.
  @Test(
    .slow,
    arguments: [50, 500, 2_000],
    ["register, keys: 3", "set, keys: 3"])
  func anOutageTakesWhatHadNotLeft(milliseconds: Int, workload: String) throws {
    var sum = 0.0
    let seeds = 6
    for seed in 1...UInt64(seeds) {
      let measures = try run(
        """
        regions: [a, b]
        network: {latency: 10ms}
        strategy: {kind: async-primary, failover: manual, fencing: false, lag: \(milliseconds)ms}
        workload: {kind: \(workload), clients-per-region: 40, rate: 1500/s, timeout: 1s}
        duration: 3500ms
        faults: [{at: 2500ms, outage: a}, {at: 3s, promote: b}]
        """, seed: seed)
      sum += measures.data.rpoSeconds
    }
    let (mean, lag) = (sum / Double(seeds), Double(milliseconds) / 1_000)
    #expect(abs(mean - lag) < 0.05 * lag + 0.001, "\(mean) for a lag of \(lag) s")
  }

  /// Nor does it matter that all regions write, nor that others have written over what was lost.
  @Test(
    .slow,
    arguments: SampleSize.cases(optimizedOneIn: 3, of: [50, 500, 2_000]),
    SampleSize.cases(
      optimizedOneIn: 3, of: ["register, keys: 3", "set, keys: 3", "counter, keys: 3"]))
  func whereAllRegionsWriteAnOutageTakesTheSame(milliseconds: Int, workload: String) throws {
    var sum = 0.0
    let seeds = 6
    for seed in 1...UInt64(seeds) {
      let measures = try run(
        """
        regions: [a, b, c]
        network: {latency: 10ms}
        strategy: {kind: crdt, lag: \(milliseconds)ms}
        workload: {kind: \(workload), clients-per-region: 80, rate: 6000/s, timeout: 1s}
        duration: 3s
        faults: [{at: 2200ms, outage: a}]
        """, seed: seed)
      sum += measures.data.rpoSeconds
    }
    let (mean, lag) = (sum / Double(seeds), Double(milliseconds) / 1_000)
    // The answer is 1.5 ms under way, and somebody writes every 2 ms.
    #expect(abs(mean + 0.0035 - lag) < 0.05 * lag + 0.002, "\(mean) for a lag of \(lag) s")
  }

  // MARK: Latency

  // MARK: Phases

  @Test func phasesAreTimesBetweenFaults() throws {
    let measures = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 5, think: 100ms, timeout: 500ms}
      duration: 40s
      faults: [{at: 10s, for: 5s, crash: a}, {at: 20s, for: 5s, crash: a}]
      """)
    #expect(measures.phases.map(\.phase) == [.before, .during, .after])
    #expect(measures.phases.map { ($0.until - $0.from).seconds } == [10, 15, 15])
    let shares = measures.phases.map(\.availability)
    #expect(shares[0] == 1 && shares[2] > 0.99)
    #expect(abs(shares[1] - 1.0 / 3) < 0.05, "\(shares)")
  }

  // MARK: Text

  @Test(arguments: [
    (183e-6, "183 us"), (1.6e-3, "1.60 ms"), (0.0456, "45.6 ms"), (0.9996, "1.00 s"), (0, "0 s"),
    (4.29, "4.29 s"), (119.9, "120 s"), (155, "2.58 min"), (9_000, "2.50 h"),
    (.infinity, "never"),
  ])
  func timesInTheUnitThatSuitsThem(_ seconds: Double, _ text: String) {
    #expect(timeText(seconds) == text)
  }

  @Test func everyFigureIsExplained() {
    for measure in Measure.standard {
      #expect(measure.definition.hasSuffix("."), "\(measure.name)")
    }
  }
}
