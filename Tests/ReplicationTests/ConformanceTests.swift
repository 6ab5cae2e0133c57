// Every strategy in the Catalog, unasked, and with all options that change what it promises: it must keep that. A
// strategy that is added to the Catalog is in here without a line.

import Checking
import Foundation
import Histories
import Replication
import Scenarios
import Simulation
import SplitbrainTesting
import Testing

extension Conformance: CustomTestStringConvertible {
  public var testDescription: String { options }
  /// The strategy's name alone.
  var strategy: Substring { options.dropFirst("{kind: ".count).prefix { $0 != "," && $0 != "}" } }

  /// What is held to its promises: all that follows, or the strategies in `SPLITBRAIN_STRATEGY` alone.
  static let all: [Conformance] = {
    guard let names = ProcessInfo.processInfo.environment["SPLITBRAIN_STRATEGY"] else {
      return everything
    }
    return everything.filter { names.split(separator: ",").contains($0.strategy) }
  }()

  /// The plain form of every strategy in the Catalog, and the settings that change what it promises.
  private static let everything: [Conformance] =
    Catalog.standard.strategies.map { hold("{kind: \($0.name)}", ["register", "set"]) }
    + [
      hold(
        "{kind: async-primary, acknowledge: one}", ["register", "bank", "monotonic", "g2"]),
      hold("{kind: async-primary, acknowledge: all, reads: local}", ["register", "set"]),
      hold(
        "{kind: async-primary, acknowledge: all, failover: automatic}",
        ["register", "counter", "set", "bank"]),
      hold(
        "{kind: async-primary, acknowledge: one, failover: automatic}", ["register", "counter"]),
      hold(
        "{kind: async-primary, failover: automatic, fencing: false}", ["register", "set"]),
    ] + primaries + applied + [
      hold("{kind: chain}", ["bank", "list-append", "rw-register"]),
      hold("{kind: chain, reads: clean}", ["register", "counter", "list-append"]),
      hold(
        "{kind: certification, election-timeout: 500ms}",
        ["bank", "rw-register", "list-append", "long-fork"]),
      hold(
        "{kind: certification, certify: reads, election-timeout: 500ms}",
        ["counter", "rw-register", "list-append", "g2"]),
      hold(
        "{kind: certification, certify: reads, reads: synced, election-timeout: 500ms, retain: 10}",
        ["register", "rw-register", "list-append"]),
      hold("{kind: crdt, clock: wall}", ["register"]),
      hold("{kind: crdt, register: multi-value}", ["register"]),
      hold("{kind: crdt}", ["register", "counter", "set", "shared-set", "list"]),
      hold("{kind: crdt, exchange: delta}", ["register", "counter", "set", "list"]),
      hold("{kind: crdt, exchange: state}", ["register", "counter", "set"]),
      hold(
        "{kind: crdt, exchange: delta, register: multi-value, set: remove-wins}",
        ["set", "register", "shared-set"]),
      hold(
        "{kind: crdt, set: remove-wins, conflict-unit: row, counter: bounded}",
        ["shared-set", "register", "counter"]),
      hold("{kind: crdt, delivery: any-order}", ["counter", "register"]),
      hold("{kind: crdt, delivery: at-least-once, resync: false}", ["register"]),
      hold("{kind: crdt, exchange: state, tombstones: 1s}", ["counter", "set"]),
      hold("{kind: quorum, linearizable: true}", ["register", "set"]),
      hold("{kind: quorum, r: 1, w: 1}", ["register", "set"]),
      hold(
        "{kind: raft}", ["counter", "bank", "list-append", "monotonic", "causal-reverse"]),
      hold(
        "{kind: raft, reads: log, retain: 20, batch: 10}", ["register", "rw-register"]),
      hold(
        "{kind: raft, reads: lease, preferred: r0}", ["register", "set", "list-append"]),
      hold(
        "{kind: raft, reads: local, pre-vote: false}",
        ["register", "bank", "list-append", "long-fork"]),
      hold("{kind: raft, reads: leader, check-quorum: false}", ["register"]),
      hold("{kind: raft, deduplicate: false}", ["register", "counter"]),
    ] + quorums + shards

  /// What applications build on a strategy: their own guarantees are theirs, but nothing breaks, and the
  /// strategy's promises hold under them.
  private static let applications = [
    "unique-ids", "uniqueness", "stock", "orders", "queue", "lock", "retry",
  ]

