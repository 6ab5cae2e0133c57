// Dollars a month. A normal month is priced, so the run's rates before its first fault are extrapolated to 730
// hours and to the real load; what the faults cost is told apart, by what was used from the first of them on beyond
// those rates. What the design uses and nobody has priced is listed, and the bill is then not whole.

import ScenarioFile
import Simulation
import Support
import Traffic

/// What a system like the one in a run would cost, in US dollars.
///
///     if let bill = run.bill { print(bill.monthly, bill.items.map { ($0.name, $0.dollars) }) }
public struct Bill: Sendable {
  /// One thing that is paid for.
  public struct Item: Sendable {
    package let kind: Kind
    /// "egress us-east-1 -> eu-west-1".
    public let name: String
    /// How much of it: a month, or in an incident more than usual.
    public let quantity: Double
    /// What `quantity` counts: "GB", "million", "instance hours".
    public let unit: String
    /// Nil: it is not priced.
    package let price: Price?
    /// For an item that cannot be counted, how to complete the bill.
    var advice: String?
    /// Whether the quantity rests on an assumption that the scenario could replace.
    package internal(set) var isEstimate: Bool = false
    /// Whether it is the estimated size of a database, and whether no smaller one is sold.
    package internal(set) var isEstimatedSize: Bool = false
    var isSmallest: Bool = false
    /// The share of its dollars by which it may be off in the same way in every design, such as for a borrowed price.
    var sharedError: Double = 0
    /// The share by which it may be off by chance. It is 0 unless the item is metered.
    var samplingError: Double = 0

    /// Dollars; nil if it is not priced.
    public var dollars: Double? { price.map { quantity * $0.dollars } }
  }

  /// What was used from the first fault on, beyond what as long a time before it would have used.
  package struct Incident: Sendable {
    /// From the first fault until clients stopped, in simulated seconds.
    package let seconds: Double
    /// Below zero where less was used, since less was served.
    package let items: [Item]
    /// Dollars, of what is priced.
    package var extra: Double { items.reduce(0) { $0 + ($1.dollars ?? 0) } }
  }

  /// Which part of the run was extrapolated.
  package enum Basis: String, Sendable {
    /// The time before the first fault; the whole load if there were no faults.
    case beforeFaults = "before-the-first-fault"
    /// The whole load, faults included, since nothing was answered before the first.
    case wholeRun = "whole-run"
  }

  /// The cloud whose list prices apply; nil if only own prices do.
  package let provider: Cloud?
  package let scale: Int
  package let basis: Basis
  /// What is paid for in a month.
  public let items: [Item]

  /// Operations a month.
  package let operations: Double
  /// Nil without faults.
  package let incident: Incident?
  /// The load that is priced, in operations per second of the real system. Nil if the workload has no rate.
  package let offeredRate: Double?
  /// The inputs, for pricing another load.
  @Indirect private var inputs: (plan: CostPlan, steady: Meter, faulty: Meter?, prices: PriceTable)

  /// The hours of a month, as providers reckon.
  package static let hoursAMonth = 730.0

  /// Dollars a month, of what is priced.
  public var monthly: Double { items.reduce(0) { $0 + ($1.dollars ?? 0) } }
  /// The dollars by which `monthly` may be off.
  package var error: Double {
    items.reduce(0) { $0 + ($1.dollars ?? 0) * ($1.sharedError + $1.samplingError) }
  }
  /// What has no price: the sum is short of it.
  package var unpriced: [Item] { items.filter { $0.price == nil } }
  /// Whether all that the design uses has a price.
  public var isComplete: Bool { unpriced.isEmpty }
  /// Dollars for a million answered operations, of what is priced; nil if none was.
  package var perMillionOperations: Double? {
    operations > 0 ? monthly / operations * 1e6 : nil
  }

  /// Prices a run.
  ///
  /// - Parameters:
  ///   - steady: What was used before the first fault.
  ///   - faulty: What was used from then on; nil without faults.
  package init(_ plan: CostPlan, _ steady: Meter, faulty: Meter? = nil) {
    self.init(plan, steady, faulty, .list)
  }

  init(_ plan: CostPlan, _ steady: Meter, _ faulty: Meter? = nil, _ prices: PriceTable) {
    provider = plan.provider
    scale = steady.sampleFactor
    // A month is no multiple of a handful of operations.
    let isEnough = steady.operations >= 10
    let usual = isEnough ? steady : faulty ?? steady
    basis = isEnough || faulty == nil ? .beforeFaults : .wholeRun
    let hours = usual.seconds / 3_600
    let month = BillLines(
      plan, usual.atRealLoad, prices, times: Bill.hoursAMonth / max(1e-12, hours),
      load: usual.load?.factor ?? 1)
    items =
      Self.withErrors(metered: month.used, fixed: month.standing + month.own, usual)
      + [usual.load?.gap].compactMap(\.self)
    operations = Double(usual.operations) * month.scaled
    offeredRate = usual.load?.offeredRate.map { $0 * Double(steady.sampleFactor) }
    inputs = (plan, steady, faulty, prices)
    if let faulty, basis == .beforeFaults {
      let asUsual = BillLines(
        plan, steady, prices, times: faulty.seconds / max(1e-9, steady.seconds))
      incident = Incident(
        seconds: faulty.seconds,
        items: Self.difference(BillLines(plan, faulty, prices, times: 1).used, asUsual.used))
    } else {
      incident = nil
    }
  }

