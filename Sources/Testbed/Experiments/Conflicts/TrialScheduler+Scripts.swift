// Turns a trial of the search for conflicts and one of its schedules into a script with faults.

import ScenarioFile
import Simulation
import Workloads

extension TrialScheduler {
  /// The turns, the faults and the length of one run.
  struct Timetable {
    let turns: [ClientTurn]
    let faults: [Setting]
    let duration: Duration
    /// The strategy's option `lag`, if the run needs a longer one than the scenario has.
    var lag: Duration?
  }

  func timetable(of trial: ConflictTrial, _ schedule: TrialSchedule) -> Timetable {
    if let allowance = schedule.allowance { return timetable(ofEventsIn: trial, allowance) }
    let (gap, pause): (Duration, Duration) = (schedule.pace ?? gap, schedule.pace ?? pause)
    func rounded(_ time: Duration) -> Duration { schedule.pace == nil ? Self.rounded(time) : time }
    var turns: [ClientTurn] = []
    /// The turn of a request that goes on after the merge, and the time that it needs then.
    var resumed: (turn: Int, after: Int, length: Duration)?
    var serialClient: Int = schedule.serialClient
    /// Adds a call, and returns when its last statement starts.
    func add(_ step: ConflictTrial.Step, at time: Duration) -> Duration {
      let client: Int? =
        step.needsClient ? nil : step.side.flatMap { schedule.clients[$0] } ?? serialClient
      turns.append(step.turn.moved(by: time - step.turn.at, to: client))
      // Each transaction of a request needs its own time.
      let own: Duration = step.pauses.reduce(pause * max(0, step.pauses.count - 2), +)
      if let count = step.transactionsApart { resumed = (turns.count - 1, count, own) }
      return turns.last?.laterSteps.last?.at ?? time + own
    }
    func add(_ phase: ConflictTrial.Phase, from start: Duration) -> Duration {
      let steps: [ConflictTrial.Step] = trial.steps.filter { $0.phase == phase }
      return steps.indices.reduce(start) { time, index in
        // A long drive to a guard comes from one client, which sees its own writes.
        let next: ConflictTrial.Step? = steps.dropFirst(index + 1).first
        let isRepeated: Bool =
          steps.count > 8 && next?.name == steps[index].name && next?.turn.sql == nil
          && steps[index].turn.sql == nil
        return add(steps[index], at: time) + (isRepeated ? pause : gap)
      }
    }
    let start: Duration = rounded(add(.before, from: .zero))
    let (steps, sides): ([ConflictTrial.Step], [Int]) = (
      trial.steps.filter { $0.side != nil }, trial.sides
    )
    var (time, faults): (Duration, [Setting]) = (start, [])
    if let partition = schedule.partition {
      let isIsolated = { (step: ConflictTrial.Step) in partition.sides.contains { $0 == step.side }
      }
      time = time + min(pause, .milliseconds(100))
      for step in steps.prefix(while: isIsolated) { time = add(step, at: time) + pause }
      let failure: Duration = time
      time = time + partition.wait
      for step in steps.drop(while: isIsolated) { time = add(step, at: time) + pause }
      time = Self.rounded(time + self.pause - pause)
      faults = self.faults(of: partition, during: start..<time, failingAt: failure)
      if partition.isPermanent, let last = sides.last(where: { !partition.sides.contains($0) }) {
        serialClient = schedule.clients[last] ?? serialClient
      }
      let needsMerge: Bool = trial.steps.last?.phase == .after || resumed != nil
      time = time + self.gap + (needsMerge ? Self.rounded(base.workload.load.timeout) : .zero)
    } else if let last = trial.turns.last, trial.kind == .interleaving, !steps.isEmpty {
      var places: [Int: (turn: Int, count: Int)] = [:]
      for side in trial.turns {
        guard let step = steps.first(where: { $0.side == side }) else { continue }
        let count: Int = places[side]?.count ?? 0
        if count == 0 { _ = add(step, at: time) }
        time = time + (step.pauses.dropFirst(count).first ?? .zero)
        places[side] = (places[side]?.turn ?? turns.count - 1, count + 1)
        if count > 0, let place = places[side] {
          turns[place.turn].call?.transactionTimes.append(time)
        }
        time = rounded(time + gap)
      }
      if !trial.isConcurrent, failures?.isEmpty != true,
        let cut = places[last].flatMap({ turns[$0.turn].call?.transactionTimes.last })
      {
        let length: Duration = Self.rounded(base.workload.load.timeout) * 2
        faults = [
          ["at": .word("\(cut - gap / 2)"), "for": .word("\(length)"), "cut-clients": "all"]
        ]
        time = time + length
      }
      time = rounded(time + (steps.compactMap(\.pauses.last).max() ?? .zero))
    } else if trial.hasPause {
      let first: Int = turns.count
      for step in steps { time = add(step, at: time) + pause }
      turns[first].call?.pauses[0].until = time
      time = rounded(time + pause) + gap
    } else if !steps.isEmpty {
      let earliest: Duration = min(.zero, schedule.offset * (sides.count - 1))
      for step in steps {
        let place: Int = sides.firstIndex { $0 == step.side } ?? 0
        time = max(time, add(step, at: start + schedule.offset * place - earliest))
      }
      time = rounded(time + pause) + gap
    }
    if let (turn, count, length) = resumed {
      let begun: [Duration] = Array(repeating: turns[turn].at, count: count - 1)
      turns[turn].call?.transactionTimes = begun + [time]
      time = rounded(time + length) + gap
    }
    let end: Duration = add(.after, from: time)
    return Timetable(
      turns: turns.sorted { $0.at < $1.at }, faults: faults,
      duration: schedule.pace == nil ? end : Self.rounded(end + self.gap)
    )
  }

