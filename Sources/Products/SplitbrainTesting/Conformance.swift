// Holds a strategy to what it promises: random faults inside its fault model (loss, duplication, delay, partitions of every
// shape, faults that hunt the primary, crashes, pauses, wrong clocks, failing disks), in clusters of one to seven regions,
// on a real disk and in memory. When the faults are over it must serve again (Liveness.swift). In a test it is one line:
//
//     @Test func keepsItsPromises() throws { try Conformance("{kind: mine}", catalog: mine).check() }

import Histories
import Scenarios
import Simulation

/// A test that a strategy with given options satisfies its promised guarantees under random faults.
public struct Conformance: Sendable {
  /// Draws an entry of a scenario's `faults`.
  public typealias FaultDraw = @Sendable (inout Random) -> String

  /// The `strategy` of a scenario: `{kind: raft, reads: log}`. Its regions are called r0, r1 and so on.
  package let options: String
  /// The workloads to run. Options may follow a name, as in `register, mix: {cas: 1}`.
  package let workloads: [String]
  /// The number of regions that the strategy needs; nil if any number works.
  package let regions: Int?
  private let catalog: Catalog
  private let faults: [FaultDraw]

  /// Creates a conformance test.
  ///
  /// - Parameters:
  ///   - options: The `strategy` of a scenario, such as `{kind: raft, reads: log}`.
  ///   - workloads: The workloads to run. The default covers registers, counters, sets, lists, a bank, transactions and
  ///     values of all types, as far as the strategy supports them.
  ///   - regions: The number of regions that the strategy needs; nil if any number works.
  ///   - faults: Faults in addition to the standard ones, each drawn in two runs of five. Each must end within the
  ///     first eight seconds, as with `window`, or repeat with `every`.
  ///   - catalog: The catalog that contains the strategy and the workloads.
  public init(
    _ options: String, _ workloads: [String]? = nil, regions: Int? = nil,
    faults: [FaultDraw] = [], catalog: Catalog = .standard
  ) {
    self.options = options
    self.regions = regions
    self.faults = faults
    self.catalog = catalog
    self.workloads = workloads ?? Self.workloads(offeredBy: options, regions ?? 3, catalog)
  }

  private static func workloads(
    offeredBy options: String, _ regions: Int, _ catalog: Catalog
  ) -> [String] {
    let all = [
      "register", "counter", "set", "list", "bank", "list-append", "register, values: mixed",
      "set, values: mixed",
    ]
    return all.filter { workload in
      let conformance = Conformance(options, [workload], regions: regions, catalog: catalog)
      return (try? conformance.scenario(workload, regions: regions, seed: 0)) != nil
    }
  }

  /// Returns a random start and duration for a fault, in scenario syntax, such as `at: 3s, for: 700ms`.
  public static func window(_ random: inout Random) -> String {
    "at: \(1 + random.below(5))s, for: \(200 + random.below(2_500))ms"
  }

  // MARK: Judging

