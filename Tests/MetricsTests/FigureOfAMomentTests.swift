// Availability and recovery are about what a request at any moment would meet. How clients ask, how long they wait and
// whether they try again must not change them.

import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis

@Suite struct FigureOfAMomentTests {
  private func run(_ text: String, seed: UInt64 = 1) throws -> Measures {
    return try measure(text, seed: seed)
  }

  // MARK: Availability

  /// Of 100 packets one is lost, on the way there or back: 98 % of the requests at any moment are served, though whoever
  /// is not waits for 5 s.
  @Test(.slow, arguments: SampleSize.cases(optimizedOneIn: 3, of: [1, 3, 5]))
  func lostPacketsTakeTheirShare(seconds: Int) throws {
    let measures = try run(
      """
      regions: [a, b]
      network: {loss: 1%, latency: 10ms}
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 5, mix: {write: 1}, clients-per-region: 10, think: 50ms, timeout: \(seconds)s}
      duration: 300s
      """)
    #expect(measures.places[0].availability == 1)
    #expect(abs(measures.places[1].availability - 0.98) < 0.006, "\(measures.places)")
  }

  /// Reads are served everywhere, writes nowhere, for a fifth of the time; half of what clients ask for are reads.
  @Test(.slow, arguments: ["timeout: 500ms", "timeout: 5s", "timeout: 20s"])
  func whereOnlyWritesFailReadsAreServed(patience: String) throws {
    let measures = try run(
      """
      regions: [a, b]
      network: {latency: 10ms}
      strategy: {kind: async-primary, failover: manual, fencing: false, reads: local}
      workload: {kind: register, keys: 5, mix: {read: 1, write: 1}, clients-per-region: 8, think: 100ms, \(patience)}
      duration: 300s
      faults: [{at: 100s, for: 60s, partition: [[a], [b]]}]
      """)
    #expect(abs(measures.places[0].availability - 1) < 0.001)
    #expect(abs(measures.places[1].availability - 0.9) < 0.01, "\(measures.places[1].availability)")
  }

  // MARK: Recovery

