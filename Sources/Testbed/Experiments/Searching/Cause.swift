// Why a run broke: without which of its faults it does not, and from when on it had to.
//
// Each fault is taken out in turn; the others do just what they did. Then the run is ended at many instants and goes on with
// other chance (messages take other times, clients do other things): the share of these futures that break is how certain it
// was by then. The same with all faults ended at that instant says from when on no repair would have helped.

import Analysis
import Checking
import Running
import ScenarioFile
import Simulation

/// What made a run break.
package struct Cause {
  /// The run, and how it broke.
  package let run: Run
  package let signature: Signature

  /// So many of so many runs that broke in the same way.
  package struct Share: Sendable {
    package var broke = 0
    package var runs = 0
    package var value: Double { Double(broke) / Double(max(1, runs)) }
  }

  /// With other seeds, and all faults.
  package private(set) var withAll = Share()
  /// The same without one fault, in the scenario's order.
  package private(set) var without: [(fault: String, share: Share)] = []
  /// The same without all of those that alone are not needed: each may make up for the others. Nil if there are no two.
  package private(set) var withoutSpare: Share?
  /// Of the futures from an instant on, counted from the first operation; in the order of time.
  package typealias Futures = [(at: Duration, share: Share)]
  /// With the faults that were still to come.
  package private(set) var futures: Futures = []
  /// If all faults had ended at that instant; empty if it takes none.
  package private(set) var healed: Futures = []

  /// The reasons why some reruns did not finish. Those runs are in no share.
  package private(set) var failures: [String] = []

  private let scenario: Scenario
  private let threads: Int
  private var options = RunOptions.forSearching

  /// - Returns: nil if a run shows no such thing.
  package init?(
    _ scenario: Scenario, seed: UInt64, check: String?, threads: Int,
    store: RunOptions.StoreKind = .memory
  ) throws {
    options.store = store
    guard let found = try Runner.findViolation(named: check, in: scenario, seed: seed, &options)
    else { return nil }
    (run, signature) = (found.result.run, found.signature)
    (self.scenario, self.threads) = (scenario, threads)
  }

  /// How many instants are looked at before those that close in on when it became certain.
  private static let instants = 16
  /// How often the time within which it did is halved.
  private static let halvings = 5

  /// The seeds are doubled while a fault's effect is unclear, up to this multiple of those asked for.
  package static let seedBudget: Int = 16

  /// The most runs that it takes.
  package func cost(seeds: Int, futures: Int) -> Int {
    Cause.seedBudget * seeds * (scenario.faults.count + 2) + 2 * futures
      * (Cause.instants + 1 + Cause.halvings)
  }

  /// Finds out.
  ///
  /// - Parameters:
  ///   - seeds: The number of runs without each fault to begin with.
  ///   - futures: How many there are from each instant on.
  ///   - told: Told of every run.
  package mutating func find(
    seeds: Int, futures: Int, isInterrupted: () -> Bool = { false }, told: () -> Void = {}
  ) {
    var reasons: [String] = []
    defer { failures = reasons.distinct }
    func broken(_ jobs: [Job]) -> Share { share(of: jobs, isInterrupted, told, &reasons) }
    let (scenario, seed) = (scenario, run.seed)
    // The run's own seed was chosen because it failed, so it would bias the counts.
    func extend(_ share: Share, to runs: Int, without removed: [Int]) -> Share {
      var less = scenario
      for place in removed.reversed() { less.faults.remove(at: place) }
      let more = broken(
        (share.runs..<runs).map { Job(scenario: less, seed: seed &+ UInt64($0 + 1)) })
      return Share(broke: share.broke + more.broke, runs: share.runs + more.runs)
    }
    let rounds = sequence(first: seeds) { $0 < Cause.seedBudget * seeds ? 2 * $0 : nil }
    without = scenario.faults.map { ($0.text, Share()) }
    for runs in rounds {
      withAll = extend(withAll, to: runs, without: [])
      for place in without.indices where effect(without[place].share) == .unclear {
        without[place].share = extend(without[place].share, to: runs, without: [place])
      }
      if without.allSatisfy({ effect($0.share) != .unclear }) { break }
    }
    let spare = without.indices.filter { !isNeeded(without[$0].share) }
    for runs in rounds where spare.count > 1 && withoutSpare.map(effect) ?? .unclear == .unclear {
      if runs > withAll.runs { withAll = extend(withAll, to: runs, without: []) }
      withoutSpare = extend(withoutSpare ?? Share(), to: runs, without: spare)
    }
    self.futures = overTime(futures, endsFaults: false, broken)
    guard (without.map(\.share) + [withoutSpare ?? withAll]).contains(where: isNeeded) else {
      return
    }
    healed = overTime(futures, endsFaults: true, broken)
  }

  private func overTime(_ count: Int, endsFaults: Bool, _ broken: ([Job]) -> Share) -> Futures {
    func look(at nanoseconds: Int64) -> (at: Duration, share: Share) {
      let instant = Duration(nanoseconds: nanoseconds)
      let jobs = (1...UInt64(count)).map {
        Job(scenario, run.seed, Branch(at: instant, number: $0, endsFaults: endsFaults))
      }
      return (instant, broken(jobs))
    }
    var futures = [look(at: 0)]
    // What is certain remains so.
    guard futures[0].share.broke < count else { return futures }
    let step = scenario.duration.nanoseconds / Int64(Cause.instants)
    futures += (1...Cause.instants).map { look(at: step * Int64($0)) }
    for _ in 0..<Cause.halvings {
      guard let last = endsFaults ? futures.lastUnlikely : futures.lastChance else { break }
      let middle = (futures[last].at.nanoseconds + futures[last + 1].at.nanoseconds) / 2
      futures.insert(look(at: middle), at: last + 1)
    }
    return futures
  }

  private func share(
    of jobs: [Job], _ isInterrupted: () -> Bool, _ told: () -> Void, _ failures: inout [String]
  ) -> Share {
    var share = Share()
    let signature = signature
    Sweep(jobs, options).run(
      threads: threads, isInterrupted: isInterrupted,
      keeping: { $0.run.shows(signature) },
      each: { _, result in
        switch result {
        case .success(let isShown):
          share = Share(broke: share.broke + (isShown ? 1 : 0), runs: share.runs + 1)
        case .failure(let error): failures.append(error.reasonOfFailure)
        }
        told()
      })
    return share
  }
}

extension Cause.Futures {
  /// After which instant it became certain: the last from which at least a tenth of the futures do not break. Nil if it did
  /// not, or never was much in doubt: a step from 90 to 95 % is chance.
  package var lastChance: Int? {
    guard endsCertain, contains(where: { $0.share.value < 0.75 }) else { return nil }
    return lastIndex { $0.share.value <= 0.9 }
  }

  /// After which instant most futures break for the first time; nil if they do from the start, or never.
  package var lastUnlikely: Int? {
    firstIndex { $0.share.value > 0.5 }.flatMap { $0 > 0 ? $0 - 1 : nil }
  }

  /// Whether it had become certain when clients stopped.
  package var endsCertain: Bool { last.map { $0.share.value > 0.9 } ?? false }
}
