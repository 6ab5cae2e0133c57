// Types that do decide where data is or which region a client reaches, and that no reader knows. A plan with
// one of them must not pass for one that says nothing of regions: each is named, on stderr and in the scenario's head.

import Support

/// A type of resource that concerns regions and is not read.
struct UnreadType {
  let name: String
  let product: String
  /// Whether a resource of it concerns more than one region; nil: any does.
  var condition: (@Sendable (DataValue) -> Bool)?

  init(_ name: String, _ product: String, _ condition: (@Sendable (DataValue) -> Bool)? = nil) {
    (self.name, self.product, self.condition) = (name, product, condition)
  }

  static let all: [UnreadType] = [
    // Data.
    UnreadType("aws_dsql_cluster", "Aurora DSQL"),
    UnreadType("aws_dsql_cluster_peering", "Aurora DSQL across regions"),
    UnreadType("aws_keyspaces_keyspace", "Amazon Keyspaces across regions") {
      has($0, "replication_specification", "region_list", "replication_strategy")
    },
    UnreadType("aws_memorydb_multi_region_cluster", "MemoryDB Multi-Region"),
    UnreadType("aws_s3control_multi_region_access_point", "S3 Multi-Region Access Points"),
    UnreadType("aws_msk_replicator", "Amazon MSK Replicator"),
    UnreadType("aws_opensearch_outbound_connection", "OpenSearch across clusters"),
    UnreadType("google_alloydb_cluster", "AlloyDB, a secondary cluster") {
      has($0, "secondary_config") || $0.known("cluster_type")?.word == "SECONDARY"
    },
    UnreadType("azurerm_cosmosdb_postgresql_cluster", "Azure Cosmos DB for PostgreSQL"),
    UnreadType(
      "azurerm_managed_redis_geo_replication", "Azure Managed Redis, active geo-replication"),
    UnreadType(
      "azurerm_servicebus_namespace_disaster_recovery_config", "Azure Service Bus geo-recovery"),
    UnreadType(
      "azurerm_eventhub_namespace_disaster_recovery_config", "Azure Event Hubs geo-recovery"),
    UnreadType("azurerm_sql_failover_group", "Azure SQL with the azurerm_sql resources"),
    UnreadType("azurerm_sql_database", "Azure SQL with the azurerm_sql resources") {
      $0.known("create_mode")?.word?.hasSuffix("Secondary") == true
    },
    UnreadType("azurerm_mongo_cluster", "Azure Cosmos DB for MongoDB, a geo-replica") {
      $0.known("create_mode")?.word == "GeoReplica"
    },
    UnreadType("mongodbatlas_cluster", "MongoDB Atlas without mongodbatlas_advanced_cluster"),
    UnreadType("rediscloud_active_active_subscription", "Redis Cloud Active-Active"),
    UnreadType("ybm_cluster", "YugabyteDB Aeon"),
    UnreadType("confluent_cluster_link", "Confluent Cluster Linking"),
    // Routing.
    UnreadType("cloudflare_load_balancer", "Cloudflare Load Balancing"),
    UnreadType("cloudflare_load_balancer_pool", "Cloudflare Load Balancing"),
    UnreadType("ns1_record", "NS1 records"),
    UnreadType("akamai_gtm_property", "Akamai Global Traffic Management"),
    UnreadType("aws_cloudfront_distribution", "CloudFront with origin groups") {
      has($0, "origin_group")
    },
    UnreadType("aws_route53recoverycontrolconfig_routing_control", "Route 53 routing controls"),
    UnreadType("azurerm_lb", "Azure Load Balancer, global tier") {
      $0.known("sku_tier")?.word == "Global"
    },
  ]

  /// Whether any of some attributes is there and not empty.
  private static func has(_ values: DataValue, _ names: String...) -> Bool {
    names.contains { values.known($0).map { $0.elements?.isEmpty != true } ?? false }
  }

  /// Whether a resource is of such a type.
  static func concerns(_ resource: Resource) -> Bool {
    !resource.isData
      && all.contains { $0.name == resource.type && $0.condition?(resource.values) != false }
  }

  /// What to say of a plan's resources: a line for each product that is in it.
  static func remarks(of resources: [Resource]) -> [String] {
    let concerned = resources.filter(concerns)
    return all.map(\.product).distinct.compactMap { product in
      let types = Set(all.filter { $0.product == product }.map(\.name))
      let titles = concerned.filter { types.contains($0.type) }.map(\.title)
      guard !titles.isEmpty else { return nil }
      let more = titles.count > 5 ? " and \(titles.count - 5) more" : ""
      return titles.prefix(5).joined(separator: ", ") + more
        + ": \(product) is not supported, so its cross-region behavior is not in the scenario"
    }
  }
}
