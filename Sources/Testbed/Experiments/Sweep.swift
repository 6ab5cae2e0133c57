// Many runs on all cores. A world shares nothing with another, so what comes out does not depend on
// how many threads there are; results are handed over in the order of the jobs.

import Foundation
import Recordings
import Running
import ScenarioFile

/// A scenario and a seed for a `Sweep` to run.
package struct Job: Sendable {
  /// The scenario to run.
  package let scenario: Scenario
  /// The seed of the run.
  package let seed: UInt64
  /// In which of its futures; nil: the one that the seed gives.
  let branch: Branch?
  /// The search that completes the run's verdict, if it gets one.
  package var glance: ConflictGlance?
  /// Creates a job.
  package init(scenario: Scenario, seed: UInt64) {
    self.init(scenario, seed, nil)
  }

  init(_ scenario: Scenario, _ seed: UInt64, _ branch: Branch?) {
    (self.scenario, self.seed, self.branch) = (scenario, seed, branch)
  }
}

/// Runs jobs in parallel.
package final class Sweep: Sendable {
  private let jobs: [Job]
  private let options: RunOptions

  /// Creates a sweep that runs each job with the same options.
  package init(_ jobs: [Job], _ options: RunOptions) {
    self.jobs = jobs
    self.options = options
  }

  /// Runs the jobs and passes each result to `each`. After an interruption, it returns early with only the finished
  /// results delivered.
  ///
  /// - Parameters:
  ///   - threads: The number of parallel runs.
  ///   - isInterrupted: Returns true to stop the sweep. It is polled on the calling thread.
  ///   - each: Receives the results on the calling thread, in the order of the jobs.
  package func run(
    threads: Int, isInterrupted: () -> Bool,
    each: (Job, Result<RunResult, any Error>) throws -> Void
  ) rethrows {
    try run(threads: threads, isInterrupted: isInterrupted, keeping: { $0 }, each: each)
  }

  /// Runs the jobs, and reduces each result before passing it to `each`. This saves memory while results wait for an
  /// earlier job.
  ///
  /// - Parameters:
  ///   - threads: The number of parallel runs.
  ///   - isInterrupted: Returns true to stop the sweep. It is polled on the calling thread.
  ///   - keeping: Returns the part of a result to retain. It is called on the worker threads.
  ///   - each: Receives the reduced results on the calling thread, in the order of the jobs.
  package func run<Kept: Sendable>(
    threads: Int, isInterrupted: () -> Bool,
    keeping: @escaping @Sendable (RunResult) throws -> Kept,
    each: (Job, Result<Kept, any Error>) throws -> Void
  ) rethrows {
    // A run that went on would write its databases after the caller has removed the unfinished ones.
    let writesFiles: Bool = options.keepDatabases != nil
    try Workers.run(
      jobs.count, threads: threads, awaitsWork: writesFiles, isInterrupted: isInterrupted,
      work: { [jobs, options] place, isStopped -> Result<Kept, any Error> in
        let job = jobs[place]
        var options = options
        options.branch = job.branch
        if writesFiles {
          options.isCancelled = { [own = options.isCancelled] in isStopped() || own?() == true }
        }
        return Result {
          var result: RunResult = try Runner.run(job.scenario, seed: job.seed, options)
          if let glance = job.glance { result.run = try glance.completing(result.run) }
          return try keeping(result)
        }
      },
      each: { place, result in try each(jobs[place], result) })
  }

  /// Returns the seconds of the host's monotonic clock. It is used to report speed, and never affects a run.
  package static func wallClock() -> Double { ProcessInfo.processInfo.systemUptime }
}

extension Job {
  /// Returns a job for each seed and design, in that order. The jobs of a design share its search for conflicts.
  package static func searched(
    _ designs: [Scenario], seeds: [UInt64],
    isInterrupted: @escaping @Sendable () -> Bool = { false }
  ) -> [Job] {
    let glances: [ConflictGlance] = designs.map {
      ConflictGlance(at: $0, isInterrupted: isInterrupted)
    }
    return seeds.flatMap { seed in
      zip(designs, glances).map { design, glance in
        var job: Job = Job(scenario: design, seed: seed)
        job.glance = glance
        return job
      }
    }
  }

  /// Returns the message for an error that this job threw, as a strategy bug or an internal error.
  package func complaint(_ error: any Error) -> String {
    let run = "\(scenario.variant ?? scenario.name), seed \(seed)"
    if let bug = error as? StrategyError {
      return "bug in strategy \(bug.strategy): \(run): \(bug.what)"
    }
    return "internal error in splitbrain: \(run): \(error)"
  }
}
