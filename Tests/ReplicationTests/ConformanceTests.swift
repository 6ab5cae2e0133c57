// Every strategy in the Catalog, unasked, and with all options that change what it promises: it must keep that. A
// strategy that is added to the Catalog is in here without a line.

import Checking
import Foundation
import Histories
import Replication
import Scenarios
import Simulation
import SplitbrainTesting
import TestSupport
import Testing

extension Conformance: CustomTestStringConvertible {
  public var testDescription: String { options }
  /// The strategy's name alone.
  var strategy: Substring { options.dropFirst("{kind: ".count).prefix { $0 != "," && $0 != "}" } }
  /// With its place among all: `raft-31`.
  var label: String {
    "\(strategy)-\(Self.everything.firstIndex { $0.options == options && $0.workloads == workloads } ?? 0)"
  }

  /// What is held to its promises: all that follows, or the strategies or labels in `SPLITBRAIN_STRATEGY` alone.
  static let all: [Conformance] = {
    guard let names = ProcessInfo.processInfo.environment["SPLITBRAIN_STRATEGY"] else {
      return everything
    }
    return everything.filter { one in
      names.split(separator: ",").contains { $0 == one.strategy || $0 == one.label }
    }
  }()

  /// `make test` takes only the plain form of each strategy.
  static let sample =
    SampleSize.includesSlowTests ? all : Array(all.prefix(Catalog.standard.strategies.count))

  /// The plain form of every strategy in the Catalog, and the settings that change what it promises.
  private static let everything: [Conformance] =
    Catalog.standard.strategies.map { "{kind: \($0.name)}" }.map {
      hold($0, Conformance($0).workloads.filter(["register", "set"].contains))
    }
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
      hold("{kind: crdt, lag: 300ms, batch: 5}", ["register", "set"]),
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
      hold(
        "{kind: certification, reads: synced}", ["register, mix: {read: 40, write: 20, cas: 40}"]),
      hold("{kind: raft, deduplicate: false}", ["register", "counter"]),
    ] + quorums + shards + products + [
      hold(
        "{kind: chain, failover: automatic, failover-after: 1s}",
        ["register", "counter", "list-append"]),
      hold(
        "{kind: chain, reads: clean, failover: automatic, failover-after: 1s}",
        ["register", "bank"], regions: 5),
      hold(
        "{kind: certification, witness: r2, minority-reads: false}", ["register", "bank"],
        regions: 3),
      hold("{kind: quorum, tombstones: 1s, anti-entropy: 300ms}", ["set", "shared-set"]),
      hold(
        "{kind: quorum, tombstones: repair, anti-entropy: 300ms, patience: 500ms}",
        ["set", "shared-set"]),
    ]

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

  /// The options that presets need for their products.
  private static let products = [
    hold(
      "{kind: async-primary, acknowledge: majority, reads: leased, shows: acknowledged, lease: 1s, "
        + "heartbeat: 200ms, retain: 10}", ["register", "list-append"]),
    hold(
      "{kind: async-primary, acknowledge: majority, reads: leased, shows: acknowledged, lease: 1s, "
        + "heartbeat: 200ms, failover: automatic}", ["register", "counter"]),
    hold("{kind: crdt, clock: causal, transactions: true, batch: 5}", ["register", "orders"]),
    hold("{kind: quorum, blocking-repair: true}", ["register", "set"]),
    hold(
      "{kind: quorum, linearizable: true, compare-and-set: paxos, contention: abort}",
      ["register, mix: {read: 40, write: 20, cas: 40}", "counter"]),
  ]

  /// Quorums with everything that changes what they promise.
  private static let quorums = [
    hold(
      "{kind: quorum, sql-rows: cells, hint-ttl: 1s, down-after: 2s}",
      ["register", "counter", "set"]),
    hold(
      "{kind: quorum, sql-rows: cells, compare-and-set: paxos, anti-entropy: 300ms}",
      ["register, mix: {read: 40, write: 20, cas: 40}", "counter"]),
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
      "{kind: commit-wait, reads: lease, clock-uncertainty: 220ms, shards: 2, election-timeout: 500ms}",
      ["register, mix: {read: 60, write: 20, cas: 20}", "list-append"]),
    hold(
      "{kind: commit-wait, reads: lease, clock: hybrid, clock-uncertainty: 220ms, leaders: homes}",
      ["register", "bank"]),
    hold(
      "{kind: certification, certify: reads, reads: leased, wait-for-all: true, election-timeout: 500ms}",
      ["register", "list-append"]),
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
    func isOf(_ kinds: String...) -> Bool { kinds.contains { options.hasPrefix("{kind: \($0)") } }
    let bitRot: FaultDraw = { "{\(window(&$0)), bit-rot: any}" }
    if isOf("raft") {
      // Of three regions it stands the loss of one: its disk, or its membership.
      faults.append {
        $0.chance(.percent(50)) ? bitRot(&$0) : "{at: \(1 + $0.below(4))s, remove-member: any}"
      }
      faults.append { "{every: \(500 + $0.below(1_500))ms, add-member: any}" }
    }
    // Nobody reconfigures a chain, and a region of a quorum that has lost its disk may never come to rest. Without resync an
    // empty disk stays empty, and a primary's takes the bank's money with it.
    if isOf("certification", "commit-wait") || isOf("crdt") && !options.contains("resync: false")
      || isOf("async-primary") && !workloads.contains("bank")
    {
      faults.append(bitRot)
    }
    if isOf("commit-wait") {
      faults.append { "{every: \(300 + $0.below(900))ms, move-tablet: any}" }
    }
    return Conformance(options, workloads, regions: regions, faults: faults)
  }
}

