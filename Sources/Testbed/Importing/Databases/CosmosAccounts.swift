// Azure Cosmos DB: the consistency level and the number of write regions decide. Azure Cosmos DB
// documentation, "Consistency levels in Azure Cosmos DB" and "Conflict types and resolution policies".

import Support

enum CosmosAccounts: DatabaseReader {
  static let types = [
    ImportedType(
      "azurerm_cosmosdb_account",
      """
      several write regions: crdt; Strong: async-primary acknowledged by all; otherwise \
      async-primary with session, bounded or local reads
      """
    )
  ]

  static func databases(_ survey: Survey) throws -> [Database] {
    try survey.plan.managed("azurerm_cosmosdb_account").map { try database($0, survey) }
  }

  private static func database(_ account: Resource, _ survey: Survey) throws -> Database {
    var remarks = Remarks()
    let values = account.values
    let locations = try values.blocks("geo_location").map { location in
      (name: try location.text("location"), order: try location.integer("failover_priority") ?? 0)
    }
    // Stable: equal priorities keep the plan's order.
    let ordered = locations.enumerated().sorted {
      ($0.element.order, $0.offset) < ($1.element.order, $1.offset)
    }
    let regions = ordered.compactMap { $0.element.name.flatMap { CloudRegion(azure: $0) } }.distinct
    if regions.count < locations.count {
      remarks.omit(account, "a geo_location whose region is not known before apply")
    }
    let policy = try values.blocks("consistency_policy").first
    let level = try policy?.text("consistency_level")
    let isMultiWrite =
      try values.flag("multiple_write_locations_enabled")
      ?? values.flag("enable_multiple_write_locations") ?? false
    if level == nil { remarks.assume(account, "Session consistency, the default of the service") }
    guard regions.count > 1 else {
      return Database(
        resource: account, product: "Azure Cosmos DB account", regions: regions, replication: .none,
        remarks: remarks)
    }
    if isMultiWrite {
      if let level, level != "Session", level != "Eventual" {
        remarks.omit(
          account, "\(level.printable) consistency; the strategy preserves session order")
      }
      return Database(
        resource: account, product: "Azure Cosmos DB, several write regions", regions: regions,
        replication: .lastWriterWins(byWallClock: false), preset: "cosmos-db-multi-region-writes",
        remarks: remarks)
    }
    let isManaged =
      try values.flag("automatic_failover_enabled") ?? values.flag("enable_automatic_failover")
      ?? false
    // Our lease is settled by a majority of the regions, the service's by what runs it.
    let isAutomatic = isManaged && regions.count > 2
    if isAutomatic {
      remarks.assume(
        account,
        """
        service-managed failover uses the strategy's default lease, because the plan does not say \
        how long the service waits
        """
      )
    } else if isManaged {
      remarks.omit(
        account,
        """
        service-managed failover: two regions cannot elect a primary. To model it, add a promote \
        fault
        """
      )
    }
    let isStrong = level == "Strong"
    var reads = isStrong ? Replication.Reads.primary : .local
    switch level ?? "Session" {
    case "BoundedStaleness":
      let seconds = try policy?.integer("max_interval_in_seconds", in: 5...86_400)
      let versions = try policy?.integer("max_staleness_prefix", in: 1...Int(Int32.max))
      if seconds == nil { remarks.assume(account, "a staleness of 5 s, the provider's default") }
      if versions == nil { remarks.assume(account, "a lag of 100 writes, the provider's default") }
      // No run has a billion writes, so the largest max-lag is equivalent to any larger bound.
      reads = .bounded(seconds: seconds ?? 5, versions: min(versions ?? 100, 1_000_000_000))
    case "Session": reads = .session
    case "ConsistentPrefix":
      remarks.omit(account, "consistent prefix; the strategy's log already provides it")
    case "Strong", "Eventual": break
    case let other:
      throw Complaint(
        offset: policy?.known("consistency_level")?.offset ?? values.offset,
        message: "consistency_level: expected Strong, BoundedStaleness, Session, ConsistentPrefix "
          + "or Eventual, found \"\(other.printable)\"")
    }
    let failover: Replication.Failover = isAutomatic ? .automatic : .manual
    let preset: String? =
      switch reads {
      case .primary: "cosmos-db-strong"
      case .bounded: "cosmos-db-bounded-staleness"
      case .local: "cosmos-db-eventual"
      case .session: nil
      }
    // Strong consistency needs fencing to stay linearizable across a failover.
    let overrides = isStrong ? ["failover: \(failover.rawValue)"] : failover.options + reads.options
    return Database(
      resource: account, product: "Azure Cosmos DB, \(level?.printable ?? "Session") consistency",
      regions: regions,
      replication: .asyncPrimary(failover: failover, reads: reads, acknowledgedByAll: isStrong),
      preset: preset, overrides: overrides, remarks: remarks)
  }
}
