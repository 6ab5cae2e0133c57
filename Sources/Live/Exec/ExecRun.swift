// Runs a program beside real servers: starts them, injects the scenario's faults and the program's, then heals and drains.

import Foundation
import ScenarioFile
import Simulation
import SplitbrainCommand
import Support
import Synchronization

/// Its state changes only on the scheduler's thread.
final class ExecRun: @unchecked Sendable {
  /// Set by the signal that ends a run without a program.
  private static let isDismissed: Atomic<Bool> = Atomic(false)

  let system: any LiveSystem
  let cluster: PostgresCluster
  let faults: FaultInjector
  private let plan: ExecPlan
  private let scheduler: Scheduler
  private let endpoints: Endpoints
  private var primary: Region.ID?
  /// When the program started.
  private(set) var start: Instant = .zero
  private(set) var traces: [ClientTrace] = []
  /// The text of each fault that the program requested, by its number, and when it healed them.
  private(set) var requests: [Int: String] = [:]
  private(set) var heals: [Instant] = []

  private var testbed: Testbed { cluster.testbed }

  /// Starts the servers, runs the setup, and waits until they replicate.
  init(_ plan: ExecPlan, _ testbed: Testbed, _ programs: Programs) throws {
    if plan.live.product.isMultiWriter {
      let logical = try LogicalReplication(testbed, programs)
      system = logical
      cluster = logical.cluster
    } else {
      let streaming = try StreamingReplication(testbed, programs)
      system = streaming
      cluster = streaming.cluster
    }
    self.plan = plan
    scheduler = Scheduler(testbed.proxy.clock)
    faults = FaultInjector(testbed, system, scheduler)
    endpoints = Endpoints(system, testbed.proxy)
    primary = system.promotedPrimary
    try system.launch()
    for region in testbed.topology.ids where plan.live.product == .pglogical {
      try cluster.control(region).run(ApplicationDatabase.pglogicalTables)
    }
  }

  /// Returns the program's exit status. Without a program, waits for a signal and returns nil.
  func play(_ command: [String]) throws -> Int? {
    var variables = try UserProgram.variables(
      port: endpoints.open(to: nil), regionPorts: testbed.topology.ids.map(endpoints.open), cluster)
    let socket = testbed.workspace.path("control")
    variables[ControlChannel.variable] = socket
    try ControlChannel.listen(at: socket) { self.answer($0) }
    try testbed.proxy.set(.holding)
    faults.watchRoles()
    start = scheduler.clock.now
    _ = faults.plan(during: start..<start + plan.horizon)
    try scheduler.runDueWork()

    let program = command.isEmpty ? nil : try UserProgram(command, variables: variables, cluster)
    defer { program?.passOnInterruption() }
    if program == nil { invite(variables) }
    while program?.status == nil, !Self.isDismissed.load(ordering: .relaxed) {
      try scheduler.run(until: scheduler.now + .milliseconds(20))
      try followPrimary()
    }
    // A further signal interrupts the checks.
    if program == nil { CommandSupport.prepare() }
    traces = try endpoints.close()
    return program?.status
  }

  private func invite(_ variables: [String: String]) {
    Self.isDismissed.store(false, ordering: .relaxed)
    for number in [SIGINT, SIGTERM] {
      signal(number) { _ in ExecRun.isDismissed.store(true, ordering: .relaxed) }
    }
    CommandSupport.out(
      variables.sorted(by: <).map { "export \($0)=\(Escape.shell($1))\n" }.joined())
    CommandSupport.error(
      "Ready. Use these variables in another shell. Ctrl-C checks the regions and ends.")
  }

  private func followPrimary() throws {
    guard let streaming = system as? StreamingReplication, primary != system.promotedPrimary else {
      return
    }
    primary = system.promotedPrimary
    try endpoints.followPrimary()
    if faults.survivors.count(where: { system.isPrimary($0) == false })
      < streaming.synchronousStandbys
    {
      CommandSupport.error(
        "splitbrain-live: warning: the new primary has too few standbys, so its commits will wait")
    }
  }

  /// Heals all faults, and waits for replication. Returns the work that is stuck.
  func drain() throws -> [String] {
    defer { faults.stopWatching() }
    for server in system.servers { try server.checkRunning() }
    try faults.healEverything()
    try testbed.proxy.set(.direct)
    try scheduler.run(until: scheduler.now + .seconds(180)) { faults.pendingCommands == 0 }
    for control in try faults.survivors.map(cluster.control) {
      try cluster.endClients(on: control)
      // Flushes asynchronous commits.
      try control.run("CHECKPOINT")
    }
    return try system.settle(faults.survivors)
      + (faults.pendingCommands > 0 ? ["the command of a fault has not finished"] : [])
  }

  // MARK: Requests of `fault`, each on a thread of its own

  private func answer(_ request: String) -> ControlChannel.Reply {
    let text = request.trimmingCharacters(in: .whitespacesAndNewlines)
    do {
      if text == "heal" { try heal() } else { try inject(text) }
      return (.success, "")
    } catch LiveError.refused(let problems) {
      return (CommandSupport.badInput, LiveError.refused(problems).description)
    } catch {
      return (.failure, cluster.redacted("\(text): \(error)"))
    }
  }

  private func heal() throws {
    try scheduler.perform { [self] in
      heals.append(scheduler.now)
      try faults.healStartedFaults()
    }
    try awaitServers()
  }

  private func inject(_ text: String) throws {
    let (number, kind) = try scheduler.perform { [self] in
      let number = faults.plans.count
      // A fault's tags and random choices depend on its text, so each request gets another `at`.
      let offset = Duration.milliseconds(1) * (number + 1)
      let fault = try plan.fault(text, at: offset)
      let origin = Instant.zero + (scheduler.now - .zero - offset)
      faults.add(fault, during: origin..<origin + plan.horizon)
      requests[number] = text
      return (number, fault.kind)
    }
    try Deadline(in: .seconds(600)).require("the fault") {
      try scheduler.perform { [self] in
        if let reason = faults.failures[number] { throw LiveError.failed(reason) }
        return faults.hasActed(number)
      }
    }
    try scheduler.perform(followPrimary)
    if kind == "switch-over" { try awaitServers() }
  }

  /// Waits until every server that should run takes connections.
  private func awaitServers() throws {
    for region in testbed.topology.ids {
      try Deadline().require("the server of \(testbed.topology.name(of: region))") {
        try scheduler.perform { [faults] in faults.isDown(region) || faults.isPaused(region) }
          || (try? cluster.control(region)) != nil
      }
    }
  }
}
