// The options for executing a run, and for recording data besides its result.

import Checking
import ScenarioFile
import Simulation

/// Options for executing and checking a run. No public option changes the simulated events.
public struct RunOptions: Sendable {
  /// The storage engine of the regions.
  public enum StoreKind: String, CaseIterable, Sendable { case sqlite, memory }
  /// The storage engine of the regions.
  package var store = StoreKind.sqlite
  /// Whether checkers use only what clients saw, and ignore the versions that the strategy reports.
  package var blackBox = false
  /// Returns the folder in which to save each region's final database as a SQLite file. If nil, databases are not
  /// saved.
  package var keepDatabases: (@Sendable (_ scenario: Scenario, _ seed: UInt64) -> String)?
  /// Whether to record the digest after every event.
  package var keepsTrail = false
  /// The numbers of the events to describe, counted from 0.
  package var describe: Range<Int>?
  /// Whether to check only the guarantees that a decision depends on, which are the promised,
  /// expected and required ones. A guarantee that another promise implies is skipped.
  package var checksOnlyRequired = false
  /// Whether to look for the transactions behind a broken SQL rule. The verdicts do not depend on it.
  package var explainsRules: Bool = true
  /// Whether to check the replicas' invariants after every input. Otherwise `checksInvariants(seed:regions:)` picks some runs.
  package var checksInvariants = RunOptions.isDebug
  /// The point at which the run forks with different randomness, or nil to follow the seed
  /// throughout.
  package var branch: Branch?
  /// Whether to measure recovery times and RPO exposure even if no verdict depends on them. That takes further, shorter runs.
  package var probesRecovery = true
  /// Whether to measure them if a requirement or an expectation needs them. Otherwise that requirement is unknown.
  package var checksRecovery: Bool = true
  /// Whether to assume an RPO exposure of 0 without tracer writes, because the strategy promises
  /// that and other seeds have confirmed it.
  package var trustsExposure: Bool = false
  /// Whether the bill of a sample takes its replication traffic from a further run at the real load.
  package var metersRealLoad: Bool = true
  /// Whether to predict a run on real servers. TCP connections then end at a proxy on loopback, and
  /// recovery probes are sparser.
  package var predictsLiveRun = false
  /// A run whose load needs more than this `work` is abandoned with `OverBudget`.
  package var workLimit: Int?
  /// Returns true if the run has been cancelled. The run is then abandoned with `OverBudget`.
  package var isCancelled: (@Sendable () -> Bool)?
  /// Whether the recording has snapshots of the regions' data during the load.
  package var samplesData: Bool = false
  /// Whether to record the load as a script. This cannot be combined with `branch`.
  package var recordsTurns = false
  /// Whether to record the run's `Coverage`.
  package var recordsCoverage = false
  /// Whether to record the lines that each node's process reads.
  package var recordsProcessInputs: Bool = false
  /// Whether a node's process from an earlier run may be reset and used again.
  package var reusesProcesses: Bool = true
  /// Whether a node's run that fails a check is repeated, to test that it is deterministic.
  package var testsFailingNodes: Bool = true
  /// The limit on a checker's work.
  package var budget = Budget()
  /// Validates each message that a replica sends. An error that it returns is reported as a
  /// strategy bug.
  package var objectionToMessage: (@Sendable (any Payload) -> String?)?
  /// Called with each region's store before the run begins, for example to record its statements.
  package var observeStore: (@Sendable (_ region: String, any DurableStore) -> Void)?
  /// Called on the run's thread with the run's name whenever it has advanced.
  package var progress: (@Sendable (_ run: String, RunStage) -> Void)?

  /// Creates the default options, with all checks and the SQLite store.
  package init() {}

  private static var isDebug: Bool {
    #if DEBUG && !Optimized
      true
    #else
      false
    #endif
  }

  /// Returns whether a seed gets extra checks that its result does not need. They double the work,
  /// so only one seed in eight gets them, starting with seed 1.
  package static func isCrossExamined(_ seed: UInt64) -> Bool { seed % 8 == 1 }

  /// The cost of the invariants grows with the fourth power of the regions if each region leads a shard.
  private static let mostCrossExaminedRegions: Int = 9

  func checksInvariants(seed: UInt64, regions: Int) -> Bool {
    checksInvariants || Self.isCrossExamined(seed) && regions <= Self.mostCrossExaminedRegions
  }

  /// The options for a decision, with only the checks that it needs. The runs are the same, but use
  /// in-memory stores, which take 25 % less time.
  package static var forDecisions: RunOptions {
    var options = RunOptions()
    options.store = .memory
    options.checksOnlyRequired = true
    return options
  }

  /// The options for a search, with all checkers and in-memory stores.
  package static var forSearching: RunOptions {
    var options = RunOptions()
    options.store = .memory
    options.checksInvariants = false
    options.probesRecovery = false
    options.testsFailingNodes = false
    return options
  }

  /// The options for a trial, which only tells whether the rules and the promises hold.
  package static var forTrials: RunOptions {
    var options: RunOptions = .forSearching
    options.checksOnlyRequired = true
    options.checksRecovery = false
    options.explainsRules = false
    return options
  }
}

/// The progress of one run.
package enum RunStage: Sendable, Equatable {
  /// The share of the load that has been simulated, from 0 to 1.
  case simulating(Double)
  /// The simulated share of a repetition with recovery probes or tracer writes. A repetition ends
  /// early when nothing is left to find.
  case probing(Double)
  case checking, finished
}

extension RunOptions {
  /// Reports the stage of a run to `progress`.
  package func report(_ stage: RunStage, of scenario: Scenario, seed: UInt64) {
    progress?("seed \(seed), \(scenario.variant ?? scenario.name)", stage)
  }
}

/// A fork of a run, which continues with different randomness.
package struct Branch: Sendable, Hashable {
  /// The time of the fork, counted from the start of the load.
  package let at: Duration
  /// The number of the branch, starting at 1.
  package let number: UInt64
  /// Whether all faults end at the fork, and no later fault begins.
  var endsFaults: Bool

  package init(at: Duration, number: UInt64, endsFaults: Bool = false) {
    self.at = at
    self.number = number
    self.endsFaults = endsFaults
  }
}

/// A run exceeded `RunOptions.workLimit`, or was cancelled.
package struct OverBudget: Error {}

/// A deterministic estimate of what a simulation costs, in events. Large messages take longer to handle.
package func simulationWork(events: Int, bytes: Int) -> Int { events + bytes / 500 }
