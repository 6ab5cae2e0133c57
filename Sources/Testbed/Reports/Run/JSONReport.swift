// A run as one JSON object: the contract that tools and CI depend on.

import Analysis
import Checking
import Experiments
import Recordings
import ScenarioFile
import Simulation

/// The machine-readable report.
public enum JSONReport {
  /// Returns the JSON object for one run.
  public static func object(_ run: Run) -> JSON {
    let measures = run.measures
    func ofLosses(_ figure: JSON) -> JSON { run.tellsLostWrites ? figure : .null }
    let fields: [(String, JSON)] = [
      ("scenario", .string(run.scenario)),
      ("variant", run.variant.map { .string($0) } ?? .null),
      ("strategy", .string(run.strategy)),
      ("preset", run.preset?.json ?? .null),
      ("workload", .string(run.workload)),
      ("seed", .seed(run.seed)),
      ("digest", .string(run.digest)),
      ("outcome", .string(run.verdict.outcome)),
      ("checks", .array(run.checks.map(check))),
      ("requirements", .array(run.requirementResults.map(\.json))),
      (
        "requirementsVerdict",
        run.requirements.isEmpty ? .null : .string(RunOutcome(run).requirements.rawValue)
      ),
      ("promisedNotJudged", .array(run.unjudged.map { .string($0.rawValue) })),
      (
        "operations",
        .object([
          ("ok", .integer(Int64(measures.ok))), ("fail", .integer(Int64(measures.fail))),
          ("info", .integer(Int64(measures.info))),
          ("neverBegun", .integer(Int64(measures.neverBegun))),
        ])
      ),
      (
        "throughput",
        .object([
          ("simulatedOperationsPerSecond", .number(measures.operationsPerSecond)),
          (
            "wallOperationsPerSecond",
            .number(Double(measures.ok) / max(1e-9, run.wallSeconds))
          ),
        ])
      ),
      ("latency", .object(measures.latencies.map { ($0.name, latency($0.latency.service)) })),
      (
        "responseTime", .object(measures.latencies.map { ($0.name, latency($0.latency.response)) })
      ),
      ("figures", figures(Sample(run))),
      ("unknownFigures", unknownFigures(measures)),
      ("availability", value(.availability, measures)),
      ("finalAvailability", value(.finalAvailability, measures)),
      ("servedRequests", value(.servedRequests, measures)),
      ("phases", .array(measures.phases.map(phase))),
      ("staleness", measures.staleness.judged > 0 ? staleness(measures.staleness) : .null),
      ("conflicts", measures.conflicts.map { .integer(Int64($0)) } ?? .null),
      ("refusedReads", .integer(Int64(measures.refusedReads))),
      (
        "counts",
        .object(measures.tallies.map { ($0.name, $0.count.map { .integer(Int64($0)) } ?? .null) })
      ),
      ("lostAcknowledgedWrites", ofLosses(.integer(Int64(measures.lostAcknowledgedWrites)))),
      (
        "recovery",
        .object([
          ("rtoSeconds", value(.rto, measures)),
          ("clients", measures.recovery.times.map(TrafficReport.times) ?? .null),
          ("slowestPlace", measures.recovery.slowestPlace.map { .string($0) } ?? .null),
          ("rpoOperations", ofLosses(.integer(Int64(measures.recovery.rpoOperations)))),
          ("rpoSeconds", ofLosses(.number(measures.recovery.rpoSeconds))),
        ])
      ),
      (
        "network",
        .object([
          ("messages", .integer(Int64(measures.messages))),
          ("dropped", .integer(Int64(measures.dropped))),
          ("bytes", .integer(Int64(measures.bytes))),
          ("bytesBetweenRegions", .integer(Int64(measures.bytesBetweenRegions))),
        ])
      ),
    ]
    return .object(ToolVersion.head(kind: "run") + fields + SQLReport(run).json + aftermath(run))
  }

  /// All figures as `compare` and spreadsheets have them. What never came is no null, which scripts take for less than any limit.
  private static func figures(_ sample: Sample) -> JSON {
    .object(sample.measures.map { ($0.name, .figure(sample[$0])) })
  }

