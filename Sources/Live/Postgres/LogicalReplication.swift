// The presets postgres-logical and pglogical: every region takes writes and subscribes to every other. No region forwards changes.

import Foundation
import Recordings
import Relational
import SQLScenarios
import ScenarioFile
import Simulation
import Synchronization

final class LogicalReplication: PostgresSystem {
  let cluster: PostgresCluster
  private let isPglogical: Bool
  private let extensionVersion = Mutex("")
  /// For each stopped link, its apply worker's error.
  private let errors = Mutex<[ReplicationLink: String]>([:])
  /// The links that should exist.
  private let subscriptions: Mutex<Set<ReplicationLink>> = Mutex([])
  /// For each region, when its failed workers are next restarted.
  private let restarts: Mutex<[Region.ID: Deadline]> = Mutex([:])
  let operations: LinkOperator
  private let hasOperations: Bool

  init(_ testbed: Testbed, _ programs: Programs) throws {
    cluster = try PostgresCluster(testbed, programs)
    (isPglogical, hasOperations) = (testbed.plan.product == .pglogical, testbed.plan.hasOperations)
    operations = LinkOperator(cluster: cluster, isPglogical: isPglogical)
  }

  var name: String { "PostgreSQL \(cluster.version)" + extensionVersion.withLock { $0 } }
  var servers: [Server] { cluster.servers }
  /// The error of each link that `settle` found stopped.
  var stoppedLinks: [ReplicationLink: String] { errors.withLock { $0 } }
  private var topology: Topology { cluster.testbed.topology }

  func clientPort(of region: Region.ID) -> Int { cluster.port(of: region) }
  func isPrimary(_ region: Region.ID) -> Bool? { nil }

  func connect(port: Int, isAbandoned: () -> Bool) throws -> any Session {
    try cluster.session(port: port, isAbandoned: isAbandoned)
  }

  func record(of workload: SQLWorkload, _ survivors: [Region.ID]) throws -> SQLRecord? {
    let stopped: [ReplicationLink: String] = errors.withLock { $0 }
    var record: SQLRecord? = try cluster.record(of: workload, survivors, errors: stopped)
    guard hasOperations else { return record }
    var log: LinkLog = LinkLog()
    log.mostRetainedBytes = nil
    for link in links(among: topology.ids) {
      var positions: Set<String?> = [nil]
      var all: [WorkerError] = WorkerError.all(of: link, in: servers[link.to.index])
      // A failed copy and a lost slot stop a link outside any transaction.
      if stopped[link] != nil, all.last?.position == nil { all[all.count - 1].position = "" }
      log.events += all.filter { positions.insert($0.position).inserted }.map {
        LinkEvent(
          at: cluster.testbed.proxy.clock.instant(at: Date(timeIntervalSince1970: $0.time)),
          kind: .stopped, link: link, detail: $0.message)
      }
      if let error = stopped[link] { record?.operations?.stopped.append((link, error)) }
    }
    log.events.sort { $0.at < $1.at }
    record?.operations?.linkLog = log
    return record
  }

  private func links(among regions: [Region.ID]) -> [ReplicationLink] {
    regions.flatMap { to in regions.filter { $0 != to }.map { ReplicationLink(from: $0, to: to) } }
  }

  // MARK: Operations

  func obey(_ order: LinkOrder) throws {
    try operations.obey(order)
    if order.action == .subscribe { _ = subscriptions.withLock { $0.insert(order.link) } }
  }

  func obey(_ command: Command, in region: Region.ID) throws {
    guard case .removeMember = command else { throw LiveError.failed("\(name) has no promotion") }
    subscriptions.withLock { $0.subtract(operations.commands.links(of: region)) }
    try operations.send(operations.commands.removing(region))
  }

  func tend(_ region: Region.ID) {
    guard hasOperations, restarts.withLock({ $0[region]?.hasPassed ?? true }) else { return }
    restarts.withLock { $0[region] = Deadline(in: .milliseconds(700)) }
    try? operations.unblockDropOfDatabase(in: region)
    try? operations.unblockCopies(from: region)
    try? operations.restartWorkers(in: region)
  }

  // MARK: Setting up

