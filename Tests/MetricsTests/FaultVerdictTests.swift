// Verdicts and lost writes of whole runs with faults, against what their histories imply.

import Foundation
import ScenarioHarness
import Simulation
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct FaultVerdictTests {
  private static let world = """
    regions: [us-east-1, eu-west-1, ap-southeast-1]
    network: {preset: aws}

    """

  private func run(_ text: String, seed: UInt64 = 1) throws -> Run {
    try runScenario(Self.world + text, seed: seed)
  }

  private func verdict(_ run: Run, _ name: String) -> String? {
    run.checks.first { $0.name == name }?.verdict.validity.rawValue
  }

  private func expectAllWell(_ run: Run) {
    #expect(run.verdict == .holds, "\(run.checks.filter { $0.outcome != .holds })")
  }

  /// A lock without compare-and-set gives two clients one token: each is the holder of what it does.
  @Test func twoHoldersOfOneTokenAreTwo() throws {
    let run = try run(
      """
      strategy: {kind: quorum, linearizable: true}
      workload: {kind: lock, locks: 1, clients-per-region: 1, think: 100ms}
      duration: 5s
      """)
    #expect(verdict(run, "mutual-exclusion") == "violated")
  }

  /// Writes that get another version when they are done again, and operations of several requests, are lost like others.
  @Test(
    .slow,
    arguments: [
      ("lag: 2s, failback: reapply", "rw-register", 300),
      ("lag: 2s, home: per-key", "profiles", 17),
      ("lag: 2s", "rw-register", 300),
    ])
  func aTakeoverWithoutThemLosesThem(options: String, workload: String, least: Int) throws {
    let run = try run(
      """
      strategy: {kind: async-primary, failover: automatic, \(options)}
      workload: {kind: \(workload), think: 30ms}
      duration: 14s
      faults: [{at: 6s, for: 5s, outage: us-east-1}]
      """, seed: 2)
    #expect(run.measures.lostAcknowledgedWrites >= least)
    #expect((1..<2.1).contains(run.measures.data.rpoSeconds))
    #expect(verdict(run, "no-lost-writes") == "violated")
  }

  /// What had not left a primary that never comes back is gone, also where nobody takes over.
  @Test func aLostPrimaryTakesItsTailAlong() throws {
    let run = try run(
      """
      strategy: {kind: async-primary, lag: 2s}
      workload: {kind: set}
      duration: 12s
      faults: [{at: 6s, outage: us-east-1}]
      """)
    #expect(abs(run.measures.data.rpoSeconds - 2) < 0.1)
  }

  /// The recovery point ends when the old primary did, whether its region is back when another takes over or not. Nothing
  /// is lost where the old one comes back first.
  @Test(.slow, arguments: ["3s", "3500ms"]) func aPrimaryStopsOnce(outage: String) throws {
    let points = try (1...8).map { seed in
      try run(
        """
        strategy: {kind: async-primary, failover: automatic, lag: 2s}
        workload: {kind: set, think: 30ms}
        duration: 14s
        faults: [{at: 6s, for: \(outage), outage: us-east-1}]
        """, seed: seed
      ).measures.data.rpoSeconds
    }
    #expect(points.contains { $0 > 0 })
    #expect(points.allSatisfy { $0 == 0 || abs($0 - 2) < 0.1 }, "\(points)")
  }

  /// A final read that is tried again begins anew.
  @Test(arguments: [
    ("{kind: quorum, linearizable: true}", "{kind: g2, timeout: 300ms}", "0%"),
    ("{kind: raft}", "{kind: queue}", "10%"),
  ])
  func finalReadsAreWhole(strategy: String, workload: String, loss: String) throws {
    let text = """
      strategy: \(strategy)
      workload: \(workload)
      duration: 6s
      """
    let scenario = try Scenario.load(
      Array((Self.world.replacing("aws}", with: "aws, loss: \(loss)}") + text).utf8),
      file: "green.yaml", catalog: .standard)[0]
    expectAllWell(try Runner.run(scenario, seed: 1).run)
  }

  /// A region that is behind what a log still has is sent the state.
  @Test(
    .slow,
    arguments: [
      "{kind: raft, batch: 1, retain: 5}", "{kind: certification, batch: 2, retain: 5}",
      "{kind: commit-wait, batch: 1, retain: 5, clock-uncertainty: 20ms}",
      "{kind: async-primary, acknowledge: majority, failover: automatic, batch: 1, retain: 5}",
    ])
  func whoIsFarBehindCatchesUp(strategy: String) throws {
    for seed in UInt64(1)...5 {
      let run = try run(
        """
        strategy: \(strategy)
        workload: {kind: set, clients-per-region: 3, think: 50ms}
        duration: 9s
        settle: 600s
        faults: [{at: 5s, for: 2s, crash: ap-southeast-1}]
        """, seed: seed)
      #expect(run.unfinished == [])
      #expect(run.measures.lostAcknowledgedWrites == 0)
    }
  }

  /// Who could never write has no fault to blame.
  @Test(.slow) func aTimeoutShorterThanTheWayIsNoFault() throws {
    let run = try run(
      """
      strategy: {kind: async-primary}
      workload: {kind: register, clients-per-region: 3, think: 50ms, timeout: 150ms}
      duration: 10s
      faults: [{at: 5s, for: 500ms, slow-disk: eu-west-1, by: 5ms}]
      """)
    #expect(run.measures.amount(of: .rto) ?? 0 < 1_000_000_000)
  }

  /// Each write conflicts at most once, however many regions there are, and however they exchange.
  @Test(arguments: ["operation", "state", "delta"])
  func noMoreConflictsThanWrites(exchange: String) throws {
    let run = try run(
      """
      strategy: {kind: crdt, exchange: \(exchange)}
      workload: {kind: register, keys: 1, clients-per-region: 2, mix: {write: 90, read: 10}}
      duration: 6s
      """)
    let conflicts = run.measures.conflicts ?? 0
    #expect(conflicts > 0 && conflicts <= run.history.functions.count { $0 != .read })
  }

  /// A read of eight accounts at one moment is sixteen reads on the bill.
  @Test func aReadOfManyRecordsIsBilledAsMany() throws {
    let run = try run(
      """
      strategy: {kind: async-primary}
      workload: {kind: bank, mix: {transfer: 1, read: 99}, record: 1kB}
      duration: 10s
      cost: {provider: aws, database: dynamodb, reads: strong, storage: 1GB}
      """)
    let bill = try #require(run.bill)
    let reads = bill.items.filter { $0.name.contains("read") }.reduce(0) { $0 + $1.quantity }
    let asked = run.history.functions.indices.count {
      run.history.functions[$0] == .read && run.history.completions[$0] == .ok
        && !run.history.finals[$0]
    }
    // Millions a month of 730 hours, at the offered load.
    let rate = try #require(bill.offeredRate) * Double(asked) / Double(run.measures.requests.ok)
    let monthly = rate * 16 * 2_628_000 / 1e6
    #expect(abs(reads / monthly - 1) < 0.05, "\(bill.items.map { ($0.name, $0.quantity) })")
  }

  /// What nobody used, what clients did in two steps, and what an operator forced break no promise.
  @Test(
    arguments: SampleSize.cases(
      oneIn: 2,
      of: [
        "strategy: {kind: async-primary}\nworkload: {kind: lock, clients-per-region: 1}\nduration: 6s",
        "strategy: {kind: quorum, linearizable: true}\nworkload: {kind: uniqueness}\nduration: 10s",
        """
        strategy: {kind: async-primary, failover: automatic}
        workload: {kind: list, clients-per-region: 2, think: 50ms}
        duration: 10s
        faults: [{at: 3s, fail-over: eu-west-1}]
        """,
      ]))
  func noPromiseIsBroken(text: String) throws { expectAllWell(try run(text)) }

  /// The lag is far longer than `settle`.
  @Test func aRunWaitsForTheStatedLag() throws {
    let run = try run(
      """
      machine: {durability: before-sync}
      strategy: {kind: async-primary, lag: 10m}
      workload: {kind: set, clients-per-region: 1, rate: 20/s}
      duration: 3s
      expect: {converged: holds}
      """)
    #expect(run.verdict == .holds, "\(run.checks)")
  }

  /// An alarm by a clock that drifts goes off when that clock says so, not a moment before.
  @Test(.slow, arguments: ["200ppm", "1%"])
  func aLogThatLagsLeavesByEveryClock(drift: String) throws {
    for seed in 1...12 as ClosedRange<UInt64> {
      let run = try run(
        """
        clocks: {drift: \(drift)}
        strategy: {kind: async-primary, lag: 1s}
        workload: {kind: set, clients-per-region: 1, rate: 2/s}
        duration: 10s
        """, seed: seed)
      #expect(verdict(run, "quiesced") == "holds", "seed \(seed)")
    }
  }

  /// Counters that cannot go below nothing are asked not to.
  @Test(.slow) func boundedAccountsAreNotOverdrawn() throws {
    for seed in 1...6 as ClosedRange<UInt64> {
      let run = try run(
        """
        strategy: {kind: crdt, counter: bounded}
        workload: {kind: bank, accounts: 3, balance: 6, clients-per-region: 2, think: 30ms}
        duration: 4s
        """, seed: seed)
      let anomalies = run.checks.first { $0.name == "bank" }?.verdict.anomalies ?? []
      #expect(!anomalies.contains { $0.name == "negative-balance" }, "seed \(seed)")
    }
  }

  /// Reads alone break nothing, and so show nothing.
  @Test(arguments: [
    ("stock", "mix: {sell: 0, read: 50}", "stock"), ("bank", "mix: {transfer: 0, read: 1}", "bank"),
    ("monotonic", "mix: {add: 0, read: 1}", "monotonic"),
    ("counter", "mix: {add: 0, subtract: 0, read: 1}", "counter"),
  ])
  func whereNobodyChangesAnythingNothingHolds(kind: String, mix: String, name: String) throws {
    let run = try run(
      """
      strategy: {kind: raft}
      workload: {kind: \(kind), clients-per-region: 1, rate: 30/s, \(mix)}
      duration: 2s
      expect: {\(name): holds}
      """)
    #expect(verdict(run, name) == "unknown")
    #expect(run.verdict == .unknown)
  }

  /// A region that was away catches up while clients go on: the log is kept for who is being sent the state.
  @Test(.slow, arguments: ["raft, retain: 200", "async-primary, failover: automatic, retain: 200"])
  func aRegionCatchesUpUnderLoad(strategy: String) throws {
    let run = try run(
      """
      strategy: {kind: \(strategy)}
      workload: {kind: set, keys: 5, clients-per-region: 60, rate: 300/s, mix: {read: 2, insert: 98}}
      duration: 40s
      faults: [{at: 5s, for: 6s, outage: ap-southeast-1}]
      """)
    #expect(run.unfinished.isEmpty, "\(run.unfinished)")
    #expect(
      run.measures.service.finalAvailability > 0.95, "\(run.measures.service.finalAvailability)")
  }

  /// A witness has no state, so it keeps the entries: it may be the last to have them.
  @Test(.slow) func aWitnessKeepsWhatOnlyItHas() throws {
    for seed in 1...4 as ClosedRange<UInt64> {
      let run = try run(
        """
        strategy: {kind: raft, witness: ap-southeast-1, retain: 200}
        workload: {kind: set, keys: 5, clients-per-region: 30, rate: 150/s, mix: {read: 2, insert: 98}}
        duration: 25s
        faults:
          - {at: 3s, for: 12s, outage: eu-west-1}
          - {at: 14s, for: 2s, bit-rot: us-east-1}
        """, seed: seed)
      #expect(verdict(run, "no-lost-writes") == "holds", "seed \(seed)")
      #expect(run.unfinished.isEmpty, "seed \(seed): \(run.unfinished)")
    }
  }

  /// An operator's promotion waits until the successor has nearly everything, and clients do not.
  @Test(.slow) func aSuccessorThatLagsStopsNobody() throws {
    let run = try run(
      """
      strategy: {kind: async-primary, failover: automatic, retain: 500}
      workload: {kind: set, keys: 5, clients-per-region: 60, rate: 300/s, mix: {read: 2, insert: 98}}
      duration: 50s
      faults: [{at: 5s, for: 10s, outage: ap-southeast-1}, {at: 16s, promote: ap-southeast-1}]
      """)
    #expect(run.measures.service.availability > 0.8, "\(run.measures.service.availability)")
  }

  /// A region joins under load, and then counts.
  @Test(.slow) func aMemberJoinsUnderLoad() throws {
    let run = try run(
      """
      strategy: {kind: raft, members: [us-east-1, eu-west-1]}
      workload: {kind: register, keys: 20, clients-per-region: 20, rate: 100/s, mix: {read: 20, write: 80}}
      duration: 40s
      faults: [{at: 3s, add-member: ap-southeast-1}, {at: 20s, for: 15s, outage: eu-west-1}]
      """)
    #expect(run.measures.service.availability > 0.75, "\(run.measures.service.availability)")
  }

  /// An order that a strategy does not take is none.
  @Test func aPromotionWithoutFailoverIsNoEvidence() throws {
    let run = try run(
      """
      strategy: {kind: async-primary}
      workload: {kind: register, rate: 20/s}
      duration: 8s
      faults: [{at: 2s, for: 4s, outage: us-east-1}, {at: 3s, promote: eu-west-1}]
      """)
    #expect(verdict(run, "evidence") == "unknown")
  }

  /// What was under way when a delay ended still arrives, and only then regions are at rest.
  @Test func whatIsStillUnderWayCounts() throws {
    let run = try run(
      """
      strategy: {kind: crdt, delivery: any-order, resync: false, anti-entropy: 1h}
      workload: {kind: register, keys: 5, rate: 50/s, timeout: 2s}
      duration: 10s
      faults: [{at: 8s, for: 2s, delay: {min: 40s, max: 50s}, share: 50%}]
      """)
    #expect(verdict(run, "converged") == "holds")
  }

  /// Who is refused learns what the whole chain has.
  @Test func aRefusalOfAChainIsCommitted() throws {
    let run = try run(
      """
      strategy: {kind: chain}
      workload: {kind: register, keys: 2, mix: {write: 1, cas: 3}, think: 20ms}
      duration: 5s
      """)
    let quick = (0..<run.history.count).filter {
      run.history.functions[$0] == .compareAndSet && run.history.completions[$0] == .fail
        && run.history.returns[$0] - run.history.calls[$0] < 100_000_000
    }
    #expect(run.history.completions.contains(.fail) && quick.isEmpty, "\(quick.count) at once")
  }

  /// Who plans a switch-over has the log shipped at once, whatever it lags by otherwise.
  @Test(.slow) func aSwitchOverWaitsForNoLag() throws {
    let run = try run(
      """
      strategy: {kind: async-primary, failover: automatic, lag: 10s}
      workload: {kind: register, keys: 50, rate: 300/s, clients-per-region: 60, timeout: 2s}
      duration: 20s
      faults: [{at: 12s, switch-over: eu-west-1}]
      """)
    #expect(run.measures.service.availability > 0.9, "\(run.measures.service.availability)")
    #expect(run.measures.lostAcknowledgedWrites == 0)
  }

  /// What a lost primary had not sent is gone, whoever passed it on, and whoever was the primary before.
  @Test(
    .slow,
    arguments: [
      ("failover: none", "{at: 20s, outage: us-east-1}", "eu-west-1"),
      (
        "failover: manual", "{at: 5s, switch-over: eu-west-1}, {at: 20s, outage: eu-west-1}",
        "us-east-1"
      ),
    ])
  func aLostPrimaryTakesWhatOthersPassedOn(failover: String, faults: String, near: String) throws {
    let run = try run(
      """
      strategy: {kind: async-primary, lag: 3s, \(failover)}
      places: [{name: town, near: \(near), clients: 10, access: 8ms}]
      workload: {kind: set, keys: 5, rate: 60/s, mix: {insert: 50, read: 50}}
      duration: 25s
      faults: [\(faults)]
      """)
    #expect((2.5..<3.2).contains(run.measures.data.rpoSeconds))
  }

  /// With two of three acceptors up, a ballot that was lost is tried again at once.
  @Test func aMajorityOfAcceptorsServes() throws {
    let run = try run(
      """
      strategy: {kind: quorum, compare-and-set: paxos}
      workload: {kind: counter, keys: 3, clients-per-region: 2, rate: 15/s}
      duration: 30s
      faults: [{at: 1s, outage: ap-southeast-1}]
      """)
    // A third of the clients are beside the region that is down.
    #expect(run.measures.service.availability > 0.6, "\(run.measures.service.availability)")
  }

  /// A write takes the way to the leader, the leader's to the next region, and the way back: no heartbeat more.
  @Test func aFarRegionLearnsOfACommitAtOnce() throws {
    let run = try run(
      """
      strategy: {kind: raft, preferred: us-east-1}
      workload: {kind: register, keys: 50, clients-per-region: 2, think: 500ms, mix: {write: 1}}
      duration: 30s
      """)
    let far = (0..<run.history.count).filter {
      run.history.regions[$0] == 2 && run.history.completions[$0] == .ok
        && run.history.functions[$0] == .write
    }.map { run.history.returns[$0] - run.history.calls[$0] }.sorted()
    #expect(far[far.count / 2] < 330_000_000, "\(far[far.count / 2])")
  }

  /// What only a lost disk had is lost, whether or not somebody has written over it since, in either kind of store and
  /// whenever the region comes back.
  @Test(
    .slow, arguments: ["", "for: 5s,"],
    ["{kind: crdt, lag: 3s}", "{kind: async-primary, lag: 3s, empty-primary: serves}"])
  func aLostDiskTakesWhatHadNotLeft(length: String, strategy: String) throws {
    let text = """
      regions: [us-east-1, eu-west-1, ap-southeast-1]
      network: {preset: aws}
      strategy: \(strategy)
      workload: {kind: register, keys: 5, clients-per-region: 10, rate: 60/s, mix: {read: 50, write: 50}}
      duration: 25s
      faults: [{at: 15s, \(length) bit-rot: us-east-1}]
      """
    let scenario = try Scenario.load(Array(text.utf8), file: "test.yaml")[0]
    let measures = try [RunOptions.StoreKind.sqlite, .memory].map { store in
      var options = RunOptions()
      options.store = store
      return try Runner.run(scenario, seed: 1, options).run.measures
    }
    #expect(measures[0].lostAcknowledgedWrites == measures[1].lostAcknowledgedWrites)
    #expect(measures[0].data.rpoSeconds == measures[1].data.rpoSeconds)
    if strategy.contains("crdt") {
      // Thirty writes a second in three regions, of which one is lost with what it had not sent in three seconds.
      #expect((20...40).contains(measures[0].lostAcknowledgedWrites))
      #expect((2.5..<3.2).contains(measures[0].data.rpoSeconds))
    } else {
      // Nobody takes over, and the others follow a primary that has nothing: all fifteen seconds are lost, and no more.
      #expect((14..<15.1).contains(measures[0].data.rpoSeconds))
    }
  }

  /// Without the master of the paper nobody gives a region of a chain its history again.
  @Test func aChainThatLostADiskStands() throws {
    let run = try run(
      """
      strategy: {kind: chain}
      workload: {kind: register, keys: 5, clients-per-region: 3}
      duration: 20s
      faults: [{at: 5s, for: 2s, bit-rot: us-east-1}]
      """)
    #expect(run.measures.recovery.times?.never ?? 0 > 0)
    #expect(run.unfinished.contains { $0.contains("lost its disk") }, "\(run.unfinished)")
  }

  /// A list that other regions have is not lost with one of them.
  @Test(.slow) func listsThatOthersHaveAreNotLost() throws {
    let run = try run(
      """
      strategy: {kind: crdt}
      workload: {kind: list-append, clients-per-region: 5, rate: 60/s}
      duration: 20s
      faults: [{at: 12s, for: 40s, crash: us-east-1}]
      """)
    #expect(run.measures.data.rpoSeconds < 0.5, "\(run.measures.data.rpoSeconds)")
  }

  /// Who is told that nothing is left was served: the region that is gone was survived.
  @Test(.slow) func aShopThatIsSoldOutServes() throws {
    let run = try run(
      """
      strategy: {kind: raft, preferred: eu-west-1}
      workload: {kind: stock, stock: 1, clients-per-region: 5, rate: 60/s}
      duration: 20s
      faults: [{at: 8s, for: 10s, crash: us-east-1}]
      """)
    let back = run.measures.recovery.outages.flatMap(\.writesBack)
    #expect(!back.isEmpty && back.allSatisfy { $0.after != nil })
  }
}
