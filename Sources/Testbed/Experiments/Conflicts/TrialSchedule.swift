// The ways to run a trial of the search for conflicts. A schedule says where the sides run, and what
// keeps them from seeing each other.

import ScenarioFile
import Simulation
import Workloads

/// One way to run a trial.
struct TrialSchedule: Hashable {
  /// A partition during which the sides make their calls one after another.
  struct Partition: Hashable {
    let regions: [Region.ID]
    /// The sides whose calls run in those regions.
    let sides: [Int]
    /// Whether those regions still reach each other.
    var isGroup: Bool = false
    /// The time before the first call outside those regions. It can outlast a failover.
    var wait: Duration = .zero
    /// Whether the isolated region is then lost for good, so that its clients move.
    var isPermanent: Bool = false
    /// The region that an operator promotes meanwhile, if the scenario has an operator.
    var successor: Region.ID?
    /// The scenario's failure that takes the place of the partition, if the search is limited to those.
    var failure: TrialFailure?
  }

  /// The client of each side, and that of the other calls.
  var clients: [Int: Int]
  var serialClient: Int
  /// Without one, the sides start at about the same time.
  var partition: Partition?
  /// How much later each side starts than the one before it. It can be negative.
  var offset: Duration = .zero
  /// The time between two calls, if they must follow each other closely, as within a short lease.
  var pace: Duration?
  /// Set for a trial with events, whose calls have their clients and their order already.
  var allowance: TrialScheduler.Allowance?
}

/// Makes the schedules and the scripts of one scenario's trials.
struct TrialScheduler {
  /// The most cuts that have the first region on their smaller side, and that no option names.
  private static let mostOwnCuts: Int = 10

  /// The regions that have clients. The first one is known to accept writes.
  private(set) var regions: [Region.ID]
  var base: Scenario
  private let clientRegions: [Region.ID]
  let commitsLocally: Bool
  /// The command of an operator, if the scenario has one.
  let promotion: OperatorPlan.Action?
  /// The only failures that a schedule may have; nil if it may have any.
  let failures: [TrialFailure]?
  /// Whether a runbook fails over once the first region has failed.
  let hasRunbook: Bool
  /// The time that the scenario's operator takes, and the time that it takes in a trial.
  let operatorTime: (real: Duration, quick: Duration)?
  /// A time after which an isolated region should have lost its role.
  let failoverTime: Duration
  /// The time in which a call has reached every region, and the time in which it has ended.
  let gap: Duration
  let pause: Duration
  let longestLatency: Duration
  /// A head start that decides the order of two commits, and is too short for a message.
  private let lead: Duration

  /// - Parameter base: The scenario without its load and faults.
  init(_ scenario: Scenario, base: Scenario, failures: [TrialFailure]? = nil) {
    (self.base, self.failures, hasRunbook) = (base, failures, scenario.runbook != nil)
    (operatorTime, failoverTime) = (
      Self.operatorTime(in: scenario), Self.failoverTime(in: scenario)
    )
    clientRegions = base.clientRegions
    regions = base.acrossBoundaries(clientRegions.distinct)
    commitsLocally =
      base.strategy.capabilities.commitsLocally
    promotion = scenario.operatorOfCells?.action ?? scenario.runbook.map { _ in .failOver }
    let ids: [Region.ID] = Array(base.topology.ids)
    let latencies: [Duration] = ids.flatMap { from in
      ids.filter { $0 != from }.map { base.network.link(from: from, to: $0).latency.base }
    }
    longestLatency = latencies.max() ?? .zero
    let isStepwise: Bool = base.tableWorkload?.isolationLevels.isEmpty == false
    let delay: Double = base.source["workload"]?["statement-delay"]?.seconds ?? 0
    let time: Double = longestLatency.seconds * (isStepwise ? 16 : 6) + 8 * delay
    pause = .milliseconds(100) * (Int(time * 10) + 1)
    gap = Self.rounded(.seconds(1) + pause + (base.strategy.strategy.shippingLag ?? .zero) * 2)
    lead = min(.milliseconds(1), (latencies.min() ?? .zero) / 4)
  }

  private static func failoverTime(in scenario: Scenario) -> Duration {
    let faults: [Duration] = scenario.faults.flatMap(\.windows).map {
      $0.upperBound - $0.lowerBound
    }
    let detection: Duration = .seconds(Int64(2 * (scenario.failureDetectionTime ?? 0)) + 5)
    return max(
      min(max(faults.max() ?? .zero, .seconds(10)), .seconds(120)), detection,
      (scenario.homes?.failover ?? .zero) + .seconds(1))
  }

