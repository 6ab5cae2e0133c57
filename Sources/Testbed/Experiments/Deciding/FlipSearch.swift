// Looks for the settings at which a decision flips, with as few runs as that takes:
//
// - Each lever is turned as far as it goes first; only where the answer is another then, the values in between
//   are tried, by bisection: an answer that is the same far away is taken to be the same on the way.
// - The settings of one round are tried together on all cores, and a design stops at its first failure. A design that was ruled out
//   starts with the run that ruled it out, and must pass every seed of every cell, because it could pass a few by luck. The other
//   designs run each cell of the failure matrix once.
// - Normal operation ranks the designs. They then face their failures in that order, until one passes.
// - A candidate that a lever does not concern has been run already.

import Checking
import Running
import ScenarioFile
import Simulation

/// A search for flips under way.
package struct FlipSearch: Sendable {
  /// One direction of a lever.
  private struct Arm: Sendable {
    let lever: Int
    /// From the nearest to the farthest.
    let factors: [Ratio]
    /// The farthest place with the answer of before, -1 for none, and the nearest with another.
    var same = -1
    var other: Int

    init(_ lever: Int, _ factors: [Ratio]) {
      self.lever = lever
      self.factors = factors
      other = factors.count
    }

    /// The place to try next; nil if there is none.
    var next: Int? {
      if other == factors.count { return same < other - 1 ? other - 1 : nil }
      return other - same > 1 ? (same + other) / 2 : nil
    }
  }

  /// A setting being tried.
  private struct Trial {
    let arm: Int
    let place: Int
    let override: String
    var comparison: Comparison
  }

  private let baseline: Comparison
  private let decision: Decision
  private var winner: String? { decision.winner?.name }
  private let seeds: Int
  private var arms: [Arm] = []
  private var turns: [[Turn]]

  /// How many runs were done.
  package private(set) var runs = 0
  /// Internal errors and strategy bugs that occurred.
  package private(set) var complaints: [String] = []

  /// - Parameters:
  ///   - baseline: With its runs.
  ///   - seeds: How many for each setting that is tried.
  package init(_ baseline: Comparison, seeds: Int) {
    self.baseline = baseline
    self.seeds = min(seeds, baseline.seeds.count)
    decision = Decision(baseline.candidates)
    turns = Lever.all.map { _ in [] }
    for (number, lever) in Lever.all.enumerated() {
      let down = lever.factors.filter { $0 < .always }.sorted { $1 < $0 }
      let up = lever.factors.filter { $0 > .always }.sorted()
      arms += [down, up].filter { !$0.isEmpty }.map { Arm(number, $0) }
    }
  }

  /// What was found.
  package var flips: [Flip] {
    zip(Lever.all, turns).map { lever, turns in
      Flip(lever: lever, turns: turns.sorted { $0.factor < $1.factor })
    }
  }

  /// Runs the search.
  ///
  /// - Parameter progress: Called after each run, with the largest number of runs that the rounds so far can need.
  /// - Throws: The errors of a scenario with a changed setting.
  package mutating func run(
    _ options: RunOptions = .forDecisions, threads: Int, isInterrupted: () -> Bool = { false },
    progress: (_ planned: Int) -> Void = { _ in }
  ) throws(ScenarioError) {
    while !isInterrupted(), seeds > 0 {
      var trials = try nextTrials()
      guard !trials.isEmpty else { return }
      let count = baseline.candidates.count
      var schedule = MatrixSchedule(
        trials.flatMap(\.comparison.candidates), options, stopsAtFirstFailure: true)
      var pending = schedule.designs.indices.filter {
        schedule.designs[$0].words != baseline.candidates[$0 % count].words
      }
      for design in schedule.designs.indices {
        if pending.contains(design) {
          // No lever changes which transactions conflict.
          schedule.designs[design].search = baseline.candidates[design % count].search
          planNormalOperation(design, in: &schedule, after: decision.entries[design % count])
        } else {
          schedule.designs[design] = baseline.candidates[design % count]
        }
      }
      let (earlier, firstSeed) = (runs, Array(baseline.seeds.prefix(1)))
      func finishRuns() {
        schedule.run(threads: threads, isInterrupted: isInterrupted) { progress(earlier + $1) }
      }
      finishRuns()
      while !isInterrupted() {
        let next = contenders(among: pending, schedule.designs)
        guard !next.isEmpty else { break }
        pending.removeAll(where: next.contains)
        for design in next {
          planFailures(design, in: &schedule, after: decision.entries[design % count])
        }
        finishRuns()
        for design in next where !schedule.designs[design].hasFailed {
          schedule.designs[design].planLoadTests()
          schedule.designs[design].planContention()
          schedule.designs[design].planSkew()
          schedule.addCells(of: design, seeds: firstSeed)
        }
        finishRuns()
      }
      runs += schedule.runs
      complaints += schedule.complaints
      guard !isInterrupted(), complaints.isEmpty else { return }
      for number in trials.indices {
        trials[number].comparison.adopt(Array(schedule.designs[(number * count)...].prefix(count)))
        settle(trials[number])
      }
    }
  }

  /// Returns the pending designs whose failures can change a trial's answer: the former winner, and the best one that may still pass.
  private func contenders(among pending: [Int], _ designs: [Candidate]) -> [Int] {
    let count = baseline.candidates.count
    return stride(from: 0, to: designs.count, by: count).flatMap { first -> [Int] in
      let viable = (first..<first + count).filter {
        pending.contains($0)
          ? !designs[$0].hasFailed : Decision.Entry(designs[$0]).verdict == .holds
      }
      let best = Decision.ranks(viable.map { designs[$0] }).first.map { viable[$0] }
      return viable.filter { pending.contains($0) && ($0 == best || designs[$0].name == winner) }
    }
  }

  /// The seeds of a design with a changed setting. A design that was ruled out starts with the seed that ruled it out.
  private func seeds(after before: Decision.Entry) -> [UInt64]? {
    before.cells.first { $0.verdict == .violated }?.seed.map { seed in
      [seed] + baseline.seeds.filter { $0 != seed }
    }
  }

  /// Schedules the runs that rank a design with a changed setting.
  ///
  /// - Parameter before: The design's result without the change.
  private func planNormalOperation(
    _ design: Int, in schedule: inout MatrixSchedule, after before: Decision.Entry
  ) {
    schedule.designs[design].hasSpareClients = before.candidate.hasSpareClients
    schedule.designs[design].planCells(isDecision: true)
    let all = seeds(after: before)
    schedule.add(all?.prefix(1) ?? baseline.seeds.prefix(seeds), to: design, cell: nil)
    schedule.addCells(of: design, seeds: Array((all ?? baseline.seeds).prefix(1))) {
      $0.faults == .normal
    }
  }

  private func planFailures(
    _ design: Int, in schedule: inout MatrixSchedule, after before: Decision.Entry
  ) {
    let failed = before.cells.first { $0.verdict == .violated }?.name
    if let failed, failed.faults == .contention || failed.hasSkew {
      schedule.designs[design].cells.append(MatrixCell(name: failed))
    }
    schedule.addCells(of: design, seeds: seeds(after: before) ?? Array(baseline.seeds.prefix(1)))
    schedule.add(seeds(after: before)?.dropFirst() ?? [], to: design, cell: nil)
    schedule.start(design, with: schedule.designs[design].cells.firstIndex { $0.name == failed })
  }

  /// Settings to try now, at most one an arm.
  private mutating func nextTrials() throws(ScenarioError) -> [Trial] {
    var trials: [Trial] = []
    for number in arms.indices {
      while let place = arms[number].next {
        let arm = arms[number]
        let turned = try baseline.turned(
          Lever.all[arm.lever], by: arm.factors[place], seeds: seeds)
        guard let turned else {
          // No candidate has that setting, or none of them changes.
          arms[number].same = max(arm.same, place)
          continue
        }
        trials.append(
          Trial(arm: number, place: place, override: turned.override, comparison: turned.comparison)
        )
        break
      }
    }
    return trials
  }

  /// Takes in what a setting came to.
  private mutating func settle(_ trial: Trial) {
    let arm = arms[trial.arm]
    let turn = Turn(
      factor: arm.factors[trial.place], override: trial.override, comparison: trial.comparison)
    turns[arm.lever].append(turn)
    if turn.decision.winner?.name == winner {
      arms[trial.arm].same = max(arm.same, trial.place)
    } else {
      arms[trial.arm].other = min(arm.other, trial.place)
    }
  }
}
