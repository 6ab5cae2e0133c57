// The details of one run that no table of designs has: its counts, its recovery, its faults and all its metrics.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

struct RunFacts {
  private let run: Run
  private let width: Int
  private var measures: Measures { run.measures }

  init(_ run: Run, width: Int) { (self.run, self.width) = (run, width) }

  var blocks: [Document.Block] {
    let facts: [String?] = [
      run.runsCallsWhole ? "A region runs each transaction in one step." : nil, operations,
      run.evidence.sessionAssumption.map { "Session reads: \($0)." }, staleness, recovery, network,
    ]
    let lines: [String] =
      TrafficReport.lines(run) + RunbookReport.lines(run) + CapacityReport.lines(run)
    let routing: Document.Block = .figure(
      lines.flatMap { TextTable.wrapped($0, width: width) },
      "<pre class=\"wrapped\">\(lines.joined(separator: "\n"))</pre>")
    return [.gap, .list(facts.compactMap(\.self) + faults), .gap, routing] + metrics
  }

  private var operations: String {
    let requests = measures.requests
    let counts: [(count: Int, fate: String)] = [
      (requests.fail, "failed"), (requests.info, "had an unknown outcome"),
      (requests.refusedReads, "were refused reads"),
      (requests.neverBegun, "never started, because all clients were busy"),
    ]
    let others: [String] = counts.filter { $0.count > 0 }.map { "\(grouped($0.count)) \($0.fate)" }
    return "Operations: " + (["\(grouped(requests.ok)) succeeded"] + others).joined(separator: ", ")
      + "."
  }

  private var network: String? {
    guard run.isSimulated else { return nil }
    let network = measures.network
    return "Network: \(grouped(network.messages)) messages, \(grouped(network.dropped)) dropped, "
      + "\(grouped(network.bytesBetweenRegions / 1_000)) kB between regions."
  }

  private var staleness: String? {
    let reads: Staleness = measures.data.staleness
    guard reads.judged > 0 else { return nil }
    return "Staleness: \(grouped(reads.stale)) of \(grouped(reads.judged)) reads were stale; p99 "
      + "\(timeText(Double(reads.age.p99) / 1e9)), worst \(timeText(Double(reads.age.worst) / 1e9))."
  }

  /// Nil if the recovery is unknown. The list of metrics then has the reason.
  private var recovery: String? {
    guard let times = measures.recovery.times else { return nil }
    let clients: String = Phrase.count(times.clients, "affected client")
    guard times.clients > 0 else { return "Recovery: RTO 0 s: no fault blocked writes." }
    guard times.first != nil else { return "Recovery: RTO never: 0 of \(clients) recovered." }
    func time(_ time: Duration?) -> String { timeText(time?.seconds ?? .infinity) }
    let slowest: String = measures.recovery.slowestPlace.map { "; slowest \($0)" } ?? ""
    return "Recovery: RTO \(time(times.most)) for 95 % of \(clients) (first \(time(times.first)), "
      + "median \(time(times.half)), last \(time(times.last))\(slowest))."
  }

  private var faults: [String] {
    run.faults.enumerated().map { index, fault in
      let times: String = fault.occurrences > 1 ? " (\(grouped(fault.occurrences)) times)" : ""
      let effect: String =
        fault.isLate
        ? "the load ended before it took effect"
        : "took effect \(Phrase.count(fault.effect, "time"))"
      let hit: String = FaultTargets(ofFault: index, in: run).map { " on \($0.summary)" } ?? ""
      return "Fault \(fault.text)\(hit)\(times): \(effect)."
    }
  }

  /// Every metric with a value, and the reasons why others have none.
  private var metrics: [Document.Block] {
    let added: [Measure] = measures.added.map(\.measure)
    let all: [Measure] = Measure.standard + added
    let known: [Measure] = all.filter { measures.amount(of: $0) != nil || added.contains($0) }
    let rows: [[String]] = known.map { measure in
      [measure.name, measures.amount(of: measure).map { measure.text($0) } ?? "no data"]
    }
    let unknown: [(name: String, reason: String)] = all.compactMap { measure in
      guard measures.amount(of: measure) == nil else { return nil }
      return measures.unknownReason(of: measure).map { (measure.name, $0) }
    }
    let reasons: [String] = unknown.grouped(by: \.reason).map {
      "Unknown: \(Phrase.list($0.map(\.name))): \($0[0].reason)."
    }
    return [.table([["metric", "value"]] + rows), .list(reasons), .html(.definitions(of: known))]
  }
}
