// What a program can ask of a run. A run does not retain its databases or messages, so it repeats itself for them.

/// A change of the SQL or of settings that prevents a run's harm.
///
///     if let fix = try await run.fix() {
///       print(fix.changes)
///       try await fix.scenario.run().scorecard.require()
///     }
public struct Fix: Sendable {
  /// The changes as `--set` takes them, such as `strategy.coordinated=[buy]`.
  public let changes: [String]
  /// The changed lines of the SQL, or an empty text. For a Swift function it is tested advice, with each statement's file and line.
  public let diff: String
  /// The scenario with the changes, and with the run's seed. Its `expect:` keeps the limits, and
  /// lacks the predictions of the harm that the fix ends.
  public let scenario: Scenario

  fileprivate init(_ remedy: Remedy, of design: Scenario, after run: Run) throws {
    var fixed: Scenario = try design.applying(remedy.overrides(after: run))
    fixed.seed = run.seed
    changes = remedy.changes.filter { $0.rewrite?.isAdvice != true }.texts
    diff = remedy.repair?.diff.joined(separator: "\n") ?? ""
    scenario = fixed
  }
}

extension Run {
  /// Returns the first fix that `splitbrain run` would print. Returns nil if there was no harm, or if no fix was found.
  /// `reasonForNoFix()` then says why.
  public func fix() async throws -> Fix? {
    try await Background.run { _ in
      try fixSearch.remedy.map { try Fix($0, of: origin[0], after: self) }
    }
  }

  /// Returns why the broken rules have no fix, as `splitbrain run` prints it. Returns nil if they have one, or if no rule broke.
  public func reasonForNoFix() async throws -> String? {
    try await Background.run { _ in
      let search: FixSearch = fixSearch
      let advice: String =
        search.untestedAdvice.map { ". Advice, which was not tested: \($0)" } ?? ""
      return search.reasonForNoFix.map { $0 + advice }
    }
  }

  /// Returns the self-contained page of `splitbrain run --html`, with the fix.
  public func html() async throws -> String {
    try await Background.run { _ in
      let name: String = origin[0].fileName
      let source = Provenance(
        file: name, origin, seed: seed, seeds: 1, replayOf: { _ in ReplayLine.text(name, []) })
      return try RunReport([(self, fixSearch)], replay: source.replay, about: source.about).page(
        source)
    }
  }

  /// Returns the rows of a SELECT on a region's final database.
  ///
  /// Integers, reals, blobs and NULL keep their type, and other values are text. Without a SQL workload, the tables are the
  /// strategy's own.
  /// - Throws: `ScenarioError` for invalid SQL, for a write, and for a region that is unknown or was lost.
  public func query(
    _ sql: String, in region: String,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws -> [[Datum]] {
    try await withDatabase(of: region, at: CallSite(file, line, column)) {
      try $0.query(sql, $1, of: origin[0])
    }
  }

  /// Writes a region's final database to a SQLite file, as `splitbrain run --keep-databases` does.
  public func exportDatabase(
    of region: String, to path: String,
    file: String = #fileID, line: Int = #line, column: Int = #column
  ) async throws {
    try await withDatabase(of: region, at: CallSite(file, line, column)) {
      try $0.export($1, of: origin[0], to: path)
    }
  }

  private var fixSearch: FixSearch {
    FixSearch.all(for: [(origin[0], self)], threads: Background.threads)[0]
  }

  private func withDatabase<Value: Sendable>(
    of name: String, at site: CallSite,
    _ body: @escaping @Sendable (SimulatedRun, DatabaseContents) throws -> Value
  ) async throws -> Value {
    let region: Region.ID = try site.region(name, in: topology)
    return try await Background.run { background in
      let again = try SimulatedRun(
        measuring: origin[0], seed: seed, background.watching(.forSearching), notice: nil)
      let databases: [DatabaseContents] = again.recording.simulation?.databases ?? []
      guard let contents = databases.first(where: { $0.region == region && !$0.hasFailed }) else {
        throw site.error("\(name) has lost its database in this run")
      }
      return try site.locating { try body(again, contents) }
    }
  }
}