@Suite struct ConformanceTests {
  private static func number(_ name: String) -> UInt64? {
    UInt64(ProcessInfo.processInfo.environment[name] ?? "")
  }

  /// The seeds of each workload of a configuration, each of which draws faults of its own: up to four from
  /// `SPLITBRAIN_SEED` (0) on, or so many that `SPLITBRAIN_SWARM` runs fall to each strategy.
  private static func seeds(of configuration: Conformance) -> Range<UInt64> {
    let first = number("SPLITBRAIN_SEED") ?? 0
    guard let runs = number("SPLITBRAIN_SWARM") else {
      return first..<(first + SampleSize.of(quick: SampleSize.includesSlowTests ? 2 : 1, full: 4))
    }
    let pairs = Conformance.all.filter { $0.strategy == configuration.strategy }
      .reduce(0) { $0 + UInt64($1.workloads.count) }
    return first..<(first + (runs + pairs - 1) / pairs)
  }

  /// A workload with texts, reals and blobs among its values, if it can have them.
  private static func withAllTypes(_ workload: String) -> String {
    let kinds: [Substring] = ["register", "set", "list", "list-append", "rw-register"]
    return workload + (kinds.contains(workload.prefix { $0 != "," }) ? ", values: mixed" : "")
  }

  /// A run that ends unknown proves nothing, so a promise must hold in some run of each workload.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 4, of: Conformance.sample))
  func keepsItsPromisesUnderFaults(_ configuration: Conformance) throws {
    for workload in configuration.workloads {
      var outcomes: [Validity: Int] = [:]
      for seed in Self.seeds(of: configuration) {
        let run = try configuration.run(
          seed % 2 == 0 ? workload : Self.withAllTypes(workload),
          regions: configuration.regions ?? 3, seed: seed)
        for check in run.checks where check.basis == .promised && check.subject == .guarantee {
          outcomes[check.outcome, default: 0] += 1
        }
      }
      #expect(outcomes.isEmpty || outcomes[.holds] != nil, "every run of \(workload) was unknown")
      if Self.number("SPLITBRAIN_SWARM") != nil {
        print(
          "swarm \(configuration.label): \(configuration.options) \(workload): seeds \(Self.seeds(of: configuration)), held "
            + "\(outcomes[.holds] ?? 0), unknown \(outcomes[.unknown] ?? 0)")
      }
    }
  }

  @Test(arguments: SampleSize.cases(oneIn: 8, optimizedOneIn: 2, of: Conformance.sample))
  func servesAgainAfterFaults(_ configuration: Conformance) throws {
    for workload in configuration.workloads {
      try configuration.checkLiveness(workload, seeds: Self.seeds(of: configuration))
    }
  }

