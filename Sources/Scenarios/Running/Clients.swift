// The clients of a run: each beside a region, or at a place from where a router sends it to one
// (ClientsTraffic.swift); one operation at a time, as Jepsen's processes. An
// operation that was not answered in time is of unknown outcome, and its client goes on as a new
// process. All that they ask and hear goes into the history.
//
// The world calls in from one place, its loop, and what is called there does not call back: so the
// hot state goes without dynamic checks for overlapping access.

import Histories
import Simulation
import Traffic

/// Drives a workload against a world and records its history.
final class Clients: Driver {
  /// All that they asked and heard.
  @exclusivity(unchecked) var record = ClientRecord()
  /// Who sends clients to regions, if they are not simply beside them.
  @exclusivity(unchecked) var router: TrafficRouter?
  /// A runbook under way, if the scenario has one (ClientsRunbook.swift).
  @exclusivity(unchecked) var runbookDriver: RunbookDriver?
  /// Whether some compare-and-set was a read and then a write.
  @exclusivity(unchecked) private(set) var emulatesUpdates = false
  /// Operations that have begun and not ended.
  @exclusivity(unchecked) private(set) var outstanding = 0
  /// How many operations workers have begun.
  private var begun = 0
  /// When the open-loop arrivals were due that had found no free client when the load stopped.
  private(set) var neverBegun: [Int64] = []
  /// What was sent again, if clients do that.
  @exclusivity(unchecked) private(set) var retries: Retries?
  /// How many clients make the load; they come first.
  private(set) var workers = 0

  @exclusivity(unchecked) private var workload: any Workload
  private let supports: (Operation) -> Bool
  private let load: Load
  private let topology: Topology
  /// The regions that have clients: all but a witness.
  private let served: [Region.ID]
  @exclusivity(unchecked) private var clients: [Client] = []
  @exclusivity(unchecked) private var processes: Int32 = 0
  @exclusivity(unchecked) private var isOpen = false
  @exclusivity(unchecked) private var player: TurnPlayer?
  @exclusivity(unchecked) private var recorder: TurnRecorder?
  /// Readers still to finish, and what they may try.
  private(set) var unreadKeys = 0
  /// Whether the round of reads under way is the final one.
  private var isFinalRound = false

  private struct Client {
    /// The region that it is beside, or that is nearest to where it lives.
    let home: Region.ID
    /// Where its present operation goes if nobody directs it.
    var region: Region.ID
    /// Where it lives, if not right beside its region.
    let place: Int?
    /// Workload client, set-up client, operator or final reader.
    let role: Role
    var random: Random
    var process: Int32
    var intent: Intent?
    var row = -1
    /// Counts what this client has waited for: tells an old timeout from a new one.
    var operation: Int64 = 0
    var request: Int64 = -1
    /// What its last request was.
    var asked: Operation?
    /// What a reader is to read, from the start: it tries again.
    var reading: Intent?
    var backlog: [Int64] = []
    var attempts = 0
  }

  private enum Role { case worker, setup, prober, reader(isFinal: Bool) }

  private enum Alarm: Int64 { case next, timeout, retry, noRegion }

  init(
    workload: any Workload, load: Load, topology: Topology, witness: Region.ID? = nil,
    traffic: TrafficPlan? = nil, seed: UInt64,
    supports: @escaping (Operation) -> Bool
  ) {
    self.workload = workload
    self.load = load
    self.topology = topology
    self.supports = supports
    served = topology.ids.filter { $0 != witness }
    record.name(topology.regions)
    if let traffic {
      settle(at: traffic.places, load.seed ?? seed)
      router = TrafficRouter(
        traffic.routing, regions: topology.count, clientsAt: clients.compactMap(\.place),
        seed: seed)
    } else {
      for region in served {
        for number in 0..<load.clientsPerRegion {
          let stream = "client/\(topology.name(of: region))/\(number)"
          add(region, .worker, Random(seed: load.seed ?? seed, stream: stream))
        }
      }
    }
    workers = clients.count
    retries = load.retries.map { Retries($0, clients: workers, seed: seed) }
  }

