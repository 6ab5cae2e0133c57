// Creates, repairs and drops the subscriptions of PostgreSQL's logical replication and of pglogical.

import Foundation
import Relational
import Simulation

/// An operator with a superuser's connections. Each method blocks.
struct LinkOperator: Sendable {
  let cluster: PostgresCluster
  let isPglogical: Bool
  /// Two skips must not wait for the same transaction, and two new subscriptions in opposite directions would wait for each other.
  private let oneAtATime: NSLock = NSLock()

  init(cluster: PostgresCluster, isPglogical: Bool) {
    (self.cluster, self.isPglogical) = (cluster, isPglogical)
  }

  /// The tables of the user's that can be published.
  private static let userTables: String =
    "SELECT oid FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p' AND relowner = '\(UserRole.name)'::regrole"

  private func isUp(_ region: Region.ID) -> Bool { cluster.servers[region.index].processID != nil }

  /// A region that is down misses the order, as in a simulation.
  func obey(_ order: LinkOrder) throws {
    let link: ReplicationLink = order.link
    guard isUp(link.from), isUp(link.to) else { return }
    if order.action == .subscribe {
      try drop([link])
      return try oneAtATime.withLock { try subscribe(link, copiesData: order.copiesData) }
    }
    guard let slot = try slot(of: link) else { return }
    switch order.action {
    case .skipTransaction: try oneAtATime.withLock { try skip(on: link, slot) }
    case .resync:
      try resync(
        cluster.schema?.dialect.name(ofTable: order.table ?? "") ?? cluster.table(of: order),
        on: link)
    case .refreshSubscription: try refresh(link, copiesData: order.copiesData)
    case .invalidateSlot:
      // The worker's connection may still hold changes that the origin has sent.
      try disable(link, on: cluster.control(link.to))
      try drop(slot, in: link.from)
      try cluster.control(link.to).run(enabling(link))
    case .subscribe: break
    }
  }

  // MARK: Subscriptions

  func subscribe(_ link: ReplicationLink, copiesData: Bool) throws {
    let address: String = cluster.address(from: link.to, to: link.from)
    try cluster.control(link.to).run(
      isPglogical
        ? "SELECT pglogical.create_subscription('\(link.subscription)', '\(address)', synchronize_data := \(copiesData), forward_origins := '{}')"
        : "CREATE SUBSCRIPTION \(link.subscription) CONNECTION '\(address)' PUBLICATION everything WITH (origin = none, copy_data = \(copiesData))"
    )
  }

  /// Nil if there is no subscription.
  private func slot(of link: ReplicationLink) throws -> String? {
    try cluster.control(link.to).value(
      isPglogical
        ? "SELECT sub_slot_name FROM pglogical.subscription WHERE sub_name = '\(link.subscription)'"
        : "SELECT subslotname FROM pg_subscription WHERE subname = '\(link.subscription)'")
  }

  private func enabling(_ link: ReplicationLink) -> String {
    isPglogical
      ? "SELECT pglogical.alter_subscription_enable('\(link.subscription)', true)"
      : "ALTER SUBSCRIPTION \(link.subscription) ENABLE"
  }

  /// Stops the worker, and waits until it has released its origin.
  private func disable(_ link: ReplicationLink, on control: PostgresConnection) throws {
    guard !isPglogical else {
      try control.run("SELECT pglogical.alter_subscription_disable('\(link.subscription)', true)")
      return Thread.sleep(forTimeInterval: 0.3)
    }
    try control.run("ALTER SUBSCRIPTION \(link.subscription) DISABLE")
    try Deadline().require("a subscription to stop") {
      try control.value(
        "SELECT pid FROM pg_stat_subscription WHERE subname = '\(link.subscription)' AND pid IS NOT NULL"
      ) == nil
    }
  }

  /// All are disabled first, because pglogical's drop waits for a link that is cut.
  func drop(_ links: [ReplicationLink]) throws {
    let existing: [(link: ReplicationLink, slot: String)] = try links.compactMap { link in
      try (isUp(link.to) ? slot(of: link) : nil).map { (link, $0) }
    }
    for (link, _) in existing { try disable(link, on: cluster.control(link.to)) }
    for (link, slot) in existing {
      if isUp(link.from) { try drop(slot, in: link.from) }
      // Without a slot, PostgreSQL's drop needs no connection to the origin.
      let statements: [String] =
        isPglogical
        ? ["SELECT pglogical.drop_subscription('\(link.subscription)', true)"]
        : [
          "ALTER SUBSCRIPTION \(link.subscription) SET (slot_name = NONE)",
          "DROP SUBSCRIPTION \(link.subscription)",
        ]
      for statement in statements { try cluster.control(link.to).run(statement) }
    }
  }

