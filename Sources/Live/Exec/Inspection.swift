// Collects the report of a program's run. A check that cannot be made is recorded as unknown.

import Foundation
import Reports
import Simulation
import SplitbrainCommand

/// Looks at the servers before the program starts, and after it has ended.
struct Inspection {
  private let run: ExecRun
  private let logOffsets: [Int]
  private let walStarts: [CommitOrder.Start]
  private let initialTables: TableComparison
  private var log: ProgramLog = ProgramLog([], from: [], [])
  private(set) var report: ExecReport

  private var cluster: PostgresCluster { run.cluster }
  private var topology: Topology { cluster.testbed.topology }
  private var remaining: [Region.ID] {
    run.faults.survivors.filter { !run.faults.removedRegions.contains($0) }
  }
  /// The regions whose commits count: the primary, or all if there is none.
  private var holders: [Region.ID] {
    remaining.first { $0 == run.system.promotedPrimary }.map { [$0] } ?? remaining
  }

  init(before run: ExecRun) throws {
    let plan = run.cluster.testbed.plan
    let writers = plan.product.isMultiWriter ? plan.scenario.topology.ids : []
    self.run = run
    walStarts = try writers.map { try CommitOrder.start(on: run.cluster.control($0)) }
    initialTables = try TableComparison(writers, run.cluster)
    logOffsets = run.system.servers.map(\.logSize)
    report = ExecReport(
      scenario: plan.scenario.title, preset: plan.product.rawValue, system: run.system.name)
  }

  mutating func finish(commandStatus: Int?) throws {
    let stuck = try run.drain()
    log = ProgramLog(cluster.servers, from: logOffsets, run.traces)
    report.commandStatus = commandStatus
    report.commits = log.commits.count(where: \.isAcknowledged)
    report.comparedRegions = remaining.map(topology.name)
    if run.traces.isEmpty { report.notes.append("No client connected to the regions.") }
    listFaults()
    if let logical = run.system as? LogicalReplication {
      report.stoppedLinks = logical.stoppedLinks.map {
        (topology.name(of: $0.from), topology.name(of: $0.to), run.cluster.redacted($1))
      }.sorted { $0 < $1 }
      try attempt([.lostCommits, .conflicts]) { try $0.checkWriters() }
      try attempt([.violatedForeignKeys]) {
        $0.report.violatedForeignKeys = try $0.remaining.flatMap($0.cluster.violatedForeignKeys)
      }
    } else {
      try attempt([.lostCommits]) { try $0.checkPrimary() }
    }
    for reason in stuck {
      let subjects: [ExecReport.Subject] = [.conflicts, .stoppedLinks, .divergedTables]
      report.unknown += subjects.map { ($0, "Replication did not drain: \(reason).") }
    }
    if stuck.isEmpty { try attempt([.divergedTables]) { try $0.compareTables() } }
  }

  private mutating func attempt(
    _ subjects: [ExecReport.Subject], _ check: (inout Inspection) throws -> Void
  ) throws {
    do { try check(&self) } catch  where CommandSupport.interruption == nil {
      let reason = cluster.redacted("A check could not be made: \(error)")
      report.unknown += subjects.map { ($0, reason) }
    }
  }

  private func seconds(at instant: Instant) -> Double { (instant - run.start).seconds }

  private mutating func listFaults() {
    report.faults = run.heals.map { (seconds(at: $0), "heal") }
    for (number, fault) in run.faults.plans.enumerated() {
      let text = run.requests[number] ?? fault.text
      if let reason = run.faults.failures[number] {
        // The program has been told of its own request's failure.
        let line = cluster.redacted("The fault '\(text)' failed: \(reason).")
        if run.requests[number] == nil {
          report.unknown.append((.faults, line))
        } else {
          report.notes.append(line)
        }
      } else if let start = run.faults.starts[number] {
        report.faults.append((seconds(at: start), text))
      } else {
        report.notes.append("Not tested: the run ended before the fault \(text).")
      }
    }
    report.faults.sort { $0.seconds < $1.seconds }
  }

  private mutating func checkPrimary() throws {
    for region in remaining
    where region != run.system.promotedPrimary && run.system.isPrimary(region) == true {
      report.notes.append(
        "Split brain: \(topology.name(of: region)) is still a primary, and does not follow the new one. For a failover without a split brain, inject its outage before the promotion."
      )
    }
    listLost(among: try log.commits(missingFrom: holders, cluster))
  }

