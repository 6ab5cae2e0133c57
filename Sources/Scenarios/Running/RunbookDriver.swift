// Between a runbook and the world: what there is to be seen, and its orders, which are what faults do too.
// Whether a region takes writes is found out by writing there, as a client beside it: the same servers, the
// same cuts. A probe is no part of the workload: it has a key of its own, and no row in the history.

import Histories
import Simulation
import Traffic

/// A runbook under way, and what it has been told of clients.
struct RunbookDriver {
  var execution: RunbookExecution
  /// The number of the fault that its orders count as.
  let number: Int
  /// When the load ends. Faults end in the same instant: what is seen from then on is no longer evidence.
  let end: Instant
  private(set) var sights: [RunbookView.Sight]
  /// By region: the operator's client there, and since when its probe has been under way.
  let probers: [Int]
  var probed: [Instant?]
  var probes: Value = 0
  /// By region: whether it is cut off from clients, or taken out of the records.
  private var isFenced: [Bool]
  private var isAway: [Bool]
  /// Where each client was last sent, and how many resolutions that takes into account.
  private var sent: [Region.ID?]
  private var seen = 0

  /// Registers that no workload uses.
  static let key: Key = 2_000_000_000

  init(
    _ execution: RunbookExecution, until end: Instant, number: Int, probers: [Int], clients: Int
  ) {
    self.execution = execution
    self.end = end
    self.number = number
    self.probers = probers
    sights = probers.map { _ in RunbookView.Sight() }
    probed = probers.map { _ in nil }
    isFenced = probers.map { _ in false }
    isAway = isFenced
    sent = Array(repeating: nil, count: clients)
  }

  /// A client's write was acknowledged.
  mutating func acknowledged(_ region: Int, at now: Instant) { sights[region].acknowledged = now }

  /// A probe has ended.
  mutating func ended(_ region: Region.ID, _ isAccepted: Bool) {
    guard let asked = probed[region.index] else { return }
    sights[region.index].probe = RunbookProbe(asked: asked, isAccepted: isAccepted)
    probed[region.index] = nil
  }

  /// What there is to be seen now, of all that the runbook looks for.
  mutating func look(_ router: TrafficRouter?, _ world: borrowing World) -> RunbookView {
    for condition in execution.sought {
      let region = condition.region
      sights[region.index].isUp = world.isUp(region) && !world.isPaused(region)
      switch condition.what {
      case .healthy, .unhealthy:
        sights[region.index].isHealthy = router?.findings[region.index] ?? true
      case .primary: sights[region.index].isPrimary = world.isPrimary(region)
      case .caughtUp: sights[region.index].isCaughtUp = world.isSettled(region)
      case .traffic: sights[region.index].share = share(of: region, router)
      case .ready: sights[region.index].replicas = world.replicas(of: region)
      case .up, .down, .writes, .fenced: break
      }
    }
    return RunbookView(regions: sights)
  }

  /// Of all clients that were sent anywhere, those last sent to a region.
  private mutating func share(of region: Region.ID, _ router: TrafficRouter?) -> Ratio {
    if let resolutions = router?.resolutions {
      for asking in resolutions[seen...] { sent[Int(asking.client)] = asking.region }
      seen = resolutions.count
    }
    let all = sent.count { $0 != nil }
    let there = sent.count { $0 == region }
    return Ratio(partsPerBillion: Int64(there) * 1_000_000_000 / Int64(max(1, all)))
  }

  /// What an order does to the world; nothing if it has been done already.
  mutating func action(_ order: RunbookOrder) -> FaultAction? {
    let region = order.region
    // One fence a region: a number of its own, far from those of faults.
    let tag = Int.max - region.index
    func flip(_ flag: inout Bool, to value: Bool, _ action: FaultAction) -> FaultAction? {
      defer { flag = value }
      return flag == value ? nil : action
    }
    switch order.action {
    case .promote: return .command(.promote, .region(region))
    case .switchOver: return .command(.switchOver, .region(region))
    case .failOver: return .command(.failOver, .region(region))
    case .fence:
      let cut = FaultAction.install(Cut(), on: .clients(of: .region(region)), tag: tag)
      return flip(&isFenced[region.index], to: true, cut)
    case .unfence: return flip(&isFenced[region.index], to: false, .remove(tag: tag))
    case .routeAway:
      return flip(&isAway[region.index], to: true, .begin(.traffic(.away(from: region))))
    case .routeBack:
      return flip(&isAway[region.index], to: false, .end(.traffic(.away(from: region))))
    case .scale: return .scale(region, to: order.replicas)
    case .wait, .verify: return nil
    }
  }
}

extension Clients {
  /// Alarms of this client's number are the runbook's.
  static var runbooksAlarms: UInt32 { .max - 1 }

  /// Lets a runbook begin, if there is one.
  func startRunbook(
    _ runbook: Runbook?, until end: Instant, number: Int, seed: UInt64, _ world: inout World
  ) {
    guard let runbook else { return }
    runbookDriver = RunbookDriver(
      RunbookExecution(runbook, from: world.now, seed: seed), until: end, number: number,
      probers: world.topology.ids.map { addProber(at: $0) }, clients: workers)
    setRunbooksAlarm(&world)
  }

  func wakeRunbook(_ world: inout World) {
    guard var runbookDriver else { return }
    let view = runbookDriver.look(router, world)
    runbookDriver.execution.wake(view, at: world.now)
    let actions = runbookDriver.execution.orders.compactMap { runbookDriver.action($0) }
    // What an order does is not to be probed before it is done.
    let regions = runbookDriver.execution.orders.isEmpty ? runbookDriver.execution.probes : []
    runbookDriver.execution.orders = []
    self.runbookDriver = runbookDriver
    world.schedule(actions.map { TimedAction(world.now, $0) }, fault: runbookDriver.number)
    for region in regions where runbookDriver.probed[region.index] == nil { probe(region, &world) }
    setRunbooksAlarm(&world)
  }

  private func probe(_ region: Region.ID, _ world: inout World) {
    guard let prober = runbookDriver?.probers[region.index] else { return }
    runbookDriver?.probed[region.index] = world.now
    runbookDriver?.probes += 1
    probe(prober, RunbookDriver.key + Key(region.raw), runbookDriver?.probes ?? 0, &world)
  }

  private func setRunbooksAlarm(_ world: inout World) {
    guard let runbookDriver, let alarm = runbookDriver.execution.alarm, alarm < runbookDriver.end
    else { return }
    world.setAlarm(Self.runbooksAlarms, 0, at: alarm)
  }
}
