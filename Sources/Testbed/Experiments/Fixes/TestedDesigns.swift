// Caches the designs that have run during the search for fixes. The designs of one file often have the same fix, which
// then runs only once.

import Analysis
import Running
import ScenarioFile
import Simulation

/// The designs of one file, and the changed designs that have run.
final class TestedDesigns {
  /// A text that is equal for two designs if a test of one design also applies to the other.
  typealias Identity = String

  /// The number of parallel runs.
  let threads: Int
  let budget: FixBudget
  let isInterrupted: @Sendable () -> Bool
  let designsOfFile: [Scenario]
  private var byIdentity: [Identity: TestedDesign] = [:]
  private let memory: ConflictMemory = ConflictMemory()

  init(
    _ designs: [(scenario: Scenario, run: Run)], threads: Int, _ budget: FixBudget,
    isInterrupted: @escaping @Sendable () -> Bool
  ) {
    designsOfFile = designs.map(\.scenario)
    self.threads = threads
    self.budget = budget
    self.isInterrupted = isInterrupted
    // In reverse order, the first of several equal designs replaces the others, and so provides the name.
    for (scenario, run) in designs.reversed() {
      var seeded: Scenario = scenario
      seeded.seed = run.seed
      add(seeded, run, named: scenario.variant, as: Self.identity(of: scenario))
    }
  }

  /// Returns the identity of a design. It ignores the expectations, `homes.local` and the order of the options.
  static func identity(of scenario: Scenario) -> Identity {
    let sections: [Setting?] = [
      scenario.settings(for: .unpredicted).without(["strategy", "homes"]),
      scenario.source["strategy"],
      scenario.source["homes"]?.without(["local"]),
    ]
    let entries: [Setting.Entry] = sections.compactMap(\.self).flatMap(\.entries)
    return entries.map { "\($0.name): \($0.value.flow)" }.sorted().joined(separator: "\n")
  }

  subscript(identity: Identity) -> TestedDesign? { byIdentity[identity] }

  /// Stores a design with its run.
  ///
  /// - Parameter name: The design's name in the file, or nil for a changed design.
  @discardableResult
  func add(_ scenario: Scenario, _ run: Run, named name: String? = nil, as identity: Identity)
    -> TestedDesign
  {
    let design: TestedDesign = TestedDesign(
      scenario, run, name: name, budget, memory, isInterrupted)
    byIdentity[identity] = design
    return design
  }
}

/// One entry of the cache: a design, its run, and its searches for conflicts, which are made on demand.
final class TestedDesign {
  typealias Search = Result<ConflictSearch, ConflictSearch.Refusal>

  let run: Run
  /// The design's name in the file, or nil for a changed design.
  let name: String?
  /// The search that stops at the first conflict.
  private(set) lazy var searchUntilFirstConflict: Search = search(for: .firstConflict)
  /// The search for all conflicts of all rules.
  var allConflicts: Search { search(for: .rules) }
  /// The first rule that a run with one of the next seeds breaks, with that seed.
  private(set) lazy var violationOnOtherSeed: Result<(rule: String, seed: UInt64)?, any Error> =
    Result {
      for seed in run.otherSeeds {
        var seeded: Scenario = scenario
        seeded.seed = seed
        let other: Run = try ChangedDesigns.run(seeded, isCancelled: isInterrupted)
        if let broken = other.brokenRules.first { return (broken.name, seed) }
      }
      return nil
    }

  /// The same run with the counterexamples of its broken rules.
  private(set) lazy var explainedRun: Result<Run, any Error> = Result {
    var options: RunOptions = .forTrials
    options.explainsRules = true
    return try Runner.run(scenario, seed: run.seed, options).run
  }

  private let scenario: Scenario
  /// A search that ran to its end, and so serves every purpose.
  private var completeSearch: Search?
  private var searchesByRules: [[String]: Search] = [:]
  private let budget: FixBudget
  private let memory: ConflictMemory
  private let isInterrupted: @Sendable () -> Bool

  fileprivate init(
    _ scenario: Scenario, _ run: Run, name: String?, _ budget: FixBudget, _ memory: ConflictMemory,
    _ isInterrupted: @escaping @Sendable () -> Bool
  ) {
    self.scenario = scenario
    self.run = run
    self.name = name
    self.budget = budget
    self.memory = memory
    self.isInterrupted = isInterrupted
  }

  /// Returns a search that has a conflict for each of some rules, if it can find them.
  func search(forConflictsOf rules: [String]) -> Search {
    let search: Search = searchesByRules[rules] ?? search(for: .conflicts(of: rules))
    searchesByRules[rules] = search
    return search
  }

  /// Returns the complete search if there is one. Otherwise runs a search, and charges it to the budget.
  private func search(for purpose: ConflictSearch.Purpose) -> Search {
    if let completeSearch { return completeSearch }
    let search: Search = Result { () throws(ConflictSearch.Refusal) in
      try ConflictSearch(
        scenario, for: purpose, sharing: memory, onWork: budget.expect, isInterrupted: isInterrupted
      )
    }
    record(search)
    if case .rules = purpose { completeSearch = search }
    return search
  }

  private func record(_ search: Search) {
    guard case .success(let result) = search else { return }
    budget.spend(onSearch: result.work)
    // A search stops early only at a conflict.
    let ranToEnd: Bool = result.pairs.isEmpty
    let skippedInvariants: Bool = !result.goals.isEmpty
    if ranToEnd, !skippedInvariants { completeSearch = search }
  }
}

extension Run {
  /// The seeds on which a fix must hold too, if no search confirms it. A long run gets fewer.
  var otherSeeds: [UInt64] {
    let isLong: Bool = events > Remedy.maxEvents / 10
    return (1...(isLong ? 2 : 7)).map { seed &+ $0 }
  }
}
