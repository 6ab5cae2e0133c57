// Runs a program beside real servers: starts them, injects the scenario's faults and the program's, then heals and drains.

import Foundation
import ScenarioFile
import Simulation
import SplitbrainCommand
import Support
import Synchronization

/// Its state changes only on the scheduler's thread.
final class ExecRun: @unchecked Sendable {
  /// Set by the signal that ends a run with a report.
  private static let isDismissed: Atomic<Bool> = Atomic(false)

  let system: any PostgresSystem
  let cluster: PostgresCluster
  let faults: FaultInjector
  let unlogged: UnloggedTables
  let plan: ExecPlan
  /// The program and its arguments. Empty if the user works by hand.
  private let command: [String]
  private let scheduler: Scheduler
  private let endpoints: Endpoints
  private var primary: Region.ID?
  /// When the program started and ended.
  private(set) var start: Instant = .zero
  private(set) var end: Instant = .zero
  /// Whether SIGTERM has ended the program.
  private(set) var wasTerminated: Bool = false
  private(set) var traces: [ClientTrace] = []
  /// The names of the prepared transactions that the program did not end.
  private(set) var leftPrepared: [String] = []
  /// The text of each fault that the program requested, by its number, and when it healed them.
  private(set) var requests: [Int: String] = [:]
  private(set) var heals: [Instant] = []
  /// Each fault of `--at-commit`, with its number once a commit has triggered it, and the time for which it waited.
  private(set) var aimed: [(fault: String, aim: CommitAim, number: Int?, wait: DateInterval)] = []

  private var testbed: Testbed { cluster.testbed }

  func seconds(at instant: Instant) -> Double { (instant - start).seconds }

  /// Starts the servers, runs the setup, and waits until they replicate.
  init(_ plan: ExecPlan, _ testbed: Testbed, _ programs: Programs, command: [String]) throws {
    system =
      try plan.live.product.isMultiWriter
      ? LogicalReplication(testbed, programs) : StreamingReplication(testbed, programs)
    cluster = system.cluster
    if let name = command.first { try UserProgram.checkExists(name, cluster) }
    self.command = command
    self.plan = plan
    scheduler = Scheduler(testbed.proxy.clock)
    faults = FaultInjector(testbed, system, scheduler)
    endpoints = try Endpoints(system, cluster)
    primary = system.promotedPrimary
    try system.launch()
    unlogged = try UnloggedTables(cluster)
    for region in testbed.topology.ids {
      system.servers[region.index].observe { [weak self] in self?.prepare(region, for: $0) }
      guard plan.live.product.isMultiWriter else { continue }
      let control = try cluster.control(region)
      try control.runEach(ApplicationDatabase.hidingStatements)
      if plan.live.product == .pglogical { try control.run(ApplicationDatabase.pglogicalTables) }
    }
  }

  /// Runs on the thread that interrupts the server. The proxy fails only when the run is over.
  private func prepare(_ region: Region.ID, for interruption: Server.Interruption) {
    guard interruption != .pause else { return unlogged.read(in: region) }
    try? endpoints.refuseClients(of: region)
    if interruption == .crash { try? testbed.proxy.severConnections(to: cluster.port(of: region)) }
    unlogged.read(in: region)
    // A server is shut down only to become a standby.
    unlogged.noteLoss(in: region)
  }

  /// Returns the program's exit status. Without a program, waits for a signal and returns nil.
  func play() throws -> Int? {
    try endpoints.update()
    var variables = UserProgram.variables(
      port: endpoints.primaryPort.number, regionPorts: endpoints.regionPorts.map(\.number),
      as: (UserRole.name, cluster.userPassword), cluster)
    let socket = testbed.workspace.path("control")
    variables[ControlChannel.variable] = socket
    try ControlChannel.listen(at: socket) { self.answer($0) }
    try testbed.proxy.set(.holding)
    faults.watchRoles()
    start = scheduler.clock.now
    _ = faults.plan(during: start..<start + plan.horizon)
    try scheduler.runDueWork()

    Self.isDismissed.store(false, ordering: .relaxed)
    for number in command.isEmpty ? [SIGINT, SIGTERM] : [SIGTERM] {
      signal(number) { _ in ExecRun.isDismissed.store(true, ordering: .relaxed) }
    }
    let program = command.isEmpty ? nil : try UserProgram(command, variables: variables, cluster)
    defer { program?.passOnInterruption() }
    if program == nil { invite(variables) }
    try serve { program?.status != nil || Self.isDismissed.load(ordering: .relaxed) }
    if let program, Self.isDismissed.load(ordering: .relaxed) {
      wasTerminated = true
      for signal in [SIGTERM, SIGKILL] {
        program.send(signal)
        let deadline = Deadline(in: .seconds(5))
        try serve { program.status != nil || deadline.hasPassed }
      }
    }
    // A further signal interrupts the checks.
    CommandSupport.prepare()
    traces = try endpoints.close()
    end = scheduler.clock.now
    return program?.status
  }

