// The presets postgres-logical and pglogical: every region takes writes and subscribes to every other. No region forwards changes.

import Foundation
import Recordings
import Relational
import ScenarioFile
import Simulation
import Synchronization

final class LogicalReplication: LiveSystem {
  private let cluster: PostgresCluster
  private let isPglogical: Bool
  private let extensionVersion = Mutex("")
  /// For each stopped link, its apply worker's error.
  private let errors = Mutex<[ReplicationLink: String]>([:])

  init(_ testbed: Testbed, _ programs: Programs) throws {
    cluster = try PostgresCluster(testbed, programs)
    isPglogical = testbed.plan.product == .pglogical
  }

  var name: String { "PostgreSQL \(cluster.version)" + extensionVersion.withLock { $0 } }
  var servers: [Server] { cluster.servers }
  private var topology: Topology { cluster.testbed.topology }

  func clientPort(of region: Region.ID) -> Int { cluster.port(of: region) }
  func isPrimary(_ region: Region.ID) -> Bool? { nil }

  func connect(port: Int, isAbandoned: () -> Bool) throws -> any Session {
    try cluster.session(port: port, isAbandoned: isAbandoned)
  }

  func record(of workload: SQLWorkload, _ survivors: [Region.ID]) throws -> SQLRecord? {
    try cluster.record(of: workload, survivors, errors: errors.withLock { $0 })
  }

  private func links(among regions: [Region.ID]) -> [ReplicationLink] {
    regions.flatMap { to in regions.filter { $0 != to }.map { ReplicationLink(from: $0, to: to) } }
  }

  private static func subscription(_ link: ReplicationLink) -> String {
    "from_\(link.from.index)_to_\(link.to.index)"
  }

  // MARK: Setting up

  func launch() throws {
    try cluster.initialize()
    let settings = try settings()
    for region in topology.ids { try cluster.start(region, settings: settings) }
    for region in topology.ids {
      // The user's DDL must not own the extension's schema. pglogical looks into it at every DROP, with the rights of the session.
      if isPglogical {
        try cluster.control(region).run(
          "CREATE SCHEMA pglogical; GRANT USAGE ON SCHEMA pglogical TO PUBLIC")
      }
      try cluster.createTables(in: region)
    }
    let controls = try topology.ids.map(cluster.control)
    for (region, control) in zip(topology.ids, controls) { try publish(region, on: control) }
    for link in links(among: topology.ids) {
      let (name, address) = (Self.subscription(link), cluster.address(from: link.to, to: link.from))
      try controls[link.to.index].run(
        isPglogical
          ? "SELECT pglogical.create_subscription('\(name)', '\(address)', synchronize_data := false, forward_origins := '{}')"
          : "CREATE SUBSCRIPTION \(name) CONNECTION '\(address)' PUBLICATION everything WITH (origin = none, copy_data = false)"
      )
    }
    // pglogical creates its replication slots in the background, and misses what is written before.
    try Deadline().require("the subscriptions to start") {
      try controls.allSatisfy {
        try $0.value("SELECT count(*) FROM pg_stat_replication WHERE state = 'streaming'")
          == "\(topology.count - 1)"
      }
    }
    if let stuck = try settle(topology.ids).first { throw LiveError.failed(stuck) }
  }

  private func settings() throws -> [String] {
    let common = [
      "wal_level=logical", "track_commit_timestamp=on", "max_worker_processes=32",
      "wal_retrieve_retry_interval=250ms",
    ]
    guard isPglogical else { return common + ["max_logical_replication_workers=16"] }
    // Later minor versions only load the output plugins that this setting lists.
    let known = try cluster.testbed.workspace.run([
      cluster.program("postgres"), "--describe-config",
    ])
    return common + [
      "shared_preload_libraries=pglogical", "pglogical.conflict_resolution=last_update_wins",
    ]
      + (known.contains("output_plugin_libraries")
        ? ["output_plugin_libraries=pglogical_output"] : [])
  }

