// What a sweep keeps of a run: its figures, how each check came out, and when what happened. A run itself is not kept, since
// its seed gives it again.

import Analysis
import Checking
import Histories
import Running
import ScenarioFile
import Simulation

/// A run as rows of the results file. Times are seconds from the first operation.
package struct RunRecord: Sendable {
  let variant: String
  /// Its seed in the sweep, and that of its own chance: a guided run may go on from an earlier one.
  var seed: UInt64
  let runSeed: UInt64
  /// What a guide learns from it.
  var coverage: Coverage?
  let digest: String
  let findings: RunFindings
  let operations: Int
  /// What was changed for this seed, a line each.
  let drawn: String
  /// Promises on which the workload says nothing, in words.
  let unjudged: String
  let isOverloaded: Bool
  /// The standard metrics by column name. A value is nil if there was nothing to measure.
  let figures: [(column: String, value: Double?)]
  /// Those that its catalog has besides, as far as they were measured.
  let ownFigures: [(name: String, value: Double)]
  let checks: [Check]
  let events: [Event]
  /// Internal errors and strategy bugs.
  package let complaints: [String]

  /// The `cause` of the check `assumptions`, if no fault broke any.
  static let ownSettings: String = "settings"

  /// The `cause` of an anomaly that no fault overlapped.
  static let noFault: String = "no fault"

  package var isAsExpected: Bool { findings.outcome == .holds }

  struct Check: Sendable {
    let record: CheckRecord
    /// The first anomaly's name, and the faults that were there meanwhile.
    let anomaly: String?
    let cause: String?
  }

  /// A fault, a change of primary, a coverage mark, or an anomaly.
  package struct Event: Sendable {
    /// "fault", "promote", "step-down", "mark" or "anomaly".
    package let kind: String
    package let at: Double
    package let until: Double
    /// The fault's kind, the mark, or the anomaly's name; empty for a change of primary.
    package let name: String
    /// The region whose role changed, or the check that found the anomaly.
    package let about: String
  }

  /// - Parameters:
  ///   - drawn: What was changed for this seed, as `--set` has it.
  ///   - unchecked: The scenario's requirements that the run left out.
  ///   - keeps: Whether to store a metric.
  package init(
    _ run: Run, drawn: [String] = [], unchecked: [Requirement] = [],
    keeps: (Measure) -> Bool = { _ in true }
  ) {
    self.drawn = drawn.joined(separator: "\n")
    variant = run.variant ?? ""
    (seed, runSeed, digest, complaints) = (run.seed, run.seed, run.digest, run.complaints)
    operations = run.measures.requests.ok + run.measures.requests.fail + run.measures.requests.info
    unjudged = run.unjudged.map(\.rawValue).joined(separator: ", ")
    isOverloaded = Measures.isOverloaded(run.measures.requests.unservedShare)
    figures = zip(ResultsSchema.metricColumns, Measure.standard).map {
      ($0, keeps($1) ? run.value(of: $1) : nil)
    }
    ownFigures = run.measures.added.compactMap { measure, _ in
      run.value(of: measure).map { (measure.name, $0) }
    }
    var findings: RunFindings = run.findings
    findings.requirements += unchecked.map {
      RunFindings.Limit(
        name: $0.name, text: $0.text, verdict: .unknown,
        detail: "--checks-only does not check requirements")
    }
    if !drawn.isEmpty { findings.markAsDrawn() }
    self.findings = findings
    checks = zip(run.checks, findings.checks).map { check, record in
      let anomaly = check.verdict.anomalies.first
      return Check(
        record: record, anomaly: anomaly?.name,
        cause: check.name == RunCheck.assumptions.rawValue
          && !run.brokenAssumptions.contains(where: \.isFromFault)
          ? Self.ownSettings : anomaly.map { run.faults(during: $0) })
    }
    events = RunRecord.events(of: run)
  }

  package static func events(of run: Run) -> [Event] {
    func seconds(_ instant: Instant) -> Double { (instant - run.start).seconds }
    let faults = run.faults.filter { $0.effect > 0 }.map { fault in
      Event(
        kind: "fault", at: (fault.at - .zero).seconds, until: (fault.until - .zero).seconds,
        name: fault.kind, about: "")
    }
    let roles = run.roles.map { change in
      Event(
        kind: change.isPrimary ? "promote" : "step-down", at: seconds(change.at),
        until: seconds(change.at), name: "", about: run.topology.name(of: change.region))
    }
    let marks = run.marks.sorted { ($0.value, $0.key) < ($1.value, $1.key) }.map { mark, at in
      Event(kind: "mark", at: seconds(at), until: seconds(at), name: mark, about: "")
    }
    let anomalies = run.checks.flatMap { check in
      check.verdict.anomalies.compactMap { anomaly -> Event? in
        guard let (begin, end) = anomaly.span else { return nil }
        return Event(
          kind: "anomaly", at: seconds(begin), until: seconds(end), name: anomaly.name,
          about: check.name)
      }
    }
    return (faults + roles + marks + anomalies).sorted { $0.at < $1.at }
  }
}

extension Anomaly {
  /// From when the first of its operations was asked until the last was answered; nil if no operation shows it.
  fileprivate var span: (Instant, Instant)? {
    guard let begin = operations.calls.min(), var end = operations.calls.max() else { return nil }
    for time in operations.returns where time != History.never { end = max(end, time) }
    return (Instant(nanoseconds: begin), Instant(nanoseconds: end))
  }
}

extension Run {
  /// The kinds of faults that had an effect and were there between an anomaly's first and last operation, in words: what may
  /// have caused it.
  fileprivate func faults(during anomaly: Anomaly) -> String {
    guard let (begin, end) = anomaly.span else { return "" }
    let kinds = faults.filter { fault in
      fault.effect > 0 && start + (fault.at - .zero) <= end
        && start + (fault.until - .zero) >= begin
    }
    return kinds.isEmpty ? RunRecord.noFault : kinds.map(\.kind).distinct.joined(separator: ", ")
  }
}
