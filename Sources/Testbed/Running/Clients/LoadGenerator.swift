// Decides which operation each client starts, in which region, and when. An operation starts after
// a think time in a closed loop, at its arrival in an open loop, or at the time that a script
// specifies (Schroeder, Wierman and Harchol-Balter, "Open Versus Closed: A Cautionary Tale",
// section 2).

import Histories
import ScenarioFile
import Simulation
import Workloads

struct LoadGenerator {
  let clients: Clients
  /// The regions that have clients: all but a witness.
  let regions: [Region.ID]
  var workload: any Workload
  /// Whether any compare-and-set was emulated with a read and then a write.
  private(set) var emulatesUpdates = false
  /// The time before the first request.
  var arrivalDelay: Duration
  var poolSizing: ConnectionPools.Sizing
  /// The homes of a workload other than SQL, and whether its operations run there.
  private var keyHomes: HomePlan?
  private let relaysKeys: Bool
  /// Nil unless requests have pauses or several transactions.
  var requests: RequestDriver?

  private let supports: (Operation) -> Bool
  private let scenario: Scenario
  private let load: Load
  /// The names of the keys that a script uses, and a read of each.
  private let scriptKeys: [String]
  private let scriptReads: [KeyValueStep]
  /// By client, its random number generator. `backlogs` has the due times of the scripted turns
  /// that found the client busy.
  private var streams: ClientStreams
  private var backlogs: [[Int64]]
  private var openLoop: OpenLoop?
  private var pools: ConnectionPools?
  /// The seed of an arrival's operation is this value plus the arrival's number.
  private var arrivalSeed: UInt64
  private let seed: UInt64
  private var begun = 0
  private var player: TurnPlayer?
  private var recorder: TurnRecorder?
  /// The first client of a script that runs beside the load. These clients come last. `sideTurns`
  /// has the remaining turns of each, in reverse order.
  private let firstSideClient: Int
  private var sideTurns: [[ClientTurn]]

  init(_ scenario: Scenario, seed: UInt64) {
    let strategy = scenario.strategy.strategy
    let load = scenario.workload.load
    (keyHomes, relaysKeys) = (scenario.keyHomes, scenario.keyHomes != nil && scenario.homes != nil)
    (self.scenario, self.load) = (scenario, load)
    scriptKeys = scenario.scriptKeyNames
    scriptReads =
      (scenario.script ?? []).compactMap(\.step).map { step in
        var read = KeyValueStep(.read, keyName: step.keyName)
        read.key = step.key
        return read
      }.distinct
    workload = scenario.workload.workload
    arrivalDelay = scenario.loadDelay
    // That cell chooses its clients so that their requests race.
    let hasRacingClients: Bool =
      scenario.cell?.faults == .contention && scenario.cell?.hasSpareClients == true
    poolSizing = hasRacingClients ? .fixedWithSpares : .growing
    let comparesInitialValues: Bool = scenario.strategy.capabilities.traits.comparesInitialValues
    supports = { operation in
      if case .compareAndSet(_, .null, _) = operation, !comparesInitialValues { return false }
      return strategy.supports(operation)
    }
    regions = scenario.topology.ids.filter { $0 != strategy.witness }
    var workers: [(ownRegion: Region.ID, place: Int?)] = []
    var streams: ClientStreams = ClientStreams(seed: load.seed ?? seed)
    func add(_ count: Int, named name: String, ownRegion: Region.ID, place: Int?) {
      workers.append(contentsOf: repeatElement((ownRegion: ownRegion, place: place), count: count))
      streams.add(group: name, numbers: 0..<count)
    }
    if let plan = scenario.traffic?.places {
      for (index, place) in plan.places.enumerated() {
        add(
          plan.clients[index], named: place.name, ownRegion: plan.geography.own[index], place: index
        )
      }
    } else {
      for ownRegion in regions {
        add(
          load.clientsPerRegion, named: scenario.topology.name(of: ownRegion), ownRegion: ownRegion,
          place: nil)
      }
    }
    firstSideClient = workers.count
    sideTurns = scenario.sideClients.map { client in
      scenario.sideScript.filter { $0.client == client }.reversed()
    }
    for client in scenario.sideClients {
      workers.append(workers[client])
      streams.add(group: "script", numbers: client..<client + 1)
    }
    self.streams = streams
    backlogs = Array(repeating: [], count: workers.count)
    self.seed = load.seed ?? seed
    var operations = Random(seed: self.seed, stream: "arrivals/operations")
    arrivalSeed = operations.next()
    clients = Clients(scenario, workers: workers, seed: seed)
  }

