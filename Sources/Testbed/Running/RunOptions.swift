// How a run is carried out, and what is kept of it besides its result.

import Checking
import ScenarioFile
import Simulation

/// Options for executing and checking a run. No public option changes the simulated events.
public struct RunOptions: Sendable {
  /// The storage engine of the regions.
  public enum StoreKind: String, CaseIterable, Sendable { case sqlite, memory }
  /// The storage engine of the regions.
  public var store = StoreKind.sqlite
  /// Whether checkers use only what clients saw, and ignore the versions that the strategy reports.
  public var blackBox = false
  /// Returns the folder in which to save each region's final database as a SQLite file. If nil, databases are not
  /// saved.
  public var keepDatabases: (@Sendable (_ scenario: Scenario, _ seed: UInt64) -> String)?
  /// The digest after every event goes here at the end.
  package var keepsTrail = false
  /// Describe the events with these numbers (counted from 0).
  package var describe: Range<Int>?
  /// Judge only what a decision rests on: what is promised, expected or required, without what follows from
  /// another promise.
  package var judgesDemandsAlone = false
  /// Whether to check the replicas' invariants after every input. They are always checked for one seed in eight.
  public var checksInvariants = RunOptions.isDebug
  /// Another future from some time on; nil: the one that the seed gives.
  package var branch: Branch?
  /// Whether to measure recovery times and RPO exposure even if no verdict depends on them. That takes further, shorter runs.
  package var probesRecovery = true
  /// Take the RPO exposure as 0 without tracer writes, because the strategy promises that and other seeds have confirmed it.
  package var trustsExposure: Bool = false
  /// Whether the bill of a sample takes its replication traffic from a further run at the real load.
  package var metersRealLoad: Bool = true
  /// Predict a run on real servers: TCP connections end at a proxy on loopback, and recovery probes are sparser.
  package var predictsLiveRun = false
  /// A run whose load needs more than this `work` is abandoned with `OverBudget`.
  package var mostWork: Int?
  /// Returns true if nobody waits for the run any more. It is then abandoned with `OverBudget`.
  package var isCancelled: (@Sendable () -> Bool)?
  /// Whether the recording has snapshots of the regions' data during the load.
  package var samplesData: Bool = false
  /// Keep the load as a script; not together with `branch`.
  package var recordsTurns = false
  /// Keep what the protocol has been through.
  package var recordsCoverage = false
  /// How much work a checker may do.
  public var budget = Budget()
  /// Asked of every message that a replica sends what is wrong with it; that is a slip of the strategy.
  package var objectionToMessage: (@Sendable (any Payload) -> String?)?
  /// Told of every region's store before the run begins: to record its statements, say.
  package var observeStore: (@Sendable (_ region: String, any DurableStore) -> Void)?
  /// Called on the run's thread with the run's name whenever it has advanced.
  package var progress: (@Sendable (_ run: String, RunStage) -> Void)?

  /// Creates the default options, with all checks and the SQLite store.
  public init() {}

  private static var isDebug: Bool {
    #if DEBUG && !Optimized
      true
    #else
      false
    #endif
  }

  /// Whether more is looked at with a seed than its result needs, since that doubles the work: one in eight, the
  /// first among them.
  package static func isCrossExamined(_ seed: UInt64) -> Bool { seed % 8 == 1 }

  /// For a decision, which needs nothing more: the same runs with stores in memory, which take a quarter less time.
  package static var forDecisions: RunOptions {
    var options = RunOptions()
    options.store = .memory
    options.judgesDemandsAlone = true
    return options
  }

  /// All checks, on stores in memory.
  package static var forSearching: RunOptions {
    var options = RunOptions()
    options.store = .memory
    options.checksInvariants = false
    options.probesRecovery = false
    return options
  }
}

/// How far one run has come.
package enum RunStage: Sendable, Equatable {
  /// The share of the load that has been simulated, from 0 to 1.
  case simulating(Double)
  /// The same for a repetition with recovery probes or tracer writes. It ends early when nothing is left to find.
  case probing(Double)
  case checking, finished
}

extension RunOptions {
  /// Reports the stage of a run to `progress`.
  package func report(_ stage: RunStage, of scenario: Scenario, seed: UInt64) {
    progress?("seed \(seed), \(scenario.variant ?? scenario.name)", stage)
  }
}

/// One of the futures that a run could have had.
package struct Branch: Sendable, Hashable {
  /// From when on chance is another, counted from the first operation.
  package let at: Duration
  /// Which of them, from 1.
  package let number: UInt64
  /// Whether all faults end at that instant, and no more come.
  var endsFaults: Bool

  package init(at: Duration, number: UInt64, endsFaults: Bool = false) {
    self.at = at
    self.number = number
    self.endsFaults = endsFaults
  }
}

/// A run exceeded `RunOptions.mostWork`, or was cancelled.
package struct OverBudget: Error {}

/// A deterministic estimate of what a simulation costs, in events. Large messages take longer to handle.
package func simulationWork(events: Int, bytes: Int) -> Int { events + bytes / 500 }
