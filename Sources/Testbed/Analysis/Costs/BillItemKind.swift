// The kinds of a bill's items, and the categories into which a cost breakdown sums them.

extension Bill.Item {
  /// The thing that an item pays for, whatever its region.
  package struct Kind: Hashable, Sendable {
    /// The first words of an item's name, such as "internet egress".
    let title: String
    package let category: CostCategory

    static let compute: Kind = Kind("compute", .compute)
    static let kubernetes: Kind = Kind("kubernetes", .compute)
    static let storage: Kind = Kind("storage", .storage)
    package static let database: Kind = Kind("database", .database)
    static let reads: Kind = Kind("reads", .database)
    static let writes: Kind = Kind("writes", .database)
    static let replicatedWrites: Kind = Kind("replicated writes", .database)
    static let throughput: Kind = Kind("throughput", .database)
    package static let egress: Kind = Kind("egress", .interRegion)
    static let records: Kind = Kind("records", .interRegion)
    static let internetEgress: Kind = Kind("internet egress", .internet)
    static let dnsQueries: Kind = Kind("DNS queries", .routing)
    static let edgeData: Kind = Kind("data through accelerator", .routing)
    static let edgeRequests: Kind = Kind("edge requests", .routing)
    static let accelerator: Kind = Kind("accelerator", .routing)
    static let healthChecks: Kind = Kind("health checks", .routing)
    static let unservedLoad: Kind = Kind("unserved load", .other)
    static let closedLoopLoad: Kind = Kind("closed-loop load", .other)

    private static let priced: [Kind] = [
      .compute, .kubernetes, .storage, .database, .reads, .writes, .replicatedWrites, .throughput,
      .egress, .records, .internetEgress, .dnsQueries, .edgeData, .edgeRequests, .accelerator,
      .healthChecks,
    ]

    private init(_ title: String, _ category: CostCategory) {
      self.title = title
      self.category = category
    }

    /// Reads the kind from the name of an item in the scenario's `prices`. An unknown first word becomes a new kind.
    init(ofOwnItem name: String) {
      let known: Kind? = Self.priced.first { name == $0.title || name.hasPrefix($0.title + " ") }
      self = known ?? Kind(String(name.prefix { $0 != " " }), .other)
    }

    /// The first word of the title, for use in a sentence.
    package var shortTitle: String { String(title.prefix { $0 != " " }) }

    /// Returns the name of an item, such as "storage us-east-1".
    func itemName(_ suffix: String?) -> String {
      guard let suffix else { return title }
      return "\(title) \(suffix)"
    }
  }
}

/// One column of a cost breakdown.
package enum CostCategory: String, CaseIterable, Sendable {
  case compute = "Compute"
  case storage = "Storage"
  case database = "Database"
  case interRegion = "Transfer between regions and zones"
  case internet = "Internet egress"
  case routing = "DNS and routing"
  case other = "Other"

  package func items(of bill: Bill) -> [Bill.Item] {
    bill.items.filter { $0.kind.category == self }
  }

  /// Returns the monthly sum of the priced items.
  package func dollars(in bill: Bill) -> Double {
    items(of: bill).compactMap(\.dollars).reduce(0, +)
  }
}