  func launch() throws {
    try cluster.initialize()
    let settings = try settings()
    for region in topology.ids { try cluster.start(region, settings: settings) }
    for region in topology.ids {
      try reserveExtensionSchema(in: region)
      try cluster.createTables(in: region)
      if isPglogical, cluster.testbed.plan.runsProgram { try recoverFromDropOfDatabase(in: region) }
    }
    let controls = try topology.ids.map(cluster.control)
    for (region, control) in zip(topology.ids, controls) { try publish(region, on: control) }
    let members: [Region.ID] = cluster.testbed.plan.members
    try operations.send(
      links(among: members).map { operations.commands.subscribing($0, copiesData: false) })
    subscriptions.withLock { $0 = Set(links(among: members)) }
    // pglogical creates its replication slots in the background, and misses what is written before.
    try Deadline().require("the subscriptions to start") {
      try members.allSatisfy {
        try controls[$0.index].value(
          "SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
          == "\(members.count - 1)"
      }
    }
    if let stuck = try settle(topology.ids).first { throw LiveError.failed(stuck) }
  }

  /// The user's DDL must not own the extension's schema. pglogical looks into it at every DROP, with the rights of the session.
  private func reserveExtensionSchema(in region: Region.ID) throws {
    guard isPglogical else { return }
    try cluster.control(region).runEach(
      """
      SELECT 'CREATE SCHEMA pglogical; GRANT USAGE ON SCHEMA pglogical TO PUBLIC'
      WHERE NOT EXISTS (SELECT FROM pg_namespace WHERE nspname = 'pglogical' AND nspowner = current_user::regrole)
      """)
  }

  /// A program's setup may have created its database again. That ends pglogical's supervisor, which starts only with the server.
  private func recoverFromDropOfDatabase(in region: Region.ID) throws {
    try reserveExtensionSchema(in: region)
    let supervisor = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'pglogical supervisor'"
    guard try cluster.control(region).value(supervisor) == nil else { return }
    try servers[region.index].stop(with: SIGINT)
    try servers[region.index].start()
  }

  private func settings() throws -> [String] {
    let common = [
      "wal_level=logical", "track_commit_timestamp=on", "max_worker_processes=32",
      "wal_retrieve_retry_interval=250ms", "max_replication_slots=32", "max_wal_senders=32",
    ]
    guard isPglogical else { return common + ["max_logical_replication_workers=16"] }
    // Later minor versions only load the output plugins that this setting lists.
    let known = try cluster.testbed.workspace.run([
      cluster.program("postgres"), "--describe-config",
    ])
    return common + [
      "shared_preload_libraries=pglogical",
      "pglogical.conflict_resolution=\(cluster.testbed.plan.option("insert_exists") == "earliest" ? "first" : "last")_update_wins",
    ]
      + (known.contains("output_plugin_libraries")
        ? ["output_plugin_libraries=pglogical_output"] : [])
  }

  private func publish(_ region: Region.ID, on control: PostgresConnection) throws {
    // Neither product can publish an UNLOGGED table.
    let tables: [(name: String, layout: SQLTable)] =
      (hasOperations ? [PostgresSession.markers] : PostgresSession.replicatedTables).map {
        (name: $0, layout: SQLTable(name: $0))
      }
      + zip(cluster.schema?.tableNames ?? [], cluster.schema?.database.tables ?? []).filter {
        !$1.isUnlogged && !$1.isAbsent
      }.map {
        (name: $0, layout: $1)
      }
    guard isPglogical else {
      var objects = "TABLE " + tables.map(\.name).joined(separator: ", ")
      if cluster.schema?.database.listedPublication != nil {
        objects =
          "TABLE "
          + tables.map(\.name).filter(PostgresSession.replicatedTables.contains).joined(
            separator: ", ")
      } else if hasOperations {
        // The tool's other tables would fail a copy.
        for name in PostgresSession.replicatedTables where name != PostgresSession.markers {
          try control.run("ALTER TABLE IF EXISTS \(name) SET UNLOGGED")
        }
        objects = "ALL TABLES"
      }
      try control.run("CREATE PUBLICATION \(LinkOperator.publication) FOR \(objects)")
      return
    }
    let address = cluster.address(port: cluster.port(of: region), application: "pglogical")
    if let schema = cluster.schema,
      let code = try control.value(
        hasOperations ? UserRole.codeRunAfterDDL : UserRole.codeRunByApplyWorkers)
    {
      throw schema.refusal("\(code), which pglogical's apply worker would run as a superuser")
    }
    try control.run("REVOKE USAGE ON SCHEMA pglogical FROM PUBLIC; CREATE EXTENSION pglogical")
    if hasOperations {
      try control.run(UserRole.allowingDDL(isReplicated: cluster.testbed.plan.replicatesDDL))
    }
    try control.run("SELECT pglogical.create_node('node\(region.index)', '\(address)')")
    let additions: [String] = tables.map { name, layout in
      let set: String =
        layout.hasReplicaIdentity(acceptsFull: false) && name != PostgresSession.markers
        ? "default" : "default_insert_only"
      // pglogical replicates partitions, and not their parent.
      return layout.isPartitioned
        ? "SELECT pglogical.replication_set_add_table('\(set)', relid) FROM pg_partition_tree(\(name.quotedLiteral)) WHERE isleaf;"
        : "SELECT pglogical.replication_set_add_table('\(set)', \(name.quotedLiteral));"
    }
    try control.run(additions.joined())
    let version = try control.value("SELECT pglogical.pglogical_version()") ?? ""
    extensionVersion.withLock { $0 = " with pglogical \(version)" }
  }

  // MARK: Quiescing

  func settle(_ survivors: [Region.ID]) throws -> [String] {
    for region in survivors { try cluster.endClients(on: cluster.control(region)) }
    let result = try sendMarkers(among: survivors) { _ in true }
    errors.withLock { $0 = result.stopped }
    return result.stuck
  }

  func awaitReplication() throws {
    func running() -> [Region.ID] { topology.ids.filter { servers[$0.index].isResponsive } }
    let regions = running()
    do {
      let result = try sendMarkers(among: regions) { try cluster.areConnected($0.from, $0.to) }
      let reasons =
        result.stuck
        + result.stopped.map {
          "the link from \(topology.name(of: $0.from)) to \(topology.name(of: $0.to)) is stopped: \($1)"
        }
      if !reasons.isEmpty { throw LiveError.failed(reasons.sorted().joined(separator: "\n")) }
    } catch  where regions != running() {
      // A fault has interrupted the wait.
      try awaitReplication()
    }
  }

  /// Each region writes a marker. A link is done when the marker arrives, or when it has failed since its receiver last changed.
  private func sendMarkers(among regions: [Region.ID], isAwaited: (ReplicationLink) throws -> Bool)
    throws -> (stopped: [ReplicationLink: String], stuck: [String])
  {
    var controls: [Region.ID: PostgresConnection] = [:]
    var markers: [Region.ID: String] = [:]
    for region in regions {
      let control = try cluster.control(region)
      controls[region] = control
      markers[region] = try control.value(
        "INSERT INTO splitbrain.markers (origin) VALUES (\(region.index)) RETURNING id, \(PostgresCluster.markTransaction)"
      )
    }
    let (existing, start): (Set<ReplicationLink>, Double) = (
      subscriptions.withLock { $0 }, Date().timeIntervalSince1970
    )
    var (pending, stopped) = (
      links(among: regions).filter(existing.contains), [ReplicationLink: String]()
    )
    var nextRestart = Deadline(in: .seconds(1))
    // Most markers arrive sooner than a long log can be read.
    let grace = Deadline(in: .milliseconds(300))
    let patience = max(cluster.testbed.scenario.settle, .seconds(90))
    _ = try Deadline(in: patience).wait {
      pending = try pending.filter(isAwaited).filter {
        let marker = "origin = \($0.from.index) AND id = \(markers[$0.from] ?? "0")"
        return try controls[$0.to]?.value(
          "SELECT 1 FROM splitbrain.markers WHERE \(marker) AND \(isCopied($0))") == nil
      }
      stopped = [:]
      for link in pending where grace.hasPassed {
        let errors: [WorkerError] = WorkerError.all(of: link, in: servers[link.to.index])
        if hasOperations {
          // No fault is on the link, so only the first new errors can come from a connection.
          if errors.count(where: { $0.time > start }) >= 3 { stopped[link] = errors.last?.message }
        } else if let error = errors.last(where: \.isAboutChange), let control = controls[link.to],
          try error.time > lastChange(on: control)
        {
          stopped[link] = error.message
        }
      }
      if nextRestart.hasPassed {
        for region in pending.filter({ stopped[$0] == nil }).map(\.to).distinct {
          try operations.restartWorkers(in: region)
        }
        nextRestart = Deadline(in: .seconds(1))
      }
      return stopped.count == pending.count
    }
    let stuck = pending.filter { stopped[$0] == nil }.map {
      "\(topology.name(of: $0.to)) has not applied everything from \(topology.name(of: $0.from))"
    }
    return (stopped, stuck)
  }

  /// When a server's tables last changed, in seconds since 1970.
  private func lastChange(on control: PostgresConnection) throws -> Double {
    guard cluster.schema != nil else { return 0 }
    let text = try control.value("SELECT extract(epoch FROM max(at)) FROM splitbrain.journal")
    return text.flatMap { Double($0) } ?? 0
  }

  /// The condition that a link has no unfinished copy.
  private func isCopied(_ link: ReplicationLink) -> String {
    "NOT "
      + operations.commands.isCopying(link).replacingOccurrences(
        of: operations.commands.subscription(link), with: link.subscription)
  }
}
