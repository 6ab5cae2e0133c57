// The tables that compare the runs of one seed: their metrics, latencies and costs.

import Analysis
import Histories
import ScenarioFile
import Simulation

struct RunTopics {
  private let runs: [Run]
  private let width: Int

  init(_ runs: [Run], width: Int) { (self.runs, self.width) = (runs, width) }

  var sections: [Document.Section] {
    let onThroughput: String =
      "The clients set the throughput. To find a design's capacity, use splitbrain curve --max-rate."
    return [
      .init(
        "Metrics", .detail, [.table(SideBySide.rows(runs, width: width)), .note(onThroughput)]),
      .init("Latency", .detail, latencies),
      .init("Before, during and after the faults", .detail, [phases]),
      .init("By client location", .detail, [locations]), .init("Cost", .detail, costs),
    ]
  }

  /// Returns a table with some rows for each design. The only design has no column.
  private func table(_ head: [String], rows: (Run) -> [[String]]) -> Document.Block {
    guard runs.count > 1 else { return .table([head] + runs.flatMap(rows)) }
    return .table(
      [["design"] + head] + runs.flatMap { run in rows(run).map { [run.designName] + $0 } })
  }

  private var latencies: [Document.Block] {
    let head: [String] = ["operation", "count", "p50", "p95", "p99", "max", "p99 with queueing"]
    let percentiles: Document.Block = table(head) { run in
      run.measures.latency.byFunction.map { name, latency -> [String] in
        let service: LatencySummary = latency.service
        let times = [service.p50, service.p95, service.p99, service.max, latency.response.p99]
        return [name, grouped(service.count)] + times.map(milliseconds)
      }
    }
    // In a fault, clients that wait for an answer hold up the work of others. Before it, they are too few.
    let lacksClients: Bool = runs.contains {
      $0.measures.phases.first { $0.phase == .before }?.latency?.isQueueing == true
    }
    let note: String =
      "Only answered operations count, so latency can fall while distant clients time out. "
      + "Queueing is the wait for a free client."
      + (lacksClients ? " Raise clients-per-region." : "")
    return percentiles.isEmpty ? [] : [percentiles, .note(note)]
  }

  private var phases: Document.Block {
    table(["phase", "length", "throughput", "availability", "p50", "p99"]) { run in
      guard run.measures.phases.count > 1 else { return [] }
      return run.measures.phases.map { phase -> [String] in
        [
          phase.phase.rawValue, timeText((phase.until - phase.from).seconds),
          Measure.throughput.text(phase.operationsPerSecond), percentText(phase.availability),
        ] + Self.cells(phase.latency)
      }
    }
  }

  private var locations: Document.Block {
    table(["location", "clients", "available", "downtime", "at worst", "p50", "p99"]) { run in
      run.measures.places.map { place -> [String] in
        [
          place.name, grouped(place.clients), percentText(place.availability),
          timeText(place.errorSeconds), timeText(place.worstErrorSeconds),
        ] + Self.cells(place.latency)
      }
    }
  }

  private static func cells(_ latency: LatencyFigures?) -> [String] {
    latency.map { [milliseconds($0.service.p50), milliseconds($0.service.p99)] } ?? ["-", "-"]
  }

  private var costs: [Document.Block] {
    runs.compactMap { run in run.bill.map { .group(run.designName, BillReport.blocks($0)) } }
  }
}

func milliseconds(_ value: Double) -> String { timeText(value / 1_000) }
