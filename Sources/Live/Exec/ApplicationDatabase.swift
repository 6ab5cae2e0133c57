// The database and the role of a user's program: their creation, `--setup`, and the dumps for an audit.

import ArgumentParser
import Foundation
import Relational
import Simulation
import SplitbrainCommand

/// Replaces the scenario's tables when a `PostgresCluster` is set up.
struct ApplicationDatabase: Sendable {
  static let name: String = "app"
  /// The role that checks the program's tables at the end.
  static let reader: String = "splitbrain_reader"

  /// Publishes the setup's tables. pglogical replicates only the inserts of a table without a key.
  static let pglogicalTables: String = """
    SELECT pglogical.replication_set_add_table(
      CASE WHEN pg_get_replica_identity_index(oid) IS NULL THEN 'default_insert_only' ELSE 'default' END, oid)
    FROM pg_class WHERE relkind = 'r' AND relpersistence = 'p' AND relowner = '\(UserRole.name)'::regrole
    """

  /// The shell command of `--setup`.
  let setup: String?
  /// Whether the schema and the rows are dumped after the setup.
  let isDumped: Bool

  /// These override the servers' other settings.
  func settings(for plan: LivePlan) -> [String] {
    let timeout = 60 + Int(plan.lag.map { ($0.base + $0.spread).seconds * 4 } ?? 0)
    return [
      "log_line_prefix=\(LogLine.sessionPrefix)", "log_disconnections=on",
      "track_commit_timestamp=on",
      "shared_buffers=128MB", "wal_keep_size=16GB", "wal_retrieve_retry_interval=250ms",
      "wal_sender_timeout=\(timeout)s", "wal_receiver_timeout=\(timeout)s",
    ]
  }

  /// Creates the role and its database in a data folder, before that is copied to the other regions.
  func create(in folder: String, _ cluster: PostgresCluster) throws {
    let workspace = cluster.testbed.workspace
    // The owner of a database can change its defaults, which must not reach the tool's sessions.
    let fixed = [
      "search_path = pg_catalog", "timezone = 'UTC'", "datestyle = 'ISO'", "statement_timeout = 0",
      "idle_session_timeout = 0", "default_transaction_read_only = off",
      "default_transaction_isolation = 'read committed'",
      "client_encoding = 'UTF8'",
    ]
    try workspace.write(
      """
      CREATE ROLE \(UserRole.name) LOGIN CREATEDB PASSWORD '\(cluster.userPassword)'
      CREATE ROLE \(Self.reader) LOGIN BYPASSRLS PASSWORD '\(cluster.password)' IN ROLE \(UserRole.name)
      CREATE DATABASE \(Self.name) OWNER \(UserRole.name)
      ALTER ROLE \(UserRole.name) SET synchronous_commit = local
      \(fixed.map { "ALTER ROLE postgres SET \($0)\nALTER ROLE \(Self.reader) SET \($0)\n" }.joined())
      """, to: workspace.path("create.sql"))
    try workspace.run([
      "/bin/sh", "-c", "exec \"$@\" < create.sql", "sh", cluster.program("postgres"), "--single",
      "-F", "-D", folder,
      "--exit_on_error=on", "--track_commit_timestamp=on", "--dynamic_shared_memory_type=mmap",
      "postgres",
    ])
  }

  /// Prepares a region that takes writes, before its replication starts.
  func setUp(_ region: Region.ID, _ cluster: PostgresCluster) throws {
    let plan = cluster.testbed.plan
    // Waits for the server, and leaves no connection that would stop the setup from dropping the database.
    _ = try cluster.control(region)
    try runSetup(in: region, cluster)
    let control = try cluster.control(region)
    try cluster.endClients(on: control)
    if isDumped, region == cluster.testbed.firstPrimary {
      try dump([.schema, .rows], of: Self.name, in: region, cluster)
    }
    if plan.product.isMultiWriter {
      try control.run(
        """
        CREATE SCHEMA splitbrain;
        GRANT USAGE ON SCHEMA splitbrain TO \(UserRole.name);
        CREATE TABLE \(PostgresSession.markers) (id serial, origin integer)
        """)
    }
    if plan.product == .pglogical, let code = try control.value(UserRole.codeRunAfterDDL) {
      CommandSupport.error(
        "--setup: \(code), which pglogical's apply worker would run as a superuser; use postgres-logical"
      )
      throw CommandSupport.badInput
    }
    if plan.option("sequences") == "interleaved" { try interleaveSequences(in: region, cluster) }
    try control.run(
      (["RESET synchronous_commit"] + ProgramLog.settings).map {
        "ALTER ROLE \(UserRole.name) \($0);"
      }.joined())
  }

  /// Every URL leads to the one server that is being set up.
  private func runSetup(in region: Region.ID, _ cluster: PostgresCluster) throws {
    guard let setup else { return }
    let port = cluster.port(of: region)
    let name = cluster.servers[region.index].name
    var variables = UserProgram.variables(
      port: port, regionPorts: cluster.servers.map { _ in port }, cluster)
    variables["SPLITBRAIN_REGION"] = name
    let program = try UserProgram(
      ["/bin/sh", "-c", "exec < /dev/null >&2; " + setup], variables: variables, cluster)
    defer { program.passOnInterruption() }
    try Deadline(in: .longest).require("--setup") { program.status != nil }
    guard let status = program.status, status != 0 else { return }
    CommandSupport.error("splitbrain-live: --setup failed with status \(status) in \(name)")
    throw ExitCode.failure
  }

  private func interleaveSequences(in region: Region.ID, _ cluster: PostgresCluster) throws {
    let owner = try cluster.connect(to: region, asUser: true)
    let statements = try owner.run(
      """
      SELECT format('ALTER SEQUENCE %s INCREMENT %s RESTART %s', seqrelid::regclass,
        seqincrement * \(cluster.servers.count), nextval(seqrelid) + seqincrement * \(region.index))
      FROM pg_sequence JOIN pg_class c ON c.oid = seqrelid WHERE relowner = current_user::regrole
      """)
    for case let statement? in statements.joined() { try owner.run(statement) }
  }

  /// A file in the workspace.
  enum Dump: String {
    case schema = "schema.sql"
    case rows = "before.sql"
  }

  func dump(_ files: [Dump], of database: String, in region: Region.ID, _ cluster: PostgresCluster)
    throws
  {
    let address =
      try cluster.commandLineAddress(of: region) + PostgresCluster.parameter("dbname", database)
    try cluster.testbed.workspace.run(
      files.map {
        [
          cluster.program("pg_dump"), "--dbname", address, "--file", $0.rawValue,
          $0 == .schema ? "--schema-only" : "--data-only",
          "--exclude-schema=splitbrain|pglogical", "--no-owner", "--no-privileges",
          "--no-publications", "--no-subscriptions", "--no-sync",
        ]
      })
  }
}

extension PostgresCluster {
  /// Removes this run's passwords from a text, even if a message has cut one short, and any literal after PASSWORD.
  func redacted(_ text: String) -> String {
    let starts = [password, userPassword].map { String($0.prefix(8)) }
    guard (starts + ["PASSWORD '", "password '"]).contains(where: { strstr(text, $0) != nil })
    else { return text }
    return text.replacingOccurrences(
      of:
        "(\(starts.joined(separator: "|")))[-0-9A-F]{0,28}|(?i)(?<=\\b(ROLE|USER) [^';]{1,100} PASSWORD ')([^']|'')+",
      with: "********", options: .regularExpression)
  }
}