  private static let applied = [
    hold(
      "{kind: async-primary, acknowledge: one, failover: automatic, reads: primary}", applications),
    hold("{kind: raft, reads: index}", applications),
    hold("{kind: crdt, set: add-wins}", applications),
  ]

  /// Async-primary with everything that changes what it promises.
  private static let primaries = [
    hold(
      "{kind: async-primary, reads: session, retain: 5, batch: 3}",
      ["register", "rw-register", "list-append", "set", "long-fork"]),
    hold("{kind: async-primary, reads: global, acknowledge: one}", ["register", "bank"]),
    hold(
      "{kind: async-primary, acknowledge: majority, fallback: 500ms}", ["register", "counter"]),
    hold(
      "{kind: async-primary, acknowledge: one, fallback: 500ms, failover: automatic, lease: 1s, "
        + "heartbeat: 200ms, retain: 10}", ["register", "set"]),
    hold(
      "{kind: async-primary, reads: bounded, max-age: 1s, max-lag: 10, heartbeat: 100ms, lease: 1s}",
      ["register", "rw-register"]),
    hold(
      "{kind: async-primary, acknowledge: majority, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "reads: local, shows: acknowledged, retain: 10}",
      ["register", "set", "list-append", "counter"]),
    hold(
      "{kind: async-primary, acknowledge: majority, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "reads: session, shows: acknowledged}", ["register", "rw-register"]),
    hold(
      "{kind: async-primary, acknowledge: one, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "reads: session}", ["register"]),
    hold(
      "{kind: async-primary, acknowledge: majority, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "reads: global, shows: acknowledged}", ["register", "list-append", "counter"]),
    hold(
      "{kind: async-primary, acknowledge: majority, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "reads: bounded, shows: acknowledged, max-age: 2s, max-lag: 20}", ["register"]),
    hold(
      "{kind: async-primary, acknowledge: 2, failover: automatic, lease: 1s, heartbeat: 200ms}",
      ["register", "bank"], regions: 5),
    hold(
      "{kind: async-primary, acknowledge: one, failover: automatic, lease: 1s, heartbeat: 200ms, "
        + "failback: reapply, retain: 20}", ["register", "set", "counter", "bank"]),
    hold(
      "{kind: async-primary, failover: automatic, lease: 1s, heartbeat: 200ms, fencing: false, "
        + "failback: reapply, retain: 10}", ["register", "set", "counter"]),
    hold(
      "{kind: async-primary, failover: automatic, lease: 1s, heartbeat: 200ms, failback: set-aside}",
      ["register", "list-append"]),
    hold(
      "{kind: async-primary, home: per-key}",
      ["register", "set", "counter", "bank", "rw-register"]),
    hold(
      "{kind: async-primary, home: per-key, acknowledge: one, failover: automatic, lease: 1s, "
        + "heartbeat: 200ms, retain: 10}", ["register", "set"]),
    hold(
      "{kind: async-primary, home: per-key, reads: session, retain: 10}", ["register", "set"]),
    hold("{kind: async-primary, home: per-key, reads: global}", ["register", "counter"]),
  ]

  /// Quorums with everything that changes what they promise.
  private static let quorums = [
    hold("{kind: quorum, linearizable: true, write-back: false}", ["register", "set"]),
    hold(
      "{kind: quorum, linearizable: true, compare-and-set: paxos}",
      ["register, mix: {read: 40, write: 20, cas: 40}", "counter", "set"]),
    hold(
      "{kind: quorum, compare-and-set: paxos, r: serial, anti-entropy: 300ms}",
      ["register, mix: {read: 40, write: 20, cas: 40}", "counter"]),
    hold("{kind: quorum, conflicts: siblings}", ["register", "set"]),
    hold(
      "{kind: quorum, conflicts: siblings, context: coordinator, r: 1, w: 1, read-repair: false, "
        + "anti-entropy: 300ms}", ["register", "set"]),
    hold(
      "{kind: quorum, read-repair: false, hinted-handoff: false, anti-entropy: 300ms, n: 1}",
      ["register", "set"]),
    hold("{kind: quorum, clock: hybrid, hint-ttl: 500ms}", ["register", "set"]),
    hold(
      "{kind: quorum, linearizable: true, n: 3, sloppy: true}", ["register", "set"], regions: 5),
    hold(
      "{kind: quorum, n: 2, sloppy: true, read-repair: false, anti-entropy: 300ms}",
      ["register", "set"], regions: 4),
    hold(
      "{kind: quorum, datacenters: [[r0, r1, r2], [r3, r4, r5]], r: local-quorum, w: local-quorum, "
        + "n: 2}", ["register", "set"], regions: 6),
    hold(
      "{kind: quorum, datacenters: [[r0, r1, r2], [r3, r4]], r: quorum, w: each-quorum, "
        + "linearizable: true, compare-and-set: paxos}", ["register", "counter", "set"], regions: 5),
  ]

  /// Shards whose clocks are within the bound, unless a fault steps one.
  private static let shards = [
    hold(
      "{kind: commit-wait, clock-uncertainty: 220ms, shards: 2}",
      ["register", "list-append", "bank", "monotonic", "causal-reverse"]),
    hold(
      "{kind: commit-wait, clock-uncertainty: 220ms, shards: 1, election-timeout: 500ms}",
      ["counter", "rw-register"]),
    hold(
      "{kind: commit-wait, commit-wait: false, shards: 4, leaders: anywhere, retain: 20, batch: 10, "
        + "election-timeout: 500ms}", ["list-append", "rw-register", "set", "long-fork", "g2"]),
    hold(
      "{kind: commit-wait, clock: hybrid, clock-uncertainty: 220ms, election-timeout: 500ms}",
      ["register", "counter", "list-append", "rw-register"]),
    hold(
      "{kind: commit-wait, reads: stale, staleness: 500ms, leaders: r0}",
      ["register", "bank", "list-append"]),
  ]

  /// With the faults that only some strategies know, or stand.
  static func hold(
    _ options: String, _ workloads: [String], regions: Int? = nil
  ) -> Conformance {
    var faults: [FaultDraw] = []
    if options.contains("failover: automatic") {
      faults.append { "{at: \(1 + $0.below(6))s, switch-over: any}" }
      faults.append { "{at: \(1 + $0.below(6))s, promote: any}" }
    }
    // The others promise nothing to whoever loses a disk.
    if ["raft", "certification", "commit-wait"].contains(where: {
      options.hasPrefix("{kind: \($0)")
    }) {
      faults.append { "{\(window(&$0)), bit-rot: any}" }
    }
    if options.hasPrefix("{kind: commit-wait") {
      faults.append { "{every: \(300 + $0.below(900))ms, move-tablet: any}" }
    }
    return Conformance(options, workloads, regions: regions, faults: faults)
  }
}

