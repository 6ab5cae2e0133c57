// Disks that do not do as they say, in whole runs: what is lost is told, what is kept is there, and both stores go
// the same way.

import Foundation
import Histories
import Simulation
import Storage
import Scenarios
import TestSupport
import Testing

@testable import Analysis
@testable import Experiments
@testable import Running
@testable import ScenarioFile

@Suite struct DiskFaultTests {
  private func run(
    _ faults: String..., regions: String = "us, eu, asia", strategy: String = "{kind: raft}",
    workload: String = "register", think: String = "10ms", seed: UInt64 = 1,
    store: RunOptions.StoreKind = .memory
  ) throws -> Run {
    let text = """
      regions: [\(regions)]
      network: {latency: 5ms}
      machine: {cpu: 50us, sync: 1ms}
      strategy: \(strategy)
      workload: {kind: \(workload), keys: 3, clients-per-region: 3, think: \(think)}
      duration: 4s
      faults: [\(faults.joined(separator: ", "))]
      """
    let scenarios = try Scenario.load(
      Array(text.utf8), file: "s.yaml", catalog: .standard)
    var options = RunOptions()
    options.store = store
    // A run and its hooks stay on the thread that calls it.
    nonisolated(unsafe) var databases: [SQLiteStore] = []
    options.observeStore = { _, store in
      if let store = store as? CachedStore { databases.append(store.database) }
    }
    let run = try Runner.run(try #require(scenarios.first), seed: seed, options, wallClock: { 0 })
      .run
    #expect(databases.count == (store == .sqlite ? run.topology.count : 0))
    #expect(databases.flatMap { $0.integrityCheck() } == [], "\(strategy), \(faults), seed \(seed)")
    return run
  }

  private func verdict(_ run: Run, _ name: String) -> String? {
    run.checks.first { $0.name == name }.map { "\($0.verdict.validity.rawValue) \($0.basis)" }
  }

  static let alone = "{kind: async-primary}"

  /// One region, and a disk that keeps nothing: harmless until the power fails.
  @Test(.slow) func aLieShowsInACrash() throws {
    let lies = "{at: 1s, for: 2s, lose-syncs: us}"
    let fine = try run(lies, regions: "us", strategy: Self.alone)
    #expect(verdict(fine, "assumptions") == nil)
    #expect(verdict(fine, "no-lost-writes") == "holds promised")

    let lost = (1...5).contains { seed in
      let run = try? run(
        lies, "{at: 2s, for: 100ms, crash: us}", regions: "us", strategy: Self.alone,
        seed: UInt64(seed))
      return run.map {
        verdict($0, "assumptions") == "violated observed"
          && verdict($0, "no-lost-writes") == "violated observed"
          && $0.verdict == .holds && $0.defects == []
      } ?? false
    }
    #expect(lost)
  }

  /// What was said to be kept before the lie began, or after it ended, stays.
  @Test(
    .slow, arguments: ["{at: 500ms, for: 100ms, crash: us}", "{at: 3500ms, for: 100ms, crash: us}"])
  func outsideOfTheWindowNothingIsLost(_ crash: String) throws {
    let run = try run(
      "{at: 1s, for: 2s, lose-syncs: us}", crash, regions: "us", strategy: Self.alone)
    #expect(verdict(run, "assumptions") == nil)
    #expect(verdict(run, "no-lost-writes") == "holds promised")
  }

  /// A server stops before it says what its disk has not kept.
  @Test(.slow, arguments: ["full-disk", "fail-syncs"], 1...10)
  func nothingAcknowledgedIsLost(_ fault: String, seed: UInt64) throws {
    for (regions, strategy) in [("us", Self.alone), ("us, eu, asia", "{kind: raft}")] {
      let run = try run(
        "{at: 1s, for: 1s, \(fault): us}", regions: regions, strategy: strategy, seed: seed)
      #expect(run.faults[0].effect > 0)
      #expect(verdict(run, "assumptions") == nil)
      #expect(verdict(run, "no-lost-writes") == "holds promised", "\(strategy), seed \(seed)")
      #expect(run.complaints == [])
    }
  }

  /// Writes take as much longer as the disk does.
  @Test(.slow) func slowDisksAreWaitedFor() throws {
    let quick = try run(
      "{at: 1s, for: 2s, slow-disk: us, by: 1ms}", regions: "us", strategy: Self.alone)
    let slow = try run(
      "{at: 1s, for: 2s, slow-disk: us, by: 500ms}", regions: "us", strategy: Self.alone)
    let worst = { (run: Run) in run.measures.amount(of: .writeP99) ?? 0 }
    #expect(worst(slow) - worst(quick) > 400_000_000, "\(worst(quick)) \(worst(slow))")
  }

  @Test(
    .slow,
    arguments: SampleSize.cases(
      optimizedOneIn: 3,
      of: [
        "{every: 1s, for: 500ms, lose-syncs: any}", "{every: 1s, for: 500ms, full-disk: any}",
        "{every: 1s, for: 500ms, fail-syncs: any}",
        "{every: 1s, for: 500ms, misdirected-write: eu}",
        "{every: 1s, for: 500ms, slow-disk: primary}",
      ])) func bothStoresGoTheSameWay(_ fault: String) throws
  {
    for seed in UInt64(1)...4 {
      let crashes = "{every: 900ms, for: 100ms, crash: any}"
      let memory = try run(fault, crashes, seed: seed)
      #expect(try run(fault, crashes, seed: seed, store: .sqlite).digest == memory.digest)
    }
  }

  // MARK: All that a disk can do, to all strategies

  /// What becomes of a disk, and whether a strategy may count on what it had on it.
  static let kinds: [(faults: String, isKept: Bool)] = [
    ("{every: 900ms, for: 100ms, crash: any}", true),
    ("{at: 1s, for: 2s, slow-disk: any, by: 200ms}", true),
    ("{every: 1s, for: 500ms, full-disk: any}", true),
    ("{every: 1s, for: 500ms, fail-syncs: any}", true),
    ("{at: 1s, for: 2s, lose-syncs: any}, {every: 700ms, for: 100ms, crash: any}", false),
    ("{at: 2s, for: 300ms, bit-rot: any}", false),
    ("{at: 2s, for: 300ms, misdirected-write: primary}", false),
  ]

  static let strategies =
    Catalog.standard.strategies.map { "{kind: \($0.name)}" } + [
      "{kind: async-primary, acknowledge: majority, failover: automatic, lease: 1s, heartbeat: 200ms}",
      "{kind: async-primary, failover: automatic, fencing: false, lease: 1s, heartbeat: 200ms}",
      "{kind: quorum, linearizable: true}",
    ]

  /// So many seeds of each pair, `SPLITBRAIN_DISK_SEEDS` if that is set.
  static let seeds: Range<UInt64> = {
    let asked = ProcessInfo.processInfo.environment["SPLITBRAIN_DISK_SEEDS"]
    return 1..<(1 + (asked.flatMap(UInt64.init) ?? SampleSize.of(quick: 1, full: 2)))
  }()

  /// Nothing acknowledged is lost in silence: a strategy keeps what it promises, or the run says that a disk has broken
  /// what the strategy counts on. Either way what the final reads miss is told as lost, and SQLite finds every
  /// database whole.
  @Test(.slow, arguments: strategies, kinds.indices)
  func survivedOrTold(_ strategy: String, _ kind: Int) throws {
    let (faults, isKept) = Self.kinds[kind]
    let text = "{regions: [a, b, c], strategy: \(strategy), workload: {}, duration: 1s}"
    let hasSets = try Scenario.load(text.utf8, file: "s.yaml")[0].strategy.strategy.supports(
      .insert(0, 1))
    var told = 0
    for seed in Self.seeds {
      let run = try run(
        faults, strategy: strategy, workload: hasSets ? "set" : "register", think: "40ms",
        seed: seed, store: .sqlite)
      let place: Comment = "\(strategy), \(faults), seed \(seed)"
      #expect(run.complaints == [], place)
      let broken = run.checks.filter { $0.basis == .promised && $0.outcome == .violated }
      #expect(broken.map(\.name) == [], place)
      let isTold = verdict(run, "assumptions") == "violated observed"
      if isKept { #expect(!isTold, place) }
      guard Self.missesInserts(run.history) else { continue }
      told += 1
      // An insert that another region still has is not lost. The regions have diverged then.
      let isDiverged = verdict(run, "converged")?.hasPrefix("violated") == true
      #expect(run.measures.lostAcknowledgedWrites > 0 || isDiverged, place)
      #expect(verdict(run, "no-lost-writes")?.hasPrefix("violated") == true, place)
    }
    if Self.seeds.count > 2 {
      print(
        "disk faults: \(strategy), \(faults): \(Self.seeds.count) seeds, \(told) with losses, all told"
      )
    }
  }

  /// Whether a final read lacks an element whose insert was acknowledged and that nobody asked to remove. Counts by itself.
  private static func missesInserts(_ history: History) -> Bool {
    struct Element: Hashable { let key: Key, value: Int64 }
    var inserted: Set<Element> = []
    var removed: Set<Element> = []
    for row in 0..<history.count where !history.finals[row] {
      let element = Element(key: history.keys[row], value: history.values[row].code)
      if history.functions[row] == .insert, history.completions[row] == .ok {
        inserted.insert(element)
      } else if history.functions[row] == .remove {
        removed.insert(element)
      }
    }
    let kept = Dictionary(grouping: inserted.subtracting(removed), by: \.key)
    return (0..<history.count).contains { row in
      guard history.finals[row], history.completions[row] == .ok else { return false }
      let seen = Set(history.list(of: row))
      return kept[history.keys[row], default: []].contains { !seen.contains(ValueID($0.value)) }
    }
  }
}