  /// Checks the strategy's guarantees, liveness and determinism.
  ///
  /// Under Swift Testing, a second process runs the calling test again up to this call, and the runs of both processes
  /// are compared. Code before the call must therefore be idempotent.
  ///
  /// - Parameter seeds: The seeds for each workload. Each seed draws its own faults.
  /// - Throws: `ConformanceFailure` if a promise is violated or holds in no run, the strategy serves no requests without
  ///   faults or after them, two runs with one seed differ, or nothing could be checked. `ScenarioError` if the options are invalid.
  public func check(seeds: Range<UInt64> = 0..<4) throws {
    if let second = SecondProcess.current {
      let seed = seeds.lowerBound
      return try second.answer(repeatedScenarios(seed: seed), of: catalogText) {
        try transcript(of: $0, seed: seed)
      }
    }
    var (promises, unjudged) = ([Promise](), [Guarantee]())
    for workload in workloads {
      let live: [Run] = try checkLiveness(workload, seeds: seeds)
      let runs: [Run] = try seeds.map { try run(workload, regions: regions ?? 3, seed: $0) }
      let own: [[Promise]] = runs.map { Promise.all(in: $0, of: workload) }
      guard own.contains(where: { $0.isEmpty || $0.contains(where: \.hasHeld) }) else {
        throw noProof(
          "every run of \(workload) was inconclusive: no guarantee could be checked", workload,
          seeds)
      }
      promises += own.joined() + live.flatMap { Promise.all(in: $0, of: workload) }
      unjudged += runs.flatMap(\.unjudged)
    }
    let held: Set<String> = Set(promises.filter(\.hasHeld).map(\.check.name))
    if let open = promises.first(where: { !held.contains($0.check.name) }) {
      throw noProof(
        "\(open.check.name) is unproven, because it held in no run: \(open.check.explanation)",
        open.workload, open.seed..<open.seed + 1)
    }
    if held.isEmpty, let promise = unjudged.first {
      throw noProof(
        "none of the workloads can check the strategy's guarantees, such as \(promise.rawValue)",
        workloads[0], seeds)
    }
    if let workload = workloads.first,
      let promise = try untestable(among: unjudged, besides: held, like: workload)
    {
      throw noProof(
        "\(promise.rawValue) is unproven, because no workload that the strategy supports checks it",
        workload, seeds)
    }
    guard !workloads.isEmpty else {
      // Wrong options leave no workload either: loading tells what is wrong.
      _ = try scenario("register", regions: regions ?? 3, seed: seeds.lowerBound)
      throw noProof("there is no workload to test the strategy with", "register", seeds)
    }
    for workload in workloads {
      for count in regions == nil ? [1, 2, 5, 7] : [] {
        // A caller's fault may need more regions. The first workload reports a size that the strategy refuses.
        let isValid = (try? scenario(workload, regions: count, seed: seeds.lowerBound)) != nil
        guard isValid || workload == workloads[0] else { continue }
        _ = try run(workload, regions: count, seed: seeds.lowerBound)
      }
      try checkQuorums(workload, seed: seeds.lowerBound)
    }
    try compareStores(seed: seeds.lowerBound)
    try compareProcesses(seed: seeds.lowerBound)
  }

  /// Returns a stated promise that no workload of the catalog can check with this strategy.
  /// One that only another choice of `workloads` would check is the caller's business.
  private func untestable(
    among unjudged: [Guarantee], besides held: Set<String>, like workload: String
  ) throws -> Guarantee? {
    let count: Int = regions ?? 3
    let example: Scenario = try scenario(workload, regions: count, seed: 0)
    let stated: Set<Guarantee> = example.strategy.promises(in: example.topology)
    let proven: Set<Guarantee> = Guarantee.withConsequences(
      of: Set(held.map(Guarantee.init(rawValue:))))
    return unjudged.distinct.first { promise in
      stated.contains(promise) && !proven.contains(promise)
        && !catalog.workloads.contains {
          $0.guarantees.contains(promise)
            && (try? scenario($0.name, regions: count, seed: 0)) != nil
        }
    }
  }

  /// Runs quick restarts, and duplicate votes in a partition, with clients that compete.
  package func checkQuorums(_ workload: String, seed: UInt64) throws {
    var options = RunOptions()
    options.store = .memory
    for isOfVotes in [false, true] {
      let count: Int = regions ?? (isOfVotes ? 5 : 3)
      guard !isOfVotes || count >= 4 else { continue }
      let mix = FaultMix(
        (0..<count).map { "r\($0)" }, duration: Self.faultsEnd, window: Self.window)
      let text = text(workload, regions: count, seed: seed) { _, random in
        isOfVotes ? mix.duplicateVotes(&random) : mix.quickRestarts(&random)
      }
      _ = try run(text, seed: seed, options)
    }
  }

  private func noProof(_ what: String, _ workload: String, _ seeds: Range<UInt64>)
    -> ConformanceFailure
  {
    ConformanceFailure(
      what: what, witness: [], seed: seeds.lowerBound,
      scenario: text(workload, regions: regions ?? 3, seed: seeds.lowerBound))
  }

  /// Runs one workload with one seed.
  ///
  /// - Throws: `ConformanceFailure` if a promise is violated, or the run reveals a strategy bug.
  public func run(_ workload: String, regions count: Int, seed: UInt64) throws -> Run {
    try run(text(workload, regions: count, seed: seed), seed: seed, RunOptions())
  }

  func run(_ text: String, seed: UInt64, _ options: RunOptions) throws -> Run {
    var options = options
    options.checksInvariants = true
    options.probesRecovery = false
    let run = try Runner.run(load(text), seed: seed, options, wallClock: { 0 }).run
    func failure(_ what: String, _ witness: [String] = []) -> ConformanceFailure {
      ConformanceFailure(what: what, witness: witness, seed: seed, scenario: text)
    }
    if let complaint = run.complaints.first { throw failure(complaint) }
    let forbidden: [String] = run.findings.violations.filter(\.isForbidden).map(\.name)
    // Without a promise of convergence, `checkLiveness` says better what a strategy that stays down lacks.
    let converges: Bool = run.checks.contains {
      $0.name == Guarantee.converged.rawValue && $0.basis == .promised
    }
    for check in run.checks
    where forbidden.contains(check.name) && (check.subject == .guarantee || converges) {
      throw failure(
        "\(check.name) is guaranteed but was violated: \(check.verdict.explanation)",
        (check.verdict.anomalies.first?.explanation ?? []) + run.unfinished)
    }
    return run
  }