@Suite struct ConformanceTests {
  private static func number(_ name: String) -> UInt64? {
    UInt64(ProcessInfo.processInfo.environment[name] ?? "")
  }

  /// The seeds of each workload of a configuration, each of which draws faults of its own: four from
  /// `SPLITBRAIN_SEED` (0) on, or so many that `SPLITBRAIN_SWARM` runs fall to each strategy.
  private static func seeds(of configuration: Conformance) -> Range<UInt64> {
    let first = number("SPLITBRAIN_SEED") ?? 0
    guard let runs = number("SPLITBRAIN_SWARM") else { return first..<(first + 4) }
    let pairs = Conformance.all.filter { $0.strategy == configuration.strategy }
      .reduce(0) { $0 + UInt64($1.workloads.count) }
    return first..<(first + (runs + pairs - 1) / pairs)
  }

  /// Says too how much of what was promised was judged: a run that ends unknown proves nothing.
  @Test(arguments: Conformance.all)
  func keepsItsPromisesUnderFaults(_ configuration: Conformance) throws {
    for workload in configuration.workloads {
      try configuration.checkProgress(workload, seed: 0)
      var outcomes: [Validity: Int] = [:]
      for seed in Self.seeds(of: configuration) {
        let run = try configuration.run(
          workload, regions: configuration.regions ?? 3, seed: seed)
        for check in run.checks where check.basis == .promised {
          outcomes[check.outcome, default: 0] += 1
        }
      }
      if Self.number("SPLITBRAIN_SWARM") != nil {
        print(
          "swarm \(configuration.options) \(workload): seeds \(Self.seeds(of: configuration)), held "
            + "\(outcomes[.holds] ?? 0), unknown \(outcomes[.unknown] ?? 0)")
      }
    }
  }

