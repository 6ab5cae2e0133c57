// What a program can ask of a scenario. Each method gives the answer of the command with its name.

extension Scenario {
  /// The name of the file that replay commands read. `yaml` is its text.
  var fileName: String { "\(name).yaml" }

  /// Runs the scenario once, as `splitbrain run` does. With SQL, a short search for conflicts completes the verdict.
  ///
  /// - Parameter seed: By default, the scenario's own.
  public func run(seed: UInt64? = nil) async throws -> Run {
    try await Background.run { background in
      let run: Run = try Runner.run(self, seed: seed ?? self.seed, background.watching()).run
      return try ConflictGlance(at: self) { background.isCancelled }.completing(run).asOnlyDesign
    }
  }

  /// Runs many seeds on all cores, as `splitbrain sweep` does.
  ///
  /// - Parameters:
  ///   - seeds: At most a million seeds.
  ///   - swarm: Whether each seed draws its own faults, regions and latencies.
  ///   - path: A results file. If it has runs of this scenario, only the missing ones are added, and the results have them all. By
  ///     default, the results stay in memory.
  ///   - progress: Called in order after each run.
  ///   - file: The caller's file, for errors.
  ///   - line: The caller's line, for errors.
  ///   - column: The caller's column, for errors.
  public func sweep(
    seeds: ClosedRange<UInt64>, swarm: Bool = false, to path: String? = nil,
    progress: (@Sendable (_ done: Int, _ total: Int) -> Void)? = nil,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws -> SweepResults {
    let site = CallSite(file, line, column)
    let count: Int = try site.seeds(seeds).count
    let path: String = path ?? SweepRequest.memory
    return try await Background.run { background in
      var scenario: Scenario = self
      scenario.text = Array(document(of: source).utf8)
      var request = SweepRequest([scenario], file: fileName, tool: ToolVersion.text)
      (request.firstSeed, request.seeds) = (seeds.lowerBound, count)
      request.search = swarm ? .swarm : .plain
      var failure: (any Error)?
      let results: ResultsFile = try SweepResults.reporting(path, at: site) {
        let results: ResultsFile = try request.open(path)
        let campaign = try Campaign([scenario], into: results)
        var done: Int = 0
        let total: Int = campaign.seedsLeft
        try campaign.run(
          background.watching(), threads: Background.threads,
          isInterrupted: { background.isCancelled || failure != nil },
          each: { _, result in
            if case .failure(let error) = result { return failure = error }
            done += 1
            progress?(done, total)
          })
        return results
      }
      if let failure { throw failure }
      if background.isCancelled { throw CancellationError() }
      return try SweepResults(results, catalog: catalog, at: site)
    }
  }

  /// Searches the SQL transactions for conflicts, as `splitbrain explore` does.
  ///
  /// - Throws: `ScenarioError` unless the workload is SQL.
  public func searchConflicts(
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws -> ConflictSearch {
    let site = CallSite(file, line, column)
    guard tableWorkload != nil else { throw site.error("only a SQL workload has conflicts") }
    return try await Background.run { background in
      try site.locating {
        var search = try ConflictSearch(
          self, for: .expectations, isInterrupted: { background.isCancelled })
        try search.readCounterexamples()
        return search
      }
    }
  }

  /// Returns the smallest scenario that shows the first violation of this one's run, as `splitbrain shrink` does.
  ///
  /// The result has `expect:` for that violation, so its `scorecard` shows it and its `verdict` holds. It can have another seed.
  /// - Parameters:
  ///   - runs: The most runs to try.
  ///   - progress: Called after each attempt. The search can end before `total`.
  ///   - file: The caller's file, for errors.
  ///   - line: The caller's line, for errors.
  ///   - column: The caller's column, for errors.
  /// - Throws: `ScenarioError` if nothing is violated.
  public func shrink(
    runs: Int = 10_000, progress: (@Sendable (_ done: Int, _ total: Int) -> Void)? = nil,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws -> Scenario {
    let site = CallSite(file, line, column)
    guard runs > 0 else { throw site.error("runs: must be at least 1") }
    return try await Background.run { background in
      guard var shrinker = try Shrinker(self, seed: seed, check: nil, threads: Background.threads)
      else { throw site.error("no guarantee was violated with seed \(seed)") }
      var done: Int = 0
      shrinker.shrink(runs: runs, isInterrupted: { background.isCancelled }) { _, count in
        done += count
        if count > 0 { progress?(done, runs) }
      }
      var small: Scenario = shrinker.best.scenario
      small.seed = shrinker.best.seed
      return small
    }
  }

  /// Runs the scenario at each value of a setting, as `splitbrain curve` does.
  ///
  /// - Parameters:
  ///   - path: A key such as `network.scale` or `workload.rate`.
  ///   - values: At least two values, written as in a scenario file.
  ///   - seeds: The same for every value.
  ///   - progress: Called after each run.
  ///   - file: The caller's file, for errors.
  ///   - line: The caller's line, for errors.
  ///   - column: The caller's column, for errors.
  public func curve(
    _ path: String, values: [Setting], seeds: ClosedRange<UInt64>,
    progress: (@Sendable (_ done: Int, _ total: Int) -> Void)? = nil,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws -> Curve {
    let site = CallSite(file, line, column)
    guard values.count > 1 else { throw site.error("a curve needs at least two values") }
    guard path != "seed" else { throw site.error("a curve cannot vary the seed; use seeds:") }
    let base = Comparison(name: name, [Candidate(self)], seeds: try site.seeds(seeds))
    return try await Background.run { background in
      var curve: Curve = try site.locating {
        try Curve(base, along: Axis(path: path, values: values.map(\.flow)))
      }
      try curve.comparison.run(.forDecisions, in: background, progress: progress)
      return curve
    }
  }
}

extension Curve: CustomStringConvertible {
  var report: CurveReport { CurveReport(self, file: points[0].scenario.fileName) }

  /// All metrics, with a line for each value.
  public var csv: String { report.csv }
  /// A self-contained page with charts.
  public var html: String { report.document().html }
  public var description: String {
    report.document().text(TextStyle(width: 80, showsDetails: true))
  }
}

extension ConflictSearch: CustomStringConvertible {
  public var description: String {
    ConflictReport(self, file: "", words: []).text(TextStyle(width: 80, showsDetails: true))
  }
}
