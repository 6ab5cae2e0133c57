// The commands by which an operator changes the links of PostgreSQL's logical replication and of pglogical. They follow the manuals
// of PostgreSQL 18 and pglogical 2.4. Names in angle brackets are for the reader to fill in.

import Histories
import Relational
import Simulation
import Traffic

/// Shell commands for one product. There are none for any other.
struct LinkCommands {
  let preset: String?
  let topology: Topology

  private var isPglogical: Bool { preset == "pglogical" }
  private var isKnown: Bool { isPglogical || preset == "postgres-logical" }

  private func psql(in region: Region.ID, _ statements: String...) -> String {
    let quoted: [String] = statements.map {
      $0.replacingScalars { "\"$`\\".unicodeScalars.contains($0) ? "\\\($0)" : nil }
    }
    return "psql \"<DATABASE-IN-\(topology.name(of: region))>\""
      + quoted.map { " -c \"\($0)\"" }.joined()
  }

  private func name(_ kind: String, _ link: ReplicationLink) -> String {
    "<\(kind)-\(topology.name(of: link.from))-TO-\(topology.name(of: link.to))>"
  }

  func commands(_ order: LinkOrder) -> [String] {
    guard isKnown else { return [] }
    let (from, to, copies): (Region.ID, Region.ID, Bool) = (
      order.link.from, order.link.to, order.copiesData
    )
    let (subscription, slot): (String, String) = (
      name("SUBSCRIPTION", order.link), name("SLOT", order.link)
    )
    let (table, origin): (String, String) = (
      order.table?.sqlPath ?? "", "<DATABASE-IN-\(topology.name(of: from))>"
    )
    switch (order.action, isPglogical) {
    case (.skipTransaction, false):
      return [
        "# The subscriber's log has the LSN, after \"finished at\" in the context of the error.",
        psql(in: to, "ALTER SUBSCRIPTION \(subscription) SKIP (lsn = '<LSN>')"),
      ]
    case (.skipTransaction, true):
      return [
        psql(in: to, "SELECT pglogical.alter_subscription_disable('\(subscription)', true)"),
        "# The LSN is that of the COMMIT of the blocked transaction in this list.",
        psql(
          in: from,
          "SELECT pg_copy_logical_replication_slot('\(slot)', 'peek', true, 'test_decoding')",
          "SELECT lsn, data FROM pg_logical_slot_peek_changes('peek', NULL, 1000, 'only-local', 'true')"
        ),
        psql(
          in: to, "SELECT pg_replication_origin_advance('\(slot)', '<LSN>')",
          "SELECT pglogical.alter_subscription_enable('\(subscription)', true)"),
      ]
    case (.resync, false):
      return [
        "# A publication FOR ALL TABLES cannot drop a table. If yours is one, replace it with a list of tables first.",
        psql(in: from, "ALTER PUBLICATION <PUBLICATION> DROP TABLE \(table)"),
        psql(in: to, "ALTER SUBSCRIPTION \(subscription) REFRESH PUBLICATION"),
        "# The origin keeps the TRUNCATE from replicating.",
        psql(
          in: to, "SELECT pg_replication_origin_create('repair')",
          "SELECT pg_replication_origin_session_setup('repair')",
          "TRUNCATE \(table)", "SELECT pg_replication_origin_session_reset()",
          "SELECT pg_replication_origin_drop('repair')"),
        psql(in: from, "ALTER PUBLICATION <PUBLICATION> ADD TABLE \(table)"),
        psql(
          in: to, "ALTER SUBSCRIPTION \(subscription) REFRESH PUBLICATION WITH (copy_data = true)"),
      ]
    case (.resync, true):
      return [
        psql(
          in: to,
          "SELECT pglogical.alter_subscription_resynchronize_table('\(subscription)', \(table.sqlString))"
        )
      ]
    case (.subscribe, false):
      return drop(order.link) + [
        psql(
          in: to,
          "CREATE SUBSCRIPTION \(subscription) CONNECTION '\(origin)' PUBLICATION <PUBLICATION> WITH (origin = none, copy_data = \(copies))"
        )
      ]
    case (.subscribe, true):
      return drop(order.link) + [
        psql(
          in: to,
          "SELECT pglogical.create_subscription('\(subscription)', '\(origin)', synchronize_data := \(copies), forward_origins := '{}')"
        )
      ]
    case (.refreshSubscription, _): return refresh(order.link, copiesData: copies, tables: nil)
    case (.invalidateSlot, _):
      return [
        psql(
          in: from,
          "SELECT pg_terminate_backend(active_pid, 5000) FROM pg_replication_slots WHERE slot_name = '\(slot)'",
          "SELECT pg_drop_replication_slot('\(slot)')")
      ]
    }
  }

  /// - Parameter tables: The new tables, if they are known.
  func refresh(_ link: ReplicationLink, copiesData: Bool, tables: [String]?) -> [String] {
    guard isPglogical else {
      return [
        psql(
          in: link.to,
          "ALTER SUBSCRIPTION \(name("SUBSCRIPTION", link)) REFRESH PUBLICATION WITH (copy_data = \(copiesData))"
        )
      ]
    }
    return (tables?.map(\.sqlPath) ?? ["<NEW-TABLE>"]).map {
      psql(
        in: link.from,
        "SELECT pglogical.replication_set_add_table('default', \($0.sqlString), synchronize_data := \(copiesData))"
      )
    }
  }

  private func drop(_ link: ReplicationLink) -> [String] {
    let subscription: String = name("SUBSCRIPTION", link)
    return [
      psql(
        in: link.to,
        isPglogical
          ? "SELECT pglogical.drop_subscription('\(subscription)', true)"
          : "DROP SUBSCRIPTION IF EXISTS \(subscription)")
    ]
  }

  func removal(of region: Region.ID) -> [String] {
    guard isKnown else { return [] }
    let others: [Region.ID] = topology.ids.filter { $0 != region }
    return others.flatMap {
      drop(ReplicationLink(from: $0, to: region)) + drop(ReplicationLink(from: region, to: $0))
    }
      + [
        "# If \(topology.name(of: region)) is unreachable, also drop its slot in each other region with pg_drop_replication_slot."
      ]
  }

  func look(_ condition: RunbookCondition) -> RunbookCommands.Look {
    guard isKnown, let link = condition.link else {
      return RunbookCommands.Look(shows: "the subscriptions and replication slots of each region")
    }
    let slot: String = "FROM pg_replication_slots WHERE slot_name = '\(name("SLOT", link))'"
    return condition.what == .drained
      ? RunbookCommands.Look(
        command: psql(in: link.from, "SELECT pg_current_wal_lsn(), confirmed_flush_lsn \(slot)"),
        shows: "repeat it until `confirmed_flush_lsn` passes the first `pg_current_wal_lsn`")
      : RunbookCommands.Look(
        command: psql(in: link.from, "SELECT active, wal_status \(slot)"),
        shows: "`f`, `lost` or no row. The subscriber's log has the error")
  }
}