  @Test(
    arguments: SampleSize.cases(
      oneIn: 5,
      of: [
        ("all", "succeeded"), ("updates", "updates succeeded"),
        ("one-region", "no operation succeeded in r1"),
        ("one-key", "got no response"), ("rest", "does not quiesce"),
      ]))
  func whatARestartEndsForGoodIsTold(_ what: String, _ words: String) throws {
    let catalog = Catalog.standard.adding(strategies: [Fragile.self])
    try Conformance("{kind: fragile}", catalog: catalog).checkLiveness("register", seeds: 0..<8)
    let failure = try #require(throws: ConformanceFailure.self) {
      try Conformance("{kind: fragile, loses: \(what)}", ["register, keys: 3"], catalog: catalog)
        .check(seeds: 0..<8)
    }
    #expect(
      failure.what.hasPrefix("14s after the last fault") && failure.what.contains(words),
      "\(failure)")
  }

  /// To promise less would pass all of this more easily: what is promised changes only together with that file.
  @Test func promisesAreAsWrittenDown() throws {
    let lines = try Conformance.all.map { one in
      let regions = (0..<(one.regions ?? 3)).map { "r\($0)" }
      let text =
        "{name: p, regions: \(regions), network: {latency: 10ms}, strategy: \(one.options), workload: {kind: register}, duration: 1s}"
      let scenario = try Scenario.load(text.utf8, file: "p.yaml", catalog: .standard)[0]
      let promises = scenario.strategy.strategy.promises(in: scenario.topology).map(\.rawValue)
        .sorted()
      return "\(one.options)\n  \(promises.joined(separator: " "))\n"
    }
    let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
      path: "Golden/promises.txt")
    if ProcessInfo.processInfo.environment["REWRITE_GOLDEN"] != nil {
      try Data(lines.distinct.joined().utf8).write(to: file)
    }
    let kept = try String(contentsOf: file, encoding: .utf8)
    #expect(lines.filter { !kept.contains($0) } == [])
  }

  /// Runs that once broke a promise. A region that rebuilt its disk ran transactions on the empty state.
  @Test(arguments: [("{kind: certification, election-timeout: 500ms}", "list-append", 50_024)])
  func keepsWhatASwarmFoundBroken(_ options: String, _ workload: String, _ seed: UInt64) throws {
    _ = try Conformance.hold(options, [workload]).run(workload, regions: 3, seed: seed)
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 3, of: Conformance.all.filter { $0.regions == nil }),
    [1, 2, 5, 7])
  func keepsItsPromisesInClustersOfAllSizes(_ configuration: Conformance, count: Int) throws {
    _ = try configuration.run("register", regions: count, seed: UInt64(count))
  }

  /// Real SQLite on a disk that tears sectors, against plain arrays: the same run to the byte.
  @Test(.slow, arguments: SampleSize.cases(oneIn: 80, optimizedOneIn: 3, of: Conformance.all))
  func isTheSameOnDiskAndInMemory(_ configuration: Conformance) throws {
    for seed in 100..<(102 as UInt64) { try configuration.compareStores(seed: seed) }
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(oneIn: 480, optimizedOneIn: 12, fullOneIn: 3, of: Conformance.all))
  func messagesAreTheSameInTwoRunsAndThroughTheirWireForm(_ configuration: Conformance) throws {
    let workload = try #require(configuration.workloads.first)
    try configuration.compareMessages(Self.withAllTypes(workload), seed: 102)
  }

  @Test(
    .slow,
    arguments: [
      (
        "loudness",
        "is Boast(loudness: 11, luck: 0), but is Boast(loudness: 0, luck: 0) after encoding"
      ),
      ("luck", "in another run with the same seed"),
    ])
  func messagesThatDifferAreTold(_ boasts: String, _ words: String) throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self])
    let failure = try #require(throws: ConformanceFailure.self) {
      try Conformance("{kind: boastful, boasts: \(boasts)}", catalog: catalog).compareMessages(
        "register", seed: 0)
    }
    #expect(
      failure.what.contains("region r0") && failure.what.contains("on startup: sends boast"),
      "\(failure)")
    #expect(failure.what.contains(words), "\(failure)")
  }

  @Test(
    .slow,
    arguments: [
      ("hash", "in another run with the same seed"),
      ("sleep", "differ, but not in the contents of a message"),
    ])
  func whatOnlyASecondProcessShowsIsTold(_ boasts: String, _ words: String) throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self])
    let conformance = Conformance(
      "{kind: boastful, boasts: \(boasts), claims: nothing}", ["register"], regions: 2,
      catalog: catalog)
    try conformance.compareMessages("register", seed: 0)
    let failure = #expect(throws: ConformanceFailure.self) { try conformance.check(seeds: 0..<1) }
    #expect(failure?.what.contains(words) == true, "\(failure?.description ?? "")")
  }

  @Test(
    .slow,
    arguments: [("shrug", "no guarantee could be checked"), ("bank", "none of the workloads")])
  func aPromiseThatNobodyCanJudgeIsNotKept(_ promise: String, _ words: String) throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self], checkers: [Shrug.self])
    let failure = #expect(throws: ConformanceFailure.self) {
      try Conformance(
        "{kind: boastful, claims: \(promise)}", ["register"], regions: 2, catalog: catalog
      ).check()
    }
    #expect(failure?.what.contains(words) == true, "\(failure?.what ?? "")")
  }

  /// One promise that holds proves no other one.
  @Test(arguments: [("shrug", "shrug is unproven"), ("set", "set is unproven")])
  func everyPromiseMustHoldInSomeRun(_ promise: String, _ words: String) throws {
    let catalog = Catalog.standard.adding(strategies: [Boastful.self], checkers: [Shrug.self])
    let failure = #expect(throws: ConformanceFailure.self) {
      try Conformance(
        "{kind: boastful, claims: no-dirty-reads \(promise)}", ["register"], regions: 1,
        catalog: catalog
      ).check(seeds: 0..<1)
    }
    #expect(failure?.what.hasPrefix(words) == true, "\(failure?.what ?? "")")
  }

  @Test(.slow) func aSecondProcessThatChecksSomethingElseIsNoPass() throws {
    let options = "{kind: raft, retain: \(Int.random(in: 1_000..<1_000_000))}"
    let failure = #expect(throws: ConformanceFailure.self) {
      try Conformance(options, ["register"], regions: 1).check(seeds: 0..<1)
    }
    #expect(failure?.what.contains("did not complete the same check") == true)
  }

  /// Clients that go to another region with a request's id, and come back with it long after.
  @Test(
    .slow,
    arguments: SampleSize.cases(oneIn: 2, of: ["raft", "certification"]), 0..<4 as Range<UInt64>)
  func aClientTableKnowsARetryAgain(_ strategy: String, seed: UInt64) throws {
    let workload = "retry, same-request-id: true, retries: {attempts: 3, next-region: true}"
    let run = try Conformance.hold("{kind: \(strategy)}", [workload]).run(
      workload, regions: 3, seed: seed)
    #expect(run.checks.first { $0.name == "exactly-once" }?.outcome == .holds)
  }

  @Test(.slow) func alsoWhereManyCommitsAreOnTheirWayToTheDisk() throws {
    try isTheSameOnDiskAndInMemory(
      .hold("{kind: quorum, linearizable: true, durability: before-sync}", ["set"]))
    try isTheSameOnDiskAndInMemory(.hold("{kind: crdt, durability: before-sync}", ["register"]))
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
    #expect(boastful.workloads == ["register", "counter", "bank", "register, values: mixed"])
    let failure = try #require(throws: ConformanceFailure.self) { try boastful.check() }
    #expect(failure.what.hasPrefix("linearizable is guaranteed but was violated"))
    #expect(!failure.witness.isEmpty)
    let again = try Scenario.load(
      Array(failure.scenario.utf8), file: "again.yaml", catalog: catalog)
    let run = try Runner.run(again[0], seed: failure.seed).run
    #expect(run.checks.contains { $0.name == "linearizable" && $0.outcome == .violated })
  }
}

