// What streaming and logical replication share: an installation of PostgreSQL, a server in each region, and the tables in them.

import Foundation
import Histories
import Recordings
import Relational
import SQLScenarios
import ScenarioFile
import Simulation
import Support
import Synchronization

/// A PostgreSQL server for each region.
final class PostgresCluster: Sendable {
  let testbed: Testbed
  let servers: [Server]
  /// Such as `18.1`.
  let version: String
  /// Nil unless the workload is SQL.
  let schema: PostgresSchema?
  let programs: URL
  private let pq: LibPQ
  private let ports: [ReservedPort]
  /// The proxy's port for each link between two regions.
  private let linkPorts: [Link.ID: Int]
  /// Other users of the machine can reach the ports.
  let password = UUID().uuidString
  let userPassword: String = UUID().uuidString
  let calls = CallResults()
  /// The journals of servers whose data was destroyed.
  private let savedJournals = Mutex<[Journal]>([])

  init(_ testbed: Testbed, _ programs: Programs) throws {
    (self.programs, version) = try Self.find(for: testbed.plan.product, programs, testbed.workspace)
    pq = try LibPQ(prefix: self.programs.deletingLastPathComponent().path)
    (self.testbed, servers) = (testbed, testbed.makeServers())
    schema = PostgresSchema(testbed.scenario, isJournaled: !testbed.plan.hasOperations)
    ports = try servers.map { _ in try ReservedPort() }
    var linkPorts: [Link.ID: Int] = [:]
    for from in testbed.topology.ids {
      for to in testbed.topology.ids where from != to {
        let route = Route.between(from, to, in: testbed.topology)
        linkPorts[route.out[0]] = try testbed.proxy.listen(
          Proxy.Destination(port: ports[to.index].number, route: route, lag: testbed.plan.lag))
      }
    }
    self.linkPorts = linkPorts
  }

