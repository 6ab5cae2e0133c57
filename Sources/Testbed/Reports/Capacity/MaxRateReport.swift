// The report of `curve --max-rate` as a document, CSV and JSON.

import Analysis
import Checking
import Experiments
import Histories
import ScenarioFile
import Simulation

/// The highest request rates of a scenario's designs.
package struct MaxRateReport {
  let name: String
  let results: [MaxRate]
  let seeds: [UInt64]

  package init(name: String, _ results: [MaxRate], seeds: [UInt64]) {
    (self.name, self.results, self.seeds) = (name, results, seeds)
  }

  // MARK: The document

  /// - Parameters:
  ///   - command: The command that reproduces the report, or empty.
  ///   - hasCharts: Whether to draw the charts, which only the HTML page shows.
  package func document(command: String = "", about: String = "", hasCharts: Bool = true)
    -> Document
  {
    let shortfalls: [String] = results.compactMap(\.shortfall)
    var sections: [Document.Section] = [
      Document.Section("", .main, [table, .gap, .html(hasCharts ? latencyAgainstThroughput : "")]),
      Document.Section("", .main, [.list(remarks + shortfalls)]).ranked(1),
      Document.Section("Explanations", .detail, [.list([lead] + explanations)]),
      Document.Section(
        "CPU time of the busiest server for each request", .detail, [.table(cpuRows)]),
      Document.Section("Adding regions", .detail, [.html(hasCharts ? scalingCharts : "")]),
    ]
    sections += results.map { section($0, hasCharts: hasCharts) }
    sections.append(Document.Section("Method and limits", .detail, [.list(notes)]))
    let isExtrapolated = results.flatMap(\.estimates).contains { $0.confirmedPerSecond != nil }
    var document = Document(
      title: "\(name): highest request rate", headline: "",
      verdict: isExtrapolated || results.allSatisfy(\.fallsShort) ? .unknown : .holds, about: about,
      sections: sections,
      scope: "\(name): requests a second, \(Phrase.seeds(seeds))", command: command)
    document.conclusion = conclusion.pointing(to: "--details, --html FILE")
    document.limitLines(to: 24, designs: results.count)
    return document
  }

  private func section(_ result: MaxRate, hasCharts: Bool) -> Document.Section {
    Document.Section(
      "\(result.design.name) (\(result.requirementText))", .detail,
      [
        .list(
          result.estimates.map(\.summary)
            + [result.readsText, result.machineText].compactMap(\.self)),
        .html(hasCharts ? latencyCharts(of: result) : ""),
      ])
  }

  /// The busiest server's CPU time for each request of the whole load, at the highest rate.
  private var cpuRows: [[String]] {
    let rows = results.compactMap { result -> [String]? in
      guard let time = result.allRegions.load?.pressure.cpuPerRequest, time.total > .zero else {
        return nil
      }
      let shares = CPUCause.allCases.map {
        "\(fixed(100 * time[$0].seconds / time.total.seconds, 0)) %"
      }
      return [result.design.name, timeText(time.total.seconds)] + shares
    }
    return [["design", "total"] + CPUCause.allCases.map(\.name)] + rows
  }

  /// A fast design is no winner if it breaks a rule or loses a write, or if that is unknown.
  private var safe: [MaxRate] { results.filter(\.isSafe) }

  /// The highest of some rates among the safe designs, and the designs that have it.
  private func best(_ estimate: (MaxRate) -> MaxRate.Estimate?) -> (rate: String, names: String)? {
    let rates: [Double] = safe.map { estimate($0)?.perSecond ?? 0 }
    let leaders: [MaxRate] = zip(safe, rates).filter { $1 > 0 && $1 == rates.max() }.map(\.0)
    return leaders.first.flatMap(estimate).map {
      ($0.rateText, Phrase.list(leaders.map(\.design.name)))
    }
  }

  /// No result fails `curve`.
  private var conclusion: Conclusion {
    if let only = results.first, results.count == 1 {
      return Conclusion(nil, because: "the highest rate is \(only.allRegions.rateText)")
    }
    let condition: String = safe.count < results.count ? " without a ✗" : ""
    guard let (rate, names) = best({ $0.allRegions }) else {
      return Conclusion(nil, because: "no design was shown to sustain any load\(condition)")
    }
    let reason: String = "the highest rate\(condition) is \(rate)"
    return Conclusion(nil, because: "\(reason), by \(names)", reason)
  }

  var lead: String {
    guard results.count > 1 else { return results.map(\.sentence).joined() }
    let condition: String =
      safe.count < results.count ? " without a broken rule or a lost write" : ""
    guard let healthy = best({ $0.allRegions }) else {
      return "No design was shown to sustain any load\(condition)."
    }
    let afterLoss: String? = best { $0.afterWorstLoss }.map {
      "After the worst loss of a region it is \($0.rate), by \($0.names)."
    }
    return "The highest rate\(condition) is \(healthy.rate), by \(healthy.names). "
      + (afterLoss ?? "No such design was shown to sustain a load after the worst loss of a region.")
  }

  /// The method, and the limits that apply to these results.
  var notes: [String] {
    func names(_ isAffected: (MaxRate) -> Bool) -> String? {
      let affected = results.filter(isAffected).map(\.design.name)
      return affected.isEmpty ? nil : Phrase.list(affected)
    }
    let loads = results.compactMap { result -> String? in
      guard let load = result.realLoad else { return nil }
      let scale: Int = result.design.scenario.sampleFactor
      return MaxRate.text(load)
        + (scale == 1 ? "" : " (workload.rate times sample-factor \(grouped(scale)))")
    }
    let growth = results.flatMap(\.estimates).map(\.undetectedLagGrowth).max() ?? 0
    let notes: [String?] = [
      loads.isEmpty ? nil : "The scenario's load is \(Phrase.list(loads.distinct)).",
      "Rates are real requests per second. The resolution is 5 %."
        + (seeds.count > 1 ? " Each rate is the lowest over the seeds." : ""),
      "The columns rules and lost writes come from the scenario's own run, with its faults. With SQL, a short run at the "
        + "highest rate checks the rules too. The last column has the rate after the worst permanent loss of one region.",
      "A design sustains a rate if it meets its latency requirements, answers 99 % of the requests, "
        + "and neither latency nor replication lag keeps growing. Other requirements are not checked.",
      names { $0.afterLoss.contains { $0.lostClients > 0 && $0.perSecond ?? 0 > 0 } }.map {
        "Clients of \($0) cannot move, and are lost with their region. The remaining clients send "
          + "the whole rate."
      },
      names(\.design.scenario.autoscales).map {
        "The runs are too short for the autoscaler of \($0). Set capacity.replicas to its maximum "
          + "to test the full app tier."
      },
      names { $0.estimates.contains { $0.confirmedPerSecond != nil } }.map {
        "The estimated rates of \($0) are too high to simulate. Each is the lowest limit of the cores, disks, locks, "
          + "links, windows and app tiers, as measured in a run at a lower rate. The latencies are of that run."
      },
      names { $0.estimates.contains { $0.undetectedLagGrowth > 0.1 } }.map {
        "The runs are short compared with the replication lag of \($0). Unless a CPU causes it, they can miss a lag that "
          + "grows by less than \(timeText(growth)) a second."
      },
    ]
    return notes.compactMap { $0 }
  }

  // MARK: CSV and JSON

  /// A line for each design with all regions, and for each loss.
  package var csv: String {
    var out = CSV.line([
      "design", "lost region", "max rate (1/s)", "is lower bound", "is worst loss",
      "fails at (1/s)", "reason", "p50 (s)", "p99 (s)", "bottleneck", "commits (1/s)",
    ])
    func number(_ value: Double?) -> String { value.map { JSON.number($0).line } ?? "" }
    for result in results {
      for estimate in result.estimates {
        let isWorst =
          estimate.lostRegion != nil && estimate.lostRegion == result.afterWorstLoss?.lostRegion
        out += CSV.line([
          result.design.name, estimate.lostRegion ?? "", number(estimate.perSecond),
          "\(estimate.isLowerBound)", "\(isWorst)", number(estimate.failedTrial?.rate),
          estimate.reason, number(estimate.load?[.p50]), number(estimate.load?[.p99]),
          estimate.bottleneck?.text ?? "", number(estimate.commitsPerSecond),
        ])
      }
    }
    return out
  }

  package var json: JSON { Self.jsonResult.json(of: self) }

  static var jsonResult: JSONResult<Self> {
    JSONResult("max-rate") { json in
      json("scenario") { $0.name }
      json("seeds") { $0.seeds }
      json("resolution", "The largest relative step between the rates that are tried.") { _ in 0.05
      }
      json.list("designs", \.results) { json in
        json("name") { $0.design.name }
        json("loadPerSecond", "The real request rate. Null without a rate.") { $0.realLoad }
        json(
          "brokenRules?", "The rules that its own run broke, or with SQL one at the highest rate."
        ) {
          $0.rules.exist ? $0.rules.broken : nil
        }
        json("unknownRules?", "The invariants that could not be checked.") {
          $0.rules.exist ? $0.rules.unknown : nil
        }
        json("lostWrites?", "The acknowledged writes that its own run lost.") {
          $0.rules.ownRun[.lostAcknowledgedWrites]
        }
        json("allRegions") { $0.allRegions }
        json("afterWorstLoss") { $0.afterWorstLoss }
        json("afterLoss") { $0.afterLoss }
      }
      json("explanations?") { $0.explanations }
      json("notes") { $0.notes }
    }
  }
}

