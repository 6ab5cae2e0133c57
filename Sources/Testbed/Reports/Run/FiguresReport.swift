// The figures of a run as text, a line each: what it served, how quickly, and what a fault cost.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

/// The part of a report that tells what was measured.
enum FiguresReport {
  static func lines(_ run: Run) -> [String] {
    let measures = run.measures
    var lines =
      throughput(measures, isSimulated: run.isSimulated) + latency(measures) + phases(measures)
    if let assumption = run.evidence.sessionAssumption {
      lines.append("  session reads \(assumption)")
    }
    if measures.data.staleness.judged > 0 {
      let age = measures.data.staleness.age
      lines.append(
        "  staleness     \(grouped(measures.data.staleness.stale)) of "
          + "\(grouped(measures.data.staleness.judged)) reads stale; p99 "
          + "\(timeText(Double(age.p99) / 1e9)), worst \(timeText(Double(age.worst) / 1e9))")
    }
    if let lag = run.value(of: .replicationLag) {
      lines.append("  replication   longest lag \(Measure.replicationLag.text(lag))")
    }
    lines += losses(run) + recovery(measures)
    if run.isSimulated {
      lines.append(
        "  network       \(grouped(measures.network.messages)) messages, \(grouped(measures.network.dropped)) "
          + "dropped, \(grouped(measures.network.bytesBetweenRegions / 1_000)) kB between regions")
    }
    for (measure, amount) in measures.added {
      lines.append(
        "  \(padded(measure.name, 13)) \(amount.map(measure.text) ?? "no data")")
    }
    return lines + (run.bill.map { BillReport.lines($0) } ?? []) + [""] + TrafficReport.lines(run)
      + RunbookReport.lines(run) + CapacityReport.lines(run)
  }

  private static func throughput(_ measures: Measures, isSimulated: Bool) -> [String] {
    let places = measures.places.map { "\($0.name) \(percentText($0.availability))" }
    return [
      "  throughput    \(fixed(measures.requests.perSecond, 1)) operations/s"
        + (isSimulated ? " simulated; " : "; ")
        + "ok \(grouped(measures.requests.ok)), fail \(grouped(measures.requests.fail)), "
        + "unknown \(grouped(measures.requests.info))"
        + (measures.requests.neverBegun > 0
          ? "; \(grouped(measures.requests.neverBegun)) arrivals never started: all clients busy"
          : ""),
      "  availability  \(percentText(measures.service.availability)) of the time ("
        + places.joined(separator: ", ")
        + "); \(percentText(measures.requests.servedShare)) of requests served",
    ]
  }

  private static func latency(_ measures: Measures) -> [String] {
    var lines = measures.latency.byFunction.map { name, latency in
      "  service time  \(padded(name, 8)) \(percentiles(latency.service))"
    }
    if let overall = measures.latency.overall, overall.isQueueing {
      // In a fault clients that wait for an answer hold up others' work; before it they are too few.
      let areFew = measures.phases.first { $0.phase == .before }?.latency?.isQueueing == true
      lines.append(
        "  response time p99 \(milliseconds(overall.response.p99)) including queueing, mostly for a free client"
          + (areFew ? ". Raise clients-per-region" : ""))
    }
    return lines
  }

  static func percentiles(_ summary: LatencySummary) -> String {
    "p50 \(milliseconds(summary.p50))  p95 \(milliseconds(summary.p95))  "
      + "p99 \(milliseconds(summary.p99))  max \(milliseconds(summary.max))"
  }

  /// Only where there are several: one alone is the run.
  private static func phases(_ measures: Measures) -> [String] {
    guard measures.phases.count > 1 else { return [] }
    return measures.phases.map { phase in
      let name = phase.phase == .during ? "during faults" : "\(phase.phase.rawValue) faults"
      let latency = phase.latency.map {
        "p50 \(milliseconds($0.service.p50))  p99 \(milliseconds($0.service.p99))"
      }
      let missing = phase.operationsPerSecond > 0 ? "latency unknown" : "no responses"
      return "  \(padded(name, 13)) \(timeText((phase.until - phase.from).seconds)): "
        + "\(fixed(phase.operationsPerSecond, 1)) operations/s, "
        + "\(percentText(phase.availability)) available, \(latency ?? missing)"
    }
  }

  private static func losses(_ run: Run) -> [String] {
    let measures = run.measures
    let rpo = measures.data.losses.isEmpty ? "" : " (RPO \(timeText(measures.data.rpoSeconds)))"
    return [
      "  lost writes   "
        + (measures.data.unknownLosses.map { "unknown: \($0)" }
          ?? "\(grouped(measures.lostAcknowledgedWrites)) acknowledged writes lost\(rpo)")
        + (measures.data.discardedWrites.flatMap { $0 > 0 ? "; \(grouped($0)) discarded" : nil }
          ?? "")
        + (measures.conflicts.map { "; \(grouped($0)) conflicts" } ?? "")
        + (measures.requests.refusedReads > 0
          ? "; \(grouped(measures.requests.refusedReads)) reads refused" : "")
    ]
  }

  private static func recovery(_ measures: Measures) -> [String] {
    guard let times = measures.recovery.times else {
      let isAsked = measures.phases.contains { $0.phase != .before }
      return isAsked
        ? ["  recovery      unknown: \(measures.recovery.unknownReason ?? "")"] : []
    }
    guard times.clients > 0 else {
      return ["  recovery      RTO 0 s: no fault blocked writes"]
    }
    guard times.first != nil else {
      return [
        "  recovery      RTO never: 0 of \(Phrase.count(times.clients, "affected client")) recovered"
      ]
    }
    func time(_ time: Duration?) -> String { timeText(time?.seconds ?? .infinity) }
    return [
      "  recovery      RTO \(time(times.most)) for 95 % of "
        + "\(Phrase.count(times.clients, "affected client")) "
        + "(first \(time(times.first)), median \(time(times.half)), "
        + "last \(time(times.last))"
        + (measures.recovery.slowestPlace.map { "; slowest \($0)" } ?? "") + ")"
    ]
  }
}