  /// Why the metrics of recovery, loss and SQL's staleness that are null could not be measured.
  private static func unknownFigures(_ measures: Measures) -> JSON {
    let metrics: [Measure] =
      [.rto, .rpo, .rpoExposure, .lostAcknowledgedWrites, .discardedWrites]
      + (measures.unknownStaleness == nil ? [] : [.staleness, .versionStaleness, .staleReads])
    return .array(
      metrics.compactMap { measure in
        measures.unknownReason(of: measure).map {
          .object([("name", .string(measure.name)), ("reason", .string($0))])
        }
      })
  }

  /// A figure in what people count in; null if there was nothing to measure, or if it never came.
  private static func value(_ measure: Measure, _ measures: Measures) -> JSON {
    measures.amount(of: measure).flatMap { $0 == .max ? nil : .number(measure.value($0)) } ?? .null
  }

  private static func phase(_ phase: PhaseFigures) -> JSON {
    .object([
      ("phase", .string(phase.phase.rawValue)), ("fromSeconds", .number(phase.from.seconds)),
      ("untilSeconds", .number(phase.until.seconds)),
      ("operationsPerSecond", .number(phase.operationsPerSecond)),
      ("availability", .number(phase.availability)),
      ("latency", phase.latency.map { latency($0.service) } ?? .null),
      ("responseTime", phase.latency.map { latency($0.response) } ?? .null),
      ("writeLatency", phase.writes.map { latency($0.service) } ?? .null),
    ])
  }

  /// Where clients were, what was done to the run, and what it took.
  private static func aftermath(_ run: Run) -> [(String, JSON)] {
    [
      ("places", .array(run.measures.places.map(TrafficReport.place))),
      ("traffic", run.measures.traffic.map(TrafficReport.object) ?? .null),
      (
        "runbook",
        run.measures.runbook.map { RunbookReport.object($0, run.topology) } ?? .null
      ),
      ("capacity", run.measures.capacity.map(CapacityReport.object) ?? .null),
      ("retries", run.measures.retries.map(CapacityReport.object) ?? .null),
      ("faults", .array(run.faults.map(fault))),
      ("roles", .array(run.roles.map { role($0, run) })),
      ("outages", .array(run.measures.outages.map(outage))),
      ("cost", run.bill.map { BillReport.object($0) } ?? .null),
      ("complaints", .array(run.complaints.map { .string($0) })),
      ("unfinished", .array(run.unfinished.map { .string($0) })),
      ("events", .integer(Int64(run.events))),
      ("simulatedSeconds", .number(run.simulated.seconds)),
      ("wallSeconds", .number(run.wallSeconds)),
      ("checkSeconds", .number(run.checkSeconds)),
    ]
  }

  private static func check(_ check: Check) -> JSON {
    .object([
      ("name", .string(check.name)),
      ("verdict", .string(check.verdict.validity.rawValue)),
      ("basis", .string(check.basis.rawValue)),
      ("expected", check.expectation.isEmpty ? .null : .string(check.expectation)),
      ("outcome", .string(check.outcome.outcome)),
      ("judged", .integer(Int64(check.verdict.judged))),
      ("anomalyCount", .integer(Int64(check.verdict.anomalyCount))),
      ("anomalies", .array(check.verdict.anomalies.map(anomaly))),
      ("counts", counts(check.verdict)),
      ("explanation", .string(check.verdict.explanation)),
    ])
  }

  /// The figures of a verdict by name.
  static func counts(_ verdict: Verdict) -> JSON {
    .object(verdict.counts.map { ($0.name, .integer($0.value)) })
  }

  /// An anomaly with its witness: the operations as history files have them, so that they can be judged again.
  static func anomaly(_ anomaly: Anomaly) -> JSON {
    .object([
      ("name", .string(anomaly.name)),
      ("rows", .array(anomaly.rows.map { .integer(Int64($0)) })),
      ("operations", .array(anomaly.told.map { .encoded(anomaly.operations.jsonLine($0)) })),
      ("reasons", .array(anomaly.sentences.map { .string($0) })),
      ("argument", anomaly.argument),
      ("partial", .bool(anomaly.isPartial)),
      ("explanation", .array(anomaly.explanation.map { .string($0) })),
      ("interleaving", InterleavingTable(anomaly.interleaving).json),
      (
        "links",
        .array(
          anomaly.links.map { link in
            .object([
              ("before", .integer(Int64(link.before))), ("after", .integer(Int64(link.after))),
              ("reason", .string(link.reason)),
            ])
          })
      ),
    ])
  }