extension MaxRate {
  var estimates: [Estimate] { [allRegions] + afterLoss }

  /// The scenario's request rate times its sample factor; nil for a closed loop.
  var realLoad: Double? {
    guard case .open(let every) = design.scenario.workload.load.arrival else { return nil }
    let rate = Double(design.scenario.sampleFactor) / every.seconds
    // The interval is whole nanoseconds, so its inverse is slightly off.
    return rate < 100 ? (rate * 1e4).rounded() / 1e4 : rate.rounded()
  }

  fileprivate var machineText: String {
    let processor = design.scenario.machine.processor
    let ofSQL: [String] = SQLWork.allCases.filter { processor.sqlCosts[$0.rawValue] > 0 }.map {
      "\($0.name) \(timeText(Double(processor.sqlCosts[$0.rawValue]) / 1e9))"
    }
    let costs: String =
      (CPUCause.allCases.map { "\($0.name) \(timeText(processor.costs[$0].seconds))" } + ofSQL)
      .joined(separator: ", ")
    return "machine: \(processor.cores) \(processor.cores == 1 ? "core" : "cores"), \(costs)"
  }

  fileprivate var readsText: String? {
    allRegions.load?.pressure.readServers.map { "reads in: \($0)" }
  }

  /// "p99 <= 500 ms".
  var requirementText: String {
    Phrase.list(
      design.scenario.latencyLimits.map { "\($0.measure.name) <= \(timeText($0.seconds))" })
  }