  /// Makes the clients that live at places.
  private func settle(at places: PlacesPlan, _ seed: UInt64) {
    for (number, place) in places.places.enumerated() {
      for client in 0..<places.clients[number] {
        let stream = "client/\(place.name)/\(client)"
        add(
          places.geography.own[number], .worker, Random(seed: seed, stream: stream),
          living: number)
      }
    }
  }

  /// What clients do, and when, is other from now on.
  func branch(_ number: UInt64) {
    for client in clients.indices { clients[client].random.branch(number) }
  }

  /// Whether a client is one of a region, or of a place.
  func lives(_ client: Int, at place: Int) -> Bool {
    clients[client].place.map { $0 == place } ?? (clients[client].region.index == place)
  }

  /// The region that a client is beside, or that is nearest to where it lives.
  func home(of client: Int) -> Region.ID { clients[client].home }

  /// Whether a client is the testbed's own, not one of the system that it tests.
  func isOfTestbed(_ client: UInt32) -> Bool {
    switch clients[Int(client)].role {
    case .worker, .prober: false
    case .setup, .reader: true
    }
  }

  /// Whether whoever sent a request still waits for its answer.
  func awaits(_ request: Request.ID) -> Bool {
    clients[Int(request.client)].request == request.number
  }

  // MARK: Phases

  /// Makes the workload's starting state, through one region. `unfinishedSetup` tells when done.
  func beginSetup(at region: Region.ID, _ world: inout World) {
    setupLeft = workload.setup(supports)
    setupClient = add(region, .setup, Random(seed: 0))
    continueSetup(&world)
  }

  private var setupLeft: [Operation] = []
  private var setupClient = 0
  /// Whether the starting state is not complete.
  var isSettingUp: Bool { !setupLeft.isEmpty }

  /// Lets the load begin: the script's, if there is one.
  func open(script: [ClientTurn]?, recordsTurns: Bool, _ world: inout World) {
    isOpen = true
    let streams = clients[..<workers].map(\.random)
    if let script {
      player = TurnPlayer(script, streams)
      for turn in script {
        world.setAlarm(UInt32(turn.client), Alarm.next.rawValue, at: world.now + turn.at)
      }
    } else {
      if recordsTurns { recorder = TurnRecorder(streams, start: world.now) }
      for client in 0..<workers { pace(client, &world) }
    }
  }

  /// One for each of the workers' rows of the history, if they were played or recorded.
  var turns: [ClientTurn] { player?.turns ?? recorder?.turns ?? [] }

  /// Lets no further operation begin.
  func close() {
    isOpen = false
    for client in clients.indices {
      neverBegun += clients[client].backlog
      clients[client].backlog = []
    }
  }

  /// Has every region read everything. A first round lets read repair do its work; the second is
  /// the final one.
  func readEverything(isFinal: Bool, _ world: inout World) {
    // Readers of an earlier round may still try: they are not waited for.
    (unreadKeys, isFinalRound) = (0, isFinal)
    for region in served {
      for intent in workload.finalReads(supports) {
        let reader = add(region, .reader(isFinal: isFinal), Random(seed: 0))
        clients[reader].reading = intent
        unreadKeys += 1
        begin(intent, for: reader, intendedAt: world.now.nanoseconds, &world)
      }
    }
  }

  /// A client of the operator's, right beside a region; what it asks is not in the history.
  func addProber(at region: Region.ID) -> Int { add(region, .prober, Random(seed: 0)) }

  /// Has an operator's client write; the runbookDriver is told how it ended.
  func probe(_ client: Int, _ key: Key, _ value: Value, _ world: inout World) {
    let intent = Intent(
      function: .write, key: key, procedure: Procedure(.single(.write(key, value))))
    begin(intent, for: client, intendedAt: world.now.nanoseconds, &world)
  }

