// The lines of a bill for the database: requests, throughput, capacity and storage.

import ScenarioFile
import Simulation

extension BillLines {
  /// The operations per second that one vCPU is assumed to serve. No vendor states this.
  static let operationsPerVCPU: Double = 500
  /// The share of a node's stated peak rate that a deployment is assumed to use.
  private static let nodeUtilisation: Double = 0.5

  /// Whether an own item whose name starts with `database` replaces the list prices.
  private var hasOwnDatabasePrice: Bool {
    own.contains { $0.name.lowercased().hasPrefix("database") }
  }

  /// Whether the product charges for an item, and no own price replaces that charge.
  private func charges(_ item: PriceTable.Item) -> Bool {
    prices.sells(item, of: plan.pricing.product)
      && !(plan.database == .managed && hasOwnDatabasePrice)
  }

  private func listPrice(_ item: PriceTable.Item, in location: String) -> Price? {
    guard let provider = plan.provider, plan.database == .selfHosted || plan.pricing.product != nil
    else { return nil }
    let product: String? = plan.database == .selfHosted ? nil : plan.pricing.product
    return prices.regional(item, provider, product: product, in: Zones.cloudRegion(of: location))
  }

  /// Returns the location and the list price of an item that each replica pays for. A global price has no
  /// location. It covers only the voting regions, so a read-only replica beside them has no list price.
  private func perReplica(_ item: PriceTable.Item, in locations: [String])
    -> [(location: String?, price: Price?)]
  {
    guard plan.pricing.isGlobal else {
      return locations.map { ($0, listPrice(item, in: $0)) }
    }
    return locations.prefix(1).map { (nil, listPrice(item, in: $0)) }
      + meter.readOnly.map(location).distinct.map { ($0, nil) }
  }

  /// Converts a count of the meter into a rate of the real system.
  private func perSecond(_ count: Double) -> Double {
    count * scaled / times / max(1e-9, meter.seconds)
  }

  /// Returns the product's units for some requests.
  private func units(_ requests: [(footprint: Footprint, count: Int)]) -> (
    read: Double, write: Double
  ) {
    let rule: RequestUnits = plan.pricing.units
    return requests.reduce((0, 0)) { sum, group in
      let each = rule.count(group.footprint, recordBytes: meter.recordBytes)
      return (sum.0 + each.read * Double(group.count), sum.1 + each.write * Double(group.count))
    }
  }

  /// The read units of each location.
  private var readUnits: [(location: String, units: Double)] {
    meter.services.map { location($0.region) }.distinct.map { name in
      (name, units(meter.services.filter { location($0.region) == name }.flatMap(\.requests)).read)
    }
  }

  /// The read units of the busiest region, in normal operation or after the loss of another one.
  private var busiestReadUnits: Double {
    let all: [Double] = readUnits.map(\.units)
    return max(all.max() ?? 0, all.reduce(0, +) * meter.survivorShare)
  }

  private var requestCount: Double { Double(meter.requests.reduce(0) { $0 + $1.count }) }

  private func requestLine(
    _ kind: Bill.Item.Kind, _ suffix: String?, _ units: Double, _ price: Price?
  ) -> Bill.Item {
    item(kind, suffix, units * scaled / 1e6, "million units", price)
  }

  /// Reads and writes that are sold one by one.
  var requests: [Bill.Item] {
    let reads: [Bill.Item] = readUnits.filter { $0.units > 0 && charges(.readUnits) }.map {
      requestLine(.reads, $0.location, $0.units, listPrice(.readUnits, in: $0.location))
    }
    return reads + writes + overhead
  }

  private var writes: [Bill.Item] {
    guard charges(.writeUnits), let ownRegion = replicas.first else { return [] }
    let count: Double = units(meter.requests).write
    let copies: Int
    switch plan.pricing.writePayers {
    case .eachRegion:
      return replicas.map {
        requestLine(.replicatedWrites, $0, count, listPrice(.writeUnits, in: $0))
      }
    case .once: copies = 1
    case .allCopies: copies = replicas.count
    case .remoteCopies: copies = replicas.count - 1
    }
    guard copies > 0 else { return [] }
    return [requestLine(.writes, nil, count, listPrice(.writeUnits, in: ownRegion)?.times(copies))]
  }

  /// The work of each request apart from its records, such as its CPU time.
  private var overhead: [Bill.Item] {
    let each: RequestUnits.Pair = plan.pricing.units.overhead
    guard each.read != nil || each.write != nil, charges(.requestUnits),
      let ownRegion = replicas.first
    else { return [] }
    let writes = Double(meter.writes)
    var line: Bill.Item = requestLine(
      .database, "requests",
      (requestCount - writes) * (each.read ?? 0) + writes * (each.write ?? 0),
      listPrice(.requestUnits, in: ownRegion))
    line.isEstimate = true
    return [line]
  }