  /// The turns that were played or recorded, one for each operation of a worker in the history.
  var turns: [ClientTurn] { player?.turns ?? recorder?.turns ?? [] }

  var keyNames: [String] { scriptKeys.isEmpty ? workload.keyNames : scriptKeys }

  /// Returns reads of all data that was written.
  func finalReads(_ supports: (Operation) -> Bool) -> [Intent] {
    scriptReads.isEmpty ? workload.finalReads(supports) : scriptReads.compactMap(intent)
  }

  private func intent(of step: KeyValueStep) -> Intent? {
    (type(of: workload) as? any KeyValueWorkload.Type).map {
      step.intent(on: $0.dataType, supports)
    }
  }

  /// Allows each client only one connection, as a run on real servers does.
  mutating func fixPool() { poolSizing = scenario.hasSpareClients ? .fixedWithSpares : .fixed }

  /// Starts the load, which plays the script if there is one.
  mutating func open(
    script: [ClientTurn]?, recordsTurns: Bool, _ world: inout some ClientHost & ~Copyable
  ) {
    clients.isLoadOn = true
    if let script {
      player = TurnPlayer(script, streams.all)
      for turn in script { clients.wake(turn.client, to: .next, after: turn.at, &world) }
    } else {
      if recordsTurns { recorder = TurnRecorder(streams.all, start: world.now) }
      if case .open(let every) = load.arrival, !streams.indices.isEmpty {
        let locations: [Int] = Array(clients.record.locations.prefix(firstSideClient))
        openLoop = OpenLoop(every: every, locations: locations, seed: seed)
        pools = ConnectionPools(poolSizing, scenario, clients, clientLocations: locations)
        awaitArrival(after: arrivalDelay, &world)
      }
      if case .closed = load.arrival {
        for client in 0..<firstSideClient { think(client, after: arrivalDelay, &world) }
      }
      for (client, turns) in zip(firstSideClient..., sideTurns) {
        for turn in turns.reversed() { clients.wake(client, to: .next, after: turn.at, &world) }
      }
    }
  }

  /// Adds a turn to the running script.
  mutating func append(_ turn: ClientTurn, after delay: Duration, _ world: inout World) {
    player?.append(turn)
    clients.wake(turn.client, to: .next, after: delay, &world)
  }

  /// Stops the load, so that no further operation begins.
  mutating func close() {
    clients.isLoadOn = false
    var turns: [(due: Int64, location: Int)] = []
    for client in backlogs.indices where !backlogs[client].isEmpty {
      let location: Int = clients.record.locations[client]
      turns += backlogs[client].map { ($0, location) }
      backlogs[client] = []
    }
    clients.record.neverBegun = turns + (pools?.close() ?? [])
  }

  /// Reseeds the random number generators that choose the clients' operations and their times.
  mutating func branch(_ number: UInt64) {
    for client in streams.indices { streams[client].branch(number) }
    openLoop?.branch(number)
    var operations = Random(seed: arrivalSeed &+ number)
    arrivalSeed = operations.next()
  }

  mutating func wake(_ client: Int, _ world: inout some ClientHost & ~Copyable) {
    guard clients.isLoadOn else { return }
    if openLoop != nil, client < firstSideClient {
      // Arrivals end with the last operation. Otherwise they would queue for the rest of the run.
      guard begun < load.operations ?? .max else { return }
      awaitArrival(&world)
      if let arrival = openLoop?.arrive(at: world.now),
        let connection = pools?.connection(for: arrival)
      {
        begin(arrival, for: connection, &world)
      }
    } else if isIdle(client) {
      beginNext(client, intendedAt: world.now.nanoseconds, &world)
    } else {
      backlogs[client].append(world.now.nanoseconds)
    }
  }

  mutating func ended(_ ending: Clients.Ending, _ world: inout some ClientHost & ~Copyable) {
    let (client, number): (Int, Int) = (ending.client, clients.number(of: ending.client))
    if let answer = ending.answer {
      workload.heard(answer, to: ending.intent, by: number)
    } else {
      workload.failed(ending.intent, by: number)
    }
    guard let requests else { return release(client, &world) }
    let elapsed: Duration = .nanoseconds(world.now.nanoseconds - clients.record.history.startsAt)
    let pause: Duration = requests.pause(after: ending, of: number, elapsed: elapsed, &workload)
    resume(client, after: pause, &world)
  }

  /// Whether a client has no operation, and is not between those of a request.
  func isIdle(_ client: Int) -> Bool {
    clients.isIdle(client) && requests?.occupies(client) != true
  }