  /// A trial does not wait minutes for the operator, but an automatic failover still comes first.
  static func operatorTime(in scenario: Scenario) -> (real: Duration, quick: Duration)? {
    scenario.operatorOfCells.map { person in
      let real: Duration = person.p95 + (scenario.promotionTime ?? .zero)
      return (real, min(real, failoverTime(in: scenario) + .seconds(5)))
    }
  }

  static func rounded(_ time: Duration) -> Duration {
    .seconds(Int64(time.seconds.rounded(.up)))
  }

  mutating func prefer(_ region: Region.ID) {
    regions = base.acrossBoundaries(([region] + regions).distinct)
  }

  private func clients(in region: Region.ID) -> [Int] {
    clientRegions.indices.filter { clientRegions[$0] == region }
  }

  /// Returns a schedule without faults, in which the calls outside the sides come from one region.
  func serialSchedule(in region: Region.ID) -> TrialSchedule {
    TrialSchedule(clients: [:], serialClient: clients(in: region)[0])
  }

  /// Gives each side a client. A routed side runs in its home, unless another side is there.
  ///
  /// - Parameters:
  ///   - order: The regions in which the sides run, as far as they are free to.
  ///   - sharingRegion: Whether all sides run in one region.
  private func placing(
    _ trial: ConflictTrial, in order: [Region.ID] = [], sharingRegion: Bool = false
  )
    -> TrialSchedule
  {
    var schedule: TrialSchedule = serialSchedule(in: regions[0])
    for step in trial.steps where step.needsClient {
      if let side = step.side { schedule.clients[side] = step.turn.client }
    }
    func place(_ side: Int, in region: Region.ID) {
      let taken: [Int] = Array(schedule.clients.values)
      guard schedule.clients[side] == nil,
        sharingRegion || !taken.contains(where: { clientRegions[$0] == region })
      else { return }
      schedule.clients[side] = clients(in: region).first { !taken.contains($0) }
    }
    for step in trial.steps {
      if let side = step.side, let homes = base.homes, let key = step.homeKey {
        place(side, in: homes.home(of: key))
      }
    }
    for side in trial.sides {
      let used: [Region.ID] = trial.sides.compactMap { schedule.clients[$0] }.map {
        clientRegions[$0]
      }
      for region in (sharingRegion ? used : []) + order + regions {
        place(side, in: region)
      }
      schedule.clients[side] =
        schedule.clients[side] ?? clientRegions.indices.first {
          !schedule.clients.values.contains($0)
        } ?? 0
    }
    schedule.offset = lead
    return schedule
  }

  /// Returns the ways to run a trial with sides, the simplest first.
  func schedules(for trial: ConflictTrial) -> [TrialSchedule] {
    let all: [TrialSchedule] = schedulesWithAnyFailure(for: trial)
    guard let failures else { return all }
    return all.flatMap { schedule in
      schedule.partition == nil ? [schedule] : failures.compactMap { replacing(schedule, by: $0) }
    }.distinct
  }

  /// Returns a schedule with a failure in place of its partition; nil if that does not separate the same sides.
  private func replacing(_ schedule: TrialSchedule, by failure: TrialFailure) -> TrialSchedule? {
    guard let old = schedule.partition else { return nil }
    let isPermanent: Bool = failure.kind != .partition && failure.length == nil
    let separates: Bool = schedule.clients.allSatisfy { side, client in
      // The clients of a lost region move, so the other sides can start there too.
      old.sides.contains(side)
        ? failure.regions.contains(clientRegions[client])
        : old.isPermanent || failure.others.contains(clientRegions[client])
    }
    guard separates, isPermanent || !old.isPermanent else { return nil }
    var wait: Duration = old.wait
    if wait > .zero, let time = operatorTime, time.real <= failure.length ?? .longest {
      wait = wait + time.quick
    }
    var own: TrialSchedule = schedule
    own.partition = TrialSchedule.Partition(
      regions: failure.regions, sides: old.sides, wait: min(wait, failure.length ?? wait),
      isPermanent: isPermanent,
      successor: old.successor.map { failure.others.contains($0) ? $0 : failure.others[0] },
      failure: failure)
    return own
  }