  /// Provisioned throughput. Every region has that of the busiest one.
  var throughput: [Bill.Item] {
    guard let (step, minimum) = plan.pricing.provisioned, let product = plan.pricing.product
    else { return [] }
    let several = plan.writeRegions.map { $0 == .several } ?? meter.writesEverywhere
    let single = meter.spansZones ? "one write region with zones" : "one write region"
    let tariff: String = "\(product) \(several ? "several write regions" : single)"
    let rule: RequestUnits = plan.pricing.units
    let reads: Double = busiestReadUnits
    let isStated: Bool =
      (reads == 0 || rule.areStated.read) && (meter.writes == 0 || rule.areStated.write)
    let needed: Double = max(Double(minimum), perSecond(reads + units(meter.requests).write))
    let steps: Double = (needed / Double(step) - 1e-9).rounded(.up)
    return meter.regions.map(location).distinct.map { region in
      guard isStated else {
        return .uncounted(
          .throughput, region, unit: "operations/s", advice: "set request-units: in cost:",
          quantity: perSecond(requestCount))
      }
      let price: Price? = plan.provider.flatMap {
        prices.regional(.requestUnits, $0, product: tariff, in: Zones.cloudRegion(of: region))
      }
      var line = item(.throughput, region, steps * Bill.hoursAMonth, "\(step) RU/s hours", price)
      line.isEstimate = rule.isWriteEstimated && meter.writes > 0
      return line
    }
  }

  /// No price applies to a design that the vendor does not offer.
  var unoffered: [Bill.Item] {
    meter.isOutsideProduct
      ? [.uncounted(.database, unit: "of a design that the vendor does not offer", advice: nil)]
      : []
  }

  /// The servers of a self-hosted database. Without `compute`, that item already leaves the bill incomplete.
  var servers: [Bill.Item] {
    guard plan.database == .selfHosted, !hasOwnDatabasePrice, plan.databaseSize != 0,
      let compute = plan.compute
    else { return [] }
    return meter.regions.filter { !plan.backupRegions.contains($0) }.map { node in
      var line = item(
        .database, "server \(node)", (plan.databaseSize ?? 1) * Bill.hoursAMonth, "instance hours",
        item(.compute, node, 1, "", compute.price).price)
      line.isEstimate = plan.databaseSize == nil
      return line
    }
  }

  /// The instances or nodes of a managed product.
  var capacity: [Bill.Item] {
    guard plan.database == .managed, !hasOwnDatabasePrice else { return [] }
    guard charges(.capacity) else {
      let advice: String = "add item: database to prices: in cost:"
      return charges(.writeUnits)
        ? [] : [.uncounted(.database, unit: "instances or requests", advice: advice)]
    }
    let running: [String] = replicas.filter { !plan.backupRegions.map(location).contains($0) }
    let lines = perReplica(.capacity, in: running)
    let unit: String = lines.first?.price?.unit ?? "hour"
    let hours: Double = (plan.databaseSize ?? estimatedSize) * Bill.hoursAMonth
    return lines.map { location, price in
      let suffix: String = location.map { "capacity \($0)" } ?? "capacity"
      var line = item(.database, suffix, hours, unit + "s", price)
      (line.isEstimate, line.isEstimatedSize) = (plan.databaseSize == nil, plan.databaseSize == nil)
      line.isSmallest = line.isEstimate && estimatedSize <= smallestSize
      return line
    }
  }

  private var smallestSize: Double {
    meter.throughput?.nodes(reads: 0, writes: 0) == nil ? Self.fewestVCPUs : plan.pricing.sizeStep
  }
  private static let fewestVCPUs: Double = 2

  /// The nodes or vCPUs with which one region could serve the whole load.
  private var estimatedSize: Double {
    let all = units(meter.requests)
    if let peak = meter.throughput?.nodes(reads: perSecond(all.read), writes: perSecond(all.write))
    {
      let nodes = peak / Self.nodeUtilisation
      let step = nodes < 1 ? plan.pricing.sizeStep : 1
      return max(1, (nodes / step).rounded(.up)) * step
    }
    // A size is not rounded to an instance class, so that sampling cannot move the bill by a whole class.
    return max(Self.fewestVCPUs, (perSecond(requestCount) / Self.operationsPerVCPU).rounded())
  }

  var storage: [Bill.Item] {
    perReplica(.storage, in: replicas).map { location, price in
      plan.storage.map { item(.storage, location, Double($0) / 1e9, "GB", price) }
        ?? .uncounted(.storage, location, unit: "GB", advice: "set storage: in cost:")
    }
  }
}