  private static let errorOfEstimate: Double = 0.5

  /// Returns the items with their errors. docs/decide-reference.md gives the reason for each share.
  private static func withErrors(metered: [Item], fixed: [Item], _ meter: Meter) -> [Item] {
    func marked(_ item: Item, shared: Double, sampling: Double) -> Item {
      var item = item
      let borrowed = item.price?.borrowedFrom == nil ? 0 : 0.2
      item.sharedError = 0.01 + shared + borrowed + (item.isEstimate ? errorOfEstimate : 0)
      item.samplingError = sampling
      return item
    }
    let count = meter.writes > 0 ? min(meter.writes, meter.operations) : meter.operations
    let sampling = 2 / Double(max(4, count)).squareRoot()
    let ofBytes = meter.recordBytes == nil ? 1 : 0.07
    return metered.map { marked($0, shared: $0.unit == "GB" ? ofBytes : 0, sampling: sampling) }
      + fixed.map { marked($0, shared: 0, sampling: 0) }
  }

  /// Whether the difference between two bills is within its own error. The error of what both bills have cancels.
  package func ties(with other: Bill) -> Bool {
    func group(_ item: Item) -> String { "\(item.kind.title) \(item.unit) \(item.sharedError)" }
    let error = (items + other.items).map(group).distinct.reduce(0.0) { error, name in
      let sides = [items, other.items].map { $0.filter { group($0) == name } }
      let dollars = sides.map { $0.compactMap(\.dollars).reduce(0, +) }
      let difference = abs(dollars[0] - dollars[1])
      // Only a smaller size would bring the higher bill nearer.
      let higher: [Item] = sides[monthly > other.monthly ? 0 : 1]
      let isAtFloor: Bool =
        !higher.isEmpty && higher.allSatisfy(\.isSmallest) && sides.contains(where: \.isEmpty)
      let shared =
        difference
        * ((sides.joined().first?.sharedError ?? 0) - (isAtFloor ? Self.errorOfEstimate : 0))
      let sampling = sides.joined().map(\.samplingError).max() ?? 0
      // Details of a protocol, such as its heartbeats, are not modelled closely enough to decide.
      let chance =
        sampling == 0
        ? 0 : sampling * max(dollars[0], dollars[1]) + 0.01 * min(monthly, other.monthly)
      return error + min(difference, shared + chance)
    }
    return abs(monthly - other.monthly) <= error + 0.005
  }

  /// Returns the bills of the designs of one comparison, with every closed loop priced at the highest load among them.
  ///
  /// A closed loop offers a load for each client, so a design with more regions would otherwise pay for more operations. An open
  /// loop keeps the rate that its scenario states.
  package static func atCommonLoad(_ bills: [Bill?]) -> [Bill?] {
    let common = bills.compactMap { $0?.inputs.steady.load?.offeredRate }.max()
    return bills.map { bill in
      guard var inputs = bill?.inputs, inputs.steady.load?.isClosedLoop == true else { return bill }
      inputs.steady.load?.offeredRate = common
      inputs.faulty?.load?.offeredRate = common
      return Bill(inputs.plan, inputs.steady, inputs.faulty, inputs.prices)
    }
  }

  /// What there is more of, line by line.
  private static func difference(_ items: [Item], _ usual: [Item]) -> [Item] {
    let names =
      items.map(\.name)
      + usual.map(\.name).filter { name in
        !items.contains { $0.name == name }
      }
    return names.compactMap { name in
      let (now, before) = (items.first { $0.name == name }, usual.first { $0.name == name })
      guard let line = now ?? before else { return nil }
      return Item(
        kind: line.kind, name: name, quantity: (now?.quantity ?? 0) - (before?.quantity ?? 0),
        unit: line.unit,
        price: line.price)
    }
  }
}

extension Bill {
  /// Names the items without a price, and how to add them.
  package var gaps: String {
    func advice(for item: Item) -> String { item.advice ?? "add each to prices: in cost:" }
    let groups: [String] = unpriced.map(advice).distinct.map { text in
      let names: [String] = unpriced.filter { advice(for: $0) == text }.map(\.name).distinct
      return "\(names.joined(separator: ", ")) (\(text))"
    }
    return "not priced: " + groups.joined(separator: "; ")
  }
}

extension Bill.Item {
  /// Returns an item that cannot be counted, so that no price would help. Reports show the advice after the unit.
  static func uncounted(
    _ kind: Kind, _ suffix: String? = nil, unit: String, advice: String?, quantity: Double = 0
  )
    -> Self
  {
    let text: String = [unit, advice].compactMap(\.self).joined(separator: "; ")
    return Bill.Item(
      kind: kind, name: kind.itemName(suffix), quantity: quantity, unit: text, price: nil,
      advice: advice)
  }
}
