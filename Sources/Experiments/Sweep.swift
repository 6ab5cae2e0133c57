// Many runs on all cores. A world shares nothing with another, so what comes out does not depend on
// how many threads there are; results are handed over in the order of the jobs.

import Foundation
import Recordings
import Running
import ScenarioFile

/// One run to do.
public struct Job: Sendable {
  /// What to run.
  public let scenario: Scenario
  /// With which seed.
  public let seed: UInt64
  /// In which of its futures; nil: the one that the seed gives.
  let branch: Branch?
  /// One run to come.
  public init(scenario: Scenario, seed: UInt64) {
    self.init(scenario, seed, nil)
  }

  init(_ scenario: Scenario, _ seed: UInt64, _ branch: Branch?) {
    (self.scenario, self.seed, self.branch) = (scenario, seed, branch)
  }
}

/// Carries out jobs on several threads.
public final class Sweep: Sendable {
  private let jobs: [Job]
  private let options: RunOptions

  /// Runs to come, and how each is made.
  public init(_ jobs: [Job], _ options: RunOptions) {
    self.jobs = jobs
    self.options = options
  }

  /// Runs all jobs. Returns when all are delivered, or soon after somebody interrupts it: then with what is done.
  ///
  /// - Parameters:
  ///   - threads: How many run at a time.
  ///   - isInterrupted: Asked often, on the calling thread.
  ///   - each: Called on the calling thread, in the order of the jobs.
  public func run(
    threads: Int, isInterrupted: () -> Bool,
    each: (Job, Result<RunResult, any Error>) throws -> Void
  ) rethrows {
    try run(threads: threads, isInterrupted: isInterrupted, keeping: { $0 }, each: each)
  }

  /// The same, with only a part of each run kept: histories are large, and many wait for a slow one.
  ///
  /// - Parameters:
  ///   - threads: How many run at a time.
  ///   - isInterrupted: Asked often, on the calling thread.
  ///   - keeping: Called on the threads that run.
  ///   - each: Called on the calling thread, in the order of the jobs.
  public func run<Kept: Sendable>(
    threads: Int, isInterrupted: () -> Bool,
    keeping: @escaping @Sendable (RunResult) throws -> Kept,
    each: (Job, Result<Kept, any Error>) throws -> Void
  ) rethrows {
    try Workers.run(
      jobs.count, threads: threads, isInterrupted: isInterrupted,
      work: { [jobs, options] place, _ -> Result<Kept, any Error> in
        let job = jobs[place]
        var options = options
        options.branch = job.branch
        return Result {
          try keeping(Runner.run(job.scenario, seed: job.seed, options, wallClock: Sweep.wallClock))
        }
      },
      each: { place, result in try each(jobs[place], result) })
  }

  /// Seconds of a clock that only goes forward: for reports on speed, never for a run.
  public static func wallClock() -> Double { ProcessInfo.processInfo.systemUptime }
}

extension Job {
  /// What a run's end without a result is told as.
  public func complaint(_ error: any Error) -> String {
    let run = "\(scenario.variant ?? scenario.name), seed \(seed)"
    if let slip = error as? StrategyError {
      return "bug in strategy \(slip.strategy): \(run): \(slip.what)"
    }
    return "internal error in splitbrain: \(run): \(error)"
  }
}
