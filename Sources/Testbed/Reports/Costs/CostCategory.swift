// The kinds of bill items that a cost breakdown adds up.

import Analysis

enum CostCategory: String, CaseIterable {
  case compute = "Compute"
  case storage = "Storage"
  case database = "Database"
  case interRegion = "Transfer between regions and zones"
  case internet = "Internet egress"
  case routing = "DNS and routing"
  case other = "Other"

  init(_ item: Bill.Item) {
    self =
      Self.allCases.first { category in
        category.prefixes.contains { item.name == $0 || item.name.hasPrefix($0 + " ") }
      } ?? .other
  }

  /// The first words of the items' names.
  private var prefixes: [String] {
    switch self {
    case .compute: ["compute", "kubernetes"]
    case .storage: ["storage"]
    case .database: ["database", "reads", "writes", "replicated writes", "throughput"]
    case .interRegion: ["egress", "records"]
    case .internet: ["internet egress"]
    case .routing: ["DNS queries", "data through", "edge requests", "accelerator", "health checks"]
    case .other: []
    }
  }

  func items(of bill: Bill) -> [Bill.Item] { bill.items.filter { CostCategory($0) == self } }

  /// Returns the monthly sum of the priced items.
  func dollars(in bill: Bill) -> Double { items(of: bill).compactMap(\.dollars).reduce(0, +) }
}
