// The conditions of steps on links. Each is a statement that returns when it holds, so a script that runs the steps in order is safe.

import Simulation
import Traffic

extension LinkCommands {
  private static let goal: String = "DECLARE goal pg_lsn := pg_current_wal_lsn(); "

  /// A transaction that replicates, but changes no row.
  package static let emptyCommit: String = "SELECT pg_logical_emit_message(true, '', '')"

  private func waiting(while condition: String, _ declaration: String = "", each: String = "")
    -> String
  {
    """
    DO $$ \(declaration)BEGIN
      WHILE \(condition)
      LOOP PERFORM \(each)pg_sleep(0.1); END LOOP; END $$
    """
  }

  /// Waits until every other region has applied what a region has committed so far.
  package func draining(_ region: Region.ID) -> ProcedureStep {
    let behind =
      "EXISTS (SELECT FROM pg_replication_slots WHERE\n    database = current_database() AND confirmed_flush_lsn < goal)"
    return ProcedureStep(
      "Wait until every logical slot has drained.", in: topology.name(of: region),
      until: waiting(while: behind, Self.goal), action: .drain)
  }

  /// Returns no step for a condition that SQL cannot show.
  package func steps(awaiting condition: RunbookCondition) -> [ProcedureStep] {
    if condition.what == .removed {
      return links(of: condition.region).map { link in
        let (region, row) =
          link.from == condition.region ? (link.to, entry(link)) : (link.from, slotEntry(link))
        return step("", in: region, until: waiting(while: "EXISTS (SELECT \(row))"))
      }
    }
    guard condition.what == .drained, let link = condition.link else { return [] }
    let behind = "NOT EXISTS (SELECT \(slotEntry(link)) AND confirmed_flush_lsn >= goal)"
    let applied = step(
      "Wait for the slot.", in: link.from, until: waiting(while: behind, Self.goal))
    let advice =
      isPglogical
      ? " A copy can need one more commit at its origin. If that is idle, run \(Self.emptyCommit) there."
      : ""
    // pglogical's request for a copy travels on the link, so the slot comes first.
    return [
      applied,
      step(
        "Wait for the end of each copy." + advice, in: link.to,
        until: waiting(while: isCopying(link))),
    ]
  }

  package func isCopying(_ link: ReplicationLink) -> String {
    isPglogical
      ? "EXISTS (SELECT FROM pglogical.local_sync_status WHERE sync_subid = (SELECT sub_id \(entry(link))) AND sync_status NOT IN ('r', 'y'))"
      : "EXISTS (SELECT FROM pg_subscription_rel WHERE srsubid = (SELECT oid \(entry(link))) AND srsubstate NOT IN ('r', 's'))"
  }

  func workerHasEnded(_ link: ReplicationLink) -> String {
    guard isPglogical else {
      return waiting(
        while:
          "EXISTS (SELECT FROM pg_stat_subscription WHERE subname = '\(subscription(link))' AND pid IS NOT NULL)"
      )
    }
    return waiting(while: workerExists("apply", link), each: "pg_stat_clear_snapshot(), ")
  }

  /// - Parameter kind: The kind of pglogical's worker, `apply` or `sync`.
  func workerExists(_ kind: String, _ link: ReplicationLink) -> String {
    "EXISTS (SELECT FROM pg_stat_activity WHERE backend_type LIKE (SELECT 'pglogical \(kind) %:' || sub_id \(entry(link))))"
  }

  /// Fails unless a subscription of PostgreSQL has some tables.
  func requiring(_ tables: [String], on link: ReplicationLink) -> String {
    let names = tables.map { Self.qualified($0).sqlString }.joined(separator: ",\n  ")
    let body = """
       BEGIN ASSERT ARRAY[\(names)]::regclass[] <@ ARRAY(
        SELECT srrelid::regclass FROM pg_subscription_rel
        JOIN pg_subscription s ON s.oid = srsubid
        WHERE subname = '\(subscription(link))'), 'not published'; END
      """
    return "DO " + (body + " ").dollarQuoted()
  }
}

extension String {
  /// This text as a dollar-quoted string, with a tag that it does not contain.
  package func dollarQuoted(_ name: String = "") -> String {
    var tag = "$\(name)$"
    while utf8.firstRange(of: tag.utf8) != nil { tag = "$x" + tag.dropFirst() }
    return tag + self + tag
  }
}
