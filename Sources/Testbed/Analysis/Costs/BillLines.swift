// The lines of a bill: what each thing is called, how it is counted, whose price it has.

import ScenarioFile
import Simulation
import Support
import Traffic

/// The lines for what a meter says, over so many times its length.
struct BillLines {
  let plan: CostPlan
  let meter: Meter
  let prices: PriceTable
  /// How many times the meter's length.
  let times: Double
  /// The priced load divided by the load that was served.
  let load: Double

  init(_ plan: CostPlan, _ meter: Meter, _ prices: PriceTable, times: Double, load: Double = 1) {
    self.plan = plan
    self.meter = meter
    self.prices = prices
    self.times = times
    self.load = load
  }

  /// What there is more of the more is done.
  var used: [Bill.Item] { egress + requests + routing }
  /// What runs all the time, busy or not.
  var standing: [Bill.Item] {
    throughput + capacity + unoffered + servers + storage + compute + clusters + posts
  }

  /// What the owner pays for besides.
  var own: [Bill.Item] {
    plan.prices.compactMap { own in
      own.quantity.map {
        Bill.Item(
          kind: .init(ofOwnItem: own.item), name: own.item, quantity: $0, unit: own.price.unit,
          price: own.price)
      }
    }
  }

  /// How many times what the meter counts, for the real system.
  var scaled: Double { times * load * Double(meter.sampleFactor) }

  /// Returns the GB of the real system. The idle part does not grow with the load.
  private func gigabytes(_ bytes: Int, idle: Int) -> Double {
    (Double(bytes - idle) * scaled + Double(idle) * times) / 1e9
  }

  /// Whether the product is sold by region. Its prices then include the replicas in all zones, and the traffic between them.
  private var isRegional: Bool {
    meter.spansZones || plan.pricing.provisioned != nil
      || prices.sells(.readUnits, of: plan.pricing.product)
  }

  /// The name under which the database of a region or zone is billed.
  func location(_ entry: String) -> String {
    isRegional ? Zones.cloudRegion(of: entry) : entry
  }

  /// The locations that store data.
  var replicas: [String] {
    meter.regions.filter { $0 != meter.witness }.map(location).distinct
  }

  /// Returns an item. The scenario's own price with the longest matching name replaces the list price.
  ///
  /// - Parameter suffix: The rest of the item's name, such as its region.
  func item(
    _ kind: Bill.Item.Kind, _ suffix: String?, _ quantity: Double, _ unit: String,
    _ list: @autoclosure () -> Price?
  ) -> Bill.Item {
    let name: String = kind.itemName(suffix)
    let own = plan.prices.filter { $0.covers(name) }.max { $0.item.count < $1.item.count }
    // Nothing of it costs nothing, whatever the price.
    let none = quantity == 0 ? Price(dollars: 0, unit: unit, source: "not used", date: "") : nil
    return Bill.Item(
      kind: kind, name: name, quantity: quantity, unit: unit, price: own?.price ?? list() ?? none)
  }

  // MARK: Bytes

  private var egress: [Bill.Item] {
    let transfers = between.map { transfer in
      item(
        .egress, "\(transfer.from) -> \(transfer.to)",
        gigabytes(transfer.bytes, idle: transfer.idleBytes), "GB",
        plan.provider.flatMap {
          prices.egress(from: transfer.from, to: transfer.to, $0, product: plan.pricing.product)
        })
    }
    let outside = tariff?.includesEgress == true ? [] : meter.services.filter { $0.answers > 0 }
    let answers = outside.map { service in
      item(
        .internetEgress, service.region,
        gigabytes(service.answers, idle: service.idleAnswers), "GB",
        plan.provider.flatMap { prices.internetEgress(from: service.region, $0) })
    }
    let isMissing = meter.precedesReplication && !plan.pricing.includesTransfer
    let replication: Bill.Item = .uncounted(
      .egress, "of replication", unit: "GB",
      advice: "run for longer than the lag before the first fault")
    return transfers + answers + records + (isMissing ? [replication] : [])
  }

  /// Without the size of records the bytes are the protocol's alone.
  private var records: [Bill.Item] {
    let isSoldBySize = plan.pricing.units.dependOnSize
    guard isSoldBySize || !between.isEmpty || meter.services.contains(where: { $0.answers > 0 })
    else { return [] }
    if meter.recordBytes == nil {
      return [.uncounted(.records, unit: "bytes each", advice: "set record: in workload:")]
    }
    return meter.countsRecords
      ? [] : [.uncounted(.records, unit: "in messages", advice: "the strategy does not count them")]
  }

  private var between: [Meter.Transfer] {
    if plan.pricing.includesTransfer { return [] }
    let transfers =
      plan.pricing.forwardsInRegion ? meter.transfers.map(withForwarding) : meter.transfers
    return transfers.filter { $0.bytes > 0 && location($0.from) != location($0.to) }
  }

