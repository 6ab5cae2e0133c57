// Charges CPU time, by one rule for every strategy:
//
// - A request costs `read` or `write` where it is served.
// - A SQL transaction also costs its statements and rows, once in each region that runs it. Other regions pay for its changed rows.
// - A replicated write costs its sender `send` for each peer that is up, and each receiver `apply`. A replica of a leaderless store
//   does the whole write, and pays at least `write`.
// - A message costs `message` at each end. The messages of one batch to or from one peer count as one, as on a real server,
//   which writes and reads all that a connection has buffered. An idle server has batches of one input, and waits for nothing.
// - A timer that sets another timer costs one `message`. Any other timer costs only what it sends.
//
// Each piece of work goes to the core that is free first. docs/validation.md compares the model with real servers.

import HeapModule
import Histories

/// The work of the batch that a server is computing.
struct BatchWork {
  /// The messages that a batch receives, or those that it sends.
  struct Messages {
    private var peers: UInt64 = 0
    private var count: Int = 0

    mutating func add(peers: UInt64) {
      self.peers |= peers
      count += peers.nonzeroBitCount
    }

    var charged: Int { max(peers.nonzeroBitCount, count / Machine.mostSharedMessages) }
  }

  /// `end` is the time until the cores finish all work so far. `inputEnd` is the time until they
  /// finish the work of the current input.
  var end: Duration = .zero
  var inputEnd: Duration = .zero
  var received: Messages = Messages()
  var sent: Messages = Messages()

  /// How often the batch pays the cost of a message.
  var messageCharges: Int { received.charged + sent.charged }
}

/// The cores of a server that has several.
struct Cores {
  /// Has an entry for each core that was ever used.
  private var busyUntil: Heap<Instant> = Heap()

  /// When a core can start new work.
  func firstFree(of count: Int, at now: Instant) -> Instant {
    busyUntil.count < count ? now : max(now, busyUntil.min ?? now)
  }

  /// Assigns a piece of work to the core that is free first, and returns the time at which it ends.
  mutating func run(_ cost: Duration, of count: Int, at now: Instant) -> Instant {
    let end = firstFree(of: count, at: now) + cost
    if busyUntil.count == count || busyUntil.min ?? .never <= now {
      busyUntil.replaceMin(with: end)
    } else {
      busyUntil.insert(end)
    }
    return end
  }
}

/// The worker that applies the writes of one link in order.
struct ApplyWorker {
  var idleAt: Instant = .zero
  /// The total CPU time of the writes that the worker has received.
  var used: Duration = .zero
}

extension World {
  /// By link between regions, the CPU time of its apply worker. Empty if the servers have one core.
  package var applyTimes: [Duration] { applyWorkers.map(\.used) }
  /// The CPU time that each region's server has used.
  package var cpuTimes: [CPUTime] { servers.indices.map { servers[$0].cpuTime } }

  /// Returns the number of rows that a region has written or deleted.
  @usableFromInline func changedRows(at region: Int) -> Int {
    unsafeDowncast(stores[region] as AnyObject, to: ObservedStore.self).changedRows
  }

  @usableFromInline func cause(of request: Request) -> CPUCause {
    request.operation.isReadOnly ? .read : .write
  }

  @usableFromInline mutating func charge(_ count: Int, _ cause: CPUCause, to region: Int) {
    guard count > 0 else { return }
    let cost = machine.processor.costs[cause]
    servers[region].cpuTime[cause] = servers[region].cpuTime[cause] + cost * count
    guard machine.processor.cores == 1 else { return spread(count, cost, at: region) }
    batch.end = batch.end + cost * count
    batch.inputEnd = batch.end
  }

  /// Charges the SQL transactions that have ended during an input. Each is one piece of work.
  @inline(never) private mutating func chargeSQL(at region: Int) {
    let store: ObservedStore = unsafeDowncast(stores[region] as AnyObject, to: ObservedStore.self)
    for (work, cause) in store.sql?.takeWork() ?? [] {
      let cost: Duration = .nanoseconds((work &* machine.processor.sqlCosts).wrappedSum())
      servers[region].cpuTime[cause] = servers[region].cpuTime[cause] + cost
      if machine.processor.cores > 1 {
        spread(1, cost, at: region)
      } else {
        (batch.end, batch.inputEnd) = (batch.end + cost, batch.end + cost)
      }
    }
  }

