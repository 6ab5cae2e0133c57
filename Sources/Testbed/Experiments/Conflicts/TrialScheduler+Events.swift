// Turns the events of a trial into a script. Each event gets a time by which the one before it has ended, and its call waits until then.

import ScenarioFile
import Simulation
import Workloads

extension TrialScheduler {
  /// The times that a script allows for the parts of an event.
  struct Allowance: Hashable {
    let roundTrip: Duration
    let commit: Duration
    /// A call starts or goes on at a multiple of it.
    let unit: Duration
  }

  private var longestRoundTrip: Duration { longestLatency * 2 + .milliseconds(5) }

  /// The schedules of a trial with events. A short one keeps a statement that waits for a lock within its timeout, so they come first.
  var schedulesOfEvents: [TrialSchedule] {
    let near: Duration = .milliseconds(5)
    let far: Duration = longestRoundTrip
    let allowances: [Allowance] = [
      Allowance(roundTrip: near, commit: near, unit: .milliseconds(100)),
      Allowance(roundTrip: far, commit: far * 2, unit: .milliseconds(100)),
      Allowance(roundTrip: far * 3, commit: far * 6, unit: .seconds(1)),
      Allowance(roundTrip: .milliseconds(2), commit: .milliseconds(2), unit: .milliseconds(1)),
    ]
    return allowances.map { TrialSchedule(clients: [:], serialClient: 0, allowance: $0) }
  }

  /// Returns the fault with which a trial may lose a region, or nil if the search is limited to other failures.
  func fault(losing region: Region.ID) -> String? {
    guard let failures else { return "outage" }
    let lasting: TrialFailure? = failures.first {
      $0.regions == [region] && $0.length == nil && $0.kind != .pause
    }
    return lasting.map { $0.kind == .crash ? "outage" : "isolate" }
  }

  func timetable(ofEventsIn trial: ConflictTrial, _ allowance: Allowance) -> Timetable {
    guard trial.hasStandby else { return layOut(trial, allowance, lag: .zero).timetable }
    // A standby must get no commit from one delivery to the next.
    let own: Duration = base.strategy.strategy.shippingLag ?? .zero
    let lag: Duration = max(own, Self.rounded(layOut(trial, allowance, lag: .zero).longestStretch))
    var timetable: Timetable = layOut(trial, allowance, lag: lag).timetable
    if lag > own { timetable.lag = lag }
    return timetable
  }

  /// Returns the script, and its longest time without a delivery or a failover.
  private func layOut(_ trial: ConflictTrial, _ allowance: Allowance, lag: Duration)
    -> (timetable: Timetable, longestStretch: Duration)
  {
    func rounded(_ time: Duration) -> Duration {
      let unit: Int64 = allowance.unit.nanoseconds
      return .nanoseconds((time.nanoseconds + unit - 1) / unit * unit)
    }
    let delay: Duration = .nanoseconds(
      Int64((base.source["workload"]?["statement-delay"]?.seconds ?? 0) * 1e9))
    var turns: [ClientTurn] = trial.steps.map(\.turn)
    var faults: [Setting] = []
    var time: Duration = .zero
    var stretch: (start: Duration, longest: Duration) = (.zero, .zero)
    var running: Int?
    for event in trial.events {
      switch event {
      case .send(let sending):
        if running != sending.step {
          time = rounded(time)
          turns[sending.step].hold(sending, until: time)
        }
        running = sending.step
        time =
          time + (allowance.roundTrip + delay) * sending.roundTrips + allowance.commit
          + sending.pause
        stretch.longest = max(stretch.longest, rounded(time) - stretch.start)
        continue
      case .deliver: time = Self.rounded(time + lag + longestRoundTrip + .seconds(1))
      case .lose(let region):
        guard let kind = fault(losing: region) else {
          preconditionFailure("the search may not lose this region")
        }
        let start: Setting = ["at": .word("\(rounded(time))")]
        faults.append(start.with(kind, .word(base.topology.name(of: region))))
        time = Self.rounded(time + failoverTime)
      }
      running = nil
      stretch.start = time
    }
    let ordered: [ClientTurn] = turns.sorted { $0.at < $1.at }
    return (
      Timetable(turns: ordered, faults: faults, duration: Self.rounded(time + gap)), stretch.longest
    )
  }
}

extension ClientTurn {
  /// Makes the call wait before the first round trip of an event.
  fileprivate mutating func hold(_ sending: ConflictTrial.Sending, until time: Duration) {
    guard var named = call else { preconditionFailure("an event belongs to a named call") }
    if sending.earlierRoundTrips > 0 {
      // The first round trip is BEGIN.
      named.pauses.append(
        NamedCall.Pause(
          after: sending.earlierRoundTrips - 1, until: time,
          transaction: sending.earlierTransactions + 1))
    } else if sending.earlierTransactions > 0 {
      let unheld: Int = sending.earlierTransactions - 1 - named.transactionTimes.count
      named.transactionTimes +=
        repeatElement(named.transactionTimes.last ?? at, count: unheld) + [time]
    } else {
      at = time
    }
    call = named
  }
}