  static func latency(_ summary: LatencySummary) -> JSON {
    .object([
      ("count", .integer(Int64(summary.count))), ("p50", .number(summary.p50)),
      ("p95", .number(summary.p95)), ("p99", .number(summary.p99)), ("max", .number(summary.max)),
    ])
  }

  private static func staleness(_ staleness: Staleness) -> JSON {
    func milliseconds(_ value: Int64) -> JSON { .number(Double(value) / 1e6) }
    return .object([
      ("readsJudged", .integer(Int64(staleness.judged))),
      ("staleReads", .integer(Int64(staleness.stale))),
      (
        "milliseconds",
        .object([
          ("p50", milliseconds(staleness.age.p50)), ("p95", milliseconds(staleness.age.p95)),
          ("p99", milliseconds(staleness.age.p99)), ("max", milliseconds(staleness.age.worst)),
        ])
      ),
      (
        "versions",
        .object([
          ("p50", .integer(staleness.lag.p50)), ("p95", .integer(staleness.lag.p95)),
          ("p99", .integer(staleness.lag.p99)), ("max", .integer(staleness.lag.worst)),
        ])
      ),
      (
        "shareWithinMilliseconds",
        .object(
          [Int64(0), 1, 10, 100, 1_000, 10_000].map {
            (String($0), .number(staleness.share(ageAtMost: $0 * 1_000_000)))
          })
      ),
      (
        "shareWithinVersions",
        .object(
          [Int64(0), 1, 2, 5, 10, 100].map {
            (String($0), .number(staleness.share(lagAtMost: $0)))
          })
      ),
    ])
  }

  private static func outage(_ outage: RegionLoss) -> JSON {
    .object([
      ("region", .string(outage.region)),
      ("at", .number(Double(outage.from.nanoseconds) / 1e9)),
      ("until", .number(Double(outage.until.nanoseconds) / 1e9)),
      (
        "writesBackSeconds",
        .object(outage.writesBack.map { ($0.place, $0.after.map { .number($0.seconds) } ?? .null) })
      ),
    ])
  }

  /// Who took himself for the primary, or no longer did.
  private static func role(_ change: RoleChange, _ run: Run) -> JSON {
    .object([
      ("region", .string(run.topology.name(of: change.region))),
      ("at", .number((change.at - run.start).seconds)), ("isPrimary", .bool(change.isPrimary)),
    ])
  }

  private static func fault(_ fault: FaultReport) -> JSON {
    .object([
      ("kind", .string(fault.kind)), ("text", .string(fault.text)),
      ("occurrences", .integer(Int64(fault.occurrences))),
      ("at", .number(Double(fault.at.nanoseconds) / 1e9)),
      ("until", .number(Double(fault.until.nanoseconds) / 1e9)),
      ("effect", .integer(Int64(fault.effect))), ("isLate", .bool(fault.isLate)),
      ("isPermanent", .bool(fault.isPermanent)),
    ])
  }
}

extension Validity {
  /// What came of something that was promised or expected, for people.
  var outcomeText: String {
    switch self {
    case .holds: "as expected"
    case .violated: "NOT as expected"
    case .unknown: "inconclusive"
    }
  }

  /// What came of something that was promised or expected, as JSON says it: a verdict is on what was judged.
  var outcome: String {
    switch self {
    case .holds: "as-expected"
    case .violated: "not-as-expected"
    case .unknown: "unknown"
    }
  }
}

extension JSON {
  /// Null if there was nothing to measure; "never" for what never came.
  static func figure(_ value: Double?) -> JSON {
    value.map { $0.isFinite ? .number($0) : .string("never") } ?? .null
  }
}
