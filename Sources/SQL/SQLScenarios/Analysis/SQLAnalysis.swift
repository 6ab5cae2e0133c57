// Gives the verdicts, metrics and fates of writes of a SQL run to the testbed's analysis.

import Analysis
import Checking
import Histories
import Recordings
import Relational
import ScenarioFile
import Simulation

extension SQLWorkload: AnalyzedWorkload {
  package func analysis(of recording: Recording, _ scenario: Scenario, _ options: AnalysisOptions)
    -> (any WorkloadAnalysis)?
  {
    SQLAnalysis(recording, scenario, options)
  }

  package func dataReader(
    for recording: Recording, _ scenario: Scenario, including moments: [Instant]
  )
    -> (any DataReader)?
  {
    TableReader(recording, scenario, including: moments)
  }
}

private final class SQLAnalysis: WorkloadAnalysis {
  private let evidence: SQLEvidence
  private let recording: Recording
  private let scenario: Scenario
  private let options: AnalysisOptions
  /// The final tables are loaded late, so that they do not add to the memory of the metrics.
  private lazy var checks: Result<SQLChecks, any Error> = Result {
    try SQLChecks(evidence, recording, of: scenario, options)
  }
  private lazy var unobservedReads: String? = evidence.unobservedReads
  private lazy var constraintReads: String? = evidence.constraintReads

  let checksTables: Bool = true
  let demands: [Guarantee] = Guarantee.ofSchema

  init?(_ recording: Recording, _ scenario: Scenario, _ options: AnalysisOptions) {
    guard let evidence = SQLEvidence(recording, of: scenario) else { return nil }
    self.options = options
    self.evidence = evidence
    self.recording = recording
    self.scenario = scenario
  }

  func guarantees(impliedBy promised: Set<Guarantee>) -> [Guarantee]? {
    let constraints = Guarantee.ofConstraints
    if promised.contains(.serializable) { return [.noLostUpdates] + constraints }
    // One server enforces its constraints at every isolation level.
    let isOneServer =
      promised.contains(.readCommitted)
      && scenario.strategy.promises(in: scenario.topology).contains(.serializable)
    return isOneServer ? constraints : []
  }

  func verdict(on guarantee: Guarantee, _ measures: Measures) throws -> Verdict? {
    try checks.get().verdict(on: guarantee, measures)
  }

  func verdicts(on invariants: [Invariant]) throws -> [Verdict]? {
    try invariants.map { try checks.get().verdict(on: $0) }
  }

  var unknownIsolation: String? {
    evidence.options.mergesRows ? "merged rows have no single order of versions" : nil
  }

  /// A design that promises a model checks its constraints in the same order as its other reads.
  func doubtAboutIsolation(isPromised: Bool) -> String? {
    unobservedReads ?? (isPromised ? nil : constraintReads)
  }

  func restated(_ anomaly: Anomaly) -> Anomaly { evidence.restated(anomaly) }

  func trace(
    _ writes: inout [KeyWrite], _ regions: RegionStates, byJournal: (inout [KeyWrite]) -> String?
  ) -> String? {
    if evidence.record.operations != nil { return ObservedOperations.limit }
    guard evidence.record.observed != nil else {
      let unknown = byJournal(&writes)
      return evidence.columnFates == nil ? unknown : nil
    }
    evidence.traceObserved(&writes, of: recording.clients.writes, regions)
    return nil
  }

  func correct(_ writes: inout [KeyWrite]) {
    evidence.correct(&writes, of: recording.clients.writes)
  }

  func staleness(within span: Range<Int64>) -> (value: Staleness, unknown: String?)? {
    evidence.staleness(within: span)
  }

  var lostUpdates: Int? { evidence.unobservedLostUpdates == nil ? evidence.lostUpdates.count : nil }
  var findings: (any SQLFindings)? {
    RecordedFindings(
      evidence: evidence, clients: recording.clients,
      load: recording.load.upperBound - recording.load.lowerBound)
  }
}
