// The SQL by which an operator changes the links of PostgreSQL's logical replication and of pglogical. Runbooks and migrations print
// it, and `splitbrain-live` sends it. Names in angle brackets are filled in by whoever runs it.

import Histories
import Simulation

/// The steps of each action on links, for one product.
package struct LinkCommands: Sendable {
  package enum Product: String, Sendable {
    case postgreSQL = "postgres-logical"
    case pglogical
  }

  /// What the commands depend on.
  package struct Table: Sendable {
    let name: String
    let hasKey: Bool
    let isPartitioned: Bool
    /// Whether a foreign key of another table refers to it, so that it cannot be truncated.
    package let isReferenced: Bool
    /// Whether it may be missing from the links.
    let isNew: Bool

    package init(_ name: String, hasKey: Bool, isPartitioned: Bool, isReferenced: Bool, isNew: Bool)
    {
      (self.name, self.hasKey, self.isPartitioned) = (name, hasKey, isPartitioned)
      (self.isReferenced, self.isNew) = (isReferenced, isNew)
    }
  }

  let isPglogical: Bool
  let topology: Topology
  package var tables: [Table]

  package init(_ product: Product, _ topology: Topology, _ workload: (any TableWorkload)? = nil) {
    isPglogical = product == .pglogical
    self.topology = topology
    let versions = workload?.tableVersions ?? []
    let parents = Set(
      versions.flatMap {
        $0.enumerated().flatMap { index, table in
          table.foreignKeys.map(\.parent).filter { $0 != index }
        }
      })
    tables = (versions.first ?? []).indices.compactMap { index in
      versions.map { $0[index] }.last { !$0.isAbsent }.map {
        Table(
          $0.name, hasKey: $0.hasReplicaIdentity(acceptsFull: false),
          isPartitioned: $0.isPartitioned,
          isReferenced: parents.contains(index), isNew: $0.creation != 0 && !$0.isUnlogged)
      }
    }
  }

  package func table(named name: String) -> Table? {
    tables.first { Self.qualified($0.name) == Self.qualified(name) }
      ?? tables.first { $0.name.lowercased() == name.lowercased() }
  }

  // MARK: Names to fill in

  package static let position: String = "<LSN>"
  package static let publication: String = "<PUBLICATION>"

  package func subscription(_ link: ReplicationLink) -> String { name("SUBSCRIPTION", link) }
  package func slot(_ link: ReplicationLink) -> String { name("SLOT", link) }
  package static func database(in region: String) -> String { "<DATABASE-IN-\(region)>" }

  private func name(_ kind: String, _ link: ReplicationLink) -> String {
    "<\(kind)-\(topology.name(of: link.from))-TO-\(topology.name(of: link.to))>"
  }

  static func qualified(_ table: String) -> String {
    (table.contains(".") ? table : "public." + table).sqlPath
  }

  func step(
    _ text: String, in region: Region.ID, _ sql: [String] = [], until condition: String? = nil
  ) -> ProcedureStep {
    ProcedureStep(text, in: topology.name(of: region), sql, until: condition)
  }

  // MARK: Actions

  package func steps(_ order: LinkOrder) -> [ProcedureStep] {
    let link = order.link
    switch order.action {
    case .skipTransaction: return skipping(link)
    case .resync: return order.table.flatMap(table).map { copying($0, on: link) } ?? []
    case .subscribe: return dropping([link]) + [subscribing(link, copiesData: order.copiesData)]
    case .refreshSubscription: return addingNewTables(to: link, copiesData: order.copiesData)
    // A running worker would reconnect before the slot is dropped.
    case .invalidateSlot: return [disabling(link), droppingSlot(link), enabling(link)]
    }
  }

  package func removing(_ region: Region.ID) -> [ProcedureStep] { dropping(links(of: region)) }

  package func links(of region: Region.ID) -> [ReplicationLink] {
    topology.ids.filter { $0 != region }.flatMap {
      [ReplicationLink(from: region, to: $0), ReplicationLink(from: $0, to: region)]
    }
  }

  package func subscribing(_ link: ReplicationLink, copiesData: Bool) -> ProcedureStep {
    let origin = Self.database(in: topology.name(of: link.from))
    let sql =
      isPglogical
      ? "SELECT pglogical.create_subscription('\(subscription(link))', '\(origin)', synchronize_data := \(copiesData), forward_origins := '{}')"
      : "CREATE SUBSCRIPTION \(subscription(link)) CONNECTION '\(origin)' PUBLICATION \(Self.publication) WITH (origin = none, copy_data = \(copiesData))"
    return step("Create the subscription.", in: link.to, [sql])
  }

  /// Adds empty tables to a subscription of PostgreSQL. Its condition fails unless the publication has them.
  package func refreshing(_ link: ReplicationLink, tables: [String]) -> ProcedureStep {
    ProcedureStep(
      "Subscribe to the new tables.", in: topology.name(of: link.to),
      [refresh(link, copiesData: false)],
      until: tables.isEmpty ? nil : requiring(tables, on: link),
      action: .refresh(from: topology.name(of: link.from), tables: tables))
  }

  private func refresh(_ link: ReplicationLink, copiesData: Bool) -> String {
    "ALTER SUBSCRIPTION \(subscription(link))\n  REFRESH PUBLICATION WITH (copy_data = \(copiesData))"
  }

  private func addingNewTables(to link: ReplicationLink, copiesData: Bool) -> [ProcedureStep] {
    guard isPglogical else {
      return [
        step(
          "The publication must already have the new tables.", in: link.to,
          [refresh(link, copiesData: copiesData)])
      ]
    }
    let additions = tables.filter(\.isNew).map { table in
      let set = table.hasKey ? "default" : "default_insert_only"
      return
        "SELECT pglogical.replication_set_add_table('\(set)', relid, synchronize_data := \(copiesData)) "
        + "FROM pglogical.tables WHERE relid = to_regclass(\(Self.qualified(table.name).sqlString)) AND set_name IS NULL"
    }
    return [step("Add each new table to a replication set.", in: link.from, additions)]
  }

  private func skipping(_ link: ReplicationLink) -> [ProcedureStep] {
    let text =
      "The subscriber's log has the LSN, after \"\(isPglogical ? "commit before" : "finished at")\" in the context of the error."
    guard isPglogical else {
      return [
        step(
          text, in: link.to,
          ["ALTER SUBSCRIPTION \(subscription(link)) SKIP (lsn = '\(Self.position)')"])
      ]
    }
    // A transaction is sent again unless its commit record begins before the origin's position.
    let advance =
      "SELECT pg_replication_origin_advance('\(slot(link))', '\(Self.position)'::pg_lsn + 1)"
    return [disabling(link), step(text, in: link.to, [advance]), enabling(link)]
  }

  // MARK: Copying a table again

  /// The publication stays as it is, because other regions subscribe to it too.
  private func copying(_ layout: Table, on link: ReplicationLink) -> [ProcedureStep] {
    let table = Self.qualified(layout.name)
    let relations =
      layout.isPartitioned
      ? "pg_partition_tree(\(table.sqlString)) WHERE isleaf"
      : "CAST(\(table.sqlString) AS regclass) AS relid"
    let emptying = layout.isReferenced ? "DELETE FROM \(table)" : "TRUNCATE \(table)"
    let request =
      isPglogical
      ? "SELECT pglogical.alter_subscription_resynchronize_table('\(subscription(link))', relid, false) FROM \(relations)"
      : "UPDATE pg_subscription_rel SET srsubstate = 'i', srsublsn = NULL WHERE srsubid = (SELECT oid \(entry(link))) AND srrelid IN (SELECT relid FROM \(relations))"
    let children = layout.isReferenced ? ", and to the tables that refer to it," : ""
    return [
      ProcedureStep(
        "Stop all writes to \(layout.name)\(children) outside \(topology.name(of: link.from)) until the copy has ended, and let those in flight arrive. One such row fails the copy."
      ), disabling(link),
      step(
        "As a superuser, empty the table. The settings keep that from replicating and from cascading.",
        in: link.to, unreplicated(emptying)),
      step("Request the copy.", in: link.to, [request]),
      isPglogical ? startingCopy(of: relations, on: link, after: emptying) : enabling(link),
    ]
  }

  private func unreplicated(_ sql: String) -> [String] {
    [
      "SET session_replication_role = replica",
      "SELECT pg_replication_origin_create('repair') WHERE pg_replication_origin_oid('repair') IS NULL",
      "SELECT pg_replication_origin_session_setup('repair')", sql,
      "SELECT pg_replication_origin_session_reset()", "SELECT pg_replication_origin_drop('repair')",
    ]
  }

  /// pglogical's worker can apply one transaction before it reads the request. The copy then fails on a duplicate key, and pglogical
  /// reports success. A lock on the request holds the copy back until the worker has read it and the table is empty again.
  private func startingCopy(of relations: String, on link: ReplicationLink, after emptying: String)
    -> ProcedureStep
  {
    let body = """
       BEGIN PERFORM pglogical.alter_subscription_enable('\(subscription(link))'); COMMIT;
        IF (SELECT bool_and(sync_status = 'i') FROM (SELECT sync_status FROM pglogical.local_sync_status
          WHERE sync_subid = (SELECT sub_id \(entry(link)))
          AND to_regclass(quote_ident(sync_nspname) || '.' || quote_ident(sync_relname)) IN (SELECT relid FROM \(relations))
          FOR UPDATE) AS requests) THEN
          FOR attempt IN 1..100 LOOP
            EXIT WHEN \(workerExists("sync", link));
            PERFORM pg_stat_clear_snapshot(), pg_sleep(0.1);
          END LOOP;
          \(emptying);
        END IF; END
      """
    return step(
      "Start the worker again, and remove what it applies before the copy begins. pglogical does not report a failed copy, so compare the row counts afterwards.",
      in: link.to, unreplicated("DO " + (body + " ").dollarQuoted()))
  }

  // MARK: Subscriptions and slots

  /// The subscription's row in the catalog.
  package func entry(_ link: ReplicationLink) -> String {
    isPglogical
      ? "FROM pglogical.subscription WHERE sub_name = '\(subscription(link))'"
      : "FROM pg_subscription WHERE subname = '\(subscription(link))'"
  }

  package func slotEntry(_ link: ReplicationLink) -> String {
    "FROM pg_replication_slots WHERE slot_name = '\(slot(link))'"
  }

  private func disabling(_ link: ReplicationLink) -> ProcedureStep {
    let sql =
      isPglogical
      ? "SELECT pglogical.alter_subscription_disable(sub_name, true) \(entry(link))"
      : "ALTER SUBSCRIPTION \(subscription(link)) DISABLE"
    return step("Stop the subscription's worker.", in: link.to, [sql], until: workerHasEnded(link))
  }

  private func enabling(_ link: ReplicationLink) -> ProcedureStep {
    let sql =
      isPglogical
      ? "SELECT pglogical.alter_subscription_enable('\(subscription(link))', true)"
      : "ALTER SUBSCRIPTION \(subscription(link)) ENABLE"
    return step("Start the worker again.", in: link.to, [sql])
  }

  /// Neither end needs the other, and either may be gone already. pglogical's drop can wait for the origin, so its workers stop first.
  private func dropping(_ links: [ReplicationLink]) -> [ProcedureStep] {
    let drops = links.map { link in
      let name = subscription(link)
      let sql =
        isPglogical
        ? "SELECT pglogical.drop_subscription('\(name)', true)"
        : """
        DO $$ BEGIN IF EXISTS (SELECT \(entry(link))) THEN
          ALTER SUBSCRIPTION \(name) DISABLE;
          ALTER SUBSCRIPTION \(name) SET (slot_name = NONE);
          DROP SUBSCRIPTION \(name);
        END IF; END $$
        """
      return step("Drop the subscription, if there is one.", in: link.to, [sql])
    }
    return [
      ProcedureStep("Skip the commands for a region that is down, and run them if it returns.")
    ]
      + (isPglogical ? links.map(disabling) : []) + drops + links.map(droppingSlot)
  }

  private func droppingSlot(_ link: ReplicationLink) -> ProcedureStep {
    step(
      "Drop the slot, if there is one.", in: link.from,
      ["pg_terminate_backend(active_pid, 30000)", "pg_drop_replication_slot(slot_name)"].map {
        "SELECT \($0) \(slotEntry(link))"
      })
  }
}
