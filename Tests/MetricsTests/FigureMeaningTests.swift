// Each metric means what its name says, in runs whose values can be calculated by hand.

import Foundation
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Reports
@testable import Analysis
@testable import Experiments
@testable import ScenarioFile

@Suite struct FigureMeaningTests {
  // MARK: Recovery point

  /// What only the region had that is gone: the cut came a minute before the outage.
  @Test(
    .slow,
    arguments: ["{kind: crdt}", "{kind: quorum, r: 1, w: 1, hinted-handoff: false}"])
  func whatOnlyALostRegionHadCounts(strategy: String) throws {
    let run = try runScenario(
      """
      regions: [a, b]
      network: {latency: 10ms}
      strategy: \(strategy)
      workload: {kind: set, keys: 3, clients-per-region: 4, think: 100ms, timeout: 1s}
      duration: 100s
      faults: [{at: 20s, for: 60s, partition: [[a], [b]]}, {at: 80s, outage: a}]
      """)
    #expect(
      abs(run.measures.data.rpoSeconds / 60 - 1) < 0.05, "\(run.measures.data.rpoSeconds)")
    // Four clients write about 8 times a second each, for a minute.
    #expect((1_800...2_050).contains(run.measures.lostAcknowledgedWrites))
  }

  /// A majority has all of it.
  @Test(.slow) func aMajorityLosesNothing() throws {
    let run = try runScenario(
      """
      regions: [a, b, c]
      network: {latency: 10ms}
      strategy: {kind: quorum, linearizable: true}
      workload: {kind: register, keys: 3, clients-per-region: 4, think: 100ms, timeout: 1s}
      duration: 30s
      faults: [{at: 20s, outage: a}]
      """)
    #expect(run.measures.amount(of: .rpo) == 0)
  }

  /// With few writes the last that was kept may be old; nothing is lost of the time since.
  @Test(.slow) func aThinLoadIsNoLongerRecoveryPoint() throws {
    for seed in 1...12 {
      let run = try runScenario(
        """
        regions: [a, b]
        strategy: {kind: async-primary, failover: automatic, fencing: false, lag: 200ms}
        workload: {kind: set, rate: 1/s, mix: {insert: 1}}
        duration: 40s
        faults: [{at: 20s, outage: a}]
        """, seed: UInt64(seed))
      #expect(run.measures.data.rpoSeconds <= 0.25, "\(run.measures.data.rpoSeconds)")
    }
  }

  @Test func withoutAFaultThereIsNone() throws {
    let run = try runScenario(
      """
      regions: [a, b, c]
      strategy: {kind: crdt, clock: wall}
      clocks: {skew: 1h}
      workload: {kind: register, keys: 5, rate: 20/s}
      duration: 20s
      """)
    #expect(run.measures.lostAcknowledgedWrites > 0)
    #expect(Sample(run)[.rpo] == nil)
  }

  /// How far clients are from the primary does not change what it takes along.
  @Test(.slow, arguments: [10, 150, 600])
  func theRecoveryPointIsNoMatterOfDistance(_ oneWay: Int) throws {
    let run = try runScenario(
      """
      regions: [a, b]
      network: {latency: \(oneWay)ms}
      strategy: {kind: async-primary, failover: manual, fencing: false, lag: 200ms}
      workload: {kind: set, clients-per-region: 200, rate: 200/s, timeout: 10s, mix: {insert: 1}}
      duration: 20s
      faults: [{at: 10s, outage: a}, {at: 12s, promote: b}]
      """)
    #expect(
      abs(run.measures.data.rpoSeconds - 0.2) < 0.03, "\(run.measures.data.rpoSeconds)")
  }

  /// What had left the region arrives, also where packets overtake each other: the recovery point is the lag.
  @Test(.slow, arguments: [0, 50, 500, 2_000]) func overtakingLosesNothing(
    _ lag: Int
  ) throws {
    for seed in 1...SampleSize.of(quick: 1, full: 3) {
      let run = try runScenario(
        """
        regions: [a, b]
        network: {latency: {median: 50ms, p99: 80ms}}
        strategy: {kind: async-primary, failover: manual, fencing: false, lag: \(lag)ms}
        workload: {kind: set, clients-per-region: 200, rate: 400/s, timeout: 10s, mix: {insert: 1}}
        duration: 20s
        faults: [{at: 10s, outage: a}, {at: 13s, promote: b}]
        """, seed: UInt64(seed))
      let expected = Double(lag) / 1_000
      #expect(
        abs(run.measures.data.rpoSeconds - expected) <= max(0.01, expected * 0.05),
        "\(run.measures.data.rpoSeconds)")
    }
  }

  /// An order that was drawn too late tells nothing of what it would have done.
  @Test(.slow) func whatComesTooLateIsTold() throws {
    let run = try runScenario(
      """
      regions: [a, b, c]
      strategy: {kind: async-primary, failover: manual}
      workload: {kind: register, think: 200ms}
      duration: 20s
      faults: [{at: 10s, promote: b, takes: 10m}]
      """)
    #expect(RunReport([(run, nil)], replay: "x").text().contains("The load ended before promote"))
  }

  // MARK: What clients asked

  /// A witness serves nobody, whatever directs clients.
  @Test func aWitnessHasNoClients() throws {
    func text(_ order: String) -> String {
      """
      regions: [us-east-1, eu-west-1, us-east-2]
      network: {preset: aws}
      strategy: {kind: async-primary, failover: automatic, witness: us-east-2}
      workload: {kind: register, think: 200ms}
      traffic: {provider: route53, policy: latency\(order)}
      duration: 10s
      """
    }
    let run = try runScenario(text(""))
    #expect(run.measures.places.map(\.name) == ["us-east-1", "eu-west-1"])
    #expect(run.history.regions.allSatisfy { $0 != 2 })
    #expect(
      loadErrors(text(", order: [us-east-1, us-east-2]")) == [
        "5:54: order: us-east-2 is a witness and serves no clients; remove it"
      ])
  }

  /// The testbed's own reads after the load, of every key in every region, are no client's.
  @Test func staleReadsAreOfClients() throws {
    func stale(_ keys: Int, _ mix: String) throws -> Run {
      try runScenario(
        """
        regions: [a, b, c]
        strategy: {kind: crdt}
        workload: {kind: register, keys: \(keys), rate: 20/s, mix: \(mix)}
        duration: 30s
        faults: [{at: 0s, isolate: a}]
        """)
    }
    let mixed = try stale(1_000, "{read: 1, write: 1}")
    let reads = mixed.history.functions.indices.count {
      mixed.history.functions[$0] == .read && !mixed.history.finals[$0]
        && mixed.history.calls[$0] < (mixed.start + .seconds(30)).nanoseconds
    }
    #expect(mixed.measures.data.staleness.judged <= reads)
    #expect(try stale(5, "{write: 1}").measures.amount(of: .staleReads) == nil)
  }

  /// Servers that are too slow for the load leave most of it unanswered, whatever the rest says.
  @Test func aLoadThatWasNotAskedMissesItsLimits() throws {
    let text = """
      regions: [a, b, c]
      strategy: {kind: quorum}
      machine: {cpu: 20ms}
      workload: {kind: register, rate: 200/s, timeout: 500ms}
      duration: 5s
      requirements: {p99: 300ms, availability: 99%}
      """
    let run = try runScenario(text)
    #expect(run.measures.requests.unservedShare > 0.5)
    #expect((run.measures.amount(of: .servedRequests) ?? 0) < 500_000_000)
    #expect(RunReport([(run, nil)], replay: "x").text().contains("Overloaded: "))
    let scenario = try Scenario.load(Array(text.utf8), file: "f.yaml", catalog: .standard)[0]
    let sample = Sample(run)
    for requirement in scenario.requirements {
      #expect(requirement.judge(sample) == .violated)
    }
  }

  @Test func whereNobodyAsksNothingIsAvailable() throws {
    let run = try runScenario(
      """
      regions: [a, b]
      strategy: {kind: crdt}
      workload: {kind: register, rate: 1/h}
      duration: 5s
      """)
    #expect(run.measures.amount(of: .availability) == nil)
    #expect(run.measures.amount(of: .servedRequests) == nil)
  }

  /// Who does not notice conflicts has no number of them, not even 0.
  @Test(.slow) func conflictsAreCountedOrNoFigure() throws {
    func conflicts(_ strategy: String) throws -> Int? {
      try runScenario(
        """
        regions: [a, b, c]
        strategy: \(strategy)
        workload: {kind: register, keys: 1, think: 20ms}
        duration: 3s
        """
      ).measures.conflicts
    }
    #expect(try conflicts("{kind: crdt}") ?? 0 > 0)
    #expect(try conflicts("{kind: quorum}") == nil)
  }

  // MARK: Bills

  /// 100 resolvers that ask every minute ask 4.38 million times in 730 hours, whenever a fault ends the measurement.
  @Test(.slow, arguments: [5, 45, 200]) func lookUpsDoNotDependOnTheFirstFault(second: Int) throws {
    let run = try runScenario(
      """
      regions: [eu-west-1, eu-central-1]
      network: {preset: aws}
      places: [{name: dublin, near: eu-west-1, clients: 40}]
      strategy: {kind: crdt}
      workload: {kind: register, rate: 400/s, record: 1kB}
      traffic: {provider: route53, policy: failover, order: [eu-west-1, eu-central-1], ttl: 60s}
      duration: 220s
      cost: {resolvers: 100, compute: {price: 0.1, source: me, instances: {eu-west-1: 2}}}
      faults: [{at: \(second)s, for: 5s, isolate: eu-central-1}]
      """)
    let item = try #require(run.bill?.items.first { $0.name == "DNS queries" })
    #expect(abs(item.quantity / 4.38 - 1) < 0.1, "\(item.quantity)")
  }

  // MARK: Time

  /// Reports, lost writes and history files count from the first operation.
  @Test func historiesBeginWhereReportsDo() throws {
    let run = try runScenario(
      """
      regions: [a, b, c]
      strategy: {kind: crdt}
      workload: {kind: register, think: 50ms}
      duration: 1s
      """)
    #expect(run.start > .zero)
    let line = String(decoding: run.history.jsonLines(), as: UTF8.self).prefix { $0 != "\n" }
    let call = run.history.calls[0] - run.start.nanoseconds
    #expect(line.contains("\"call\": \(call),"), "\(line)")
  }

  /// A machine that is off for a while in a pause is paused again when it comes back.
  @Test(.slow) func anOutageDoesNotEndAPause() throws {
    func served(_ more: String) throws -> Double {
      try runScenario(
        """
        regions: [a, b, c]
        strategy: {kind: raft}
        workload: {kind: register, clients-per-region: 4, rate: 40/s}
        duration: 40s
        faults: [{at: 10s, for: 20s, pause: a}\(more)]
        """
      ).measures.places[0].availability
    }
    #expect(abs(try served("") - served(", {at: 15s, for: 2s, outage: a}")) < 0.03)
  }

  /// A strategy whose replicas answer each message with more than one is stopped, and told.
  @Test(.slow) func aFloodEndsTheRun() throws {
    let run = try runScenario(
      """
      regions: [a, b, c]
      strategy: {kind: crdt, flaw: echo}
      workload: {kind: counter, rate: 50/s}
      duration: 5s
      """)
    #expect(run.verdict == .unknown)
    #expect(run.complaints.contains { $0.contains("queued messages") }, "\(run.complaints)")
  }
}