  /// Goes on with a client's request. One that has begun also goes on after the load has ended.
  mutating func resume(
    _ client: Int, after pause: Duration = .zero, _ world: inout some ClientHost & ~Copyable
  ) {
    guard pause == .zero else { return clients.wake(client, to: .retry, after: pause, &world) }
    guard let requests else { return }
    if !requests.resume(client, &workload, clients, &world) { release(client, &world) }
  }

  private mutating func release(_ client: Int, _ world: inout some ClientHost & ~Copyable) {
    if pools?.contains(client) == true {
      if let arrival = pools?.release(client) { begin(arrival, for: client, &world) }
    } else if !backlogs[client].isEmpty {
      beginNext(client, intendedAt: backlogs[client].removeFirst(), &world)
    } else {
      think(client, &world)
    }
  }

  /// In a closed loop, sets the alarm for a client's next operation.
  private mutating func think(
    _ client: Int, after delay: Duration = .zero, _ world: inout some ClientHost & ~Copyable
  ) {
    guard clients.isLoadOn, player == nil, client < firstSideClient,
      case .closed(let mean) = load.arrival
    else { return }
    clients.wake(client, to: .next, after: delay + streams[client].interval(mean: mean), &world)
  }

  /// Sets the alarm for the next arrival. It carries the first client's number, and any client may serve it.
  private mutating func awaitArrival(
    after delay: Duration = .zero, _ world: inout some ClientHost & ~Copyable
  ) {
    if let pause = openLoop?.interval() { clients.wake(0, to: .next, after: delay + pause, &world) }
  }

  private mutating func begin(
    _ arrival: OpenLoop.Arrival, for client: Int, _ world: inout some ClientHost & ~Copyable
  ) {
    beginNext(client, intendedAt: arrival.due.nanoseconds, arrival: arrival.number, &world)
  }

  private mutating func beginNext(
    _ client: Int, intendedAt: Int64, arrival: Int? = nil,
    _ world: inout some ClientHost & ~Copyable
  ) {
    let (owner, number): (Int, Int) = (clients.owner(of: client), clients.number(of: client))
    if owner >= firstSideClient {
      let turn: ClientTurn = sideTurns[client - firstSideClient].removeLast()
      recorder?.note(turn, at: world.now)
      guard requests == nil else { return beginRequest(client, intendedAt: intendedAt, &world) }
      let intent: Intent = workload.next(for: client, supports, &streams[client])
      return clients.begin(intent, for: client, intendedAt: intendedAt, &world)
    }
    guard begun < load.operations ?? .max else { return }
    begun += 1
    let turn = player?.next(of: client)
    recorder?.note(number, drawingFrom: streams[owner], arrival: arrival, at: world.now)
    if let arrival = turn?.arrival ?? arrival {
      streams[owner] = Random(seed: arrivalSeed &+ UInt64(arrival))
    } else if let random = turn?.random {
      streams[owner] = random
    }
    guard requests == nil else { return beginRequest(client, intendedAt: intendedAt, &world) }
    var homes: HomePlan? = keyHomes
    defer { if homes?.local != nil { keyHomes = homes } }
    var intent: Intent =
      turn?.step.flatMap { self.intent(of: $0) }
      ?? homes?.next(
        of: &workload, for: number, in: clients.ownRegion(of: client), supports, &streams[owner])
      ?? workload.next(for: number, supports, &streams[owner])
    if relaysKeys { intent.home = keyHomes?.home(of: intent) }
    if intent.function == .compareAndSet, !emulatesUpdates, !intent.procedure.isOneRequest {
      emulatesUpdates = !supports(.compareAndSet(intent.key, expected: 0, new: 1))
    }
    let away = roam(owner)
    clients.begin(consume intent, for: client, at: away, intendedAt: intendedAt, &world)
  }

  private mutating func beginRequest(
    _ client: Int, intendedAt: Int64, _ world: inout some ClientHost & ~Copyable
  ) {
    let (owner, number): (Int, Int) = (clients.owner(of: client), clients.number(of: client))
    let pause: Duration = requests?.draw(for: number, &workload, &streams[owner]) ?? .zero
    let away: Region.ID? = owner < firstSideClient ? roam(owner) : nil
    requests?.open(for: client, at: away, intendedAt: intendedAt + pause.nanoseconds)
    resume(client, after: pause, &world)
  }

  /// Returns a random other region for a client's next operation with the probability `load.roam`,
  /// or else nil. Draws no random number if roaming is disabled.
  private mutating func roam(_ client: Int) -> Region.ID? {
    guard load.roam != .never, regions.count > 1, streams[client].chance(load.roam) else {
      return nil
    }
    let ownRegion = clients.ownRegion(of: client)
    return streams[client].pick(regions.filter { $0 != ownRegion })
  }
}
