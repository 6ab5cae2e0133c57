// The tables of a run's page.

import Analysis
import Checking
import Histories
import ScenarioFile
import Simulation

/// Tables of the runs of one seed.
struct RunTables {
  let runs: [Run]

  /// A row for each requirement, and a column for each design.
  var requirements: Markup {
    let results = runs.map(\.requirementResults)
    let rows = results.joined().map(\.text).distinct.map { text -> [Markup] in
      [.unbroken(text)]
        + results.map { own -> Markup in
          guard let result = own.first(where: { $0.text == text }) else { return "-" }
          return .requirement(result.verdict) + .small(result.detail)
            + .small(result.finding.evidence?.text)
        }
    }
    return .table(["requirement"] + runs.map(\.designName), rows: rows)
  }

  // MARK: Latency

  var percentiles: Markup {
    let rows = runs.flatMap { run in
      run.measures.latency.byFunction.map { name, latency -> [String] in
        let service = latency.service
        let times = [service.p50, service.p95, service.p99, service.max, latency.response.p99]
        return [run.designName, name, grouped(service.count)] + times.map(milliseconds)
      }
    }
    let head = ["design", "operation", "count", "p50", "p95", "p99", "max", "p99 with queueing"]
    return rows.isEmpty
      ? ""
      : .paragraph(
        "These tables count successful operations only, so their latency can fall while distant "
          + "clients time out. Queueing is the time that an operation waited for a free client.")
        + .numbers(.table(head, text: rows))
  }

  var phases: Markup {
    let rows = runs.filter { $0.measures.phases.count > 1 }.flatMap { run in
      run.measures.phases.map { phase -> [String] in
        [
          run.designName, "\(phase.phase.rawValue) faults",
          timeText((phase.until - phase.from).seconds),
          Measure.throughput.text(phase.operationsPerSecond), percentText(phase.availability),
        ] + Self.cells(phase.latency)
      }
    }
    let head = ["design", "phase", "length", "throughput", "availability", "p50", "p99"]
    return .details("Before, during and after the faults", .numbers(.table(head, text: rows)))
  }

  var locations: Markup {
    let rows = runs.flatMap { run in
      run.measures.places.map { place -> [String] in
        [run.designName, place.name, grouped(place.clients), percentText(place.availability)]
          + Self.cells(place.latency)
      }
    }
    let head = ["design", "client location", "clients", "availability", "p50", "p99"]
    return .details("By client location", .numbers(.table(head, text: rows)))
  }

  private static func cells(_ latency: LatencyFigures?) -> [String] {
    latency.map { [milliseconds($0.service.p50), milliseconds($0.service.p99)] } ?? ["-", "-"]
  }

  // MARK: Cost

  var costs: Markup {
    let bills = runs.compactMap { run in run.bill.map { (name: run.designName, bill: $0) } }
    let rows = bills.map { name, bill -> [String] in
      [
        name, moneyText(bill.monthly), bill.perMillionOperations.map(moneyText) ?? "-",
        bill.incident.map { Self.signed($0.extra) } ?? "-",
        bill.isComplete ? "none" : grouped(bill.unpriced.count),
      ]
    }
    let head = [
      "design", "per month", "per million operations", "extra cost of the faults", "unpriced items",
    ]
    let items = bills.map { name, bill -> Markup in
      bills.count == 1 ? Self.items(of: bill) : .details("Items of \(name)", Self.items(of: bill))
    }
    return .numbers(.table(head, text: rows)) + items.joined()
  }

  private static func items(of bill: Bill) -> Markup {
    let rows = bill.items.map { item -> [Markup] in
      let price = item.price.map { "\(exactMoneyText($0.dollars)) per \($0.unit)" }
      let source = item.price.map { $0.date.isEmpty ? $0.source : "\($0.source), \($0.date)" }
      return [
        "\(item.name)", .unbroken("\(quantity(item.quantity)) \(item.unit)"), "\(price ?? "-")",
        .unbroken(item.dollars.map(moneyText) ?? "not priced"), "\(source ?? "")",
      ]
    }
    let changed = (bill.incident?.items ?? []).filter { abs($0.dollars ?? 0) >= 0.005 }
    let extra = changed.map { item -> [String] in
      let amount = (item.quantity < 0 ? "-" : "+") + quantity(abs(item.quantity))
      return [item.name, "\(amount) \(item.unit)", signed(item.dollars ?? 0)]
    }
    let scale = bill.scale == 1 ? "" : " and multiplied by \(grouped(bill.scale))"
    let basis =
      bill.basis == .beforeFaults && bill.incident != nil
      ? "before the first fault" : "of the whole run"
    return .paragraph(
      "The usage \(basis) is extrapolated to a month\(scale)."
        + (bill.provider.map { " The provider is \($0.rawValue)." } ?? ""))
      + .table(["item", "quantity", "unit price", "per month", "price source"], rows: rows)
      + .table(["item", "extra usage during the faults", "extra cost"], text: extra)
  }

  private static func signed(_ dollars: Double) -> String {
    (dollars < 0 ? "-" : "+") + moneyText(abs(dollars))
  }

  private static func quantity(_ value: Double) -> String {
    value >= 100 ? grouped(Int(value.rounded())) : fixed(value, value < 1 ? 3 : 2)
  }

  // MARK: One design

  static func metrics(of run: Run) -> Markup {
    let measures = run.measures
    let rows = (Measure.standard + measures.added.map(\.measure)).compactMap {
      measure -> [Markup]? in
      let unknown = measures.unknownReason(of: measure).map { "Unknown: \($0)" }
      guard let value = measures.amount(of: measure).map({ measure.text($0) }) else {
        return unknown.map { ["\(measure.name)", "-", "\($0)"] }
      }
      return ["\(measure.name)", .unbroken(value), "\(measure.definition)"]
    }
    return .paragraph(
      "Operations: \(grouped(measures.requests.ok)) succeeded, \(grouped(measures.requests.fail)) failed, "
        + "\(grouped(measures.requests.info)) had an unknown outcome, "
        + "\(grouped(measures.requests.neverBegun)) never started. "
        + "Network: \(grouped(measures.network.messages)) messages, \(grouped(measures.network.dropped)) dropped, "
        + "\(grouped(measures.network.bytesBetweenRegions / 1_000)) kB between regions.")
      + .table(["metric", "value", "definition"], rows: rows)
  }
}