  private func serve(until isDone: () -> Bool) throws {
    while !isDone() {
      try scheduler.run(until: scheduler.now + .milliseconds(20))
      try followServers()
    }
  }

  private func invite(_ variables: [String: String]) {
    CommandSupport.out(
      variables.sorted(by: <).map { "export \($0)=\(Escape.shell($1))\n" }.joined())
    CommandSupport.error(
      "Ready. Use these variables in another shell. Ctrl-C checks the regions and ends.")
  }

  private func followServers() throws {
    try endpoints.update()
    guard let streaming = system as? StreamingReplication, primary != system.promotedPrimary else {
      return
    }
    primary = system.promotedPrimary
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
    for region in faults.survivors {
      let control = try cluster.control(region)
      try cluster.endClients(on: control)
      leftPrepared += try cluster.rollBackPrepared(in: region)
      try cluster.admitReader(in: region)
      // Flushes asynchronous commits.
      try control.run("CHECKPOINT")
    }
    return try system.settle(faults.survivors)
      + (faults.pendingCommands > 0 ? ["the command of a fault has not finished"] : [])
  }

  // MARK: Requests of `fault` and `wait`, each on a thread of its own

  private func answer(_ request: ControlChannel.Request) -> ControlChannel.Reply {
    do {
      var missed: [String] = []
      switch request {
      case .heal: missed = try heal()
      case .wait: try testbed.proxy.withoutLag(awaitReplication)
      case .fault(let fault, nil): try inject(fault)
      case .fault(let fault, let aim?): try arm(fault, at: aim)
      }
      try scheduler.perform(followServers)
      return (.success, cluster.redacted(missed.joined(separator: " ")))
    } catch LiveError.refused(let problems) {
      return (CommandSupport.badInput, LiveError.refused(problems).description)
    } catch {
      return (.failure, cluster.redacted("\(error)"))
    }
  }

  private func awaitReplication() throws {
    let (recovery, isOperating) = try scheduler.perform { [self] in
      (
        faults.nextRecoveries.filter { $0 < scheduler.now + .seconds(10) }.max(),
        faults.pendingCommands > 0
      )
    }
    if let recovery {
      try Deadline().require("the end of a fault") {
        try scheduler.perform { [scheduler] in scheduler.now > recovery }
      }
    }
    // A promotion stops a standby to rebuild it, which ends this first wait early.
    if isOperating { try system.awaitReplication() }
    try awaitServers()
    try system.awaitReplication()
  }

  /// Returns a sentence on each fault that was still waiting for its commit.
  private func heal() throws -> [String] {
    let missed: [String] = endpoints.triggers.disarmAll()
    try scheduler.perform { [self] in
      // A suite that heals after every test would otherwise fill the list of faults.
      if let latest = faults.starts.values.max(), latest >= heals.last ?? .zero {
        heals.append(scheduler.now)
      }
      try faults.healStartedFaults()
    }
    try awaitServers()
    return missed
  }

  private func arm(_ fault: String, at aim: CommitAim) throws {
    try scheduler.perform { [self] in
      _ = try plan.fault(fault, at: .zero)
      let index = aimed.count
      aimed.append((fault, aim, nil, DateInterval(start: Date(), duration: 0)))
      // The report names a fault that fails.
      endpoints.triggers.arm(fault, at: aim) { try? self.inject(fault, aim: index) }
    }
  }

  /// - Parameter aim: The fault's index in `aimed`.
  private func inject(_ text: String, aim: Int? = nil) throws {
    let (number, kind) = try scheduler.perform { [self] in
      let number = faults.plans.count
      // A fault's tags and random choices depend on its text, so each request gets another `at`.
      let offset = Duration.milliseconds(1) * (number + 1)
      let fault = try plan.fault(text, at: offset)
      let origin = Instant.zero + (scheduler.now - .zero - offset)
      faults.add(fault, during: origin..<origin + plan.horizon)
      requests[number] = text
      if let aim {
        aimed[aim].number = number
        aimed[aim].wait.end = max(Date(), aimed[aim].wait.start)
      }
      return (number, fault.kind)
    }
    try Deadline(in: .seconds(600)).require("the fault") {
      try scheduler.perform { [self] in
        if let reason = faults.failures[number] { throw LiveError.failed("\(text): \(reason)") }
        return faults.hasActed(number)
      }
    }
    if kind == "switch-over" { try awaitServers() }
    try scheduler.perform(followServers)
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