  private func faults(
    of partition: TrialSchedule.Partition, during period: Range<Duration>,
    failingAt failure: Duration
  ) -> [Setting] {
    func name(_ region: Region.ID) -> Setting { .word(base.topology.name(of: region)) }
    func fault(_ kind: String, _ target: Setting, at time: Duration, for length: Duration? = nil)
      -> Setting
    {
      let start: Setting = Setting(.map([])).with("at", .word("\(time)"))
      return (length.map { start.with("for", .word("\($0)")) } ?? start).with(kind, target)
    }
    let (start, length): (Duration, Duration) = (
      period.lowerBound, period.upperBound - period.lowerBound
    )
    let rest: [Region.ID] = base.topology.ids.filter { !partition.regions.contains($0) }
    let groups: [[Region.ID]] = [partition.regions, partition.failure?.others ?? rest]
    let isGroup: Bool =
      partition.failure.map { $0.regions.count > 1 || $0.others != rest } ?? partition.isGroup
    // Before a region stops, the partition only holds back its last writes, as replication lag does.
    var faults: [Setting] =
      isGroup
      ? [
        fault(
          "partition", Setting(list: groups.map { Setting(list: $0.map(name)) }), at: start,
          for: length)
      ]
      : partition.regions.map { fault("isolate", name($0), at: start, for: length) }
    if partition.isPermanent {
      faults += partition.regions.map { fault("outage", name($0), at: failure) }
    } else if let kind = partition.failure?.kind, kind != .partition {
      faults += partition.regions.map {
        fault(
          kind == .pause ? "pause" : "crash", name($0), at: failure,
          for: period.upperBound - failure)
      }
    }
    if let (action, successor) = promotion(in: partition) {
      faults.append(fault(action.rawValue, name(successor), at: failure + partition.wait / 2))
    }
    return faults
  }

  /// Returns the promotion that a trial orders. Under a scenario's failure, its `operator` decides by itself.
  private func promotion(in partition: TrialSchedule.Partition) -> (OperatorPlan.Action, Region.ID)?
  {
    guard let successor = partition.successor else { return nil }
    guard let failure = partition.failure else { return promotion.map { ($0, successor) } }
    if let own = failure.promotion { return (own.action, own.successor ?? successor) }
    return hasRunbook && failure.regions.contains(regions[0]) ? (.failOver, successor) : nil
  }
}

extension ConflictTrial {
  /// Whether the first side stops in the middle of its transaction, while the others run.
  var hasPause: Bool {
    steps.contains { $0.side != nil && $0.changes != nil && $0.turn.call?.pauses.isEmpty == false }
  }
}

extension ClientTurn {
  /// - Parameter client: Replaces its client.
  fileprivate func moved(by offset: Duration, to client: Int? = nil) -> ClientTurn {
    var turn: ClientTurn = client.map { ClientTurn(at: at, client: $0) } ?? self
    (turn.call, turn.sql, turn.at) = (call, sql, at + offset)
    turn.laterSteps = laterSteps.map { $0.moved(by: offset) }
    return turn
  }
}