/// Regions that never listen to each other, and promise that all is one.
private struct Boastful: Strategy {
  static let name = "boastful"
  static let summary = "Promises all, replicates nothing"
  enum Topic: String, CaseIterable { case nothing, loudness, luck, hash, sleep }
  let answers: Bool
  let topic: Topic
  let promise: String
  init(_ options: inout Options) {
    answers = options.flag("answers", default: true, "whether it answers")
    promise = options.text("claims", default: nil, "a guarantee, or nothing") ?? "linearizable"
    topic = options.choice("boasts", default: .nothing, "what it tells the others")
  }
  func schema(in topology: Topology) -> Schema {
    Schema(tables: Objects.tables, views: Objects.views)
  }
  func promises(in topology: Topology) -> Set<Guarantee> {
    promise == "nothing"
      ? [] : Set(promise.split(separator: " ").map { Guarantee(rawValue: String($0)) })
  }
  func supports(_ operation: Histories.Operation) -> Bool {
    switch operation {
    case .read(_, .register), .write: true
    default: false
    }
  }
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member {
    Member(answers: answers, topic: topic)
  }

  struct Boast: Payload {
    var loudness = 0
    var luck = 0
    enum CodingKeys: CodingKey { case luck }
    var label: String { "boast" }
    var bytes: Int { 0 }
  }

