// Connects the simulator's clients to real servers. Each request blocks a thread of its own, which posts the outcome.

import Foundation
import Histories
import Running
import ScenarioFile
import Simulation
import Synchronization

/// Used only on the scheduler's thread.
final class LiveHost: ClientHost, @unchecked Sendable {
  /// A request in flight.
  private final class Attempt: Sendable {
    let id: Request.ID
    let isAbandoned = Atomic(false)

    init(_ id: Request.ID) { self.id = id }
  }

  let clients: HostedClients
  /// Whether operations run on this thread, while the clock stands still.
  var isLockstep = false
  private let testbed: Testbed
  private let system: any LiveSystem
  private let pool: SessionPool
  private let scheduler: Scheduler
  private let faults: FaultInjector
  private var attempts: [UInt32: Attempt] = [:]
  private var requests: Int64 = 0
  /// The responses that did not fit their requests.
  private(set) var defects: [String] = []

  init(
    _ testbed: Testbed, _ system: any LiveSystem, _ pool: SessionPool, _ scheduler: Scheduler,
    _ faults: FaultInjector
  ) {
    (self.testbed, self.system, self.pool) = (testbed, system, pool)
    (self.scheduler, self.faults) = (scheduler, faults)
    clients = HostedClients(testbed.scenario, seed: testbed.prediction.seed)
  }

  var now: Instant { scheduler.now }
  var topology: Topology { testbed.topology }
  var isAnyRegionDown: Bool { topology.ids.contains(where: faults.isDown) }

  func setAlarm(_ client: UInt32, _ token: Int64, at instant: Instant) {
    scheduler.schedule(at: instant) {
      var host = self
      self.clients.wake(client, token, &host)
      if let id = self.attempts[client]?.id, !self.clients.awaits(id) { self.abandon(client) }
    }
  }

  func blame(answering request: Request.ID, _ what: String) { defects.append("a session \(what)") }

  func request(
    _ operation: Operation, from client: UInt32, living place: Int?, at region: Region.ID,
    again: Int64?
  ) -> Request.ID {
    requests += 1
    let attempt = Attempt(Request.ID(number: requests, client: client))
    abandon(client)
    attempts[client] = attempt
    scheduler.schedule(at: now) { try self.send(operation, attempt, at: region) }
    return attempt.id
  }

  /// Ends every request in flight.
  func abandonAll() { for client in attempts.keys { abandon(client) } }

  private func abandon(_ client: UInt32) {
    attempts.removeValue(forKey: client)?.isAbandoned.store(true, ordering: .relaxed)
  }

  private func send(_ operation: Operation, _ attempt: Attempt, at region: Region.ID) throws {
    guard attempts[attempt.id.client] === attempt else { return }
    let roundTrip = testbed.scenario.network.clients.base * 2
    // As in the simulator, a region that is down or paused does not pass requests on to another.
    if faults.isDown(region) {
      guard try !testbed.proxy.isCut([testbed.proxy.network.uplink(of: region.index)]) else {
        return
      }
      return scheduler.schedule(at: now + roundTrip) { self.finish(attempt, .fail(.unavailable)) }
    }
    let path = SessionPool.Path(
      clients: region, server: system.server(for: operation, from: region))
    if path.server != region, faults.isPaused(region) {
      return scheduler.schedule(at: now + .milliseconds(10)) {
        try self.send(operation, attempt, at: region)
      }
    }
    guard !isLockstep else {
      let deadline = Deadline()
      let outcome = pool.perform(operation, on: path) { deadline.hasPassed }
      let sync =
        operation.isReadOnly || operation.has(.staysOpen) ? .zero : testbed.scenario.machine.sync
      return scheduler.schedule(at: now + roundTrip + sync) { self.finish(attempt, outcome) }
    }
    Thread.detachNewThread { [pool, scheduler] in
      let outcome = pool.perform(operation, on: path) {
        attempt.isAbandoned.load(ordering: .relaxed)
      }
      scheduler.post { self.finish(attempt, outcome) }
    }
  }

  private func finish(_ attempt: Attempt, _ outcome: Outcome) {
    guard attempts[attempt.id.client] === attempt else { return }
    attempts[attempt.id.client] = nil
    var host = self
    clients.receive(outcome, to: attempt.id, &host)
  }
}