  /// From now on the history knows what its values and keys stand for.
  func tellNames() { record.name(workload.dictionary, workload.keyNames) }

  // MARK: Driver

  func alarm(_ client: UInt32, _ token: Int64, _ world: inout World) {
    guard client != Self.directorsAlarms else { return wakeDirector(token, &world) }
    guard client != Self.runbooksAlarms else { return wakeRunbook(&world) }
    let client = Int(client)
    switch Alarm(rawValue: token & 3) {
    case .next:
      if case .open = load.arrival { pace(client, &world) }
      guard isOpen else { return }
      if clients[client].intent == nil {
        beginNext(client, intendedAt: world.now.nanoseconds, &world)
      } else {
        clients[client].backlog.append(world.now.nanoseconds)
      }
    case .timeout:
      guard clients[client].intent != nil, clients[client].operation == token >> 2 else { return }
      giveUp(client, isLate: true, &world)
    case .retry:
      switch clients[client].role {
      case .setup: continueSetup(&world)
      case .worker, .prober:
        guard clients[client].intent != nil, clients[client].operation == token >> 2 else { return }
        sendAgain(client, &world)
      case .reader:
        guard let intent = clients[client].intent else { return }
        clients[client].intent = nil
        begin(intent, for: client, intendedAt: world.now.nanoseconds, &world)
      }
    case .noRegion:
      guard clients[client].intent != nil, clients[client].operation == token >> 2 else { return }
      if !sendLater(client, &world) { fail(client, &world) }
    case nil: break
    }
  }

  func hear(_ outcome: Outcome, to request: Request.ID, _ world: inout World) {
    let client = Int(request.client)
    guard clients[client].request == request.number, var intent = clients[client].intent else {
      return
    }
    switch outcome {
    case .ok(let answer, _) where clients[client].asked?.isAnswered(by: answer) == false:
      world.blame(answering: request, "answers a request with \(answer)")
      giveUp(client, isLate: false, &world)
    case .ok(let answer, let version):
      // The version of the last of several requests says nothing about the others.
      let isWhole = intent.procedure.isOneRequest
      if !isWhole { record.place(clients[client].row, clients[client].asked, version) }
      switch intent.procedure.advance(answer) {
      case .ask(let operation):
        clients[client].intent = intent
        ask(operation, client, &world)
      case .later(let operation, let pause):
        clients[client].intent = intent
        clients[client].asked = operation
        sendLater(client, after: pause, &world)
      case .done(let answer):
        workload.heard(answer, to: intent, by: client)
        end(client, .ok, answer, isWhole ? version : nil, &world)
      case .refused:
        clients[client].intent = intent
        record.noteCondition(clients[client].row)
        end(client, .fail, nil, nil, &world)
      }
    case .fail(let refusal):
      if refusal == .conditionFailed {
        if let answer = intent.procedure.meaningOfFailedCondition {
          workload.heard(answer, to: intent, by: client)
          end(client, .ok, answer, nil, &world)
          return
        }
        record.noteCondition(clients[client].row)
      } else {
        if refusal != .aborted, refusal != .unsupported { noteFailure(client) }
        if refusal != .unsupported, sendLater(client, &world) { return }
      }
      fail(client, &world)
    case .info:
      giveUp(client, isLate: false, &world)
    }
  }

  /// Nobody told how a request ended: the client sends it again if that is its way.
  private func giveUp(_ client: Int, isLate: Bool, _ world: inout World) {
    if isLate { noteFailure(client) }
    guard isOpen, let operation = clients[client].intent?.procedure.retry() else {
      if clients[client].asked?.isReadOnly == true, sendLater(client, &world) { return }
      end(client, .info, nil, nil, &world)
      return
    }
    if isLate { setTimeout(client, &world) }
    ask(operation, client, &world)
  }