  /// A region that has no other is back after 40 s: so long nobody beside it could write, whether requests fail then,
  /// wait, or are sent again and again.
  @Test(
    .slow,
    arguments: [
      "timeout: 1s", "timeout: 60s",
      "timeout: 1s, retries: {attempts: 100, backoff: 500ms, longest-backoff: 500ms}",
    ])
  func whoWaitsUntilTheRegionIsBackWaited(patience: String) throws {
    let measures = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 5, clients-per-region: 10, think: 100ms, \(patience)}
      duration: 120s
      faults: [{at: 20s, for: 40s, crash: a}]
      """)
    let rto = measures.amount(of: .rto).map { Double($0) / 1e9 }
    #expect(abs((rto ?? 0) - 40) < 1.5, "\(String(describing: rto))")
  }

  /// The region that is cut off goes on until its lease is over; only then can nobody write there.
  @Test(.slow) func aLeaseThatRunsOutInAFaultCounts() throws {
    let measures = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: async-primary, failover: automatic}
      workload: {kind: register, keys: 5, clients-per-region: 4, think: 100ms, timeout: 1s}
      duration: 100s
      faults: [{at: 20s, for: 40s, isolate: a}]
      """)
    let times = measures.places[0].recovery
    #expect(times?.clients == 4)
    #expect((times?.most?.seconds ?? 0) > 30, "\(String(describing: times))")
  }

  /// Whoever writes once a minute is not longer without service behind records than who writes all the time.
  @Test(.slow, arguments: ["{write: 1}", "{read: 100, write: 1}"])
  func whoSeldomWritesIsNotLongerWithoutService(mix: String) throws {
    let measures = try run(
      """
      regions: [eu-west-1, eu-central-1]
      network: {preset: aws}
      places: [{name: dublin, near: eu-west-1, clients: 40}]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 50, mix: \(mix), clients-per-region: 1, think: 500ms, timeout: 1s}
      traffic: {provider: route53, policy: failover, order: [eu-west-1, eu-central-1], ttl: 30s}
      duration: 400s
      faults: [{at: 100s, outage: eu-west-1}]
      """)
    let rto = measures.amount(of: .rto).map { Double($0) / 1e9 }
    #expect((rto ?? 0) > 20 && (rto ?? 1e9) < 130, "\(String(describing: rto))")
  }

  // MARK: Requests

  /// Four clients that need 1 s for each request serve 10 a second, because they open further connections.
  @Test(arguments: ["timeout: 30s", "timeout: 600s"])
  func fewClientsServeTheWholeRate(patience: String) throws {
    let measures = try run(
      """
      regions: [a, b]
      network: {latency: 500ms}
      strategy: {kind: quorum, w: 2, r: 2}
      workload: {kind: register, keys: 5, clients-per-region: 2, rate: 10/s, \(patience)}
      duration: 60s
      """)
    #expect(measures.requests.servedShare == 1 && measures.requests.unservedShare == 0)
  }

  // MARK: Found by reckoning

  private static let standby =
    "strategy: {kind: async-primary, primary: a, failover: manual, fencing: false"

  /// What an old primary alone has is lost back to when it was cut off, whoever else was down at the time.
  @Test(
    .slow,
    arguments: [
      ("}", "{at: 20s, for: 60s, isolate: a}, {at: 50s, promote: b}", 60.0),
      (
        "}",
        "{at: 20s, for: 60s, isolate: a}, {at: 50s, promote: b}, {at: 10s, for: 80s, crash: c}",
        60
      ),
      (", lag: 500ms}", "{at: 20s, outage: a}, {at: 50s, outage: c}, {at: 60s, promote: b}", 0.5),
    ])
  func theRecoveryPointIsThatOfTheOldPrimary(end: String, faults: String, seconds: Double) throws {
    let measures = try run(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      \(Self.standby)\(end)
      workload: {kind: register, keys: 3, clients-per-region: 5, think: 50ms, timeout: 1s}
      duration: 100s
      faults: [\(faults)]
      """)
    #expect(
      abs(measures.data.rpoSeconds / seconds - 1) < 0.15, "\(measures.data.rpoSeconds)")
  }

  /// Down from 20 s on, whichever fault says so; and of two regions that are both lost nothing is left.
  @Test(
    .slow,
    arguments: [
      ("[a, b]", "{at: 20s, for: 30s, crash: a}, {at: 45s, outage: a}", 0.5),
      ("[a]", "{at: 20s, outage: a}", 20.0),
    ])
  func whatWasLostWithARegion(regions: String, faults: String, seconds: Double) throws {
    let measures = try run(
      """
      regions: \(regions)
      network: {latency: 10ms}
      strategy: {kind: crdt, lag: 500ms}
      workload: {kind: register, keys: 3, clients-per-region: 10, think: 50ms, timeout: 1s}
      duration: 60s
      faults: [\(faults)]
      """)
    #expect(
      abs(measures.data.rpoSeconds / seconds - 1) < 0.15, "\(measures.data.rpoSeconds)")
  }

  /// That somebody waits for an answer when the load ends says nothing of him.
  @Test(.slow) func whoIsWaitingAtTheEndHidesNobody() throws {
    for seed in 1...SampleSize.of(quick: 1, full: 6) {
      let measures = try run(
        """
        regions: [a, b, c]
        network: {latency: 50ms}
        strategy: {kind: quorum}
        workload: {kind: register, keys: 20, clients-per-region: 5, mix: {write: 1}, think: 50ms, timeout: 1s}
        duration: 60s
        faults: [{at: 20s, outage: a}]
        """, seed: UInt64(seed))
      #expect(measures.amount(of: .rto) == .max, "seed \(seed)")
    }
  }

  /// Two crashes of 10 s are none of 80 s, and a clock that drifts stops nobody from writing.
  @Test(
    .slow,
    arguments: SampleSize.cases(optimizedOneIn: 3, of: ["think: 20s", "think: 1s", "think: 200ms"]))
  func oneOutageIsNotAnother(pause: String) throws {
    let measures = try run(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, keys: 5, clients-per-region: 100, \(pause), timeout: 1s}
      duration: 300s
      faults:
        - {at: 50s, for: 200s, clock-drift: b, rate: 20ppm}
        - {at: 100s, for: 10s, crash: a}
        - {at: 170s, for: 10s, crash: a}
      """)
    let rto = measures.amount(of: .rto).map { Double($0) / 1e9 }
    #expect(abs((rto ?? 0) - 10) < 1.5, "\(String(describing: rto))")
  }

  /// One of five writes is lost on its way, however long its client waits for it.
  @Test(.slow, arguments: ["200ms", "1s", "10s"]) func whatFailsNowAndThen(
    patience: String
  ) throws {
    let measures = try run(
      """
      regions: [a, b]
      network: {latency: 10ms, links: [{from: b, to: a, loss: 20%}]}
      strategy: {kind: async-primary, primary: a}
      workload: {kind: register, keys: 5, mix: {write: 1}, clients-per-region: 5, think: 100ms, timeout: \(patience)}
      duration: 600s
      """)
    #expect(abs(measures.places[1].availability - 0.8) < 0.03, "\(measures.places[1].availability)")
  }

  /// Half of the keys cannot be written for half of the time.
  @Test(.slow, arguments: ["200ms", "5s"]) func whereHalfOfTheKeysFail(patience: String) throws {
    let measures = try run(
      """
      regions: [a, b]
      network: {latency: 10ms}
      strategy: {kind: async-primary, home: per-key}
      workload: {kind: register, keys: 2, mix: {write: 1}, clients-per-region: 5, think: 100ms, timeout: \(patience)}
      duration: 200s
      faults: [{at: 50s, for: 100s, partition: [[a], [b]]}]
      """)
    #expect(abs(measures.service.availability - 0.75) < 0.03, "\(measures.service.availability)")
    let rto = measures.amount(of: .rto).map { Double($0) / 1e9 }
    #expect(abs((rto ?? 0) - 100) < 8, "\(String(describing: rto))")
  }

  /// In what order a file names its regions does not matter.
  @Test(.slow) func conflictsAreThoseOfTheRun() throws {
    let counts = try ["[a, b, c, d]", "[a, c, b, d]"].map { regions in
      try run(
        """
        regions: \(regions)
        network:
          latency: 1ms
          links: [{between: [a, c], latency: 100ms}, {between: [a, d], latency: 100ms},
            {between: [b, c], latency: 100ms}, {between: [b, d], latency: 100ms}]
        strategy: {kind: crdt}
        workload: {kind: register, keys: 1, mix: {write: 1}, clients-per-region: 20, rate: 3/s}
        duration: 1000s
        """
      ).conflicts ?? 0
    }
    #expect(counts[0] > 300 && abs(Double(counts[0]) / Double(counts[1]) - 1) < 0.15, "\(counts)")
  }

  /// Answers that come because the load is over serve nobody.
  @Test(arguments: ["1s", "60s"]) func halfOfTheLoadWasServed(patience: String) throws {
    let measures = try run(
      """
      regions: [a]
      strategy: {kind: async-primary}
      workload: {kind: register, keys: 5, clients-per-region: 500, rate: 5/s, timeout: \(patience)}
      duration: 100s
      faults: [{at: 50s, pause: a}]
      """)
    #expect(abs(measures.requests.servedShare - 0.5) < 0.06, "\(measures.requests.servedShare)")
  }
}