  /// Runs the first workload twice on SQLite and once in memory, and compares the digests.
  ///
  /// - Throws: `ConformanceFailure` if the runs differ.
  package func compareStores(seed: UInt64) throws {
    guard let workload = workloads.first else { return }
    let count = regions ?? 3
    let scenario = try scenario(workload, regions: count, seed: seed)
    let digests = try [RunOptions.StoreKind.sqlite, .sqlite, .memory].map { store in
      var options = RunOptions()
      options.store = store
      options.probesRecovery = false
      return try Runner.run(scenario, seed: seed, options).run.digest
    }
    guard Set(digests).count > 1 else { return }
    // If a message differs, it shows the cause.
    try compareMessages(workload, seed: seed)
    throw ConformanceFailure(
      what: digests[0] != digests[1]
        ? "two runs with the same seed differ" : "runs on disk and in memory differ",
      witness: [], seed: seed, scenario: text(workload, regions: count, seed: seed))
  }

  // MARK: Scenarios

  /// The types in its catalog, by names that are the same in every process.
  var catalogText: String {
    let types: [Any.Type] =
      catalog.strategies.map { $0 } + catalog.workloads.map { $0 } + catalog.faults.map { $0 }
    return types.map { "\($0)\n" }.joined()
  }

  static let faultsEnd = Duration.seconds(8)

  private func scenario(_ workload: String, regions count: Int, seed: UInt64) throws -> Scenario {
    try load(text(workload, regions: count, seed: seed))
  }

  func load(_ text: String) throws -> Scenario {
    try Scenario.load(Array(text.utf8), file: "conformance.yaml", catalog: catalog)[0]
  }

  /// A scenario whose faults are drawn from the seed.
  ///
  /// - Parameter changed: Makes the scenario's faults of those that were drawn.
  func text(
    _ workload: String, regions count: Int, seed: UInt64,
    clients: String = "clients-per-region: 3, think: 60ms, timeout: 1s",
    duration: Duration = faultsEnd,
    faults changed: ([String], inout Random) -> [String] = { drawn, _ in drawn }
  ) -> String {
    var random = Random(seed: seed, stream: "swarm \(options) \(workload)")
    let names = (0..<count).map { "r\($0)" }
    let drawn = FaultMix(names, duration: Self.faultsEnd, window: Self.window).faults(
      &random, more: self.faults)
    var further = Random(seed: seed, stream: "further faults \(options) \(workload)")
    let faults = changed(drawn, &further)
    return """
      name: conformance
      regions: [\(names.joined(separator: ", "))]
      network: {latency: {min: 5ms, max: \(10 + random.below(60))ms}}
      machine: {cpu: \(random.below(200))us, sync: \(random.below(3_000))us}
      clocks: {skew: \(random.below(200))ms, drift: 100ppm}
      strategy: \(options)
      workload: {kind: \(workload), \(clients)}
      duration: \(duration)
      faults: \(faults.isEmpty ? "[]" : "\n  - " + faults.joined(separator: "\n  - "))
      """
  }
}

/// The result of one promise in one run.
private struct Promise {
  let check: CheckRecord
  let workload: String
  let seed: UInt64

  var hasHeld: Bool { check.overall == .holds }

  static func all(in run: Run, of workload: String) -> [Promise] {
    run.findings.rules.filter { $0.basis == .promised }.map {
      Promise(check: $0, workload: workload, seed: run.seed)
    }
  }
}

/// A failed conformance test, with the scenario and the seed that reproduce it.
public struct ConformanceFailure: Error, Sendable, CustomStringConvertible {
  /// A one-line description of the failure.
  public let what: String
  /// The counterexample, with one sentence on each line.
  public let witness: [String]
  /// The seed of the run that failed.
  public let seed: UInt64
  /// The text of the scenario that reproduces the failure with `seed`.
  public let scenario: String

  public var description: String {
    ([what] + witness.map { "  \($0)" } + [
      "To reproduce: run FILE --seed \(seed), with this in FILE:"
    ])
    .joined(separator: "\n") + "\n\(scenario)\n"
  }
}