  /// The folder and version of the first installation that can run a preset.
  private static func find(for product: Product, _ programs: Programs, _ workspace: Workspace)
    throws -> (URL, String)
  {
    // Subscriptions in both directions need `origin = none`.
    let oldest = product == .logical ? 16 : 14
    for server in programs.all(named: "postgres") {
      let folder = server.deletingLastPathComponent()
      let hasExtension = ["lib", "lib/postgresql"].contains { library in
        ["so", "dylib"].contains {
          FileManager.default.fileExists(atPath: "\(folder.path)/../\(library)/pglogical.\($0)")
        }
      }
      guard product != .pglogical || hasExtension,
        let version = try workspace.run([server.path, "--version"])
          .firstMatch(of: /\) ((\d+)\S*)/), Int(version.2) ?? 0 >= oldest
      else { continue }
      return (folder, String(version.1))
    }
    throw switch product {
    case .pglogical:
      programs.missing(
        "PostgreSQL with pglogical", install: "apt-get install postgresql-15-pglogical")
    case .logical:
      programs.missing(
        "PostgreSQL 16 or later", install: "micromamba create -p DIR -c conda-forge postgresql=18")
    default: programs.missing("PostgreSQL 14 or later", install: "apt-get install postgresql")
    }
  }

  func program(_ name: String) -> String { programs.appendingPathComponent(name).path }

  // MARK: Addresses

  /// Subscriptions must be in a program's database. Otherwise the tool stays out of it, so that the program can drop it.
  private var database: String {
    testbed.plan.runsProgram && testbed.plan.product.isMultiWriter
      ? ApplicationDatabase.name : "postgres"
  }

  func port(of region: Region.ID) -> Int { ports[region.index].number }

  func isListening(_ region: Region.ID) -> Bool { ports[region.index].isListening }

  func isStandby(_ region: Region.ID) -> Bool {
    FileManager.default.fileExists(atPath: servers[region.index].dataFolder + "/standby.signal")
  }

  /// Whether both servers run, and no partition is between them.
  func areConnected(_ first: Region.ID, _ second: Region.ID) throws -> Bool {
    let route = Route.between(first, second, in: testbed.topology)
    return try [first, second].allSatisfy { servers[$0.index].isResponsive }
      && !testbed.proxy.isCut(route.out + route.back)
  }

  /// - Parameters:
  ///   - port: The port of a server or of the proxy.
  ///   - application: The name of the session on the server.
  ///   - asUser: Whether to log in as the role that runs the user's SQL, instead of the superuser.
  func address(port: Int, application: String, asUser: Bool = false) -> String {
    "hostaddr=127.0.0.1 host=127.0.0.1 port=\(port) user=\(asUser ? UserRole.name : "postgres") "
      + "password=\(asUser ? userPassword : password) "
      + "dbname=\(database) sslmode=disable gssencmode=disable application_name=\(application)"
  }

  /// The address at which one region's server reaches another's, through the proxy.
  func address(from: Region.ID, to: Region.ID) -> String {
    let port = linkPorts[testbed.topology.link(from: from, to: to)] ?? 0
    return address(port: port, application: "node\(from.index)")
  }

  /// A connection of the tool itself, which bypasses the proxy and does not wait for standbys. Waits until the server is ready.
  func control(_ region: Region.ID) throws -> PostgresConnection {
    try connect(to: region, asUser: false)
  }

  /// A connection that sees all rows of a program's tables. Planning a query can call the functions of an index, so it is no superuser.
  func reader(in region: Region.ID, database: String) throws -> PostgresConnection {
    try connect(
      to: region, asUser: false, with: ["dbname": database, "user": ApplicationDatabase.reader])
  }

  func connect(
    to region: Region.ID, asUser: Bool, with parameters: KeyValuePairs<String, String> = [:]
  ) throws
    -> PostgresConnection
  {
    let (deadline, server) = (Deadline(), servers[region.index])
    let address =
      address(port: port(of: region), application: "control", asUser: asUser)
      + " options=-csynchronous_commit=local" + parameters.map { Self.parameter($0, $1) }.joined()
    var connection: PostgresConnection?
    _ = try deadline.wait {
      try server.checkRunning()
      connection = try? PostgresConnection(pq, address) { deadline.hasPassed }
      return connection != nil || server.processID == nil
    }
    guard let connection else {
      throw LiveError.failed(
        "the server of \(server.name) takes no connections: \(Workspace.tail(server.log))")
    }
    return connection
  }

  /// Returns a quoted parameter to append to an address.
  static func parameter(_ name: String, _ value: String) -> String {
    " \(name)='\(value.replacingScalars { $0 == "'" || $0 == "\\" ? "\\\($0)" : nil })'"
  }

  func session(port: Int, isAbandoned: () -> Bool) throws -> any Session {
    let address = address(port: port, application: "client", asUser: true)
    let connection = try PostgresConnection(pq, address, isAbandoned: isAbandoned)
    return PostgresSession(connection, schema, calls)
  }

  // MARK: Setting up

  /// Creates the same empty database in every region.
  func initialize() throws {
    let (workspace, first) = (testbed.workspace, servers[0].dataFolder)
    try workspace.write(password, to: workspace.path("password"))
    let initdb: [String] = [
      program("initdb"), "--pgdata", first, "--username=postgres", "--auth=md5", "--pwfile",
      workspace.path("password"), "--locale=C", "--encoding=UTF8", "--wal-segsize=1", "--no-sync",
    ]
    // PostgreSQL's dialect changes the case of all letters, and SQLite's only that of ASCII. Some systems lack C.UTF-8.
    if schema?.database.runsPostgreSQL != true && !testbed.plan.runsProgram
      || (try? workspace.run(initdb + ["--lc-ctype=C.UTF-8"])) == nil
    {
      try workspace.run(initdb)
    }
    try testbed.application?.create(in: first, self)
    try workspace.run(servers.dropFirst().map { ["/bin/cp", "-Rp", first, $0.dataFolder] })
  }

  /// The superuser's address with the password in a file, because other users can see a command line.
  func commandLineAddress(of region: Region.ID) throws -> String {
    let file = testbed.workspace.path("pgpass")
    try testbed.workspace.write("*:*:*:*:\(password)", to: file)
    return address(port: port(of: region), application: "backup")
      .replacing("password=\(password)", with: "passfile='\(file)'")
  }

  /// Takes a base backup of a region's server.
  func copy(_ region: Region.ID, to folder: String) throws {
    let address = try commandLineAddress(of: region)
    try testbed.workspace.run([
      program("pg_basebackup"), "--dbname", address, "--pgdata", folder, "--checkpoint=fast",
      "--wal-method=fetch", "--no-manifest", "--no-sync",
    ])
  }

  /// Starts a region's server with some settings besides the common ones.
  func start(_ region: Region.ID, settings: [String]) throws {
    let workload = testbed.scenario.workload.load.clientsPerRegion * testbed.topology.count
    let common = [
      "listen_addresses=127.0.0.1", "port=\(port(of: region))", "unix_socket_directories=",
      "fsync=off", "full_page_writes=off", "autovacuum=off", "jit=off", "shared_buffers=32MB",
      "max_connections=\(workload * 2 + 400)", "dynamic_shared_memory_type=mmap",
      "client_connection_check_interval=500ms", "log_line_prefix=%n|%p|%e|",
      "deadlock_timeout=\((testbed.scenario.sql?.isolation ?? IsolationOptions()).deadlockTimeout.nanoseconds / 1_000_000)ms",
    ]
    let own: [String] = testbed.application?.settings(for: testbed.plan) ?? []
    try servers[region.index].start(
      [program("postgres"), "-D", servers[region.index].dataFolder]
        + (common + settings + own).flatMap { ["-c", $0] })
  }

  /// Creates the tool's tables and the scenario's, with their initial rows.
  func createTables(in region: Region.ID) throws {
    if let application = testbed.application { return try application.setUp(region, self) }
    let connection = try control(region)
    try connection.run(
      PostgresSession.tables(for: testbed.scenario) + UserRole.creation(password: userPassword))
    try connection.run("SET search_path = pg_catalog")
    for role in testbed.plan.grantees {
      _ = try connection.rejection(of: "CREATE ROLE \(role.quotedName)")
    }
    try schema?.create(
      in: region, hasRows: testbed.plan.members.contains(region), control: connection,
      preparing: region == testbed.firstPrimary ? testbed.prediction.sql : nil
    ) { try connect(to: region, asUser: true) }
  }

  /// Ends the clients' backends, which may still wait for a lock or a standby.
  func endClients(on connection: PostgresConnection) throws {
    try Deadline().require("the clients' backends to exit") {
      try connection.run(
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE usename <> 'postgres' AND client_port IS NOT NULL"
      ).isEmpty
    }
  }

  // MARK: The end of a SQL run

  /// Retains the journal of a server whose data is about to be destroyed. Clients are locked out first, so that it is complete.
  func saveJournal(of region: Region.ID) throws {
    guard schema != nil else { return }
    let connection: PostgresConnection = try control(region)
    try testbed.workspace.write(
      "host all,replication postgres 127.0.0.1/32 md5\n",
      to: servers[region.index].dataFolder + "/pg_hba.conf")
    try connection.run("SELECT pg_reload_conf()")
    try endClients(on: connection)
    let journal = try Journal(region, on: connection)
    savedJournals.withLock { $0.append(journal) }
  }

  /// - Parameter errors: For each link whose apply worker fails, the error.
  func record(
    of workload: SQLWorkload, _ survivors: [Region.ID], errors: [ReplicationLink: String] = [:]
  ) throws -> SQLRecord? {
    guard let schema else { return nil }
    guard schema.isJournaled else { return try finalState(of: workload, survivors, schema) }
    let regions: [(journal: Journal, tables: [[[Datum]]])] = try survivors.map {
      (try Journal($0, on: control($0)), try schema.rows(on: connect(to: $0, asUser: true)))
    }
    // The survivors have been read, so a lost server can no longer change the result.
    for region in testbed.topology.ids where !survivors.contains(region) {
      servers[region.index].setPaused(false)
      try servers[region.index].restart()
      if servers[region.index].processID != nil { try saveJournal(of: region) }
    }
    return try ObservedRun(
      workload, schema, results: calls.all, survivors: regions,
      destroyed: savedJournals.withLock { $0 }, errors: errors, testbed
    ).record
  }

  private func finalState(
    of workload: SQLWorkload, _ survivors: [Region.ID], _ schema: PostgresSchema
  ) throws -> SQLRecord? {
    guard let simulated = testbed.prediction.sql else { return nil }
    let versions: SchemaVersions = simulated.rows.versions
    let regions: [(id: Region.ID, version: Int, tables: [[[Datum]]])] = try survivors.filter {
      !testbed.prediction.departedRegions.contains($0)
    }.map { region in
      let registers: [Key: Datum] =
        testbed.prediction.simulation?.databases.first { $0.region == region }.map(
          simulated.registers(of:)) ?? [:]
      let predicted: Int = Int(simulated.rows.schemaKey.flatMap { registers[$0]?.integer } ?? 0)
      guard
        let version = try schema.version(on: control(region), among: versions, predicted: predicted)
      else {
        throw LiveError.failed(
          "\(testbed.topology.name(of: region)) ends with tables or columns that no simulated region had"
        )
      }
      return (
        region, version,
        try schema.rows(of: versions[version], on: connect(to: region, asUser: true))
      )
    }
    return SQLRecord(workload, versions, results: calls.all, regions: regions)
  }
}
