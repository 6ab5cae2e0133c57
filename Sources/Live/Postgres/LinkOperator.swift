// Sends the steps that reports print to real servers. It only fills in their names in angle brackets.

import Foundation
import Relational
import SQLScenarios
import ScenarioFile
import Simulation

/// An operator with a superuser's connections. Each method blocks.
struct LinkOperator: Sendable {
  /// The tool's own publication.
  static let publication: String = "everything"

  let cluster: PostgresCluster
  let isPglogical: Bool
  let commands: LinkCommands
  /// Two skips must not wait for the same transaction, and two new subscriptions in opposite directions would wait for each other.
  /// Two copies into one region would need the same replication origin.
  private let oneAtATime: NSLock = NSLock()

  init(cluster: PostgresCluster, isPglogical: Bool) {
    (self.cluster, self.isPglogical) = (cluster, isPglogical)
    commands = LinkCommands(
      isPglogical ? .pglogical : .postgreSQL, cluster.testbed.topology, cluster.testbed.scenario.sql
    )
  }

  private var topology: Topology { cluster.testbed.topology }

  private func isUp(_ region: Region.ID) -> Bool { cluster.servers[region.index].processID != nil }

  /// A region that is down misses the order, as in a simulation.
  func obey(_ order: LinkOrder) throws {
    let link = order.link
    guard isUp(link.from), isUp(link.to), try order.action == .subscribe || isSubscribed(link)
    else { return }
    let steps = try commands(for: order).steps(order)
    switch order.action {
    case .subscribe, .resync: try oneAtATime.withLock { try send(steps) }
    case .skipTransaction: try oneAtATime.withLock { try skip(on: link, steps) }
    case .refreshSubscription, .invalidateSlot: try send(steps)
    }
  }

  /// Each step gets a session of its own, as with psql. The steps of a region that is down are skipped.
  func send(_ steps: [ProcedureStep], position: String = "") throws {
    for step in steps {
      guard let region = step.region.flatMap(topology.region), isUp(region) else { continue }
      let session = try cluster.control(region)
      for sql in step.statements {
        try session.run(
          filled(sql, in: region, on: session).replacing(LinkCommands.position, with: position))
      }
    }
  }

  func filled(_ sql: String, in region: Region.ID, on session: PostgresConnection) throws -> String
  {
    let publications =
      [Self.publication]
      + (cluster.schema?.database.listedPublication.map { [$0.quotedName] } ?? [])
    var text = sql.replacingOccurrences(
      of: LinkCommands.publication, with: publications.joined(separator: ", "))
    for link in commands.links(of: region) {
      text = text.replacingOccurrences(of: commands.subscription(link), with: link.subscription)
      if link.to == region {
        text = text.replacingOccurrences(
          of: "'\(LinkCommands.database(in: topology.name(of: link.from)))'",
          with: "'\(cluster.address(from: region, to: link.from))'")
      }
      guard text.contains(commands.slot(link)) else { continue }
      let query =
        "SELECT pglogical.pglogical_gen_slot_name(current_database(), 'node\(link.from.index)', '\(link.subscription)')"
      text = text.replacingOccurrences(
        of: commands.slot(link),
        with: try (isPglogical ? session.value(query) : nil) ?? link.subscription)
    }
    return text
  }

  private func isSubscribed(_ link: ReplicationLink) throws -> Bool {
    let session = try cluster.control(link.to)
    return try session.value(filled("SELECT 1 " + commands.entry(link), in: link.to, on: session))
      != nil
  }

  /// The tables of a program are known only to the server.
  private func commands(for order: LinkOrder) throws -> LinkCommands {
    var own = commands
    let session = try cluster.control(order.action == .resync ? order.link.to : order.link.from)
    if cluster.testbed.plan.runsProgram {
      own.tables = try session.run(
        """
        SELECT concat_ws('.', nullif(nspname, 'public'), relname), pg_get_replica_identity_index(c.oid) IS NOT NULL, relkind = 'p',
          EXISTS (SELECT FROM pg_constraint WHERE confrelid = c.oid AND conrelid <> c.oid)
        FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
        WHERE relkind IN ('r', 'p') AND relpersistence = 'p' AND \(ApplicationDatabase.isProgramRelation())
        """
      ).map {
        LinkCommands.Table(
          $0[0] ?? "", hasKey: $0[1] == "t", isPartitioned: $0[2] == "t",
          isReferenced: $0[3] == "t", isNew: true)
      }
    }
    guard let name = order.table else { return own }
    guard let table = own.table(named: name) else {
      throw LiveError.failed("there is no table \(name.quotedLiteral)")
    }
    if table.isReferenced || cluster.testbed.plan.runsProgram,
      let code = try session.value(UserRole.codeRunByApplyWorkers)
    {
      throw LiveError.failed(
        "resync is refused, because a superuser empties the table, and \(code)")
    }
    return own
  }

  /// pglogical can wait for minutes before it restarts a worker that has failed.
  func restartWorkers(in region: Region.ID) throws {
    guard isPglogical, isUp(region) else { return }
    try cluster.control(region).run(
      "SELECT pglogical.alter_subscription_enable(subscription_name::name, true) FROM pglogical.show_subscription_status() WHERE status = 'down'"
    )
  }

  /// A copy of pglogical that has to catch up ends only at its origin's next commit.
  func unblockCopies(from region: Region.ID) throws {
    guard isPglogical, isUp(region) else { return }
    try cluster.control(region).run(
      LinkCommands.emptyCommit + " FROM pg_stat_replication WHERE application_name LIKE '%catchup'")
  }

  /// In pglogical 2.4.2, idle workers and the supervisor ignore the signal for which DROP DATABASE waits. The workers restart if ended.
  func unblockDropOfDatabase(in region: Region.ID) throws {
    guard isPglogical, isUp(region), cluster.testbed.plan.runsProgram else { return }
    // A session in the program's database would itself keep that from being dropped.
    try cluster.connect(to: region, asUser: false, with: ["dbname": "postgres"]).run(
      """
      SELECT pg_terminate_backend(pid) FROM pg_stat_activity
      WHERE backend_type ~ '^pglogical (apply|supervisor)' AND backend_start < (
        SELECT max(query_start) FROM pg_stat_activity WHERE wait_event = 'ProcSignalBarrier')
      """)
  }

  /// Reads the position from the subscriber's log, as the step says. It has no effect on a link that is not stopped.
  private func skip(on link: ReplicationLink, _ steps: [ProcedureStep]) throws {
    let control: PostgresConnection = try cluster.control(link.to)
    let origin = try filled(
      isPglogical ? "'\(commands.slot(link))'" : "(SELECT 'pg_' || oid \(commands.entry(link)))",
      in: link.to, on: control)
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
    try send(steps, position: blocked)
    _ = try Deadline(in: .seconds(10)).wait { try !isAhead() }
  }
}