  private mutating func checkWriters() throws {
    // Apply workers commit asynchronously.
    for region in run.faults.survivors { try cluster.control(region).run("CHECKPOINT") }
    let orders = try zip(cluster.servers, walStarts).map {
      try CommitOrder(of: $0, from: $1, cluster)
    }
    let (lost, unsent) = log.commits(missingFrom: holders, orders)
    listLost(among: lost)
    if let first = unsent.first {
      let reason =
        "\(topology.name(of: first.region)) is gone, and \(unsent.count) of its commits changed no row elsewhere. "
        + "DDL, large objects and unpublished tables do not replicate. The first: "
      report.unknown.append(
        (.lostCommits, reason + cluster.redacted(first.statements.joined(separator: "; "))))
    }
    for from in topology.ids {
      for to in topology.ids where to != from {
        report.conflicts += try log.conflicts(
          on: ReplicationLink(from: from, to: to), orders, cluster)
      }
    }
    if cluster.testbed.plan.product == .logical, atoi(cluster.version) < 18,
      Set(log.commits.map(\.region)).count > 1
    {
      report.unknown.append(
        (
          .conflicts,
          "Several regions wrote, and PostgreSQL logs conflicts only from version 18 on."
        ))
    }
    for database in Set(log.commits.map(\.database)).subtracting([
      ApplicationDatabase.name, "postgres",
    ]).sorted() {
      report.unknown.append(
        (
          .divergedTables,
          "The program wrote to the database \(database), but this preset replicates only \(ApplicationDatabase.name)."
        ))
    }
  }

  private mutating func listLost(among missing: [ProgramLog.Commit]) {
    for commit in missing {
      let region = topology.name(of: commit.region)
      let statements = commit.statements.map(cluster.redacted)
      switch commit.acknowledgement {
      case .received(let time):
        let instant = cluster.testbed.proxy.clock.instant(at: Date(timeIntervalSince1970: time))
        report.lostCommits.append((region, commit.database, seconds(at: instant), statements))
      case .unknown:
        report.unknown.append(
          (
            .lostCommits,
            "A commit in \(region) is gone, and may have been acknowledged: \(statements.joined(separator: "; "))"
          ))
      case .missed: break
      }
    }
  }

  private mutating func compareTables() throws {
    guard !remaining.isEmpty else { throw LiveError.failed("no region is left to compare") }
    let tables = try TableComparison(remaining, cluster)
    report.divergedTables = tables.diverged(since: initialTables, cluster)
    if !initialTables.differences.isEmpty {
      let names = initialTables.differences.keys.map(\.name).sorted().joined(separator: ", ")
      report.notes.append(
        "The setup gave the regions different rows in \(names). Only new differences count.")
    }
    if !tables.skipped.isEmpty {
      report.notes.append(
        "Unlogged tables and materialized views were not compared: \(tables.skipped.sorted().joined(separator: ", "))."
      )
    }
  }

  /// Returns the files of `--out`, by name.
  mutating func files(of application: ApplicationDatabase) throws -> [String: String] {
    func read(_ dump: ApplicationDatabase.Dump) -> String {
      cluster.redacted(Workspace.read(cluster.testbed.workspace.path(dump.rawValue)))
    }
    // If the program has created the tables itself, the schema is the final one of the database that it wrote most.
    let busiest = Dictionary(grouping: log.commits.map(\.database), by: \.self).filter {
      $0.key != "postgres"
    }
    .max { ($0.value.count, $0.key) < ($1.value.count, $1.key) }?.key
    let hasTablesFromSetup = read(.schema).contains("\nCREATE TABLE ")
    if let busiest, let region = holders.first, !hasTablesFromSetup {
      if try cluster.databases(in: region).contains(busiest) {
        try application.dump([.schema], of: busiest, in: region, cluster)
      } else {
        report.notes.append(
          "schema.sql is empty, because the database \(busiest) is gone. For an audit, create the tables with --setup."
        )
      }
    }
    if let busiest, busiest != ApplicationDatabase.name, hasTablesFromSetup {
      report.notes.append(
        "The program wrote mostly to the database \(busiest), but before.sql is from \(ApplicationDatabase.name). For an audit, let it use \(ApplicationDatabase.name)."
      )
    }
    if !run.faults.starts.isEmpty || Set(log.commits.map(\.region)).count > 1 {
      report.notes.append(
        "An audit replays the log on one server. For that, record a run in one region without faults."
      )
    }
    return [
      "report.json": report.json.text + "\n", "report.html": report.html,
      "schema.sql": read(.schema), "before.sql": read(.rows),
      "postgresql.log": log.lines.map { cluster.redacted($0) + "\n" }.joined(),
    ]
  }
}