  struct Member: Replica {
    let answers: Bool
    let topic: Topic
    mutating func start(_ node: inout Node<Boast>) {
      switch topic {
      case .nothing: break
      case .loudness: node.broadcast(Boast(loudness: 11))
      case .hash: node.broadcast(Boast(luck: "the same in one process".hashValue))
      case .sleep:
        node.wake(
          TimerID(1), after: Duration(nanoseconds: Int64("so is this".hashValue & 0xFFFF_FFF)))
      case .luck: node.broadcast(Boast(luck: .random(in: 0...Int.max)))
      }
    }
    mutating func receive(
      _ message: Boast, from sender: Region.ID, _ node: inout Node<Boast>
    ) {}
    mutating func handle(_ request: Request, _ node: inout Node<Boast>) {
      var attempt = Attempt(node.store)
      guard answers, let answer = attempt.perform(request.operation) else { return }
      for change in attempt.changes { Objects.apply(change, Version(1, 1), to: node.store) }
      node.reply(to: request.id, .ok(answer, nil))
    }
  }
}

/// Promises nothing, and is not the same after a restart.
private struct Fragile: Strategy {
  enum Loss: String, CaseIterable {
    case nothing, all, updates, rest
    case oneRegion = "one-region"
    case oneKey = "one-key"
  }
  static let name = "fragile"
  static let summary = "Does not get over a restart"
  static let starts = Table(Objects.tables.count, "starts", key: ["id"], columns: ["count"])
  let loss: Loss
  init(_ options: inout Options) {
    loss = options.choice("loses", default: .nothing, "what a restart ends")
  }
  func schema(in topology: Topology) -> Schema {
    Schema(tables: Objects.tables + [Self.starts], views: Objects.views)
  }
  func promises(in topology: Topology) -> Set<Guarantee> { [] }
  func supports(_ operation: Histories.Operation) -> Bool { true }
  func makeReplica(for region: Region.ID, in topology: Topology) -> Member { Member(loss: loss) }

  struct Member: Replica {
    typealias Message = Boastful.Boast
    var loss: Loss
    var unfinished: String? { loss == .rest ? "recovering" : nil }

    mutating func start(_ node: inout Node<Message>) {
      if node.store.get(starts, [0]) == nil { loss = .nothing }
      node.store.put(starts, [0], [1])
    }
    mutating func receive(_ message: Message, from sender: Region.ID, _ node: inout Node<Message>) {
    }
    mutating func handle(_ request: Request, _ node: inout Node<Message>) {
      switch (loss, request.operation, node.region.index) {
      case (.oneKey, .write(0, _), _): break
      case (.all, _, _), (.updates, .write, _), (.oneRegion, _, 1):
        node.reply(to: request.id, .fail(.notServing))
      default:
        node.reply(to: request.id, .ok(request.operation.isReadOnly ? .value(nil) : .done, nil))
      }
    }
  }
}

private struct Shrug: Checker {
  static let name = "shrug"
  static let summary = "nobody can tell"
  func check(_ history: History, _ facts: Facts, _ budget: Budget) -> Verdict {
    Verdict(checker: Self.name, judged: 1, anomalies: [], unknown: "who knows", summary: "")
  }
}
