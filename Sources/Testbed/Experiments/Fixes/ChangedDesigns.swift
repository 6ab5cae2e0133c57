// Derives and runs changed versions of one design, for the search for a fix. Every version uses the seed of the run
// that broke a rule, and runs at most once.

import Analysis
import Running
import ScenarioFile

/// The changed versions of one design.
final class ChangedDesigns {
  typealias Rejection = FixSearch.Rejection

  /// The design after some changes.
  private struct Version {
    let scenario: Scenario
    let identity: TestedDesigns.Identity
    /// The run that another thread has made in advance, if there is one.
    var parallelRun: Run?
  }

  /// The unchanged design, with the seed of `brokenRun`.
  let scenario: Scenario
  /// The run that needs a fix.
  let brokenRun: Run
  /// The results that all designs of the file share.
  let tested: TestedDesigns
  /// The changes whose derivation, run or search failed.
  private(set) var failures: [Rejection] = []
  private var known: KnownConflicts = KnownConflicts()
  private var versions: [[DesignChange]: Version] = [:]

  init(of design: Scenario, after brokenRun: Run, _ tested: TestedDesigns) {
    var seeded: Scenario = design
    seeded.seed = brokenRun.seed
    scenario = seeded
    self.brokenRun = brokenRun
    self.tested = tested
  }

  /// Returns the changed design with its run. The first call for a design pays for that run from the budget.
  func test(_ changes: [DesignChange]) -> Result<TestedDesign, Rejection> {
    do {
      guard !tested.isInterrupted() else { throw CancellationError() }
      let version: Version = try version(with: changes)
      if let known = tested[version.identity] { return .success(known) }
      guard tested.budget.allows(changes) else { return .failure(.exhaustion) }
      let run: Run =
        try version.parallelRun
        ?? Self.run(version.scenario, isCancelled: tested.isInterrupted)
      return .success(tested.add(version.scenario, run, as: version.identity))
    } catch { return .failure(record(error, of: changes)) }
  }

  /// Returns the changed design if it has already run. Returns nil otherwise, and for changes that are invalid.
  func alreadyTested(_ changes: [DesignChange]) -> TestedDesign? {
    guard let version = try? version(with: changes) else { return nil }
    return tested[version.identity]
  }

  /// Returns a conflict of another version that still occurs after some changes.
  func knownConflict(
    with changes: [DesignChange], where isWanted: (ConflictSearch.Conflict) -> Bool = { _ in true }
  ) -> ConflictSearch.Conflict? {
    guard !changes.isEmpty, !tested.isInterrupted(), let version = try? version(with: changes)
    else { return nil }
    return known.first(in: version.scenario, version.identity, where: isWanted)
  }

  /// Remembers the conflicts of a search, and returns it. If the search was refused, records the reason and returns nil.
  func result(of search: TestedDesign.Search, with changes: [DesignChange]) -> ConflictSearch? {
    switch search {
    case .success(let result):
      known.add(result)
      return result
    case .failure(let refusal):
      record(refusal, of: changes)
      return nil
    }
  }

  /// Adds a failed derivation, run or search to `failures`, and returns the new entry.
  @discardableResult func record(_ failure: any Error, of changes: [DesignChange]) -> Rejection {
    let rejection: Rejection = Rejection(changes, failure: failure)
    failures.append(rejection)
    return rejection
  }

  /// Runs a design with only the checks that its promises and rules need.
  static func run(_ design: Scenario, isCancelled: @escaping @Sendable () -> Bool) throws -> Run {
    guard !isCancelled() else { throw CancellationError() }
    var options: RunOptions = .forTrials
    options.isCancelled = isCancelled
    return try Runner.run(design, seed: design.seed, options).run
  }

  /// Runs one of the first candidates on each thread, unless the first candidate needs no run. Searches do not run in advance,
  /// because they share their work, and most of them would be of plans that the minimizer then reduces.
  ///
  /// A run is used only when `test(_:)` is called for its changes. Two designs with equal identities can have
  /// different runs, so the fix would otherwise depend on the number of threads.
  func prepareInParallel(_ candidates: @autoclosure () -> [[DesignChange]]) {
    guard tested.threads > 1, tested.budget.allowsParallelWork else { return }
    var pending: [(changes: [DesignChange], scenario: Scenario)] = []
    for changes in candidates().distinct where pending.count < tested.threads {
      if let scenario = untestedScenario(with: changes) {
        pending.append((changes, scenario))
      } else if pending.isEmpty {
        // The first candidate needs no run, and may already be the fix.
        return
      }
    }
    guard pending.count > 1 else { return }
    let (designs, isInterrupted) = (pending.map(\.scenario), tested.isInterrupted)
    // `test(_:)` repeats a failed run, and records the error then.
    let runs: [Run?] = Workers.map(designs.count, threads: tested.threads) {
      try? Self.run(designs[$0], isCancelled: isInterrupted)
    }
    for (candidate, run) in zip(pending, runs) { versions[candidate.changes]?.parallelRun = run }
  }

  private func untestedScenario(with changes: [DesignChange]) -> Scenario? {
    guard !changes.isEmpty, let version = try? version(with: changes) else { return nil }
    let hasResult: Bool = tested[version.identity] != nil || version.parallelRun != nil
    return hasResult || knownConflict(with: changes) != nil ? nil : version.scenario
  }

  private func version(with changes: [DesignChange]) throws(ScenarioError) -> Version {
    if let known = versions[changes] { return known }
    let changed: Scenario = try scenario.applying(changes)
    let version: Version = Version(scenario: changed, identity: TestedDesigns.identity(of: changed))
    versions[changes] = version
    return version
  }
}