  /// Ends an operation whose present request certainly had no effect.
  private func fail(_ client: Int, _ world: inout World) {
    let hasWritten = clients[client].intent?.procedure.hasWrittenNothing == false
    end(client, hasWritten ? .info : .fail, nil, nil, &world)
  }

  /// Has a client send its present request again after a pause; false if it does not.
  private func sendLater(_ client: Int, _ world: inout World) -> Bool {
    guard isOpen, client < workers, let pause = retries?.pause(client) else { return false }
    if load.retries?.goesOn == true {
      clients[client].region = Region.ID((clients[client].region.index + 1) % topology.count)
    }
    sendLater(client, after: pause, &world)
    return true
  }

  private func sendLater(_ client: Int, after pause: Duration, _ world: inout World) {
    // What may still come of the request is no longer waited for: no answer, no timeout.
    clients[client].operation += 1
    clients[client].request = -1
    world.setAlarm(
      UInt32(client), clients[client].operation << 2 | Alarm.retry.rawValue, at: world.now + pause)
  }

  private func sendAgain(_ client: Int, _ world: inout World) {
    guard isOpen, let operation = clients[client].asked else {
      fail(client, &world)
      return
    }
    setTimeout(client, &world)
    ask(operation, client, &world)
  }

  // MARK: One operation

  @discardableResult
  private func add(
    _ region: Region.ID, _ role: Role, _ random: Random, living place: Int? = nil
  ) -> Int {
    clients.append(
      Client(
        home: region, region: region, place: place, role: role, random: random,
        process: processes))
    processes += 1
    return clients.count - 1
  }

  /// Sets the alarm for a worker's next operation.
  private func pace(_ client: Int, _ world: inout World) {
    guard isOpen, player == nil else { return }
    let pause: Duration
    switch load.arrival {
    case .closed(let think):
      pause = clients[client].random.interval(mean: think)
    case .open(let every):
      pause = clients[client].random.interval(mean: every * max(1, workers))
    }
    world.setAlarm(UInt32(client), Alarm.next.rawValue, at: world.now + pause)
  }

  private func beginNext(_ client: Int, intendedAt: Int64, _ world: inout World) {
    guard begun < load.operations ?? .max else { return }
    begun += 1
    if let random = player?.next(of: client) { clients[client].random = random }
    recorder?.note(client, drawingFrom: clients[client].random, at: world.now)
    let intent = workload.next(for: client, supports, &clients[client].random)
    roam(client)
    begin(intent, for: client, intendedAt: intendedAt, &world)
  }

  /// Chooses the region for the next operation. Draws nothing if nobody roams.
  private func roam(_ client: Int) {
    let home = clients[client].home
    clients[client].region = home
    guard load.roam != .never, served.count > 1 else { return }
    guard clients[client].random.chance(load.roam) else { return }
    clients[client].region = clients[client].random.pick(served.filter { $0 != home })
  }

  private func begin(_ intent: Intent, for client: Int, intendedAt: Int64, _ world: inout World) {
    clients[client].intent = intent
    clients[client].operation += 1
    outstanding += 1
    if client < workers { retries?.begin(client) }
    var isFinal = false
    if case .reader(let final) = clients[client].role { isFinal = final }
    let region = direct(client, world.now)
    switch clients[client].role {
    case .setup, .prober:
      clients[client].row = -1
    case .worker, .reader:
      if intent.function == .compareAndSet, !emulatesUpdates, !intent.procedure.isOneRequest {
        emulatesUpdates = !supports(.compareAndSet(intent.key, expected: 0, new: 1))
      }
      clients[client].row = record.begin(
        intent, by: client, process: clients[client].process, at: region ?? clients[client].region,
        world.now, intendedAt: intendedAt, isFinal: isFinal)
    }
    setTimeout(client, &world)
    ask(intent.procedure.begin(), client, at: region, &world)
  }