  /// Whether a rate is unknown, 0 or below the scenario's load.
  fileprivate var fallsShort: Bool {
    estimates.contains { $0.perSecond ?? 0 == 0 || realLoad.map($0.isShort) == true }
  }

  private func lostRegions(where isIncluded: (Estimate) -> Bool) -> String? {
    let names = afterLoss.filter(isIncluded).compactMap(\.lostRegion)
    return names.isEmpty ? nil : Phrase.list(names, conjunction: "or")
  }

  /// The design's result in one sentence.
  var sentence: String {
    guard let healthy = allRegions.perSecond else {
      return "The highest rate of \(design.name) is unknown."
    }
    guard healthy > 0 else { return "\(design.name) sustains no load." }
    var text = "\(design.name) sustains \(allRegions.rateText) with all regions"
    if let fatal = lostRegions(where: { $0.perSecond == 0 }) {
      text += ", but no load after the loss of \(fatal)"
    } else if let worst = afterWorstLoss, let region = worst.lostRegion {
      text += ", and \(worst.rateText) after the worst loss (\(region))"
    }
    return text + "."
  }

  /// Says that the design cannot carry the scenario's own load.
  fileprivate var shortfall: String? {
    guard let load = realLoad else { return nil }
    let text: String = "\(design.name) cannot carry the scenario's load of \(Self.text(load))"
    guard !allRegions.isShort(of: load) else { return text + "." }
    return lostRegions { $0.isShort(of: load) }.map { "\(text) after the loss of \($0)." }
  }
}

extension MaxRate.Estimate {
  /// "all regions" or "without us-east-1".
  var state: String { lostRegion.map { "without \($0)" } ?? "all regions" }

  var rateText: String {
    guard let perSecond else { return "unknown" }
    if confirmedPerSecond != nil { return "an estimated " + MaxRate.text(perSecond) }
    return perSecond == 0 ? "no load" : (isLowerBound ? "at least " : "") + MaxRate.text(perSecond)
  }

  /// The rate of one state, and what limits it.
  fileprivate var summary: String {
    let limit: String = bottleneck.map { ", limited by \($0.text)" } ?? ""
    return "\(state): \(rateText)\(limit) (\(reason))"
  }

  /// Whether the design sustains some load, but certainly not the remaining clients' part of this one.
  fileprivate func isShort(of load: Double) -> Bool {
    let limit = confirmedPerSecond == nil ? failedTrial?.rate : perSecond.map { 1.05 * $0 }
    return !isLowerBound && limit.map { $0 <= load * (1 - lostClients) } == true
  }
}

extension MaxRate.Estimate: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("rate")
    json("lostRegion") { $0.lostRegion }
    json(
      "perSecond",
      "The highest request rate. 0 if the design sustains no load, and null if it is unknown."
    ) { $0.perSecond }
    json(
      "commitsPerSecond?",
      "The requests that succeed at that rate. The application refuses the others."
    ) { $0.commitsPerSecond }
    json("isLowerBound") { $0.isLowerBound }
    json("failsAt", "The next higher rate, if the design fails at it.") { $0.failedTrial?.rate }
    json("reason") { $0.reason }
    json("lostClients", "The share of the clients that are lost with the region.") {
      $0.lostClients
    }
    json("p50Seconds?") { $0.load?[.p50] }
    json("p99Seconds?") { $0.load?[.p99] }
    json("bottleneck?") { $0.bottleneck?.text }
    json("readsServedBy?", "A region, own region, or the number of replicas that a read uses.") {
      $0.load?.pressure.readServers
    }
    json(
      "confirmedPerSecond?",
      "If perSecond is an estimate, the highest rate that a run confirmed."
    ) { $0.confirmedPerSecond }
    for cause in CPUCause.allCases {
      json("\(cause.name)CPUSeconds?", "The busiest server's time of this kind, for each request.")
      { $0.load?.pressure.cpuPerRequest[cause].seconds }
    }
  }
}
