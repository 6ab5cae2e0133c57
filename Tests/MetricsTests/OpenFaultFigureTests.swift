// Figures of runs whose faults are still there when clients stop, or overlap: everything heals afterwards, for the final
// reads, and nothing that happens then may count.

import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis

@Suite struct OpenFaultFigureTests {
  private func run(
    _ faults: String, strategy: String = "{kind: raft}",
    load: String = "clients-per-region: 4, think: 200ms, timeout: 1s", duration: String = "60s",
    regions: String = "[a, b, c]", seed: UInt64 = 1
  ) throws -> Measures {
    let text = """
      regions: \(regions)
      network: {latency: 10ms}
      strategy: \(strategy)
      workload: {kind: register, keys: 5, \(load)}
      duration: \(duration)
      faults: \(faults)
      """
    return try measure(text, seed: seed)
  }

  private static let apart = "[{at: 40s, partition: [[a], [b], [c]]}]"

  /// No region has a majority for the last third of the load, whether clients give up before its end or not.
  @Test(.slow, arguments: ["1s", "30s"])
  func whoWaitsAtTheEndIsNotServed(timeout: String) throws {
    let measures = try run(
      Self.apart, load: "clients-per-region: 4, think: 200ms, timeout: \(timeout)")
    #expect(abs(measures.service.availability - 2.0 / 3) < 0.01, "\(measures.service.availability)")
    #expect(measures.service.finalAvailability == 0)
    #expect(measures.amount(of: .rto) != 0)
  }

  /// Two of three regions cannot write for 2 of 10 s. Their blocked requests time out only after the promotion.
  @Test(.slow, arguments: 1...4 as ClosedRange<UInt64>)
  func aLaterFaultDoesNotHideAnOutage(seed: UInt64) throws {
    let measures = try run(
      "[{at: 2s, for: 4s, isolate: a}, {at: 4s, promote: b}]",
      strategy: "{preset: postgres-streaming}",
      load: "clients-per-region: 3, think: 100ms, timeout: 2s, mix: {write: 1}", duration: "10s",
      seed: seed)
    #expect(
      abs(measures.service.availability - (1 - 0.2 * 2 / 3)) < 0.02,
      "\(measures.service.availability)")
  }

  /// What is under way when the load ends is no failure.
  @Test(.slow) func whoIsServedIsServedToTheEnd() throws {
    for seed in 1...SampleSize.of(quick: 1, full: 10) {
      let measures = try run(
        "[{at: 4s, partition: [[a], [b], [c]]}]", strategy: "{kind: crdt}",
        load: "clients-per-region: 20, think: 5ms, timeout: 1s", duration: "6s",
        seed: UInt64(seed))
      #expect(
        measures.service.availability == 1 && measures.service.finalAvailability == 1,
        "seed \(seed)")
    }
  }

  @Test func answersAfterTheLoadAreNoThroughput() throws {
    let measures = try run(
      "[{at: 2s, partition: [[a], [b], [c]]}]",
      load: "clients-per-region: 20, rate: 20/s, timeout: 60s", duration: "20s")
    #expect(measures.requests.perSecond < 20 * 3 / 10, "\(measures.requests.perSecond)")
  }

  /// c cannot write from the first fault's beginning to the end of both.
  @Test(.slow) func ofFaultsThatOverlapTheEarliestCounts() throws {
    let measures = try run("[{at: 10s, for: 15s, isolate: c}, {at: 20s, for: 5s, isolate: c}]")
    let times = try #require(measures.places[2].recovery)
    #expect(times.never == 0 && times.clients == 4)
    #expect(try #require(times.first).seconds >= 15)
    #expect(try #require(times.last).seconds < 18)
  }

  /// A region that comes back only when the load is over has brought nothing back.
  @Test(.slow, arguments: ["", "for: 100s, "])
  func whatALateReturnBringsIsLost(length: String) throws {
    let measures = try run(
      "[{at: 10s, \(length)outage: a}, {at: 12s, promote: b}]",
      strategy: "{kind: async-primary, failover: manual, fencing: false, lag: 2s}",
      load: "clients-per-region: 10, rate: 200/s, timeout: 1s", duration: "20s", regions: "[a, b]")
    #expect(abs(measures.data.rpoSeconds - 2) < 0.1, "\(measures.data.rpoSeconds)")
    #expect(measures.lostAcknowledgedWrites > 100)
  }

  /// The parts of a run make the whole of it, whoever asked something in them.
  @Test(.slow, arguments: ["think: 200ms", "think: 20s", "rate: 3/min"])
  func phasesSumUpToTheWhole(load: String) throws {
    for seed in 1...5 {
      let measures = try run(
        "[{at: 20s, for: 15s, isolate: c}]", load: "clients-per-region: 4, \(load), timeout: 1s",
        seed: UInt64(seed))
      let sum = measures.phases.reduce(0) { $0 + $1.availability * ($1.until - $1.from).seconds }
      #expect(abs(sum / 60 - measures.service.availability) < 1e-9, "seed \(seed)")
    }
  }
}