  /// The region for a client's next request; nil if it finds none.
  private func direct(_ client: Int, _ now: Instant) -> Region.ID? {
    guard clients[client].place != nil else { return clients[client].region }
    return router?.region(for: client, at: now)
  }

  /// A request was refused or not answered: a client that was directed closes its connection.
  private func noteFailure(_ client: Int) {
    if clients[client].place != nil { router?.failed(client) }
  }

  private func setTimeout(_ client: Int, _ world: inout World) {
    // Setting up and the final reads are the testbed's: how long clients are patient is no matter of theirs. What takes longer
    // than that, as several requests between far regions do, gets twice the time when it is asked again.
    var patience = load.timeout
    switch clients[client].role {
    case .setup, .reader:
      patience = max(patience, .seconds(2)) * (1 << min(clients[client].attempts, 4))
    case .worker, .prober: break
    }
    world.setAlarm(
      UInt32(client), clients[client].operation << 2 | Alarm.timeout.rawValue,
      at: world.now + patience)
  }

  private func ask(_ operation: Operation, _ client: Int, _ world: inout World) {
    ask(operation, client, at: direct(client, world.now), &world)
  }

  private func ask(
    _ operation: Operation, _ client: Int, at region: Region.ID?, _ world: inout World
  ) {
    clients[client].asked = operation
    guard let region else {
      // A lookup in vain takes its time; then the client is told that there is no such name.
      clients[client].request = -1
      world.setAlarm(
        UInt32(client), clients[client].operation << 2 | Alarm.noRegion.rawValue,
        at: world.now + Self.lookup)
      return
    }
    clients[client].request =
      world.request(
        operation, from: UInt32(client), living: clients[client].place, at: region
      ).number
  }

  private func end(
    _ client: Int, _ completion: Completion, _ answer: Answer?, _ version: Version?,
    _ world: inout World
  ) {
    guard let intent = clients[client].intent else { return }
    let row = clients[client].row
    clients[client].intent = nil
    clients[client].request = -1
    outstanding -= 1
    record.end(row, intent, completion, answer, version, at: world.now)
    if row >= 0, completion == .ok, intent.function != .read {
      runbookDriver?.acknowledged(Int(record.history.regions[row]), at: world.now)
    }
    switch clients[client].role {
    case .worker:
      if completion != .ok { workload.failed(intent, by: client) }
      if completion == .info { renew(client) }
      if !clients[client].backlog.isEmpty {
        beginNext(client, intendedAt: clients[client].backlog.removeFirst(), &world)
      } else if case .closed = load.arrival {
        pace(client, &world)
      }
    case .setup:
      if completion == .ok { setupLeft.removeFirst() }
      clients[client].attempts += completion == .ok ? 0 : 1
      // An unknown outcome must not be tried again: it would count twice.
      if completion == .info { return }
      world.setAlarm(
        UInt32(client), Alarm.retry.rawValue,
        at: world.now + (completion == .ok ? .zero : .milliseconds(200)))
    case .prober: runbookDriver?.ended(clients[client].region, completion == .ok)
    case .reader(let isFinal):
      if completion == .info { renew(client) }
      if completion == .ok || clients[client].attempts >= 20 {
        unreadKeys -= completion == .ok && isFinal == isFinalRound ? 1 : 0
      } else {
        clients[client].attempts += 1
        clients[client].intent = clients[client].reading
        world.setAlarm(
          UInt32(client), Alarm.retry.rawValue, at: world.now + .milliseconds(500))
      }
    }
  }

  private func continueSetup(_ world: inout World) {
    guard let operation = setupLeft.first else { return }
    let intent = Intent(function: .write, key: 0, procedure: Procedure(.single(operation)))
    begin(intent, for: setupClient, intendedAt: world.now.nanoseconds, &world)
  }

  private func renew(_ client: Int) {
    clients[client].process = processes
    processes += 1
  }
}