  @inline(never) private mutating func spread(_ count: Int, _ cost: Duration, at region: Int) {
    for _ in 0..<count where cost > .zero {
      let end = servers[region].cores.run(cost, of: machine.processor.cores, at: now)
      batch.inputEnd = max(batch.inputEnd, end - now)
    }
    batch.end = max(batch.end, batch.inputEnd)
  }

  /// Notes when the responses to an input are ready.
  ///
  /// - Parameter answers: The number of the batch's responses so far.
  @usableFromInline mutating func endInput(at region: Int, answers: Int) {
    if chargesSQL { chargeSQL(at: region) }
    while servers[region].outbox.answerTimes.count < answers {
      servers[region].outbox.answerTimes.append(now + batch.inputEnd)
    }
    if machine.processor.cores > 1 { batch.inputEnd = .zero }
    guard !occupancies.isEmpty else { return }
    occupancies[region].countInput(
      changedRows: changedRows(at: region), largestBatch: machine.largestBatch)
  }

  /// Charges a timer that sets another timer. Timers never share their cost.
  @usableFromInline mutating func charge(timer: Int64, to region: Int) {
    charge(1, .message, to: region)
    if !occupancies.isEmpty { occupancies[region].countTimer(timer) }
  }

  @usableFromInline mutating func charge(
    receiving work: MessageWork, from peer: UInt8, at region: Int
  ) {
    switch work {
    case .apply(let writes), .applySerially(let writes): charge(writes, applyCause, to: region)
    case .read: charge(1, .read, to: region)
    case .request(let isReadOnly): return charge(1, isReadOnly ? .read : .write, to: region)
    case .response: return
    }
    let sender: UInt64 = 1 &<< UInt64(peer)
    batch.received.add(peers: sender)
    if !occupancies.isEmpty { occupancies[region].fullBatch.received.add(peers: sender) }
  }

  /// Returns whether the message forwards a request.
  @usableFromInline mutating func charge(
    sending work: MessageWork, to peers: UInt64, at region: Int
  ) -> Bool {
    switch work {
    case .apply(let writes), .applySerially(let writes):
      charge(writes * (peers & runningServers).nonzeroBitCount, .send, to: region)
    case .read: break
    case .request: return true
    case .response: return false
    }
    batch.sent.add(peers: peers)
    if !occupancies.isEmpty { occupancies[region].fullBatch.sent.add(peers: peers) }
    return false
  }

  /// Charges the sender of a message that declares no `work`. The charge is deferred, because only
  /// the receiver's handling shows whether the message replicates a write.
  @usableFromInline mutating func chargeLater(sending work: MessageWork, to sender: Int) {
    if case .apply(let writes) = work, servers[sender].isUp {
      servers[sender].unpaidSends += writes
    }
  }

  /// Returns how long the cores need for the batch, and begins the next one.
  mutating func closeBatch(at region: Int) -> Duration {
    if servers[region].unpaidSends > 0 {
      charge(servers[region].unpaidSends, .send, to: region)
      servers[region].unpaidSends = 0
    }
    let beforeMessages = now + batch.end
    charge(batch.messageCharges, .message, to: region)
    servers[region].outbox.postpone(answersReadyAt: beforeMessages, to: now + batch.end)
    defer { batch = BatchWork() }
    return batch.end
  }

  /// Passes an arriving message to its link's apply worker. If the worker is busy, schedules a
  /// later delivery and returns true.
  @inline(never) mutating func waitsForApplyWorker(_ event: Event, on link: Link.ID) -> Bool {
    guard case .applySerially(let writes) = cluster.payload(Int(event.payload))?.work else {
      return false
    }
    let start = max(now, applyWorkers[link.index].idleAt)
    let time = machine.processor.costs[.apply] * max(0, writes)
    applyWorkers[link.index].idleAt = start + time
    applyWorkers[link.index].used = applyWorkers[link.index].used + time
    guard start > now else { return false }
    var later = event
    later.kind = .queuedMessage
    later.token = servers[Int(event.node)].incarnation
    queue.schedule(later, at: start.nanoseconds)
    messageTrace?.postpone(to: later, at: start)
    return true
  }

  /// Empties the queues of a region's apply workers after a crash.
  mutating func stopApplyWorkers(at region: Int) {
    for link in stride(from: region, to: applyWorkers.count, by: topology.count) {
      applyWorkers[link].idleAt = now
    }
  }
}