  /// The subscriber can reconnect between the two statements.
  private func drop(_ slot: String, in region: Region.ID) throws {
    let (control, source): (PostgresConnection, String) = (
      try cluster.control(region), "FROM pg_replication_slots WHERE slot_name = '\(slot)'"
    )
    try Deadline().require("a slot to be dropped") {
      _ = try? control.run(
        "SELECT pg_terminate_backend(active_pid, 2000) \(source); SELECT pg_drop_replication_slot(slot_name) \(source)"
      )
      return try control.value("SELECT 1 \(source)") == nil
    }
  }

  /// pglogical can wait for minutes before it restarts a worker that has failed.
  func restartWorkers(in region: Region.ID) throws {
    guard isPglogical, isUp(region) else { return }
    try cluster.control(region).run(
      "SELECT pglogical.alter_subscription_enable(subscription_name::name, true) FROM pglogical.show_subscription_status() WHERE status = 'down'"
    )
  }

  // MARK: Repairs

  private func refresh(_ link: ReplicationLink, copiesData: Bool) throws {
    try cluster.control(isPglogical ? link.from : link.to).run(
      isPglogical
        ? """
        SELECT pglogical.replication_set_add_table(
          CASE WHEN EXISTS (SELECT FROM pg_index WHERE indrelid = t.oid AND (indisprimary OR indisreplident))
            THEN 'default' ELSE 'default_insert_only' END, t.oid, \(copiesData))
        FROM (\(Self.userTables)) t WHERE t.oid NOT IN (SELECT set_reloid FROM pglogical.replication_set_table)
        """
        : "ALTER SUBSCRIPTION \(link.subscription) REFRESH PUBLICATION WITH (copy_data = \(copiesData))"
    )
  }

  private func resync(_ table: String, on link: ReplicationLink) throws {
    let control: PostgresConnection = try cluster.control(link.to)
    guard !isPglogical else {
      try control.run(
        "SELECT pglogical.alter_subscription_resynchronize_table('\(link.subscription)', \(table.quotedLiteral))"
      )
      return
    }
    // All links share one publication, so the table is removed from the subscription itself. The origin keeps TRUNCATE local.
    try disable(link, on: control)
    let statements: [String] = [
      "DELETE FROM pg_subscription_rel WHERE srrelid = \(table.quotedLiteral)::regclass "
        + "AND srsubid = (SELECT oid FROM pg_subscription WHERE subname = '\(link.subscription)')",
      "SELECT pg_replication_origin_create('repair')",
      "SELECT pg_replication_origin_session_setup('repair')",
      "TRUNCATE \(table)", "SELECT pg_replication_origin_session_reset()",
      "SELECT pg_replication_origin_drop('repair')",
      enabling(link),
    ]
    for statement in statements { try control.run(statement) }
    try refresh(link, copiesData: true)
  }

  /// It has no effect on a link that is not stopped.
  private func skip(on link: ReplicationLink, _ slot: String) throws {
    let control: PostgresConnection = try cluster.control(link.to)
    let origin: String =
      isPglogical
      ? "'\(slot)'"
      : "(SELECT 'pg_' || oid FROM pg_subscription WHERE subname = '\(link.subscription)')"
    // After a partition, TCP can take seconds to deliver the transaction that stops the link.
    let isExpected: Bool =
      cluster.testbed.prediction.simulation?.linkLog?.events.contains {
        $0.kind == .stopped && $0.link == link
      } == true
    var blocked: String = ""
    func isAhead() throws -> Bool {
      try control.value(
        "SELECT coalesce(pg_replication_origin_progress(\(origin), true), '0/0') <= '\(blocked)'")
        == "t"
    }
    let isStopped: Bool = try Deadline(in: .seconds(isExpected ? 30 : 0)).wait(
      every: .milliseconds(100)
    ) {
      blocked =
        WorkerError.all(of: link, in: cluster.servers[link.to.index]).last { $0.position != nil }?
        .position ?? ""
      return try !blocked.isEmpty && isAhead()
    }
    guard isStopped else { return }
    if isPglogical {
      // A transaction is sent again unless its commit record begins before the origin's position.
      try disable(link, on: control)
      try control.run("SELECT pg_replication_origin_advance('\(slot)', '\(blocked)'::pg_lsn + 1)")
      try control.run(enabling(link))
    } else {
      try control.run("ALTER SUBSCRIPTION \(link.subscription) SKIP (lsn = '\(blocked)')")
      _ = try Deadline(in: .seconds(10)).wait { try !isAhead() }
    }
  }
}