  private func schedulesWithAnyFailure(for trial: ConflictTrial) -> [TrialSchedule] {
    var neighbours: TrialSchedule = placing(trial, sharingRegion: true)
    neighbours.offset = .zero
    guard trial.kind == .merge || trial.kind == .failover else { return [neighbours] }
    let together: TrialSchedule = placing(trial)
    func apart(
      _ schedule: TrialSchedule, isolating sides: [Int], wait: Duration, isPermanent: Bool = false
    )
      -> [TrialSchedule]
    {
      let all: [Region.ID] = trial.sides.compactMap { schedule.clients[$0] }.map {
        clientRegions[$0]
      }
      let isolated: [Region.ID] = sides.map { all[$0] }
      // The clients of a lost region move, so both sides can start there.
      guard all.distinct == all || isPermanent, base.topology.count > 1 else { return [] }
      let lost: [String] = isolated.map(base.topology.cloudRegion)
      let standbys: [Region.ID] = base.topology.ids.filter {
        $0 != base.strategy.strategy.witness && !lost.contains(base.topology.cloudRegion(of: $0))
      }
      var own: TrialSchedule = schedule
      own.partition = TrialSchedule.Partition(
        regions: isolated, sides: sides.map { trial.sides[$0] }, wait: wait,
        isPermanent: isPermanent,
        successor: wait == .zero ? nil : (all + regions + standbys).first { !isolated.contains($0) }
      )
      return [own]
    }
    let sides: [Int] = Array(trial.sides.indices)
    guard trial.kind == .merge else {
      let failovers: [TrialSchedule] = regions.indices.prefix(3).flatMap {
        apart(placing(trial, in: Array(regions[$0...])), isolating: [0], wait: failoverTime)
      }
      // Health checks and DNS move the clients only if their region is down.
      let losses: [TrialSchedule] =
        base.traffic?.clientsMove == true
        ? apart(together, isolating: [0], wait: failoverTime + .seconds(300), isPermanent: true)
        : []
      return (trial.isConcurrent ? [together] : []) + failovers + losses
        + schedulesAlongCuts(for: trial, waits: [failoverTime])
    }
    var reversed: TrialSchedule = together
    reversed.offset = .zero - lead
    return [together, commitsLocally ? reversed : neighbours]
      + apart(together, isolating: sides.dropLast(), wait: .zero)
      + sides.prefix(2).flatMap { apart(together, isolating: [$0], wait: failoverTime) }
      + (commitsLocally ? [] : schedulesAlongCuts(for: trial, waits: [.zero, failoverTime]))
  }

  /// The groups of several regions to cut off: those of the design, and the first region with some others.
  private var cuts: [[Region.ID]] {
    let (first, count): (Region.ID, Int) = (regions[0], base.topology.count)
    func latency(_ region: Region.ID) -> Duration {
      base.network.link(from: first, to: region).latency.base
    }
    let others: [Region.ID] = base.topology.ids.filter { $0 != first }.sorted {
      latency($0) < latency($1)
    }
    let own: [[Region.ID]] =
      (2..<max(2, count / 2)).map { Array(others.prefix($0)) } + others.map { [$0] }
    let declared: [[Region.ID]] = base.boundaries
    let joined: [[Region.ID]] = (declared + own.prefix(Self.mostOwnCuts)).map {
      ([first] + $0).distinct.sorted()
    }
    // Cutting off all regions but one is the same as isolating that one.
    return (declared + joined).distinct.filter { $0.count < count - 1 }
  }

  /// Returns schedules in which the first side runs in a group that is cut off, and the others outside.
  private func schedulesAlongCuts(for trial: ConflictTrial, waits: [Duration]) -> [TrialSchedule] {
    cuts.flatMap { cut -> [TrialSchedule] in
      let outside: [Region.ID] = regions.filter { !cut.contains($0) }
      guard let inside = regions.first(where: cut.contains), !outside.isEmpty else { return [] }
      let placed: TrialSchedule = placing(trial, in: [inside] + outside)
      let cutOff: [Int] = trial.sides.filter {
        placed.clients[$0].map { cut.contains(clientRegions[$0]) } == true
      }
      guard cutOff == Array(trial.sides.prefix(1)) else { return [] }
      return waits.map { wait in
        var schedule: TrialSchedule = placed
        schedule.partition = TrialSchedule.Partition(
          regions: cut, sides: cutOff, isGroup: true, wait: wait,
          successor: wait == .zero ? nil : outside[0])
        return schedule
      }
    }
  }

  /// The times between calls to try if conditions depend on the clock, the longest first.
  var paces: [Duration] {
    let whole: Int64 = pause.nanoseconds / 1_000_000
    let milliseconds: [Int64] = [whole, whole / 4, whole / 16, 4]
    return milliseconds.map { max(2, $0) }.distinct.sorted(by: >).map { Duration.milliseconds($0) }
  }
}
