// Runs a call later and later, to find the times after which it does something else, such as the
// length of a lease.

import Histories
import Relational
import Simulation

/// The experiments with time.
struct ClockProbe {
  /// A time that changes every field of a date, the weekday and the hour included.
  private static let oddTime: Duration = .milliseconds(17_305_997_300)
  /// Each is about three times the one before. Those around a day also meet opening hours and weekends.
  private static let times: [Duration] =
    [
      .milliseconds(10), .milliseconds(30), .milliseconds(100), .milliseconds(300),
    ] + [1, 3, 10, 30, 100, 300, 1_000, 3_600, 10_800].map { .seconds($0) }
    + [10, 15, 20, 24, 58, 106, 240, 768, 2_400, 8_700].map { .seconds($0 * 3_600) }
  private static let mostWaits: Int = 4

  private let runner: CallRunner

  init(_ runner: CallRunner) { self.runner = runner }

  /// Finds the times that matter only while a request is between its transactions, such as the length of its lease.
  func probeRequests(of group: [SearchedTransaction], by clients: [Int], until limit: Int) {
    let plans: [CallPlan] = Focus(group, width: 1).plans(of: group).distinct(
      by: \.transaction.index)
    let callers: [Caller] = clients.prefix(2).enumerated().map {
      Caller(side: $0, client: $1, sequenceOffset: 0)
    }
    guard let first = callers.first, let second = callers.last else { return }
    for request in plans where request.transaction.hasSeveralTransactions && runner.work < limit {
      let alone: Attempt = runner.run(request, by: first, on: runner.initialState)
      addWaits(of: alone, late: run(alone.call, stallingFor: Self.oddTime)) {
        run(alone.call, stallingFor: $0)
      }
      for state in alone.move?.next.passing ?? [] {
        for plan in plans where runner.work < limit {
          probe(runner.run(plan, by: second, on: state))
        }
      }
    }
  }

  /// Runs a request that stalls after each of its transactions.
  private func run(_ call: TrialCall, stallingFor time: Duration) -> Attempt {
    var (progress, state): (CallProgress, SearchState) = (runner.begin(call), runner.initialState)
    while progress.next != nil {
      state = SearchState(like: runner.advance(&progress, on: state, isReachable: true))
      state.wait(until: state.waited + time)
    }
    return Attempt(
      call: call, state: runner.initialState, trace: progress.trace, accesses: progress.accesses,
      ending: progress.ending,
      move: nil)
  }

  func probe(_ example: Attempt) {
    func run(after wait: Duration) -> Attempt {
      runner.run(example.plan.with(wait: wait), by: example.call.caller, on: example.state)
    }
    let own: Attempt = example.plan.wait == .zero ? example : run(after: .zero)
    let late: Attempt = run(after: Self.oddTime)
    for (one, other) in zip(own.writes, late.writes) {
      let (values, later): ([Datum], [Datum]) = (one.after.image.values, other.after.image.values)
      for column in values.indices
      where own.trace.detail == late.trace.detail && column < later.count
        && values[column] != later[column]
      {
        runner.clockColumns.insert([one.after.image.table, column])
      }
    }
    addWaits(of: own, late: late, run)
  }

  /// Finds each time after which a call does something else than without a wait.
  private func addWaits(of own: Attempt, late: Attempt, _ run: (_ wait: Duration) -> Attempt) {
    let transaction: SearchedTransaction = own.plan.transaction
    guard !own.isAlike(late) || !own.trace.hasOperands(of: late.trace) else { return }
    var (earlier, known): (Duration, Attempt) = (.zero, own)
    for time in Self.times where transaction.waits.count < Self.mostWaits {
      let attempt: Attempt = run(time)
      defer { (earlier, known) = (time, attempt) }
      // A key that contains the time differs after any wait, and one such wait is enough.
      guard
        attempt.trace.detail != known.trace.detail || !attempt.isAlike(known) && known.isAlike(own)
      else { continue }
      var (same, different): (Duration, Duration) = (earlier, time)
      while (different - same) * 64 > different, different - same > .milliseconds(1) {
        let middle: Duration = same + (different - same) / 2
        if run(middle).isAlike(known) { same = middle } else { different = middle }
      }
      // The rows can be older than the last call, so a wait that is known may stand for the same interval.
      guard
        !transaction.waits.contains(where: {
          $0 >= different && run($0).isAlike(attempt) && $0 < time * 4
        })
      else { continue }
      let age: Duration = .milliseconds(Int64(min(own.state.length, 20)))
      transaction.shortWaits.append(Self.justShort(of: same))
      transaction.waits = (transaction.waits + [Self.justPast(different + age)]).distinct.sorted()
    }
  }

  /// Returns a round time that leaves a replay a quarter of it.
  private static func justShort(of time: Duration) -> Duration {
    let unit: Duration = time >= .seconds(8) ? .seconds(1) : .milliseconds(1)
    return unit * Int((time - time / 4).nanoseconds / unit.nanoseconds)
  }

  /// Returns a round time that is a little longer. SQLite's clock has whole seconds.
  private static func justPast(_ time: Duration) -> Duration {
    let padded: Duration = time + time / 32 + (time >= .milliseconds(500) ? .seconds(1) : .zero)
    let units: [Duration] = [.seconds(3_600), .seconds(60), .seconds(1), .milliseconds(10)]
    let unit: Duration =
      units.first { padded >= $0 * 8 || $0 == .seconds(1) && padded >= $0 } ?? .milliseconds(10)
    return min(unit * Int(padded.nanoseconds / unit.nanoseconds + 1), .longest)
  }
}

extension Attempt {
  /// Whether it has had the same results on the same rows.
  func isAlike(_ other: Attempt) -> Bool {
    trace.detail == other.trace.detail && trace.rows == other.trace.rows
  }
}
