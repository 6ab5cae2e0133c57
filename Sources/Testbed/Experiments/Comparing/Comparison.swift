// Candidate designs on equal seeds: each seed draws the same load and the same faults for all of them, so that
// what differs is the design.

import Analysis
import Checking
import Foundation
import Running
import ScenarioFile
import Simulation

/// Designs with their runs on the same seeds.
public struct Comparison: Sendable {
  /// The scenario's name.
  public let name: String
  /// The designs, in the order in which they were given.
  public private(set) var candidates: [Candidate]
  /// The seeds with which each design runs.
  package let seeds: [UInt64]
  /// The metrics of the designs' catalog, and the latencies of client locations that have a limit.
  package var measures: [Measure] {
    (candidates.first?.scenario.catalog.figures ?? [])
      + candidates.flatMap(\.scenario.limitedPercentiles).filter { $0.place != nil }.distinct
  }
  /// Internal errors and strategy bugs that occurred: the table must not be believed.
  package private(set) var complaints: [String] = []
  /// How many runs are done.
  package private(set) var runs = 0
  /// Whether seeds are left out where they cannot be expected to change the recommendation. Each cell then runs once, and only the
  /// designs that could win get further seeds.
  package var savesSeeds: Bool = false
  /// Whether it recommends a design even without requirements, and so searches for conflicts.
  package var isDecision: Bool = false
  /// Tested changes with which a design that is ruled out passes; nil if none were searched for.
  public package(set) var advice: [Advice]?
  /// The changes that the search for advice could not test, each as a sentence with its reason.
  package internal(set) var untestedAdvice: [String] = []
  /// Whether a signal ended the runs, so that they recommend nothing.
  package private(set) var wasInterrupted: Bool = false
  /// Whether all designs are meant to serve one load, so that their bills price the same work.
  var sharesLoad = true

  /// - Parameter seeds: The same for every candidate.
  package init(name: String, _ candidates: [Candidate], seeds: [UInt64]) {
    self.name = name
    self.candidates = candidates
    self.seeds = seeds
  }

  /// Compares what a file holds, from its own seed on.
  ///
  /// - Parameters:
  ///   - settings: The overrides that it was loaded with, for replay lines.
  ///   - firstSeed: Replaces the file's own seed.
  ///   - byStrategy: Whether variants were made of kinds of strategy.
  package init(
    _ scenarios: [Scenario], seeds: Int, firstSeed: UInt64? = nil, settings: [String] = [],
    byStrategy: Bool = false
  ) {
    let candidates = scenarios.map { scenario -> Candidate in
      let own =
        byStrategy
        ? ["--set", "strategy=\(scenario.strategy.text)", "--set", "expect={}"]
        : scenario.variant.map { ["--variant", $0] } ?? []
      return Candidate(scenario, words: settings.flatMap { ["--set", $0] } + own)
    }
    let first = firstSeed ?? scenarios.first?.seed ?? 1
    self.init(
      name: scenarios.first?.name ?? "", candidates,
      seeds: (0..<UInt64(max(0, seeds))).map { first &+ $0 })
  }

  /// Whether there is anything to decide by.
  package var hasRequirements: Bool {
    candidates.contains { !$0.scenario.requirements.isEmpty }
  }

  /// How many runs there are to do, without the failure matrix.
  package var planned: Int { candidates.count * seeds.count }

  /// The worst outcome of all runs: whether promises and expectations were kept.
  package var verdict: Validity {
    candidates.flatMap(\.allSamples).map(\.outcome).max() ?? .unknown
  }

  /// Names of all guarantees that were judged for some candidate.
  package var guarantees: [String] {
    candidates.flatMap { $0.samples.flatMap { $0.verdicts.map(\.name) } }.distinct
  }
  /// Names of all places.
  package var places: [String] { candidates.flatMap { $0.samples.flatMap(\.places) }.distinct }

