// Candidate designs on equal seeds: each seed draws the same load and the same faults for all of them, so that
// what differs is the design.

import Analysis
import Checking
import Foundation
import Running
import ScenarioFile
import Simulation

/// A design under comparison.
public struct Candidate: Sendable {
  /// The design's name in reports.
  public let name: String
  /// The design with its workload and faults.
  public let scenario: Scenario
  /// The words that tell `splitbrain run` to run it, after the scenario's file.
  package let words: [String]
  /// By seed, in order.
  package var samples: [Sample] = []

  /// Creates a design, by default named after its variant or strategy.
  public init(_ scenario: Scenario, name: String? = nil) {
    self.init(scenario, name: name, words: [])
  }

  package init(_ scenario: Scenario, name: String? = nil, words: [String]) {
    self.scenario = scenario
    self.name = name ?? scenario.variant ?? scenario.strategy.name
    self.words = words
  }

  /// A metric over the seeds, in its `Measure.Unit`.
  public subscript(measure: Measure) -> Spread { spread(measure) }

  /// The worst verdict on a guarantee or an invariant over the seeds; unknown if it was not checked.
  public func verdict(on name: String) -> Validity {
    let score = score(name)
    if score.violated > 0 { return .violated }
    return score.holds > 0 && score.holds == samples.count ? .holds : .unknown
  }

  /// A figure over the seeds.
  package func spread(_ figure: Figure) -> Spread { samples.spread(figure) }
  package func spread(_ measure: Measure) -> Spread { samples.spread(measure) }

  /// Whether everything that would be billed has a price.
  package var isBillWhole: Bool { samples.areBillsWhole }

  /// The first seed with which a figure was not as expected.
  package func firstMiss(of measure: Measure) -> UInt64? {
    samples.first { $0.broken.contains(measure.name) }?.seed
  }

  /// In how many runs a guarantee held and in how many it was judged; the first seed that broke it.
  package func score(_ guarantee: String) -> Score {
    var score = Score()
    for sample in samples {
      switch sample.verdict(on: guarantee) {
      case .holds: score.holds += 1
      case .violated:
        score.violated += 1
        score.firstViolation = score.firstViolation ?? sample.seed
      case .unknown: score.unknown += 1
      case nil: break
      }
      if sample.broken.contains(guarantee) { score.isBroken = true }
    }
    return score
  }
}

/// How a guarantee fared.
package struct Score: Sendable, Hashable {
  package var holds = 0
  package var violated = 0
  package var unknown = 0
  package var firstViolation: UInt64?
  /// Whether a run broke it although it was promised or expected.
  package var isBroken = false

  /// Runs in which there was a verdict.
  package var judged: Int { holds + violated }
}

/// Designs with their runs on the same seeds.
public struct Comparison: Sendable {
  /// The scenario's name.
  public let name: String
  /// The designs, in the order in which they were given.
  public private(set) var candidates: [Candidate]
  /// The seeds with which each design runs.
  public let seeds: [UInt64]
  /// The figures of the candidates' catalog.
  package var measures: [Measure] { candidates.first?.scenario.catalog.figures ?? [] }
  /// Bugs of ours, and slips of strategies, that showed up: the table must not be believed.
  package private(set) var complaints: [String] = []
  /// How many runs are done.
  package private(set) var runs = 0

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
  ///   - byStrategy: Whether variants were made of kinds of strategy.
  package init(
    _ scenarios: [Scenario], seeds: Int, settings: [String] = [], byStrategy: Bool = false
  ) {
    let candidates = scenarios.map { scenario -> Candidate in
      let own =
        byStrategy
        ? ["--set", "strategy=\(scenario.strategy.text)", "--set", "expect={}"]
        : scenario.variant.map { ["--variant", $0] } ?? []
      return Candidate(scenario, words: settings.flatMap { ["--set", $0] } + own)
    }
    let first = scenarios.first?.seed ?? 1
    self.init(
      name: scenarios.first?.name ?? "", candidates,
      seeds: (0..<UInt64(max(0, seeds))).map { first &+ $0 })
  }

  /// Whether there is anything to decide by.
  package var hasRequirements: Bool {
    candidates.contains { !$0.scenario.requirements.isEmpty }
  }

  /// How many runs there are to do.
  package var planned: Int { candidates.count * seeds.count }

  /// The worst outcome of all runs: whether promises and expectations were kept.
  package var verdict: Validity {
    candidates.flatMap(\.samples).map(\.outcome).max() ?? .unknown
  }

  /// Names of all guarantees that were judged for some candidate.
  package var guarantees: [String] {
    candidates.flatMap { $0.samples.flatMap { $0.verdicts.map(\.name) } }.distinct
  }
  /// Names of all places.
  package var places: [String] { candidates.flatMap { $0.samples.flatMap(\.places) }.distinct }

  /// Runs every candidate with every seed.
  ///
  /// - Parameters:
  ///   - options: How to judge them.
  ///   - threads: Worlds at a time.
  ///   - progress: Called after each run, with its outcome.
  package mutating func run(
    _ options: RunOptions = RunOptions(), threads: Int,
    isInterrupted: () -> Bool = { false }, progress: (Validity) -> Void = { _ in }
  ) {
    let jobs = seeds.flatMap { seed in candidates.map { Job(scenario: $0.scenario, seed: seed) } }
    Sweep(jobs, options).run(
      threads: threads, isInterrupted: isInterrupted, keeping: { Kept($0.run) }
    ) { job, result in
      let place = runs % candidates.count
      runs += 1
      take(result, job, of: place)
      progress((try? result.get().sample.outcome) ?? .unknown)
    }
  }

  /// What is kept of a run.
  struct Kept: Sendable {
    let complaints: [String]
    let sample: Sample

    init(_ run: Run) {
      complaints = run.complaints
      sample = Sample(run)
    }
  }

  /// Takes over runs of a candidate that were made elsewhere.
  mutating func adopt(_ samples: [Sample], of place: Int) { candidates[place].samples = samples }

  /// Takes in what came out of a candidate's run.
  mutating func take(
    _ result: Result<Kept, any Error>, _ job: Job, of place: Int
  ) {
    switch result {
    case .failure(let error): complaints.append(job.complaint(error))
    case .success(let kept):
      complaints += kept.complaints
      candidates[place].samples.append(kept.sample)
    }
  }
}