  /// Returns a transfer as it is if one node of a region receives each write from outside, and forwards it to the others.
  private func withForwarding(_ transfer: Meter.Transfer) -> Meter.Transfer {
    let nodes = meter.regions.filter {
      Zones.cloudRegion(of: $0) == Zones.cloudRegion(of: transfer.to)
    }
    func received(_ other: Meter.Transfer) -> Int { (other.bytes - other.idleBytes) / nodes.count }
    let forwarded = meter.transfers.filter { $0.to == transfer.from && !nodes.contains($0.from) }
    var result = transfer
    result.bytes =
      nodes.contains(transfer.from)
      ? transfer.bytes + forwarded.map(received).reduce(0, +)
      : transfer.idleBytes + received(transfer)
    return result
  }

  // MARK: Instances

  private var compute: [Bill.Item] {
    guard let compute = plan.compute else {
      return [.uncounted(.compute, unit: "instances", advice: "set compute: in cost:")]
    }
    // Beside others also where there are none: a region without machines is one to think about.
    let all = compute.instances.contains { $0.count > 0 } ? compute.instances : []
    return all.map { instances in
      item(
        .compute, instances.region, Double(instances.count) * Bill.hoursAMonth,
        "instance hours", compute.price)
    }
  }

  /// One Kubernetes cluster serves all zones of a region.
  private var clusters: [Bill.Item] {
    guard plan.kubernetes != .none else { return [] }
    let regions = plan.compute?.listedRegions ?? replicas.map(Zones.cloudRegion).distinct
    return regions.map { region in
      item(
        .kubernetes, region, Bill.hoursAMonth, "cluster hours",
        plan.provider.flatMap { prices.price(.kubernetes, $0, scope: plan.kubernetes.rawValue) })
    }
  }

  // MARK: Routing

  private var tariff: RoutingTariff? { meter.routing.flatMap { RoutingTariff.all[$0.service] } }

  private func list(_ item: PriceTable.Item, _ scope: String) -> Price? {
    tariff.flatMap { prices.price(item, $0.cloud, scope: scope) }
  }

  /// Whether clients reach regions by edges of the service.
  private var throughEdges: Bool { meter.routing.map { !$0.policy.usesNames } ?? false }

  private var routing: [Bill.Item] {
    guard let routing = meter.routing else { return [] }
    if throughEdges { return edgeUsage }
    // One more user behind a resolver asks nothing more of name servers; one more resolver does.
    let each = routing.queries / Double(max(1, routing.resolvers)) * times / 1e6
    guard let resolvers = plan.resolvers else {
      return [
        .uncounted(
          .dnsQueries, unit: "million, for the run's \(routing.resolvers) resolvers",
          advice: "set resolvers: in cost:",
          quantity: each * Double(routing.resolvers))
      ]
    }
    return [
      item(
        .dnsQueries, nil, each * Double(resolvers), "million",
        tariff.flatMap { list(.queries, $0.queryClass(of: routing.policy)) })
    ]
  }

  /// The data and requests that pass through an anycast service, counted as that service bills them.
  private var edgeUsage: [Bill.Item] {
    let traffic = meter.services.map {
      (gigabytes($0.questions, idle: $0.idleQuestions), gigabytes($0.answers, idle: $0.idleAnswers))
    }
    func price(_ item: PriceTable.Item) -> Price? {
      guard let tariff, tariff.edge != nil else { return nil }
      return prices.edge(item, tariff.cloud, regions: meter.regions.map(Zones.cloudRegion))
    }
    let (inbound, outbound) = traffic.reduce((0, 0)) { ($0.0 + $1.0, $0.1 + $1.1) }
    guard inbound + outbound > 0 else {
      return [.uncounted(.edgeData, unit: "GB", advice: "add places: to measure it")]
    }
    switch tariff?.edge ?? .dominantDirection {
    case .eachDirectionAndRequests:
      return [
        item(.edgeData, nil, outbound, "GB", price(.edgeData)),
        item(.edgeData, "to origin", inbound, "GB", price(.edgeToOrigin)),
        item(
          .edgeRequests, nil, Double(meter.operations) * scaled / 1e6, "million",
          price(.edgeRequests)),
      ]
    case .bothDirections:
      return [item(.edgeData, nil, inbound + outbound, "GB", price(.edgeData))]
    case .dominantDirection:
      return [
        item(.edgeData, nil, traffic.reduce(0) { $0 + max($1.0, $1.1) }, "GB", price(.edgeData))
      ]
    }
  }

  private var posts: [Bill.Item] {
    guard let routing = meter.routing else { return [] }
    if throughEdges {
      return [
        item(
          .accelerator, "\(routing.service)", Bill.hoursAMonth, "hours",
          tariff?.edge == nil ? nil : list(.accelerators, "any"))
      ]
    }
    guard routing.endpoints > 0 else { return [] }
    return [
      item(
        .healthChecks, nil, Double(routing.endpoints), "endpoints",
        list(.healthChecks, routing.areChecksFast ? "fast" : "basic"))
    ]
  }
}
