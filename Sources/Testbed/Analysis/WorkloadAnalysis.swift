// Lets a workload supply the results that its history does not show. The module SQLScenarios implements it for `kind: sql`.

import Checking
import Histories
import Recordings
import ScenarioFile
import Simulation
import Workloads

/// A workload that knows more about a run than its history does.
package protocol AnalyzedWorkload: Workload {
  func analysis(of recording: Recording, _ scenario: Scenario, _ options: AnalysisOptions) -> (
    any WorkloadAnalysis
  )?
  /// The reader's times include `moments`.
  func dataReader(for recording: Recording, _ scenario: Scenario, including moments: [Instant]) -> (
    any DataReader
  )?
}

/// A workload's own verdicts, metrics and fates of writes for one run. Nil leaves a result to the history.
package protocol WorkloadAnalysis {
  /// Whether the workload's tables decide lost writes and lost updates. The history then has only a part of the reads.
  var checksTables: Bool { get }
  /// The guarantees that must hold unless the scenario expects otherwise.
  var demands: [Guarantee] { get }
  /// The workload's guarantees that follow from the promises that apply to this run.
  func guarantees(impliedBy promised: Set<Guarantee>) -> [Guarantee]?
  func verdict(on guarantee: Guarantee, _ measures: Measures) throws -> Verdict?
  func verdicts(on invariants: [Invariant]) throws -> [Verdict]?

  /// Why no isolation model can be checked.
  var unknownIsolation: String? { get }
  /// Why an isolation model cannot be said to hold, although the history has no anomaly.
  func doubtAboutIsolation(isPromised: Bool) -> String?
  /// Returns an isolation anomaly in the workload's own terms.
  func restated(_ anomaly: Anomaly) -> Anomaly

  /// Sets the fate of each write, and returns why the fates are unknown if they are. `byJournal` does so from the simulated storage.
  func trace(
    _ writes: inout [KeyWrite], _ regions: RegionStates, byJournal: (inout [KeyWrite]) -> String?
  ) -> String?
  /// Applies the outcomes of logged conflicts to the fates.
  func correct(_ writes: inout [KeyWrite])

  func staleness(within span: Range<Int64>) -> (value: Staleness, unknown: String?)?
  /// With `checksTables`, the number of lost updates if it is known.
  var lostUpdates: Int? { get }
  var findings: (any SQLFindings)? { get }
}

/// The analysis of a workload whose history shows everything.
struct HistoryOnlyAnalysis: WorkloadAnalysis {
  let checksTables: Bool = false
  let demands: [Guarantee] = []
  let unknownIsolation: String? = nil
  let lostUpdates: Int? = nil
  let findings: (any SQLFindings)? = nil

  func guarantees(impliedBy promised: Set<Guarantee>) -> [Guarantee]? { nil }
  func verdict(on guarantee: Guarantee, _ measures: Measures) -> Verdict? { nil }
  func verdicts(on invariants: [Invariant]) -> [Verdict]? { nil }
  func doubtAboutIsolation(isPromised: Bool) -> String? { nil }
  func restated(_ anomaly: Anomaly) -> Anomaly { anomaly }
  func trace(
    _ writes: inout [KeyWrite], _ regions: RegionStates, byJournal: (inout [KeyWrite]) -> String?
  ) -> String? { byJournal(&writes) }
  func correct(_ writes: inout [KeyWrite]) {}
  func staleness(within span: Range<Int64>) -> (value: Staleness, unknown: String?)? { nil }
}