  /// Runs every design with every seed, and through every cell of its failure matrix. Runs that exist are not repeated.
  ///
  /// - Parameter progress: Called after each run, with its outcome and the largest number of runs that can be needed.
  package mutating func run(
    _ options: RunOptions = RunOptions(), threads: Int,
    isInterrupted: () -> Bool = { false },
    progress: (Validity, _ planned: Int) -> Void = { _, _ in }
  ) {
    var schedule = MatrixSchedule(candidates, options, stopsAtFirstFailure: false)
    /// Runs more seeds of the cells that a function selects. Nil stands for the scenario as it is written.
    func run(seeds count: Int, where isWanted: (_ design: Int, CellName?) -> Bool) {
      for (index, design) in schedule.designs.enumerated() {
        if isWanted(index, nil) {
          schedule.add(seeds.prefix(count).dropFirst(design.samples.count), to: index, cell: nil)
        }
        schedule.addCells(of: index, seeds: Array(seeds.prefix(count))) { isWanted(index, $0) }
      }
      schedule.run(threads: threads, isInterrupted: isInterrupted, progress: progress)
    }
    let decides: Bool = hasRequirements && sharesLoad || isDecision
    for design in candidates.indices { schedule.designs[design].planCells(isDecision: decides) }
    if hasRequirements, sharesLoad {
      run(seeds: 1) { $1 == nil || $1?.faults == .normal }
      for design in candidates.indices { schedule.designs[design].enlargePoolIfNeeded() }
    }
    let first = savesSeeds ? 1 : seeds.count
    run(seeds: first) { _, _ in true }
    if decides {
      searchConflicts(of: &schedule.designs, threads: threads, isInterrupted: isInterrupted)
    }
    for design in candidates.indices {
      schedule.designs[design].planLoadTests()
      guard !schedule.designs[design].hasFailed else { continue }
      schedule.designs[design].planContention()
      if decides { schedule.designs[design].planSkew() }
    }
    run(seeds: first) { $1 != nil }
    var confirmed: [[Int]] = []
    while savesSeeds, !isInterrupted() {
      adopt(schedule.designs)
      let (contenders, ties) = contenders
      guard !confirmed.contains(contenders) else { break }
      confirmed.append(contenders)
      var designs = schedule.designs
      run(seeds: MatrixSchedule.realLoadSeeds) { index, cell in
        let isRanked = ties.contains(index) && (cell == nil || cell?.faults == .normal)
        return (contenders.contains(index) || isRanked)
          && designs[index].canAfford(MatrixSchedule.realLoadSeeds, of: cell)
      }
      designs = schedule.designs
      let standing = contenders.filter { !designs[$0].hasFailed }
      run(seeds: seeds.count) { index, cell in
        standing.contains(index) && designs[index].isCloseToLimit(in: cell)
          && designs[index].canAfford(seeds.count, of: cell)
      }
    }
    adopt(schedule.designs)
    wasInterrupted = isInterrupted()
    runs += schedule.runs
    complaints += schedule.complaints
  }

  /// Searches the SQL designs that no run has ruled out, under the failures that they were run through.
  private mutating func searchConflicts(
    of designs: inout [Candidate], threads: Int, isInterrupted: () -> Bool
  ) {
    let open: [Int] = designs.indices.filter {
      designs[$0].scenario.tableWorkload != nil && designs[$0].search == nil
        && !designs[$0].hasFailed
    }
    let scenarios: [Scenario] = open.map { index in
      var scenario: Scenario = designs[index].scenario
      scenario.seed = seeds.first ?? scenario.seed
      return scenario
    }
    let failures: [[TrialFailure]] = zip(open, scenarios).map { index, scenario in
      TrialFailure.all(of: scenario, modes: designs[index].cells.compactMap(\.name.failure))
    }
    Workers.run(
      open.count, threads: threads, isInterrupted: isInterrupted,
      work: { index, _ in
        Result { () throws(ConflictSearch.Refusal) in
          try ConflictSearch(scenarios[index], under: failures[index])
        }
      },
      each: { index, result in
        switch result {
        case .success(let search): designs[open[index]].search = search
        case .failure(let refusal): designs[open[index]].searchRefusal = refusal.description
        }
      })
    complaints += open.flatMap { designs[$0].search?.complaints ?? [] }
  }

  /// The best passing design with the inconclusive ones that cost no more, and the passing designs whose bill ties with its own.
  private var contenders: (all: [Int], ties: [Int]) {
    let (designs, verdicts) = (candidates, candidates.map { Decision.Entry($0).verdict })
    let passing = designs.indices.filter { verdicts[$0] == .holds }
    let open = designs.indices.filter { verdicts[$0] == .unknown }
    guard let best = Decision.ranks(passing.map { designs[$0] }).first.map({ passing[$0] }) else {
      return (open, [])
    }
    return (
      [best] + open.filter { Decision.cost(designs[$0]) <= Decision.cost(designs[best]) },
      passing.filter { Decision.haveEqualCost(designs[$0], designs[best]) }
    )
  }

  /// Replaces the designs with the same designs after their runs.
  mutating func adopt(_ designs: [Candidate]) {
    candidates = designs
    guard sharesLoad else { return }
    for seed in seeds {
      let places = candidates.map { $0.samples.firstIndex { $0.seed == seed } }
      let bills = zip(candidates, places).map { design, place in
        place.flatMap { design.samples[$0].bill }
      }
      for (design, bill) in Bill.atCommonLoad(bills).enumerated() {
        if let place = places[design] { candidates[design].samples[place].reprice(bill) }
      }
    }
  }
}