  /// Runs that once broke a promise. A region that rebuilt its disk ran transactions on the empty state.
  @Test(arguments: [("{kind: certification, election-timeout: 500ms}", "list-append", 50_024)])
  func keepsWhatASwarmFoundBroken(_ options: String, _ workload: String, _ seed: UInt64) throws {
    _ = try Conformance.hold(options, [workload]).run(workload, regions: 3, seed: seed)
  }

  @Test(arguments: Conformance.all.filter { $0.regions == nil }, [1, 2, 5, 7])
  func keepsItsPromisesInClustersOfAllSizes(_ configuration: Conformance, count: Int) throws {
    _ = try configuration.run("register", regions: count, seed: UInt64(count))
  }

  /// Real SQLite on a disk that tears sectors, against plain arrays: the same run to the byte. Also
  /// where many commits are on their way to the disk when it stops.
  @Test(
    arguments: Conformance.all + [
      .hold("{kind: quorum, linearizable: true, durability: before-sync}", ["set"]),
      .hold("{kind: crdt, durability: before-sync}", ["register"]),
    ])
  func isTheSameOnDiskAndInMemory(_ configuration: Conformance) throws {
    for seed in 100..<(102 as UInt64) { try configuration.compareStores(seed: seed) }
  }

  @Test func whatWasNotTriedDoesNotPass() throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self])
    let mute = Conformance("{kind: boastful, answers: false}", catalog: catalog)
    let failure = try #require(throws: ConformanceFailure.self) { try mute.check() }
    #expect(failure.what.hasPrefix("without any fault none of"))
    #expect(throws: ScenarioError.self) { try Conformance("{kind: rafft}").check() }
    #expect(throws: ScenarioError.self) { try Conformance("{kind: raft, reeds: log}").check() }
    #expect(throws: ConformanceFailure.self) { try Conformance("{kind: raft}", []).check() }
    #expect(throws: ConformanceFailure.self) { try Conformance("{kind: raft}").check(seeds: 0..<0) }
  }

  /// A strategy that does not keep its word is told with the operations that show it, and with how to see it again.
  @Test func tellsWhatWasBroken() throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self])
    let boastful = Conformance("{kind: boastful}", catalog: catalog)
    #expect(boastful.workloads == ["register", "counter", "bank"])
    let failure = try #require(throws: ConformanceFailure.self) { try boastful.check() }
    #expect(failure.what.hasPrefix("linearizable is promised, and violated"))
    #expect(!failure.witness.isEmpty)
    let again = try Scenario.load(
      Array(failure.scenario.utf8), file: "again.yaml", catalog: catalog)
    let run = try Runner.run(again[0], seed: failure.seed).run
    #expect(run.checks.contains { $0.name == "linearizable" && $0.outcome == .violated })
  }
}

/// Regions that never speak to each other, and promise that all is one.
private struct Boastful: Strategy {
  static let name = "boastful"
  static let summary = "Promises all, sends nothing"
  let answers: Bool
  init(_ options: inout Options) {
    answers = options.flag("answers", default: true, "whether it answers")
  }
  func schema(in topology: Topology) -> Schema {
    Schema(tables: Objects.tables, views: Objects.views)
  }
  func promises(in topology: Topology) -> Set<Guarantee> { [.linearizable] }
  func supports(_ operation: Histories.Operation) -> Bool {
    switch operation {
    case .read(_, .register), .write: true
    default: false
    }
  }
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member {
    Member(answers: answers)
  }

  struct Silence: Payload {
    var label: String { "nothing" }
    var bytes: Int { 0 }
  }

  struct Member: Replica {
    let answers: Bool
    mutating func start(_ node: inout Node<Silence>) {}
    mutating func receive(
      _ message: Silence, from sender: Region.ID, _ node: inout Node<Silence>
    ) {}
    mutating func handle(_ request: Request, _ node: inout Node<Silence>) {
      var attempt = Attempt(node.store)
      guard answers, let answer = attempt.perform(request.operation) else { return }
      for change in attempt.changes { Objects.apply(change, Version(1, 1), to: node.store) }
      node.reply(to: request.id, .ok(answer, nil))
    }
  }
}
