// A bill: what would be paid for each month, item by item, each price with where it is from; and what the
// run's faults would have cost besides.

import Analysis
import Histories
import ScenarioFile

/// Dollars a month, as text and JSON.
package enum BillReport {
  /// Lines of a run's report.
  static func lines(_ bill: Bill) -> [String] {
    let cells = bill.items.map(Self.cells)
    let million = bill.perMillionOperations.map { ", \(moneyText($0)) per million operations" }
    let short = bill.isWhole ? "" : " (incomplete: some items have no price)"
    var head = [
      "  cost          \(moneyText(bill.monthly)) a month\(short)\(million ?? "")",
      "      \(bill.provider.rawValue) prices, \(grouped(bill.scale)) × \(basis(bill))",
    ]
    if let load = load(of: bill) { head.append("      priced for \(load)") }
    let table: [String] = TextTable.lines(cells).map { "      \($0)" }
    return head + table + incident(bill)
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
  private static func incident(_ bill: Bill) -> [String] {
    guard let incident = bill.incident else { return [] }
    let changed = incident.items.filter { abs($0.dollars ?? 0) >= 0.005 }
    let cells = changed.map { item in
      [item.name, "\(signed(item.quantity)) \(item.unit)", item.dollars.map(dollars) ?? ""]
    }
    return [
      "      this incident: \(dollars(incident.extra)) in the \(timeText(incident.seconds)) "
        + "after the first fault"
    ] + TextTable.lines(cells).map { "        \($0)" }
  }

  private static func dollars(_ amount: Double) -> String {
    (amount < 0 ? "-" : "+") + moneyText(abs(amount))
  }

  private static func signed(_ value: Double) -> String {
    "\(value < 0 ? "-" : "+")\(amount(abs(value)))"
  }

  /// The bill as an object.
  package static func object(_ bill: Bill) -> JSON {
    .object([
      ("provider", .string(bill.provider.rawValue)), ("scale", .integer(Int64(bill.scale))),
      ("currency", .string("USD")), ("basis", .string(bill.basis.rawValue)),
      ("perMonth", .number(bill.monthly)), ("error", .number(bill.error)),
      ("perMillionOperations", bill.perMillionOperations.map { .number($0) } ?? .null),
      ("operationsPerSecond", bill.offeredRate.map { .number($0) } ?? .null),
      ("isWhole", .bool(bill.isWhole)),
      ("items", .array(bill.items.map { object($0, "perMonth") })),
      (
        "notPriced",
        .array(
          bill.unpriced.map {
            .object([
              ("name", .string($0.name)), ("quantity", .number($0.quantity)),
              ("unit", .string($0.unit)),
            ])
          })
      ),
      (
        "incident",
        bill.incident.map { incident in
          .object([
            ("seconds", .number(incident.seconds)), ("extra", .number(incident.extra)),
            ("items", .array(incident.items.map { object($0, "extra") })),
          ])
        } ?? .null
      ),
    ])
  }

  private static func object(_ item: Bill.Item, _ sum: String) -> JSON {
    .object([
      ("name", .string(item.name)), ("quantity", .number(item.quantity)),
      ("unit", .string(item.unit)), ("price", item.price.map { .number($0.dollars) } ?? .null),
      (sum, item.dollars.map { .number($0) } ?? .null),
      ("source", item.price.map { .string($0.source) } ?? .null),
      ("date", item.price.map { $0.date.isEmpty ? .null : .string($0.date) } ?? .null),
      ("borrowedFrom", item.price?.borrowedFrom.map { .string($0) } ?? .null),
      ("isEstimate", .bool(item.isEstimate)),
    ])
  }

  private static func amount(_ value: Double) -> String {
    value >= 100 ? grouped(Int(value.rounded())) : fixed(value, value < 0.9995 ? 3 : 2)
  }
}
