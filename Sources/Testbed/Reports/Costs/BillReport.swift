// A bill: what would be paid for each month, item by item, each price with where it is from; and what the
// run's faults would have cost besides.

import Analysis
import Histories
import ScenarioFile

/// Dollars a month, as text and JSON.
package enum BillReport {
  /// The total, the items, and the extra cost of the faults.
  static func blocks(_ bill: Bill) -> [Document.Block] {
    let million = bill.perMillionOperations.map { ", \(moneyText($0)) per million operations" }
    let short = bill.isComplete ? "" : " (incomplete: some items have no price)"
    let basis: String =
      "\(bill.provider?.rawValue ?? "own") prices, \(grouped(bill.scale)) × \(basis(bill))"
      + (load(of: bill).map { ", priced for \($0)" } ?? "")
    return [
      .paragraph("\(moneyText(bill.monthly)) a month\(short)\(million ?? "")"), .paragraph(basis),
      items(of: bill),
    ] + incident(bill)
  }

  static func items(of bill: Bill) -> Document.Block {
    .table([["item", "quantity", "unit price", "a month", "source"]] + bill.items.map(cells))
  }

  /// Returns the name, quantity, unit price, monthly cost and price source of an item.
  static func cells(of item: Bill.Item) -> [String] {
    let each: String? = item.price.map { "\(exactMoneyText($0.dollars)) per \($0.unit)" }
    let sum: String? = item.dollars.map(moneyText)
    let quantity = "\(amount(item.quantity)) \(item.unit)"
    let notes = [
      item.isEstimate ? "estimated quantity" : nil,
      item.price?.borrowedFrom.map { "price of \($0)" }, item.price.map(source),
    ]
    let origin = notes.compactMap(\.self).joined(separator: "; ")
    return [item.name, quantity, each ?? "", sum ?? "NOT PRICED", origin]
  }

  /// Returns the load that a bill prices, such as "20,000 operations/s".
  static func load(of bill: Bill) -> String? {
    bill.offeredRate.map { "\(amount($0)) operations/s" }
  }

  /// Returns the source of a price with its date.
  static func source(_ price: Price) -> String {
    price.date.isEmpty ? price.source : "\(price.source), \(price.date)"
  }

  private static func basis(_ bill: Bill) -> String {
    switch bill.basis {
    case .beforeFaults:
      bill.incident == nil ? "the simulated load" : "the load before the first fault"
    case .wholeRun:
      "the load of the whole run (too few operations before the first fault)"
    }
  }

  /// What the faults cost besides.
  private static func incident(_ bill: Bill) -> [Document.Block] {
    guard let incident = bill.incident else { return [] }
    let changed = incident.items.filter { abs($0.dollars ?? 0) >= 0.005 }
    let cells = changed.map { item in
      [item.name, "\(signed(item.quantity)) \(item.unit)", item.dollars.map(dollars) ?? ""]
    }
    return [
      .paragraph(
        "this incident: \(dollars(incident.extra)) in the \(timeText(incident.seconds)) after the first fault"
      ), .table([["item", "extra usage", "extra cost"]] + cells),
    ]
  }

  private static func dollars(_ amount: Double) -> String {
    (amount < 0 ? "-" : "+") + moneyText(abs(amount))
  }

  private static func signed(_ value: Double) -> String {
    "\(value < 0 ? "-" : "+")\(amount(abs(value)))"
  }

  private static func amount(_ value: Double) -> String {
    value >= 100 ? grouped(Int(value.rounded())) : fixed(value, value < 0.9995 ? 3 : 2)
  }
}

extension Bill: JSONObject {
  package static func declare(_ json: JSONFields<Self>) {
    json.define("bill")
    json("provider") { $0.provider?.rawValue ?? "none" }
    json("scale") { $0.scale }
    json("currency") { _ in "USD" }
    json("basis") { $0.basis.rawValue }
    json("perMonth") { $0.monthly }
    json("error?", "The dollars by which perMonth may be off.") { $0.error }
    json("perMillionOperations") { $0.perMillionOperations }
    json("operationsPerSecond") { $0.offeredRate }
    json("isWhole", "Whether everything that is billed has a price.") { $0.isComplete }
    json.list("items", \.items) { item($0, sum: "perMonth?") }
    json.list("notPriced", \.unpriced) { json in
      json("name") { $0.name }
      json("quantity") { $0.quantity }
      json("unit") { $0.unit }
    }
    json.optional("incident", \.incident) { json in
      json("seconds") { $0.seconds }
      json("extra") { $0.extra }
      json.list("items", \.items) { item($0, sum: "extra?") }
    }
  }

  private static func item(_ json: JSONFields<Item>, sum: String) {
    json.define("bill-item")
    json("name") { $0.name }
    json("quantity") { $0.quantity }
    json("unit") { $0.unit }
    json("price") { $0.price?.dollars }
    for key in ["perMonth?", "extra?"] {
      json.include({ key == sum ? $0 : nil }, fields: { json in json(key) { $0.dollars } })
    }
    json("source") { $0.price?.source }
    json("date") { $0.price.flatMap { $0.date.isEmpty ? nil : $0.date } }
    json("borrowedFrom?", "The region whose price is used, if it is another.") {
      $0.price?.borrowedFrom
    }
    json("isEstimate?", "Whether the quantity rests on an assumption.") { $0.isEstimate }
  }
}
