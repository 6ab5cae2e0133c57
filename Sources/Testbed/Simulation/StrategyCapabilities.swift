// A replication strategy can adopt optional protocols besides `Strategy`, for example to run SQL. This file casts a strategy to
// those protocols, so that other code reads a property and needs no cast. The first cast of a type to a protocol searches the whole
// program, so the protocols that few commands need are cast on demand.

/// The optional protocols of one strategy. A property is nil if the strategy does not adopt its protocol.
package struct StrategyCapabilities: Sendable {
  private let strategy: any Strategy
  package let traits: StrategyTraits
  /// Whether the strategy is an `OrderingStrategy`.
  package let ordersAllOperations: Bool
  /// A strategy that states the round trips for which its requests wait.
  package var coordinating: (any CoordinatingStrategy)? { strategy as? any CoordinatingStrategy }
  /// A strategy that depends on the distances between its regions.
  package let distanceAware: (any DistanceAwareStrategy)?
  /// A strategy whose keys move when members join or leave.
  package var ring: (any RingStrategy)? { strategy as? any RingStrategy }
  /// A strategy whose replicas are programs outside the simulator.
  package let external: (any ExternalStrategy)?

  // MARK: SQL

  /// A strategy with its own support for SQL. An `OrderingStrategy` can run SQL without such support.
  package let sql: (any SQLStrategy)?
  /// A strategy that reports which calls wrote each merged row.
  package var merging: (any MergingStrategy)? { strategy as? any MergingStrategy }
  /// A strategy that writes each row of a transaction separately.
  package var rowByRow: (any RowByRowStrategy)? { strategy as? any RowByRowStrategy }
  /// A strategy that `audit` can test.
  package var auditable: (any AuditableStrategy)? { strategy as? any AuditableStrategy }

  package init(of strategy: any Strategy) {
    self.strategy = strategy
    ordersAllOperations = strategy is any OrderingStrategy
    var traits: StrategyTraits = (strategy as? any DescribedStrategy)?.traits ?? StrategyTraits()
    if ordersAllOperations { traits.comparesInitialValues = true }
    self.traits = traits
    distanceAware = strategy as? any DistanceAwareStrategy
    external = strategy as? any ExternalStrategy
    sql = strategy as? any SQLStrategy
  }

  /// The options of the SQL engines, or nil if the strategy cannot run SQL.
  package var sqlOptions: SQLOptions? {
    if let sql { return sql.sqlOptions }
    return ordersAllOperations ? SQLOptions() : nil
  }

  /// Whether the strategy merges concurrent versions of a row, as opposed to ordering the transactions.
  package var mergesVersions: Bool { sql?.rowMerging != nil }

  /// Whether each region commits without waiting for another.
  package var commitsLocally: Bool { sql?.rowMerging?.commitsLocally == true }
}

extension Strategy {
  /// Returns the capabilities that the strategy has with its default options.
  package static func capabilities(in topology: Topology) -> StrategyCapabilities {
    var defaults: Options = Options.defaults(in: topology)
    return StrategyCapabilities(of: Self(&defaults))
  }

  /// Whether exhaustive search may stop as soon as no replica has work left.
  @usableFromInline var reportsAllPendingWork: Bool {
    StrategyCapabilities(of: self).traits.reportsAllPendingWork
  }
}