  private func publish(_ region: Region.ID, on control: PostgresConnection) throws {
    // Neither product can publish an UNLOGGED table.
    let tables: [(name: String, layout: SQLTable)] =
      PostgresSession.replicatedTables.map { (name: $0, layout: SQLTable(name: $0)) }
      + zip(cluster.schema?.tableNames ?? [], cluster.schema?.database.tables ?? []).filter {
        !$1.isUnlogged
      }.map {
        (name: $0, layout: $1)
      }
    guard isPglogical else {
      try control.run(
        "CREATE PUBLICATION everything FOR TABLE \(tables.map(\.name).joined(separator: ", "))")
      return
    }
    let address = cluster.address(port: cluster.port(of: region), application: "pglogical")
    if let schema = cluster.schema, let code = try control.value(UserRole.codeRunByApplyWorkers) {
      throw schema.refusal("\(code), which pglogical's apply worker would run as a superuser")
    }
    try control.run("REVOKE USAGE ON SCHEMA pglogical FROM PUBLIC; CREATE EXTENSION pglogical")
    try control.run("SELECT pglogical.create_node('node\(region.index)', '\(address)')")
    let additions: [String] = tables.map { name, layout in
      let set: String =
        layout.hasReplicaIdentity(acceptsFull: false) ? "default" : "default_insert_only"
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

  /// Each region writes a marker. A link is done when the marker arrives, or when it has failed since its receiver last changed.
  func settle(_ survivors: [Region.ID]) throws -> [String] {
    var (controls, markers): ([Region.ID: PostgresConnection], [Region.ID: String]) = ([:], [:])
    for region in survivors {
      let control = try cluster.control(region)
      try cluster.endClients(on: control)
      controls[region] = control
      markers[region] = try control.value(
        "INSERT INTO splitbrain.markers (origin) VALUES (\(region.index)) RETURNING id")
    }
    var (pending, stopped) = (links(among: survivors), [ReplicationLink: String]())
    var nextRestart = Deadline(in: .seconds(1))
    let patience = max(cluster.testbed.scenario.settle, .seconds(90))
    _ = try Deadline(in: patience).wait {
      pending = try pending.filter {
        let marker = "origin = \($0.from.index) AND id = \(markers[$0.from] ?? "0")"
        return try controls[$0.to]?.value("SELECT 1 FROM splitbrain.markers WHERE \(marker)") == nil
      }
      stopped = [:]
      for link in pending {
        guard let (time, message) = lastError(of: link), let control = controls[link.to],
          try time > lastChange(on: control)
        else { continue }
        stopped[link] = message
      }
      // pglogical can wait for minutes before it restarts a worker that has failed.
      if isPglogical, nextRestart.hasPassed {
        for link in pending where stopped[link] == nil {
          try controls[link.to]?.run(
            "SELECT pglogical.alter_subscription_enable('\(Self.subscription(link))', true)")
        }
        nextRestart = Deadline(in: .seconds(1))
      }
      return stopped.count == pending.count
    }
    errors.withLock { [stopped] in $0 = stopped }
    return pending.filter { stopped[$0] == nil }.map {
      "\(topology.name(of: $0.to)) has not applied everything from \(topology.name(of: $0.from))"
    }
  }

  /// When a server's tables last changed, in seconds since 1970.
  private func lastChange(on control: PostgresConnection) throws -> Double {
    guard cluster.schema != nil else { return 0 }
    let text = try control.value("SELECT extract(epoch FROM max(at)) FROM splitbrain.journal")
    return text.flatMap { Double($0) } ?? 0
  }

  /// The last error that a link's apply worker logged about a change, as opposed to its connection.
  private func lastError(of link: ReplicationLink) -> (time: Double, message: String)? {
    var (workers, last): (Set<Substring>, (Double, String)?) = ([], nil)
    for line in Workspace.read(servers[link.to.index].log).utf8.split(separator: 10) {
      // The prefix has the time, the process and the SQLSTATE.
      let fields = line.split(separator: UInt8(ascii: "|"), maxSplits: 3).map(Substring.init)
      guard fields.count == 4, let time = Double(fields[0]) else { continue }
      if strstr(String(fields[3]), Self.subscription(link)) != nil { workers.insert(fields[1]) }
      guard workers.contains(fields[1]), fields[3].hasPrefix("ERROR:"),
        ["0A", "21", "22", "23", "42", "P0"].contains(fields[2].prefix(2))
      else { continue }
      last = (time, String(fields[3].dropFirst(6).drop { $0 == " " }))
    }
    return last
  }
}
